//! Faults and their schedules. Faults injected from the web page are appended to the scenario's fault list.

use std::borrow::Cow;

use netsplit_base::params::example::open_tagged;
use netsplit_base::params::{
    Field, Issues, Kind, Param, Path, Ratio, choices, declare, is_item_name, tagged,
};
use netsplit_base::time::Span;
use serde_json::Value;

/// The duration given to an instantaneous fault, so that timelines can show it.
const INSTANT_DURATION: Span = Span::from_millis(1);

/// An injected fault and its start time.
///
/// Faults that start at the same time are applied in list order, and faults injected interactively are appended to the list. A named
/// fault is addressed by name in paths: `faults.outage.duration` instead of `faults.1.lasts`.
///
/// A fault's target selects processes:
///
/// - `app`: every process of the node `app`.
/// - `app/2`: the node's second process.
/// - `zone:eu/a` or `region:eu`: every process in that zone or region.
/// - `leader:db`: the leader of the store `db` when the fault starts.
/// - `leader:db+1`: that leader and the next replica.
#[derive(Clone, PartialEq, Debug)]
pub struct Fault {
    /// The fields that all faults share, such as name and start time.
    pub occasion: FaultHeader,
    /// The type of fault, with its parameters.
    pub kind: FaultKind,
}

declare! {
    /// The name and start time of a fault, and whether the fault is enabled.
    pub struct FaultHeader {
        /// Name of the fault in parameter paths, such as `outage` in `faults.outage.duration`. A parameter path refers to an unnamed
        /// fault by its zero-based index, as in `faults.0.duration`.
        name: Option<String> = None, @fixed;
        /// Simulated time at which the fault starts.
        at: Span, in 0.0..=86400.0;
        /// Whether the fault is injected; set to false to disable the fault without deleting it.
        enabled: bool = true, @fixed;
    }
}

tagged! {
    /// The type of fault.
    pub enum FaultKind by "fault" {
        /// Crashes processes or whole hosts. A crashed process loses all state that it has not written to disk.
        Crash(Crash) = "crash",
        /// Restarts instances: each instance is unavailable until it has booted again.
        Restart(Restart) = "restart",
        /// Rolling update: replaces instances a few at a time, while a minimum number of instances keep serving requests.
        Rollout(Rollout) = "rollout",
        /// Removes all entries from a cache.
        Flush(Flush) = "flush",
        /// Random outages: each instance fails and recovers independently.
        Outages(Outages) = "outages",
        /// Chaos testing: injects random faults, such as crashes, pauses and network partitions.
        Chaos(Chaos) = "chaos",
        /// Pauses processes, as in a garbage collection (GC) pause. A paused process keeps its state and handles waiting requests when
        /// it resumes.
        Pause(Pause) = "pause",
        /// Slows instances down by multiplying their processing time by a factor.
        Slow(Slow) = "slow",
        /// Network partition: blocks messages between two groups of nodes.
        Cut(NetworkPartition) = "cut",
        /// Adds network latency to links.
        Latency(Latency) = "latency",
        /// Increases the packet loss rate of network links.
        Loss(Loss) = "loss",
        /// Makes instances fail a percentage of requests with an error.
        Errors(Errors) = "errors",
        /// Clock skew: shifts a host's clock or makes it run fast or slow. A clock that runs fast or slow also makes the host's timers
        /// fire early or late.
        Clock(Clock) = "clock",
        /// Changes a parameter during the run.
        Set(Set) = "set",
    }
}

choices! {
    /// The extent of a crash.
    pub enum Scope {
        /// Only the process crashes, so its host stays up and refuses connections.
        Process = "process",
        /// The whole host fails, so requests to it get no response.
        Host = "host",
    }
}

declare! {
    /// Crashes processes or whole hosts. A crashed process loses all state that it has not written to disk.
    pub struct Crash {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The instances to crash: a node name, one instance (`db/2`), a zone (`zone:eu/a`), a region (`region:eu`) or a leader
        /// (`leader:db`). The target `leader:db` means the replica that leads the node `db` when the fault starts.
        target: String;
        /// Whether only the process fails or its whole host fails. After a process crash, the host refuses connections, so callers
        /// fail fast. After a host failure, requests get no response, so callers wait until they time out.
        scope: Scope = Scope::Process;
        /// Erases the disks of the targeted store replicas, so that they return empty, as after a disk failure or a lost volume.
        wipe_disk: bool = false, @fixed;
    }
}

