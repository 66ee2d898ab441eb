//! Warnings on SLOs whose pass is right but may mislead: a small sample, a growing backlog, blocked closed-loop users, a
//! threshold without a unit, or a part of the scenario that the run did not exercise.

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::{Ratio, capitalize, shorten};
use netsplit_base::result_names::{COMPARISON_SIGNS, split_metric_id};
use netsplit_base::summary::{Chart, CheckOutcome, ObjectiveResult};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Load, Slo};

use super::proportion::{SloSample, format_rounded_up};
use super::requests::{MeasuredRequests, Totals, UsualLatency};
use super::{backlog, stores, unexercised};
use crate::assumptions::is_cost;
use crate::results::Declaration;

/// The fraction of time that closed-loop users must be blocked for coordinated omission to matter.
const MIN_BLOCKED_RATIO: f64 = 0.01;

/// The reasons to doubt one SLO in one run.
#[derive(Clone, Debug, Default)]
pub struct Caveats {
    sample: Option<SloSample>,
    warnings: Vec<Caveat>,
    /// The notices of the run.
    pub notices: Vec<Caveat>,
    /// The lengths of the measurement window and of the rest of the run, in seconds; `None` if a longer run has no more requests.
    window_and_rest_seconds: Option<(f64, f64)>,
}

impl Caveats {
    /// Adds the notices among the caveats of a run.
    #[must_use]
    pub fn with_notices(mut self, caveats: &[Caveat]) -> Self {
        self.notices.extend(caveats.iter().filter(|caveat| caveat.slo.is_none()).cloned());
        self
    }

    /// Only the sample of each of a plan's SLOs, which is much cheaper to take.
    pub fn samples_of_slos(facts: &EvaluationContext<'_>) -> Vec<Self> {
        let goals = facts.plan.goals.iter();
        goals
            .map(|(_, goal)| Self { sample: SloSample::of(facts, goal), ..Self::default() })
            .collect()
    }

    /// The caveats of each of a plan's SLOs.
    pub fn of_slos(facts: &EvaluationContext<'_>) -> Vec<Self> {
        let run = RunCaveats::of(facts);
        let goals = facts.plan.goals.iter();
        goals.map(|(want, goal)| run.of_slo(facts, want, goal)).collect()
    }
}

/// The findings of a run that concern all its SLOs.
pub struct RunCaveats {
    /// The caveats that apply to both metrics and verdicts.
    general: Vec<Caveat>,
    /// The faults that metrics miss. Verdicts cover the whole run.
    unmeasured_faults: Vec<Caveat>,
    /// The ratio of their time for which closed-loop users were blocked.
    blocked_ratio: f64,
}

impl RunCaveats {
    /// Collects the caveats of a run.
    pub fn of(facts: &EvaluationContext<'_>) -> Self {
        Self::with_charts(facts, &super::charts(facts, &backlog::needs_chart))
    }

    fn with_charts(facts: &EvaluationContext<'_>, charts: &[Chart]) -> Self {
        let describe = |backlog: backlog::Backlog| {
            let effect = if backlog.is_overflow() {
                "The system cannot keep up with this load, although clients do not see it."
            } else {
                "The run ended before the system reached a steady state, so a longer run may give a worse result."
            };
            CaveatCode::GrowingBacklog
                .with(format!("{}. {effect}", capitalize(&backlog.to_string())))
        };
        let mut general = unexercised::run_caveats(facts);
        general.extend(backlog::find_unsteady(facts, charts).map(describe));
        Self {
            general,
            unmeasured_faults: unexercised::unmeasured_faults(
                facts.plan,
                &facts.recording.resolved_targets,
            ),
            blocked_ratio: blocked_time_ratio(facts),
        }
    }

    /// The caveats of an SLO.
    pub fn of_slo(&self, facts: &EvaluationContext<'_>, want: &str, goal: &Slo) -> Caveats {
        let (Slo::Metric { id, .. } | Slo::Verdict(id)) = goal;
        if is_cost(id) || super::accounting::is_accounting(id) {
            return Caveats::default();
        }
        let sample = SloSample::of(facts, goal);
        let allowed = sample.map(|sample| sample.allowed_miss_ratio);
        let is_biased = Declaration::of(id).is_some_and(|result| result.is_biased_by_closed_loops);
        let allowed = allowed.or(is_biased.then_some(0.0));
        let is_blocked =
            allowed.is_some_and(|ratio| self.blocked_ratio > ratio.max(MIN_BLOCKED_RATIO));
        let window = facts.seconds();
        let duration = facts.plan.duration.as_secs();
        let mut warnings = Vec::from_iter(unitless_threshold_caveat(want, goal));
        if is_blocked {
            warnings.push(CaveatCode::CoordinatedOmission.with(format!(
                    "The closed-loop users were blocked on stalled requests for {} of the time, and sent nothing meanwhile, so the stall counts as only a few requests (coordinated omission). To measure it, use an open loop.",
                    Unit::Share.print(self.blocked_ratio)
                )));
        }
        warnings.extend(stores::scope::warnings(facts, id));
        warnings.extend_from_slice(&self.general);
        if matches!(goal, Slo::Metric { .. }) {
            warnings.extend_from_slice(&self.unmeasured_faults);
        }
        Caveats {
            sample,
            warnings,
            notices: Vec::new(),
            window_and_rest_seconds: (!super::requests::has_fixed_requests(facts.plan))
                .then_some((window, duration - window)),
        }
    }
}

