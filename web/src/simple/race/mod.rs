//! A race on the stage: one statement above the sides, each with its name, numbers and picture.

pub(crate) mod buttons;
pub(super) mod curves;
mod pane;
pub(crate) mod statement;

use netsplit_base::params::counted;
use netsplit_base::summary::{Metric, Summary};
use netsplit_session::race::numbers::DOES_NOT_APPLY;
use yew::prelude::*;

use super::{results, stage};
use crate::evidence::value::value_with_previous;
use crate::store::StateHandle;
use crate::store::race::Variant;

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
                    if !variant.skipped.is_empty() {
                        <p class="c-skipped">{ format!("Runs without {} that this design cannot take.", counted(variant.skipped.len(), "shared change")) }</p>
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
