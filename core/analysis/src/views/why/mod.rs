//! Latency analysis: where requests spent their time, and how slow requests differ from the rest.
//!
//! A rerun traces selected requests and records their [steps](netsplit_engine::recording::Step). The steps form a journey whose critical
//! path adds up to the latency. Groups of journeys are compared, and single ones are shown as waterfalls. The same journeys explain
//! failed requests and event delays.

mod critical;
mod deliveries;
mod difference;
mod events;
mod failures;
mod groups;
#[cfg(test)]
mod tests;
mod waterfall;

use serde::{Deserialize, Serialize};

pub use events::{EventDelays, EventPart, EventStage};
pub use failures::{FailureCause, Failures};
pub use groups::Groups;
pub use netsplit_model::figures::request::Spent;

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_model::figures::request::journey;
use netsplit_model::figures::request::spent::{Place, REST};

/// Why requests were slow, why they failed, and why events were late.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Explanation {
    /// Where the time of slow requests went.
    pub latency: Why,
    /// Where requests failed.
    pub failures: Failures,
    /// Where events were delayed; `None` if none was published in the measured window.
    pub events: Option<EventDelays>,
}

/// Where the time of slow requests went, beside that of usual ones.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct Why {
    /// The slowest hundredth of the requests.
    pub slow: Group,
    /// Those around the median.
    pub usual: Group,
    /// Parts of their time, most of the slow ones' first. Each group's times add up to its mean latency.
    pub parts: Vec<Part>,
    /// The largest difference, in a sentence.
    pub says: String,
    /// The requests that are shown one by one, in a few words: `The slowest requests`.
    pub shows: String,
    /// Those requests, the slowest first.
    pub shown: Vec<Waterfall>,
}

/// Requests that are shown one by one.
#[derive(Clone, Copy, PartialEq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WantedRequests {
    /// The slowest of the measured window.
    #[default]
    Slowest,
    /// Some of the measured window that took at least one time and less than another, in seconds.
    Took {
        /// The shortest time.
        from: f64,
        /// The time that all of them are below.
        to: f64,
    },
    /// The slowest that were on their way at a moment, in seconds.
    At(f64),
    /// A single one, by its number.
    One(u32),
}

impl WantedRequests {
    /// The words for them.
    fn says(self) -> String {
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
    /// Number of them.
    pub requests: u32,
    /// The shortest latency among them, in seconds; of the slow ones p99.
    pub from: f64,
    /// Their mean latency, in seconds.
    pub mean: f64,
}

/// A part of the time that requests took.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Part {
    /// The way in which they spent it.
    pub spent: Spent,
    /// Description in a few words: `waiting for a slot at db`.
    pub says: String,
    /// Mean time of the slow ones, in seconds.
    pub slow: f64,
    /// Mean time of the usual ones, in seconds.
    pub usual: f64,
}

/// One request, with all that was done for it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Waterfall {
    /// Its number.
    pub request: u32,
    /// Start, in seconds.
    pub from: f64,
    /// End, in seconds; of one that did not end, that of the run.
    pub to: f64,
    /// True unless it has succeeded.
    pub failed: bool,
    /// Description in a sentence.
    pub says: String,
    /// The rows, each below what it was done for.
    pub rows: Vec<Row>,
    /// Number of rows that are left out.
    pub more: u32,
}

/// An attempt, or a stretch of its time.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Row {
    /// Number of rows that it is nested in.
    pub depth: u32,
    /// Start, in seconds.
    pub from: f64,
    /// End, in seconds; none if it did not end.
    pub to: Option<f64>,
    /// Description in a few words: `db/2, attempt 3`, `waits for a slot`.
    pub says: String,
    /// The way in which time was spent; none for a whole attempt.
    pub spent: Option<Spent>,
    /// End in a word: `success`, `timeout`.
    pub outcome: String,
    /// Good if an attempt was answered with what was asked for, bad if it failed, plain for all else.
    pub tone: Tone,
}

impl Waterfall {
    /// Seconds from its start to a moment.
    pub fn since(&self, moment: f64) -> f64 {
        between(self.from, moment)
    }
}

impl Row {
    /// Seconds that it lasted, if it ended.
    pub fn lasts(&self) -> Option<f64> {
        self.to.map(|to| between(self.from, to))
    }
}

/// Seconds between two moments, to the nanosecond.
fn between(from: f64, to: f64) -> f64 {
    (Instant::from_secs(to) - Instant::from_secs(from)).as_secs()
}
