//! The results in the simple view: the metrics, one statement, and a one-line summary of all checks.

use netsplit_base::internal::{Caveat, CaveatCode};
use netsplit_base::sort;
use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_base::time::Span;
use netsplit_model::scenario::Widget;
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
            { metric_tiles(state, summary) }
            { change::draw(state, answer, initial_prompt(state)) }
            if state.runs.is_aborted() {
                <Popup class="c-checks" is_open=false>
                    <summary class="c-inconclusive">{ Icon::Unknown.draw() }<span>{ "Not checked" }</span></summary>
                    <ul><li>{ change::ABORTED_STATEMENT }</li></ul>
                </Popup>
            } else {
                { check_summary(state, summary, state.runs.caveats(), is_open) }
            }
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

/// True if the screen is about the step's answer alone: while it shows the answer, and while it waits for the change that leads to it.
fn is_about_answer(state: &State) -> bool {
    state.unfolded_answer().is_some()
        && (state.is_step_run() || state.settings.awaits_target_change())
}

/// The shown metrics. Beside an answer, only those that it speaks of, unless the step names none or the link lists others.
fn tile_metrics(state: &State) -> Vec<&Metric> {
    let mut metrics = state.shown_metrics();
    let is_named = |metric: &&Metric| state.step_shows(&metric.id);
    if is_about_answer(state)
        && state.view.options().tiles.is_none()
        && metrics.iter().any(is_named)
    {
        metrics.retain(is_named);
    }
    metrics
}

/// The CSS class that says which tiles a narrow screen keeps: the first by default, and all that an answer speaks of unless it also needs the checks.
fn tiles_class(state: &State, metrics: &[&Metric]) -> Option<&'static str> {
    let is_named = is_about_answer(state)
        && state.lesson.highlighted().len() == metrics.len()
        && metrics.iter().all(|metric| state.step_shows(&metric.id));
    state.view.options().tiles.is_none().then_some(if is_named { "is-named" } else { "is-default" })
}

fn metric_tiles(state: &StateHandle, summary: &Summary) -> Html {
    let metrics = tile_metrics(state);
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
        reference.map(|reference_run| &*reference_run.summary)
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
    html! { <div class={classes!("c-numbers", tiles_class(state, &metrics), curve_point.is_some().then_some("is-ahead"))}>{ for tiles }</div> }
}

/// A number, which opens its chart. An embed keeps the pictures that its author chose.
pub(super) fn metric_tile(
    state: &StateHandle,
    metric: &Metric,
    value: Html,
    is_failing: bool,
) -> Html {
    let id = metric.id.clone();
    let is_button = !state.view.is_embed();
    let is_open = is_button.then(|| (state.panel.chosen_metric() == Some(&id)).to_string());
    let onclick = is_button
        .then(|| state.dispatcher().callback(move |_: MouseEvent| Action::ShowMetric(id.clone())));
    html! {
        <@{if is_button { "button" } else { "p" }} aria-expanded={is_open} {onclick}
            class={classes!("c-number", is_failing.then_some("is-failing"))} data-metric={metric.id.clone()} title={format!("{}: {}", metric.name, metric.definition)}>
            <span>{ &metric.name }</span><b>{ value }</b>
        </@>
    }
}

/// The sentence to show before the user changes anything. In order of preference: the step's instruction, the run's finding, the story's cue at the
/// cursor, or a prompt to change a setting.
fn initial_prompt(state: &State) -> Html {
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
                return html! { &finding.says };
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
    // Naming a failure that the answer does not speak of would compete with it.
    let is_off_topic = |check: &Check<'_>| {
        is_about_answer(state)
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
    let mut count_label = worst.map(|worst| {
        let outcome = worst.outcome();
        match decided_checks.iter().filter(|check| check.outcome() == outcome).count() {
            1 => format!("1 check {outcome}"),
            count => format!("{count} checks {outcome}"),
        }
    });
    let count_only = count_label.take_if(|_| worst.is_some_and(|check| is_off_topic(check)));
    let text = match worst {
        Some(worst) if worst.holds == CheckOutcome::No => worst.failure.as_str(),
        Some(worst) => &worst.name,
        None if has_later_checks => "Checks are decided later",
        None if current_checks.is_empty() => "No checks",
        None => "All checks passed",
    };
    let line = |check: &Check<'_>| {
        html! { <li>{ witness_button(state, check) }<b>{ format!("{}: {}", check.name, check.outcome()) }</b>{ check.says }{ warning_list(&check.warnings) }</li> }
    };
    html! {
        <Popup class="c-checks" {is_open}>
            <summary {class}>{ icon.draw() }<span><b>{ count_label }</b>{ " " }<span>{ count_only.as_deref().unwrap_or(text) }</span>{ (!notices.is_empty()).then_some(", see notes") }</span></summary>
            <ul tabindex="0" aria-label="Checks and notes">
                { for current_checks.iter().map(line) }
                { for notices.iter().map(|notice| html! { <li><b>{ "Note" }</b>{ crate::ui::format_notice(&notice.to_string()) }</li> }) }
            </ul>
        </Popup>
    }
}
