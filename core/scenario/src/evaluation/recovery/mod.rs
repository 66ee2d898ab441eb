//! Recovery: whether, and how soon, each request type gets as many complete responses as without the faults.

mod closed_loop;

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext};
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::plan::{Load, Plan};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::{Outcome, RequestKind};

use super::defaults::first_election_end;
use super::fault_free::FaultFreeRun;

/// Time after the last fault that the measured window needs to show a recovery.
const MIN_OBSERVATION_TIME: Span = Span::from_millis(2_000);

/// Fraction of the baseline that counts as recovered.
const RECOVERY_RATIO: f64 = 0.95;

/// Smallest sample from which availability is computed.
const MIN_REQUESTS: usize = 20;

/// The log-likelihood ratio above which a sample adds to the evidence of an outage: two standard errors.
const CUSUM_DRIFT: f64 = 2.0;

/// The CUSUM alarm threshold, before correcting for run length. Background errors reach it in fewer than one run in a thousand.
const ALARM_THRESHOLD: f64 = 6.0;

/// The faults and load spikes of a run, taken together.
struct Disruption {
    /// When the first one begins.
    start: Instant,
    /// When one last begins or ends within the run. A system must recover from a permanent fault while it lasts.
    last_change: Instant,
    /// True if one is due to end after the run.
    outlasts_run: bool,
    has_spike: bool,
}

impl Disruption {
    fn of(plan: &Plan) -> Option<Self> {
        let end = Instant::ZERO + plan.duration;
        let faults = injected_faults(plan).filter(|fault| fault.does_something());
        let spikes = spikes(plan);
        let all = faults.map(|fault| (fault.from, fault.to)).chain(spikes.iter().copied());
        let ranges: Vec<_> = all.filter(|(from, _)| *from < end).collect();
        let last_change = |&(from, to): &(Instant, Instant)| if to < end { to } else { from };
        Some(Self {
            start: ranges.iter().map(|(from, _)| *from).min()?,
            last_change: ranges.iter().map(last_change).max()?,
            outlasts_run: ranges.iter().any(|(_, to)| (end..Instant::NEVER).contains(to)),
            has_spike: spikes.iter().any(|(from, _)| *from < end),
        })
    }
}

/// The time ranges of the load spikes.
fn spikes(plan: &Plan) -> Vec<(Instant, Instant)> {
    let loads = plan.settings[0].nodes.iter().filter_map(|node| node.workload.as_ref());
    let spikes = loads.filter_map(|workload| match &workload.load {
        Load::Open { spike, .. } => *spike,
        Load::Closed { .. } => None,
    });
    spikes.collect()
}

/// True if a spike or a fault other than a `set` occurs, and the measurement window extends past the end of the last (its start, for a permanent fault).
pub(super) fn is_observable(plan: &Plan) -> bool {
    let has_fault =
        injected_faults(plan).any(|fault| fault.effect.is_some() && fault.does_something());
    Disruption::of(plan).is_some_and(|faults| {
        (has_fault || faults.has_spike && !plan.source.is_lab)
            && !faults.outlasts_run
            && faults.last_change + MIN_OBSERVATION_TIME <= plan.window.1
    })
}

