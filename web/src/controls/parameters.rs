//! All parameters at a path, in their groups. Groups that may be left out can be added and taken away.

use js_sys::futures::spawn_local;
use netsplit_core::editor::Edit;
use netsplit_core::luck::Distribution;
use netsplit_core::scenario::{ControlState, Editor};
use netsplit_core::session::Design;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use super::field::Control;
use super::product_defaults::Usual;
use crate::browser::scripts;
use crate::store::{Action, Dispatch, Entry};
use crate::ui::icon::Icon;
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_answer;
use crate::workers::reader::queries;

/// Properties of a list of parameters.
#[derive(Clone, Properties, PartialEq)]
pub(crate) struct ParametersProps {
    /// Paths of the parts whose parameters they are.
    pub paths: Vec<String>,
    /// The scenario.
    pub design: Shared<Design>,
    /// The scenario that changes are compared with.
    pub original: Shared<Design>,
    /// Values that were refused, or are not accepted yet.
    pub entries: Shared<Vec<Entry>>,
    /// Each parameter can be made a control.
    #[prop_or_default]
    pub editing: bool,
    /// The name and label of each call whose timeout is shown too.
    #[prop_or_default]
    pub calls: Vec<(String, String)>,
    /// Defaults of products.
    #[prop_or_default]
    pub usual: Shared<Vec<Usual>>,
    /// The content between the primary parameters and the others.
    #[prop_or_default]
    pub children: Html,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// The parameters, with a button that explains them all.
#[component]
pub(crate) fn Parameters(props: &ParametersProps) -> Html {
    let explained = use_state(|| false);
    let listing = use_answer(Some(queries::Parameters {
        paths: props.paths.clone(),
        calls: props.calls.clone(),
        scenario: props.design.text().to_owned(),
        original: props.original.text().to_owned(),
    }));
    let form = Form {
        props,
        entries: use_entries(&props.entries, listing.is_current),
        controls: &listing.value.controls,
        provenance: &listing.value.provenance,
    };
    let listed = &listing.value.groups;
    let toggle = {
        let explained = explained.clone();
        move |_: MouseEvent| explained.set(!*explained)
    };
    html! {
        <>
        <div class={classes!("primary-fields", explained.then_some("explained"))}>
            { for listing.value.primary.iter().map(|state| parameter(&form, state)) }
        </div>
        { props.children.clone() }
        if !listed.is_empty() {
        <div class={classes!("parameters", explained.then_some("explained"))}>
            <div class="row">
                <h3>{ "Parameters" }</h3>
                <span class="gap" />
                <button type="button" class="tiny" aria-pressed={explained.to_string()} onclick={toggle}>{ "Show help" }</button>
            </div>
            { for listed.iter().enumerate().map(|(place, one)| place_of(&form, place, one)) }
        </div>
        }
        </>
    }
}

/// All that the fields are drawn from.
struct Form<'a> {
    props: &'a ParametersProps,
    entries: Vec<Entry>,
    /// Paths of the parameters that are controls.
    controls: &'a [String],
    provenance: &'a [(String, String)],
}

/// Entries, with those that were accepted since the parameters were listed: a slider must not jump back meanwhile.
#[hook]
fn use_entries(entries: &[Entry], is_listed: bool) -> Vec<Entry> {
    let shown = use_mut_ref(Vec::<Entry>::new);
    let mut shown = shown.borrow_mut();
    shown.retain(|old| {
        !is_listed && old.problem.is_none() && Entry::find(entries, &old.name).is_none()
    });
    shown.extend_from_slice(entries);
    shown.clone()
}

/// The parameters at one path; those of a second one stand below its first word.
fn place_of(form: &Form<'_>, place: usize, states: &[ControlState]) -> Html {
    let first = states
        .first()
        .and_then(|state| state.name.split('.').next());
    html! {
        <div key={place}>
            if place > 0 {
                <h4>{ first.unwrap_or_default() }</h4>
            }
            { group(form, states) }
        </div>
    }
}

/// Parameters in their order, then the groups that may be left out: those that are there, and those that can be added.
fn group(form: &Form<'_>, mut states: &[ControlState]) -> Html {
    let (mut shown, mut optional) = (Vec::new(), Vec::new());
    while let Some((first, rest)) = states.split_first() {
        let below = format!("{}.", first.name);
        let is_outside = |state: &ControlState| !state.name.starts_with(&below);
        let end = rest.iter().position(is_outside).unwrap_or(rest.len());
        states = &rest[end..];
        if first.editor != Editor::Part {
            shown.push(parameter(form, first));
        } else if first.text == "none" {
            optional.push(offer(form, first));
        } else if first.optional {
            optional.push(part(form, first, &rest[..end]));
        } else if end > 0 {
            shown.push(part(form, first, &rest[..end]));
        }
    }
    html! { <>{ for shown }{ for optional }</> }
}

fn parameter(form: &Form<'_>, state: &ControlState) -> Html {
    let entry = Entry::find(&form.entries, &state.name);
    html! {
        <div key={state.name.clone()} class={classes!(form.props.editing.then_some("offered"))}>
            if form.props.editing { { in_front(form, state) } }
            <Control control={state.clone()} {entry} dispatch={form.props.dispatch.clone()} />
            <div class="usual">{ provenance(form, state) }{ usual(form, state) }{ about(form, state) }</div>
            { latency_import(form, state) }
        </div>
    }
}

