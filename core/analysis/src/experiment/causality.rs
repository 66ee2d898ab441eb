//! Finds when a failure became inevitable. See [`CausalityAnalysis`].

use std::sync::Arc;

use netsplit_base::panel::LogLine;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::sort;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;

use super::seeds::Estimate;
use super::trial::{Experiment, Reseed, Trial, TrialId, TrialResult};
use super::violated::{checks_to_evaluate, evaluate_checks};
use super::{InconclusiveRuns, Probability, RequestGoal};
use netsplit_scenario::runner::{evaluate_recording, plan, record};

/// The number of evenly spaced branch points in the first round.
const INITIAL_BRANCH_POINTS: u32 = 5;

/// The resolution of branch points.
const BRANCH_POINT_RESOLUTION: Span = Span::from_millis(1);

/// If the failure probability at the first branch point reaches this threshold, the failure counts as already determined.
const INEVITABLE_THRESHOLD: f64 = 0.75;

/// The minimum rise in failure probability that counts as a jump and is bisected further.
const MIN_PROBABILITY_RISE: f64 = 0.2;

/// The options of a [`CausalityAnalysis`].
#[derive(Clone, PartialEq, Debug)]
pub struct CausalityOptions {
    /// The maximum number of branch points: instants from which the failed run is continued with new seeds.
    pub moments: u32,
    /// The number of new seeds to try from each branch point (instant of reseeding); at least 1.
    #[doc(alias = "seeds")]
    pub lucks: u32,
    /// The failed check to analyse: an SLO, a verdict id or a [`RequestGoal`]. Defaults to the first check that fails.
    pub want: Option<String>,
}

/// A branch point: the results of the runs that were reseeded at one instant.
#[derive(Clone, PartialEq, Debug)]
pub struct BranchPoint {
    /// The simulated time at which the runs switch to new seeds.
    pub at: Instant,
    /// The result for each new seed; `None` while its run is in flight. Every branch point uses the same seeds.
    results: Vec<Option<TrialResult>>,
}

/// A causality analysis, which finds when a failure became inevitable.
///
/// It replays a failed run up to a branch point, continues with several new seeds, and counts how often the failure recurs. It then bisects
/// the interval in which that probability rises most.
///
/// ```text
/// failure probability       before the jump, a new seed usually avoids the failure;
/// 100 % |          .____    after it, none does
///       |  __.____/
///   0 % +-----------------> branch point
/// ```
///
/// Random values drawn before the branch point are kept, so a message in flight still arrives at its original time. The method follows
/// causality analysis at Antithesis. Drive it through [`Experiment`].
#[derive(Debug)]
pub struct CausalityAnalysis {
    document: Document,
    plan: Arc<Plan>,
    seed: u32,
    check_name: String,
    options: CausalityOptions,
    /// The completed branch points, in time order.
    branch_points: Vec<BranchPoint>,
    /// The branch points of the current round, with their results so far.
    pending_points: Vec<BranchPoint>,
    /// The number of trials issued in this round.
    issued_trials: u32,
}

impl CausalityAnalysis {
    /// Runs the scenario on `seed`, and starts to analyse its failure.
    ///
    /// # Errors
    /// If the scenario is invalid, or the run does not fail the requested check (any check, if none is requested).
    pub fn new(document: &Document, seed: u32, extent: CausalityOptions) -> Result<Self, Issues> {
        let plan = Arc::new(plan(document)?);
        if let Some(goal) = extent.want.as_deref().and_then(RequestGoal::parse) {
            let goal = goal.map_err(Issue::whole)?;
            let failure = (goal.text(), request_lifetime(goal, &plan, seed)?);
            return Ok(Self::from_failure(document, plan, seed, failure, extent));
        }
        let checks = checks_to_evaluate(&plan, extent.want.as_deref())?;
        let recording = record(&plan, seed, Level::Totals);
        let result = evaluate_checks(&plan, &recording, &checks);
        let Some(want) = result.violated.first().cloned() else {
            return Err(no_failure_error(&plan, extent.want.as_deref(), seed, &result).into());
        };
        let summary = evaluate_recording(&plan, &recording);
        let evidence = summary.verdict(&want);
        let evidence = evidence.and_then(|verdict| verdict.evidence.as_ref());
        let end = evidence.map_or(plan.window.1, |evidence| Instant::from_secs(evidence.at));
        Ok(Self::from_failure(document, plan, seed, (want, [Instant::ZERO, end]), extent))
    }

