//! The buttons that start, change and end a race.

use netsplit_labs::link::LONGEST_NAME;
use netsplit_session::race::differences::Difference;
use netsplit_session::race::split::Choice;
use yew::prelude::*;

use crate::store::race::{RaceCommand, SideId, Variant};
use crate::store::{Action, Dispatch, Section, State, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::Icon;
use crate::ui::input_value;
use crate::ui::popup::Popup;
use crate::ui::setting_name::setting_name;

fn send(state: &StateHandle, command: RaceCommand) -> Callback<MouseEvent> {
    state.dispatcher().callback(move |_| {
        // The button disappears with the race.
        if matches!(command, RaceCommand::Toggle | RaceCommand::Stop | RaceCommand::Keep(_)) {
            focus_after_render(".top .compare");
        }
        Action::Race(command.clone())
    })
}

/// The header's button.
pub(crate) fn compare(state: &StateHandle) -> Html {
    html! {
        <button type="button" class="compare" aria-pressed={state.race.is_active().to_string()} onclick={send(state, RaceCommand::Toggle)}>
            { Icon::Compare.draw() }<span>{ "Compare" }</span>
        </button>
    }
}

/// The lab's other choices, and the buttons that swap the sides and end the race.
pub(in crate::simple) fn toolbar(state: &StateHandle) -> Html {
    let race = &state.race;
    let choice = |choice: &Choice| {
        let (name, value) = &choice.setting;
        let mut designs = race.variants().iter().filter_map(|variant| variant.wanted.as_ref().ok());
        let is_shown = designs.any(|run| run.0.control(name).is_some_and(|set| set.text == *value))
            || race.variants().iter().any(|variant| variant.name == choice.name);
        html! { <button type="button" aria-pressed={is_shown.to_string()} onclick={send(state, RaceCommand::Choose(choice.clone()))}>{ &choice.name }</button> }
    };
    html! {
        if race.is_readers() && race.fix_side().is_none() {
            <div class="c-race-tools">
                if race.choices().len() > 1 {
                    <div class="c-choices" role="group" aria-label="Compare with"><span>{ "Compare with" }</span>{ for race.choices().iter().map(choice) }</div>
                }
                if state.settings.is_changed() || state.settings.replaced_seed().is_some() {
                    <button type="button" class="quiet" aria-label="Compare with the previous run" title="The run before your last change, such as another load" onclick={send(state, RaceCommand::PreviousRun)}>{ Icon::Undo.draw() }<span>{ "Previous run" }</span></button>
                }
                <button type="button" class="quiet" aria-label="Swap sides" onclick={send(state, RaceCommand::Swap)}>{ Icon::Swap.draw() }<span>{ "Swap sides" }</span></button>
                <button type="button" class="quiet" aria-label="Stop comparing" onclick={send(state, RaceCommand::Stop)}>{ Icon::Close.draw() }<span>{ "Stop comparing" }</span></button>
            </div>
        }
    }
}

pub(super) fn apply_fix(state: &StateHandle) -> Html {
    html! {
        if let Some(side) = state.race.fix_side() {
            <button type="button" class="quiet" onclick={send(state, RaceCommand::Stop)}>{ "Discard" }</button>
            <button type="button" class="primary" onclick={send(state, RaceCommand::Keep(side))}>{ if state.race.is_fix() { "Apply the fix" } else { "Apply the change" } }</button>
        }
    }
}

fn swatch(index: usize) -> Html {
    html! { <i class={format!("swatch s{}", index + 1)} /> }
}

/// A side's name, which opens its own settings. In an embed or a step they are fixed, so it lists them.
pub(super) fn side_name(state: &StateHandle, index: usize) -> Html {
    let Variant { id, name, .. } = &state.race.variants()[index];
    let label = html! { <>{ swatch(index) }<span>{ name }</span>{ Icon::Down.draw() }</> };
    if state.view.is_embed || state.race.is_of_step() {
        return html! { <Popup class="c-name" is_open=false><summary><h2>{ label }</h2></summary>{ own_settings(state, index) }</Popup> };
    }
    let edit = send(state, RaceCommand::Edit(*id));
    let onclick = state.dispatcher().callback(move |event| {
        edit.emit(event);
        focus_after_render(".side-switch [aria-pressed=true]");
        Action::Explore(Some(Section::Settings))
    });
    html! { <h2 class="c-name"><button type="button" title="Open the settings of this side" {onclick}>{ label }</button></h2> }
}

/// One side's values of the settings that differ.
fn own_settings(state: &State, index: usize) -> Html {
    let row = |setting: &Difference| {
        let design = state.design();
        let is_path = design.control(&setting.name).is_none() && setting.name.contains('.');
        let label =
            if is_path { setting_name(design, &setting.name) } else { setting.label.clone() };
        html! { <div><dt>{ label }</dt><dd>{ setting.values.get(index).cloned() }</dd></div> }
    };
    html! { <dl class="c-own">{ for state.race.differences().iter().map(row) }</dl> }
}

/// The top of the panel: the side that it describes, and in Settings that side's name and differences.
pub(crate) fn side_switch(state: &StateHandle) -> Html {
    let variants = state.race.variants();
    let Some(edited) = variants.iter().position(|variant| Some(variant) == state.race.edited())
    else {
        return Html::default();
    };
    if state.race.is_of_step() {
        return html! { <div class="side-switch"><p>{ "This panel shows " }<b>{ &variants[edited].name }</b>{ ". Settings that the sides share act on both." }</p></div> };
    }
    let side = variants[edited].id;
    let button = |(index, variant): (usize, &Variant)| {
        html! { <button type="button" aria-pressed={(index == edited).to_string()} onclick={send(state, RaceCommand::Edit(variant.id))}>{ swatch(index) }{ &variant.name }</button> }
    };
    html! {
        <div class="side-switch">
            <div class="seg" role="group" aria-label="Side">{ for variants.iter().enumerate().map(button) }</div>
            if state.layout.section() == Some(Section::Settings) {
                <p>{ if state.race.fix_follows_edits() {
                    "Changes here only test the fix. Apply saves the fix alone."
                } else {
                    "Design settings change this side only. Latency, load, faults and the stage's sliders act on both."
                } }</p>
                { own_settings(state, edited) }
                <div class="side-name">
                    <NameField name={variants[edited].name.clone()} {side} dispatch={state.dispatcher()} />
                    if !state.race.is_experiment() { <button type="button" onclick={send(state, RaceCommand::Keep(side))}>{ "Keep only this side" }</button> }
                </div>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct NameFieldProps {
    side: SideId,
    name: String,
    dispatch: Dispatch,
}

/// A component, so that playback does not reset the text that is being typed.
#[component]
fn NameField(props: &NameFieldProps) -> Html {
    let side = props.side;
    let onchange = props
        .dispatch
        .callback(move |event| Action::Race(RaceCommand::Name(side, input_value(&event))));
    html! { <input type="text" aria-label="Name of this side" value={props.name.clone()} maxlength={LONGEST_NAME.to_string()} autocomplete="off" {onchange} /> }
}
