//! End-to-end cache tests: load on the store, staleness, and data loss on a crash.

use netsplit_base::summary::Holds;
use netsplit_scenario::internal::tested::plan::Settings;
use serde_json::{Value, json};

use crate::measured::value;
use netsplit_model::runner::{self, Run};
use netsplit_model::scenario::Document;

/// Clients read and write through a service; `handler` says how it uses the cache.
fn system(cache: &Value, handler: &Value, faults: &Value, mix: &Value) -> Run {
    let value = json!({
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
    let run = runner::run(&Document::from_value(value).unwrap(), 1).unwrap();
    for verdict in &run.summary.verdicts {
        let expected = verdict.id != "nothing-lost";
        assert!(!expected || verdict.holds == Holds::Yes, "{}", verdict.says);
    }
    run
}

/// Calls to the store in the whole run.
fn loads(run: &Run) -> usize {
    run.recording.store_calls.len()
}

fn cache_aside(on_write: &str) -> Value {
    json!([{ "cached": "cache", "load": [{ "call": "db" }], "on_write": on_write }])
}

fn reads() -> Value {
    json!({ "reads": "100%", "keys": 10 })
}

#[test]
fn cache_aside_serves_repeated_reads_without_the_store() {
    let cache = json!({ "kind": "cache" });
    let run = system(&cache, &cache_aside("invalidate"), &json!([]), &reads());
    assert!((10..=30).contains(&loads(&run)), "{}", loads(&run));
    assert_eq!(value(&run, "hit_ratio"), 1.0);
    assert!(value(&run, "p50") < 0.006);
}

#[test]
fn an_expired_entry_is_reloaded() {
    let cache = json!({ "kind": "cache", "ttl": "1s" });
    let run = system(&cache, &cache_aside("invalidate"), &json!([]), &reads());
    // Each of the ten keys is reloaded about once per second.
    assert!((180..=280).contains(&loads(&run)), "{}", loads(&run));
}

#[test]
fn a_cache_without_invalidation_serves_stale_reads() {
    let mix = json!({ "reads": "90%", "keys": 10 });
    let cache = json!({ "kind": "cache" });
    let stale = |on_write| {
        let run = system(&cache, &cache_aside(on_write), &json!([]), &mix);
        value(&run, "stale_answers")
    };
    let [invalidated, updated, forgotten] = ["invalidate", "update", "nothing"].map(stale);
    assert!(
        invalidated < 0.03 && updated < 0.03,
        "{invalidated} {updated}"
    );
    assert!(forgotten > 0.9, "{forgotten}");
}

#[test]
fn a_crash_and_a_flush_leave_a_cold_cache() {
    let cache = json!({ "kind": "cache" });
    let faults = json!([
        { "fault": "flush", "at": "5s", "target": "cache" },
        { "fault": "crash", "at": "10s", "lasts": "1s", "target": "cache" }
    ]);
    let run = system(&cache, &cache_aside("invalidate"), &faults, &reads());
    assert_eq!(
        value(&run, "availability"),
        1.0,
        "the store answers meanwhile"
    );
    // Each of the ten keys is loaded three times, and every read misses for one second.
    assert!((200..=320).contains(&loads(&run)), "{}", loads(&run));
}

#[test]
fn concurrent_misses_share_one_load_when_coalesced() {
    let hot = json!({ "reads": "100%", "keys": 1 });
    let loads_of = |coalesce: bool| {
        let cache = json!({ "kind": "cache", "ttl": "2s", "coalesce": coalesce });
        loads(&system(
            &cache,
            &cache_aside("invalidate"),
            &json!([]),
            &hot,
        ))
    };
    let (uncoalesced, coalesced) = (loads_of(false), loads_of(true));
    assert_eq!(coalesced, 10);
    // Each expiry causes about 1 + 200/s * 24 ms loads.
    assert!((35..=80).contains(&uncoalesced), "{uncoalesced}");
}

#[test]
fn a_waiter_loads_the_key_itself_when_a_coalesced_load_fails() {
    let cache = json!({ "kind": "cache", "ttl": "2s", "coalesce": true, "lease": "50ms" });
    let faults =
        json!([{ "fault": "errors", "at": "5s", "lasts": "3s", "target": "db", "share": "100%" }]);
    let hot = json!({ "reads": "100%", "keys": 1 });
    let run = system(&cache, &cache_aside("invalidate"), &faults, &hot);
    let availability = value(&run, "availability");
    assert!((0.95..0.995).contains(&availability), "{availability}");
}

/// A cache in front of the store, with this write policy.
fn inline_cache(write: &str, faults: &Value) -> Run {
    let cache = json!({ "kind": "cache", "store": "db", "write": write, "delay": "500ms" });
    let mix = json!({ "reads": "50%", "keys": 100 });
    system(&cache, &json!([{ "call": "cache" }]), faults, &mix)
}

#[test]
fn an_inline_cache_reads_and_writes_its_store() {
    for write in ["through", "around", "behind"] {
        let run = inline_cache(write, &json!([]));
        assert_eq!(value(&run, "availability"), 1.0, "{write}");
        let stale = value(&run, "stale_answers");
        assert!(stale < 0.02, "{write}: {stale}");
        assert!(value(&run, "hit_ratio") > 0.3, "{write}");
    }
}

#[test]
fn write_behind_is_fast_merges_writes_and_loses_them_in_a_crash() {
    let crash = json!([{ "fault": "crash", "at": "10s", "lasts": "1s", "target": "cache" }]);
    let (through, behind) = (
        inline_cache("through", &crash),
        inline_cache("behind", &crash),
    );
    assert!(loads(&behind) < loads(&through));
    assert!(value(&behind, "mean") < value(&through, "mean"));
    assert_eq!(
        behind.summary.metric("writes_lost").unwrap().value,
        Some(value(&behind, "writes_lost"))
    );
    // 100 writes per second are buffered for 0.5 s each, with at most one pending write for each of the 100 keys.
    let lost = value(&behind, "writes_lost");
    assert!((20.0..=60.0).contains(&lost), "{lost}");
    assert!(through.summary.metric("writes_lost").is_none());
    let mut verdicts = behind.summary.verdicts.iter();
    let verdict = verdicts
        .find(|verdict| verdict.id == "nothing-lost")
        .unwrap();
    assert_eq!(verdict.holds, Holds::No);
    assert!(
        verdict.says.contains("was lost at 10.000 s"),
        "{}",
        verdict.says
    );
}

#[test]
fn a_cache_or_store_of_the_wrong_node_kind_is_rejected() {
    let refused = |nodes: Value, faults: Value| {
        let value = json!({
            "v": 1, "nodes": nodes, "faults": faults,
            "workload": { "users": { "loop": "open", "to": "app", "rate": "1/s" } }
        });
        let run = runner::run(&Document::from_value(value).unwrap(), 1);
        run.unwrap_err().to_string()
    };
    let nodes = |cached: &str, store: &str| {
        json!({
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "cached": cached, "load": [{ "call": "db" }] }] } },
            "cache": { "kind": "cache", "store": store },
            "aside": { "kind": "cache" },
            "db": { "kind": "store" }
        })
    };
    let message = refused(nodes("db", "db"), json!([]));
    assert!(
        message.contains("expected a cache without a backing `store`, found db (kind store)"),
        "{message}"
    );
    let message = refused(nodes("cache", "db"), json!([]));
    assert!(
        message.contains("without a backing `store`, found cache"),
        "{message}"
    );
    let message = refused(nodes("aside", "app"), json!([]));
    assert!(
        message.contains("expected a store, found app (kind service)"),
        "{message}"
    );
    let flush = json!([{ "fault": "flush", "at": "1s", "target": "db" }]);
    let message = refused(nodes("aside", "db"), flush);
    assert!(message.contains("expected a cache, found db"), "{message}");
}

#[test]
fn the_settings_of_a_run_share_the_warm_keys() {
    let cache = json!({ "kind": "cache", "warm": true });
    let set = json!([{ "fault": "set", "at": "5s", "path": "nodes.cache.capacity", "value": 5 }]);
    let run = system(
        &cache,
        &cache_aside("invalidate"),
        &set,
        &json!({ "keys": 20 }),
    );
    let node = usize::from(run.plan.shape.node("cache").unwrap());
    let [first, later] = [0, 1].map(|index| {
        let settings = &run.plan.settings[index].nodes[node];
        &settings.machine_as::<Settings>().unwrap().warm
    });
    assert_eq!(first[0].len(), 20);
    assert!(std::sync::Arc::ptr_eq(first, later));
}
