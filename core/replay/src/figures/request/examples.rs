//! Picks the request to draw: the focused request, or else the most informative one at the cursor.

use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::{ClientRequest, Recording};
use netsplit_engine::vocabulary::{Observed, Outcome};
use netsplit_machines::events::EventChange;
use netsplit_scenario::node_kinds::{RaceKind, is_transactional_consumer, races, torn_writes};

use crate::figures::cursor::{Cursor, Focus, LINK_PRECISION};
use crate::figures::example::Partner;
use netsplit_scenario::cause::Mechanism;
use netsplit_scenario::cause::words::callouts::title;
use netsplit_scenario::evaluation;

/// A run is divided into this many time ranges, each with one example that the reader can step to.
const TIME_RANGE_COUNT: u64 = 5;

/// The approximate number of requests sampled to find a median.
const MEDIAN_SAMPLE_SIZE: usize = 500;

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
    /// This process accepted a write from a former lock holder.
    StaleWrite(u32),
    /// This process rejected a write from a former lock holder.
    Fenced(u32),
    MissingEvent,
    PhantomEvent,
    /// The name of a failed check, and its evidence in words.
    Evidence(String, String),
}

impl Finding {
    /// The finding's rank. Anomalies rank highest, then the mechanisms that prevent them, then failures.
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
            Self::Race(RaceKind::LostUpdate(_)) => title(Mechanism::LostUpdate),
            Self::Race(RaceKind::WriteSkew) => title(Mechanism::WriteSkew),
            Self::Race(RaceKind::Conflict) => title(Mechanism::Failed(Outcome::Conflict)),
            Self::Race(RaceKind::Deadlock) => title(Mechanism::Deadlock),
            Self::Race(RaceKind::Violation) => "Invariant violated",
            Self::TwoHolders => "Two lock holders",
            Self::StaleWrite(_) => title(Mechanism::StaleHolder),
            Self::Fenced(_) => title(Mechanism::Fenced),
            Self::MissingEvent => "Missing event",
            Self::PhantomEvent => "Phantom event",
            Self::Evidence(..) => "Failed check",
        }
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Example {
    pub(super) finding: Finding,
    pub(super) request: u32,
    /// The other request of a race.
    pub(super) racing_request: Option<u32>,
    /// The tie-breaker between findings of equal priority.
    score: u64,
    /// The request's arrival time.
    pub(super) from: Instant,
    /// The request's completion time, or the time of its finding if that is later.
    pub(super) until: Instant,
}

impl Example {
    /// True for a write with more than one retry, which is harder to read.
    pub(super) fn is_repeated_often(&self) -> bool {
        matches!(self.finding, Finding::Duplicate(_) | Finding::KeyedRetry) && self.score == 0
    }

    fn involves(&self, request: u32) -> bool {
        self.request == request || self.racing_request == Some(request)
    }

    fn rank(&self) -> (u8, u64) {
        (self.finding.priority(), self.score)
    }
}

/// The requests that one figure can draw.
#[derive(Debug)]
pub(super) struct Candidates {
    pub(super) selection: Selection,
    /// The requests with a finding other than their own latency or failure.
    notable: Vec<Example>,
    /// The best example of each time range of the run, in time order.
    pub(super) best_per_range: Vec<Example>,
    /// The length of each time range, in nanoseconds.
    range_nanos: u64,
}

impl Candidates {
    pub(super) fn of(facts: &EvaluationContext<'_>, selection: Selection) -> Self {
        let recording = facts.recording;
        let mut search = ExampleCollector {
            operations: &recording.operations,
            end: recording.end,
            examples: Vec::new(),
        };
        if selection == Selection::Notable && recording.sampled == 0 {
            let mut clarity_scores = vec![0; search.operations.len()];
            search.collect_anomalies(facts, &mut clarity_scores);
            search.collect_observations(facts, &mut clarity_scores);
        }
        let length = facts.plan.duration.0 / TIME_RANGE_COUNT + 1;
        let mut candidates = Self {
            selection,
            notable: search.examples,
            best_per_range: Vec::new(),
            range_nanos: length,
        };
        for range_index in 0..TIME_RANGE_COUNT {
            let range = range_index * length..(range_index + 1) * length;
            candidates
                .best_per_range
                .extend(candidates.best_example(recording, &|from, _| range.contains(&from.0)));
        }
        candidates
    }

    /// A request as an example of only its latency or failure. Returns `None` if the selection excludes it, or if the run is sampled, because sampling
    /// discards request numbers.
    fn ordinary_example(&self, recording: &Recording, request: u32) -> Option<Example> {
        let example = self.plain_example(recording, request)?;
        (self.selection != Selection::Failed || example.finding == Finding::Failure)
            .then_some(example)
    }

