//! Lines over time, and the distribution of latencies.

use gloo_timers::callback::Timeout;
use netsplit_core::summary::{Chart, Histogram, Metric, Summary};
use netsplit_core::views::WantedRequests;
use netsplit_picture::chart::{self, ChartOptions};
use netsplit_picture::time_axis::TimeAxis;
use web_sys::Element;
use yew::prelude::*;

use super::state_timelines::StateTimelines;
use crate::browser::{self, address};
use crate::store::{Action, Baseline, Dispatch};
use crate::ui::copy::Copy;
use crate::ui::focus::walk;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::visibility::use_turn;
use crate::ui::{by_hand, pointer, scene};

/// Properties of the charts.
#[derive(Properties, PartialEq)]
pub(crate) struct ChartsProps {
    /// Results of the run.
    pub summary: Shared<Summary>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// The chart that a link leads to, by its id.
    pub wanted: Option<String>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// Height of a chart in pixels.
const HEIGHT: f64 = 168.0;

/// More rows than these are drawn together in the table: nobody reads a thousand.
const ROWS: usize = 120;

/// Every chart of the run in which anything was measured, below its state timelines.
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
            <OverTime key={chart.id.clone()} {index} summary={props.summary.clone()} baseline={props.baseline.clone()}
                cursor={props.cursor} wanted={props.wanted.as_ref() == Some(&chart.id)} dispatch={props.dispatch.clone()} />
        }
    };
    html! {
        <>
            if !summary.state_timelines.is_empty() {
                <StateTimelines summary={summary.clone()} cursor={props.cursor} />
            }
            <div class="charts">
                { for summary.charts.iter().enumerate().filter(is_measured).map(chart) }
                { for curves.map(|index| html! { <OverNumber {index} summary={summary.clone()} /> }) }
            </div>
        </>
    }
}

#[derive(Properties, PartialEq)]
struct OverNumberProps {
    index: usize,
    summary: Shared<Summary>,
}

/// One curve, with what it is.
#[component]
fn OverNumber(props: &OverNumberProps) -> Html {
    let (place, (width, _)) = use_size();
    let Some(curve) = props.summary.curves.get(props.index) else {
        return Html::default();
    };
    html! {
        <figure class="chart" data-chart={curve.id.clone()}>
            <figcaption><h3 title={curve.definition.clone()}>{ &curve.title }</h3></figcaption>
            if let Some(model) = &curve.expected {
                <div class="legend"><span class="entry" title={model.says.clone()}>{ &model.name }</span></div>
            }
            <div class="plot" ref={place}>
                if width > 0.0 {
                    { scene::draw(&chart::curve(curve, width, HEIGHT), Vec::new()) }
                }
            </div>
        </figure>
    }
}

#[derive(Clone, Properties, PartialEq)]
struct OverTimeProps {
    index: usize,
    summary: Shared<Summary>,
    baseline: Option<Shared<Baseline>>,
    cursor: f64,
    wanted: bool,
    dispatch: Dispatch,
}

/// Options for looking at a chart.
#[derive(Clone, PartialEq, Default)]
struct Manner {
    log: bool,
    table: bool,
}

