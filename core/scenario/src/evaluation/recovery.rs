//! Recovery: whether, and how soon, availability returns to its level before the faults.

use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{Facts, Judgement};
use netsplit_engine::plan::{Plan, PlannedFault};
use netsplit_engine::recording::ClientRequest;
use netsplit_engine::vocabulary::Outcome;

/// Time after the last fault that the measured window needs to show a recovery.
const MIN_OBSERVATION_TIME: Span = Span::from_millis(2_000);

/// Fraction of the earlier availability that counts as recovered.
const RECOVERY_RATIO: f64 = 0.95;

/// Smallest sample from which availability is computed.
const MIN_REQUESTS: usize = 20;

/// The log-likelihood ratio above which a sample adds to the evidence of an outage: two standard errors.
const CUSUM_DRIFT: f64 = 2.0;

/// The CUSUM alarm threshold, before correcting for run length. Background errors reach it in fewer than one run in a thousand.
const ALARM_THRESHOLD: f64 = 6.0;

/// The faults of a run, taken together.
struct Disruption {
    /// When the first fault begins.
    start: Instant,
    /// When a fault last begins or ends within the run. A system must recover from a permanent fault while it lasts.
    last_change: Instant,
    /// True if a fault is due to end after the run.
    outlasts_run: bool,
}

impl Disruption {
    fn of(plan: &Plan) -> Option<Self> {
        let end = Instant::ZERO + plan.duration;
        let takes_effect = |fault: &&PlannedFault| {
            fault.effect.is_some() && fault.does_something() && fault.from < end
        };
        let faults = || plan.faults.iter().filter(takes_effect);
        let last_change = |fault: &PlannedFault| if fault.to < end { fault.to } else { fault.from };
        Some(Self {
            start: faults().map(|fault| fault.from).min()?,
            last_change: faults().map(last_change).max()?,
            outlasts_run: faults().any(|fault| (end..Instant::NEVER).contains(&fault.to)),
        })
    }
}

/// True if the measurement window extends past the last fault's end (its start, for a permanent fault). False without faults.
pub(super) fn is_observable(plan: &Plan) -> bool {
    Disruption::of(plan).is_some_and(|faults| {
        !faults.outlasts_run && faults.last_change + MIN_OBSERVATION_TIME <= plan.window.1
    })
}

