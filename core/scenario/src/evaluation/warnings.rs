//! Warnings on SLOs whose pass is right but may mislead: a small sample, a growing backlog, or blocked closed-loop users.

use netsplit_base::internal::warning_notice;
use netsplit_base::params::capital;
use netsplit_base::summary::{Chart, Holds, ObjectiveResult};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Goal, Load};

use super::backlog;
use super::proportion::{Proportion, round_up};
use super::requests::{Counts, Totals, UsualLatency};
use crate::assumptions::is_cost;

/// Users who are blocked for less of their time than this omit too few requests to matter.
const MIN_BLOCKED: f64 = 0.01;

/// Metrics that coordinated omission flatters, besides those that limit a [`Proportion`].
const FLATTERED: [&str; 4] = ["mean", "mean_success", "worst_second", "burn_rate"];

/// The reasons to doubt one SLO in one run.
#[derive(Clone, Debug, Default)]
pub struct Caveats {
    sample: Option<Proportion>,
    backlog: Option<String>,
    blocked: Option<String>,
    /// The lengths of the measurement window and of the rest of the run, in seconds; `None` if a longer run has no more requests.
    seconds: Option<(f64, f64)>,
}

impl Caveats {
    /// The caveats of each of a plan's SLOs.
    pub fn of_slos(facts: &Facts<'_>) -> Vec<Self> {
        let (run, goals) = (RunCaveats::of(facts), facts.plan.goals.iter());
        goals.map(|(_, goal)| run.of_slo(facts, goal)).collect()
    }
}

/// The findings of a run that concern all its SLOs.
pub struct RunCaveats {
    backlog: Option<String>,
    /// The ratio of their time for which closed-loop users were blocked.
    blocked: f64,
}

impl RunCaveats {
    /// Examines a run.
    pub fn of(facts: &Facts<'_>) -> Self {
        Self::with_charts(facts, &super::charts_only(facts, &backlog::is_needed))
    }

    fn with_charts(facts: &Facts<'_>, charts: &[Chart]) -> Self {
        let describe = |own: backlog::Backlog| {
            let effect = if own.is_overflow() {
                "The system cannot keep up with this load, although clients do not see it."
            } else {
                "The run ended before the system reached a steady state, so a longer run may give a worse result."
            };
            format!("{}. {effect}", capital(&own.to_string()))
        };
        Self {
            backlog: backlog::unsteady(facts, charts).map(describe),
            blocked: blocked(facts),
        }
    }

    /// The caveats of an SLO.
    pub fn of_slo(&self, facts: &Facts<'_>, goal: &Goal) -> Caveats {
        let (Goal::Metric { id, .. } | Goal::Verdict(id)) = goal;
        if is_cost(id) || super::accounting::is_accounting(id) {
            return Caveats::default();
        }
        let sample = Proportion::of(facts, goal);
        let allowed = sample.map(|own| own.allowed);
        let allowed = allowed.or(FLATTERED.contains(&id.as_str()).then_some(0.0));
        let is_blocked = allowed.is_some_and(|own| self.blocked > own.max(MIN_BLOCKED));
        let (window, all) = (facts.seconds(), facts.plan.duration.as_secs());
        Caveats {
            sample,
            backlog: self.backlog.clone(),
            blocked: is_blocked.then(|| {
                format!(
                    "The closed-loop users were blocked on stalled requests for {} of the time, and sent nothing meanwhile, so the stall counts as only a few requests (coordinated omission). To measure it, use an open loop.",
                    Unit::Share.print(self.blocked)
                )
            }),
            seconds: (!super::requests::has_fixed_requests(facts.plan))
                .then_some((window, all - window)),
        }
    }
}

/// The ratio of their time that closed-loop users spent on requests that took more than two of their slowest usual cycles.
fn blocked(facts: &Facts<'_>) -> f64 {
    let (mut all, mut think) = (0.0, 0.0_f64);
    let nodes = facts.plan.settings[0].nodes.iter();
    for workload in nodes.filter_map(|node| node.workload.as_ref()) {
        if let Load::Closed {
            users, think_mean, ..
        } = workload.load
        {
            (all, think) = (all + f64::from(users), think.max(think_mean));
        }
    }
    if all == 0.0 || facts.get::<Counts>().successes == 0 {
        return 0.0;
    }
    let cycle = facts.get::<UsualLatency>().0 + Span::from_secs(think);
    let (_, stalled) = facts.get::<Totals>().0.closed_loop.above(cycle * 2);
    let seconds = facts.recording.end.since(facts.window().0).as_secs();
    (stalled / (all * seconds)).min(1.0)
}

/// The warnings on an SLO that passed, from the runs of one or more seeds.
///
/// The runs pool their requests. A backlog or blocked users count if they occur on most seeds.
pub fn pooled_warnings(runs: &[&Caveats]) -> Vec<String> {
    let advice = |factor: f64| match (runs.len(), runs[0].seconds) {
        (1, Some((window, rest))) => {
            format!("raise `duration` to {} s", round_up(factor * window + rest))
        }
        (1, None) => "raise the number of users or of their `requests`".to_owned(),
        (seeds, _) => format!("use {} seeds", round_up(factor * seeds as f64)),
    };
    let usual = |part: fn(&Caveats) -> Option<&String>| {
        let all: Vec<_> = runs.iter().filter_map(|run| part(run)).collect();
        (2 * all.len() > runs.len()).then(|| all[0].clone())
    };
    let sample = runs.iter().filter_map(|run| run.sample);
    let sample = sample.reduce(Proportion::pooled);
    let warnings = [
        usual(|run| run.blocked.as_ref()),
        usual(|run| run.backlog.as_ref()),
        sample.and_then(|own| own.warning(&advice)),
    ];
    warnings.into_iter().flatten().collect()
}

/// The warnings of a run, as notices. If no SLO shows a growing backlog, by a warning or by failing, it gets a notice of its own.
pub(crate) fn notices(
    facts: &Facts<'_>,
    charts: &[Chart],
    results: &[ObjectiveResult],
) -> Vec<String> {
    if facts.recording.truncated.is_some() {
        return Vec::new();
    }
    let run = RunCaveats::with_charts(facts, charts);
    let has_failure = results.iter().any(|result| result.holds == Holds::No);
    let (mut notices, mut is_shown) = (Vec::new(), has_failure);
    for ((want, goal), result) in facts.plan.goals.iter().zip(results) {
        // Beside a failed SLO, a backlog casts doubt on the other metrics, but not on a verdict.
        if result.holds != Holds::Yes || has_failure && matches!(goal, Goal::Verdict(_)) {
            continue;
        }
        let caveats = run.of_slo(facts, goal);
        is_shown |= caveats.backlog.is_some();
        for warning in pooled_warnings(&[&caveats]) {
            let notice = warning_notice(want, &warning);
            if !notices.contains(&notice) {
                notices.push(notice);
            }
        }
    }
    notices.extend(run.backlog.filter(|_| !is_shown));
    notices
}
