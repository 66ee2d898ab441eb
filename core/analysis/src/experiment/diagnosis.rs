//! The main causes of one run's bad results, and the unwritten defaults that they rest on.

use netsplit_base::internal::Caveat;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::Recording;
use netsplit_model::internal::{default_notices, symptom_ids};

use super::Run;
use crate::views::why::change::{Profile, Profiler};

/// A larger run is not repeated unless the user asks for it.
const MAX_EVENTS: u64 = 5_000_000;

/// The explanation of a run. It is empty for a healthy run and for a lab, whose story explains it.
#[derive(Debug, Default)]
pub struct Diagnosis {
    /// The id of each bad metric or verdict, with the clause that states its main cause.
    pub causes: Vec<(String, String)>,
    /// The notices of unwritten defaults.
    pub caveats: Vec<Caveat>,
}

impl Diagnosis {
    /// Repeats a run with tracing, if it has a bad result. `seed` must be the run's.
    pub fn of(run: &Run, seed: u32) -> Self {
        let ids = symptom_ids(&Facts::new(&run.plan, &run.recording), &run.summary);
        if ids.is_empty() || run.recording.events > MAX_EVENTS {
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

/// The notices of unwritten defaults, for a run that has been traced.
pub fn unset_defaults(profile: &Profile, recording: &Recording) -> Vec<Caveat> {
    default_notices(
        &Facts::new(profile.plan(), recording),
        profile.summary(),
        &|id| profile.diagnose(id),
    )
}
