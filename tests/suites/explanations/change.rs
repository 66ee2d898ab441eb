//! Tests that the explanation of a setting change names the known cause.

use netsplit_analysis::diagnosis::{ChangeStudy, Scope};
use netsplit_analysis::experiment::seeds::Design;
use netsplit_labs::presets;
use netsplit_scenario::editing;

/// Returns two explanations: one for applying a setting to a lab, and one for reverting it.
fn explain_both_ways(lab: &str, (name, value): (&str, &str), focus: &str) -> [String; 2] {
    let before = presets::find(lab).expect("it is a lab").document();
    let mut after = before.clone();
    editing::apply(&mut after, name, value).expect("the setting is valid");

    let focus = [focus.to_owned()];
    [(&before, &after), (&after, &before)].map(|(old, new)| {
        ChangeStudy::explain([old, new], Scope::Runs([1, 1]), &focus)
            .expect("the lab runs")
            .says
            .to_string()
    })
}

fn assert_each_contains(sentences: &[String; 2], expected: [&str; 2]) {
    let all_match =
        sentences.iter().zip(expected).all(|(sentence, phrase)| sentence.contains(phrase));
    assert!(all_match, "expected {expected:?}, found {sentences:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn change_is_attributed_to_packet_loss_not_to_a_crash_in_both_runs() {
    let sentences = explain_both_ways("start", ("global.loss", "15%"), "availability");
    assert_each_contains(
        &sentences,
        [
            "threads of App spend longer waiting for lost packets",
            "less time waiting for lost packets",
        ],
    );
    assert!(
        sentences.iter().all(|sentence| sentence.contains("queue") && !sentence.contains("App 2")),
        "{sentences:?}"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn availability_gain_is_attributed_to_a_retry_that_masks_a_crash() {
    let sentences = explain_both_ways("start", ("attempts", "2"), "availability");
    assert_each_contains(
        &sentences,
        ["More requests succeed on another replica", "Fewer requests succeed on another replica"],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_metric_without_a_breakdown_is_reported_without_a_cause() {
    let sentences = explain_both_ways("caching", ("ttl", "1s"), "hit_ratio");
    assert_each_contains(
        &sentences,
        ["hit ratio falls from 78.0 % to 57.5 %.", "hit ratio rises from 57.5 % to 78.0 %."],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn duplicates_are_attributed_to_broker_redelivery() {
    let sentences = explain_both_ways("exactly-once", ("global.loss", "10%"), "duplicates");
    assert_each_contains(
        &sentences,
        [
            "redelivered to Payment, so more writes get applied twice.",
            "Fewer writes get applied twice. Some still do, because unacknowledged events are redelivered to Payment",
        ],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn saga_latency_is_attributed_to_the_slow_network() {
    let sentences = explain_both_ways("saga-orchestration", ("global.latency", "10ms"), "saga_p99");
    assert_each_contains(&sentences, ["the delays add up", "the savings add up"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_changed_store_verdict_is_reported_with_its_cause() {
    let sentences =
        explain_both_ways("raft-partition", ("nodes.db.replication.reads", "leader-local"), "p99");
    assert_each_contains(&sentences, ["The linearizability check now fails.", "now passes."]);
    assert!(
        sentences
            .iter()
            .all(|sentence| sentence.contains("deposed leader")
                && !sentence.contains("read by request")),
        "{sentences:?}"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_negligible_change_is_reported_as_having_no_effect() {
    let sentences = explain_both_ways("start", ("global.load", "1.0001"), "availability");
    assert_each_contains(&sentences, ["Nothing changes", "Nothing changes"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_shifted_median_is_not_attributed_to_processing_time() {
    let sentences = explain_both_ways("load-balancing", ("global.loss", "10%"), "p50");
    assert!(sentences.iter().all(|sentence| !sentence.contains("processed")), "{sentences:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn packet_loss_that_acts_as_jitter_shortens_the_backoff() {
    let sentences = explain_both_ways("backoff-contention", ("global.loss", "22%"), "finished");
    assert_each_contains(&sentences, ["less time in backoff", "longer in backoff"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_largest_effect_is_reported_before_the_displayed_metric() {
    let sentences =
        explain_both_ways("rolling-deployment", ("global.latency", "150ms"), "availability");
    assert_each_contains(
        &sentences,
        [
            "network several times, so the delays add up",
            "network several times, so the savings add up",
        ],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_single_machine_saves_round_trips_on_the_same_network() {
    let sentences = explain_both_ways("cap", ("store", "is one machine"), "availability");
    assert_each_contains(&sentences, ["round trips between the replicas"; 2]);
    assert!(
        sentences
            .iter()
            .all(|sentence| !sentence.contains("network") && !sentence.contains("due to")),
        "{sentences:?}"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_seed_dependent_verdict_is_never_reported_as_fixed() {
    let sentences = explain_both_ways("raft-membership", ("global.errors", "10%"), "availability");
    assert_each_contains(
        &sentences,
        ["fails in this run, which may be chance", "passes in this run, which may be chance"],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_changed_request_mix_is_not_reported_as_a_shorter_wait() {
    let sentences = explain_both_ways("timeline-fanout", ("readers", "5.2/s"), "p50");
    assert_each_contains(&sentences, ["smaller share", "larger share"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_queue_limit_is_reported_before_the_retries_that_it_causes() {
    let sentences = explain_both_ways("retry-jitter", ("queue", "none"), "availability");
    assert_each_contains(&sentences, ["can queue more", "can queue fewer"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn latency_is_attributed_to_connection_setup() {
    let sentences = explain_both_ways("fallacies", ("tls", "new connections"), "p50");
    assert_each_contains(&sentences, ["for a connection to Shop", "for a connection to Shop"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_lagging_follower_is_not_reported_as_a_lost_quorum() {
    let sentences = explain_both_ways("raft-replication", ("batch", "64"), "availability");
    assert_each_contains(&sentences, ["lagging follower"; 2]);
    assert!(sentences.iter().all(|sentence| !sentence.contains("quorum")), "{sentences:?}");
}

/// Each case has a lab, a setting change, the displayed metric, and the expected words for the mechanism.
const MECHANISM_CASES: &[(&str, &str, &str, &str)] = &[
    ("raft-election", "timeout=13ms", "leaderless", "between two heartbeats"),
    ("raft-membership", "transition=joint", "writes_lost", "two disjoint majorities"),
    ("multi-paxos", "quorums=1 write and 5 elect", "availability", "no quorum: too few replicas"),
    ("pacelc", "wait=writers", "stale_reads", "reached only some replicas"),
    ("rate-limiting", "rate=20/s", "availability", "the rate limit of Limiter"),
    ("multi-leader", "clock=2s", "writes_lost", "lock skew gives"),
    ("shopping-cart", "conflicts=crdt", "items_back", "concurrent versions"),
    ("shard-coordinator", "fencing=true", "availability", "stale fencing token"),
    ("shard-coordinator", "shards=81", "lock_wait", "behind other holders"),
    ("saga-orchestration", "compensations=3", "availability", "give up on a compensation"),
    ("outbox", "broker=3s", "rows_untold", "commit a row without its event"),
    ("outbox", "way=a row with an outbox", "backlog", "in one burst"),
    ("out-of-order-events", "takes=when it is paid", "phantoms", "out of order"),
    ("event-sourcing", "replay=0.4ms", "availability", "replaying events"),
    ("double-spend", "how=lock and fencing", "aborts", "only some of their transactions"),
    (
        "outbox",
        "way=a row, captured from the log",
        "duplicates",
        "its events again after a restart",
    ),
    ("liveness-cascade", "check=tcp", "availability", "iveness probes restart"),
    ("two-phase-commit", "rate=10/s", "availability", "share of requests"),
    ("saga-choreography", "declined=30%", "phantoms_passing", "Payment reject"),
    ("two-phase-commit", "down=4s", "availability of payment", "an in-doubt transaction h"),
    ("retry-rules", "global.latency=51ms", "duplicates", "network uses up"),
    ("cache-stampede", "jitter=56%", "mean", "and reach Database"),
    ("retry-jitter", "jitter=additive", "availability", "shed"),
    ("two-is-not-enough", "power=100s", "availability", "server cluster is down for"),
    ("retry-jitter", "jitter=equal", "availability", "itter"),
    ("hedged-requests", "after=6ms", "p90", "hedge budget"),
    ("cpu-throttling", "pods=11", "p99", "throttled by the CPU limit"),
];

#[test]
#[ignore = "slow: cargo xtask test"]
fn explanations_mention_the_lab_mechanism_in_both_directions() {
    let mismatches: Vec<_> = MECHANISM_CASES
        .iter()
        .filter_map(|(lab, setting, focus, words)| {
            let sentences = explain_both_ways(lab, setting.split_once('=').unwrap(), focus);
            (!sentences.iter().all(|sentence| sentence.contains(words)))
                .then_some((lab, words, sentences))
        })
        .collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_shorter_timeout_is_not_reported_as_a_speedup() {
    let sentences =
        explain_both_ways("timeouts-and-deadlines", ("user_timeout", "390ms"), "p99_success");
    assert_each_contains(&sentences, ["More requests time out", "Fewer requests time out"]);
    assert!(
        sentences.iter().all(|sentence| !sentence.contains("successful requests spend")),
        "{sentences:?}"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_problem_that_remains_on_some_seed_is_not_reported_as_fixed() {
    let before = presets::find("raft-membership").unwrap().document();
    let mut after = before.clone();
    editing::apply(&mut after, "trouble", "the leader crashes").unwrap();
    let runs = [&before, &after].map(|document| {
        let design = Design::new(document).unwrap();
        (1..=4).map(|seed| design.run(seed)).collect::<Vec<_>>()
    });
    assert!(runs[1].iter().any(|run| run.value("two_majorities") > Some(0.0)));
    let change = ChangeStudy::explain([&before, &after], Scope::Means(runs), &[]).unwrap();
    assert!(change.says.to_string().contains("disjoint majorities for less time"), "{change:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_sentence_names_what_has_changed_behind_a_harm() {
    for (lab, setting, metric, phrase) in [
        ("god-service", ("services", "six"), "availability of orders", "Analytics requests no"),
        ("raft-membership", ("rate", "50/s"), "writes_lost", "in proportion to the request rate"),
        ("two-phase-commit", ("cut", "4s"), "availability of payment", "in-doubt transaction"),
    ] {
        assert_each_contains(&explain_both_ways(lab, setting, metric), [phrase; 2]);
    }
}

/// The explanation that `compare LAB --with SETTING --seeds SEEDS` prints.
fn explain_means(lab: &str, setting: &str, seeds: u32) -> String {
    let before = presets::find(lab).expect("the case is valid").document();
    let mut after = before.clone();
    let (name, value) = setting.split_once('=').expect("the case is valid");
    editing::apply(&mut after, name, value).expect("the case is valid");
    let runs = [&before, &after].map(|document| {
        let design = Design::new(document).expect("the case is valid");
        (1..=seeds).map(|seed| design.run(seed)).collect::<Vec<_>>()
    });
    let tiles = &before.scenario().expect("the case is valid").story.tiles;
    ChangeStudy::explain([&before, &after], Scope::Means(runs), &tiles[..2])
        .expect("the case is valid")
        .says
        .to_string()
}

#[test]
fn another_slo_is_a_change_although_the_numbers_are_equal() {
    let before = presets::first().document();
    let mut after = before.clone();
    after.set("objectives.1.want", serde_json::json!("p99 <= 1ms")).unwrap();
    let change = ChangeStudy::explain([&before, &after], Scope::Runs([1, 1]), &[]).unwrap();
    assert!(change.says.to_string().starts_with("The SLOs have changed"), "{change:?}");
}

fn assert_means_say(seeds: u32, cases: &[(&str, &str, &str)]) {
    let mismatches: Vec<_> = cases
        .iter()
        .map(|(lab, setting, phrase)| (lab, phrase, explain_means(lab, setting, seeds)))
        .filter(|(_, phrase, sentence)| !sentence.contains(**phrase))
        .collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_cause_of_means_is_pooled_over_their_seeds() {
    assert_means_say(
        4,
        &[
            ("out-of-order-events", "refused=46%", "There are other causes too."),
            ("paxos", "backoff=470ms", "in backoff after lost ballots"),
            ("two-phase-commit", "protocol=saga", "over several hops"),
        ],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_part_that_cannot_account_for_a_change_is_not_blamed() {
    for (lab, setting, phrase) in [
        ("two-is-not-enough", "power=33s", "succeed on another replica"),
        ("circuit-breaker", "slow=40", "too slow"),
        ("out-of-order-events", "refused=18%", "twice"),
        ("out-of-order-events", "refused=18%", "applied again"),
    ] {
        let sentence = explain_means(lab, setting, 4);
        assert!(!sentence.contains(phrase), "{lab}: {sentence}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_unconfirmed_effect_agrees_with_the_table() {
    assert_means_say(
        12,
        &[("rate-limiting", "rate=150/s", "65.0 % over 12 seeds, but the evidence is too weak")],
    );
    assert_means_say(
        4,
        &[
            ("idempotency-keys", "attempts=6", "No clear effect: over 4 seeds"),
            ("rate-limiting", "arrivals=constant", "over 4 seeds, but 8 seeds do not confirm it"),
        ],
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_second_large_effect_is_stated() {
    assert_means_say(
        4,
        &[
            ("exactly-once", "who=the broker", "Availability falls"),
            ("idempotency-keys", "timeout=69ms", "duplicate writes rises"),
            ("cqrs", "reads=14%", "p50"),
            ("hedged-requests", "leaves=5", "p50"),
            ("flash-sale", "acknowledge=sync", "Reprice"),
            ("cap", "third=east", "East read requests"),
            ("multi-paxos", "rate=15/s", "But the number of messages"),
        ],
    );
}
