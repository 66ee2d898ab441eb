//! The way out of a trial that neither a race nor a story ends.

use yew::prelude::*;

use crate::store::{Action, StateHandle};

pub(super) fn draw(state: &StateHandle) -> Html {
    let is_in_story = state.settings.step_index().or(state.settings.page_index()).is_some();
    let [discard, keep] = if state.is_watching_cell() {
        ["Back to the map", "Keep this incident"]
    } else {
        ["Discard", "Apply"]
    };
    let dispatch = state.dispatcher();
    let on_discard = dispatch.callback(|_| Action::DiscardTrial);
    html! {
        if state.settings.designs().is_trying() && !state.race.is_active() && !is_in_story {
            <p class="c-trial" role="status">
                <span>{ "Only a test: your design is unchanged." }</span>
                <button type="button" class="quiet" onclick={on_discard}>{ discard }</button>
                <button type="button" onclick={dispatch.callback(|_| Action::KeepTrial)}>{ keep }</button>
            </p>
        }
    }
}
