//! End-to-end sharding tests: keys migrate without loss when a shard joins or leaves.

use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::{self, assert_verdicts_pass, metric_value};

/// Runs four shards behind a router; the fourth becomes active at 4 s. `changes` overrides settings by path.
fn run_sharded(changes: &[(&str, Value)]) -> Result<Run, String> {
    runner::run(&sharded_scenario(changes), 1).map_err(|issues| issues.to_string())
}

fn sharded_scenario(changes: &[(&str, Value)]) -> Document {
    let store = json!({ "kind": "store", "read": "exp(2ms)", "write": "exp(2ms)" });
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "12s", "warm_up": "0s", "cool_down": "1s",
        "requests": { "look": { "keys": 600 }, "buy": { "does": "write", "keys": 600 }, "search": { "keys": 600 } },
        "nodes": {
            "users": { "kind": "client", "zone": "home/a" },
            "router": {
                "kind": "router", "keys": 600, "pace": "200/s", "active": 3,
                "shards": ["one", "two", "three", "four"], "everywhere": ["search"]
            },
            "one": store, "two": store, "three": store, "four": store
        },
        "calls": { "users->router": { "timeout": "2s" } },
        "network": { "latency": "exp(1ms)" },
        "workload": { "users": { "loop": "open", "to": "router", "rate": "300/s", "mix": { "requests": ["look", "buy"] } } },
        "faults": [{ "name": "join", "fault": "set", "at": "4s", "path": "nodes.router.active", "value": 4 }]
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn verdict_and_message(run: &Run, id: &str) -> (CheckOutcome, String) {
    let result = measured::verdict(run, id);
    let evidence = result.evidence.as_ref().map(|evidence| &evidence.says);
    (result.holds, evidence.unwrap_or(&result.says).clone())
}

#[test]
fn a_joining_shard_receives_its_fraction_of_the_keys() {
    for (strategy, min, max) in
        [("modulo", 0.749, 0.751), ("ring", 0.15, 0.35), ("range", 0.49, 0.51)]
    {
        let run = run_sharded(&[("nodes.router.by", json!(strategy))]).unwrap();
        assert_verdicts_pass(&run, strategy);
        let moved_ratio = metric_value(&run, "keys_moved");
        assert!((min..max).contains(&moved_ratio), "{strategy}: {moved_ratio}");
        let rebalancing_secs = metric_value(&run, "rebalancing");
        assert!(
            (rebalancing_secs - moved_ratio * 600.0 / 200.0).abs() < 0.1,
            "{strategy}: {rebalancing_secs} s"
        );
        assert_eq!(metric_value(&run, "availability"), 1.0, "{strategy}");
    }
}

#[test]
fn a_leaving_shard_hands_over_all_its_keys() {
    let resize_faults = json!([
        { "fault": "set", "at": "3s", "path": "nodes.router.active", "value": 2 },
        { "fault": "set", "at": "4s", "path": "nodes.router.active", "value": 4 }
    ]);
    let run = run_sharded(&[("faults", resize_faults)]).unwrap();
    assert_verdicts_pass(&run, "changes its mind");
    assert!(metric_value(&run, "rebalancing") > 1.0);
}

#[test]
fn a_crash_during_migration_loses_no_data() {
    for target in ["router", "one", "four"] {
        let faults = json!([
            { "fault": "set", "at": "4s", "path": "nodes.router.active", "value": 4 },
            { "fault": "crash", "at": "4.3s", "lasts": "500ms", "target": target }
        ]);
        let run = run_sharded(&[("faults", faults)]).unwrap();
        assert_verdicts_pass(&run, target);
        assert!(metric_value(&run, "keys_moved") > 0.15, "{target}");
        assert!(metric_value(&run, "rebalancing") < 7.0, "{target}: it ends");
    }
}

#[test]
fn a_search_is_as_slow_as_the_slowest_shard() {
    let p50 = |requests: Value| {
        let run = run_sharded(&[("workload.users.mix.requests", requests)]).unwrap();
        assert_verdicts_pass(&run, "search");
        metric_value(&run, "p50")
    };
    let lookup = p50(json!(["look"]));
    let search = p50(json!(["search"]));
    assert!(search > 1.3 * lookup, "{lookup} {search}");
}

#[test]
fn data_leaves_its_region_unless_sharded_by_region() {
    let remote_shard = ("nodes.two.zones", json!(["us/a"]));
    let run = run_sharded(std::slice::from_ref(&remote_shard)).unwrap();
    assert!(run.summary.verdict("data-at-home").is_none());
    let residency_slo = ("objectives", json!([{ "want": "data-at-home" }]));
    let run = run_sharded(&[remote_shard.clone(), residency_slo]).unwrap();
    let (holds, message) = verdict_and_message(&run, "data-at-home");
    assert_eq!(holds, CheckOutcome::No);
    assert!(message.contains("to two, in region us"), "{message}");
    let region_sharding = [remote_shard, ("nodes.router.by", json!("region"))];
    assert_verdicts_pass(&run_sharded(&region_sharding).unwrap(), "region");
    let no_local_shard =
        [("nodes.router.zone", json!("asia/a")), ("nodes.router.by", json!("region"))];
    let error = run_sharded(&no_local_shard).expect_err("there is no shard in asia");
    assert!(error.contains("region, asia, found none"), "{error}");
}

/// Two routers share the shards, but only one knows of the new shard.
#[test]
fn inconsistent_routers_are_detected() {
    let stale_router =
        json!({ "kind": "router", "keys": 600, "shards": ["one", "two", "three"], "by": "modulo" });
    let changes = [
        ("nodes.other", stale_router),
        ("nodes.others", json!({ "kind": "client" })),
        ("nodes.router.by", json!("modulo")),
        (
            "workload.others",
            json!({ "loop": "open", "to": "other", "rate": "50/s", "mix": { "keys": 600, "reads": "50%" } }),
        ),
    ];
    let run = run_sharded(&changes).unwrap();
    let (holds, message) = verdict_and_message(&run, "one-shard-a-key");
    assert_eq!(holds, CheckOutcome::No);
    assert!(message.contains("had not been migrated"), "{message}");
}

#[test]
fn invalid_router_settings_are_rejected_with_their_path() {
    for (path, value, message) in [
        ("nodes.router.shards", json!([]), "expected 1 to 50 stores, found 0"),
        ("nodes.router.shards", json!(["one", "one", "two", "three"]), "found one twice"),
        (
            "nodes.router.shards",
            json!(["users", "one", "two", "three"]),
            "clients cannot receive calls",
        ),
        (
            "nodes.router.active",
            json!(5),
            "expected 1 to 4 active shards (the length of `shards`), found 5",
        ),
        ("nodes.router.borders", json!([5]), "active shards (3), found 1"),
        ("nodes.router.borders", json!([9, 5]), "expected ascending split points"),
        ("nodes.router.borders", json!([5, 600]), "expected ascending split points"),
        ("nodes.router.everywhere", json!(["buy"]), "only reads, found buy"),
        ("nodes.router.everywhere", json!(["find"]), "found the unknown request type \"find\""),
    ] {
        // Only range sharding has split points.
        let changes = [(path, value.clone()), ("nodes.router.by", json!("range"))];
        let error = run_sharded(&changes).expect_err("it makes no sense");
        assert!(error.contains(message), "{path} = {value}: {error}");
    }
}

/// Runs a migration of 450 keys of 1 MB each at the given bandwidth.
fn run_migration(bandwidth: &str, fault: Option<Value>) -> Run {
    let shard_join =
        json!({ "fault": "set", "at": "1s", "path": "nodes.router.active", "value": 4 });
    let run = run_sharded(&[
        ("nodes.router.by", json!("modulo")),
        ("nodes.router.bandwidth", json!(bandwidth)),
        ("faults", [shard_join].into_iter().chain(fault).collect()),
    ])
    .unwrap();
    assert_verdicts_pass(&run, bandwidth);
    run
}

#[test]
fn migration_is_limited_by_bandwidth_and_migration_rate() {
    for (bandwidth, expected) in [("50MB", 9.0), ("100MB", 4.5), ("10GB", 2.25)] {
        let rebalancing_secs = metric_value(&run_migration(bandwidth, None), "rebalancing");
        assert!(
            (expected..expected + 0.1).contains(&rebalancing_secs),
            "{bandwidth}: {rebalancing_secs} s"
        );
    }
}

#[test]
fn a_key_is_unavailable_while_it_migrates() {
    // A key takes 10 s to migrate, and users time out after 2 s.
    let availability = metric_value(&run_migration("100KB", None), "availability");
    assert!((0.99..1.0).contains(&availability), "{availability}");
}

#[test]
fn transfers_resume_after_a_crash_or_a_pause() {
    for fault in ["crash", "pause"] {
        let fault = json!({ "fault": fault, "at": "2s", "lasts": "1s", "target": "router" });
        let rebalancing_secs = metric_value(&run_migration("100MB", Some(fault)), "rebalancing");
        assert!((5.4..6.0).contains(&rebalancing_secs), "{rebalancing_secs} s");
    }
}

/// The hash ring does not depend on when the router restarts.
#[test]
fn reseeding_moves_no_key() {
    let restart = json!([{ "fault": "restart", "at": "3s", "target": "router", "boot": "100ms" }]);
    let document = sharded_scenario(&[("nodes.router.by", json!("ring")), ("faults", restart)]);
    let plan = std::sync::Arc::new(runner::plan(&document).unwrap());
    let other_seed = netsplit_base::random::Seed(1 << 32 | 1);
    let simulation =
        runner::simulation(&plan, 1, None).with_luck_from(Instant::from_secs(2.0), other_seed);
    let summary = runner::evaluate_recording(&plan, &simulation.run());
    assert_eq!(summary.metric("keys_moved").unwrap().value, Some(0.0));
}
