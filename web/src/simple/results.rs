//! The numbers of the simple view, its sentence, and the outcome of all checks in one line.

use netsplit_base::internal::run_notices;
use netsplit_base::summary::{Holds, Metric, Summary};
use netsplit_base::time::Span;
use netsplit_model::scenario::Editor;
use netsplit_session::internal::{Check, Point, checks};
use yew::prelude::*;

use crate::evidence::change;
use crate::evidence::tiles::old_and_new;
use crate::evidence::verdicts::warnings;
use crate::playback::cues::story_cue;
use crate::store::target::Target;
use crate::store::{State, Tab};
use crate::ui::icon::Icon;

pub(super) fn draw(state: &State) -> Html {
    let Some(summary) = state.runs.summary() else {
        return html! { <section class="c-results" /> };
    };
    let baseline = state
        .comparison
        .baseline()
        .map(|baseline| &*baseline.summary);
    // A verdict whose evidence has no tab of its own is explained in the list.
    let is_open = state.panel.evidence().proof.is_some()
        && state.panel.tab() == Tab::Charts
        && state.view.options().tried.is_none();
    html! {
        <section class="c-results" aria-label="Results">
            { numbers(state, summary) }
            { change::draw(state, prompt(state)) }
            { outcome(state, summary, baseline, is_open) }
        </section>
    }
}

/// The precomputed curve point for a slider's new value, while its run is in flight.
fn pending_point(state: &State) -> Option<&Point> {
    let (control, text) = if state.edits.is_busy() {
        state.edits.queued_value()?
    } else {
        let control = state
            .sliders
            .moved()
            .filter(|_| state.runs.shown() != state.runs.newest() && !state.is_stale())?;
        (control, state.design().control(control)?.text.as_str())
    };
    state.sliders.point(control, text)
}

fn numbers(state: &State, summary: &Summary) -> Html {
    let (metrics, checks) = (state.shown_metrics(), checks(summary));
    let ahead = pending_point(state).filter(|point| {
        metrics
            .iter()
            .all(|metric| point.metric(&metric.id).is_some())
    });
    let begins_gesture = ahead.is_some()
        && state.runs.is_current()
        && !state.settings.is_dragging()
        && state.comparison.baseline().is_none();
    let reference = state
        .comparison
        .reference()
        .filter(|before| ahead.is_some() || before.run != state.runs.shown());
    let before = if begins_gesture {
        Some(summary)
    } else {
        reference.map(|before| &*before.summary)
    };
    let numbers = metrics.iter().map(|metric| {
        let value = ahead
            .and_then(|point| point.metric(&metric.id))
            .map_or(metric.value, |value| *value);
        let fails = |check: &Check<'_>| {
            ahead.map_or(check.holds == Holds::No, |point| {
                point.failed.contains(&check.failure)
            })
        };
        let is_failing = checks.iter().any(|check| {
            check.subject() == metric.id && fails(check) && !is_later(state, summary, check)
        });
        number(metric, old_and_new(metric, before, value), is_failing)
    });
    html! { <div class={classes!("c-numbers", state.view.options().tiles.is_none().then_some("is-default"), ahead.is_some().then_some("is-ahead"))}>{ for numbers }</div> }
}

pub(super) fn number(metric: &Metric, value: Html, is_failing: bool) -> Html {
    html! {
        <p class={classes!("c-number", is_failing.then_some("is-failing"))} data-metric={metric.id.clone()} title={format!("{}: {}", metric.name, metric.definition)}>
            <span>{ &metric.name }</span><b>{ value }</b>
        </p>
    }
}

/// True if an embed's step shows a time before the violation of a check, or else before the first fault.
pub(super) fn is_later(state: &State, summary: &Summary, check: &Check<'_>) -> bool {
    let Some(at) = state.settings.current_try().and_then(|step| step.at) else {
        return false;
    };
    let faults = summary.faults.iter().filter(|fault| fault.is_ever_active());
    let first_fault = || faults.map(|fault| fault.from).reduce(f64::min);
    // A verdict on the final state, such as recovery, has its evidence at the end.
    let violation = check
        .evidence
        .filter(|evidence| check.holds == Holds::No && evidence.at < 0.9 * summary.duration);
    let decided = violation.map(|evidence| evidence.at).or_else(first_fault);
    let now = at
        .max(state.playback.clip().still)
        .max(state.playback.cursor());
    state.view.is_embed() && decided.is_some_and(|decided| now < decided)
}

