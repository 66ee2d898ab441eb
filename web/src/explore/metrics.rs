//! The Metrics tab: the checks, every metric in its group, and the charts.

use netsplit_analysis::distinct::distinct;
use netsplit_base::summary::{Metric, Summary};
use netsplit_session::session::metric_groups::{chart_of, has_values, metric_group};
use yew::prelude::*;

use super::{checks, rows};
use crate::controls::pin::pin_button;
use crate::evidence::notices::notices;
use crate::evidence::value::value_with_previous;
use crate::store::{Action, Dispatch, StateHandle};
use crate::ui::shared::Shared;
use netsplit_scenario::scenario::Tab;

pub(super) fn draw(state: &StateHandle) -> Html {
    let Some(summary) = state.runs.summary() else {
        return html! { <p class="hint">{ "There are no results yet." }</p> };
    };
    let earlier = state.comparison_run().filter(|_| !state.runs.is_aborted());
    let complete = |summary| state.runs.incidents().complete(summary).clone();
    let pinned: Vec<_> = state.shown_metrics().iter().map(|metric| metric.id.clone()).collect();
    html! {
        <>
            { checks::draw(state, summary) }
            { notices(state) }
            <Metrics key={state.runs.first_id()} summary={complete(summary)} earlier={earlier.map(|run| complete(&run.summary))} is_busy={state.unmeasured_incident().is_some()} {pinned} tab={state.panel.tab()}
                chosen={state.panel.chosen_metric().map(str::to_owned)} chart={state.panel.linked_chart().map(str::to_owned)} dispatch={state.dispatcher()} />
        </>
    }
}

#[derive(Properties, PartialEq)]
struct MetricsProps {
    summary: Shared<Summary>,
    /// The results before the last change.
    earlier: Option<Shared<Summary>>,
    /// True until the cost of an incident is measured.
    is_busy: bool,
    /// Ids of the metrics on the stage.
    pinned: Vec<String>,
    /// Id of the metric whose definition is shown.
    chosen: Option<String>,
    /// Id of the open chart.
    chart: Option<String>,
    tab: Tab,
    dispatch: Dispatch,
}

/// The group of the headline metric comes first, unfolded. A group that has been unfolded stays so.
#[component]
fn Metrics(props: &MetricsProps) -> Html {
    let metrics = &props.summary.metrics;
    let opening_ids = use_memo((), |()| props.pinned.clone());
    let unfolded = use_mut_ref(Vec::new);
    let mut unfolded = unfolded.borrow_mut();
    for group in opening_ids.iter().take(1).chain(&props.chosen).map(|id| metric_group(id)) {
        if !unfolded.contains(&group) {
            unfolded.push(group);
        }
    }
    let groups: Vec<_> = metrics.iter().map(|metric| metric_group(&metric.id)).collect();
    let titles = opening_ids.iter().map(|id| metric_group(id)).chain(groups.iter().copied());
    let group = |title: &'static str| {
        let members = metrics.iter().zip(&groups).filter(|(_, group)| **group == title);
        let (first, _) = members.clone().next()?;
        // "Latency: p50 20 ms" does not repeat the title.
        let name = first.name.replace(title, "").replace(&title.to_lowercase(), "");
        let preview =
            first.value.map(|value| format!("{} {}", name.trim(), first.unit.print(value)));
        let content = members.map(|(metric, _)| row(metric, props)).collect();
        let preview = preview.filter(|text| title.len() + text.len() <= MAX_ROW_LENGTH);
        Some(rows::fold(title, &preview.unwrap_or_default(), unfolded.contains(&title), content))
    };
    html! {
        <div class="metrics" aria-busy={props.is_busy.to_string()}>
            <h2>{ "Numbers" }</h2>
            <div>{ for distinct(titles).into_iter().filter_map(group) }</div>
            <h2>{ "Charts" }</h2>
            { rows::view_toggle(Tab::Latencies, "", props.tab, &props.dispatch) }
            { chart_list(props) }
        </div>
    }
}

/// The number of characters that fit in a row.
const MAX_ROW_LENGTH: usize = 36;

fn row(metric: &Metric, props: &MetricsProps) -> Html {
    let is_chosen = props.chosen.as_ref() == Some(&metric.id);
    let is_pinned = props.pinned.contains(&metric.id);
    let id = metric.id.clone();
    let onclick = props.dispatch.callback(move |_| Action::ShowMetric(id.clone()));
    let id = metric.id.clone();
    let on_pin = props.dispatch.callback(move |_| Action::PinNumber(id.clone(), !is_pinned));
    let earlier = props.earlier.as_deref().filter(|earlier| {
        let print = |metric: &Metric| metric.value.map(|value| metric.unit.print(value));
        earlier.metric(&metric.id).and_then(print) != print(metric)
    });
    let lacks_chart = is_chosen && chart_of(&props.summary, &metric.id).is_none();
    let (from, to) = props.summary.window;
    html! {
        <div key={metric.id.clone()} class="metric" data-number={metric.id.clone()}>
            <button type="button" class="item" aria-expanded={is_chosen.to_string()} {onclick}>
                <span>{ &metric.name }</span>{ " " }<b>{ value_with_previous(metric, earlier) }</b>
            </button>
            { pin_button(&metric.name, is_pinned, on_pin) }
            if is_chosen {
                <details class="evidence" open={lacks_chart}>
                    <summary>{ "Definition" }</summary>
                    { &metric.definition }{ format!(" Measurement window: {from:.0} s to {to:.0} s.") }
                    { lacks_chart.then_some(" This number has no chart over time.") }
                </details>
            }
        </div>
    }
}

/// Every chart that has data, including those that no metric leads to.
fn chart_list(props: &MetricsProps) -> Html {
    let summary = &props.summary;
    let toggle = |id: &str, title: &str| {
        rows::chart_toggle(id, [title, ""], props.chart.as_deref(), &props.dispatch)
    };
    let charts = summary.charts.iter().filter(|chart| has_values(chart));
    let curves = summary.curves.iter().filter(|curve| !curve.points.is_empty());
    let mut items: Vec<_> = charts.map(|chart| toggle(&chart.id, &chart.title)).collect();
    items.extend(curves.map(|curve| toggle(&curve.id, &curve.title)));
    rows::fold("All charts", &items.len().to_string(), false, items.into_iter().collect())
}
