//! The menu that opens when the user clicks a process, connection or message in a figure. It starts or ends a fault.

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_model::figures::Figure;
use netsplit_model::scenario::read_json;
use netsplit_replay::internal::drawing::Message;
use netsplit_session::session::Design;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::fault_buttons;
use super::fault_choices::{self, MenuRow};
use crate::store::{Action, Dispatch, Intervention, StateHandle};
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries::FaultOption;

/// The fault types that the menu offers for a process. The inspector offers the remaining types.
const PROCESS_FAULTS: &[&str] = &["crash", "restart", "pause", "cut"];
const CONNECTION_FAULTS: &[&str] = &["cut", "latency"];

/// The part of a figure that the user chose.
#[derive(Clone, PartialEq)]
pub(crate) struct MenuTarget {
    /// The name of a node or process, or of a connection as `from->to`. Empty for a message.
    pub part: String,
    pub message: Option<Message>,
    pub label: String,
    /// The menu's position in the viewport, in pixels.
    pub anchor: (f64, f64),
}

/// The displayed run and its state at the playback cursor.
#[derive(Clone, PartialEq)]
pub(crate) struct DisplayedRun {
    pub design: Shared<Design>,
    pub summary: Shared<Summary>,
    pub frame: Shared<Frame>,
    pub figure: Option<Shared<Figure>>,
    pub cursor: f64,
    is_playing: bool,
    dispatch: Dispatch,
}

/// Returns a callback that opens the menu, and the rendered menu. Playback pauses while the menu is open, so the fault starts at the instant that the
/// user saw.
#[hook]
pub(crate) fn use_fault_menu(run: Option<DisplayedRun>) -> (Callback<MenuTarget>, Html) {
    let menu_state = use_state(|| None::<(MenuTarget, bool)>);
    let setter = menu_state.setter();
    let player = run.as_ref().map(|run| (run.is_playing, run.dispatch.clone()));
    let on_pick = use_callback(player, move |target, player| {
        if let Some((is_playing, dispatch)) = player {
            dispatch.dispatch(Action::Play(false));
            setter.set(Some((target, *is_playing)));
        }
    });
    let menu = (*menu_state).clone().zip(run).map(|((target, was_playing), run)| {
        let dispatch = run.dispatch.clone();
        let on_close = move |action: Option<Action>| {
            menu_state.set(None);
            for action in action.into_iter().chain(was_playing.then_some(Action::Play(true))) {
                dispatch.dispatch(action);
            }
        };
        html! { <FaultMenu {target} {run} {on_close} /> }
    });
    (on_pick, menu.unwrap_or_default())
}

#[derive(Properties, PartialEq)]
struct FaultMenuProps {
    pub target: MenuTarget,
    pub run: DisplayedRun,
    /// Receives the chosen action, or `None` if the menu is dismissed.
    pub on_close: Callback<Option<Action>>,
}