/// The sentence before any change: what the step asks for, else the finding's cause, else the story's cue at the cursor, else an invitation.
fn prompt(state: &State) -> Html {
    match state.target() {
        Some(Target::Control(control)) => {
            let (label, value) = (&control.label, control.label_of(&control.text));
            match control.editor {
                Editor::Flag => {
                    html! { <>{ "Your turn: switch " }<b>{ label }</b>{ if control.text == "true" { " on." } else { " off." } }</> }
                }
                Editor::Slider { .. } if control.text != "none" => {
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
        None if state.playback.page().is_some() => {
            html! { "First, see it work. The numbers cover the whole run." }
        }
        None => {
            let Some(finding) = state.findings.of(None, state.runs.shown(), &state.settings) else {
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
                Some((at, says)) => {
                    html! { <><time>{ Span::from_secs(*at).to_string() }</time>{ " " }{ says }</> }
                }
                None if state.shown_controls().is_empty() => Html::default(),
                None => html! { "Change a setting to see what it does, and why." },
            }
        }
    }
}

/// The worst outcome. It opens the list of all checks and notices.
pub(super) fn outcome(
    state: &State,
    summary: &Summary,
    baseline: Option<&Summary>,
    is_open: bool,
) -> Html {
    let (current_checks, before) = (checks(summary), baseline.map(checks).unwrap_or_default());
    let notices = [crate::store::finding::caveats(state), run_notices(summary)].concat();
    let due: Vec<_> = current_checks
        .iter()
        .filter(|check| !is_later(state, summary, check))
        .collect();
    let first = |holds| due.iter().find(|check| check.holds == holds);
    let worst = first(Holds::No)
        .or_else(|| first(Holds::Undecided))
        .or_else(|| due.iter().find(|check| !check.is_plain_pass()));
    let is_early = due.len() < current_checks.len();
    let (class, icon) = match worst.map(|check| check.holds) {
        Some(Holds::No) => ("c-failed", Icon::Bad),
        None if is_early => ("c-later", Icon::Unknown),
        None if !current_checks.is_empty() => ("c-passed", Icon::Good),
        None if notices.is_empty() => return Html::default(),
        _ => ("c-inconclusive", Icon::Unknown),
    };
    let count = worst.map(|worst| {
        let outcome = worst.outcome();
        match due
            .iter()
            .filter(|check| check.outcome() == outcome)
            .count()
        {
            1 => format!("1 check {outcome}"),
            count => format!("{count} checks {outcome}"),
        }
    });
    let text = match worst {
        Some(worst) if worst.holds == Holds::No => worst.failure.as_str(),
        Some(worst) => &worst.name,
        None if is_early => "Checks are decided later",
        None if current_checks.is_empty() => "No checks",
        None => "All checks passed",
    };
    let line = |check: &Check<'_>| {
        let before = before.iter().find(|pinned| pinned.name == check.name);
        let before = before.map(|pinned| format!(" (A: {})", pinned.outcome()));
        html! { <li><b>{ format!("{}: {}", check.name, check.outcome()) }{ before }</b>{ check.says }{ warnings(&check.warnings) }</li> }
    };
    html! {
        <details class="c-checks" open={is_open}>
            <summary {class}>{ icon.draw() }<span><b>{ count }</b>{ " " }<span>{ text }</span>{ (!notices.is_empty()).then_some(", see notes") }</span></summary>
            <ul tabindex="0" aria-label="Checks and notes">
                { for current_checks.iter().map(line) }
                { for notices.iter().map(|notice| html! { <li><b>{ "Note" }</b>{ crate::ui::notice(&notice.text) }</li> }) }
            </ul>
        </details>
    }
}