/// Whether availability has recovered by the end of a run.
enum Recovery {
    /// Availability is back this long after the last fault.
    After(Span),
    /// Availability is still down at the end.
    Never,
    /// The run cannot tell, for this reason.
    Unknown(&'static str),
}

fn recovery(facts: &Facts<'_>) -> Recovery {
    let Some(faults) = Disruption::of(facts.plan) else {
        return Recovery::Unknown("Nothing to check: this run has no faults to recover from.");
    };
    let measured = facts.measured();
    let index_at = |moment| measured.partition_point(|request| request.arrived < moment);
    let baseline = AvailabilitySample::of(&measured[..index_at(faults.start)]);
    let mut after_faults = measured[index_at(faults.last_change)..].to_vec();
    // A request in flight at the end has failed only if it is much slower than any before the faults.
    let slowest = measured[..index_at(faults.start)].iter().filter(|request| request.is_success());
    let slowest = slowest.filter_map(ClientRequest::latency).max();
    let max_age = slowest.map_or(MIN_OBSERVATION_TIME, |slowest| slowest * 2);
    after_faults.retain(|request| {
        request.outcome.is_some() || request.arrived + max_age < facts.recording.end
    });
    if baseline.availability() == 0.0 {
        return Recovery::Unknown(
            "No request succeeded before the first fault, so there is no baseline to recover to.",
        );
    }
    // The users of a closed loop send nothing more while their requests hang.
    if after_faults.is_empty() && measured.iter().all(|request| request.outcome.is_some()) {
        return Recovery::Unknown(
            "No request was measured after the last fault, so recovery cannot be checked. Raise `duration`.",
        );
    }
    let is_observed = faults.last_change + MIN_OBSERVATION_TIME <= facts.window().1;
    match recovered_at(&after_faults, faults.last_change, baseline) {
        _ if !is_observed => Recovery::Unknown(
            "The measurement window ends less than 2 s after the last fault, too soon to check recovery. Raise `duration`.",
        ),
        Some(at) if at + MIN_OBSERVATION_TIME > facts.window().1 => Recovery::Unknown(
            "Availability recovered less than 2 s before the measurement window ends, too late to confirm that the recovery lasts. Raise `duration`.",
        ),
        Some(at) => Recovery::After(at - faults.last_change),
        None if faults.outlasts_run => Recovery::Unknown(
            "The system is down at the end of the run, and a fault is still active. Raise `duration`.",
        ),
        None => Recovery::Never,
    }
}

/// The moment from which `requests` are as available as the `baseline`, second by second and as a whole.
///
/// A cumulative sum (CUSUM) of the evidence tells outages from background errors. It starts at the alarm level, so an outage needs little
/// evidence to continue, and much to begin again.
fn recovered_at(
    requests: &[ClientRequest],
    from: Instant,
    baseline: AvailabilitySample,
) -> Option<Instant> {
    // A short baseline says little about rare errors, so a healthy end of the run adds to it.
    let second_half = AvailabilitySample::of(&requests[requests.len() / 2..]);
    let background = if second_half.is_worse_than(baseline) {
        baseline
    } else {
        baseline.pooled_with(second_half)
    };
    let alarm_threshold = ALARM_THRESHOLD + libm::log((1 + requests.len() / MIN_REQUESTS) as f64);
    let (mut healthy, mut rest, mut evidence) = (requests, requests, alarm_threshold);
    while let Some(next) = rest.first() {
        let second_end = next.arrived + Span::from_millis(1_000);
        let count = rest.partition_point(|request| request.arrived < second_end);
        let (requests, later) = rest.split_at(count.max(MIN_REQUESTS).min(rest.len()));
        let sample = AvailabilitySample::of(requests);
        evidence += sample.log_likelihood_ratio(background) - CUSUM_DRIFT;
        let is_stuck = later.is_empty() && requests.iter().any(|request| request.outcome.is_none());
        if (evidence > alarm_threshold || is_stuck) && sample.is_below_threshold(baseline) {
            healthy = later;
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
        let failures = requests.iter().filter(|request| !request.is_success());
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
pub(super) fn recovery_seconds(facts: &Facts<'_>) -> Option<f64> {
    match recovery(facts) {
        Recovery::After(span) => Some(span.as_secs()),
        Recovery::Never | Recovery::Unknown(_) => None,
    }
}

pub(super) fn note(facts: &Facts<'_>) -> Option<String> {
    load_note(facts).or_else(|| fallback_note(facts))
}

/// A note if the load rose after the fault, which can look like a slow recovery.
fn load_note(facts: &Facts<'_>) -> Option<String> {
    const MIN_RISE: f64 = 1.5;
    let (faults, measured) = (Disruption::of(facts.plan)?, facts.measured());
    let rate = |from: Instant, to: Instant| {
        let [first, end] =
            [from, to].map(|at| measured.partition_point(|request| request.arrived < at));
        (end >= first + MIN_REQUESTS).then(|| (end - first) as f64 / (to - from).as_secs())
    };
    let recovered = faults.last_change + Span::from_secs(recovery_seconds(facts)?);
    let load_ratio = rate(faults.last_change, recovered)? / rate(facts.window().0, faults.start)?;
    (load_ratio > MIN_RISE).then(|| {
        format!("The load in this time is {load_ratio:.1} times that before the fault, so the fault may not be the cause.")
    })
}

/// A note if fallbacks continue after the recovery, since they can hide an ongoing outage.
fn fallback_note(facts: &Facts<'_>) -> Option<String> {
    let since = Disruption::of(facts.plan)?.last_change;
    let is_fallback = |request: &&ClientRequest| request.outcome == Some(Outcome::Fallback);
    let last_fallback = facts.measured().iter().rfind(is_fallback)?.arrived;
    (last_fallback.since(since).as_secs() > recovery_seconds(facts)? + 1.0).then(|| {
        let seconds = last_fallback.since(since).as_secs();
        format!("Fallbacks count as successes; the last one comes {seconds:.1} s after the fault.")
    })
}

pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    let judgement = match recovery(facts) {
        Recovery::After(span) => {
            let seconds = span.as_secs();
            let message = format!(
                "Availability returned to its baseline {seconds:.1} s after the last fault."
            );
            Judgement::checked(facts.measured().len(), "requests", message, None)
        }
        Recovery::Never => still_down_judgement(facts),
        Recovery::Unknown(why) => Judgement::inconclusive(why.to_owned()),
    };
    judgement.of_final_state(facts)
}

fn still_down_judgement(facts: &Facts<'_>) -> Judgement {
    let last_change = Disruption::of(facts.plan).map_or(Instant::ZERO, |faults| faults.last_change);
    let measured = facts.measured();
    let tail = &measured[measured.len().saturating_sub(MIN_REQUESTS)..];
    let unfinished_count = measured.iter().filter(|request| request.outcome.is_none()).count();
    let symptom = if tail.last().is_some_and(|request| request.arrived < last_change) {
        format!(
            "no request has been sent since, and earlier requests are stuck ({unfinished_count} in flight)"
        )
    } else {
        let percent = AvailabilitySample::of(tail).availability() * 100.0;
        format!("{percent:.0} % of the last {} requests succeeded", tail.len())
    };
    let message =
        format!("The system is still down after the last fault at {last_change}: {symptom}.");
    let evidence = Evidence {
        at: facts.window().1.as_secs(),
        requests: Vec::new(),
        processes: Vec::new(),
        says: message.clone(),
    };
    Judgement::failed(message, evidence)
}