/// Says how a threshold without a unit was read, unless it has only one plausible reading, as in `availability >= 0.999`.
pub(crate) fn unitless_threshold_caveat(want: &str, goal: &Slo) -> Option<Caveat> {
    let Slo::Metric { id, .. } = goal else {
        return None;
    };
    let threshold_text = want.rsplit(COMPARISON_SIGNS).next()?.trim();
    let number = threshold_text.parse::<f64>().ok().filter(|number| *number > 0.0)?;
    let (name, _) = split_metric_id(id);
    let (reading, unit) = match super::metrics().find(|metric| metric.id == name)?.unit {
        Unit::Seconds => (format!("{threshold_text}s"), "ms"),
        Unit::Share if number > 1.0 || want.contains(['<', '≤']) => {
            (Ratio(number).to_string(), "%")
        }
        _ => return None,
    };
    Some(CaveatCode::BareThreshold.with(format!(
        "The threshold of \"{}\" has no unit, so it was read as {reading}. Write {reading} or {threshold_text}{unit}.", shorten(want)
    )))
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

/// The warnings on an SLO that passed, from the runs of one or more seeds.
///
/// The runs pool their requests. Any other kind of caveat counts if it occurs on most seeds.
pub fn pooled_warnings(runs: &[&Caveats]) -> Vec<Caveat> {
    let advice = |factor: f64| match (runs.len(), runs[0].window_and_rest_seconds) {
        (1, _) if runs[0].sample.is_some_and(|sample| sample.has_timed_fault) => format!(
            "use {} seeds, because a longer run does not repeat the faults",
            format_rounded_up(factor)
        ),
        (1, Some((window, rest))) => {
            format!("raise `duration` to {} s", format_rounded_up(factor * window + rest))
        }
        (1, None) => "raise the number of users or of their `requests`".to_owned(),
        (seeds, _) => format!("use {} seeds", format_rounded_up(factor * seeds as f64)),
    };
    let mut warnings: Vec<Caveat> = Vec::new();
    for run in runs {
        let earlier_count = warnings.len();
        for caveat in &run.warnings {
            let has_code =
                |caveats: &[Caveat]| caveats.iter().any(|other| other.code == caveat.code);
            if !has_code(&warnings[..earlier_count])
                && 2 * runs.iter().filter(|run| has_code(&run.warnings)).count() > runs.len()
            {
                warnings.push(caveat.clone());
            }
        }
    }
    let sample = runs.iter().filter_map(|run| run.sample);
    let sample = sample.reduce(SloSample::pooled_with);
    warnings.extend(sample.and_then(|sample| {
        Some(CaveatCode::SmallSample.with(sample.small_sample_warning(&advice)?))
    }));
    warnings
}

/// The warnings of a run. A finding that no warning shows becomes a notice, except for a backlog beside a failed SLO.
pub(crate) fn run_warnings(
    facts: &EvaluationContext<'_>,
    charts: &[Chart],
    results: &[ObjectiveResult],
) -> Vec<Caveat> {
    if facts.recording.truncated.is_some() {
        return Vec::new();
    }
    let run_caveats = RunCaveats::with_charts(facts, charts);
    let has_failure = results.iter().any(|result| result.holds == CheckOutcome::No);
    let is_evident = |caveat: &Caveat| has_failure && caveat.code == CaveatCode::GrowingBacklog;
    let mut collected = Vec::new();
    for ((want, goal), result) in facts.plan.goals.iter().zip(results) {
        if result.holds != CheckOutcome::Yes {
            collected.extend(unitless_threshold_caveat(want, goal));
            continue;
        }
        for mut warning in pooled_warnings(&[&run_caveats.of_slo(facts, want, goal)]) {
            warning.slo = Some(want.clone());
            // Beside a failed SLO, a backlog casts doubt on the other metrics, but not on a verdict.
            if !(collected.contains(&warning)
                || is_evident(&warning) && matches!(goal, Slo::Verdict(_)))
            {
                collected.push(warning);
            }
        }
    }
    for caveat in run_caveats.general.into_iter().chain(run_caveats.unmeasured_faults) {
        if !is_evident(&caveat) && collected.iter().all(|shown| shown.text != caveat.text) {
            collected.push(caveat);
        }
    }
    collected
}
