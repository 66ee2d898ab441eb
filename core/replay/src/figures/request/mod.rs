//! The request figure: a waterfall of one request across nodes, or of two requests that race.
//!
//! `examples` picks the focused request or a request at the cursor. An ordinary run records no steps, so `source` simulates the run again and traces
//! the chosen requests. `lanes` turns their [call trees](call_tree) into rows, `notes` adds their effects on the data, and `caption` names the
//! mechanism.

pub mod call_tree;
mod caption;
mod drawing;
mod examples;
mod lanes;
pub mod latency_category;
mod notes;
pub(super) mod packets;
mod row;
mod source;
mod traced;

use netsplit_base::panel::Tone;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use serde::{Deserialize, Serialize};

use super::consensus::Caption;
use super::{FigureFamily, Subject};
use examples::Selection;
use latency_category::LatencyCategory;

pub(super) const FAMILY: FigureFamily = FigureFamily {
    id_prefix: "request",
    subjects,
    build_source: |plan, recording, subject| {
        let selection = SELECTIONS[subject.index as usize].0;
        Box::new(source::WaterfallSource::of(plan, recording, selection))
    },
};

const SELECTIONS: [(Selection, &str, &str); 4] = [
    (Selection::Notable, "notable", "Follow a request"),
    (Selection::Slow, "slow", "Follow a slow request"),
    (Selection::Failed, "failed", "Follow a failed request"),
    (Selection::Typical, "typical", "Follow a typical request"),
];

/// The data of the request figure: the trace waterfall of one request, or of two on the same time axis.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RequestTrace {
    /// The explanation of the mechanism that the request illustrates.
    pub caption: Caption,
    /// The ids of the requests shown, from top to bottom.
    pub requests: Vec<u32>,
    /// The rows of the waterfall. Each request starts with a row of depth 0.
    pub lanes: Vec<Lane>,
    /// The number of waterfall rows omitted from `lanes`.
    pub omitted: u32,
    /// The example requests available for this run, as `(playback time in seconds, description)`. Seeking to an example's time shows
    /// that request.
    pub examples: Vec<(f64, String)>,
    /// The index in `examples` of the request shown.
    pub position: u32,
}

/// A row of a trace waterfall: an attempt, a group of calls, a wait, or an instantaneous event.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Lane {
    /// The nesting depth; 0 for the first row of a request.
    pub depth: u32,
    /// The row's label: a process, such as `Database 2`, or a kind of wait, such as `backoff`.
    pub label: String,
    /// The `(name, display label)` of the row's process or node, if it has one.
    pub target: Option<(String, String)>,
    /// Start, in seconds.
    pub from: f64,
    /// The end time as seen by the caller, in seconds.
    pub to: f64,
    /// What happened: `retry 1: timeout after 500 ms`.
    pub text: String,
    /// The severity, which selects the colour.
    pub tone: Tone,
    /// The row's activities as `(start, end, category)`. Later segments are drawn over earlier ones.
    ///
    /// A segment can end after the row if the caller gave up. Here, [`LatencyCategory::Rest`] marks the time for which a lock was held.
    pub segments: Vec<(f64, f64, LatencyCategory)>,
    /// If the row represents a group of calls, the `(start, end, category)` segments of each call in the group.
    pub calls: Vec<Vec<(f64, f64, LatencyCategory)>>,
    /// The row's display priority, where 0 is the highest. A figure with room for N rows shows those with a rank below N.
    pub rank: u32,
}

fn subjects(plan: &Plan) -> Vec<Subject> {
    let selections = SELECTIONS.iter().zip(0..).filter(|_| super::has_clients(plan));
    selections
        .map(|(&(_, name, title), index)| Subject {
            name: name.to_owned(),
            title: title.to_owned(),
            index,
        })
        .collect()
}

fn format_duration(span: Span) -> String {
    Unit::Seconds.print(span.as_secs())
}

fn format_occurrences(count: usize) -> String {
    match count {
        1 => "once".to_owned(),
        2 => "twice".to_owned(),
        _ => format!("{count} times"),
    }
}
