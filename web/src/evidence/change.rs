//! The one statement about a run: a written text if the run has one, or else its diagnosis or the effect of the last change.

use gloo_timers::callback::Timeout;

use netsplit_analysis::internal::fits_statement;
use netsplit_session::internal::{Check, Finding, checks};
use netsplit_session::session::Design;
use yew::prelude::*;

use crate::browser::host;
use crate::store::{Action, Dialog, DispatchExt, FaultList, State, StateHandle, finding};
use crate::ui::fitted::Fitted;
use crate::workers::session::SessionClient;

/// The debounce delay, in milliseconds, before a run is explained while a slider is being dragged.
const DEBOUNCE_MS: u32 = 120;

/// The CSS class of a statement that has not arrived yet.
const PENDING: &str = "is-pending";

pub(crate) const ABORTED_STATEMENT: &str =
    "These settings have no result. The dimmed results are from an earlier run.";

/// Requests the run's explanation from the worker. When designs run side by side (a race), one design's own worker computes it instead.
#[hook]
pub(crate) fn use_explanation(state: &StateHandle, client: &SessionClient) {
    use_memo(finding::wanted_key(state).filter(|key| key.variant.is_none()), |key| {
        let request = finding::request(state, key.clone()?);
        let client = client.clone();
        if !state.settings.is_dragging() {
            client.find(&request);
            return None;
        }
        Some(Timeout::new(DEBOUNCE_MS, move || client.find(&request)))
    });
}

/// Renders the trigger and the cause; `None` if they do not apply or both are unknown.
fn diagnosis(state: &State) -> Option<Html> {
    let diagnosis = state.findings.diagnosis_of(state.runs.shown_id());
    let parts = &diagnosis.filter(|_| finding::shows_diagnosis(state))?.parts;
    let lines = parts.iter().map(|(label, text)| html! { <span class="why-part"><b>{ label }{ ":" }</b>{ " " }{ text }{ " " }</span> });
    (!parts.is_empty()).then(|| lines.collect())
}

/// The button that starts the search for a fix. A block and a downloaded file cannot load the tools.
pub(crate) fn fix_button(state: &StateHandle) -> Html {
    if !finding::misses_own_slo(state) || state.lacks_results() || host::is_present() {
        return Html::default();
    }
    let onclick = state.dispatcher().callback(|_| Action::ShowDialog(Some(Dialog::Fix)));
    html! { <button type="button" class="find-fix" {onclick}>{ "Find a fix" }</button> }
}

/// Renders a finding's statement, with the first mention of its cause's place in bold.
pub(crate) fn emphasised(finding: &Finding) -> Html {
    let says = finding.says.as_str();
    let mention = finding.topic.place_labels.iter().find_map(|label| {
        let (before, after) = says.split_once(label.as_str())?;
        let is_word =
            !before.ends_with(char::is_alphanumeric) && !after.starts_with(char::is_alphanumeric);
        is_word.then(|| html! { <>{ before }<b>{ label }</b>{ after }</> })
    });
    mention.unwrap_or_else(|| html! { { says } })
}

/// The words of the written or measured statement.
fn plain_text(state: &State) -> &str {
    let before = finding::comparison_run(state).map(|reference| reference.run);
    let found = state.findings.for_runs(before, state.runs.shown_id(), &state.settings);
    let written = state.stated_answer().or(state.opening_text()).or(state.introduction_text());
    written.or(found.map(|found| found.says.as_str())).unwrap_or_default()
}

/// Returns the explanation of the last change, and whether the change is an improvement; `None` while the explanation is being computed.
fn explanation(state: &State) -> Option<(Html, Option<bool>)> {
    let baseline = finding::comparison_run(state).filter(|_| state.is_settled())?;
    if let Some(reason) = finding::incomparable_reason(state) {
        return Some((html! { { reason } }, None));
    }
    let result =
        state.findings.for_runs(Some(baseline.run), state.runs.shown_id(), &state.settings)?;
    Some((emphasised(result), result.is_better))
}

