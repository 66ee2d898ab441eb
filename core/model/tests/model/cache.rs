//! Caches in whole systems: what they spare the store, what is stale, what a crash loses.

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

fn aside(on_write: &str) -> Value {
    json!([{ "cached": "cache", "load": [{ "call": "db" }], "on_write": on_write }])
}

fn reads() -> Value {
    json!({ "reads": "100%", "keys": 10 })
}

#[test]
fn a_cache_aside_spares_the_store_what_was_read_before() {
    let cache = json!({ "kind": "cache" });
    let run = system(&cache, &aside("invalidate"), &json!([]), &reads());
    assert!((10..=30).contains(&loads(&run)), "{}", loads(&run));
    assert_eq!(value(&run, "hit_ratio"), 1.0);
    assert!(value(&run, "p50") < 0.006);
}

#[test]
fn a_value_that_is_too_old_is_loaded_again() {
    let cache = json!({ "kind": "cache", "ttl": "1s" });
    let run = system(&cache, &aside("invalidate"), &json!([]), &reads());
    // Ten keys, each about once a second.
    assert!((180..=280).contains(&loads(&run)), "{}", loads(&run));
}

#[test]
fn a_cache_that_nobody_tells_of_writes_is_stale() {
    let mix = json!({ "reads": "90%", "keys": 10 });
    let cache = json!({ "kind": "cache" });
    let stale = |on_write| {
        let run = system(&cache, &aside(on_write), &json!([]), &mix);
        value(&run, "stale_answers")
    };
    let [told, updated, forgotten] = ["invalidate", "update", "nothing"].map(stale);
    assert!(told < 0.03 && updated < 0.03, "{told} {updated}");
    assert!(forgotten > 0.9, "{forgotten}");
}

#[test]
fn a_crash_and_a_flush_leave_a_cold_cache() {
    let cache = json!({ "kind": "cache" });
    let faults = json!([
        { "fault": "flush", "at": "5s", "target": "cache" },
        { "fault": "crash", "at": "10s", "lasts": "1s", "target": "cache" }
    ]);
    let run = system(&cache, &aside("invalidate"), &faults, &reads());
    assert_eq!(
        value(&run, "availability"),
        1.0,
        "the store answers meanwhile"
    );
    // Ten keys three times, and a second of everything.
    assert!((200..=320).contains(&loads(&run)), "{}", loads(&run));
}

#[test]
fn one_loads_for_all_if_loads_are_coalesced() {
    let hot = json!({ "reads": "100%", "keys": 1 });
    let loads_of = |coalesce: bool| {
        let cache = json!({ "kind": "cache", "ttl": "2s", "coalesce": coalesce });
        loads(&system(&cache, &aside("invalidate"), &json!([]), &hot))
    };
    let (all, one) = (loads_of(false), loads_of(true));
    assert_eq!(one, 10);
    // About 1 + 200/s * 24 ms each time.
    assert!((35..=80).contains(&all), "{all}");
}

#[test]
fn who_waits_for_a_load_that_fails_loads_itself() {
    let cache = json!({ "kind": "cache", "ttl": "2s", "coalesce": true, "lease": "50ms" });
    let faults =
        json!([{ "fault": "errors", "at": "5s", "lasts": "3s", "target": "db", "share": "100%" }]);
    let hot = json!({ "reads": "100%", "keys": 1 });
    let run = system(&cache, &aside("invalidate"), &faults, &hot);
    let availability = value(&run, "availability");
    assert!((0.95..0.995).contains(&availability), "{availability}");
}

/// A cache in front of the store, with this write policy.
fn before(write: &str, faults: &Value) -> Run {
    let cache = json!({ "kind": "cache", "store": "db", "write": write, "delay": "500ms" });
    let mix = json!({ "reads": "50%", "keys": 100 });
    system(&cache, &json!([{ "call": "cache" }]), faults, &mix)
}

#[test]
fn a_cache_before_a_store_reads_and_writes_it() {
    for write in ["through", "around", "behind"] {
        let run = before(write, &json!([]));
        assert_eq!(value(&run, "availability"), 1.0, "{write}");
        let stale = value(&run, "stale_answers");
        assert!(stale < 0.02, "{write}: {stale}");
        assert!(value(&run, "hit_ratio") > 0.3, "{write}");
    }
}

#[test]
fn what_is_written_behind_is_quick_spares_writes_and_is_lost_in_a_crash() {
    let crash = json!([{ "fault": "crash", "at": "10s", "lasts": "1s", "target": "cache" }]);
    let (through, behind) = (before("through", &crash), before("behind", &crash));
    assert!(loads(&behind) < loads(&through));
    assert!(value(&behind, "mean") < value(&through, "mean"));
    assert_eq!(
        behind.summary.metric("writes_lost").unwrap().value,
        Some(value(&behind, "writes_lost"))
    );
    // 100 writes a second wait half a second each, one for each of 100 keys at most.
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
fn what_is_no_cache_or_store_is_refused() {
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
    let says = refused(nodes("db", "db"), json!([]));
    assert!(
        says.contains("expected a cache without a backing `store`, found db (kind store)"),
        "{says}"
    );
    let says = refused(nodes("cache", "db"), json!([]));
    assert!(
        says.contains("without a backing `store`, found cache"),
        "{says}"
    );
    let says = refused(nodes("aside", "app"), json!([]));
    assert!(
        says.contains("expected a store, found app (kind service)"),
        "{says}"
    );
    let flush = json!([{ "fault": "flush", "at": "1s", "target": "db" }]);
    let says = refused(nodes("aside", "db"), flush);
    assert!(says.contains("expected a cache, found db"), "{says}");
}

#[test]
fn the_settings_of_a_run_share_the_warm_keys() {
    let cache = json!({ "kind": "cache", "warm": true });
    let set = json!([{ "fault": "set", "at": "5s", "path": "nodes.cache.capacity", "value": 5 }]);
    let run = system(&cache, &aside("invalidate"), &set, &json!({ "keys": 20 }));
    let node = usize::from(run.plan.shape.node("cache").unwrap());
    let [first, later] = [0, 1].map(|index| {
        let settings = &run.plan.settings[index].nodes[node];
        &settings.machine_as::<Settings>().unwrap().warm
    });
    assert_eq!(first[0].len(), 20);
    assert!(std::sync::Arc::ptr_eq(first, later));
}