/// One chart with its legend.
#[component]
fn OverTime(props: &OverTimeProps) -> Html {
    let place = use_node_ref();
    let manner = use_state(Manner::default);
    let turn = use_turn(&place, props.clone());
    use_effect_with((place.clone(), props.wanted), |(place, wanted)| {
        let chart = place.cast::<Element>().filter(|_| *wanted);
        // The page can be scrolled only once its first painting is gone.
        let later = chart.map(|chart| Timeout::new(0, move || browser::bring_into_sight(&chart)));
        move || drop(later)
    });
    let Some(chart) = props.summary.charts.get(props.index) else {
        return Html::default();
    };
    let flip = |flip: fn(&mut Manner)| {
        let manner = manner.clone();
        Callback::from(move |_: MouseEvent| {
            let mut next = (*manner).clone();
            flip(&mut next);
            manner.set(next);
        })
    };
    let csv = {
        let (summary, index) = (props.summary.clone(), props.index);
        Callback::from(move |_: MouseEvent| {
            if let Some(one) = summary.charts.get(index) {
                browser::save(&format!("{}.csv", one.id), "text/csv", &chart::csv(one));
            }
        })
    };
    let why = {
        let (dispatch, at) = (props.dispatch.clone(), props.cursor);
        Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::Follow(WantedRequests::At(at)));
        })
    };
    let link = {
        let id = chart.id.clone();
        Callback::from(move |()| address::here_with("chart", &id))
    };
    let drawn = turn.is_some();
    let what = turn.unwrap_or_else(|| props.clone());
    html! {
        <figure class="chart" data-chart={chart.id.clone()} ref={place}>
            <figcaption>
                <h3>{ &chart.title }</h3>
                <span class="gap" />
                <span class="actions">
                    if chart.id == "latency" {
                        <button type="button" class="tiny" aria-label={format!("{}: why were requests slow at the selected time?", chart.title)} onclick={why}>{ "why?" }</button>
                    }
                    <button type="button" class="tiny" aria-pressed={manner.log.to_string()} aria-label={format!("{}: log axis", chart.title)}
                        onclick={flip(|manner| manner.log = !manner.log)}>{ "log" }</button>
                    <button type="button" class="tiny" aria-pressed={manner.table.to_string()} aria-label={format!("{}: as a table", chart.title)}
                        onclick={flip(|manner| manner.table = !manner.table)}>{ "table" }</button>
                    <button type="button" class="tiny" aria-label={format!("{}: download CSV", chart.title)} onclick={csv}>{ "csv" }</button>
                    <Copy says="link" name={format!("{}: copy link", chart.title)} text={link} class="tiny" />
                </span>
            </figcaption>
            <Lines {what} manner={(*manner).clone()} {drawn} />
        </figure>
    }
}

#[derive(Properties, PartialEq)]
struct LinesProps {
    what: OverTimeProps,
    manner: Manner,
    /// True once its plot is drawn; until then only its place is there.
    drawn: bool,
}

/// The legend and the plot of a chart.
#[component]
fn Lines(props: &LinesProps) -> Html {
    let (place, (width, _)) = use_size();
    let hidden = use_state(Vec::<usize>::new);
    let what = &props.what;
    let Some(chart) = what.summary.charts.get(what.index) else {
        return Html::default();
    };
    let seek = {
        let (dispatch, duration) = (what.dispatch.clone(), what.summary.duration);
        Callback::from(move |event: PointerEvent| {
            if event.buttons() == 1 {
                seek_to(&event, duration, &dispatch);
            }
        })
    };
    html! {
        <>
            { legend(chart, what.cursor, &hidden) }
            <div class="plot" ref={place} onpointerdown={seek.clone()} onpointermove={seek}>
                if props.manner.table {
                    { as_table(chart) }
                } else if props.drawn && width > 0.0 {
                    { plot(what, chart, width, &hidden, props.manner.log) }
                }
            </div>
        </>
    }
}

/// Moves the cursor to the pointer.
fn seek_to(event: &PointerEvent, duration: f64, dispatch: &Dispatch) {
    if let Some((x, width)) = pointer::across(event, ".plot") {
        let at = TimeAxis::new(width, duration).seconds(x);
        dispatch.dispatch(Action::Seek(by_hand(at, duration)));
    }
}

/// The lines with their values at the cursor; each can be hidden.
fn legend(chart: &Chart, cursor: f64, hidden: &UseStateHandle<Vec<usize>>) -> Html {
    let values = chart::values_at(chart, cursor);
    let entry = |index: usize| {
        let value = values.get(index).copied().flatten();
        let value = value.map_or_else(|| "\u{2013}".to_owned(), |value| chart.unit.print(value));
        let shown = !hidden.contains(&index);
        let hidden = hidden.clone();
        let flip = move |_: MouseEvent| {
            let mut next = (*hidden).clone();
            if shown {
                next.push(index);
            } else {
                next.retain(|one| *one != index);
            }
            hidden.set(next);
        };
        html! {
            <button key={index} type="button" class="entry" aria-pressed={shown.to_string()} onclick={flip}>
                <i class={format!("swatch s{}", chart::color(chart, index))} />{ &chart.lines[index].name }{ " " }<b>{ value }</b>
            </button>
        }
    };
    html! { <div class="legend">{ for (0..chart.lines.len()).map(entry) }</div> }
}

