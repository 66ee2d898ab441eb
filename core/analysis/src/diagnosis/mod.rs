//! Diagnoses the objectives and verdicts that did not pass: the trigger and the cause of each, and one tested fix for all.
//!
//! `run` and the page (`answer`), `lint` (`failure`) and `report` (`weak_points`) all call `diagnose`, and differ in goal and budget.

pub mod answer;
pub(crate) mod cause;
mod check;
pub(crate) mod failure;
pub mod fix;
pub(crate) mod goal;
pub(crate) mod reruns;
pub mod review;
pub mod sliced;
pub mod trigger;

use netsplit_base::summary::CheckOutcome;

use crate::distinct::distinct;
use crate::guidance::simulator::{Sample, without_lesson};
use fix::search::{SearchResult, search};
use fix::trials::Trials;
use goal::{Goal, Target};
use reruns::Reruns;
use trigger::{TriggerSearch, Triggers};

pub use cause::callouts::measure_causes;
pub use cause::change::{
    Attribution, CauseChain, Change, ChangeStudy, MAX_STATEMENT_WORDS, Opening, Profile, Profiler,
    Scope, first_that_fits, fits_statement,
};

/// Why one target is missed.
struct Explanation {
    /// `None` if the budget did not suffice.
    triggers: Option<Triggers>,
    cause: Option<CauseChain>,
}

/// The result of [`diagnose`].
pub(crate) struct Findings<'a> {
    /// One for each target, unless the goal states the triggers.
    explanations: Vec<Explanation>,
    pub(crate) search: SearchResult,
    trials: Option<Trials<'a>>,
}

/// Explains each target of `goal`, which some run of `failing` misses, and searches for one change that meets as many as possible.
pub(crate) async fn diagnose<'a>(
    goal: &'a Goal<'a>,
    failing: &Sample,
    reruns: &'a Reruns<'a>,
) -> Findings<'a> {
    let failing = Sample { document: without_lesson(&failing.document), ..failing.clone() };
    let mut explanations = Vec::new();
    for target in goal.targets.iter().filter(|_| goal.triggers.is_none()) {
        explanations.push(explain(target, &failing, reruns).await);
    }
    let found = explanations.iter().filter_map(|explanation| explanation.triggers.as_ref());
    let paths = found.flat_map(|triggers| &triggers.paths).chain(goal.triggers.iter().flatten());
    let trials = Trials::new(goal, &failing, &distinct(paths.cloned()), reruns).await;
    let search = match &trials {
        Some(trials) => Box::pin(search(trials)).await,
        None => SearchResult::default(),
    };
    Findings { explanations, search, trials }
}

async fn explain(target: &Target<'_>, failing: &Sample, reruns: &Reruns<'_>) -> Explanation {
    let check = &target.check;
    let seed = target.failing_seed(failing);
    let sample = failing.on_seed(seed);
    let summary = &sample.runs[0];
    let search = TriggerSearch {
        check,
        document: &sample.document,
        plan: &sample.plan,
        summary,
        seed,
        reruns,
    };
    let triggers = if summary.truncated.is_none() { search.run().await } else { None };
    let cause = if check.outcome(summary) == Some(CheckOutcome::No) {
        reruns.cause(
            &sample,
            check.id(),
            triggers.as_ref().map_or(&[], |triggers| &triggers.cleared),
        )
    } else {
        reruns.cause_of_harm(&sample).filter(|cause| cause.subject == "availability")
    };
    let cause = match &triggers {
        Some(triggers) => cause.map(|chain| chain.starting_at(triggers)),
        None => cause,
    };
    Explanation { triggers, cause }
}
