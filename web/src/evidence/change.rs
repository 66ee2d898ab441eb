//! The sentence that explains a run, or the effect of the last change.

use gloo_timers::callback::Timeout;

use netsplit_session::internal::{Check, checks};
use yew::prelude::*;

use crate::browser::host;
use crate::store::{Action, Dialog, State, StateHandle, finding};
use crate::ui::fitted::Fitted;
use crate::workers::reader::{self, queries::TriggerAndCause};
use crate::workers::session::SessionClient;

/// The debounce delay, in milliseconds, before a run is explained while a slider is being dragged.
const DEBOUNCE_MS: u32 = 120;

/// Requests the run's explanation from the worker. When designs run side by side (a race), one design's own worker computes it instead.
#[hook]
pub(crate) fn use_explanation(state: &StateHandle, client: &SessionClient) {
    use_memo(finding::wanted_key(state).filter(|key| key.variant.is_none()), |key| {
        let (request, client) = (finding::request(state, key.clone()?), client.clone());
        let delay = if state.settings.is_dragging() { DEBOUNCE_MS } else { 0 };
        Some(Timeout::new(delay, move || client.find(&request)))
    });
    // The diagnosis has a worker of its own, which any change ends, so that it never delays a drag.
    let run = state.runs.shown_id();
    let is_wanted = finding::shows_diagnosis(state) && state.findings.diagnosis_of(run).is_none();
    use_memo(is_wanted.then_some(run), |wanted_run| {
        let dispatch = state.dispatcher();
        let deliver = move |parts| dispatch.dispatch(Action::Diagnosed(run, parts));
        wanted_run.map(|_| {
            reader::ask_separately(
                TriggerAndCause(state.design().text().to_owned(), state.seed()),
                deliver,
            )
        })
    });
}

/// Renders the trigger and the cause; `None` if they do not apply or both are unknown.
fn diagnosis(state: &State) -> Option<Html> {
    let parts = finding::shows_diagnosis(state)
        .then(|| state.findings.diagnosis_of(state.runs.shown_id()))?;
    let Some(parts) = parts else {
        return Some(html! { <i>{ "Diagnosing\u{2026}" }</i> });
    };
    let lines = parts.iter().map(|(label, text)| html! { <span class="why-part"><b>{ label }{ ":" }</b>{ " " }{ text }{ " " }</span> });
    (!parts.is_empty()).then(|| lines.collect())
}

/// The button that starts the search for a fix. A block and a downloaded file cannot load the tools.
fn fix_button(state: &StateHandle) -> Html {
    let is_exercise = state.settings.is_challenge() || !state.outline().tries.is_empty();
    if !finding::misses_own_slo(state) || is_exercise || state.is_stale() || host::is_present() {
        return Html::default();
    }
    let dispatch = state.dispatcher();
    let onclick = move |_| dispatch.dispatch(Action::ShowDialog(Some(Dialog::Fix)));
    html! { <button type="button" class="find-fix" {onclick}>{ "Find a fix" }</button> }
}

/// Returns the explanation of the last change, and whether the change is an improvement; `None` while the explanation is being computed.
fn explanation(state: &State) -> Option<(&str, Option<bool>)> {
    let is_final = state.runs.is_current() && !state.edits.is_busy() && !state.runs.is_preview();
    let baseline = finding::comparison_run(state).filter(|_| is_final)?;
    if let Some(reason) = finding::incomparable_reason(state) {
        return Some((reason, None));
    }
    let result =
        state.findings.for_runs(Some(baseline.run), state.runs.shown_id(), &state.settings)?;
    Some((&result.says, result.is_better))
}

/// Renders the diagnosis or the explanation of the current run, or `fallback` if there is no run to compare it with. A stale explanation is never shown.
pub(crate) fn draw(state: &StateHandle, fallback: Html) -> Html {
    let has_change = state
        .comparison
        .reference_run()
        .is_some_and(|baseline| baseline.run != state.runs.newest_id())
        || state.edits.queued_value().is_some();
    let diagnosis = diagnosis(state);
    let change = explanation(state);
    let all_checks_pass =
        || {
            state.runs.summary().into_iter().all(|summary| {
                checks(summary, state.runs.caveats()).iter().all(Check::is_plain_pass)
            })
        };
    let tone = match change.map(|(_, is_better)| is_better) {
        _ if diagnosis.is_some() => "is-diagnosed",
        Some(Some(true)) if all_checks_pass() => "is-better",
        Some(Some(false)) => "is-worse",
        Some(_) => "is-explained",
        None if has_change => "is-pending",
        None => "is-idle",
    };
    html! {
        <Fitted class={classes!("because", tone)} role="status">
            if tone != "is-pending" { { fix_button(state) } }
            if let Some(diagnosis) = diagnosis {
                { diagnosis }
            } else if let Some((says, _)) = change {
                if state.comparison.baseline().is_some() { { "Compared with A: " } }{ says }
            } else if !has_change {
                { fallback }
            }
        </Fitted>
    }
}