/// Whether a run has recovered by its end.
enum Recovery {
    /// Complete responses are back this long after the last fault.
    After(Span),
    /// They are still missing at the end, with this symptom.
    Never(String),
    /// The run cannot tell, for this reason.
    Unknown(&'static str),
}

/// A client, a request type, and true for writes.
type Traffic = (u16, RequestKind, bool);

/// The measured requests that arrived in a time range, by traffic. The entry for `None` has them all.
fn requests_between(
    facts: &EvaluationContext<'_>,
    range: std::ops::Range<Instant>,
) -> SortedMap<Option<Traffic>, Vec<ClientRequest>> {
    let (from, to) = facts.window();
    let range = from.max(range.start)..to.min(range.end);
    let mut groups: SortedMap<_, Vec<_>> = SortedMap::new();
    let mut all = Vec::new();
    for (index, request) in facts.recording.operations.iter().enumerate() {
        if range.contains(&request.arrived) {
            let kind = facts.recording.kinds.get(index).copied().unwrap_or_default();
            groups
                .entry(Some((request.client, kind, request.kind.mutates())))
                .or_default()
                .push(*request);
            all.push(*request);
        }
    }
    groups.insert(None, all);
    groups
}

/// The requests to compare with.
struct Baseline {
    requests: SortedMap<Option<Traffic>, Vec<ClientRequest>>,
    /// The time in which they arrived, unless they come from the fault-free run.
    time_before_faults: Option<Span>,
}

impl Baseline {
    /// Takes the fault-free run in the same time if an SLO asks for it, or else the time before the first fault. A spike is part of that run too.
    fn of(facts: &EvaluationContext<'_>, faults: &Disruption) -> Self {
        if (facts.plan.wants("recovers") || facts.plan.wants("recovery"))
            && !faults.has_spike
            && let Some(rerun) = &facts.get::<FaultFreeRun>().0
        {
            let requests = requests_between(&rerun.facts(), faults.last_change..Instant::NEVER);
            return Self { requests, time_before_faults: None };
        }
        let from = first_election_end(facts).unwrap_or(Instant::ZERO).max(facts.window().0);
        Self {
            requests: requests_between(facts, from..faults.start),
            time_before_faults: Some(faults.start.since(from)),
        }
    }
}

impl Derived for Recovery {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let Some(faults) = Disruption::of(facts.plan) else {
            return Self::Unknown(
                "Nothing to check: this run has no faults or spikes to recover from.",
            );
        };
        if faults.last_change + MIN_OBSERVATION_TIME > facts.window().1 {
            return Self::Unknown(
                "The measurement window ends less than 2 s after the last fault, too soon to check recovery. Raise `duration`.",
            );
        }
        let baseline = Baseline::of(facts, &faults);
        let baselines = &baseline.requests;
        let requests = requests_between(facts, faults.last_change..Instant::NEVER);
        if !baselines[&None].is_empty() && !baselines[&None].iter().any(is_complete) {
            return Self::Unknown(
                "No request gets a complete response without the faults, so there is no baseline to recover to.",
            );
        }
        // The users of a closed loop send nothing more while their requests hang.
        if requests[&None].is_empty()
            && facts.measured().iter().all(|request| request.outcome.is_some())
        {
            return Self::Unknown(
                "No request was measured after the last fault, so recovery cannot be checked. Raise `duration`.",
            );
        }
        let by_ratio = last_recovery(facts, &faults, requests, baselines).map_err(Self::Never);
        match by_ratio.and_then(|at| closed_loop::last_recovery(facts, &baseline, at)) {
            Ok(at) if at + MIN_OBSERVATION_TIME > facts.window().1 => Self::Unknown(
                "Availability recovered less than 2 s before the measurement window ends, too late to confirm that the recovery lasts. Raise `duration`.",
            ),
            Ok(at) => Self::After(at - faults.last_change),
            Err(Self::Never(_)) if faults.outlasts_run => Self::Unknown(
                "The system is down at the end of the run, and a fault is still active. Raise `duration`.",
            ),
            Err(result) => result,
        }
    }
}

/// The time at which the last traffic recovers, or the symptom of one that never does.
fn last_recovery(
    facts: &EvaluationContext<'_>,
    faults: &Disruption,
    requests: SortedMap<Option<Traffic>, Vec<ClientRequest>>,
    baselines: &SortedMap<Option<Traffic>, Vec<ClientRequest>>,
) -> Result<Instant, String> {
    let mut latest = faults.last_change;
    for (traffic, mut requests) in requests {
        let baseline = baselines.get(&traffic).map_or(&[][..], Vec::as_slice);
        if traffic.is_some() && !baseline.iter().any(is_complete) {
            continue;
        }
        let max_age = max_age(baseline, &requests);
        requests.retain(|request| {
            let is_known =
                request.outcome.is_some() || request.arrived + max_age < facts.recording.end;
            // All requests together come first, and each traffic can only delay their recovery.
            is_known && request.arrived >= latest
        });
        if traffic.is_some() && requests.is_empty() {
            continue;
        }
        let at = recovered_at(&requests, latest, baseline, traffic.is_some());
        latest = latest.max(at.ok_or_else(|| symptom(facts, traffic, &requests))?);
    }
    Ok(latest)
}

