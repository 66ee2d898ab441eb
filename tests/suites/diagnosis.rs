//! Properties of the diagnosis on random designs that mix families.

use std::cell::Cell;

use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis, EXPERIMENT_EVENT_BUDGET};
use netsplit_analysis::executor::{Job, block_on};
use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_scenario::editing::change;
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_tests::architecture::architecture;
use netsplit_tests::architecture::light::LightDesign;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::json;

use crate::sample::{Sample, property_test};

/// A random architecture with SLOs that its run on seed 1 misses by a little; `None` if no request fails.
pub(crate) fn failing_design(seed: u64) -> Option<Document> {
    let mut document = architecture(seed);
    let summary = labs::run(&document, 1).summary;
    let availability = summary.metric("availability")?.value.filter(|ratio| *ratio < 0.95)?;
    let p50 = summary.metric("p50")?.value?;
    let slos = json!([
        { "want": format!("availability >= {:.1}%", 50.0 * (1.0 + availability)) },
        { "want": format!("p50 <= {:.3}ms", 500.0 * p50 + 0.001) },
    ]);
    document.set("objectives", slos).expect("the path exists");
    summary.truncated.is_none().then_some(document)
}

/// The answers for a run, and the events of the reruns for their triggers and fixes.
fn diagnose(document: &Document, run: &Run) -> (Vec<Answer>, u64) {
    let events = Cell::new(0);
    let run_jobs = |job: &dyn Job| {
        let mut outcome = job.run();
        events.set(events.get() + outcome.summary_mut().map_or(0, |run| run.events));
        outcome
    };
    let mut diagnosis = Diagnosis::of(run, 1);
    block_on(diagnosis.experiment(document, (run, 1), &run_jobs, &|| false));
    (diagnosis.answers, events.get())
}

fn a_fault_or_node_that_changes_no_metric_is_never_blamed(sample: Sample) {
    let check = |seed| {
        let mut document = failing_design(seed)?;
        let original = labs::run(&document, 1).summary;
        document.set("nodes.zz-decoy", json!({ "kind": "store" })).expect("the path exists");
        for kind in ["crash", "pause"] {
            let name = format!("decoy-{kind}");
            document.intervene(
                json!({ "name": name, "fault": kind, "target": "zz-decoy", "at": "500ms" }),
            );
        }
        let run = labs::run(&document, 1);
        // A fault on a whole zone or on random targets may now hit the decoy instead.
        if run.summary.objectives != original.objectives {
            return None;
        }
        let (answers, events) = diagnose(&document, &run);
        let text = json!(answers).to_string();
        assert!(!text.contains("decoy"), "design {seed}: {text}");
        assert!(events as f64 <= EXPERIMENT_EVENT_BUDGET, "design {seed}: {events} events");
        Some(answers.iter().any(|answer| answer.cause.is_some()))
    };
    let results: Vec<_> = sample.campaign(1..=20).into_par_iter().filter_map(check).collect();
    assert!(
        !sample.is_whole_campaign() || results.iter().filter(|has_cause| **has_cause).count() >= 6
    );
}

property_test!(a_fault_or_node_that_changes_no_metric_is_never_blamed);

fn failed_checks(summary: &Summary) -> Vec<&str> {
    let slos = summary.objectives.iter().filter(|slo| slo.holds != CheckOutcome::Yes);
    let verdicts = summary.verdicts.iter().filter(|verdict| verdict.holds == CheckOutcome::No);
    slos.map(|slo| slo.want.as_str()).chain(verdicts.map(|verdict| verdict.id.as_str())).collect()
}

fn assert_fix_passes(document: &Document, slo: &str, set: &[String]) {
    let pairs = set.iter().map(|setting| setting.split_once('=').expect("PATH=VALUE"));
    let settings: Vec<_> = pairs.map(|(path, value)| (path.to_owned(), value.to_owned())).collect();
    let mut fixed = document.clone();
    change(&mut fixed, &settings).expect("the fix is valid");
    for key in ["faults", "workload", "objectives", "network"] {
        assert_eq!(fixed.get(key), document.get(key), "{set:?}");
    }
    for seed in 1..=3 {
        let [before, after] =
            [document, &fixed].map(|design| runner::summarise(design, seed).expect("it runs"));
        for check in failed_checks(&after) {
            assert!(check != slo && failed_checks(&before).contains(&check), "{set:?}: {check}");
        }
    }
}

/// A light design with a planted weakness: too few threads, or a pause of one replica that no call retries.
fn curable_design(seed: u64) -> Document {
    let mut scenario = LightDesign::new(seed).scenario();
    scenario["slos"] = json!(["availability >= 99.5%", "p99 <= 500ms"]);
    scenario["nodes"]["node-0"]["replicas"] = json!(3);
    if seed.is_multiple_of(2) {
        scenario["nodes"]["node-0"]["concurrency"] = json!(1);
        scenario["nodes"]["node-0"]["handlers"]["any"][0] = json!({ "work": "100ms" });
    } else {
        scenario["faults"] = json!([{ "fault": "pause", "target": "node-0/1", "at": "4500ms" }]);
    }
    labs::document(scenario)
}

