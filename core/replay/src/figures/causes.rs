//! The measured causes of harm to requests. A figure blames nothing else, so it cannot disagree with the sentence beside it.
//!
//! Measuring causes needs a traced rerun, which would slow down dragging. Until a replay receives the causes, its figures state only the harm.

mod key;
mod state;
pub(super) mod violation;

use std::sync::OnceLock;

use netsplit_base::sort;
use netsplit_base::status::Status;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{HealthChange, Observed};
use netsplit_scenario::cause::words::{self, Extent, Site, callouts};
use netsplit_scenario::cause::{Cause, Delay, Harm, Place};
use netsplit_scenario::sentence;
use netsplit_scenario::stores::leadership::vacancies::{VacantPeriod, vacancies};

use super::architecture::highlight::Highlight;
use super::cursor::{Cursor, playback_second};
use super::request::call_tree::Outage;
pub use key::CauseKey;
use violation::Violation;

/// The cause of a harm to one request.
#[derive(Clone, Copy, Debug)]
pub struct RequestCause {
    /// The client request.
    pub request: u32,
    /// The harm that it suffers.
    pub harm: Harm,
    /// The cause that the traced rerun has measured.
    pub cause: Cause,
    /// The place where the harm shows, such as a store or the route to a subscriber.
    pub origin: Place,
    /// The time of the harm.
    pub at: Instant,
}

impl RequestCause {
    /// The effect and cause of a harm that the request's outcome does not show.
    pub(super) fn silent_harm_text(&self, plan: &Plan) -> Option<String> {
        let effect = match self.harm {
            Harm::LostEvents => "Event lost",
            Harm::LostWrites => "Acknowledged write lost",
            Harm::StaleReads | Harm::StaleResponses => "Stale read",
            Harm::ReadInversions => "Read inversion",
            _ => return None,
        };
        Some(effect_with_cause(plan, effect, Some(self.cause)))
    }
}

/// The measured causes of a run, indexed so that a frame reads only those near its cursor.
#[derive(Debug)]
pub(crate) struct CauseIndex {
    /// Sorted by harm, then by time.
    by_time: Vec<RequestCause>,
    by_request: Vec<RequestCause>,
    violations: Vec<Violation>,
    /// The leaderless periods of each store, if a cause depends on them.
    vacancies: Vec<(u32, Vec<VacantPeriod>)>,
    /// The diagnosis of a custom design.
    pub(crate) highlight: OnceLock<Highlight>,
}

impl CauseIndex {
    pub(crate) fn new(
        plan: &Plan,
        recording: &Recording,
        summary: &Summary,
        mut causes: Vec<RequestCause>,
    ) -> Self {
        let mut has_vacancy = false;
        for known in &mut causes {
            has_vacancy |= matches!(known.cause.mechanism.delay(), Some(Delay::Leaderless(_)));
            // A client sees a harm when its request ends. A backlog or the loss of a write comes later.
            if !matches!(known.harm, Harm::Backlog | Harm::LostWrites)
                && let Some(request) = recording.operations.get(known.request as usize)
            {
                known.at = request.completed;
            }
        }
        sort::by_key(&mut causes, |known| (known.harm, known.at));
        let mut by_request = causes.clone();
        sort::by_key(&mut by_request, |known| known.request);
        Self {
            by_time: causes,
            by_request,
            violations: Violation::all(summary),
            highlight: OnceLock::new(),
            vacancies: if has_vacancy {
                vacancies(&EvaluationContext::new(plan, recording))
            } else {
                Vec::new()
            },
        }
    }
}

/// An effect, followed by its cause if that is known: `Aborted: Shard 1 is down`.
pub(super) fn effect_with_cause(plan: &Plan, effect: &str, cause: Option<Cause>) -> String {
    let condition = cause.and_then(|cause| {
        callouts::condition(cause.mechanism, Site::new(&plan.shape, cause.place, true))
    });
    condition.map_or_else(|| effect.to_owned(), |reason| format!("{effect}: {}", reason.clause()))
}

/// The sentences for the cause of a harm; empty if the mechanism is unknown.
pub(super) fn cause_sentence(plan: &Plan, harm: Harm, cause: Cause) -> String {
    let (victims, fate) = words::effect(harm, cause.mechanism);
    let state = words::state(cause.mechanism, Site::new(&plan.shape, cause.place, true));
    state
        .map_or_else(String::new, |state| sentence![state.stop(), victims, fate].stop().to_string())
}

/// True if a liveness probe began the latest of a process's outages.
pub fn was_killed(recording: &Recording, outages: &[Outage], process: u32, at: Instant) -> bool {
    let outages = outages.chunk_by(|earlier, later| earlier.to == later.from);
    let latest_outage_start = outages.map(|phases| phases[0].from).rfind(|start| *start <= at);
    latest_outage_start.is_some_and(|start| {
        let observations = &recording.observations;
        let later = observations[observations.partition_point(|seen| seen.at < start)..].iter();
        later.take_while(|seen| seen.at == start).any(|seen| {
            matches!(seen.what, Observed::Health { of, change: HealthChange::Killed } if of == process)
        })
    })
}

