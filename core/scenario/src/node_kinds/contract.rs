//! The interface between the planner and the node kinds. It keeps the planner independent of any specific kind.

use std::collections::BTreeMap;
use std::slice;
use std::sync::Arc;

use netsplit_base::params::{Issues, Money, Path, shorten, unknown};
use netsplit_base::random::Zipf;
use netsplit_base::topology::Auxiliaries;
use netsplit_base::topology::Subtitle;
use netsplit_engine::plan::{Capabilities, NodeSettings, Notice, Shape};
use netsplit_engine::vocabulary::{MessageKind, RequestKind};
use netsplit_machines::traffic::{self, CoDelSettings, PoolSettings};
use serde_json::Value;

pub use super::shared::SharedFields;
use crate::scenario::phrase::{Phrase, Role};
use crate::scenario::{
    Call, ConnectionLimit, FaultKind, Node, QueueOrder, Queueing, Scenario, Step,
};

/// The context of a node during validation: its name and its scenario.
#[derive(Clone, Copy)]
pub struct NodeContext<'a> {
    /// The scenario that contains the node.
    pub scenario: &'a Scenario,
    /// The name of the node.
    pub name: &'a str,
    /// Returns the kind of a node.
    kind_of_node: fn(&Node) -> &dyn NodeKind,
}

/// True if a JSON value contains a step that publishes to `topic`.
fn publishes(value: &Value, topic: &str) -> bool {
    match value {
        Value::Array(elements) => elements.iter().any(|element| publishes(element, topic)),
        Value::Object(fields) => {
            let step_topic = fields.get("publish").and_then(Value::as_str);
            step_topic == Some(topic) || fields.values().any(|field| publishes(field, topic))
        }
        _ => false,
    }
}

impl<'a> NodeContext<'a> {
    /// Creates the validation context of the node `name`. The function `of` maps any node to its [`NodeKind`] implementation.
    pub fn new(scenario: &'a Scenario, name: &'a str, of: fn(&Node) -> &dyn NodeKind) -> Self {
        Self { scenario, name, kind_of_node: of }
    }

