//! The measured causes of harm to requests. A figure blames nothing else, so it cannot disagree with the sentence beside it.
//!
//! Measuring causes needs a traced rerun, which would slow down dragging. Until a replay receives the causes, its figures state only the harm.

use netsplit_base::time::Instant;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{HealthChange, Observed, Status};
use netsplit_scenario::internal::cause::{Cause, Delay, Harm, Mechanism, Place, words};

use super::cursor::Cursor;
use super::request::journey::Outage;

/// The cause of a harm to one request.
#[derive(Clone, Copy, Debug)]
pub struct RequestCause {
    /// The client request.
    pub request: u32,
    /// The harm that it suffers.
    pub harm: Harm,
    /// The cause that the traced rerun has measured.
    pub cause: Cause,
}

/// True if a liveness probe began the latest of a process's outages.
pub fn was_killed(recording: &Recording, outages: &[Outage], process: u32, at: Instant) -> bool {
    let outages = outages.chunk_by(|earlier, later| earlier.to == later.from);
    let latest_outage_start = outages
        .map(|phases| phases[0].from)
        .rfind(|start| *start <= at);
    latest_outage_start.is_some_and(|start| {
        let observations = &recording.observations;
        let later = observations[observations.partition_point(|seen| seen.at < start)..].iter();
        later.take_while(|seen| seen.at == start).any(|seen| {
            matches!(seen.what, Observed::Health { of, change: HealthChange::Killed } if of == process)
        })
    })
}

impl Cursor<'_> {
    /// The cause of a harm to the requests that ended in a time range, and its callout. The witness's cause is preferred to the most frequent.
    pub(super) fn cause_and_callout(
        &self,
        harm: Harm,
        (from, to): (Instant, Instant),
    ) -> Option<(Cause, String)> {
        let shape = &self.plan.shape;
        let group_key = |cause: Cause| (cause.mechanism, cause.place.of_node(shape));
        // Each group's first cause, its size, and whether all of it is at one place.
        let (mut groups, mut witness_group) = (Vec::<(Cause, u32, bool)>::new(), None);
        for &RequestCause { request, cause, .. } in
            self.causes.iter().filter(|known| known.harm == harm)
        {
            if Some(request) == self.focused_request() {
                witness_group = Some(group_key(cause));
            }
            let ended = self.recording.operations[request as usize].completed;
            if !(from..=to).contains(&ended) || self.has_recovered(cause) {
                continue;
            }
            match groups
                .iter_mut()
                .find(|(first, ..)| group_key(*first) == group_key(cause))
            {
                Some((first, count, is_exact)) => {
                    *count += 1;
                    *is_exact &= *first == cause;
                }
                None => groups.push((cause, 1, true)),
            }
        }
        let (cause, _, is_exact) = groups
            .into_iter()
            .max_by_key(|&(cause, count, _)| (Some(group_key(cause)) == witness_group, count))?;
        let phrase = words::requests::callout(harm, cause.mechanism)?;
        let text = words::locate(&phrase, cause.place, is_exact, shape);
        Some((
            cause,
            if is_exact {
                text
            } else {
                netsplit_base::params::capital(&text)
            },
        ))
    }

    /// True if a cause is the outage of a process that is up again.
    fn has_recovered(&self, cause: Cause) -> bool {
        let is_outage = matches!(
            cause.mechanism,
            Mechanism::Down
                | Mechanism::Crashed
                | Mechanism::TimedOut(Delay::Downtime | Delay::Pause)
        );
        is_outage
            && matches!(cause.place, Place::Process(process) if self.status(process) == Status::Up)
    }
}
