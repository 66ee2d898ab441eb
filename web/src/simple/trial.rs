//! The way out of a trial that neither a race nor a story ends.

use yew::prelude::*;

use crate::store::mode::Activity;
use crate::store::{Action, StateHandle};

pub(super) fn draw(state: &StateHandle) -> Html {
    let [discard, keep] = match state.settings.mode().activity() {
        Some(Activity::WatchingCell(_)) => ["Back to the map", "Keep this incident"],
        Some(Activity::PreviewingSettings) => ["Discard", "Apply"],
        _ => return Html::default(),
    };
    let dispatch = state.dispatcher();
    let on_discard = dispatch.callback(|_| Action::DiscardTrial);
    html! {
            <p class="c-trial" role="status">
                <span>{ "Only a test: your design is unchanged." }</span>
                <button type="button" class="quiet" onclick={on_discard}>{ discard }</button>
                <button type="button" onclick={dispatch.callback(|_| Action::KeepTrial)}>{ keep }</button>
            </p>
    }
}
