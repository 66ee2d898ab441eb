//! Diagnoses, design advice and the new-design guide, for `static/guidance.js`. Advice runs simulations, so it has a dedicated worker.
//!
//! Arguments and results are JSON.

use netsplit_analysis::executor::{Serial, block_on};
use netsplit_analysis::guidance;
use netsplit_analysis::guidance::guide::{self, Answers};
use netsplit_analysis::guidance::{
    Assessment, Difference, Failure, FixTrial, Rating, Simulator, advisor,
};
use netsplit_base::params::{Field, Issue, Issues};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_worker::search::answer::answers;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// The event budget for measuring one piece of advice: a few seconds in a browser.
const ADVICE_EVENT_BUDGET: f64 = 5e6;

/// The event budget for finding one fix.
const SEARCH_EVENT_BUDGET: f64 = 1e7;

/// Calls `measure` with a simulator that has as many seeds as the event budget allows, possibly zero.
fn with_simulator(
    scenario: &ScenarioText,
    measure: impl FnOnce(&Document, &Simulator<'_>) -> Result<Value, Issues>,
) -> Result<String, String> {
    let try_measure = || {
        let document = scenario.parse()?;
        let seeds = guidance::affordable_seeds(&runner::plan(&document)?, ADVICE_EVENT_BUDGET);
        measure(&document, &Simulator::new(seeds, SEARCH_EVENT_BUDGET, &Serial))
    };
    to_json_result(try_measure())
}

/// The `diagnosis` of `netsplit run --json`.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn diagnose(
    scenario: &str,
    is_lab: bool,
    seed: u32,
    sample: Option<u32>,
) -> Result<String, String> {
    let answers = ScenarioText { json: scenario.into(), is_lab }.parse().and_then(|document| {
        let run = runner::run_sampled(&document, seed, sample)?;
        Ok(block_on(answers(&document, (&run, seed), &|_| true, &Serial)))
    });
    to_json_result(answers.map(|answers| json!(answers)))
}

/// A scenario's failed checks with their causes and fixes, and its advice without measurements.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn advise(scenario: &str, is_lab: bool) -> Result<String, String> {
    with_simulator(&ScenarioText { json: scenario.into(), is_lab }, |document, simulator| {
        let failures = block_on(guidance::diagnose(document, simulator))?.into_iter();
        let failures: Value = failures.map(|diagnosis| failure_json(document, diagnosis)).collect();
        let advice =
            advisor::group_by_rule(document)?.into_iter().map(|(representative, similar)| {
                let mut value = json!(representative);
                value["alike"] = similar.into_iter().map(|advice| advice.path).collect();
                value
            });
        Ok(json!({
            "seeds": simulator.seeds(),
            "failures": failures,
            "advice": advice.collect::<Value>(),
            "assumptions": advisor::assumptions(document)?,
        }))
    })
}

/// The measured effect of the advice at this index; `null` if there is no such advice.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn worth(scenario: &str, is_lab: bool, index: usize) -> Result<String, String> {
    with_simulator(&ScenarioText { json: scenario.into(), is_lab }, |document, simulator| {
        let advice = advisor::group_by_rule(document)?;
        let result = advice
            .get(index)
            .map(|(advice, _)| block_on(guidance::assess(document, advice, simulator)));
        Ok(result.map_or(Value::Null, |rated_fix| assessment_json(document, rated_fix)))
    })
}

fn failure_json(document: &Document, failure: Failure) -> Value {
    let (trigger, causes) = (failure.trigger(), failure.causes());
    let change = failure.cure.or(failure.mitigation);
    json!({
        "path": failure.path,
        "problem": failure.problem,
        "trigger": trigger,
        "causes": causes,
        "noCure": failure.no_cure,
        "change": change.map(|change| assessment_json(document, change)),
    })
}

/// Converts an assessment to JSON. Its `mended` field holds the fixed scenario, or `null` for a harmful fix so that the page cannot offer it.
fn assessment_json(document: &Document, assessment: Assessment) -> Value {
    let advice = &assessment.advice;
    let fixed_design = advice.mend(document).ok().filter(|_| assessment.rating != Rating::Harmful);
    json!({
        "remedy": advice.remedy,
        "lab": advice.lab,
        "mended": fixed_design.map(|design| design.text()),
        "rank": assessment.rating as u8,
        "benefit": assessment.benefit,
        "warning": assessment.warning,
        "trials": assessment.trials.into_iter().map(trial_json).collect::<Value>(),
    })
}

fn trial_json((trial, difference): (FixTrial, Difference)) -> Value {
    let [before, after] = trial.scenarios.map(|scenario| scenario.text());
    json!({ "says": difference.to_string(), "condition": difference.condition, "before": before, "after": after })
}

/// The questionnaire of the new-design guide, as JSON.
#[wasm_bindgen(skip_typescript)]
pub fn questions() -> String {
    let mut questionnaire = guide::guide().write();
    questionnaire["needs"] = json!(guide::NEEDS);
    questionnaire.to_string()
}

/// The design decisions for the questionnaire's answers.
///
/// # Errors
/// If the answers are invalid.
#[wasm_bindgen(skip_typescript)]
pub fn decide(answers: &str) -> Result<String, String> {
    let guide = guide::guide();
    let decisions = parse_answers(answers).and_then(|answers| {
        let answers = guide.complete(&answers)?;
        let decisions = guide.decide(&answers).into_iter();
        Ok(decisions
            .map(|(topic, decision)| json!({ "title": topic.title, "says": decision.says, "because": decision.because, "lab": decision.lab }))
            .collect())
    });
    to_json_result(decisions)
}

/// Generates a scenario from the questionnaire's answers.
///
/// # Errors
/// If the answers are invalid.
#[wasm_bindgen(skip_typescript)]
pub fn design(title: &str, answers: &str) -> Result<String, String> {
    let answers = parse_answers(answers);
    let design = answers.and_then(|answers| guidance::design(&guide::guide(), title, &answers));
    to_json_result(design.map(|design| design.value().clone()))
}

fn parse_answers(answers: &str) -> Result<Answers, Issues> {
    serde_json::from_str(answers).map_err(|cause| Issue::whole(cause.to_string()).into())
}

/// Serialises a value as JSON, or its errors as text.
pub(crate) fn to_json_result(result: Result<Value, Issues>) -> Result<String, String> {
    let text = result.map(|value| value.to_string());
    text.map_err(|issues| issues.to_string())
}
