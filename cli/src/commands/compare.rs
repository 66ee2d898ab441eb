//! `compare`: two designs on the same seeds.

use netsplit_core::experiment::seeds::{self, Answers, Compared, Design, Domain, Estimate};
use netsplit_core::internal::{ChangeStudy, Scope};
use netsplit_core::params::{Issue, Issues};
use netsplit_core::products;
use netsplit_core::scenario::Document;
use netsplit_core::summary::Holds;
use rayon::prelude::*;
use serde::Serialize;

use super::study::{conclude, note_assumptions, note_notices, note_runs, note_unused_seed, print};
use crate::arguments::Compare;
use crate::output;
use crate::progress::Progress;
use crate::source;
use crate::table::Table;
use crate::trials;

/// One compared metric in the JSON output.
#[derive(Serialize)]
struct Row<'a> {
    metric: &'a str,
    a: EstimateJson,
    b: EstimateJson,
    difference: EstimateJson,
    differs: bool,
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
        Self {
            mean: estimate.mean,
            margin: estimate.margin,
            interval: estimate.interval(domain),
        }
    }
}

/// Runs both designs and prints their differences.
///
/// # Errors
/// If either design is invalid.
pub(super) fn compare(compare: &Compare) -> Result<Holds, Issues> {
    let link = compare.selection.load()?;
    note_unused_seed(link.seed, compare.seeds);
    let mut other = match &compare.other {
        Some(other) => source::open(other)?.document,
        None if compare.with.is_empty() => {
            let says =
                "compare needs two designs; give a second scenario, or use --with NAME=VALUE";
            return Err(Issue::whole(says).into());
        }
        None => link.document.clone(),
    };
    products::apply_settings(&mut other, &compare.with)?;
    let designs = [Design::new(&link.document)?, Design::new(&other)?];
    let named = || ["A", "B"].map(str::to_owned).into_iter().zip(&designs);
    note_notices(named());
    // A lab describes no real system, so its prices need no notice.
    note_assumptions(named(), link.document.get("id").is_none());
    let progress = Progress::bar("comparing", designs.len() * compare.seeds as usize, "runs");
    let [a, b] = designs
        .each_ref()
        .map(|design| run_seeds(design, compare, &progress));
    drop(progress);
    if !a.iter().chain(&b).any(Answers::is_truncated) {
        note_runs(named());
    }
    let rows = seeds::compare(&a, &b);
    if compare.json {
        output::print_json(&rows.iter().map(row).collect::<Vec<_>>())?;
    } else {
        let why = explain_difference([&link.document, &other], [a.clone(), b.clone()])?;
        output::print(&output::sanitize(&format!(
            "{}\nWhy: {why}\n",
            text(&rows, &a, &b)
        )))?;
    }
    let runs = designs.iter().zip([&a, &b]);
    Ok(conclude(runs.flat_map(|(design, runs)| {
        runs.iter().map(move |run| (design, run))
    })))
}

/// Explains why the second design's means differ. The first design's key metrics weigh most.
fn explain_difference(
    documents: [&Document; 2],
    runs: [Vec<Answers>; 2],
) -> Result<String, Issues> {
    let tiles = &documents[0].scenario()?.story.tiles;
    let focus = &tiles[..tiles.len().min(2)];
    Ok(ChangeStudy::explain(documents, Scope::Means(runs), focus)?.says)
}

fn run_seeds(design: &Design, compare: &Compare, progress: &Progress) -> Vec<Answers> {
    let runs = (1..=compare.seeds).into_par_iter();
    let runs = runs.map(|seed| progress.step(|| design.run(seed)));
    trials::with_threads(compare.jobs, || runs.collect())
}

fn row(compared: &Compared) -> Row<'_> {
    Row {
        metric: &compared.id,
        a: EstimateJson::new(compared.a, compared.domain()),
        b: EstimateJson::new(compared.b, compared.domain()),
        difference: EstimateJson::new(compared.difference, compared.domain().difference()),
        differs: compared.difference.is_clear(),
    }
}

fn text(rows: &[Compared], a: &[Answers], b: &[Answers]) -> String {
    let mut table = Table::new(1..4);
    table.row(&["", "A", "B", "B - A", ""]);
    for row in rows {
        table.row(&[
            &row.id,
            &print(row.unit, row.domain(), row.a),
            &print(row.unit, row.domain(), row.b),
            &print(row.unit, row.domain().difference(), row.difference),
            row.word(),
        ]);
    }
    let runs = crate::report::counted(a.len(), "seed");
    format!(
        "Means over {runs}, with 95 % confidence intervals\n{}\nFailed runs, out of {runs}\n{}",
        table.text(),
        violations(a, b)
    )
}

/// Counts the failed and inconclusive runs of each SLO and verdict, for both designs.
fn violations(a: &[Answers], b: &[Answers]) -> String {
    let violated = |answers: &[Answers], name: &str| {
        let count = |outcome| seeds::count(answers, name, outcome);
        match [Holds::Yes, Holds::No, Holds::Undecided].map(count) {
            [0, 0, 0] => "not checked".to_owned(),
            [_, failed, 0] => failed.to_string(),
            [_, failed, undecided] => format!("{failed} ({undecided} inconclusive)"),
        }
    };
    let mut names = seeds::judged(a);
    let only_b = seeds::judged(b)
        .into_iter()
        .filter(|name| !names.contains(name));
    names.extend(only_b.collect::<Vec<_>>());
    let mut table = Table::new(1..3);
    table.row(&["", "A", "B"]);
    for name in names {
        table.row(&[name, &violated(a, name), &violated(b, name)]);
    }
    table.text()
}