declare! {
    /// Stops instances and starts them again after their boot time.
    pub struct Restart {
        /// The instances to restart.
        target: String;
        /// Boot time: how long a restarted instance stays down.
        boot: Span = Span::from_millis(2000), in 0.000_001..=3600.0;
        /// Erases the disks of the targeted store replicas, so that they return empty, as after a disk failure or a lost volume.
        wipe_disk: bool = false, @fixed;
    }
}

declare! {
    /// Rolling update: replaces instances in turn while a minimum number of instances keep serving.
    /// A service with a `rollout` strategy follows that strategy instead.
    pub struct Rollout {
        /// The instances to replace.
        target: String;
        /// Minimum number of instances that must keep serving during the rolling update.
        serve: u32 = 1, in 0.0..=1000.0;
        /// Boot time of a replacement instance.
        boot: Span = Span::from_millis(2000), in 0.000_001..=3600.0;
        /// Error rate of the newly deployed version: the percentage of its requests that fail.
        errors: Ratio = Ratio(0.0), in 0.0..=1.0;
        /// How many times longer the newly deployed version takes to process a request than the old version.
        slowdown: f64 = 1.0, in 0.01..=10_000.0;
        /// Restarts one instance at a time, without checking that the others are up, in place of `min_available`. It is on by default
        /// if the target is a replicated store and `min_available` is omitted.
        one_at_a_time: bool = false, @fixed;
    }
}

declare! {
    /// Removes all entries from a cache.
    pub struct Flush {
        /// The cache to flush.
        target: String;
    }
}

declare! {
    /// Random outages: each instance fails and recovers independently. The availability of an instance is MTTF / (MTTF + MTTR).
    pub struct Outages {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. When this fault ends, every instance that it has taken down recovers.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The instances that fail: a node name, one instance (`db/2`), a zone (`zone:eu/a`), a region (`region:eu`) or a leader
        /// (`leader:db`). The target `leader:db` means the replica that leads the node `db` when the fault starts.
        target: String;
        /// Mean time to failure (MTTF) of an instance, exponentially distributed.
        mttf: Span = Span::from_millis(99_000), in 0.000_1..=86400.0;
        /// Mean time to repair (MTTR) of an instance, exponentially distributed.
        mttr: Span = Span::from_millis(1_000), in 0.000_1..=86400.0;
        /// Whether only the process fails or its whole host fails. After a process crash, the host refuses connections, so callers
        /// fail fast. After a host failure, requests get no response, so callers wait until they time out.
        scope: Scope = Scope::Process;
    }
}

declare! {
    /// Chaos testing: injects random faults, generated from a seed that is separate from the run's
    /// seed. Each instance gets its own sequence of faults.
    pub struct Chaos {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault. When the
        /// chaos test ends, every fault that it injected ends too.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// Where chaos testing injects faults: node names, instances (`db/2`), zones (`zone:eu/a`) or regions (`region:eu`).
        targets: Vec<String>;
        /// The fault types from which chaos testing picks at random.
        kinds: Vec<ChaosFault> = vec![ChaosFault::Crash, ChaosFault::Pause, ChaosFault::Slow];
        /// Mean time between the random faults that chaos testing injects into one instance, exponentially distributed.
        every: Span = Span::from_millis(10_000), in 0.01..=86400.0;
        /// Mean duration of each random fault that chaos testing injects, exponentially distributed.
        each: Span = Span::from_millis(1_000), in 0.001..=86400.0;
        /// Random seed from which chaos testing generates its faults. The chaos seed is independent of the run's seed, so runs with
        /// different seeds get the same faults.
        seed: u32 = 1, in 0.0..=1_000_000.0;
    }
}

choices! {
    /// A type of fault that chaos testing can inject.
    pub enum ChaosFault {
        /// The process crashes and connections are refused.
        Crash = "crash",
        /// The host fails and requests get no response.
        Host = "host",
        /// The process pauses, as in a stop-the-world garbage collection.
        Pause = "pause",
        /// The instance takes ten times as long to process each request.
        Slow = "slow",
        /// The instance fails half of its requests with an error.
        Errors = "errors",
        /// Messages to and from the instance take 200 ms longer.
        Latency = "latency",
        /// A network partition isolates the instance.
        Cut = "cut",
    }
}

declare! {
    /// Pauses processes, as in a garbage collection (GC) pause. A paused process keeps its state and handles waiting requests when it
    /// resumes.
    pub struct Pause {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The instances to pause.
        target: String;
    }
}

declare! {
    /// Slows instances down by multiplying their processing time by a factor.
    pub struct Slow {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The instances to slow down.
        target: String;
        /// Slowdown factor: how many times longer the instances take to process work that starts during the fault.
        factor: f64 = 10.0, in 0.01..=10_000.0;
        /// Slows the disk instead of processing: each fsync takes `factor` times as long.
        disk: bool = false, @fixed;
    }
}

