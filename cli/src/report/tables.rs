//! The tables that `--verbose` adds to the report of a run.

use netsplit_base::summary::{CheckOutcome, Evidence, Metric, RouteSummary, Summary, Verdict};
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::{NO_REQUEST, Outcome};
use netsplit_scenario::runner::Run;
use netsplit_session::session::checks::outcome_word;

use super::outcomes::format_legend;
use crate::output::sanitize_line;
use crate::table::Table;

/// The placeholder for a metric without a value.
const NO_VALUE: &str = "-";

/// Indentation of an explanation below its line.
const INDENT: &str = "      ";

/// Formats every verdict and metric of a run, and its nodes and routes.
pub(crate) fn format_tables(run: &Run) -> String {
    let summary = &run.summary;
    let mut verdicts: Vec<_> = summary.verdicts.iter().collect();
    verdicts.sort_by_key(|verdict| verdict.holds != CheckOutcome::No);
    let [from, to] = [summary.window.0, summary.window.1].map(|time| Unit::Seconds.print(time));
    let metrics_title = format!("Metrics, measured from {from} to {to}");
    let sections = [
        ("Verdicts", format_verdicts(summary, &verdicts)),
        (metrics_title.as_str(), format_metrics(&summary.metrics)),
        ("Incident", incident_cost_note(summary)),
        ("Nodes", format_nodes(summary)),
        ("Routes", format_routes(&summary.routes)),
    ];
    let non_empty_sections = sections.iter().filter(|(_, section)| !section.is_empty());
    let body: Vec<_> =
        non_empty_sections.map(|(name, section)| format!("\n{name}\n{section}")).collect();
    format!("{}\n{} events\n", body.concat(), Unit::Count.print(summary.events as f64))
}

pub(super) fn format_value(unit: Unit, value: Option<f64>) -> String {
    value.map_or_else(|| NO_VALUE.to_owned(), |value| unit.print(value))
}

fn format_metrics(metrics: &[Metric]) -> String {
    let mut table = Table::new(1..2);
    for metric in metrics {
        let bound = if metric.is_lower_bound { " (at least)" } else { "" };
        table.add_row(&[
            &metric.id,
            &format_value(metric.unit, metric.value),
            &format!("{}{bound}", metric.name),
        ]);
    }
    let with_definition =
        |(line, metric): (String, &Metric)| format!("{line}\n{INDENT}{}\n", metric.definition);
    table.lines().into_iter().zip(metrics).map(with_definition).collect()
}

fn format_nodes(summary: &Summary) -> String {
    let mut table = Table::new(1..6);
    table.add_row(&[
        "",
        "mean utilisation",
        "mean queue",
        "max queue",
        "throughput",
        "time in node",
    ]);
    for node in &summary.nodes {
        table.add_row(&[
            &node.node,
            &format_value(Unit::Share, node.utilisation),
            &format!("{:.2}", node.queue_mean),
            &node.queue_max.to_string(),
            &Unit::PerSecond.print(node.throughput),
            &format_value(Unit::Seconds, node.time_in_node),
        ]);
    }
    table.text()
}

fn format_routes(routes: &[RouteSummary]) -> String {
    if routes.is_empty() {
        return String::new();
    }
    // Only the outcomes that occurred get a column, so that the table fits a terminal.
    let has_occurred =
        |outcome: &Outcome| routes.iter().any(|route| route.outcomes[*outcome as usize] > 0);
    let outcomes: Vec<_> = Outcome::ALL.into_iter().filter(has_occurred).collect();
    let outcome_names = outcomes.iter().map(|outcome| outcome.word());
    let heading: Vec<_> = ["", "attempts"].into_iter().chain(outcome_names).collect();
    let mut table = Table::new(1..heading.len());
    table.add_row(&heading);
    for route in routes.iter().filter(|route| route.messages.is_none()) {
        let outcome_counts = outcomes.iter().map(|outcome| &route.outcomes[*outcome as usize]);
        let counts = std::iter::once(&route.attempts).chain(outcome_counts);
        let counts: Vec<_> = counts.map(|count| Unit::Count.print(*count as f64)).collect();
        let cells = std::iter::once(&route.route).chain(&counts);
        table.add_row(&cells.map(String::as_str).collect::<Vec<_>>());
    }
    table.text() + &format_peer_messages(routes) + &format_legend(&outcomes)
}

