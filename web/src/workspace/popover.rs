//! The popover of the selected node, call or step: its design above the line, and its conditions and incidents below.

use netsplit_base::summary::Summary;
use netsplit_picture::geometry::Rect;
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
use crate::store::{Action, Dispatch, FieldInput, PopoverAction, Selection, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::pointer::closest_element;
use crate::ui::popover::{Anchor, Popover};
use crate::ui::shared::Shared;
use crate::ui::{lock, select_value};
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries;

const SELECTED_PART: &str = ".viewport [aria-pressed=true]";

/// The design, the results and the tools that the next action may need.
const KEPT_VISIBLE: &str = ".viewport :is(.f-card, .is-band, text), .c-results, .workspace .toolbar button, .top, .messages, netsplit-text, .explore";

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
pub(super) struct DesignPopoverProps {
    pub part: SelectedPart,
    /// The boxes of the cards. The popover makes way when they move.
    pub layout: Vec<Rect>,
}

#[component]
pub(super) fn DesignPopover(DesignPopoverProps { part, layout }: &DesignPopoverProps) -> Html {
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
    let anchor = Anchor::Element(SELECTED_PART, layout.clone());
    html! {
        <Popover class="fault-menu design-menu" label={format!("Settings of {}", part.label())} {anchor} avoids={KEPT_VISIBLE} {is_ready} {node_ref}
            on_dismiss={part.on_dismiss()}>
            { part.heading(form.step) }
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
            if !controls.is_empty() && !is_challenge {
                <h3>{ "Conditions" }if selection.name() != name { { " of " }{ label } }if selection.is_call() { { ", each way" } }</h3>
                <PartSliders {controls} is_brief=true design={design.clone()} entries={part.entries.clone()} dispatch={dispatch.clone()} />
            }
            // A client could only be isolated, which its call offers too.
            if incidents.len() > 1 && !is_challenge {
                <BreakIt {incidents} has_regions={matches!(selection, Selection::Node(_))} design={design.clone()} dispatch={dispatch.clone()} />
            }
        </Popover>
    }
}

impl SelectedPart {
    /// `None` while the popover is closed, or once its node is gone.
    pub(super) fn of(state: &StateHandle) -> Option<Self> {
        let selection = state.inspector.selection().filter(|_| state.inspector.has_popover())?;
        let exists = |end: &str| state.design().nodes.iter().any(|(name, _)| name == end);
        let is_automatic = state.inspector.is_automatic();
        // A phone's sheet would hide the new node.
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
        self.dispatch.callback(|event: Event| {
            // A field commits its text when it loses the focus, which must happen before it is removed.
            if let Some(field) = browser::find(".design-menu [type=text]:focus") {
                let _ = field.unchecked_ref::<HtmlElement>().blur();
            }
            if event.type_() == "keydown" && closest_element(&event, "dialog").is_some() {
                focus_after_render(SELECTED_PART);
            }
            Action::Popover(PopoverAction::Close)
        })
    }

    fn heading(&self, step: Option<u32>) -> Html {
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
        html! {
            <div class="part-head">
                <h2 class={(!is_call).then_some("unseen")}>{ self.label() }</h2>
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
