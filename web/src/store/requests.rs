//! What an action asks of the workers.

use netsplit_session::race::lineup::LineupRequest;
use netsplit_session::race::split::SplitRequest;
use netsplit_session::screen::lesson::Step;
use netsplit_session::session::EditCommand;
use netsplit_session::session::message::{Message, Reading, RunRequest};
use netsplit_session::session::moves::Move;

use super::State;
use super::change::PendingChange;
use super::message::RaceMessage;
use super::race::LineupKey;

pub(crate) enum Request {
    /// Simulates the current settings, or the run to compare with.
    Run(RunRequest),
    /// The same, once the drag rests. A later run cancels it.
    RunAtRest(RunRequest),
    /// Applies a change, and may run its result.
    Edit(Message),
    /// Builds the designs with which a race opens.
    Split(SplitRequest),
    /// Derives the sides of a race from the current settings.
    Lineup(LineupKey, LineupRequest),
}

/// The requests that `state` has beyond those of the state `before` it.
pub(super) fn take(before: Option<&State>, state: &mut State) -> Vec<Request> {
    let mut requests = Vec::from_iter(lineup(state));
    if wanted_run(state) != before.and_then(wanted_run) {
        requests.extend(run(state));
    }
    if state.edits.in_flight() != before.and_then(|before| before.edits.in_flight()) {
        requests.extend(change(state));
    }
    requests
}

/// The first run waits for the link's lesson step, which may change the settings and the playback time.
fn is_opening(state: &State) -> bool {
    state.runs.summary().is_none() && state.edits.is_busy() && !state.edits.awaits_lineup()
}

fn wanted_run(state: &State) -> Option<(u32, bool)> {
    (!is_opening(state)).then(|| (state.runs.newest_id(), state.defers_run()))
}

fn run(state: &State) -> Option<Request> {
    let (run, is_deferred) = wanted_run(state)?;
    let reference = state.comparison.pending_reference();
    let (design, seed) =
        reference.map_or((state.design(), state.seed()), |it| (&it.design, it.seed));
    let view = state.picture_at(state.playback.cursor());
    let request = RunRequest { run, scenario: design.scenario(), seed, view };
    Some(if is_deferred { Request::RunAtRest(request) } else { Request::Run(request) })
}

/// At most one lineup is in flight.
fn lineup(state: &mut State) -> Option<Request> {
    let is_free = state.race.requested_lineup().is_none() && !is_opening(state);
    let key = state.race.wanted_lineup(&state.settings).filter(|_| is_free)?;
    state.deliver_with_effects(RaceMessage::Requested(key.clone()).into());
    Some(Request::Lineup(key, state.race.lineup_request(&state.settings)))
}

fn change(state: &State) -> Option<Request> {
    let change = &**state.edits.in_flight()?;
    if let PendingChange::Split(opening) = change {
        return Some(Request::Split(opening.request.clone()));
    }
    let edit = state.edits.next_request(&state.settings)?;
    Some(Request::Edit(match time_after(change, state) {
        Some(at) => Message::Move(Move {
            edit,
            current: state.design().scenario(),
            run: state.runs.newest_id() + 1,
            view: state.picture_at(at),
        }),
        None => Message::Read(Reading::Edit(edit)),
    }))
}

/// The time that the run after a change shows; `None` if the change should not start a run itself.
fn time_after(change: &PendingChange, state: &State) -> Option<f64> {
    let playback = &state.playback;
    let start_of =
        |step| playback.step_start_time(step, state.design(), &state.view, &state.layout);
    Some(match change {
        // The sides of a race need the edited design before its run.
        _ if state.race.is_active() => return None,
        PendingChange::Approach(_)
        | PendingChange::Resume(_)
        | PendingChange::CompareWith(_)
        | PendingChange::Amend(EditCommand::Open(_), ..) => return None,
        PendingChange::Prepare(step, ..) => start_of(*step),
        PendingChange::Amend(EditCommand::Try(index), ..)
            if !(state.lesson.has_linked_step() && state.view.at.is_some()) =>
        {
            start_of(Step::Try(*index))
        }
        PendingChange::Amend(EditCommand::Set(..), ..) => playback.result_time(),
        _ => playback.cursor(),
    })
}
