//! The actions on the selected node or call.

use netsplit_session::editor::Edit;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::edit_on_click;
use super::inline_field::InlineField;
use super::operations::Operations;
use super::slos::NewSlo;
use super::zones::{Outages, ZonePicker};
use crate::store::{Action, Selection, StateHandle};
use crate::ui::{lock, select_value};

pub(super) fn actions(state: &StateHandle) -> Html {
    let is_challenge = state.settings.original().locks().is_some();
    let Some(selection) = state.inspector.selection() else {
        if is_challenge {
            return html! { <p class="hint">{ "Select a node or call to change it. Rules lists what this challenge allows." }</p> };
        }
        return html! {
            <>
                <NewSlo dispatch={state.dispatcher()} />
                <Outages design={state.design().clone()} dispatch={state.dispatcher()} />
                <p class="hint">{ "Select a node or call to add a node there. Drag a node onto another to connect them." }</p>
            </>
        };
    };
    let name = selection.node_or_call().to_owned();
    let dispatch = state.dispatcher();
    let remove = edit_on_click(&dispatch, Edit::Remove(name.clone()));
    if let Selection::Call(_) = selection {
        return html! {
            if !is_challenge {
                <button type="button" onclick={remove}>{ "Remove the call" }</button>
                <Operations design={state.design().clone()} call={name} {dispatch} />
                <span class="hint">{ "A new node is inserted into this call." }</span>
            }
        };
    }
    let Some((_, label)) = state.design().nodes.iter().find(|(key, _)| *key == name) else {
        return Html::default();
    };
    let is_locked =
        |key: &str| lock::is_locked(state.settings.original(), &format!("nodes.{name}{key}"));
    let disabled = is_locked("");
    let title = is_locked("").then_some(lock::LOCKED_TOOLTIP);
    let is_editable = |path: String| !lock::is_locked(state.settings.original(), &path);
    let can_connect =
        !is_locked("") || !is_locked(".handlers.any") || is_editable(format!("workload.{name}.to"));
    let has_zones = !(is_locked(".zones") && is_locked(".zone"));
    html! {
        <>
            <InlineField key={name.clone()} label="Name" path={format!("nodes.{name}.label")} value={label.clone()} dispatch={dispatch.clone()} />
            if can_connect { { connect_dropdown(state, &name) } }
            <button type="button" {disabled} {title} onclick={edit_on_click(&dispatch, Edit::Duplicate(name.clone()))}>{ "Duplicate" }</button>
            <button type="button" {disabled} {title} onclick={remove}>{ "Remove" }</button>
            if has_zones { <ZonePicker design={state.design().clone()} node={name} {dispatch} /> }
        </>
    }
}

/// Renders a drop-down list that connects `node` to another node.
fn connect_dropdown(state: &StateHandle, node: &str) -> Html {
    let other_nodes = state.design().nodes.iter().filter(|(name, _)| name != node);
    let dispatch = state.dispatcher();
    let from = node.to_owned();
    let onchange = move |event: Event| {
        let (from, to) = (from.clone(), select_value(&event));
        dispatch.dispatch(Action::Edit(Edit::Connect { from, to }));
        event.target_unchecked_into::<HtmlSelectElement>().set_selected_index(0);
    };
    html! {
        <select key={format!("from {node}")} aria-label="Connect to" {onchange}>
            <option value="" selected=true disabled=true>{ "Connect to \u{2026}" }</option>
            { for other_nodes.map(|(name, label)| html! { <option key={name.clone()} value={name.clone()}>{ label }</option> }) }
        </select>
    }
}
