//! `compare`: compares two designs on the same seeds.

use netsplit_core::experiment::seeds::{
    self, Design, Domain, Estimate, PairedComparison, RunResults,
};
use netsplit_core::internal::analysis::{ChangeStudy, LowerBounds, Scope};
use netsplit_core::internal::base::Caveat;
use netsplit_core::internal::scenario::{bound_prefix, is_lab};
use netsplit_core::params::{Issue, Issues};
use netsplit_core::products;
use netsplit_core::scenario::Document;
use netsplit_core::summary::CheckOutcome;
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
        let explanation =
            explain_difference([&link.document, &other_document], [a.clone(), b.clone()])?;
        output::print(&output::sanitize(&format!(
            "{}\nWhy: {explanation}\n",
            format_comparison(&comparisons, &a, &b)
        )))?;
    }
    let runs = designs.iter().zip([&a, &b]);
    Ok(report_outcome(runs.flat_map(|(design, runs)| runs.iter().map(move |run| (design, run)))))
}

/// Explains why the means of design B differ from those of design A, giving the most weight to A's key metrics.
fn explain_difference(
    documents: [&Document; 2],
    runs: [Vec<RunResults>; 2],
) -> Result<String, Issues> {
    let tiles = &documents[0].scenario()?.story.tiles;
    let key_metrics = &tiles[..tiles.len().min(2)];
    Ok(ChangeStudy::explain(documents, Scope::Means(runs), key_metrics)?.says)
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

fn format_comparison(rows: &[PairedComparison], a: &[RunResults], b: &[RunResults]) -> String {
    let mut table = Table::new(1..4);
    table.add_row(&["", "A", "B", "B - A", ""]);
    for row in rows {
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
    let seed_count = crate::report::counted(a.len(), "seed");
    format!(
        "Means over {seed_count}, with 95 % confidence intervals\n{}\nFailed runs, out of {seed_count}\n{}",
        table.text(),
        failure_table(a, b)
    )
}

/// Counts the failed and inconclusive runs of each SLO and verdict, for both designs.
fn failure_table(a: &[RunResults], b: &[RunResults]) -> String {
    let failure_cell = |runs: &[RunResults], name: &str| {
        let count_runs = |outcome| seeds::count(runs, name, outcome);
        match [CheckOutcome::Yes, CheckOutcome::No, CheckOutcome::Undecided].map(count_runs) {
            [0, 0, 0] => "not checked".to_owned(),
            [_, failed, 0] => failed.to_string(),
            [_, failed, undecided] => format!("{failed} ({undecided} inconclusive)"),
        }
    };
    let mut check_names = seeds::check_names(a);
    let names_only_in_b =
        seeds::check_names(b).into_iter().filter(|name| !check_names.contains(name));
    check_names.extend(names_only_in_b.collect::<Vec<_>>());
    let mut table = Table::new(1..3);
    table.add_row(&["", "A", "B"]);
    for name in check_names {
        table.add_row(&[name, &failure_cell(a, name), &failure_cell(b, name)]);
    }
    table.text()
}
