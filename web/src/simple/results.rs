//! The results on the stage: the metrics, one statement, and a one-line summary of all checks.

use netsplit_base::internal::{Caveat, CaveatCode};
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_base::time::Span;
use netsplit_model::scenario::{StepTarget, Widget};
use netsplit_scenario::internal::cause::Harm;
use netsplit_session::internal::{Check, Point, checks};
use yew::prelude::*;

use crate::evidence::change;
use crate::evidence::notices::warning_list;
use crate::evidence::value::value_with_previous;
use crate::playback::cues::story_cue;
use crate::store::target::Target;
use crate::store::{Action, DispatchExt, State, StateHandle, Tab};
use crate::ui::icon::Icon;
use crate::ui::popup::Popup;

pub(super) fn draw(state: &StateHandle, answer: Option<Html>) -> Html {
    let Some(summary) = state.runs.summary() else {
        return html! { <section class="c-results" /> };
    };
    // Expand the list of checks if the open verdict has no tab that shows its evidence.
    let is_open = state.view.is_embed()
        && state.panel.evidence().proof.is_some()
        && state.panel.tab() == Tab::Charts
        && state.view.options().applied_step().is_none();
    html! {
        <section class={classes!("c-results", state.findings.opened_with_symptoms(state).then_some("has-symptoms"))} aria-label="Results">
            if let Some(operation) = state.statement_topic().and_then(|topic| topic.operation.as_ref()) {
                { super::operation::draw(operation, state.is_settled() && state.findings.has_finding_for(state.runs.shown_id())) }
            } else {
                { metric_tiles(state, summary) }
            }
            { change::draw(state, answer, initial_prompt(state)) }
            <div class="c-status">
                if state.lacks_results() {
                    <Popup class="c-checks" is_open=false>
                        <summary class="c-inconclusive">{ Icon::Unknown.draw() }<span>{ "Not checked" }</span></summary>
                        <ul><li>{ change::ABORTED_STATEMENT }</li></ul>
                    </Popup>
                } else {
                    { check_summary(state, summary, state.runs.caveats(), is_open) }
                }
                { change::fix_button(state) }
            </div>
        </section>
    }
}

/// The precomputed curve point for a slider's new value, while its run is in flight.
fn pending_point(state: &State) -> Option<&Point> {
    let (control, text) = if state.edits.is_busy() {
        state.edits.queued_value()?
    } else {
        let control = state.sliders.last_moved().filter(|_| {
            state.runs.shown_id() != state.runs.newest_id() && !state.lacks_results()
        })?;
        (control, state.design().control(control)?.text.as_str())
    };
    state.sliders.point(control, text)
}

fn metric_tiles(state: &StateHandle, summary: &Summary) -> Html {
    let metrics = state.drawn_metrics();
    let checks = checks(summary, state.runs.caveats());
    let curve_point = pending_point(state)
        .filter(|point| metrics.iter().all(|metric| point.metric(&metric.id).is_some()));
    let begins_gesture =
        curve_point.is_some() && state.runs.is_current() && !state.settings.is_dragging();
    let reference = state.comparison.reference_run().filter(|reference_run| {
        curve_point.is_some()
            || reference_run.run != state.runs.shown_id() && !state.runs.is_aborted()
    });
    let old_summary = if begins_gesture {
        Some(summary)
    } else {
        reference.map(|reference_run| &**state.runs.incidents().complete(&reference_run.summary))
    };
    let tiles = metrics.iter().map(|metric| {
        let value = curve_point
            .and_then(|point| point.metric(&metric.id))
            .map_or(metric.value, |value| *value);
        let fails = |check: &Check<'_>| {
            curve_point.map_or(check.holds == CheckOutcome::No, |point| {
                point.failed.contains(&check.failure)
            })
        };
        let is_failing = checks.iter().any(|check| {
            let counts_violations =
                Harm::metric_of_verdict(check.subject()) == Some(&metric.id) && value > Some(0.0);
            (check.subject() == metric.id || counts_violations)
                && fails(check)
                && !state.is_decided_later(summary, check)
        });
        metric_tile(
            state,
            metric,
            value_with_previous(metric, old_summary, curve_point),
            is_failing,
        )
    });
    html! { <div class={classes!("c-numbers", curve_point.is_some().then_some("is-ahead"))}>{ for tiles }</div> }
}

/// A number, which opens its chart. An embed keeps the pictures that its author chose.
pub(super) fn metric_tile(
    state: &StateHandle,
    metric: &Metric,
    value: Html,
    is_failing: bool,
) -> Html {
    let id = metric.id.clone();
    let class = classes!("c-number", is_failing.then_some("is-failing"));
    let title = format!("{}: {}", metric.name, metric.definition);
    let content = html! { <><span>{ &metric.name }</span><b>{ value }</b></> };
    if state.view.is_embed() {
        return html! { <p {class} data-metric={id} {title}>{ content }</p> };
    }
    let is_open = state.panel.chosen_metric() == Some(&id);
    let onclick = state.dispatcher().callback(move |_: MouseEvent| Action::ShowMetric(id.clone()));
    html! { <button type="button" {class} data-metric={metric.id.clone()} {title} aria-expanded={is_open.to_string()} {onclick}>{ content }</button> }
}