declare! {
    /// Network partition: blocks messages between two groups of nodes.
    pub struct NetworkPartition {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The nodes, instances, zones or regions on one side of the network partition. The target `leader:db+1` selects two replicas of the node `db`: the current leader and the replica after it in replica order.
        from: Vec<String>;
        /// The second side of the network partition: the nodes, instances, zones or regions that are cut off from those in `from`. By default, the `from` side
        /// is partitioned from all other nodes.
        to: Option<Vec<String>> = None;
        /// Makes the partition asymmetric: only messages sent from the `from` side to the `to` side
        /// are blocked.
        one_way: bool = false;
    }
}

declare! {
    /// Adds network latency to links.
    pub struct Latency {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The nodes, instances, zones or regions at one end of the links that get extra latency. By default, the latency is added to
        /// the links of all nodes.
        from: Option<Vec<String>> = None;
        /// The nodes, instances, zones or regions at the other end of the links that get extra latency. By default, the latency is
        /// added between the `from` nodes and all other nodes.
        to: Option<Vec<String>> = None;
        /// One-way latency added to each message.
        add: Span = Span::from_millis(100), in 0.0..=3600.0;
        /// Makes this entry the slider of one node, instance or link: a property of the system for the whole run, and no incident.
        slider: bool = false, @fixed;
    }
}

declare! {
    /// Increases the packet loss rate of network links.
    pub struct Loss {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The nodes, instances, zones or regions at one end of the links that lose packets. By default, the packet loss affects the
        /// links of all nodes.
        from: Option<Vec<String>> = None;
        /// The nodes, instances, zones or regions at the other end of the links that lose packets. By default, packets are lost
        /// between the `from` nodes and all other nodes.
        to: Option<Vec<String>> = None;
        /// Applies the packet loss in one direction only: to messages sent from the `from` side to
        /// the `to` side.
        one_way: bool = false;
        /// Packet loss rate during the fault. A link whose packet loss rate is already higher than `ratio` keeps its higher rate.
        share: Ratio = Ratio(0.1), in 0.0..=1.0;
        /// Makes this entry the slider of one node, instance or link: a property of the system for the whole run, and no incident.
        slider: bool = false, @fixed;
    }
}

declare! {
    /// Makes instances fail a percentage of requests with an error.
    pub struct Errors {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The instances that return errors.
        target: String;
        /// Error rate: the percentage of requests that fail.
        share: Ratio = Ratio(0.1), in 0.0..=1.0;
        /// Makes this entry the slider of one node, instance or link: a property of the system for the whole run, and no incident.
        slider: bool = false, @fixed;
    }
}

declare! {
    /// Clock skew: shifts a host's clock or makes it run fast or slow. A clock that runs fast or slow also makes the host's timers
    /// fire early or late.
    pub struct Clock {
        /// Duration of the fault. By default, the fault lasts until the end of the run. A duration of 0s disables the fault.
        lasts: Option<Span> = None, in 0.0..=86400.0;
        /// The instances whose clocks are skewed.
        target: String;
        /// How far the skewed clock is from the true time. The skewed clock is ahead of the true time unless `behind` is true.
        offset: Span = Span::ZERO, in 0.0..=86400.0;
        /// If true, the skewed clock is behind the true time by `offset` instead of ahead of it.
        behind: bool = false;
        /// Clock drift: the clock's speed as a multiple of the speed of an accurate clock. A clock with rate 1 is accurate, and a clock with rate 1.1 gains
        /// six minutes per hour.
        rate: f64 = 1.0, in 0.1..=10.0;
    }
}

declare! {
    /// Changes a parameter during the run.
    pub struct Set {
        /// Path of the parameter that the fault changes, such as `nodes.app.concurrency`.
        path: String;
        /// The new value of the parameter.
        value: Value;
    }
}

impl FaultKind {
    /// True if the fault erases or slows disks.
    pub(crate) fn hits_disk(&self) -> bool {
        matches!(
            self,
            Self::Crash(Crash { wipe_disk: true, .. })
                | Self::Restart(Restart { wipe_disk: true, .. })
                | Self::Slow(Slow { disk: true, .. })
        )
    }

    /// True if the entry sets `slider`.
    pub(crate) fn is_marked_slider(&self) -> bool {
        matches!(
            self,
            Self::Latency(Latency { slider: true, .. })
                | Self::Loss(Loss { slider: true, .. })
                | Self::Errors(Errors { slider: true, .. })
        )
    }
}