    /// Starts to analyse a known failure without running it first. `want` is the failed check, and `shown` an optional time range to
    /// search, in seconds.
    ///
    /// # Errors
    /// Every validation error in the scenario.
    pub fn of(
        document: &Document,
        seed: u32,
        (want, shown): (String, Option<[f64; 2]>),
        extent: CausalityOptions,
    ) -> Result<Self, Issues> {
        let plan = Arc::new(plan(document)?);
        let time_range =
            shown.map_or([Instant::ZERO, plan.window.1], |ends| ends.map(Instant::from_secs));
        Ok(Self::from_failure(document, plan, seed, (want, time_range), extent))
    }

    fn from_failure(
        document: &Document,
        plan: Arc<Plan>,
        seed: u32,
        (want, [start, end]): (String, [Instant; 2]),
        extent: CausalityOptions,
    ) -> Self {
        let extent = CausalityOptions { lucks: extent.lucks.max(1), ..extent };
        let point_count = INITIAL_BRANCH_POINTS.min(extent.moments);
        let branch_time = |index: u32| {
            let fraction = f64::from(index) / f64::from(point_count.max(2) - 1);
            ceil_to_millis(start + Span::from_secs((end - start).as_secs() * fraction))
        };
        let pending_points =
            (0..point_count).map(|index| BranchPoint::pending(branch_time(index), extent.lucks));
        let mut open: Vec<_> = pending_points.collect();
        open.dedup();
        Self {
            pending_points: open,
            document: document.clone(),
            plan,
            seed,
            check_name: want,
            options: extent,
            branch_points: Vec::new(),
            issued_trials: 0,
        }
    }

    /// The failed check that is being analysed, such as an SLO or a verdict id.
    pub fn want(&self) -> &str {
        &self.check_name
    }

    /// The branch points (instants of reseeding) whose runs have finished, in time order.
    pub fn turns(&self) -> &[BranchPoint] {
        &self.branch_points
    }

    /// The adjacent branch points between which the failure probability rises most, if the rise is large and statistically significant.
    pub fn jump(&self) -> Option<(&BranchPoint, &BranchPoint)> {
        let (before, after) = self.steepest_interval()?;
        let differences = before.failure_flags().zip(after.failure_flags());
        let as_indicator = |fails: Option<bool>| fails.map(|fails| f64::from(u8::from(fails)));
        let differences = differences
            .filter_map(|(before, after)| Some(as_indicator(after)? - as_indicator(before)?));
        let rise = Estimate::of(&differences.collect::<Vec<_>>())?;
        rise.is_clear().then_some((before, after))
    }

    /// The inconclusive runs so far. They count neither as failures nor as passes.
    pub fn inconclusive(&self) -> InconclusiveRuns {
        let mut runs = InconclusiveRuns::default();
        for result in self.branch_points.iter().flat_map(BranchPoint::inconclusive_results) {
            runs.record_run(result.inconclusive.iter().cloned());
        }
        runs
    }

    /// The conclusion as text, with the number of inconclusive runs if there are any.
    pub fn says(&self) -> String {
        let total_runs = self.branch_points.len() as u64 * u64::from(self.options.lucks);
        match (self.conclusion(), self.inconclusive().runs) {
            (conclusion, 0) => conclusion.unwrap_or_default(),
            (Some(conclusion), runs) => {
                format!(
                    "{conclusion} This result excludes {runs} of {total_runs} runs, which were inconclusive."
                )
            }
            (None, runs) => {
                format!(
                    "The analysis is inconclusive: {runs} of {total_runs} runs could not be checked."
                )
            }
        }
    }

    /// The branch points that have at least one conclusive run.
    fn conclusive_points(&self) -> Vec<&BranchPoint> {
        let turns = self.branch_points.iter();
        turns.filter(|turn| turn.chance().runs > 0).collect()
    }

