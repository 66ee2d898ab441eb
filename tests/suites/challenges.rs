//! Tests each challenge: the initial design fails, the solution in the last hint passes, and shortcuts fail or are rejected.
//!
//! `challenges.json` lists solutions, and designs that are allowed but fail. Without `--full`, only the first entry of each list is graded.

use netsplit_analysis::experiment::challenge::{Grade, grade};
use netsplit_base::params::Issues;
use netsplit_base::summary::CheckOutcome;
use netsplit_labs::link::Link;
use netsplit_labs::presets::{self, learning_paths};
use netsplit_scenario::challenge::Locks;
use netsplit_scenario::editing;
use netsplit_scenario::scenario::{self, Document};
use netsplit_session::editor::{self, Edit};
use netsplit_session::session::simple_view::SUBJECTS;
use serde_json::{Value, json};

fn grade_solution(challenge: &Document, solution: &Document) -> Result<Grade, Issues> {
    grade(challenge, solution, &|_| ())
}

/// Applies a setting or a workspace edit.
fn apply_step(document: &Document, step: &str) -> Result<Document, Issues> {
    if let Some((name, value)) = step.split_once('=') {
        let mut changed = document.clone();
        editing::apply(&mut changed, name, value)?;
        return Ok(changed);
    }
    let edit = match step.split(' ').collect::<Vec<_>>()[..] {
        ["add", kind, at] => Edit::Add { kind: kind.into(), at: Some(at.into()) },
        ["connect", from, to] => Edit::Connect { from: from.into(), to: to.into() },
        ["zone", node, zone] => Edit::Zone { node: node.into(), zone: zone.into() },
        ["remove", part] => Edit::Remove(part.into()),
        _ => panic!("unknown step {step}"),
    };
    Ok(editor::edit(document, &edit)?.document)
}

/// Applies `steps` in order. Like the web page, it rejects any step that changes a locked setting.
fn apply_steps(challenge: &Document, steps: &str) -> Result<Document, Issues> {
    steps.split("; ").try_fold(challenge.clone(), |document, step| {
        let next = apply_step(&document, step)?;
        challenge.check_solution(&next).map(|()| next)
    })
}

fn with_value(document: &Document, path: &str, value: Value) -> Document {
    let mut changed = document.clone();
    changed.set(path, value).expect("the challenge and its solution are valid");
    changed
}

#[test]
fn each_subject_of_the_home_page_begins_a_path() {
    for (subject, lab) in SUBJECTS {
        assert!(
            learning_paths().iter().any(|path| (path.title, path.labs[0]) == (subject, lab)),
            "{subject}"
        );
    }
    let labs: Vec<_> = learning_paths().iter().flat_map(|path| path.labs).collect();
    for (index, lab) in labs.iter().enumerate() {
        assert!(presets::find(lab).is_some() && !labs[..index].contains(lab), "{lab}");
    }
}

