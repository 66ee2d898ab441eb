//! Tells the worker what to prefetch, and stops it while the page is off screen.

use gloo_timers::callback::Timeout;
use netsplit_session::session::message::Message;
use netsplit_session::session::prefetch::Prefetch;
use yew::prelude::*;

use super::hint;
use crate::store::StateHandle;
use crate::workers::session::SessionClient;

/// The number of positions to prefetch while a slider moves. More would compete with rendering for the CPU.
const POSITIONS_WHILE_DRAGGING: usize = 3;

/// The number of positions to prefetch once the slider stops.
const MAX_POSITIONS: usize = 96;

/// Milliseconds without a move after which the other positions are prefetched.
const IDLE_MS: u32 = 200;

/// Sends the worker a new prefetch hint whenever the hint's inputs change.
#[hook]
pub(crate) fn use_hint(state: &StateHandle, client: &SessionClient, is_visible: bool) {
    // The time and figure are dependencies because cached frames are specific to both, but only while a slider is active, so scrubbing alone
    // prefetches nothing. The slider's position is not a dependency: a move sends one hint, when its result arrives.
    let slider = state
        .sliders
        .active()
        .map(|slider| (slider.name.clone(), state.picture_at(state.playback.result_time())));
    let curve_inputs = (
        state.layout.has_acted(),
        state.slider_in_use(),
        state.settings.lesson_position().step,
        state.runs.summary().is_some(),
    );
    use_memo(
        (is_visible, state.playback.is_playing(), state.runs.newest_id(), slider, curve_inputs),
        |_| {
            let hint = hint::prefetch_hint(state, is_visible, POSITIONS_WHILE_DRAGGING);
            let expects_move = !hint.changes.is_empty();
            let points = (!expects_move).then(|| hint::wanted_points(state));
            client.request(Message::Prefetch(Prefetch { expects_move, points, ..hint }));
            let (state, client) = (state.clone(), client.clone());
            let send_all = move || {
                let hint = hint::prefetch_hint(&state, is_visible, MAX_POSITIONS);
                let points = Some(hint::wanted_points(&state));
                client.request(Message::Prefetch(Prefetch { points, ..hint }));
            };
            expects_move.then(|| Timeout::new(IDLE_MS, send_all))
        },
    );
}
