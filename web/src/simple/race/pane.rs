//! The picture of one side, whose parts open the same dock as a single design's.

use netsplit_labs::view::Pictures;
use netsplit_replay::figures::architecture::blueprint::LabelChange;
use netsplit_replay::figures::beats::Beats;
use netsplit_replay::figures::continuity::Gesture;
use netsplit_replay::figures::design;
use netsplit_replay::figures::scale::{Scale, on_shared_scale};
use netsplit_session::session::explainer::FindingKey;
use netsplit_session::session::prefetch::CurveQuery;
use netsplit_session::session::simple_view::blueprint;
use yew::prelude::*;

use crate::controls::hint::missing_points;
use crate::playback::diagram::{Diagram, evidence_processes_at, shown_frame};
use crate::playback::fault_menu::{DisplayedRun, use_fault_menu};
use crate::playback::figure::{FigureView, shown_beats};
use crate::playback::variant::{Picture, Wanted, WantedFinding, use_variant};
use crate::simple::stage::{FittedChart, menu_target};
use crate::store::race::{RaceCommand, RaceReport, SideId, Variant};
use crate::store::{Action, Dispatch, State, StateHandle};
use crate::ui::quantize_cursor;
use crate::ui::shared::Shared;

/// True if each side shows a chart in place of its figure.
pub(super) fn shows_charts(state: &State) -> bool {
    match state.view.pictures {
        Pictures::Charts => true,
        Pictures::Figure => state.view.is_embed && state.panel.linked_chart().is_some(),
        Pictures::Diagram | Pictures::Both => false,
    }
}

pub(super) fn draw(state: &StateHandle, index: usize) -> Html {
    let variant = &state.race.variants()[index];
    let options = &state.view;
    let cursor = state.playback.cursor();
    let shows_chart = shows_charts(state);
    let wanted = Wanted {
        at: (!shows_chart && !state.is_editing()).then_some(cursor),
        figure: options.allows_figure().then(|| state.figure_query(state.stage().wanted_figure())),
        needs_frame: !state.playback.is_playing(),
        finding: wanted_finding(state, index),
        points: wanted_points(state, variant.id),
    };
    let chart = variant.run().filter(|_| shows_chart).map(|run| {
        let cursor = quantize_cursor(cursor, run.summary.duration);
        let sides: Vec<_> = state.shown_summaries().into_iter().cloned().collect();
        html! { <FittedChart key={state.panel.linked_chart().unwrap_or_default()} summary={run.summary.clone()} baseline={None} {sides} {cursor} wanted={state.panel.linked_chart().map(str::to_owned)} /> }
    });
    let mut gesture = state.gesture();
    gesture.is_active |= state.race.is_pending(&state.settings);
    let rival_scales = state.race.rival_scales(variant.id);
    html! { <Pane beats={shown_beats(state)} changes={changes(state, variant)} shows_traffic={state.shows_traffic()} variant={variant.clone()} {rival_scales} {gesture} {wanted} {chart} page_run={DisplayedRun::of(state)} dispatch={state.dispatcher()} /> }
}

/// The labels in which a side differs from the side that was first when the race opened.
fn changes(state: &State, variant: &Variant) -> Vec<LabelChange> {
    let first =
        state.race.variants().iter().find(|side| side.id == SideId(0) && side.id != variant.id);
    let runs = first.and_then(Variant::run).zip(variant.run());
    runs.map_or_else(Vec::new, |(old, new)| {
        blueprint(&new.design).changes_from(blueprint(&old.design))
    })
}

/// The finding to request for a side, whose figure needs its measured causes. The side that controls playback is served first.
fn wanted_finding(state: &State, index: usize) -> Option<WantedFinding> {
    let key = state.wanted_key().filter(|_| !state.settings.is_dragging())?;
    let variant = Some(index as u32);
    let controls_playback = key.variant == variant;
    let run = state.race.variants()[index].run()?.run;
    (controls_playback || state.findings.has_finding_for(key.run))
        .then_some(WantedFinding { key: FindingKey { run, variant, ..key }, controls_playback })
}