    /// The conclusion from the conclusive runs; `None` if the first branch point has none.
    fn conclusion(&self) -> Option<String> {
        let branch_points = self.conclusive_points();
        let first = self.branch_points.first().filter(|turn| turn.chance().runs > 0)?;
        let last = *branch_points.last()?;
        let format_percent = |turn: &BranchPoint| format!("{:.0} %", turn.chance().share() * 100.0);
        Some(if let Some((earlier, later)) = self.jump() {
            let [from, to] = [earlier, later].map(|turn| turn.at.as_secs());
            let (before, after) = (format_percent(earlier), format_percent(later));
            format!(
                "The failure was determined between {from:.3} s and {to:.3} s. When the run is replayed to the start of that interval and continued with new seeds, {before} of continuations fail; from the end of the interval, {after} fail."
            )
        } else if first.chance().share() >= INEVITABLE_THRESHOLD && first.at > Instant::ZERO {
            format!(
                "The failure was already determined when the request started: {} of runs still fail when they continue from {:.3} s with a new seed.",
                format_percent(first),
                first.at.as_secs()
            )
        } else if first.chance().share() >= INEVITABLE_THRESHOLD {
            format!(
                "The failure does not depend on the seed: {} of runs with other seeds fail too. The failure is caused by the design and its injected faults.",
                format_percent(first)
            )
        } else if last.chance().share() - first.chance().share() < MIN_PROBABILITY_RISE {
            let percentages = branch_points.iter().map(|turn| turn.chance().share() * 100.0);
            let (min, max) = percentages.fold((100.0, 0.0), |(min, max), share| {
                (f64::min(min, share), f64::max(max, share))
            });
            format!(
                "No single moment determined the failure: {min:.0} to {max:.0} % of replayed runs fail, regardless of when they switch to a new seed."
            )
        } else {
            let failure_ratio = |turn: &BranchPoint| turn.chance().share();
            let rise_start =
                branch_points.iter().rposition(|turn| failure_ratio(turn) <= failure_ratio(first));
            let rise_start = rise_start.unwrap_or_default();
            let mut later_points = branch_points[rise_start..].iter().copied();
            let rise_end = later_points.find(|turn| failure_ratio(turn) >= failure_ratio(last));
            let [(from, before), (to, after)] =
                [branch_points[rise_start], rise_end.unwrap_or(last)]
                    .map(|turn| (turn.at.as_secs(), format_percent(turn)));
            format!(
                "The failure became more likely over time: {before} of runs fail when replayed to {from:.3} s and continued with a new seed, and {after} fail when replayed to {to:.3} s."
            )
        })
    }

    /// The original run's log lines in the interval where the failure probability rises most ([`Self::jump`]); empty if there is no such interval.
    pub fn events(&self) -> Vec<LogLine> {
        let Some((before, after)) = self.jump() else {
            return Vec::new();
        };
        let recording = Arc::new(record(&self.plan, self.seed, Level::Full));
        Replay::new(Arc::clone(&self.plan), recording).events(before.at, after.at)
    }

    /// The adjacent branch points with the largest rise in failure probability, if it is at least [`MIN_PROBABILITY_RISE`].
    fn steepest_interval(&self) -> Option<(&BranchPoint, &BranchPoint)> {
        let branch_points = self.conclusive_points();
        let pairs = branch_points.windows(2).map(|pair| (pair[0], pair[1]));
        let rise = |(before, after): &(&BranchPoint, &BranchPoint)| {
            after.chance().share() - before.chance().share()
        };
        let steepest = pairs.max_by(|left, right| rise(left).total_cmp(&rise(right)));
        steepest.filter(|pair| rise(pair) >= MIN_PROBABILITY_RISE)
    }

    /// The next branch point: the midpoint of the interval with the largest rise.
    fn next_branch_point(&self) -> Option<Instant> {
        let (before, after) = self.steepest_interval()?;
        let middle = ceil_to_millis(before.at + Span((after.at - before.at).0 / 2));
        let is_known = self.branch_points.iter().any(|turn| turn.at == middle);
        let is_new = before.at < middle && middle < after.at && !is_known;
        (is_new && (self.branch_points.len() as u32) < self.options.moments).then_some(middle)
    }
}

impl Experiment for CausalityAnalysis {
    fn next_trial(&mut self) -> Option<(TrialId, Trial)> {
        let trial_index = self.issued_trials;
        let branch_point = self.pending_points.get((trial_index / self.options.lucks) as usize)?;
        let other_luck =
            Reseed { from: branch_point.at, number: trial_index % self.options.lucks + 1 };
        let trial = Trial {
            document: self.document.clone(),
            seed: self.seed,
            other_luck: Some(other_luck),
            wants: vec![self.check_name.clone()],
        };
        self.issued_trials += 1;
        Some((TrialId { round: self.branch_points.len() as u32, place: trial_index }, trial))
    }

