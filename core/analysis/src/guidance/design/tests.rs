//! Every generated design runs, gets no advice, and meets its SLOs.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::summary::CheckOutcome;

use super::*;
use crate::experiment;
use crate::guidance::advisor;
use crate::guidance::guide::{self, tests::all_answer_combinations};
use netsplit_scenario::runner;

/// The number of seeds on which each template must meet its SLOs.
const SEEDS: u32 = 20;

/// Objectives that a design misses on a seed.
fn missed_slos(design: &Document, seed: u32) -> Vec<String> {
    let plan = runner::plan(design).unwrap_or_else(|issues| panic!("{issues}"));
    let plan = std::sync::Arc::new(plan);
    let summary = runner::summarise_plan(&plan, seed);
    let objectives = summary.objectives.into_iter();
    let unmet_slos = objectives.filter(|slo| slo.holds != CheckOutcome::Yes);
    unmet_slos.map(|slo| format!("{}: {}", slo.want, slo.says)).collect()
}

/// Returns enough answer sets to cover every pair of decisions for each `place` answer. With `NETSPLIT_FULL`, returns all answer sets.
fn covering_answers(guide: &Guide) -> Vec<Answers> {
    let mut combinations = all_answer_combinations(guide);
    if std::env::var_os("NETSPLIT_FULL").is_some() {
        return combinations;
    }
    let mut covered_pairs = BTreeSet::new();
    combinations.retain(|answers| {
        let decisions = guide.decide(answers);
        let ids = || decisions.iter().map(|(topic, decision)| (&topic.id, &decision.id));
        let previous_count = covered_pairs.len();
        let pairs = ids().flat_map(|left| ids().map(move |right| (left, right)));
        covered_pairs.extend(pairs.map(|pair| (answers["place"].clone(), pair)));
        covered_pairs.len() > previous_count
    });
    combinations
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_generated_design_gets_advice() {
    let guide = guide::guide();
    let mut problems = BTreeSet::new();
    for answers in covering_answers(&guide) {
        let design = design(&guide, "Mine", &answers).unwrap();
        let (_, notices) =
            experiment::lint(&design).unwrap_or_else(|issues| panic!("{answers:?}: {issues}"));
        problems.extend(notices.iter().map(ToString::to_string));
        let advice = advisor::advise(&design).unwrap();
        problems.extend(
            advice
                .iter()
                .map(|advice| format!("{} {}: {}", advice.rule, advice.path, advice.problem)),
        );
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_design_meets_its_slos() {
    let guide = guide::guide();
    // Deduplicate the designs, because many answer sets generate the same one.
    let combinations = covering_answers(&guide).into_iter();
    let designs: BTreeMap<_, _> = combinations
        .map(|answers| (design(&guide, "Mine", &answers).unwrap().text(), answers))
        .collect();
    let results = designs.into_iter().map(|(text, answers)| {
        // Stop at 22 s: the faults have ended by then, and the rest of the run would only add successes.
        let mut design = Document::parse(&text).unwrap();
        design.set("duration", json!("22s")).unwrap();
        let unmet_slos = missed_slos(&design, 1);
        (answers, unmet_slos)
    });
    let failures: Vec<_> = results.filter(|(_, missed)| !missed.is_empty()).collect();
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_template_meets_its_slos_on_many_seeds() {
    let guide = guide::guide();
    let mut failures = Vec::new();
    for template in &guide.paths {
        let design = design(&guide, &template.title, &template.answers).unwrap();
        let misses = (1..=SEEDS).map(|seed| (&template.id, seed, missed_slos(&design, seed)));
        failures.extend(misses.filter(|(.., missed)| !missed.is_empty()));
    }
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_template_runs_long_enough_to_need_no_warning() {
    let guide = guide::guide();
    for template in &guide.paths {
        let design = design(&guide, &template.title, &template.answers).unwrap();
        let notices = runner::summarise(&design, 1).unwrap().notices;
        assert!(notices.is_empty(), "{}: {notices:?}", template.id);
    }
}
