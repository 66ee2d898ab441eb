//! The menu of a lab's name: its learning path, its steps and its notes.

use netsplit_session::session::{LabStep, Outline};
use yew::prelude::*;

use super::glossary::{self, Explained, Term};
use super::{path, progress};
use crate::store::{Action, Dispatch, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::popup::Popup;
use crate::ui::shared::Shared;
use netsplit_session::screen::lesson::Step;

/// Makes `heading` open the menu, unless the scenario has no story.
pub(crate) fn menu(state: &StateHandle, glossary: &Shared<Vec<Term>>, heading: Html) -> Html {
    let story = state.outline();
    let has_lists = story.tries.len() + story.rows.len() + story.not_modelled.len() > 0;
    if !has_lists && about_length(story) == 0 {
        return heading;
    }
    let dispatch = state.dispatcher();
    html! {
        <Popup class="menu story" is_open=false>
            <summary>{ heading }{ Icon::Down.draw() }</summary>
            <div>
                <Kicker lab={state.settings.lab().map(str::to_owned)} family={story.family.clone()} is_complete={state.settings.lab().is_some_and(progress::is_complete)} dispatch={dispatch.clone()} />
                <Notes outline={story.clone()} glossary={glossary.clone()} current={state.settings.step_index()} done={state.settings.lab().map_or_default(|lab| progress::done_steps(lab, story.tries.len()))} {dispatch} />
            </div>
        </Popup>
    }
}

fn about_length(story: &Outline) -> usize {
    [&story.claim, &story.watch, &story.source].map(String::len).iter().sum()
}

#[derive(Properties, PartialEq)]
struct KickerProps {
    lab: Option<String>,
    family: String,
    /// Renders the menu again when the lab is completed.
    is_complete: bool,
    dispatch: Dispatch,
}

/// The first line of the menu: the learning path or the lab's family.
#[component]
fn Kicker(props: &KickerProps) -> Html {
    let lab = props.lab.as_deref();
    lab.and_then(|lab| path::navigation(lab, &props.dispatch))
        .unwrap_or_else(|| html! { <p class="kicker">{ &props.family }{ lab.map_or_default(progress::completion_mark) }</p> })
}

#[derive(Properties, PartialEq)]
struct NotesProps {
    outline: Shared<Outline>,
    glossary: Shared<Vec<Term>>,
    /// The index of the current lesson step.
    current: Option<u32>,
    /// The indices of the steps that are done.
    done: Vec<u32>,
    dispatch: Dispatch,
}

/// The steps, and the rest of the story collapsed.
#[component]
fn Notes(props: &NotesProps) -> Html {
    let story = &props.outline;
    let paragraph = |text: &String, place: &'static str| html! { <p><Explained text={text.clone()} {place} glossary={props.glossary.clone()} /></p> };
    let about = html! {
        <>
            { paragraph(&story.claim, "whole") }
            { paragraph(&story.watch, "watch") }
            if !story.source.is_empty() { <p class="source">{ "Source: " }{ &story.source }</p> }
        </>
    };
    let limitations = story.not_modelled.iter().map(|limitation| html! { <li>{ limitation }</li> });
    html! {
        <div class="notes">
            { all_steps(props) }
            { collapsed_section("About this lab", about_length(story), about) }
            { collapsed_section("Published and simulated results", story.rows.len(), comparison_table(story)) }
            { collapsed_section("Not modelled", story.not_modelled.len(), html! { <ul class="limits">{ for limitations }</ul> }) }
        </div>
    }
}

/// Renders a collapsed section, or nothing if `length` is zero.
fn collapsed_section(title: &'static str, length: usize, content: Html) -> Html {
    html! { if length > 0 { <details><summary>{ title }</summary>{ content }</details> } }
}

fn all_steps(props: &NotesProps) -> Html {
    let item = |(index, step): (u32, &LabStep)| {
        let onclick = props.dispatch.callback(move |_| Action::Step(Step::Try(index)));
        let aria_current = (props.current == Some(index)).then_some("step");
        html! { <li><button type="button" data-try={index.to_string()} aria-current={aria_current} {onclick}>{ &step.says }if props.done.contains(&index) { <i class="completed" role="img" aria-label="done" /> }</button></li> }
    };
    html! { <ol aria-label="All steps">{ for (0..).zip(&props.outline.tries).map(item) }</ol> }
}

/// The table that compares published and simulated results.
fn comparison_table(table: &Outline) -> Html {
    let cell = |(published, simulated): &(String, String)| {
        html! { <td>{ published }<b>{ simulated }</b></td> }
    };
    let row = |(name, cells): &(String, Vec<(String, String)>)| {
        let cells = cells.iter().map(cell);
        html! { <tr><th scope="row">{ name }</th>{ for cells }</tr> }
    };
    html! {
        <table class="compared">
            <tr><td></td>{ for table.columns.iter().map(|title| html! { <th scope="col">{ title }</th> }) }</tr>
            { for table.rows.iter().map(row) }
        </table>
    }
}

/// Fetches the glossary after the first paint.
#[hook]
pub(crate) fn use_glossary(is_drawn: bool) -> Shared<Vec<Term>> {
    let glossary = use_state(Shared::<Vec<Term>>::default);
    let setter = glossary.setter();
    use_effect_with(is_drawn, move |is_drawn| {
        if *is_drawn {
            glossary::fetch(move |glossary| setter.set(Shared::new(glossary)));
        }
    });
    (*glossary).clone()
}