/// The table of messages between peers. Unlike calls, they have no attempts or outcomes.
fn format_peer_messages(routes: &[RouteSummary]) -> String {
    let mut table = Table::new(1..2);
    for route in routes {
        if let Some(messages) = route.messages {
            let count = Unit::Count.print(messages as f64);
            table.add_row(&[&route.route, &count, "peer messages"]);
        }
    }
    table.text()
}

fn format_verdicts(summary: &Summary, verdicts: &[&Verdict]) -> String {
    let mut table = Table::new(0..0);
    for verdict in verdicts {
        table.add_row(&[
            outcome_word(verdict.holds),
            &format!("{}: {}", verdict.name, verdict.says),
        ]);
    }
    let with_evidence = |(line, verdict): (String, &Verdict)| {
        let evidence = verdict.evidence.as_ref();
        let evidence_text = evidence.map(|evidence| evidence_line(summary, evidence));
        format!("{line}\n{}", evidence_text.unwrap_or_default())
    };
    let lines = table.lines().into_iter().zip(verdicts.iter().copied());
    lines.map(with_evidence).collect()
}

/// Formats a verdict's evidence as one line.
fn evidence_line(summary: &Summary, evidence: &Evidence) -> String {
    let processes = process_names(summary, evidence).into_iter().map(str::to_owned);
    let requests = evidence.requests.iter().filter(|number| **number != NO_REQUEST);
    let request_labels = requests.map(|number| format!("request #{number}"));
    let participants: Vec<_> = processes.chain(request_labels).collect();
    let culprits = match participants.len() {
        0 => String::new(),
        _ => format!(" ({})", participants.join(", ")),
    };
    let at = Unit::Seconds.print(evidence.at);
    let line = sanitize_line(&format!("at {at}{culprits}: {}", evidence.says));
    format!("{INDENT}{line}\n")
}

/// The names of the processes that the evidence involves.
pub(super) fn process_names<'a>(summary: &'a Summary, evidence: &Evidence) -> Vec<&'a str> {
    let processes = &summary.topology.processes;
    let indices = evidence.processes.iter();
    indices
        .filter_map(|index| processes.get(*index as usize))
        .map(|process| process.name.as_str())
        .collect()
}

/// Formats the note that gives the cost of the run's faults and the assumption behind it.
fn incident_cost_note(summary: &Summary) -> String {
    let note = summary.metric("incident_cost").and_then(|cost| cost.note.as_deref());
    note.map_or_default(|note| format!("  {note}\n"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use netsplit_base::topology::ProcessShape;

    #[test]
    fn evidence_names_the_time_and_the_processes() {
        let mut summary = Summary::default();
        summary.topology.processes.push(ProcessShape {
            name: "db/1".to_owned(),
            label: "db/1".to_owned(),
            node: 0,
            zone: String::new(),
        });
        summary.verdicts.push(Verdict {
            id: "linearizable".to_owned(),
            name: "Linearizable".to_owned(),
            holds: CheckOutcome::No,
            says: "It is not.".to_owned(),
            evidence: Some(Evidence {
                at: 2.5,
                requests: vec![3, NO_REQUEST, 4],
                processes: vec![0],
                says: "4 reads what 3 overwrote.".to_owned(),
            }),
        });
        let text = format_verdicts(&summary, &[&summary.verdicts[0]]);
        assert!(text.starts_with("  failed  Linearizable: It is not.\n"));
        assert!(text.contains("at 2.50 s (db/1, request #3, request #4): 4 reads"), "{text}");
    }
}
