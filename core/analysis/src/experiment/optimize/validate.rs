//! Validates the optimizer's input before the first run.

use netsplit_base::collections::SortedSet;
use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::Polarity;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::{Comparison, Plan, Slo};
use netsplit_scenario::evaluation;
use netsplit_scenario::runner::catalogue;
use netsplit_scenario::scenario::Document;

use super::{DEFAULT_COST_METRIC, Options, Space};
use crate::experiment::seeds::Design;
use crate::experiment::space::MAX_OPTIMIZED_DESIGNS;

/// The limit on the number of screening seeds and, separately, of confirmation seeds.
const MAX_SEEDS: u32 = 10_000;

pub(super) fn check_options(options: &Options) -> Result<(), Issue> {
    for seeds in [options.seeds, options.confirmation_seeds] {
        if !(1..=MAX_SEEDS).contains(&seeds) {
            let problem = format!("expected 1 to {MAX_SEEDS} seeds, found {seeds}");
            return Err(Issue::whole(problem));
        }
    }
    if !Options::PASS_RATES.contains(&options.pass_rate) {
        let percent = options.pass_rate * 100.0;
        let problem = format!("expected a pass rate from 1% to 100%, found {percent}%");
        return Err(Issue::whole(problem));
    }
    let catalogue = catalogue();
    for id in [&options.minimize].into_iter().chain(&options.latency) {
        if catalogue.unit_of(id).is_none() {
            return Err(Issue::whole(format!(
                "expected a metric such as cost, cost_per_million or p99, found \"{id}\""
            )));
        }
    }
    let id = &options.minimize;
    if higher_is_better(id) {
        return Err(Issue::whole(format!(
            "cannot minimize \"{id}\", because lower values of this metric are not better; set a bound on it in `slos` instead"
        )));
    }
    if let Some(id) = options.latency.as_ref().filter(|id| higher_is_better(id)) {
        return Err(Issue::whole(format!(
            "expected a latency metric for which lower values are better, such as p99, found \"{id}\""
        )));
    }
    Ok(())
}

fn higher_is_better(id: &str) -> bool {
    let base_id = id.split('.').next();
    evaluation::metrics()
        .any(|metric| Some(metric.id) == base_id && metric.better == Polarity::Higher)
}

/// Checks the space, and returns its first valid design.
pub(super) fn check_space(
    document: &Document,
    space: &Space,
    options: &Options,
) -> Result<Design, Issues> {
    space.check_size(MAX_OPTIMIZED_DESIGNS)?;
    space.check_distinct(document)?;
    let first_design = first_valid_design(document, space, |_| true)?;
    if first_design.1.plan().goals.is_empty() {
        let problem = r#"expected at least one SLO to meet, found none; add one, such as "objectives": [{ "want": "p99 <= 250ms" }]"#;
        let path = "objectives".to_owned();
        let problem = problem.to_owned();
        return Err(Issue::new(path, problem).into());
    }
    // The optimizer skips invalid combinations, but a value that is invalid in every combination is an input error.
    let mut valid_settings: SortedSet<_> = first_design.0.into_iter().collect();
    for axis in space.axes() {
        for value in &axis.values {
            let setting = (axis.name.clone(), value.clone());
            if !valid_settings.contains(&setting) {
                valid_settings.extend(
                    first_valid_design(document, space, |settings| settings.contains(&setting))?.0,
                );
            }
        }
    }
    check_fault_targets(document, space)?;
    if options.minimize == DEFAULT_COST_METRIC {
        check_prices(document, space)?;
    }
    Ok(first_design.1)
}

/// Refuses a design that lacks the target of a fault, because it would pass without facing that fault.
pub(crate) fn require_fault_targets(design: Design) -> Result<Design, Issues> {
    match &design.plan().missing_target {
        Some(notice) => {
            let path = notice.path.clone();
            let problem = notice.problem.clone();
            Err(Issue::new(path, problem).into())
        }
        None => Ok(design),
    }
}

/// Rejects a space in which every design lacks the target of some fault.
fn check_fault_targets(document: &Document, space: &Space) -> Result<(), Issues> {
    let designs = (0..space.size()).map(|design| Design::with(document, &space.settings(design)));
    let mut results = designs.flatten().map(require_fault_targets);
    match results.next() {
        Some(Err(issues)) if results.all(|other| other.is_err()) => Err(issues),
        Some(_) | None => Ok(()),
    }
}

/// Returns the first valid design whose settings satisfy `is_selected`. If there is none, returns the first selected design's errors.
fn first_valid_design(
    document: &Document,
    space: &Space,
    is_selected: impl Fn(&[(String, String)]) -> bool,
) -> Result<(Vec<(String, String)>, Design), Issues> {
    let mut first_error = None;
    let combinations = (0..space.size()).map(|design| space.settings(design));
    for settings in combinations.filter(|settings| is_selected(settings)) {
        match Design::with(document, &settings) {
            Ok(design) => return Ok((settings, design)),
            Err(issues) => first_error = first_error.or(Some(issues)),
        }
    }
    Err(first_error.unwrap_or_default())
}

/// Refuses a space in which every design is free.
fn check_prices(document: &Document, space: &Space) -> Result<(), Issue> {
    let designs = (0..space.size()).map(|design| Design::with(document, &space.settings(design)));
    let is_priced = |plan: &Plan| {
        plan.price > 0.0 || plan.deployments.iter().any(|deployment| deployment.price > 0.0)
    };
    if designs.flatten().any(|design| is_priced(design.plan())) {
        return Ok(());
    }
    Err(Issue::whole(
        "there is no cost to minimize, because every design is free; set a `price` on the nodes that you vary",
    ))
}

/// The first time metric with an upper limit among the SLOs, or else `p99`.
pub(super) fn default_latency(plan: &Plan) -> String {
    let catalogue = catalogue();
    let bounded_metrics = plan.goals.iter().filter_map(|(_, goal)| match goal {
        Slo::Metric { id, comparison, .. } if *comparison == Comparison::AtMost => Some(id),
        Slo::Metric { .. } | Slo::Verdict(_) => None,
    });
    let mut time_metrics =
        bounded_metrics.filter(|id| catalogue.unit_of(id) == Some(Unit::Seconds));
    time_metrics.next().map_or("p99", String::as_str).to_owned()
}
