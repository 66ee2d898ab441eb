//! The controls that a step shows beside its text.

use netsplit_model::scenario::{ControlState, Editor};
use netsplit_session::session::{Design, TrySetting};
use yew::prelude::*;

use crate::controls::field::Control;
use crate::store::{FieldInput, Handle, State, Step};

/// Further settings are listed as text, so that the figure stays in sight on a phone.
const MAX_CONTROLS: usize = 3;

/// A control by its name, or a parameter that a try has changed by its path.
fn find<'a>(design: &'a Design, name: &str) -> Option<&'a ControlState> {
    let setting = || design.try_settings().iter().find(|one| one.name == name);
    let control = design
        .control(name)
        .or_else(|| setting()?.parameter.as_ref());
    control.filter(|control| control.editor != Editor::Part)
}

impl State {
    fn step_settings(&self) -> impl Iterator<Item = &TrySetting> {
        let all = self.position().described.try_settings().iter();
        all.filter(|setting| Some(setting.index) == self.try_index())
    }

    /// The controls that the step changes, with the step's values. The introduction ends with the lab's main control.
    pub(crate) fn step_controls(&self) -> Vec<&ControlState> {
        let design = &self.position().described;
        if matches!(self.position().step, Step::Introduction(1..)) {
            let main = self.outline.embed_controls.first();
            return main
                .and_then(|name| design.control(name))
                .into_iter()
                .collect();
        }
        let keeps_all = self.step_settings().all(|setting| setting.is_kept);
        let changed = self
            .step_settings()
            .filter(|setting| keeps_all || !setting.is_kept);
        let controls = changed.filter_map(|setting| find(design, &setting.name));
        controls.take(MAX_CONTROLS).collect()
    }
}

/// A control of the step with its current value. A design omits the parameters that have their original value.
fn current(state: &State, control: &ControlState) -> ControlState {
    find(state.design(), &control.name)
        .cloned()
        .unwrap_or_else(|| {
            let mut control = control.clone();
            control.text.clone_from(&control.original);
            if let Editor::Slider {
                kind, magnitude, ..
            } = &mut control.editor
            {
                *magnitude = kind.parse(&control.text).ok();
            }
            control
        })
}

/// A setting as `label: value`.
fn describe(design: &Design, setting: &TrySetting) -> String {
    let Some(control) = find(design, &setting.name) else {
        return format!("{}: {}", setting.name, setting.value);
    };
    let value = match control.label_of(&control.text) {
        "true" => "on",
        "false" => "off",
        value => value,
    };
    format!("{}: {value}", control.label)
}

/// The step's controls, and a line with its other settings.
pub(super) fn draw(state: &Handle) -> Html {
    let controls = state.step_controls();
    let others: Vec<_> = state
        .step_settings()
        .filter(|setting| controls.iter().all(|control| control.name != setting.name))
        .map(|setting| describe(&state.position().described, setting))
        .collect();
    html! {
        <div class="step-controls">
            <>{ for controls.iter().map(|control| html! {
                <Control key={control.name.clone()} control={current(state, control)} in_step=true
                    entry={FieldInput::find(&state.entries, &control.name)} dispatch={state.dispatcher()} />
            }) }</>
            if !others.is_empty() {
                <p class="hint">{ "With " }{ others.join(" \u{b7} ") }</p>
            }
        </div>
    }
}
