//! Every generated design runs, gets no advice, and meets its SLOs.

use std::collections::{BTreeMap, BTreeSet};

use netsplit_base::summary::Holds;

use super::*;
use crate::experiment;
use crate::guidance::advisor;
use crate::guidance::guide::{self, tests::all_answers};

/// The number of seeds on which each template must meet its SLOs.
const SEEDS: u32 = 20;

/// Objectives that a design misses on a seed.
fn missed(design: &Document, seed: u32) -> Vec<String> {
    let plan = experiment::plan(design).unwrap_or_else(|issues| panic!("{issues}"));
    let plan = std::sync::Arc::new(plan);
    let summary = experiment::summarise_plan(&plan, seed);
    let objectives = summary.objectives.into_iter();
    let missed = objectives.filter(|one| one.holds != Holds::Yes);
    missed
        .map(|one| format!("{}: {}", one.want, one.says))
        .collect()
}

/// Answers that between them lead to every possible pair of decisions, in every place. The full tests take all answers.
fn covering_answers(guide: &Guide) -> Vec<Answers> {
    let mut all = all_answers(guide);
    if std::env::var_os("NETSPLIT_FULL").is_some() {
        return all;
    }
    let mut covered = BTreeSet::new();
    all.retain(|answers| {
        let decisions = guide.decide(answers);
        let ids = || decisions.iter().map(|(topic, one)| (&topic.id, &one.id));
        let before = covered.len();
        let pairs = ids().flat_map(|one| ids().map(move |other| (one, other)));
        covered.extend(pairs.map(|pair| (answers["place"].clone(), pair)));
        covered.len() > before
    });
    all
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn whatever_is_answered_there_is_nothing_to_advise() {
    let guide = guide::guide();
    let mut found = BTreeSet::new();
    for answers in covering_answers(&guide) {
        let design = design(&guide, "Mine", &answers).unwrap();
        let (_, notices) =
            experiment::lint(&design).unwrap_or_else(|issues| panic!("{answers:?}: {issues}"));
        found.extend(notices.iter().map(ToString::to_string));
        let advice = advisor::advise(&design).unwrap();
        found.extend(
            advice
                .iter()
                .map(|one| format!("{} {}: {}", one.rule, one.path, one.problem)),
        );
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_design_keeps_its_objectives() {
    let guide = guide::guide();
    // Many answers lead to the same design.
    let all = covering_answers(&guide).into_iter();
    let designs: BTreeMap<_, _> = all
        .map(|answers| (design(&guide, "Mine", &answers).unwrap().text(), answers))
        .collect();
    let missed = designs.into_iter().map(|(text, answers)| {
        // The faults are over by then, and the rest of the run only adds successes.
        let mut design = Document::parse(&text).unwrap();
        design.set("duration", json!("22s")).unwrap();
        let missed = missed(&design, 1);
        (answers, missed)
    });
    let failures: Vec<_> = missed.filter(|(_, missed)| !missed.is_empty()).collect();
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_place_to_begin_keeps_its_objectives_on_many_seeds() {
    let guide = guide::guide();
    let mut failures = Vec::new();
    for path in &guide.paths {
        let design = design(&guide, &path.title, &path.answers).unwrap();
        let all = (1..=SEEDS).map(|seed| (&path.id, seed, missed(&design, seed)));
        failures.extend(all.filter(|(.., missed)| !missed.is_empty()));
    }
    assert!(failures.is_empty(), "{failures:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_template_runs_long_enough_to_need_no_warning() {
    let guide = guide::guide();
    for path in &guide.paths {
        let design = design(&guide, &path.title, &path.answers).unwrap();
        let notices = experiment::summarise(&design, 1).unwrap().notices;
        assert!(notices.is_empty(), "{}: {notices:?}", path.id);
    }
}
