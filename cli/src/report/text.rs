//! The short report of a run: its key metrics, each SLO with its answer, and the result.

use netsplit_analysis::diagnosis::answer::Answer;
use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::counted;
use netsplit_base::result_names::names_verdict;
use netsplit_base::summary::{CheckOutcome, ObjectiveResult, Summary, Verdict};
use netsplit_scenario::censoring::value_text;
use netsplit_session::session::checks::outcome_word;

use super::Report;
use super::tables::format_value;
use crate::terminal::{Terminal, Tone};

/// The key metrics to show if the scenario's `story.tiles` is empty.
const DEFAULT_KEY_METRICS: [&str; 4] = ["availability", "goodput", "p50", "p99"];

/// The most lines of a report without `--verbose`, before wrapping.
const MAX_LINES: usize = 30;

/// The notices that even the shortest report prints.
const MIN_NOTICES: usize = 3;

/// A report's level of detail.
#[derive(Clone, Copy)]
struct Layout {
    is_dense: bool,
    /// True if the passed SLOs share one line.
    folds_passes: bool,
    max_notices: usize,
    /// The most SLOs that get their result and answer. The others are only named.
    max_slos: usize,
}

impl Layout {
    const FULL: Self = Self {
        is_dense: false,
        folds_passes: false,
        max_notices: usize::MAX,
        max_slos: usize::MAX,
    };

    /// Ever shorter layouts.
    fn shorter() -> impl Iterator<Item = Self> {
        let dense = Self { is_dense: true, ..Self::FULL };
        let fewer_notices = move |max_notices| Self { folds_passes: true, max_notices, ..dense };
        let fewer_slos = move |max_slos| Self { max_slos, ..fewer_notices(MIN_NOTICES) };
        [dense]
            .into_iter()
            .chain((MIN_NOTICES..MAX_LINES).rev().map(fewer_notices))
            .chain((1..MAX_LINES).rev().map(fewer_slos))
    }
}

/// Formats a run's report. `tables` is the text that `--verbose` adds before the result.
pub(crate) fn text_report(report: &Report, tables: Option<&str>) -> String {
    let mut out = lay_out(report, tables, Layout::FULL);
    for layout in Layout::shorter() {
        if tables.is_some() || out.line_count() <= MAX_LINES {
            break;
        }
        out = lay_out(report, None, layout);
    }
    out.finish()
}

fn lay_out(report: &Report, tables: Option<&str>, layout: Layout) -> Terminal {
    let summary = &report.summary;
    let mut out = Terminal::for_stdout().dense(layout.is_dense);
    if !report.title.is_empty() {
        out.paragraph("", Tone::Strong, &report.title, "");
        out.blank_line();
    }
    out.items("  ", &key_metrics(report));
    out.blank_line();
    if let Some(impact) = &report.impact {
        out.paragraph("  ", Tone::Strong, "Impact: ", &impact.text.unbreakable());
        out.blank_line();
    }
    write_all_slos(&mut out, report, layout);
    for verdict in other_verdicts(summary).filter(|verdict| verdict.holds == CheckOutcome::No) {
        let text = format!("{} (not an SLO)  {}", verdict.id, verdict.says);
        out.paragraph("  ", Tone::Bad, "failed  ", &text);
    }
    for answer in report.shown_answers(tables.is_some()).filter(|answer| answer.slo.is_none()) {
        write_answer(&mut out, answer);
    }
    let omitted_count = write_notices(&mut out, report, tables.is_some(), layout.max_notices);
    out.verbatim(tables.unwrap_or_default());
    out.blank_line();
    let hint = match (tables, omitted_count) {
        (Some(_), _) => String::new(),
        (None, 0) => " --verbose prints every metric and check.".to_owned(),
        (None, count) => {
            format!(
                " --verbose prints every metric and check, and {}.",
                counted(count, "more notice")
            )
        }
    };
    let Report { digest, seed, .. } = report;
    let provenance = format!("Digest {digest}, seed {seed}, engine {}.{hint}", summary.engine);
    out.paragraph("", Tone::Plain, "", &provenance);
    out.paragraph("", Tone::of(summary.outcome()), &slo_result(summary), &verdict_result(summary));
    out
}

