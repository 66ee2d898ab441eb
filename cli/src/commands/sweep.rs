//! `sweep`: runs a design with every combination of the given parameter values, on many seeds.

use std::collections::BTreeMap;

use netsplit_analysis::experiment::lower_bounds::is_mean_lower_bound;
use netsplit_analysis::experiment::seeds::{Design, Domain, Estimate, RunResults};
use netsplit_analysis::experiment::space::{Axis, Space, label};
use netsplit_analysis::experiment::sweep::Threshold;
use netsplit_base::caveat::Caveat;
use netsplit_base::csv::csv_cell as cell;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::{CheckOutcome, Metric};
use netsplit_scenario::assumptions::is_cost;
use netsplit_scenario::censoring::{bound_prefix, has_lower_bound};
use rayon::prelude::*;
use serde_json::{Map, Value, json};

use super::study::{
    format_estimate, print_assumptions, print_notices, print_seed_notices, report_outcome,
    run_seed, warn_unused_seed,
};
use crate::arguments::{OutputFormat, Sweep};
use crate::progress::Progress;
use crate::table::Table;
use crate::{output, trials};

/// The metrics to show if `--metric` is not given.
const DEFAULT_METRICS: [&str; 3] = ["availability", "goodput", "p99"];

/// The name and value of each varied parameter.
type Settings = [(String, String)];

/// The runs of each combination of values.
type RunsBySettings<'a> = BTreeMap<&'a Settings, Vec<&'a SweepRun<'a>>>;

/// A run of the sweep.
struct SweepRun<'a> {
    settings: &'a Settings,
    design: &'a Design,
    seed: u32,
    results: RunResults,
    /// The caveats of the run, if they were collected.
    caveats: Option<Vec<Caveat>>,
}

impl<'a> SweepRun<'a> {
    fn new(
        (settings, design): &'a (&Settings, Design),
        seed: u32,
        metrics: &[&str],
        wants_caveats: bool,
    ) -> Self {
        let (results, caveats) = if wants_caveats {
            run_seed(design, seed, Some(metrics))
        } else {
            (design.run_for(seed, metrics), None)
        };
        Self { settings, design, seed, results, caveats }
    }

    /// Those of `ids` whose values are lower bounds.
    fn lower_bounds<'b>(&self, ids: impl Iterator<Item = &'b String>) -> Vec<&'b str> {
        ids.map(String::as_str).filter(|id| has_lower_bound(&self.results.metrics, id)).collect()
    }

    fn is_inconclusive(&self) -> bool {
        self.design.is_inconclusive(&self.results)
    }
}

/// Runs every value on every seed and prints the results.
///
/// # Errors
/// If the scenario is invalid for any value, or a requested metric is not measured.
pub(super) fn sweep(sweep: &Sweep) -> Result<CheckOutcome, Issues> {
    let link = sweep.selection.load_to_vary(&sweep.over)?;
    let space = Space::new(sweep.over.clone())?;
    space.check_distinct(&link.document)?;
    let batch = sweep.batch.clone().unwrap_or(0..u32::MAX);
    let points = batch.start / sweep.seeds..batch.end.div_ceil(sweep.seeds).min(space.size());
    let first_run = points.start * sweep.seeds;
    let combinations: Vec<_> = points.map(|point| space.settings(point)).collect();
    let designs = combinations
        .iter()
        .map(|settings| Ok((settings.as_slice(), Design::with(&link.document, settings)?)));
    let designs = designs.collect::<Result<Vec<_>, Issues>>()?;
    if sweep.batch.is_none() {
        warn_unused_seed(link.seed, sweep.seeds);
        let named_designs = designs.iter().map(|(settings, design)| (label(settings), design));
        print_notices(named_designs.clone());
        print_assumptions(named_designs, sweep.metrics.iter().any(|id| is_cost(id)));
    }
    let tasks = designs.iter().flat_map(|design| (1..=sweep.seeds).map(move |seed| (design, seed)));
    let shard_tasks = tasks
        .zip(first_run..)
        .filter(|(_, index)| batch.contains(index) && sweep.shard.contains_run(*index as usize))
        .take(if sweep.describe { 1 } else { usize::MAX });
    let shard_tasks: Vec<_> = shard_tasks.map(|(task, _)| task).collect();
    let requested_metrics = metric_ids(&sweep.metrics);
    let progress = Progress::bar("sweeping", shard_tasks.len(), "runs");
    let extremes = [combinations.first(), combinations.last()];
    let is_extreme = |settings: &Settings| extremes.iter().flatten().any(|end| *end == settings);
    let runs = shard_tasks.into_par_iter().map(|(point, seed)| {
        let wants_caveats = is_extreme(point.0) && sweep.batch.is_none() && !sweep.describe;
        progress.run_step(|| SweepRun::new(point, seed, &requested_metrics, wants_caveats))
    });
    let runs: Vec<_> = trials::with_threads(sweep.jobs, || runs.collect());
    drop(progress);
    if sweep.batch.is_some() {
        output::print(&format_json_lines(&sweep.metrics, &runs))?;
    } else {
        let metrics =
            select_metrics(&sweep.metrics, &runs, designs.first().map(|(_, design)| design))?;
        let ids: Vec<_> = metrics.iter().map(|metric| metric.id.clone()).collect();
        if sweep.describe {
            let sweep_json = json!({ "axes": space.axes(), "seeds": sweep.seeds, "metrics": ids });
            return output::print_json(&sweep_json).map(|_| CheckOutcome::Yes);
        }
        let ends = designs.iter().filter(|(settings, _)| is_extreme(settings));
        print_seed_notices(ends.map(|point| named_caveats(point, &runs)));
        output::print(&output::sanitize(&match sweep.output {
            OutputFormat::Text => format_table(space.axes(), &combinations, &metrics, &runs),
            OutputFormat::Csv => format_csv(space.axes(), &metrics, &runs),
            OutputFormat::Json => format_json_lines(&ids, &runs),
        }))?;
    }
    Ok(report_outcome(runs.iter().map(|run| (run.design, &run.results))))
}

