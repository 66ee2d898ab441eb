//! The outcomes of the clients' requests over time, and a fair sample of requests to follow.

use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{ClientRequest, Recording};
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::evaluation::backlog::async_routes;

use crate::figures::cursor::playback_second;
use crate::figures::drawing::{Label, Style};
use crate::figures::queue::attempts::Attempts;
use crate::figures::replicas::{VersionRead, versions_read};

/// Outcomes are indexed by this many time ranges.
const TIME_BINS: usize = 100;

/// The number of requests that are followed in a run.
const SAMPLE_SIZE: f64 = 44.0;

/// How a request ended for its client.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ClientOutcome {
    Succeeded,
    /// The request succeeded, and one of its calls made several attempts.
    Retried,
    Degraded,
    Stale,
    TimedOut,
    Failed,
    /// The request has no response yet.
    Open,
}

const OUTCOME_COUNT: usize = 7;

/// A request is overdue after this many times the usual latency.
const OVERDUE_FACTOR: f64 = 10.0;

/// The most common harm to the requests of a [`OutcomeTally`].
pub(super) struct DominantHarm {
    pub harm: Harm,
    pub percent: u32,
    /// A predicate, such as `time out`.
    pub label: Label,
    /// The time range in which the requests ended.
    pub range: (Instant, Instant),
}

/// The requests that ended in a time range, and those that are overdue at its end.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct OutcomeTally {
    range: (Instant, Instant),
    counts: [u32; OUTCOME_COUNT],
    /// The total latency of the successful requests, in seconds.
    total_latency: f64,
}

#[derive(Clone, Copy, Debug)]
struct Completion {
    at: Instant,
    client_outcome: ClientOutcome,
    /// The latency in seconds; 0 for a failure.
    latency: f32,
}

#[derive(Debug)]
pub(super) struct RequestIndex {
    bin_width: Span,
    /// The completed requests, indexed by client and time bin.
    completions: Vec<Vec<Vec<Completion>>>,
    /// The client of each overdue request, and the time range during which the request is overdue.
    overdue_ranges: Vec<(usize, Instant, Instant)>,
    /// By request: true if it can be followed.
    is_traced: Vec<bool>,
    /// The reads of replicated stores, in the order of their requests.
    pub reads: Vec<VersionRead>,
    /// The sampled requests to animate, in arrival order.
    pub followed: Vec<u32>,
}

impl RequestIndex {
    pub(super) fn of(
        plan: &Plan,
        recording: &Recording,
        attempts: &Attempts,
        clients: &[usize],
    ) -> Self {
        let operations = &recording.operations;
        // By request: the highest number of its attempts; 0 if the trace lacks it.
        let mut attempt_counts = vec![u16::from(plan.tracing.share >= 1.0); operations.len()];
        // No request waits for an async call, so its retries save none.
        let async_routes = async_routes(plan);
        for attempt in attempts.all.iter().filter(|it| !async_routes.contains(&it.route)) {
            if let Some(number) = attempt_counts.get_mut(attempt.request as usize) {
                *number = attempt.number.max(*number);
            }
        }
        let mut requests = Self {
            bin_width: Span(plan.duration.0 / TIME_BINS as u64 + 1),
            is_traced: vec![false; operations.len()],
            completions: vec![Vec::new(); plan.shape.traits.len()],
            reads: versions_read(plan, recording),
            followed: Vec::new(),
            overdue_ranges: Vec::new(),
        };
        for client in clients {
            requests.completions[*client] = vec![Vec::new(); TIME_BINS];
        }
        let mut is_stale = vec![false; operations.len()];
        for read in &requests.reads {
            is_stale[read.request as usize] |= read.is_stale;
        }
        let mut candidates = Vec::new();
        for (index, request) in operations.iter().enumerate() {
            let client = usize::from(request.client);
            let client_outcome = client_outcome(request, attempt_counts[index], is_stale[index]);
            if let Some(tick) = requests.completions[client]
                .get_mut((request.completed.0 / requests.bin_width.0) as usize)
            {
                let latency = f32::from(request.is_success())
                    * request.latency_until(recording.end).as_secs() as f32;
                tick.push(Completion { at: request.completed, client_outcome, latency });
            }
            if attempt_counts[index] > 0
                && !requests.completions[client].is_empty()
                && recording.sampled == 0
            {
                requests.is_traced[index] = true;
                candidates.push((
                    index as u32,
                    request.arrived,
                    client * OUTCOME_COUNT + client_outcome as usize,
                ));
            }
        }
        requests.followed = stratified_sample(
            &candidates,
            requests.completions.len() * OUTCOME_COUNT,
            playback_second(plan),
        );
        requests.record_overdue(plan, recording);
        requests
    }

