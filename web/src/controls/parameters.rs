//! The form for all parameters under a path. Optional groups can be added and removed.

use js_sys::futures::spawn_local;
use netsplit_base::random::Distribution;
use netsplit_scenario::scenario::{ControlState, Widget};
use netsplit_session::editor::Edit;
use netsplit_session::session::Design;
use wasm_bindgen::JsValue;
use yew::prelude::*;

use super::field::{Control, set_on_click};
use super::pin::PinSetting;
use super::product_defaults::ProductDefault;
use crate::browser::scripts;
use crate::store::{Action, Dispatch, ErrorsMessage, FieldInput};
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
    /// Default values from real products.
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
    let shows_help = use_state(|| false);
    let listing = use_query(Some(queries::Parameters {
        paths: props.paths.clone(),
        calls: props.calls.clone(),
        scenario: props.design.json(),
        original: props.original.json(),
    }));
    let form = FormContext {
        props,
        entries: use_entries(&props.entries, listing.is_current),
        control_paths: &listing.value.controls,
        provenance: &listing.value.provenance,
        inherited_paths: &listing.value.inherited,
        inactive_reasons: &listing.value.inactive,
    };
    if props.original.locks().is_some() {
        return challenge_form(&form, &listing.value);
    }
    let parameter_groups = &listing.value.groups;
    let toggle = {
        let shows_help = shows_help.clone();
        move |_: MouseEvent| shows_help.set(!*shows_help)
    };
    html! {
        <>
        <div class={classes!("primary-fields", shows_help.then_some("explained"))}>
            { for listing.value.primary.iter().map(|state| parameter_field(&form, state)) }
        </div>
        { props.children.clone() }
        if !parameter_groups.is_empty() {
        <div class={classes!("parameters", shows_help.then_some("explained"))}>
            <div class="row">
                <h3>{ "Parameters" }</h3>
                <span class="gap" />
                <button type="button" class="tiny" aria-pressed={shows_help.to_string()} onclick={toggle}>{ "Show help" }</button>
            </div>
            { for parameter_groups.iter().enumerate().map(|(index, states)| path_section(&form, index, states)) }
        </div>
        }
        </>
    }
}

/// Renders the form for a challenge: editable parameters first, then locked ones.
fn challenge_form(form: &FormContext<'_>, listing: &queries::Listing) -> Html {
    let parameters = || listing.primary.iter().chain(listing.groups.iter().flatten());
    let is_locked = |state: &&ControlState| lock::is_locked(&form.props.original, &state.name);
    let has_editable = |state: &&ControlState| {
        let child_prefix = format!("{}.", state.name);
        !is_locked(state)
            || parameters().any(|inner| inner.name.starts_with(&child_prefix) && !is_locked(&inner))
    };
    let editable: Vec<_> = parameters().filter(has_editable).cloned().collect();
    let locked: Vec<_> = parameters().filter(is_locked).cloned().collect();
    html! {
        <>
        <div class="parameters explained">
            { parameter_list(form, &editable) }
            if !locked.is_empty() {
                <details class="part"><summary>{ "Locked settings" }</summary>{ lock::locked_fieldset(parameter_list(form, &locked)) }</details>
            }
        </div>
        { form.props.children.clone() }
        </>
    }
}

/// Data shared by all fields.
struct FormContext<'a> {
    props: &'a ParametersProps,
    entries: Vec<FieldInput>,
    /// Paths of the parameters that are controls.
    control_paths: &'a [String],
    provenance: &'a [(String, String)],
    /// Paths of the parameters whose value is the default of a named product.
    inherited_paths: &'a [String],
    /// The path of each parameter that has no effect now, with the reason.
    inactive_reasons: &'a [(String, String)],
}

/// Retains accepted inputs until the listing is refreshed, so that a slider does not jump back.
#[hook]
pub(crate) fn use_entries(entries: &[FieldInput], is_listing_current: bool) -> Vec<FieldInput> {
    let retained_inputs = use_mut_ref(Vec::<FieldInput>::new);
    let mut retained_inputs = retained_inputs.borrow_mut();
    retained_inputs.retain(|old| {
        !is_listing_current
            && old.problem.is_none()
            && FieldInput::find(entries, &old.name).is_none()
    });
    retained_inputs.extend_from_slice(entries);
    retained_inputs.clone()
}

