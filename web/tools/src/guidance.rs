//! Advice on a scenario, and the way to a new one, for `static/guidance.js`: it asks in a worker of its own, since advice simulates.
//!
//! Scenarios and answers are JSON, and so is what comes back.

use netsplit_core::experiment;
use netsplit_core::guidance::advisor;
use netsplit_core::guidance::guide::{self, Answers};
use netsplit_core::guidance::{
    self, Assessment, Difference, Failure, Job, Rating, Simulator, Trial,
};
use netsplit_core::params::{Field, Issue, Issues};
use netsplit_core::scenario::Document;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// Events for a piece of advice: a few seconds in a browser.
const EVENTS: f64 = 5e6;

/// Events for the search for one cure.
const SEARCH_EVENTS: f64 = 1e7;

/// Calls `measure` with a simulator for as many seeds as a user will wait for, which may be none.
fn simulate(
    scenario: &str,
    measure: impl FnOnce(&Document, &Simulator<'_>) -> Result<Value, Issues>,
) -> Result<String, String> {
    let measured = || {
        let document = Document::parse(scenario)?;
        let seeds = guidance::affordable(&experiment::plan(&document)?, EVENTS);
        let run = |jobs: &[Job]| jobs.iter().map(Job::run).collect();
        measure(&document, &Simulator::new(seeds, SEARCH_EVENTS, &run))
    };
    told(measured())
}

/// The checks that a scenario does not pass, with causes and cures, and the advice on it, not yet measured.
///
/// # Errors
/// What is wrong with the scenario.
#[wasm_bindgen(skip_typescript)]
pub fn advise(scenario: &str) -> Result<String, String> {
    simulate(scenario, |document, simulator| {
        let failures = guidance::diagnose(document, simulator)?.into_iter();
        let failures: Value = failures.map(|one| failure(document, one)).collect();
        let advice = advisor::grouped(document)?
            .into_iter()
            .map(|(first, alike)| {
                let mut value = json!(first);
                value["alike"] = alike.into_iter().map(|one| one.path).collect();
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
/// What is wrong with the scenario.
#[wasm_bindgen(skip_typescript)]
pub fn worth(scenario: &str, place: usize) -> Result<String, String> {
    simulate(scenario, |document, simulator| {
        let advice = advisor::grouped(document)?;
        let assessed = advice
            .get(place)
            .map(|(one, _)| guidance::assess(document, one, simulator));
        Ok(assessed.map_or(Value::Null, |one| assessment(document, one)))
    })
}

fn failure(document: &Document, failure: Failure) -> Value {
    let change = failure.cure.or(failure.mitigation);
    json!({
        "path": failure.path,
        "problem": failure.problem,
        "causes": failure.causes,
        "noCure": failure.no_cure,
        "change": change.map(|change| assessment(document, change)),
    })
}

/// `mended` is the scenario with the change. A harmful change has none, so the page cannot offer it.
fn assessment(document: &Document, assessment: Assessment) -> Value {
    let advice = &assessment.advice;
    let mended = advice
        .mend(document)
        .ok()
        .filter(|_| assessment.rating != Rating::Harmful);
    json!({
        "remedy": advice.remedy,
        "lab": advice.lab,
        "mended": mended.map(|mended| mended.text()),
        "rank": assessment.rating as u8,
        "benefit": assessment.benefit,
        "warning": assessment.warning,
        "trials": assessment.trials.into_iter().map(shown).collect::<Value>(),
    })
}

fn shown((trial, difference): (Trial, Difference)) -> Value {
    let [before, after] = trial.scenarios.map(|scenario| scenario.text());
    json!({ "says": difference.to_string(), "condition": difference.condition, "before": before, "after": after })
}

/// The questions, templates and needs.
#[wasm_bindgen(skip_typescript)]
pub fn questions() -> String {
    let mut all = guide::guide().write();
    all["needs"] = json!(guide::NEEDS);
    all.to_string()
}

/// The decisions that answers lead to.
///
/// # Errors
/// What is wrong with the answers.
#[wasm_bindgen(skip_typescript)]
pub fn decide(answers: &str) -> Result<String, String> {
    let guide = guide::guide();
    let decisions = read(answers).and_then(|answers| {
        let answers = guide.complete(&answers)?;
        let decisions = guide.decide(&answers).into_iter();
        Ok(decisions
            .map(|(topic, one)| json!({ "title": topic.title, "says": one.says, "because": one.because, "lab": one.lab }))
            .collect())
    });
    told(decisions)
}

/// The scenario that answers lead to.
///
/// # Errors
/// What is wrong with the answers.
#[wasm_bindgen(skip_typescript)]
pub fn design(title: &str, answers: &str) -> Result<String, String> {
    let answers = read(answers);
    let design = answers.and_then(|answers| guidance::design(&guide::guide(), title, &answers));
    told(design.map(|design| design.value().clone()))
}

fn read(answers: &str) -> Result<Answers, Issues> {
    serde_json::from_str(answers).map_err(|cause| Issue::whole(cause.to_string()).into())
}

/// A value as JSON, or what is wrong as text.
fn told(found: Result<Value, Issues>) -> Result<String, String> {
    let text = found.map(|value| value.to_string());
    text.map_err(|issues| issues.to_string())
}
