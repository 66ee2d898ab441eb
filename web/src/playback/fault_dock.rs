//! The docked controls of a part: its sliders, which affect the whole run, and its faults, which start at the cursor.

use netsplit_base::topology::Topology;
use netsplit_model::scenario::read_json;
use netsplit_scenario::internal::{PartSetting, PartSlider};
use serde_json::Value;
use yew::prelude::*;

use super::fault_choices::{self, MenuRow};
use super::fault_menu::{DisplayedRun, MenuTarget};
use crate::controls::part::{self, PartSliders};
use crate::store::{Action, Intervention, Selection};
use crate::ui::dock::Dock;
use crate::ui::pointer::closest_element;
use crate::ui::{lock, popover};
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries::FaultOption;

/// The fault types that stop a running process.
const STOPPING_FAULTS: [&str; 3] = ["crash", "restart", "pause"];

#[derive(Properties, PartialEq)]
pub(super) struct PartDockProps {
    pub target: MenuTarget,
    pub run: DisplayedRun,
    /// Ends the pause that the dock has caused: with true by playing, and with false by leaving playback to the user.
    pub on_resume: Callback<bool>,
    pub on_close: Callback<()>,
}

#[component]
pub(super) fn PartDock(props: &PartDockProps) -> Html {
    let PartDockProps { target, run, .. } = props;
    let duration = use_state(|| part::DEFAULT_DURATION_INDEX);
    let is_widened = use_state(|| false);
    // A drag changes the design, but neither the faults that apply nor the message that was clicked.
    let clicked_run = use_memo((), |()| run.clone());
    let design = &clicked_run.design;
    let ends = target.message.as_ref().map(|message| message.ends.map(|end| run.process_name(end)));
    let clicked = ends.map_or_else(|| target.part.clone(), |ends| ends.join("->"));
    let nodes = nodes_of(&clicked, &run.summary.topology);
    let part = if *is_widened { &nodes } else { &clicked };
    let options = use_query(Some(part::options_query(part, design)));
    let of_receiver = use_query(ends.map(|[_, receiver]| part::options_query(receiver, design)));
    let is_ready = use_mut_ref(|| false);
    *is_ready.borrow_mut() |= options.is_current && of_receiver.is_current;
    let is_ready = *is_ready.borrow();
    let node_ref = use_node_ref();
    let (on_action, on_dismiss) = closing_callbacks(props, &node_ref);
    let label = PartSlider::new(PartSetting::Latency, part).part_label(&run.summary.topology);
    let content = Content { run, part, duration: &duration, on_action: &on_action };
    let faults = if ends.is_some() {
        Content { run: &clicked_run, ..content }.message_faults(target, &of_receiver.value)
    } else {
        let scope = (nodes != clicked).then(|| scope_switch(&is_widened));
        html! { <>{ content.part_faults(&options.value, options.is_current) }{ for scope }</> }
    };
    let faults = html! { <div class="part-faults">{ lock::disable_if_locked(&run.design, "faults", faults) }</div> };
    let controls = part::sliders_of(part, &options.value, &run.design, &run.summary.topology);
    let selection = Selection::named(if part.contains("->") { &nodes } else { part });
    let show_settings = on_action.reform(move |_| Action::Select(Some(selection.clone())));
    let on_resume = props.on_resume.clone();
    use_effect_with(*design != run.design, move |is_changed| {
        if *is_changed {
            on_resume.emit(true);
        }
    });
    html! {
        <Dock label={if ends.is_some() { target.label.clone() } else { label.clone() }} source={target.source.clone()}
            {is_ready} {node_ref} {on_dismiss}>
            if ends.is_some() { <h2>{ &target.label }</h2>{ faults.clone() } }
            <div class="part-controls">
                <h2 title={label.clone()}>{ label.clone() }</h2>
                <PartSliders {controls} design={run.design.clone()} entries={run.entries.clone()} dispatch={run.dispatch.clone()} />
                if ends.is_none() { { faults } }
                if !run.is_embed { <button type="button" class="quiet all-settings" onclick={show_settings}>{ "All settings" }</button> }
            </div>
        </Dock>
    }
}

