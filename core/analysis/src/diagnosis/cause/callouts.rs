//! Annotates the figures of a replay with the causes measured in its run.

use netsplit_engine::observer::EvaluationContext;
use netsplit_replay::figures::causes::RequestCause;
use netsplit_replay::replay::Replay;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::runner::Run;

use super::change::{Profile, Profiler};

/// The harms that figures show.
const HARMS: [Harm; 11] = [
    Harm::LostEvents,
    Harm::Failures,
    Harm::Fallbacks,
    Harm::StaleReads,
    Harm::StaleResponses,
    Harm::LostWrites,
    Harm::Duplicates,
    Harm::UnpublishedRows,
    Harm::PhantomEvents,
    Harm::Backlog,
    Harm::ReadInversions,
];

impl Profile {
    /// Adds this run's causes to the figures of its replay.
    pub fn annotate(&self, replay: &Replay) {
        replay.set_causes(self.summary(), &|| self.request_causes());
    }

    fn request_causes(&self) -> Vec<RequestCause> {
        let mut causes = Vec::new();
        for harm in HARMS {
            for (part, origin) in self.harms.get(&harm).into_iter().flatten() {
                causes.extend(part.witness.request.map(|request| RequestCause {
                    request,
                    harm,
                    cause: part.cause,
                    origin: *origin,
                    at: part.witness.at,
                }));
            }
        }
        causes
    }
}

/// Like [`Profile::annotate`], without a profile. It repeats the run at most once, and only if a request is harmed.
pub fn measure_causes(replay: &Replay, run: &Run) {
    if run.recording.truncated.is_some() || run.recording.sampled > 0 {
        return;
    }
    replay.set_causes(&run.summary, &|| {
        let recording = &run.recording;
        let facts = EvaluationContext::new(&run.plan, &run.recording);
        let is_needed = HARMS.iter().any(|harm| {
            harm.metric().is_none_or(|id| run.summary.metric(id).is_some())
                && !harm.parts(&facts).is_empty()
        });
        recording.seed.filter(|_| is_needed).map_or_else(Vec::new, |seed| {
            Profiler::new(&run.plan, recording, run.summary.clone(), seed.0 as u32)
                .finish()
                .request_causes()
        })
    });
}
