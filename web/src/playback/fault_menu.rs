//! Opens the dock of the process, connection or message that the user has clicked in a figure.

use netsplit_base::frame::Frame;
use netsplit_base::status::Status;
use netsplit_base::summary::Summary;
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::message::Message;
use netsplit_session::session::Design;
use web_sys::Element;
use yew::prelude::*;

use super::dock::PartDock;
use crate::store::{Action, Dispatch, FieldInput, StateHandle};
use crate::ui::layer::use_layer;
use crate::ui::pointer::closest_element;
use crate::ui::popover;
use crate::ui::shared::Shared;

/// The part of a figure that the user chose.
#[derive(Clone, PartialEq)]
pub(crate) struct MenuTarget {
    /// The name of a node or process, or of a connection as `from->to`. Empty for a message.
    pub part: String,
    pub message: Option<Message>,
    pub label: String,
    /// The button in the figure.
    pub source: Element,
}

impl MenuTarget {
    /// The target of a pressed button.
    pub(crate) fn new(part: String, source: Element) -> Self {
        Self { part, message: None, label: source.text_content().unwrap_or_default(), source }
    }
}

/// The displayed run and its state at the playback cursor.
#[derive(Clone, PartialEq)]
pub(crate) struct DisplayedRun {
    pub design: Shared<Design>,
    pub summary: Shared<Summary>,
    pub frame: Shared<Frame>,
    pub figure: Option<Shared<Figure>>,
    pub cursor: f64,
    pub entries: Shared<Vec<FieldInput>>,
    pub is_embed: bool,
    is_playing: bool,
    pub dispatch: Dispatch,
}

/// Returns a callback that opens the dock. Playback pauses until it closes or its slider moves, so a fault starts at the
/// instant that the user saw.
#[hook]
pub(crate) fn use_fault_menu(run: Option<DisplayedRun>) -> Callback<MenuTarget> {
    let open_target = use_state(|| None::<MenuTarget>);
    let has_paused = use_mut_ref(|| false);
    let setter = open_target.setter();
    let pause = has_paused.clone();
    let player = run.as_ref().map(|run| (run.is_playing, run.dispatch.clone()));
    let on_pick = use_callback(player, move |target, player| {
        if let Some((is_playing, dispatch)) = player {
            *pause.borrow_mut() |= *is_playing;
            dispatch.dispatch(Action::Play(false));
            // The inspector would show a second set of sliders and faults.
            dispatch.dispatch(Action::Select(None));
            setter.set(Some(target));
        }
    });
    let dock = (*open_target).clone().zip(run).map(|(target, run)| {
        let dispatch = run.dispatch.clone();
        let on_resume = move |resumes: bool| {
            if has_paused.take() && resumes {
                dispatch.dispatch(Action::Play(true));
            }
        };
        let key = target.label.clone();
        html! { <FaultMenu {key} {target} {run} {on_resume} on_close={move |()| open_target.set(None)} /> }
    });
    use_layer(dock);
    on_pick
}

#[derive(Properties, PartialEq)]
struct FaultMenuProps {
    target: MenuTarget,
    run: DisplayedRun,
    /// Ends the pause that the dock has caused: with true by playing, and with false by leaving playback to the user.
    on_resume: Callback<bool>,
    on_close: Callback<()>,
}

/// Shows the dock until one of its buttons is pressed.
#[component]
fn FaultMenu(props: &FaultMenuProps) -> Html {
    let FaultMenuProps { target, run, .. } = props;
    let node_ref = use_node_ref();
    let (dialog, dispatch) = (node_ref.clone(), run.dispatch.clone());
    let on_resume = props.on_resume.clone();
    let close = props.on_close.reform(move |(action, resumes): (Option<Action>, bool)| {
        popover::close(&dialog);
        if let Some(action) = action {
            dispatch.dispatch(action);
        }
        on_resume.emit(resumes);
    });
    let clicked_design = use_memo((), |()| run.design.clone());
    let on_resume = props.on_resume.clone();
    use_effect_with(*clicked_design != run.design, move |is_changed| {
        if *is_changed {
            on_resume.emit(true);
        }
    });
    let ends = target.message.as_ref().map(|message| message.ends.map(|end| run.process_name(end)));
    let part = ends.map_or_else(|| target.part.clone(), |ends| ends.join("->"));
    let message = target.message.clone().map(|message| (message, target.label.clone()));
    // A press on Play must not find the run playing already.
    let on_dismiss = close.reform(|event| (None, closest_element(&event, ".c-time").is_none()));
    html! {
        <PartDock {part} {message} source={target.source.clone()} run={run.clone()} {node_ref} {on_dismiss} on_action={close.reform(|action| (Some(action), true))} />
    }
}

impl DisplayedRun {
    pub(crate) fn of(state: &StateHandle) -> Option<Self> {
        Some(Self {
            design: state.design().clone(),
            summary: state.runs.summary()?.clone(),
            frame: state.stage().drawn_frame()?.1,
            figure: state.stage().drawn_figure(),
            cursor: state.playback.cursor(),
            entries: state.edits.field_inputs().clone(),
            is_embed: state.view.is_embed,
            is_playing: state.playback.is_playing() && !state.shows_weak_points(),
            dispatch: state.dispatcher(),
        })
    }

    /// The name of a process. It is empty if the figure arrived ahead of its run's summary, and the old summary lacks the process.
    pub(super) fn process_name(&self, process: u32) -> &str {
        self.summary.topology.processes.get(process as usize).map_or("", |process| &process.name)
    }

    /// The status of a process; `None` for other parts.
    pub(super) fn process_status(&self, part: &str) -> Option<Status> {
        let mut processes = self.summary.topology.processes.iter().zip(&self.frame.processes);
        let (_, snapshot) = processes.find(|(process, _)| process.name == part)?;
        Some(snapshot.status)
    }
}
