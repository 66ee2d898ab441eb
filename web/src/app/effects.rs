//! Hooks that tie the state to the world: the worker, the address, the keys, the root element.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_core::editor::Edit;
use netsplit_core::run_export::Format;
use netsplit_core::session::{Request, Response};
use web_sys::KeyboardEvent;
use yew::prelude::*;

use super::shortcuts::{Command, Press};
use crate::browser;
use crate::browser::theme::Theme;
use crate::controls::field;
use crate::embed::options::Embed;
use crate::evidence::requests::{use_inside, use_log, use_stretch, use_why};
use crate::evidence::time_range::zoom_factor;
use crate::lesson::loading::Opening;
use crate::playback::player::Player;
use crate::playback::requests::{step, use_figure, use_frames, use_playing};
use crate::share::address_bar::use_link;
use crate::share::files;
use crate::store::{Action, Dialog, Dispatch, Handle, Looking, State};
use crate::ui::listener::use_listener;
use crate::workers::session::{Engine, Report};

/// The worker, and playing on top of it.
#[hook]
pub(crate) fn use_engine(state: &Handle, engine: &Engine) {
    let player = use_mut_ref(|| None::<Player>);
    use_memo((), |()| {
        let (player, dispatch) = (Rc::clone(&player), state.dispatcher());
        engine.report_to(Callback::from(move |report| {
            tell(report, &player, &dispatch);
        }));
    });
    use_link(state, engine);
    use_runs(state, engine);
    use_frames(state, engine);
    use_log(state, engine);
    use_stretch(state, engine);
    use_inside(state, engine);
    use_figure(state, engine);
    use_why(state, engine);
    use_playing(state, engine, player);
}

/// Passes on what the worker says: frames to the player while it plays, all else to the state.
fn tell(report: Report, player: &RefCell<Option<Player>>, dispatch: &Dispatch) {
    match report {
        Report::Broke(why) => dispatch.dispatch(Action::Broke(why)),
        Report::Response(answer) => match (*answer, &*player.borrow()) {
            (Response::Frames { run, frames }, Some(player)) => player.load(run, frames),
            (Response::Written { format, text, .. }, _) => files::written(format, text, dispatch),
            (answer, _) => dispatch.dispatch(Action::Answered(Box::new(answer))),
        },
    }
}

/// Every change of the settings is run at once. The worker is asked before the page draws the change rather than after it, so that
/// both work at the same time.
#[hook]
fn use_runs(state: &Handle, engine: &Engine) {
    let asked = use_mut_ref(|| 0);
    if asked.replace(state.run) != state.run {
        engine.ask(Request::Run {
            run: state.run,
            scenario: state.scenario_to_run(),
            seed: state.seed(),
            at: state.cursor,
        });
    }
    let intended = use_mut_ref(|| 0);
    if intended.replace(state.asked) != state.asked
        && let Some(question) = state.question()
    {
        engine.ask(Request::Read(question));
    }
}

/// Asks for the run that is shown in a format that other tools read; it is saved when it comes.
pub(crate) fn write(state: &State, engine: &Engine, format: Format) {
    engine.ask(Request::Write {
        run: state.shown,
        format,
    });
}

/// Keys, from the one list of them.
#[hook]
pub(crate) fn use_keys(state: &Handle, engine: &Engine) {
    let latest = use_mut_ref(|| state.clone());
    latest.replace(state.clone());
    let engine = engine.clone();
    use_listener("keydown", move |event: &KeyboardEvent| {
        let command = Press::read(event).and_then(|press| press.command());
        if let Some(command) = command {
            event.prevent_default();
            obey(command, &latest.borrow(), &engine);
        }
    });
}

fn obey(command: Command, state: &Handle, engine: &Engine) {
    let action = match command {
        Command::Event { forward } => return step(state, engine, forward),
        Command::Control(number) => return field::focus(number),
        Command::Play => Action::Play(!state.playing),
        Command::Cue { forward } => Action::Seek(state.next_mark(forward)),
        Command::Start => Action::Seek(0.0),
        Command::End => Action::Seek(state.duration()),
        Command::Pin if state.baseline.is_some() => Action::Unpin,
        Command::Pin => Action::Pin,
        Command::Share => Action::Show(Some(Dialog::Share)),
        Command::Labs => Action::Show(Some(Dialog::Labs)),
        Command::Help => Action::Show(Some(Dialog::Help)),
        Command::Deselect => Action::Deselect,
        Command::Remove => match &state.selection {
            Some(selection) if state.editing.is_some() => {
                Action::Edit(Edit::Remove(selection.node_or_call().to_owned()))
            }
            _ => return,
        },
        Command::Zoom { closer } => Action::Look(Looking::Zoom(zoom_factor(closer), None)),
        Command::Pan { forward } => Action::Look(Looking::Pan(if forward { 0.25 } else { -0.25 })),
        Command::Whole => Action::Look(Looking::Whole),
        Command::Undo => Action::Undo,
        Command::Redo => Action::Redo,
    };
    state.dispatch(action);
}

/// The root element tells the state of the page to style sheets and tests.
#[hook]
pub(crate) fn use_root(state: &Handle, drawn: bool) {
    let says = if state.broken || state.is_stale() {
        "error"
    } else if state.drawn_run() == 0 || !drawn {
        "loading"
    } else if state.drawn_run() == state.run && !state.is_pending() {
        "ready"
    } else {
        "running"
    };
    use_effect_with((says, state.drawn_run()), |(says, run)| {
        let root = browser::root();
        // An attribute with a plain name can always be set.
        let _ = root.set_attribute("data-state", says);
        let _ = root.set_attribute("data-run", &run.to_string());
        if *says != "loading" {
            browser::uncover();
        }
    });
    use_effect_with(state.pictured_run(), |run| {
        let _ = browser::root().set_attribute("data-picture", &run.to_string());
    });
    use_effect_with(state.theme, |theme| theme.show());
    use_effect_with(state.outline.clone(), |outline| {
        browser::document().set_title(&format!("{} - Netsplit", outline.title));
    });
}

/// A link as the page opens it first.
pub(crate) fn opened(opening: Opening, embed: &Embed) -> State {
    let mut state = State::open(&opening.link);
    state.missing = opening.missing;
    state.theme = embed.theme.unwrap_or_else(Theme::remembered);
    if let Some(range) = embed.window {
        state.range = range;
        state.cursor = state
            .cursor
            .clamp(range.0, range.1.max(range.0))
            .min(state.duration());
    }
    match embed.tried {
        Some(index) => (*Rc::new(state).reduce(Action::Try(index))).clone(),
        None => state,
    }
}
