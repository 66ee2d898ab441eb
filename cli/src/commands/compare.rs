//! `compare`: compares two designs on the same seeds.

use netsplit_analysis::diagnosis::{ChangeStudy, Scope};
use netsplit_analysis::distinct::distinct;
use netsplit_analysis::experiment::lower_bounds::{LowerBounds, is_mean_lower_bound};
use netsplit_analysis::experiment::seeds::{
    self, Design, Domain, Estimate, PairedComparison, RunResults,
};
use netsplit_base::caveat::Caveat;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::result_names::names_verdict;
use netsplit_base::summary::CheckOutcome;
use netsplit_interop::products;
use netsplit_scenario::censoring::bound_prefix;
use netsplit_scenario::evaluation;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_session::race::differences::Differences;
use netsplit_session::race::numbers::DOES_NOT_APPLY;
use netsplit_session::race::trade_off::{Contest, limited_metric};
use rayon::prelude::*;
use serde::Serialize;

use super::study::{
    format_estimate, print_assumptions, print_notices, print_seed_notices, report_outcome,
    run_seed, warn_unused_seed,
};
use crate::arguments::Compare;
use crate::progress::Progress;
use crate::table::Table;
use crate::{output, source, trials};

/// One compared metric in the JSON output.
#[derive(Serialize)]
struct ComparisonJson<'a> {
    metric: &'a str,
    a: EstimateJson,
    b: EstimateJson,
    difference: EstimateJson,
    differs: bool,
    /// The designs whose mean is a lower bound.
    at_least: Vec<&'static str>,
}

/// An estimate in the JSON output.
#[derive(Serialize)]
struct EstimateJson {
    mean: f64,
    margin: Option<f64>,
    interval: Option<(f64, f64)>,
}

impl EstimateJson {
    fn new(estimate: Estimate, domain: Domain) -> Self {
        Self { mean: estimate.mean, margin: estimate.margin, interval: estimate.interval(domain) }
    }
}

/// Runs both designs and prints their differences.
///
/// # Errors
/// If either design is invalid.
pub(super) fn compare(compare: &Compare) -> Result<CheckOutcome, Issues> {
    let link = compare.selection.load()?;
    warn_unused_seed(link.seed, compare.seeds);
    let mut other_document = match &compare.other {
        Some(other) => source::open(other)?.document,
        None if compare.with.is_empty() => {
            let message =
                "compare needs two designs; give a second scenario, or use --with NAME=VALUE";
            return Err(Issue::whole(message).into());
        }
        None => link.document.clone(),
    };
    products::apply_settings(&mut other_document, &compare.with)?;
    let designs = [Design::new(&link.document)?, Design::new(&other_document)?];
    let named_designs = || ["A", "B"].map(str::to_owned).into_iter().zip(&designs);
    print_notices(named_designs());
    let progress = Progress::bar("comparing", designs.len() * compare.seeds as usize, "runs");
    let [(a, a_caveats), (b, b_caveats)] =
        designs.each_ref().map(|design| run_seeds(design, compare, &progress));
    drop(progress);
    let comparisons = seeds::compare(&a, &b);
    // Prices matter only if the designs differ in cost, and a lab does not model a real system.
    let costs_differ =
        comparisons.iter().any(|row| row.id == "cost" && row.difference.mean.abs() > 0.005);
    print_assumptions(named_designs(), costs_differ && !is_lab(&link.document));
    print_seed_notices(named_designs().map(|(name, _)| name).zip([a_caveats, b_caveats]));
    if compare.json {
        output::print_json(
            &comparisons
                .iter()
                .map(|row| comparison_json(row, LowerBounds::of(&row.id, [&a, &b])))
                .collect::<Vec<_>>(),
        )?;
    } else {
        let documents = [&link.document, &other_document];
        let text = report(documents, [a.clone(), b.clone()], compare.verbose)?;
        output::print(&output::sanitize(&text))?;
    }
    let runs = designs.iter().zip([&a, &b]);
    Ok(report_outcome(runs.flat_map(|(design, runs)| runs.iter().map(move |run| (design, run)))))
}

/// The designs' names, their SLOs, the metrics that matter, the trade-off and its reason. `is_verbose` adds all other results.
fn report(
    documents: [&Document; 2],
    runs: [Vec<RunResults>; 2],
    is_verbose: bool,
) -> Result<String, Issues> {
    let scenarios = [documents[0].scenario()?, documents[1].scenario()?];
    let tiles = &scenarios[0].story.tiles;
    let key_metrics = &tiles[..tiles.len().min(2)];
    let trade_off =
        Contest { runs: &runs, preferred: key_metrics, is_on_screen: false }.trade_off();
    let slos = scenarios.iter().flat_map(|scenario| &scenario.objectives);
    let slos: Vec<_> = slos.map(|slo| slo.want.as_str()).collect();
    let first_runs = || runs.iter().filter_map(|runs| runs.first());
    let mut metrics: Vec<_> =
        first_runs().flat_map(|run| &run.metrics).map(|metric| &metric.id).collect();
    metrics.retain(|id| {
        let has_slo = |run| slos.iter().any(|slo| limited_metric(slo, run) == Some(id));
        is_verbose
            || *id == "availability"
            || key_metrics.contains(id)
            || trade_off.metrics.contains(id)
            || first_runs().any(has_slo)
    });
    let names = Differences::of(&documents)?.names(2);
    let seed_count = crate::report::counted(runs[0].len(), "seed");
    let mut sections = vec![format!("A: {}\nB: {}\n", names[0], names[1])];
    let failures = failure_table(&runs, &slos, is_verbose);
    sections.extend(failures.map(|table| format!("Failed runs, out of {seed_count}\n{table}")));
    let hint = if is_verbose { "" } else { " (--verbose lists every result)" };
    let means = metric_table(&distinct(metrics), &runs);
    sections
        .push(format!("Means over {seed_count}, with 95 % confidence intervals{hint}\n{means}"));
    let statement = trade_off.text(&names);
    let reason = ChangeStudy::explain(documents, Scope::Means(runs), key_metrics)?.says;
    sections.push(format!("Trade-off: {statement}\nWhy: {reason}\n"));
    Ok(sections.join("\n"))
}

