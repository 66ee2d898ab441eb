//! Notices about the run, and the reasons why a scenario is invalid.

use yew::prelude::*;

use crate::store::State;

pub(crate) const STALE: &str = "The current settings are invalid. The results shown are from the last run with valid settings.";

/// Notices that are seen at once.
const NOTICES: usize = 3;

/// Content of the middle before the first picture, or where none will come.
pub(crate) fn before_a_run(state: &State) -> Html {
    if state.issues.0.is_empty() {
        let says = if state.broken {
            "The simulation could not run in this browser."
        } else {
            "Starting the simulation\u{2026}"
        };
        return html! { <p class="nothing" role="status">{ says }</p> };
    }
    refused(state, "This scenario is invalid.")
}

/// Reasons why the present settings cannot be run; nothing if they can.
pub(crate) fn refused(state: &State, what: &str) -> Html {
    if !state.is_stale() {
        return Html::default();
    }
    let said = state.errors().0.iter().map(ToString::to_string);
    html! {
        <div class="refused" role="alert">
            <b>{ what }</b>
            <ul>{ for said.map(|said| html! { <li key={said.clone()}>{ said }</li> }) }</ul>
        </div>
    }
}

/// Says that the run is shortened during a drag.
pub(crate) fn preview_notice(state: &State) -> Html {
    html! {
        if state.is_preview() {
            <p class="caution" role="status">{ "This scenario is too slow to simulate in full while you drag, so the preview uses shorter runs. Release the slider to see the full run." }</p>
        }
    }
}

/// Notices of the run; all but the first stand behind their number.
pub(crate) fn notices(state: &State) -> Html {
    let Some(summary) = &state.summary else {
        return Html::default();
    };
    let said: Vec<_> = summary.truncated.iter().chain(&summary.notices).collect();
    if said.is_empty() {
        return Html::default();
    }
    let (first, more) = said.split_at(said.len().min(NOTICES));
    let list = |said: &[&String]| {
        html! { <ul>{ for said.iter().map(|said| html! { <li key={(*said).clone()}>{ crate::ui::notice(said) }</li> }) }</ul> }
    };
    html! {
        <div class="notices" role="status">
            { list(first) }
            if !more.is_empty() {
                <details><summary>{ format!("Show {} more", more.len()) }</summary>{ list(more) }</details>
            }
        </div>
    }
}