impl Fault {
    /// The fault's start time, relative to the start of the run.
    pub fn at(&self) -> Span {
        self.occasion.at
    }

    /// False if the fault is disabled or has zero duration. Such a fault has no effect.
    pub fn is_enabled(&self) -> bool {
        let duration = match &self.kind {
            FaultKind::Chaos(chaos) => chaos.lasts,
            _ => self.lasts(),
        };
        self.occasion.enabled && duration != Some(Span::ZERO)
    }

    /// The fault's duration; `None` if it lasts until the end of the run.
    pub fn lasts(&self) -> Option<Span> {
        match &self.kind {
            FaultKind::Crash(fault) => fault.lasts,
            FaultKind::Restart(fault) => Some(fault.boot),
            // Each fault that a chaos test generates has its own duration.
            FaultKind::Flush(_) | FaultKind::Chaos(_) => Some(INSTANT_DURATION),
            FaultKind::Outages(fault) => fault.lasts,
            FaultKind::Pause(fault) => fault.lasts,
            FaultKind::Slow(fault) => fault.lasts,
            FaultKind::Cut(fault) => fault.lasts,
            FaultKind::Latency(fault) => fault.lasts,
            FaultKind::Loss(fault) => fault.lasts,
            FaultKind::Errors(fault) => fault.lasts,
            FaultKind::Clock(fault) => fault.lasts,
            // A rollout's duration depends on how soon the new replicas become ready.
            FaultKind::Rollout(_) | FaultKind::Set(_) => None,
        }
    }

    /// The fault's path in the scenario: by name if it has one, otherwise by index.
    pub fn path(&self, index: usize) -> Path {
        let index_text = index.to_string();
        let name = self.name().filter(|name| is_item_name(name));
        Path::root().child("faults").child(name.unwrap_or(&index_text))
    }
}

/// In JSON, the common fields and the kind-specific fields share one object.
impl Field for Fault {
    const KIND: Kind = Kind::Group;
    const NAMED: bool = true;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut object = open_tagged(value, "fault", FaultKind::WORDS, path, issues)?;
        let tag = FaultKind::read_tag(&mut object, issues)?;
        let common_fields = FaultHeader::read_fields(&mut object, issues);
        let kind = FaultKind::read_variant(tag, &mut object, issues);
        object.close(issues);
        let occasion = common_fields?;
        let kind = kind?;
        Some(Self { occasion, kind })
    }

    fn write(&self) -> Value {
        let mut value = self.kind.write();
        if let (Value::Object(fields), Value::Object(common_fields)) =
            (&mut value, self.occasion.write())
        {
            fields.extend(common_fields);
        }
        value
    }

    fn schema() -> Value {
        let occasion = FaultHeader::schema();
        let mut schema = FaultKind::schema();
        for variant in schema["oneOf"].as_array_mut().into_iter().flatten() {
            if let (Some(properties), Value::Object(common_properties)) =
                (variant["properties"].as_object_mut(), &occasion["properties"])
            {
                properties.extend(common_properties.clone());
            }
            if let (Some(required), Value::Array(common_required)) =
                (variant["required"].as_array_mut(), &occasion["required"])
            {
                required.extend(common_required.iter().cloned());
            }
        }
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.occasion.find(path).or_else(|| self.kind.find(path))
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.occasion.list(prefix, into);
        self.kind.list(prefix, into);
    }

    fn name(&self) -> Option<&str> {
        self.occasion.name.as_deref()
    }
}

/// Enables `one_at_a_time` for the rollouts that default to it. This must happen before parsing, after which an omitted `min_available` is
/// indistinguishable from 1.
pub(super) fn set_default_restart_order(scenario: &mut Cow<'_, Value>) {
    for index in 0..scenario["faults"].as_array().map_or(0, Vec::len) {
        let fault = &scenario["faults"][index];
        let node = &scenario["nodes"][fault["target"].as_str().unwrap_or_default()];
        let has_replication_mode =
            node["replication"]["mode"].as_str().is_some_and(|mode| mode != "single");
        let has_replicated_log = ["locks", "orchestrator"].iter().any(|kind| node["kind"] == *kind)
            && node["replicas"].as_u64() > Some(1);
        let is_replicated =
            has_replication_mode || has_replicated_log || node["replicated"].is_object();
        let is_unset = fault["serve"].is_null() && fault["one_at_a_time"].is_null();
        if fault["fault"] == "rollout" && is_replicated && is_unset {
            scenario.to_mut()["faults"][index]["one_at_a_time"] = true.into();
        }
    }
}