/// The age from which a request that is in flight at the end has failed: it is much slower than any of the baseline, and slower than those soon
/// after the faults. A lasting fault may slow all requests, but only a growing backlog slows them more and more.
fn max_age(baseline: &[ClientRequest], requests: &[ClientRequest]) -> Span {
    let slowest = |requests: &[ClientRequest]| {
        let successes = requests.iter().filter(|request| request.is_success());
        successes.filter_map(ClientRequest::latency).max()
    };
    let usual = slowest(baseline).map_or(MIN_OBSERVATION_TIME, |latency| latency * 2);
    usual.max(slowest(&requests[..requests.len() / 2]).unwrap_or_default().scaled(1.25))
}

fn symptom(
    facts: &EvaluationContext<'_>,
    traffic: Option<Traffic>,
    requests: &[ClientRequest],
) -> String {
    let tail = &requests[requests.len().saturating_sub(MIN_REQUESTS)..];
    if tail.is_empty() {
        let stuck = facts.measured().iter().filter(|request| request.outcome.is_none()).count();
        return format!(
            "no request has been sent since, and earlier requests are stuck ({stuck} in flight)"
        );
    }
    let subject = traffic.map_or_else(
        || "requests".to_owned(),
        |(client, kind, writes)| {
            let name = usize::from(kind.0)
                .checked_sub(1)
                .and_then(|index| facts.plan.request_types.get(index));
            let operations = if writes { "writes" } else { "reads" };
            let client = &facts.plan.shape.topology.nodes[usize::from(client)].label;
            name.map_or_else(
                || format!("{operations} of {client}"),
                |name| format!("{name} requests"),
            )
        },
    );
    let percent = AvailabilitySample::of(tail).availability() * 100.0;
    format!("{percent:.0} % of the last {} {subject} got a complete response", tail.len())
}

fn is_complete(request: &ClientRequest) -> bool {
    request.is_success() && request.outcome != Some(Outcome::Fallback)
}

/// The moment from which `requests` are as available as those of the baseline, second by second and as a whole.
///
/// A cumulative sum (CUSUM) of the evidence tells outages from background errors. It starts at the alarm level, so an outage needs little
/// evidence to continue, and much to begin again. One kind of traffic (`is_part`) starts without evidence, and its samples
/// may be long, so they end at their last failure.
fn recovered_at(
    requests: &[ClientRequest],
    from: Instant,
    baseline_requests: &[ClientRequest],
    is_part: bool,
) -> Option<Instant> {
    let baseline = AvailabilitySample::of(baseline_requests);
    // A short baseline says little about rare errors, so a healthy end of the run adds to it.
    let second_half = AvailabilitySample::of(&requests[requests.len() / 2..]);
    let ends_worse = second_half.is_worse_than(baseline);
    let background = if ends_worse { baseline } else { baseline.pooled_with(second_half) };
    let alarm_threshold = ALARM_THRESHOLD + libm::log((1 + requests.len() / MIN_REQUESTS) as f64);
    let mut evidence = if is_part { 0.0 } else { alarm_threshold };
    let mut healthy = requests;
    let mut rest = requests;
    while let Some(next) = rest.first() {
        let second_end = next.arrived + Span::from_millis(1_000);
        let count = rest.partition_point(|request| request.arrived < second_end);
        let (requests, later) = rest.split_at(count.max(MIN_REQUESTS).min(rest.len()));
        let sample = AvailabilitySample::of(requests);
        evidence += sample.log_likelihood_ratio(background) - CUSUM_DRIFT;
        let is_stuck = !is_part
            && later.is_empty()
            && requests.iter().any(|request| request.outcome.is_none());
        // The fault-free run may have a bad second here too.
        let [first, end] =
            [next.arrived, later.first().map_or(Instant::NEVER, |later| later.arrived)]
                .map(|at| baseline_requests.partition_point(|request| request.arrived < at));
        let usual = AvailabilitySample::of(&baseline_requests[first..end]);
        if (evidence > alarm_threshold || is_stuck)
            && sample.is_below_threshold(baseline)
            && sample.is_below_threshold(usual)
        {
            let trailing = requests.iter().rev().take_while(|request| is_complete(request)).count();
            let is_trimmed = is_part && !(ends_worse && later.is_empty());
            healthy = &rest[requests.len() - if is_trimmed { trailing } else { 0 }..];
        }
        (rest, evidence) = (later, evidence.clamp(0.0, alarm_threshold));
    }
    let first_healthy =
        healthy.first().filter(|_| !AvailabilitySample::of(healthy).is_worse_than(baseline))?;
    Some(if healthy.len() == requests.len() { from } else { first_healthy.arrived })
}

