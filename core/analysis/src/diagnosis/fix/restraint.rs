//! The limits within which an engineer would accept a change. They need no run of it.
//!
//! - It changes at most two nodes. The calls to a node count as part of it, and idempotency is free.
//! - It leaves external nodes, and the calls that they make, as they are. Of a managed service, it changes only what a customer can.
//! - Each new value lies in its setting's usual range.
//! - If the design is healthy without its triggers, no timeout grows more than fourfold.
//! - No timeout is raised above the timeout of an enclosing call.
//! - A failover timeout spans several round trips between the replicas. `trials` tests the margin of other times by a rerun.

use netsplit_base::params::Kind;
use netsplit_scenario::scenario::products::Product;
use netsplit_scenario::scenario::settings::{Setting, Tuning};
use netsplit_scenario::scenario::value_at;
use serde_json::Value;

use super::Candidate;
use super::faults::Distances;
use crate::guidance::advisor::system::{System, is_external};

const MAX_NODES: usize = 2;
const MAX_TIMEOUT_GROWTH: f64 = 4.0;
const MIN_ROUND_TRIPS: f64 = 3.0;

/// A time has a margin if this fraction of it works too.
const MARGIN_RATIO: f64 = 0.75;

pub(super) struct Restraint {
    /// The unchanged design with its defaults.
    original: Value,
    pub(super) max_nodes: usize,
    /// True if the design passes its SLOs without its triggers.
    pub(super) is_healthy: bool,
    /// For each replicated node, the longest mean round trip between its replicas, in seconds.
    round_trips: Vec<(String, f64)>,
    /// The `[inner, outer]` timeout paths of nested calls whose inner timeout does not exceed the outer timeout.
    nested_timeouts: Vec<[String; 2]>,
}

impl Restraint {
    /// A weak point may be a whole zone, and so passes `all_hit`: each node in it may then change.
    pub(super) fn new(system: &System<'_>, is_healthy: bool, all_hit: Option<&Distances>) -> Self {
        let shape = &system.plan.shape;
        let links = shape.distances.iter().zip(&system.plan.settings[0].profiles);
        let between_peers = links.filter(|((route, _), _)| shape.is_between_peers(*route));
        let round_trips = between_peers.filter_map(|((route, _), profile)| {
            Some((system.node(system.call(*route).to).name.clone(), 2.0 * profile.latency.mean()?))
        });
        Self {
            original: system.expanded_json.clone(),
            max_nodes: all_hit.map_or(0, Distances::origin_count).max(MAX_NODES),
            is_healthy,
            round_trips: round_trips.collect(),
            nested_timeouts: nested_timeouts(system),
        }
    }

    /// True if every value of a candidate is one that an engineer would choose, for a part that the user runs.
    pub(super) fn allows_values(&self, candidate: &Candidate) -> bool {
        candidate.assignments().all(|(path, value)| {
            let is_usual = |new: f64| {
                let [min, max] = self.range(path);
                (0.999 * min..=1.001 * max).contains(&new)
            };
            !is_external(&self.original, path)
                && (value_at(&self.original, path) == Some(value)
                    || magnitude(value).is_none_or(is_usual))
        })
    }

    /// True if a candidate raises an inner timeout above an outer timeout, which causes wasted work.
    pub(super) fn outlasts_caller(&self, candidate: &Candidate) -> bool {
        let new = |path: &String| {
            let assigned = candidate.assignments().filter(|(other, _)| other == path).last();
            assigned.map_or_else(|| self.old(path), |(_, value)| magnitude(value))
        };
        self.nested_timeouts.iter().any(|[inner, outer]| {
            new(inner) > self.old(inner) && new(outer).is_some() && new(inner) > new(outer)
        })
    }

    /// The values that a fix may give the number at `path`, in its base unit.
    pub(super) fn range(&self, path: &str) -> [f64; 2] {
        let setting = Setting::in_design(&self.original, path);
        let [min, max] = setting.and_then(|it| it.usual).unwrap_or([0.0, f64::INFINITY]);
        let floor = Product::owning(&self.original, path)
            .and_then(|(product, _, key)| magnitude(product.adjustable.as_ref()?.minima.get(key)?));
        let min = floor.map_or(min, |floor| min.max(floor));
        match setting.map(|setting| setting.tuning) {
            Some(Tuning::Timeout) if self.is_healthy => {
                [min, self.old(path).map_or(max, |old| max.min(MAX_TIMEOUT_GROWTH * old))]
            }
            Some(Tuning::Failover) => {
                let node = path.split('.').nth(1);
                let trips = self.round_trips.iter().filter(|(name, _)| Some(&**name) == node);
                [trips.map(|(_, time)| MIN_ROUND_TRIPS * time).fold(min, f64::max), max]
            }
            // A cure may switch off the retries in one of several layers.
            _ if path.ends_with(".retry.attempts") => [1.0, max],
            _ => [min, max],
        }
    }

    /// The candidate's times that need a margin, each without it: first those that it raises, and then the others.
    pub(super) fn without_margins(&self, candidate: &Candidate) -> [Vec<(String, Value)>; 2] {
        let mut settings = [Vec::new(), Vec::new()];
        for (path, value) in candidate.assignments() {
            if Setting::in_design(&self.original, path).is_some_and(Setting::needs_margin)
                && let Some(new) = Kind::Time.magnitude(value).filter(|_| value.is_string())
            {
                let is_raised = self.old(path).is_some_and(|old| new > old);
                let tight = Kind::Time.print(MARGIN_RATIO * new);
                settings[usize::from(!is_raised)].push((path.clone(), tight.into()));
            }
        }
        settings
    }

    fn old(&self, path: &str) -> Option<f64> {
        magnitude(value_at(&self.original, path)?)
    }
}

fn nested_timeouts(system: &System<'_>) -> Vec<[String; 2]> {
    let mut pairs = Vec::new();
    // A propagated deadline stops the inner call in time.
    for outer in system.calls().filter(|call| !call.settings.propagate) {
        let fitting = system.nested_calls(&outer).filter(|inner| {
            inner.settings.timeout.is_some() && inner.settings.timeout <= outer.settings.timeout
        });
        pairs.extend(fitting.map(|inner| [&inner, &outer].map(|it| it.policy_path("timeout"))));
    }
    pairs
}

/// A count, a duration or a ratio in its base unit.
fn magnitude(value: &Value) -> Option<f64> {
    let text = || [Kind::Time, Kind::Share].into_iter().find_map(|kind| kind.magnitude(value));
    value.as_f64().or_else(text)
}

/// The range in which engineers choose the value at `path` of a design, in its base unit.
pub(super) fn usual_range(design: &Value, path: &str, kind: Kind) -> [f64; 2] {
    let general = match kind {
        Kind::Time => [0.001, 3600.0],
        Kind::Share => [0.01, 0.5],
        _ => [1.0, 1e6],
    };
    Setting::in_design(design, path).and_then(|setting| setting.usual).unwrap_or(general)
}
