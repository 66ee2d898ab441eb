//! The mechanisms that can spoil each result. A measured cause names only the largest part of a harm, often only the fault that exposes a
//! missing guarantee, and many results have none.
#![cfg_attr(
    not(test),
    expect(clippy::enum_glob_use, reason = "the rows of the table would not fit on their lines")
)]

use netsplit_scenario::cause::Mechanism::*;
use netsplit_scenario::cause::{Delay, Mechanism};

use super::cures::Cure;
use super::mechanisms::Untraced::{self, *};
use super::mechanisms::{cures_of, cures_of_untraced};

/// The cures of the mechanisms that can spoil the metric or verdict `id`.
pub(super) fn cures_of_suspects(id: &str) -> impl Iterator<Item = Cure> {
    let rows = SUSPECTS.iter().filter(move |(results, ..)| results.contains(&id));
    rows.flat_map(|(_, untraced, traced)| {
        let cures = untraced.iter().copied().flat_map(cures_of_untraced).copied();
        cures.chain(traced.iter().copied().flat_map(cures_of))
    })
}

#[rustfmt::skip]
const SUSPECTS: &[(&[&str], &[Untraced], &[Mechanism])] = &[
    (&["duplicates", "no-event-twice", "events_twice", "events_repeated", "published_twice", "exactly-once"], &[], &[CompetingRelays, AppliedTwice, DelayedWrite, AtMostOnce]),
    (&["linearizable", "sequential"], &[], &[DisjointQuorums, DeposedLeader, PartialWrite, OlderTimestamp, UnreplicatedTail, Unflushed, DelayedWrite]),
    (&["stale_reads", "stale_answers", "stale_cost", "outdated", "bounded-staleness"], &[], &[DisjointQuorums, DeposedLeader, CachedCopy]),
    (&["read-your-writes", "monotonic-reads"], &[], &[IsolatedReplica, CachedCopy, UnreplicatedTail, OlderTimestamp]),
    (&["causal", "causal-reads", "monotonic-writes", "writes-follow-reads"], &[MissingDependency], &[IsolatedReplica, OlderTimestamp]),
    (&["nothing-lost", "writes_lost"], &[], &[Unflushed, UnreplicatedTail, Overwritten, OlderTimestamp]),
    (&["updates-kept", "updates_lost", "items_back", "conflicts_found"], &[], &[Overwritten]),
    (&["election-safety", "leader-completeness", "state-machine-safety", "log-matching", "one-majority", "one-value"], &[], &[DisjointMajorities, Unflushed, DeposedLeader]),
    (&["complete", "converges", "lacking"], &[MissedWrite], &[]),
    (&["all-or-compensated", "nothing-stuck"], &[], &[RepeatedStep, UncompensatedStep, LateStep, PresumedAbort, UnreplicatedTail]),
    (&["atomic", "money-conserved"], &[], &[UnilateralDecision, UncompensatedStep, AtMostOnce, Reordered, Discarded]),
    (&["nobody-in-doubt", "in_doubt", "left_in_doubt", "locked"], &[], &[Spent(Delay::InDoubtLock)]),
    (&["serializable", "anomalies", "rules-hold", "adds-up"], &[], &[LostUpdate, StaleHolder, RepeatedStep, UncompensatedStep]),
    (&["mutual-exclusion"], &[], &[StaleHolder]),
    (&["no-event-lost", "events_lost", "dead_letters"], &[UnconfirmedPublish], &[AtMostOnce, Discarded, Expired]),
    (&["events-in-order"], &[], &[Reordered, Resent]),
    (&["rows-and-events", "rows_untold", "events_phantom"], &[DualWrite], &[UnreplicatedTail, Unflushed]),
    (&["orders-whole", "orders_torn", "phantoms"], &[], &[Reordered, AtMostOnce]),
    (&["replay-equals-state", "wrong_states"], &[], &[FaultyHandler]),
    (&["no-forgery", "forgeries_accepted"], &[ForgedRequest], &[]),
    (&["data-at-home"], &[ForeignShard], &[]),
    (&["amplification", "peak", "finished"], &[ExcessAttempts], &[]),
    (&["wasted"], &[AbandonedWork], &[]),
    (&["store_peak"], &[CacheStampede], &[]),
    (&["hit_ratio"], &[EarlyEviction], &[]),
    (&["ballots", "contested", "longest_decree"], &[], &[Spent(Delay::Preempted)]),
    (&["keys_moved", "largest_shard", "busiest_shard"], &[UnevenPlacement], &[]),
    (&["backlog", "event_p99", "event_mean", "drained", "partition_lag", "chain_p99", "chain_mean"], &[SerialDelivery], &[FailingEvent]),
    (&["rebalances", "ownerless"], &[], &[Rebalancing]),
    (&["outbox_p99", "projection_lag", "projection_mean", "projection_behind"], &[], &[PollInterval]),
    (&["replay_time", "replayed", "rebuilt"], &[], &[Replaying]),
    (&["no-crash-loop", "restarts", "liveness_restarts", "oom_kills", "poison_crashes", "serving", "longest_start", "connections_refused"], &[CrashLoop], &[]),
    (&["aborted_at_shutdown"], &[AbruptShutdown], &[]),
    (&["scaling_reversals"], &[Flapping], &[]),
    (&["throttled_periods"], &[], &[Spent(Delay::Throttled)]),
    (&["misdirected", "forgotten", "delisted"], &[StaleEndpoints], &[]),
    (&["cost", "cost_per_million"], &[IdleReplicas], &[]),
];

#[cfg(test)]
mod tests {
    use netsplit_scenario::results::{Declaration, ResultKind};

    use super::super::cures::Class;
    use super::{SUSPECTS, cures_of_suspects};

    #[test]
    fn every_listed_result_exists() {
        for id in SUSPECTS.iter().flat_map(|(results, ..)| *results) {
            assert!(Declaration::of(id).is_some(), "{id}");
        }
    }

    #[test]
    fn a_new_verdict_on_data_needs_a_suspect_with_a_guarantee() {
        let verdicts = Declaration::all()
            .filter(|result| result.kind == ResultKind::Verdict && result.family.is_about_data());
        let lacks_guarantee = |id: &&str| {
            cures_of_suspects(id).all(|cure| cure.definition().class != Class::Guarantee)
        };
        let uncured: Vec<_> = verdicts.map(|verdict| verdict.id).filter(lacks_guarantee).collect();
        assert_eq!(
            uncured,
            ["one-shard-a-key", "both-or-neither", "projections-whole", "one-leader"]
        );
    }
}
