//! The dock of a part or a message, on the stage and in the workspace: its sliders, which affect the whole run, its settings and its faults.

use netsplit_base::status::Status;
use netsplit_base::topology::Topology;
use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_scenario::scenario::phrase::region_title;
use serde_json::Value;
use web_sys::Element;
use yew::prelude::*;

use super::fault_choices::{self, MenuRow};
use super::fault_menu::DisplayedRun;
use crate::controls::break_it::{BreakIt, FaultDuration, FaultStart, outage};
use crate::controls::part::{self, PartSliders};
use crate::store::{Action, Intervention, Selection};
use crate::ui::dock::Dock;
use crate::ui::focus::focus_after_render;
use crate::ui::lock;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries::{FaultDomains, FaultOption};
use netsplit_replay::figures::message::Message;

/// The fault types that stop a running process.
const STOPPING_FAULTS: [&str; 3] = ["crash", "restart", "pause"];

/// What the workspace adds to the dock.
#[derive(Clone, PartialEq)]
pub(crate) struct Editor {
    /// The label of the dock.
    pub label: String,
    /// Takes the place of the heading.
    pub name: Html,
    /// The buttons after "All settings".
    pub tools: Html,
    pub settings: Html,
    /// False until the settings have arrived.
    pub is_ready: bool,
}

#[derive(Properties, PartialEq)]
pub(crate) struct PartDockProps {
    /// The name of a node or process, or of a connection as `from->to`.
    pub part: String,
    /// A message on that connection, with its label.
    #[prop_or_default]
    pub message: Option<(Message, String)>,
    #[prop_or_default]
    pub editor: Option<Editor>,
    /// The button that opened the dock.
    #[prop_or_default]
    pub source: Option<Element>,
    pub run: DisplayedRun,
    pub node_ref: NodeRef,
    /// Receives the action of a button.
    pub on_action: Callback<Action>,
    pub on_dismiss: Callback<Event>,
}

#[component]
pub(crate) fn PartDock(props: &PartDockProps) -> Html {
    let PartDockProps { run, editor, on_action, .. } = props;
    let topology = &run.summary.topology;
    let duration = use_state(FaultDuration::default);
    let is_widened = use_state(|| false);
    // A drag changes the design, but neither the faults that apply nor the message that was clicked.
    let clicked_run = use_memo(props.part.clone(), |_| run.clone());
    let nodes = nodes_of(&props.part, topology);
    let part = if *is_widened { &nodes } else { &props.part };
    let query = |part| part::options_query(part, &clicked_run.design);
    let options = use_query(Some(query(part)));
    let receiver = props.message.as_ref().and_then(|_| props.part.split("->").nth(1));
    let of_receiver = use_query(receiver.map(query));
    let has_regions = editor.is_some() && *part == nodes && !part.contains("->");
    let domains = use_query(has_regions.then(|| FaultDomains { scenario: run.design.json() }));
    let is_ready = use_mut_ref(|| false);
    *is_ready.borrow_mut() |= options.is_current
        && of_receiver.is_current
        && editor.as_ref().is_none_or(|editor| editor.is_ready);
    let is_ready = *is_ready.borrow();
    let start =
        if editor.is_some() { FaultStart::MiddleThird } else { FaultStart::Cursor(run.cursor) };
    let is_enabled = options.is_current;
    let break_it =
        BreakIt { design: &run.design, start, duration: &duration, is_enabled, on_action };
    let faults = Faults { run, part, break_it };
    let label = PartSlider::new(PartSetting::Latency, part).part_label(topology);
    let controls = part::sliders_of(part, &options.value, &run.design, topology);
    // The workspace's heading names the node, and not the replica.
    let names_part = editor.is_some() && *part != nodes && !part.contains("->");
    let scope = (editor.is_none() && nodes != props.part).then(|| scope_switch(&is_widened));
    let selection = Selection::named(if part.contains("->") { &nodes } else { part });
    let dock_label = editor.as_ref().map(|editor| &editor.label);
    let dock_label = dock_label.or(props.message.as_ref().map(|(_, label)| label));
    html! {
        <Dock label={dock_label.unwrap_or(&label).clone()} source={props.source.clone()} {is_ready} node_ref={props.node_ref.clone()} on_dismiss={props.on_dismiss.clone()}>
            if let Some((message, label)) = &props.message {
                <div class="message-faults"><h2>{ label }</h2>{ Faults { run: &clicked_run, ..faults }.of_message(message, &of_receiver.value) }</div>
            }
            <div class={classes!("part-controls", editor.as_ref().map(|_| "design-menu"))}>
                { head(props, &label, selection) }
                <PartSliders {controls} {names_part} design={run.design.clone()} entries={run.entries.clone()} dispatch={run.dispatch.clone()} />
                if props.message.is_none() {
                    <div class="part-settings">
                        { for editor.as_ref().map(|editor| editor.settings.clone()) }
                        { faults.of_part(&options.value, &domains.value, scope) }
                    </div>
                }
            </div>
        </Dock>
    }
}

