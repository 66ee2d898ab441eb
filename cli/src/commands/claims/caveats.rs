//! The caveats of a claim or an expectation.

use std::fmt::Write as _;

use netsplit_base::caveat::Caveat;
use netsplit_scenario::evaluation::warnings::{Caveats, pooled_warnings};
use serde::Serialize;

use crate::output::sanitize_line;

#[derive(Serialize, Default)]
pub(super) struct ClaimCaveats {
    /// The messages of the warnings.
    warnings: Vec<String>,
    /// The warnings, then the notices.
    caveats: Vec<Caveat>,
}

impl ClaimCaveats {
    /// Collects the warnings for a passed SLO, pooled over the runs of all seeds.
    pub(super) fn for_passed_slo(slo: &str, runs: &[&Caveats]) -> Self {
        let mut caveats = Self::default();
        for mut warning in pooled_warnings(runs) {
            warning.slo = Some(slo.to_owned());
            caveats.warnings.push(warning.text.clone());
            caveats.caveats.push(warning);
        }
        caveats
    }

    pub(super) fn add_notice(&mut self, notice: Caveat) {
        self.caveats.push(notice);
    }

    pub(super) fn format_lines(&self) -> String {
        let mut text = String::new();
        for caveat in &self.caveats {
            let label = if caveat.slo.is_some() { "warning" } else { "notice" };
            let _ = writeln!(text, "      {label}: {}", sanitize_line(&caveat.to_string()));
        }
        text
    }
}
