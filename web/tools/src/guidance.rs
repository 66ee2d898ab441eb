//! Diagnoses, design advice and the new-design guide, for `static/guidance.js`. Advice runs simulations, so it has a dedicated worker.
//!
//! Arguments and results are JSON.

use js_sys::Function;
use netsplit_analysis::diagnosis::answer::{Answer, Diagnosis};
use netsplit_analysis::diagnosis::fix::words::Remedy;
use netsplit_analysis::executor::{Executor, Serial};
use netsplit_analysis::guidance;
use netsplit_analysis::guidance::guide::{self, Answers};
use netsplit_analysis::guidance::{
    Assessment, Difference, Failure, FixTrial, Rating, Simulator, advisor,
};
use netsplit_analysis::weak_points::{self, DEFAULT_CHANGES, Survey};
use netsplit_base::params::{Field, Issue, Issues};
use netsplit_scenario::runner::{self, Run};
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::scenario_text::ScenarioText;
use netsplit_scenario::sentence::{Mention, Sentence, TextSpan};
use netsplit_session::session::checks::checks;
use netsplit_session::weak_points::{KnownResults, ProposedChange};
use netsplit_worker::protocol;
use serde_json::{Value, json};
use wasm_bindgen::JsValue;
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

/// Executes tasks in turn, and reports each to the page.
struct InTurn<'a>(&'a dyn Fn());

impl Executor for InTurn<'_> {
    fn for_each(&self, count: usize, task: &(dyn Fn(usize) + Sync)) {
        (0..count).map(task).for_each(|()| self.0());
    }
}

/// The answers for the failed SLOs that `is_wanted` accepts, with one change for all of them.
fn answers(
    document: &Document,
    (run, seed): (&Run, u32),
    is_wanted: &dyn Fn(&Answer) -> bool,
    on_run: &dyn Fn(),
) -> Vec<Answer> {
    let mut diagnosis = Diagnosis::of(run, seed);
    diagnosis.answers.retain(is_wanted);
    diagnosis.experiment(document, (run, seed), &InTurn(on_run), &|| false);
    diagnosis.answers
}

/// The answers for the SLOs of the selected tile, or for all SLOs if those have not failed.
///
/// One change may serve all SLOs. If it does not meet the tile's, the search is repeated for those alone.
fn answers_for_tile(
    document: &Document,
    seed: u32,
    tile: Option<&str>,
    on_run: &dyn Fn(),
) -> Result<Vec<Answer>, Issues> {
    let run = runner::run(document, seed)?;
    let checks = checks(&run.summary);
    let is_selected = |answer: &Answer| {
        let mut of_tile = checks.iter().filter(|check| Some(check.subject()) == tile);
        of_tile.any(|check| answer.slo.as_deref() == Some(check.id))
    };
    let all = answers(document, (&run, seed), &|_| true, on_run);
    let (selected, others): (Vec<_>, Vec<_>) = all.into_iter().partition(is_selected);
    Ok(if selected.is_empty() {
        others
    } else if others.is_empty() || selected.iter().any(|answer| answer.remedy.fix().is_some()) {
        [selected, others].concat()
    } else {
        answers(document, (&run, seed), &is_selected, on_run)
    })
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
        Ok(answers(&document, (&run, seed), &|_| true, &|| {}))
    });
    to_json_result(answers.map(|answers| json!(answers)))
}

/// Like [`diagnose`], for the page and its selected `tile`. SLOs that fail for one reason share an answer, and `on_run` is called after each rerun.
/// `fix` is the fix, or else the change that helps most. It lists its name, a statement, the path of the trigger's setting, and then its changes.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(js_name = findFixes, skip_typescript)]
#[expect(clippy::needless_pass_by_value, reason = "wasm-bindgen takes no optional reference")]
pub fn find_fixes(
    scenario: &str,
    seed: u32,
    tile: Option<String>,
    on_run: &Function,
) -> Result<String, String> {
    let on_run = || drop(on_run.call0(&JsValue::NULL));
    let offer = |document: Document| {
        let mut remaining = answers_for_tile(&document, seed, tile.as_deref(), &on_run)?;
        let remedies = || remaining.iter().map(|answer| &answer.remedy);
        if let Some(fix) =
            remedies().find_map(Remedy::fix).or_else(|| remedies().find_map(Remedy::mitigation))
        {
            let slider = fix.trigger_setting.clone().unwrap_or_default();
            let texts =
                [&[fix.name.clone(), page_text(&fix.statement), slider], &fix.set[..]].concat();
            return Ok(json!({ "fix": texts, "unfixed": [] }));
        }
        let mut groups = Vec::new();
        while let Some(answer) = remaining.first().cloned() {
            let covered = remaining.extract_if(.., |other| answer.covers(other));
            let slos: Vec<_> = covered.map(|other| other.slo).collect();
            let parts: Vec<_> =
                answer.parts().iter().map(|(label, text)| (*label, page_text(text))).collect();
            groups.push(
                json!({ "slos": slos, "parts": parts, "stoppedEarly": answer.stopped_early }),
            );
        }
        Ok(json!({ "fix": null, "unfixed": groups }))
    };
    to_json_result(Document::parse(scenario).and_then(offer))
}

/// The changes that clear most weak points, as a list of [`ProposedChange`]. `known` holds packed [`KnownResults`], and `on_run` is called as the search goes on.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(js_name = findChanges, skip_typescript)]
pub fn find_changes(
    scenario: &str,
    seed: u32,
    known: &JsValue,
    on_run: &Function,
) -> Result<String, String> {
    let on_run = || drop(on_run.call0(&JsValue::NULL));
    let propose = |survey: Survey| {
        let known: KnownResults = protocol::unpack(known).unwrap_or_default();
        let (cells, load) = known.complete(&survey, &on_run);
        let changes =
            weak_points::changes(&survey, &cells, &load, DEFAULT_CHANGES, &InTurn(&on_run));
        let changes = changes.iter().map(|change| ProposedChange {
            text: page_text(&change.text),
            gain: page_text(&change.gain),
            cost: change
                .cost
                .as_ref()
                .map_or_else(|| "Nothing gets clearly worse.".to_owned(), page_text),
            set: change.set.clone(),
        });
        json!(changes.collect::<Vec<_>>())
    };
    to_json_result(Document::parse(scenario).and_then(|it| Survey::new(&it, seed)).map(propose))
}

/// A sentence as text that a link can carry. A name that may run from right to left is isolated, so that it cannot reorder its neighbours.
fn page_text(sentence: &Sentence) -> String {
    let text = |span: TextSpan| match span.mention {
        Some(mention) if mention.is_name() && !span.text.is_ascii() => {
            format!("\u{2068}{}\u{2069}", span.text)
        }
        Some(Mention::Quantity) => span.text.replace(' ', "\u{a0}"),
        _ => span.text,
    };
    sentence.spans().into_iter().map(text).collect()
}

/// A scenario's failed checks with their causes and fixes, and its advice without measurements.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(skip_typescript)]
pub fn advise(scenario: &str, is_lab: bool) -> Result<String, String> {
    with_simulator(&ScenarioText { json: scenario.into(), is_lab }, |document, simulator| {
        let failures = guidance::diagnose(document, simulator)?.into_iter();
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
        let result =
            advice.get(index).map(|(advice, _)| guidance::assess(document, advice, simulator));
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
fn to_json_result(result: Result<Value, Issues>) -> Result<String, String> {
    let text = result.map(|value| value.to_string());
    text.map_err(|issues| issues.to_string())
}