/// The parameters under one path. Later sections use the path's first segment as a heading.
fn path_section(form: &FormContext<'_>, index: usize, states: &[ControlState]) -> Html {
    let heading = states.first().and_then(|state| state.name.split('.').next());
    html! {
        <div key={index}>
            if index > 0 {
                <h4>{ heading.unwrap_or_default() }</h4>
            }
            { parameter_list(form, states) }
        </div>
    }
}

/// Renders parameters in order, followed by the optional groups.
fn parameter_list(form: &FormContext<'_>, mut states: &[ControlState]) -> Html {
    let mut required_fields = Vec::new();
    let mut optional_groups = Vec::new();
    while let Some((first, rest)) = states.split_first() {
        let child_prefix = format!("{}.", first.name);
        let is_outside = |state: &ControlState| !state.name.starts_with(&child_prefix);
        let child_count = rest.iter().position(is_outside).unwrap_or(rest.len());
        states = &rest[child_count..];
        if first.editor != Widget::Part {
            required_fields.push(parameter_field(form, first));
        } else if first.text == "none" {
            optional_groups.push(add_group_button(form, first));
        } else if first.optional {
            optional_groups.push(group_section(form, first, &rest[..child_count]));
        } else if child_count > 0 {
            required_fields.push(group_section(form, first, &rest[..child_count]));
        }
    }
    html! { <>{ for required_fields }{ for optional_groups }</> }
}

fn parameter_field(form: &FormContext<'_>, state: &ControlState) -> Html {
    let entry = FieldInput::find(&form.entries, &state.name);
    let inactive_reason = inactive_reason(form, state);
    html! {
        <div key={state.name.clone()} class={classes!("setting", inactive_reason.is_some().then_some("inactive"))}>
            <Control control={state.clone()} in_panel=true {entry} dispatch={form.props.dispatch.clone()} />
            if form.props.editing {
                { pin_button(form, state) }
            } else if !state.name.starts_with("controls.") {
                <PinSetting name={state.name.clone()} label={state.label.clone()} dispatch={form.props.dispatch.clone()} />
            }
            { for inactive_reason }
            <div class="usual">{ provenance_badge(form, state) }{ defaults_dropdown(form, state) }{ preset_descriptions(form, state) }</div>
            { latency_import(form, state) }
        </div>
    }
}

/// Explains why a parameter has no effect. It stays editable, because the user may enable its prerequisite next.
fn inactive_reason(form: &FormContext<'_>, state: &ControlState) -> Option<Html> {
    let (_, reason) = form.inactive_reasons.iter().find(|(path, _)| *path == state.name)?;
    Some(html! { <p class="hint need">{ reason.replace('`', "") }</p> })
}

/// Renders a badge that says whether an imported value was measured, declared or assumed.
fn provenance_badge(form: &FormContext<'_>, state: &ControlState) -> Html {
    let Some((path, mark)) = form.provenance.iter().find(|(path, _)| *path == state.name) else {
        return Html::default();
    };
    html! { <span class={classes!("provenance", mark.clone())} data-provenance={path.clone()}>{ mark }</span> }
}

/// Renders the importer of measured latencies below a distribution field. Its custom element, from `static/products.js`, loads when the user expands
/// it.
fn latency_import(form: &FormContext<'_>, state: &ControlState) -> Html {
    if state.editor != Widget::Text || state.text.parse::<Distribution>().is_err() {
        return Html::default();
    }
    let dispatch = form.props.dispatch.clone();
    let onclick = move |_: MouseEvent| {
        let dispatch = dispatch.clone();
        spawn_local(async move {
            if let Err(problem) = scripts::call_tools("loadTools", &JsValue::NULL).await {
                dispatch.dispatch(Action::Errors(ErrorsMessage::Report(problem)));
            }
        });
    };
    let onchange =
        form.props.dispatch.callback(|event| Action::Change(scripts::settings_of(&event)));
    html! {
        <details class="latency-import">
            <summary {onclick}>{ "Import measured latencies" }</summary>
            <netsplit-latencies path={state.name.clone()} {onchange} />
        </details>
    }
}

