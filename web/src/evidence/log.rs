//! The log: events around the cursor, as sentences.

use netsplit_analysis::views::RequestQuery;
use netsplit_base::panel::{EventKind, LogFilter, LogLine};
use netsplit_base::summary::Summary;
use netsplit_base::topology::NodeShape;
use netsplit_formats::run_export::notable_events;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::store::{Action, Dispatch};
use crate::ui::shared::Shared;
use crate::ui::{format_time, input_value, select_value};

#[derive(Properties, PartialEq)]
pub(crate) struct LogProps {
    pub summary: Shared<Summary>,
    /// The log lines, oldest first.
    pub lines: Shared<Vec<LogLine>>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// The log filter.
    pub sought: LogFilter,
    pub dispatch: Dispatch,
}

#[component]
pub(crate) fn Log(props: &LogProps) -> Html {
    let list_ref = use_node_ref();
    use_effect_with((list_ref.clone(), props.lines.clone(), props.cursor), |(list_ref, ..)| {
        scroll_to_current(list_ref);
    });
    // The current line is the last one at or before the cursor.
    let current = props.lines.iter().rposition(|line| line.at <= props.cursor + 1e-9);
    let empty_message = if props.sought == LogFilter::default() {
        "No events occurred near the current time on the timeline."
    } else {
        "No log lines match the filter."
    };
    html! {
        <>
        { run_summary(props) }
        { filter_controls(props) }
        if props.lines.is_empty() {
            <p class="nothing" role="status">{ empty_message }</p>
        }
        <div class="log" tabindex="0" role="region" aria-label="Log around the current time" ref={list_ref}>
            <table>
                <thead class="unseen">
                    <tr><th scope="col">{ "Time" }</th><th scope="col">{ "Instance" }</th><th scope="col">{ "Event" }</th></tr>
                </thead>
                <tbody>{ for props.lines.iter().enumerate().map(|(index, line)| draw_line(line, current == Some(index), index, props)) }</tbody>
            </table>
        </div>
        </>
    }
}

/// A summary of the run, with a seek button on each line.
fn run_summary(props: &LogProps) -> Html {
    let line = |(index, (at, text)): (usize, (f64, String))| {
        let seek = props.dispatch.callback(move |_| Action::Seek(at));
        html! { <li key={index}><button type="button" class="link" onclick={seek}>{ format_time(at) }</button>{ " " }{ text }</li> }
    };
    let summary_lines = notable_events(&props.summary);
    html! {
        <details class="account">
            <summary>{ "Run summary" }</summary>
            <ol>{ for summary_lines.into_iter().enumerate().map(line) }</ol>
        </details>
    }
}

/// The filter controls: text, node and event kind.
fn filter_controls(props: &LogProps) -> Html {
    let update_filter = |change: fn(&mut LogFilter, &str)| {
        let dispatch = props.dispatch.clone();
        let filter = props.sought.clone();
        move |text: String| {
            let mut filter = filter.clone();
            change(&mut filter, &text);
            dispatch.dispatch(Action::FilterLog(filter));
        }
    };
    let set_text = update_filter(|filter, text| text.clone_into(&mut filter.text));
    let set_node = update_filter(|filter, index| filter.node = index.parse().ok());
    let set_kind = update_filter(|filter, index| {
        let kind = index.parse().ok().and_then(|index: usize| EventKind::ALL.get(index));
        filter.kind = kind.map_or(EventKind::All, |(kind, _)| *kind);
    });
    let nodes = props.summary.topology.nodes.iter().zip(0..);
    let node = |(node, index): (&NodeShape, u32)| {
        let selected = props.sought.node == Some(index);
        html! { <option key={index} value={index.to_string()} {selected}>{ &node.label }</option> }
    };
    let kind = |(index, (kind, title)): (usize, &(EventKind, &'static str))| {
        let selected = props.sought.kind == *kind;
        html! { <option key={index} value={index.to_string()} {selected}>{ title }</option> }
    };
    html! {
        <div class="row sought">
            <label class="search">{ "Find " }<input type="search" value={props.sought.text.clone()} oninput={move |event: InputEvent| set_text(input_value(&event))} /></label>
            <label>{ "Node " }<select onchange={move |event: Event| set_node(select_value(&event))}>
                <option value="" selected={props.sought.node.is_none()}>{ "all nodes" }</option>
                { for nodes.map(node) }
            </select></label>
            <label>{ "Show " }<select onchange={move |event: Event| set_kind(select_value(&event))}>{ for EventKind::ALL.iter().enumerate().map(kind) }</select></label>
        </div>
    }
}

/// Scrolls the log to centre the line at the cursor.
fn scroll_to_current(list_ref: &NodeRef) {
    if let Some(log) = list_ref.cast::<HtmlElement>()
        && let Ok(Some(row)) = log.query_selector(".here")
        && let Ok(row) = row.dyn_into::<HtmlElement>()
    {
        log.set_scroll_top(row.offset_top() - log.client_height() / 2);
    }
}

fn draw_line(line: &LogLine, current: bool, index: usize, props: &LogProps) -> Html {
    let at = line.at;
    let seek = props.dispatch.callback(move |_| Action::Seek(at));
    let trace_request = |request| {
        props.dispatch.callback(move |_| Action::TraceRequests(RequestQuery::One(request)))
    };
    html! {
        <tr key={index} class={classes!(line.bad.then_some("bad"), current.then_some("here"))} aria-current={current.then_some("time")}>
            <td><button type="button" class="link" onclick={seek}>{ format_time(line.at) }</button></td>
            <td>{ &line.place }</td>
            <td>
                { &line.says }
                if let Some(request) = line.request {
                    { " " }<button type="button" class="tiny" aria-label={format!("Latency breakdown of request {request}")}
                        onclick={trace_request(request)}>{ "breakdown" }</button>
                }
            </td>
        </tr>
    }
}
