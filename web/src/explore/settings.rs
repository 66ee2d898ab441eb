//! The Settings tab: the inspector, the controls, the parts of the design, the faults and the seed.

use netsplit_scenario::scenario::ControlState;
use netsplit_session::session::Design;
use yew::prelude::*;

use super::rows;
use crate::browser;
use crate::controls::faults::Faults;
use crate::controls::field::Control;
use crate::controls::inspector::Inspector;
use crate::controls::parameters::Parameters;
use crate::controls::pin::{PinSetting, PinnedSettings};
use crate::store::{Action, FieldInput, Selection, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::lock;
use crate::ui::setting_name::setting_name;
use crate::workspace::zones::{Outages, ZonePicker};
use netsplit_session::screen::target::{
    clicked_part, find_control, scripted_faults, step_settings,
};

pub(super) fn draw(state: &StateHandle, is_sheet: bool) -> Html {
    let design = state.design();
    let on_stage = state.sliders().shown();
    let pinned = PinnedSettings(on_stage.iter().map(|control| control.name.clone()).collect());
    let list = |controls: &[ControlState]| -> Html {
        let is_in_sight = |control: &ControlState| !is_sheet && pinned.0.contains(&control.name);
        controls.iter().map(|control| setting(state, control, is_in_sight(control))).collect()
    };
    let mut design_controls: Vec<ControlState> = Vec::new();
    let step_controls = state.settings.all_step_controls();
    for control in design.controls.iter().chain(&step_controls).chain(&on_stage) {
        if design_controls.iter().chain(&design.standard).all(|listed| listed.name != control.name)
        {
            design_controls.push(control.clone());
        }
    }
    let mut standard = html! { <div class="standard">{ list(&design.standard) }</div> };
    let is_locked = state.settings.defaults().locks().is_some();
    if is_locked {
        standard = lock::locked_fieldset(standard);
    }
    let dispatch = state.dispatcher();
    html! {
        <ContextProvider<PinnedSettings> context={pinned.clone()}>
            { inspector(state).unwrap_or_default() }
            <section class="controls">
                <h2>{ "Controls" }</h2>
                <div>{ list(&design_controls) }</div>
                { other_step_settings(state) }
                { rows::fold("Latency, failures and load", "", !is_locked && (design.controls.is_empty() || is_sheet), standard) }
            </section>
            <h2>{ "Design" }</h2>
            { parts(state).unwrap_or_default() }
            if !state.is_editing() && !state.offers_editing(is_sheet) { { edit_row(state, is_sheet) } }
            <h2>{ "Run" }</h2>
            { faults(state).unwrap_or_default() }
            if state.is_editing() && !is_locked { <Outages design={design.clone()} dispatch={dispatch.clone()} /> }
            <p class="item seed"><span>{ "Seed" }</span><b>{ state.seed() }</b>{ icon_button(Icon::Dice, "New seed", false, dispatch.callback(|_| Action::Seed(browser::new_seed()))) }</p>
        </ContextProvider<PinnedSettings>>
    }
}

/// Opens a lab in the workspace, where the header has no room for Edit. A sheet closes, because it would leave the canvas little room.
fn edit_row(state: &StateHandle, is_sheet: bool) -> Html {
    let dispatch = state.dispatcher();
    let onclick = move |_: MouseEvent| {
        if is_sheet {
            dispatch.dispatch(super::toggle(false));
        }
        dispatch.dispatch(crate::workspace::open());
    };
    rows::tool("Edit the design", "", None, onclick.into())
}

/// A control with its pin. If the stage shows the control, only its name is repeated here.
fn setting(state: &StateHandle, control: &ControlState, is_in_sight: bool) -> Html {
    let original = state.settings.defaults();
    let field = html! {
        if is_in_sight {
            <p class="item"><span>{ &control.label }</span><i>{ "below the figure" }</i></p>
            <p class="help">{ &control.help }</p>
        } else {
            <Control control={control.clone()} in_panel=true entry={FieldInput::find(state.edits.field_inputs(), &control.name)} dispatch={state.dispatcher()} />
        }
    };
    html! {
        <div key={control.name.clone()} class="setting" data-setting={control.name.clone()}>
            { lock::disable_if_locked(original, &control.name, field) }
            <PinSetting name={control.name.clone()} label={control.label.clone()} dispatch={state.dispatcher()} />
            if state.is_editing() && original.locks().is_none() { { definition_editor(state, &control.name) } }
        </div>
    }
}

/// The editor for the range, step and label of a control that the scenario defines.
fn definition_editor(state: &StateHandle, name: &str) -> Html {
    let mut controls = state.design().controls.iter();
    let Some(index) = controls.position(|control| control.name == name) else {
        return Html::default();
    };
    html! {
        <details class="part">
            <summary>{ "Range and label" }</summary>
            <Parameters paths={vec![format!("controls.{index}")]} design={state.design().clone()} original={state.settings.defaults().clone()}
                entries={state.edits.field_inputs().clone()} dispatch={state.dispatcher()} />
        </details>
    }
}

/// Lists the settings of the current step that have no control.
fn other_step_settings(state: &StateHandle) -> Html {
    let position = state.settings.lesson_position();
    let design = &position.described;
    let others = step_settings(design, position.step).filter(|setting| {
        clicked_part(setting).is_none() && find_control(design, &setting.name).is_none()
    });
    let texts: Vec<_> = others
        .map(|setting| format!("{} {}", setting_name(design, &setting.name), setting.value))
        .collect();
    html! { if !texts.is_empty() { <p class="hint">{ "This step also sets: " }{ texts.join(" \u{b7} ") }</p> } }
}

/// The nodes and calls, each of which opens its inspector.
fn parts(state: &StateHandle) -> Option<Html> {
    let topology = &state.runs.summary()?.topology;
    let nodes = topology.nodes.iter().map(|node| (&node.name, &node.label));
    let calls = topology.routes.iter().map(|route| (&route.name, &route.label));
    let row = |(name, label): (&String, &String)| {
        let selection = Selection::named(name);
        let onclick = state.dispatcher().callback(move |_| {
            focus_after_render(".inspector button");
            Action::Select(Some(selection.clone()))
        });
        html! { <button type="button" class="item tool" data-select={name.clone()} {onclick}><span>{ label.replace("->", " \u{2192} ") }</span></button> }
    };
    Some(rows::fold(
        "Nodes and calls",
        "",
        state.is_editing(),
        nodes.chain(calls).map(row).collect(),
    ))
}

fn faults(state: &StateHandle) -> Option<Html> {
    let summary = state.runs.summary()?.clone();
    let design = state.design().clone();
    let original = state.settings.defaults();
    let count_in = |design: &Design| scripted_faults(design).len();
    let count = count_in(&design);
    let list = html! {
        <Faults key={state.runs.first_id()} {summary} {design} original={original.clone()} entries={state.edits.field_inputs().clone()} dispatch={state.dispatcher()} />
    };
    let content = lock::disable_if_locked(original, "faults", list);
    Some(rows::fold("Faults", &count.to_string(), count > count_in(original), content))
}

fn inspector(state: &StateHandle) -> Option<Html> {
    let selection = state.inspector.selection()?.clone();
    let summary = state.runs.summary()?.clone();
    Some(state.at_cursor(move |state| {
        let frame = state.runs.frame().cloned().unwrap_or_default();
        let state_tables = state.inspector.state_tables(&state.runs).cloned().unwrap_or_default();
        html! {
            <Inspector selection={selection.clone()} summary={summary.clone()} {frame} {state_tables} editing={state.is_editing()} design={state.design().clone()}
                original={state.settings.defaults().clone()} entries={state.edits.field_inputs().clone()} dispatch={state.dispatcher()}>
                if state.is_editing() && !state.settings.is_challenge() && !selection.is_call() {
                    <ZonePicker design={state.design().clone()} node={selection.node_or_call().to_owned()} dispatch={state.dispatcher()} />
                }
            </Inspector>
        }
    }))
}
