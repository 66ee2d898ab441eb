//! Finds when a failure became inevitable. See [`Inquest`].

use std::sync::Arc;

use netsplit_base::panel::LogLine;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::sort;
use netsplit_base::summary::Holds;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Level;
use netsplit_model::replay::Replay;
use netsplit_model::scenario::Document;

use super::seeds::Estimate;
use super::trial::{Experiment, OtherLuck, Trial, TrialNumber, TrialResult};
use super::violated::{evaluate, judged_by};
use super::{Chance, InconclusiveRuns, RequestGoal, judge, plan, record};

/// The number of evenly spaced branch points in the first round.
const FIRST: u32 = 5;

/// The resolution of branch points.
const STEP: Span = Span::from_millis(1);

/// A failure with at least this probability at the first branch point was determined before it.
const LIKELY: f64 = 0.75;

/// The minimum rise in failure probability that counts as a jump and is bisected further.
const RISE: f64 = 0.2;

/// The options of a causality analysis ([`Inquest`]).
#[doc(alias = "Options")]
#[derive(Clone, PartialEq, Debug)]
pub struct Extent {
    /// The maximum number of branch points: instants from which the failed run is continued with new seeds.
    pub moments: u32,
    /// The number of new seeds to try from each branch point (instant of reseeding); at least 1.
    #[doc(alias = "seeds")]
    pub lucks: u32,
    /// The failed check to analyse: an SLO, a verdict id or a [`RequestGoal`]. Defaults to the first check that fails.
    pub want: Option<String>,
}

/// A branch point: the results of the runs that were reseeded at one instant.
#[doc(alias = "BranchPoint")]
#[derive(Clone, PartialEq, Debug)]
pub struct Turn {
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
#[doc(alias = "CausalityAnalysis")]
#[derive(Debug)]
pub struct Inquest {
    document: Document,
    plan: Arc<Plan>,
    seed: u32,
    want: String,
    extent: Extent,
    /// The completed branch points, in time order.
    turns: Vec<Turn>,
    /// The branch points of the current round, with their results so far.
    open: Vec<Turn>,
    /// The number of trials issued in this round.
    given: u32,
}

impl Inquest {
    /// Runs the scenario on `seed`, and starts to analyse its failure.
    ///
    /// # Errors
    /// If the scenario is invalid, or the run does not fail the requested check (any check, if none is requested).
    pub fn new(document: &Document, seed: u32, extent: Extent) -> Result<Self, Issues> {
        let plan = Arc::new(plan(document)?);
        if let Some(goal) = extent.want.as_deref().and_then(RequestGoal::parse) {
            let goal = goal.map_err(Issue::whole)?;
            let failure = (goal.text(), way_of(goal, &plan, seed)?);
            return Ok(Self::known(document, plan, seed, failure, extent));
        }
        let asked = judged_by(&plan, extent.want.as_deref())?;
        let recording = record(&plan, seed, Level::Totals);
        let result = evaluate(&plan, &recording, &asked);
        let Some(want) = result.violated.first().cloned() else {
            return Err(no_failure(&plan, extent.want.as_deref(), seed, &result).into());
        };
        let summary = judge(&plan, &recording);
        let evidence = summary.verdict(&want);
        let evidence = evidence.and_then(|verdict| verdict.evidence.as_ref());
        let end = evidence.map_or(plan.window.1, |evidence| Instant::from_secs(evidence.at));
        Ok(Self::known(
            document,
            plan,
            seed,
            (want, [Instant::ZERO, end]),
            extent,
        ))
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
        extent: Extent,
    ) -> Result<Self, Issues> {
        let plan = Arc::new(plan(document)?);
        let stretch = shown.map_or([Instant::ZERO, plan.window.1], |ends| {
            ends.map(Instant::from_secs)
        });
        Ok(Self::known(document, plan, seed, (want, stretch), extent))
    }

    fn known(
        document: &Document,
        plan: Arc<Plan>,
        seed: u32,
        (want, [start, end]): (String, [Instant; 2]),
        extent: Extent,
    ) -> Self {
        let extent = Extent {
            lucks: extent.lucks.max(1),
            ..extent
        };
        let first = FIRST.min(extent.moments);
        let moment = |place: u32| {
            let share = f64::from(place) / f64::from(first.max(2) - 1);
            whole(start + Span::from_secs((end - start).as_secs() * share))
        };
        let open = (0..first).map(|place| Turn::open(moment(place), extent.lucks));
        let mut open: Vec<_> = open.collect();
        open.dedup();
        Self {
            open,
            document: document.clone(),
            plan,
            seed,
            want,
            extent,
            turns: Vec::new(),
            given: 0,
        }
    }

