//! A race: the designs of an embedded block side by side, each with its metric and its figure at the shared playback cursor.

use netsplit_base::summary::{CheckOutcome, Summary};
use netsplit_model::internal::Pictures;
use netsplit_session::internal::{FindingKey, checks};
use netsplit_session::session::Design;
use yew::prelude::*;

use super::results;
use super::stage::FittedChart;
use crate::evidence::value::value_with_previous;
use crate::playback::diagram::Diagram;
use crate::playback::figure::FigureView;
use crate::playback::variant::{Picture, use_variant};
use crate::store::race::Variant;
use crate::store::{Dispatch, StateHandle, finding};
use crate::ui::quantize_cursor;
use crate::ui::shared::Shared;

pub(super) fn draw(state: &StateHandle) -> Html {
    // Render nothing until the link's lesson step has applied its settings.
    if state.runs.summary().is_none() && state.edits.is_busy() {
        return html! { <div class="c-race" /> };
    }
    let options = state.view.options();
    let shows_chart = options.pictures == Pictures::Charts;
    let figure =
        options.allows_figure().then(|| state.playback.figure_query(state.stage().wanted_figure()));
    let key = finding::wanted_key(state).filter(|_| !state.settings.is_dragging());
    let panel = |(index, variant): (usize, &Variant)| {
        let summary = variant.run().map(|run| &*run.summary);
        html! {
            <section class="c-design" aria-label={variant.name.clone()}>
                <div class="c-results">
                    <h2><i class={format!("swatch s{}", index + 1)} />{ &variant.name }</h2>
                    { for summary.map(|summary| metric_tiles(state, summary)) }
                    { for variant.run().map(|run| results::check_summary(state, &run.summary, &run.caveats, None, false)) }
                </div>
                <Pane {index} variant={variant.clone()} shared={(state.design().clone(), state.seed())} cursor={state.playback.cursor()}
                    figure={figure.clone()} finding={key.clone().filter(|key| key.variant == Some(index as u32))} chart={shows_chart.then(|| state.panel.linked_chart().map(str::to_owned))} dispatch={state.dispatcher()} />
            </section>
        }
    };
    let variants = state.race.variants();
    html! { <div class="c-race" data-designs={variants.len().to_string()}>{ for variants.iter().enumerate().map(panel) }</div> }
}

/// Renders the metrics that the embedded block lists, or else the headline metric of the first design.
fn metric_tiles(state: &StateHandle, summary: &Summary) -> Html {
    let metrics = match state.view.options().tiles {
        Some(_) => state.metrics_of(summary),
        None => state
            .shown_metrics()
            .iter()
            .take(1)
            .filter_map(|metric| summary.metric(&metric.id))
            .collect(),
    };
    let mut failed_checks = checks(summary, &[]);
    failed_checks
        .retain(|check| check.holds == CheckOutcome::No && !state.is_decided_later(summary, check));
    let tiles = metrics.into_iter().map(|metric| {
        let is_failing = failed_checks.iter().any(|check| check.subject() == metric.id);
        results::metric_tile(state, metric, value_with_previous(metric, None, None), is_failing)
    });
    html! { <div class="c-numbers">{ for tiles }</div> }
}

#[derive(Properties, PartialEq)]
#[expect(clippy::option_option, reason = "a chart need not be named")]
struct PaneProps {
    index: usize,
    variant: Variant,
    /// The base design and seed that all variants share.
    shared: (Shared<Design>, u32),
    cursor: f64,
    /// The figure; `None` for the architecture diagram.
    figure: Option<String>,
    /// The finding to compute, if this design's finding controls the race's playback.
    finding: Option<FindingKey>,
    /// `Some` to show a chart instead of the figure. The inner value is the chart's id, if one is specified.
    chart: Option<Option<String>>,
    dispatch: Dispatch,
}

#[component]
fn Pane(props: &PaneProps) -> Html {
    let wanted_picture = props.chart.is_none().then(|| (props.cursor, props.figure.clone()));
    let attempt = use_state(|| 0);
    let picture = use_variant(
        (props.index, &props.variant),
        &props.shared,
        *attempt,
        wanted_picture,
        props.finding.clone(),
        &props.dispatch,
    );
    let content = match (
        props.variant.result.as_ref().map(|result| &result.run),
        &props.chart,
        picture,
    ) {
        (Some(Err(problem)), ..) => html! {
            <p class="c-errors" role="alert">{ problem }{ " " }<button type="button" class="link" onclick={move |_| attempt.set(*attempt + 1)}>{ "Run again" }</button></p>
        },
        (Some(Ok(run)), Some(chart_id), _) => {
            let cursor = quantize_cursor(props.cursor, run.summary.duration);
            html! { <FittedChart summary={run.summary.clone()} baseline={None} {cursor} wanted={chart_id.clone()} /> }
        }
        (_, _, Some(Picture::Figure(figure))) => {
            html! { <FigureView {figure} design={props.shared.0.clone()} /> }
        }
        (_, _, Some(Picture::Diagram(run, frame))) => html! {
            <Diagram topology={run.summary.topology.clone()} design={run.design.clone()} {frame} class="c-diagram" />
        },
        _ => Html::default(),
    };
    html! { <div class="c-pane">{ content }</div> }
}
