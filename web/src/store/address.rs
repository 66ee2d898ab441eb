//! The encoded settings for the address bar and for links.

use netsplit_model::internal::take_baseline;
use netsplit_model::link::Stem;
use netsplit_session::session::Opened;

use super::comparison::Comparison;
use super::runs::Runs;
use super::{Baseline, HistoryMode};
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Address {
    /// The link prefix that encodes the current settings.
    stem: Shared<Stem>,
    /// The number of the run that `stem` encodes.
    run: u32,
    /// The run that the encoded settings are compared with.
    reference: Option<Shared<Baseline>>,
    /// `reference`, encoded as a link parameter.
    encoded_reference: Shared<Option<String>>,
    /// The address that goes into the browser history, if the scenario was opened from within the page.
    visited: Option<Shared<String>>,
}

pub(super) enum AddressMessage {
    /// The worker has encoded the settings of this run.
    Encoded(u32, Stem),
}

impl Address {
    pub(super) fn reopened(link: &Opened, mode: HistoryMode) -> Self {
        Self {
            visited: (mode == HistoryMode::Push).then(|| Shared::new(link.address.clone())),
            ..Self::default()
        }
    }

    pub(super) fn update(&mut self, message: AddressMessage, comparison: &Comparison) {
        let AddressMessage::Encoded(run, mut stem) = message;
        self.encoded_reference = Shared::new(take_baseline(&mut stem));
        (self.run, self.stem) = (run, Shared::new(stem));
        self.reference = comparison.reference().cloned();
    }

    pub(crate) fn stem(&self) -> &Shared<Stem> {
        &self.stem
    }

    pub(crate) fn visited(&self) -> Option<&Shared<String>> {
        self.visited.as_ref()
    }

    pub(super) fn encoded_reference(&self) -> Option<&str> {
        self.encoded_reference.as_deref()
    }

    pub(super) fn is_current(&self, runs: &Runs, comparison: &Comparison) -> bool {
        self.run == runs.newest()
            && self.reference.as_ref() == comparison.reference()
            && comparison.pending().is_none()
    }
}
