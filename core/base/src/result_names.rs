//! The names by which an SLO may refer to a metric or verdict, besides its id.

/// Pairs of a metric or verdict id and an alias. An id's first alias is its title in the UI, if that differs. A test checks this table against the UI
/// titles.
static ALIASES: &[(&str, &str)] = &[
    ("availability", "success_rate"),
    ("p50", "p50_latency"),
    ("p50", "median"),
    ("p50", "latency_p50"),
    ("p99", "p99_latency"),
    ("p99", "latency_p99"),
    ("amplification", "retry_amplification"),
    ("offered", "offered_load"),
    ("worst_second", "worst_1_s_availability"),
    ("mean", "mean_latency"),
    ("p90", "p90_latency"),
    ("p95", "p95_latency"),
    ("p95", "latency_p95"),
    ("p999", "p999_latency"),
    ("mean_success", "mean_latency_successes"),
    ("p50_success", "p50_latency_successes"),
    ("p99_success", "p99_latency_successes"),
    ("fallbacks", "fallback_rate"),
    ("peak", "peak_attempt_rate"),
    ("messages", "messages_per_request"),
    ("wasted", "wasted_work"),
    ("unfinished", "unfinished_requests"),
    ("finished", "completion_time"),
    ("error_budget", "error_budget_used"),
    ("burn_rate", "peak_burn_rate"),
    ("incident_cost", "full_outage_per_incident"),
    ("incidents_per_year", "incidents_a_year_within_the_slo"),
    ("outdated", "maximum_staleness"),
    ("outdated", "max_staleness"),
    ("stale_answers", "stale_responses"),
    ("stale_cost", "cost_of_stale_responses"),
    ("settled", "write_propagation_time"),
    ("visible_after", "time_to_visibility"),
    ("store_peak", "peak_store_concurrency"),
    ("cost_per_million", "cost_per_million_requests"),
    ("final_replicas", "replicas_at_the_end"),
    ("writes_lost", "lost_writes"),
    ("leaderless", "time_without_a_leader"),
    ("first_leader", "time_to_first_leader"),
    ("two_majorities", "split_brain_time"),
    ("ballots", "ballots_per_slot"),
    ("contested", "contested_slots"),
    ("longest_decree", "longest_time_to_decide"),
    ("lacking", "under_replicated_writes"),
    ("hints", "peak_pending_hints"),
    ("handed_over", "hinted_handoff_time"),
    ("updates_lost", "lost_updates"),
    ("items_back", "resurrected_items"),
    ("conflicts", "conflicting_writes"),
    ("conflicts_found", "conflicts_detected"),
    ("everywhere", "replication_time"),
    ("convergence", "convergence_time"),
    ("sagas_compensated", "compensated_sagas"),
    ("saga_p99", "p99_saga_duration"),
    ("hit_ratio", "cache_hit_ratio"),
    ("hit_ratio", "hit_rate"),
    ("aborts", "aborted_transactions"),
    ("anomalies", "isolation_anomalies"),
    ("lock_wait", "p99_lock_wait"),
    ("busiest_shard", "shard_load_skew"),
    ("largest_shard", "shard_size_skew"),
    ("rebalancing", "rebalancing_time"),
    ("cross_shard", "cross_shard_transactions"),
    ("in_doubt", "longest_time_in_doubt"),
    ("left_in_doubt", "blocked_transactions"),
    ("locked", "total_time_in_doubt"),
    ("transactions_aborted", "abort_rate"),
    ("transaction_messages", "messages_per_transaction"),
    ("transaction_round_trips", "round_trips_per_transaction"),
    ("event_p99", "p99_event_latency"),
    ("event_mean", "mean_event_latency"),
    ("backlog", "peak_consumer_lag"),
    ("backlog", "consumer_lag"),
    ("backlog", "max_consumer_lag"),
    ("drained", "backlog_drain_time"),
    ("events_lost", "lost_events"),
    ("redelivered", "redeliveries"),
    ("events_twice", "events_processed_twice"),
    ("ownerless", "time_without_a_consumer"),
    ("partition_lag", "peak_partition_lag"),
    ("chain_p99", "p99_event_chain_latency"),
    ("chain_mean", "mean_event_chain_latency"),
    ("published_twice", "duplicate_publishes"),
    ("in_sync", "smallest_isr"),
    ("in_sync", "min_isr"),
    ("out_of_sync", "time_to_shrink_the_isr"),
    ("rows_untold", "unpublished_rows"),
    ("events_phantom", "phantom_events"),
    ("events_repeated", "rows_published_twice"),
    ("outbox_p99", "p99_outbox_delay"),
    ("order_p99", "p99_time_to_settle"),
    ("phantoms", "leaked_reservations"),
    ("phantoms_passing", "compensated_reservations"),
    ("orders_torn", "inconsistent_orders"),
    ("replayed", "events_replayed"),
    ("wrong_states", "wrong_balances_at_the_end"),
    ("wrong_states", "wrong_balances"),
    ("wrong_answers", "reads_of_a_wrong_balance"),
    ("projection_lag", "p99_projection_lag"),
    ("projection_mean", "mean_projection_lag"),
    ("projection_behind", "peak_projection_backlog"),
    ("rebuilt", "projection_rebuild_time"),
    ("serving", "ready_at_the_end"),
    ("started", "replicas_started"),
    ("longest_start", "longest_startup"),
    ("cpu_utilisation", "cpu_utilization"),
    ("oom_kills", "out_of_memory_kills"),
    ("poison_crashes", "crashes_on_poison_messages"),
    ("detection", "detection_time"),
    ("all_know", "full_detection_time"),
    ("false_alarms", "false_positives"),
    ("member_messages", "messages_per_member"),
    ("misdirected", "calls_to_dead_instances"),
    ("delisted", "time_to_deregister"),
    ("forgotten", "stale_routing_time"),
    ("wrongly_delisted", "false_deregistrations"),
    ("connections_tried", "connection_attempts"),
    ("connections_most", "peak_connections"),
    ("pooler_connections", "peak_pooler_connections"),
    ("recovery", "recovery_time"),
    ("duplicates", "duplicate_writes"),
    ("marked_down", "instances_marked_down"),
    ("forgeries_accepted", "forged_requests_accepted"),
    ("linearizable", "linearizability"),
    ("sequential", "sequential_consistency"),
    ("read-your-writes", "read_your_writes_consistency"),
    ("writes-follow-reads", "writes_follow_reads_consistency"),
    ("causal-reads", "causal_consistency"),
    ("nothing-lost", "durability_of_acknowledged_writes"),
    ("nothing-lost", "durability"),
    ("nothing-lost", "no_lost_writes"),
    ("one-majority", "majority_overlap"),
    ("one-value", "paxos_agreement"),
    ("complete", "complete_replication"),
    ("converges", "replica_convergence"),
    ("causal", "causal_order"),
    ("updates-kept", "update_preservation"),
    ("all-or-compensated", "saga_atomicity"),
    ("money-conserved", "conservation_of_money"),
    ("nothing-stuck", "saga_termination"),
    ("serializable", "serializability"),
    ("rules-hold", "data_invariants"),
    ("adds-up", "final_state_invariants"),
    ("one-shard-a-key", "single_owner_per_key"),
    ("data-at-home", "data_residency"),
    ("both-or-neither", "cross_shard_atomicity"),
    ("atomic", "atomicity"),
    ("nobody-in-doubt", "resolution_of_in_doubt_transactions"),
    ("no-event-lost", "at_least_once_delivery"),
    ("no-event-twice", "at_most_once_processing"),
    ("events-in-order", "per_key_event_order"),
    ("exactly-once", "exactly_once_processing"),
    ("rows-and-events", "atomicity_of_rows_and_events"),
    ("orders-whole", "order_consistency"),
    ("replay-equals-state", "consistency_of_state_with_the_event_log"),
    ("projections-whole", "projection_completeness"),
    ("no-crash-loop", "absence_of_crash_loops"),
    ("one-leader", "single_leader"),
    ("breaker-legal", "circuit_breaker_correctness"),
    ("conservation", "request_accounting"),
    ("recovers", "recovery_after_faults"),
    ("contained", "fault_containment"),
    ("no-forgery", "rejection_of_forged_requests"),
];

