//! End-to-end cache tests: load on the store, staleness, and data loss on a crash.

use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::node_kinds::cache::Settings;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::measured::metric_value;

/// Runs clients that read and write through a service. `handler` defines how the service uses the cache.
fn run_scenario(cache: &Value, handler: &Value, faults: &Value, mix: &Value) -> Run {
    let scenario_json = json!({
        "v": 1, "duration": "20s", "warm_up": "2s", "cool_down": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": handler } },
            "cache": cache,
            "db": { "kind": "store", "concurrency": 1000, "read": "20ms", "write": "5ms" }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "200/s", "mix": mix } },
        "faults": faults
    });
    let run = runner::run(&Document::from_value(scenario_json).unwrap(), 1).unwrap();
    for verdict in &run.summary.verdicts {
        let must_pass = verdict.id != "nothing-lost";
        assert!(!must_pass || verdict.holds == CheckOutcome::Yes, "{}", verdict.says);
    }
    run
}

/// Counts the calls to the store during the whole run.
fn store_call_count(run: &Run) -> usize {
    run.recording.store_calls.len()
}

fn cache_aside_handler(on_write: &str) -> Value {
    json!([{ "cached": "cache", "load": [{ "call": "db" }], "on_write": on_write }])
}

fn read_only_mix() -> Value {
    json!({ "reads": "100%", "keys": 10 })
}

#[test]
fn cache_aside_serves_repeated_reads_without_the_store() {
    let cache = json!({ "kind": "cache" });
    let run =
        run_scenario(&cache, &cache_aside_handler("invalidate"), &json!([]), &read_only_mix());
    assert!((10..=30).contains(&store_call_count(&run)), "{}", store_call_count(&run));
    assert_eq!(metric_value(&run, "hit_ratio"), 1.0);
    assert!(metric_value(&run, "p50") < 0.006);
}

#[test]
fn an_expired_entry_is_reloaded() {
    let cache = json!({ "kind": "cache", "ttl": "1s" });
    let run =
        run_scenario(&cache, &cache_aside_handler("invalidate"), &json!([]), &read_only_mix());
    // Each of the ten keys is reloaded about once per second.
    assert!((180..=280).contains(&store_call_count(&run)), "{}", store_call_count(&run));
}

#[test]
fn a_cache_without_invalidation_serves_stale_reads() {
    let mix = json!({ "reads": "90%", "keys": 10 });
    let cache = json!({ "kind": "cache" });
    let stale_ratio = |on_write| {
        let run = run_scenario(&cache, &cache_aside_handler(on_write), &json!([]), &mix);
        metric_value(&run, "stale_answers")
    };
    let [invalidated, updated, never_invalidated] =
        ["invalidate", "update", "nothing"].map(stale_ratio);
    assert!(invalidated < 0.03 && updated < 0.03, "{invalidated} {updated}");
    assert!(never_invalidated > 0.9, "{never_invalidated}");
}

#[test]
fn a_crash_and_a_flush_leave_a_cold_cache() {
    let cache = json!({ "kind": "cache" });
    let faults = json!([
        { "fault": "flush", "at": "5s", "target": "cache" },
        { "fault": "crash", "at": "10s", "lasts": "1s", "target": "cache" }
    ]);
    let run = run_scenario(&cache, &cache_aside_handler("invalidate"), &faults, &read_only_mix());
    assert_eq!(metric_value(&run, "availability"), 1.0, "the store answers meanwhile");
    // Each of the ten keys is loaded three times, and every read misses for one second.
    assert!((200..=320).contains(&store_call_count(&run)), "{}", store_call_count(&run));
}

#[test]
fn concurrent_misses_share_one_load_when_coalesced() {
    let hot_key_mix = json!({ "reads": "100%", "keys": 1 });
    let count_loads = |coalesce: bool| {
        let cache = json!({ "kind": "cache", "ttl": "2s", "coalesce": coalesce });
        store_call_count(&run_scenario(
            &cache,
            &cache_aside_handler("invalidate"),
            &json!([]),
            &hot_key_mix,
        ))
    };
    let uncoalesced = count_loads(false);
    let coalesced = count_loads(true);
    assert_eq!(coalesced, 10);
    // Each expiry causes about 1 + 200/s * 24 ms loads.
    assert!((35..=80).contains(&uncoalesced), "{uncoalesced}");
}

#[test]
fn a_waiter_loads_the_key_itself_when_a_coalesced_load_fails() {
    let cache = json!({ "kind": "cache", "ttl": "2s", "coalesce": true, "lease": "50ms" });
    let faults =
        json!([{ "fault": "errors", "at": "5s", "lasts": "3s", "target": "db", "share": "100%" }]);
    let hot_key_mix = json!({ "reads": "100%", "keys": 1 });
    let run = run_scenario(&cache, &cache_aside_handler("invalidate"), &faults, &hot_key_mix);
    let availability = metric_value(&run, "availability");
    assert!((0.95..0.995).contains(&availability), "{availability}");
}

