//! The cause of a failure: where requests spent their time, why they failed, and why two runs differ.
//!
//! A rerun traces selected requests and records their [steps](netsplit_engine::recording::Step). The steps form a call tree whose critical
//! path adds up to the latency. Groups of call trees are compared, and single ones are shown as waterfalls. The same call trees explain
//! failed requests and event delays.

mod attribution;
mod backlog;
mod breakdown;
pub(crate) mod callouts;
pub(crate) mod change;
mod conditions;
mod critical_path;
mod deliveries;
mod difference;
mod events;
mod failures;
mod groups;
mod holders;
mod index;
mod lag;
mod leaders;
mod links;
mod policies;
#[cfg(test)]
mod tests;
mod waits;
mod waterfall;

use serde::{Deserialize, Serialize};

pub use events::{EventDelays, EventPart, EventStage};
pub use failures::{FailureCause, Failures};
pub use groups::RequestSample;
use netsplit_replay::figures::request::latency_category::LatencyCategory;

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_replay::figures::request::call_tree;

/// Why requests were slow, why they failed, and why events were late.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Explanation {
    /// The latency breakdown of slow requests, compared with typical requests.
    pub latency: LatencyBreakdown,
    /// The failed requests, grouped by root cause.
    pub failures: Failures,
    /// The breakdown of event delivery delay; `None` if no event was published in the measurement window.
    pub events: Option<EventDelays>,
}

/// A latency breakdown that compares slow requests with typical requests.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct LatencyBreakdown {
    /// The slowest 1 % of requests.
    pub slow: Group,
    /// The typical requests: the 10 % around the median.
    pub usual: Group,
    /// The latency components, ordered by their time in slow requests. Each group's times add up to its mean latency.
    pub parts: Vec<LatencyComponent>,
    /// A sentence that names the largest difference between slow and typical requests.
    pub says: String,
    /// A heading for `shown`, such as `The slowest requests`.
    pub shows: String,
    /// The waterfalls of the selected requests, slowest first.
    pub shown: Vec<Waterfall>,
}

/// A query for the requests to show as waterfalls.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RequestQuery {
    /// The slowest requests of the measurement window.
    #[default]
    Slowest,
    /// A sample of the measured requests whose latency is in a range.
    Took {
        /// The inclusive lower bound, in seconds.
        from: f64,
        /// The exclusive upper bound, in seconds.
        to: f64,
    },
    /// The slowest requests in flight at this time, in seconds.
    At(f64),
    /// The client request with this id.
    One(u32),
}

impl RequestQuery {
    /// A heading for the selected requests.
    fn heading(self) -> String {
        match self {
            Self::Slowest => "The slowest requests".to_owned(),
            Self::Took { from, to } => {
                let [from, to] = [from, to].map(|time| Unit::Seconds.print(time));
                format!("Requests that took {from} to {to}")
            }
            Self::At(at) => format!("The slowest requests at {at:.3} s"),
            Self::One(u32::MAX) => "Background work".to_owned(),
            Self::One(number) => format!("Request #{number}"),
        }
    }
}

/// Requests of similar latency.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Group {
    /// The number of traced requests in the group.
    pub requests: u32,
    /// The group's minimum latency, in seconds. For the slow group, this is about p99.
    pub from: f64,
    /// The group's mean latency, in seconds.
    pub mean: f64,
}

/// A latency component, such as queueing at one node.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct LatencyComponent {
    /// The activity that took the time.
    pub spent: LatencyCategory,
    /// A short label, such as `queueing for a thread at db`.
    pub says: String,
    /// Mean time that the slowest 1 % of requests spent in this component, in seconds.
    pub slow: f64,
    /// Mean time that requests around the median spent in this component, in seconds.
    pub usual: f64,
}

/// The trace of one request: its attempts, waits and work as nested rows.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Waterfall {
    /// The id of the client request.
    pub request: u32,
    /// The request's start time, in seconds.
    pub from: f64,
    /// The completion time in seconds, or the end of the run for an unfinished request.
    pub to: f64,
    /// True if the request failed or did not finish.
    pub failed: bool,
    /// A one-sentence summary of the request.
    pub says: String,
    /// The rows (trace spans). Each row comes after the row that it is nested in.
    pub rows: Vec<WaterfallSpan>,
    /// Number of rows omitted because the trace exceeds the limit of 80 rows.
    pub more: u32,
}

/// One span of a request's trace: a call attempt, or a period of waiting or processing within an attempt.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct WaterfallSpan {
    /// The nesting depth.
    pub depth: u32,
    /// Start, in seconds.
    pub from: f64,
    /// The end time, in seconds; `None` if the activity did not end.
    pub to: Option<f64>,
    /// A short label, such as `queued for a thread`.
    pub says: String,
    /// The activity that took the time; `None` for the row of a whole attempt.
    pub spent: Option<LatencyCategory>,
    /// The outcome, such as `success` or `timeout`.
    pub outcome: String,
    /// `Good` for a successful attempt, `Bad` for a failed attempt, otherwise `Plain`.
    pub tone: Tone,
}

impl Waterfall {
    /// The seconds elapsed from the request's start to `moment`, a simulated time in seconds.
    pub fn since(&self, moment: f64) -> f64 {
        seconds_between(self.from, moment)
    }
}

impl WaterfallSpan {
    /// The duration in seconds; `None` if the row did not end.
    #[doc(alias = "duration")]
    pub fn lasts(&self) -> Option<f64> {
        self.to.map(|to| seconds_between(self.from, to))
    }
}

/// Seconds between two moments, to the nanosecond.
fn seconds_between(from: f64, to: f64) -> f64 {
    (Instant::from_secs(to) - Instant::from_secs(from)).as_secs()
}
