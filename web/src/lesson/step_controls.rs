//! The controls that a step shows beside its text in Explore.

use netsplit_model::scenario::ControlState;
use netsplit_session::internal::opening_controls;
use netsplit_session::session::{Design, TrySetting};
use yew::prelude::*;

use crate::controls::field::Control;
use crate::store::target::{clicked_part, find_control, settings};
use crate::store::{FieldInput, State, StateHandle, Step};
use crate::ui::setting_name::setting_name;

/// The maximum number of controls in a step. Further settings are listed as text, so that the figure stays visible on a phone.
const MAX_CONTROLS: usize = 3;

/// A setting as `label: value`.
fn describe_setting(design: &Design, setting: &TrySetting) -> String {
    let Some(control) = find_control(design, &setting.name) else {
        return format!("{} {}", setting_name(design, &setting.name), setting.value);
    };
    let value = match control.label_of(&control.text) {
        "true" => "on",
        "false" => "off",
        value => value,
    };
    format!("{}: {value}", control.label)
}

/// A line with the step's settings that have no control among `shown`.
fn other_settings(state: &State, shown: &[ControlState]) -> Html {
    let position = state.settings.lesson_position();
    let step_settings = settings(&position.described, position.step)
        .filter(|setting| clicked_part(setting).is_none());
    let hidden_settings =
        step_settings.filter(|setting| shown.iter().all(|control| control.name != setting.name));
    let descriptions: Vec<_> =
        hidden_settings.map(|setting| describe_setting(&position.described, setting)).collect();
    html! { if !descriptions.is_empty() { <p class="hint">{ "With " }{ descriptions.join(" \u{b7} ") }</p> } }
}

/// Renders the step's controls and its other settings. Introduction pages after the first show the lab's main control.
pub(super) fn draw(state: &StateHandle) -> Html {
    let controls = match state.settings.lesson_position().step {
        Step::Introduction(1..) => {
            opening_controls(state.design(), 0).into_iter().take(1).cloned().collect()
        }
        _ => state.settings.step_controls(MAX_CONTROLS, &state.view),
    };
    let target = state.pending_target();
    html! {
        <div class="step-controls">
            <>{ for controls.iter().map(|control| html! {
                <Control key={control.name.clone()} control={control.clone()} in_step=true target={target.as_ref().and_then(|target| target.value_of(control))}
                    entry={FieldInput::find(state.edits.field_inputs(), &control.name)} dispatch={state.dispatcher()} />
            }) }</>
            { other_settings(state, &controls) }
        </div>
    }
}
