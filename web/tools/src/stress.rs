//! `netsplit report` for the page. `static/tools-worker.js` calls it.

use js_sys::Function;
use netsplit_analysis::guidance::advisor::Advice;
use netsplit_analysis::guidance::{
    self, Assessment, Finding, Job, Rating, Simulator, finding_cause,
};
use netsplit_base::params::Issues;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Stress tests a scenario. `post` gets JSON messages: `{ran}` after each run, `{found}` for each finding as it arrives, `{report}`
/// once, then `{rank, cause, fix}` for each of the worst findings.
///
/// # Errors
/// If the scenario is invalid.
#[wasm_bindgen(js_name = stressTest, skip_typescript)]
pub fn stress_test(scenario: &str, post: &Function) -> Result<(), String> {
    let post = |message: Value| drop(post.call1(&JsValue::NULL, &message.to_string().into()));
    run(scenario, &post).map_err(|issues| issues.to_string())
}

fn run(scenario: &str, post: &dyn Fn(Value)) -> Result<(), Issues> {
    let document = Document::parse(scenario)?;
    let run_job = |job: &Job| {
        let summary = job.run();
        post(json!({ "ran": true }));
        summary
    };
    let run_jobs = |jobs: &[Job]| jobs.iter().map(run_job).collect();
    let simulator = Simulator::for_stress_test(&run_jobs);
    let announce = |finding: &Finding| post(json!({ "found": finding.title }));
    let report = guidance::stress_test(&document, &simulator, &announce)?;
    let ranks = 0..report.findings.len();
    let top_ranks: Vec<_> = ranks.filter(|rank| report.is_top(*rank)).collect();
    let mut value = json!(report);
    value["findings"] = report.findings.iter().map(finding_json).collect();
    value["headline"] = report.headline().into();
    value["untested"] = report.not_tested_by_reason().into();
    value["top"] = json!(top_ranks);
    post(json!({ "report": value }));
    for rank in top_ranks {
        let finding = &report.findings[rank];
        let fix = finding.fix(&simulator);
        let fix = fix.map(|(fix, passes)| fix_json(&document, finding, &fix, passes));
        post(json!({ "rank": rank, "cause": finding_cause(finding), "fix": fix }));
    }
    Ok(())
}

fn finding_json(finding: &Finding) -> Value {
    let mut value = json!(finding);
    value["label"] = finding.weakness.label().into();
    value["sentences"] = finding.sentences().into();
    value["scenario"] = finding.document.text().into();
    value
}

/// Converts a fix to JSON. The `design` and `experiment` fields hold the user's design and the finding's scenario with the fix applied, or `null` if
/// the fix is harmful or does not apply.
fn fix_json(design: &Document, finding: &Finding, fix: &Assessment, passes: bool) -> Value {
    // Drop changes to faults: a fix may retarget the injected fault, which the user's design does not have.
    let mut design_fix = fix.advice.clone();
    design_fix.fix.retain(|(path, _)| !path.starts_with("faults."));
    let apply_fix = |advice: &Advice, document: &Document| {
        let fixed_document = advice.mend(document).ok()?;
        (fix.rating != Rating::Harmful && runner::plan(&fixed_document).is_ok())
            .then(|| fixed_document.text())
    };
    let effects = fix.trials.iter().map(|(_, effect)| effect.to_string());
    json!({
        "remedy": fix.advice.remedy,
        "passes": passes,
        "warning": fix.warning,
        "effects": effects.collect::<Value>(),
        "design": apply_fix(&design_fix, design),
        "experiment": apply_fix(&fix.advice, &finding.document),
    })
}
