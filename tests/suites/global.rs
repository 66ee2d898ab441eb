//! The `global` settings reach every link, every service and store, and every workload.

use netsplit_base::summary::Summary;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{Document, Widget, standard_controls};
use netsplit_tests::labs;
use serde_json::{Value, json};

/// Builds the chain `users -> app -> db` with `changes` applied. It serves 100 evenly spaced reads/s, and the only delay is 1 ms per message.
fn chain_scenario(changes: &[(&str, Value)]) -> Document {
    let mut document = labs::document(json!({
        "v": 1,
        "duration": "21s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1000, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "read": "0s", "write": "0s", "fsync": "0s" }
        },
        "network": { "latency": "1ms" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s", "arrivals": "constant", "mix": { "reads": "100%" } } }
    }));
    for (path, value) in changes {
        document.set(path, value.clone()).expect("the path is there");
    }
    document
}

fn with_setting(mut document: Document, path: &str, text: &str) -> Document {
    apply(&mut document, path, text).unwrap_or_else(|issue| panic!("{issue}"));
    document
}

fn run_summary(document: &Document) -> Summary {
    labs::run(document, 1).summary
}

#[track_caller]
fn assert_metric(document: &Document, id: &str, expected: f64, tolerance: f64) {
    let value = run_summary(document).metric(id).and_then(|metric| metric.value);
    let value = value.expect("it is measured");
    assert!((value - expected).abs() <= tolerance, "{id}: {value}, expected {expected}");
}

fn request_count(document: &Document) -> usize {
    labs::run(document, 1).recording.operations.len()
}

#[test]
fn latency_is_added_once_to_each_message() {
    let set_fault = |path: &str, value: &str| json!([{ "fault": "set", "at": "0s", "path": path, "value": value }]);
    let latency_fault = json!([{ "fault": "latency", "at": "0s", "add": "10ms" }]);
    // The expected latency is four messages of 1 + 50 ms each, plus the effect of the change.
    for (path, value, expected) in [
        ("title", json!("plain"), 0.204),
        ("network.links.app->db.latency", json!("6ms"), 0.214),
        ("network.links.app->db.kinds.read", json!("7ms"), 0.211),
        ("faults", latency_fault, 0.244),
        ("faults", set_fault("network.latency", "3ms"), 0.212),
        ("faults", set_fault("global.latency", "5ms"), 0.024),
    ] {
        let document = with_setting(chain_scenario(&[(path, value)]), "global.latency", "50ms");
        assert_metric(&document, "p50", expected, 1e-6);
    }
}

#[test]
fn latency_reaches_links_between_replicas() {
    let replication = json!({ "mode": "leader-follower", "acknowledge": "sync", "lag": "0s" });
    let document = chain_scenario(&[
        ("nodes.db.replication", replication),
        ("workload.users.mix.reads", json!("0%")),
        ("workload.users.rate", json!("2/s")),
    ]);
    // A synchronous write adds a round trip to the followers: six messages of 1 + 20 ms.
    assert_metric(&with_setting(document, "global.latency", "20ms"), "p50", 0.126, 1e-6);
}

#[test]
fn loss_is_independent_of_other_losses() {
    let datagram_links = json!({ "users->app": { "transport": "datagram" }, "app->db": { "transport": "datagram" } });
    let loss_fault = json!([{ "fault": "loss", "at": "0s", "share": "20%" }]);
    // All four messages must arrive: 0.9^4, and (0.9 * 0.8)^4.
    for (path, value, expected) in [
        ("title", json!("plain"), 0.6561),
        ("network.loss", json!("20%"), 0.2687),
        ("faults", loss_fault, 0.2687),
    ] {
        let calls =
            json!({ "users->app": { "timeout": "100ms" }, "app->db": { "timeout": "50ms" } });
        let document = chain_scenario(&[
            ("network.links", datagram_links.clone()),
            ("calls", calls),
            (path, value),
        ]);
        assert_metric(
            &with_setting(document, "global.loss", "10%"),
            "availability",
            expected,
            0.035,
        );
    }
}

#[test]
fn errors_occur_at_each_service_and_store() {
    let error_fault = json!([{ "fault": "errors", "at": "0s", "target": "db", "share": "50%" }]);
    // Both nodes succeed with probability 0.8^2. The fault halves that probability.
    for (faults, expected) in [(json!([]), 0.64), (error_fault, 0.32)] {
        let document = with_setting(chain_scenario(&[("faults", faults)]), "global.errors", "20%");
        assert_metric(&document, "availability", expected, 0.035);
    }
}

#[test]
fn load_multiplies_every_form_of_workload() {
    let spike = json!({ "rate": "200/s", "at": "5s", "lasts": "2s" });
    let ramp = json!({ "to": "50/s", "at": "0s", "over": "20s" });
    let closed_loop = json!({ "loop": "closed", "to": "app", "users": 10, "requests": 7 });
    // An open loop sends twice the integral of its rate (2100, 2100 + 200 and 1500 + 50). The closed loop has twice 10 users, with 7 requests each.
    for (path, value, expected) in [
        ("title", json!("plain"), 4200),
        ("workload.users.spike", spike, 4600),
        ("workload.users.ramp", ramp, 3100),
        ("workload.users", closed_loop, 140),
    ] {
        let actual =
            request_count(&with_setting(chain_scenario(&[(path, value)]), "global.load", "2"));
        assert!(actual.abs_diff(expected) <= 1, "{path}: {actual}");
    }
}

