//! The result of `optimize` as text.

use netsplit_analysis::experiment::optimize::{DesignResult, Outcome, Status};
use netsplit_base::summary::CheckOutcome;
use netsplit_base::unit::Unit;
use netsplit_scenario::censoring::bound_prefix;

use super::chart;
use crate::output::{RAISE_LIMITS_ADVICE, sanitize_line};
use crate::report::counted;
use crate::table::Table;

/// Maximum number of inconclusive designs that are listed.
const MAX_LISTED_DESIGNS: usize = 5;

/// Formats the report. `command` is the shell command that runs the winner, or else the design that came closest to passing.
pub(super) fn format_report(outcome: &Outcome, command: Option<&str>) -> String {
    let mut lines = conclusion_lines(outcome);
    lines.extend(command.map(|command| format!("  Run it: {command}")));
    if !outcome.assumptions.is_empty() {
        lines.extend([String::new(), "Assumptions".to_owned()]);
        lines.extend(outcome.assumptions.iter().map(|text| format!("  {text}")));
    }
    lines.extend(inconclusive_lines(outcome));
    lines.extend(invalid_lines(outcome));
    let lines: Vec<_> = lines.iter().map(|line| sanitize_line(line)).collect();
    let runs = outcome.runs;
    format!(
        "{}\n\n{}\nEvaluated {} in {}; {} of those runs used fresh seeds. An exhaustive search would take {}.\n",
        lines.join("\n"),
        format_frontier(outcome),
        counted(outcome.designs.len(), "design"),
        counted(runs.total as usize, "run"),
        runs.confirmation,
        counted(runs.exhaustive as usize, "run"),
    )
}

/// Describes the winner and its confirmation runs, or else the design that came closest to passing.
fn conclusion_lines(outcome: &Outcome) -> Vec<String> {
    let (Some(winner), Some(confirmation)) = (&outcome.winner, &outcome.confirmation) else {
        let headline = match outcome.holds {
            CheckOutcome::No => "No design meets the SLOs.",
            CheckOutcome::Yes | CheckOutcome::Undecided => {
                "Inconclusive: no design is known to meet the SLOs."
            }
        };
        let closest_design_lines = outcome.closest.iter().flat_map(|design| {
            [
                format!("Closest design: {}", design.label()),
                cost_and_latency_text(outcome, design),
                format!("  {}", rejection_text(design)),
            ]
        });
        return [headline.to_owned()].into_iter().chain(closest_design_lines).collect();
    };
    let mut lines = vec![
        format!("Cheapest confirmed design: {}", winner.label()),
        cost_and_latency_text(outcome, winner),
        format!("  {}", confirmation.says()),
    ];
    if outcome.has_equal_costs() {
        let note = "  All designs cost the same, so the winner is the first passing design in the order of the --over values.";
        lines.push(note.to_owned());
    }
    if confirmation.attempts > 1 {
        let rejected_count = counted(confirmation.attempts as usize - 1, "earlier candidate");
        lines.push(format!(
            "  The confidence bound is adjusted for multiple testing, because {rejected_count} passed the search but failed the confirmation runs on fresh seeds."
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

fn cost_and_latency_text(outcome: &Outcome, design: &DesignResult) -> String {
    let cost = &outcome.cost_metric;
    let latency = &outcome.latency_metric;
    format!(
        "  {} {}, {} {}",
        cost.0,
        format_value(cost.1, design.cost),
        latency.0,
        format_latency(latency.1, design)
    )
}

/// States how many runs of a rejected design passed, and the reason for rejecting it.
fn rejection_text(design: &DesignResult) -> String {
    let runs_text = counted(design.runs as usize, "run");
    let reason = design.reason.as_deref().unwrap_or_default();
    format!("{} of {runs_text} passed: {reason}.", design.passed)
}

fn format_latency(unit: Unit, design: &DesignResult) -> String {
    bound_prefix(design.is_latency_lower_bound).to_owned() + &format_value(unit, design.latency)
}

fn format_value(unit: Unit, value: Option<f64>) -> String {
    value.map_or_else(|| "-".to_owned(), |value| unit.print(value))
}

fn inconclusive_lines(outcome: &Outcome) -> Vec<String> {
    if outcome.inconclusive.is_empty() {
        return Vec::new();
    }
    let count_text = counted(outcome.inconclusive.len(), "inconclusive design");
    let mut lines = vec![String::new(), format!("{count_text} might be the cheapest:")];
    let designs = outcome.inconclusive.iter().take(MAX_LISTED_DESIGNS);
    lines.extend(designs.map(|design| format!("  {}: {}", design.label(), rejection_text(design))));
    lines.push(format!(
        "Use `netsplit run` to see why a design is inconclusive. If a run was truncated: {RAISE_LIMITS_ADVICE}"
    ));
    lines
}

fn invalid_lines(outcome: &Outcome) -> Vec<String> {
    let designs = outcome.designs.iter();
    let invalid: Vec<_> = designs.filter(|design| design.status == Status::Invalid).collect();
    let Some(example) = invalid.first() else {
        return Vec::new();
    };
    let count_text = counted(invalid.len(), "invalid combination");
    let mut lines =
        vec![String::new(), format!("Skipped {count_text}, such as {}:", example.label())];
    let problems = example.reason.iter().flat_map(|reason| reason.lines());
    lines.extend(problems.map(|problem| format!("  {problem}")));
    lines
}

/// The frontier and the winner, as a chart and a table.
fn format_frontier(outcome: &Outcome) -> String {
    let cost = &outcome.cost_metric;
    let latency = &outcome.latency_metric;
    let Some(first_design) = outcome.frontier.first() else {
        return format!(
            "The Pareto frontier is empty, because no run measured both {} and {}.\n",
            cost.0, latency.0
        );
    };
    let designs = outcome.frontier_with_winner();
    let axis_count = first_design.settings.len();
    let mut table = Table::new(0..axis_count + 3);
    let names = first_design.settings.iter().map(|(name, _)| name.as_str());
    let heading = names.chain([cost.0.as_str(), latency.0.as_str(), "passed", "status"]);
    table.add_row(&heading.collect::<Vec<_>>());
    for design in &designs {
        let result_cells = [
            format_value(cost.1, design.cost),
            format_latency(latency.1, design),
            format!("{} of {}", design.passed, design.runs),
        ];
        let values = design.settings.iter().map(|(_, value)| value);
        let cells = values.chain(&result_cells).map(String::as_str);
        table.add_row(&cells.chain([design.status.word()]).collect::<Vec<_>>());
    }
    format!(
        "Frontier of {} against {}\n{}{}",
        latency.0,
        cost.0,
        chart::plot(&designs, cost.1, latency.1),
        table.text()
    )
}
