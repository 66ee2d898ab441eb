//! A race on the stage: one statement above the sides, each with its name, numbers and picture.

pub(crate) mod buttons;
pub(super) mod curves;
mod pane;
mod statement;

use netsplit_base::params::counted;
use netsplit_base::summary::{Metric, Summary};
use netsplit_session::race::numbers::DOES_NOT_APPLY;
use yew::prelude::*;

use super::{results, stage};
use crate::evidence::value::value_with_previous;
use crate::store::race::{RaceReport, Variant};
use crate::store::{Action, StateHandle};
use crate::workers::reader;

/// Asks the workers for the designs of a race and for its statement.
#[hook]
pub(crate) fn use_race(state: &StateHandle, is_visible: bool) {
    let dispatch = state.dispatcher();
    use_effect_with(state.race.opening().cloned(), move |opening| {
        if let Some(opening) = opening {
            reader::ask(opening.request.clone(), move |pair| {
                let pair = pair.unwrap_or_else(|| Err("The designs could not be read.".to_owned()));
                dispatch.dispatch(Action::Raced(RaceReport::Paired(pair)));
            });
        }
    });
    let is_in_flight = use_mut_ref(|| false);
    // The link's lesson step may still change the settings.
    let is_opening = state.runs.summary().is_none() && state.edits.is_busy();
    if let Some(key) = state.race.wanted_lineup(&state.settings).filter(|_| !is_opening)
        && !is_in_flight.replace(true)
    {
        let dispatch = state.dispatcher();
        reader::ask(state.race.lineup_request(&state.settings), move |lineup| {
            is_in_flight.replace(false);
            dispatch.dispatch(Action::Raced(RaceReport::LinedUp(key, lineup)));
        });
    }
    statement::use_trade_off(state, is_visible);
}

pub(super) fn draw(state: &StateHandle, statement: Html) -> Html {
    html! {
        <>
            <section class="c-trade-off" aria-label="Results">{ statement }{ buttons::apply_fix(state) }</section>
            { state.at_cursor(sides) }
        </>
    }
}

fn sides(state: &StateHandle) -> Html {
    let metrics = state.shown_metrics();
    let side = |(index, variant): (usize, &Variant)| {
        html! {
            <section key={variant.id.0} class="c-design" aria-label={variant.name.clone()}>
                <div class="c-side">
                    { buttons::side_name(state, index) }
                    if let Some(run) = variant.run() {
                        { numbers(state, &metrics, state.runs.incidents().complete(&run.summary)) }
                        { results::check_summary(state, &run.summary, false) }
                    }
                    if variant.skipped_count > 0 {
                        <p class="c-skipped">{ format!("Runs without {} that this design cannot take.", counted(variant.skipped_count, "shared change")) }</p>
                    }
                </div>
                { pane::draw(state, index) }
            </section>
        }
    };
    let variants = state.race.variants();
    let has_detail =
        state.race.edited().is_some() && stage::has_side_pane(state) && !pane::shows_charts(state);
    html! {
        <>
            <div class={classes!("c-race", stage::callout_class(state, None))} data-designs={variants.len().to_string()}>{ for variants.iter().enumerate().map(side) }</div>
            if let Some(summary) = state.runs.summary().filter(|_| has_detail) {
                <div class="c-pane c-detail">{ stage::chart_or_tab(state, summary.clone()) }</div>
            }
        </>
    }
}

/// Renders one side's values of the metrics that all sides show.
fn numbers(state: &StateHandle, metrics: &[&Metric], summary: &Summary) -> Html {
    let tile = |shown: &&Metric| {
        let Some(metric) = summary.metric(&shown.id) else {
            return results::metric_tile(
                state,
                shown,
                html! { <small>{ DOES_NOT_APPLY }</small> },
                false,
            );
        };
        let is_failing = results::is_failing(state, summary, metric);
        results::metric_tile(state, metric, value_with_previous(metric, None), is_failing)
    };
    html! { <div class="c-numbers">{ for metrics.iter().map(tile) }</div> }
}
