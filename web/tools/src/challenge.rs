//! Grades challenge solutions for `static/challenge.js`.

use js_sys::Function;
use netsplit_analysis::experiment::challenge;
use netsplit_base::params::Issues;
use netsplit_scenario::scenario::Document;
use serde_json::json;
use wasm_bindgen::JsValue;
use wasm_bindgen::prelude::wasm_bindgen;

/// Grades a solution, and calls `on_run` with each seed. Returns JSON: `{grade, locked}`, or `{problems}` if the solution is invalid. `locked` is the
/// locked part of the scenario, which identifies the challenge.
#[wasm_bindgen(js_name = gradeSolution, skip_typescript)]
pub fn grade_solution(challenge: &str, solution: &str, on_run: &Function) -> String {
    let on_run = |seed: u32| drop(on_run.call1(&JsValue::NULL, &seed.into()));
    let grade = || {
        let solution = Document::parse(solution)?;
        let grade = challenge::grade(&Document::parse(challenge)?, &solution, &on_run)?;
        let locked_part = solution.locked_part().map(|part| part.to_string());
        Ok(json!({ "grade": grade, "locked": locked_part }))
    };
    let problems_json = |issues: Issues| {
        let problems: Vec<_> = issues.0.iter().map(ToString::to_string).collect();
        json!({ "problems": problems })
    };
    grade().unwrap_or_else(problems_json).to_string()
}
