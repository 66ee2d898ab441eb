//! The result of the search as a change of the design alone, for a caller that tests it under other incidents.

use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence::Sentence;
use serde::{Deserialize, Serialize};

use super::Candidate;
use super::cures::Cure;
use super::leads::{candidates, with_safe_failover};
use super::side_effects::costs;
use super::words::set_arguments;
use crate::diagnosis::goal::Goal;
use crate::diagnosis::reruns::{Budget, Reruns};
use crate::diagnosis::{Findings, diagnose};
use crate::guidance::simulator::{Sample, Simulator};

/// The budget of one search, in runs. A scenario with short runs gets at least `MIN_EVENTS`.
const RUN_BUDGET: f64 = 30.0;
const MIN_EVENTS: f64 = 5e5;

/// A change that meets a goal, or helps most with it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Proposal {
    /// The change as imperative sentences.
    pub(crate) text: Sentence,
    /// Its arguments of `--set`.
    pub(crate) set: Vec<(String, String)>,
}

impl Proposal {
    /// Searches for a change that meets the first target of `goal`, which `failing` misses. Bulkheads on all calls of a node follow, since they
    /// may protect more than this incident needs.
    pub(crate) async fn all(
        goal: &Goal<'_>,
        failing: &Sample,
        simulator: &Simulator<'_>,
    ) -> Vec<Self> {
        let events = (RUN_BUDGET * failing.runs[0].events as f64).max(MIN_EVENTS);
        let budget = Budget::of(events.min(simulator.event_budget()));
        let reruns = Reruns::new(simulator, budget, failing.runs[0].events);
        let Findings { search, trials, .. } = diagnose(goal, failing, &reruns).await;
        let fix = search.fix_of(0).map(|fix| &fix.candidate).or_else(|| search.partial_fix_of(0));
        let safe = trials.as_ref().zip(fix).and_then(|(trials, it)| with_safe_failover(trials, it));
        let fix = safe.as_ref().or(fix);
        let check = &goal.targets[0].check;
        let leads = trials.map(|trials| candidates(&trials, check, failing, goal.bottleneck));
        let bulkheads = leads.iter().flatten().filter(|it| it.applies(Cure::Bulkheads));
        fix.into_iter().chain(bulkheads).filter_map(|it| Self::of(it, &failing.document)).collect()
    }

    fn of(candidate: &Candidate, design: &Document) -> Option<Self> {
        let mut set = set_arguments(candidate, [design, &candidate.apply_to(design)?])?;
        // The design lacks the fault that a candidate may aim at one of its new machines.
        set.retain(|(path, _)| path.split('.').next() != Some("faults"));
        (!set.is_empty()).then(|| Self { text: candidate.description(), set })
    }

    /// The added machines, and each result that is clearly worse in `after`.
    pub(crate) fn costs(before: &Sample, after: &Sample) -> Vec<Sentence> {
        costs(before, after)
    }
}
