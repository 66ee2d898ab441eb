//! Recovery: whether, and how soon, availability returns to its level before the faults.

use netsplit_base::summary::Evidence;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::{Facts, Judgement, share};
use netsplit_engine::plan::{Plan, PlannedFault};
use netsplit_engine::recording::ClientRequest;

/// Time after the last fault that the measured window needs to show a recovery.
const MIN_OBSERVED: Span = Span::from_millis(2_000);

/// Fraction of the earlier availability that counts as recovered.
const RECOVERED: f64 = 0.95;

/// Smallest sample from which availability is computed.
const MIN_REQUESTS: usize = 20;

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
        let happens = |fault: &&PlannedFault| {
            fault.effect.is_some() && fault.does_something() && fault.from < end
        };
        let faults = || plan.faults.iter().filter(happens);
        let last_change = |fault: &PlannedFault| if fault.to < end { fault.to } else { fault.from };
        Some(Self {
            start: faults().map(|fault| fault.from).min()?,
            last_change: faults().map(last_change).max()?,
            outlasts_run: faults().any(|fault| (end..Instant::NEVER).contains(&fault.to)),
        })
    }
}

/// True if there are faults, and the measured window goes on after all of them have ended.
pub(super) fn faults_end_in_time(plan: &Plan) -> bool {
    let faults = plan.faults.iter();
    let faults = faults.filter(|fault| fault.effect.is_some() && fault.does_something());
    let last = faults.map(|fault| fault.to).max();
    last.is_some_and(|last| last + MIN_OBSERVED <= plan.window.1)
}

/// How a run ends.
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
    let all = facts.measured();
    let from = |moment| all.partition_point(|one| one.arrived < moment);
    let baseline = availability(&all[..from(faults.start)]).unwrap_or(1.0);
    let mut after = all[from(faults.last_change)..].to_vec();
    // A request in flight at the end has failed only if it is much slower than any before the faults.
    let slowest = all[..from(faults.start)]
        .iter()
        .filter(|one| one.is_success());
    let slowest = slowest.filter_map(ClientRequest::latency).max();
    let allowed = slowest.map_or(MIN_OBSERVED, |slowest| slowest * 2);
    after.retain(|one| one.outcome.is_some() || one.arrived + allowed < facts.recording.end);
    if baseline == 0.0 {
        return Recovery::Unknown(
            "No request succeeded before the first fault, so there is no baseline to recover to.",
        );
    }
    // The users of a closed loop send nothing more while their requests hang.
    if after.is_empty() && all.iter().all(|one| one.outcome.is_some()) {
        return Recovery::Unknown(
            "No request was measured after the last fault, so recovery cannot be checked. Raise `duration`.",
        );
    }
    let is_observed = faults.last_change + MIN_OBSERVED <= facts.window().1;
    match recovered_at(&after, faults.last_change, baseline) {
        _ if !is_observed => Recovery::Unknown(
            "The measurement window ends less than 2 s after the last fault, too soon to check recovery. Raise `duration`.",
        ),
        Some(at) if at + MIN_OBSERVED > facts.window().1 => Recovery::Unknown(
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
fn recovered_at(requests: &[ClientRequest], from: Instant, baseline: f64) -> Option<Instant> {
    let (mut healthy, mut rest) = (requests, requests);
    while let Some(next) = rest.first() {
        let second = next.arrived + Span::from_millis(1_000);
        let count = rest.partition_point(|one| one.arrived < second);
        let (sample, later) = rest.split_at(count.max(MIN_REQUESTS).min(rest.len()));
        if is_degraded(sample, baseline) {
            healthy = later;
        }
        rest = later;
    }
    let first = healthy
        .first()
        .filter(|_| !is_degraded(healthy, baseline))?;
    Some(if healthy.len() == requests.len() {
        from
    } else {
        first.arrived
    })
}

/// True if a sample is below the level that counts as recovered, by more than three standard errors of the `baseline`.
fn is_degraded(sample: &[ClientRequest], baseline: f64) -> bool {
    let error = (baseline * (1.0 - baseline) / sample.len() as f64).sqrt();
    availability(sample)
        .is_some_and(|share| share == 0.0 || share < RECOVERED * baseline - 3.0 * error)
}

fn availability(requests: &[ClientRequest]) -> Option<f64> {
    let successes = requests.iter().filter(|one| one.is_success());
    share(successes.count() as u64, requests.len() as u64)
}

/// Recovery time in seconds, if the run shows a recovery.
pub(super) fn time(facts: &Facts<'_>) -> Option<f64> {
    match recovery(facts) {
        Recovery::After(span) => Some(span.as_secs()),
        Recovery::Never | Recovery::Unknown(_) => None,
    }
}

pub(super) fn check(facts: &Facts<'_>) -> Judgement {
    let judgement = match recovery(facts) {
        Recovery::After(span) => {
            let seconds = span.as_secs();
            let says = format!(
                "Availability returned to its baseline {seconds:.1} s after the last fault."
            );
            Judgement::checked(facts.measured().len(), "requests", says, None)
        }
        Recovery::Never => still_down(facts),
        Recovery::Unknown(why) => Judgement::inconclusive(why.to_owned()),
    };
    judgement.of_final_state(facts)
}

fn still_down(facts: &Facts<'_>) -> Judgement {
    let last = Disruption::of(facts.plan).map_or(Instant::ZERO, |faults| faults.last_change);
    let all = facts.measured();
    let tail = &all[all.len().saturating_sub(MIN_REQUESTS)..];
    let hanging = all.iter().filter(|one| one.outcome.is_none()).count();
    let symptom = if tail.last().is_some_and(|one| one.arrived < last) {
        format!(
            "no request has been sent since, and earlier requests are stuck ({hanging} in flight)"
        )
    } else {
        let percent = availability(tail).unwrap_or_default() * 100.0;
        format!(
            "{percent:.0} % of the last {} requests succeeded",
            tail.len()
        )
    };
    let says = format!("The system is still down after the last fault at {last}: {symptom}.");
    let evidence = Evidence {
        at: facts.window().1.as_secs(),
        requests: Vec::new(),
        processes: Vec::new(),
        says: says.clone(),
    };
    Judgement::failed(says, evidence)
}
