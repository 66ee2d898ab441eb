//! Tests that three-zone deployments and the design templates survive the loss of any one zone.

use netsplit_analysis::guidance::design;
use netsplit_analysis::guidance::guide::guide;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::{metric, summarise};

const ZONES: [&str; 3] = ["eu/a", "eu/b", "eu/c"];

/// An application outside the zones of its backend, measured after the failover.
fn app_with_backend(backend: Value, step: &Value) -> Value {
    let mut scenario = json!({
        "v": 1, "duration": "20s", "warm_up": "10s",
        "nodes": {
            "users": { "kind": "client", "zone": "eu/d" },
            "app": { "kind": "service", "zones": ["eu/d"], "concurrency": 200, "handlers": { "any": [step] } }
        },
        "calls": { "app->backend": { "timeout": "300ms", "retry": { "attempts": 3 } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s" } }
    });
    scenario["nodes"]["backend"] = backend;
    scenario
}

fn zoned_store_scenario(zones: &[&str], fencing: bool) -> Value {
    let replication =
        json!({ "mode": "leader-follower", "acknowledge": "semi-sync", "fencing": fencing });
    let store = json!({ "kind": "store", "zones": zones, "replication": replication });
    app_with_backend(store, &json!({ "call": "backend" }))
}

fn zoned_broker_scenario(zones: &[&str]) -> Value {
    let replication = json!({ "zones": zones, "lag": "2s", "timeout": "2s" });
    let broker = json!({ "kind": "broker", "replicated": replication, "topics": { "jobs": { "to": ["worker"] } } });
    let mut scenario = app_with_backend(broker, &json!({ "publish": "jobs", "to": "backend" }));
    scenario["nodes"]["worker"] = json!({ "kind": "service", "zones": ["eu/d"] });
    scenario
}

fn host_crash_fault(target: &str) -> Value {
    json!({ "fault": "crash", "at": "2s", "target": target, "scope": "host" })
}

fn measure_availability(mut scenario: Value, faults: &[Value]) -> f64 {
    scenario["faults"] = json!(faults);
    metric(&summarise(&scenario, 1), "availability")
}

#[test]
fn three_zones_survive_the_loss_or_the_partition_of_any_one() {
    for scenario in [
        zoned_store_scenario(&ZONES, false),
        zoned_store_scenario(&ZONES, true),
        zoned_broker_scenario(&ZONES),
    ] {
        for zone in ZONES {
            let lost_zone = format!("zone:{zone}");
            let other_zones =
                ["eu/a", "eu/b", "eu/c", "eu/d"].iter().filter(|other| **other != zone);
            let other_zones: Vec<_> = other_zones.map(|other| format!("zone:{other}")).collect();
            let partition =
                |to: Value| json!({ "fault": "cut", "at": "2s", "from": [lost_zone], "to": to });
            for fault in [
                host_crash_fault(&lost_zone),
                partition(Value::Null),
                partition(json!(other_zones)),
            ] {
                let measured = measure_availability(scenario.clone(), std::slice::from_ref(&fault));
                assert_eq!(measured, 1.0, "{fault}: {}", scenario["nodes"]["backend"]);
            }
        }
    }
}

#[test]
fn three_regions_survive_the_loss_of_any_one() {
    for region in ["asia", "us", "africa"] {
        let scenario = zoned_store_scenario(&["asia/a", "us/a", "africa/a"], true);
        assert_eq!(
            measure_availability(scenario, &[host_crash_fault(&format!("region:{region}"))]),
            1.0,
            "{region}"
        );
    }
}

#[test]
fn the_monitor_is_lost_with_a_majority_of_its_zones() {
    let two_zones = [host_crash_fault("zone:eu/a"), host_crash_fault("zone:eu/b")];
    assert_eq!(measure_availability(zoned_store_scenario(&ZONES, false), &two_zones), 0.0);
    let two_regions = zoned_store_scenario(&["us/a", "us/b", "eu/c"], false);
    assert_eq!(measure_availability(two_regions, &[host_crash_fault("region:us")]), 0.0);
}

#[test]
fn a_monitor_that_is_placed_in_a_zone_is_lost_with_it() {
    let scenario = zoned_store_scenario(&["eu/a", "eu/b", "eu/c", "eu/a"], false);
    assert_eq!(measure_availability(scenario, &[host_crash_fault("zone:eu/a")]), 0.0);
}

/// The request types of a template that still fail once callers have noticed the loss of a zone.
fn failing_request_types(mut template: Value, zone: &Value, scope: &str) -> Vec<String> {
    let target = format!("zone:{}", zone.as_str().expect("a zone"));
    template["faults"] =
        json!([{ "fault": "crash", "at": "2s", "target": target, "scope": scope }]);
    (template["controls"], template["warm_up"]) = (json!([]), json!("10s"));
    let summary = summarise(&template, 1);
    let types = template["requests"].as_object().expect("request types").keys();
    let failures = types.filter_map(|name| {
        let availability = metric(&summary, &format!("availability of {name}"));
        (availability < 0.99)
            .then(|| format!("{}, {target}, {scope}: {name} {availability}", template["title"]))
    });
    failures.collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_template_survives_the_loss_of_each_zone() {
    let guide = guide();
    let mut cases = Vec::new();
    for path in &guide.paths {
        let template = design(&guide, &path.title, &path.answers).expect("a template");
        let zones = template.value()["nodes"]["app"]["zones"].as_array();
        for zone in zones.expect("zones") {
            cases.extend(
                ["host", "process"].map(|scope| (template.value().clone(), zone.clone(), scope)),
            );
        }
    }
    assert_eq!(cases.len(), guide.paths.len() * 6);
    let failures: Vec<_> = cases
        .into_par_iter()
        .flat_map_iter(|(template, zone, scope)| failing_request_types(template, &zone, scope))
        .collect();
    assert!(failures.is_empty(), "{failures:#?}");
}
