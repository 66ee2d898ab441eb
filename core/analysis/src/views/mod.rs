//! View data for a time range of a run: operation timelines, space-time diagrams, causal chains and per-request latency breakdowns.
//!
//! Lanes and the happened-before relation are computed over the whole recording. A view returns only the requested time range, limited to as many
//! items as the UI can draw, with notes about the omitted items.

mod causal_trace;
mod causality;
mod excerpt;
mod lanes;
mod operations;
mod sample;
mod space_time;
#[cfg(test)]
mod tests;
mod time_range;

use std::sync::Arc;

pub use crate::diagnosis::cause::{
    EventDelays, EventPart, EventStage, Explanation, FailureCause, Failures, Group,
    LatencyBreakdown, LatencyComponent, RequestQuery, RequestSample, Waterfall, WaterfallSpan,
};
pub use excerpt::{DependencyEdge, Excerpt, excerpt};
pub use operations::{Bar, Lane, Operations, OperationsQuery, Source};
pub use space_time::{
    CausalRelation, CausalSelection, DeliveryStatus, MessageArrow, ProcessEvent, SpaceTime,
    SpaceTimeQuery, StatusSpan,
};
pub use time_range::TimeRange;

use netsplit_base::collections::SortedMap;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;

use causal_trace::CausalTrace;
use lanes::LaneAssignment;

/// Builds the views of one run for any time range. Data that the views share is computed once, on first use.
#[derive(Debug)]
pub struct Viewer {
    pub(crate) plan: Arc<Plan>,
    pub(crate) recording: Arc<Recording>,
    causal_trace: Option<CausalTrace>,
    /// Cached lane assignments by `(store, key)`. A `None` store means client requests, and a `None` key means all keys.
    lanes: SortedMap<(Option<u32>, Option<u32>), LaneAssignment>,
}

impl Viewer {
    /// Creates a viewer for a recording and the plan that produced it.
    pub fn new(plan: Arc<Plan>, recording: Arc<Recording>) -> Self {
        Self { plan, recording, causal_trace: None, lanes: SortedMap::new() }
    }
}