/// The label of each control that differs, with its values in `a` and `b`.
fn differing_controls(a: &Design, b: &Design) -> Vec<(String, [String; 2])> {
    let is_scenario_control = |name: &str| b.controls.iter().any(|control| control.name == name);
    let standard = b.standard.iter().filter(|slider| !is_scenario_control(&slider.name));
    let value_pairs = b.controls.iter().chain(standard).filter_map(|control_b| {
        let control_a =
            a.controls.iter().chain(&a.standard).find(|control| control.name == control_b.name)?;
        Some((
            control_b.label.clone(),
            [control_a, control_b].map(|control| control.label_of(&control.text).to_owned()),
        ))
    });
    value_pairs.filter(|(_, [value_a, value_b])| value_a != value_b).collect()
}

/// Says what separates the old values from the new ones, if the reader has not seen the old run.
fn unseen_change(state: &State) -> Option<String> {
    let old_design = &state.comparison.unseen_run().filter(|_| state.is_settled())?.design;
    let fault_count = |design| FaultList::of(design).enabled_count();
    let word = |value| match value {
        "true" => "on",
        "false" => "off",
        value => value,
    };
    Some(match &differing_controls(old_design, state.design())[..] {
        [(label, [old, new])] => {
            format!("{label}: {} \u{2192} {}.", word(old.as_str()), word(new.as_str()))
        }
        // The step's question names the change.
        _ if state.stated_answer().is_some() => return None,
        [] if fault_count(old_design) < fault_count(state.design()) => {
            "Without \u{2192} with the new fault.".to_owned()
        }
        _ => "Before \u{2192} after the change.".to_owned(),
    })
}

/// The CSS class and the text of the statement about a run that has no written one. A stale explanation is never shown.
fn measured_statement(state: &State, fallback: Html) -> (&'static str, Html) {
    if let Some(diagnosis) = diagnosis(state) {
        return ("is-diagnosed", diagnosis);
    }
    let Some((says, is_better)) = explanation(state) else {
        let has_change = state
            .comparison
            .reference_run()
            .is_some_and(|baseline| baseline.run != state.runs.newest_id())
            || state.edits.queued_value().is_some();
        return if has_change { (PENDING, Html::default()) } else { ("is-idle", fallback) };
    };
    let all_checks_pass =
        |summary| checks(summary, state.runs.caveats()).iter().all(Check::is_plain_pass);
    let tone = match is_better {
        Some(true)
            if state.runs.summary().map(|summary| &**summary).is_none_or(all_checks_pass) =>
        {
            "is-better"
        }
        Some(false) => "is-worse",
        _ => "is-explained",
    };
    (tone, html! { { says } })
}

/// Renders the statement. `answer` is the step's answer, if it applies, and `fallback` is shown if there is no run to compare with.
pub(crate) fn draw(state: &StateHandle, answer: Option<Html>, fallback: Html) -> Html {
    let has_numbers = state.has_chosen_numbers()
        || state.view.section().is_some()
        || state.settings.page().is_some_and(|page| !page.tiles.is_empty());
    // A written text waits for its run and its example. The workspace adopts no example.
    let caption = state.introduction_text().map(|text| if state.is_settled() { text } else { "" });
    let has_example =
        state.is_settled() && (state.workspace.is_open() || !state.playback.is_loop_provisional());
    let (tone, text) = match (caption, answer) {
        _ if state.runs.is_aborted() => ("is-idle", html! { { ABORTED_STATEMENT } }),
        (Some(caption), _) if has_numbers => ("is-caption", html! { { caption } }),
        (Some(caption), _) => ("is-story", html! { { caption } }),
        _ if state.unchanged_page().is_some() && state.is_settled() => ("is-idle", fallback),
        (None, Some(answer)) if has_example => ("is-answer", answer),
        (None, Some(_)) => (PENDING, Html::default()),
        (None, None) => measured_statement(state, fallback),
    };
    let button = if finding::hides_harm(state) { " Show me" } else { "" };
    let fits_after = |change: &str| {
        fits_statement(format!("{change} {}{button}", plain_text(state)).trim_start())
    };
    // A reader who has moved the slider can do without its name.
    let change = unseen_change(state)
        .filter(|change| state.sliders.last_moved().is_none() || fits_after(change));
    let is_short =
        !finding::shows_diagnosis(state) && fits_after(change.as_deref().unwrap_or_default());
    html! {
        <Fitted class={classes!("because", tone, is_short.then_some("is-short"))} role="status">
            if tone != PENDING {
                if let Some(change) = change { <i>{ change }{ " " }</i> }
                { text }
                { crate::playback::show_me::draw(state) }
            }
        </Fitted>
    }
}
