//! The length of an incident and of its run. An incident takes the middle third, unless a timer that it starts needs longer.

use netsplit_base::time::{SECOND, Span};
use netsplit_engine::plan::{Plan, RetryHost};
use netsplit_engine::vocabulary::Outcome;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// An incident outlasts a timer by this factor, so that the design also shows what it does afterwards.
const TIMER_MARGIN: f64 = 1.25;

/// A lengthened incident is a multiple of this, so that several parts share one calm run.
const LENGTH_STEP: Span = Span(5 * SECOND);

/// A longer timer is taken to mean "never".
const MAX_TIMER: Span = Span(300 * SECOND);

/// The times after which a node's replicas replace their leader, as JSON pointers.
const FAILOVER_TIMERS: [&str; 3] =
    ["/replication/timeout", "/replication/election_timeout", "/replicated/timeout"];

/// The other times after which a node gives something up.
const NODE_TIMERS: [&str; 5] =
    ["/replication/down_after", "/replicated/lag", "/lease", "/timeout", "/limit"];

/// When an incident happens.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Timing {
    /// The time before it.
    #[serde(with = "Nanoseconds")]
    pub start: Span,
    /// Its length.
    #[serde(with = "Nanoseconds")]
    pub length: Span,
    /// The length of the run.
    #[serde(with = "Nanoseconds")]
    pub duration: Span,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Span")]
struct Nanoseconds(u64);

impl Timing {
    /// The same incident with three times as long to recover.
    pub(super) fn extended(self) -> Self {
        let recovery = self.duration - self.start - self.length;
        Self { duration: self.duration + recovery.max(self.length) * 2, ..self }
    }

    /// The start and the end of the incident, in seconds.
    pub(super) fn period(self) -> (f64, f64) {
        (self.start.as_secs(), (self.start + self.length).as_secs())
    }
}

/// The timers of a design.
pub(super) struct Timers<'a> {
    pub(super) plan: &'a Plan,
    /// The scenario with its defaults.
    pub(super) expanded: &'a Value,
}

impl Timers<'_> {
    /// The timing of a failure of these nodes.
    pub(super) fn timing(&self, nodes: &[u16]) -> Timing {
        let duration = self.plan.duration;
        let unit = if duration.0 >= 3 * SECOND { SECOND } else { SECOND / 1000 };
        let third = Span(((duration.0 / 3 + unit / 2) / unit).max(1) * unit);
        let start = third.max(Span((self.plan.window.0.0 + 1).next_multiple_of(unit)));
        let timers = self.started_by(nodes).into_iter().filter(|timer| *timer <= MAX_TIMER);
        let needed = timers.max().unwrap_or_default().scaled(TIMER_MARGIN);
        let length =
            if needed > third { Span(needed.0.next_multiple_of(LENGTH_STEP.0)) } else { third };
        let is_as_written = start == third && length == third;
        let duration = if is_as_written { duration } else { duration.max(start + length + third) };
        Timing { start, length, duration }
    }

    /// The timers of the nodes, of the calls that wait for them, and of the callers that watch them.
    fn started_by(&self, nodes: &[u16]) -> Vec<Span> {
        let shape = &self.plan.shape;
        let mut timers = Vec::new();
        for node in nodes {
            // An election may take a second round.
            let rounds =
                1 + u64::from(self.node(*node)["replication"]["election_timeout"].is_string());
            timers.extend(failover(self.node(*node)).map(|timer| timer * rounds));
        }
        let mut waiting = nodes.to_vec();
        let mut next = 0;
        while let Some(node) = waiting.get(next).copied() {
            let is_hit = next < nodes.len();
            next += 1;
            timers.extend(node_timers(self.node(node), is_hit));
            // A publisher does not wait for the subscribers.
            if !is_hit && shape.traits[usize::from(node)].calls_later {
                continue;
            }
            for (index, route) in shape.routes.iter().enumerate().filter(|(_, it)| it.to == node) {
                timers.extend(self.call_timers(index));
                waiting.extend(Some(route.from).filter(|from| !waiting.contains(from)));
            }
        }
        timers
    }

    fn call_timers(&self, route: usize) -> impl Iterator<Item = Span> {
        let settings = &self.plan.settings[0].routes[route];
        let attempts = if !settings.retried.contain(Outcome::Timeout) {
            1
        } else if settings.hosts.is_some_and(|rules| rules.retry == RetryHost::Untried) {
            settings.retry.attempts.min(self.plan.shape.routes[route].callees)
        } else {
            settings.retry.attempts
        };
        let attempts = settings.timeout.map(|it| it * u64::from(attempts.min(10)));
        let policies = &self.expanded["calls"][&self.plan.shape.topology.routes[route].name];
        let timers = [
            attempts.into_iter().chain(settings.deadline).min(),
            probe_time(&policies["health_check"], "/interval", "fall"),
            span_at(policies, "/discovery/refresh"),
            span_at(policies, "/dns/ttl"),
        ];
        timers.into_iter().flatten()
    }

    fn node(&self, node: u16) -> &Value {
        &self.expanded["nodes"][&self.plan.shape.topology.nodes[usize::from(node)].name]
    }
}

/// The time after which the replicas of a node replace their leader.
pub(super) fn failover(node: &Value) -> Option<Span> {
    FAILOVER_TIMERS.iter().filter_map(|pointer| span_at(node, pointer)).max()
}

/// The timers of a node that fails, or else of one that waits for it.
fn node_timers(node: &Value, is_hit: bool) -> Vec<Span> {
    let probes = [&node["readiness"], &node["liveness"]].into_iter();
    let probes = probes.filter(|probe| is_hit || probe["endpoint"].is_string());
    let topics = node["topics"].as_object().into_iter().flat_map(|topics| topics.values());
    let sessions = topics.filter_map(|topic| span_at(topic, "/group/session")).filter(|_| !is_hit);
    let others = NODE_TIMERS.iter().filter(|_| is_hit || node["topics"].is_null());
    (probes.filter_map(|probe| probe_time(probe, "/period", "failures")))
        .chain(sessions)
        .chain(others.filter_map(|pointer| span_at(node, pointer)))
        .collect()
}

/// The time until a periodic probe reaches its failure threshold.
fn probe_time(probe: &Value, period: &str, threshold: &str) -> Option<Span> {
    Some(span_at(probe, period)? * (probe[threshold].as_u64()? + 1))
}

fn span_at(value: &Value, pointer: &str) -> Option<Span> {
    value.pointer(pointer)?.as_str()?.parse().ok()
}
