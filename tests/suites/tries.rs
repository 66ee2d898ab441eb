//! Things to try in the labs have the effects that they announce.

mod answers;
mod beats;
mod examples;
mod findings;
mod introductions;
mod openings;
mod rests;

use netsplit_analysis::experiment::{lint, validate_tries};
use netsplit_base::summary::{CheckOutcome, Summary, Verdict};
use netsplit_labs::presets;
use netsplit_scenario::editing::changed;
use netsplit_scenario::scenario::{Document, StepTarget, Try};
use netsplit_session::finding::step_comparison;
use netsplit_session::session::step_rival;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::json;

/// Results of a try on the default seed, before and after it.
struct StepResult<'a> {
    before: &'a Summary,
    /// The run that the page compares the step with.
    compared: Option<Summary>,
    /// True if both runs are on screen, side by side.
    is_race: bool,
    after: Summary,
    design: Document,
}

impl StepResult<'_> {
    fn run_step<'a>(lab: &Document, before: &'a Summary, index: u32, step: &Try) -> StepResult<'a> {
        let run = |design: &Document| {
            if design.value() == lab.value() {
                before.clone()
            } else {
                labs::run(design, 1).summary
            }
        };
        let design = changed(lab, &step.set).expect("the settings are allowed");
        let rival = step_rival(&design, index);
        let is_race = rival.is_some();
        let compared = rival.or_else(|| step_comparison(lab, index)).as_ref().map(run);
        StepResult { before, compared, is_race, after: run(&design), design }
    }

    /// True if a metric has another value than in the lab, or in the run that the step is compared with.
    fn metric_changes(&self, id: &str) -> bool {
        let value = |summary: &Summary| summary.metric(id).and_then(|metric| metric.value);
        self.compared.iter().chain([self.before]).any(|old| value(old) != value(&self.after))
    }

    fn verdict_pair(&self, id: &str) -> [Option<&Verdict>; 2] {
        let find =
            |summary: &'_ Summary| summary.verdicts.iter().position(|verdict| verdict.id == id);
        [
            find(self.before).map(|index| &self.before.verdicts[index]),
            find(&self.after).map(|index| &self.after.verdicts[index]),
        ]
    }

    fn verdict_changes(&self, id: &str) -> bool {
        let [before, after] = self.verdict_pair(id);
        let rival = self.compared.iter().filter(|_| self.is_race).map(|run| run.verdict(id));
        let outcome = |verdict: Option<&Verdict>| verdict.map(|verdict| verdict.holds);
        rival.chain([before]).any(|other| outcome(other) != outcome(after))
    }

    /// True if a verdict is violated and has evidence.
    fn has_evidence(&self, id: &str) -> bool {
        let [_, after] = self.verdict_pair(id);
        after.is_some_and(|verdict| verdict.holds == CheckOutcome::No && verdict.evidence.is_some())
    }
}

/// Each metric of a try changes or is quoted by the answer, each verdict changes or has evidence, and something changes at all.
fn assert_step_effects(name: &str, result: &StepResult<'_>, step: &Try) {
    let mut has_changes = false;
    for shown in &step.shows {
        match shown {
            StepTarget::Metric(id) => {
                let is_other = result.metric_changes(id);
                let metric = result.after.metric(id);
                let is_quoted = metric.is_some_and(|it| answers::quotes_metric(&step.answer, it));
                assert!(is_other || is_quoted, "{name}: {id} is as before");
                has_changes |= is_other;
            }
            StepTarget::Verdict(id) => {
                let is_other = result.verdict_changes(id);
                assert!(is_other || result.has_evidence(id), "{name}: {id} shows nothing");
                has_changes |= is_other;
            }
            StepTarget::Tab(_) | StepTarget::Select(_) => {}
        }
    }
    assert!(has_changes || step.set.is_empty(), "{name}: nothing changes");
}