fn run_seeds(
    design: &Design,
    compare: &Compare,
    progress: &Progress,
) -> (Vec<RunResults>, Vec<Caveat>) {
    let runs = (1..=compare.seeds).into_par_iter();
    let runs = runs.map(|seed| progress.run_step(|| run_seed(design, seed, None)));
    let (answers, caveats): (Vec<_>, Vec<_>) = trials::with_threads(compare.jobs, || runs.unzip());
    (answers, caveats.into_iter().flatten().flatten().collect())
}

fn comparison_json(comparison: &PairedComparison, bounds: LowerBounds) -> ComparisonJson<'_> {
    ComparisonJson {
        metric: &comparison.id,
        a: EstimateJson::new(comparison.a, comparison.domain()),
        b: EstimateJson::new(comparison.b, comparison.domain()),
        difference: EstimateJson::new(comparison.difference, comparison.domain().difference()),
        differs: comparison.difference.is_clear() && !bounds.hides_difference(comparison),
        at_least: ["a", "b"]
            .into_iter()
            .zip(bounds.0)
            .filter_map(|(name, is_bound)| is_bound.then_some(name))
            .collect(),
    }
}

fn metric_table(ids: &[&String], [a, b]: &[Vec<RunResults>; 2]) -> String {
    let rows = seeds::compare(a, b);
    let mut table = Table::new(1..4);
    table.add_row(&["", "A", "B", "B - A", ""]);
    for id in ids {
        let Some(row) = rows.iter().find(|row| row.id == **id) else {
            table.add_row(&[id, &unpaired_cell(id, a), &unpaired_cell(id, b), "", ""]);
            continue;
        };
        let bounds = LowerBounds::of(&row.id, [a, b]);
        let cell = |prefix: &str, domain, estimate| {
            prefix.to_owned() + &format_estimate(row.unit, domain, estimate)
        };
        let (difference, word) = if bounds.hides_difference(row) {
            ("unknown".to_owned(), "")
        } else {
            (
                cell(bounds.difference_prefix(), row.domain().difference(), row.difference),
                row.word(),
            )
        };
        table.add_row(&[
            &row.id,
            &cell(bound_prefix(bounds.0[0]), row.domain(), row.a),
            &cell(bound_prefix(bounds.0[1]), row.domain(), row.b),
            &difference,
            word,
        ]);
    }
    table.text()
}

/// The mean of a metric that has no paired values.
fn unpaired_cell(id: &str, runs: &[RunResults]) -> String {
    let metric = runs.iter().flat_map(|run| &run.metrics).find(|metric| metric.id == id);
    match (metric, Estimate::of_metric(id, runs)) {
        (None, _) => DOES_NOT_APPLY.to_owned(),
        (_, None) => "not measured".to_owned(),
        (Some(metric), Some(mean)) => {
            let estimate = format_estimate(metric.unit, Domain::of(id, metric.unit), mean);
            bound_prefix(is_mean_lower_bound(id, runs)).to_owned() + &estimate
        }
    }
}

/// Counts the failed and inconclusive runs of each SLO, and of each other verdict that fails; `None` if there are no such checks.
fn failure_table(runs: &[Vec<RunResults>; 2], slos: &[&str], is_verbose: bool) -> Option<String> {
    let failure_cell = |runs: &[RunResults], name: &str| {
        let count_runs = |outcome| seeds::count(runs, name, outcome);
        match [CheckOutcome::Yes, CheckOutcome::No, CheckOutcome::Undecided].map(count_runs) {
            [0, 0, 0] => DOES_NOT_APPLY.to_owned(),
            [_, failed, 0] => failed.to_string(),
            [_, failed, undecided] => format!("{failed} ({undecided} inconclusive)"),
        }
    };
    let repeats_slo = |name: &str| {
        let mut verdicts = evaluation::verdicts().filter(|verdict| verdict.name == name);
        verdicts.any(|verdict| slos.iter().any(|slo| names_verdict(slo, verdict.id)))
    };
    let mut names = distinct(runs.iter().flat_map(|runs| seeds::check_names(runs)));
    names.retain(|name| {
        let fails = runs.iter().any(|runs| seeds::count(runs, name, CheckOutcome::No) > 0);
        is_verbose || slos.contains(name) || fails && !repeats_slo(name)
    });
    let mut table = Table::new(1..3);
    table.add_row(&["", "A", "B"]);
    for name in &names {
        table.add_row(&[name, &failure_cell(&runs[0], name), &failure_cell(&runs[1], name)]);
    }
    (!names.is_empty()).then(|| table.text())
}
