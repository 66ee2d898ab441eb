//! The limited resources of a design, and how busy they are in a run.

use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Names, Piece, Sentence};

use super::system::{Call, System, parameter_path};
use crate::guidance::simulator::{Run, Sample};

/// A resource can be the bottleneck only at or above this utilisation.
const BUSY_THRESHOLD: f64 = 0.5;

/// A resource ties with the busiest one if it reaches this fraction of its utilisation.
const TIE_RATIO: f64 = 0.85;

/// A callee at or above this utilisation is the bottleneck, no matter how busy its callers are.
const FULL_THRESHOLD: f64 = 0.93;

/// The minimum utilisation of a bottleneck, excluding time spent waiting for other resources.
const MIN_DEMAND: f64 = 0.4;

/// A resource, with the index of its node or route.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Resource {
    Threads(u16),
    Cpu(u16),
    Connections(u16),
    Bulkhead(u16),
    /// The events that a broker delivers in parallel on a route.
    Deliveries(u16),
}

/// The utilisation of a resource.
pub(crate) struct ResourceUsage {
    pub(crate) resource: Resource,
    pub(crate) mean: f64,
    /// The utilisation in the busiest third of the measurement window. The mean can hide an overload, because an overloaded instance may be restarted
    /// or taken out of service.
    peak: f64,
}

/// The resource that limits a run.
pub(crate) struct Bottleneck {
    pub(crate) resource: Resource,
    /// The resource in prose.
    pub(crate) noun: Sentence,
    /// The path of an assumed value that determines its capacity.
    pub(crate) assumed_value_path: Option<String>,
}

impl Resource {
    fn target_name<'a>(self, system: &'a System<'_>) -> &'a str {
        match self {
            Self::Threads(node) | Self::Cpu(node) => &system.node(node).name,
            Self::Connections(route) | Self::Bulkhead(route) | Self::Deliveries(route) => {
                system.call(route).name
            }
        }
    }

    /// True if a request holds this resource while it waits for the threads or CPU of another node.
    fn waits_for(self, other: Self, system: &System<'_>) -> bool {
        let (Self::Threads(caller), Self::Threads(callee) | Self::Cpu(callee)) = (self, other)
        else {
            return false;
        };
        let mut calls = system
            .forward_calls()
            .filter(|call| call.from == caller && system.is_waited_for(call.route));
        caller != callee
            && calls.any(|call| system.call_tree(&call).any(|downstream| downstream.to == callee))
    }

    fn noun(self, system: &System<'_>) -> Sentence {
        let names = Names(&system.plan.shape.topology);
        match self {
            Self::Threads(node) => sentence!["the thread pool of", names.node(node.into())],
            Self::Cpu(node) => sentence!["the CPU of", names.node(node.into())],
            Self::Connections(route) => {
                sentence!["the connection pool of", names.call(route.into())]
            }
            Self::Bulkhead(route) => sentence!["the bulkhead of", names.call(route.into())],
            Self::Deliveries(route) => {
                let call = system.call(route);
                let topics = delivered_topics(system, &call);
                let topics: Vec<_> = topics.map(|it| sentence![Piece::Topic(it.clone())]).collect();
                sentence!["the number of partitions of", Sentence::list(&topics, "and")]
            }
        }
    }

    pub(super) fn assumed_value_path(self, system: &System<'_>) -> Option<String> {
        let target = self.target_name(system);
        let document = system.document;
        let assumed_work = || {
            let values = document.assumed_values(&parameter_path("nodes", target, "handlers"));
            values
                .into_iter()
                .map(|(path, _)| path)
                .find(|path| path.rsplit('.').next() == Some("work"))
        };
        let path = match self {
            Self::Threads(_) => {
                assumed_work().unwrap_or_else(|| parameter_path("nodes", target, "concurrency"))
            }
            Self::Cpu(_) if !document.is_assumed(&parameter_path("nodes", target, "cpu.limit")) => {
                assumed_work()?
            }
            Self::Cpu(_) => {
                assumed_work().unwrap_or_else(|| parameter_path("nodes", target, "cpu.cores"))
            }
            Self::Connections(_) => parameter_path("calls", target, "connections.size"),
            Self::Bulkhead(_) => parameter_path("calls", target, "bulkhead.permits"),
            Self::Deliveries(route) => {
                let call = system.call(route);
                let field = format!("topics.{}.parallel", delivered_topics(system, &call).next()?);
                parameter_path("nodes", &system.node(call.from).name, &field)
            }
        };
        document.is_assumed(&path).then_some(path)
    }
}

/// The topics that a broker delivers on a call.
fn delivered_topics<'a>(
    system: &'a System<'_>,
    call: &Call<'_>,
) -> impl Iterator<Item = &'a String> {
    let callee = &system.node(call.to).name;
    let topics = system.parameters(call.from)["topics"].as_object();
    topics.into_iter().flatten().filter_map(move |(name, topic)| {
        topic["to"].as_array()?.iter().any(|to| to == callee).then_some(name)
    })
}