/// True if every SLO passes. A design that fails no SLO must not have an inconclusive one, such as a check of a part that it removes.
fn meets_all_slos(name: &str, summary: &Summary) -> bool {
    let has_outcome = |holds| summary.objectives.iter().any(|slo| slo.holds == holds);
    assert!(
        has_outcome(CheckOutcome::No) || !has_outcome(CheckOutcome::Undecided),
        "{name}: an SLO is inconclusive"
    );
    !has_outcome(CheckOutcome::No)
}

/// A lab may show an SLO with a warning only if one of its answers says that the SLO is inconclusive.
fn check_warnings(name: &str, summary: &Summary, tries: &[Try]) {
    let is_lesson = tries.iter().any(|step| step.answer.contains("inconclusive"));
    let has_failure = summary.outcome() == CheckOutcome::No;
    for slo in &summary.objectives {
        let warning = summary.warning(&slo.want);
        assert!(is_lesson || has_failure || warning.is_none(), "{name}: {warning:?}");
    }
}

/// Takes the two labs whose cures meet their SLOs with the least margin, or all labs under `--full`.
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_fix_passes_on_19_of_20_seeds() {
    let mut all_labs = crate::claims::selected_labs();
    let borderline_labs = ["multi-region", "service-discovery"];
    all_labs.retain(|lab| netsplit_tests::is_full() || borderline_labs.contains(&lab.id));
    let mut flaky = Vec::new();
    for preset in all_labs {
        let document = preset.document();
        for step in &document.scenario().expect("a preset").story.tries.0 {
            let design = changed(&document, &step.set).expect("the settings are allowed");
            let passes = |seed: &u32| labs::broken(&labs::run(&design, *seed)).is_empty();
            if !step.set.is_empty() && passes(&1) {
                let count = (1..=20).into_par_iter().filter(passes).count();
                flaky
                    .extend((count < 19).then(|| format!("{}, {count}: {}", preset.id, step.says)));
            }
        }
    }
    assert!(flaky.is_empty(), "{flaky:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn story_steps_have_their_effects_and_one_meets_every_slo() {
    let mut misquotes = Vec::new();
    for preset in crate::claims::selected_labs() {
        let document = preset.document();
        validate_tries(&document).unwrap_or_else(|issues| panic!("{}: {issues}", preset.id));
        let before = labs::run(&document, 1).summary;
        let scenario = document.scenario().expect("a preset");
        let tries = &scenario.story.tries.0;
        assert!(tries.iter().any(|step| !step.set.is_empty()), "{}", preset.id);
        check_warnings(preset.id, &before, tries);
        let mut has_cure = false;
        for (index, step) in (0..).zip(tries) {
            let name = format!("{}: {}", preset.id, step.says);
            let result = StepResult::run_step(&document, &before, index, step);
            assert_step_effects(&name, &result, step);
            misquotes.extend(answers::misquotes(step, &result).map(|it| format!("{name} {it}")));
            check_warnings(&name, &result.after, tries);
            has_cure |= meets_all_slos(&name, &result.after);
        }
        assert!(has_cure, "{}: no try meets every SLO", preset.id);
    }
    assert!(misquotes.is_empty(), "{}", misquotes.join("\n"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_preset_has_an_ineffective_setting() {
    for preset in presets::all() {
        let (_, notices) = lint(&preset.document()).unwrap_or_else(|issues| panic!("{issues}"));
        assert_eq!(notices, [], "{}", preset.id);
    }
}

#[test]
fn a_story_has_at_most_four_sentences() {
    for preset in presets::all() {
        let document = preset.document();
        let claim = &document.scenario().expect("a preset").story.claim;
        let words = claim.split_whitespace();
        let sentences = words.filter(|word| word.ends_with(['.', '?', '!'])).count();
        assert!((1..=4).contains(&sentences), "{}: {claim}", preset.id);
    }
}

#[test]
fn a_step_has_at_most_two_sentences() {
    for preset in presets::all() {
        let document = preset.document();
        for step in &document.scenario().expect("a preset").story.tries.0 {
            let pages = netsplit_session::session::introduction_pages(&step.says);
            let is_short = pages.len() == 1 && step.says.len() <= 200;
            assert!(is_short, "{}: {}", preset.id, step.says);
        }
    }
}

/// The figures that a lab shows beside what its source says are those of the default seed.
#[test]
#[ignore = "slow: cargo xtask test"]
fn source_tables_match_the_measured_values() {
    for preset in presets::all() {
        let document = preset.document();
        let story = &document.scenario().expect("a preset").story;
        for row in story.table.iter().flat_map(|table| &table.rows) {
            let row_document = changed(&document, &row.set).expect("the settings are allowed");
            let summary = labs::run(&row_document, 1).summary;
            let columns = story.table.iter().flat_map(|table| &table.columns);
            let measured = columns.map(|column| {
                let metric = summary.metric(&column.metric).expect("it is measured");
                metric.unit.print(metric.value.expect("it has a value"))
            });
            let measured: Vec<_> = measured.collect();
            assert_eq!(row.measured, measured, "{}: {}", preset.id, row.name);
            assert_eq!(row.says.len(), measured.len(), "{}: {}", preset.id, row.name);
        }
    }
}

fn lab_with_steps(tries: serde_json::Value) -> Document {
    let mut document = presets::first().document();
    document.set("story.tries", tries).expect("it is there");
    document
}

#[test]
fn a_plain_string_is_a_step_without_settings() {
    let document = lab_with_steps(json!(["Drag it.", { "says": "Look.", "at": "3s" }]));
    let scenario = document.scenario().expect("both forms are read");
    let step_texts: Vec<_> = scenario.story.tries.0.iter().map(|step| step.says.as_str()).collect();
    assert_eq!(step_texts, ["Drag it.", "Look."]);
    validate_tries(&document).expect("there is nothing to do wrong");
}

#[test]
fn an_invalid_step_is_refused_with_its_path() {
    for (bad, path, words) in [
        (json!({ "set": { "colour": "red" } }), "set", "found the unknown control"),
        (json!({ "set": { "rate": "1ms" } }), "set", "a rate such as"),
        (
            json!({ "set": { "rate": "9/s" }, "control": "attempts" }),
            "control",
            "a key of `set` (rate)",
        ),
        (json!({ "set": { "rate": "9/s" }, "from": "1ms" }), "from", "a rate such as"),
        (json!({ "from": 2 }), "from", "expected a `control`"),
        (json!({ "cause": "gremlins" }), "cause", "found \"gremlins\""),
        (json!({ "moment": "31s" }), "moment", "within the run (at most 30s)"),
        (json!({ "at": "3s", "moment": "2s" }), "moment", "at or after `at` (3s)"),
        (json!({ "versus": { "colour": "red" } }), "versus", "found the unknown control"),
        (json!({ "set": { "rate": "9/s" }, "versus": { "rate": "9/s" } }), "versus", "differs"),
        (json!({ "versus": { "rate": "9/s" }, "sides": ["Calm"] }), "sides", "two names, found 1"),
        (json!({ "at": "31s" }), "at", "within the run (at most 30s)"),
        (json!({ "shows": [{ "metric": "luck" }] }), "shows.0", "found \"luck\""),
        (json!({ "shows": [{ "verdict": "p99" }] }), "shows.0", "linearizable"),
        (json!({ "shows": [{ "select": "moon" }] }), "shows.0", "a node (app"),
    ] {
        let mut step = bad.clone();
        step["says"] = json!("Try.");
        let issues = validate_tries(&lab_with_steps(json!([step]))).expect_err("it cannot be done");
        assert_eq!(issues.0[0].path, format!("story.tries.0.{path}"));
        assert!(issues.0[0].problem.contains(words), "{issues}");
    }
    for bad in [json!([1]), json!([{}]), json!([{ "says": "Try.", "shows": [{ "tab": "moon" }] }])]
    {
        assert!(lab_with_steps(bad).scenario().is_err());
    }
}
