//! `report`: stress tests a scenario, and prints the findings with their fixes.

use std::fmt::Write as _;
use std::sync::OnceLock;

use netsplit_analysis::guidance::{
    self, Assessment, Finding, Job, Simulator, StressReport, Weakness, finding_cause,
    without_incidents,
};
use netsplit_base::caveat::{Caveat, CaveatCode};
use netsplit_base::params::{Issue, Issues};
use netsplit_base::summary::CheckOutcome;
use netsplit_formats::run_export::markdown_text;
use netsplit_labs::link::Link;
use netsplit_scenario::runner;
use netsplit_scenario::runner::caveats::plan_caveats;
use serde_json::{Value, json};

use super::study::{assumption_caveats, run_jobs};
use crate::arguments::Report;
use crate::output;
use crate::progress::Progress;

/// The longest link that the text output prints.
const MAX_LINK_LENGTH: usize = 2000;

/// A bottleneck fails `--fail-on-harm` only if it appears at or below this multiple of the load, because every design has a bottleneck at some load.
const REQUIRED_HEADROOM: f64 = 2.0;

/// A finding in the report, with its fix and link.
struct FindingEntry<'a> {
    finding: &'a Finding,
    /// `None` if the scenario is too large for a link.
    link: Option<String>,
    is_searched: bool,
    cause: Option<String>,
    fix: Option<(Assessment, bool)>,
}

/// Prints the report. Findings are expected, so they fail the command only with `--fail-on-harm`.
///
/// # Errors
/// If the scenario is invalid.
pub(super) fn print_stress_report(options: &Report) -> Result<CheckOutcome, Issues> {
    let link = options.selection.load()?;
    if link.seed != netsplit_labs::link::DEFAULT_SEED {
        let problem = format!(
            "`netsplit report` always uses seed 1; remove seed {} from the command or link",
            link.seed
        );
        return Err(Issue::whole(problem).into());
    }
    let progress = Progress::counter("stress testing", "runs");
    let baseline_caveats = OnceLock::new();
    let run = |jobs: &[Job]| run_jobs(jobs, &progress, &baseline_caveats);
    let simulator = Simulator::for_stress_test(&run);
    let announce =
        |finding: &Finding| progress.print_above_bar(&format!("Harm: {}", finding.title));
    let report = guidance::stress_test(&link.document, &simulator, &announce)?;
    let mut caveats = assumption_caveats(&report.assumptions);
    let baseline = runner::plan(&without_incidents(&link.document)?.0)?;
    caveats.extend(plan_caveats(&baseline));
    caveats.extend(baseline_caveats.get().cloned().unwrap_or_default());
    let entries = report.findings.iter().enumerate().map(|(rank, finding)| {
        let is_searched = options.fixes.map_or(report.is_top(rank), |fixes| rank < fixes);
        let address = Link::to(finding.document.clone()).address();
        FindingEntry {
            finding,
            link: Link::follow(&address).is_ok().then(|| format!("{}{address}", options.base)),
            is_searched,
            cause: is_searched.then(|| finding_cause(finding)).flatten(),
            fix: is_searched.then(|| finding.fix(&simulator)).flatten(),
        }
    });
    if options.json {
        let mut value = json!(report);
        value["findings"] = entries.map(|entry| entry.json()).collect();
        value["caveats"] = json!(caveats);
        progress.clear();
        output::print_json(&value)?;
    } else {
        print_text(&report, &caveats, entries, options, &progress)?;
    }
    Ok(options.fail_on_harm.as_ref().map_or(CheckOutcome::Yes, |kinds| check_harm(&report, kinds)))
}

/// Decides whether the report passes `--fail-on-harm` for the given kinds of weakness.
fn check_harm(report: &StressReport, kinds: &[Weakness]) -> CheckOutcome {
    let is_selected =
        |kind| kinds.contains(&kind) || kinds.is_empty() && kind != Weakness::HardDependency;
    let is_failure = |finding: &Finding| {
        is_selected(finding.weakness) && finding.load.is_none_or(|load| load <= REQUIRED_HEADROOM)
    };
    if report.findings.iter().any(is_failure) {
        CheckOutcome::No
    } else if report.not_tested.iter().any(|untested| is_selected(untested.weakness)) {
        CheckOutcome::Undecided
    } else {
        CheckOutcome::Yes
    }
}