/// Returns the utilisation of every resource that has a limit.
pub(crate) fn resource_usages(system: &System<'_>, run: &Run) -> Vec<ResourceUsage> {
    let mut usages = Vec::new();
    for (node, load) in (0..).zip(&run.measurements.node_loads) {
        let resources = [
            (Resource::Threads(node), load.thread_utilisation),
            (Resource::Cpu(node), load.cpu_utilisation),
        ];
        usages.extend(resources.into_iter().filter_map(|(resource, thirds)| {
            Some(ResourceUsage {
                resource,
                mean: thirds?.iter().sum::<f64>() / 3.0,
                peak: thirds?.into_iter().fold(0.0, f64::max).min(1.0),
            })
        }));
    }
    usages.extend(system.calls().flat_map(|call| call_usages(system, run, &call)));
    usages
}

/// Estimates the utilisation of a call's limits by Little's law. Each request holds a connection or permit for a network round trip plus its time in
/// the callee.
fn call_usages(system: &System<'_>, run: &Run, call: &Call<'_>) -> Vec<ResourceUsage> {
    let plan = &system.plan;
    let route = usize::from(call.route);
    let outcomes = &run.routes[route].outcomes;
    let count = |outcome: Outcome| outcomes.get(outcome as usize).map_or(0.0, |n| *n as f64);
    let completed_count = outcomes.iter().sum::<u64>() as f64;
    let unsent_outcomes = [Outcome::NoConnection, Outcome::BulkheadFull, Outcome::BreakerOpen];
    let callee_summary = &run.nodes[usize::from(call.to)];
    let rate = (completed_count - unsent_outcomes.map(count).iter().sum::<f64>()) / run.duration;
    let profile = plan.shape.link_profiles.get(plan.shape.routes[route].first_link as usize);
    let latency =
        profile.and_then(|profile| plan.settings[0].profiles[usize::from(*profile)].latency.mean());
    let hold_time = callee_summary.time_in_node.unwrap_or(0.0) + 2.0 * latency.unwrap_or(0.0);
    let in_flight = rate.min(callee_summary.throughput) * hold_time;

    let policies = system.policies(call);
    let pool = &policies["connections"];
    let [callers, callees] =
        [call.from, call.to].map(|node| f64::from(system.initial_replicas(node)));
    let is_spread = pool["per_instance"] == true && system.handlers(call.to).is_some();
    let pool_count = callers * if is_spread { callees } else { 1.0 };
    let streams = pool["streams"].as_f64().unwrap_or(1.0);
    let connection_capacity = pool["size"].as_f64().map(|size| size * streams * pool_count);
    let permits = policies["bulkhead"]["permits"].as_f64().map(|permits| permits * callers);
    let parallelism =
        |topic: &String| system.parameters(call.from)["topics"][topic]["parallel"].as_f64();
    let delivery_capacity = delivered_topics(system, call)
        .filter_map(parallelism)
        .reduce(|sum, partitions| sum + partitions);
    let limits = [
        (Resource::Connections(call.route), connection_capacity, count(Outcome::NoConnection)),
        (Resource::Bulkhead(call.route), permits, count(Outcome::BulkheadFull)),
        (Resource::Deliveries(call.route), delivery_capacity, 0.0),
    ];
    let usage = |(resource, limit, rejections): (Resource, Option<f64>, f64)| {
        let mean = (in_flight / limit?).min(1.0);
        let peak = if rejections > 0.001 * completed_count { 1.0 } else { mean };
        Some(ResourceUsage { resource, mean, peak })
    };
    limits.into_iter().filter_map(usage).collect()
}

/// Finds the saturated resource in `loaded`, a run with `ratio` times the load of `light`.
///
/// A caller that waits for a saturated resource looks just as busy as that resource. The lightly loaded run distinguishes the two, because callers do
/// not wait in it.
pub(crate) fn bottleneck(loaded: &Sample, light: &Sample, ratio: f64) -> Option<Bottleneck> {
    let system = System::new(&loaded.document).ok()?;
    let [loaded_usages, light_usages] =
        [loaded, light].map(|sample| resource_usages(&system, &sample.runs[0]));
    let pairs = loaded_usages.iter().zip(&light_usages);
    let pairs = pairs.filter(|(_, light)| light.mean * ratio >= MIN_DEMAND);
    let max_peak = pairs.clone().map(|(usage, _)| usage.peak).fold(0.0, f64::max);
    let saturated =
        pairs.filter(|(usage, _)| usage.peak >= BUSY_THRESHOLD.max(TIE_RATIO * max_peak));
    let is_blocked = |usage: &ResourceUsage| {
        let mut full_resources =
            saturated.clone().filter(|(other, _)| other.peak >= FULL_THRESHOLD);
        full_resources.any(|(other, _)| usage.resource.waits_for(other.resource, &system))
    };
    let root_causes = saturated.clone().filter(|(usage, _)| !is_blocked(usage));
    let (usage, _) =
        root_causes.max_by(|(_, left), (_, right)| left.mean.total_cmp(&right.mean))?;
    let resource = usage.resource;
    Some(Bottleneck {
        resource,
        noun: resource.noun(&system),
        assumed_value_path: resource.assumed_value_path(&system),
    })
}
