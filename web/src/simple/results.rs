//! The results on the stage: the metrics, one statement, and a one-line summary of all checks.

use netsplit_base::caveat::CaveatCode;
use netsplit_base::summary::{CheckOutcome, Metric, Summary};
use netsplit_scenario::cause::Harm;
use netsplit_scenario::scenario::{StepTarget, Tab};
use netsplit_session::screen::NO_RESULT;
use netsplit_session::screen::lesson::Venue;
use netsplit_session::screen::statement::Statement;
use netsplit_session::session::checks::{Check, checks};
use yew::prelude::*;

use crate::evidence::change;
use crate::evidence::value::value_with_previous;
use crate::store::{Action, Destination, State, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::popup::Popup;

/// A quiz decides its checks as the cursor passes them.
pub(super) fn draw(state: &StateHandle, statement: Html) -> Html {
    match state.place().venue {
        Venue::Quiz => state.at_cursor(move |state| results(state, statement.clone())),
        Venue::Lesson | Venue::Editor => results(state, statement),
    }
}

fn results(state: &StateHandle, statement: Html) -> Html {
    let Some(summary) = state.runs.summary() else {
        return html! { <section class="c-results" /> };
    };
    // Expand the list of checks if the open verdict has no tab that shows its evidence.
    let is_open = state.view.is_embed
        && state.panel.evidence().proof.is_some()
        && state.panel.tab() == Tab::Charts
        && state.view.applied_step().is_none();
    html! {
        <section class="c-results" data-statement={super::statement::tone(state)} aria-label="Results">
            if let Some(operation) = &state.screen.operation {
                { super::operation::draw(operation, state.screen.statement != Statement::Pending) }
            } else {
                { metric_tiles(state, state.runs.incidents().complete(summary)) }
            }
            { statement }
            <div class="c-status">
                if state.lacks_results() {
                    <Popup class="c-checks" is_open=false>
                        <summary class="c-inconclusive">{ Icon::Unknown.draw() }<span>{ "Not checked" }</span></summary>
                        <ul><li>{ NO_RESULT }</li></ul>
                    </Popup>
                } else {
                    { check_summary(state, summary, is_open) }
                }
                if state.shows_weak_points() {
                    { super::weak_points::fixes::button(state) }
                } else {
                    { seed_button(state, summary) }{ change::fix_button(state) }
                }
            </div>
        </section>
    }
}

fn metric_tiles(state: &StateHandle, summary: &Summary) -> Html {
    let (incidents, preview) = (state.runs.incidents(), state.screen.preview.as_ref());
    let earlier = state.comparison_run().filter(|_| !state.runs.is_aborted());
    let earlier = earlier.map(|run| &**incidents.complete(&run.summary));
    // The first move of a gesture is compared with the run on screen.
    let starts_gesture =
        preview.is_some() && state.runs.is_current() && !state.settings.is_dragging();
    let earlier = if starts_gesture { Some(summary) } else { earlier };
    let mut checks = checks(summary);
    if let Some(point) = preview {
        checks = checks.into_iter().map(|check| point.checked(check)).collect();
    }
    if let Some(scorecard) = &state.screen.scorecard {
        return super::tiles::draw(state, scorecard, (summary, &checks), earlier);
    }
    checks.retain(|check| !state.is_decided_later(summary, check));
    let tile = |metric: &Metric| {
        let metric = &preview.map_or_else(|| metric.clone(), |point| point.measured(metric));
        let is_failing = checks.iter().any(|check| check.fails_on(metric));
        metric_tile(state, metric, value_with_previous(metric, earlier), is_failing)
    };
    numbers(state, state.shown_metrics().into_iter().map(tile).collect())
}

/// The row of tiles, below its caption. If the weak points cover a run that fails an SLO, the caption leads to that run.
pub(super) fn numbers(state: &StateHandle, tiles: Html) -> Html {
    let caption =
        state.screen.numbers_caption.as_ref().filter(|_| !state.screen.numbers.is_empty());
    let mut slos = state.screen.scorecard.iter().flat_map(|card| &card.tiles);
    let explain = slos.find(|tile| tile.is_failed()).map(|tile| {
        let subject = tile.subject.clone();
        state.dispatcher().callback(move |_| Action::SelectTile(subject.clone()))
    });
    html! {
        <div class={classes!("c-numbers", state.screen.preview.as_ref().map(|_| "is-ahead"))} role={caption.map(|_| "group")} aria-label={caption.cloned()}>
            { tiles }
            if let Some(caption) = caption {
                <p class="c-scope">
                    { caption }
                    if let Some(onclick) = explain { <button type="button" {onclick}>{ "See why it fails" }</button> }
                </p>
            }
        </div>
    }
}

/// True if a failed check bounds the metric, or the metric counts its violations.
pub(super) fn is_failing(state: &State, summary: &Summary, metric: &Metric) -> bool {
    checks(summary)
        .iter()
        .any(|check| check.fails_on(metric) && !state.is_decided_later(summary, check))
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
    if state.view.is_embed {
        return html! { <p {class} data-metric={id} {title}>{ content }</p> };
    }
    let is_open = state.panel.chosen_metric() == Some(&id);
    let onclick = state.dispatcher().callback(move |_: MouseEvent| Action::ShowMetric(id.clone()));
    html! { <button type="button" {class} data-metric={metric.id.clone()} {title} aria-expanded={is_open.to_string()} {onclick}>{ content }</button> }
}

/// The button that opens another seed, on which the selected SLO or else any SLO fails.
fn seed_button(state: &StateHandle, summary: &Summary) -> Html {
    let selected = state.screen.scorecard.as_ref().and_then(|card| card.selected.as_deref());
    let mut refuted = checks(summary);
    refuted.retain(|check| check.failing_seed.is_some());
    let check = refuted.iter().find(|check| Some(check.subject()) == selected).or(refuted.first());
    let Some(seed) = check.and_then(|check| check.failing_seed) else { return Html::default() };
    let onclick = state.dispatcher().callback(move |_| Action::Seed(seed));
    html! { <button type="button" class="find-fix" {onclick}>{ format!("Show seed {seed}") }</button> }
}

/// The button that shows an occurrence of a failed check in the figure. A metric without a measured cause, such as cost, has none.
fn witness_button(state: &StateHandle, check: &Check<'_>) -> Html {
    let has_witness = check.evidence.is_some() || Harm::of(check.subject()).is_some();
    let fails_in_run = check.holds == CheckOutcome::No && check.failing_seed.is_none();
    if !fails_in_run || !has_witness || state.race.is_active() {
        return Html::default();
    }
    let subject = check.subject().to_owned();
    let onclick =
        state.dispatcher().callback(move |_| Action::GoTo(Destination::Check(subject.clone())));
    html! { <button type="button" aria-label={format!("Show example: {}", check.failure)} {onclick}>{ "Show example" }</button> }
}

/// The button that opens a failed check in the Explore panel.
fn evidence_button(state: &StateHandle, check: &Check<'_>) -> Html {
    if check.evidence.is_none() || state.view.is_embed || state.race.is_active() {
        return Html::default();
    }
    let target = StepTarget::Verdict(check.id.to_owned());
    let onclick = state.dispatcher().callback(move |_| Action::Show(target.clone()));
    html! { <button type="button" aria-label={format!("Evidence: {}", check.failure)} {onclick}>{ "Evidence" }</button> }
}

/// Renders the worst check outcome, which expands to the list of all checks and notices.
pub(super) fn check_summary(state: &StateHandle, summary: &Summary, is_open: bool) -> Html {
    let current_checks = checks(summary);
    let mut notices = state.findings.caveats(state.runs.shown_id(), summary);
    // A truncation is shown as an error.
    notices.retain(|caveat| caveat.is_about(None) && caveat.code != CaveatCode::Truncated);
    let topics = &state.screen.topics;
    let Some(selected) = topics.select(&current_checks) else { return Html::default() };
    let mut decided_checks = selected.clone();
    decided_checks.retain(|check| !state.is_decided_later(summary, check));
    let has_later_checks = decided_checks.len() < selected.len();
    let (worst, text) = Check::worst(decided_checks, topics, summary).unzip();
    let (class, icon) = match worst.map(|check| check.holds) {
        Some(CheckOutcome::No) => ("c-failed", Icon::Bad),
        None if has_later_checks => ("c-later", Icon::Unknown),
        None if !current_checks.is_empty() => ("c-passed", Icon::Good),
        None if notices.is_empty() => return Html::default(),
        _ => ("c-inconclusive", Icon::Unknown),
    };
    // The tiles already name the SLOs.
    let tiles = state.screen.scorecard.iter().flat_map(|card| &card.tiles);
    let mut chips = tiles.filter_map(|tile| tile.check(summary, &current_checks));
    let has_chip = worst.is_some_and(|worst| chips.any(|check| check.id == worst.id));
    // Beside a statement about another failure, this line would read as the outcome of that failure.
    if state.shows_weak_points() && (class == "c-passed" || class == "c-failed" && has_chip) {
        return Html::default();
    }
    let text = match worst.filter(|_| has_chip) {
        Some(slo) => Some(format!("SLO {}", slo.outcome())),
        None => text,
    };
    let text = text.unwrap_or_else(|| match selected[..] {
        _ if has_later_checks => "Checks are decided later".to_owned(),
        [] => "No checks".to_owned(),
        _ => topics.pass_line(&selected),
    });
    let line = |check: &Check<'_>| {
        html! { <li>{ witness_button(state, check) }{ evidence_button(state, check) }<b>{ format!("{}: {}", check.name, check.outcome()) }</b>{ check.says }</li> }
    };
    html! {
        <Popup class="c-checks" {is_open}>
            <summary {class}>{ icon.draw() }<span>{ text }</span></summary>
            <ul tabindex="0" aria-label="Checks and notes">
                { for current_checks.iter().map(line) }
                { for notices.iter().map(|notice| html! { <li><b>{ "Note" }</b>{ notice.to_string() }</li> }) }
            </ul>
        </Popup>
    }
}