    /// The kind of the node `name`, if it exists.
    pub fn kind_of(&self, name: &str) -> Option<&'a dyn NodeKind> {
        self.scenario.nodes.get(name).map(self.kind_of_node)
    }

    /// The names of the nodes that call `callee`.
    pub(crate) fn callers_of(self, callee: &str) -> impl Iterator<Item = &'a str> {
        self.scenario.nodes.iter().filter_map(move |(name, node)| {
            let callees = (self.kind_of_node)(node).callees(Self { name, ..self });
            callees.iter().any(|candidate| candidate == callee).then_some(&**name)
        })
    }

    /// The topics that the node `name` hosts; empty if there is no such node.
    pub(crate) fn topics_of(&self, name: &str) -> Vec<&'a str> {
        let node = self.scenario.nodes.get(name);
        node.map_or_else(Vec::new, |node| (self.kind_of_node)(node).topics())
    }

    /// True if the node `name` registers its instances with the service registry node `registry`.
    pub(crate) fn registers(&self, name: &str, registry: &str) -> bool {
        let node = self.scenario.nodes.get(name);
        node.is_some_and(|node| (self.kind_of_node)(node).registers_at() == Some(registry))
    }

    /// True if some node publishes to `topic`, either in the current scenario or under any option of a lab control.
    pub(crate) fn is_published(&self, topic: &str) -> bool {
        let nodes = self.scenario.nodes.values();
        let mut topics = nodes.flat_map(|node| (self.kind_of_node)(node).publishes());
        topics.any(|candidate| candidate == topic) || self.may_be_published(topic)
    }

    fn may_be_published(&self, topic: &str) -> bool {
        let options = self.scenario.controls.iter().flat_map(|control| &control.options);
        let mut values = options.flat_map(|option| option.set.values());
        values.any(|value| publishes(value, topic))
    }

    /// True if this node subscribes to the topic.
    pub(crate) fn hears_of(&self, topic: &str) -> bool {
        let nodes = self.scenario.nodes.values();
        let mut subscribers = nodes.flat_map(|node| (self.kind_of_node)(node).subscribers(topic));
        subscribers.any(|name| name == self.name)
    }

    /// The topics of all nodes.
    pub fn topics(&self) -> Vec<&'a str> {
        let nodes = self.scenario.nodes.values();
        nodes.flat_map(|node| (self.kind_of_node)(node).topics()).collect()
    }

    /// Reports an error if `broker` does not host `topic`.
    pub(crate) fn check_event(&self, topic: &str, broker: &str, path: &Path, issues: &mut Issues) {
        let topics = self.topics_of(broker);
        if topics.is_empty() {
            let found = shorten(broker);
            let problem =
                format!("expected the name of the broker that hosts this topic, found \"{found}\"");
            issues.add(&path.child("to"), problem);
        } else if !topics.contains(&topic) {
            let problem = unknown("topic", topic, topics);
            issues.add(&path.child("publish"), problem);
        }
    }

    /// The capabilities of the node `name`, if it exists.
    pub(crate) fn traits_of(&self, name: &str) -> Option<Capabilities> {
        let node = self.scenario.nodes.get(name)?;
        Some((self.kind_of_node)(node).traits())
    }

    /// The transactions that the node `name` declares; `None` if there is no such node.
    pub(crate) fn transactions_of(&self, name: &str) -> Option<Vec<&'a str>> {
        let node = self.scenario.nodes.get(name)?;
        Some((self.kind_of_node)(node).transactions())
    }

    /// Reports a step that names a transaction which its database does not declare.
    pub(crate) fn check_transaction(
        &self,
        database: &str,
        (field, name): (&str, &str),
        path: &Path,
        issues: &mut Issues,
    ) {
        let Some(declared_names) = self.transactions_of(database) else {
            return self.check_calls(&[database], &path.child("at"), issues);
        };
        if declared_names.contains(&name) {
            return;
        }
        let database_name = shorten(database);
        let problem = if declared_names.is_empty() {
            format!(
                "expected a database with transactions, found {database_name}, which declares no transactions"
            )
        } else {
            unknown("transaction", name, declared_names)
        };
        issues.add(&path.child(field), problem);
    }

    /// The name of the database node that defines the transactions sent to node `name`. For a shard router this is the first shard;
    /// for any other node it is `name`.
    pub(crate) fn database_behind<'n>(&self, name: &'n str) -> &'n str
    where
        'a: 'n,
    {
        let shard = self.kind_of(name).and_then(|kind| kind.shards().first());
        shard.map_or(name, String::as_str)
    }

    /// Counts the request handler steps in the scenario that call this node, as `(transaction steps, other steps)`.
    pub(crate) fn steps_calling(&self) -> (usize, usize) {
        fn count_transactions(step: &Step, name: &str) -> usize {
            let is_at_node =
                matches!(step, Step::Transaction(transaction) if transaction.at == name);
            let nested_counts = step.within().map(|step| count_transactions(step, name));
            usize::from(is_at_node) + nested_counts.sum::<usize>()
        }
        let nodes = self.scenario.nodes.values();
        let handlers = nodes.filter_map(|node| (self.kind_of_node)(node).handlers());
        let steps = handlers.flat_map(BTreeMap::values).flatten();
        let callees = steps.clone().flat_map(Step::callees);
        let calls = callees.filter(|callee| *callee == self.name).count();
        let transactions = steps.map(|step| count_transactions(step, self.name)).sum();
        (transactions, calls.saturating_sub(transactions))
    }

    /// The zones of the node `name`; empty if there is no such node.
    pub fn zones_of(&self, name: &str) -> &'a [String] {
        let node = self.scenario.nodes.get(name);
        node.map_or(&[], |node| (self.kind_of_node)(node).hosting().zones)
    }

    /// Reports each callee that does not exist or cannot be called.
    pub(crate) fn check_calls(&self, callees: &[&str], path: &Path, issues: &mut Issues) {
        for callee in callees {
            if let Some(problem) = self.callee_problem(callee) {
                issues.add(path, problem);
            }
        }
    }

    /// Adds an error to `issues` if calls from this node to `callee` have policies such as retries, or a fault sets one. Message sizes
    /// are allowed.
    ///
    /// Use this for edges that carry protocol messages, which ignore call policies. `why` is appended to the error message.
    pub(crate) fn check_no_policies(&self, callee: &str, why: &str, issues: &mut Issues) {
        let route = format!("{}->{callee}", self.name);
        let message = |found: &str| {
            format!(
                "expected no call policy other than request_size and response_size, found {found}; {why}"
            )
        };
        let path = Path::root().child("calls").child(&route);
        if let Some(call) = self.scenario.calls.get(&route) {
            let sizes_only = Call {
                request_size: call.request_size,
                response_size: call.response_size,
                ..Call::default()
            };
            if *call != sizes_only {
                issues.add(&path, message("call policies"));
            }
        }
        let prefix = format!("calls.{route}.");
        for (index, fault) in self.scenario.faults.iter().enumerate() {
            let FaultKind::Set(set) = &fault.kind else {
                continue;
            };
            let policy = set
                .path
                .strip_prefix(&prefix)
                .filter(|field| !["request_size", "response_size"].contains(field));
            if let Some(policy) = policy {
                issues.add(&fault.path(index), message(&shorten(policy)));
            }
        }
    }

    fn callee_problem(&self, callee: &str) -> Option<String> {
        let nodes = &self.scenario.nodes;
        let callee_name = shorten(callee);
        let Some(node) = nodes.get(callee) else {
            return Some(unknown("node", callee, nodes.keys().map(String::as_str)));
        };
        if let Some(reason) = (self.kind_of_node)(node).traits().refuses_calls {
            let kind = node.kind.word();
            return Some(format!(
                "expected a node that accepts calls, found the {kind} {callee_name}; {reason}"
            ));
        }
        (self.name == callee).then(|| {
            format!("expected a call to another node, found that {callee_name} calls itself")
        })
    }
}

