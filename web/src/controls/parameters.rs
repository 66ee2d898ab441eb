//! The form for all parameters under a path. Optional groups can be added and removed.

use js_sys::futures::spawn_local;
use netsplit_base::luck::Distribution;
use netsplit_model::scenario::{ControlState, Editor};
use netsplit_session::editor::Edit;
use netsplit_session::session::Design;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use super::field::Control;
use super::product_defaults::ProductDefault;
use crate::browser::scripts;
use crate::store::{Action, Dispatch, FieldInput};
use crate::ui::icon::Icon;
use crate::ui::lock;
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct ParametersProps {
    /// Scenario paths whose parameters are listed.
    pub paths: Vec<String>,
    pub design: Shared<Design>,
    /// The scenario that changes are compared with.
    pub original: Shared<Design>,
    /// Field values that are pending or were rejected.
    pub entries: Shared<Vec<FieldInput>>,
    /// True to offer pinning each parameter as a control.
    #[prop_or_default]
    pub editing: bool,
    /// The name and label of each call whose timeout is shown too.
    #[prop_or_default]
    pub calls: Vec<(String, String)>,
    /// Defaults of products.
    #[prop_or_default]
    pub presets: Shared<Vec<ProductDefault>>,
    /// The content between the primary parameters and the others.
    #[prop_or_default]
    pub children: Html,
    pub dispatch: Dispatch,
}

/// The parameter form, with a toggle for help text.
#[component]
pub(crate) fn Parameters(props: &ParametersProps) -> Html {
    let explained = use_state(|| false);
    let listing = use_query(Some(queries::Parameters {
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
        inactive: &listing.value.inactive,
    };
    if props.original.locks().is_some() {
        return challenge_form(&form, &listing.value);
    }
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
            { for listed.iter().enumerate().map(|(index, states)| path_section(&form, index, states)) }
        </div>
        }
        </>
    }
}

/// The form in a challenge: the editable parameters, then the locked ones.
fn challenge_form(form: &Form<'_>, listing: &queries::Listing) -> Html {
    let parameters = || {
        listing
            .primary
            .iter()
            .chain(listing.groups.iter().flatten())
    };
    let is_locked = |state: &&ControlState| lock::is_locked(&form.props.original, &state.name);
    let has_editable = |state: &&ControlState| {
        let below = format!("{}.", state.name);
        !is_locked(state)
            || parameters().any(|inner| inner.name.starts_with(&below) && !is_locked(&inner))
    };
    let editable: Vec<_> = parameters().filter(has_editable).cloned().collect();
    let locked: Vec<_> = parameters().filter(is_locked).cloned().collect();
    html! {
        <>
        <div class="parameters explained">
            { group(form, &editable) }
            if !locked.is_empty() {
                <details class="part"><summary>{ "Locked settings" }</summary>{ lock::locked(group(form, &locked)) }</details>
            }
        </div>
        { form.props.children.clone() }
        </>
    }
}

/// Data shared by all fields.
struct Form<'a> {
    props: &'a ParametersProps,
    entries: Vec<FieldInput>,
    /// Paths of the parameters that are controls.
    controls: &'a [String],
    provenance: &'a [(String, String)],
    /// The path of each parameter that has no effect now, with the reason.
    inactive: &'a [(String, String)],
}

/// Retains accepted inputs until the listing is refreshed, so that a slider does not jump back.
#[hook]
fn use_entries(entries: &[FieldInput], is_listed: bool) -> Vec<FieldInput> {
    let shown = use_mut_ref(Vec::<FieldInput>::new);
    let mut shown = shown.borrow_mut();
    shown.retain(|old| {
        !is_listed && old.problem.is_none() && FieldInput::find(entries, &old.name).is_none()
    });
    shown.extend_from_slice(entries);
    shown.clone()
}

/// The parameters under one path. Later sections use the path's first segment as a heading.
fn path_section(form: &Form<'_>, index: usize, states: &[ControlState]) -> Html {
    let first = states
        .first()
        .and_then(|state| state.name.split('.').next());
    html! {
        <div key={index}>
            if index > 0 {
                <h4>{ first.unwrap_or_default() }</h4>
            }
            { group(form, states) }
        </div>
    }
}

/// Renders parameters in order, followed by the optional groups.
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
            optional.push(add_group_button(form, first));
        } else if first.optional {
            optional.push(part(form, first, &rest[..end]));
        } else if end > 0 {
            shown.push(part(form, first, &rest[..end]));
        }
    }
    html! { <>{ for shown }{ for optional }</> }
}

