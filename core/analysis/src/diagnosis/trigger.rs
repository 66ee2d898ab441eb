//! Finds the faults and load changes that a failure needs, by repeating the run without them.

pub(super) mod suspects;

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_engine::plan::Plan;
use netsplit_scenario::cause::Family;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::check::Check;
use super::reruns::Reruns;
use crate::guidance::advisor::with_settings;
use suspects::Suspect;

/// A trigger is only one part of the failure if its removal leaves more of the harm than this, alone or beside other triggers.
const MAX_REMAINDER_ALONE: f64 = 0.55;
const MAX_REMAINDER_OF_SEVERAL: f64 = 0.3;

/// A suspect belongs to a joint trigger if it does this fraction of an equal share of the harm.
const MIN_SHARE: f64 = 0.3;

/// A larger group of suspects is removed as a whole first, which clears all its members in one run.
const MAX_UNGROUPED: usize = 3;

/// The members of a longer series of equal faults are tested by target, instead of one by one.
const MAX_TESTED_MEMBERS: usize = 12;

/// A member of a series is harmless if it does less than this fraction of an equal share of the harm.
const MAX_HARMLESS_SHARE: f64 = 0.1;

/// The number of following seeds on which a trigger may be confirmed.
const CONFIRMATION_SEEDS: u32 = 2;

/// The fraction of a budget that the search for triggers may use, so that many faults leave enough for the fix.
const BUDGET_RATIO: f64 = 1.0 / 3.0;

/// The faults and load changes without which a check is clearly better.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Triggers {
    /// Their paths in the scenario, such as `faults.outage` or `workload.users.spike`. A part's slider has its name, such as `errors@app/2`.
    pub paths: Vec<String>,
    /// The sentences that describe them and the result without them; `None` if there is no trigger.
    pub text: Option<Sentence>,
    /// The keys of the nodes that they hit.
    pub(crate) nodes: Vec<String>,
    /// The first of them as the opening of a sentence, such as "while Shop is down".
    pub(crate) occasion: Option<Sentence>,
    /// The time ranges in which they are active, in seconds.
    pub periods: Vec<(f64, f64)>,
    /// The indices of the scenario's faults that the reruns have shown to be no trigger.
    pub cleared: Vec<u32>,
}

/// The [`Triggers::cleared`] of each failed SLO, by the id of its metric or verdict.
#[derive(Clone, Debug, Default)]
pub(super) struct ClearedFaults(pub(super) Vec<(String, Vec<u32>)>);

impl ClearedFaults {
    /// The faults that are cleared for a result, or for an SLO that it explains, as availability explains goodput.
    pub(super) fn of(&self, id: &str) -> &[u32] {
        let family = Family::of(id);
        let is_explained = |slo: &str| {
            matches!(family, Family::Failures | Family::Backlog) && Family::of(slo) == family
        };
        let exact = self.0.iter().find(|(slo, _)| slo == id);
        exact
            .or_else(|| self.0.iter().find(|(slo, _)| is_explained(slo)))
            .map_or(&[], |(_, faults)| faults)
    }
}

/// Suspects that are only removed together.
type Unit<'a> = Vec<&'a Suspect>;

/// The suspects that were removed together, and the run without them.
type Removal<'a> = (Vec<&'a Suspect>, Summary);

/// A failed check and the means to repeat its run.
pub(super) struct TriggerSearch<'a> {
    pub(super) check: &'a Check,
    pub(super) document: &'a Document,
    pub(super) plan: &'a Plan,
    pub(super) summary: &'a Summary,
    pub(super) seed: u32,
    pub(super) reruns: &'a Reruns<'a>,
}

