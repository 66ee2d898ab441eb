//! The side panel: the standard sliders, the inspector, the lab's controls, experiments and faults.

use netsplit_model::scenario::ControlState;
use yew::prelude::*;

use super::analysis::Analysis;
use super::faults::Faults;
use super::field::Control;
use super::inspector::Inspector;
use super::parameters::Parameters;
use crate::store::{FieldInput, StateHandle};
use crate::ui::first_paint::PaintStage;
use crate::ui::lock;

pub(crate) fn draw(state: &StateHandle, paint_stage: PaintStage) -> Html {
    let design = state.design();
    let is_standard =
        |control: &ControlState| design.standard.iter().any(|slider| slider.name == control.name);
    let scenario_controls: Vec<_> =
        design.controls.iter().filter(|control| !is_standard(control)).collect();
    let standard: Vec<_> = design.standard.iter().collect();
    let sliders = |class| control_group(state, class, "Latency, failures and load", &standard);
    let is_challenge = state.settings.original().locks().is_some();
    html! {
        <aside class="side" aria-label="Controls">
            if !is_challenge { { sliders("standard") } }
            { inspector_section(state, paint_stage) }
            { control_group(state, "controls", "Controls", &scenario_controls) }
            if state.inspector.selection().is_none() {
                <p class="hint">{ "Select a node or call in the architecture diagram to inspect it" }{ if is_challenge { "." } else { ". Click a process in any figure to inject a fault." } }</p>
            }
            { lock::disable_if_locked(state.settings.original(), "faults", fault_list_section(state)) }
            if is_challenge { { lock::locked_fieldset(sliders("conditions")) } }
            <Analysis has_baseline={state.comparison.baseline().is_some()} violated={state.panel.failed_check_id(&state.runs)} dispatch={state.dispatcher()} />
        </aside>
    }
}

fn control_group(
    state: &StateHandle,
    class: &'static str,
    title: &'static str,
    controls: &[&ControlState],
) -> Html {
    if controls.is_empty() {
        return Html::default();
    }
    let changed_count = controls.iter().filter(|control| control.is_changed()).count();
    html! {
        <section {class}>
            <div class="row">
                <h2>{ title }</h2>
                <span class="gap" />
                if changed_count > 0 {
                    <span class="count">{ format!("{changed_count} changed") }</span>
                }
            </div>
            { for controls.iter().map(|control| html! {
                <div key={control.name.clone()}>
                    { lock::disable_if_locked(state.settings.original(), &control.name, html! {
                        <Control control={(*control).clone()} entry={FieldInput::find(state.edits.field_inputs(), &control.name)} dispatch={state.dispatcher()} />
                    }) }
                    if state.workspace.is_open() && state.settings.original().locks().is_none() { { definition_editor(state, &control.name) } }
                </div>
            }) }
        </section>
    }
}

/// Renders the editor for the range, step and label of a control that the scenario defines.
fn definition_editor(state: &StateHandle, name: &str) -> Html {
    let mut controls = state.design().controls.iter();
    let Some(index) = controls.position(|control| control.name == name) else {
        return Html::default();
    };
    html! {
        <details class="part">
            <summary>{ "Range and label" }</summary>
            <Parameters paths={vec![format!("controls.{index}")]} design={state.design().clone()} original={state.settings.original().clone()}
                entries={state.edits.field_inputs().clone()} dispatch={state.dispatcher()} />
        </details>
    }
}

/// Renders the fault list of the displayed run.
fn fault_list_section(state: &StateHandle) -> Html {
    let Some(summary) = state.runs.summary().cloned() else {
        return Html::default();
    };
    html! {
        <Faults key={state.settings.lab().map(str::to_owned).unwrap_or_default()} {summary} design={state.design().clone()} original={state.settings.original().clone()}
            entries={state.edits.field_inputs().clone()} dispatch={state.dispatcher()} />
    }
}

fn inspector_section(state: &StateHandle, paint_stage: PaintStage) -> Html {
    let Some(((summary, frame), selection)) = state
        .runs
        .summary()
        .cloned()
        .zip(state.runs.frame().cloned())
        .zip(state.inspector.selection().cloned())
    else {
        return Html::default();
    };
    let state_tables = state
        .inspector
        .state_tables()
        .cloned()
        .filter(|(node, _)| state.inspector.selected_node_index(&state.runs) == Some(*node));
    let state_tables = state_tables.map(|(_, state_tables)| state_tables).unwrap_or_default();
    html! {
        <Inspector {selection} {summary} {frame} {state_tables} editing={state.workspace.is_open()} design={state.design().clone()} original={state.settings.original().clone()}
            entries={state.edits.field_inputs().clone()} drawn={paint_stage == PaintStage::Complete} dispatch={state.dispatcher()} />
    }
}
