//! Tests of the simple view's sliders: the slider in use, and the latency and failure rate that every lab offers.

use netsplit_analysis::experiment;
use netsplit_model::presets;
use netsplit_model::scenario::{ControlState, StandardSlider, apply};
use netsplit_session::internal::{coarse_scale, is_clear_change};

use super::introduction::open_simple_view;
use super::*;
use crate::store::ActiveSlider;

/// Without `NETSPLIT_FULL`, one lab in this many is simulated.
const SAMPLE_STEP: usize = 8;

const LATENCY: &[StandardSlider] = &[StandardSlider::Latency];
const FAILURE_RATE: &[StandardSlider] = &[StandardSlider::Loss, StandardSlider::Errors];

fn open_labs(step: usize) -> impl Iterator<Item = Rc<State>> {
    presets::all().iter().step_by(step).map(|lab| open_simple_view(&format!("lab={}", lab.id)))
}

fn find_slider(controls: &[ControlState], kinds: &[StandardSlider]) -> Option<ControlState> {
    let has_kind = |control: &&ControlState| control.standard.is_some_and(|it| kinds.contains(&it));
    controls.iter().find(has_kind).cloned()
}

#[test]
fn one_click_adds_latency_and_failure_rate_to_the_controls_of_every_lab() {
    for opening in open_labs(1) {
        let last_step = Step::Try(opening.outline().tries.len() as u32 - 1);
        for state in [Rc::clone(&opening).after(Action::Step(last_step)), opening] {
            let lab = state.settings.lab();
            let own = state.shown_controls();
            let all = Rc::clone(&state).after(Action::ShowExtraSliders(true)).shown_controls();
            let kinds = [LATENCY, FAILURE_RATE];
            let missing = kinds.iter().filter(|kinds| find_slider(&own, kinds).is_none()).count();
            assert!(all.starts_with(&own) && all.len() == own.len() + missing, "{lab:?}");
            assert!(kinds.iter().all(|kinds| find_slider(&all, kinds).is_some()), "{lab:?}");
            let is_unique = |control: &ControlState| {
                all.iter().filter(|other| other.name == control.name).count() == 1
            };
            assert!(all.iter().all(is_unique), "{lab:?}");
        }
    }
}

/// True if a metric clearly differs between the two ends of a slider.
fn changes_a_metric(design: &Design, slider: &ControlState) -> bool {
    let (kind, scale) = coarse_scale(design, slider).expect("it is a slider");
    let [low, high] = [0, scale.last()].map(|position| {
        let mut document = document_of(design);
        apply(&mut document, &slider.name, &kind.print(scale.value(position))).unwrap();
        experiment::run(&document, 1).unwrap().summary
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
    for state in open_labs(step).map(|state| state.after(Action::ShowExtraSliders(true))) {
        for kinds in [LATENCY, FAILURE_RATE] {
            let slider = find_slider(&state.shown_controls(), kinds).expect("every lab has it");
            if !changes_a_metric(state.design(), &slider) {
                ineffective.push(format!("{:?}: {}", state.settings.lab(), slider.name));
            }
        }
    }
    assert!(ineffective.is_empty(), "{ineffective:?}");
}

#[test]
fn an_author_keeps_the_choice_of_controls() {
    assert_eq!(open_simple_view("lab=autoscaling").extra_sliders().len(), 2);
    for query in ["lab=autoscaling&embed=1", "lab=autoscaling&controls=target"] {
        assert!(open_simple_view(query).extra_sliders().is_empty(), "{query}");
    }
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