/// The characters of an SLO's comparison operator.
pub const COMPARISON_SIGNS: [char; 5] = ['<', '>', '=', '≤', '≥'];

/// Iterates over all `(alias, id)` pairs. Each id in the table also appears as an alias of itself.
pub fn result_names() -> impl Iterator<Item = (&'static str, &'static str)> + Clone {
    ALIASES.iter().flat_map(|&(id, alias)| [(id, id), (alias, id)])
}

/// Splits an id such as `p99 of search` into its metric and optional request type.
pub fn split_metric_id(id: &str) -> (&str, Option<&str>) {
    id.split_once(" of ").map_or((id, None), |(metric, request_type)| (metric, Some(request_type)))
}

/// True if the SLO expression `want` refers to the correctness check `id`.
pub fn names_verdict(want: &str, id: &str) -> bool {
    !want.contains(COMPARISON_SIGNS) && result_id(want, [id].into_iter()).is_some()
}

/// Resolves `name` to one of `ids`, ignoring case and punctuation. For example, `Maximum staleness` resolves to `outdated`.
pub fn result_id<'a>(
    name: &str,
    mut ids: impl Iterator<Item = &'a str> + Clone,
) -> Option<&'a str> {
    fn normalized_bytes(word: &str) -> impl Iterator<Item = u8> {
        let is_punctuation =
            |letter| matches!(letter, b' ' | b'-' | b'_' | b'.' | b'(' | b')' | b'\'');
        word.bytes()
            .filter(move |letter| !is_punctuation(*letter))
            .map(|letter| letter.to_ascii_lowercase())
    }
    let initial = normalized_bytes(name).next();
    let matches_name = |candidate: &str| {
        normalized_bytes(candidate).next() == initial
            && normalized_bytes(candidate).eq(normalized_bytes(name))
    };
    let exact_id = ids.clone().find(|id| *id == name);
    exact_id.or_else(|| ids.clone().find(|id| matches_name(id))).or_else(|| {
        let (_, aliased_id) = result_names().find(|(alias, _)| matches_name(alias))?;
        ids.find(|id| *id == aliased_id)
    })
}
