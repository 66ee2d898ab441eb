//! The declaration of every metric and verdict.

use super::Damage::{
    DeadLettered, Duplicated, Failed, Fallback, Lost, Refused, Reordered, Slow, Stale,
};
use super::DurationKind::{Censorable, Completed};
use super::Precondition::{FaultAndRecovery, Recovery};
use super::{Article, Declaration, count, duration, metric, verdict};
use crate::cause::Family::{
    Backlog, DataLoss, Failures, Latency, Leaderless, Other, Resilience, WrongData,
};
use crate::cause::Harm;

pub(super) static RESULTS: &[Declaration] = &[
    metric("availability", Failures)
        .with_article(Article::None)
        .measures(Harm::Failures)
        .means(Failed),
    metric("goodput", Failures)
        .with_article(Article::None)
        .restates("availability")
        .explained_by(&[Harm::Failures, Harm::Fallbacks]),
    duration("p50", Latency, Censorable),
    duration("p99", Latency, Censorable).means(Slow),
    metric("amplification", Other).general(),
    metric("offered", Other),
    metric("throughput", Other).with_article(Article::None),
    metric("worst_second", Failures).explained_by(&[Harm::Failures]).biased_by_closed_loops(),
    duration("mean", Latency, Censorable).general().biased_by_closed_loops(),
    duration("p90", Latency, Censorable),
    duration("p95", Latency, Censorable),
    duration("p999", Latency, Censorable),
    duration("mean_success", Latency, Completed).general().biased_by_closed_loops(),
    duration("p50_success", Latency, Completed).general(),
    duration("p99_success", Latency, Completed).general(),
    metric("fallbacks", Other).measures(Harm::Fallbacks).means(Fallback),
    metric("peak", Other),
    metric("messages", Other).with_article(Article::Number),
    metric("wasted", Other),
    metric("unfinished", Other),
    duration("finished", Other, Completed),
    metric("error_budget", Failures).restates("availability").explained_by(&[Harm::Failures]),
    metric("burn_rate", Failures).explained_by(&[Harm::Failures]).biased_by_closed_loops(),
    duration("incident_cost", Other, Censorable),
    metric("incidents_per_year", Other),
    metric("stale_reads", WrongData)
        .with_article(Article::Share)
        .measures(Harm::StaleReads)
        .means(Stale),
    duration("outdated", WrongData, Completed)
        .restates("stale_reads")
        .explained_by(&[Harm::StaleResponses, Harm::StaleReads]),
    metric("stale_answers", WrongData)
        .with_article(Article::Share)
        .restates("stale_reads")
        .measures(Harm::StaleResponses)
        .means(Stale),
    metric("stale_cost", WrongData).restates("stale_reads").measures(Harm::StaleCost),
    duration("settled", Other, Censorable),
    duration("visible_after", Other, Completed),
    metric("store_peak", Other).with_article(Article::The),
    metric("cost", Other).priced().general(),
    metric("cost_per_million", Other).priced(),
    metric("peak_replicas", Other),
    metric("final_replicas", Other),
    metric("scaling_reversals", Other),
    metric("aborted_at_shutdown", Other),
    metric("updated_replicas", Other),
    metric("rollbacks", Other),
    duration("rollout_time", Other, Censorable),
    metric("writes_lost", DataLoss).measures(Harm::LostWrites).means(Lost),
    count("invariant_violations", "rules-hold"),
    count("wrong_rows", "adds-up"),
    count("lock_violations", "mutual-exclusion"),
    count("torn_sagas", "all-or-compensated"),
    count("stuck_sagas", "nothing-stuck"),
    count("torn_transactions", "atomic"),
    count("torn_reads", "both-or-neither"),
    count("misplaced_writes", "one-shard-a-key"),
    count("writes_abroad", "data-at-home"),
    count("overdue_reads", "bounded-staleness"),
    count("causal_violations", "causal"),
    count("reordered_events", "events-in-order").means(Reordered),
    count("misprocessed_events", "exactly-once"),
    duration("leaderless", Leaderless, Censorable).measures(Harm::Leaderless),
    duration("first_leader", Other, Censorable),
    metric("terms", Other).measures(Harm::Elections),
    duration("two_majorities", WrongData, Censorable).measures(Harm::SplitMajorities),
    metric("snapshots_installed", Other),
    metric("ballots", Other).with_article(Article::Number),
    metric("contested", Other).with_article(Article::Share),
    duration("longest_decree", Other, Censorable),
    metric("lacking", Other).needs(Recovery),
    metric("hints", Other),
    duration("handed_over", Other, Censorable),
    duration("replication_lag", Other, Censorable),
    metric("updates_lost", WrongData).measures(Harm::LostUpdates).means(Lost),
    metric("items_back", WrongData).measures(Harm::ResurrectedItems),
    metric("conflicts", Other).with_article(Article::Share).measures(Harm::Conflicts),
    metric("conflicts_found", Other).with_article(Article::Share),
    duration("everywhere", Other, Censorable),
    duration("convergence", Other, Completed).needs(FaultAndRecovery),
    metric("sagas_compensated", Other).with_article(Article::Share).measures(Harm::Compensations),
    duration("saga_p99", Other, Censorable).restates("p50").measures(Harm::SagaDuration),
    metric("money_in_transit", Other),
    metric("hit_ratio", Other),
    metric("aborts", Other).with_article(Article::Share).measures(Harm::Aborts),
    metric("anomalies", WrongData).with_article(Article::Share).measures(Harm::Anomalies),
    duration("lock_wait", Other, Censorable).measures(Harm::LockWait),
    metric("expired_leases", Other).with_article(Article::Share).measures(Harm::ExpiredLeases),
    metric("busiest_shard", Other),
    metric("largest_shard", Other),
    metric("keys_moved", Other).with_article(Article::Share),
    duration("rebalancing", Other, Censorable),
    metric("cross_shard", Other).with_article(Article::Share),
    duration("in_doubt", Other, Censorable).measures(Harm::InDoubt),
    metric("left_in_doubt", Other),
    duration("locked", Other, Censorable),
    metric("transactions_aborted", Other).measures(Harm::CommitAborts),
    metric("transaction_messages", Other).with_article(Article::Number),
    metric("transaction_round_trips", Other).with_article(Article::Number),
    duration("event_p99", Backlog, Censorable)
        .explained_by(&[Harm::Backlog])
        .means(Slow)
        .per_topic(),
    duration("event_mean", Backlog, Censorable).explained_by(&[Harm::Backlog]).per_topic(),
    metric("backlog", Backlog).with_article(Article::The).measures(Harm::Backlog).per_topic(),
    duration("drained", Backlog, Completed).explained_by(&[Harm::Backlog]).needs(FaultAndRecovery),
    metric("events_lost", DataLoss).measures(Harm::LostEvents).means(Lost).per_topic(),
    metric("dead_letters", DataLoss).measures(Harm::DeadLetters).means(DeadLettered).per_topic(),
    metric("redelivered", Other),
    metric("events_twice", WrongData)
        .restates("duplicates")
        .measures(Harm::RepeatedEvents)
        .means(Duplicated)
        .per_topic(),
    metric("rebalances", Other),
    duration("ownerless", Other, Censorable),
    metric("partition_lag", Backlog).with_article(Article::The).explained_by(&[Harm::Backlog]),
    duration("chain_p99", Backlog, Censorable).explained_by(&[Harm::Backlog]),
    duration("chain_mean", Backlog, Censorable).explained_by(&[Harm::Backlog]),
    metric("published_twice", Other),
    metric("in_sync", Other).with_article(Article::The),
    duration("out_of_sync", Other, Completed),
    metric("rows_untold", WrongData).measures(Harm::UnpublishedRows).needs(Recovery).means(Lost),
    metric("events_phantom", WrongData).measures(Harm::PhantomEvents),
    metric("events_repeated", Other),
    duration("outbox_p99", Other, Censorable),
    duration("order_p99", Other, Censorable),
    metric("phantoms", WrongData).measures(Harm::LeakedReservations).needs(Recovery),
    metric("phantoms_passing", Other).measures(Harm::ReleasedReservations),
    metric("orders_torn", WrongData).measures(Harm::InconsistentOrders).needs(Recovery),
    duration("replay_time", Other, Completed),
    metric("replayed", Other),
    metric("wrong_states", WrongData).measures(Harm::WrongStates),
    metric("wrong_answers", Other).with_article(Article::Share).measures(Harm::WrongReads),
    duration("projection_lag", Other, Censorable),
    duration("projection_mean", Other, Censorable),
    metric("projection_behind", Other).with_article(Article::The),
    duration("rebuilt", Other, Censorable),
    metric("serving", Other),
    metric("started", Other),
    duration("longest_start", Other, Censorable),
    metric("restarts", Other),
    metric("cpu_utilisation", Other),
    metric("throttled_periods", Other).with_article(Article::Share),
    metric("oom_kills", Other),
    metric("poison_crashes", Other),
    duration("detection", Other, Censorable),
    duration("all_know", Other, Censorable),
    metric("false_alarms", Other),
    metric("member_messages", Other).with_article(Article::Number),
    metric("false_suspicions", Other),
    metric("misdirected", Other),
    duration("delisted", Other, Censorable),
    duration("forgotten", Other, Censorable),
    metric("wrongly_delisted", Other),
    metric("connections_tried", Other),
    metric("connections_refused", Other).measures(Harm::RefusedConnections).means(Refused),
    metric("connections_most", Other),
    metric("pooler_connections", Other),
    duration("recovery", Failures, Completed)
        .explained_by(&[Harm::Failures, Harm::Fallbacks])
        .needs(FaultAndRecovery),
    metric("duplicates", WrongData).measures(Harm::Duplicates).means(Duplicated),
    metric("marked_down", Other),
    metric("readiness_failures", Other),
    metric("liveness_restarts", Other),
    metric("forgeries_accepted", Other),
    verdict("linearizable", WrongData)
        .explained_by(&[Harm::StaleReads, Harm::ReadInversions])
        .sized_by("stale_reads"),
    verdict("sequential", WrongData),
    verdict("read-your-writes", WrongData)
        .explained_by(&[Harm::StaleResponses])
        .sized_by("stale_answers"),
    verdict("monotonic-reads", WrongData),
    verdict("monotonic-writes", WrongData),
    verdict("writes-follow-reads", WrongData),
    verdict("causal-reads", WrongData),
    verdict("bounded-staleness", WrongData).explained_by(&[Harm::StaleReads]),
    verdict("nothing-lost", DataLoss)
        .called("durability check")
        .explained_by(&[Harm::LostWrites])
        .sized_by("writes_lost"),
    verdict("election-safety", WrongData)
        .explained_by(&[Harm::SplitMajorities, Harm::BrokenAgreement]),
    verdict("leader-completeness", WrongData)
        .explained_by(&[Harm::SplitMajorities, Harm::BrokenAgreement]),
    verdict("state-machine-safety", WrongData)
        .explained_by(&[Harm::SplitMajorities, Harm::BrokenAgreement]),
    verdict("log-matching", WrongData).explained_by(&[Harm::BrokenAgreement]),
    verdict("one-majority", WrongData)
        .explained_by(&[Harm::SplitMajorities, Harm::BrokenAgreement]),
    verdict("one-value", WrongData).proper_noun().explained_by(&[Harm::BrokenAgreement]),
    verdict("complete", WrongData).sized_by("lacking").needs(Recovery),
    verdict("converges", WrongData).needs(Recovery),
    verdict("causal", WrongData),
    verdict("updates-kept", WrongData)
        .explained_by(&[Harm::LostUpdates, Harm::ResurrectedItems])
        .sized_by("updates_lost"),
    verdict("all-or-compensated", WrongData).explained_by(&[Harm::AbandonedSagas, Harm::TornSagas]),
    verdict("money-conserved", WrongData).called("conservation check"),
    verdict("nothing-stuck", WrongData).needs(Recovery),
    verdict("serializable", WrongData).explained_by(&[Harm::Anomalies]).sized_by("anomalies"),
    verdict("rules-hold", WrongData),
    verdict("adds-up", WrongData).explained_by(&[Harm::PartialRequests]).needs(Recovery),
    verdict("mutual-exclusion", WrongData),
    verdict("one-shard-a-key", WrongData),
    verdict("data-at-home", WrongData),
    verdict("both-or-neither", WrongData),
    verdict("atomic", WrongData),
    verdict("nobody-in-doubt", WrongData)
        .called("check for in-doubt transactions")
        .sized_by("left_in_doubt")
        .needs(Recovery),
    verdict("no-event-lost", DataLoss).explained_by(&[Harm::LostEvents]).sized_by("events_lost"),
    verdict("no-event-twice", WrongData)
        .explained_by(&[Harm::RepeatedEvents])
        .sized_by("events_twice"),
    verdict("events-in-order", WrongData),
    verdict("exactly-once", WrongData).explained_by(&[Harm::LostEvents, Harm::RepeatedEvents]),
    verdict("rows-and-events", WrongData)
        .called("atomicity check")
        .explained_by(&[Harm::UnpublishedRows, Harm::PhantomEvents])
        .sized_by("rows_untold")
        .needs(Recovery),
    verdict("orders-whole", WrongData)
        .explained_by(&[Harm::InconsistentOrders])
        .sized_by("orders_torn")
        .needs(Recovery),
    verdict("replay-equals-state", WrongData)
        .called("consistency check")
        .explained_by(&[Harm::WrongStates])
        .sized_by("wrong_states"),
    verdict("projections-whole", WrongData).needs(Recovery),
    verdict("no-crash-loop", Resilience).called("check for crash loops").needs(Recovery),
    verdict("one-leader", WrongData),
    verdict("breaker-legal", Other),
    verdict("conservation", Other),
    verdict("littles-law", Other).proper_noun(),
    verdict("recovers", Resilience).called("recovery check").needs(FaultAndRecovery),
    verdict("contained", Resilience),
    verdict("no-forgery", WrongData)
        .called("check for forged requests")
        .sized_by("forgeries_accepted"),
];
