//! Output shared by the commands that simulate many runs: `compare`, `sweep` and `optimize`.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use netsplit_analysis::executor::{Batch, Executor, Job, map};
use netsplit_analysis::experiment::seeds::{Design, Domain, Estimate, RunResults};
use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_labs::link::DEFAULT_SEED;
use netsplit_scenario::runner::caveats::plan_caveats;
use netsplit_scenario::scenario::Document;

use crate::cores::AllCores;
use crate::output;

/// Warns that the seed from the link or `--seed` is ignored, because the study runs seeds 1 to N.
pub(super) fn warn_unused_seed(seed: u32, seeds: u32) {
    if seed != DEFAULT_SEED {
        output::print_note(&format!(
            "Seed {seed} is ignored, because this command runs seeds 1 to {seeds}. Use --seeds to change their number."
        ));
    }
}

/// Prints the notices that need no run.
pub(super) fn print_notices<'a>(designs: impl Iterator<Item = (String, &'a Design)>) {
    print_grouped(designs.map(|(name, design)| (name, plan_caveats(design.plan()))), "");
}

/// Prints the notices that [`run_seed`] returned for each named design.
pub(super) fn print_seed_notices(designs: impl Iterator<Item = (String, Vec<Caveat>)>) {
    print_grouped(designs, &format!(" on seed {DEFAULT_SEED}"));
}

/// Prints each distinct notice once, with the name of the first affected design unless all designs are affected.
fn print_grouped(designs: impl Iterator<Item = (String, Vec<Caveat>)>, scope: &str) {
    let mut notices = BTreeMap::new();
    let mut design_count = 0;
    for (name, caveats) in designs {
        design_count += 1;
        for notice in caveats {
            let entry = notices.entry(notice.to_string());
            entry.or_insert_with(|| (name.clone(), 0)).1 += 1;
        }
    }
    for (notice, (first_design, count)) in notices {
        output::print_note(&match count {
            _ if count >= design_count => format!("Notice{scope}: {notice}"),
            1 => format!("Notice for {first_design}{scope}: {notice}"),
            _ => format!("Notice for {first_design} and {} more{scope}: {notice}", count - 1),
        });
    }
}

/// Prints each kind of assumption once, for the first design that makes it.
pub(super) fn print_assumptions<'a>(
    designs: impl Iterator<Item = (String, &'a Design)>,
    shows_cost: bool,
) {
    let mut printed_kinds = [false, false, false, false, !shows_cost];
    for (index, (name, design)) in designs.enumerate() {
        let assumptions = &design.plan().assumptions;
        for (text, is_printed) in [
            &assumptions.fit,
            &assumptions.capacity,
            &assumptions.roles,
            &assumptions.slos,
            &assumptions.prices,
        ]
        .into_iter()
        .zip(&mut printed_kinds)
        {
            if let Some(text) = text.as_ref().filter(|_| !*is_printed) {
                let design_suffix = if index == 0 { String::new() } else { format!(" for {name}") };
                let caveat = CaveatCode::Assumption.with(text.clone());
                output::print_note(&format!("Notice{design_suffix}: {caveat}"));
                *is_printed = true;
            }
        }
    }
}

/// Prints the notices and assumptions of a scenario. Prints nothing for an invalid scenario, which the caller reports.
pub(super) fn print_caveats(document: &Document) {
    let design = Design::new(document);
    print_notices(design.iter().map(|design| (String::new(), design)));
    print_assumptions(design.iter().map(|design| (String::new(), design)), false);
}

/// Returns the distinct caveats that only a run reveals. Omits assumptions and truncation, which the caller reports.
fn run_only_caveats(plan: &Plan, caveats: &[Caveat]) -> Vec<Caveat> {
    let static_caveats = plan_caveats(plan);
    let mut new_caveats = Vec::new();
    for caveat in caveats {
        let notice = caveat.code.with(caveat.text.clone());
        let is_reported = matches!(notice.code, CaveatCode::Assumption | CaveatCode::Truncated);
        if !is_reported && !static_caveats.contains(&notice) && !new_caveats.contains(&notice) {
            new_caveats.push(notice);
        }
    }
    new_caveats
}

