//! Changes of the diagram: a palette of parts, the actions on the selected one, and the scenario as text.

use netsplit_core::editor::{Edit, Palette, Part, palette};
use netsplit_core::params::Issues;
use netsplit_core::session::Design;
use netsplit_picture::diagram::outline;
use netsplit_picture::geometry::Point;
use yew::prelude::*;

use super::canvas::Wire;
use super::text::Source;
use super::zones::Standing;
use crate::browser::address;
use crate::store::{Action, Dispatch, Selection, Typed};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::shared::Shared;
use crate::ui::{chosen, typed};

/// Properties of the editor.
#[derive(Clone, Properties, PartialEq)]
pub(crate) struct EditorProps {
    /// The scenario.
    pub design: Shared<Design>,
    /// Selected part.
    pub selection: Option<Selection>,
    /// Outcome of the last change, in sentences.
    pub told: Shared<Vec<String>>,
    /// The scenario as it is being typed.
    pub draft: Option<Shared<Typed>>,
    /// Reasons why the scenario cannot be run.
    pub issues: Shared<Issues>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

impl EditorProps {
    fn send(&self, edit: Edit) -> Callback<MouseEvent> {
        let dispatch = self.dispatch.clone();
        Callback::from(move |_| dispatch.dispatch(Action::Edit(edit.clone())))
    }
}

/// The editor.
#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    let parts = use_memo((), |()| palette());
    let more = use_state_eq(|| false);
    let text = use_state_eq(|| false);
    let flip = {
        let text = text.clone();
        move |_: MouseEvent| text.set(!*text)
    };
    let dispatch = props.dispatch.clone();
    let close = Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::Editor(false)));
    html! {
        <section class="editor" id="editor" aria-label="Edit the design">
            <link rel="stylesheet" href={format!("{}editor.css", address::base())} />
            <div class="row">
                <h2>{ "Edit the design" }</h2>
                <span class="gap" />
                if props.design.has_places {
                    <button type="button" class="tiny" onclick={props.send(Edit::Tidy)}>{ "Tidy layout" }</button>
                }
                <button type="button" class="tiny" aria-expanded={text.to_string()} onclick={flip}>{ "Edit as JSON" }</button>
                { icon_button(Icon::Close, "Close the editor", false, close) }
            </div>
            { offers(props, &parts, &more) }
            { selected(props) }
            if !props.told.is_empty() {
                <ul class="told" role="status">{ for props.told.iter().map(|told| html! { <li key={told.clone()}>{ told }</li> }) }</ul>
            }
            if *text {
                <Source design={props.design.clone()} draft={props.draft.clone()} issues={props.issues.clone()} dispatch={props.dispatch.clone()} />
            }
            <Wire dispatch={props.dispatch.clone()} />
        </section>
    }
}

/// Parts that most designs have: the others stand behind a button.
const USUAL: usize = 7;

/// Parts that can be added.
fn offers(props: &EditorProps, palette: &Palette, more: &UseStateHandle<bool>) -> Html {
    let at = props.selection.as_ref();
    let at = at.map(|selection| selection.node_or_call().to_owned());
    let offer = |part: &Part| {
        let add = Edit::Add {
            kind: part.kind.clone(),
            at: at.clone(),
        };
        html! {
            <button key={part.kind.clone()} type="button" data-kind={part.kind.clone()} title={part.says.clone()} onclick={props.send(add)}>
                { sign(&part.kind) }{ &part.title }
            </button>
        }
    };
    let count = if **more { palette.parts.len() } else { USUAL };
    let flip = {
        let more = more.clone();
        move |_: MouseEvent| more.set(!*more)
    };
    html! {
        <div class="palette" role="group" aria-label="Add a node">
            { for palette.parts.iter().take(count).map(offer) }
            <button type="button" class="quiet" aria-expanded={more.to_string()} onclick={flip}>{ if **more { "Fewer" } else { "More node kinds" } }</button>
        </div>
    }
}

/// The sign that the diagram has for a kind of node.
fn sign(kind: &str) -> Html {
    let path = outline(kind, Point { x: 0.0, y: 0.0 });
    html! { <svg class="icon" viewBox="-7 -7 14 14" width="14" height="14" aria-hidden="true"><path d={path} /></svg> }
}

/// Actions on the selected part.
fn selected(props: &EditorProps) -> Html {
    let Some(selection) = &props.selection else {
        return html! { <p class="hint">{ "Select a node or call to choose where a new node is added. Drag from one node to another to connect the two." }</p> };
    };
    let part = selection.node_or_call().to_owned();
    if let Selection::Call(_) = selection {
        return html! {
            <div class="row">
                <span class="hint">{ "The next node that you add will be inserted between the caller and the callee of the selected call." }</span>
                <button type="button" onclick={props.send(Edit::Remove(part))}>{ "Remove the call" }</button>
            </div>
        };
    }
    let own = props.design.nodes.iter().find(|(name, _)| *name == part);
    let label = own.map_or(&part, |(_, label)| label).clone();
    html! {
        <>
        <div class="row">
            <label>{ "Name " }{ name_field(props, &part, label) }</label>
            { connector(props, &part) }
            <button type="button" onclick={props.send(Edit::Duplicate(part.clone()))}>{ "Duplicate" }</button>
            <button type="button" onclick={props.send(Edit::Remove(part.clone()))}>{ "Remove" }</button>
        </div>
        <Standing design={props.design.clone()} node={part} dispatch={props.dispatch.clone()} />
        </>
    }
}

fn name_field(props: &EditorProps, node: &str, label: String) -> Html {
    let (dispatch, path) = (props.dispatch.clone(), format!("nodes.{node}.label"));
    let onchange = move |event: Event| {
        dispatch.dispatch(Action::Change(vec![(path.clone(), typed(&event))]));
    };
    html! { <input key={node.to_owned()} type="text" value={label} {onchange} /> }
}

/// A list of the nodes that the selected one could call.
fn connector(props: &EditorProps, node: &str) -> Html {
    let others = props.design.nodes.iter().filter(|(name, _)| name != node);
    let (dispatch, from) = (props.dispatch.clone(), node.to_owned());
    let onchange = move |event: Event| {
        let (from, to) = (from.clone(), chosen(&event));
        dispatch.dispatch(Action::Edit(Edit::Connect { from, to }));
    };
    html! {
        <select key={format!("{node} {}", props.told.len())} aria-label="Connect to" {onchange}>
            <option value="" selected=true disabled=true>{ "Connect to \u{2026}" }</option>
            { for others.map(|(name, label)| html! { <option key={name.clone()} value={name.clone()}>{ label }</option> }) }
        </select>
    }
}