/// The callbacks that close the dock: with an action, and without one.
fn closing_callbacks(
    props: &PartDockProps,
    node_ref: &NodeRef,
) -> (Callback<Action>, Callback<Event>) {
    let node_ref = node_ref.clone();
    let dispatch = props.run.dispatch.clone();
    let on_resume = props.on_resume.clone();
    let close = props.on_close.reform(move |(action, resumes): (Option<Action>, bool)| {
        popover::close(&node_ref);
        if let Some(action) = action {
            dispatch.dispatch(action);
        }
        on_resume.emit(resumes);
    });
    // A press on Play must not find the run playing already.
    let on_dismiss = close.reform(|event| (None, closest_element(&event, ".c-time").is_none()));
    (close.reform(|action| (Some(action), true)), on_dismiss)
}

/// The node of an instance, or the call that a link belongs to.
fn nodes_of(part: &str, topology: &Topology) -> String {
    let mut nodes: Vec<_> = part.split("->").filter_map(|end| end.split('/').next()).collect();
    if !topology.has(&nodes.join("->")) {
        nodes.reverse();
    }
    nodes.join("->")
}

/// The checkbox that extends the dock from one replica to its node, which may have no card of its own.
fn scope_switch(is_widened: &UseStateHandle<bool>) -> Html {
    let checked = **is_widened;
    let setter = is_widened.setter();
    html! { <label class="part-scope"><input type="checkbox" {checked} onchange={move |_| setter.set(!checked)} />{ "All replicas" }</label> }
}

struct Content<'a> {
    run: &'a DisplayedRun,
    part: &'a str,
    duration: &'a UseStateHandle<usize>,
    on_action: &'a Callback<Action>,
}

impl Content<'_> {
    fn crash(&self, options: &[FaultOption]) -> Option<Value> {
        let option = options.iter().find(|option| option.kind == "crash")?;
        read_json(option.faults[**self.duration].as_bytes()).ok()
    }

    /// The faults that are aimed at a message.
    fn message_faults(&self, target: &MenuTarget, options: &[FaultOption]) -> Html {
        let Some(message) = &target.message else {
            return Html::default();
        };
        let duration = part::duration_value(**self.duration);
        let rows =
            fault_choices::message_rows(self.run, message, self.crash(options).as_ref(), duration);
        html! {
            <fieldset>
                { self.rows(rows) }
                <p class="fault-time">{ format!("sent at {:.3} s; fault", message.sent.as_secs()) }{ part::duration_field(self.duration) }</p>
            </fieldset>
        }
    }

    fn part_faults(&self, options: &[FaultOption], is_current: bool) -> Html {
        let Self { run, part, .. } = *self;
        let is_down = !matches!(run.process_status(part), None | Some("up" | "paused"));
        let mut common = Vec::new();
        let mut others = Vec::new();
        for option in options {
            match option.kind.as_str() {
                kind if STOPPING_FAULTS.contains(&kind) => {
                    common.extend((!is_down).then_some(option));
                }
                "cut" => common.push(option),
                "latency" if part.contains("->") => common.push(option),
                _ => others.push(option),
            }
        }
        let buttons = |options: &[&FaultOption]| {
            part::fault_buttons(options, is_current, **self.duration, self.on_action)
        };
        let crash_row =
            self.crash(options).and_then(|crash| fault_choices::timed_crash_row(run, part, &crash));
        let pair_row =
            fault_choices::pair_partition_row(run, part, part::duration_value(**self.duration));
        html! {
            <>
                if run.design.locks().is_none() { { self.rows(fault_choices::recovery_rows(run, part)) } }
                if options.is_empty() {
                    <p>{ "No fault applies here." }</p>
                } else {
                    <div class="buttons" role="group" aria-label="Inject a fault at the current time">
                        { buttons(&common) }
                        <p class="fault-time">{ format!("Buttons act from {:.1} s,", run.cursor) }{ part::duration_field(self.duration) }</p>
                    </div>
                    { self.rows(crash_row.into_iter().chain(pair_row).collect()) }
                    <details><summary>{ "More faults" }</summary><div class="buttons">{ buttons(&others) }</div></details>
                }
            </>
        }
    }

    fn rows(&self, rows: Vec<MenuRow>) -> Html {
        let button = |(label, intervention): (String, Intervention)| {
            let onclick = self.on_action.reform(move |_| Action::Intervene(intervention.clone()));
            html! { <button type="button" {onclick}>{ label }</button> }
        };
        let draw = |row: MenuRow| {
            html! {
                <div class="choice" role="group" aria-label={(!row.lead.is_empty()).then_some(row.lead)}>
                    if !row.lead.is_empty() { <p>{ row.lead }</p> }
                    { for row.buttons.into_iter().map(button) }
                    if !row.note.is_empty() { <span>{ row.note }</span> }
                </div>
            }
        };
        rows.into_iter().map(draw).collect()
    }
}
