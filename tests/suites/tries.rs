//! Things to try in the labs have the effects that they announce.

mod answers;
mod findings;
mod introductions;

use netsplit_core::experiment::{lint, validate_tries};
use netsplit_core::internal::slo_warnings;
use netsplit_core::presets;
use netsplit_core::scenario::{Document, Shown, Try, changed};
use netsplit_core::summary::{Holds, Summary, Verdict};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::json;

/// Results of a try on the default seed, before and after it.
struct TryResult<'a> {
    before: &'a Summary,
    after: Summary,
}

impl TryResult<'_> {
    fn of<'a>(document: &Document, before: &'a Summary, step: &Try) -> TryResult<'a> {
        let document = changed(document, &step.set).expect("the settings are allowed");
        let after = labs::run(&document, 1).summary;
        TryResult { before, after }
    }

    /// True if a metric has another value.
    fn metric_changes(&self, id: &str) -> bool {
        let value = |summary: &Summary| summary.metric(id).and_then(|metric| metric.value);
        value(self.before) != value(&self.after)
    }

    fn verdicts(&self, id: &str) -> [Option<&Verdict>; 2] {
        let find =
            |summary: &'_ Summary| summary.verdicts.iter().position(|verdict| verdict.id == id);
        [
            find(self.before).map(|index| &self.before.verdicts[index]),
            find(&self.after).map(|index| &self.after.verdicts[index]),
        ]
    }

    fn verdict_changes(&self, id: &str) -> bool {
        let [before, after] = self.verdicts(id);
        before.map(|verdict| verdict.holds) != after.map(|verdict| verdict.holds)
    }

    /// True if a verdict is violated and has evidence.
    fn has_evidence(&self, id: &str) -> bool {
        let [_, after] = self.verdicts(id);
        after.is_some_and(|verdict| verdict.holds == Holds::No && verdict.evidence.is_some())
    }
}

/// Each metric of a try changes, each verdict changes or has evidence, and something changes at all.
fn check(name: &str, result: &TryResult<'_>, step: &Try) {
    let mut changes = false;
    for shown in &step.shows {
        match shown {
            Shown::Metric(id) => {
                assert!(result.metric_changes(id), "{name}: {id} is as before");
                changes = true;
            }
            Shown::Verdict(id) => {
                let is_other = result.verdict_changes(id);
                assert!(
                    is_other || result.has_evidence(id),
                    "{name}: {id} shows nothing"
                );
                changes |= is_other;
            }
            Shown::Tab(_) | Shown::Select(_) => {}
        }
    }
    assert!(changes || step.set.is_empty(), "{name}: nothing changes");
}

/// True if every SLO passes. A design that fails no SLO must not have an inconclusive one, such as a check of a part that it removes.
fn is_cure(name: &str, summary: &Summary) -> bool {
    let has = |holds| summary.objectives.iter().any(|slo| slo.holds == holds);
    assert!(
        has(Holds::No) || !has(Holds::Undecided),
        "{name}: an SLO is inconclusive"
    );
    !has(Holds::No)
}

/// A lab may show a warning only if one of its answers explains warnings.
fn check_warnings(name: &str, summary: &Summary, tries: &[Try]) {
    let is_lesson = tries.iter().any(|step| step.answer.contains("warning"));
    for slo in &summary.objectives {
        let warning = slo_warnings(summary, &slo.want).pop();
        assert!(is_lesson || warning.is_none(), "{name}: {warning:?}");
    }
}