/// Prints each entry as soon as the search for its fix has ended.
fn print_text<'a>(
    report: &StressReport,
    caveats: &[Caveat],
    entries: impl Iterator<Item = FindingEntry<'a>>,
    options: &Report,
    progress: &Progress,
) -> Result<(), Issues> {
    let print = |text: String| progress.suspend(|| output::print(&output::sanitize(&text)));
    let print_section = |title: &str, lines: &[String], link| {
        print(format_section(title, lines, link, options.markdown))
    };
    print(format!("{}.\n", report.headline()))?;
    for (title, is_assumption) in [("Assumptions", true), ("Notices", false)] {
        let section_caveats = caveats
            .iter()
            .filter(|caveat| (caveat.code == CaveatCode::Assumption) == is_assumption);
        print_section(title, &section_caveats.map(ToString::to_string).collect::<Vec<_>>(), None)?;
    }
    let mut notes = report.notes.clone();
    let mut omitted_link_note = None;
    for (rank, entry) in (1..).zip(entries) {
        let title = format!("{rank}. {}: {}", entry.finding.weakness.label(), entry.finding.title);
        let link = match &entry.link {
            Some(link) if options.markdown => Ok(format!("[Open this run](<{link}>)")),
            Some(link) if link.len() <= MAX_LINK_LENGTH => Ok(format!("Run: {link}")),
            Some(_) => Err("The URLs of the runs are too long to print; use --markdown or --json."),
            None => Err(
                "The scenario is too large for a shareable URL; use --json to get the scenario of each run.",
            ),
        };
        omitted_link_note = omitted_link_note.or(link.as_ref().err().copied());
        print_section(&title, &entry.lines(), link.ok())?;
    }
    notes.extend(omitted_link_note.map(str::to_owned));
    let finding_count = report.findings.len();
    if options.fixes.is_none() && !(0..finding_count).all(|rank| report.is_top(rank)) {
        notes.push(format!("Use --fixes {finding_count} to search for a fix for every finding."));
    }
    print_section("Not tested", &report.not_tested_by_reason(), None)?;
    print_section("No harm", &report.survived, None)?;
    print_section("Notes", &notes, None)?;
    Ok(())
}

/// Formats a report section; empty if there are no lines. Everything but the link is escaped.
fn format_section(
    title: &str,
    lines: &[String],
    link: Option<String>,
    is_markdown: bool,
) -> String {
    let (heading, bullet) = if is_markdown { ("## ", "- ") } else { ("", "  ") };
    let escape = |text: &str| {
        if is_markdown { markdown_text(text) } else { output::sanitize_line(text) }
    };
    let mut text = String::new();
    if !lines.is_empty() {
        let _ = writeln!(text, "\n{heading}{}", escape(title));
        for line in lines.iter().map(|line| escape(line)).chain(link) {
            let _ = writeln!(text, "{bullet}{line}");
        }
    }
    text
}

impl FindingEntry<'_> {
    fn lines(&self) -> Vec<String> {
        let mut lines = self.finding.sentences();
        lines.extend(self.cause.iter().map(|cause| format!("Cause: {cause}")));
        match &self.fix {
            Some((fix, passes)) => {
                let label = if *passes { "Fix: " } else { "Best partial fix: " };
                lines.extend(super::lint::change_lines(label, fix));
            }
            None if self.is_searched => lines.push("No fix was found.".to_owned()),
            None => {}
        }
        lines
    }

    fn json(&self) -> Value {
        let mut value = json!(self.finding);
        value["link"] = json!(self.link);
        if self.link.is_none() {
            value["scenario"] = self.finding.document.value().clone();
        }
        value["cause"] = json!(self.cause);
        value["fix_searched"] = json!(self.is_searched);
        value["fix"] = json!(self.fix.as_ref().map(|(fix, _)| super::lint::advice_json(fix)));
        value["fix_passes"] = json!(self.fix.as_ref().map(|(_, passes)| passes));
        value
    }
}
