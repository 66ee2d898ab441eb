//! Formats runs and checked histories as text, JSON, `JUnit` XML and Markdown.

mod json;
mod judged;
mod junit;
mod notes;
mod text;

pub(crate) use json::run_json;
pub(crate) use judged::{
    check_result_json as judged_json, counted, format_check_result as judged_text,
};
pub(crate) use junit::junit_xml;
pub(crate) use notes::reading_notes;
pub(crate) use text::text_report;

use netsplit_core::internal::{Caveat, report_with_codes};
use netsplit_core::recording::Digest;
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
    /// The id of each bad result, with its main cause.
    pub(crate) causes: Vec<(String, String)>,
    /// The warnings and notices of the run.
    pub(crate) caveats: Vec<Caveat>,
    /// Sentences on how to read the numbers.
    pub(crate) notes: Vec<String>,
}

impl Report {
    /// The warnings of an SLO, or the notices of the run for `None`.
    fn caveats_of<'a>(&'a self, slo: Option<&'a str>) -> impl Iterator<Item = &'a Caveat> {
        self.caveats
            .iter()
            .filter(move |caveat| caveat.slo.as_deref() == slo)
    }
}

/// The run as a one-page Markdown report.
pub(crate) fn markdown_report(report: &Report) -> String {
    report_with_codes(&report.title, report.seed, &report.summary, &report.caveats)
}
