//! Formats runs and checked histories as text, JSON, `JUnit` XML and Markdown.

mod json;
mod judged;
mod junit;
mod outcomes;
mod tables;
mod text;

pub(crate) use json::{harm_json, run_json};
pub(crate) use judged::{check_result_json, counted, format_check_result};
pub(crate) use junit::junit_xml;
pub(crate) use tables::format_tables;
pub(crate) use text::{failed_slos_text, text_report, write_answer};

use std::fmt::Write as _;

use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis};
use netsplit_analysis::diagnosis::review::Impact;
use netsplit_base::summary::Summary;
use netsplit_engine::recording::Digest;
use netsplit_formats::run_export::{impact_paragraph, markdown_text};
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Scenario;

/// Ends an answer whose search ran out of its budget.
const STOPPED_EARLY: &str = "The search stopped at its limit. `netsplit lint` searches further.";

/// The results of a run, with its title and seed.
pub(crate) struct Report {
    /// Title of the scenario.
    title: String,
    /// The ids of the scenario's key metrics.
    key_metric_ids: Vec<String>,
    seed: u32,
    pub(crate) summary: Summary,
    /// Digest of the recording.
    digest: Digest,
    pub(crate) answers: Vec<Answer>,
    impact: Option<Impact>,
}

impl Report {
    pub(crate) fn new(run: &Run, scenario: &Scenario, seed: u32, diagnosis: Diagnosis) -> Self {
        let mut summary = run.summary.clone();
        summary.edit_caveats(|caveats| caveats.extend(diagnosis.caveats));
        Self {
            title: scenario.title.clone(),
            key_metric_ids: scenario.story.tiles.clone(),
            seed,
            summary,
            digest: run.recording.digest(),
            answers: diagnosis.answers,
            impact: diagnosis.review.impact,
        }
    }

    /// The answers that prose shows. The impact of an incident replaces the cause of the worst symptom, except in a verbose report.
    fn shown_answers(&self, is_verbose: bool) -> impl Iterator<Item = &Answer> {
        let has_incident = self.impact.as_ref().is_some_and(|impact| !impact.incidents.is_empty());
        let shows_symptom = is_verbose || !has_incident;
        self.answers.iter().filter(move |answer| answer.slo.is_some() || shows_symptom)
    }

    fn answer_to(&self, slo: &str) -> Option<&Answer> {
        self.answers.iter().find(|answer| answer.slo.as_deref() == Some(slo))
    }
}

/// The flags that apply a fix, quoted for a shell.
pub(crate) fn set_flags(settings: &[String]) -> String {
    let flags =
        settings.iter().map(|setting| format!("--set '{}'", setting.replace('\'', r"'\''")));
    flags.collect::<Vec<_>>().join(" ")
}

/// An answer as lines of plain text.
fn answer_lines(answer: &Answer) -> Vec<String> {
    let parts = answer.parts().into_iter().map(|(label, text)| format!("{label}: {text}"));
    let stop_note = answer.stopped_early.then(|| STOPPED_EARLY.to_owned());
    parts.chain(answer.remedy.change().map(|fix| set_flags(&fix.set))).chain(stop_note).collect()
}

/// The run as a one-page Markdown report.
pub(crate) fn markdown_report(report: &Report) -> String {
    let mut answers = impact_paragraph(report.impact.as_ref().map(|impact| &impact.text));
    for answer in report.shown_answers(false) {
        let lines = answer_lines(answer);
        let subject = answer.slo.as_ref().or(answer.cause.as_ref().map(|cause| &cause.subject));
        if let Some(subject) = subject.filter(|_| !lines.is_empty()) {
            let _ = writeln!(answers, "\n**{}**\n", markdown_text(subject));
            for line in lines {
                let _ = writeln!(answers, "- {}", markdown_text(&line));
            }
        }
    }
    netsplit_formats::run_export::report(&report.title, report.seed, &report.summary, &answers)
}
