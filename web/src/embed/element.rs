//! Connects an embed to its `<netsplit-lab>` element: applies the element's attribute changes and reports results to it.

use netsplit_base::caveat::CaveatCode;
use netsplit_base::summary::Summary;
use netsplit_base::time::Span;
use netsplit_labs::link::completeness::is_boundary_name;
use netsplit_labs::link::is_view_name;
use netsplit_labs::link::tracking::is_tracking_name;
use netsplit_scenario::censoring::value_text;
use netsplit_scenario::scenario::reserved::RESERVED_NAMES;
use netsplit_session::session::Design;
use netsplit_session::session::checks::outcome_word;
use netsplit_session::session::simple_view::{all_controls, raised_part_sliders};
use serde_json::Value;
use wasm_bindgen::prelude::Closure;
use yew::prelude::*;

use crate::browser::host;
use crate::browser::theme::Theme;
use crate::store::{Action, State, StateHandle};
use netsplit_session::screen::lesson::Step;

/// Applies attribute changes from the host element and reports each final result to it. Does nothing without a host.
#[hook]
pub(super) fn use_element(state: &StateHandle) {
    let dispatch = state.dispatcher();
    use_effect_with((), move |()| {
        let apply = move |name: String, value: String| {
            let action = action_for_param(name, value);
            action.map(|action| dispatch.dispatch(action)).is_some()
        };
        let apply = Closure::<dyn Fn(String, String) -> bool>::new(apply);
        host::call("connect", &apply.into_js_value());
    });
    let last_reported_run = use_mut_ref(|| 0);
    let awaits_seeds = state
        .shown_summaries()
        .iter()
        .any(|summary| summary.caveats.iter().any(|caveat| caveat.code == CaveatCode::Pending));
    let is_final = state.is_settled() && !state.race.is_pending(&state.settings) && !awaits_seeds;
    if let Some(summary) = state.runs.summary().filter(|_| is_final)
        && last_reported_run.replace(state.runs.shown_id()) != state.runs.shown_id()
        && host::is_present()
    {
        host::call("report", &result_event_detail(state, summary).to_string().into());
    }
}

fn is_setting(name: &str) -> bool {
    !is_view_name(name)
        && !is_boundary_name(name)
        && !is_tracking_name(name)
        && !RESERVED_NAMES.contains(&name)
}

/// Whether the element sets a lesson step or a setting by attribute. If so, the initial step replaces the settings, just as a step assigned later
/// would.
pub(crate) fn step_replaces_settings() -> bool {
    let names = host::string_property("attributes").unwrap_or_default();
    names.split_whitespace().any(|name| name == "step" || is_setting(name))
}

/// Returns the action that changes a link parameter. Returns `None` if the link must be reopened instead; reopening also reports invalid values.
fn action_for_param(name: String, text: String) -> Option<Action> {
    Some(match name.as_str() {
        "theme" => Action::Theme(Theme::named(&text)?),
        "heading" => Action::Title(text),
        "seed" => Action::Seed(text.parse().ok()?),
        "t" => Action::Seek(text.parse::<Span>().ok()?.as_secs()),
        "step" => Action::Step(Step::Try(text.parse::<u32>().ok()?.checked_sub(1)?)),
        "autoplay" if text == "0" || text == "1" => Action::Play(text == "1"),
        other if !is_setting(other) => return None,
        _ => Action::Set { name, text, dragging: false },
    })
}

/// Builds the `detail` of the `result` event. If several designs are compared, the top level describes the first design and `designs` describes all of
/// them.
fn result_event_detail(state: &State, summary: &Summary) -> Value {
    let mut first_result = None;
    let mut designs = serde_json::Map::new();
    for variant in state.race.variants() {
        let variant_result = variant.run().map(|run| {
            let mut result = result_json(state, &run.design, &run.summary);
            result["seed"] = run.seed.into();
            result
        });
        // A link's `baseline` comes first, but the link's own run is its result.
        if state.race.edited().is_none() {
            first_result.get_or_insert_with(|| variant_result.clone());
        }
        designs.insert(variant.name.clone(), variant_result.unwrap_or_default());
    }
    let mut detail =
        first_result.flatten().unwrap_or_else(|| result_json(state, state.design(), summary));
    detail["designs"] = designs.into();
    detail
}

fn result_json(state: &State, design: &Design, summary: &Summary) -> Value {
    let mut result = Value::Null;
    for key in ["metrics", "verdicts", "objectives", "warnings", "controls"] {
        result[key] = Value::Object(serde_json::Map::new());
    }
    for metric in &summary.metrics {
        let entry = &mut result["metrics"][metric.id.as_str()];
        entry["name"] = metric.name.as_str().into();
        entry["value"] = metric.value.into();
        entry["text"] = value_text(metric).into();
    }
    for verdict in &summary.verdicts {
        result["verdicts"][verdict.id.as_str()] = outcome_word(verdict.holds).into();
    }
    for slo in &summary.objectives {
        result["objectives"][slo.want.as_str()] = outcome_word(slo.holds).into();
        let warnings = summary.warning(&slo.want).into_iter();
        result["warnings"][slo.want.as_str()] =
            warnings.map(|caveat| caveat.text.clone()).collect();
    }
    for control in [all_controls(design), raised_part_sliders(design)].concat() {
        result["controls"][control.name.as_str()] = control.text.as_str().into();
    }
    result["seed"] = state.seed().into();
    result["truncated"] = summary.truncated.clone().into();
    let missing_message = state.errors.load_error().map(|missing| &missing.message);
    result["problems"] = state.errors.problems().iter().chain(missing_message).cloned().collect();
    result
}
