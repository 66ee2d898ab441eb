//! The fault space of a search: fault types, targets, start times, durations and severities.

use netsplit_base::random::{Draw, DrawKey, Entity, Purpose, Rng, Seed};
use netsplit_base::sort;
use netsplit_base::time::Span;
use netsplit_base::topology::{NodeShape, Topology};
use netsplit_engine::plan::Plan;
use netsplit_scenario::scenario::{Document, Scenario};
use serde_json::{Value, json};

use super::super::applicable_faults::applicable_faults_of_kinds;
use super::coverage::{Coverage, TimeParameter};
use super::timeouts::Timeout;

/// The possible durations of a short fault, in ascending order. Durations above a quarter of the run are not used.
const SHORT_DURATIONS_MS: [u64; 12] =
    [10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 50_000];

/// The maximum number of faults that a search adds to a run.
pub const MAX_FAULTS: u32 = 20;

/// A fault must end by this fraction of the run, unless it is permanent or lasts more than half the run.
const LATEST_END_FRACTION: f64 = 0.75;

/// The longest temporary fault, as a fraction of the run.
const MAX_LENGTH_FRACTION: f64 = 0.9;

/// Kinds of faults that take a process out of service, so that timeouts expire.
const OUTAGE_KINDS: [&str; 3] = ["crash", "pause", "cut"];

/// A class of faults.
#[derive(Clone, Copy, Debug)]
enum FaultClass {
    /// Any kind of fault on one process or one call, for a short time.
    Short,
    /// An outage of one process that outlasts a timeout of the design.
    Long,
    /// A temporary loss of a zone or a region.
    Zone,
    /// A loss of a process, zone or region until the end of the run.
    Permanent,
}

/// The fault classes, each repeated in proportion to its probability. If the drawn class does not apply, a short fault is used instead.
const WEIGHTED_CLASSES: [FaultClass; 9] = [
    FaultClass::Short,
    FaultClass::Short,
    FaultClass::Short,
    FaultClass::Short,
    FaultClass::Long,
    FaultClass::Long,
    FaultClass::Zone,
    FaultClass::Permanent,
    FaultClass::Permanent,
];

/// Each fault type with a severity field and its values, mildest first. A type may have several such fields.
fn severity_levels() -> [(&'static str, &'static str, Value); 10] {
    [
        ("crash", "scope", json!(["process", "host"])),
        ("pause", "", json!([])),
        ("flush", "", json!([])),
        ("cut", "one_way", json!([false, true])),
        ("slow", "factor", json!([2, 5, 10, 100])),
        ("latency", "add", json!(["10ms", "100ms", "1s"])),
        ("loss", "share", json!(["1%", "10%", "50%"])),
        ("errors", "share", json!(["1%", "10%", "50%"])),
        ("clock", "offset", json!(["100ms", "1s", "10s"])),
        ("clock", "rate", json!([1.01, 1.1, 2])),
    ]
}

/// A node or call, with the faults that can target it.
#[derive(Debug)]
struct FaultTarget {
    name: String,
    /// The names of the node's processes. Empty if the target is a call.
    processes: Vec<String>,
    faults: Vec<Value>,
}

/// All faults that a search may try.
#[derive(Debug)]
pub(super) struct FaultSpace {
    targets: Vec<FaultTarget>,
    /// Time parameters of the design, the longest first.
    timeouts: Vec<Timeout>,
    /// Zones and regions whose loss leaves some server running.
    zones: Vec<String>,
    /// Groups of targets that can be lost while every node keeps a replica. Each replicated node has a group, and one more group holds the zones and
    /// regions.
    redundant_groups: Vec<Vec<String>>,
    /// All lengths of temporary faults, the shortest first.
    fault_durations: Vec<Span>,
    /// Length of a run.
    pub(super) run_duration: Span,
}