    /// The failed check that is being analysed, such as an SLO or a verdict id.
    pub fn want(&self) -> &str {
        &self.want
    }

    /// The branch points (instants of reseeding) whose runs have finished, in time order.
    pub fn turns(&self) -> &[Turn] {
        &self.turns
    }

    /// The adjacent branch points between which the failure probability rises most, if the rise is large and statistically significant.
    pub fn jump(&self) -> Option<(&Turn, &Turn)> {
        let (one, other) = self.steepest()?;
        let differences = one.fails().zip(other.fails());
        let number = |fails: Option<bool>| fails.map(|fails| f64::from(u8::from(fails)));
        let differences =
            differences.filter_map(|(one, other)| Some(number(other)? - number(one)?));
        let rise = Estimate::of(&differences.collect::<Vec<_>>())?;
        rise.is_clear().then_some((one, other))
    }

    /// The inconclusive runs so far. They count neither as failures nor as passes.
    pub fn inconclusive(&self) -> InconclusiveRuns {
        let mut all = InconclusiveRuns::default();
        for result in self.turns.iter().flat_map(Turn::inconclusive_results) {
            all.add(result.inconclusive.iter().cloned());
        }
        all
    }

    /// The conclusion as text, with the number of inconclusive runs if there are any.
    pub fn says(&self) -> String {
        let all = self.turns.len() as u64 * u64::from(self.extent.lucks);
        match (self.conclusion(), self.inconclusive().runs) {
            (conclusion, 0) => conclusion.unwrap_or_default(),
            (Some(conclusion), runs) => {
                format!(
                    "{conclusion} This result excludes {runs} of {all} runs, which were inconclusive."
                )
            }
            (None, runs) => {
                format!("The analysis is inconclusive: {runs} of {all} runs could not be checked.")
            }
        }
    }

    /// The branch points that have at least one conclusive run.
    fn measured(&self) -> Vec<&Turn> {
        let turns = self.turns.iter();
        turns.filter(|turn| turn.chance().runs > 0).collect()
    }

    /// The conclusion from the conclusive runs; `None` if the first branch point has none.
    fn conclusion(&self) -> Option<String> {
        let turns = self.measured();
        let first = self.turns.first().filter(|turn| turn.chance().runs > 0)?;
        let last = *turns.last()?;
        let share = |turn: &Turn| format!("{:.0} %", turn.chance().share() * 100.0);
        Some(if let Some((one, other)) = self.jump() {
            let [from, to] = [one, other].map(|turn| turn.at.as_secs());
            let (before, behind) = (share(one), share(other));
            format!(
                "The failure was determined between {from:.3} s and {to:.3} s. When the run is replayed to the start of that interval and continued with new seeds, {before} of continuations fail; from the end of the interval, {behind} fail."
            )
        } else if first.chance().share() >= LIKELY && first.at > Instant::ZERO {
            format!(
                "The failure was already determined when the request started: {} of runs still fail when they continue from {:.3} s with a new seed.",
                share(first),
                first.at.as_secs()
            )
        } else if first.chance().share() >= LIKELY {
            format!(
                "The failure does not depend on the seed: {} of runs with other seeds fail too. The failure is caused by the design and its injected faults.",
                share(first)
            )
        } else if last.chance().share() - first.chance().share() < RISE {
            let shares = turns.iter().map(|turn| turn.chance().share() * 100.0);
            let (least, most) = shares.fold((100.0, 0.0), |(least, most), share| {
                (f64::min(least, share), f64::max(most, share))
            });
            format!(
                "No single moment determined the failure: {least:.0} to {most:.0} % of replayed runs fail, regardless of when they switch to a new seed."
            )
        } else {
            let level = |turn: &Turn| turn.chance().share();
            let rises = turns.iter().rposition(|turn| level(turn) <= level(first));
            let rises = rises.unwrap_or_default();
            let mut later = turns[rises..].iter().copied();
            let ends = later.find(|turn| level(turn) >= level(last));
            let [(from, before), (to, behind)] =
                [turns[rises], ends.unwrap_or(last)].map(|turn| (turn.at.as_secs(), share(turn)));
            format!(
                "The failure became more likely over time: {before} of runs fail when replayed to {from:.3} s and continued with a new seed, and {behind} fail when replayed to {to:.3} s."
            )
        })
    }

    /// The original run's log lines in the interval where the failure probability rises most ([`Self::jump`]); empty if there is no such interval.
    pub fn events(&self) -> Vec<LogLine> {
        let Some((one, other)) = self.jump() else {
            return Vec::new();
        };
        let recording = Arc::new(record(&self.plan, self.seed, Level::Full));
        Replay::new(Arc::clone(&self.plan), recording).events(one.at, other.at)
    }

