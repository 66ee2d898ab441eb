//! The tabbed panel below the diagram.

use netsplit_analysis::views::{self, RequestQuery};
use netsplit_base::panel::{LogFilter, LogLine};
use netsplit_base::summary::Summary;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::charts::{Charts, Latencies};
use super::latency_breakdown::LatencyBreakdown;
use super::log::Log;
use super::operations::Operations;
use super::space_time::SpaceTime;
use crate::browser;
use crate::store::{Action, Baseline, Dispatch, DispatchExt, EvidenceView, Tab};
use crate::ui::quantize_cursor;
use crate::ui::shared::Shared;
use crate::ui::visibility::use_visibility;

#[derive(Properties, PartialEq)]
pub(crate) struct PanelProps {
    pub summary: Shared<Summary>,
    /// The run to compare with.
    pub baseline: Option<Shared<Baseline>>,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// The active tab.
    pub tab: Tab,
    /// Log around the cursor.
    pub log: Shared<Vec<LogLine>>,
    /// The log filter.
    pub sought: LogFilter,
    /// Id of the chart that the link points to.
    pub chart: Option<String>,
    /// View state of the Operations and Space-time tabs.
    pub evidence_view: EvidenceView,
    /// The time range that is shown, in seconds.
    pub stretch: Option<(f64, f64)>,
    /// The latency breakdown; `None` until the worker responds.
    pub why: Option<Shared<views::Explanation>>,
    /// Selects the requests that are shown as waterfalls.
    pub requests: RequestQuery,
    /// True while a slider is dragged.
    #[prop_or_default]
    pub is_sliding: bool,
    pub dispatch: Dispatch,
}

/// The tabs, in their order.
const TABS: [(Tab, &str, &str); 5] = [
    (Tab::Charts, "Charts", "tab-charts"),
    (Tab::Latencies, "Latencies", "tab-latencies"),
    (Tab::Operations, "Operations", "tab-operations"),
    (Tab::SpaceTime, "Space-time", "tab-space-time"),
    (Tab::Log, "Log", "tab-log"),
];

#[component]
pub(crate) fn Panel(props: &PanelProps) -> Html {
    let node_ref = use_node_ref();
    let open_badge = props.evidence_view.proof.as_ref().map(|proof| proof.badge.clone());
    let is_drawn = props.evidence_view.evidence().is_some() && props.stretch.is_some();
    use_scroll_to_evidence(&node_ref, open_badge, is_drawn);
    let body_ref = use_node_ref();
    let chart_summary = use_chart_summary(&body_ref, props);
    let active_tab = TABS.iter().find(|(tab, ..)| *tab == props.tab);
    let id = active_tab.map_or("", |(_, _, id)| *id);
    html! {
        <section class="card panel" aria-label="Charts and log" ref={node_ref}>
            <h2 class="unseen">{ "Charts and log" }</h2>
            <div class="tabs" role="tablist" aria-label="Charts and log" onkeydown={arrow_key_handler(props)}>
                { for TABS.iter().map(|(tab, name, id)| tab_button(props, *tab, name, id)) }
            </div>
            <div class="tab-body" role="tabpanel" id="tab-body" aria-labelledby={id} ref={body_ref}>{ tab_content(props, chart_summary) }</div>
        </section>
    }
}

/// Returns the summary that the charts show. While the charts are off screen, it is not updated until the slider drag ends.
#[hook]
fn use_chart_summary(body: &NodeRef, props: &PanelProps) -> Shared<Summary> {
    let is_in_viewport = use_visibility(body);
    let chart_summary = use_mut_ref(|| props.summary.clone());
    if is_in_viewport || !props.is_sliding {
        chart_summary.replace(props.summary.clone());
    }
    chart_summary.borrow().clone()
}

fn tab_content(props: &PanelProps, chart_summary: Shared<Summary>) -> Html {
    let summary = props.summary.clone();
    let dispatch = props.dispatch.clone();
    let evidence_view = props.evidence_view.clone();
    let stretch = props.stretch;
    let cursor = props.cursor;
    match props.tab {
        Tab::Charts => {
            let cursor = quantize_cursor(cursor, chart_summary.duration);
            html! { <Charts summary={chart_summary} baseline={props.baseline.clone()} {cursor} wanted={props.chart.clone()} {dispatch} /> }
        }
        Tab::Latencies => {
            let why = props.why.clone();
            html! { <><LatencyBreakdown {why} wanted={props.requests} dispatch={dispatch.clone()} /><Latencies summary={chart_summary} baseline={props.baseline.clone()} {dispatch} /></> }
        }
        Tab::Operations => {
            html! { <Operations {summary} {evidence_view} {stretch} {cursor} {dispatch} /> }
        }
        Tab::SpaceTime => {
            html! { <SpaceTime {summary} {evidence_view} {stretch} {cursor} {dispatch} /> }
        }
        Tab::Log => {
            html! { <Log {summary} lines={props.log.clone()} sought={props.sought.clone()} {cursor} {dispatch} /> }
        }
    }
}

/// Scrolls the panel into view once a newly opened verdict's evidence has been drawn.
#[hook]
fn use_scroll_to_evidence(node_ref: &NodeRef, open_badge: Option<String>, is_drawn: bool) {
    let node_ref = node_ref.clone();
    use_effect_with((open_badge, is_drawn), move |(open_badge, is_drawn)| {
        let panel = node_ref.cast::<Element>();
        if let (Some(panel), Some(_), true) = (panel, open_badge, is_drawn) {
            browser::scroll_into_view(&panel);
        }
    });
}

fn tab_button(props: &PanelProps, tab: Tab, name: &'static str, id: &'static str) -> Html {
    let is_active = tab == props.tab;
    html! {
        <button key={id} type="button" role="tab" {id} aria-selected={is_active.to_string()} aria-controls="tab-body"
            tabindex={if is_active { "0" } else { "-1" }} onclick={props.dispatch.callback(move |_| Action::Tab(tab))}>{ name }</button>
    }
}

/// Handles the Left and Right arrow keys, which switch between tabs.
fn arrow_key_handler(props: &PanelProps) -> Callback<KeyboardEvent> {
    let dispatch = props.dispatch.clone();
    let tab = props.tab;
    Callback::from(move |event: KeyboardEvent| {
        let current_index = TABS.iter().position(|(candidate, ..)| *candidate == tab).unwrap_or(0);
        let next_index = match event.key().as_str() {
            "ArrowRight" => (current_index + 1) % TABS.len(),
            "ArrowLeft" => (current_index + TABS.len() - 1) % TABS.len(),
            _ => return,
        };
        event.prevent_default();
        dispatch.dispatch(Action::Tab(TABS[next_index].0));
        let button = browser::document().get_element_by_id(TABS[next_index].2);
        if let Some(button) =
            button.and_then(|button| button.dyn_into::<web_sys::HtmlElement>().ok())
        {
            // Focusing a visible element cannot fail.
            let _ = button.focus();
        }
    })
}