/// Says whether the value of an imported scenario is measured, declared or assumed.
fn provenance(form: &Form<'_>, state: &ControlState) -> Html {
    let Some((path, mark)) = form.provenance.iter().find(|(path, _)| *path == state.name) else {
        return Html::default();
    };
    html! { <span class={classes!("provenance", mark.clone())} data-provenance={path.clone()}>{ mark }</span> }
}

/// Below a distribution, the import of measured latencies: an element of `static/products.js`, which loads when it is opened.
fn latency_import(form: &Form<'_>, state: &ControlState) -> Html {
    if state.editor != Editor::Text || state.text.parse::<Distribution>().is_err() {
        return Html::default();
    }
    let dispatch = form.props.dispatch.clone();
    let onclick = move |_: MouseEvent| {
        let dispatch = dispatch.clone();
        spawn_local(async move {
            if let Err(problem) = scripts::call_tools("loadTools", &JsValue::NULL).await {
                dispatch.dispatch(Action::Problem(problem));
            }
        });
    };
    let dispatch = form.props.dispatch.clone();
    let onchange =
        move |event: Event| dispatch.dispatch(Action::Change(scripts::settings_of(&event)));
    html! {
        <details class="latency-import">
            <summary {onclick}>{ "Import measured latencies" }</summary>
            <netsplit-latencies path={state.name.clone()} {onchange} />
        </details>
    }
}

/// Makes a control of a parameter, or takes it away from the controls.
fn in_front(form: &Form<'_>, state: &ControlState) -> Html {
    let is_there = form.controls.contains(&state.name);
    let (path, dispatch) = (state.name.clone(), form.props.dispatch.clone());
    let toggle = move |_: MouseEvent| dispatch.dispatch(Action::Edit(Edit::Control(path.clone())));
    html! {
        <button type="button" class="tiny" aria-pressed={is_there.to_string()} aria-label={format!("Show {} as a control", state.label)}
            title="Show this parameter in the Controls panel" onclick={toggle}>{ Icon::Pin.draw() }</button>
    }
}

/// Policies of products for a parameter or a group.
fn rows(form: &Form<'_>, state: &ControlState) -> Vec<Usual> {
    let own = |one: &&Usual| one.path == state.name;
    let applied = |one: &Usual| Usual {
        text: one.applied_to(&state.text),
        ..one.clone()
    };
    form.props.usual.iter().filter(own).map(applied).collect()
}

/// A choice among what products do, if they do anything.
fn usual(form: &Form<'_>, state: &ControlState) -> Html {
    let rows = rows(form, state);
    if rows.is_empty() {
        return Html::default();
    }
    let chosen = rows.iter().find(|one| one.text == state.text);
    let option = |one: &Usual| {
        let is_chosen = chosen == Some(one);
        html! { <option key={one.product.clone()} value={one.text.clone()} selected={is_chosen}>{ &one.product }</option> }
    };
    let options: Html = rows.iter().map(option).collect();
    let (path, dispatch) = (state.name.clone(), form.props.dispatch.clone());
    let choose = move |event: Event| {
        dispatch.dispatch(Action::Change(vec![(
            path.clone(),
            crate::ui::chosen(&event),
        )]));
    };
    html! {
        <select aria-label={format!("{}: use a product default", state.label)} onchange={choose}>
            <option value={state.text.clone()} selected={chosen.is_none()}>{ "Product default\u{2026}" }</option>
            { options }
        </select>
    }
}

/// The products that a parameter or a group is as in.
fn about(form: &Form<'_>, state: &ControlState) -> Html {
    let rows = rows(form, state).into_iter();
    let chosen = rows.filter(|one| one.text == state.text);
    chosen
        .map(|one| html! { <p key={one.product}>{ one.about }</p> })
        .collect()
}

/// Sets a whole group.
fn setter(form: &Form<'_>, state: &ControlState, text: &'static str) -> Callback<MouseEvent> {
    let (name, dispatch) = (state.name.clone(), form.props.dispatch.clone());
    Callback::from(move |_| {
        dispatch.dispatch(Action::Set {
            name: name.clone(),
            text: text.to_owned(),
            dragging: false,
        });
    })
}

/// A group that is there; one that always is begins closed.
fn part(form: &Form<'_>, state: &ControlState, inside: &[ControlState]) -> Html {
    html! {
        <details key={state.name.clone()} class="part" data-part={state.name.clone()} open={state.optional}>
            <summary>{ &state.label }</summary>
            <div class="row usual">
                { usual(form, state) }
                <span class="gap" />
                if state.optional {
                    <button type="button" class="tiny" aria-label={format!("Remove {}", state.label)}
                        onclick={setter(form, state, "none")}>{ "Remove" }</button>
                }
            </div>
            <div class="usual">{ about(form, state) }</div>
            <p class="help">{ &state.help }</p>
            { refusal(form, state) }
            { group(form, inside) }
        </details>
    }
}

/// A group that may be added.
fn offer(form: &Form<'_>, state: &ControlState) -> Html {
    html! {
        <div key={state.name.clone()} class="offer">
            <div class="row usual">
                <button type="button" data-add={state.name.clone()} onclick={setter(form, state, "default")}>
                    { Icon::Closer.draw() }{ &state.label }
                </button>
                <span class="gap" />
                { usual(form, state) }
            </div>
            <p>{ &state.help }</p>
            { refusal(form, state) }
        </div>
    }
}

fn refusal(form: &Form<'_>, state: &ControlState) -> Html {
    let Some(problem) = Entry::find(&form.entries, &state.name).and_then(|entry| entry.problem)
    else {
        return Html::default();
    };
    html! { <p class="refusal" role="status">{ problem }</p> }
}
