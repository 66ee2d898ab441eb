//! A one-page Markdown report of a run, for a CI job summary or a discussion.

use std::fmt::Write as _;

use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::sentence::Sentence;

use super::notable_events;

/// Characters that are markup inside a line of GitHub Flavored Markdown.
const MARKUP_CHARACTERS: [char; 12] = ['\\', '|', '*', '_', '`', '<', '[', ']', '#', '~', '&', '$'];

/// The Impact of a run as a paragraph of its report; empty if there is none.
pub fn impact_paragraph(text: Option<&Sentence>) -> String {
    text.map_or_else(String::new, |text| {
        format!("\n**Impact:** {}\n", markdown_text(&text.to_string()))
    })
}

/// A Markdown report of a run's SLOs, caveats, metrics and notable events. `diagnosis` is Markdown that goes below the SLOs.
pub fn report(title: &str, seed: u32, summary: &Summary, diagnosis: &str) -> String {
    let mut text = format!("## {}\n\n", markdown_text(title));
    if let Some(reason) = &summary.truncated {
        let _ = writeln!(text, "{} ({})\n", markdown_text(reason), CaveatCode::Truncated);
    }
    text += "| Result | SLO | Details |\n|---|---|---|\n";
    for slo in &summary.objectives {
        let status = status_label(slo.holds);
        let code = summary.warning(&slo.want).map(|warning| format!(" ({})", warning.code));
        let details = markdown_text(&slo.says) + &code.unwrap_or_default();
        let slo_text = markdown_text(&slo.want);
        let _ = writeln!(text, "| {status} | {slo_text} | {details} |");
    }
    text += diagnosis;
    let notices = summary.run_notices().filter(|notice| notice.code != CaveatCode::Truncated);
    for notice in notices.map(format_caveat) {
        let _ = writeln!(text, "\n**Notice:** {notice}");
    }
    text += "\n| Metric | Value |\n|---|---|\n";
    for metric in &summary.metrics {
        let value = value_text(metric);
        let value = value.unwrap_or_else(|| "no data".to_owned());
        let _ = writeln!(text, "| {} | {value} |", markdown_text(&metric.name));
    }
    if let Some(note) = summary.metric("incident_cost").and_then(|cost| cost.note.as_deref()) {
        let _ = writeln!(text, "\n{}", markdown_text(note));
    }
    for (index, (seconds, description)) in notable_events(summary).into_iter().enumerate() {
        if index == 0 {
            text += "\nTimeline:\n\n";
        }
        let _ = writeln!(text, "- {seconds:.3} s: {}", markdown_text(&description));
    }
    let _ = writeln!(text, "\nSeed {seed}, engine {}.", summary.engine);
    text
}

fn format_caveat(caveat: &Caveat) -> String {
    format!("{} ({})", markdown_text(&caveat.text), caveat.code)
}

fn status_label(holds: CheckOutcome) -> &'static str {
    match holds {
        CheckOutcome::Yes => "passed",
        CheckOutcome::No => "**failed**",
        CheckOutcome::Undecided => "inconclusive",
    }
}

/// Escapes text for use inside a Markdown heading, table cell or link label.
pub fn markdown_text(text: &str) -> String {
    let one_line = text.replace(['\n', '\r', '\t'], " ").replace(char::is_control, "\u{fffd}");
    let escaped = one_line.chars().flat_map(|character| {
        let escape = MARKUP_CHARACTERS.contains(&character).then_some('\\');
        escape.into_iter().chain([character])
    });
    escaped.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_warning_is_beside_its_slo() {
        let mut objectives = ["p99 <= 1s", "p99 <= 10s"].map(|want| {
            netsplit_base::summary::ObjectiveResult::new(want, CheckOutcome::Yes, String::new())
        });
        let warning = objectives[1].doubt(CaveatCode::SmallSample.with("Few requests".to_owned()));
        let summary =
            Summary { objectives: objectives.into(), caveats: vec![warning], ..Summary::default() };
        let text = report("Shop", 1, &summary, "");
        let rows: Vec<_> = text.lines().filter(|line| line.contains("Few requests")).collect();
        assert!(
            matches!(rows[..], [row] if row.contains("(small-sample)") && row.contains("10")),
            "{text}"
        );
    }
}
