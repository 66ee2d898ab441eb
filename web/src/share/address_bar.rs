//! Keeps the address bar in step with the state.

use gloo_timers::callback::Timeout;
use netsplit_session::session::Request;
use yew::prelude::*;

use crate::browser::address;
use crate::lesson::loading;
use crate::store::{DEBOUNCE_MS, Handle, HistoryMode};
use crate::ui::listener::use_listener;
use crate::workers::session::SessionClient;

/// Requests the link for the current settings. The request is debounced during a drag.
#[hook]
pub(crate) fn use_link(state: &Handle, client: &SessionClient) {
    let settings = (
        state.runs.newest(),
        state.comparison.reference().cloned(),
        state.settings.is_dragging(),
    );
    use_memo(settings, |(.., is_dragging)| {
        let (state, client) = (state.clone(), client.clone());
        let ask = move || client.request(Request::Read(state.links().request()));
        if *is_dragging {
            return Some(Timeout::new(DEBOUNCE_MS, ask));
        }
        ask();
        None
    });
}

/// Synchronizes the URL with the view, and handles Back and Forward.
#[hook]
pub(crate) fn use_address(state: &Handle) {
    // During the render, so that the entry exists before autosave attaches its version to it.
    use_memo(state.address.visited().cloned(), |visited| {
        if let Some(visited) = visited {
            address::push(visited);
        }
    });
    // An embed has no address bar, and the home page keeps its own until the reader acts.
    let is_home = state.settings.try_index().is_none()
        && state.settings.position().prepared.as_ref() == Some(state.design());
    let follows =
        !state.view.is_embed() && !is_home && state.runs.shown() > 0 && state.links().are_current();
    let entry = use_mut_ref(|| None);
    let step = (state.settings.origin().number, state.settings.try_index());
    if !state.edits.is_busy() && entry.borrow().is_none_or(|(opening, _)| opening != step.0) {
        entry.replace(Some(step));
    }
    // Each step gets an entry in the browser's history. A saved design keeps its entry, which names its version.
    let write = {
        let state = state.clone();
        move || {
            let link = state.links().address_bar();
            if entry.replace(Some(step)) == Some(step) || state.is_user_design() {
                address::replace(&link);
            } else {
                address::push(&link);
            }
        }
    };
    let settings = (
        state.address.clone(),
        state.comparison.names().clone(),
        step,
        follows,
    );
    let write_now = write.clone();
    use_effect_with(settings.clone(), move |_| {
        if follows {
            write_now();
        }
    });
    let view = (
        state
            .links()
            .include_time()
            .then_some(state.playback.seeks()),
        state.playback.is_playing(),
        state.links().view_params(),
    );
    use_effect_with((settings, view), move |_| {
        let later = follows.then(|| Timeout::new(DEBOUNCE_MS, write));
        move || drop(later)
    });
    let dispatch = state.dispatcher();
    use_listener("popstate", move |_: &web_sys::Event| {
        let (query, fragment) = address::parts();
        loading::visit(query, fragment, HistoryMode::Replace, dispatch.clone());
    });
}