/// Prints the caveats of a run that [`print_caveats`] has not printed.
pub(super) fn print_run_caveats(plan: &Plan, caveats: &[Caveat]) {
    for caveat in run_only_caveats(plan, caveats) {
        output::print_note(&format!("Notice: {caveat}"));
    }
}

/// Runs a design for these metrics, or for all. The first seed also returns the caveats that only a run shows.
pub(super) fn run_seed(
    design: &Design,
    seed: u32,
    metrics: Option<&[&str]>,
) -> (RunResults, Option<Vec<Caveat>>) {
    if seed != DEFAULT_SEED {
        return (metrics.map_or_else(|| design.run(seed), |ids| design.run_for(seed, ids)), None);
    }
    let (answers, summary) = design.run_diagnosed(seed, metrics);
    (answers, Some(run_only_caveats(design.plan(), &summary.caveats)))
}

/// Runs the jobs of `lint` on all cores. Their very first job is the baseline, whose caveats it keeps.
pub(super) struct LintJobs<'a> {
    pub(super) cores: AllCores<'a>,
    pub(super) baseline_caveats: OnceLock<Vec<Caveat>>,
}

impl Executor for LintJobs<'_> {
    fn thread_count(&self) -> usize {
        self.cores.thread_count()
    }

    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        self.cores.for_each(count, task);
    }

    fn execute<'a>(&'a self, jobs: &'a [&'a dyn Job]) -> Batch<'a> {
        Box::pin(std::future::ready(map(self, jobs.len(), &|index| {
            let is_baseline = index == 0 && self.baseline_caveats.get().is_none();
            let Some(job) = jobs[index].as_run().filter(|_| is_baseline) else {
                return jobs[index].run();
            };
            let mut outcome = job.run_diagnosed();
            let caveats = outcome.summary_mut().map_or(&[][..], |summary| &summary.caveats);
            self.baseline_caveats.get_or_init(|| run_only_caveats(job.plan(), caveats));
            outcome
        })))
    }
}

/// Wraps each assumption text in a caveat.
pub(super) fn assumption_caveats(texts: &[String]) -> Vec<Caveat> {
    texts.iter().map(|text| CaveatCode::Assumption.with(text.clone())).collect()
}

/// Returns the outcome of a study over many runs, and prints the reason if it is inconclusive.
pub(super) fn report_outcome<'a>(
    runs: impl Iterator<Item = (&'a Design, &'a RunResults)> + Clone,
) -> CheckOutcome {
    let total = runs.clone().count();
    let truncated_runs = runs.clone().filter(|(_, run)| run.is_truncated()).count();
    let missed_fault_runs = runs.clone().filter(|(_, run)| run.missed_a_fault()).count();
    if missed_fault_runs > 0 {
        output::print_note(&format!(
            "In {missed_fault_runs} of {total} runs, no target of a fault existed while it was active, so that fault had no effect."
        ));
    }
    let inconclusive_runs = runs.filter(|(design, run)| design.is_inconclusive(run)).count();
    if truncated_runs > 0 {
        output::print_note(&format!(
            "Inconclusive: {truncated_runs} of {total} runs were truncated by a resource limit, so their metrics are excluded. {}",
            output::RAISE_LIMITS_ADVICE
        ));
    } else if inconclusive_runs > 0 {
        output::print_note(&format!(
            "Inconclusive: an SLO could not be checked in {inconclusive_runs} of {total} runs. Use `netsplit run` to see the reason."
        ));
    } else {
        return CheckOutcome::Yes;
    }
    CheckOutcome::Undecided
}

/// Formats an estimate with its margin, such as `98.1 % +- 0.2 %`. Shows an interval instead if the margin would exceed the metric's valid range.
pub(super) fn format_estimate(unit: Unit, domain: Domain, estimate: Estimate) -> String {
    let mean = unit.print(estimate.mean);
    if let Some((low, high)) = estimate.clipped(domain) {
        return format!("{mean} ({} to {})", unit.print(low), unit.print(high));
    }
    match estimate.margin {
        Some(margin) => format!("{mean} +- {}", unit.print(margin)),
        None => mean,
    }
}