    /// Records the overdue requests. Otherwise a client would look healthy while all its requests hang.
    fn record_overdue(&mut self, plan: &Plan, recording: &Recording) {
        let overdue_threshold = |client| {
            let usual_latency = self
                .initial_mean_latency(client)
                .or_else(|| self.first_latency(client))
                .unwrap_or(0.0);
            Span::from_secs(usual_latency * OVERDUE_FACTOR).max(playback_second(plan).scaled(0.1))
        };
        let overdue_thresholds: Vec<_> =
            (0..self.completions.len()).map(overdue_threshold).collect();
        for request in &recording.operations {
            let client = usize::from(request.client);
            let overdue_at = request.arrived + overdue_thresholds[client];
            if overdue_at < request.completed {
                self.overdue_ranges.push((client, overdue_at, request.completed));
            }
        }
    }

    /// The mean latency of a client's first requests, in seconds.
    pub(super) fn initial_mean_latency(&self, client: usize) -> Option<f64> {
        self.tally_in_range(
            client,
            (Instant::ZERO + self.bin_width * 5, Instant::ZERO + self.bin_width * 10),
        )
        .mean_latency()
    }

    /// The latency of a client's first successful request, in seconds. Light traffic has no better measure of what is usual.
    fn first_latency(&self, client: usize) -> Option<f64> {
        let mut completions = self.completions[client].iter().flatten();
        completions.find(|completion| completion.latency > 0.0).map(|first| first.latency.into())
    }

    pub(super) fn is_traced(&self, request: u32) -> bool {
        self.is_traced[request as usize]
    }

    pub(super) fn read_of(&self, request: u32) -> Option<&VersionRead> {
        let position = self.reads.binary_search_by_key(&request, |read| read.request);
        self.reads.get(position.ok()?)
    }

    /// The requests of a client that ended in a time range.
    pub(super) fn tally_in_range(
        &self,
        client: usize,
        (from, to): (Instant, Instant),
    ) -> OutcomeTally {
        let [first, last] = [from, to].map(|at| (at.0 / self.bin_width.0) as usize);
        let nearby_completions =
            self.completions[client].iter().take(last + 1).skip(first).flatten();
        let mut tally = OutcomeTally { range: (from, to), ..OutcomeTally::default() };
        for completion in
            nearby_completions.filter(|completion| (from..=to).contains(&completion.at))
        {
            tally.counts[completion.client_outcome as usize] += 1;
            tally.total_latency += f64::from(completion.latency);
        }
        let overdue = self
            .overdue_ranges
            .iter()
            .filter(|&&(sender, due, ended)| sender == client && (due..ended).contains(&to));
        tally.counts[ClientOutcome::Open as usize] = overdue.count() as u32;
        tally
    }
}

fn client_outcome(request: &ClientRequest, attempts: u16, is_stale: bool) -> ClientOutcome {
    match request.outcome {
        None => ClientOutcome::Open,
        Some(Outcome::Timeout | Outcome::GatewayTimeout) => ClientOutcome::TimedOut,
        _ if !request.is_success() => ClientOutcome::Failed,
        _ if is_stale => ClientOutcome::Stale,
        Some(Outcome::Fallback) => ClientOutcome::Degraded,
        _ if attempts > 1 => ClientOutcome::Retried,
        _ => ClientOutcome::Succeeded,
    }
}