    fn record(&mut self, number: TrialId, result: TrialResult) {
        let seed_count = self.options.lucks;
        let index = number.place;
        let branch_point = self.pending_points.get_mut((index / seed_count) as usize);
        if let Some(entry) =
            branch_point.and_then(|turn| turn.results.get_mut((index % seed_count) as usize))
        {
            *entry = Some(result);
        }
        let mut results = self.pending_points.iter().flat_map(|turn| &turn.results);
        if results.all(Option::is_some) {
            self.branch_points.append(&mut self.pending_points);
            sort::by_key(&mut self.branch_points, |turn| turn.at);
            self.issued_trials = 0;
            let next_point =
                self.next_branch_point().map(|at| BranchPoint::pending(at, seed_count));
            self.pending_points = next_point.into_iter().collect();
        }
    }

    fn is_over(&self) -> bool {
        self.pending_points.is_empty()
    }
}

/// The arrival and completion times of a request that misses its goal. The range starts at the arrival because reseeding earlier would give the
/// request's number to a different request.
fn request_lifetime(goal: RequestGoal, plan: &Arc<Plan>, seed: u32) -> Result<[Instant; 2], Issue> {
    let recording = record(plan, seed, Level::Totals);
    let request = goal.request;
    let count = recording.operations.len();
    let unknown_request_error =
        || Issue::whole(format!("expected a request number below {count}, found {request}"));
    let request = goal.find_request(&recording).ok_or_else(unknown_request_error)?;
    let lifetime = [request.arrived, request.completed.min(recording.end)];
    let result = evaluate_checks(plan, &recording, &[goal.text()]);
    if result.violated.is_empty() {
        return Err(no_failure_error(plan, Some(&goal.text()), seed, &result));
    }
    Ok(lifetime)
}

/// Rounds an instant up to a whole millisecond.
fn ceil_to_millis(at: Instant) -> Instant {
    Instant(at.0.div_ceil(BRANCH_POINT_RESOLUTION.0) * BRANCH_POINT_RESOLUTION.0)
}

impl BranchPoint {
    /// A branch point without results.
    fn pending(at: Instant, seed_count: u32) -> Self {
        let results = vec![None; seed_count as usize];
        Self { at, results }
    }

    /// Whether the failure recurs with each seed; `None` for an inconclusive or unfinished run.
    fn failure_flags(&self) -> impl Iterator<Item = Option<bool>> {
        self.results.iter().map(|result| match trial_outcome(result.as_ref()?) {
            CheckOutcome::No => Some(true),
            CheckOutcome::Yes => Some(false),
            CheckOutcome::Undecided => None,
        })
    }

    fn inconclusive_results(&self) -> impl Iterator<Item = &TrialResult> {
        let results = self.results.iter().flatten();
        results.filter(|result| trial_outcome(result) == CheckOutcome::Undecided)
    }

    /// Number of inconclusive runs, which [`Self::chance`] leaves out.
    pub fn inconclusive(&self) -> u32 {
        self.inconclusive_results().count() as u32
    }

    /// The failure probability among the conclusive runs from this branch point.
    pub fn chance(&self) -> Probability {
        Probability {
            times: self.failure_flags().flatten().filter(|fails| *fails).count() as u32,
            runs: self.failure_flags().flatten().count() as u32,
        }
    }
}

/// The outcome of a trial that has a single objective.
fn trial_outcome(result: &TrialResult) -> CheckOutcome {
    match (result.violated.is_empty(), result.inconclusive.is_empty()) {
        (false, _) => CheckOutcome::No,
        (true, false) => CheckOutcome::Undecided,
        (true, true) => CheckOutcome::Yes,
    }
}