/// The context for converting a node's scenario parameters to the settings that the engine runs with.
pub struct Resolver<'a> {
    /// The node's validation context.
    pub site: NodeContext<'a>,
    /// The scenario that contains the node.
    pub scenario: &'a Scenario,
    /// The system's structure (nodes, processes and edges), which does not change during a run.
    pub shape: &'a Shape,
    /// The key distributions, shared by all nodes.
    pub(crate) tables: &'a mut Tables,
    /// Index of the node.
    pub node: u16,
    /// Name of the node.
    pub name: &'a str,
}

impl Resolver<'_> {
    /// The number of processes that a node has at the start of the run. The count in the shape also includes processes that may be added later.
    pub(crate) fn initial_replicas(&self, node: u16) -> u32 {
        let kind = self.site.kind_of(&self.shape.topology.nodes[node as usize].name);
        kind.map_or(0, |kind| kind.hosting().processes())
    }

    /// Looks up a request type by name. Returns `RequestKind(0)`, which means "no type", for an unknown name.
    pub fn kind_of(&self, name: &str) -> RequestKind {
        let mut names = self.scenario.requests.keys();
        let index = names.position(|candidate| candidate == name);
        RequestKind(index.map_or(0, |index| index as u8 + 1))
    }

    /// The Zipf distribution over `keys` keys with this skew.
    ///
    /// # Errors
    /// If there are too many keys.
    pub fn keys(&mut self, keys: u32, skew: f64) -> Result<Zipf, String> {
        self.tables.zipf(keys, skew)
    }
}

/// A guarantee that a stateful node may give its callers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Guarantee {
    /// A read sees every write that was acknowledged before it.
    Fresh,
    /// Linearizability: reads and writes behave as if one process executed them one at a time.
    InOrder,
    /// Durability: every acknowledged write survives the crash of any process.
    Kept,
    /// No replica is wasted: the node tolerates more failures than it would with one replica fewer. This is false for a majority
    /// quorum with an even replica count.
    Spare,
}

/// A guarantee that a node's configuration does not provide, and the settings that fix it.
#[derive(Clone, PartialEq, Debug)]
pub struct Weakness {
    /// The missing guarantee.
    pub promise: Guarantee,
    /// Why the guarantee is missing, as a sentence without a full stop.
    pub why: String,
    /// The `(path, value)` settings that would provide the guarantee. Paths are relative to the node.
    pub fix: Vec<(String, Value)>,
}

impl Weakness {
    /// Creates a weakness from the missing guarantee, the reason and the fix.
    pub fn new(promise: Guarantee, why: impl Into<String>, fix: &[(&str, Value)]) -> Self {
        let to_owned_pair = |(path, value): &(&str, Value)| ((*path).to_owned(), value.clone());
        Self { promise, why: why.into(), fix: fix.iter().map(to_owned_pair).collect() }
    }
}