/// A button that adds a parameter to the controls or removes it.
fn pin_button(form: &FormContext<'_>, state: &ControlState) -> Html {
    let is_pinned = form.control_paths.contains(&state.name);
    let path = state.name.clone();
    let toggle = form.props.dispatch.callback(move |_| Action::Edit(Edit::Control(path.clone())));
    html! {
        <button type="button" class="pin" aria-pressed={is_pinned.to_string()} aria-label={format!("Show {} as a control", state.label)}
            title="Add this parameter to the controls of the design" onclick={toggle}>{ Icon::Pin.draw() }</button>
    }
}

/// The product defaults for a parameter or group.
fn available_defaults(form: &FormContext<'_>, state: &ControlState) -> Vec<ProductDefault> {
    let has_path = |preset: &&ProductDefault| preset.path == state.name;
    let with_applied_text = |preset: &ProductDefault| ProductDefault {
        text: preset.applied_to(&state.text),
        ..preset.clone()
    };
    form.props.presets.iter().filter(has_path).map(with_applied_text).collect()
}

/// True if a product's default is the value that the design states. Other products share an inherited value only by coincidence.
fn is_matching(form: &FormContext<'_>, state: &ControlState, preset: &ProductDefault) -> bool {
    preset.text == state.text && !form.inherited_paths.contains(&state.name)
}

/// A drop-down list of product defaults, if there are any.
fn defaults_dropdown(form: &FormContext<'_>, state: &ControlState) -> Html {
    let available_defaults = available_defaults(form, state);
    if available_defaults.is_empty() {
        return Html::default();
    }
    let current_preset = available_defaults.iter().find(|preset| is_matching(form, state, preset));
    let option = |preset: &ProductDefault| {
        let is_chosen = current_preset == Some(preset);
        html! { <option key={preset.product.clone()} value={preset.text.clone()} selected={is_chosen}>{ &preset.product }</option> }
    };
    let options: Html = available_defaults.iter().map(option).collect();
    let path = state.name.clone();
    let choose = form.props.dispatch.callback(move |event| {
        Action::Change(vec![(path.clone(), crate::ui::select_value(&event))])
    });
    html! {
        <select aria-label={format!("{}: use a product default", state.label)} onchange={choose}>
            <option value={state.text.clone()} selected={current_preset.is_none()}>{ "Product default\u{2026}" }</option>
            { options }
        </select>
    }
}

/// Describes the product defaults that match the current value.
fn preset_descriptions(form: &FormContext<'_>, state: &ControlState) -> Html {
    let matching_presets =
        available_defaults(form, state).into_iter().filter(|it| is_matching(form, state, it));
    matching_presets.map(|preset| html! { <p key={preset.product}>{ preset.about }</p> }).collect()
}

/// Renders an existing group. Required groups start collapsed, except for node groups in a challenge, which have few settings.
fn group_section(form: &FormContext<'_>, state: &ControlState, members: &[ControlState]) -> Html {
    html! {
        <details key={state.name.clone()} class="part" data-part={state.name.clone()} open={state.optional || form.props.original.locks().is_some() && state.name.starts_with("nodes.")}>
            <summary>{ &state.label }</summary>
            <div class="row usual">
                { defaults_dropdown(form, state) }
                <span class="gap" />
                if state.optional {
                    <button type="button" class="tiny" aria-label={format!("Remove {}", state.label)}
                        onclick={set_on_click(&form.props.dispatch, state, "none")}>{ "Remove" }</button>
                }
            </div>
            <div class="usual">{ preset_descriptions(form, state) }</div>
            <p class="help">{ &state.help }</p>
            { for inactive_reason(form, state) }
            { error_message(form, state) }
            { parameter_list(form, members) }
        </details>
    }
}

/// A button that adds an optional group.
fn add_group_button(form: &FormContext<'_>, state: &ControlState) -> Html {
    html! {
        <div key={state.name.clone()} class="offer">
            <div class="row usual">
                <button type="button" data-add={state.name.clone()} onclick={set_on_click(&form.props.dispatch, state, "default")}>
                    { Icon::ZoomIn.draw() }{ &state.label }
                </button>
                <span class="gap" />
                { defaults_dropdown(form, state) }
            </div>
            <p>{ &state.help }</p>
            { error_message(form, state) }
        </div>
    }
}

fn error_message(form: &FormContext<'_>, state: &ControlState) -> Html {
    let Some(problem) =
        FieldInput::find(&form.entries, &state.name).and_then(|entry| entry.problem)
    else {
        return Html::default();
    };
    html! { <p class="refusal" role="status">{ problem }</p> }
}