    /// The adjacent branch points with the largest rise in failure probability, if it is at least [`RISE`].
    fn steepest(&self) -> Option<(&Turn, &Turn)> {
        let turns = self.measured();
        let pairs = turns.windows(2).map(|pair| (pair[0], pair[1]));
        let rise = |(one, other): &(&Turn, &Turn)| other.chance().share() - one.chance().share();
        let steepest = pairs.max_by(|one, other| rise(one).total_cmp(&rise(other)));
        steepest.filter(|pair| rise(pair) >= RISE)
    }

    /// The next branch point: the midpoint of the interval with the largest rise.
    fn next_moment(&self) -> Option<Instant> {
        let (one, other) = self.steepest()?;
        let middle = whole(one.at + Span((other.at - one.at).0 / 2));
        let is_known = self.turns.iter().any(|turn| turn.at == middle);
        let is_new = one.at < middle && middle < other.at && !is_known;
        (is_new && (self.turns.len() as u32) < self.extent.moments).then_some(middle)
    }
}

impl Experiment for Inquest {
    fn next_trial(&mut self) -> Option<(TrialNumber, Trial)> {
        let place = self.given;
        let turn = self.open.get((place / self.extent.lucks) as usize)?;
        let other_luck = OtherLuck {
            from: turn.at,
            number: place % self.extent.lucks + 1,
        };
        let trial = Trial {
            document: self.document.clone(),
            seed: self.seed,
            other_luck: Some(other_luck),
            wants: vec![self.want.clone()],
        };
        self.given += 1;
        Some((
            TrialNumber {
                round: self.turns.len() as u32,
                place,
            },
            trial,
        ))
    }

    fn answer(&mut self, number: TrialNumber, violated: Vec<String>) {
        self.record(number, TrialResult::conclusive(violated));
    }

    fn record(&mut self, number: TrialNumber, result: TrialResult) {
        let (lucks, place) = (self.extent.lucks, number.place);
        let turn = self.open.get_mut((place / lucks) as usize);
        if let Some(answer) = turn.and_then(|turn| turn.results.get_mut((place % lucks) as usize)) {
            *answer = Some(result);
        }
        let mut answers = self.open.iter().flat_map(|turn| &turn.results);
        if answers.all(Option::is_some) {
            self.turns.append(&mut self.open);
            sort::by_key(&mut self.turns, |turn| turn.at);
            self.given = 0;
            let next = self.next_moment().map(|at| Turn::open(at, lucks));
            self.open = next.into_iter().collect();
        }
    }

    fn is_over(&self) -> bool {
        self.open.is_empty()
    }
}

/// The arrival and completion times of a request that misses its goal. Reseeding before the arrival would give its number to another
/// request.
fn way_of(goal: RequestGoal, plan: &Arc<Plan>, seed: u32) -> Result<[Instant; 2], Issue> {
    let recording = record(plan, seed, Level::Totals);
    let (request, count) = (goal.request, recording.operations.len());
    let unknown = || {
        Issue::whole(format!(
            "expected a request number below {count}, found {request}"
        ))
    };
    let own = goal.find(&recording).ok_or_else(unknown)?;
    let way = [own.arrived, own.completed.min(recording.end)];
    let result = evaluate(plan, &recording, &[goal.text()]);
    if result.violated.is_empty() {
        return Err(no_failure(plan, Some(&goal.text()), seed, &result));
    }
    Ok(way)
}

/// Rounds an instant up to a whole millisecond.
fn whole(at: Instant) -> Instant {
    Instant(at.0.div_ceil(STEP.0) * STEP.0)
}

impl Turn {
    /// A branch point without results.
    fn open(at: Instant, lucks: u32) -> Self {
        let results = vec![None; lucks as usize];
        Self { at, results }
    }

    /// Whether the failure recurs with each seed; `None` for an inconclusive or unfinished run.
    fn fails(&self) -> impl Iterator<Item = Option<bool>> {
        self.results
            .iter()
            .map(|result| match outcome(result.as_ref()?) {
                Holds::No => Some(true),
                Holds::Yes => Some(false),
                Holds::Undecided => None,
            })
    }

    fn inconclusive_results(&self) -> impl Iterator<Item = &TrialResult> {
        let results = self.results.iter().flatten();
        results.filter(|result| outcome(result) == Holds::Undecided)
    }

    /// Number of inconclusive runs, which [`Self::chance`] leaves out.
    pub fn inconclusive(&self) -> u32 {
        self.inconclusive_results().count() as u32
    }

