//! Exports a run in formats that other tools read.
//!
//! Each file writes one format: `account` (plain sentences), `jepsen`, `mermaid`, `perfetto`, `report` (Markdown) and `series` (a table).

mod jepsen;
mod mermaid;
mod narrative;
mod perfetto;
pub(crate) mod report;
mod series;
#[cfg(test)]
mod tests;

pub use narrative::notable_events;
#[doc(inline)]
#[cfg(test)]
use netsplit_base::csv::csv_cell as cell;
pub use report::{impact_paragraph, markdown_text, report};

use std::str::FromStr;

use netsplit_base::params::{Issue, choose};
use netsplit_scenario::runner::Run;
use serde::{Deserialize, Serialize};

/// An export format for a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Format {
    /// Store calls as a Jepsen history in EDN, for Knossos, Elle and `netsplit check`.
    Edn,
    /// The Jepsen history as JSON Lines.
    Jsonl,
    /// Every chart series as CSV, with one row per data point.
    Csv,
    /// Requests and the work of each process over time, as trace events: for Perfetto and `chrome://tracing`.
    Perfetto,
    /// The architecture as a Mermaid flowchart.
    Mermaid,
}

impl Format {
    /// All formats, each with its name and file extension.
    pub const ALL: [(&str, Self, &str); 5] = [
        ("edn", Self::Edn, "edn"),
        ("jsonl", Self::Jsonl, "jsonl"),
        ("csv", Self::Csv, "csv"),
        ("perfetto", Self::Perfetto, "json"),
        ("mermaid", Self::Mermaid, "mmd"),
    ];

    /// The file extension.
    pub fn extension(self) -> &'static str {
        let entry = Self::ALL.iter().find(|(_, format, _)| *format == self);
        entry.map_or("txt", |(.., extension)| extension)
    }

    /// Exports a run in this format.
    ///
    /// # Errors
    /// If the run recorded no data of the kind that this format exports.
    pub fn write(self, run: &Run) -> Result<String, Issue> {
        match self {
            Self::Edn => jepsen::export_history(run, jepsen::format_edn),
            Self::Jsonl => jepsen::export_history(run, jepsen::format_json),
            Self::Csv => Ok(series::csv(&run.summary)),
            Self::Perfetto => Ok(perfetto::trace_json(run)),
            Self::Mermaid => Ok(mermaid::flowchart(&run.summary.topology)),
        }
    }
}

impl FromStr for Format {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        choose(text, &Self::ALL.map(|(name, format, _)| (name, format)))
    }
}
