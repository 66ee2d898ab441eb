//! Runs whose metrics depend on their length or on their closed loop: a backlog keeps growing, or stalled users send nothing.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::capitalize;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::summary::Polarity;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{Derived, EvaluationContext};
use netsplit_engine::plan::{Comparison, Load, PlannedFault, Slo};
use netsplit_engine::vocabulary::Outcome;

use crate::cause::Family;
use crate::evaluation::backlog::{self, Backlog};
use crate::evaluation::proportion::SloSample;
use crate::evaluation::requests::{MeasuredRequests, Totals, UsualLatency};
use crate::evaluation::{charts, metrics};
use crate::results::Declaration;

/// The fraction of time that closed-loop users must be blocked for coordinated omission to matter.
const MIN_BLOCKED_RATIO: f64 = 0.01;

/// The same for an SLO on failures in a run without any: an open loop might have overloaded the stalled part.
const MIN_STALL_RATIO: f64 = 0.1;

struct Unsteady(Option<Backlog>);

impl Derived for Unsteady {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        Self(backlog::find_unsteady(facts, &charts(facts, &backlog::needs_chart)))
    }
}

pub(super) fn doubt(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    let Slo::Metric { id, comparison, .. } = goal else { return None };
    // A worse run still meets a bound such as `backlog >= 100`.
    let demanded = match comparison {
        Comparison::AtLeast => Polarity::Higher,
        Comparison::AtMost => Polarity::Lower,
    };
    let (name, _) = split_metric_id(id);
    metrics().find(|metric| metric.id == name && metric.better == demanded)?;
    coordinated_omission(facts, goal).or_else(|| {
        let unsteady = facts.get::<Unsteady>();
        concerns(facts, unsteady.0.as_ref()?, id).then(|| notice(facts)).flatten()
    })
}

/// False if the growth of a backlog cannot change the metric `id`, or another SLO answers for it.
fn concerns(facts: &EvaluationContext<'_>, backlog: &Backlog, id: &str) -> bool {
    let is_on_events = |id: &str| Family::of(id) == Family::Backlog;
    match (backlog.is_consumer_lag(), is_on_events(id), split_metric_id(id).1) {
        (true, true, Some(topic)) => backlog::grows_in_topic(facts, topic),
        (true, false, _) => facts.plan.goals.iter().all(|(_, other)| !is_on_events(other.id())),
        (false, false, _) => !is_abandoned(facts, backlog),
        _ => true,
    }
}

/// True for work that piles up in a node under a lasting fault, and for which the callers no longer wait.
fn is_abandoned(facts: &EvaluationContext<'_>, backlog: &Backlog) -> bool {
    let (plan, recording) = (facts.plan, facts.recording);
    let mut nodes = (0..).zip(&plan.shape.topology.nodes);
    let Some((index, node)) = nodes.find(|(_, node)| backlog.is_in(node)) else { return false };
    let is_lasting = |fault: &PlannedFault| {
        fault.does_something()
            && fault.to >= plan.window.1
            && fault.processes.iter().any(|process| node.processes().contains(process))
    };
    let mut routes = plan.shape.routes.iter().zip(&recording.routes);
    plan.faults.iter().any(is_lasting)
        && routes.any(|(route, series)| {
            route.to == index && series.outcomes[Outcome::Timeout as usize] > 0
        })
}

pub(super) fn notice(facts: &EvaluationContext<'_>) -> Option<Caveat> {
    let unsteady = facts.get::<Unsteady>();
    let backlog = unsteady.0.as_ref()?;
    let advice = if backlog.is_overflow() {
        "The system cannot keep up with this load, although clients do not see it. Add capacity, or lower the load."
    } else {
        "Raise `duration` to see whether it levels off."
    };
    Some(CaveatCode::GrowingBacklog.with(format!("{}. {advice}", capitalize(&backlog.to_string()))))
}

fn coordinated_omission(facts: &EvaluationContext<'_>, goal: &Slo) -> Option<Caveat> {
    let is_biased =
        Declaration::of(goal.id()).is_some_and(|result| result.is_biased_by_closed_loops);
    let allowed = SloSample::of(facts, goal).map(|SloSample { counts, latency_limit, .. }| {
        let has_omitted_misses = latency_limit.is_some() || counts.misses > 0;
        counts.allowed_miss_ratio.max(if has_omitted_misses { 0.0 } else { MIN_STALL_RATIO })
    });
    let allowed = allowed.or(is_biased.then_some(0.0))?;
    let blocked_ratio = blocked_time_ratio(facts);
    (blocked_ratio > allowed.max(MIN_BLOCKED_RATIO)).then(|| {
        CaveatCode::CoordinatedOmission.with(format!(
            "The closed-loop users were blocked on stalled requests for {} of the time, and sent nothing meanwhile, so the stall counts as only a few requests (coordinated omission). To measure it, use `loop: open`.",
            Unit::Share.print(blocked_ratio)
        ))
    })
}

/// The ratio of their time that closed-loop users spent on requests that took more than two of their slowest usual cycles.
fn blocked_time_ratio(facts: &EvaluationContext<'_>) -> f64 {
    let mut total_users = 0.0;
    let mut max_think_time = 0.0_f64;
    let nodes = facts.plan.settings[0].nodes.iter();
    for workload in nodes.filter_map(|node| node.workload.as_ref()) {
        if let Load::Closed { users, think_mean, .. } = workload.load {
            (total_users, max_think_time) =
                (total_users + f64::from(users), max_think_time.max(think_mean));
        }
    }
    if total_users == 0.0 || facts.get::<MeasuredRequests>().successes == 0 {
        return 0.0;
    }
    let cycle = facts.get::<UsualLatency>().0 + Span::from_secs(max_think_time);
    let (_, stalled) = facts.get::<Totals>().0.closed_loop.above(cycle * 2);
    let seconds = facts.recording.end.since(facts.window().0).as_secs();
    (stalled / (total_users * seconds)).min(1.0)
}