    /// Like [`Self::ordinary_example`], for any selection.
    fn plain_example(&self, recording: &Recording, request: u32) -> Option<Example> {
        let operation =
            recording.operations.get(request as usize).filter(|_| recording.sampled == 0)?;
        let has_failed = operation.outcome.is_some() && !operation.is_success();
        let finding = match self.selection {
            Selection::Notable | Selection::Failed if has_failed => Finding::Failure,
            _ => Finding::Latency,
        };
        Some(Example {
            finding,
            request,
            racing_request: None,
            score: operation.latency_until(recording.end).0,
            from: operation.arrived,
            until: operation.completed.min(recording.end),
        })
    }

    /// The best example among the requests whose start and end times satisfy `time_filter`.
    fn best_example(
        &self,
        recording: &Recording,
        time_filter: &dyn Fn(Instant, Instant) -> bool,
    ) -> Option<Example> {
        let requests = (0..)
            .zip(&recording.operations)
            .filter(|(_, request)| time_filter(request.arrived, request.completed));
        let ordinary_examples = requests.filter_map(|(id, _)| self.ordinary_example(recording, id));
        if self.selection == Selection::Typical {
            let mut sample: Vec<_> = ordinary_examples
                .clone()
                .step_by(ordinary_examples.count() / MEDIAN_SAMPLE_SIZE + 1)
                .collect();
            netsplit_base::sort::by_key(&mut sample, |example| example.score);
            return sample.get(sample.len() / 2).cloned();
        }
        let notable =
            self.notable.iter().filter(|example| time_filter(example.from, example.until));
        ordinary_examples.chain(notable.cloned()).max_by_key(Example::rank)
    }

    /// The example for the focused request. If the focus names no request, returns the listed example with the highest priority; ties go to the
    /// nearest in time.
    pub(super) fn focused_example(&self, recording: &Recording, focus: Focus) -> Option<Example> {
        let Some(request) = focus.request else {
            let preference = |example: &&Example| {
                (example.finding.priority(), !example.from.0.abs_diff(focus.at.0))
            };
            return self.best_per_range.iter().max_by_key(preference).cloned();
        };
        let fallback = self.ordinary_example(recording, request)?;
        if self.selection == Selection::Typical
            && self.best_per_range.iter().all(|median| median.score * 2 < fallback.score)
        {
            return None;
        }
        self.kept_example(recording, focus, None)
    }

    /// The example for a request that the selection may no longer include. Its rival stays beside it, even if they no longer race.
    pub(super) fn kept_example(
        &self,
        recording: &Recording,
        focus: Focus,
        partner: Option<Partner>,
    ) -> Option<Example> {
        let Some(request) = focus.request else {
            return self.focused_example(recording, focus);
        };
        let rival = partner
            .and_then(Partner::rival)
            .filter(|rival| *rival != request && (*rival as usize) < recording.operations.len());
        let fallback = self.plain_example(recording, request)?;
        let notable = self.notable.iter().filter(|example| example.involves(request));
        let mut example = notable
            .chain([&fallback])
            .max_by_key(|example| {
                (rival.is_some_and(|rival| example.involves(rival)), example.rank())
            })?
            .clone();
        example.racing_request = example.racing_request.or(rival);
        Some(example)
    }

    /// The index of the listed example whose time range contains `at`. Falls back to the latest earlier example, or to index 0.
    pub(super) fn example_index_at(&self, at: Instant) -> usize {
        self.best_per_range
            .partition_point(|example| example.from.0 / self.range_nanos <= at.0 / self.range_nanos)
            .saturating_sub(1)
    }

    /// The example to draw at the cursor. Tracing a request needs a rerun, so playback without a focus shows only the listed examples.
    pub(super) fn example_at(&self, cursor: &Cursor<'_>) -> Option<Example> {
        let recording = cursor.recording;
        let at = cursor.at;
        let step_target = self
            .best_per_range
            .iter()
            .find(|example| example.until.0.abs_diff(at.0) <= LINK_PRECISION && !cursor.is_playing);
        let chosen = step_target.cloned().or_else(|| match cursor.occurrence {
            Some(_) => self.kept_example(recording, cursor.focus?, cursor.partner()),
            None => self.focused_example(recording, cursor.focus?),
        });
        let latest_listed = self
            .best_per_range
            .iter()
            .rfind(|example| example.from <= at)
            .or(self.best_per_range.first());
        if chosen.is_some()
            || cursor.is_playing
            || latest_listed.is_some_and(|example| (example.from..example.until).contains(&at))
        {
            return chosen.or(latest_listed.cloned());
        }
        let arrival_count =
            recording.operations.partition_point(|request| request.arrived <= at) as u32;
        self.best_example(recording, &|from, until| (from..=until).contains(&at))
            .or_else(|| {
                (0..arrival_count).rev().find_map(|request| {
                    self.focused_example(recording, Focus::request(recording, request)?)
                })
            })
            .or(latest_listed.cloned())
    }
}