fn wanted_points(state: &State, side: SideId) -> Option<(String, CurveQuery)> {
    let slider = state.slider_in_use().filter(|_| !state.race.is_pending(&state.settings))?;
    let curves = state.race.curves();
    let curve = curves.of(side, &slider);
    let changes =
        missing_points(state, &|text| curve.is_some_and(|known| known.at(text).is_some()))?;
    (!changes.is_empty()).then_some((slider, CurveQuery { run: curves.version(), changes }))
}

#[derive(Properties, PartialEq)]
struct PaneProps {
    variant: Variant,
    beats: Beats,
    rival_scales: Vec<Scale>,
    changes: Vec<LabelChange>,
    shows_traffic: bool,
    wanted: Wanted,
    gesture: Gesture,
    /// The chart that stands in place of the figure.
    chart: Option<Html>,
    /// The page's own run, whose design the dock changes.
    page_run: Option<DisplayedRun>,
    dispatch: Dispatch,
}

#[component]
fn Pane(props: &PaneProps) -> Html {
    let variant = &props.variant;
    let attempt = use_state(|| 0);
    let Picture { figure, frame } = use_variant(variant, *attempt, &props.wanted, &props.dispatch);
    use_memo(figure.as_ref().and_then(|figure| Scale::of(figure)), |scale| {
        props.dispatch.dispatch(Action::Raced(RaceReport::Scale(variant.id, scale.clone())));
    });
    let aligned = use_memo(
        (figure, props.rival_scales.clone(), props.changes.clone()),
        |(figure, scales, changes)| {
            let mut figure = figure.clone()?;
            if !changes.is_empty() {
                figure = Shared::new(design::with_changes(&figure, changes));
            }
            Some(on_shared_scale(&figure, scales).map_or(figure, Shared::new))
        },
    );
    let figure = (*aligned).clone();
    let displayed = props.page_run.clone().zip(variant.run()).map(|(mut displayed, run)| {
        let current_frame = frame.as_ref().filter(|(drawn, _)| drawn == run);
        displayed.frame = current_frame.map_or(&run.frame, |(_, frame)| frame).clone();
        displayed.summary = run.summary.clone();
        displayed.figure.clone_from(&figure);
        displayed
    });
    let open_dock = use_fault_menu(displayed);
    let dispatch = props.dispatch.clone();
    let on_pick = use_callback((open_dock, variant.id), move |target, (open_dock, side)| {
        // The part or message may exist only on this side.
        dispatch.dispatch(Action::Race(RaceCommand::Edit(*side)));
        open_dock.emit(target);
    });
    let content = match (variant.problem(), figure.zip(variant.run()), frame) {
        (Some(problem), ..) => html! {
            <p class="c-errors" role="alert">
                { problem }{ " " }
                if variant.wanted.is_ok() { <button type="button" class="link" onclick={move |_| attempt.set(*attempt + 1)}>{ "Run again" }</button> }
            </p>
        },
        _ if props.wanted.at.is_none() => props.chart.clone().unwrap_or_default(),
        (_, Some((figure, run)), _) => {
            html! { <FigureView {figure} beats={props.beats.clone()} gesture={props.gesture} design={run.design.clone()} {on_pick} /> }
        }
        (_, None, Some((run, frame))) => {
            let summary = run.summary.clone();
            let on_pick = move |event: Event| {
                if let Some(target) = menu_target(&event, &summary.topology) {
                    on_pick.emit(target);
                }
            };
            let evidence = evidence_processes_at(&run.summary, frame.at);
            html! { <Diagram gesture={props.gesture} beats={props.beats.clone()} {evidence} topology={run.summary.topology.clone()} design={run.design.clone()} frame={shown_frame(frame, props.shows_traffic)} changes={props.changes.clone()} class="c-diagram" on_pick={Callback::from(on_pick)} /> }
        }
        (_, None, None) => Html::default(),
    };
    html! { <div class="c-pane">{ content }</div> }
}
