//! Notices about the run, and the reasons why a scenario is invalid.

use netsplit_base::params::Issue;
use netsplit_scenario::scenario::standard_path;
use yew::prelude::*;

use crate::store::State;

pub(crate) const STALE_RESULTS_NOTICE: &str = "The current settings are invalid. The results shown are from the last run with valid settings.";

/// The number of notices shown before the rest are collapsed.
const VISIBLE_NOTICES: usize = 1;

/// Formats a validation error, using the standard key names in its path.
pub(crate) fn issue_text(issue: &Issue) -> String {
    Issue::new(standard_path(&issue.path), issue.problem.clone()).to_string()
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
    let caveats = state
        .runs
        .summary()
        .map_or_else(Vec::new, |summary| state.findings.caveats(state.runs.shown_id(), summary));
    let run_caveats = caveats.iter().filter(|caveat| caveat.is_about(None));
    let messages: Vec<_> = run_caveats.map(ToString::to_string).collect();
    if messages.is_empty() {
        return Html::default();
    }
    let (visible, collapsed) = messages.split_at(messages.len().min(VISIBLE_NOTICES));
    let list = |text: &[String]| {
        html! { <ul>{ for text.iter().map(|text| html! { <li key={text.clone()}>{ text }</li> }) }</ul> }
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
