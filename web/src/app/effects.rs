//! Hooks that connect the state to the worker, the keyboard and the root element.

use std::rc::Rc;

use netsplit_formats::run_export::Format;
use netsplit_session::editor::Edit;
use netsplit_session::session::message::{Message, RunQuery};
use web_sys::KeyboardEvent;
use yew::prelude::*;

use super::connection::SharedPlayer;
use super::shortcuts::{Command, KeyPress};
use crate::browser::theme::Theme;
use crate::browser::{self, address};
use crate::controls::field;
use crate::evidence::change::use_explanation;
use crate::evidence::incidents::use_incident_costs;
use crate::evidence::requests::{use_latency_breakdown, use_log, use_state_tables, use_time_range};
use crate::evidence::time_range::zoom_factor;
use crate::lesson::loading::InitialLink;
use crate::playback::requests::{step_to_event, use_figure, use_frames, use_playing};
use crate::share::address_bar::use_link;
use crate::store::race::{RaceCommand, RaceSetup};
use crate::store::{
    Action, Destination, Dialog, Dispatch, EntryContext, Environment, EvidenceAction, Preferences,
    Request, Section, State, StateHandle,
};
use crate::ui::listener::use_listener;
use crate::workers::session::SessionClient;

/// Installs the hooks that ask the simulation worker for the details on screen.
#[hook]
pub(crate) fn use_session(
    state: &StateHandle,
    client: &SessionClient,
    player: &SharedPlayer,
    is_visible: bool,
) {
    let player = Rc::clone(player);
    use_link(state, client);
    use_figure(state, client);
    use_frames(state, client);
    use_log(state, client);
    use_time_range(state, client);
    use_state_tables(state, client);
    use_latency_breakdown(state, client);
    use_explanation(state, client);
    use_incident_costs(state);
    use_playing(state, client, Rc::clone(&player), is_visible);
    let set_rendering = move |is_rendering| {
        if let Some(player) = &*player.borrow() {
            player.set_rendering(is_rendering);
        }
    };
    set_rendering(true);
    use_effect(move || set_rendering(false));
}

/// Requests an export of the displayed run. The file is downloaded when the response arrives.
pub(crate) fn request_export(state: &State, client: &SessionClient, format: Format) {
    client.request(Message::Query(state.runs.shown_id(), RunQuery::Write(format)));
}

/// Installs the keyboard shortcuts.
#[hook]
pub(crate) fn use_keys(dispatch: Dispatch, client: SessionClient) {
    use_listener("keydown", move |event: &KeyboardEvent| {
        let state = dispatch.latest();
        let command = KeyPress::read(event).and_then(|press| press.command());
        if let Some(command) =
            command.filter(|command| !state.view.is_embed || command.works_in_embeds())
        {
            event.prevent_default();
            execute_shortcut(command, &state, &client);
        }
    });
}

fn execute_shortcut(command: Command, state: &StateHandle, client: &SessionClient) {
    let action = match command {
        Command::Event { forward } => {
            match state.playback.adjacent_beat(&state.screen.beats, forward) {
                Some(index) => Action::GoTo(Destination::Beat(index)),
                None => return step_to_event(state, client, forward),
            }
        }
        Command::Control(number) => return field::focus_control(number),
        Command::Play => Action::Play(!state.playback.is_playing()),
        Command::Cue { forward } => {
            Action::Seek(state.playback.next_mark(forward, state.outline(), &state.runs))
        }
        Command::Start => Action::Seek(0.0),
        Command::End => Action::Seek(state.settings.duration()),
        Command::Compare => Action::Race(RaceCommand::Toggle),
        Command::Share => Action::ShowDialog(Some(Dialog::Share)),
        Command::Labs => Action::ShowDialog(Some(Dialog::Labs)),
        Command::Help => Action::ShowDialog(Some(Dialog::Help)),
        Command::Deselect => Action::Deselect,
        Command::Remove => match state.inspector.selection() {
            Some(selection) if state.is_editing() => {
                Action::Edit(Edit::Remove(selection.node_or_call().to_owned()))
            }
            _ => return,
        },
        Command::Zoom { zoom_in } => {
            Action::Evidence(EvidenceAction::Zoom(zoom_factor(zoom_in), None))
        }
        Command::Pan { forward } => {
            Action::Evidence(EvidenceAction::Pan(if forward { 0.25 } else { -0.25 }))
        }
        Command::Whole => Action::Evidence(EvidenceAction::FullRun),
        Command::Undo => Action::Undo,
        Command::Redo => Action::Redo,
    };
    state.dispatch(action);
}

/// Exposes the page's status to style sheets and tests as attributes of the root element.
#[hook]
pub(crate) fn use_root(state: &StateHandle, is_drawn: bool, has_long_run: bool) {
    let status = if state.runs.is_broken() || state.is_stale() {
        "error"
    } else if has_long_run {
        // This also uncovers the page during its first run, which shows the progress.
        "running"
    } else if state.stage().drawn_run() == 0
        || !is_drawn
        || state.race.is_starting() && !state.settings.can_undo()
    {
        "loading"
    } else if state.stage().drawn_run() == state.runs.newest_id() && !state.is_pending() {
        "ready"
    } else {
        "running"
    };
    use_effect_with((status, state.stage().drawn_run()), |(status, run)| {
        let root = browser::root();
        // Cannot fail: the attribute name is valid.
        let _ = root.set_attribute("data-state", status);
        let _ = root.set_attribute("data-run", &run.to_string());
        if *status != "loading" {
            browser::remove_shell();
        }
    });
    use_effect_with(state.stage().pictured_run(), |run| {
        let _ = browser::root().set_attribute("data-picture", &run.to_string());
    });
    use_effect_with(state.layout.theme(), |theme| theme.show());
    use_effect_with(state.heading(), |title| {
        browser::document().set_title(&format!("{title} - Netsplit"));
    });
}

/// Builds the initial state from a link and the reader's preferences.
pub(crate) fn initial_state(opening: InitialLink) -> (State, Vec<Request>) {
    let entry = EntryContext {
        is_home: address::is_home(),
        steps: crate::embed::wanted_steps(),
        step_replaces_settings: crate::embed::step_replaces_settings(),
    };
    let environment = Environment {
        preferences: Preferences {
            theme: Theme::stored(),
            section: crate::explore::was_left_open().then_some(Section::Settings),
            is_narrow: crate::ui::is_narrow(),
            prefers_reduced_motion: browser::matches_media("(prefers-reduced-motion: reduce)"),
        },
        entry,
        race: RaceSetup::for_block(&browser::host::string_property("designs").unwrap_or_default()),
        missing: opening.missing,
    };
    State::start(&opening.link, environment)
}
