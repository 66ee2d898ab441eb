//! Tests of the diagnosis that a custom design opens with, and of applying its fix.

use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis};
use netsplit_analysis::diagnosis::fix::words::Remedy;
use netsplit_analysis::executor::{Serial, block_on};
use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

use crate::editor::controls::apply_fix;
use crate::finding::{Finding, FindingOptions};

/// A design in which one of two servers crashes, with the entries of `changes` replaced.
fn design(changes: &[(&str, Value)]) -> Document {
    let mut document = Document::from_value(json!({
        "v": 1, "duration": "8s",
        "nodes": {
            "users": { "kind": "client" },
            "lb": { "kind": "balancer" },
            "app": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { "users->lb": { "timeout": "1s" }, "lb->app": { "timeout": "200ms" } },
        "workload": { "users": { "loop": "open", "to": "lb", "rate": "40/s" } },
        "faults": [
            { "name": "blip", "fault": "slow", "target": "app/2", "at": "1s", "duration": "100ms" },
            { "name": "outage", "fault": "crash", "target": "app/1", "at": "2s", "duration": "4s" }
        ],
        "slos": ["p50 <= 1s", "availability >= 97%"]
    }))
    .unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

/// The first answer of `netsplit run`.
fn full_answer(document: &Document, seed: u32) -> Answer {
    let run = runner::run(document, seed).unwrap();
    let mut diagnosis = Diagnosis::of(&run, seed);
    block_on(diagnosis.experiment(document, (&run, seed), &Serial, &|| false));
    diagnosis.answers.into_iter().next().unwrap_or_default()
}

#[test]
fn a_design_opens_with_the_trigger_and_cause_of_the_command_line() {
    let no_faults = ("faults", json!([]));
    let overload = ("nodes.app.handlers.any.0.work", json!("3s"));
    let cases = [
        (design(&[]), &["Trigger", "Cause"][..]),
        (design(&[("objectives", json!([]))]), &["Cause"]),
        (design(&[no_faults.clone(), overload]), &["Cause"]),
        (design(&[no_faults]), &[]),
    ];
    for (seed, (document, labels)) in (4..).zip(cases) {
        let run = runner::run(&document, seed).unwrap();
        let finding = Finding::of(&document, &run, &FindingOptions::default()).unwrap();
        assert_eq!(finding.diagnosis.is_some(), !labels.is_empty());
        let parts = finding.diagnosis.map_or_default(|diagnosis| diagnosis.parts);
        let parts: Vec<_> = parts.iter().map(|(label, text)| (&**label, text.clone())).collect();
        assert_eq!(parts.iter().map(|(label, _)| *label).collect::<Vec<_>>(), labels);
        assert_eq!(
            parts,
            Answer { remedy: Remedy::Unknown, ..full_answer(&document, seed) }.parts()
        );
    }
}

#[test]
fn an_applied_fix_passes_and_gets_the_first_control() {
    let rate = json!({ "name": "rate", "label": "Rate", "path": "workload.users.rate" });
    let document = design(&[("controls", json!([rate]))]);
    let fixed = apply_fix(&document, &full_answer(&document, 1).remedy.fix().unwrap().set).unwrap();
    let summary = runner::run(&fixed, 1).unwrap().summary;
    assert!(summary.objectives.iter().all(|slo| slo.holds == CheckOutcome::Yes));
    let path = fixed.value()["controls"][0]["path"].as_str().unwrap();
    assert_ne!(fixed.get(path), document.get(path));
    assert_eq!(fixed.value()["controls"][1], rate);
}

#[test]
fn every_form_of_setting_gets_one_control() {
    let control = |name, path| json!({ "name": name, "label": name, "path": path });
    let controls =
        json!([control("rate", "workload.users.rate"), control("apps", "nodes.app.replicas")]);
    let document = design(&[("controls", controls), ("story.embed_controls", json!(["rate"]))]);
    for (setting, path, count) in [
        ("nodes.app.replicas=3", "nodes.app.replicas", 2),
        ("calls.lb->app.retry.max_attempts=2", "calls.lb->app.retry.attempts", 3),
        (r#"calls.lb->app.retry={"attempts":2}"#, "calls.lb->app.retry.attempts", 3),
        (r#"nodes.app.zones=["eu/a","eu/b"]"#, "nodes.app.zones", 3),
    ] {
        let fixed = apply_fix(&document, &[setting.to_owned()]).unwrap();
        let controls = fixed.value()["controls"].as_array().unwrap();
        assert_eq!((controls[0]["path"].as_str(), controls.len()), (Some(path), count));
        assert_eq!(fixed.value()["story"]["embed_controls"][0], controls[0]["name"]);
    }
}