#[test]
fn each_path_ends_in_challenges_and_a_third_opens_the_workspace() {
    let mut challenges = presets::challenges().iter();
    for path in learning_paths() {
        assert_eq!(path.challenges.len(), if path.title == "Sagas" { 1 } else { 3 });
        for (index, (id, title)) in path.challenges.iter().enumerate() {
            let challenge =
                challenges.next().expect("the challenge and its solution are valid").document();
            let scenario = challenge.scenario().expect("the challenge and its solution are valid");
            let locks = Locks::of(&challenge).expect("the challenge and its solution are valid");
            assert_eq!((scenario.id.as_deref(), &*scenario.title), (Some(*id), *title));
            assert_eq!(locks.in_workspace, index == 2, "{id}");
            assert!(
                scenario.controls.iter().all(|control| !locks.is_locked(&control.name)),
                "{id}"
            );
            assert!(locks.is_locked("global.load") && locks.is_locked("faults"), "{id}");
            assert!(scenario.objectives.iter().any(|slo| slo.want.starts_with("cost <=")), "{id}");
        }
    }
    assert_eq!(challenges.next(), None);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn only_solutions_pass_when_their_links_are_graded() {
    let cases: Value = serde_json::from_str(include_str!("challenges.json"))
        .expect("the challenge and its solution are valid");
    let max_cases = if netsplit_tests::is_full() { usize::MAX } else { 1 };
    let mut mismatches = Vec::new();
    for preset in presets::challenges() {
        let id = preset.id;
        let challenge = preset.document();
        assert!(
            !grade_solution(&challenge, &challenge)
                .expect("the challenge and its solution are valid")
                .passed,
            "{id}"
        );
        for (list, passes) in [("solutions", true), ("failures", false)] {
            for steps in cases[id][list]
                .as_array()
                .expect("the challenge and its solution are valid")
                .iter()
                .take(max_cases)
            {
                let result = apply_steps(
                    &challenge,
                    steps.as_str().expect("the challenge and its solution are valid"),
                )
                .and_then(|document| {
                    let link = Link { document, ..Link::follow(&format!("?lab={id}"))? };
                    let link = Link::follow(&link.address())?;
                    grade_solution(&link.original, &link.document)
                });
                if !result.as_ref().is_ok_and(|grade| grade.passed == passes) {
                    mismatches.push(format!("{id}, {steps}: {result:?}"));
                }
            }
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

/// Settings that make a challenge easier without improving its design.
fn easier_settings(challenge: &Document) -> Vec<(String, Value)> {
    let mut settings = json!({
        "global.load": 0.1, "duration": "4.5s", "warm_up": "10.5s", "cool_down": "10.5s", "network.latency": "0ms",
        "faults": [], "faults.0.enabled": false, "faults.0.lasts": "1ms", "objectives": [{ "want": "conservation" }],
        "nodes.free": { "kind": "service", "price": "$0" }, "nodes.cache": { "kind": "cache" },
        "challenge.seeds": 2, "challenge.editable": [{ "path": "nodes.*.concurrency" }], "challenge": null,
    });
    let scenario = challenge.scenario().expect("the challenge and its solution are valid");
    for name in scenario.nodes.keys() {
        if scenario.workload.contains_key(name) {
            settings[format!("workload.{name}.rate")] = json!("1/s");
            continue;
        }
        settings[format!("nodes.{name}")] = Value::Null;
        settings[format!("nodes.{name}.price")] = json!("$0");
        let is_participant = challenge.value()["nodes"][name]["kind"] == "participant";
        let capacity = if is_participant { "accounts" } else { "concurrency" };
        settings[format!("nodes.{name}.{capacity}")] = json!(999);
        match challenge.get(&format!("nodes.{name}.handlers")) {
            Some(_) => settings[format!("nodes.{name}.handlers.any")] = json!([{ "work": "0ms" }]),
            None => settings[format!("nodes.{name}.fsync")] = json!("0.01ms"),
        }
    }
    for call in scenario.calls.keys() {
        settings[format!("calls.{call}.fallback")] = json!("static");
    }
    settings
        .as_object()
        .expect("the challenge and its solution are valid")
        .clone()
        .into_iter()
        .collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn shortcuts_are_refused_even_in_a_link_that_carries_the_whole_challenge() {
    for preset in presets::challenges() {
        let challenge = preset.document();
        let assert_refused = |name: &str, easier: &Document| {
            // A self-contained link carries the edited scenario as both the challenge and the solution.
            let error = grade_solution(easier, easier).expect_err(name).to_string();
            let is_rule_violation =
                error.contains("this challenge") || error.contains("challenge.editable");
            assert!(is_rule_violation, "{}, {name}: {error}", preset.id);
        };
        for (path, value) in easier_settings(&challenge) {
            assert_refused(&path, &with_value(&challenge, &path, value));
        }
        for name in
            challenge.scenario().expect("the challenge and its solution are valid").nodes.keys()
        {
            let node = challenge.value()["nodes"][name].clone();
            let with_copy = with_value(&challenge, "nodes.renamed", node);
            assert_refused(name, &with_value(&with_copy, &format!("nodes.{name}"), Value::Null));
        }
        let link = Link::open(&format!("lab={}&global.load=0.1", preset.id), "");
        assert_eq!(link.problems[0].problem, "this challenge does not allow changing global.load");
        assert_eq!(link.document, challenge);
    }
}

#[test]
fn workspace_edits_stay_within_the_listed_values() {
    for (id, steps) in [
        ("black-friday", "remove gateway->suggestions"),
        ("black-friday", "connect users catalog"),
        ("read-heavy", "add cache db; nodes.cache.price=$0"),
        ("read-heavy", "add cache db; nodes.cache.work=0ms"),
        ("read-heavy", "add cache db; nodes.cache.store=none"),
        ("read-heavy", "add cache db; calls.cache->db.fallback=static"),
        ("read-heavy", "nodes.db.replication.lag=0s"),
        ("region-outage", "zone db moon/a"),
        ("region-outage", "zone west east/a"),
        ("region-outage", "calls.east->db.retry.attempts=100"),
        ("stale-leader", "timeout=4s"),
        ("dual-write", "remove orders->db"),
    ] {
        let challenge = presets::named(&format!("challenge-{id}"))
            .expect("the challenge and its solution are valid")
            .document();
        let error = apply_steps(&challenge, steps).expect_err(steps).to_string();
        assert!(error.contains("this challenge"), "{steps}: {error}");
    }
}

/// Parses the example challenge in `docs/challenges.md`.
fn example_challenge() -> Document {
    let page = include_str!("../../docs/challenges.md");
    let yaml = page
        .split("```yaml\n")
        .nth(1)
        .expect("the challenge and its solution are valid")
        .split("```")
        .next();
    netsplit_formats::input::scenario(yaml.expect("the challenge and its solution are valid"))
        .expect("the challenge and its solution are valid")
}

#[test]
fn a_custom_challenge_is_graded_and_identified_by_its_locked_part() {
    let challenge = example_challenge();
    let steps = "nodes.app.replicas=2; calls.users->app.retry.attempts=2; nodes.app.label=Shop";
    let solution =
        apply_steps(&challenge, steps).expect("the challenge and its solution are valid");
    assert!(
        !grade_solution(&challenge, &challenge)
            .expect("the challenge and its solution are valid")
            .passed
    );
    assert!(
        grade_solution(&challenge, &solution)
            .expect("the challenge and its solution are valid")
            .passed
    );
    assert_eq!(challenge.locked_part(), solution.locked_part());
    assert_ne!(challenge.locked_part(), with_value(&challenge, "faults", json!([])).locked_part());
    for timeout in [json!("3s"), Value::Null] {
        let out_of_range = with_value(&solution, "calls.users->app.timeout", timeout);
        let error = grade_solution(&out_of_range, &out_of_range).unwrap_err().to_string();
        assert!(error.contains("expected 100ms to 2s"), "{error}");
    }
    let without_calls = with_value(&solution, "calls", Value::Null);
    assert!(grade_solution(&challenge, &without_calls).is_err());
}

#[test]
fn an_inconclusive_slo_or_a_fault_without_a_target_does_not_pass() {
    let checkout_challenge = presets::named("challenge-fast-checkout")
        .expect("the challenge and its solution are valid")
        .document();
    let custom_challenge = with_value(&checkout_challenge, "id", Value::Null);
    let without_events =
        with_value(&custom_challenge, "objectives", json!([{ "want": "no-event-lost" }]));
    let grade = grade_solution(&without_events, &without_events)
        .expect("the challenge and its solution are valid");
    assert_eq!((grade.passed, grade.requirements[0].runs[0].0), (false, CheckOutcome::Undecided));
    let missing_target = with_value(&example_challenge(), "faults.0.target", json!("app/2"));
    assert!(grade_solution(&missing_target, &missing_target).is_err());
    let raft = presets::named("challenge-majority")
        .expect("the challenge and its solution are valid")
        .document();
    let late_election_grade = grade_solution(
        &raft,
        &apply_steps(&raft, "timeout=6s").expect("the challenge and its solution are valid"),
    )
    .expect("the challenge and its solution are valid");
    let condition =
        late_election_grade.requirements.last().expect("the challenge and its solution are valid");
    assert_eq!(condition.name, "Every fault hits an instance");
}

#[test]
fn invalid_rules_are_reported() {
    for (rule, expected_text) in [
        (json!({ "path": "workload.users.rate" }), "always locked"),
        (json!({ "path": "" }), "always locked"),
        (json!({ "path": "nodes.app" }), "`values`"),
        (json!({ "path": "nodes.app.price" }), "`values`"),
        (json!({ "path": "nodes.app.*" }), "* only"),
        (json!({ "path": "nodes.app.replcas" }), "replicas"),
        (json!({ "path": "nodes.app.replcas", "values": [1, 2] }), "replicas"),
        (json!({ "path": "nodes.app.replicas", "max": "1s" }), "unit"),
        (json!({ "path": "nodes.app.replicas", "min": 3, "max": 2 }), "in order"),
    ] {
        let invalid = with_value(&example_challenge(), "challenge.editable", json!([rule]));
        let error = invalid.scenario().expect_err(expected_text).to_string();
        assert!(
            error.starts_with("challenge.editable.0") && error.contains(expected_text),
            "{error}"
        );
    }
    assert!(with_value(&example_challenge(), "objectives", json!([])).scenario().is_err());
    let aliased_challenge = with_value(
        &example_challenge(),
        "challenge.editable",
        json!([{ "path": "nodes.app.threads" }]),
    );
    apply_steps(&aliased_challenge, "nodes.app.concurrency=3")
        .expect("the challenge and its solution are valid");
}

#[test]
fn fields_offer_only_the_values_that_the_rules_allow() {
    let slider_range = |field: &scenario::ControlState| match field.editor {
        scenario::Widget::Slider { min, max, .. } => (min, max),
        _ => panic!("{} is no slider", field.name),
    };
    let outage = presets::challenge("challenge-region-outage").unwrap().document();
    let field = |path: &str| {
        let (group, _) = path.rsplit_once('.').unwrap();
        let mut fields = scenario::parameters(&outage, &outage, group).into_iter();
        fields.find(|field| field.name == path).unwrap()
    };
    assert_eq!(slider_range(&field("nodes.db.replication.replicas")).0.to_string(), "2");
    assert_eq!(slider_range(&field("calls.east->db.retry.attempts")).1.to_string(), "3");
    for challenge in presets::challenges() {
        let original = challenge.document();
        for control in scenario::controls(&original, &original) {
            if let scenario::Widget::Slider { kind, min, max, .. } = control.editor {
                for bound in [min, max] {
                    let mut solution = original.clone();
                    editing::apply(&mut solution, &control.name, &kind.print(bound)).unwrap();
                    let result = original.check_solution(&solution);
                    assert!(result.is_ok(), "{} {}: {result:?}", challenge.id, control.name);
                }
            }
        }
    }
}
