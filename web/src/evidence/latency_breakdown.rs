//! The latency breakdown: slow and typical requests compared, request waterfalls, failure causes and event delays.

use netsplit_analysis::experiment::RequestGoal;
use netsplit_analysis::views::{self, RequestQuery, Waterfall};
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_picture::latency_breakdown;
use web_sys::Element;
use yew::prelude::*;

use crate::browser;
use crate::store::{Action, Dispatch, Topic};
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{format_time, scene};

#[derive(Properties, PartialEq)]
pub(crate) struct LatencyBreakdownProps {
    /// The latency breakdown; `None` until the worker responds.
    pub why: Option<Shared<views::Explanation>>,
    /// Selects the requests that are shown as waterfalls.
    pub wanted: RequestQuery,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn LatencyBreakdown(props: &LatencyBreakdownProps) -> Html {
    let (node_ref, (width, _)) = use_size();
    let selected_index = use_state(|| 0);
    {
        let selected_index = selected_index.clone();
        let node_ref = node_ref.clone();
        use_effect_with(props.wanted, move |wanted| {
            selected_index.set(0);
            // Scroll into view, because the requests may have been selected further down the page or in another tab.
            if let Some(view) =
                node_ref.cast::<Element>().filter(|_| *wanted != RequestQuery::Slowest)
            {
                browser::scroll_into_view(&view);
            }
        });
    }
    let breakdown = props.why.as_ref().map(|why| &why.latency).filter(|why| why.slow.requests > 0);
    html! {
        <div class="view why" ref={node_ref}>
            <h3>{ "Latency breakdown of slow requests" }</h3>
            if let Some(why) = breakdown.filter(|_| width > 0.0) {
                <p aria-live="polite">{ &why.says }</p>
                { scene::draw(latency_breakdown::bars(why, width), Vec::new()) }
                { request_selector(why, &selected_index, props.wanted, &props.dispatch) }
                if let Some(request) = why.shown.get(*selected_index).or(why.shown.first()) {
                    <p class="hint">{ &request.says }{ " " }{ inevitability_button(why, request, &props.dispatch) }</p>
                    { scene::draw(latency_breakdown::waterfall(request, width), Vec::new()) }
                    if request.more > 0 {
                        <p class="hint">{ format!("Rows not shown: {}.", request.more) }</p>
                    }
                } else {
                    <p class="nothing">{ "No traced request matches the selection." }</p>
                }
            } else {
                <p class="nothing">{ if props.why.is_some() { "This run has no completed requests to analyse." } else { "Rerunning the simulation to trace its requests\u{2026}" } }</p>
            }
            if let Some(why) = &props.why {
                { failure_causes_section(&why.failures, &props.dispatch) }
                { for why.events.iter().map(event_delay_section) }
            }
        </div>
    }
}

/// Failure causes, each with a link to an example. Empty if no request failed.
fn failure_causes_section(failures: &views::Failures, dispatch: &Dispatch) -> Html {
    let row = |cause: &views::FailureCause| {
        let example = cause.example;
        let onclick = dispatch.callback(move |_| Action::TraceRequests(RequestQuery::One(example)));
        html! {
            <tr>
                <th scope="row">{ &cause.says }</th>
                <td>{ Unit::Share.print(cause.share) }</td>
                <td><button type="button" class="link" {onclick}>{ format!("request #{example}") }</button></td>
            </tr>
        }
    };
    let rows = failures.causes.iter().map(row).collect();
    html! {
        if failures.failed > 0 {
            { section("Why requests failed", &failures.says, ["Cause", "Percentage", "Example"], rows) }
        }
    }
}

/// Renders the breakdown of event delay by stage.
fn event_delay_section(events: &views::EventDelays) -> Html {
    let row = |part: &views::EventPart| {
        let [slow, typical] = [part.slow, part.usual].map(|seconds| Unit::Seconds.print(seconds));
        html! { <tr><th scope="row">{ &part.says }</th><td>{ slow }</td><td>{ typical }</td></tr> }
    };
    let rows = events.parts.iter().map(row).collect();
    section("Breakdown of event delay", &events.says, ["Stage", "Slowest 1 %", "Typical"], rows)
}

/// A heading, a summary and a table.
fn section(heading: &str, summary: &str, columns: [&str; 3], rows: Vec<Html>) -> Html {
    html! {
        <>
        <h3>{ heading }</h3>
        <p>{ summary }</p>
        if !rows.is_empty() {
            <table class="causes" aria-label={heading.to_owned()}>
                <thead><tr>{ for columns.into_iter().map(|column| html! { <th scope="col">{ column }</th> }) }</tr></thead>
                <tbody>{ for rows.into_iter() }</tbody>
            </table>
        }
        </>
    }
}

/// The request selector. Selecting a request shows its waterfall and seeks to its start.
fn request_selector(
    breakdown: &views::LatencyBreakdown,
    selected_index: &UseStateHandle<usize>,
    selection: RequestQuery,
    dispatch: &Dispatch,
) -> Html {
    let button = |(index, request): (usize, &Waterfall)| {
        let selected_index = selected_index.clone();
        let from = request.from;
        let is_selected = *selected_index == index;
        let choose = dispatch.callback(move |_| {
            selected_index.set(index);
            Action::Seek(from)
        });
        let latency = Unit::Seconds.print(request.since(request.to));
        html! {
            <button key={request.request} type="button" class="tiny" aria-pressed={is_selected.to_string()} onclick={choose}>
                { format!("{latency} at {}", format_time(from)) }
            </button>
        }
    };
    let show_slowest = dispatch.callback(|_| Action::TraceRequests(RequestQuery::Slowest));
    html! {
        <>
        <div class="row">
            <h4 id="shown">{ &breakdown.shows }</h4>
            if selection != RequestQuery::Slowest {
                <button type="button" class="tiny" onclick={show_slowest}>{ "Show the slowest requests" }</button>
            }
        </div>
        <div class="buttons" role="group" aria-labelledby="shown">
            { for breakdown.shown.iter().enumerate().map(button) }
        </div>
        </>
    }
}

/// A button that finds when a request's failure or slowness became inevitable. The latency threshold is midway between
/// its latency and the typical mean.
fn inevitability_button(
    why: &views::LatencyBreakdown,
    trace: &Waterfall,
    dispatch: &Dispatch,
) -> Html {
    let latency = trace.to - trace.from;
    if !trace.failed && latency < 2.0 * why.usual.mean {
        return Html::default();
    }
    let threshold_micros = (latency.midpoint(why.usual.mean) * 1e6) as u64;
    let latency_limit = (!trace.failed).then_some(Span(threshold_micros * 1_000));
    let request = trace.request;
    let onclick = dispatch.callback(move |_| {
        let topic = Topic::Inevitable(RequestGoal { request, within: latency_limit }.text());
        Action::Study(Some(topic))
    });
    html! { <button type="button" class="link" {onclick}>{ "When did this outcome become inevitable?" }</button> }
}