    /// The failure probability among the conclusive runs from this branch point.
    pub fn chance(&self) -> Chance {
        Chance {
            times: self.fails().flatten().filter(|fails| *fails).count() as u32,
            runs: self.fails().flatten().count() as u32,
        }
    }
}

/// The outcome of a trial that has a single objective.
fn outcome(result: &TrialResult) -> Holds {
    match (result.violated.is_empty(), result.inconclusive.is_empty()) {
        (false, _) => Holds::No,
        (true, false) => Holds::Undecided,
        (true, true) => Holds::Yes,
    }
}

/// The error for a run that passed or is inconclusive, and so has no failure to analyse.
fn no_failure(plan: &Plan, want: Option<&str>, seed: u32, result: &TrialResult) -> Issue {
    let is_required =
        |own: &String| want.is_some() || plan.goals.iter().any(|(goal, _)| goal == own);
    let mut reasons = result.inconclusive.iter();
    let found = match reasons.find(|reason| reason.want.as_ref().is_none_or(is_required)) {
        Some(reason) => {
            let says = reason.says.trim_end_matches('.');
            format!("the run on seed {seed} is inconclusive. {says}")
        }
        None if result.inconclusive.is_empty() => {
            let what = want.unwrap_or("every SLO and verdict");
            format!("{what} passes on seed {seed}")
        }
        None => format!("no SLO or verdict fails on seed {seed}"),
    };
    Issue::whole(format!(
        "this analysis needs a failing run (`netsplit search` can find one), but {found}"
    ))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// One request arrives after a second, and a coin decides if it fails.
    fn coin(share: &str) -> Document {
        let value = json!({
            "v": 1,
            "title": "A coin",
            "duration": "1.9s",
            "cool_down": "0s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }, { "fail": { "500": share } }] } }
            },
            "network": { "latency": "1ms" },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s", "arrivals": "constant" } },
            "objectives": [{ "want": "availability >= 50%" }]
        });
        Document::from_value(value).unwrap()
    }

    fn asked(document: &Document, seed: u32) -> Result<Inquest, Issues> {
        asked_for(document, seed, None)
    }

    fn asked_for(document: &Document, seed: u32, want: Option<&str>) -> Result<Inquest, Issues> {
        let extent = Extent {
            moments: 14,
            lucks: 20,
            want: want.map(str::to_owned),
        };
        let mut inquest = Inquest::new(document, seed, extent)?;
        while let Some((number, trial)) = inquest.next_trial() {
            inquest.record(number, trial.evaluate());
        }
        assert!(inquest.is_over());
        Ok(inquest)
    }

    #[test]
    fn the_moment_at_which_a_coin_falls_is_found() {
        let mut runs = (1..20).map(|seed| asked(&coin("50%"), seed));
        let inquest = runs
            .find_map(Result::ok)
            .expect("the coin falls on both sides");
        let (one, other) = inquest.jump().expect("one moment decides");
        // It arrives at 1 s, travels for 1 ms, and is worked on for 1 ms.
        let fell = Instant::from_secs(1.002);
        assert!(one.at <= fell && fell <= other.at, "{one:?} {other:?}");
        assert!((other.at - one.at).as_millis() <= 2.0, "{one:?} {other:?}");
        assert_eq!(other.chance().times, 20);
        assert!(!inquest.events().is_empty());
    }

    #[test]
    fn a_failure_by_design_has_no_moment() {
        let inquest = asked(&coin("100%"), 1).unwrap();
        assert_eq!(inquest.jump(), None);
        assert!(
            inquest
                .says()
                .starts_with("The failure does not depend on the seed: 100 %"),
            "{}",
            inquest.says()
        );
        assert_eq!(inquest.turns().len(), FIRST as usize);
    }

    #[test]
    fn a_request_is_looked_at_from_its_arrival_on() {
        let mut runs = (1..20).map(|seed| asked_for(&coin("30%"), seed, Some("request 0")));
        let inquest = runs.find_map(Result::ok).unwrap();
        assert_eq!(inquest.turns()[0].at.as_secs(), 1.0);
        let (one, other) = inquest.jump().unwrap();
        assert_eq!([one.at.as_secs(), other.at.as_secs()], [1.002, 1.003]);
        for (want, words) in [
            ("request 0 <= 2ms", "when the request started: 100 %"),
            ("request 0 <= 3ms", "passes on seed 1"),
            ("request 7", "expected a request number below 1"),
            ("request 0 <= soon", "expected \"request 42\""),
        ] {
            let answer = asked_for(&coin("0%"), 1, Some(want));
            let says = answer.map_or_else(|issues| issues.to_string(), |inquest| inquest.says());
            assert!(says.contains(words), "{want}: {says}");
        }
    }

    #[test]
    fn a_run_that_holds_is_refused() {
        let issues = asked(&coin("0%"), 1).unwrap_err().to_string();
        assert!(
            issues.contains(
                "this analysis needs a failing run (`netsplit search` can find one), but "
            ),
            "{issues}"
        );
    }
}