impl FaultSpace {
    /// The fault space of all server nodes and their calls. Clients are not targets.
    pub(super) fn new(document: &Document, scenario: &Scenario, plan: &Plan) -> Self {
        let topology = &plan.shape.topology;
        let is_server = |node: u32| !plan.shape.is_client(node as u16);
        let servers = topology.nodes.iter().zip(0..).filter(|(_, index)| is_server(*index));
        let servers: Vec<_> = servers.map(|(node, _)| node).collect();
        // Replicas that may never start cannot be targeted individually.
        let absent_processes: Vec<_> = plan.absent_processes().collect();
        let exists = |process: &u32| absent_processes.binary_search(process).is_err();
        let process_names = |processes: std::ops::Range<u32>| -> Vec<String> {
            processes
                .filter(exists)
                .map(|process| topology.processes[process as usize].name.clone())
                .collect()
        };
        let nodes = servers.iter().map(|node| (&node.name, process_names(node.processes())));
        let calls = topology.routes.iter().filter(|route| is_server(route.from));
        let calls = calls.map(|route| (&route.name, Vec::new()));
        let parts: Vec<_> = nodes.chain(calls).collect();
        let names: Vec<_> = parts.iter().map(|(name, _)| name.as_str()).collect();
        let faults =
            applicable_faults_of_kinds(document, &names, &severity_levels().map(|(kind, ..)| kind));
        let targets = parts.into_iter().zip(faults).map(|((name, processes), faults)| {
            FaultTarget { name: name.clone(), processes, faults }
        });
        let (zones, survivable_zones) = failure_domains(topology, &servers, &exists);
        let replica_groups = servers.iter().map(|node| process_names(node.member_processes()));
        let redundant_groups =
            replica_groups.filter(|members| members.len() > 1).chain([survivable_zones]);
        let mut timeouts = Timeout::all(scenario);
        sort::by_key(&mut timeouts, |timeout| std::cmp::Reverse(timeout.value));
        let mut space = Self {
            targets: targets.filter(|part| !part.faults.is_empty()).collect(),
            timeouts,
            zones,
            redundant_groups: redundant_groups.filter(|group| !group.is_empty()).collect(),
            fault_durations: Vec::new(),
            run_duration: plan.duration,
        };
        let timeout_lengths = space
            .reachable_timeouts()
            .iter()
            .flat_map(|timeout| timeout.outlasting_durations(space.max_fault_duration()));
        let mut lengths: Vec<_> = timeout_lengths
            .chain(space.short_durations(Span::ZERO))
            .chain([space.fraction_of_run(0.5)])
            .collect();
        sort::ascending(&mut lengths);
        lengths.dedup();
        space.fault_durations = lengths;
        space
    }

    /// True if no fault has a target.
    pub(super) fn is_empty(&self) -> bool {
        self.targets.is_empty()
    }

    /// The description of this space.
    pub(super) fn coverage(&self) -> Coverage {
        let target_names = |select_nodes: bool| {
            let targets =
                self.targets.iter().filter(|part| part.processes.is_empty() != select_nodes);
            targets.map(|part| part.name.clone()).collect()
        };
        let faults = self.targets.iter().flat_map(|part| &part.faults);
        let mut kinds: Vec<_> =
            faults.filter_map(|fault| Some(fault["fault"].as_str()?.to_owned())).collect();
        sort::ascending(&mut kinds);
        kinds.dedup();
        let unreachable_timeouts =
            &self.timeouts[..self.timeouts.len() - self.reachable_timeouts().len()];
        let seconds = |length: Option<&Span>| length.map_or(0.0, |length| length.as_secs());
        Coverage {
            duration: self.run_duration.as_secs(),
            kinds,
            nodes: target_names(true),
            calls: target_names(false),
            lengths: (seconds(self.fault_durations.first()), seconds(self.fault_durations.last())),
            timeouts: self.reachable_timeouts().iter().map(TimeParameter::from_timeout).collect(),
            timeouts_not_reached: unreachable_timeouts
                .iter()
                .rev()
                .map(TimeParameter::from_timeout)
                .collect(),
            zones: self.zones.clone(),
            permanent: self.redundant_groups.concat(),
            ..Coverage::default()
        }
    }

    /// Draws the random faults of a run. The same run number always gives the same faults.
    pub(super) fn draw_faults(&self, run: u32, fault_count: u32) -> Vec<Value> {
        let random = Rng::new(Seed(0));
        let draw = |fault: u32, choice: u32| {
            let key = u64::from(run) << 32 | u64::from(fault) << 8 | u64::from(choice);
            random.draw(Entity::named("search"), Purpose::Chaos, DrawKey::ordinal(key))
        };
        let fault_indices = 0..fault_count;
        let faults = fault_indices
            .filter_map(|fault| self.draw_fault(fault == 0, &|choice| draw(fault, choice)));
        faults.collect()
    }

    /// Draws one fault. Only a run's first fault may be permanent, because two permanent faults could remove all replicas of a node.
    fn draw_fault(&self, is_first: bool, draw: &impl Fn(u32) -> Draw) -> Option<Value> {
        let fault = match pick_random(&WEIGHTED_CLASSES, draw(7))? {
            FaultClass::Short => None,
            FaultClass::Long => self.draw_long_outage(draw),
            FaultClass::Zone => self.draw_zone_loss(draw),
            FaultClass::Permanent => self.draw_permanent_loss(draw).filter(|_| is_first),
        };
        let mut fault = fault.or_else(|| self.draw_short_fault(draw))?;
        let latest_start_ms = self.latest_start(&fault).as_millis();
        let at = Span::from_millis((draw(6).uniform() * latest_start_ms) as u64);
        fault["at"] = json!(at.to_string());
        Some(fault)
    }

