//! The typed cause of a harm: a place, a mechanism and a witness.
//!
//! Each pattern splits its metrics into [`Part`]s beside the code that measures them, so the parts add up to the metric.

mod family;
mod harm;
mod name;
pub mod words;

pub use family::{Family, is_latency};
pub use harm::Harm;

use netsplit_base::time::Instant;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::plan::{Plan, Shape};
use netsplit_engine::vocabulary::{NO_REQUEST, Outcome};
use netsplit_machines::resilience::BreakerSettings;
use serde::{Deserialize, Serialize};

/// The process or call to which a cause is attributed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Place {
    /// A process, identified by its index.
    Process(u32),
    /// A call, identified by the index of its route (caller-to-callee edge).
    Call(u16),
}

impl Place {
    /// The node of the process, or the callee of the call.
    pub fn node(self, shape: &Shape) -> u16 {
        match self {
            Self::Process(process) => shape.processes[process as usize].node,
            Self::Call(route) => shape.routes[usize::from(route)].to,
        }
    }

    /// Display text for the resources that a request waits for at this process or call during an internal wait, such as `a lock`.
    pub fn awaits(self, shape: &Shape) -> &'static str {
        let node = match self {
            Self::Process(process) => shape.processes[process as usize].node,
            Self::Call(route) => shape.routes[route as usize].from,
        } as usize;
        if shape.traits[node].grants_locks {
            "a lock"
        } else if shape.topology.nodes[node].kind == "orchestrator" {
            "the participants and the log"
        } else {
            "the operation to complete"
        }
    }

    /// Maps a process to the first process of its node, so that times can be grouped by node.
    #[must_use]
    pub fn of_node(self, shape: &Shape) -> Self {
        match self {
            Self::Process(process) => {
                let node = shape.processes[process as usize].node;
                Self::Process(shape.topology.nodes[node as usize].first)
            }
            Self::Call(_) => self,
        }
    }

    /// The name of the node or the call.
    pub fn name(self, shape: &Shape) -> String {
        let topology = &shape.topology;
        match self {
            Self::Process(process) => {
                let node = shape.processes[process as usize].node;
                topology.nodes[node as usize].label.clone()
            }
            Self::Call(route) => {
                let route = &topology.routes[route as usize];
                let [from, to] =
                    [route.from, route.to].map(|node| &topology.nodes[node as usize].label);
                format!("{from} to {to}")
            }
        }
    }
}

/// The cause of a harm: a mechanism, and the process or call at which it acts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Cause {
    /// How the harm arises.
    pub mechanism: Mechanism,
    /// The process or call at which the harm arises.
    pub place: Place,
}

/// A measured circumstance that contributes to a main cause.
#[derive(Clone, Copy, Debug)]
pub enum Factor {
    /// This activity holds the threads that requests queue for.
    HeldThreads(Cause),
    /// Retries on this route return to an instance that is down, although an untried instance is up.
    RevisitedHost(u16),
    /// A write of the counterexample was executed more than once at this node.
    DuplicateWrite(u16),
}

/// A kind of work that a design names.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Work {
    /// The requests of this type.
    Requests(String),
    /// The events of this topic.
    Events(String),
}

/// The occurrence that shows a cause.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Witness {
    /// The time of the occurrence.
    pub at: Instant,
    /// The client request, which also identifies a saga, a transaction or an event. `None` for an election.
    pub request: Option<u32>,
}

/// The contribution of one occurrence to a metric.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Part {
    /// The cause of the occurrence.
    pub cause: Cause,
    /// The time and request of the occurrence.
    pub witness: Witness,
    /// The contribution, in the metric's unit.
    pub amount: f64,
}