/// The deployment of a node: its process counts, zones and price.
#[derive(Clone, PartialEq, Debug)]
pub struct Hosting<'a> {
    /// Number of processes that serve requests or store data.
    pub replicas: u32,
    /// Additional processes that store no data, such as coordinators.
    pub auxiliaries: Auxiliaries,
    /// The zones, assigned to the processes round robin.
    pub zones: &'a [String],
    /// The monthly price of one process.
    pub price: Money,
}

impl<'a> Hosting<'a> {
    /// A deployment of `replicas` processes across `zones`, without auxiliary processes.
    pub fn of(replicas: u32, zones: &'a [String], price: Money) -> Self {
        Self { replicas, auxiliaries: Auxiliaries::default(), zones, price }
    }

    /// One process in a zone.
    pub fn one(zone: &'a String, price: Money) -> Self {
        Self::of(1, slice::from_ref(zone), price)
    }

    /// The total number of processes, including auxiliary ones.
    pub fn processes(&self) -> u32 {
        self.replicas + self.auxiliaries.count
    }
}

/// The behaviour of one kind of node, such as a cache: validates the node's parameters and converts them to simulation settings.
pub trait NodeKind: SharedFields {
    /// The node's capability flags, such as whether it is a data store.
    fn traits(&self) -> Capabilities;

    /// Like [`Self::traits`], but may clear the flags of capabilities that the given scenario does not use.
    fn traits_in(&self, _: NodeContext<'_>) -> Capabilities {
        self.traits()
    }

    /// The node's process counts, zones and price.
    fn hosting(&self) -> Hosting<'_>;

    /// The cost of the node's initial instances, in dollars per month. A failover monitor is not charged.
    fn monthly_cost(&self) -> f64 {
        let hosting = self.hosting();
        hosting.price.0 * f64::from(hosting.processes() - u32::from(self.has_failover_monitor()))
    }

    /// True if the node's highest-numbered process is a monitor or controller that triggers failover.
    fn has_failover_monitor(&self) -> bool {
        false
    }

    /// True if keys are partitioned among the node's processes, so that callers pick a process by consistent hashing.
    fn shards_by_key(&self) -> bool {
        false
    }

    /// The concurrency limit of each process, if any.
    fn concurrency(&self) -> Option<u32> {
        None
    }

    /// The connection limit of each process, if any.
    fn accepts(&self) -> Option<&ConnectionLimit> {
        self.connection_limit()
    }

    /// The node's subtitle in the diagram. `processes` is their number, such as `3 replicas`; `None` for a single process.
    fn detail(&self, processes: Option<String>) -> Subtitle;

    /// The words on the node's card in the architecture diagram.
    fn role(&self, _: NodeContext<'_>) -> Role {
        Role::of(Phrase::each(self.detail(None).parts()))
    }

    /// The nodes that this node calls.
    fn callees(&self, site: NodeContext<'_>) -> Vec<String> {
        site.scenario.callees(site.name).into_iter().map(str::to_owned).collect()
    }

    /// The `(callee, endpoint)` pairs that the node's settings refer to, excluding those in handler steps.
    fn endpoint_calls(&self) -> Vec<(&String, &String)> {
        Vec::new()
    }

    /// The names of the node's transactions. Callers refer to them by index in this list.
    fn transactions(&self) -> Vec<&str> {
        Vec::new()
    }

    /// True if the named transaction writes nothing.
    fn is_read_only(&self, _transaction: &str) -> bool {
        false
    }

    /// The shards among which this node partitions keys.
    fn shards(&self) -> &[String] {
        &[]
    }

    /// The name of the service registry that the node's processes register with, if any.
    fn registers_at(&self) -> Option<&str> {
        None
    }

    /// The topics that the node hosts.
    fn topics(&self) -> Vec<&str> {
        Vec::new()
    }

    /// The nodes that subscribe to one of this node's topics.
    fn subscribers(&self, _topic: &str) -> &[String] {
        &[]
    }

    /// The topics that this node publishes to.
    fn publishes(&self) -> Vec<&str> {
        let steps = self.handlers().into_iter().flat_map(BTreeMap::values);
        let events = steps.flatten().flat_map(Step::events);
        events.map(|event| event.publish.as_str()).collect()
    }

