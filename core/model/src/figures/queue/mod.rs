//! The queue figure: the threads and queues of a node, with its callers, its dependencies and the gate in front of it.
//!
//! ```text
//! caller --> gate --> [ queue | threads ] --> dependency
//!                 \-> [ queue | threads ] -/
//! ```
//!
//! The figure of a call shows the callee behind that call's gate. The figure of a cache or a limiter shows it as the gate of the
//! node that it protects.

mod attempts;
mod cache;
mod gate;
mod latest;
mod source;
#[cfg(test)]
mod tests;
mod text;
mod traffic;

use netsplit_base::panel::Tone;
use netsplit_engine::plan::Plan;
use serde::{Deserialize, Serialize};

use super::{Family, Subject};

pub(super) const FAMILY: Family = Family {
    word: "queue",
    subjects,
    prepare: |plan, recording, subject| Box::new(source::Index::new(plan, recording, subject)),
};

/// The maximum number of dependencies shown.
pub const DEPENDENCIES: usize = 4;

/// The state of the queue figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Queue {
    /// The node whose replicas are shown in detail.
    pub node: Stage,
    /// Its busiest caller.
    pub caller: Option<Stage>,
    /// The mechanism between the caller and the node.
    pub gate: Option<Gate>,
    /// The nodes that it calls.
    pub dependencies: Vec<Stage>,
    /// The shortest timeout of the callers upstream, in seconds.
    pub timeout: Option<f64>,
    /// True if that timeout is not the direct caller's.
    #[serde(default)]
    pub is_upstream_timeout: bool,
    /// True if any request of the run has to queue at the node.
    pub has_queue: bool,
    /// The capacity of one replica's queue; `None` is unbounded.
    pub capacity: Option<u32>,
    /// The current rate of attempts and retries, in words.
    pub traffic: String,
    /// The current failure ratio of attempts, as text. Its tone is busy, not bad, if every client request still succeeded.
    pub failures: Option<(String, Tone)>,
    /// The name of a [`Message::Retry`] on this call, such as `retry` or `hedge`; empty if the call makes one attempt.
    pub retry_label: String,
    /// The failed attempts in each bin of `history` that have been retried.
    pub retried: Vec<u32>,
    /// Attempts that succeeded and that failed, in each bin of the run so far.
    pub history: Vec<(u32, u32)>,
    /// The number of bins in the whole run.
    pub bins: u32,
}

/// A node on the path of a request.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Stage {
    /// The name by which a fault can target it.
    #[serde(default)]
    pub id: String,
    /// Its label.
    pub label: String,
    /// Threads per replica; `None` if it has no concurrency limit.
    pub threads: Option<u32>,
    /// Its replicas.
    pub replicas: Vec<Replica>,
    /// For a dependency, the state of the gate in front of it, in words.
    pub note: String,
}

/// One process of a node.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Replica {
    /// The name by which a fault can target it.
    #[serde(default)]
    pub id: String,
    /// Its label.
    pub label: String,
    /// The fault that affects it, in words; empty if it is healthy.
    pub fault: String,
    /// Bad if it is down or unreachable, busy if it is starting, paused or slow.
    pub tone: Tone,
    /// Requests in service.
    pub busy: u32,
    /// The requests in service that are blocked on each dependency.
    pub blocked: [u32; DEPENDENCIES],
    /// The requests in service that are not blocked, but whose caller has timed out.
    pub wasted: u32,
    /// Requests in the queue.
    pub queued: u32,
    /// The queued requests whose caller has timed out.
    pub expired: u32,
    /// Age in seconds and expiry of evenly spaced requests in the queue, oldest first; empty if the trace does not tell.
    pub ages: Vec<(f64, bool)>,
    /// A sample of its requests and responses, each with the fraction of the way that it has travelled. They are slowed down to be
    /// visible: a request ends its way when it really arrives, and a response begins its way when it really leaves.
    pub messages: Vec<(Message, f64)>,
}

/// A message between a caller and a replica.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Message {
    /// The first attempt of a call.
    Request,
    /// A successful response, in time.
    Success,
    /// An error, or a response after the timeout.
    Failure,
    /// A later attempt: a retry or a hedge.
    Retry,
}

/// A mechanism that admits, rejects or absorbs requests.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Gate {
    /// Its name: `Token bucket`.
    pub title: String,
    /// Its state in a few words.
    pub status: String,
    /// Its effect on requests in a few words; may be empty.
    pub effect: String,
    /// Bad while it rejects requests.
    pub tone: Tone,
    /// The state to draw.
    pub state: GateState,
}

/// The state of a gate, by kind.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub enum GateState {
    /// A circuit breaker: closed (0), open (1) or half-open (2), and its progress towards the next state, from 0 to 1.
    Breaker(u8, f64),
    /// Tokens or quota left, and the maximum.
    Tokens(u32, u32),
    /// Permits or connections: in use, idle, and the maximum.
    Permits(u32, u32, u32),
    /// The hottest keys of a cache, each with the fraction of its TTL that is left, and its state in words.
    Entries(Vec<(u32, f64, String)>),
    /// The recording does not contain the gate's state.
    Unknown,
}

impl Stage {
    /// The sum of a count over its replicas.
    pub fn total(&self, count: fn(&Replica) -> u32) -> u32 {
        self.replicas.iter().map(count).sum()
    }
}

/// Calls with a gate, then nodes with threads, each in the order in which requests reach them.
fn subjects(plan: &Plan) -> Vec<Subject> {
    const KINDS: [&str; 6] = ["service", "store", "cache", "limiter", "database", "table"];
    let (shape, topology) = (&plan.shape, &plan.shape.topology);
    let count = topology.nodes.len();
    let mut order: Vec<_> = (0..count).filter(|n| shape.traits[*n].sends).collect();
    let mut all = Vec::new();
    for next in 0..count {
        if next == order.len() {
            order.extend((0..count).find(|node| !order.contains(node)));
        }
        for &index in &shape.routes_of[order[next]] {
            let route = &topology.routes[usize::from(index)];
            if !order.contains(&(route.to as usize)) {
                order.push(route.to as usize);
            }
            let mut settings = plan.settings.iter();
            if let Some(kind) = settings.find_map(|own| gate::name(&own.routes[usize::from(index)]))
            {
                all.push(Subject {
                    name: route.name.clone(),
                    title: format!("{kind}: {}", route.label),
                    index: index.into(),
                });
            }
        }
    }
    for index in order {
        let node = &topology.nodes[index];
        let kind = match node.kind.as_str() {
            "cache" => "Cache entries",
            "limiter" => "Rate limiter",
            kind if KINDS.contains(&kind) => "Queue and threads",
            _ => continue,
        };
        all.push(Subject {
            name: node.name.clone(),
            title: format!("{kind}: {}", node.label),
            index: index as u32,
        });
    }
    all
}
