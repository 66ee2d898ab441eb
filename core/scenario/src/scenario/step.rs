//! The steps of a service's request handlers.

mod flow;

use std::collections::BTreeMap;

use netsplit_base::params::{Field, Issues, Kind, Param, Path, Ratio, choices, declare, one_entry};
use netsplit_base::random::Distribution;
use netsplit_base::time::Span;
use serde_json::{Value, json};

pub use flow::{
    Arm, AsyncSteps, CorrelatedWait, CorrelatedWork, EndpointCall, ParallelSteps, Repeat, StepLists,
};
use flow::{has_correlation, has_step_lists};

/// One step of a service's request handler, such as processing or a downstream call.
#[derive(Clone, PartialEq, Debug)]
pub enum Step {
    /// Processing that keeps the thread busy for a duration drawn from this distribution.
    Work(Distribution),
    /// A call to another node; the handler fails if the call does.
    Call(String),
    /// Calls to several nodes at once; all must succeed.
    Parallel(Vec<String>),
    /// Fire-and-forget calls to several nodes; their results are ignored.
    Async(Vec<String>),
    /// Reads the request's key from a store, even if the request is a write.
    Read(String),
    /// A compare-and-set on the named store: writes the request's key only if its value is unchanged since the preceding read.
    /// Otherwise the handler fails with a conflict.
    CompareAndSet(String),
    /// Steps with a fallback that runs if one of them fails.
    Try(TryElse),
    /// A cache lookup with nested steps. A read request skips the nested steps on a cache hit.
    Cached(Cached),
    /// Scatter-gather: many concurrent calls to one node, where a subset of successful responses can be enough.
    FanOut(FanOut),
    /// Runs a named transaction on a database.
    Transaction(Transaction),
    /// Steps that run while holding a distributed lock.
    Locked(Locked),
    /// Fails the handler at random, with a probability for each HTTP status.
    Fail(BTreeMap<String, Ratio>),
    /// Publishes an event to a topic.
    Publish(Publish),
    /// A call to a named endpoint of a service.
    Endpoint(EndpointCall),
    /// A wait that holds the thread and uses no CPU.
    Wait(Distribution),
    /// Processing whose duration is correlated with other steps of the same client request.
    CorrelatedWork(CorrelatedWork),
    /// A wait whose duration is correlated with other steps of the same client request.
    CorrelatedWait(CorrelatedWait),
    /// One of several step lists, chosen at random by weight.
    Branch(Vec<Arm>),
    /// Steps that run several times.
    Repeat(Repeat),
    /// Step lists that run at once; all must succeed.
    ParallelSteps(ParallelSteps),
    /// Step lists that run in the background.
    AsyncSteps(AsyncSteps),
    /// Poison requests: this percentage of client requests crashes the replica that handles them.
    Poison(Ratio),
}

declare! {
    /// Publishes an event with the request's key to a topic.
    pub struct Publish {
        /// The topic to which this step publishes an event.
        publish: String, @fixed;
        /// The broker to which this step publishes the event.
        to: String, @fixed;
        /// Makes the handler wait until the broker acknowledges the published event. When `confirmed` is true, the handler fails if the broker does not acknowledge the event.
        confirmed: bool = true;
        /// Publishes the new event and acknowledges the consumed event in one atomic transaction, as in Kafka transactions. A
        /// transactional publish must go to the same broker that delivered the consumed event.
        transactional: bool = false;
    }
}

declare! {
    /// Scatter-gather: many parallel calls to one node, such as a search over all shards of an index.
    pub struct FanOut {
        /// The node that receives the parallel calls. Each call is routed separately to one of its instances.
        fan_out: String, @fixed;
        /// Number of parallel calls in the fan-out.
        calls: u32 = 10, in 1.0..=1000.0;
        /// Number of fan-out calls that must respond before the handler continues. If `need` is omitted or exceeds `calls`, the
        /// handler waits for all responses. A request that continues without all fan-out responses counts as a fallback (degraded
        /// response).
        need: Option<u32> = None, in 0.0..=1000.0;
        /// How long a fan-out waits for all responses; after this time, the handler continues once it has `need` responses. By default, a fan-out
        /// ends as soon as the required number of responses (`need`) has arrived.
        within: Option<Span> = None, in 0.000_01..=3600.0;
    }
}

declare! {
    /// Runs a database transaction. The handler fails if the transaction is declined or aborted.
    pub struct Transaction {
        /// Name of the transaction to run, which must be defined in the database's `transactions` parameter.
        transaction: String, @fixed;
        /// The database that runs the transaction.
        at: String, @fixed;
    }
}