    /// The kinds of message that other nodes exchange with this node.
    fn messages(&self) -> &'static [MessageKind] {
        CALL_MESSAGES
    }

    /// The message kinds that the node's own processes exchange.
    fn peer_messages(&self) -> &'static [MessageKind] {
        &[]
    }

    /// True if the node's processes exchange datagrams by default, as gossip protocols do.
    fn gossips(&self) -> bool {
        false
    }

    /// Reports validation errors that the range checks of single values cannot find.
    fn check(&self, _: NodeContext<'_>, _: &Path, _: &mut Issues) {}

    /// Warnings about valid settings that have no effect, or probably not the intended one.
    fn notices(&self, _: NodeContext<'_>, _: &Path) -> Vec<Notice> {
        Vec::new()
    }

    /// The guarantees, such as durability, that this configuration does not provide. They are used for design advice and are not
    /// validation errors.
    fn weaknesses(&self) -> Vec<Weakness> {
        Vec::new()
    }

    /// The steps of each handler, by handler name.
    fn handlers(&self) -> Option<&BTreeMap<String, Vec<Step>>> {
        None
    }

    /// True if any call from this node to the named callee may write.
    fn writes_to(&self, _: NodeContext<'_>, _: &str) -> bool {
        true
    }

    /// Resolves the node's parameters to its simulation settings.
    ///
    /// # Errors
    /// If a value cannot be resolved, such as too large a number of keys.
    fn settings(&self, resolver: &mut Resolver<'_>) -> Result<NodeSettings, Issues>;
}

/// Formats a thread count for a node's subtitle: `1 thread`, `8 threads`.
pub(crate) fn slots(limit: Option<u32>) -> String {
    match limit {
        None => "no thread limit".to_owned(),
        Some(1) => "1 thread".to_owned(),
        Some(count) => format!("{count} threads"),
    }
}

/// Kinds of messages between a caller and a callee.
const CALL_MESSAGES: &[MessageKind] = &[
    MessageKind::Read,
    MessageKind::Write,
    MessageKind::CompareAndSet,
    MessageKind::Success,
    MessageKind::Failure,
];

/// The settings of a pool with `slots` threads. A `queue` of `None` is unbounded.
pub(crate) fn pool(slots: Option<u32>, queue: Option<u32>, queueing: &Queueing) -> PoolSettings {
    PoolSettings {
        slots,
        queue,
        order: match queueing.order {
            QueueOrder::Fifo => traffic::QueueDiscipline::Fifo,
            QueueOrder::Lifo => traffic::QueueDiscipline::Lifo,
            QueueOrder::AdaptiveLifo => traffic::QueueDiscipline::Adaptive,
            QueueOrder::Priority => traffic::QueueDiscipline::Priority,
            QueueOrder::Shares => traffic::QueueDiscipline::Shares,
        },
        codel: queueing
            .codel
            .as_ref()
            .map(|codel| CoDelSettings { target: codel.target, interval: codel.interval }),
    }
}

/// A cache of key distributions. Their tables are large, so workloads with the same keys share one.
#[derive(Default)]
pub(crate) struct Tables {
    /// The distributions, keyed by key count and skew.
    popularity: BTreeMap<(u32, u64), Zipf>,
    /// The keys that each cache node holds at the start of the run. Later changes to the settings do not affect them.
    pub(crate) warm_keys: BTreeMap<u16, Arc<[Vec<u32>]>>,
}

/// The maximum total number of keys in a plan's tables. Each key takes 12 bytes.
const MAX_KEYS: u32 = 4_000_000;

impl Tables {
    /// The Zipf distribution over `keys` keys with this skew.
    ///
    /// # Errors
    /// If there are too many keys.
    pub(crate) fn zipf(&mut self, keys: u32, skew: f64) -> Result<Zipf, String> {
        let cache_key = (keys, skew.to_bits());
        if let Some(distribution) = self.popularity.get(&cache_key) {
            return Ok(distribution.clone());
        }
        let total_keys = keys + self.popularity.keys().map(|(keys, _)| keys).sum::<u32>();
        if total_keys > MAX_KEYS {
            return Err(format!("expected at most {MAX_KEYS} keys in total, found {total_keys}"));
        }
        let distribution = Zipf::new(keys, skew)?;
        self.popularity.insert(cache_key, distribution.clone());
        Ok(distribution)
    }
}
