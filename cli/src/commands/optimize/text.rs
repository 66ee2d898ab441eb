//! The result of `optimize` as text.

use netsplit_core::experiment::optimize::{DesignResult, Outcome, Status};
use netsplit_core::summary::Holds;
use netsplit_core::unit::Unit;

use super::chart;
use crate::output::{RAISE_LIMITS, one_line};
use crate::report::counted;
use crate::table::Table;

/// Maximum number of inconclusive designs that are listed.
const MAX_LISTED: usize = 5;

/// The whole report. `command` runs the winner or the closest design.
pub(super) fn report(outcome: &Outcome, command: Option<&str>) -> String {
    let mut lines = conclusion(outcome);
    lines.extend(command.map(|command| format!("  Run it: {command}")));
    if !outcome.assumptions.is_empty() {
        lines.extend([String::new(), "Assumptions".to_owned()]);
        lines.extend(outcome.assumptions.iter().map(|text| format!("  {text}")));
    }
    lines.extend(inconclusive(outcome));
    lines.extend(invalid(outcome));
    let lines: Vec<_> = lines.iter().map(|line| one_line(line)).collect();
    let runs = outcome.runs;
    format!(
        "{}\n\n{}\nEvaluated {} in {}; {} of those runs used fresh seeds. An exhaustive search would take {}.\n",
        lines.join("\n"),
        frontier(outcome),
        counted(outcome.designs.len(), "design"),
        counted(runs.total as usize, "run"),
        runs.confirmation,
        counted(runs.exhaustive as usize, "run"),
    )
}

/// The winner and its evidence, or the closest design.
fn conclusion(outcome: &Outcome) -> Vec<String> {
    let (Some(winner), Some(confirmation)) = (&outcome.winner, &outcome.confirmation) else {
        let headline = match outcome.holds {
            Holds::No => "No design meets the SLOs.",
            Holds::Yes | Holds::Undecided => "Inconclusive: no design is known to meet the SLOs.",
        };
        let closest = outcome.closest.iter().flat_map(|design| {
            [
                format!("Closest design: {}", design.label()),
                measurements(outcome, design),
                format!("  {}", rejection_text(design)),
            ]
        });
        return [headline.to_owned()].into_iter().chain(closest).collect();
    };
    let mut lines = vec![
        format!("Cheapest confirmed design: {}", winner.label()),
        measurements(outcome, winner),
        format!("  {}", confirmation.says()),
    ];
    if outcome.has_equal_costs() {
        let note = "  All designs cost the same, so the winner is the first passing design in the order of the --over values.";
        lines.push(note.to_owned());
    }
    if confirmation.attempts > 1 {
        let rejected = counted(confirmation.attempts as usize - 1, "earlier candidate");
        lines.push(format!(
            "  The confidence bound is adjusted for multiple testing, because {rejected} passed the search but failed the confirmation runs on fresh seeds."
        ));
    }
    if !confirmation.failed_verdicts.is_empty() {
        lines.push(format!(
            "  Warning: these verdicts failed in some runs of the winning design: {}. To require a verdict to pass, add it to `objectives`.",
            confirmation.failed_verdicts.join(", ")
        ));
    }
    lines
}

fn measurements(outcome: &Outcome, design: &DesignResult) -> String {
    let (cost, latency) = (&outcome.cost_metric, &outcome.latency_metric);
    format!(
        "  {} {}, {} {}",
        cost.0,
        number(cost.1, design.cost),
        latency.0,
        number(latency.1, design.latency)
    )
}

/// How many runs of a rejected design passed, and why one did not.
fn rejection_text(design: &DesignResult) -> String {
    let runs = counted(design.runs as usize, "run");
    let reason = design.reason.as_deref().unwrap_or_default();
    format!("{} of {runs} passed: {reason}.", design.passed)
}

fn number(unit: Unit, value: Option<f64>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| unit.print(value))
}

fn inconclusive(outcome: &Outcome) -> Vec<String> {
    if outcome.inconclusive.is_empty() {
        return Vec::new();
    }
    let count = counted(outcome.inconclusive.len(), "inconclusive design");
    let mut lines = vec![String::new(), format!("{count} might be the cheapest:")];
    let listed = outcome.inconclusive.iter().take(MAX_LISTED);
    lines.extend(listed.map(|design| format!("  {}: {}", design.label(), rejection_text(design))));
    lines.push(format!(
        "Use `netsplit run` to see why a design is inconclusive. If a run was truncated: {RAISE_LIMITS}"
    ));
    lines
}

fn invalid(outcome: &Outcome) -> Vec<String> {
    let designs = outcome.designs.iter();
    let invalid: Vec<_> = designs
        .filter(|design| design.status == Status::Invalid)
        .collect();
    let Some(first) = invalid.first() else {
        return Vec::new();
    };
    let count = counted(invalid.len(), "invalid combination");
    let mut lines = vec![
        String::new(),
        format!("Skipped {count}, such as {}:", first.label()),
    ];
    let problems = first.reason.iter().flat_map(|reason| reason.lines());
    lines.extend(problems.map(|problem| format!("  {problem}")));
    lines
}

/// The frontier and the winner, as a chart and a table.
fn frontier(outcome: &Outcome) -> String {
    let (cost, latency) = (&outcome.cost_metric, &outcome.latency_metric);
    let Some(first) = outcome.frontier.first() else {
        return format!(
            "The Pareto frontier is empty, because no run measured both {} and {}.\n",
            cost.0, latency.0
        );
    };
    let designs = outcome.frontier_with_winner();
    let axes = first.settings.len();
    let mut table = Table::new(0..axes + 3);
    let names = first.settings.iter().map(|(name, _)| name.as_str());
    let heading = names.chain([cost.0.as_str(), latency.0.as_str(), "passed", "status"]);
    table.row(&heading.collect::<Vec<_>>());
    for design in &designs {
        let measured = [
            number(cost.1, design.cost),
            number(latency.1, design.latency),
            format!("{} of {}", design.passed, design.runs),
        ];
        let values = design.settings.iter().map(|(_, value)| value);
        let cells = values.chain(&measured).map(String::as_str);
        table.row(&cells.chain([design.status.word()]).collect::<Vec<_>>());
    }
    format!(
        "Frontier of {} against {}\n{}{}",
        latency.0,
        cost.0,
        chart::plot(&designs, cost.1, latency.1),
        table.text()
    )
}
