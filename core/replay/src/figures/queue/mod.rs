//! The queue figure: the threads and queues of a node, with its callers, its dependencies and the admission control ("gate") in front of it.
//!
//! ```text
//! caller --> gate --> [ queue | threads ] --> dependency
//!                 \-> [ queue | threads ] -/
//! ```
//!
//! If the subject is a call, the figure shows the callee behind that call's gate. If the subject is a cache or a limiter, it is drawn as the gate of
//! the node that it protects.

pub(super) mod attempts;
pub(super) mod breaker;
pub(super) mod cache;
pub(super) mod gate;
pub mod latest;
pub(super) mod source;
mod text;
mod traffic;

use netsplit_base::panel::Tone;
use netsplit_engine::plan::Plan;

use super::{FigureFamily, Subject};

pub(super) const FAMILY: FigureFamily = FigureFamily {
    id_prefix: "queue",
    subjects,
    build_source: |plan, recording, subject| {
        Box::new(source::QueueSource::new(plan, recording, subject))
    },
};

/// The maximum number of downstream nodes that the queue figure shows.
pub const DEPENDENCIES: usize = 4;

/// The data of the queue figure: a node's queues and threads, its caller and its dependencies at one instant.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Queue {
    /// The node whose replicas are shown in detail.
    pub node: Stage,
    /// The busiest caller of `node`, if any.
    pub caller: Option<Stage>,
    /// The admission control (such as a rate limiter or circuit breaker) or cache between `caller` and `node`, if any.
    pub gate: Option<Gate>,
    /// The downstream nodes that `node` calls.
    pub dependencies: Vec<Stage>,
    /// The shortest timeout of the callers upstream, in seconds.
    pub timeout: Option<f64>,
    /// True if `timeout` belongs to a node further upstream than the direct caller.
    pub is_upstream_timeout: bool,
    /// True if any request of the run has to queue at the node.
    pub has_queue: bool,
    /// The capacity of one replica's queue; `None` is unbounded.
    pub capacity: Option<u32>,
    /// Display text for the current rate of attempts and retries.
    pub traffic: String,
    /// Display text and style for the current ratio of failed attempts. The style is `Busy` instead of `Bad` if all client requests
    /// succeeded despite those failures.
    pub failures: Option<(String, Tone)>,
    /// The display label for [`Message::Retry`] messages, such as `retry` or `hedge`; empty if the caller makes only one attempt per
    /// call.
    pub retry_label: String,
    /// For each time bin of `history`, the number of failed attempts that were retried.
    pub retried: Vec<u32>,
    /// The `(succeeded, failed)` attempt counts in each time bin, up to the instant shown.
    pub history: Vec<(u32, u32)>,
    /// The number of time bins in the whole run.
    pub bins: u32,
}

/// A node as drawn in the queue figure: the main node, its caller or one of its dependencies.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Stage {
    /// The node's name, as used in fault targets.
    pub id: String,
    /// The node's display label.
    pub label: String,
    /// Threads per replica; `None` if it has no concurrency limit.
    pub threads: Option<u32>,
    /// The state of the node's replicas.
    pub replicas: Vec<Replica>,
    /// Status text for the admission control, such as a circuit breaker, on calls to this node. Used for the entries of
    /// [`Queue::dependencies`].
    pub note: String,
}

/// One process of a node.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Replica {
    /// The process name as used in fault targets, such as `app/1`.
    pub id: String,
    /// The replica's display label.
    pub label: String,
    /// A description of the fault that affects the replica; empty if the replica is healthy.
    pub fault: String,
    /// The display style: `Bad` if the replica is down or unreachable, `Busy` if it is starting, paused or slow.
    pub tone: Tone,
    /// Number of requests being served.
    pub busy: u32,
    /// For each downstream node, the number of requests being served that are blocked on a call to it.
    pub blocked: [u32; DEPENDENCIES],
    /// Wasted work: the number of requests still being processed after their caller timed out, excluding those in `blocked`.
    pub wasted: u32,
    /// Number of requests in the queue.
    pub queued: u32,
    /// Number of queued requests whose caller has timed out.
    pub expired: u32,
    /// An evenly spaced sample of the queued requests as `(age in seconds, caller timed out)`, oldest first; empty if the trace lacks this data.
    pub ages: Vec<(f64, bool)>,
    /// A sample of the replica's requests and responses in flight, each with its progress from 0 to 1.
    ///
    /// Transit is slowed down to be visible. A request's arrival time and a response's send time are exact.
    pub messages: Vec<(Message, f64)>,
}

