//! Output that the studies over many runs share: `compare`, `sweep` and `optimize`.

use std::collections::BTreeMap;
use std::sync::Arc;

use netsplit_core::assumptions::Assumptions;
use netsplit_core::experiment;
use netsplit_core::experiment::seeds::{Answers, Design, Domain, Estimate};
use netsplit_core::internal::{Caveat, CaveatCode, plan_caveats};
use netsplit_core::link::DEFAULT_SEED;
use netsplit_core::plan::Plan;
use netsplit_core::scenario::Document;
use netsplit_core::summary::Holds;
use netsplit_core::unit::Unit;

use crate::output;

/// Says that a study on seeds 1 to N ignores the seed of its link or of `--seed`.
pub(super) fn note_unused_seed(seed: u32, seeds: u32) {
    if seed != DEFAULT_SEED {
        output::note(&format!(
            "Seed {seed} is ignored, because this command runs seeds 1 to {seeds}. Use --seeds to change their number."
        ));
    }
}

/// Prints each distinct notice once. It names the first design that has the notice, unless all designs do.
pub(super) fn note_notices<'a>(designs: impl Iterator<Item = (String, &'a Design)>) {
    let (mut notices, mut total) = (BTreeMap::new(), 0);
    for (name, design) in designs {
        total += 1;
        for notice in plan_caveats(design.plan()) {
            let entry = notices.entry(notice.to_string());
            entry.or_insert_with(|| (name.clone(), 0)).1 += 1;
        }
    }
    for (notice, (first, count)) in notices {
        output::note(&match count {
            _ if count >= total => format!("Notice: {notice}"),
            1 => format!("Notice for {first}: {notice}"),
            _ => format!("Notice for {first} and {} more: {notice}", count - 1),
        });
    }
}

/// Prints each kind of assumption once, for the first design that makes it.
pub(super) fn note_assumptions<'a>(
    designs: impl Iterator<Item = (String, &'a Design)>,
    shows_cost: bool,
) {
    let mut is_done = [false, false, false, !shows_cost];
    for (index, (name, design)) in designs.enumerate() {
        let assumptions = Assumptions::of(design.plan());
        for (text, is_done) in [
            &assumptions.fit,
            &assumptions.capacity,
            &assumptions.slos,
            &assumptions.prices,
        ]
        .into_iter()
        .zip(&mut is_done)
        {
            if let Some(text) = text.as_ref().filter(|_| !*is_done) {
                let scope = if index == 0 {
                    String::new()
                } else {
                    format!(" for {name}")
                };
                let caveat = CaveatCode::Assumption.with(text.clone());
                output::note(&format!("Notice{scope}: {caveat}"));
                *is_done = true;
            }
        }
    }
}

/// Prints the notices and assumptions of a scenario. The command itself reports an invalid one.
pub(super) fn note_caveats(document: &Document) {
    let design = Design::new(document);
    note_notices(design.iter().map(|design| (String::new(), design)));
    note_assumptions(design.iter().map(|design| (String::new(), design)), false);
}

/// The caveats of a run that its plan does not show, each once. The command itself reports a truncation, and may run more seeds.
fn measured(plan: &Plan, caveats: &[Caveat]) -> Vec<Caveat> {
    let (known, mut found) = (plan_caveats(plan), Vec::new());
    for caveat in caveats {
        let notice = caveat.code.with(caveat.text.clone());
        let is_reported = matches!(
            notice.code,
            CaveatCode::Assumption | CaveatCode::Truncated | CaveatCode::SmallSample
        );
        if !is_reported && !known.contains(&notice) && !found.contains(&notice) {
            found.push(notice);
        }
    }
    found
}

/// Prints the caveats of a run that [`note_caveats`] has not printed.
pub(super) fn note_run(plan: &Plan, caveats: &[Caveat]) {
    for caveat in measured(plan, caveats) {
        output::note(&format!("Notice: {caveat}"));
    }
}

/// Runs a plan on the first seed, and returns the caveats that only a run shows.
pub(super) fn run_caveats(plan: &Plan) -> Vec<Caveat> {
    let plan = Arc::new(plan.clone());
    let simulation = experiment::simulation(&plan, DEFAULT_SEED, None);
    let (run, diagnosis) = super::run::simulate(plan, simulation, DEFAULT_SEED, None);
    measured(&run.plan, &diagnosis.caveats)
}

/// Prints the [`run_caveats`] of the first and the last design, which are the extremes of a sweep.
pub(super) fn note_runs<'a>(mut designs: impl DoubleEndedIterator<Item = (String, &'a Design)>) {
    let ends = [designs.next(), designs.next_back()].into_iter().flatten();
    let runs: Vec<_> = ends
        .map(|(name, design)| (name, run_caveats(design.plan())))
        .collect();
    for (index, (name, caveats)) in runs.iter().enumerate() {
        for caveat in caveats {
            if runs.iter().any(|(_, others)| !others.contains(caveat)) {
                output::note(&format!(
                    "Notice for {name} on seed {DEFAULT_SEED}: {caveat}"
                ));
            } else if index == 0 {
                output::note(&format!("Notice on seed {DEFAULT_SEED}: {caveat}"));
            }
        }
    }
}

/// The caveats for the texts of assumptions.
pub(super) fn assumption_caveats(texts: &[String]) -> Vec<Caveat> {
    texts
        .iter()
        .map(|text| CaveatCode::Assumption.with(text.clone()))
        .collect()
}

/// The result of a study over many runs. If it is inconclusive, a note says why.
pub(super) fn conclude<'a>(runs: impl Iterator<Item = (&'a Design, &'a Answers)> + Clone) -> Holds {
    let total = runs.clone().count();
    let truncated = runs.clone().filter(|(_, run)| run.is_truncated()).count();
    let missed = runs.clone().filter(|(_, run)| run.missed_a_fault()).count();
    if missed > 0 {
        output::note(&format!(
            "In {missed} of {total} runs, no target of a fault existed while it was active, so that fault had no effect."
        ));
    }
    let inconclusive = runs
        .filter(|(design, run)| design.is_inconclusive(run))
        .count();
    if truncated > 0 {
        output::note(&format!(
            "Inconclusive: {truncated} of {total} runs were truncated by a resource limit, so their metrics are excluded. {}",
            output::RAISE_LIMITS
        ));
    } else if inconclusive > 0 {
        output::note(&format!(
            "Inconclusive: an SLO could not be checked in {inconclusive} of {total} runs. Use `netsplit run` to see the reason."
        ));
    } else {
        return Holds::Yes;
    }
    Holds::Undecided
}

/// An estimate with its margin: `98.1 % +- 0.2 %`. A margin that reaches beyond the domain becomes an interval.
pub(super) fn print(unit: Unit, domain: Domain, estimate: Estimate) -> String {
    let mean = unit.print(estimate.mean);
    if let Some((low, high)) = estimate.clipped(domain) {
        return format!("{mean} ({} to {})", unit.print(low), unit.print(high));
    }
    match estimate.margin {
        Some(margin) => format!("{mean} +- {}", unit.print(margin)),
        None => mean,
    }
}
