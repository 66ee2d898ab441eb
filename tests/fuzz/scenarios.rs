//! Fuzzes scenarios: decodes JSON or YAML, plans it, runs it briefly, and builds its verdicts and views.

use std::sync::Arc;

use netsplit_base::params::Issues;
use netsplit_base::random::Seed;
use netsplit_base::summary::CheckOutcome;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::simulation::Simulation;
use netsplit_formats::input::{self, decode};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{Scenario, controls};
use netsplit_tests::sentence;
use serde_json::Value;

use crate::choices::Choices;
use crate::{fuzz, mutation, replay_regressions, text_mutation};

/// The event limit per run. It can be low, because most failures happen early.
const MAX_EVENTS: u64 = 5000;

fn generate(choices: &mut Choices<'_>) -> String {
    let is_garbled = choices.once_in(8);
    let is_yaml = choices.once_in(3);
    let document = mutation::mutated_scenario(choices);
    if is_yaml {
        let text = format_yaml(&document, 0);
        return if choices.once_in(2) { text_mutation::mutate_text(&text, choices) } else { text };
    }
    let text = document.to_string();
    match (is_garbled, choices.once_in(8)) {
        (true, _) => mutation::garbled(&text, choices),
        (false, true) => text_mutation::mutate_text(
            &format!("// JSONC\n{document:#}").replace("\n}", ",\n}"),
            choices,
        ),
        (false, false) => text,
    }
}

/// A value in YAML's block style. Every map has the anchor `a`, so that a mutation can add an alias.
fn format_yaml(value: &Value, depth: usize) -> String {
    let line = |start: &str, value: &Value| {
        format!("\n{}{start} {}", "  ".repeat(depth), format_yaml(value, depth + 1))
    };
    match value {
        Value::Object(map) if !map.is_empty() => {
            let entries = map
                .iter()
                .map(|(key, value)| line(&format!("{}:", Value::from(key.as_str())), value));
            format!("&a{}", entries.collect::<String>())
        }
        Value::Array(items) if !items.is_empty() => {
            items.iter().map(|item| line("-", item)).collect()
        }
        Value::String(text) if text.ends_with('s') && text.chars().all(char::is_alphanumeric) => {
            text.clone()
        }
        _ => value.to_string(),
    }
}

/// Checks that UTF-16 and UTF-8 decode to the same text, and that corrupted encodings either decode or give an error with a position.
fn check_decoding(text: &str) {
    let with_bom = format!("\u{feff}{text}");
    let units = || with_bom.encode_utf16();
    let little_endian: Vec<u8> = units().flat_map(u16::to_le_bytes).collect();
    let big_endian: Vec<u8> = units().flat_map(u16::to_be_bytes).collect();
    if !text.contains('\0') {
        let expected = decode(with_bom.as_bytes()).expect("it is UTF-8");
        assert!(!expected.contains('\r'));
        assert_eq!(decode(&little_endian).as_ref(), Ok(&expected));
        assert_eq!(decode(&big_endian).as_ref(), Ok(&expected));
    }
    let low_bytes: Vec<u8> = text.encode_utf16().map(|unit| unit.to_le_bytes()[0]).collect();
    for bytes in [&low_bytes[..], &little_endian[1..], &big_endian[..big_endian.len() - 1]] {
        if let Err(refusal) = decode(bytes) {
            assert!(refusal.problem.contains(" at line "), "{refusal}");
        }
    }
}

/// Parses, validates and plans a scenario.
fn parse_and_plan(text: &str) -> Result<(Arc<Scenario>, Plan), Issues> {
    let document = input::scenario(text)?;
    let scenario = document.scenario()?;
    let plan = netsplit_scenario::planner::plan(&scenario, &runner::catalogue())?;
    controls(&document, &document);
    Ok((scenario, plan))
}

pub(crate) fn check_input(text: &str) {
    check_decoding(text);
    match parse_and_plan(text) {
        Ok((scenario, plan)) => run_and_check(&scenario, plan),
        Err(issues) => {
            assert!(!issues.is_empty(), "refused without a reason");
            issues.0.iter().for_each(sentence::check);
        }
    }
}

fn run_and_check(scenario: &Scenario, plan: Plan) {
    let plan = Arc::new(plan);
    let simulation = Simulation::new(Arc::clone(&plan), Seed(1));
    let recording = Arc::new(simulation.with_budget(MAX_EVENTS).run());
    let summary = runner::evaluate_recording(&plan, &recording);
    for verdict in &summary.verdicts {
        let is_invariant = ["conservation", "littles-law"].contains(&verdict.id.as_str());
        // These verdicts are inconclusive only in a run that is truncated or has no requests.
        let is_uncheckable =
            summary.truncated.is_some() || verdict.says.starts_with("Nothing to check");
        let expected = if is_uncheckable { CheckOutcome::Undecided } else { CheckOutcome::Yes };
        assert!(!is_invariant || verdict.holds == expected, "{}", verdict.says);
    }
    for metric in &summary.metrics {
        assert!(metric.value.is_none_or(f64::is_finite), "{metric:?}");
    }
    build_views(&Replay::new(plan, recording), scenario.duration.as_secs());
}

/// Builds every view that the page requests of a run.
fn build_views(replay: &Replay, duration: f64) {
    for fraction in [0.0, 0.3, 1.0, 2.0] {
        let at = Instant::from_secs(duration * fraction);
        let frame = replay.frame(at);
        assert!(frame.at.is_finite(), "{}", frame.at);
        replay.log(at, 20);
        replay.step(at, true);
        replay.step(at, false);
    }
}

#[test]
fn scenarios_are_refused_or_run() {
    fuzz(generate, check_input);
}

#[test]
fn scenario_regressions_pass() {
    replay_regressions("scenarios", check_input);
}
