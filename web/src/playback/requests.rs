//! Requests the frames and the figure at the cursor.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_model::figures::DIAGRAM;
use netsplit_session::session::Request;
use yew::prelude::*;

use super::player::{Playback, Player};
use crate::store::{Action, Handle};
use crate::workers::session::SessionClient;

/// Requests the frame at the cursor after a seek.
#[hook]
pub(crate) fn use_frames(state: &Handle, client: &SessionClient) {
    let (state, client) = (state.clone(), client.clone());
    use_effect_with((state.playback.seeks(), state.runs.shown()), move |_| {
        let has_frame = state
            .runs
            .frame()
            .is_some_and(|frame| (frame.at - state.playback.cursor()).abs() < 1e-9);
        if state.runs.shown() > 0 && !state.playback.is_playing() && !has_frame {
            client.request(Request::Frames {
                run: state.runs.shown(),
                at: vec![state.playback.cursor()],
            });
        }
    });
}

/// The figure follows the cursor. The request is sent before the page renders, so that the worker and the page work in parallel.
#[hook]
pub(crate) fn use_figure(state: &Handle, client: &SessionClient) {
    let (run, id) = (state.runs.shown(), state.stage().wanted_figure());
    // The architecture diagram needs only the list of figures, which can wait for the end of a drag.
    let at = (id != DIAGRAM).then_some(state.playback.cursor());
    let is_due = run > 0 && (at.is_some() || !state.settings.is_dragging());
    let sent = use_mut_ref(|| None);
    let id = state.playback.query(id, &state.view);
    // A figure can name a cause only once the worker has measured it for the finding.
    let wanted = Some((run, at, id.clone(), state.findings.covers(run)));
    if is_due && *sent.borrow() != wanted {
        let is_new_run = sent
            .replace(wanted)
            .is_some_and(|(before, _, query, _)| before != run && query == id);
        // A figure that is still in flight would replace the current one, so only a new run may skip the request.
        if !(is_new_run && state.stage().has_figure_at(state.playback.cursor())) {
            let at = state.playback.cursor();
            client.request(Request::Figure { run, at, id });
        }
    }
}

/// Keeps a player during playback, and replaces it after a new run, a speed change or a seek. Playback waits while it is out of
/// sight. In the simple view it also waits for a result, which then gets the whole worker.
#[hook]
pub(crate) fn use_playing(
    state: &Handle,
    client: &SessionClient,
    player: Rc<RefCell<Option<Player>>>,
    is_in_sight: bool,
) {
    let (state, client) = (state.clone(), client.clone());
    // At the default speed, the consequence of a fault could be over before its slow motion is known.
    let awaits_loop = state.playback.awaits_consequence() && !state.runs.is_heavy();
    let waits = state.view.is_simple()
        && (awaits_loop
            || state.edits.is_busy()
            || !state.runs.is_current()
            || state.view.dialog().is_some());
    let what = (
        state.playback.is_playing() && is_in_sight && !waits && state.runs.shown() > 0,
        state.playback.speed(state.design()),
        state.runs.shown(),
        state.playback.seeks(),
        state.playback.clip().clone(),
    );
    use_effect_with(what, move |(playing, speed, run, _, clip)| {
        let playback = Playback {
            run: *run,
            from: state.playback.cursor(),
            duration: state.settings.duration(),
            speed: *speed,
            profile: clip.speed(state.outline()),
        };
        let next = playing.then(|| Player::start(playback, client, state.dispatcher()));
        // Dropping the previous player stops it.
        let _ = player.replace(next);
    });
}

/// Steps to the next or previous event, or to such a message in a figure of the simple view.
pub(crate) fn step(state: &Handle, client: &SessionClient, forward: bool) {
    if state.view.is_simple() && state.stage().drawn_figure().is_some() {
        state.dispatch(Action::StepMessage(forward));
    } else if state.runs.shown() > 0 {
        client.request(Request::Step {
            run: state.runs.shown(),
            at: state.playback.cursor(),
            forward,
        });
    }
}