/// Formats only the failed SLOs and their answers; empty if none failed.
pub(crate) fn failed_slos_text(report: &Report) -> String {
    let slos = report.summary.objectives.iter();
    let mut out = Terminal::for_stdout();
    write_slos(
        &mut out,
        report,
        &slos.filter(|slo| slo.holds == CheckOutcome::No).collect::<Vec<_>>(),
    );
    out.blank_line();
    out.finish()
}

fn key_metrics(report: &Report) -> Vec<String> {
    let mut ids: Vec<_> = report.key_metric_ids.iter().map(String::as_str).collect();
    if ids.is_empty() {
        ids.extend(DEFAULT_KEY_METRICS);
    }
    let format_metric = |id: &str| {
        let metric = report.summary.metric(id)?;
        let value = value_text(metric).unwrap_or_else(|| format_value(metric.unit, None));
        Some(format!("{id} {value}"))
    };
    ids.into_iter().filter_map(format_metric).collect()
}

/// Writes the SLOs for which the layout has room, and names the others. Failures get room first.
fn write_all_slos(out: &mut Terminal, report: &Report, layout: Layout) {
    let slos = &report.summary.objectives;
    let unmet = [CheckOutcome::No, CheckOutcome::Undecided]
        .into_iter()
        .flat_map(|holds| slos.iter().filter(move |slo| slo.holds == holds));
    let with_room: Vec<_> = unmet.take(layout.max_slos).map(|slo| &slo.want).collect();
    let (detailed, named): (Vec<_>, Vec<_>) = slos.iter().partition(|slo| match slo.holds {
        CheckOutcome::Yes => !layout.folds_passes,
        CheckOutcome::No | CheckOutcome::Undecided => with_room.contains(&&slo.want),
    });
    write_slos(out, report, &detailed);
    for holds in [CheckOutcome::No, CheckOutcome::Undecided, CheckOutcome::Yes] {
        let names: Vec<_> =
            named.iter().filter(|slo| slo.holds == holds).map(|slo| slo.want.as_str()).collect();
        if !names.is_empty() {
            out.paragraph(
                "  ",
                Tone::of(holds),
                &format!("{}  ", outcome_word(holds)),
                &names.join(", "),
            );
        }
    }
}

/// Writes the SLOs without an answer, and then each answer below all the SLOs that it covers.
fn write_slos(out: &mut Terminal, report: &Report, slos: &[&ObjectiveResult]) {
    let mut groups: Vec<(Option<&Answer>, Vec<&ObjectiveResult>)> = vec![(None, Vec::new())];
    for slo in slos {
        let answer = report.answer_to(&slo.want);
        let is_shared = |other: Option<&Answer>| match other.zip(answer) {
            Some((other, answer)) => other.covers(answer),
            None => other.is_none() && answer.is_none(),
        };
        match groups.iter_mut().find(|(other, _)| is_shared(*other)) {
            Some((_, members)) => members.push(slo),
            None => groups.push((answer, vec![slo])),
        }
    }
    let mut printed_warnings = Vec::new();
    let mut printed_changes = Vec::new();
    for (answer, members) in groups {
        for slo in &members {
            write_slo(out, &report.summary, slo, &mut printed_warnings);
        }
        if let Some(mut answer) = answer.cloned() {
            if members.len() > 1 {
                answer.remedy.share();
            }
            if let Some(set) = answer.remedy.change().map(|change| change.set.clone()) {
                if printed_changes.last() == Some(&set) {
                    answer.remedy.shorten();
                }
                printed_changes.push(set);
            }
            write_answer(out, &answer);
        }
    }
}

/// A warning that is among `printed` is not repeated.
fn write_slo<'a>(
    out: &mut Terminal,
    summary: &'a Summary,
    slo: &ObjectiveResult,
    printed: &mut Vec<&'a str>,
) {
    let is_passed_verdict = slo.holds == CheckOutcome::Yes
        && summary.verdicts.iter().any(|verdict| names_verdict(&slo.want, &verdict.id));
    let text = match summary.warning(&slo.want) {
        _ if is_passed_verdict => slo.want.clone(),
        Some(warning) if printed.contains(&warning.text.as_str()) => {
            format!("{}  As above. [{}]", slo.want, warning.code)
        }
        Some(warning) => {
            printed.push(&warning.text);
            format!("{}  {} [{}]", slo.want, slo.says, warning.code)
        }
        None => format!("{}  {}", slo.want, slo.says),
    };
    out.paragraph("  ", Tone::of(slo.holds), &format!("{}  ", outcome_word(slo.holds)), &text);
}

