//! Random sequences of edits, drags, fixes and undos lose no edit, and always leave a link that opens.

use std::hash::{DefaultHasher, Hash, Hasher};

use netsplit_formats::block::Block;
use netsplit_scenario::scenario::Kind;
use netsplit_scenario::scenario::part_slider::PartSlider;
use netsplit_session::editor::adjustment::Adjustment;
use serde_json::Value;

use super::*;
use crate::sample::{Sample, property_test};
use crate::store::DockAction;
use crate::store::race::FoundFix;

const ACTIONS_PER_SEQUENCE: usize = 10;

const RETRY: &str = "calls.api->db.retry.attempts";

pub(super) fn shop() -> Rc<State> {
    let design = json!({
        "v": 1, "duration": "2s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "label": "Orders", "replicas": 2, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "label": "Ledger" },
        },
        "calls": { "api->db": { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": "api", "rate": "5/s" } },
        "faults": [{ "fault": "crash", "target": "db", "at": "1s" }, { "fault": "crash", "target": "api", "at": "1s" }],
    });
    Rc::new(open(&Link::to(Document::from_value(design).unwrap())))
}

pub(super) fn find_fix() -> Action {
    Action::Race(RaceCommand::Fix(FoundFix {
        changes: vec![format!("{RETRY}=3"), "faults.1.target=api/1".to_owned()],
        name: "Retry".to_owned(),
        statement: "It holds.".to_owned(),
        trigger: String::new(),
    }))
}

pub(super) fn apply_fix(state: Rc<State>) -> Rc<State> {
    let side = state.race.fix_side().unwrap();
    state.after(Action::Race(RaceCommand::Keep(side)))
}

pub(super) fn value_of(state: &State) -> Value {
    document_of(state.design()).value().clone()
}

fn add(kind: &str, at: &str) -> Action {
    Action::Edit(Edit::Add { kind: kind.to_owned(), at: Some(at.to_owned()) })
}

#[test]
fn edit_ends_the_test_of_a_fix() {
    let tried = shop().after(find_fix()).after(set_control("global.load", "2", false));
    let editing = tried.after(Action::Editor(true));
    assert!(!editing.race.is_active() && value_of(&editing) == value_of(&shop()));
}

#[test]
fn a_fix_is_applied_without_the_changes_that_tested_it() {
    let tests =
        [set_control("global.load", "2", false), set_control("nodes.api.threads", "3", false)];
    let fixed = value_of(&apply_fix(shop().after(find_fix()).after_all(tests.into())));
    assert_eq!((&fixed["nodes"], &fixed["global"]), (&value_of(&shop())["nodes"], &Value::Null));
    assert_eq!(fixed["calls"]["api->db"]["retry"]["attempts"], 3);
    assert_eq!(fixed["faults"][1]["target"], "api/1");
}

#[test]
fn a_fix_that_no_longer_applies_says_so() {
    for (edit, reason) in [
        (set_control(RETRY, "5", false), "the retry setting of Orders \u{2192} Ledger"),
        (Action::RemoveFault(1), "a fault"),
    ] {
        let edited = shop().after(find_fix()).after(edit);
        let refused = apply_fix(Rc::clone(&edited));
        let problem = &refused.errors.problems()[0];
        assert!(problem.contains("no longer applies") && problem.contains(reason), "{problem}");
        assert_eq!(value_of(&refused.after(compare())), value_of(&shop()));
    }
}

#[test]
fn the_slider_of_a_replaced_call_leaves_the_row() {
    let name = "latency@api->db";
    let zeroed =
        shop().after(set_control(name, "10ms", false)).after(set_control(name, "0s", false));
    let has_slider =
        |state: &State| state.sliders().shown().iter().any(|slider| slider.name == name);
    assert!(has_slider(&zeroed));
    let cached = zeroed.after(Action::Editor(true)).after(add("cache", "api->db"));
    assert!(!has_slider(&cached) && !address_bar_link(&cached).contains("latency"));
    assert!(has_slider(&cached.after(Action::Undo)));
}

fn random_action(state: &State, choose: &mut dyn FnMut(usize) -> usize) -> Action {
    let nodes = &state.design().nodes;
    let [node, other] = [(); 2].map(|()| nodes[choose(nodes.len())].0.clone());
    let design = value_of(state);
    let calls: Vec<_> =
        design["calls"].as_object().into_iter().flat_map(|calls| calls.keys()).collect();
    let part = calls.get(choose(2 * calls.len() + 1)).map_or(node.clone(), |call| (*call).clone());
    match choose(16) {
        0 | 1 => add(Kind::WORDS[choose(Kind::WORDS.len())], &part),
        2 => add("cache", &part),
        3 => Action::Edit(Edit::Remove(part)),
        4 => Action::Edit(Edit::Connect { from: node, to: other }),
        5 => Action::Edit(Edit::Duplicate(node)),
        6 => set_control(&format!("nodes.{node}.label"), &format!("Name {}", choose(99)), false),
        7 => {
            let adjustment = Adjustment::Count("replicas".to_owned(), [-1, 1][choose(2)]);
            Action::Edit(Edit::Adjust { part: node, adjustment })
        }
        8 | 9 => {
            let part = [part, format!("{node}/2"), "api->db".to_owned()];
            set_control(&format!("latency@{}", part[choose(3)]), ["0s", "5ms"][choose(2)], true)
        }
        10 => set_control("global.load", ["1", "2"][choose(2)], true),
        11 => Action::Dock(DockAction::Open(Some(Selection::named(
            &[part, "api/2".to_owned()][choose(2)],
        )))),
        12 => Action::Undo,
        13 => {
            [Action::Redo, Action::Editor(!state.is_editing())].into_iter().nth(choose(2)).unwrap()
        }
        _ => state
            .race
            .fix_side()
            .map_or_else(find_fix, |side| Action::Race(RaceCommand::Keep(side))),
    }
}

/// The design without what the fix sets and what a slider may have tried.
fn edits_of(state: &State) -> Value {
    let mut design = document_of(state.settings.authored()).value().clone();
    let faults = design["faults"].as_array().into_iter().flatten();
    let faults = faults.filter(|fault| PartSlider::of_fault(fault).is_none());
    let faults: Value = faults.map(|fault| fault.to_string().replace("api/1", "api")).collect();
    let calls = design["calls"].as_object().cloned().unwrap_or_default().into_iter();
    let timeouts =
        calls.filter_map(|(name, call)| Some(format!("{name} {}", call.get("timeout")?)));
    json!([design["nodes"].take(), design["workload"].take(), timeouts.collect::<Value>(), faults])
}

fn assert_shareable(state: &Rc<State>, trail: &[String]) {
    let state = with_encoded_link(state);
    let link = Link::follow(&state.linked_view().address())
        .unwrap_or_else(|issues| panic!("{issues}: {trail:#?}"));
    let mut linked =
        [Some(link.document.clone()), link.baseline().map(|run| run.0)].into_iter().flatten();
    let own = document_of(state.design());
    let has_design =
        linked.any(|side| ["nodes", "workload"].iter().all(|key| side.get(key) == own.get(key)));
    assert!(has_design, "{trail:#?}");
    let block = crate::workers::block_text(&state.link_request(), &state.embedded_view());
    let resolved = Block::parse(&block).and_then(|block| block.resolve("", &[]));
    assert!(resolved.is_ok(), "{resolved:?}: {trail:#?}");
}

/// Draws a number below its argument.
pub(super) fn chooser(seed: impl Hash) -> impl FnMut(usize) -> usize {
    let mut hasher = DefaultHasher::new();
    move |count| {
        seed.hash(&mut hasher);
        (hasher.finish() % count as u64) as usize
    }
}

fn no_edit_is_lost_and_the_link_opens(sample: Sample) {
    let mut applied_count = 0;
    for seed in sample.campaign(0..1000) {
        let mut choose = chooser(seed);
        let (mut state, mut trail) = (shop().after(Action::Editor(true)), Vec::new());
        for _ in 0..ACTIONS_PER_SEQUENCE {
            let action = random_action(&state, &mut choose);
            trail.push(format!("{action:?}"));
            let keeps_edits = matches!(action, Action::Race(_) | Action::Editor(_));
            let is_undo = matches!(action, Action::Undo) && state.settings.can_undo();
            let next = Rc::clone(&state).after(action).after(Action::EndGesture);
            applied_count +=
                usize::from(keeps_edits && state.race.is_active() && !next.race.is_active());
            assert!(!keeps_edits || edits_of(&next) == edits_of(&state), "{trail:#?}");
            // Redo never reopens a trial.
            let ends_trial = state.race.is_active() && !next.race.is_active();
            assert!(
                !is_undo
                    || ends_trial
                    || Rc::clone(&next).after(Action::Redo).design().text()
                        == state.design().text(),
                "{trail:#?}"
            );
            state = next;
        }
        assert_shareable(&state, &trail);
    }
    assert!(applied_count > 0);
}

property_test!(no_edit_is_lost_and_the_link_opens);