/// The reason why a store has no working leader.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Vacancy {
    /// Too few replicas are running.
    NoMajority,
    /// Enough replicas are running to elect a leader, but too few to commit.
    NoCommitQuorum,
    /// The leader has stepped down, because the failover monitor has not renewed its lease.
    SelfFenced,
    /// Enough replicas are running, but none reaches a quorum.
    Partitioned,
    /// No replica that reaches a quorum has started an election.
    Unnoticed,
    /// The leader gets no responses from a quorum, and its heartbeats keep the followers from electing another.
    DeafLeader,
    /// The leader is paused or cut off, and is back before any replica starts an election.
    AbsentLeader,
    /// No successor has been appointed.
    Failover,
    /// Several candidates split the vote, and none wins.
    SplitVote,
    /// A candidate times out in less than a round trip.
    SlowVotes,
    /// The only candidate fails to win the election.
    LostElection,
    /// The eventual winner, or a pre-candidate, collects votes.
    Voting,
    /// The leader has transferred its leadership, and its successor collects votes.
    Handover,
    /// A replica has started a higher term although the leader was working.
    Deposed,
    /// A working leader is deposed because the election timeout is below the heartbeat interval.
    RareHeartbeats,
}

/// An activity that takes time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Delay {
    /// Queueing for a thread.
    Queue,
    /// Service time.
    Work,
    /// The process has used up its CPU quota.
    Throttled,
    /// Network transit between nodes.
    Network,
    /// Transit that packet loss has prolonged.
    Retransmission,
    /// A message is blocked by a network partition.
    Partition,
    /// A fault loses one message.
    LostMessage,
    /// Waiting for a call policy to admit an attempt.
    Admission,
    /// Waiting for a connection to open or to become free.
    Connection,
    /// Backoff before a retry.
    Backoff,
    /// An attempt that did not produce the response.
    FailedAttempt,
    /// A slow attempt, until its hedge is sent.
    HedgeDelay,
    /// The process is down.
    Downtime,
    /// The process is paused.
    Pause,
    /// A disk sync.
    Disk,
    /// Network transit between the replicas of a node.
    Replication,
    /// Queueing and service time at the replica that completes a quorum.
    Replica,
    /// Too few replicas are reachable for a quorum.
    NoQuorum,
    /// The store has no working leader.
    #[serde(skip)]
    Leaderless(Vacancy),
    /// A Paxos ballot that another proposer preempts.
    Preempted,
    /// A Paxos proposer's backoff after it has lost a ballot.
    BallotBackoff,
    /// Waiting for a lock.
    Lock,
    /// Waiting for a lock that an in-doubt transaction holds.
    InDoubtLock,
    /// Waiting until the lease of a lock's holder expires.
    LeaseExpiry,
    /// Waiting until a leader ships its log to a follower.
    FollowerLag,
    /// Waiting until a consensus leader sends its next heartbeat.
    Heartbeat,
    /// Waiting until a projection has applied an event.
    ProjectionLag,
    /// A saga's backoff before it retries a compensation.
    CompensationRetry,
    /// A saga's backoff before it retries a forward step.
    StepRetry,
    /// Waiting until a limiter node grants a permit.
    Permit,
    /// Failed deliveries of an event, and the pauses between them.
    Redelivery,
    /// Waiting for a protocol's timer.
    Timer,
    /// Time inside a process that no record accounts for.
    Unknown,
}

impl Delay {
    /// Classifies a wait before an attempt. It is for a connection if no other policy of the route can make a call wait.
    pub fn before_attempt(plan: &Plan, route: u16, at: Instant) -> Self {
        let settings = &settings_at(plan, at).routes[usize::from(route)];
        let queues = settings
            .gates
            .iter()
            .flatten()
            .filter(|gate| gate.downcast::<BreakerSettings>().is_none());
        if settings.has_pool && queues.count() == 1 { Self::Connection } else { Self::Admission }
    }
}