/// The label of a design and its caveats on seed 1, which is simulated if another shard has that run.
fn named_caveats(
    (settings, design): &(&Settings, Design),
    runs: &[SweepRun<'_>],
) -> (String, Vec<Caveat>) {
    let mut design_runs = runs.iter().filter(|run| run.settings == *settings);
    let caveats =
        design_runs.find_map(|run| run.caveats.clone()).or_else(|| run_seed(design, 1, None).1);
    (label(settings), caveats.unwrap_or_default())
}

/// The requested metrics, or else the defaults.
fn metric_ids(requested_ids: &[String]) -> Vec<&str> {
    match requested_ids {
        [] => DEFAULT_METRICS.into(),
        named => named.iter().map(String::as_str).collect(),
    }
}

/// Selects the metrics to show from the first run. If the shard has no runs, simulates `design` to list its metrics.
fn select_metrics(
    requested_ids: &[String],
    runs: &[SweepRun<'_>],
    design: Option<&Design>,
) -> Result<Vec<Metric>, Issues> {
    let all_metrics = || design.map_or_default(|design| design.run(1).metrics);
    let known_metrics = runs.first().map_or_else(all_metrics, |run| run.results.metrics.clone());
    let find_metric = |id: &str| known_metrics.iter().find(|metric| metric.id == id).cloned();
    if requested_ids.is_empty() {
        return Ok(DEFAULT_METRICS.iter().filter_map(|id| find_metric(id)).collect());
    }
    let selected = requested_ids.iter().map(|id| {
        find_metric(id).ok_or_else(|| {
            let ids: Vec<_> = all_metrics().into_iter().map(|metric| metric.id).collect();
            let message =
                format!("expected a metric of this scenario ({}), found \"{id}\"", ids.join(", "));
            Issue::new(id.clone(), message).into()
        })
    });
    selected.collect()
}

fn format_table(
    axes: &[Axis],
    combinations: &[Vec<(String, String)>],
    metrics: &[Metric],
    runs: &[SweepRun<'_>],
) -> String {
    let mut groups = RunsBySettings::new();
    for run in runs {
        groups.entry(run.settings).or_default().push(run);
    }
    let mut table = Table::new(axes.len()..axes.len() + metrics.len() + 1);
    let names = axes.iter().map(|axis| axis.name.as_str());
    let ids = metrics.iter().map(|metric| metric.id.as_str());
    table.add_row(&names.chain(ids).chain(["failed"]).collect::<Vec<_>>());
    for settings in combinations {
        let point_runs = groups.get(settings.as_slice());
        let point_runs = point_runs.map_or(&[][..], Vec::as_slice);
        let cells = metrics.iter().map(|metric| {
            let estimate = metric_mean(metric, settings, &groups);
            let domain = Domain::of(&metric.id, metric.unit);
            let results = point_runs.iter().map(|run| &run.results);
            let prefix = bound_prefix(is_mean_lower_bound(&metric.id, results));
            estimate.map_or_else(
                || "-".to_owned(),
                |mean| prefix.to_owned() + &format_estimate(metric.unit, domain, mean),
            )
        });
        let failed_count = point_runs.iter().filter(|run| has_failed_check(&run.results)).count();
        let undecided_note = match point_runs.iter().filter(|run| run.is_inconclusive()).count() {
            0 => String::new(),
            count => format!(" ({count} inconclusive)"),
        };
        let cells =
            cells.chain([format!("{failed_count} of {}{undecided_note}", point_runs.len())]);
        let values = settings.iter().map(|(_, value)| value.clone());
        let cells: Vec<_> = values.chain(cells).collect();
        table.add_row(&cells.iter().map(String::as_str).collect::<Vec<_>>());
    }
    let mut text = table.text();
    if let (Some(last_axis), Some(first_run)) = (axes.last(), runs.first()) {
        let limits = metrics.iter().flat_map(|metric| {
            let slo_limits = Threshold::on(&metric.id, &first_run.results).into_iter();
            slo_limits.map(move |limit| (metric, limit))
        });
        for (metric, limit) in limits {
            let series = combinations.chunks(last_axis.values.len());
            text.extend(series.map(|series| tipping_point_text(metric, &limit, series, &groups)));
        }
    }
    text
}

/// The mean of a metric for a combination of values.
fn metric_mean(
    metric: &Metric,
    settings: &Settings,
    groups: &RunsBySettings<'_>,
) -> Option<Estimate> {
    let point_runs = groups.get(settings)?.iter();
    Estimate::of_metric(&metric.id, point_runs.map(|run| &run.results))
}

/// States the values of the last parameter between which an SLO changes its result. Only the last parameter varies within `series`.
fn tipping_point_text(
    metric: &Metric,
    limit: &Threshold,
    series: &[Vec<(String, String)>],
    groups: &RunsBySettings<'_>,
) -> String {
    let conclusive_mean = |settings: &Settings| {
        let mut runs = groups.get(settings)?.iter();
        let is_inconclusive = runs.any(|run| limit.is_inconclusive(&run.results));
        metric_mean(metric, settings, groups)
            .filter(|estimate| !(is_inconclusive && limit.holds(estimate.mean)))
    };
    let means = series.iter().map(|settings| conclusive_mean(settings));
    let values = series.iter().filter_map(|settings| Some(settings.last()?.1.clone()));
    let sentence = limit.says(&values.collect::<Vec<_>>(), &means.collect::<Vec<_>>());
    let split_settings = series.first().and_then(|settings| settings.split_last());
    let fixed_settings = split_settings.map_or(&[][..], |(_, others)| others);
    if fixed_settings.is_empty() {
        sentence + "\n"
    } else {
        format!("{}: {sentence}\n", label(fixed_settings))
    }
}

/// True if any SLO or verdict failed.
fn has_failed_check(answers: &RunResults) -> bool {
    answers.holds.iter().any(|(_, holds)| *holds == CheckOutcome::No)
}

/// Formats one JSON line per run, so that the outputs of shards can be concatenated.
fn format_json_lines(metrics: &[String], runs: &[SweepRun<'_>]) -> String {
    let format_run = |run: &SweepRun<'_>| {
        let mut line = Map::new();
        for (name, value) in run.settings {
            line.insert(name.clone(), value.as_str().into());
        }
        line.insert("seed".to_owned(), run.seed.into());
        for id in metrics {
            line.insert(id.clone(), run.results.value(id).into());
        }
        line.insert("violated".to_owned(), has_failed_check(&run.results).into());
        line.insert("undecided".to_owned(), run.is_inconclusive().into());
        let lower_bounds = run.lower_bounds(metrics.iter());
        if !lower_bounds.is_empty() {
            line.insert("at_least".to_owned(), lower_bounds.into());
        }
        output::escape_json(&Value::Object(line).to_string()) + "\n"
    };
    runs.iter().map(format_run).collect()
}

fn format_csv(axes: &[Axis], metrics: &[Metric], runs: &[SweepRun<'_>]) -> String {
    let ids = metrics.iter().map(|metric| metric.id.as_str());
    let lower_bounds =
        |run: &SweepRun<'_>| run.lower_bounds(metrics.iter().map(|metric| &metric.id)).join(";");
    let has_bounds = runs.iter().any(|run| !lower_bounds(run).is_empty());
    let heading: Vec<_> = axes
        .iter()
        .map(|axis| axis.name.as_str())
        .chain(["seed"])
        .chain(ids)
        .chain(["violated", "undecided"])
        .chain(has_bounds.then_some("at_least"))
        .collect();
    let format_run = |run: &SweepRun<'_>| {
        let values = metrics.iter().map(|metric| run.results.value(&metric.id));
        let metric_cells =
            values.map(|value| value.map_or_else(String::new, |value| value.to_string()));
        let cells = run.settings.iter().map(|(_, value)| cell(value));
        let cells = cells.chain([run.seed.to_string()]).chain(metric_cells);
        let cells: Vec<_> = cells
            .chain(
                [has_failed_check(&run.results), run.is_inconclusive()]
                    .map(|flag| flag.to_string()),
            )
            .chain(has_bounds.then(|| cell(&lower_bounds(run))))
            .collect();
        cells.join(",") + "\n"
    };
    heading.iter().map(|title| cell(title)).collect::<Vec<_>>().join(",")
        + "\n"
        + &runs.iter().map(format_run).collect::<String>()
}