/// The part's name, and the way to its inspector.
fn head(props: &PartDockProps, label: &str, selection: Selection) -> Html {
    let editor = props.editor.as_ref();
    let show_settings = props.on_action.reform(move |_| {
        focus_after_render(".inspector button");
        Action::Select(Some(selection.clone()))
    });
    html! {
        <div class="part-head">
            { editor.map_or_else(|| html! { <h2 title={label.to_owned()}>{ label }</h2> }, |editor| editor.name.clone()) }
            if !props.run.is_embed { <button type="button" class="quiet all-settings" onclick={show_settings}>{ "All settings" }</button> }
            { for editor.map(|editor| editor.tools.clone()) }
        </div>
    }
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

#[derive(Clone, Copy)]
struct Faults<'a> {
    run: &'a DisplayedRun,
    part: &'a str,
    break_it: BreakIt<'a>,
}

impl Faults<'_> {
    fn crash(self, options: &[FaultOption]) -> Option<Value> {
        let option = options.iter().find(|option| option.kind == "crash")?;
        Some(self.break_it.duration.applied_to(option, &self.run.design))
    }

    fn duration(self) -> Option<String> {
        self.break_it.duration.value(&self.run.design)
    }

    fn unless_locked(self, faults: Html) -> Html {
        html! { <div class="part-faults">{ lock::disable_if_locked(&self.run.design, "faults", faults) }</div> }
    }

    fn of_message(self, message: &Message, options: &[FaultOption]) -> Html {
        let crash = self.crash(options);
        let rows = fault_choices::message_rows(
            self.run,
            message,
            crash.as_ref(),
            self.duration().as_deref(),
        );
        let timing =
            self.break_it.timing(&format!("sent at {:.3} s; fault", message.sent.as_secs()));
        self.unless_locked(html! { <fieldset>{ self.rows(rows) }{ timing }</fieldset> })
    }

    /// `domains` are the zones and regions that can fail. Faults at the cursor also depend on the state of the run there.
    fn of_part(self, options: &[FaultOption], domains: &[String], scope: Option<Html>) -> Html {
        let Self { run, part, .. } = self;
        let is_at_cursor = self.break_it.start != FaultStart::MiddleThird;
        let is_down = is_at_cursor
            && !matches!(run.process_status(part), None | Some(Status::Up | Status::Paused));
        let region = |target: &String| {
            Some(outage(format!("Lose {}", region_title(target.strip_prefix("region:")?)), target))
        };
        let regions: Vec<_> = domains.iter().filter_map(region).collect();
        let mut offered: Vec<_> = options.iter().chain(&regions).collect();
        offered.retain(|option| !(is_down && STOPPING_FAULTS.contains(&option.kind.as_str())));
        let (usual, more) = self.break_it.draw(&offered, part.contains("->"));
        let (mut recoveries, mut timed) = (Vec::new(), Vec::new());
        if is_at_cursor && run.design.locks().is_none() {
            recoveries = fault_choices::recovery_rows(run, part);
        }
        if is_at_cursor {
            let crash = self.crash(options);
            timed.extend(crash.and_then(|crash| fault_choices::timed_crash_row(run, part, &crash)));
            timed.extend(fault_choices::pair_partition_row(run, part, self.duration().as_deref()));
        }
        self.unless_locked(html! {
            <>
                { self.rows(recoveries) }
                if options.is_empty() { <p>{ "No fault applies here." }</p> } else { { usual }{ self.rows(timed) }{ more } }
                { for scope }
            </>
        })
    }

    fn rows(self, rows: Vec<MenuRow>) -> Html {
        let button = |(label, intervention): (String, Intervention)| {
            let on_action = self.break_it.on_action;
            let onclick = on_action.reform(move |_| Action::Intervene(intervention.clone()));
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
