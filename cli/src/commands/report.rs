//! `report`: stress tests a scenario, and prints the findings with their fixes.

use std::fmt::Write as _;

use netsplit_core::guidance::{self, Assessment, Finding, Job, Simulator, StressReport};
use netsplit_core::link::Link;
use netsplit_core::params::{Issue, Issues, counted};
use netsplit_core::run_export::markdown_text;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::arguments::Report;
use crate::output;
use crate::progress::Progress;

/// Text output does not print longer links.
const READABLE: usize = 2000;

/// A finding with what the report adds to it.
struct Entry<'a> {
    finding: &'a Finding,
    /// `None` if the scenario is too large for a link.
    link: Option<String>,
    is_searched: bool,
    fix: Option<(Assessment, bool)>,
}

/// Prints the report. Findings are its purpose, so they do not fail the command.
///
/// # Errors
/// The problems of the scenario.
pub(super) fn report(options: &Report) -> Result<bool, Issues> {
    let link = options.selection.load()?;
    if link.seed != netsplit_core::link::DEFAULT_SEED {
        let problem = format!(
            "`netsplit report` always uses seed 1; remove seed {} from the command or link",
            link.seed
        );
        return Err(Issue::whole(problem).into());
    }
    let progress = Progress::counter("stress testing", "runs");
    let run = |jobs: &[Job]| {
        jobs.par_iter()
            .map(|job| progress.step(|| job.run()))
            .collect()
    };
    let simulator = Simulator::for_stress_test(&run);
    let report = guidance::stress_test(&link.document, &simulator)?;
    let mut entries = Vec::new();
    for (rank, finding) in report.findings.iter().enumerate() {
        let is_searched = options.fixes.is_none_or(|fixes| rank < fixes);
        let address = Link::to(finding.document.clone()).address();
        entries.push(Entry {
            finding,
            link: Link::follow(&address)
                .is_ok()
                .then(|| format!("{}{address}", options.base)),
            is_searched,
            fix: is_searched.then(|| finding.fix(&simulator)).flatten(),
        });
    }
    progress.clear();
    if options.json {
        let mut value = json!(report);
        value["findings"] = entries.iter().map(Entry::json).collect();
        output::print_json(&value)?;
    } else {
        output::print(&output::harmless(&text(
            &report,
            &entries,
            options.markdown,
        )))?;
    }
    Ok(true)
}

fn text(report: &StressReport, entries: &[Entry<'_>], is_markdown: bool) -> String {
    let (heading, item) = if is_markdown {
        ("## ", "- ")
    } else {
        ("", "  ")
    };
    let plain = |text: &str| {
        if is_markdown {
            markdown_text(text)
        } else {
            output::one_line(text)
        }
    };
    let all = entries.len() + report.survived.len() + report.inconclusive.len();
    let mut text = format!(
        "{} of {} did harm.\n",
        entries.len(),
        counted(all, "experiment")
    );
    let mut section = |title: &str, lines: &[String], link: Option<String>| {
        if !lines.is_empty() {
            let _ = writeln!(text, "\n{heading}{}", plain(title));
            for line in lines.iter().map(|line| plain(line)).chain(link) {
                let _ = writeln!(text, "{item}{line}");
            }
        }
    };
    for (rank, entry) in (1..).zip(entries) {
        let title = format!(
            "{rank}. {}: {}",
            entry.finding.weakness.label(),
            entry.finding.title
        );
        let link = match &entry.link {
            Some(link) if is_markdown => format!("[Open this run](<{link}>)"),
            Some(link) if link.len() <= READABLE => format!("Run: {link}"),
            Some(_) => "This run's URL is too long to print; use --markdown or --json.".to_owned(),
            None => {
                "The scenario is too large for a shareable URL; use --json to get the scenario."
                    .to_owned()
            }
        };
        section(&title, &entry.lines(), Some(link));
    }
    section("No harm", &report.survived, None);
    section(
        "Inconclusive experiments (the run was truncated)",
        &report.inconclusive,
        None,
    );
    section("Notes", &report.notes, None);
    text
}

impl Entry<'_> {
    fn lines(&self) -> Vec<String> {
        let broken = self
            .finding
            .broken
            .iter()
            .map(|slo| format!("Breaks the SLO {slo}."));
        let mut lines: Vec<_> = broken
            .chain(self.finding.evidence.iter().cloned())
            .collect();
        match &self.fix {
            Some((fix, passes)) => {
                let label = if *passes {
                    "Fix: "
                } else {
                    "Best partial fix: "
                };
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
        value["fix_searched"] = json!(self.is_searched);
        value["fix"] = json!(
            self.fix
                .as_ref()
                .map(|(fix, _)| super::lint::advice_json(fix))
        );
        value["fix_passes"] = json!(self.fix.as_ref().map(|(_, passes)| passes));
        value
    }
}
