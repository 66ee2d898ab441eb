//! Finds the main causes of a run's bad results, and the implicit default settings that contribute to them.

use netsplit_base::internal::Caveat;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Recording;
use netsplit_model::internal::{default_notices, symptom_ids};

use super::Run;
use crate::views::why::change::{Profile, Profiler};

/// A run with more events than this is not repeated with tracing unless the user asks.
const MAX_EVENTS_TO_TRACE: u64 = 5_000_000;

/// The explanation of a run. It is empty for a healthy run, and for a lab, because the lab's text already explains the run.
#[derive(Debug, Default)]
pub struct Diagnosis {
    /// The id of each bad metric or verdict, with the clause that states its main cause.
    pub causes: Vec<(String, String)>,
    /// Notices about settings that the scenario left at their defaults.
    pub caveats: Vec<Caveat>,
}

impl Diagnosis {
    /// Repeats `run` with tracing if it has a bad result. `seed` must be the seed that produced `run`.
    pub fn of(run: &Run, seed: u32) -> Self {
        let ids = symptom_ids(&Facts::new(&run.plan, &run.recording), &run.summary);
        if ids.is_empty() || run.recording.events > MAX_EVENTS_TO_TRACE {
            return Self::default();
        }
        let profile = Profiler::new(&run.plan, &run.recording, run.summary.clone(), seed).finish();
        let cause = |id: String| profile.diagnose(&id).map(|(.., clause)| (id, clause));
        Self {
            causes: ids.into_iter().filter_map(cause).collect(),
            caveats: unset_defaults(&profile, &run.recording),
        }
    }
}

/// Returns notices about the default settings that contribute to a traced run's bad results.
pub fn unset_defaults(profile: &Profile, recording: &Recording) -> Vec<Caveat> {
    default_notices(
        &Facts::new(profile.plan(), recording),
        profile.summary(),
        &|id| profile.diagnose(id),
    )
}
