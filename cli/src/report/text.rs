//! Formats the results of a run as text.

use std::fmt::Write as _;

use netsplit_core::internal::names_verdict;
use netsplit_core::summary::{
    Evidence, Holds, Metric, NodeSummary, RouteSummary, Summary, Verdict,
};
use netsplit_core::unit::Unit;
use netsplit_core::vocabulary::{NO_REQUEST, Outcome};

use super::Report;
use super::outcomes::format_legend;
use crate::output::{sanitize, sanitize_line};
use crate::table::Table;

/// Formats a run's report. With `verbose`, includes the definition of each metric.
pub(crate) fn text_report(report: &Report, verbose: bool) -> String {
    let (summary, explanation) = (&report.summary, &report.explanation);
    let (key_metrics, other_metrics) = split_metrics(&summary.metrics, &report.key_metric_ids);
    let is_failed = |verdict: &&Verdict| verdict.holds == Holds::No;
    let (failed_verdicts, other_verdicts): (Vec<_>, Vec<_>) =
        summary.verdicts.iter().partition(is_failed);
    let sections = [
        ("SLOs", format_slos(report)),
        (
            "Failed verdicts",
            format_verdicts(summary, &failed_verdicts) + &exit_code_hint(summary, &failed_verdicts),
        ),
        ("Main causes", explanation.causes.clone()),
        ("Key metrics", format_metrics(&key_metrics, &explanation.censored_ids, verbose)),
        ("Tail latency", explanation.tail.clone()),
        ("Requests by start time", explanation.periods.clone()),
        ("Incident", incident_cost_note(summary)),
        ("Notices", format_notices(report)),
        ("Behaviour", format_notes(&explanation.behaviour)),
        ("Verdicts", format_verdicts(summary, &other_verdicts)),
        ("Other metrics", format_metrics(&other_metrics, &explanation.censored_ids, verbose)),
        ("Nodes", format_nodes(summary)),
        ("Uneven replicas (whole run)", explanation.replicas.clone()),
        ("Routes", format_routes(&summary.routes)),
        ("Defaults in effect", explanation.defaults.clone()),
        ("Measurement", format_notes(&explanation.measurement)),
    ];
    let non_empty_sections = sections.iter().filter(|(_, section)| !section.is_empty());
    let body: Vec<_> =
        non_empty_sections.map(|(name, section)| format!("\n{name}\n{section}")).collect();
    sanitize(&format!(
        "{}\n{}\nDigest {}\n{} events, seed {}, engine {}\n",
        sanitize_line(&report.title),
        body.concat(),
        report.digest,
        Unit::Count.print(summary.events as f64),
        report.seed,
        summary.engine,
    ))
}

/// The placeholder for a metric without a value.
const NO_VALUE: &str = "-";

/// Indentation of an explanation below its line.
const INDENT: &str = "      ";

/// A verdict in one word.
fn outcome_word(holds: Holds) -> &'static str {
    match holds {
        Holds::Yes => "passed",
        Holds::No => "failed",
        Holds::Undecided => "inconclusive",
    }
}

fn format_value(unit: Unit, value: Option<f64>) -> String {
    value.map_or_else(|| NO_VALUE.to_owned(), |value| unit.print(value))
}

/// The key metrics to show if the scenario's `story.tiles` is empty.
const DEFAULT_KEY_METRICS: [&str; 4] = ["availability", "goodput", "p50", "p99"];

/// Splits the metrics into the key metrics, in the order of `tiles`, and the rest.
fn split_metrics<'a>(
    metrics: &'a [Metric],
    tiles: &[String],
) -> (Vec<&'a Metric>, Vec<&'a Metric>) {
    let mut ids: Vec<_> = tiles.iter().map(String::as_str).collect();
    if ids.is_empty() {
        ids.extend(DEFAULT_KEY_METRICS);
    }
    let rank = |metric: &&Metric| ids.iter().position(|id| *id == metric.id);
    let (mut key_metrics, other_metrics): (Vec<_>, Vec<_>) =
        metrics.iter().partition(|metric| rank(metric).is_some());
    key_metrics.sort_by_key(rank);
    (key_metrics, other_metrics)
}

fn format_metrics(metrics: &[&Metric], censored_ids: &[&str], verbose: bool) -> String {
    let mut table = Table::new(1..2);
    for metric in metrics {
        let bound = if censored_ids.contains(&metric.id.as_str()) { " (at least)" } else { "" };
        table.add_row(&[
            &metric.id,
            &format_value(metric.unit, metric.value),
            &format!("{}{bound}", metric.name),
        ]);
    }
    let with_definition = |(line, metric): (String, &Metric)| {
        if verbose { format!("{line}\n{INDENT}{}\n", metric.definition) } else { line + "\n" }
    };
    table.lines().into_iter().zip(metrics.iter().copied()).map(with_definition).collect()
}