impl Cursor<'_> {
    pub(super) fn highlight(&self) -> &Highlight {
        self.causes.and_then(|index| index.highlight.get()).unwrap_or(Highlight::NONE)
    }

    /// The root cause of the diagnosis and its harm, while that cause acts.
    pub(super) fn diagnosed_root(&self) -> Option<(Cause, Option<Harm>)> {
        let highlight = self.highlight();
        highlight.root.filter(|(cause, _)| {
            highlight.is_active(self.at.as_secs()) && state::holds(self, *cause) != Some(false)
        })
    }

    /// The causes of the harms to a request. A frequent harm is traced for only a sample of its requests.
    pub(super) fn causes_of(&self, request: u32) -> &[RequestCause] {
        let all = self.causes.map_or(&[][..], |index| &index.by_request);
        let rest = &all[all.partition_point(|known| known.request < request)..];
        &rest[..rest.partition_point(|known| known.request == request)]
    }

    /// The cause of a harm to a request, at the store whose first process is `store`.
    pub(super) fn cause_at_store(&self, harm: Harm, request: u32, store: u32) -> Option<Cause> {
        let mut causes = self.causes_of(request).iter();
        Some(
            causes.find(|known| known.harm == harm && known.origin == Place::Process(store))?.cause,
        )
    }

    /// The callout for a witness that succeeded, but has just read stale data or lost its write.
    pub(super) fn silent_harm_callout(&self) -> Option<(String, Cause)> {
        let causes = self.causes_of(self.focused_request()?).iter();
        causes
            .filter(|known| (known.at..known.at + playback_second(self.plan)).contains(&self.at))
            .filter(|known| matches!(known.harm, Harm::LostWrites | Harm::StaleResponses))
            .filter(|known| state::holds(self, known.cause) != Some(false))
            .find_map(|known| Some((known.silent_harm_text(self.plan)?, known.cause)))
    }

    fn causes_between(&self, harm: Harm, (from, to): (Instant, Instant)) -> &[RequestCause] {
        let all = self.causes.map_or(&[][..], |index| &index.by_time);
        let rest = &all[all.partition_point(|known| (known.harm, known.at) < (harm, from))..];
        &rest[..rest.partition_point(|known| (known.harm, known.at) <= (harm, to))]
    }

    /// The activity that limits the deliveries on a route, while the run's largest backlog builds up.
    pub(super) fn backlog_cause(&self, route: u16) -> Option<Cause> {
        let mut recent = self.causes_between(Harm::Backlog, self.recent_time_range()).iter();
        let cause = recent.rfind(|known| known.origin == Place::Call(route))?.cause;
        (state::holds(self, cause) != Some(false)).then_some(cause)
    }

    /// The cause of a harm to the requests that ended in a time range, and its callout. The witness's cause is preferred to the most frequent.
    ///
    /// A cause that has ended by the cursor is left out.
    pub(super) fn cause_and_callout(
        &self,
        harm: Harm,
        time_range: (Instant, Instant),
    ) -> Option<(Cause, String)> {
        // The latest occurrence of each cause, and the number of its occurrences.
        let mut counts = Vec::<(&RequestCause, u32)>::new();
        for known in self.causes_between(harm, time_range) {
            match counts.iter_mut().find(|(latest, _)| latest.cause == known.cause) {
                Some(entry) => *entry = (known, entry.1 + 1),
                None => counts.push((known, 1)),
            }
        }
        counts.retain(|(latest, _)| {
            state::holds(self, latest.cause).unwrap_or_else(|| self.recurs(latest, time_range.1))
        });
        let of_witness = self.focused_request().map_or(&[][..], |request| self.causes_of(request));
        let ranked = counts.iter().map(|&(&RequestCause { cause, .. }, count)| {
            let alike = counts.iter().filter(|(other, _)| self.are_alike(other.cause, cause));
            let total: u32 = alike.map(|(_, count)| count).sum();
            let is_witnessed = of_witness
                .iter()
                .any(|known| known.harm == harm && self.are_alike(known.cause, cause));
            (is_witnessed, total, cause, count == total)
        });
        let (.., cause, is_exact) = ranked.max()?;
        let shape = &self.plan.shape;
        let node = &shape.topology.nodes[usize::from(cause.place.node(shape))];
        let replicas = node.member_processes().filter(|process| {
            !matches!(self.status(*process), Status::Absent | Status::Terminating)
        });
        let is_out =
            |process: &u32| state::is_outage_of(self, cause.mechanism, *process) == Some(true);
        let counts = [replicas.clone().filter(is_out).count(), replicas.clone().count()];
        let mut site =
            Site::new(shape, cause.place, is_exact).with_extent(Extent::of(counts, is_exact));
        let queued = |process: u32| self.state.processes[process as usize].queued;
        if let Place::Process(blamed) = cause.place
            && is_exact
            && cause.mechanism.is_queueing()
            && counts[1] > 1
            && replicas.clone().all(|other| other == blamed || 4 * queued(other) < queued(blamed))
        {
            site = site.saturated(1, blamed);
        }
        Some((cause, callouts::callout(harm, cause.mechanism, site)?.to_string()))
    }

    /// True if two causes differ at most in the replica.
    fn are_alike(&self, left: Cause, right: Cause) -> bool {
        let shape = &self.plan.shape;
        left.mechanism == right.mechanism && left.place.of_node(shape) == right.place.of_node(shape)
    }

    /// True if a momentary cause, such as a full bulkhead, has just occurred or soon occurs again.
    ///
    /// A request from before the end of a fault is no evidence, because its cause may have ended with that fault.
    fn recurs(&self, latest: &RequestCause, now: Instant) -> bool {
        let faults =
            self.plan.faults.iter().filter(|fault| {
                fault.from < fault.to && fault.to <= self.at && fault.does_something()
            });
        let healed = faults.map(|fault| fault.to).max().unwrap_or_default();
        let second = playback_second(self.plan);
        // The last 1 % of the run's duration, and the next 5 %.
        let nearby = (Instant(now.0.saturating_sub(second.0 / 5)), now + second);
        self.causes_between(latest.harm, nearby).iter().any(|known| {
            self.are_alike(known.cause, latest.cause)
                && (known.cause.mechanism.is_queueing()
                    || healed <= self.recording.operations[known.request as usize].arrived)
        })
    }
}