fn every_fix_passes_when_applied_and_breaks_nothing(sample: Sample) {
    let count_fixes = |seed| {
        let document = curable_design(seed);
        let (answers, _) = diagnose(&document, &labs::run(&document, 1));
        let fixes =
            answers.iter().filter_map(|answer| answer.slo.as_ref().zip(answer.remedy.fix()));
        fixes.map(|(slo, fix)| assert_fix_passes(&document, slo, &fix.set)).count()
    };
    let fix_count: usize = sample.campaign(1..=12).into_par_iter().map(count_fixes).sum();
    assert!(!sample.is_whole_campaign() || fix_count >= 6, "{fix_count} fixes");
}

property_test!(every_fix_passes_when_applied_and_breaks_nothing);

#[test]
fn a_healthy_run_and_a_cancelled_search_cost_no_rerun() {
    let mut document = netsplit_labs::presets::first().document();
    let no_jobs = |_: &dyn Job| unreachable!("no rerun is needed");
    for (slo, is_cancelled) in [("p99 <= 100s", false), ("p99 <= 1ms", true)] {
        document.set("objectives", json!([{ "want": slo }])).expect("the path exists");
        let run = labs::run(&document, 1);
        let mut diagnosis = Diagnosis::of(&run, 1);
        block_on(diagnosis.experiment(&document, (&run, 1), &no_jobs, &|| is_cancelled));
        assert_eq!(diagnosis.answers.iter().any(|answer| answer.stopped_early), is_cancelled);
    }
}

#[test]
fn a_raised_slider_is_a_trigger_with_its_label_and_the_fix_reuses_it() {
    let mut document = labs::document(json!({
        "v": 1, "duration": "10s",
        "nodes": { "users": { "kind": "client" }, "api": { "kind": "service", "label": "Orders", "replicas": 3 } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "50/s" } },
        "slos": ["availability >= 99%"],
    }));
    let sliders = [("latency@users", "1ms"), ("errors@api/2", "20%")];
    change(&mut document, &sliders.map(|(name, text)| (name.to_owned(), text.to_owned())))
        .expect("the parts exist");
    let answer = diagnose(&document, &labs::run(&document, 1)).0.remove(0);
    assert_eq!(answer.triggers.paths, ["errors@api/2"]);
    let text = answer.triggers.text.expect("the slider is the trigger").to_string();
    assert!(
        text.starts_with("Orders 2 fails 20 % of its calls throughout the run. Without that"),
        "{text}"
    );
    let fix = answer.remedy.fix().expect("a retry hides the errors");
    assert_eq!(fix.trigger_setting.as_deref(), Some("errors@api/2"));
    let statement = fix.statement.to_string();
    assert!(
        statement.contains("calls from users to Orders") && !statement.contains("api"),
        "{statement}"
    );
    assert!(statement.contains("The p99 latency rises from"), "{statement}");
    // The fix also survives three times the error rate.
    let mut settings: Vec<_> =
        fix.set.iter().filter_map(|setting| setting.split_once('=')).collect();
    settings.push(("errors@api/2", "60%"));
    let settings: Vec<_> =
        settings.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect();
    change(&mut document, &settings).expect("the fix applies");
    assert_eq!(labs::run(&document, 1).summary.outcome(), CheckOutcome::Yes);
}

#[test]
fn a_step_without_a_compensation_gets_one() {
    let steps = json!([{ "call": "stock", "endpoint": "reserve" }, { "call": "ship", "compensate": "ship" }]);
    let mut document = labs::document(json!({
        "v": 1, "duration": "5s",
        "nodes": {
            "users": { "kind": "client" }, "saga": { "kind": "orchestrator", "steps": steps }, "ship": { "kind": "service" },
            "stock": { "kind": "service", "label": "Inventory", "handlers": { "reserve": [{ "work": "2ms" }] } },
        },
        "workload": { "users": { "loop": "open", "to": "saga", "rate": "30/s", "mix": { "reads": "0%" } } },
        "slos": ["all-or-compensated"],
    }));
    change(&mut document, &[("errors@ship".to_owned(), "6%".to_owned())]).expect("the part exists");
    let answer = diagnose(&document, &labs::run(&document, 1)).0.remove(0);
    let statement = answer.remedy.fix().expect("an undo cures it").statement.to_string();
    assert!(statement.starts_with("Add a compensation to the step at Inventory."), "{statement}");
}

#[test]
fn a_latency_slider_is_stated_as_an_increase() {
    let mut document = labs::document(json!({
            "v": 1, "duration": "3s",
            "nodes": { "users": { "kind": "client" }, "api": { "kind": "service" } },
            "workload": { "users": { "loop": "open", "to": "api", "rate": "30/s" } },
            "slos": ["p50 <= 100ms"],
    }));
    change(&mut document, &[("latency@users->api".to_owned(), "60ms".to_owned())])
        .expect("the link exists");
    let answer = diagnose(&document, &labs::run(&document, 1)).0.remove(0);
    let text = answer.triggers.text.expect("the slider is the trigger").to_string();
    assert!(text.contains("take 60 ms longer throughout the run."), "{text}");
}