/// The sentence to show before the user changes anything. In order of preference: the step's instruction, the run's finding, the story's cue at the
/// cursor, or a prompt to change a setting.
pub(super) fn initial_prompt(state: &State) -> Html {
    match state.pending_target() {
        Some(Target::Control(control)) => {
            let label = &control.label;
            let value = control.label_of(&control.text);
            match control.editor {
                Widget::Flag => {
                    html! { <>{ "Your turn: switch " }<b>{ label }</b>{ if control.text == "true" { " on." } else { " off." } }</> }
                }
                Widget::Slider { .. } if control.text != "none" => {
                    html! { <>{ "Your turn: drag " }<b>{ label }</b>{ " to " }{ value }{ "." }</> }
                }
                _ => {
                    html! { <>{ "Your turn: set " }<b>{ label }</b>{ format!(" to \u{201c}{value}\u{201d}.") }</> }
                }
            }
        }
        Some(Target::Part(part)) => {
            let (node, instance) = part.split_once('/').unwrap_or((&part, ""));
            let label = state
                .design()
                .nodes
                .iter()
                .find(|(name, _)| name == node)
                .map_or(node, |(_, label)| label);
            html! { <>{ "Your turn: click " }<b>{ format!("{label} {instance}").trim_end() }</b>{ " to make it fail." }</> }
        }
        None => {
            let Some(finding) =
                state.findings.for_runs(None, state.runs.shown_id(), &state.settings)
            else {
                return Html::default();
            };
            if !finding.says.is_empty() {
                return change::emphasised(finding);
            }
            let cue = state
                .runs
                .summary()
                .and_then(|summary| story_cue(state.outline(), summary, state.playback.cursor()));
            match cue {
                Some((at, description)) => {
                    html! { <><time>{ Span::from_secs(*at).to_string() }</time>{ " " }{ description }</> }
                }
                None if state.shown_controls().is_empty() => Html::default(),
                None => html! { "Change a setting to see what it does, and why." },
            }
        }
    }
}

/// The button that shows an occurrence of a failed check in the figure. A metric without a measured cause, such as cost, has none.
fn witness_button(state: &StateHandle, check: &Check<'_>) -> Html {
    let has_witness = check.evidence.is_some() || Harm::of(check.subject()).is_some();
    if check.holds != CheckOutcome::No || !has_witness || state.race.is_active() {
        return Html::default();
    }
    let subject = check.subject().to_owned();
    let onclick = state.dispatcher().callback(move |_| Action::ShowCheck(subject.clone()));
    html! { <button type="button" aria-label={format!("Show example: {}", check.failure)} {onclick}>{ "Show example" }</button> }
}

/// The button that opens a failed check in the Explore panel.
fn evidence_button(state: &StateHandle, check: &Check<'_>) -> Html {
    if check.evidence.is_none() || state.view.is_embed() || state.race.is_active() {
        return Html::default();
    }
    let target = StepTarget::Verdict(check.id.to_owned());
    let onclick = state.dispatcher().callback(move |_| Action::Show(target.clone()));
    html! { <button type="button" aria-label={format!("Evidence: {}", check.failure)} {onclick}>{ "Evidence" }</button> }
}

/// True if the step shows the check's verdict or metric.
fn is_step_topic(state: &State, check: &Check<'_>) -> bool {
    let subject = check.subject();
    state.step_shows(subject)
        || Harm::metric_of_verdict(subject).is_some_and(|id| state.step_shows(id))
}

/// Renders the worst check outcome, which expands to the list of all checks and notices.
pub(super) fn check_summary(
    state: &StateHandle,
    summary: &Summary,
    caveats: &[Caveat],
    is_open: bool,
) -> Html {
    let current_checks = checks(summary, caveats);
    let mut notices = crate::store::finding::caveats(state, caveats);
    // A truncation is shown as an error.
    notices.retain(|caveat| caveat.is_about(None) && caveat.code != CaveatCode::Truncated);
    let mut decided_checks: Vec<_> =
        current_checks.iter().filter(|check| !state.is_decided_later(summary, check)).collect();
    // The failure that the answer speaks of is named first.
    let is_off_topic = |check: &Check<'_>| {
        state.is_about_answer()
            && !state.lesson.highlighted().is_empty()
            && !is_step_topic(state, check)
    };
    sort::by_key(&mut decided_checks, |check| is_off_topic(check));
    let find_outcome = |holds| decided_checks.iter().find(|check| check.holds == holds);
    let worst = find_outcome(CheckOutcome::No)
        .or_else(|| find_outcome(CheckOutcome::Undecided))
        .or_else(|| decided_checks.iter().find(|check| !check.is_plain_pass()));
    let has_later_checks = decided_checks.len() < current_checks.len();
    let (class, icon) = match worst.map(|check| check.holds) {
        Some(CheckOutcome::No) => ("c-failed", Icon::Bad),
        None if has_later_checks => ("c-later", Icon::Unknown),
        None if !current_checks.is_empty() => ("c-passed", Icon::Good),
        None if notices.is_empty() => return Html::default(),
        _ => ("c-inconclusive", Icon::Unknown),
    };
    let text = Check::failure_headline(&decided_checks, summary).unwrap_or_else(|| match worst {
        Some(worst) => format!("{}: {}", worst.name, worst.outcome()),
        None if has_later_checks => "Checks are decided later".to_owned(),
        None if current_checks.is_empty() => "No checks".to_owned(),
        None => "All checks passed".to_owned(),
    });
    let line = |check: &Check<'_>| {
        html! { <li>{ witness_button(state, check) }{ evidence_button(state, check) }<b>{ format!("{}: {}", check.name, check.outcome()) }</b>{ check.says }{ warning_list(&check.warnings) }</li> }
    };
    html! {
        <Popup class="c-checks" {is_open}>
            <summary {class}>{ icon.draw() }<span>{ text }{ (!notices.is_empty()).then_some(", see notes") }</span></summary>
            <ul tabindex="0" aria-label="Checks and notes">
                { for current_checks.iter().map(line) }
                { for notices.iter().map(|notice| html! { <li><b>{ "Note" }</b>{ crate::ui::format_notice(&notice.to_string()) }</li> }) }
            </ul>
        </Popup>
    }
}
