//! `compare`: two designs on the same seeds.

use netsplit_core::experiment::seeds::{self, Answers, Compared, Design, Estimate};
use netsplit_core::params::{Issue, Issues};
use netsplit_core::scenario::{self, Document};
use netsplit_core::summary::Holds;
use netsplit_core::unit::Unit;
use rayon::prelude::*;
use serde::Serialize;

use crate::arguments::Compare;
use crate::output;
use crate::source;
use crate::table::Table;
use crate::trials;

/// A compared metric in print.
#[derive(Serialize)]
struct Row<'a> {
    metric: &'a str,
    a: Shown,
    b: Shown,
    difference: Shown,
    differs: bool,
}

/// An estimate in print.
#[derive(Serialize)]
struct Shown {
    mean: f64,
    margin: Option<f64>,
}

impl From<Estimate> for Shown {
    fn from(Estimate { mean, margin, .. }: Estimate) -> Self {
        Self { mean, margin }
    }
}

/// Runs both designs and prints what differs.
///
/// # Errors
/// Everything that is wrong with either of them.
pub(super) fn compare(compare: &Compare) -> Result<bool, Issues> {
    let link = compare.selection.load()?;
    let mut other = match &compare.other {
        Some(other) => source::open(other)?.document,
        None if compare.with.is_empty() => {
            let says = "there is nothing to compare with: allowed are another scenario, or changes, --with NAME=VALUE";
            return Err(Issue::whole(says).into());
        }
        None => link.document.clone(),
    };
    scenario::change(&mut other, &compare.with)?;
    let (a, b) = (answers(&link.document, compare)?, answers(&other, compare)?);
    let rows = seeds::compare(&a, &b);
    if compare.json {
        output::print_json(&rows.iter().map(row).collect::<Vec<_>>())?;
    } else {
        output::print(&output::harmless(&text(&rows, &a, &b)))?;
    }
    Ok(true)
}

fn answers(document: &Document, compare: &Compare) -> Result<Vec<Answers>, Issues> {
    let design = Design::new(document)?;
    let runs = (1..=compare.seeds).into_par_iter();
    let runs = runs.map(|seed| design.run(seed));
    Ok(trials::on(compare.jobs, || runs.collect()))
}

fn row(compared: &Compared) -> Row<'_> {
    Row {
        metric: &compared.id,
        a: compared.a.into(),
        b: compared.b.into(),
        difference: compared.difference.into(),
        differs: compared.difference.is_clear(),
    }
}

fn text(rows: &[Compared], a: &[Answers], b: &[Answers]) -> String {
    let mut table = Table::new(1..4);
    table.row(&["", "A", "B", "B - A", ""]);
    for row in rows {
        table.row(&[
            &row.id,
            &print(row.unit, row.a),
            &print(row.unit, row.b),
            &print(row.unit, row.difference),
            row.word(),
        ]);
    }
    let runs = a.len();
    format!(
        "Means of {runs} seeds, with the interval of 95 % confidence\n{}\nViolated on seeds, of {runs}\n{}",
        table.text(),
        violations(a, b)
    )
}

/// An estimate with its margin: `98.1 % +- 0.2 %`.
pub(super) fn print(unit: Unit, estimate: Estimate) -> String {
    let mean = unit.print(estimate.mean);
    match estimate.margin {
        Some(margin) => format!("{mean} +- {}", unit.print(margin)),
        None => mean,
    }
}

/// How often objectives and verdicts were violated that both designs have.
fn violations(a: &[Answers], b: &[Answers]) -> String {
    let violated =
        |answers: &[Answers], name: &str| seeds::count(answers, name, Holds::No).to_string();
    let mut table = Table::new(1..3);
    table.row(&["", "A", "B"]);
    for name in seeds::judged(a) {
        table.row(&[name, &violated(a, name), &violated(b, name)]);
    }
    table.text()
}
