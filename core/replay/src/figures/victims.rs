//! The measured causes that the callouts of protocol figures name.

use netsplit_base::sort;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_scenario::internal::cause::{Cause, Harm, Part, Place, words};

/// The requests that suffered a harm at one store, sorted by id.
#[derive(Debug, Default)]
pub(super) struct HarmedRequests(Vec<Part>);

impl HarmedRequests {
    /// `store` is the store's first process. An unfinished run has no known victims.
    pub(super) fn new((plan, recording): (&Plan, &Recording), harm: Harm, store: u32) -> Self {
        if recording.seed().is_none() {
            return Self::default();
        }
        let mut parts = harm.parts(&Facts::new(plan, recording));
        parts.retain(|part| part.cause.place == Place::Process(store));
        sort::by_key(&mut parts, |part| part.witness.request);
        Self(parts)
    }

    pub(super) fn cause(&self, request: u32) -> Option<Cause> {
        let position = self
            .0
            .binary_search_by_key(&Some(request), |part| part.witness.request);
        Some(self.0[position.ok()?].cause)
    }
}

/// An effect, followed by its cause if that is known: `Aborted: Shard 1 is down`.
pub(super) fn effect_with_cause(plan: &Plan, effect: &str, cause: Option<Cause>) -> String {
    let clause = cause.and_then(|cause| {
        let phrase = words::protocols::clause(cause.mechanism)?;
        Some(words::locate(phrase, cause.place, true, &plan.shape))
    });
    clause.map_or_else(|| effect.to_owned(), |clause| format!("{effect}: {clause}"))
}
