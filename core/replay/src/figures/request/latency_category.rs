//! The categories of a latency breakdown, and their labels.

use netsplit_engine::plan::Shape;
use netsplit_scenario::cause::Place;
use serde::{Deserialize, Serialize};

/// A category in the latency breakdown of a request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LatencyCategory {
    /// Queueing for a thread.
    Queue,
    /// Processing (service time) in a handler.
    Work,
    /// Waiting inside a process for its disk, locks or replicas.
    Inside,
    /// Network transit.
    Travel,
    /// Waiting at a bulkhead, connection pool or rate limiter.
    Gate,
    /// Backoff before a retry.
    Backoff,
    /// Time spent on a wasted attempt, such as one that had to be retried or that never reached a server.
    InVain,
    /// Waiting for a paused or crashed process.
    Standstill,
    /// The sum of the categories that are too small to list.
    Rest,
}

/// The label for the latency components that are too small to list individually.
pub const REST: &str = "other";

impl LatencyCategory {
    /// A short description of the request's activity: `queued for a thread`.
    pub fn does(self, place: Place, shape: &Shape) -> String {
        let words = match self {
            Self::Queue => "queued for a thread",
            Self::Work => "processing",
            Self::Inside => return format!("waiting for {}", place.awaits(shape)),
            Self::Travel => "network transit",
            Self::Gate => "waiting for a permit",
            Self::Backoff => "retry backoff",
            Self::InVain => "wasted attempt",
            Self::Standstill => "paused or down",
            Self::Rest => "other",
        };
        words.to_owned()
    }

    /// The label in a latency breakdown, including the location: `queueing for a thread at App`.
    pub fn says(self, place: Place, shape: &Shape) -> String {
        let awaited = place.awaits(shape);
        let place = place.name(shape);
        match self {
            Self::Queue => format!("queueing for a thread at {place}"),
            Self::Work => format!("processing at {place}"),
            Self::Inside => format!("waiting for {awaited} at {place}"),
            Self::Travel => format!("network transit from {place}"),
            Self::Gate => format!("waiting for a permit ({place})"),
            Self::Backoff => format!("retry backoff ({place})"),
            Self::InVain => format!("wasted attempts at {place}"),
            Self::Standstill => format!("downtime or pauses of {place}"),
            Self::Rest => REST.to_owned(),
        }
    }
}