    fn draw_short_fault(&self, draw: &impl Fn(u32) -> Draw) -> Option<Value> {
        let target = pick_random(&self.targets, draw(0))?;
        let mut fault = target.randomize_fault(pick_random(&target.faults, draw(1))?, draw)?;
        if fault.get("lasts").is_some() {
            let length = *pick_random(&self.short_durations(min_duration(&fault)), draw(5))?;
            fault["lasts"] = json!(length.to_string());
        }
        Some(fault)
    }

    /// Draws an outage that outlasts a timeout or lasts half the run. Half of these outages hit the node that declares the timeout. The rest hit a
    /// random node, because a timeout can involve other nodes: the lock service declares a lease, but the lease expires when its holder pauses.
    fn draw_long_outage(&self, draw: &impl Fn(u32) -> Draw) -> Option<Value> {
        let timeouts = self.reachable_timeouts();
        let timeout = timeouts.get(draw(8).below(timeouts.len() as u32 + 1) as usize);
        let length = match timeout {
            Some(timeout) => {
                *pick_random(&timeout.outlasting_durations(self.max_fault_duration()), draw(5))?
            }
            None => self.fraction_of_run(0.5),
        };
        let nodes: Vec<_> = self.targets.iter().filter(|part| !part.processes.is_empty()).collect();
        let timeout_owner =
            timeout.and_then(|timeout| nodes.iter().find(|part| part.name == timeout.node));
        let target = timeout_owner
            .filter(|_| draw(9).chance(0.5))
            .or_else(|| pick_random(&nodes, draw(0)))?;
        let is_outage = |fault: &&Value| OUTAGE_KINDS.iter().any(|kind| fault["fault"] == *kind);
        let outages: Vec<_> = target.faults.iter().filter(is_outage).collect();
        let fault = target.randomize_fault(pick_random(&outages, draw(1))?, draw)?;
        Some(with_field(&fault, "lasts", json!(length.to_string())))
    }

    fn draw_zone_loss(&self, draw: &impl Fn(u32) -> Draw) -> Option<Value> {
        let length = pick_random(&self.fault_durations, draw(5))?.to_string();
        Some(with_field(&host_loss(pick_random(&self.zones, draw(0))?), "lasts", json!(length)))
    }

    fn draw_permanent_loss(&self, draw: &impl Fn(u32) -> Draw) -> Option<Value> {
        let group = pick_random(&self.redundant_groups, draw(0))?;
        pick_random(group, draw(4)).map(|target| host_loss(target))
    }

    /// The timeouts that a temporary fault can outlast.
    fn reachable_timeouts(&self) -> &[Timeout] {
        let is_too_long = |timeout: &Timeout| !timeout.is_outlasted_by(self.max_fault_duration());
        &self.timeouts[self.timeouts.partition_point(is_too_long)..]
    }

    /// The short-fault lengths that are at least `min`. The shortest is kept even if it exceeds a quarter of the run.
    fn short_durations(&self, min: Span) -> Vec<Span> {
        let lengths = SHORT_DURATIONS_MS.into_iter().map(Span::from_millis);
        let mut lengths: Vec<_> = lengths.filter(|length| *length >= min).collect();
        lengths
            .truncate(lengths.partition_point(|length| length.0 <= self.run_duration.0 / 4).max(1));
        lengths
    }

    fn max_fault_duration(&self) -> Span {
        self.fraction_of_run(MAX_LENGTH_FRACTION)
    }

    /// A fraction of the run, in whole milliseconds.
    fn fraction_of_run(&self, fraction: f64) -> Span {
        Span::from_millis((self.run_duration.scaled(fraction).as_millis() as u64).max(1))
    }

    /// The last moment at which a fault may begin.
    pub(super) fn latest_start(&self, fault: &Value) -> Span {
        let length = time_field(fault, "lasts").unwrap_or(Span::ZERO);
        (self.run_duration.scaled(LATEST_END_FRACTION) - length)
            .max((self.run_duration - length).scaled(0.5))
    }

