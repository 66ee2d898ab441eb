//! Keeps the address bar in step with the state.

use gloo_timers::callback::Timeout;
use netsplit_session::session::Request;
use yew::prelude::*;

use crate::browser::address;
use crate::embed::options::Embed;
use crate::lesson::loading;
use crate::store::{DEBOUNCE_MS, Handle, HistoryMode, State};
use crate::ui::listener::use_listener;
use crate::workers::session::SessionClient;

/// Requests the link for the current settings. The request is debounced during a drag.
#[hook]
pub(crate) fn use_link(state: &Handle, client: &SessionClient) {
    let settings = (state.run, state.baseline.clone(), state.is_dragging());
    use_memo(settings, |(.., is_dragging)| {
        let (state, client) = (state.clone(), client.clone());
        let ask = move || client.request(Request::Read(state.wanted_link()));
        if *is_dragging {
            return Some(Timeout::new(DEBOUNCE_MS, ask));
        }
        ask();
        None
    });
}

/// Synchronizes the URL with the view, and handles Back and Forward.
#[hook]
pub(crate) fn use_address(state: &Handle, embed: &Embed) {
    // During the render, so that the entry exists before autosave attaches its version to it.
    use_memo(state.visited.clone(), |visited| {
        if let Some(visited) = visited {
            address::push(visited);
        }
    });
    // An embed has no address bar.
    let follows = !embed.on && state.shown > 0 && state.stem.0 == state.run && !state.is_changing();
    {
        let state = state.clone();
        let link = (state.stem.1.clone(), state.names.clone(), follows);
        use_effect_with(link, move |_| {
            if follows {
                follow(&state);
            }
        });
    }
    {
        let state = state.clone();
        let moving = (
            state.stem.1.clone(),
            state.names.clone(),
            state.moves,
            state.try_index(),
            state.playing,
            state.view_params(),
            follows,
        );
        use_effect_with(moving, move |_| {
            let later = (follows && !state.playing)
                .then(|| Timeout::new(DEBOUNCE_MS, move || follow(&state)));
            move || drop(later)
        });
    }
    let dispatch = state.dispatcher();
    use_listener("popstate", move |_: &web_sys::Event| {
        let (query, fragment) = address::parts();
        loading::visit(query, fragment, HistoryMode::Replace, dispatch.clone());
    });
}

/// Writes the current view to the URL.
fn follow(state: &State) {
    let mut view = state.view_params();
    view.extend(state.step_param());
    address::replace(&state.address(state.moves > 0, view));
}