/// The error for a run that passed or is inconclusive, and so has no failure to analyse.
fn no_failure_error(plan: &Plan, want: Option<&str>, seed: u32, result: &TrialResult) -> Issue {
    let is_required =
        |check: &String| want.is_some() || plan.goals.iter().any(|(goal, _)| goal == check);
    let mut reasons = result.inconclusive.iter();
    let explanation = match reasons.find(|reason| reason.want.as_ref().is_none_or(is_required)) {
        Some(reason) => {
            let message = reason.says.trim_end_matches('.');
            format!("the run on seed {seed} is inconclusive. {message}")
        }
        None if result.inconclusive.is_empty() => {
            let subject = want.unwrap_or("every SLO and verdict");
            format!("{subject} passes on seed {seed}")
        }
        None => format!("no SLO or verdict fails on seed {seed}"),
    };
    Issue::whole(format!(
        "this analysis needs a failing run (`netsplit search` can find one), but {explanation}"
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// A scenario with one request, which arrives at 1 s and fails with the given probability.
    fn single_request_scenario(failure_rate: &str) -> Document {
        let value = json!({
            "v": 1,
            "title": "A coin",
            "duration": "1.9s",
            "cool_down": "0s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }, { "fail": { "500": failure_rate } }] } }
            },
            "network": { "latency": "1ms" },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s", "arrivals": "constant" } },
            "objectives": [{ "want": "availability >= 50%" }]
        });
        Document::from_value(value).unwrap()
    }

    fn analyse(document: &Document, seed: u32) -> Result<CausalityAnalysis, Issues> {
        analyse_check(document, seed, None)
    }

    fn analyse_check(
        document: &Document,
        seed: u32,
        want: Option<&str>,
    ) -> Result<CausalityAnalysis, Issues> {
        let options = CausalityOptions { moments: 14, lucks: 20, want: want.map(str::to_owned) };
        let mut analysis = CausalityAnalysis::new(document, seed, options)?;
        while let Some((number, trial)) = analysis.next_trial() {
            analysis.record(number, trial.evaluate());
        }
        assert!(analysis.is_over());
        Ok(analysis)
    }

    #[test]
    fn the_jump_brackets_the_deciding_random_draw() {
        let mut analyses = (1..20).map(|seed| analyse(&single_request_scenario("50%"), seed));
        let analysis = analyses.find_map(Result::ok).expect("the coin falls on both sides");
        let (before, after) = analysis.jump().expect("one moment decides");
        // The request arrives at 1 s, spends 1 ms on the network, and takes 1 ms of work.
        let drawn_at = Instant::from_secs(1.002);
        assert!(before.at <= drawn_at && drawn_at <= after.at, "{before:?} {after:?}");
        assert!((after.at - before.at).as_millis() <= 2.0, "{before:?} {after:?}");
        assert_eq!(after.chance().times, 20);
        assert_ne!(analysis.events().len(), 0);
    }

    #[test]
    fn a_certain_failure_has_no_jump() {
        let analysis = analyse(&single_request_scenario("100%"), 1).unwrap();
        assert_eq!(analysis.jump(), None);
        assert!(
            analysis.says().starts_with("The failure does not depend on the seed: 100 %"),
            "{}",
            analysis.says()
        );
        assert_eq!(analysis.turns().len(), INITIAL_BRANCH_POINTS as usize);
    }

    #[test]
    fn a_request_goal_branches_from_the_request_arrival() {
        let mut analyses = (1..20)
            .map(|seed| analyse_check(&single_request_scenario("30%"), seed, Some("request 0")));
        let analysis = analyses.find_map(Result::ok).unwrap();
        assert_eq!(analysis.turns()[0].at.as_secs(), 1.0);
        let (before, after) = analysis.jump().unwrap();
        assert_eq!([before.at.as_secs(), after.at.as_secs()], [1.002, 1.003]);
        for (want, expected_text) in [
            ("request 0 <= 2ms", "when the request started: 100 %"),
            ("request 0 <= 3ms", "passes on seed 1"),
            ("request 7", "expected a request number below 1"),
            ("request 0 <= soon", "expected \"request 42\""),
        ] {
            let result = analyse_check(&single_request_scenario("0%"), 1, Some(want));
            let message = result.map_or_else(|issues| issues.to_string(), |inquest| inquest.says());
            assert!(message.contains(expected_text), "{want}: {message}");
        }
    }

    #[test]
    fn a_passing_run_is_refused() {
        let issues = analyse(&single_request_scenario("0%"), 1).unwrap_err().to_string();
        assert!(
            issues.contains(
                "this analysis needs a failing run (`netsplit search` can find one), but "
            ),
            "{issues}"
        );
    }
}