fn parameter(form: &Form<'_>, state: &ControlState) -> Html {
    let entry = FieldInput::find(&form.entries, &state.name);
    let inactive_reason = inactive_reason(form, state);
    html! {
        <div key={state.name.clone()} class={classes!(form.props.editing.then_some("offered"), inactive_reason.is_some().then_some("inactive"))}>
            if form.props.editing { { pin_button(form, state) } }
            <Control control={state.clone()} {entry} dispatch={form.props.dispatch.clone()} />
            { for inactive_reason }
            <div class="usual">{ provenance(form, state) }{ presets(form, state) }{ about(form, state) }</div>
            { latency_import(form, state) }
        </div>
    }
}

/// Explains why a parameter has no effect. It stays editable, because the user may enable its prerequisite next.
fn inactive_reason(form: &Form<'_>, state: &ControlState) -> Option<Html> {
    let (_, reason) = form.inactive.iter().find(|(path, _)| *path == state.name)?;
    Some(html! { <p class="hint need">{ reason.replace('`', "") }</p> })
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

/// A button that adds a parameter to the controls or removes it.
fn pin_button(form: &Form<'_>, state: &ControlState) -> Html {
    let is_there = form.controls.contains(&state.name);
    let (path, dispatch) = (state.name.clone(), form.props.dispatch.clone());
    let toggle = move |_: MouseEvent| dispatch.dispatch(Action::Edit(Edit::Control(path.clone())));
    html! {
        <button type="button" class="tiny" aria-pressed={is_there.to_string()} aria-label={format!("Show {} as a control", state.label)}
            title="Show this parameter in the Controls panel" onclick={toggle}>{ Icon::Pin.draw() }</button>
    }
}

/// The product defaults for a parameter or group.
fn rows(form: &Form<'_>, state: &ControlState) -> Vec<ProductDefault> {
    let has_path = |preset: &&ProductDefault| preset.path == state.name;
    let applied = |preset: &ProductDefault| ProductDefault {
        text: preset.applied_to(&state.text),
        ..preset.clone()
    };
    form.props
        .presets
        .iter()
        .filter(has_path)
        .map(applied)
        .collect()
}

/// A drop-down list of product defaults, if there are any.
fn presets(form: &Form<'_>, state: &ControlState) -> Html {
    let rows = rows(form, state);
    if rows.is_empty() {
        return Html::default();
    }
    let chosen = rows.iter().find(|preset| preset.text == state.text);
    let option = |preset: &ProductDefault| {
        let is_chosen = chosen == Some(preset);
        html! { <option key={preset.product.clone()} value={preset.text.clone()} selected={is_chosen}>{ &preset.product }</option> }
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

/// Describes the product defaults that match the current value.
fn about(form: &Form<'_>, state: &ControlState) -> Html {
    let rows = rows(form, state).into_iter();
    let chosen = rows.filter(|preset| preset.text == state.text);
    chosen
        .map(|preset| html! { <p key={preset.product}>{ preset.about }</p> })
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

/// An existing group. Required groups start collapsed, except those of a node in a challenge, which has few settings.
fn part(form: &Form<'_>, state: &ControlState, inside: &[ControlState]) -> Html {
    html! {
        <details key={state.name.clone()} class="part" data-part={state.name.clone()} open={state.optional || form.props.original.locks().is_some() && state.name.starts_with("nodes.")}>
            <summary>{ &state.label }</summary>
            <div class="row usual">
                { presets(form, state) }
                <span class="gap" />
                if state.optional {
                    <button type="button" class="tiny" aria-label={format!("Remove {}", state.label)}
                        onclick={setter(form, state, "none")}>{ "Remove" }</button>
                }
            </div>
            <div class="usual">{ about(form, state) }</div>
            <p class="help">{ &state.help }</p>
            { for inactive_reason(form, state) }
            { refusal(form, state) }
            { group(form, inside) }
        </details>
    }
}

/// A button that adds an optional group.
fn add_group_button(form: &Form<'_>, state: &ControlState) -> Html {
    html! {
        <div key={state.name.clone()} class="offer">
            <div class="row usual">
                <button type="button" data-add={state.name.clone()} onclick={setter(form, state, "default")}>
                    { Icon::ZoomIn.draw() }{ &state.label }
                </button>
                <span class="gap" />
                { presets(form, state) }
            </div>
            <p>{ &state.help }</p>
            { refusal(form, state) }
        </div>
    }
}

fn refusal(form: &Form<'_>, state: &ControlState) -> Html {
    let Some(problem) =
        FieldInput::find(&form.entries, &state.name).and_then(|entry| entry.problem)
    else {
        return Html::default();
    };
    html! { <p class="refusal" role="status">{ problem }</p> }
}