/// The way in which a harm arises.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Mechanism {
    /// Time is spent in this activity.
    #[serde(skip)]
    Spent(Delay),
    /// A timeout expires, mostly during this activity.
    #[serde(skip)]
    TimedOut(Delay),
    /// The run ends, mostly during this activity.
    #[serde(skip)]
    Unfinished(Delay),
    /// A request gets no response while its saga compensates, mostly during this activity.
    #[serde(skip)]
    Compensating(Delay),
    /// A callee or a call policy fails an attempt.
    #[serde(skip)]
    Failed(Outcome),
    /// An attempt fails while the store has no working leader.
    #[serde(skip)]
    NoLeader(Vacancy),
    /// An attempt fails while a partition separates its replica from a quorum.
    Minority,
    /// A caller knows no usable instance of its callee, and sends nothing.
    #[serde(skip)]
    NoInstance,
    /// A queue drops an attempt that it had admitted.
    Shed,
    /// A process that is down refuses the connection.
    Down,
    /// A process is down because it failed its liveness probes.
    Killed,
    /// A process crashes during the attempt.
    Crashed,
    /// An attempt gets no quorum while a replica is down.
    ReplicaDown,
    /// A process rebuilds its state from an event log.
    Replaying,
    /// An attempt outlasts the hedge delay.
    Hedged,
    /// A participant rejects a step or votes no.
    Vetoed,
    /// A coordinator restarts without a decision.
    PresumedAbort,
    /// A 3PC participant commits or aborts without its coordinator.
    UnilateralDecision,
    /// A read quorum has no replica in common with a write quorum.
    DisjointQuorums,
    /// A write is stored as a hint outside its replicas.
    SloppyQuorum,
    /// A later write has a lower timestamp.
    OlderTimestamp,
    /// An attempt of an earlier write arrives after a later write, and gets the higher timestamp.
    DelayedWrite,
    /// A replica has not applied a write yet.
    LaggingReplica,
    /// A partition separates a replica from its peers.
    IsolatedReplica,
    /// A leader serves although a higher term has a leader.
    DeposedLeader,
    /// A cache entry is older than a write.
    CachedCopy,
    /// A projection has not applied an event yet.
    LaggingProjection,
    /// A new leader lacks the write.
    UnreplicatedTail,
    /// Conflict resolution keeps another write.
    Overwritten,
    /// A write was acknowledged before it was durable.
    Unflushed,
    /// A replica has lost its disk.
    EmptyDisk,
    /// A former lock holder acts.
    StaleHolder,
    /// A fencing token rejects a former lock holder.
    Fenced,
    /// A transaction is the victim of a deadlock.
    Deadlock,
    /// A transaction overwrites a value that it has not seen.
    LostUpdate,
    /// Two transactions each change a value that the other has read.
    WriteSkew,
    /// A broker discards an event that no subscriber has processed.
    Discarded,
    /// An event outlives its retention period.
    Expired,
    /// A broker delivers an event again.
    Redelivered,
    /// A broker does not repeat a failed delivery.
    AtMostOnce,
    /// An event reaches its delivery limit.
    DeadLetter,
    /// The network duplicates a datagram.
    DuplicatedMessage,
    /// A sender repeats an acknowledged call after its restart.
    Resent,
    /// Several relays of an outbox publish the same row.
    CompetingRelays,
    /// A subscriber applies an event again.
    AppliedTwice,
    /// A subscriber handles the events of a request in another order than they were published.
    Reordered,
    /// Events that were held up before the broker arrive together.
    Burst,
    /// A consumer group reassigns its partitions.
    Rebalancing,
    /// Events wait until their consumer polls.
    PollInterval,
    /// An event that fails repeatedly blocks its partition.
    FailingEvent,
    /// The replicas' views of the membership allow two majorities with no replica in common.
    DisjointMajorities,
    /// A write in flight has reached the replicas of one read, and not those of a later read.
    PartialWrite,
    /// A replica accepts a write before it has received another to the same key.
    ConcurrentWrite,
    /// Replicas accept concurrent writes to a key during a network partition.
    PartitionedWrite,
    /// A merge of concurrent versions undoes an update.
    Merged,
    /// An event handler computes a wrong state.
    FaultyHandler,
    /// A running lock holder outlasts its lease.
    SlowHolder,
    /// A retry applies a saga step again.
    RepeatedStep,
    /// A saga step commits and is then rejected, so it gets no compensation.
    RejectedStep,
    /// Nothing undoes a step of a saga that has rolled back.
    UncompensatedStep,
    /// A saga step takes effect after its compensation.
    LateStep,
    /// A compensation undoes more than its step has done.
    ExtraCompensation,
    /// A server refuses a connection, because it has reached its limit.
    ConnectionLimit,
    /// A participant refuses the retry of a saga step, because the first attempt is still running.
    StepInProgress,
    /// A node uses all its cores. Like all further mechanisms except the last, it is only a link in a chain of causes.
    CpuSaturated,
    /// A node's threads are occupied by the node itself.
    BusyThreads,
    /// Calls on a route occupy the threads of their caller.
    HeldThreads,
    /// Calls on a route occupy all connections of its pool.
    HeldConnections,
    /// Calls on a route wait for threads or connections whose holders wait for those calls: a deadlock.
    WaitCycle,
    /// A route retries a call whose write takes effect all the same.
    RepeatedWrite,
    /// A service commits a row and publishes its event without a transaction around both.
    SeparateWrites,
    /// The leader of a store is in another region than before, and so further from its callers or its followers.
    MovedLeader,
    /// A route still leads to a replica that another has replaced as the leader.
    FormerLeader,
    /// Retries on a route occupy the threads of their callee.
    RetryLoad,
    /// The timeout of a route expires.
    CallTimeout,
    /// A retry budget or another limit on retries stops a failed call.
    RetryDenied,
    /// Retries return to an instance that is down, although an untried instance is up.
    RevisitedHost,
    /// A route's load balancing sends far more than an equal share of its calls to the one replica that is in trouble.
    SkewedBalancing,
    /// A route's load balancing ignores load, so a slow replica keeps its full share of the calls.
    BlindBalancing,
    /// A token bucket rejects calls although their mean rate is below its limit.
    SmallBurst,
    /// The partitions or the in-flight limit of a topic cap the events that a subscriber handles at once.
    DeliveryLimit,
    /// The recording does not show the mechanism.
    Unknown,
}

