//! The name and the main settings of the selected node, call or step, which the workspace adds to its dock.

use netsplit_scenario::scenario::part_slider::{PartSetting, PartSlider};
use netsplit_session::editor::Edit;
use netsplit_session::session::Design;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlSelectElement};
use yew::prelude::*;

use super::fields::Fields;
use super::inline_field::InlineField;
use super::operations::Operations;
use super::zones::ZonePicker;
use crate::browser;
use crate::controls::parameters::use_entries;
use crate::playback::dock::{Editor, PartDock};
use crate::playback::fault_menu::DisplayedRun;
use crate::store::{Action, DockAction, Selection, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::pointer::closest_element;
use crate::ui::shared::Shared;
use crate::ui::{lock, select_value};
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries;

const SELECTED_PART: &str = ".viewport [aria-pressed=true]";

/// The dock stays while the user works on these, because an incident's handles belong with its button.
const WORK_AREA: &str = ".canvas-pane, .c-time";

/// The selected part with its design.
#[derive(Clone, PartialEq)]
pub(super) struct SelectedPart {
    selection: Selection,
    /// Changes with each selection, but not when the node gets another key.
    pub serial: u32,
    /// True for a node that was just added, whose name is then ready to type.
    is_automatic: bool,
    original: Shared<Design>,
    run: DisplayedRun,
}

#[derive(Properties, PartialEq)]
pub(super) struct PartEditorProps {
    pub part: SelectedPart,
}

#[component]
pub(super) fn PartEditor(PartEditorProps { part }: &PartEditorProps) -> Html {
    let SelectedPart { selection, run, .. } = part;
    let DisplayedRun { design, dispatch, .. } = run;
    let name = selection.node_or_call();
    let query =
        use_query(Some(queries::MainSettings { part: name.to_owned(), scenario: design.json() }));
    let entries = use_entries(&run.entries, query.is_current);
    let node_ref = use_node_ref();
    let (form, operations) = &*query.value;
    let is_challenge = part.original.locks().is_some();
    let settings = html! {
        <div class="part-sliders part-form">
            { Fields { form, part: name, entries: &entries, dispatch }.draw() }
            if !selection.is_call() {
                { part.connect_list().unwrap_or_default() }
                if is_challenge && !(part.is_locked(".zones") && part.is_locked(".zone")) {
                    <ZonePicker design={design.clone()} node={name.to_owned()} dispatch={dispatch.clone()} />
                }
            } else if !is_challenge {
                <Operations choices={operations.clone()} is_current={query.is_current} dispatch={dispatch.clone()} />
            }
        </div>
    };
    let editor = Editor {
        label: format!("Settings of {}", part.label()),
        name: part.name_field(form.step),
        tools: part.tools(form.step),
        settings,
        is_ready: query.is_current && run.summary.topology.has(name),
    };
    html! {
        <PartDock part={selection.name().to_owned()} {editor} run={run.clone()} {node_ref} on_action={dispatch.callback(|action| action)} on_dismiss={part.on_dismiss()} />
    }
}

impl SelectedPart {
    /// `None` while the dock is closed, or once its node is gone.
    pub(super) fn of(state: &StateHandle) -> Option<Self> {
        let selection = state.inspector.selection().filter(|_| state.inspector.has_dock())?;
        let exists = |end: &str| state.design().nodes.iter().any(|(name, _)| name == end);
        let is_automatic = state.inspector.is_automatic();
        // A phone's keyboard would hide the new node.
        let is_wanted =
            !(is_automatic && crate::ui::is_narrow()) && state.layout.dialog().is_none();
        (is_wanted && selection.node_or_call().split("->").all(exists)).then_some(Self {
            selection: selection.clone(),
            serial: state.inspector.serial(),
            is_automatic,
            original: state.settings.original().clone(),
            run: DisplayedRun::of(state)?,
        })
    }

    fn label(&self) -> String {
        let label =
            |end| self.run.design.nodes.iter().find(|(name, _)| name == end).map(|node| &*node.1);
        let ends: Vec<_> = self.selection.node_or_call().split("->").collect();
        let labels: Vec<_> = ends.iter().copied().filter_map(label).collect();
        match (&ends[..], &labels[..]) {
            ([from, to], [label, _]) if from == to => format!("Within {label}"),
            _ => labels.join(" \u{2192} "),
        }
    }

    fn is_locked(&self, key: &str) -> bool {
        lock::is_locked(&self.original, &format!("nodes.{}{key}", self.selection.node_or_call()))
    }

    /// The part stays selected, so that the palette can add a node there.
    fn on_dismiss(&self) -> Callback<Event> {
        let dispatch = self.run.dispatch.clone();
        Callback::from(move |event: Event| {
            let is_key = event.type_() == "keydown";
            if !is_key && closest_element(&event, WORK_AREA).is_some() {
                return;
            }
            // A field commits its text when it loses the focus, which must happen before it is removed.
            if let Some(field) = browser::find(".design-menu [type=text]:focus") {
                let _ = field.unchecked_ref::<HtmlElement>().blur();
            }
            if is_key && closest_element(&event, "dialog").is_some() {
                focus_after_render(SELECTED_PART);
            }
            dispatch.dispatch(Action::Dock(DockAction::Close));
        })
    }

    /// `step` is the node's number among the steps of its orchestrator.
    fn name_field(&self, step: Option<u32>) -> Html {
        let is_call = self.selection.is_call();
        let title = match &self.selection {
            Selection::Link { name, .. } => {
                PartSlider::new(PartSetting::Latency, name).part_label(&self.run.summary.topology)
            }
            _ => self.label(),
        };
        let path = format!("nodes.{}.label", self.selection.node_or_call());
        html! {
            <>
                <h2 class={(!is_call).then_some("unseen")} title={title.clone()}>{ title }</h2>
                if let Some(step) = step { <b>{ format!("Step {step}:") }</b> }
                if !is_call { <InlineField label="Name" {path} value={self.label()} is_first={self.is_automatic} dispatch={self.run.dispatch.clone()} /> }
            </>
        }
    }

    fn tools(&self, step: Option<u32>) -> Html {
        let name = self.selection.node_or_call().to_owned();
        let is_call = self.selection.is_call();
        let is_locked = if is_call { self.original.locks().is_some() } else { self.is_locked("") };
        let on_edit = |edit: Edit| {
            self.run.dispatch.callback(move |_| {
                focus_after_render(".viewport");
                Action::Edit(edit.clone())
            })
        };
        let is_between_replicas = name.split_once("->").is_some_and(|(from, to)| from == to);
        html! {
            <>
                if !is_call && step.is_none() { { icon_button(Icon::Copy, "Duplicate", is_locked, on_edit(Edit::Duplicate(name.clone()))) } }
                if !is_between_replicas { { icon_button(Icon::Bin, "Remove", is_locked, on_edit(Edit::Remove(name))) } }
            </>
        }
    }

    /// The list that connects the node to another, unless a challenge forbids that.
    fn connect_list(&self) -> Option<Html> {
        let node = self.selection.node_or_call();
        let is_locked = self.is_locked("")
            && self.is_locked(".handlers.any")
            && lock::is_locked(&self.original, &format!("workload.{node}.to"));
        let others = self.run.design.nodes.iter().filter(|(name, _)| *name != node);
        let from = node.to_owned();
        let onchange = self.run.dispatch.callback(move |event: Event| {
            let to = select_value(&event);
            event.target_unchecked_into::<HtmlSelectElement>().set_selected_index(0);
            Action::Edit(Edit::Connect { from: from.clone(), to })
        });
        (!is_locked).then(|| html! {
            <select class="connect" aria-label="Connect to" {onchange}>
                <option value="" selected=true disabled=true>{ "Connect to \u{2026}" }</option>
                <>{ for others.map(|(name, label)| html! { <option key={name.clone()} value={name.clone()}>{ label }</option> }) }</>
            </select>
        })
    }
}
