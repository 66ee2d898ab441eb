//! Picks the most telling request of each part of a run.

use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::{Observed, Outcome};
use netsplit_machines::events::EventChange;

use crate::figures::schedule::Schedule;
use netsplit_scenario::evaluation;
use netsplit_scenario::internal::RaceKind;
use netsplit_scenario::internal::races;
use netsplit_scenario::internal::torn_writes;

/// The median of a slot is taken from about this many requests.
const SAMPLE: usize = 500;

/// The requests that a figure chooses from.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Selection {
    Notable,
    Slow,
    Failed,
    Typical,
}

/// Why a request was picked.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Finding {
    Latency,
    Failure,
    /// A write was retried at a store with idempotency keys.
    KeyedRetry,
    /// This process executed a write again.
    Duplicate(u32),
    Race(RaceKind),
    TwoHolders,
    /// This process accepted a write under a lock that had passed on.
    StaleWrite(u32),
    /// This process rejected such a write.
    Fenced(u32),
    MissingEvent,
    PhantomEvent,
    /// The name of a failed check, and its evidence in words.
    Evidence(String, String),
}

impl Finding {
    /// Anomalies come first, then the mechanisms that prevent them, then failures.
    fn priority(&self) -> u8 {
        match self {
            Self::Latency => 0,
            Self::Failure => 1,
            Self::KeyedRetry | Self::Race(RaceKind::Conflict | RaceKind::Deadlock) => 2,
            Self::Fenced(_) => 3,
            Self::Duplicate(_) => 4,
            Self::Evidence(..) | Self::Race(RaceKind::Violation) => 5,
            Self::TwoHolders | Self::Race(RaceKind::WriteSkew) => 6,
            Self::Race(RaceKind::LostUpdate(_)) | Self::MissingEvent | Self::PhantomEvent => 7,
            Self::StaleWrite(_) => 8,
        }
    }

    pub(super) fn name(&self) -> &'static str {
        match self {
            Self::Latency => "Request",
            Self::Failure => "Failed request",
            Self::KeyedRetry => "Retried write",
            Self::Duplicate(_) => "Duplicate write",
            Self::Race(RaceKind::LostUpdate(_)) => "Lost update",
            Self::Race(RaceKind::WriteSkew) => "Write skew",
            Self::Race(RaceKind::Conflict) => "Conflict detected",
            Self::Race(RaceKind::Deadlock) => "Deadlock resolved",
            Self::Race(RaceKind::Violation) => "Invariant violated",
            Self::TwoHolders => "Two lock holders",
            Self::StaleWrite(_) => "Stale write accepted",
            Self::Fenced(_) => "Stale write fenced off",
            Self::MissingEvent => "Missing event",
            Self::PhantomEvent => "Phantom event",
            Self::Evidence(..) => "Failed check",
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Example {
    pub(super) finding: Finding,
    pub(super) request: u32,
    /// The other request of a race.
    pub(super) rival: Option<u32>,
    /// Decides between findings of equal priority.
    score: u64,
    /// The figure shows the example from this instant until the next example starts.
    pub(super) shown_from: Instant,
    /// An instant in that time range, at which the waterfall is complete.
    pub(super) anchor: Instant,
}

/// The examples of a run, in the order of time.
pub(super) fn pick(facts: &Facts<'_>, schedule: &Schedule, selection: Selection) -> Vec<Example> {
    let mut slots = Slots {
        operations: &facts.recording.operations,
        schedule,
        best: vec![None; schedule.len()],
    };
    match selection {
        // The requests of a sampled run have lost their numbers.
        _ if facts.recording.sampled > 0 => {}
        Selection::Typical => slots.medians(),
        Selection::Slow | Selection::Failed => slots.slowest(selection),
        Selection::Notable => {
            slots.slowest(selection);
            let mut clarity = vec![0; slots.operations.len()];
            slots.anomalies(facts, &mut clarity);
            slots.observations(facts, &mut clarity);
        }
    }
    let mut examples: Vec<_> = slots.best.into_iter().flatten().collect();
    examples.dedup_by_key(|example| example.request);
    examples
}

struct Slots<'a> {
    operations: &'a [ClientRequest],
    schedule: &'a Schedule,
    best: Vec<Option<Example>>,
}

impl Slots<'_> {
    /// Enters a candidate in the slot of its arrival, or of `until` if that is later.
    fn offer(
        &mut self,
        finding: &Finding,
        (request, rival): (u32, Option<u32>),
        until: Instant,
        score: u64,
    ) {
        let Some(&ClientRequest { arrived, .. }) = self.operations.get(request as usize) else {
            return;
        };
        let rival =
            rival.filter(|rival| *rival != request && (*rival as usize) < self.operations.len());
        let slot = self.schedule.slot(until.max(arrived));
        let is_worse =
            |old: &Example| (old.finding.priority(), old.score) < (finding.priority(), score);
        if self.best[slot].as_ref().is_none_or(is_worse) {
            self.best[slot] = Some(Example {
                finding: finding.clone(),
                request,
                rival,
                score,
                shown_from: self.schedule.range(slot).0,
                anchor: self.schedule.complete(slot),
            });
        }
    }