#[test]
fn load_that_cannot_apply_is_refused_or_reported() {
    let closed_loop =
        |users: u32| ("workload.users", json!({ "loop": "closed", "to": "app", "users": users }));
    let load_change =
        ("faults", json!([{ "fault": "set", "at": "1s", "path": "global.load", "value": 2 }]));
    let error_message = |document| runner::plan(&document).expect_err("it is refused").to_string();
    assert!(
        error_message(chain_scenario(&[closed_loop(10), load_change]))
            .contains("cannot change during a run")
    );
    assert!(
        error_message(with_setting(chain_scenario(&[closed_loop(1000)]), "global.load", "101"))
            .contains("found 101000")
    );
    let plan = runner::plan(&with_setting(chain_scenario(&[closed_loop(1)]), "global.load", "1.2"))
        .expect("it runs");
    assert_eq!(plan.notices[0].path, "global.load");
}

#[test]
fn links_name_only_settings_that_are_not_neutral() {
    let mut link =
        Link::follow("?lab=quorum&global.load=2&embed=1&controls=global.load").expect("it opens");
    assert!(link.address().starts_with("?lab=quorum&v=2&global.load=2&e"), "{}", link.address());
    assert_eq!(link.document.get("global"), Some(&json!({ "load": 2.0 })));
    apply(&mut link.document, "global.load", "1").expect("it is allowed");
    assert_eq!(link.document, link.original);
}

#[test]
fn a_replaced_slider_appears_while_it_is_not_neutral() {
    let lab_controls = json!([{ "name": "rate", "label": "Rate", "path": "workload.users.rate", "replaces": "load" }]);
    let original = chain_scenario(&[("controls", lab_controls)]);
    let control_names = |document: &Document| {
        let controls = standard_controls(document, &original).into_iter();
        controls.map(|state| state.name).collect::<Vec<_>>()
    };
    assert_eq!(
        control_names(&original),
        ["global.latency", "global.loss", "global.errors", "rate"]
    );
    assert_eq!(
        control_names(&with_setting(original.clone(), "global.load", "2"))[3..],
        ["rate", "global.load"]
    );
}

#[test]
fn a_standard_slider_with_its_own_range_keeps_its_name() {
    for (text, expected_max) in [("5ms", 0.04), ("1s", 1.0)] {
        let address = format!("?lab=paxos&global.latency={text}");
        let link = Link::follow(&address).expect("it opens");
        assert!(link.address().starts_with(&format!("{address}&e=").replacen('&', "&v=2&", 1)));
        let sliders = standard_controls(&link.document, &link.original);
        assert_eq!(sliders.len(), 4);
        assert_eq!(sliders[0].name, "global.latency");
        assert!(
            matches!(sliders[0].editor, Widget::Slider { max, .. } if (max - expected_max).abs() < 1e-9)
        );
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_lab_serves_requests_at_the_end_of_its_latency_slider() {
    for preset in crate::claims::selected_labs() {
        let document = preset.document();
        let slider = standard_controls(&document, &document).remove(0);
        let Widget::Slider { kind, max, .. } = slider.editor else {
            panic!("{}: {} is not a slider", preset.id, slider.name);
        };
        let max_latency_summary =
            run_summary(&with_setting(document, &slider.name, &kind.print(max)));
        let availability =
            max_latency_summary.metric("availability").and_then(|metric| metric.value);
        assert!(availability >= Some(0.1), "{}: {availability:?}", preset.id);
    }
}

/// Fast failures satisfy latency SLOs and safety checks, so those alone would pass at any error rate.
#[test]
fn every_lab_has_an_availability_slo() {
    for preset in presets::all() {
        let scenario = preset.document().scenario().expect("a lab");
        let mut slos = scenario.objectives.iter();
        assert!(slos.any(|slo| slo.want.starts_with("availability")), "{}", preset.id);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_setting_changes_every_lab() {
    for preset in presets::all() {
        let mut document = preset.document();
        // The first seconds suffice, and keep the test short.
        for (path, time) in [("duration", "3s"), ("warm_up", "0s"), ("cool_down", "0s")] {
            document.set(path, json!(time)).expect("the path is there");
        }
        let result_lines_of = |document: &Document| labs::figures(&run_summary(document));
        let before = result_lines_of(&document);
        for (path, text) in [
            ("global.latency", "20ms"),
            ("global.loss", "30%"),
            ("global.errors", "50%"),
            ("global.load", "2"),
        ] {
            let after = result_lines_of(&with_setting(document.clone(), path, text));
            assert!(after != before, "{}: {path} changes nothing", preset.id);
        }
    }
}

#[test]
fn a_disabled_fault_has_no_effect() {
    let baseline = run_summary(&chain_scenario(&[]));
    for mut fault in [
        json!({ "fault": "crash", "target": "db", "enabled": false }),
        json!({ "fault": "crash", "target": "db/5", "enabled": false }),
        json!({ "fault": "crash", "target": "db", "lasts": "0s" }),
        json!({ "fault": "chaos", "targets": ["db"], "every": "1s", "enabled": false }),
        json!({ "fault": "chaos", "targets": ["db"], "every": "1s", "lasts": "0s" }),
        json!({ "fault": "set", "path": "network.latency", "value": "9ms", "enabled": false }),
    ] {
        fault["at"] = json!("1s");
        let fault_summary = run_summary(&chain_scenario(&[("faults", json!([fault]))]));
        assert_eq!(labs::figures(&fault_summary), labs::figures(&baseline), "{fault}");
        assert!(fault_summary.notices.is_empty(), "{fault}");
        assert!(
            fault_summary.faults.len() == 1 && !fault_summary.faults[0].is_ever_active(),
            "{fault}"
        );
    }
    let link = Link::follow("?lab=start&faults.crash.enabled=false").expect("it opens");
    assert!(link.address().starts_with("?lab=start&v=2&faults.crash.enabled=false&e"));
    assert_eq!(with_setting(link.document, "faults.0.enabled", "true"), link.original);
}