/// A message between a caller and a replica.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Message {
    /// The first attempt of a call.
    Request,
    /// A successful response that arrived before the timeout.
    Success,
    /// An error, or a response after the timeout.
    Failure,
    /// A later attempt: a retry or a hedge.
    Retry,
}

/// An admission control or cache in front of a node, such as a rate limiter, circuit breaker or connection pool.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Gate {
    /// The mechanism's display name, such as `Token bucket`.
    pub title: String,
    /// A short description of the mechanism's current state.
    pub status: String,
    /// A short description of the mechanism's effect on requests; may be empty.
    pub effect: String,
    /// The display style: `Bad` while the mechanism rejects requests.
    pub tone: Tone,
    /// The state to draw.
    pub state: GateState,
}

/// The state of an admission control or cache, with one variant per kind of mechanism.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub enum GateState {
    /// A circuit breaker: closed (0), open (1) or half-open (2), and its progress towards the next state, from 0 to 1.
    Breaker(u8, f64),
    /// A rate limiter: the remaining tokens or quota, and the maximum.
    Tokens(u32, u32),
    /// A concurrency limit or connection pool, as the `(in use, idle, maximum)` number of permits or connections.
    Permits(u32, u32, u32),
    /// A cache's hottest entries, each as `(key, remaining fraction of the TTL, status text)`.
    Entries(Vec<(u32, f64, String)>),
    /// The recording does not contain the mechanism's state.
    Unknown,
}

impl Stage {
    /// The sum of `count` over this node's replicas.
    pub fn total(&self, count: fn(&Replica) -> u32) -> u32 {
        self.replicas.iter().map(count).sum()
    }
}

/// Lists the calls that have admission control, then the nodes that have threads. Both groups are in the order in which requests reach them.
fn subjects(plan: &Plan) -> Vec<Subject> {
    const THREADED_KINDS: [&str; 6] = ["service", "store", "cache", "limiter", "database", "table"];
    let shape = &plan.shape;
    let topology = &plan.shape.topology;
    let node_count = topology.nodes.len();
    let mut visit_order: Vec<_> = (0..node_count).filter(|n| shape.traits[*n].sends).collect();
    let mut subjects = Vec::new();
    for position in 0..node_count {
        if position == visit_order.len() {
            visit_order.extend((0..node_count).find(|node| !visit_order.contains(node)));
        }
        for &index in &shape.routes_of[visit_order[position]] {
            let route = &topology.routes[usize::from(index)];
            if !visit_order.contains(&(route.to as usize)) {
                visit_order.push(route.to as usize);
            }
            let mut settings = plan.settings.iter();
            if let Some(kind) = settings
                .find_map(|settings| gate::first_policy_name(&settings.routes[usize::from(index)]))
            {
                subjects.push(Subject {
                    name: route.name.clone(),
                    title: format!("{kind}: {}", route.label),
                    index: index.into(),
                });
            }
        }
    }
    for index in visit_order {
        let node = &topology.nodes[index];
        let kind = match node.kind.as_str() {
            "cache" => "Cache entries",
            "limiter" => "Rate limiter",
            kind if THREADED_KINDS.contains(&kind) => "Queue and threads",
            _ => continue,
        };
        subjects.push(Subject {
            name: node.name.clone(),
            title: format!("{kind}: {}", node.label),
            index: index as u32,
        });
    }
    subjects
}