/// Takes the two labs whose cures meet their SLOs with the least margin, or all labs under `--full`.
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_cure_passes_on_19_of_20_seeds() {
    let mut all = crate::claims::labs();
    let closest = ["multi-region", "service-discovery"];
    all.retain(|lab| netsplit_tests::is_full() || closest.contains(&lab.id));
    let mut flaky = Vec::new();
    for preset in all {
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
fn tries_have_their_effects_and_one_meets_every_slo() {
    for preset in crate::claims::labs() {
        let document = preset.document();
        validate_tries(&document).unwrap_or_else(|issues| panic!("{}: {issues}", preset.id));
        let before = labs::run(&document, 1).summary;
        let scenario = document.scenario().expect("a preset");
        let tries = &scenario.story.tries.0;
        assert!(
            tries.iter().any(|step| !step.set.is_empty()),
            "{}",
            preset.id
        );
        check_warnings(preset.id, &before, tries);
        let mut has_cure = false;
        for step in tries {
            let name = format!("{}: {}", preset.id, step.says);
            let result = TryResult::of(&document, &before, step);
            check(&name, &result, step);
            answers::check(&name, step, &result.after);
            check_warnings(&name, &result.after, tries);
            has_cure |= is_cure(&name, &result.after);
        }
        assert!(has_cure, "{}: no try meets every SLO", preset.id);
    }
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
            let pages = netsplit_core::session::introduction_pages(&step.says);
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
            let set = changed(&document, &row.set).expect("the settings are allowed");
            let summary = labs::run(&set, 1).summary;
            let columns = story.table.iter().flat_map(|table| &table.columns);
            let measured = columns.map(|column| {
                let metric = summary.metric(&column.metric).expect("it is measured");
                metric.unit.print(metric.value.expect("it has a value"))
            });
            let measured: Vec<_> = measured.collect();
            assert_eq!(row.measured, measured, "{}: {}", preset.id, row.name);
            assert_eq!(
                row.says.len(),
                measured.len(),
                "{}: {}",
                preset.id,
                row.name
            );
        }
    }
}

fn with_tries(tries: serde_json::Value) -> Document {
    let mut document = presets::first().document();
    document.set("story.tries", tries).expect("it is there");
    document
}

#[test]
fn a_plain_string_is_a_try_without_settings() {
    let document = with_tries(json!(["Drag it.", { "says": "Look.", "at": "3s" }]));
    let scenario = document.scenario().expect("both forms are read");
    let says: Vec<_> = scenario
        .story
        .tries
        .0
        .iter()
        .map(|step| step.says.as_str())
        .collect();
    assert_eq!(says, ["Drag it.", "Look."]);
    validate_tries(&document).expect("there is nothing to do wrong");
}

#[test]
fn an_invalid_try_is_refused_with_its_path() {
    for (bad, path, words) in [
        (
            json!({ "set": { "colour": "red" } }),
            "set",
            "found the unknown control",
        ),
        (json!({ "set": { "rate": "1ms" } }), "set", "a rate such as"),
        (
            json!({ "set": { "rate": "9/s" }, "control": "attempts" }),
            "control",
            "a key of `set` (rate)",
        ),
        (
            json!({ "set": { "rate": "9/s" }, "from": "1ms" }),
            "from",
            "a rate such as",
        ),
        (json!({ "from": 2 }), "from", "expected a `control`"),
        (
            json!({ "cause": "gremlins" }),
            "cause",
            "found \"gremlins\"",
        ),
        (json!({ "at": "31s" }), "at", "within the run (at most 30s)"),
        (
            json!({ "shows": [{ "metric": "luck" }] }),
            "shows.0",
            "found \"luck\"",
        ),
        (
            json!({ "shows": [{ "verdict": "p99" }] }),
            "shows.0",
            "linearizable",
        ),
        (
            json!({ "shows": [{ "select": "moon" }] }),
            "shows.0",
            "a node (app",
        ),
    ] {
        let mut step = bad.clone();
        step["says"] = json!("Try.");
        let issues = validate_tries(&with_tries(json!([step]))).expect_err("it cannot be done");
        assert_eq!(issues.0[0].path, format!("story.tries.0.{path}"));
        assert!(issues.0[0].problem.contains(words), "{issues}");
    }
    for bad in [
        json!([1]),
        json!([{}]),
        json!([{ "says": "Try.", "shows": [{ "tab": "moon" }] }]),
    ] {
        assert!(with_tries(bad).scenario().is_err());
    }
}
