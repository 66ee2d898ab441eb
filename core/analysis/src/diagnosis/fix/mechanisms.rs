//! The settings that affect each mechanism.

use netsplit_engine::vocabulary::Outcome;

use Owner::{Call, Node, Replication};
use Setting::{Decisive, Relevant};
use netsplit_scenario::internal::cause::{Delay, Mechanism, Vacancy};

/// The object that holds a setting.
enum Owner {
    Node,
    /// The node's `replication`.
    Replication,
    Call,
}

/// A setting, by its path in its owner.
enum Setting {
    Relevant(Owner, &'static str),
    /// Its default can decide a result.
    Decisive(Owner, &'static str),
}

const READ_QUORUM: Setting = Relevant(Replication, "read");
const WRITE_QUORUM: Setting = Relevant(Replication, "write");
const ELECTION_TIMEOUT: Setting = Relevant(Replication, "election_timeout");
const REPLICATION_TIMEOUT: Setting = Relevant(Replication, "timeout");
const REPLICAS: Setting = Relevant(Node, "replicas");
const CALL_TIMEOUT: Setting = Relevant(Call, "timeout");
const REPLICATION_FACTOR: Setting = Relevant(Replication, "replicas");

/// The paths of the settings at a node and a call, the most relevant first, each with true if its default can decide a result.
/// A node or call may have only some of them.
pub fn mechanism_settings(mechanism: Mechanism, node: &str, call: &str) -> Vec<(String, bool)> {
    let resolve = |setting: &Setting| {
        let (Relevant(owner, key) | Decisive(owner, key)) = setting;
        let path = match owner {
            Node => format!("nodes.{node}.{key}"),
            Replication => format!("nodes.{node}.replication.{key}"),
            Call => format!("calls.{call}.{key}"),
        };
        (path, matches!(setting, Decisive(..)))
    };
    settings_of(mechanism).iter().map(resolve).collect()
}

#[rustfmt::skip]
fn settings_of(mechanism: Mechanism) -> &'static [Setting] {
    use Mechanism as M;
    match (mechanism, mechanism.delay()) {
        (M::DisjointQuorums, _) => &[Decisive(Replication, "read"), REPLICATION_FACTOR, Decisive(Replication, "write")],
        (M::PartialWrite, _) => &[READ_QUORUM, REPLICATION_FACTOR, Decisive(Replication, "write_back")],
        (_, Some(Delay::Replica | Delay::Replication)) => &[READ_QUORUM, REPLICATION_FACTOR, WRITE_QUORUM, Relevant(Node, "read"), Relevant(Node, "write")],
        (M::ReplicaDown | M::Minority | M::Failed(Outcome::Unavailable), _) | (_, Some(Delay::NoQuorum)) => &[WRITE_QUORUM, REPLICATION_FACTOR, READ_QUORUM],
        (M::UnreplicatedTail, _) => &[Relevant(Replication, "lag"), Relevant(Replication, "batch"), Decisive(Replication, "acknowledge")],
        (M::LaggingReplica, _) => &[Relevant(Replication, "lag"), Relevant(Replication, "batch"), Relevant(Replication, "reads")],
        (M::IsolatedReplica, _) => &[Relevant(Replication, "reads"), READ_QUORUM, WRITE_QUORUM],
        (M::SloppyQuorum, _) => &[Relevant(Replication, "spares"), Relevant(Replication, "handoff"), READ_QUORUM, WRITE_QUORUM],
        (_, Some(Delay::Heartbeat)) => &[Relevant(Replication, "heartbeat"), Relevant(Replication, "reads")],
        (_, Some(Delay::FollowerLag)) => &[Relevant(Replication, "lag"), Relevant(Replication, "batch")],
        (_, Some(Delay::Leaderless(Vacancy::SplitVote))) => &[Relevant(Replication, "election_spread")],
        (_, Some(Delay::Leaderless(Vacancy::NoMajority | Vacancy::NoCommitQuorum))) => &[
            REPLICATION_FACTOR, Relevant(Replication, "election_quorum"), Relevant(Replication, "commit_quorum"),
        ],
        (_, Some(Delay::Leaderless(Vacancy::Deposed))) => &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT, Decisive(Replication, "pre_vote")],
        (_, Some(Delay::Leaderless(Vacancy::RareHeartbeats))) => &[ELECTION_TIMEOUT, Relevant(Replication, "heartbeat")],
        (_, Some(Delay::Leaderless(Vacancy::SlowVotes))) => &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT, Relevant(Node, "fsync")],
        (_, Some(Delay::Leaderless(_))) => &[ELECTION_TIMEOUT, REPLICATION_TIMEOUT],
        (_, Some(Delay::Preempted | Delay::BallotBackoff)) => &[Decisive(Replication, "proposers"), Relevant(Replication, "backoff")],
        (M::OlderTimestamp, _) => &[Decisive(Replication, "read_before_write"), Decisive(Replication, "hybrid_clock")],
        (M::DelayedWrite, _) => &[Relevant(Call, "retry.idempotent_only")],
        (M::CpuSaturated, _) => &[Relevant(Node, "cpu.cores"), REPLICAS],
        (M::HeldThreads | M::CallTimeout, _) => &[CALL_TIMEOUT],
        (M::RetryLoad, _) => &[Relevant(Call, "retry.attempts"), Relevant(Call, "retry.budget")],
        (M::RetryDenied, _) => &[Relevant(Call, "retry.active"), Relevant(Call, "retry.budget"), Relevant(Call, "retry.tokens")],
        (M::RevisitedHost, _) => &[Relevant(Call, "retry.host")],
(M::Unflushed, _) => &[Relevant(Replication, "durability")],
        (M::EmptyDisk, _) => &[REPLICATION_FACTOR, WRITE_QUORUM, READ_QUORUM, REPLICATION_TIMEOUT],
        (M::DeposedLeader, _) => &[Decisive(Replication, "fencing")],
        (M::Overwritten, _) => &[Decisive(Replication, "conflicts")],
        (M::LostUpdate | M::WriteSkew, _) => &[Decisive(Node, "isolation")],
        (M::CachedCopy, _) => &[Decisive(Node, "ttl"), Decisive(Node, "hit_ratio")],
        (M::LaggingProjection, _) | (_, Some(Delay::ProjectionLag)) => &[Decisive(Node, "poll")],
        (M::StaleHolder | M::SlowHolder, _) | (_, Some(Delay::LeaseExpiry)) => &[Decisive(Node, "lease")],
        (M::Vetoed, _) => &[Relevant(Node, "refuse")],
        (M::Hedged, _) | (_, Some(Delay::HedgeDelay)) => &[Relevant(Call, "hedge.after")],
        (M::Failed(Outcome::BreakerOpen), _) => &[Relevant(Call, "breaker.failures"), Decisive(Call, "breaker.open")],
        (M::Failed(Outcome::BulkheadFull), _) => &[Decisive(Call, "bulkhead.permits")],
        (M::Failed(Outcome::TooManyRequests), _) => &[
            Decisive(Node, "limit.rate"), Decisive(Call, "limit.rate"), Decisive(Node, "limit.limit"), Decisive(Call, "limit.limit"),
        ],
        (M::Failed(Outcome::NoConnection), _) | (_, Some(Delay::Connection)) => &[Decisive(Call, "connections.size")],
        (_, Some(Delay::Admission)) => &[Decisive(Call, "bulkhead.permits"), Decisive(Call, "limit.rate"), CALL_TIMEOUT],
        (_, Some(Delay::Permit)) => &[Relevant(Node, "limit.wait"), Relevant(Node, "limit.rate")],
        (_, Some(Delay::Throttled)) => &[Relevant(Node, "cpu.limit")],
        (_, Some(Delay::Disk)) => &[Decisive(Node, "fsync")],
        (_, Some(Delay::Backoff)) => &[Relevant(Call, "retry.backoff"), Decisive(Call, "retry.base"), Decisive(Call, "retry.cap")],
        (M::Failed(Outcome::Rejected), _) | (_, Some(Delay::Queue)) => &[Decisive(Node, "concurrency"), REPLICAS],
        (M::Shed | M::Burst | M::BusyThreads, _) => &[Relevant(Node, "concurrency"), REPLICAS],
        (M::TimedOut(Delay::Work), _) => &[
            Relevant(Node, "timeout"), CALL_TIMEOUT, Decisive(Node, "handlers"), Decisive(Node, "work"),
            Decisive(Node, "read"), Decisive(Node, "write"), Decisive(Node, "transactions"),
        ],
        (_, Some(Delay::Work)) => &[
            Relevant(Node, "concurrency"), REPLICAS, Decisive(Node, "handlers"), Decisive(Node, "work"),
            Decisive(Node, "read"), Decisive(Node, "write"), Decisive(Node, "transactions"),
        ],
        (M::Spent(Delay::Timer | Delay::CompensationRetry | Delay::StepRetry), _) => &[Decisive(Node, "timeout"), Decisive(Replication, "timeout")],
        (M::TimedOut(_), _) => &[Relevant(Node, "timeout"), CALL_TIMEOUT],
        (M::Down | M::Crashed | M::NoInstance | M::Failed(_), _) => &[
            Relevant(Call, "retry.attempts"), REPLICAS, Relevant(Call, "health_check.interval"), Relevant(Call, "health_check.fall"),
            Relevant(Call, "eject.failures"),
        ],
        _ => &[],
    }
}