impl Mechanism {
    /// True if requests wait in a node's queue, or find it full.
    pub fn is_queueing(self) -> bool {
        self.delay() == Some(Delay::Queue) || self == Self::Failed(Outcome::Rejected)
    }

    /// True for a wait that lasts as long as a fault.
    pub fn is_stall(self) -> bool {
        matches!(self.delay(), Some(Delay::Partition | Delay::Pause | Delay::Downtime))
    }

    /// The reason why a store has no working leader, if that is the mechanism.
    pub fn vacancy(self) -> Option<Vacancy> {
        match self.delay()? {
            Delay::Leaderless(reason) => Some(reason),
            _ => None,
        }
    }

    /// True if too few replicas of a store are up.
    pub fn lacks_replicas(self) -> bool {
        self == Self::ReplicaDown
            || self.delay() == Some(Delay::NoQuorum)
            || matches!(self.vacancy(), Some(Vacancy::NoMajority | Vacancy::NoCommitQuorum))
    }

    /// True if the mechanism results from a failed attempt of the same request, at the same node.
    pub fn follows_failed_attempt(self) -> bool {
        matches!(
            self,
            Self::Spent(Delay::FailedAttempt | Delay::Backoff | Delay::Redelivery)
                | Self::StepInProgress
                | Self::RepeatedStep
                | Self::LateStep
                | Self::AtMostOnce
                | Self::DeadLetter
                | Self::Redelivered
        )
    }

    /// Attributes this mechanism to a process.
    pub fn at(self, process: u32) -> Cause {
        Cause { mechanism: self, place: Place::Process(process) }
    }

    /// Attributes this mechanism to a route.
    pub fn on(self, route: u16) -> Cause {
        Cause { mechanism: self, place: Place::Call(route) }
    }
}

impl Cause {
    /// One occurrence of this cause.
    pub fn hits(self, request: u32, at: Instant) -> Part {
        let request = (request != NO_REQUEST).then_some(request);
        Part { cause: self, witness: Witness { at, request }, amount: 1.0 }
    }
}

impl Part {
    /// For a duration that starts at its witness: true if it lasts until `end`, allowing for rounding.
    pub fn lasts_until(&self, end: Instant) -> bool {
        self.amount + 1e-6 >= (end - self.witness.at).as_secs()
    }

    /// The same occurrence with another amount.
    #[must_use]
    pub fn weighing(self, amount: f64) -> Self {
        Self { amount, ..self }
    }
}

/// Converts occurrences to parts of a ratio with this denominator.
pub(crate) fn divide_by_total(total: usize, mut parts: Vec<Part>) -> Vec<Part> {
    for part in &mut parts {
        part.amount /= total as f64;
    }
    parts
}
