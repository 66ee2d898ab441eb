//! The docked controls of the selected node, call or step: its name and its two sliders, and then its settings and incidents.

use netsplit_base::summary::Summary;
use netsplit_scenario::internal::{PartSetting, PartSlider};
use netsplit_session::editor::Edit;
use netsplit_session::session::Design;
use wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlSelectElement};
use yew::prelude::*;

use super::break_it::{BreakIt, incidents_of};
use super::fields::Fields;
use super::inline_field::InlineField;
use super::operations::Operations;
use super::zones::ZonePicker;
use crate::browser;
use crate::controls::parameters::use_entries;
use crate::controls::part::{self, PartSliders};
use crate::store::{Action, Dispatch, DockAction, FieldInput, Selection, StateHandle};
use crate::ui::dock::Dock;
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
    design: Shared<Design>,
    original: Shared<Design>,
    summary: Shared<Summary>,
    entries: Shared<Vec<FieldInput>>,
    dispatch: Dispatch,
}

#[derive(Properties, PartialEq)]
pub(super) struct DesignDockProps {
    pub part: SelectedPart,
}

#[component]
pub(super) fn DesignDock(DesignDockProps { part }: &DesignDockProps) -> Html {
    let SelectedPart { selection, design, dispatch, .. } = part;
    let name = selection.node_or_call();
    let query =
        use_query(Some(queries::MainSettings { part: name.to_owned(), scenario: design.json() }));
    // A drag changes the design, but not the faults that apply.
    let faults =
        use_memo(selection.clone(), |selection| part::options_query(selection.name(), design));
    let faults = use_query(Some((*faults).clone()));
    let entries = use_entries(&part.entries, query.is_current);
    let topology = &part.summary.topology;
    let is_ready = use_mut_ref(|| false);
    *is_ready.borrow_mut() |= query.is_current && faults.is_current && topology.has(name);
    let is_ready = *is_ready.borrow();
    let node_ref = use_node_ref();
    let (form, operations) = &*query.value;
    let label = PartSlider::new(PartSetting::Latency, selection.name()).part_label(topology);
    let controls = part::sliders_of(selection.name(), &faults.value, design, topology);
    let incidents = incidents_of(&faults.value, selection.is_call());
    let is_challenge = part.original.locks().is_some();
    html! {
        <Dock label={format!("Settings of {}", part.label())} {is_ready} {node_ref} on_dismiss={part.on_dismiss()}>
            <div class="part-controls design-menu">
                { part.heading(form.step, label) }
                if !is_challenge {
                    <PartSliders {controls} names_part={matches!(selection, Selection::Process(_))} design={design.clone()} entries={part.entries.clone()} dispatch={dispatch.clone()} />
                }
                <div class="part-settings">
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
                    // A client could only be isolated, which its call offers too.
                    if incidents.len() > 1 && !is_challenge {
                        <BreakIt {incidents} has_regions={matches!(selection, Selection::Node(_))} design={design.clone()} dispatch={dispatch.clone()} />
                    }
                </div>
            </div>
        </Dock>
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
            design: state.design().clone(),
            original: state.settings.original().clone(),
            summary: state.runs.summary()?.clone(),
            entries: state.edits.field_inputs().clone(),
            dispatch: state.dispatcher(),
        })
    }

    fn label(&self) -> String {
        let label =
            |end| self.design.nodes.iter().find(|(name, _)| name == end).map(|node| &*node.1);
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
        let dispatch = self.dispatch.clone();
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

    /// `link` names the two replicas of a selected link.
    fn heading(&self, step: Option<u32>, link: String) -> Html {
        let name = self.selection.node_or_call().to_owned();
        let is_call = self.selection.is_call();
        let is_locked = if is_call { self.original.locks().is_some() } else { self.is_locked("") };
        let on_edit = |edit: Edit| {
            self.dispatch.callback(move |_| {
                focus_after_render(".viewport");
                Action::Edit(edit.clone())
            })
        };
        let selection =
            if is_call { Selection::Call(name.clone()) } else { self.selection.clone() };
        let show_all = self.dispatch.callback(move |_| {
            focus_after_render(".inspector button");
            Action::Select(Some(selection.clone()))
        });
        let is_between_replicas = name.split_once("->").is_some_and(|(from, to)| from == to);
        let title =
            if matches!(self.selection, Selection::Link { .. }) { link } else { self.label() };
        html! {
            <div class="part-head">
                <h2 class={(!is_call).then_some("unseen")} title={title.clone()}>{ title }</h2>
                if let Some(step) = step { <b>{ format!("Step {step}:") }</b> }
                if !is_call { <InlineField label="Name" path={format!("nodes.{name}.label")} value={self.label()} is_first={self.is_automatic} dispatch={self.dispatch.clone()} /> }
                <button type="button" class="quiet all-settings" onclick={show_all}>{ "All settings" }</button>
                if !is_call && step.is_none() { { icon_button(Icon::Copy, "Duplicate", is_locked, on_edit(Edit::Duplicate(name.clone()))) } }
                if !is_between_replicas { { icon_button(Icon::Bin, "Remove", is_locked, on_edit(Edit::Remove(name))) } }
            </div>
        }
    }

    /// The list that connects the node to another, unless a challenge forbids that.
    fn connect_list(&self) -> Option<Html> {
        let node = self.selection.node_or_call();
        let is_locked = self.is_locked("")
            && self.is_locked(".handlers.any")
            && lock::is_locked(&self.original, &format!("workload.{node}.to"));
        let others = self.design.nodes.iter().filter(|(name, _)| *name != node);
        let from = node.to_owned();
        let onchange = self.dispatch.callback(move |event: Event| {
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