    /// Returns up to two shorter variants of a fault: one with the median of the shorter lengths, and one with the next shorter length.
    pub(super) fn shorter_variants(&self, fault: &Value) -> Vec<Value> {
        let remaining_time = self.run_duration - time_field(fault, "at").unwrap_or_default();
        let length_range =
            min_duration(fault)..time_field(fault, "lasts").unwrap_or(remaining_time);
        let shorter_lengths: Vec<_> =
            self.fault_durations.iter().filter(|length| length_range.contains(length)).collect();
        let last_index = shorter_lengths.len().checked_sub(1);
        let mut indices = last_index.map_or(Vec::new(), |last| vec![last / 2, last]);
        indices.dedup();
        let lengths = indices.into_iter().map(|index| json!(shorter_lengths[index].to_string()));
        lengths.map(|length| with_field(fault, "lasts", length)).collect()
    }
}

impl FaultTarget {
    /// Gives a fault a random severity, and aims it at a random process of this target.
    fn randomize_fault(&self, fault: &Value, draw: &impl Fn(u32) -> Draw) -> Option<Value> {
        let mut fault = fault.clone();
        let severity_table = severity_levels();
        let severity_fields: Vec<_> =
            severity_table.iter().filter(|(kind, ..)| fault["fault"] == *kind).collect();
        let (_, field, values) = pick_random(&severity_fields, draw(2))?;
        if let Some(value) = values.as_array().and_then(|values| pick_random(values, draw(3))) {
            fault[*field] = value.clone();
        }
        if let Some(process) = pick_random(&self.processes, draw(4)) {
            let (field, value) = match fault.get("target") {
                Some(_) => ("target", json!(process)),
                None => ("from", json!([process])),
            };
            fault[field] = value;
        }
        Some(fault)
    }
}

/// Returns two lists of zones and regions. Losing a member of the first list leaves some server running. Losing a member of the second leaves a
/// replica of every node running.
fn failure_domains(
    topology: &Topology,
    servers: &[&NodeShape],
    exists: &dyn Fn(&u32) -> bool,
) -> (Vec<String>, Vec<String>) {
    let zone = |process: u32| topology.processes[process as usize].zone.as_str();
    let mut zones: Vec<_> =
        servers.iter().flat_map(|node| node.processes()).filter(exists).map(zone).collect();
    sort::ascending(&mut zones);
    zones.dedup();
    let mut domains: Vec<_> =
        zones.iter().map(|zone| (format!("zone:{zone}"), vec![*zone])).collect();
    let region = |zone: &str| zone.split('/').next().unwrap_or_default().to_owned();
    let regions = zones.chunk_by(|zone, next| region(zone) == region(next));
    let regions = regions.filter(|zones| zones.len() > 1);
    domains.extend(regions.map(|zones| (format!("region:{}", region(zones[0])), zones.to_vec())));
    domains.retain(|(_, lost_zones)| lost_zones.len() < zones.len());
    let targets = domains.iter().map(|(target, _)| target.clone()).collect();
    domains.retain(|(_, lost_zones)| {
        let survives = |node: &&NodeShape| {
            node.member_processes()
                .filter(exists)
                .any(|process| !lost_zones.contains(&zone(process)))
        };
        servers.iter().all(survives)
    });
    (targets, domains.into_iter().map(|(target, _)| target).collect())
}

/// A permanent crash of the target's hosts.
fn host_loss(target: &str) -> Value {
    json!({ "fault": "crash", "target": target, "scope": "host" })
}

fn pick_random<T>(choices: &[T], draw: Draw) -> Option<&T> {
    choices.get(draw.below(choices.len() as u32) as usize)
}

/// The minimum duration of a generated fault.
///
/// The network decides a message's losses and delay when it is sent. A loss or latency fault that ends before the retransmission would
/// therefore look worse than it is, so these faults last at least a second.
fn min_duration(fault: &Value) -> Span {
    let affects_messages = fault["fault"] == "loss" || fault["fault"] == "latency";
    Span::from_millis(if affects_messages { 1000 } else { 0 })
}

/// Reads a fault's time field, such as `at` or `lasts`.
pub(super) fn time_field(fault: &Value, field: &str) -> Option<Span> {
    fault.get(field)?.as_str()?.parse().ok()
}

/// Less severe versions of a fault, mildest first.
pub(super) fn milder_variants(fault: &Value) -> Vec<Value> {
    let mut variants = Vec::new();
    for (_, field, values) in severity_levels().iter().filter(|(kind, ..)| fault["fault"] == *kind)
    {
        let values = values.as_array().map_or(&[][..], Vec::as_slice);
        let current_index = values.iter().position(|value| fault.get(field) == Some(value));
        let milder_values = values[..current_index.unwrap_or(0)].iter();
        variants.extend(milder_values.map(|value| with_field(fault, field, value.clone())));
    }
    variants
}

/// Returns a copy of `fault` with `field` set to `value`.
pub(super) fn with_field(fault: &Value, field: &str, value: Value) -> Value {
    let mut copy = fault.clone();
    copy[field] = value;
    copy
}