/// Samples requests at a rate that follows the load, stratified by client and outcome. The class that is furthest
/// below its share goes next.
fn stratified_sample(
    candidates: &[(u32, Instant, usize)],
    classes: usize,
    playback_second: Span,
) -> Vec<u32> {
    let mut credits = vec![0.0; classes];
    let mut followed = Vec::new();
    let weight = SAMPLE_SIZE / candidates.len() as f64;
    // The requests since the last pick, by class and in total.
    let mut counts = vec![0.0; classes];
    let mut count = 0.0;
    let mut last = None;
    for &(request, arrived, class) in candidates {
        counts[class] += 1.0;
        count += 1.0;
        let gap =
            last.map_or(1.0, |last| arrived.since(last).as_secs() / playback_second.as_secs());
        if gap < 0.22 || count * weight < 1.0 && gap < 0.7 {
            continue;
        }
        let deficit = |class: usize| credits[class] + counts[class] / count;
        // A class without recent requests may have none left.
        let is_ahead = |other: usize| counts[other] > 0.0 && deficit(other) > deficit(class);
        if gap < 1.0 && (0..classes).any(is_ahead) {
            continue;
        }
        for (credit, class_count) in credits.iter_mut().zip(&mut counts) {
            *credit += std::mem::take(class_count) / count;
        }
        credits[class] -= 1.0;
        (count, last) = (0.0, Some(arrived));
        followed.push(request);
    }
    followed
}

impl OutcomeTally {
    pub(super) fn count(&self, client_outcome: ClientOutcome) -> u32 {
        self.counts[client_outcome as usize]
    }

    /// Adds another client's tally, whose time range ends at the same instant.
    pub(super) fn add(&mut self, other: &Self) {
        if self.ended_count() == 0 || other.range.0 < self.range.0 {
            self.range = other.range;
        }
        for (sum, count) in self.counts.iter_mut().zip(other.counts) {
            *sum += count;
        }
        self.total_latency += other.total_latency;
    }

    /// The number of requests that have ended.
    pub(super) fn ended_count(&self) -> u32 {
        self.counts[..ClientOutcome::Open as usize].iter().sum()
    }

    /// The number of overdue requests, if the ended ones alone would mislead.
    pub(super) fn notable_overdue_count(&self) -> Option<u32> {
        let looks_healthy = self.dominant_harm().is_none_or(|trouble| trouble.percent < 10);
        Some(self.count(ClientOutcome::Open))
            .filter(|count| looks_healthy && count * 8 > self.ended_count())
    }

    /// Eight outcomes in representative proportions. Failures are spread out, so every prefix is also representative.
    pub(super) fn representative_outcomes(&self) -> Vec<Label> {
        const STYLES: [Style; OUTCOME_COUNT] = [
            Style::Good,
            Style::Good,
            Style::Degraded,
            Style::Bad,
            Style::Waiting,
            Style::Bad,
            Style::Waiting,
        ];
        let mut counts = self.counts;
        counts[ClientOutcome::Open as usize] = self.notable_overdue_count().unwrap_or(0);
        let total = i64::from(counts.iter().sum::<u32>());
        let mut deficit = [0; OUTCOME_COUNT];
        let next_outcome = |_| {
            for (deficit, count) in deficit.iter_mut().zip(counts) {
                *deficit += i64::from(count);
            }
            let client_outcome = (0..OUTCOME_COUNT)
                .max_by_key(|client_outcome| deficit[*client_outcome])
                .unwrap_or(0);
            deficit[client_outcome] -= total;
            STYLES[client_outcome].label("")
        };
        (0..total.min(8)).map(next_outcome).collect()
    }

    /// The mean latency of the successful requests, in seconds.
    pub(super) fn mean_latency(&self) -> Option<f64> {
        let count = self.ended_count()
            - self.count(ClientOutcome::Failed)
            - self.count(ClientOutcome::TimedOut);
        (count > 0).then(|| self.total_latency / f64::from(count))
    }

    pub(super) fn dominant_harm(&self) -> Option<DominantHarm> {
        let [failed, timed_out, stale, degraded] = [
            ClientOutcome::Failed,
            ClientOutcome::TimedOut,
            ClientOutcome::Stale,
            ClientOutcome::Degraded,
        ]
        .map(|client_outcome| self.count(client_outcome));
        let (harm, count, label) = match (failed, timed_out) {
            _ if stale > failed + timed_out => {
                (Harm::StaleReads, stale, Style::Bad.label("read stale data"))
            }
            (0, 0) if degraded > 0 => {
                (Harm::Fallbacks, degraded, Style::Waiting.label("get a fallback"))
            }
            (0, 0) => return None,
            (0, _) => (Harm::Failures, timed_out, Style::Waiting.label("time out")),
            _ => (Harm::Failures, failed + timed_out, Style::Bad.label("fail")),
        };
        let percent = (u64::from(count) * 100 / u64::from(self.ended_count())).max(1);
        Some(DominantHarm { harm, percent: percent as u32, range: self.range, label })
    }
}