declare! {
    /// Runs steps while holding the lock for the request's key. Transactions in these steps carry
    /// the lock's fencing token.
    pub struct Locked {
        /// The lock service from which this step acquires the lock for the request's key.
        locked: String, @fixed;
        /// The steps to run while the lock is held. The handler releases the lock at the end of this critical section, even if a step fails.
        /// If the handler crashes or exceeds its deadline, the lock stays held until its lease expires.
        r#do: Steps, @fixed;
    }
}

declare! {
    /// Cache-aside: a read that hits the cache skips the `load` steps.
    pub struct Cached {
        /// The cache in which this step looks up the request's key (cache-aside).
        cached: String, @fixed;
        /// The steps that access the underlying data, which run on a cache miss and on every write. After a cache miss, the value that
        /// the `load` steps return is stored in the cache.
        load: Steps, @fixed;
        /// How a write updates or invalidates the cached value.
        on_write: OnWrite = OnWrite::Invalidate;
        /// How a read proceeds if its cache lookup fails. If storing or invalidating a cache entry fails, the handler always ignores the error.
        on_error: OnCacheError = OnCacheError::Load;
    }
}

choices! {
    /// What a read does if its cache lookup fails.
    pub enum OnCacheError {
        /// A failed cache lookup is treated as a cache miss, so the `load` steps run.
        Load = "load",
        /// If the cache lookup fails, the whole `cached` step fails, so that an enclosing `try` step can fall back to another cache.
        Fail = "fail",
    }
}

choices! {
    /// How a write updates or invalidates the cached value.
    pub enum OnWrite {
        /// The writer invalidates the cache entry and waits for the cache to respond.
        Invalidate = "invalidate",
        /// The writer invalidates the cache entry asynchronously, so the invalidation may arrive late or be lost.
        Event = "event",
        /// Write-through: the writer stores the new value in the cache and waits for the cache to respond.
        Update = "update",
        /// A write leaves the old value in the cache until the entry expires.
        Nothing = "nothing",
    }
}

declare! {
    /// Runs a list of steps, and runs fallback steps if one of them fails.
    pub struct TryElse {
        /// The steps to attempt first; if one of them fails, the `else` steps run.
        r#try: Steps, @fixed;
        /// The fallback steps that run if a step in `try` fails. If `else` is empty, the handler ignores the failure and continues.
        r#else: Steps = Steps(Vec::new()), @fixed;
        /// Whether a response from the `else` steps counts as degraded (a fallback), which excludes it from goodput. Set `degraded` to false if the `else` steps return a complete response, for example by failing over to another region.
        degraded: bool = true, @fixed;
    }
}

/// A list of nested steps.
#[derive(Clone, PartialEq, Debug)]
pub struct Steps(pub Vec<Step>);

impl Field for Steps {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        Vec::read(value, path, issues).map(Self)
    }

    fn write(&self) -> Value {
        self.0.write()
    }

    /// The schema uses a `$ref`, because steps are recursive. See [`super::schema`].
    fn schema() -> Value {
        json!({ "type": "array", "items": { "$ref": "#/$defs/step" } })
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        self.0.find(path)
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        self.0.list(prefix, into);
    }
}

impl Step {
    /// The nodes that this step and its nested steps call.
    pub fn callees(&self) -> Vec<&str> {
        let nested_callees = self.within().flat_map(Self::callees);
        let direct_callees = self.own_callees().iter().map(String::as_str);
        nested_callees.chain(direct_callees).collect()
    }

    /// The nodes that this step itself calls.
    pub(crate) fn own_callees(&self) -> &[String] {
        match self {
            Self::Parallel(callees) | Self::Async(callees) => callees,
            Self::Call(callee)
            | Self::Read(callee)
            | Self::CompareAndSet(callee)
            | Self::Endpoint(EndpointCall { call: callee, .. })
            | Self::FanOut(FanOut { fan_out: callee, .. })
            | Self::Transaction(Transaction { at: callee, .. })
            | Self::Publish(Publish { to: callee, .. })
            | Self::Cached(Cached { cached: callee, .. })
            | Self::Locked(Locked { locked: callee, .. }) => std::slice::from_ref(callee),
            Self::Work(_)
            | Self::Wait(_)
            | Self::CorrelatedWork(_)
            | Self::CorrelatedWait(_)
            | Self::Fail(_)
            | Self::Poison(_)
            | Self::Try(_)
            | Self::Branch(_)
            | Self::Repeat(_)
            | Self::ParallelSteps(_)
            | Self::AsyncSteps(_) => &[],
        }
    }