pub(crate) fn write_answer(out: &mut Terminal, answer: &Answer) {
    const INDENT: &str = "    ";
    let parts = answer.parts();
    if parts.is_empty() && !answer.stopped_early {
        return;
    }
    out.blank_line();
    let subject = answer.cause.as_ref().filter(|_| answer.slo.is_none());
    for (label, text) in parts {
        let label = match subject {
            Some(cause) => format!("{label} ({}): ", cause.subject),
            None => format!("{:9}", format!("{label}:")),
        };
        out.paragraph(INDENT, Tone::Strong, &label, &text.unbreakable());
    }
    if let Some(fix) = answer.remedy.change().filter(|fix| !fix.set.is_empty()) {
        out.unwrapped_line(&format!("{INDENT}{:9}{}", "", super::set_flags(&fix.set)));
    }
    if answer.stopped_early {
        out.paragraph(INDENT, Tone::Plain, "", super::STOPPED_EARLY);
    }
    out.blank_line();
}

/// Writes up to `max` of the notices that bear on the SLOs, or of all. Returns the number of the others.
fn write_notices(out: &mut Terminal, report: &Report, is_verbose: bool, max: usize) -> usize {
    let notices = report.summary.run_notices();
    let (printed, omitted): (Vec<_>, Vec<_>) =
        notices.partition(|notice| is_verbose || bears_on_result(notice, report));
    out.blank_line();
    for notice in printed.iter().take(max) {
        out.paragraph("  ", Tone::Warning, "notice: ", &notice.to_string());
    }
    omitted.len() + printed.len().saturating_sub(max)
}

/// True if a notice may change how the SLOs, or the metrics of a run without SLOs, should be read.
fn bears_on_result(notice: &Caveat, report: &Report) -> bool {
    let slos = &report.summary.objectives;
    let needs_explanation =
        slos.is_empty() || slos.iter().any(|slo| slo.holds != CheckOutcome::Yes);
    match notice.code {
        CaveatCode::Setting | CaveatCode::Truncated | CaveatCode::Sampled => true,
        CaveatCode::ModelLimit | CaveatCode::PageLimit => false,
        _ => needs_explanation,
    }
}

/// The verdicts that are no SLO.
fn other_verdicts(summary: &Summary) -> impl Iterator<Item = &Verdict> {
    let is_slo = |id: &str| summary.objectives.iter().any(|slo| names_verdict(&slo.want, id));
    summary.verdicts.iter().filter(move |verdict| !is_slo(&verdict.id))
}

fn slo_result(summary: &Summary) -> String {
    let slos = &summary.objectives;
    let count = |holds| slos.iter().filter(|slo| slo.holds == holds).count();
    let total = counted(slos.len(), "SLO");
    match (count(CheckOutcome::No), count(CheckOutcome::Undecided)) {
        (0, _) if summary.truncated.is_some() => {
            "The run is inconclusive: it was truncated.".to_owned()
        }
        _ if slos.is_empty() => "The scenario has no SLO to pass or fail.".to_owned(),
        (0, 0) => format!("{} of {total} passed.", slos.len()),
        (0, 1) => format!("1 of {total} is inconclusive."),
        (0, undecided) => format!("{undecided} of {total} are inconclusive."),
        (failed, _) => format!("{failed} of {total} failed."),
    }
}

fn verdict_result(summary: &Summary) -> String {
    let counts = [CheckOutcome::Yes, CheckOutcome::No, CheckOutcome::Undecided]
        .into_iter()
        .filter_map(|holds| {
            let count = other_verdicts(summary).filter(|verdict| verdict.holds == holds).count();
            (count > 0).then(|| format!("{count} {}", outcome_word(holds)))
        });
    let counts: Vec<_> = counts.collect();
    if counts.is_empty() { String::new() } else { format!(" Other checks: {}.", counts.join(", ")) }
}