impl TriggerSearch<'_> {
    /// Returns `None` if a necessary rerun is unavailable.
    pub(super) async fn run(&self) -> Option<Triggers> {
        let suspects = suspects::of(self.document, self.summary, self.plan)?;
        let removals = self.removals(&suspects).await?;
        let text = (!removals.is_empty())
            .then(|| removals.iter().map(|removal| self.describe(removal)).collect());
        let mut triggers = Triggers { text, ..Triggers::default() };
        for suspect in &suspects {
            if includes(&removals, suspect) {
                triggers.paths.push(suspect.path.clone());
                triggers.nodes.extend(suspect.clause.text.nodes().map(|node| node.key.clone()));
                triggers.occasion.get_or_insert_with(|| suspect.occasion.clone());
                triggers.periods.extend(&suspect.periods);
            } else {
                triggers.cleared.extend(suspect.fault);
            }
        }
        Some(triggers)
    }

    /// The sets of suspects without which the check is clearly better.
    async fn removals<'s>(&self, suspects: &'s [Suspect]) -> Option<Vec<Removal<'s>>> {
        let units = self.units(suspects).await?;
        let mut removals = Vec::new();
        self.remove_singly(&units, &mut removals).await?;
        if units.len() > 1 && self.are_partial(&removals) {
            let joint = self.remove_jointly(&units, &removals).await?;
            if !joint.is_empty() {
                removals = joint;
            }
        }
        removals = self.reproducible(removals).await;
        if units.len() > 1 && removals.is_empty() {
            removals = self.reproducible(self.remove_jointly(&units, &[]).await?).await;
        }
        for removal in &mut removals {
            if let Some(fewer) = self.without_harmless_members(removal, &units).await {
                *removal = fewer;
            }
        }
        Some(removals)
    }

    async fn reproducible<'s>(&self, removals: Vec<Removal<'s>>) -> Vec<Removal<'s>> {
        let mut kept = Vec::new();
        for removal in removals {
            if self.is_reproducible(&removal.0).await {
                kept.push(removal);
            }
        }
        kept
    }

    /// The sets of suspects that are removed as one. A long series of equal faults is one set, unless its harm comes from one half.
    async fn units<'s>(&self, suspects: &'s [Suspect]) -> Option<Vec<Unit<'s>>> {
        let mut units: Vec<Unit<'s>> = Vec::new();
        for (index, suspect) in suspects.iter().enumerate() {
            let series: Vec<_> = suspects.iter().filter(|other| other.equals(suspect)).collect();
            let is_first = !suspects[..index].iter().any(|other| other.equals(suspect));
            if is_first && series.len() > MAX_UNGROUPED && self.is_even(&series).await? {
                units.push(series);
            } else if !units.iter().any(|unit| unit.len() > 1 && unit[0].equals(suspect)) {
                units.push(vec![suspect]);
            }
        }
        Some(units)
    }

    /// True if both halves of a series do harm, or neither does.
    async fn is_even(&self, series: &[&Suspect]) -> Option<bool> {
        let without_all = self.run_without(series, self.seed).await?;
        if self.helps(&without_all) {
            for half in <[_; 2]>::from(series.split_at(series.len() / 2)) {
                if self.is_as_good(&self.run_without(half, self.seed).await?, &without_all, 2) {
                    return Some(false);
                }
            }
        }
        Some(true)
    }

    /// Narrows a removal to the members of each series that do harm; `None` unless the reruns show that some do none.
    async fn without_harmless_members<'s>(
        &self,
        (removed, best): &Removal<'s>,
        units: &[Unit<'s>],
    ) -> Option<Removal<'s>> {
        let additive = self.check.additive();
        let min_ratio = 1.0 - MAX_HARMLESS_SHARE / removed.len() as f64;
        let mut harmful = removed.clone();
        for series in units.iter().filter(|unit| unit.len() > 1 && contains(removed, unit[0])) {
            let mut untested = series.clone();
            while let Some(member) = untested.first().copied() {
                let is_elsewhere = |other: &&Suspect| {
                    let shares_target = other.equals(member) && other.target == member.target;
                    other.path != member.path
                        && !(shares_target && series.len() > MAX_TESTED_MEMBERS)
                };
                untested.retain(is_elsewhere);
                let mut others = removed.clone();
                others.retain(is_elsewhere);
                let rerun = self.run_without(&others, self.seed).await?;
                let [gain, best_gain] = [&rerun, best].map(|run| additive.gain(run, self.summary));
                if self.helps(&rerun)
                    && gain.zip(best_gain).is_none_or(|(gain, best)| gain >= min_ratio * best)
                {
                    harmful.retain(is_elsewhere);
                }
            }
        }
        if harmful.is_empty() || harmful.len() == removed.len() {
            return None;
        }
        // Faults that are harmless alone may do harm together, or on another seed.
        let rerun = self.run_without(&harmful, self.seed).await?;
        (self.is_as_good(&rerun, best, removed.len()) && self.is_reproducible(&harmful).await)
            .then_some((harmful, rerun))
    }

    /// Adds each unit whose removal alone helps.
    async fn remove_singly<'s>(
        &self,
        group: &[Unit<'s>],
        found: &mut Vec<Removal<'s>>,
    ) -> Option<()> {
        if group.len() > MAX_UNGROUPED {
            if self.helps(&self.run_without(&group.concat(), self.seed).await?) {
                let (left, right) = group.split_at(group.len() / 2);
                for half in [left, right] {
                    Box::pin(self.remove_singly(half, found)).await?;
                }
            }
            return Some(());
        }
        for unit in group {
            let rerun = self.run_without(unit, self.seed).await?;
            found.extend(self.helps(&rerun).then(|| (unit.clone(), rerun)));
        }
        Some(())
    }

    /// True if there are removals, and each leaves much of the harm.
    fn are_partial(&self, removals: &[Removal<'_>]) -> bool {
        let max = if removals.len() > 1 { MAX_REMAINDER_OF_SEVERAL } else { MAX_REMAINDER_ALONE };
        let mut gains = removals.iter().map(|(_, rerun)| self.check.gain(rerun, self.summary));
        !removals.is_empty() && gains.all(|gain| gain.is_some_and(|gain| 1.0 - gain > max))
    }

    /// The one removal of every unit that has a share in the harm, including those of `known`. There is none if removing all units does not help.
    async fn remove_jointly<'s>(
        &self,
        units: &[Unit<'s>],
        known: &[Removal<'s>],
    ) -> Option<Vec<Removal<'s>>> {
        let mut removed = units.to_vec();
        let mut result = self.run_without(&removed.concat(), self.seed).await?;
        if !self.helps(&result) {
            return Some(Vec::new());
        }
        for index in (0..units.len()).rev().filter(|index| !includes(known, units[*index][0])) {
            let mut fewer = removed.clone();
            fewer.remove(index);
            if fewer.is_empty() {
                break;
            }
            let rerun = self.run_without(&fewer.concat(), self.seed).await?;
            if self.is_as_good(&rerun, &result, units.len()) {
                removed = fewer;
                result = rerun;
            }
        }
        Some(vec![(removed.concat(), result)])
    }

    /// True if `rerun`, which keeps one of `part_count` parts, helps about as much as `best`, which lacks it.
    fn is_as_good(&self, rerun: &Summary, best: &Summary, part_count: usize) -> bool {
        let [gain, best_gain] = [rerun, best].map(|run| self.check.gain(run, self.summary));
        let min_ratio = 1.0 - MIN_SHARE / part_count as f64;
        self.helps(rerun) && gain.zip(best_gain).is_none_or(|(gain, best)| gain >= min_ratio * best)
    }

    /// False if the check also fails on other seeds, and the removal helps on none of them.
    ///
    /// Any change shifts the timing of a run, and so can remove a rare violation by chance.
    async fn is_reproducible(&self, removed: &[&Suspect]) -> bool {
        let mut fails_elsewhere = false;
        for seed in (1..=CONFIRMATION_SEEDS).map(|offset| self.seed.wrapping_add(offset)) {
            let before = self.rerun(self.document, seed).await;
            if let Some(before) =
                before.filter(|it| self.check.outcome(it) == Some(CheckOutcome::No))
                && let Some(after) = self.run_without(removed, seed).await
            {
                if self.check.is_clearly_better(&after, &before) {
                    return true;
                }
                fails_elsewhere = true;
            }
        }
        !fails_elsewhere
    }

    fn helps(&self, rerun: &Summary) -> bool {
        self.check.is_clearly_better(rerun, self.summary)
    }

    async fn run_without(&self, removed: &[&Suspect], seed: u32) -> Option<Summary> {
        let removals = removed.iter().map(|suspect| &suspect.removal);
        self.rerun(&with_settings(self.document, removals).ok()?, seed).await
    }

    /// `None` if the design is invalid, or the budget is spent.
    async fn rerun(&self, document: &Document, seed: u32) -> Option<Summary> {
        let reruns = self.reruns;
        (reruns.can_afford(1, BUDGET_RATIO) || reruns.simulator.has_run(document, seed))
            .then_some(())?;
        Some(Summary::clone(&reruns.run(document, seed).await?.runs[0]))
    }

    fn describe(&self, (removed, rerun): &Removal<'_>) -> Sentence {
        let object = match removed.len() {
            1 => "that",
            2 => "both",
            _ => "all of these",
        };
        let result = self.check.result_clause(rerun);
        sentence![suspects::describe(removed).stop(), "without", object, ",", result].stop()
    }
}

fn includes(removals: &[Removal<'_>], suspect: &Suspect) -> bool {
    removals.iter().any(|(removed, _)| contains(removed, suspect))
}

fn contains(suspects: &[&Suspect], suspect: &Suspect) -> bool {
    suspects.iter().any(|other| other.path == suspect.path)
}