    /// The step lists nested directly in this step, each with its dotted path relative to this step.
    pub fn bodies(&self) -> Vec<(String, &[Self])> {
        fn with_indexed_paths<'a>(field: &str, lists: &'a StepLists) -> Vec<(String, &'a [Step])> {
            let lists = lists.0.iter().enumerate();
            lists.map(|(index, steps)| (format!("{field}.{index}"), &steps.0[..])).collect()
        }
        match self {
            Self::Try(step) => {
                vec![("try".to_owned(), &step.r#try.0[..]), ("else".to_owned(), &step.r#else.0[..])]
            }
            Self::Cached(step) => vec![("load".to_owned(), &step.load.0[..])],
            Self::Locked(Locked { r#do, .. }) | Self::Repeat(Repeat { r#do, .. }) => {
                vec![("do".to_owned(), &r#do.0[..])]
            }
            Self::Branch(arms) => {
                let arms = arms.iter().enumerate();
                arms.map(|(index, arm)| (format!("branch.{index}.do"), &arm.r#do.0[..])).collect()
            }
            Self::ParallelSteps(step) => with_indexed_paths("parallel", &step.parallel),
            Self::AsyncSteps(step) => with_indexed_paths("async", &step.r#async),
            Self::Work(_)
            | Self::Wait(_)
            | Self::CorrelatedWork(_)
            | Self::CorrelatedWait(_)
            | Self::Call(_)
            | Self::Endpoint(_)
            | Self::Parallel(_)
            | Self::Async(_)
            | Self::Read(_)
            | Self::CompareAndSet(_)
            | Self::FanOut(_)
            | Self::Transaction(_)
            | Self::Fail(_)
            | Self::Poison(_)
            | Self::Publish(_) => Vec::new(),
        }
    }

    /// The steps nested directly in this one.
    pub fn within(&self) -> impl Iterator<Item = &Self> {
        self.bodies().into_iter().flat_map(|(_, steps)| steps)
    }

    /// This step and the steps within it, at any depth.
    pub(crate) fn with_descendants(&self) -> Vec<&Self> {
        let mut steps = vec![self];
        steps.extend(self.within().flat_map(Self::with_descendants));
        steps
    }

    /// The events that this step and its nested steps publish.
    pub fn events(&self) -> Vec<&Publish> {
        match self {
            Self::Publish(publish) => vec![publish],
            _ => self.within().flat_map(Self::events).collect(),
        }
    }

    /// The nesting depth: 1 for a step without nested steps.
    pub fn depth(&self) -> usize {
        1 + self.within().map(Self::depth).max().unwrap_or_default()
    }

    fn share_param() -> Param {
        Param {
            name: "share",
            kind: Kind::Share,
            help: "Percentage of requests that fail with this HTTP status.".to_owned(),
            min: 0.0,
            max: 1.0,
            ..Self::work_param()
        }
    }

    fn poison_param() -> Param {
        Param {
            name: "poison",
            help: "Percentage of client requests that are poison messages, which crash the replica at this step on every attempt, including retries and redeliveries.".to_owned(),
            ..Self::share_param()
        }
    }

    fn wait_param() -> Param {
        Param {
            name: "wait",
            help: "Time for which this step holds the thread without using the CPU.".to_owned(),
            ..Self::work_param()
        }
    }

    fn work_param() -> Param {
        Param {
            name: "work",
            kind: Kind::Distribution,
            help: "Processing time of this handler step.".to_owned(),
            min: f64::NEG_INFINITY,
            max: f64::INFINITY,
            default: Value::Null,
            bare: Value::Null,
            optional: false,
            takes_percentage: false,
            required: true,
            live: true,
            tag: false,
        }
    }
}

one_entry! {
    Step {
        [Try(TryElse) = "try": "{\"try\": [steps], \"else\": [steps]}"]
        [Cached(Cached) = "cached": "{\"cached\": \"cache\", \"load\": [steps]}"]
        [FanOut(FanOut) = "fan_out": "{\"fan_out\": \"node\", \"calls\": number}"]
        [Locked(Locked) = "locked": "{\"locked\": \"locks\", \"do\": [steps]}"]
        [Transaction(Transaction) = "transaction": "{\"transaction\": \"name\", \"at\": \"database\"}"]
        [Publish(Publish) = "publish": "{\"publish\": \"topic\", \"to\": \"broker\"}"]
        [Endpoint(EndpointCall) = "endpoint": "{\"call\": \"service\", \"endpoint\": \"name\"}"]
        [Repeat(Repeat) = "repeat": "{\"repeat\": number, \"do\": [steps]}"]
        [ParallelSteps(ParallelSteps) = "parallel" if has_step_lists: "{\"parallel\": [[steps]]}"]
        [AsyncSteps(AsyncSteps) = "async" if has_step_lists: "{\"async\": [[steps]]}"]
        [CorrelatedWork(CorrelatedWork) = "work" if has_correlation: "{\"work\": time, \"correlation\": percentage}"]
        [CorrelatedWait(CorrelatedWait) = "wait" if has_correlation: "{\"wait\": time, \"correlation\": percentage}"]
        /// Processing time, as a constant or a distribution. It occupies a thread.
        Work(Distribution) = "work": "time",
        /// Calls this node and waits for the response. The handler fails if the call fails.
        Call(String) = "call": "node",
        /// Calls these nodes concurrently. Every call must succeed.
        Parallel(Vec<String>) = "parallel": "[nodes]",
        /// Calls these nodes without waiting for their responses.
        Async(Vec<String>) = "async": "[nodes]",
        /// Reads the request's key from this store, even if the request is a write.
        Read(String) = "read": "store",
        /// Writes the key to this store if it is unchanged since the preceding `read`; otherwise the handler fails with a conflict.
        CompareAndSet(String) = "compare_and_set": "store",
        /// Fails the request at random: a map from HTTP status to probability.
        Fail(BTreeMap<String, Ratio>) = "fail": "{status: share}",
        /// A delay that holds the thread and uses no CPU, as a constant or a distribution.
        Wait(Distribution) = "wait": "time",
        /// Runs one of several lists of steps, chosen at random by weight.
        Branch(Vec<Arm>) = "branch": "[{\"weight\": number, \"do\": [steps]}]",
        /// Poison requests: this percentage of client requests crashes the replica.
        Poison(Ratio) = "poison": "percentage",
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        match (self, path) {
            (Self::Work(_), ["work"]) => Some(Self::work_param()),
            (Self::Try(guarded), _) => guarded.find(path),
            (Self::Cached(cached), _) => cached.find(path),
            (Self::FanOut(step), _) => step.find(path),
            (Self::Transaction(step), _) => step.find(path),
            (Self::Locked(step), _) => step.find(path),
            (Self::Publish(step), _) => step.find(path),
            (Self::Fail(shares), ["fail", status]) => shares.contains_key(*status).then(Self::share_param),
            (Self::Wait(_), ["wait"]) => Some(Self::wait_param()),
            (Self::Poison(_), ["poison"]) => Some(Self::poison_param()),
            (Self::Branch(arms), ["branch", rest @ ..]) => arms.find(rest),
            (Self::Endpoint(step), _) => step.find(path),
            (Self::CorrelatedWork(step), _) => step.find(path),
            (Self::CorrelatedWait(step), _) => step.find(path),
            (Self::Repeat(step), _) => step.find(path),
            (Self::ParallelSteps(step), _) => step.find(path),
            (Self::AsyncSteps(step), _) => step.find(path),
            (_, _) => None,
        }
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        match self {
            Self::Work(_) => into.push((format!("{prefix}.work"), Self::work_param())),
            Self::Try(guarded) => guarded.list(prefix, into),
            Self::Cached(cached) => cached.list(prefix, into),
            Self::FanOut(step) => step.list(prefix, into),
            Self::Transaction(step) => step.list(prefix, into),
            Self::Locked(step) => step.list(prefix, into),
            Self::Publish(step) => step.list(prefix, into),
            Self::Wait(_) => into.push((format!("{prefix}.wait"), Self::wait_param())),
            Self::Poison(_) => into.push((format!("{prefix}.poison"), Self::poison_param())),
            Self::Branch(arms) => arms.list(&format!("{prefix}.branch"), into),
            Self::Endpoint(step) => step.list(prefix, into),
            Self::CorrelatedWork(step) => step.list(prefix, into),
            Self::CorrelatedWait(step) => step.list(prefix, into),
            Self::Repeat(step) => step.list(prefix, into),
            Self::ParallelSteps(step) => step.list(prefix, into),
            Self::AsyncSteps(step) => step.list(prefix, into),
            Self::Fail(shares) => {
                let listed = shares.keys().map(|status| format!("{prefix}.fail.{status}"));
                into.extend(listed.map(|path| (path, Self::share_param())));
            }
            Self::Call(_)
            | Self::Parallel(_)
            | Self::Async(_)
            | Self::Read(_)
            | Self::CompareAndSet(_) => {}
        }
    }
}
