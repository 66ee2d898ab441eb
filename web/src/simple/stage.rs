//! The figures, diagrams and charts of the stage, each drawn at the size of its container.

use netsplit_base::frame::Frame;
use netsplit_base::summary::Summary;
use netsplit_base::topology::Topology;
use netsplit_labs::view::Pictures;
use netsplit_picture::chart::{self, ChartOptions};
use netsplit_replay::figures::Figure;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::beats::Beats;
use netsplit_replay::figures::continuity::Gesture;
use netsplit_session::session::Design;
use netsplit_session::session::metric_groups::has_values;
use yew::prelude::*;

use crate::evidence::detail;
use crate::playback::diagram::{Diagram, evidence_processes_at, selection_at_target, shown_frame};
use crate::playback::fault_menu::{DisplayedRun, MenuTarget, use_fault_menu};
use crate::playback::figure::{draw_interactive_figure, lag_class, shown_beats};
use crate::store::{Baseline, Selection, StateHandle};
use crate::ui::first_paint::PaintStage;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::{labelled_dropdown, pointer, quantize_cursor, scene};
use netsplit_scenario::scenario::Tab;

pub(super) fn draw(state: &StateHandle, paint_stage: PaintStage) -> Html {
    let Some((summary, (topology, frame))) =
        state.runs.summary().cloned().zip(state.stage().drawn_frame())
    else {
        return html! { <div class="c-stage" /> };
    };
    html! {
        <div class={classes!("c-stage", state.lacks_results().then_some("c-stale"), state.screen.preview.as_ref().map(|_| "is-behind"))}>
            if state.view.pictures != Pictures::Charts {
                <div class={classes!("c-pane", lag_class(state), callout_class(state, state.stage().drawn_figure().as_deref()))}>{ figure_or_diagram(state, topology, frame) }</div>
            }
            if has_side_pane(state) && paint_stage >= PaintStage::Panel {
                <div class="c-pane c-detail">{ chart_or_tab(state, summary) }</div>
            }
        </div>
    }
}

pub(super) fn callout_class(state: &StateHandle, figure: Option<&Figure>) -> Option<&'static str> {
    let playback = &state.playback;
    let at = figure.map_or(playback.cursor(), |figure| figure.at);
    state
        .screen
        .callout
        .is_hidden(playback.clip(), figure, at, playback.is_playing())
        .then_some("hides-callout")
}

/// True if the link's `view` asks for a chart in the figure's row. An embed has no room below its timeline, so it shows any open view there.
pub(super) fn has_side_pane(state: &StateHandle) -> bool {
    let is_open = state.panel.tab() != Tab::Charts || state.panel.linked_chart().is_some();
    match state.view.pictures {
        Pictures::Figure => is_open && state.view.is_embed,
        Pictures::Diagram => false,
        Pictures::Both | Pictures::Charts => true,
    }
}

fn figure_or_diagram(state: &StateHandle, topology: Topology, frame: Shared<Frame>) -> Html {
    if let Some(figure) = state.stage().drawn_figure().filter(|_| state.view.allows_figure()) {
        return draw_interactive_figure(state, figure);
    }
    let frame = shown_frame(frame, state.shows_traffic());
    let highlight = state.findings.highlight_of(state.runs.shown_id());
    html! { <BreakableDiagram {highlight} beats={shown_beats(state)} gesture={state.gesture()} design={state.design().clone()} {topology} {frame} selection={state.inspector.selection().cloned()} run={DisplayedRun::of(state)} /> }
}

/// Renders one chart, or the tab that the link or its lesson step opens.
pub(super) fn chart_or_tab(state: &StateHandle, summary: Shared<Summary>) -> Html {
    if let Some(detail) = detail::draw(state) {
        return html! { <div class="c-scroll" tabindex="0">{ detail }</div> };
    }
    let rival = state.race.rival().and_then(|rival| rival.run());
    let baseline = rival.or(state.comparison.reference_run()).cloned();
    let cursor = quantize_cursor(state.playback.cursor(), summary.duration);
    let wanted = state.panel.linked_chart();
    html! { <FittedChart key={wanted.unwrap_or_default()} {summary} {baseline} {cursor} wanted={wanted.map(str::to_owned)} /> }
}

#[derive(Properties, PartialEq)]
struct BreakableProps {
    topology: Topology,
    design: Shared<Design>,
    frame: Shared<Frame>,
    highlight: Highlight,
    beats: Beats,
    gesture: Gesture,
    selection: Option<Selection>,
    /// The run that a click acts on.
    run: Option<DisplayedRun>,
}

/// The architecture diagram, whose parts open the fault menu.
#[component]
fn BreakableDiagram(props: &BreakableProps) -> Html {
    let open_menu = use_fault_menu(props.run.clone());
    let evidence = props
        .run
        .as_ref()
        .map_or_else(Vec::new, |run| evidence_processes_at(&run.summary, props.frame.at));
    let topology = props.topology.clone();
    let on_pick = Callback::from(move |event: Event| {
        if let Some(target) = menu_target(&event, &topology) {
            open_menu.emit(target);
        }
    });
    html! {
        <Diagram gesture={props.gesture} beats={props.beats.clone()} topology={props.topology.clone()} design={props.design.clone()} frame={props.frame.clone()} highlight={props.highlight.clone()} selection={props.selection.clone()} class="c-diagram" {evidence} {on_pick} />
    }
}

/// The node, process or call in the diagram that a DOM event targets.
pub(super) fn menu_target(event: &Event, topology: &Topology) -> Option<MenuTarget> {
    let part = selection_at_target(event, topology)?.name().to_owned();
    Some(MenuTarget::new(part, pointer::closest_element(event, ".p-press")?))
}

#[derive(Properties, PartialEq)]
pub(super) struct FittedChartProps {
    pub summary: Shared<Summary>,
    pub baseline: Option<Shared<Baseline>>,
    /// The results of all sides of a race.
    #[prop_or_default]
    pub sides: Vec<Shared<Summary>>,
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
    let charts: Vec<_> = summary.charts.iter().filter(|chart| has_values(chart)).collect();
    let selected_chart = charts.iter().find(|chart| Some(&chart.id) == selected_id.as_ref());
    let Some(&shown_chart) = selected_chart.or(charts.first()) else {
        return html! { <p class="c-chart" ref={node_ref}>{ "This run has no charts." }</p> };
    };
    let mut baseline_charts = props.baseline.iter().flat_map(|baseline| &baseline.summary.charts);
    let sides: Vec<&Summary> = props.sides.iter().map(|side| &**side).collect();
    let options = ChartOptions {
        width,
        height,
        cursor: Some(props.cursor),
        duration: summary.duration,
        window: summary.window,
        faults: &summary.faults,
        baseline: baseline_charts.find(|chart| chart.id == shown_chart.id),
        sides: &sides,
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
                if width > 0.0 { { scene::draw(chart::draw(shown_chart, &options), Vec::new()) } }
            </div>
        </div>
    }
}
