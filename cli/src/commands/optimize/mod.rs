//! `optimize`: finds the cheapest design that meets the SLOs.

mod chart;
mod text;

use std::iter;

use netsplit_analysis::experiment::optimize::{DesignResult, Optimizer, Outcome, Phase};
use netsplit_analysis::experiment::seeds::Design;
use netsplit_analysis::experiment::space::Space;
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use netsplit_picture::chart::frontier;
use netsplit_picture::svg;
use netsplit_picture::theme::Theme;
use netsplit_scenario::editing;
use rayon::prelude::*;
use serde_json::{Map, Value, json};

use super::study::print_notices;
use crate::arguments::Optimize;
use crate::files;
use crate::output;
use crate::progress::Progress;
use crate::trials;

/// Width and height of the SVG chart, in pixels.
const SVG_SIZE: (f64, f64) = (720.0, 360.0);

/// Searches the design space and prints the result.
///
/// # Errors
/// If the scenario, the search space or an option is invalid.
pub(super) fn optimize(arguments: &Optimize) -> Result<CheckOutcome, Issues> {
    files::check_outputs(&arguments.selection.source, &[("--svg", arguments.svg.as_deref())])?;
    let link = arguments.selection.load_to_vary(&arguments.over)?;
    let space = Space::for_optimizer(arguments.over.clone())?;
    let optimizer = Optimizer::new(&link.document, space, arguments.options(link.seed))?;
    let progress = Progress::bar("optimizing", optimizer.expected_runs() as usize, "runs");
    let outcome = trials::with_threads(arguments.jobs, || search(optimizer, &progress));
    drop(progress);
    let best = outcome.winner.as_ref().or(outcome.closest.as_ref());
    if let Some(best) = best {
        let design = Design::with(&link.document, &best.settings)?;
        print_notices(iter::once((String::new(), &design)));
    }
    let command = best.and_then(|design| arguments.shell_command(&design.settings));
    if arguments.json {
        let best_link = best.map(|design| design_link(link, design)).transpose()?;
        output::print_json(&outcome_json(&outcome, command.as_deref(), best_link.as_deref()))?;
    } else {
        output::print(&text::format_report(&outcome, command.as_deref()))?;
    }
    if let Some(file) = &arguments.svg {
        let scene = frontier(&outcome, SVG_SIZE.0, SVG_SIZE.1);
        files::write(file, &svg::standalone(&scene, Theme::Light))?;
    }
    Ok(outcome.holds)
}

/// Runs each round in parallel until the search is over.
fn search(mut optimizer: Optimizer, progress: &Progress) -> Outcome {
    while !optimizer.is_over() {
        progress.set_length(optimizer.expected_runs() as usize);
        progress.set_position(optimizer.runs() as usize);
        progress.set_message(match optimizer.phase() {
            Phase::Screening => "screening",
            Phase::Confirmation => "confirming",
            _ => "optimizing",
        });
        let round = iter::from_fn(|| optimizer.next_trial()).par_bridge();
        let results = round.map(|(number, trial)| (number, progress.run_step(|| trial.evaluate())));
        let results: Vec<_> = results.collect();
        for (number, result) in results {
            optimizer.record(number, result);
        }
    }
    optimizer.outcome()
}

/// The relative link to a design.
fn design_link(mut link: Link, design: &DesignResult) -> Result<String, Issues> {
    editing::change(&mut link.document, &design.settings)?;
    Ok(link.address())
}

fn outcome_json(outcome: &Outcome, command: Option<&str>, link: Option<&str>) -> Value {
    let to_json = |designs: &[DesignResult]| designs.iter().map(design_json).collect::<Vec<_>>();
    json!({
        "holds": outcome.holds,
        "winner": outcome.winner.as_ref().map(design_json),
        "confirmation": outcome.confirmation,
        "closest": outcome.closest.as_ref().map(design_json),
        "command": command,
        "link": link,
        "equal_costs": outcome.has_equal_costs(),
        "assumptions": outcome.assumptions,
        "runs": outcome.runs,
        "cost_metric": outcome.cost_metric.0,
        "latency_metric": outcome.latency_metric.0,
        "inconclusive": to_json(&outcome.inconclusive),
        "frontier": to_json(&outcome.frontier),
        "designs": to_json(&outcome.designs),
    })
}

/// Converts a design to JSON, with its settings as an object keyed by name.
fn design_json(design: &DesignResult) -> Value {
    let settings = design.settings.iter().cloned();
    let settings: Map<_, _> = settings.map(|(name, value)| (name, value.into())).collect();
    let mut entry = json!(design);
    entry["settings"] = settings.into();
    entry
}
