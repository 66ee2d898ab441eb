//! Requests the frames and the figure at the cursor.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_scenario::scenario::{DIAGRAM, Tab};
use netsplit_session::session::message::{Message, RunQuery};
use yew::prelude::*;

use super::player::{PlaybackParams, Player};
use crate::store::{Action, Section, State, StateHandle};
use crate::workers::session::SessionClient;

/// Requests the frame at the cursor after a seek.
#[hook]
pub(crate) fn use_frames(state: &StateHandle, client: &SessionClient) {
    let state = state.clone();
    let client = client.clone();
    use_effect_with((state.playback.seek_count(), state.runs.shown_id()), move |_| {
        let has_frame = state
            .runs
            .frame()
            .is_some_and(|frame| (frame.at - state.playback.cursor()).abs() < 1e-9);
        if state.runs.shown_id() > 0 && !state.playback.is_playing() && !has_frame {
            client.request(Message::Query(
                state.runs.shown_id(),
                RunQuery::Frames(vec![state.playback.cursor()]),
            ));
        }
    });
}

/// Requests the figure whenever the cursor moves. The request is sent before the page renders, so that the worker and the page work in parallel.
#[hook]
pub(crate) fn use_figure(state: &StateHandle, client: &SessionClient) {
    let run = state.runs.shown_id();
    let id = state.stage().wanted_figure();
    // The architecture diagram needs only the list of figures, which can wait for the end of a drag.
    let at = (id != DIAGRAM).then_some(state.playback.cursor());
    let is_needed = run > 0 && (at.is_some() || !state.settings.is_dragging());
    let last_request = use_mut_ref(|| None);
    let id = state.figure_query(id);
    // Request the figure again when the run's finding arrives, because only then can the figure name a cause.
    let request_key = Some((run, at, id.clone(), state.findings.has_finding_for(run)));
    if is_needed && *last_request.borrow() != request_key {
        let is_new_run = last_request
            .replace(request_key)
            .is_some_and(|(previous_run, _, query, _)| previous_run != run && query == id);
        // Skip the request only if a new run already came with this figure. Otherwise an older response that is still in flight could replace the
        // current figure.
        if !(is_new_run && state.stage().has_figure_at(state.playback.cursor())) {
            let view = state.picture_at(state.playback.cursor());
            client.request(Message::Query(run, RunQuery::Figure(view)));
        }
    }
}

/// Keeps a player during playback, and replaces it after a new run, a speed change or a seek. Playback pauses while the view is off screen. It
/// also pauses while a result or its explanation is pending, so that the worker is free to compute it.
#[hook]
pub(crate) fn use_playing(
    state: &StateHandle,
    client: &SessionClient,
    player: Rc<RefCell<Option<Player>>>,
    is_visible: bool,
) {
    let state = state.clone();
    let client = client.clone();
    // After a fault is injected, wait until its slow-motion range is known. At the default speed, the fault's effect could be over before then.
    let awaits_slow_motion =
        state.playback.awaits_fault_loop(&state.view) && !state.runs.is_heavy();
    // The finding of a change replaces the loop, so frames before it would only delay it.
    let awaits_finding = state.is_awaited();
    // A loop in slow motion has the times of the run before the drag, so the figure rests on its outcome.
    let is_bending = state.settings.is_dragging()
        && state.gesture().count > 0
        && state.playback.clip().has_slow_motion();
    let should_wait = awaits_slow_motion
        || is_bending
        || awaits_finding
        || state.edits.is_busy()
        || !state.runs.is_current()
        || state.race.is_pending(&state.settings)
        || state.shows_weak_points()
        || state.layout.dialog().is_some();
    let dependencies = (
        state.playback.is_playing() && is_visible && !should_wait && state.runs.shown_id() > 0,
        state.playback.speed(state.design()),
        state.runs.shown_id(),
        state.playback.seek_count(),
        state.playback.clip().clone(),
    );
    use_effect_with(dependencies, move |(playing, speed, run, seeks, clip)| {
        let playback = PlaybackParams {
            run: *run,
            from: state.playback.cursor(),
            duration: state.settings.duration(),
            speed: *speed,
            speed_profile: clip.speed(state.outline()),
            rests: state.playback.next_rests(),
        };
        let new_player =
            playing.then(|| Player::start(playback, *seeks, client, state.dispatcher()));
        // Dropping the previous player stops it.
        let _ = player.replace(new_player);
    });
}

/// True if a step goes to a message of the figure. Beside the views of events, and in the diagram, it goes to any event.
pub(crate) fn steps_by_message(state: &State) -> bool {
    state.stage().drawn_figure().is_some()
        && state.panel.tab() == Tab::Charts
        && state.layout.section() != Some(Section::Events)
}

/// Steps to the next or previous message or event.
pub(crate) fn step_to_event(state: &StateHandle, client: &SessionClient, forward: bool) {
    if steps_by_message(state) {
        state.dispatch(Action::StepMessage(forward));
    } else if state.runs.shown_id() > 0 {
        client.request(Message::Query(
            state.runs.shown_id(),
            RunQuery::Step { at: state.playback.cursor(), forward },
        ));
    }
}