/// The request and failure counts of a time range.
#[derive(Clone, Copy)]
struct AvailabilitySample {
    requests: f64,
    failures: f64,
}

impl AvailabilitySample {
    fn of(requests: &[ClientRequest]) -> Self {
        let failures = requests.iter().filter(|request| !is_complete(request));
        Self { requests: requests.len() as f64, failures: failures.count() as f64 }
    }

    fn pooled_with(self, other: Self) -> Self {
        Self { requests: self.requests + other.requests, failures: self.failures + other.failures }
    }

    /// The success ratio; 1 for an empty sample.
    fn availability(self) -> f64 {
        1.0 - self.failures / self.requests.max(1.0)
    }

    fn variance(self) -> f64 {
        self.availability() * (1.0 - self.availability())
    }

    /// True if the sample's availability is more than three standard errors below the recovery threshold.
    fn is_below_threshold(self, baseline: Self) -> bool {
        let standard_error = (baseline.variance() / self.requests.max(1.0)).sqrt();
        self.availability() == 0.0
            || self.availability() < RECOVERY_RATIO * baseline.availability() - 3.0 * standard_error
    }

    /// As [`Self::is_below_threshold`], and a lucky baseline does not explain the difference either (two-proportion z-test).
    fn is_worse_than(self, baseline: Self) -> bool {
        const CRITICAL_Z_SCORE: f64 = 2.0;
        if baseline.requests == 0.0 || self.failures == self.requests {
            return self.is_below_threshold(baseline);
        }
        let variance =
            self.pooled_with(baseline).variance() * (1.0 / self.requests + 1.0 / baseline.requests);
        self.is_below_threshold(baseline)
            && RECOVERY_RATIO * baseline.availability() - self.availability()
                > CRITICAL_Z_SCORE * variance.sqrt()
    }

    /// The log-likelihood ratio of the sample's failure rate to the background rate; 0 if the sample's is not higher.
    fn log_likelihood_ratio(self, background: Self) -> f64 {
        // The background rate is an estimate, so it is raised by one standard error.
        let failures = background.failures + background.failures.sqrt() + 0.5;
        let rate = failures / (background.requests + 1.0).max(MIN_REQUESTS as f64);
        let expected = rate * self.requests;
        if self.failures <= expected {
            return 0.0;
        }
        let term =
            |observed: f64, expected: f64| observed * libm::log(observed.max(1.0) / expected);
        term(self.failures, expected)
            + term(self.requests - self.failures, self.requests - expected)
    }
}

/// Recovery time in seconds, if the run shows a recovery.
pub(super) fn recovery_seconds(facts: &EvaluationContext<'_>) -> Option<f64> {
    match *facts.get::<Recovery>() {
        Recovery::After(span) => Some(span.as_secs()),
        Recovery::Never(_) | Recovery::Unknown(_) => None,
    }
}

pub(super) fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let judgement = match &*facts.get::<Recovery>() {
        Recovery::After(span) => {
            let seconds = span.as_secs();
            let message = format!(
                "Availability returned to its baseline {seconds:.1} s after the last fault."
            );
            CheckResult::checked(facts.measured().len(), "requests", message, None)
        }
        Recovery::Never(symptom) => {
            let at = Disruption::of(facts.plan).map_or(Instant::ZERO, |faults| faults.last_change);
            let says = format!("The system is still down after the last fault at {at}: {symptom}.");
            let at = facts.window().1.as_secs();
            CheckResult::failed(
                says.clone(),
                Evidence { at, requests: Vec::new(), processes: Vec::new(), says },
            )
        }
        Recovery::Unknown(why) => CheckResult::inconclusive((*why).to_owned()),
    };
    judgement.of_final_state(facts)
}
