//! A one-page Markdown report of a run, for a CI job summary or a discussion.

use std::fmt::Write as _;

use netsplit_base::internal::{Caveat, CaveatCode};
use netsplit_base::summary::{Holds, Summary};

use super::account;

/// Characters that are markup inside a line of GitHub Flavored Markdown.
const MARKUP_CHARACTERS: [char; 12] = ['\\', '|', '*', '_', '`', '<', '[', ']', '#', '~', '&', '$'];

/// A Markdown report of a run's SLOs, metrics and notable events.
pub fn report(title: &str, seed: u32, summary: &Summary) -> String {
    write_report(title, seed, summary, &|slo| match slo {
        Some(_) => Vec::new(),
        None => summary
            .notices
            .iter()
            .map(|text| markdown_text(text))
            .collect(),
    })
}

/// Like [`report`], with each warning beside its SLO, and with the code of each caveat.
pub fn report_with_codes(title: &str, seed: u32, summary: &Summary, caveats: &[Caveat]) -> String {
    write_report(title, seed, summary, &|slo| {
        let applies =
            |caveat: &&Caveat| caveat.is_about(slo) && caveat.code != CaveatCode::Truncated;
        caveats.iter().filter(applies).map(format_caveat).collect()
    })
}

/// `caveats_of` returns the Markdown of an SLO's warnings, or of the run's notices for `None`.
fn write_report(
    title: &str,
    seed: u32,
    summary: &Summary,
    caveats_of: &dyn Fn(Option<&str>) -> Vec<String>,
) -> String {
    let mut text = format!("## {}\n\n", markdown_text(title));
    if let Some(reason) = &summary.truncated {
        let _ = writeln!(
            text,
            "{} ({})\n",
            markdown_text(reason),
            CaveatCode::Truncated
        );
    }
    text += "| Result | SLO | Details |\n|---|---|---|\n";
    for slo in &summary.objectives {
        let (mut status, mut details) = (status_label(slo.holds), markdown_text(&slo.says));
        for warning in caveats_of(Some(&slo.want)) {
            if slo.holds == Holds::Yes {
                status = "passed, with a **warning**";
            }
            let _ = write!(details, " **Warning:** {warning}");
        }
        let slo_text = markdown_text(&slo.want);
        let _ = writeln!(text, "| {status} | {slo_text} | {details} |");
    }
    for notice in caveats_of(None) {
        let _ = writeln!(text, "\n**Notice:** {notice}");
    }
    text += "\n| Metric | Value |\n|---|---|\n";
    for metric in &summary.metrics {
        let value = metric.value.map(|value| metric.unit.print(value));
        let value = value.unwrap_or_else(|| "no data".to_owned());
        let _ = writeln!(text, "| {} | {value} |", markdown_text(&metric.name));
    }
    if let Some(note) = summary
        .metric("incident_cost")
        .and_then(|metric| metric.note.as_ref())
    {
        let _ = writeln!(text, "\n{}", markdown_text(note));
    }
    for (index, (seconds, description)) in account(summary).into_iter().enumerate() {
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

fn status_label(holds: Holds) -> &'static str {
    match holds {
        Holds::Yes => "passed",
        Holds::No => "**failed**",
        Holds::Undecided => "inconclusive",
    }
}

/// Escapes text for use inside a Markdown heading, table cell or link label.
pub fn markdown_text(text: &str) -> String {
    let one_line = text
        .replace(['\n', '\r', '\t'], " ")
        .replace(char::is_control, "\u{fffd}");
    let escaped = one_line.chars().flat_map(|character| {
        let escape = MARKUP_CHARACTERS.contains(&character).then_some('\\');
        escape.into_iter().chain([character])
    });
    escaped.collect()
}
