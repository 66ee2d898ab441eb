//! Tests of the stage's sliders: the slider in use, and the latency and failure rate that every lab offers.

use netsplit_analysis::distinct::distinct;
use netsplit_labs::presets;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_scenario::scenario::{ControlState, StandardSlider};
use netsplit_session::session::curves::{coarse_scale, is_clear_change};

use super::introduction::open_simple_view;
use super::*;
use crate::controls::part::caption;
use crate::store::{ActiveSlider, part_control};

/// The further instances and links of a large lab only have higher numbers.
const MAX_PARTS: usize = 40;

/// Without `NETSPLIT_FULL`, one lab in this many is simulated.
const SAMPLE_STEP: usize = 8;

const LATENCY: &[StandardSlider] = &[StandardSlider::Latency];
const FAILURE_RATE: &[StandardSlider] = &[StandardSlider::Loss, StandardSlider::Errors];

fn open_labs(step: usize) -> impl Iterator<Item = Rc<State>> {
    presets::all()
        .iter()
        .step_by(step)
        .map(|lab| open_simple_view(&format!("lab={}&intro=0", lab.id)))
}

fn find_slider(controls: &[ControlState], kinds: &[StandardSlider]) -> Option<ControlState> {
    let has_kind = |control: &&ControlState| control.standard.is_some_and(|it| kinds.contains(&it));
    controls.iter().find(has_kind).cloned()
}

/// Adds every control of the row's menu.
fn with_all_sliders(mut state: Rc<State>) -> Rc<State> {
    for (name, _) in state.sliders().addable().unwrap() {
        state = state.after(Action::PinSlider(name, true));
    }
    state
}

fn assert_unique(labels: &[String], state: &State) {
    for (index, label) in labels.iter().enumerate() {
        let screen = (state.settings.lab(), state.settings.step_index());
        assert!(!labels[..index].contains(label), "{screen:?} has \"{label}\" twice");
    }
}

/// The labels and captions of the sliders of every node, instance and link.
fn part_labels(design: &Design) -> Vec<String> {
    let plan = runner::plan(&document_of(design)).unwrap();
    let topology = &plan.shape.topology;
    let name = |process: u32| &topology.processes[process as usize].name;
    let mut parts: Vec<_> = topology.nodes.iter().map(|node| node.name.clone()).collect();
    parts.extend(topology.processes.iter().take(MAX_PARTS).map(|process| process.name.clone()));
    parts.extend(topology.routes.iter().map(|route| route.name.clone()));
    let links = topology.links.iter().take(MAX_PARTS);
    parts.extend(links.map(|link| format!("{}->{}", name(link.from), name(link.to))));
    let sliders = parts
        .iter()
        .flat_map(|part| PartSetting::ALL.map(|setting| PartSlider::new(setting, part)));
    let controls: Vec<_> =
        distinct(sliders).iter().map(|slider| part_control(slider, design, topology)).collect();
    let captions = distinct(controls.iter().filter_map(|control| caption(control, false)));
    controls
        .into_iter()
        .map(|control| control.label)
        .chain(captions.into_iter().map(str::to_owned))
        .collect()
}

#[test]
fn every_screen_of_every_lab_offers_latency_and_failure_rate_under_unique_labels() {
    for opening in open_labs(1) {
        let parts = part_labels(opening.design());
        assert_unique(&parts, &opening);
        let steps = (0..opening.outline().tries.len() as u32).map(Step::Try);
        let screens = steps.map(|step| Rc::clone(&opening).after(Action::Step(step)));
        for state in screens.chain([Rc::clone(&opening)]) {
            let mut labels: Vec<_> =
                state.sliders().shown().into_iter().map(|control| control.label).collect();
            labels.extend(state.sliders().addable().unwrap().into_iter().map(|(_, label)| label));
            assert_unique(&labels, &state);
            // The sides of a step's race may differ in just that slider.
            let state = if state.race.is_of_step() { state.after(compare()) } else { state };
            let all = with_all_sliders(Rc::clone(&state)).sliders().shown();
            let lab = state.settings.lab();
            assert!(
                [LATENCY, FAILURE_RATE].iter().all(|kinds| find_slider(&all, kinds).is_some()),
                "{lab:?}"
            );
            let shared: Vec<_> = labels.iter().filter(|label| parts.contains(label)).collect();
            assert!(shared.is_empty(), "{lab:?}: {shared:?}");
        }
    }
}

fn text_in_row(state: &State, name: &str) -> Option<String> {
    state
        .sliders()
        .shown()
        .into_iter()
        .find(|control| control.name == name)
        .map(|control| control.text)
}

