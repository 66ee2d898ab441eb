//! The encoded settings for the address bar and for links.

use netsplit_labs::link::LinkPrefix;
use netsplit_labs::link::take_baseline;
use netsplit_session::session::OpenedLink;

use super::HistoryMode;
use super::link::LinkedRuns;
use crate::ui::shared::Shared;

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Address {
    /// The link prefix that encodes the current settings.
    link_prefix: Shared<LinkPrefix>,
    /// The number of the run that `link_prefix` encodes.
    encoded_run: u32,
    /// The runs that are encoded.
    runs: Option<LinkedRuns>,
    /// The run to compare with, as a link parameter.
    encoded_reference: Shared<Option<String>>,
    /// The address that goes into the browser history, if the scenario was opened from within the page.
    history_url: Option<Shared<String>>,
}

pub(super) enum AddressMessage {
    /// The worker has encoded the settings of this run.
    Encoded(u32, LinkPrefix, LinkedRuns),
}

impl Address {
    pub(super) fn for_opened_link(link: &OpenedLink, mode: HistoryMode) -> Self {
        Self {
            history_url: (mode == HistoryMode::Push).then(|| Shared::new(link.address.clone())),
            ..Self::default()
        }
    }

    pub(super) fn update(&mut self, message: AddressMessage) {
        let AddressMessage::Encoded(run, mut stem, runs) = message;
        self.encoded_reference = Shared::new(take_baseline(&mut stem));
        (self.encoded_run, self.link_prefix) = (run, Shared::new(stem));
        self.runs = Some(runs);
    }

    pub(crate) fn link_prefix(&self) -> &Shared<LinkPrefix> {
        &self.link_prefix
    }

    pub(crate) fn history_url(&self) -> Option<&Shared<String>> {
        self.history_url.as_ref()
    }

    pub(super) fn encoded_reference(&self) -> Option<&str> {
        self.encoded_reference.as_deref()
    }

    pub(super) fn encodes(&self, run: u32, runs: &LinkedRuns) -> bool {
        self.encoded_run == run && self.runs.as_ref() == Some(runs)
    }
}
