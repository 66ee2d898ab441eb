//! `sweep`: one design with several values of a setting, on many seeds.

use netsplit_core::experiment::seeds::{Answers, Design, Estimate};
use netsplit_core::experiment::sweep::Limit;
use netsplit_core::formats::cell;
use netsplit_core::params::{Issue, Issues};
use netsplit_core::summary::{Holds, Metric};
use rayon::prelude::*;
use serde_json::{Map, Value};

use super::compare::{conclude, print};
use crate::arguments::{Output, Sweep, Values};
use crate::output;
use crate::progress::Progress;
use crate::table::Table;
use crate::trials;

/// Metrics that are shown if none are named.
const USUAL: [&str; 3] = ["availability", "goodput", "p99"];

/// A run of the sweep.
struct Run<'a> {
    value: &'a str,
    design: &'a Design,
    seed: u32,
    answers: Answers,
}

impl Run<'_> {
    fn is_inconclusive(&self) -> bool {
        self.design.is_inconclusive(&self.answers)
    }
}

/// Runs every value on every seed and prints what came of it.
///
/// # Errors
/// Everything that is wrong with the scenario at any of the values, and a metric that is not measured.
pub(super) fn sweep(sweep: &Sweep) -> Result<Holds, Issues> {
    let link = sweep.selection.load()?;
    let Values { name, values } = &sweep.over;
    let designs = values.iter().map(|value| {
        let setting = (name.clone(), value.clone());
        Ok((value.as_str(), Design::with(&link.document, &[setting])?))
    });
    let designs = designs.collect::<Result<Vec<_>, Issues>>()?;
    let tasks = designs
        .iter()
        .flat_map(|design| (1..=sweep.seeds).map(move |seed| (design, seed)));
    let own = tasks
        .enumerate()
        .filter(|(place, _)| sweep.shard.has(*place));
    let own: Vec<_> = own.map(|(_, task)| task).collect();
    let progress = Progress::bar("sweeping", own.len(), "runs");
    let runs = own.into_par_iter().map(|((value, design), seed)| Run {
        value,
        design,
        seed,
        answers: progress.step(|| design.run(seed)),
    });
    let runs: Vec<_> = trials::on(sweep.jobs, || runs.collect());
    drop(progress);
    let metrics = metrics(&sweep.metrics, &runs)?;
    output::print(&output::harmless(&match sweep.output {
        Output::Text => text(name, values, &metrics, &runs),
        Output::Csv => csv(name, &metrics, &runs),
        Output::Json => json(name, &metrics, &runs),
    }))?;
    Ok(conclude(runs.iter().map(|run| (run.design, &run.answers))))
}

/// The metrics that are shown, as the first run has them.
fn metrics(wanted: &[String], runs: &[Run<'_>]) -> Result<Vec<Metric>, Issues> {
    let known = runs.first().map_or(&[][..], |run| &run.answers.metrics);
    let find = |id: &str| known.iter().find(|metric| metric.id == id).cloned();
    if wanted.is_empty() {
        return Ok(USUAL.iter().filter_map(|id| find(id)).collect());
    }
    let found = wanted.iter().map(|id| {
        let ids: Vec<_> = known.iter().map(|metric| metric.id.as_str()).collect();
        find(id).ok_or_else(|| {
            let says = format!(
                "expected a metric of this scenario ({}), found \"{id}\"",
                ids.join(", ")
            );
            Issue {
                path: id.clone(),
                problem: says,
            }
            .into()
        })
    });
    found.collect()
}

fn text(name: &str, values: &[String], metrics: &[Metric], runs: &[Run<'_>]) -> String {
    let mut table = Table::new(1..metrics.len() + 2);
    let ids = metrics.iter().map(|metric| metric.id.as_str());
    let heading: Vec<_> = std::iter::once(name).chain(ids).chain(["failed"]).collect();
    table.row(&heading);
    for value in values {
        let own: Vec<_> = runs.iter().filter(|run| run.value == value).collect();
        let cells = metrics.iter().map(|metric| {
            let estimate = mean(metric, value, runs);
            estimate.map_or_else(|| "-".to_owned(), |estimate| print(metric.unit, estimate))
        });
        let broken = own.iter().filter(|run| violates(&run.answers)).count();
        let undecided = match own.iter().filter(|run| run.is_inconclusive()).count() {
            0 => String::new(),
            count => format!(" ({count} inconclusive)"),
        };
        let cells = cells.chain([format!("{broken} of {}{undecided}", own.len())]);
        let cells: Vec<_> = std::iter::once(value.clone()).chain(cells).collect();
        table.row(&cells.iter().map(String::as_str).collect::<Vec<_>>());
    }
    table.text() + &tips(values, metrics, runs)
}

/// The mean of a metric at a value.
fn mean(metric: &Metric, value: &str, runs: &[Run<'_>]) -> Option<Estimate> {
    let own = runs.iter().filter(|run| run.value == value);
    Estimate::of_metric(&metric.id, own.map(|run| &run.answers))
}

/// A line for each objective on one of the metrics: the values between which it tips.
fn tips(values: &[String], metrics: &[Metric], runs: &[Run<'_>]) -> String {
    let Some(first) = runs.first() else {
        return String::new();
    };
    let says = metrics.iter().flat_map(|metric| {
        let means: Vec<_> = values
            .iter()
            .map(|value| mean(metric, value, runs))
            .collect();
        let limits = Limit::on(&metric.id, &first.answers).into_iter();
        limits.map(move |limit| limit.says(values, &means) + "\n")
    });
    says.collect()
}

/// True if any objective or verdict does not hold.
fn violates(answers: &Answers) -> bool {
    answers.holds.iter().any(|(_, holds)| *holds == Holds::No)
}

/// A line for each run, so that the outputs of shards are simply joined.
fn json(name: &str, metrics: &[Metric], runs: &[Run<'_>]) -> String {
    let line = |run: &Run<'_>| {
        let mut line = Map::new();
        line.insert(name.to_owned(), run.value.into());
        line.insert("seed".to_owned(), run.seed.into());
        for metric in metrics {
            line.insert(metric.id.clone(), run.answers.value(&metric.id).into());
        }
        line.insert("violated".to_owned(), violates(&run.answers).into());
        line.insert("undecided".to_owned(), run.is_inconclusive().into());
        output::escaped(&Value::Object(line).to_string()) + "\n"
    };
    runs.iter().map(line).collect()
}

fn csv(name: &str, metrics: &[Metric], runs: &[Run<'_>]) -> String {
    let ids = metrics.iter().map(|metric| metric.id.as_str());
    let heading: Vec<_> = [name, "seed"]
        .into_iter()
        .chain(ids)
        .chain(["violated", "undecided"])
        .collect();
    let line = |run: &Run<'_>| {
        let found = metrics.iter().map(|metric| run.answers.value(&metric.id));
        let found = found.map(|value| value.map_or_else(String::new, |value| value.to_string()));
        let cells = [cell(run.value), run.seed.to_string()]
            .into_iter()
            .chain(found);
        let cells: Vec<_> = cells
            .chain([violates(&run.answers), run.is_inconclusive()].map(|flag| flag.to_string()))
            .collect();
        cells.join(",") + "\n"
    };
    heading
        .iter()
        .map(|one| cell(one))
        .collect::<Vec<_>>()
        .join(",")
        + "\n"
        + &runs.iter().map(line).collect::<String>()
}
