//! Tells the worker what to prefetch, and stops it while the page is off screen.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::browser;
use crate::store::Handle;
use crate::ui::listener::use_listener;
use crate::ui::visibility::use_visibility;
use crate::workers::session::SessionClient;

/// Positions that are prefetched while a slider moves. More would take the processor from the drawing.
const NEAREST: usize = 3;

/// Positions that are prefetched once the slider rests.
const MAX_POSITIONS: usize = 48;

/// Milliseconds without a move after which the other positions are prefetched.
const IDLE_MS: u32 = 200;

/// Sends a hint whenever it may have changed. `node_ref` is the root element, which a parent page may scroll off screen.
#[hook]
pub(crate) fn use_hint(state: &Handle, client: &SessionClient, node_ref: &NodeRef, is_drawn: bool) {
    let is_in_viewport = use_visibility(node_ref);
    let is_hidden = use_state_eq(|| browser::document().hidden());
    let set_hidden = is_hidden.setter();
    use_listener("visibilitychange", move |_: &Event| {
        set_hidden.set(browser::document().hidden());
    });
    let is_visible = is_drawn && is_in_viewport && !*is_hidden;
    // Cached results are for one cursor and figure. Scrubbing alone starts no prefetching.
    // A move sends one hint, after its run request, so the slider's position is no dependency.
    let slider = state.slider.as_ref().filter(|_| !state.playing);
    let slider = slider.map(|slider| {
        let figure = state.wanted_figure().to_owned();
        (slider.name.clone(), state.cursor, figure)
    });
    use_memo((is_visible, state.playing, state.run, slider), |_| {
        let mut hint = state.hint(is_visible, NEAREST);
        hint.expects_move = !hint.changes.is_empty();
        client.hint(&hint);
        let (state, client) = (state.clone(), client.clone());
        let send_all = move || client.hint(&state.hint(is_visible, MAX_POSITIONS));
        hint.expects_move.then(|| Timeout::new(IDLE_MS, send_all))
    });
}
