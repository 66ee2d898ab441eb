//! A race: the designs of a block's `compare`. Each is pinned, and runs again whenever the shared settings change.

use netsplit_base::summary::Summary;
use netsplit_session::session::Design;

use super::{Baseline, State};
use crate::ui::shared::Shared;

/// One design of a race.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Variant {
    pub name: String,
    /// Applied on top of the shared settings.
    pub settings: Vec<(String, String)>,
    /// The controls that these settings override.
    pub fixed: Vec<String>,
    pub result: Option<Shared<VariantResult>>,
}

/// The run of one design of a race.
#[derive(Clone, PartialEq, Debug)]
pub struct VariantResult {
    /// The shared settings and the seed that it started from.
    pub shared: (Shared<Design>, u32),
    /// The run, or the reason why there is none.
    pub run: Result<Shared<Baseline>, String>,
}

impl Variant {
    /// Reads the `designs` of `web/element/protocol.d.ts`.
    pub(crate) fn read_all(json: &str) -> Vec<Self> {
        let all: Vec<_> = serde_json::from_str(json).unwrap_or_default();
        let variant = |(name, settings, fixed)| Self {
            name,
            settings,
            fixed,
            result: None,
        };
        all.into_iter().map(variant).collect()
    }

    pub(crate) fn run(&self) -> Option<&Shared<Baseline>> {
        self.result.as_ref()?.run.as_ref().ok()
    }
}

impl State {
    pub(crate) fn is_race(&self) -> bool {
        !self.comparison.race.is_empty()
    }

    pub(crate) fn receive_variant(&mut self, index: usize, result: Shared<VariantResult>) {
        self.comparison.race.change()[index].result = Some(result);
    }

    /// True if a design of the race has no result for the current settings yet.
    pub(crate) fn is_race_pending(&self) -> bool {
        let is_current = |result: &Shared<VariantResult>| {
            *result.shared.0 == **self.design() && result.shared.1 == self.seed()
        };
        let mut all = self.comparison.race.iter();
        all.any(|one| !one.result.as_ref().is_some_and(is_current))
    }

    /// The results of the designs of a race, or else that of the run.
    pub(crate) fn shown_summaries(&self) -> Vec<&Shared<Summary>> {
        let race = self.comparison.race.iter().filter_map(Variant::run);
        let own = self.summary.iter().filter(|_| !self.is_race());
        race.map(|run| &run.summary).chain(own).collect()
    }
}
