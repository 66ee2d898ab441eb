//! Finds the faults and load changes that a failure needs, by repeating the run without them.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::Plan;
use netsplit_scenario::internal::fault_sentence;
use netsplit_scenario::scenario::{Document, Open, Workload};
use serde_json::Value;

use super::check::Check;
use crate::guidance::advisor::system::parameter_path;
use crate::guidance::advisor::with_settings;

/// A larger group of suspects is removed as a whole first, which clears all its members in one run.
const MAX_UNGROUPED: usize = 3;

/// The number of following seeds on which a trigger may be confirmed.
const CONFIRMATION_SEEDS: u32 = 2;

/// Simulates a design on a seed; `None` if that run is unavailable, as when a budget is spent.
type Rerun<'a> = &'a dyn Fn(&Document, u32) -> Option<Summary>;

/// The faults and load changes without which a check is clearly better.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Triggers {
    /// Their paths in the scenario, such as `faults.outage` or `workload.users.spike`.
    pub paths: Vec<String>,
    /// The sentences that describe them and the result without them; `None` if there is no trigger.
    pub text: Option<String>,
}

/// A fault or a load change.
struct Suspect {
    path: String,
    sentence: String,
    /// The setting that switches it off.
    removal: (String, Value),
}

/// The suspects that were removed together, and the run without them.
type Removal<'a> = (Vec<&'a Suspect>, Summary);

/// A failed check and the means to repeat its run.
pub(super) struct TriggerSearch<'a> {
    pub(super) check: &'a Check,
    pub(super) document: &'a Document,
    pub(super) summary: &'a Summary,
    pub(super) seed: u32,
    pub(super) rerun: Rerun<'a>,
}

/// Finds the triggers of the SLO at index `slo` in the run that `summary` describes; `None` if a necessary rerun is unavailable.
pub fn find_triggers(
    document: &Document,
    (plan, summary): (&Plan, &Summary),
    seed: u32,
    slo: usize,
    rerun: Rerun<'_>,
) -> Option<Triggers> {
    TriggerSearch { check: &Check::of_slo(plan, slo), document, summary, seed, rerun }.run()
}

impl TriggerSearch<'_> {
    /// Returns `None` if a necessary rerun is unavailable.
    pub(super) fn run(&self) -> Option<Triggers> {
        let suspects = suspects(self.document, self.summary)?;
        let suspects: Vec<_> = suspects.iter().collect();
        let mut removals = Vec::new();
        self.remove_singly(&suspects, &mut removals)?;
        removals.retain(|(removed, _)| self.is_reproducible(removed));
        if removals.is_empty() && suspects.len() > 1 {
            self.remove_jointly(suspects, &mut removals)?;
            removals.retain(|(removed, _)| self.is_reproducible(removed));
        }
        let removed = removals.iter().flat_map(|(removed, _)| removed);
        let sentences: Vec<_> = removals.iter().map(|removal| self.describe(removal)).collect();
        Some(Triggers {
            paths: removed.map(|suspect| suspect.path.clone()).collect(),
            text: (!sentences.is_empty()).then(|| sentences.join(" ")),
        })
    }

    /// Adds each suspect whose removal alone helps.
    fn remove_singly<'s>(&self, group: &[&'s Suspect], found: &mut Vec<Removal<'s>>) -> Option<()> {
        if group.len() > MAX_UNGROUPED {
            if self.helps(&self.run_without(group, self.seed)?) {
                let (left, right) = group.split_at(group.len() / 2);
                self.remove_singly(left, found)?;
                self.remove_singly(right, found)?;
            }
            return Some(());
        }
        for suspect in group {
            let rerun = self.run_without(&[suspect], self.seed)?;
            found.extend(self.helps(&rerun).then(|| (vec![*suspect], rerun)));
        }
        Some(())
    }

    /// Adds a minimal set whose removal helps, if removing all suspects does.
    fn remove_jointly<'s>(
        &self,
        mut removed: Vec<&'s Suspect>,
        found: &mut Vec<Removal<'s>>,
    ) -> Option<()> {
        let mut result = self.run_without(&removed, self.seed)?;
        if !self.helps(&result) {
            return Some(());
        }
        for index in (0..removed.len()).rev() {
            let mut fewer = removed.clone();
            fewer.remove(index);
            if fewer.is_empty() {
                break;
            }
            let rerun = self.run_without(&fewer, self.seed)?;
            if self.helps(&rerun) {
                removed = fewer;
                result = rerun;
            }
        }
        found.push((removed, result));
        Some(())
    }

    /// False if the check also fails on other seeds, and the removal helps on none of them.
    ///
    /// Any change shifts the timing of a run, and so can remove a rare violation by chance.
    fn is_reproducible(&self, removed: &[&Suspect]) -> bool {
        let helps_on_seed = |offset| {
            let seed = self.seed.wrapping_add(offset);
            let before = (self.rerun)(self.document, seed)
                .filter(|run| self.check.outcome(run) == Some(CheckOutcome::No))?;
            Some(self.check.is_clearly_better(&self.run_without(removed, seed)?, &before))
        };
        let mut results = (1..=CONFIRMATION_SEEDS).filter_map(helps_on_seed).peekable();
        results.peek().is_none() || results.any(|helps| helps)
    }

    fn helps(&self, rerun: &Summary) -> bool {
        self.check.is_clearly_better(rerun, self.summary)
    }

    fn run_without(&self, removed: &[&Suspect], seed: u32) -> Option<Summary> {
        let removals = removed.iter().map(|suspect| &suspect.removal);
        (self.rerun)(&with_settings(self.document, removals).ok()?, seed)
    }

    fn describe(&self, (removed, rerun): &Removal<'_>) -> String {
        let sentences: Vec<_> = removed.iter().map(|suspect| suspect.sentence.as_str()).collect();
        let object = match removed.len() {
            1 => "that",
            2 => "both",
            _ => "all of these",
        };
        format!("{}. Without {object}, {}.", sentences.join(". "), self.check.result_clause(rerun))
    }
}

/// The faults that were active in a run, and the changes of load.
fn suspects(document: &Document, summary: &Summary) -> Option<Vec<Suspect>> {
    let scenario = document.scenario().ok()?;
    let mut suspects = Vec::new();
    for (index, fault) in scenario.faults.iter().enumerate() {
        let mut spans = summary.faults.iter();
        if spans.any(|span| span.origin as usize == index && span.is_ever_active()) {
            suspects.push(Suspect {
                path: fault.path(index).as_str().to_owned(),
                sentence: fault_sentence(&scenario, index).replacen("at", "At", 1),
                removal: (format!("faults.{index}.enabled"), false.into()),
            });
        }
    }
    for (client, workload) in &scenario.workload {
        if let Workload::Open(open) = workload {
            suspects.extend(load_changes(client, open));
        }
    }
    Some(suspects)
}

fn load_changes(client: &str, open: &Open) -> impl Iterator<Item = Suspect> {
    let spike = open.spike.iter().map(|spike| {
        let change = format!("spikes to {} for {} s", spike.rate, spike.lasts.as_secs());
        ("spike", spike.at, change)
    });
    let ramp = open.ramp.iter().map(|ramp| {
        ("ramp", ramp.at, format!("ramps to {} over {} s", ramp.to, ramp.over.as_secs()))
    });
    spike.chain(ramp).map(move |(key, at, change)| {
        let path = parameter_path("workload", client, key);
        Suspect {
            sentence: format!("At {} s the load from {client} {change}", at.as_secs()),
            removal: (path.clone(), Value::Null),
            path,
        }
    })
}