#[test]
fn the_slider_of_a_part_edits_one_fault_and_stays_in_the_row_at_zero() {
    for (name, values) in [
        ("latency@app", ["20ms", "2s", "0s"]),
        ("errors@app/2", ["5%", "90%", "0%"]),
        ("loss@app/1->db", ["5%", "10%", "0%"]),
    ] {
        let mut state = open_simple_view("lab=start");
        for (value, faults) in values.into_iter().zip([2, 2, 1]) {
            state = state.after(set_control(name, value, true));
            assert_eq!(state.design().faults, faults, "{name}={value}");
            assert_eq!(text_in_row(&state, name).as_deref(), Some(value));
        }
        assert!(!state.settings.is_changed());
        let state = state.after(set_control(name, "much", false));
        let entry = FieldInput::find(state.edits.field_inputs(), name).unwrap();
        assert!(entry.problem.unwrap().contains("much"));
        assert_eq!(
            text_in_row(&state.after(Action::PinSlider(name.to_owned(), false)), name),
            None
        );
    }
}

#[test]
fn a_link_puts_the_sliders_that_it_sets_or_lists_in_the_row() {
    for (query, value) in [("latency@db->app/1=27ms", "27ms"), ("controls=latency@db->app/1", "0s")]
    {
        let state = open_simple_view(&format!("lab=start&embed=1&{query}"));
        assert_eq!(text_in_row(&state, "latency@app/1->db").as_deref(), Some(value));
        assert_eq!(state.sliders().addable(), None);
    }
}

/// True if a metric clearly differs between the two ends of a slider.
fn changes_a_metric(design: &Design, slider: &ControlState) -> bool {
    let (kind, scale) = coarse_scale(design, slider).expect("it is a slider");
    let [low, high] = [0, scale.last()].map(|position| {
        let mut document = document_of(design);
        apply(&mut document, &slider.name, &kind.print(scale.value(position))).unwrap();
        runner::run(&document, 1).unwrap().summary
    });
    low.metrics.iter().any(|metric| {
        let values = metric.value.zip(high.metric(&metric.id).and_then(|other| other.value));
        values.is_some_and(|(from, to)| is_clear_change(metric, from, to))
    })
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn latency_and_failure_rate_change_the_run_of_every_lab() {
    let step = if std::env::var_os("NETSPLIT_FULL").is_some() { 1 } else { SAMPLE_STEP };
    let mut ineffective = Vec::new();
    for state in open_labs(step).map(with_all_sliders) {
        for kinds in [LATENCY, FAILURE_RATE] {
            let slider = find_slider(&state.sliders().shown(), kinds).expect("every lab has it");
            if !changes_a_metric(state.design(), &slider) {
                ineffective.push(format!("{:?}: {}", state.settings.lab(), slider.name));
            }
        }
    }
    assert!(ineffective.is_empty(), "{ineffective:?}");
}

#[test]
fn the_slider_in_use_is_the_hovered_one_or_the_last_moved_or_the_target() {
    let state = open_simple_view("lab=start");
    assert_eq!(state.slider_in_use(), None);
    let state = state.after(Action::Approach(Step::Try(0)));
    assert_eq!(state.slider_in_use().as_deref(), Some("attempts"));
    let state = state.after(set_control("latency", "5ms", false));
    let name = "global.loss".to_owned();
    let (kind, scale) =
        coarse_scale(state.design(), state.design().control(&name).unwrap()).unwrap();
    let slider = ActiveSlider { name: name.clone(), kind, scale, position: 0, last_move: 0 };
    let state = state.after(Action::EnterSlider(slider));
    assert_eq!(state.slider_in_use().as_ref(), Some(&name));
    assert_eq!(state.after(Action::LeaveSlider(name)).slider_in_use().as_deref(), Some("latency"));
}

#[test]
fn a_challenge_shows_every_control_of_its_solutions() {
    let solutions = include_str!("../../../../tests/suites/challenges.json");
    let solutions: serde_json::Map<_, _> = serde_json::from_str(solutions).unwrap();
    for (id, known) in solutions {
        let state = open(&Link::open(&format!("lab={id}"), ""));
        if state.design().locks().unwrap().in_workspace {
            continue;
        }
        let row = state.sliders().shown();
        let solutions = known["solutions"].as_array().unwrap().iter();
        for setting in solutions.flat_map(|solution| solution.as_str().unwrap().split("; ")) {
            let (name, _) = setting.split_once('=').unwrap();
            assert!(row.iter().any(|control| control.name == name), "{id} lacks {name}");
        }
    }
}