    fn latency(&self, request: u32) -> u64 {
        let own = self.operations.get(request as usize);
        own.and_then(ClientRequest::latency)
            .map_or(0, |span| span.0)
    }

    fn slowest(&mut self, selection: Selection) {
        let end = self.schedule.range(self.schedule.len() - 1).1;
        for (own, request) in self.operations.iter().zip(0..) {
            let has_failed = own.outcome.is_some() && !own.is_success();
            let finding = match selection {
                Selection::Notable | Selection::Failed if has_failed => Finding::Failure,
                Selection::Failed => continue,
                _ => Finding::Latency,
            };
            self.offer(
                &finding,
                (request, None),
                own.completed,
                own.latency_until(end).0,
            );
        }
    }

    fn medians(&mut self) {
        let all = self.operations;
        for slot in 0..self.schedule.len() {
            let (start, end) = self.schedule.range(slot);
            let [from, to] = [start, end].map(|at| all.partition_point(|own| own.arrived < at));
            let mut sample: Vec<_> = (from..to).step_by((to - from) / SAMPLE + 1).collect();
            netsplit_base::sort::by_key(&mut sample, |index| {
                all[*index].latency_until(Instant::NEVER)
            });
            if let Some(&median) = sample.get(sample.len() / 2) {
                self.offer(&Finding::Latency, (median as u32, None), Instant::ZERO, 0);
            }
        }
    }

    /// Retried writes, stale lock holders and late events.
    fn observations(&mut self, facts: &Facts<'_>, clarity: &mut [u64]) {
        let (shape, recording) = (&facts.plan.shape, facts.recording);
        // A single retry is the easiest to read, and a slow one has not overtaken the first attempt.
        for call in &recording.store_calls {
            if call.attempts > 1
                && call.kind.mutates()
                && call.outcome == Some(Outcome::Success)
                && let Some(score) = clarity.get_mut(call.request as usize)
            {
                *score = u64::from(call.attempts == 2) * self.latency(call.request);
                if shape.traits[usize::from(call.store)].remembers_requests {
                    self.offer(
                        &Finding::KeyedRetry,
                        (call.request, None),
                        Instant::ZERO,
                        *score,
                    );
                }
            }
        }
        for seen in &recording.observations {
            match seen.what {
                Observed::Repeated { request } => {
                    let score = clarity.get(request as usize).copied().unwrap_or(0);
                    self.offer(
                        &Finding::Duplicate(seen.process),
                        (request, None),
                        Instant::ZERO,
                        score,
                    );
                }
                Observed::Outdated {
                    request,
                    newer,
                    refused,
                } => {
                    let node = shape.processes[seen.process as usize].node;
                    let finding = if refused {
                        Finding::Fenced(seen.process)
                    } else if shape.traits[usize::from(node)].takes_events {
                        Finding::TwoHolders
                    } else {
                        Finding::StaleWrite(seen.process)
                    };
                    self.offer(
                        &finding,
                        (request, Some(newer)),
                        seen.at,
                        clarity.get(request as usize).unwrap_or(&0) + u64::from(u32::MAX - newer),
                    );
                }
                Observed::Event {
                    change: EventChange::Published { request },
                    ..
                } => {
                    let own = self.operations.get(request as usize);
                    let delay = own.map_or(0, |own| (seen.at - own.arrived).0);
                    self.offer(&Finding::Latency, (request, None), Instant::ZERO, delay);
                }
                _ => {}
            }
        }
    }

    /// Races, dual writes and the evidence of failed checks. A request that does visible harm gains `clarity`, its score as an example.
    fn anomalies(&mut self, facts: &Facts<'_>, clarity: &mut [u64]) {
        for race in races(facts) {
            if race.kind == RaceKind::Violation
                && let Some(score) = clarity.get_mut(race.request as usize)
            {
                *score = 1 << 32;
            }
            // Two requests of a type are the easiest to compare, and the fastest pair has the fewest retries.
            let kinds =
                [race.request, race.rival].map(|own| facts.recording.kinds.get(own as usize));
            let slowest = self.latency(race.request).max(self.latency(race.rival));
            let score = u64::from(kinds[0] == kinds[1]) << 63 | !slowest >> 1;
            self.offer(
                &Finding::Race(race.kind),
                (race.request, Some(race.rival)),
                race.at,
                score,
            );
        }
        for (request, has_row) in torn_writes(facts) {
            let finding = if has_row {
                Finding::MissingEvent
            } else {
                Finding::PhantomEvent
            };
            self.offer(
                &finding,
                (request, None),
                Instant::ZERO,
                self.latency(request),
            );
        }
        for verdict in evaluation::check(facts) {
            let Some(evidence) = verdict.evidence else {
                continue;
            };
            let requests = match evidence.requests[..] {
                [] => continue,
                [first, last] | [_, first, last] => (last, Some(first)),
                [first, ..] => (first, None),
            };
            let finding = Finding::Evidence(verdict.name, evidence.says);
            self.offer(&finding, requests, Instant::from_secs(evidence.at), 0);
        }
    }
}
