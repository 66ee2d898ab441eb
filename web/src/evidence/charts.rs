//! The large chart of a time series, curves and the latency distribution.

use netsplit_analysis::views::RequestQuery;
use netsplit_base::summary::{Chart, Histogram, Metric, Summary};
use netsplit_picture::chart::{self, ChartOptions};
use netsplit_session::session::Outline;
use yew::prelude::*;

use super::detail::close_button;
use crate::browser::{self, address};
use crate::playback::timeline::Track;
use crate::store::{Action, Baseline, Dispatch};
use crate::ui::copy::Copy;
use crate::ui::focus::button_handlers;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{pointer, scene};

/// Height of a histogram in pixels.
const HEIGHT: f64 = 150.0;
const CURVE_HEIGHT: f64 = 220.0;
/// The maximum number of table rows shown. The CSV export has all rows.
const MAX_TABLE_ROWS: usize = 120;

#[derive(Properties, PartialEq)]
pub(super) struct CurveChartProps {
    pub index: usize,
    pub summary: Shared<Summary>,
}

/// A chart whose x axis is not time.
#[component]
pub(super) fn CurveChart(props: &CurveChartProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let curve = &props.summary.curves[props.index];
    html! {
        <figure class="chart" data-chart={curve.id.clone()} ref={node_ref}>
            <figcaption class="hint">{ &curve.definition }</figcaption>
            if let Some(model) = &curve.expected {
                <div class="legend"><span class="entry" data-line={model.name.clone()} title={model.says.clone()}>{ &model.name }</span></div>
            }
            if width > 0.0 { { scene::draw(chart::curve(curve, width, CURVE_HEIGHT), Vec::new()) } }
        </figure>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct LargeChartProps {
    /// The index of the chart in `summary`.
    pub index: usize,
    pub summary: Shared<Summary>,
    /// The run that is drawn dashed, with its name in the legend.
    pub dashed: Option<(String, Shared<Summary>)>,
    pub outline: Shared<Outline>,
    /// The cursor, in seconds.
    pub cursor: f64,
    pub dispatch: Dispatch,
}

/// One time series chart with its legend and exports. Its plot is the timeline's track.
#[component]
pub(crate) fn LargeChart(props: &LargeChartProps) -> Html {
    let (node_ref, (width, height)) = use_size();
    let hidden_lines = use_state(Vec::<usize>::new);
    let is_log_scale = use_state(|| false);
    let shows_table = use_state(|| false);
    let summary = &props.summary;
    let chart = &summary.charts[props.index];
    let dashed = props.dashed.as_ref().and_then(|(name, run)| {
        Some((name, run.charts.iter().find(|other| other.id == chart.id)?))
    });
    let options = ChartOptions {
        width,
        height,
        cursor: Some(props.cursor),
        duration: summary.duration,
        window: summary.window,
        faults: &summary.faults,
        hidden: &hidden_lines,
        log: *is_log_scale,
        baseline: dashed.map(|(_, chart)| chart),
        ..ChartOptions::default()
    };
    let toggle = |label: &str, flag: &UseStateHandle<bool>| {
        let is_on = **flag;
        let setter = flag.setter();
        html! { <button type="button" class="tiny" aria-pressed={is_on.to_string()} onclick={move |_| setter.set(!is_on)}>{ label }</button> }
    };
    html! {
        <figure class="chart large-chart" data-chart={chart.id.clone()}>
            <figcaption><h2>{ &chart.title }</h2>{ close_button("Close the chart", &props.dispatch) }</figcaption>
            <div class="plot" ref={node_ref}>
                if *shows_table {
                    { data_table(chart) }
                } else if width > 0.0 {
                    <Track summary={summary.clone()} outline={props.outline.clone()} cursor={props.cursor}
                        chart={scene::draw(chart::draw(chart, &options), Vec::new())} dispatch={props.dispatch.clone()} />
                }
            </div>
            <div class="legend">
                { legend(chart, props.cursor, &hidden_lines) }
                if let Some((name, _)) = dashed { <span class="entry" data-line={name.clone()}><i class="swatch dashed" />{ name }</span> }
                <span class="actions">{ toggle("Log scale", &is_log_scale) }{ toggle("Table", &shows_table) }{ chart_links(props, chart) }</span>
            </div>
        </figure>
    }
}

/// The exports of a chart, and the way from the latency chart to the requests at the cursor.
fn chart_links(props: &LargeChartProps, chart: &Chart) -> Html {
    let summary = props.summary.clone();
    let index = props.index;
    let download_csv = move |_: MouseEvent| {
        let chart = &summary.charts[index];
        browser::save(&format!("{}.csv", chart.id), "text/csv", &chart::csv(chart));
    };
    let at = props.cursor;
    let explain = props.dispatch.callback(move |_| Action::TraceRequests(RequestQuery::At(at)));
    let id = chart.id.clone();
    let link = Callback::from(move |()| address::current_with("chart", &id));
    html! {
        <>
            <button type="button" class="tiny" aria-label="Download CSV" onclick={download_csv}>{ "CSV" }</button>
            <Copy label="Link" name="Copy link to this chart" text={link} class="tiny" />
            if chart.id == "latency" {
                <button type="button" class="tiny" aria-label="Why were requests slow at the selected time?" onclick={explain}>{ "Why?" }</button>
            }
        </>
    }
}

/// Renders the legend, with a button per line that shows its value at the cursor and toggles its visibility.
fn legend(chart: &Chart, cursor: f64, hidden: &UseStateHandle<Vec<usize>>) -> Html {
    let values = chart::values_at(chart, cursor);
    let entry = |index: usize| {
        let value = values.get(index).copied().flatten();
        let value = value.map_or_else(|| "\u{2013}".to_owned(), |value| chart.unit.print(value));
        let is_visible = !hidden.contains(&index);
        let hidden = hidden.clone();
        let toggle = move |_: MouseEvent| {
            let mut next = (*hidden).clone();
            if is_visible {
                next.push(index);
            } else {
                next.retain(|hidden_index| *hidden_index != index);
            }
            hidden.set(next);
        };
        html! {
            <button key={index} type="button" class="entry" data-line={is_visible.then(|| chart.lines[index].name.clone())} data-index={index.to_string()} data-color={chart::color(chart, index).to_string()} aria-pressed={is_visible.to_string()} onclick={toggle}>
                <i class={format!("swatch s{}", chart::color(chart, index))} />{ &chart.lines[index].name }{ " " }<b>{ value }</b>
            </button>
        }
    };
    (0..chart.lines.len()).map(entry).collect()
}

fn data_table(chart: &Chart) -> Html {
    let rows = chart::table(chart);
    let Some((head, rows)) = rows.split_first() else {
        return Html::default();
    };
    let omitted_rows = rows.len().saturating_sub(MAX_TABLE_ROWS);
    html! {
        <div class="numbers" tabindex="0" role="region" aria-label={format!("{} as a table", chart.title)}>
            <table>
                <thead><tr>{ for head.iter().map(|name| html! { <th scope="col">{ name }</th> }) }</tr></thead>
                <tbody>{ for rows.iter().take(MAX_TABLE_ROWS).map(|row| html! {
                    <tr>{ for row.iter().map(|value| html! { <td>{ value }</td> }) }</tr>
                }) }</tbody>
            </table>
            if omitted_rows > 0 {
                <p>{ format!("Rows not shown: {omitted_rows}. Download the CSV to see all rows.") }</p>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct LatenciesProps {
    pub summary: Shared<Summary>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    pub dispatch: Dispatch,
}

/// The histogram of latencies, and their cumulative distribution.
#[component]
pub(crate) fn Latencies(props: &LatenciesProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let summary = &props.summary;
    let is_latency = |metric: &&Metric| {
        let line = metric.line.as_ref();
        line.is_some_and(|(chart, _)| chart == "latency")
    };
    let quantiles = summary.metrics.iter().filter(is_latency);
    let marks: Vec<_> =
        quantiles.filter_map(|metric| Some((metric.id.clone(), metric.value?))).collect();
    let baseline_run = props.baseline.as_ref();
    let baseline_data = baseline_run.map(|baseline| &baseline.summary.latencies);
    let chart_width = if width < 600.0 { width } else { (width / 2.0).floor() - 1.0 };
    let trace_column = {
        let summary = summary.clone();
        let dispatch = props.dispatch.clone();
        move |event: Event| {
            if let Some(requests) = requests_in_column(&event, &summary.latencies) {
                dispatch.dispatch(Action::TraceRequests(requests));
            }
        }
    };
    let (onclick, onkeydown) = button_handlers("[data-column]", trace_column.into());
    html! {
        <div class="latencies" ref={node_ref}>
            if width > 0.0 && summary.latencies.counts.iter().any(|count| *count > 0) {
                <figure class="chart" {onclick} {onkeydown}>
                    <figcaption><h3>{ "Latency histogram" }</h3></figcaption>
                    { scene::draw(chart::histogram(&summary.latencies, baseline_data, chart_width, HEIGHT, &marks), Vec::new()) }
                </figure>
                <figure class="chart">
                    <figcaption><h3>{ "Cumulative latency distribution (CDF)" }</h3></figcaption>
                    { scene::draw(chart::cdf(&summary.latencies, baseline_data, chart_width, HEIGHT, &marks), Vec::new()) }
                </figure>
            } else {
                <p class="nothing">{ "No requests were sent during the measurement window." }</p>
            }
        </div>
    }
}

/// Selects the requests in the histogram column that a DOM event targets.
fn requests_in_column(event: &Event, latencies: &Histogram) -> Option<RequestQuery> {
    let index: usize = pointer::closest_attribute(event, "data-column")?.parse().ok()?;
    let from = *latencies.bounds.get(index)?;
    let to = *latencies.bounds.get(index + 1)?;
    Some(RequestQuery::Took { from, to })
}
