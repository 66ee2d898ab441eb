//! The figures, diagrams and charts of the simple view, each drawn at the size of its container.

use netsplit_base::frame::Frame;
use netsplit_base::summary::{Chart, Summary};
use netsplit_base::topology::Topology;
use netsplit_model::internal::Pictures;
use netsplit_picture::chart::{self, ChartOptions};
use netsplit_session::session::Design;
use yew::prelude::*;

use crate::evidence::panel::Panel;
use crate::playback::diagram::{Diagram, selection_at_target};
use crate::playback::fault_menu::{DisplayedRun, MenuTarget, use_fault_menu};
use crate::playback::figure::{draw_interactive_figure, lag_class};
use crate::store::{Baseline, Selection, StateHandle, Tab};
use crate::ui::first_paint::PaintStage;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{labelled_dropdown, pointer, quantize_cursor, scene};

pub(super) fn draw(state: &StateHandle, paint_stage: PaintStage) -> Html {
    let Some((summary, (topology, frame))) =
        state.runs.summary().cloned().zip(state.stage().drawn_frame())
    else {
        return html! { <div class="c-stage" /> };
    };
    let is_detail_requested =
        state.panel.tab() != Tab::Charts || state.panel.linked_chart().is_some();
    let has_detail = match state.view.options().pictures {
        Pictures::Figure => is_detail_requested,
        Pictures::Diagram => false,
        Pictures::Both | Pictures::Charts => true,
    };
    html! {
        <div class={classes!("c-stage", state.lacks_results().then_some("c-stale"))}>
            if state.view.options().pictures != Pictures::Charts {
                <div class={classes!("c-pane", lag_class(state))}>{ figure_or_diagram(state, topology, frame) }</div>
            }
            if has_detail && paint_stage >= PaintStage::Panel {
                <div class="c-pane c-detail">{ chart_or_tab(state, summary) }</div>
            }
        </div>
    }
}

fn figure_or_diagram(state: &StateHandle, topology: Topology, frame: Shared<Frame>) -> Html {
    match state.stage().drawn_figure().filter(|_| state.view.options().allows_figure()) {
        Some(figure) => draw_interactive_figure(state, figure),
        None => {
            html! { <BreakableDiagram design={state.design().clone()} {topology} {frame} selection={state.inspector.selection().cloned()} run={DisplayedRun::of(state)} /> }
        }
    }
}

/// Renders one chart, or the tab that the link or its lesson step opens.
fn chart_or_tab(state: &StateHandle, summary: Shared<Summary>) -> Html {
    let baseline = state.comparison.reference_run().cloned();
    if state.panel.tab() == Tab::Charts {
        let cursor = quantize_cursor(state.playback.cursor(), summary.duration);
        return html! { <FittedChart {summary} {baseline} {cursor} wanted={state.panel.linked_chart().map(str::to_owned)} /> };
    }
    let latency_breakdown = state.panel.breakdown(state.runs.shown_id()).cloned();
    html! {
        <div class="c-scroll" tabindex="0">
            <Panel {summary} {baseline} cursor={state.playback.cursor()} tab={state.panel.tab()} log={state.panel.log().clone()} sought={state.panel.log_filter().clone()}
                chart={None::<String>} evidence_view={state.panel.evidence().clone()} stretch={state.panel.time_range()} why={latency_breakdown}
                requests={state.panel.traced_requests()} dispatch={state.dispatcher()} />
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct BreakableProps {
    topology: Topology,
    design: Shared<Design>,
    frame: Shared<Frame>,
    selection: Option<Selection>,
    /// The run that a click acts on.
    run: Option<DisplayedRun>,
}

/// The architecture diagram, whose parts open the fault menu.
#[component]
fn BreakableDiagram(props: &BreakableProps) -> Html {
    let (open_menu, menu) = use_fault_menu(props.run.clone());
    let topology = props.topology.clone();
    let on_pick = Callback::from(move |event: Event| {
        if let Some(target) = menu_target(&event, &topology) {
            open_menu.emit(target);
        }
    });
    html! {
        <>
            <Diagram topology={props.topology.clone()} design={props.design.clone()} frame={props.frame.clone()} selection={props.selection.clone()} class="c-diagram" {on_pick} />
            { menu }
        </>
    }
}

/// The node, process or call in the diagram that a DOM event targets.
fn menu_target(event: &Event, topology: &Topology) -> Option<MenuTarget> {
    let part = selection_at_target(event, topology)?.name().to_owned();
    Some(MenuTarget::new(part, pointer::closest_element(event, ".p-press")?, event))
}

#[derive(Properties, PartialEq)]
pub(super) struct FittedChartProps {
    pub summary: Shared<Summary>,
    pub baseline: Option<Shared<Baseline>>,
    pub cursor: f64,
    /// Id of the chart to show first.
    pub wanted: Option<String>,
}

/// Renders one chart with its legend, and a dropdown for choosing another chart.
#[component]
pub(super) fn FittedChart(props: &FittedChartProps) -> Html {
    let (node_ref, (width, height)) = use_size();
    let selected_id = use_state(|| props.wanted.clone());
    let summary = &props.summary;
    let has_values = |chart: &&Chart| {
        let mut values = chart.lines.iter().flat_map(|line| &line.values);
        values.any(|value| !value.is_nan())
    };
    let charts: Vec<_> = summary.charts.iter().filter(has_values).collect();
    let selected_chart = charts.iter().find(|chart| Some(&chart.id) == selected_id.as_ref());
    let Some(&shown_chart) = selected_chart.or(charts.first()) else {
        return html! { <p class="c-chart" ref={node_ref}>{ "This run has no charts." }</p> };
    };
    let mut baseline_charts = props.baseline.iter().flat_map(|baseline| &baseline.summary.charts);
    let options = ChartOptions {
        width,
        height,
        cursor: Some(props.cursor),
        duration: summary.duration,
        window: summary.window,
        faults: &summary.faults,
        baseline: baseline_charts.find(|chart| chart.id == shown_chart.id),
        ..ChartOptions::default()
    };
    let names = charts.iter().map(|chart| (chart.id.clone(), chart.title.clone()));
    html! {
        <div class="c-chart" data-chart={shown_chart.id.clone()}>
            <div class="c-chart-legend">
                { labelled_dropdown("Chart", &shown_chart.id, names.collect(), &Callback::from(move |id| selected_id.set(Some(id)))) }
                { for shown_chart.lines.iter().enumerate().map(|(index, line)| html! {
                    <span><i class={format!("swatch s{}", index % 6 + 1)} />{ &line.name }</span>
                }) }
            </div>
            <div class="c-chart-plot" ref={node_ref}>
                if width > 0.0 { { scene::draw(&chart::draw(shown_chart, &options), Vec::new()) } }
            </div>
        </div>
    }
}
