//! Each rule finds its mistake, ignores similar correct designs, and has a fix that improves the stated metrics.
//!
//! `mistakes.json` has a sound design and, for each rule, changes that introduce the mistake and changes that must not trigger the rule.

use netsplit_labs::presets;
use serde_json::{Map, Value, json};

use super::*;
use crate::executor::{Serial, block_on};
use crate::guidance::regressions::MeasuredEffect;
use crate::guidance::{FixTrial, Simulator};

/// Seeds on which both designs run.
const SEEDS: u32 = 5;

/// The maximum number of fixes to apply in sequence. Each fix may expose another mistake.
const MAX_FIXES: usize = 200;

/// Applies the advisor's fixes one at a time, up to 200.
fn apply_all_fixes(document: &Document) -> Result<Document, Issues> {
    let mut fixed_document = document.clone();
    for _ in 0..MAX_FIXES {
        let Some(advice) = advise(&fixed_document)?.into_iter().next() else {
            break;
        };
        fixed_document = advice.mend(&fixed_document)?;
    }
    Ok(fixed_document)
}

fn rule_test_cases() -> Value {
    serde_json::from_str(include_str!("mistakes.json")).unwrap()
}

fn lint_free_design() -> Document {
    Document::from_value(rule_test_cases()["sound"].clone()).unwrap()
}

fn with_changes(document: &Document, changes: &Value) -> Document {
    let mut document = document.clone();
    let changes: &Map<String, Value> = changes.as_object().unwrap();
    for (path, value) in changes {
        document.set(path, value.clone()).unwrap();
    }
    document
}

fn triggered_rules(document: &Document) -> Vec<&'static str> {
    let advice = advise(document).unwrap_or_else(|issues| panic!("{issues}\n{}", document.text()));
    advice.iter().map(|advice| advice.rule).collect()
}

#[test]
fn every_rule_has_a_case_and_a_lab() {
    let cases = rule_test_cases();
    let cases = cases["mistakes"].as_array().unwrap().iter();
    let cases: Vec<_> = cases.map(|case| case["rule"].as_str().unwrap()).collect();
    assert_eq!(cases, RULES.map(|rule| rule.name));
    for rule in &RULES {
        assert!(presets::find(rule.lab).is_some(), "there is no lab {}", rule.lab);
    }
}

#[test]
fn each_rule_detects_and_fixes_its_mistake_without_false_positives() {
    assert_eq!(triggered_rules(&lint_free_design()), [""; 0]);
    let cases = rule_test_cases();
    let mut mismatches = Vec::new();
    for case in cases["mistakes"].as_array().unwrap() {
        let rule = case["rule"].as_str().unwrap();
        let flawed_design = with_changes(&lint_free_design(), &case["mistake"]);
        let fixed_design = advise(&flawed_design).unwrap()[0].mend(&flawed_design).unwrap();
        let similar_design = with_changes(&flawed_design, &case["fine"]);
        let triggered = [&flawed_design, &fixed_design, &similar_design].map(triggered_rules);
        let extra_rules = case["also"].as_array().into_iter().flatten();
        let expected = [rule].into_iter().chain(extra_rules.filter_map(Value::as_str));
        if triggered != [expected.collect(), Vec::new(), Vec::new()] {
            mismatches.push((rule, triggered));
        }
    }
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_fix_improves_the_metrics_of_its_rule() {
    let cases = rule_test_cases();
    let mut ineffective_fixes = Vec::new();
    for case in cases["mistakes"].as_array().unwrap() {
        let flawed_design = with_changes(&lint_free_design(), &case["mistake"]);
        let advice = advise(&flawed_design).unwrap().swap_remove(0);
        let simulator = Simulator::new(SEEDS, f64::INFINITY, &Serial);
        let as_written = FixTrial::for_advice(&flawed_design, &advice).unwrap();
        let with_fault = as_written.with_fault(&advice);
        let measure = |trial: FixTrial| {
            let [before, after] = trial
                .scenarios
                .each_ref()
                .map(|design| block_on(simulator.run_all_seeds(design)).unwrap());
            let effect = MeasuredEffect::from_samples(&before, &after, advice.key_metrics);
            trial.describe_effect(&effect, SEEDS)
        };
        let differences: Vec<_> = [as_written].into_iter().chain(with_fault).map(measure).collect();
        let expected = case["better"].as_str().unwrap();
        let mut improvements = differences.iter().flat_map(|difference| &difference.better);
        let sentences: Vec<_> = differences.iter().map(ToString::to_string).collect();
        if !improvements.any(|text| text.starts_with(expected)) {
            ineffective_fixes.push((advice.rule, sentences));
        }
    }
    assert!(ineffective_fixes.is_empty(), "{ineffective_fixes:#?}");
}

#[test]
fn a_disabled_circuit_breaker_is_proposed() {
    let lab = presets::find("circuit-breaker").unwrap().document();
    assert!(!triggered_rules(&lab).contains(&"no-breaker"));
    let without_breaker = with_changes(&lab, &json!({ "calls.a->b.breaker.enabled": false }));
    let advice = advise(&without_breaker).unwrap();
    let breaker = advice.iter().find(|advice| advice.rule == "no-breaker").unwrap();
    // 20 % of 60 requests/s call B, so the 20 threads run out in 1.67 s.
    assert!(breaker.problem.contains("within 1.67 s"), "{}", breaker.problem);
    assert_eq!(breaker.mend(&without_breaker).unwrap().value(), lab.value());
}

#[test]
fn an_outbox_relay_needs_a_timeout() {
    let relay_advice = |document: &Document| {
        let mut advice = advise(document).unwrap().into_iter();
        advice.find(|advice| advice.rule == "no-timeout" && advice.problem.contains("outbox relay"))
    };
    let lab = presets::find("saga-choreography").unwrap().document();
    assert!(relay_advice(&lab).is_some());
    assert!(relay_advice(&apply_all_fixes(&lab).unwrap()).is_none());
}

#[test]
fn retrying_a_conflict_is_flagged_unless_the_retry_can_succeed() {
    let problem = |lab: &str| {
        let advice = advise(&presets::find(lab).unwrap().document()).unwrap();
        let mut findings = advice.into_iter().filter(|advice| advice.rule == "retry-client-errors");
        findings.next().map(|advice| advice.problem)
    };
    let statuses = "HTTP 400, 401, 403, 404, 409";
    assert!(problem("retry-rules").unwrap().contains(statuses));
    for lab in ["event-sourcing", "backoff-contention", "serializable-transfer"] {
        assert_eq!(problem(lab), None, "{lab}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_fix_proposed_for_a_lab_applies() {
    let mut failures = Vec::new();
    for preset in presets::all() {
        let document = preset.document();
        for advice in advise(&document).unwrap() {
            let fix_result = advice.mend(&document);
            let plan_result =
                fix_result.and_then(|design| netsplit_scenario::runner::plan(&design));
            failures.extend(
                plan_result.err().map(|issues| format!("{} {}: {issues}", preset.id, advice.rule)),
            );
        }
        let remaining_rules = apply_all_fixes(&document).map(|design| triggered_rules(&design));
        match remaining_rules {
            Ok(left) if left.is_empty() => {}
            left => failures.push(format!("{}: {left:?} is left", preset.id)),
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}
