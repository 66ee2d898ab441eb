//! Annotates the figures of a replay with the causes measured in its run.

use netsplit_engine::observer::Facts;
use netsplit_model::internal::cause::Harm;
use netsplit_model::internal::{RequestCause, set_causes};
use netsplit_model::replay::Replay;

use super::change::{Profile, Profiler};
use crate::experiment::Run;

/// The harms that a client's card shows.
const HARMS: [Harm; 3] = [Harm::Failures, Harm::Fallbacks, Harm::StaleReads];

impl Profile {
    /// Adds this run's causes to the figures of its replay.
    pub fn annotate(&self, replay: &Replay) {
        set_causes(replay, &|| self.request_causes());
    }

    fn request_causes(&self) -> Vec<RequestCause> {
        let mut causes = Vec::new();
        for harm in HARMS {
            for part in self.parts(harm) {
                let cause = part.cause;
                causes.extend(part.witness.request.map(|request| RequestCause {
                    request,
                    harm,
                    cause,
                }));
            }
        }
        causes
    }
}

/// Like [`Profile::annotate`], without a profile. It repeats the run at most once, and only if a request is harmed.
pub fn measure_causes(replay: &Replay, run: &Run) {
    set_causes(replay, &|| {
        let (recording, facts) = (&run.recording, Facts::new(&run.plan, &run.recording));
        let is_needed = recording.truncated.is_none()
            && recording.sampled == 0
            && HARMS.iter().any(|harm| !harm.parts(&facts).is_empty());
        recording
            .seed()
            .filter(|_| is_needed)
            .map_or_else(Vec::new, |seed| {
                Profiler::new(&run.plan, recording, run.summary.clone(), seed.0 as u32)
                    .finish()
                    .request_causes()
            })
    });
}
