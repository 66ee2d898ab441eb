//! Notices about the run, and the reasons why a scenario is invalid.

use netsplit_base::params::Issue;
use netsplit_scenario::internal::standard_path;
use yew::prelude::*;

use crate::store::{State, finding};

pub(crate) const STALE_RESULTS_NOTICE: &str = "The current settings are invalid. The results shown are from the last run with valid settings.";

/// The number of notices shown before the rest are collapsed.
const VISIBLE_NOTICES: usize = 3;

/// The placeholder or error shown until a run has completed.
pub(crate) fn first_run_placeholder(state: &State) -> Html {
    if state.runs.issues().0.is_empty() {
        let message = if state.runs.is_broken() {
            "The simulation has no results."
        } else {
            "Starting the simulation\u{2026}"
        };
        return html! { <p class="nothing" role="status">{ message }</p> };
    }
    validation_errors(state, "This scenario is invalid.")
}

/// Formats a validation error, using the standard key names in its path.
pub(crate) fn issue_text(issue: &Issue) -> String {
    Issue { path: standard_path(&issue.path), problem: issue.problem.clone() }.to_string()
}

/// Lists the validation errors, if any.
pub(crate) fn validation_errors(state: &State, heading: &str) -> Html {
    if !state.is_stale() {
        return Html::default();
    }
    let text = state.issues().0.iter().map(issue_text);
    html! {
        <div class="refused" role="alert">
            <b>{ heading }</b>
            <ul>{ for text.map(|text| html! { <li key={text.clone()}>{ text }</li> }) }</ul>
        </div>
    }
}

/// The run's notices. All but the first few are collapsed.
pub(crate) fn notices(state: &State) -> Html {
    let caveats = finding::caveats(state, state.runs.caveats());
    let run_caveats = caveats.iter().filter(|caveat| caveat.is_about(None));
    let messages: Vec<_> = run_caveats.map(ToString::to_string).collect();
    if messages.is_empty() {
        return Html::default();
    }
    let (visible, collapsed) = messages.split_at(messages.len().min(VISIBLE_NOTICES));
    let list = |text: &[String]| {
        html! { <ul>{ for text.iter().map(|text| html! { <li key={text.clone()}>{ crate::ui::format_notice(text) }</li> }) }</ul> }
    };
    html! {
        <div class="notices" role="status">
            { list(visible) }
            if !collapsed.is_empty() {
                <details><summary>{ format!("Show {} more", collapsed.len()) }</summary>{ list(collapsed) }</details>
            }
        </div>
    }
}
