//! Reruns without faults: the baseline of the resilience verdicts, and the failures that a run would have had without its incident.

use std::cell::Cell;
use std::sync::Arc;

use netsplit_base::time::{Instant, SECOND, Span};
use netsplit_engine::observer::{Derived, EvaluationContext, checked_ratio};
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::plan::{Change, FaultLabel, Plan, PlannedFault};
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::Simulation;

use super::defaults::first_election_end;
use super::incident::is_incident_metric;
use super::recordings::Recordings;
use super::requests::{MeasuredRequests, Totals, allowed_failure_ratio};
use crate::planner::faults::disabled_fault;

/// The event count above which the fault-free run is skipped, unless an SLO needs it.
const MAX_EVENTS: u64 = 5_000_000;

/// Failures within this time after a fault may still be its effect.
const FAULT_EFFECT_WINDOW: Span = Span(SECOND);

/// The failure ratios of the fault-free run.
#[derive(Clone, Copy, Default)]
pub(super) struct FailureRatios {
    pub(super) measured: f64,
    /// The failure ratio after the first election, which a running system does not repeat.
    pub(super) steady_state: f64,
}

/// The failure ratios of the fault-free run; `None` if they are unknown.
pub(super) struct FaultFreeRatios(pub(super) Option<FailureRatios>);

impl Derived for FaultFreeRatios {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(if facts.recording.truncated.is_some() {
            None
        } else if fails_only_in_incident(facts) {
            Some(FailureRatios::default())
        } else {
            simulate(facts)
        })
    }
}

struct IsSkipped(Cell<bool>);

impl Derived for IsSkipped {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(Cell::new(facts.recording.events > MAX_EVENTS))
    }
}

/// Skips the fault-free run unless an SLO needs it. This suits studies that do not show the cost of an incident.
pub fn skip_fault_free_run(facts: &EvaluationContext<'_>) {
    facts.get::<IsSkipped>().0.set(true);
}

/// True for a fault that starts during the measurement. A fault that is active from its start is part of the baseline.
pub(super) fn is_incident(plan: &Plan, fault: &PlannedFault) -> bool {
    fault.does_something() && fault.from > plan.window.0
}

/// True if no request fails outside the incident. If any fail during it, the other requests must see a similar load and be numerous enough to confirm
/// the SLO.
fn fails_only_in_incident(facts: &EvaluationContext<'_>) -> bool {
    let faults = facts.plan.faults.iter().filter(|fault| is_incident(facts.plan, fault));
    let (from, to) = faults.fold((Instant::NEVER, Instant::ZERO), |(from, to), fault| {
        (from.min(fault.from), to.max(fault.to))
    });
    let mut requests = 0;
    let mut successes = 0;
    let mut peaks = [0, 0];
    for second in &facts.get::<Totals>().0.seconds {
        let is_outside = second.end + FAULT_EFFECT_WINDOW < from
            || second.end.since(to) > FAULT_EFFECT_WINDOW + Span(SECOND);
        let peak = &mut peaks[usize::from(is_outside)];
        *peak = second.requests.max(*peak);
        if is_outside {
            (requests, successes) = (requests + second.requests, successes + second.successes);
        }
    }
    // The rule of three gives the 95 % bound of a ratio that was never observed.
    let is_confirmed =
        allowed_failure_ratio(facts.plan).is_some_and(|allowed| allowed * requests as f64 >= 3.0);
    let starts_clean = from.since(facts.window().0) > FAULT_EFFECT_WINDOW + Span(2 * SECOND);
    facts.get::<MeasuredRequests>().failure_ratio() == Some(0.0)
        || requests == successes && is_confirmed && starts_clean && 4 * peaks[0] <= 5 * peaks[1]
}

fn simulate(facts: &EvaluationContext<'_>) -> Option<FailureRatios> {
    if facts.get::<IsSkipped>().0.get()
        && !super::metrics()
            .any(|metric| is_incident_metric(metric.id) && facts.plan.wants(metric.id))
    {
        return None;
    }
    let plan = facts.plan;
    if injected_faults(plan).all(|fault| is_incident(plan, fault) || !fault.does_something()) {
        return failure_ratios(&facts.get::<FaultFreeRun>().0.as_ref()?.facts());
    }
    let rerun = Rerun::with(facts, |fault| (!is_incident(plan, fault)).then(|| fault.clone()))?;
    failure_ratios(&rerun.facts())
}

/// The same scenario and seed with other faults.
pub(super) struct Rerun {
    plan: Arc<Plan>,
    recording: Arc<Recording>,
}

impl Rerun {
    /// Simulates with the sliders, and with the faults that `keep` returns. The result is `None` if the run cannot be repeated, or the rerun is truncated.
    pub(super) fn with(
        facts: &EvaluationContext<'_>,
        keep: impl Fn(&PlannedFault) -> Option<PlannedFault>,
    ) -> Option<Self> {
        let mut plan = facts.plan.clone();
        let keep = |fault: &PlannedFault| {
            if fault.is_slider { Some(fault.clone()) } else { keep(fault) }
        };
        let kept: Vec<_> = facts.plan.faults.iter().map(keep).collect();
        plan.changes.retain(|(_, change)| {
            let (Change::Begin(fault) | Change::End(fault) | Change::Settings(fault, _)) = change;
            kept[*fault as usize].is_some()
        });
        for (fault, kept) in plan.faults.iter_mut().zip(kept) {
            let disabled = || {
                disabled_fault(
                    fault.origin as usize,
                    fault.path.clone(),
                    FaultLabel::default(),
                    false,
                )
            };
            *fault = kept.unwrap_or_else(disabled);
        }
        let (plan, seed) = (Arc::new(plan), facts.recording.seed?);
        let recording = match (facts.recording.sampled, u32::try_from(seed.0)) {
            (0, Ok(seed)) => Recordings::offered_to(facts).record(&plan, seed),
            (interval, _) => {
                let level = if interval == 0 { Level::Totals } else { Level::Sample(interval) };
                Arc::new(Simulation::at_level(Arc::clone(&plan), seed, level).run())
            }
        };
        recording.truncated.is_none().then_some(Self { plan, recording })
    }

    pub(super) fn facts(&self) -> EvaluationContext<'_> {
        EvaluationContext::new(&self.plan, &self.recording)
    }
}

/// The run without any injected fault.
pub(super) struct FaultFreeRun(pub(super) Option<Rerun>);

impl Derived for FaultFreeRun {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(Rerun::with(facts, |_| None))
    }
}

fn failure_ratios(facts: &EvaluationContext<'_>) -> Option<FailureRatios> {
    let counts = facts.get::<MeasuredRequests>();
    let totals = facts.get::<Totals>();
    let mut requests = counts.known_outcomes;
    let mut successes = counts.successes;
    if let Some(elected_at) = first_election_end(facts) {
        for second in
            totals.0.seconds.iter().take_while(|second| {
                second.end.since(elected_at) < FAULT_EFFECT_WINDOW + Span(SECOND)
            })
        {
            (requests, successes) =
                (requests.saturating_sub(second.requests), successes - second.successes);
        }
    }
    Some(FailureRatios {
        measured: counts.failure_ratio()?,
        steady_state: checked_ratio(requests.saturating_sub(successes), requests)?,
    })
}
