//! The wide views that open below the figure.

use yew::prelude::*;

use super::charts::{CurveChart, Latencies};
use super::latency_breakdown::LatencyBreakdown;
use super::log::Log;
use super::operations::Operations;
use super::space_time::SpaceTime;
use super::state_timelines::{self, StateTimelines};
use crate::browser;
use crate::store::{Action, Dispatch, STATE_TIMELINES, StateHandle};
use crate::ui::focus::focus_after_render;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::quantize_cursor;
use netsplit_scenario::scenario::Tab;

pub(crate) fn tab_title(tab: Tab) -> &'static str {
    match tab {
        Tab::Charts => "Charts",
        Tab::Latencies => "Latency distribution and breakdown",
        Tab::Operations => "Operations",
        Tab::SpaceTime => "Space-time diagram",
        Tab::Log => "Log",
    }
}

/// Renders the open view, if any. A time series is not among these views, because it enlarges the timeline instead.
pub(crate) fn draw(state: &StateHandle) -> Option<Html> {
    let panel = &state.panel;
    let run = state.runs.summary()?;
    let summary = run.clone();
    let dispatch = state.dispatcher();
    let evidence_view = panel.evidence().clone();
    let stretch = panel.time_range();
    let cursor = state.playback.cursor();
    let mut title = tab_title(panel.tab());
    let content = match panel.tab() {
        Tab::Charts if panel.linked_chart()? == STATE_TIMELINES => {
            title = state_timelines::TITLE;
            html! { <StateTimelines {summary} cursor={quantize_cursor(cursor, run.duration)} /> }
        }
        Tab::Charts => {
            let id = panel.linked_chart()?;
            let index = run.curves.iter().position(|curve| curve.id == id)?;
            title = &run.curves[index].title;
            html! { <CurveChart {summary} {index} /> }
        }
        Tab::Latencies => html! {
            <>
                <Latencies {summary} baseline={state.comparison.reference_run().cloned()} dispatch={dispatch.clone()} />
                <LatencyBreakdown why={panel.breakdown(state.runs.shown_id()).cloned()} wanted={panel.traced_requests()} {dispatch} />
            </>
        },
        Tab::Operations => {
            html! { <Operations {summary} {evidence_view} {stretch} {cursor} {dispatch} /> }
        }
        Tab::SpaceTime => {
            html! { <SpaceTime {summary} {evidence_view} {stretch} {cursor} {dispatch} /> }
        }
        Tab::Log => {
            html! { <Log {summary} lines={panel.log().clone()} sought={panel.log_filter().clone()} {cursor} {dispatch} /> }
        }
    };
    let dispatch = (!state.view.is_embed).then(|| state.dispatcher());
    Some(html! { <Detail title={title.to_owned()} {dispatch}>{ content }</Detail> })
}

/// The button that closes a chart or another view, and leaves the focus on the timeline.
pub(super) fn close_button(name: &'static str, dispatch: &Dispatch) -> Html {
    let onclick = dispatch.callback(|_| {
        focus_after_render(".c-time .play");
        Action::Chart(None)
    });
    icon_button(Icon::Close, name, false, onclick)
}

#[derive(Properties, PartialEq)]
struct DetailProps {
    title: String,
    /// `None` in an embed, which keeps its author's view and never scrolls its host.
    dispatch: Option<Dispatch>,
    children: Html,
}

#[component]
fn Detail(props: &DetailProps) -> Html {
    use_effect_with(props.title.clone(), |_| {
        browser::find(".page .detail").inspect(browser::scroll_into_view);
    });
    html! {
        <section class="detail" aria-label={props.title.clone()}>
            <div class="row">
                <h2>{ &props.title }</h2>
                <span class="gap" />
                if let Some(dispatch) = &props.dispatch { { close_button("Close this view", dispatch) } }
            </div>
            { props.children.clone() }
        </section>
    }
}