/// Runs a cache in front of the store with the given write policy.
fn run_inline_cache(write_policy: &str, faults: &Value) -> Run {
    let cache = json!({ "kind": "cache", "store": "db", "write": write_policy, "delay": "500ms" });
    let mix = json!({ "reads": "50%", "keys": 100 });
    run_scenario(&cache, &json!([{ "call": "cache" }]), faults, &mix)
}

#[test]
fn an_inline_cache_reads_and_writes_its_store() {
    for write_policy in ["through", "around", "behind"] {
        let run = run_inline_cache(write_policy, &json!([]));
        assert_eq!(metric_value(&run, "availability"), 1.0, "{write_policy}");
        let stale_ratio = metric_value(&run, "stale_answers");
        assert!(stale_ratio < 0.02, "{write_policy}: {stale_ratio}");
        assert!(metric_value(&run, "hit_ratio") > 0.3, "{write_policy}");
    }
}

#[test]
fn write_behind_is_fast_merges_writes_and_loses_them_in_a_crash() {
    let crash = json!([{ "fault": "crash", "at": "10s", "lasts": "1s", "target": "cache" }]);
    let write_through = run_inline_cache("through", &crash);
    let write_behind = run_inline_cache("behind", &crash);
    assert!(store_call_count(&write_behind) < store_call_count(&write_through));
    assert!(metric_value(&write_behind, "mean") < metric_value(&write_through, "mean"));
    assert_eq!(
        write_behind.summary.metric("writes_lost").unwrap().value,
        Some(metric_value(&write_behind, "writes_lost"))
    );
    // 100 writes per second are buffered for 0.5 s each, with at most one pending write for each of the 100 keys.
    let lost_writes = metric_value(&write_behind, "writes_lost");
    assert!((20.0..=60.0).contains(&lost_writes), "{lost_writes}");
    assert!(write_through.summary.metric("writes_lost").is_none());
    let mut verdicts = write_behind.summary.verdicts.iter();
    let verdict = verdicts.find(|verdict| verdict.id == "nothing-lost").unwrap();
    assert_eq!(verdict.holds, CheckOutcome::No);
    assert!(verdict.says.contains("was lost at 10.000 s"), "{}", verdict.says);
}

#[test]
fn a_cache_or_store_of_the_wrong_node_kind_is_rejected() {
    let error_for = |nodes: Value, faults: Value| {
        let scenario_json = json!({
            "v": 1, "nodes": nodes, "faults": faults,
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } }
        });
        let run = runner::run(&Document::from_value(scenario_json).unwrap(), 1);
        run.unwrap_err().to_string()
    };
    let nodes = |cache_name: &str, store: &str| {
        json!({
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "cached": cache_name, "load": [{ "call": "db" }] }] } },
            "cache": { "kind": "cache", "store": store },
            "aside": { "kind": "cache" },
            "db": { "kind": "store" }
        })
    };
    let message = error_for(nodes("db", "db"), json!([]));
    assert!(
        message.contains("expected a cache without a backing `store`, found db (kind store)"),
        "{message}"
    );
    let message = error_for(nodes("cache", "db"), json!([]));
    assert!(message.contains("without a backing `store`, found cache"), "{message}");
    let message = error_for(nodes("aside", "app"), json!([]));
    assert!(message.contains("expected a store, found app (kind service)"), "{message}");
    let flush = json!([{ "fault": "flush", "at": "1s", "target": "db" }]);
    let message = error_for(nodes("aside", "db"), flush);
    assert!(message.contains("expected a cache, found db"), "{message}");
}

#[test]
fn warm_keys_are_shared_across_setting_changes() {
    let cache = json!({ "kind": "cache", "warm": true });
    let resize_fault =
        json!([{ "fault": "set", "at": "5s", "path": "nodes.cache.capacity", "value": 5 }]);
    let run = run_scenario(
        &cache,
        &cache_aside_handler("invalidate"),
        &resize_fault,
        &json!({ "keys": 20 }),
    );
    let node = usize::from(run.plan.shape.node("cache").unwrap());
    let [keys_before, keys_after] = [0, 1].map(|index| {
        let settings = &run.plan.settings[index].nodes[node];
        &settings.machine_as::<Settings>().unwrap().warm
    });
    assert_eq!(keys_before[0].len(), 20);
    assert!(std::sync::Arc::ptr_eq(keys_before, keys_after));
}