/// Collects the notable requests of a run.
struct ExampleCollector<'a> {
    operations: &'a [ClientRequest],
    end: Instant,
    examples: Vec<Example>,
}

impl ExampleCollector<'_> {
    fn add_candidate(
        &mut self,
        finding: &Finding,
        (request, rival): (u32, Option<u32>),
        until: Instant,
        score: u64,
    ) {
        if let Some(operation) = self.operations.get(request as usize) {
            self.examples.push(Example {
                finding: finding.clone(),
                request,
                racing_request: rival
                    .filter(|rival| *rival != request && (*rival as usize) < self.operations.len()),
                score,
                from: operation.arrived,
                until: until.max(operation.completed).min(self.end),
            });
        }
    }

    fn latency(&self, request: u32) -> u64 {
        let operation = self.operations.get(request as usize);
        operation.and_then(ClientRequest::latency).map_or(0, |span| span.0)
    }

    /// Collects retried writes, stale lock holders and late events.
    fn collect_observations(&mut self, facts: &EvaluationContext<'_>, clarity: &mut [u64]) {
        let shape = &facts.plan.shape;
        let recording = facts.recording;
        // Prefer a single retry, which is the easiest to read, and a slow request, in which the retry has not overtaken the first attempt.
        for call in &recording.store_calls {
            if call.attempts > 1
                && call.kind.mutates()
                && call.outcome == Some(Outcome::Success)
                && let Some(score) = clarity.get_mut(call.request as usize)
            {
                *score = u64::from(call.attempts == 2) * self.latency(call.request);
                if shape.traits[usize::from(call.store)].remembers_requests {
                    self.add_candidate(
                        &Finding::KeyedRetry,
                        (call.request, None),
                        Instant::ZERO,
                        *score,
                    );
                }
            }
        }
        for observation in &recording.observations {
            match observation.what {
                Observed::Repeated { request }
                    if !is_transactional_consumer(facts.plan, observation.process) =>
                {
                    let score = clarity.get(request as usize).copied().unwrap_or(0);
                    self.add_candidate(
                        &Finding::Duplicate(observation.process),
                        (request, None),
                        Instant::ZERO,
                        score,
                    );
                }
                Observed::Outdated { request, newer, refused } => {
                    let node = shape.processes[observation.process as usize].node;
                    let finding = if refused {
                        Finding::Fenced(observation.process)
                    } else if shape.traits[usize::from(node)].takes_events {
                        Finding::TwoHolders
                    } else {
                        Finding::StaleWrite(observation.process)
                    };
                    self.add_candidate(
                        &finding,
                        (request, Some(newer)),
                        observation.at,
                        clarity.get(request as usize).unwrap_or(&0) + u64::from(u32::MAX - newer),
                    );
                }
                Observed::Event { change: EventChange::Published { request }, .. } => {
                    let operation = self.operations.get(request as usize);
                    let delay =
                        operation.map_or(0, |operation| (observation.at - operation.arrived).0);
                    self.add_candidate(&Finding::Latency, (request, None), observation.at, delay);
                }
                _ => {}
            }
        }
    }

    /// Collects races, dual writes and the evidence of failed checks. A request that violates an invariant gets a high `clarity`, its score as an
    /// example.
    fn collect_anomalies(&mut self, facts: &EvaluationContext<'_>, clarity: &mut [u64]) {
        for race in races(facts) {
            if race.kind == RaceKind::Violation
                && let Some(score) = clarity.get_mut(race.request as usize)
            {
                *score = 1 << 32;
            }
            // Two requests of the same type are the easiest to compare, and the fastest pair has the fewest retries.
            let kinds = [race.request, race.rival]
                .map(|request| facts.recording.kinds.get(request as usize));
            let max_latency = self.latency(race.request).max(self.latency(race.rival));
            let score = u64::from(kinds[0] == kinds[1]) << 63 | !max_latency >> 1;
            self.add_candidate(
                &Finding::Race(race.kind),
                (race.request, Some(race.rival)),
                race.at,
                score,
            );
        }
        for (request, has_row) in torn_writes(facts) {
            let finding = if has_row { Finding::MissingEvent } else { Finding::PhantomEvent };
            self.add_candidate(&finding, (request, None), Instant::ZERO, self.latency(request));
        }
        for verdict in evaluation::check(facts, &|_| true) {
            let Some(evidence) = verdict.evidence else {
                continue;
            };
            let requests = match evidence.requests[..] {
                [] => continue,
                [first, last] | [_, first, last] => (last, Some(first)),
                [first, ..] => (first, None),
            };
            let finding = Finding::Evidence(verdict.name, evidence.says);
            self.add_candidate(&finding, requests, Instant::from_secs(evidence.at), 0);
        }
    }
}
