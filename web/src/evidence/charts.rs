//! Time series charts and the latency distribution.

use gloo_timers::callback::Timeout;
use netsplit_analysis::views::RequestQuery;
use netsplit_base::summary::{Chart, Histogram, Metric, Summary};
use netsplit_picture::chart::{self, ChartOptions};
use netsplit_picture::time_axis::TimeAxis;
use web_sys::Element;
use yew::prelude::*;

use super::state_timelines::{self, StateTimelines};
use crate::browser::{self, address};
use crate::store::{Action, Baseline, Dispatch, DispatchExt};
use crate::ui::copy::Copy;
use crate::ui::focus::button_handlers;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::visibility::use_deferred;
use crate::ui::{pointer, round_time, scene};

#[derive(Properties, PartialEq)]
pub(crate) struct ChartsProps {
    pub summary: Shared<Summary>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// Id of the chart that the link points to.
    pub wanted: Option<String>,
    pub dispatch: Dispatch,
}

/// Height of a chart in pixels.
const HEIGHT: f64 = 168.0;

/// The maximum number of table rows shown. The CSV export has all rows.
const MAX_TABLE_ROWS: usize = 120;

/// The state timelines, followed by every chart that has data.
#[component]
pub(crate) fn Charts(props: &ChartsProps) -> Html {
    let summary = &props.summary;
    let is_measured = |(_, chart): &(usize, &Chart)| {
        let mut values = chart.lines.iter().flat_map(|line| &line.values);
        values.any(|value| !value.is_nan())
    };
    let curves = 0..summary.curves.len();
    let curves = curves.filter(|index| !summary.curves[*index].points.is_empty());
    let chart = |(index, chart): (usize, &Chart)| {
        html! {
            <TimeSeries key={chart.id.clone()} {index} summary={props.summary.clone()} baseline={props.baseline.clone()}
                cursor={props.cursor} wanted={props.wanted.as_ref() == Some(&chart.id)} dispatch={props.dispatch.clone()} />
        }
    };
    html! {
        <>
            if state_timelines::visible_timelines(summary).next().is_some() {
                <StateTimelines summary={summary.clone()} cursor={props.cursor} />
            }
            <div class="charts">
                { for summary.charts.iter().enumerate().filter(is_measured).map(chart) }
                { for curves.map(|index| html! { <CurveChart {index} summary={summary.clone()} /> }) }
            </div>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct CurveChartProps {
    index: usize,
    summary: Shared<Summary>,
}

/// A chart whose x axis is not time.
#[component]
fn CurveChart(props: &CurveChartProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let Some(curve) = props.summary.curves.get(props.index) else {
        return Html::default();
    };
    html! {
        <figure class="chart" data-chart={curve.id.clone()}>
            <figcaption><h3 title={curve.definition.clone()}>{ &curve.title }</h3></figcaption>
            if let Some(model) = &curve.expected {
                <div class="legend"><span class="entry" title={model.says.clone()}>{ &model.name }</span></div>
            }
            <div class="plot" ref={node_ref}>
                if width > 0.0 {
                    { scene::draw(&chart::curve(curve, width, HEIGHT), Vec::new()) }
                }
            </div>
        </figure>
    }
}

#[derive(Clone, Properties, PartialEq)]
struct TimeSeriesProps {
    index: usize,
    summary: Shared<Summary>,
    baseline: Option<Shared<Baseline>>,
    cursor: f64,
    wanted: bool,
    dispatch: Dispatch,
}

#[derive(Clone, PartialEq, Default)]
struct ChartSettings {
    is_log_scale: bool,
    shows_table: bool,
}

/// One chart with its legend.
#[component]
fn TimeSeries(props: &TimeSeriesProps) -> Html {
    let node_ref = use_node_ref();
    let settings = use_state(ChartSettings::default);
    let deferred = use_deferred(&node_ref, props.clone());
    use_effect_with((node_ref.clone(), props.wanted), |(node_ref, wanted)| {
        let chart = node_ref.cast::<Element>().filter(|_| *wanted);
        // Defer scrolling, because the page cannot scroll until the pre-rendered shell is removed.
        let scroll_timer =
            chart.map(|chart| Timeout::new(0, move || browser::scroll_into_view(&chart)));
        move || drop(scroll_timer)
    });
    let Some(chart) = props.summary.charts.get(props.index) else {
        return Html::default();
    };
    let toggle = |toggle: fn(&mut ChartSettings)| {
        let settings = settings.clone();
        Callback::from(move |_: MouseEvent| {
            let mut next = (*settings).clone();
            toggle(&mut next);
            settings.set(next);
        })
    };
    let download_csv = {
        let summary = props.summary.clone();
        let index = props.index;
        Callback::from(move |_: MouseEvent| {
            if let Some(series_chart) = summary.charts.get(index) {
                browser::save(
                    &format!("{}.csv", series_chart.id),
                    "text/csv",
                    &chart::csv(series_chart),
                );
            }
        })
    };
    let at = props.cursor;
    let explain_latency =
        props.dispatch.callback(move |_| Action::TraceRequests(RequestQuery::At(at)));
    let chart_link = {
        let id = chart.id.clone();
        Callback::from(move |()| address::current_with("chart", &id))
    };
    let is_drawn = deferred.is_some();
    let series = deferred.unwrap_or_else(|| props.clone());
    html! {
        <figure class="chart" data-chart={chart.id.clone()} ref={node_ref}>
            <figcaption>
                <h3>{ &chart.title }</h3>
                <span class="gap" />
                <span class="actions">
                    if chart.id == "latency" {
                        <button type="button" class="tiny" aria-label={format!("{}: why were requests slow at the selected time?", chart.title)} onclick={explain_latency}>{ "why?" }</button>
                    }
                    <button type="button" class="tiny" aria-pressed={settings.is_log_scale.to_string()} aria-label={format!("{}: log axis", chart.title)}
                        onclick={toggle(|settings| settings.is_log_scale = !settings.is_log_scale)}>{ "log" }</button>
                    <button type="button" class="tiny" aria-pressed={settings.shows_table.to_string()} aria-label={format!("{}: as a table", chart.title)}
                        onclick={toggle(|settings| settings.shows_table = !settings.shows_table)}>{ "table" }</button>
                    <button type="button" class="tiny" aria-label={format!("{}: download CSV", chart.title)} onclick={download_csv}>{ "csv" }</button>
                    <Copy label="link" name={format!("{}: copy link", chart.title)} text={chart_link} class="tiny" />
                </span>
            </figcaption>
            <Lines {series} settings={(*settings).clone()} drawn={is_drawn} />
        </figure>
    }
}

#[derive(Properties, PartialEq)]
struct LinesProps {
    series: TimeSeriesProps,
    settings: ChartSettings,
    /// False while rendering is deferred and the plot is an empty placeholder.
    drawn: bool,
}

/// The legend and the plot of a chart.
#[component]
fn Lines(props: &LinesProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let hidden_lines = use_state(Vec::<usize>::new);
    let series = &props.series;
    let Some(chart) = series.summary.charts.get(series.index) else {
        return Html::default();
    };
    let seek = {
        let dispatch = series.dispatch.clone();
        let duration = series.summary.duration;
        Callback::from(move |event: PointerEvent| {
            if event.buttons() == 1 {
                seek_to_pointer(&event, duration, &dispatch);
            }
        })
    };
    html! {
        <>
            { legend(chart, series.cursor, &hidden_lines) }
            <div class="plot" ref={node_ref} onpointerdown={seek.clone()} onpointermove={seek}>
                if props.settings.shows_table {
                    { data_table(chart) }
                } else if props.drawn && width > 0.0 {
                    { plot(series, chart, width, &hidden_lines, props.settings.is_log_scale) }
                }
            </div>
        </>
    }
}

/// Moves the cursor to the pointer.
fn seek_to_pointer(event: &PointerEvent, duration: f64, dispatch: &Dispatch) {
    if let Some((x, width)) = pointer::x_and_width(event, ".plot") {
        let at = TimeAxis::new(width, duration).seconds(x);
        dispatch.dispatch(Action::Seek(round_time(at, duration)));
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
            <button key={index} type="button" class="entry" aria-pressed={is_visible.to_string()} onclick={toggle}>
                <i class={format!("swatch s{}", chart::color(chart, index))} />{ &chart.lines[index].name }{ " " }<b>{ value }</b>
            </button>
        }
    };
    html! { <div class="legend">{ for (0..chart.lines.len()).map(entry) }</div> }
}

fn plot(props: &TimeSeriesProps, chart: &Chart, width: f64, hidden: &[usize], log: bool) -> Html {
    let summary = &props.summary;
    let baseline = props.baseline.as_ref();
    let baseline_chart = baseline
        .and_then(|other| other.summary.charts.iter().find(|candidate| candidate.id == chart.id));
    let options = ChartOptions {
        width,
        height: HEIGHT,
        cursor: Some(props.cursor),
        duration: summary.duration,
        window: summary.window,
        faults: &summary.faults,
        hidden,
        log,
        baseline: baseline_chart,
        ..ChartOptions::default()
    };
    scene::draw(&chart::draw(chart, &options), Vec::new())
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
    let chart_width = ((width - 24.0) / 2.0).max(width.min(300.0));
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
                    { scene::draw(&chart::histogram(&summary.latencies, baseline_data, chart_width, HEIGHT, &marks), Vec::new()) }
                </figure>
                <figure class="chart">
                    <figcaption><h3>{ "Cumulative latency distribution (CDF)" }</h3></figcaption>
                    { scene::draw(&chart::cdf(&summary.latencies, baseline_data, chart_width, HEIGHT, &marks), Vec::new()) }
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