fn format_nodes(summary: &Summary) -> String {
    let mut table = Table::new(1..6);
    table.add_row(&["", "utilisation", "mean queue", "max queue", "throughput", "time in node"]);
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
    let averages_replicas = |node: &NodeSummary| {
        let mut node_infos = summary.topology.nodes.iter();
        node.utilisation.is_some()
            && node_infos.any(|shape| shape.name == node.node && shape.processes().len() > 1)
    };
    let mut text = table.text();
    let cool_down = summary.duration - summary.window.1;
    if summary.nodes.iter().any(|node| node.time_in_node > Some(cool_down)) {
        text += "  A time in node above the cool-down is a rough estimate: an unfinished request counts with its age, and only if that exceeds the mean of the finished requests.\n";
    }
    if summary.nodes.iter().any(averages_replicas) {
        text += "  Utilisation is the mean over a node's replicas: one saturated replica beside two idle ones shows 33 %.\n";
    }
    text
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

fn format_slos(report: &Report) -> String {
    let summary = &report.summary;
    let mut table = Table::new(0..0);
    for objective in &summary.objectives {
        table.add_row(&[outcome_word(objective.holds), &objective.want, &objective.says]);
    }
    let mut text = String::new();
    for (line, objective) in table.lines().into_iter().zip(&summary.objectives) {
        let _ = writeln!(text, "{line}");
        for warning in report.caveats_of(Some(&objective.want)) {
            let _ = writeln!(text, "{INDENT}warning: {}", sanitize_line(&warning.to_string()));
        }
    }
    text
}

/// Says how to make a failed verdict fail the command.
fn exit_code_hint(summary: &Summary, failed_verdicts: &[&Verdict]) -> String {
    let is_slo = |id: &str| summary.objectives.iter().any(|slo| names_verdict(&slo.want, id));
    let non_slo_verdict = failed_verdicts.iter().find(|verdict| !is_slo(&verdict.id));
    non_slo_verdict.map_or_else(String::new, |Verdict { id, .. }| {
        format!("  A verdict decides the exit code only as an SLO: add `{id}` to `slos`.\n")
    })
}

fn format_notes(notes: &[String]) -> String {
    let mut text = String::new();
    for note in notes {
        let _ = writeln!(text, "  {}", sanitize_line(note));
    }
    text
}

/// Formats the note that gives the cost of the run's faults and the assumption behind it.
fn incident_cost_note(summary: &Summary) -> String {
    let note = summary.metric("incident_cost").and_then(|metric| metric.note.as_ref());
    note.map(|note| format!("  {note}\n")).unwrap_or_default()
}

fn format_notices(report: &Report) -> String {
    let notices = report.caveats_of(None);
    let lines: Vec<_> =
        notices.map(|notice| format!("  {}\n", sanitize_line(&notice.to_string()))).collect();
    lines.concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::Explanation;
    use netsplit_core::recording::Digest;
    use netsplit_core::topology::ProcessShape;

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
            holds: Holds::No,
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

    #[test]
    fn slos_and_key_metrics_come_first_and_no_metric_repeats() {
        let document = netsplit_core::presets::first().document();
        let report = Report {
            caveats: Vec::new(),
            explanation: Explanation::default(),
            title: String::new(),
            key_metric_ids: vec!["p99".to_owned(), "cost".to_owned()],
            seed: 1,
            summary: netsplit_core::experiment::run(&document, 1).unwrap().summary,
            digest: Digest::default(),
        };
        let text = text_report(&report, false);
        let expected_order =
            ["\nSLOs\n", "\nKey metrics\n  p99 ", "\n  cost ", "\nOther metrics\n"];
        assert!(expected_order.map(|part| text.find(part).unwrap()).is_sorted(), "{text}");
        for metric in &report.summary.metrics {
            assert_eq!(text.matches(&format!("\n  {}  ", metric.id)).count(), 1, "{text}");
        }
    }

    #[test]
    fn a_title_cannot_inject_terminal_escapes() {
        let report = Report {
            caveats: Vec::new(),
            explanation: Explanation::default(),
            title: "\x1b[2Jgone\nObjectives\n  holds \u{202e}".to_owned(),
            key_metric_ids: Vec::new(),
            seed: 1,
            summary: Summary::default(),
            digest: Digest::default(),
        };
        let text = text_report(&report, false);
        let title = "\u{fffd}[2Jgone\u{fffd}Objectives\u{fffd}  holds \u{fffd}\n";
        assert!(text.starts_with(title), "{text}");
    }
}