#[component]
fn FaultMenu(props: &FaultMenuProps) -> Html {
    let FaultMenuProps { target, run, .. } = props;
    let duration = use_state(|| fault_buttons::DEFAULT_DURATION_INDEX);
    let receiver = target.message.as_ref().map(|message| run.process_name(message.ends[1]));
    let fault_options = use_query(Some(fault_buttons::options_query(
        receiver.unwrap_or(&target.part),
        &run.design,
    )));
    let node_ref = use_node_ref();
    // Open the dialog only after its buttons are rendered, so that the first button gets the focus.
    use_effect_with((node_ref.clone(), fault_options.is_current), |(node_ref, is_ready)| {
        if let Some(dialog) = node_ref.cast::<HtmlDialogElement>().filter(|_| *is_ready) {
            // Cannot fail for a mounted dialog.
            let _ = dialog.show_modal();
        }
    });
    let close = {
        let node_ref = node_ref.clone();
        props.on_close.reform(move |action| {
            // Close the dialog before it is unmounted, so that the browser returns the focus to the figure.
            node_ref.cast::<HtmlDialogElement>().inspect(HtmlDialogElement::close);
            action
        })
    };
    let on_action = close.reform(Some);
    let on_backdrop = close.filter_reform(|event: MouseEvent| {
        event.target_dyn_into::<HtmlDialogElement>().map(|_| None)
    });
    let at = target.message.as_ref().map_or(run.cursor, |message| message.sent.as_secs());
    let (x, y) = target.anchor;
    html! {
        <dialog class="fault-menu" aria-label={target.label.clone()} style={format!("--x:{x:.0}px;--y:{y:.0}px")} ref={node_ref}
            onclick={move |event| on_backdrop.emit(event).unwrap_or_default()} oncancel={close.reform(|_| None)}>
            <div>
                <p><b>{ &target.label }</b>{ format!(" at {at:.3} s") }</p>
                { crate::ui::lock::disable_if_locked(&run.design, "faults", menu_contents(props, &fault_options.value, &duration, &on_action)) }
            </div>
        </dialog>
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
            is_playing: state.playback.is_playing(),
            dispatch: state.dispatcher(),
        })
    }

    /// The name of a process. It is empty if the figure arrived ahead of its run's summary, and the old summary lacks the process.
    pub(super) fn process_name(&self, process: u32) -> &str {
        self.summary.topology.processes.get(process as usize).map_or("", |process| &process.name)
    }

    /// The status of a process; `None` for other parts.
    pub(super) fn process_status(&self, part: &str) -> Option<&str> {
        let mut processes = self.summary.topology.processes.iter().zip(&self.frame.processes);
        let (_, snapshot) = processes.find(|(process, _)| process.name == part)?;
        Some(&snapshot.status)
    }
}

fn menu_contents(
    FaultMenuProps { target, run, .. }: &FaultMenuProps,
    fault_options: &[FaultOption],
    duration: &UseStateHandle<usize>,
    on_action: &Callback<Action>,
) -> Html {
    let part = target.part.as_str();
    let fault_duration = fault_buttons::duration_value(**duration);
    let crash = fault_options
        .iter()
        .find(|option| option.kind == "crash")
        .and_then(|option| read_json(option.faults[**duration].as_bytes()).ok());
    let crash = crash.as_ref();
    let draw =
        |rows: Vec<MenuRow>| rows.into_iter().map(|row| draw_row(row, on_action)).collect::<Html>();
    if let Some(message) = &target.message {
        return html! { <>{ draw(fault_choices::message_rows(run, message, crash, fault_duration)) }{ fault_buttons::draw(&[], true, duration, on_action) }</> };
    }
    let kinds = match run.process_status(part) {
        _ if part.contains("->") => CONNECTION_FAULTS,
        None | Some("up" | "paused") => PROCESS_FAULTS,
        Some(_) => &["cut"],
    };
    let options: Vec<_> =
        fault_options.iter().filter(|option| kinds.contains(&option.kind.as_str())).collect();
    let crash_row = crash.and_then(|crash| fault_choices::timed_crash_row(run, part, crash));
    html! {
        <>
            if run.design.locks().is_none() { { draw(fault_choices::recovery_rows(run, part)) } }
            if options.is_empty() {
                <p>{ "No fault applies here." }</p>
            } else {
                { fault_buttons::draw(&options, true, duration, on_action) }
                { draw(crash_row.into_iter().chain(fault_choices::pair_partition_row(run, part, fault_duration)).collect()) }
            }
        </>
    }
}

fn draw_row(row: MenuRow, on_action: &Callback<Action>) -> Html {
    let button = |(label, intervention): (String, Intervention)| {
        let onclick = on_action.reform(move |_| Action::Intervene(intervention.clone()));
        html! { <button type="button" {onclick}>{ label }</button> }
    };
    html! {
        <div class="choice" role="group" aria-label={(!row.lead.is_empty()).then_some(row.lead)}>
            if !row.lead.is_empty() { <p>{ row.lead }</p> }
            { for row.buttons.into_iter().map(button) }
            if !row.note.is_empty() { <span>{ row.note }</span> }
        </div>
    }
}
