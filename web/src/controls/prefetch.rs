//! Tells the worker what to prefetch, and stops it while the page is off screen.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use super::hint;
use crate::store::Handle;
use crate::workers::session::SessionClient;

/// Positions that are prefetched while a slider moves. More would take the processor from the drawing.
const POSITIONS_WHILE_DRAGGING: usize = 3;

/// Positions that are prefetched once the slider rests.
const MAX_POSITIONS: usize = 96;

/// Milliseconds without a move after which the other positions are prefetched.
const IDLE_MS: u32 = 200;

/// Sends a hint whenever it may have changed.
#[hook]
pub(crate) fn use_hint(state: &Handle, client: &SessionClient, is_visible: bool) {
    // Cached pictures are for one time and figure. Scrubbing alone starts no prefetching.
    // A move sends one hint, after its result, so the slider's position is no dependency.
    let slider = state
        .sliders
        .active()
        .filter(|_| state.view.is_simple() || !state.playback.is_playing());
    let slider = slider.map(|slider| {
        (
            slider.name.clone(),
            state.playback.result_time(&state.view),
            state.stage().wanted_figure().to_owned(),
            state.playback.clip().focus,
        )
    });
    let curves = state.view.is_simple().then(|| {
        (
            state.view.has_acted(),
            state.settings.position().step,
            state.runs.summary().is_some(),
        )
    });
    use_memo(
        (
            is_visible,
            state.playback.is_playing(),
            state.runs.newest(),
            slider,
            curves,
        ),
        |_| {
            let curves_of = state.view.is_simple().then_some(state.runs.newest());
            let mut hint = hint::hint(state, is_visible, POSITIONS_WHILE_DRAGGING);
            hint.expects_move = !hint.changes.is_empty();
            client.hint(&hint, curves_of);
            let (state, client) = (state.clone(), client.clone());
            let send_all =
                move || client.hint(&hint::hint(&state, is_visible, MAX_POSITIONS), curves_of);
            hint.expects_move.then(|| Timeout::new(IDLE_MS, send_all))
        },
    );
}
