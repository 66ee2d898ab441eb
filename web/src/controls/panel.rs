//! The side panel: the standard sliders, the inspector, the lab's controls, experiments and faults.

use netsplit_core::scenario::ControlState;
use yew::prelude::*;

use super::faults::Faults;
use super::field::Control;
use super::inspector::Inspector;
use super::parameters::Parameters;
use crate::store::{Action, Dialog, Dispatch, FieldInput, Handle, Range, Topic};
use crate::ui::first_paint::PaintStage;
use crate::ui::icon::Icon;

pub(crate) fn draw(state: &Handle, paint_stage: PaintStage) -> Html {
    let design = state.design();
    let is_standard =
        |control: &ControlState| design.standard.iter().any(|one| one.name == control.name);
    let own: Vec<_> = design
        .controls
        .iter()
        .filter(|control| !is_standard(control))
        .collect();
    let standard: Vec<_> = design.standard.iter().collect();
    html! {
        <aside class="side" aria-label="Controls">
            { group(state, "standard", "Latency, failures and load", &standard) }
            { inspector(state, paint_stage) }
            { group(state, "controls", "Controls", &own) }
            if state.selection.is_none() {
                <p class="hint">{ "Select a node or call in the architecture diagram to inspect it or inject a fault." }</p>
            }
            { faults(state) }
            <Compare has_baseline={state.baseline.is_some()} violated={state.violated()} dispatch={state.dispatcher()} />
        </aside>
    }
}

fn group(
    state: &Handle,
    class: &'static str,
    title: &'static str,
    controls: &[&ControlState],
) -> Html {
    if controls.is_empty() {
        return Html::default();
    }
    let changed = controls
        .iter()
        .filter(|control| control.is_changed())
        .count();
    html! {
        <section {class}>
            <div class="row">
                <h2>{ title }</h2>
                <span class="gap" />
                if changed > 0 {
                    <span class="count">{ format!("{changed} changed") }</span>
                }
            </div>
            { for controls.iter().map(|control| html! {
                <div key={control.name.clone()}>
                    <Control control={(*control).clone()} entry={FieldInput::find(&state.entries, &control.name)} dispatch={state.dispatcher()} />
                    if state.editing.is_some() { { definition(state, &control.name) } }
                </div>
            }) }
        </section>
    }
}

/// The range, step and label of a control that the scenario defines.
fn definition(state: &Handle, name: &str) -> Html {
    let mut controls = state.design().controls.iter();
    let Some(index) = controls.position(|control| control.name == name) else {
        return Html::default();
    };
    html! {
        <details class="part">
            <summary>{ "Range and label" }</summary>
            <Parameters paths={vec![format!("controls.{index}")]} design={state.design().clone()} original={state.original.clone()}
                entries={state.entries.clone()} dispatch={state.dispatcher()} />
        </details>
    }
}

#[derive(Properties, PartialEq)]
struct CompareProps {
    has_baseline: bool,
    /// An SLO or verdict that failed.
    violated: Option<String>,
    dispatch: Dispatch,
}

/// The buttons that manage the baseline and start studies.
#[component]
fn Compare(props: &CompareProps) -> Html {
    let dispatch = props.dispatch.clone();
    let send = |action: fn() -> Action| {
        let dispatch = props.dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(action()))
    };
    html! {
        <section class="compare">
            <h2>{ "Compare and analyse" }</h2>
            <div class="buttons">
                if props.has_baseline {
                    <button type="button" onclick={send(|| Action::Swap)}>{ Icon::Swap.draw() }{ "Swap A and B" }</button>
                    <button type="button" onclick={send(|| Action::Unpin)}>{ Icon::Close.draw() }{ "Stop comparing" }</button>
                } else {
                    <button type="button" onclick={send(|| Action::Pin)}>{ Icon::Pin.draw() }{ "Pin this run as baseline A" }</button>
                }
                <button type="button" aria-haspopup="dialog" onclick={send(|| Action::ShowDialog(Some(Dialog::Advice)))}>{ "Advice" }</button>
                <button type="button" aria-haspopup="dialog" onclick={send(|| Action::ShowDialog(Some(Dialog::Stress)))}>{ "What breaks it?" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Cheapest(None))))}>{ "Find the cheapest" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Check)))}>{ "Check 30 seeds" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Sweep(Range::default()))))}>{ "Sweep a control" }</button>
                <button type="button" data-study="" onclick={send(|| Action::Study(Some(Topic::Search(None))))}>{ "Find a failure" }</button>
                if let Some(want) = props.violated.clone() {
                    <button type="button" data-study="" onclick={move |_| dispatch.dispatch(Action::Study(Some(Topic::Inevitable(want.clone()))))}>
                        { "When was failure inevitable?" }
                    </button>
                }
            </div>
        </section>
    }
}

/// Faults of the run that is shown.
fn faults(state: &Handle) -> Html {
    let Some(summary) = state.summary.clone() else {
        return Html::default();
    };
    html! {
        <Faults key={state.lab.clone().unwrap_or_default()} {summary} design={state.design().clone()} original={state.original.clone()}
            entries={state.entries.clone()} dispatch={state.dispatcher()} />
    }
}

fn inspector(state: &Handle, paint_stage: PaintStage) -> Html {
    let Some(((summary, frame), selection)) = state
        .summary
        .clone()
        .zip(state.frame.clone())
        .zip(state.selection.clone())
    else {
        return Html::default();
    };
    let state_tables = state
        .state_tables
        .clone()
        .filter(|(node, _)| state.selected_node() == Some(*node));
    let state_tables = state_tables
        .map(|(_, state_tables)| state_tables)
        .unwrap_or_default();
    html! {
        <Inspector {selection} {summary} {frame} {state_tables} editing={state.editing.is_some()} design={state.design().clone()} original={state.original.clone()}
            entries={state.entries.clone()} drawn={paint_stage == PaintStage::Complete} dispatch={state.dispatcher()} />
    }
}
