//! Tests that `fix` applies only changes with no measured regression, and that advice is ordered by benefit.

use netsplit_analysis::executor::{Job, Serial, block_on};
use netsplit_analysis::guidance::{FixReport, Rating, Simulator, diagnose, fix, ranked};
use netsplit_base::summary::Summary;
use netsplit_scenario::runner::summarise;
use netsplit_scenario::scenario::Document;
use serde_json::json;

use super::{SEEDS, design_with, simulator};

fn availability_per_seed(document: &Document) -> Vec<f64> {
    let measure_seed = |seed| summarise(document, seed).ok()?.metric("availability")?.value;
    (1..=SEEDS).map(|seed| measure_seed(seed).expect("it is measured")).collect()
}

fn skipped_ratings(fixed: &FixReport) -> Vec<Rating> {
    fixed.skipped.iter().map(|assessment| assessment.rating).collect()
}

fn without_timeouts(work: &str) -> Document {
    design_with(&json!({
        "duration": "900s", "cool_down": "500s", "workload.users.rate": "0.1/s",
        "calls": {}, "nodes.search.concurrency": 100, "nodes.search.handlers.any": [{ "work": work }],
    }))
}

#[test]
fn a_timeout_is_made_long_enough_for_slow_work() {
    let fix_result = block_on(fix(&without_timeouts("2500ms"), &simulator())).expect("it runs");
    assert_eq!(availability_per_seed(&fix_result.document), [1.0; SEEDS as usize]);
    assert_eq!(fix_result.document.get("calls.api->search.timeout"), Some(&json!("5s")));
}

#[test]
fn a_harmful_fix_is_left_out_with_its_reason() {
    let document = without_timeouts("400s");
    let fix_result = block_on(fix(&document, &simulator())).expect("it runs");
    assert_eq!(fix_result.document, document);
    assert_eq!(skipped_ratings(&fix_result), [Rating::Harmful; 2]);
    let warning = fix_result.skipped[0].warning.as_deref().unwrap_or_default();
    assert!(warning.contains("availability 0.0 % instead of 100 %"), "{warning}");
}

#[test]
fn a_harmful_fix_is_detected_without_an_slo() {
    let mut document = without_timeouts("400s");
    document.set("objectives", json!([])).expect("the path exists");
    let fix_result = block_on(fix(&document, &simulator())).expect("it runs");
    assert_eq!(
        (skipped_ratings(&fix_result), fix_result.document),
        (vec![Rating::Harmful; 2], document)
    );
}

/// Runs `fix` with a simulator that applies `edit` to the summary of each run.
fn fix_with_edited_summaries(document: &Document, edit: impl Fn(&mut Summary)) -> FixReport {
    let run_and_edit = |job: &dyn Job| {
        let mut outcome = job.run();
        outcome.summary_mut().map(&edit);
        outcome
    };
    block_on(fix(document, &Simulator::new(SEEDS, 4e7, &run_and_edit))).expect("it runs")
}

#[test]
fn nothing_is_applied_without_evidence() {
    let document = design_with(&json!({ "calls": {} }));
    assert_eq!(block_on(fix(&document, &simulator())).expect("it runs").applied.len(), 2);
    let unmeasured =
        block_on(fix(&document, &Simulator::new(0, 4e7, &Serial))).expect("it is valid");
    assert_eq!(
        (skipped_ratings(&unmeasured), &unmeasured.document),
        (vec![Rating::Unmeasured; 2], &document)
    );
    let truncated = fix_with_edited_summaries(&document, |summary| {
        summary.truncated = Some("Truncated.".to_owned());
    });
    assert_eq!(
        (skipped_ratings(&truncated), &truncated.document),
        (vec![Rating::Inconclusive; 2], &document)
    );
    assert_eq!(truncated.failures[0].rule, "inconclusive");
}

#[test]
fn regressions_within_the_tolerance_do_not_add_up() {
    // Each of the two timeouts costs 4 % of p99 latency, and the tolerance is 5 %.
    // A clock fault makes each change run, although no timeout fires.
    let clock = json!({ "fault": "clock", "at": "0s", "target": "search", "rate": 1.001 });
    let document = design_with(&json!({ "calls": {}, "faults": [clock] }));
    let run_jobs = |job: &dyn Job| {
        let mut outcome = job.run();
        if let Some((job, summary)) = job.as_run().zip(outcome.summary_mut()) {
            let routes = job.plan().settings[0].routes.iter();
            let timeouts = routes.filter(|route| route.timeout.is_some()).count();
            let p99 = summary.metrics.iter_mut().find(|metric| metric.id == "p99");
            p99.expect("it is measured").value = Some(1.0 + 0.04 * timeouts as f64);
        }
        outcome
    };
    let fix_result =
        block_on(fix(&document, &Simulator::new(SEEDS, 4e7, &run_jobs))).expect("it runs");
    assert_eq!((fix_result.applied.len(), fix_result.skipped.len()), (1, 1));
    let warning = fix_result.skipped[0].warning.as_deref().unwrap_or_default();
    assert!(warning.starts_with("combined with the fixes already applied"), "{warning}");
}

#[test]
fn a_fix_for_a_failing_slo_is_applied() {
    let document =
        design_with(&json!({ "faults": [{ "fault": "crash", "at": "3s", "target": "search/1" }] }));
    let fix_result = block_on(fix(&document, &simulator())).expect("it runs");
    assert_eq!(fix_result.applied[0].advice.rule, "slo-failed");
    assert!(availability_per_seed(&fix_result.document).iter().all(|value| *value >= 0.99));
    assert!(block_on(diagnose(&fix_result.document, &simulator())).expect("it runs").is_empty());
}

#[test]
fn advice_is_ordered_by_benefit_not_by_rule() {
    let document = design_with(&json!({
        "calls.users->api": null,
        "nodes.search.concurrency": 50,
        "nodes.api.handlers.any": vec![json!({ "call": "search" }); 5],
    }));
    let advice = block_on(ranked(&document, &simulator())).expect("it runs");
    let rules: Vec<_> = advice.iter().map(|assessment| assessment.advice.rule).collect();
    assert_eq!(rules, ["calls-in-a-row", "no-timeout"]);
    assert_eq!(advice[0].rating, Rating::Improves);
}
