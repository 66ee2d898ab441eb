//! When did a failure become inevitable? The run is made again with other luck from some moment on, many times, for many moments.
//!
//! ```text
//! chance of the failure     before the jump other luck would have saved the run,
//! 100 % |          .____    behind it none does
//!       |  __.____/
//!   0 % +-----------------> moment from which luck is other
//! ```
//!
//! The past up to that moment is the same, and so is what was drawn in it and shows later, such as the arrival of a message under way.
//! The idea is that of causality analysis at Antithesis.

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

/// Moments that are looked at first, evenly spread.
const FIRST: u32 = 5;

/// Moments are multiples of this.
const STEP: Span = Span::from_millis(1);

/// A failure that is as likely as this from the start on has its reason elsewhere.
const LIKELY: f64 = 0.75;

/// A rise by less is no jump, and not worth more moments.
const RISE: f64 = 0.2;

/// Extent of an inquest.
#[derive(Clone, PartialEq, Debug)]
pub struct Extent {
    /// The most moments.
    pub moments: u32,
    /// Runs for each of them, at least one.
    pub lucks: u32,
    /// The objective, the verdict or the [`RequestGoal`] that is violated; without one, the first that is.
    pub want: Option<String>,
}

/// The chance of a failure, if luck is other from a moment on.
#[derive(Clone, PartialEq, Debug)]
pub struct Turn {
    /// The moment.
    pub at: Instant,
    /// The result for each luck; none while its run is under way. Each luck is the same at all moments.
    results: Vec<Option<TrialResult>>,
}

/// The search for the moment, in progress.
#[derive(Debug)]
pub struct Inquest {
    document: Document,
    plan: Arc<Plan>,
    seed: u32,
    want: String,
    extent: Extent,
    /// By moment.
    turns: Vec<Turn>,
    /// Moments of this round, whose runs are under way; each with its answers so far.
    open: Vec<Turn>,
    /// Runs of this round that were handed out.
    given: u32,
}

impl Inquest {
    /// Begins with a run that fails.
    ///
    /// # Errors
    /// Everything that is wrong with the scenario, and if the run does not violate what is asked for, or anything.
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

    /// Begins with a failure that is known: the goal that a run violates, and the seconds between which it came about, if they are known.
    ///
    /// # Errors
    /// Everything that is wrong with the scenario.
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

    /// The objective or the verdict that is violated.
    pub fn want(&self) -> &str {
        &self.want
    }

    /// The moments so far, in their order.
    pub fn turns(&self) -> &[Turn] {
        &self.turns
    }

    /// The two moments next to each other between which the chance rises most, if it is much, and chance does not explain it.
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

    /// The answer in a sentence, followed by another if runs were inconclusive.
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

    /// The moments that have at least one conclusive run.
    fn measured(&self) -> Vec<&Turn> {
        let turns = self.turns.iter();
        turns.filter(|turn| turn.chance().runs > 0).collect()
    }

    /// What the conclusive runs show; `None` unless the first moment has some.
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

    /// Events of the run between the two moments of the jump.
    pub fn events(&self) -> Vec<LogLine> {
        let Some((one, other)) = self.jump() else {
            return Vec::new();
        };
        let recording = Arc::new(record(&self.plan, self.seed, Level::Full));
        Replay::new(Arc::clone(&self.plan), recording).events(one.at, other.at)
    }

    /// The two moments next to each other between which the chance rises most, if it is worth a look.
    fn steepest(&self) -> Option<(&Turn, &Turn)> {
        let turns = self.measured();
        let pairs = turns.windows(2).map(|pair| (pair[0], pair[1]));
        let rise = |(one, other): &(&Turn, &Turn)| other.chance().share() - one.chance().share();
        let steepest = pairs.max_by(|one, other| rise(one).total_cmp(&rise(other)));
        steepest.filter(|pair| rise(pair) >= RISE)
    }

    /// The middle of the stretch with the steepest rise.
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

/// Arrival and end of a request that misses its goal. With other luck before it arrives, its number would be that of another one.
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

/// A moment as a whole number of milliseconds.
fn whole(at: Instant) -> Instant {
    Instant(at.0.div_ceil(STEP.0) * STEP.0)
}

impl Turn {
    /// A moment whose runs have not been made.
    fn open(at: Instant, lucks: u32) -> Self {
        let results = vec![None; lucks as usize];
        Self { at, results }
    }

    /// For each luck whether the failure recurs; `None` for a run that is inconclusive or has not ended.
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

    /// The chance of the failure among the conclusive runs, if luck is other from here on.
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

/// Says that there is no failure to ask about, because the run passed or is inconclusive.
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
