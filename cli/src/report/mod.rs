//! Formats runs and checked histories as text, JSON, `JUnit` XML and Markdown.

mod behaviour;
mod causes;
mod censoring;
mod elections;
mod json;
mod judged;
mod junit;
mod notes;
mod outcomes;
mod overload;
mod periods;
mod quorums;
mod related;
mod replicas;
mod settings;
mod text;
mod transactions;

pub(crate) use json::run_json;
pub(crate) use judged::{
    check_result_json as judged_json, counted, format_check_result as judged_text,
};
pub(crate) use junit::junit_xml;
pub(crate) use text::text_report;

use netsplit_core::experiment::Run;
use netsplit_core::internal::{Caveat, Diagnosis, is_custom_design, report_with_codes};
use netsplit_core::recording::Digest;
use netsplit_core::scenario::{Document, Scenario};
use netsplit_core::summary::Summary;

/// The results of a run, with its title and seed.
pub(crate) struct Report {
    /// Title of the scenario.
    pub(crate) title: String,
    /// The ids of the scenario's key metrics.
    pub(crate) key_metric_ids: Vec<String>,
    pub(crate) seed: u32,
    pub(crate) summary: Summary,
    /// Digest of the recording.
    pub(crate) digest: Digest,
    /// The warnings and notices of the run.
    pub(crate) caveats: Vec<Caveat>,
    pub(crate) explanation: Explanation,
}

impl Report {
    /// The warnings of an SLO, or the notices of the run for `None`.
    fn caveats_of<'a>(&'a self, slo: Option<&'a str>) -> impl Iterator<Item = &'a Caveat> {
        self.caveats.iter().filter(move |caveat| caveat.is_about(slo))
    }
}

/// The run as a one-page Markdown report.
pub(crate) fn markdown_report(report: &Report) -> String {
    report_with_codes(&report.title, report.seed, &report.summary, &report.caveats)
}

/// The sections of the text report that explain its numbers.
#[derive(Default)]
pub(crate) struct Explanation {
    causes: String,
    tail: String,
    replicas: String,
    censored_ids: Vec<&'static str>,
    periods: String,
    behaviour: Vec<String>,
    defaults: String,
    measurement: Vec<String>,
}

impl Explanation {
    pub(crate) fn of(
        run: &Run,
        document: &Document,
        scenario: &Scenario,
        diagnosis: &Diagnosis,
        seed: u32,
    ) -> Self {
        let settings = settings::Settings::new(document, scenario);
        let mut explanation = Self {
            behaviour: behaviour::behaviour_notes(run, &settings.effective),
            measurement: notes::reading_notes(run, &settings.effective, diagnosis.is_too_large),
            censored_ids: censoring::censored_ids(run),
            ..Self::default()
        };
        // A lab's own text explains its run.
        if is_custom_design(&run.plan) {
            let mut results = diagnosis.causes();
            if causes::has_unexplained_failures(run, &results) {
                results.extend(Diagnosis::of_metric(run, seed, "availability").causes());
            }
            explanation.causes = causes::format_causes(run, &results, &settings);
            if causes::has_unexplained_tail(run, &results) {
                let mut tail = Diagnosis::of_metric(run, seed, "p99").causes();
                // Slower requests than those at a passing p99 may have a different cause.
                for result in &mut tail {
                    result.main = result.parts.first().map(|part| {
                        (
                            part.cause,
                            None,
                            format!("requests near this percentile spend time {}", part.phrase),
                        )
                    });
                }
                explanation.tail = causes::format_causes(run, &tail, &settings);
            }
            explanation.replicas = replicas::format_uneven_replicas(run);
            explanation.periods = periods::format_periods(run);
            explanation.defaults = settings.format_defaults(&run.plan);
        }
        explanation
    }
}