fn plot(props: &OverTimeProps, chart: &Chart, width: f64, hidden: &[usize], log: bool) -> Html {
    let summary = &props.summary;
    let other = props.baseline.as_ref();
    let other = other.and_then(|other| other.summary.charts.iter().find(|one| one.id == chart.id));
    let options = ChartOptions {
        width,
        height: HEIGHT,
        cursor: Some(props.cursor),
        duration: summary.duration,
        window: summary.window,
        faults: &summary.faults,
        hidden,
        log,
        baseline: other,
        ..ChartOptions::default()
    };
    scene::draw(&chart::draw(chart, &options), Vec::new())
}

fn as_table(chart: &Chart) -> Html {
    let rows = chart::table(chart);
    let Some((head, rows)) = rows.split_first() else {
        return Html::default();
    };
    let left = rows.len().saturating_sub(ROWS);
    html! {
        <div class="numbers" tabindex="0" role="region" aria-label={format!("{} as a table", chart.title)}>
            <table>
                <thead><tr>{ for head.iter().map(|name| html! { <th scope="col">{ name }</th> }) }</tr></thead>
                <tbody>{ for rows.iter().take(ROWS).map(|row| html! {
                    <tr>{ for row.iter().map(|value| html! { <td>{ value }</td> }) }</tr>
                }) }</tbody>
            </table>
            if left > 0 {
                <p>{ format!("Rows not shown: {left}. Download the CSV to see all rows.") }</p>
            }
        </div>
    }
}

/// Properties of the latencies.
#[derive(Properties, PartialEq)]
pub(crate) struct LatenciesProps {
    /// Results of the run.
    pub summary: Shared<Summary>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    /// Receiver of actions.
    pub dispatch: Dispatch,
}

/// The histogram of latencies, and their cumulative distribution.
#[component]
pub(crate) fn Latencies(props: &LatenciesProps) -> Html {
    let (place, (width, _)) = use_size();
    let summary = &props.summary;
    let is_latency = |metric: &&Metric| {
        let line = metric.line.as_ref();
        line.is_some_and(|(chart, _)| chart == "latency")
    };
    let quantiles = summary.metrics.iter().filter(is_latency);
    let marks: Vec<_> = quantiles
        .filter_map(|metric| Some((metric.id.clone(), metric.value?)))
        .collect();
    let other = props.baseline.as_ref();
    let other = other.map(|baseline| &baseline.summary.latencies);
    let half = ((width - 24.0) / 2.0).max(width.min(300.0));
    let follow = {
        let (summary, dispatch) = (summary.clone(), props.dispatch.clone());
        move |event: &Event| {
            if let Some(requests) = column(event, &summary.latencies) {
                dispatch.dispatch(Action::Follow(requests));
            }
        }
    };
    let onclick = {
        let follow = follow.clone();
        Callback::from(move |event: MouseEvent| follow(&event))
    };
    let onkeydown = Callback::from(move |event: KeyboardEvent| match event.key().as_str() {
        "Enter" | " " => {
            event.prevent_default();
            follow(&event);
        }
        _ => walk(&event, "[data-column]"),
    });
    html! {
        <div class="latencies" ref={place}>
            if width > 0.0 && summary.latencies.counts.iter().any(|count| *count > 0) {
                <figure class="chart" {onclick} {onkeydown}>
                    <figcaption><h3>{ "Latency histogram" }</h3></figcaption>
                    { scene::draw(&chart::histogram(&summary.latencies, other, half, HEIGHT, &marks), Vec::new()) }
                </figure>
                <figure class="chart">
                    <figcaption><h3>{ "Cumulative latency distribution (CDF)" }</h3></figcaption>
                    { scene::draw(&chart::cdf(&summary.latencies, other, half, HEIGHT, &marks), Vec::new()) }
                </figure>
            } else {
                <p class="nothing">{ "No requests were sent during the measurement window." }</p>
            }
        </div>
    }
}

/// The requests of the column that an event happened on.
fn column(event: &Event, latencies: &Histogram) -> Option<WantedRequests> {
    let column = pointer::part(event, "[data-column]")?;
    let index: usize = column.get_attribute("data-column")?.parse().ok()?;
    let from = *latencies.bounds.get(index)?;
    let to = *latencies.bounds.get(index + 1)?;
    Some(WantedRequests::Took { from, to })
}
