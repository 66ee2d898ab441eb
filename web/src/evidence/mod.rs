//! The results of a run: its statement, its charts and the views of its events.

pub(crate) mod change;
pub(crate) mod charts;
pub(crate) mod detail;
pub(crate) mod incidents;
pub(crate) mod latency_breakdown;
pub(crate) mod log;
pub(crate) mod notices;
pub(crate) mod operations;
pub(crate) mod pending;
pub(crate) mod requests;
pub(crate) mod space_time;
pub(crate) mod state_timelines;
pub(crate) mod time_range;
pub(crate) mod value;
