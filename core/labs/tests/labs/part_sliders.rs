//! Tests of the sliders of single nodes, instances and links.

use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use netsplit_labs::link::baseline::relative_run;
use netsplit_labs::path_control::path_control;
use netsplit_scenario::editing::{apply, change};
use netsplit_scenario::runner::{plan, run};
use netsplit_scenario::scenario::Document;
use serde_json::json;

use crate::measured::metric_value;

/// 2,000 requests alternate between two replicas of `app`, which call `db`. Each takes four hops of 1 ms and 1 ms of work. Nothing is resent.
fn chain(settings: &[(&str, &str)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "11s",
        "nodes": {
            "users": { "kind": "client", "label": "Users" },
            "app": { "kind": "service", "label": "App", "replicas": 2, "concurrency": 500, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "service", "concurrency": 500, "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "calls": { "users->app": { "timeout": "500ms", "balance": "round-robin" }, "app->db": { "timeout": "200ms" } },
        "network": { "latency": "1ms", "links": { "app->db": { "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "200/s", "arrivals": "constant" } }
    }))
    .unwrap();
    for (name, text) in settings {
        apply(&mut document, name, text).unwrap();
    }
    document
}

#[test]
fn latency_is_added_to_each_crossing_of_the_part() {
    for (part, crossings) in
        [("app->db", 2.0), ("db->app/1", 1.0), ("app", 4.0), ("app/2", 2.0), ("users", 2.0)]
    {
        let document = chain(&[(&format!("latency@{part}"), "27ms")]);
        let mean = metric_value(&run(&document, 1).unwrap(), "mean");
        assert!((mean - (0.005 + crossings * 0.027)).abs() < 1e-4, "{part}: {mean}");
    }
}

#[test]
fn failure_rates_apply_to_the_requests_of_the_part() {
    for (name, expected) in [
        ("errors@db", 0.7),
        ("errors@app/2", f64::midpoint(1.0, 0.7)),
        ("loss@app->db", 0.7 * 0.7),
        ("loss@app/1->db", f64::midpoint(1.0, 0.7 * 0.7)),
    ] {
        let availability = metric_value(&run(&chain(&[(name, "30%")]), 1).unwrap(), "availability");
        // Three standard deviations.
        assert!((availability - expected).abs() < 0.034, "{name}: {availability}");
    }
}

#[test]
fn both_orders_of_a_link_are_one_slider_and_zero_leaves_no_trace() {
    let slow = ("latency@users->app/1", "5ms");
    let slower = ("latency@app/1->users", "9ms");
    assert_eq!(chain(&[slow, slower]), chain(&[slower]));
    assert_eq!(chain(&[slow, (slower.0, "0")]), chain(&[]));
    let control = path_control(&chain(&[slower]), &chain(&[]), slow.0).unwrap();
    assert_eq!(
        [control.name, control.label, control.text, control.original],
        [slower.0, "Users \u{2194} App 1 latency", "9ms", "0s"]
    );
}

#[test]
fn the_arrows_of_the_page_name_a_link() {
    let expected = chain(&[("latency@app/1->db", "5ms")]);
    for part in ["app/1\u{2192}db", "db \u{2194} app/1", "app/1<->db"] {
        assert_eq!(chain(&[(&format!("latency@{part}"), "5ms")]), expected, "{part}");
    }
}

fn settings(pairs: &[(&str, &str)]) -> Vec<(String, String)> {
    pairs.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect()
}

#[test]
fn two_values_for_one_link_are_reported() {
    let forth = ("latency@app->db", "5ms");
    let issues = change(&mut chain(&[]), &settings(&[forth, ("latency@db->app", "80ms")]));
    assert!(issues.unwrap_err().to_string().contains("latency@app->db is the same slider"));
    assert_eq!(change(&mut chain(&[]), &settings(&[forth, ("latency@db->app", "0.005s")])), Ok(()));
    let link = Link::open("lab=start&latency@app->db=5ms&latency@db->app=80ms", "");
    assert!(link.problems[0].problem.contains("both directions"), "{:?}", link.problems);
    let mut document = chain(&[forth]);
    document.intervene(
        json!({ "fault": "latency", "at": "0s", "from": ["db"], "to": ["app"], "slider": true }),
    );
    assert!(plan(&document).unwrap().notices[0].problem.contains("is the same slider"));
}

#[test]
fn a_slider_that_no_longer_lasts_the_whole_run_becomes_a_fault() {
    let slider = ("latency@db", "5ms");
    let document = chain(&[
        slider,
        ("faults.added-latency-db.at", "3s"),
        ("faults.added-latency-db.duration", "1s"),
        slider,
    ]);
    let summary = run(&document, 1).unwrap().summary;
    assert_eq!(
        summary.faults.iter().map(|span| (span.from, span.to)).collect::<Vec<_>>(),
        [(3.0, 4.0)]
    );
    assert!(plan(&document).unwrap().notices[0].problem.contains("so this entry is a fault"));
    assert_eq!(path_control(&document, &document, slider.0).unwrap().text, "5ms");
}

#[test]
fn only_a_fault_with_the_name_and_shape_of_a_released_slider_opens_as_one() {
    for (name, extra, is_slider) in [
        ("added-errors-app-2", json!({}), true),
        ("added-errors-before-a-rename", json!({}), true),
        ("added-vpn-hop", json!({}), false),
        ("added-loss-app-2", json!({}), false),
        ("added-errors-app-2", json!({ "at": "1s" }), false),
        ("added-errors-app-2", json!({ "duration": "1s" }), false),
        ("added-errors-app-2", json!({ "target": "zone:home/a" }), false),
        ("added-errors-app-2", json!({ "slider": false }), false),
    ] {
        let mut fault = json!({ "name": name, "fault": "errors", "at": "0s", "target": "app/2", "ratio": "30%" });
        fault.as_object_mut().unwrap().extend(extra.as_object().unwrap().clone());
        let mut json = chain(&[]).value().clone();
        json["faults"] = json!([fault]);
        let stored = Document::from_value(json).unwrap();
        let mut injected = chain(&[]);
        injected.intervene(fault);
        assert_eq!(injected, stored);
        let text = path_control(&stored, &stored, "errors@app/2").unwrap().text;
        assert_eq!(text == "30%", is_slider, "{name} with {extra}");
        assert_eq!(stored.get(&format!("faults.{name}.ratio")), Some(&json!("30%")));
    }
}

#[test]
fn the_released_path_of_a_slider_resolves() {
    let by_path = chain(&[("errors@app/2", "5%"), ("faults.added-errors-app-2.ratio", "9%")]);
    assert_eq!(by_path.scenario(), chain(&[("errors@app/2", "9%")]).scenario());
    let link = "?lab=start&errors@db=5%25&controls=faults.added-errors-db.ratio,errors@db,rate";
    assert_eq!(Link::follow(link).unwrap().shown("controls"), Some("errors@db,rate"));
}

#[test]
fn a_last_change_names_its_slider() {
    let [before, after] =
        ["5%", "9%"].map(|text| chain(&[("errors@app/2", text), ("loss@db", "1%")]));
    assert_eq!(relative_run(&after, &before, 1), ".errors@app/2=5%25");
    let without = chain(&[("loss@db", "1%")]);
    assert_eq!(relative_run(&after, &without, 1), ".errors@app/2=0%25");
}

#[test]
fn too_many_sliders_get_one_error() {
    let mut document = chain(&[("nodes.app.replicas", "400")]);
    let words = ["latency", "errors", "loss"];
    let names = (1..=400).flat_map(|replica| words.map(|word| format!("{word}@app/{replica}")));
    let value = |name: &String| if name.starts_with("latency") { "1ms" } else { "1%" }.to_owned();
    let settings: Vec<_> = names.map(|name| (name.clone(), value(&name))).collect();
    let issues = change(&mut document, &settings).unwrap_err();
    assert_eq!(issues.to_string(), "faults: expected at most 1000 faults and sliders, found 1200");
}

#[test]
fn a_sliders_loss_is_independent_of_every_other_loss() {
    let link_loss = ("network.links.app->db.loss", "10%");
    let minimum = |ratio| json!({ "fault": "loss", "at": "0s", "from": ["db"], "ratio": ratio });
    let raise = json!({ "fault": "set", "at": "0s", "path": link_loss.0, "value": "30%" });
    for (others, fault, delivered) in [
        (vec![link_loss], None, 0.9 * 0.8),
        (vec![link_loss, ("loss@db", "10%")], None, 0.9 * 0.9 * 0.8),
        (vec![link_loss], Some(minimum("5%")), 0.9 * 0.8),
        (vec![link_loss], Some(minimum("25%")), 0.75 * 0.8),
        (vec![link_loss], Some(raise), 0.7 * 0.8_f64),
    ] {
        let mut document = chain(&[&others[..], &[("loss@app->db", "20%")]].concat());
        if let Some(fault) = fault {
            document.intervene(fault);
        }
        let availability = metric_value(&run(&document, 1).unwrap(), "availability");
        assert!(
            (availability - delivered * delivered).abs() < 0.034,
            "{delivered}: {availability}"
        );
        let links = plan(&document).unwrap().conditions(|_| true, &[]).links;
        let loss = links.iter().map(|link| link.loss).fold(0.0, f64::max);
        assert!((loss - (1.0 - delivered)).abs() < 1e-9, "{delivered}: {loss}");
    }
}

#[test]
fn a_set_fault_works_beside_a_fault_with_an_extension_key() {
    let mut document = chain(&[]);
    document.set("nodes.db", json!({ "kind": "store" })).unwrap();
    document
        .intervene(json!({ "fault": "restart", "at": "1s", "target": "db", "wipe_disk": true }));
    document.intervene(
        json!({ "fault": "set", "at": "2s", "path": "nodes.app.concurrency", "value": 5 }),
    );
    assert_eq!(plan(&document).unwrap().settings.len(), 2);
}

#[test]
fn a_slider_is_part_of_the_baseline_of_a_recovery() {
    for slos in [json!([]), json!(["recovers"])] {
        let mut document = chain(&[("errors@db", "15%"), ("duration", "20s")]);
        document.set("slos", slos).unwrap();
        document
            .intervene(json!({ "fault": "crash", "target": "db", "at": "8s", "duration": "2s" }));
        let run = run(&document, 1).unwrap();
        assert_eq!(run.summary.faults.len(), 1);
        assert_eq!(run.summary.outcome(), CheckOutcome::Yes);
        assert!(metric_value(&run, "recovery") < 1.0);
    }
}

#[test]
fn a_wrong_slider_part_or_value_is_refused() {
    for (name, text, expected) in [
        ("latncy@app", "5ms", "latency"),
        ("latency@apq", "0s", "unknown node"),
        ("latency@", "5ms", "unknown node"),
        ("latency@app/3", "5ms", "an instance of app (app/1, app/2), found app/3"),
        ("latency@users->db", "5ms", "expected a network link"),
        ("loss@app/1->app/2", "5%", "expected a network link"),
        ("errors@app->db", "5%", "use loss@app->db"),
        ("errors@users", "5%", "found the client users"),
        ("errors@app", "150%", "150%"),
        ("latency@app", "5%", "5%"),
    ] {
        let issue = apply(&mut chain(&[]), name, text).unwrap_err();
        assert!(issue.path == name && issue.problem.contains(expected), "{issue}");
    }
}

#[test]
fn a_link_sets_and_lists_sliders_by_name() {
    let link =
        Link::follow("?lab=raft-election&loss@db/3->db/1=5%25&controls=errors@db/2").unwrap();
    let address = link.address();
    assert!(address.contains("db/1-%3Edb/3=5%25") && !address.contains("x="), "{address}");
    assert_eq!(Link::follow(&address).unwrap().document, link.document);
    assert!(Link::follow("?lab=raft-election&controls=errors@db/9").is_err());
}
