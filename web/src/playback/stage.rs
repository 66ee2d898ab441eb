//! The main card: a mechanism figure or the architecture diagram, and the switcher between them.

use netsplit_model::figures::{DIAGRAM, FigureName};
use yew::prelude::*;

use super::comparison::SideBySide;
use super::diagram::{Diagram, MAX_HEIGHT, RESERVED_HEIGHT, evidence_processes_at, select_target};
use super::figure::{draw_interactive_figure, lag_class};
use crate::store::{Action, Dispatch, DispatchExt, StateHandle};
use crate::ui::shared::Shared;
use crate::ui::{is_phone, select_value};

/// The visible height of the diagram on a phone, in pixels.
const PHONE_DIAGRAM_HEIGHT: f64 = 264.0;

pub(crate) fn draw(state: &StateHandle) -> Html {
    let shows_figure = state.stage().shows_figure();
    let dispatch = state.dispatcher();
    let find = |id: &str| state.figures.names().iter().find(|name| name.matches(id));
    let featured = find(state.stage().wanted_figure()).or_else(|| find(&state.outline().figure));
    let featured = featured.or(state.figures.names().first()).cloned();
    html! {
        <section class="card diagram" aria-label="Figure and architecture diagram">
            <Switcher figures={state.figures.names().clone()} {featured} {shows_figure} {dispatch} />
            if shows_figure { { figure_container(state) } } else { { diagrams(state) } }
        </section>
    }
}

/// Renders the figure's container, which keeps its height while the figure loads.
fn figure_container(state: &StateHandle) -> Html {
    let is_stale = state.lacks_results();
    let figure = state.stage().drawn_figure();
    html! {
        <figure class={classes!("mechanism", is_stale.then_some("stale").or_else(|| lag_class(state)))}>
            <div class="canvas" style={format!("--reserved-height:{RESERVED_HEIGHT}px")}>
                if let Some(figure) = figure { { draw_interactive_figure(state, figure) } }
            </div>
        </figure>
    }
}

/// Renders the current run's diagram, beside the baseline's diagram if a run is pinned.
fn diagrams(state: &StateHandle) -> Html {
    let Some((topology, frame)) = state.stage().drawn_frame() else {
        return Html::default();
    };
    let selection = state.inspector.selection().cloned();
    let dispatch = state.dispatcher();
    let summary = state.runs.summary().filter(|_| !state.stage().has_early_frame());
    let evidence =
        summary.map_or_else(Vec::new, |summary| evidence_processes_at(summary, frame.at));
    let fits_screen = !state.outline().tries.is_empty() && state.comparison.baseline().is_none();
    let max_height = if is_phone() {
        PHONE_DIAGRAM_HEIGHT
    } else if fits_screen {
        (f64::from(crate::browser::root().client_height()) - RESERVED_HEIGHT)
            .max(PHONE_DIAGRAM_HEIGHT)
    } else {
        MAX_HEIGHT
    };
    let on_pick = select_target(&topology, &dispatch);
    let diagram = html! {
        <div class="diagram-place">
            <Diagram key={state.settings.lab().map(str::to_owned).unwrap_or_default()} {topology} design={state.design().clone()} {frame} {evidence}
                selection={selection.clone()} {max_height} class={classes!("stage", state.lacks_results().then_some("stale"))} {on_pick} />
        </div>
    };
    match state.comparison.baseline().cloned() {
        Some(baseline) => {
            html! { <SideBySide {baseline} names={state.comparison.run_names().clone()} cursor={state.playback.cursor()} {selection} {dispatch}>{ diagram }</SideBySide> }
        }
        None => diagram,
    }
}

#[derive(Properties, PartialEq)]
struct SwitcherProps {
    figures: Shared<Vec<FigureName>>,
    /// The figure that has its own button. The other figures are in a dropdown.
    featured: Option<FigureName>,
    shows_figure: bool,
    dispatch: Dispatch,
}

#[component]
fn Switcher(props: &SwitcherProps) -> Html {
    let button = |id: &str, is_shown: bool, label: Html| {
        let figure_id = id.to_owned();
        let show = props.dispatch.callback(move |_| Action::Figure(figure_id.clone()));
        html! { <button type="button" data-show={id.to_owned()} aria-pressed={is_shown.to_string()} onclick={show}>{ label }</button> }
    };
    let edit = props.dispatch.callback(|_| Action::Editor(true));
    let diagram = html! { <><span class="long">{ "Architecture diagram" }</span><span class="short">{ "Diagram" }</span></> };
    html! {
        <div class="switcher" role="group" aria-label="Choose a figure">
            { button(DIAGRAM, !props.shows_figure, diagram) }
            if let Some(name) = &props.featured {
                { button(&name.id, props.shows_figure, html! { <span>{ &name.title }</span> }) }
            }
            <span class="gap">if props.figures.len() > 1 { { other_figures(props) } }</span>
            <button type="button" class="edit" data-study="" onclick={edit}>{ "Edit" }</button>
        </div>
    }
}

fn other_figures(props: &SwitcherProps) -> Html {
    let dispatch = props.dispatch.clone();
    let onchange = Callback::from(move |event: Event| {
        dispatch.dispatch(Action::Figure(select_value(&event)));
        // Reset the dropdown to its prompt, because the button beside it shows the chosen figure.
        if let Some(list) = event.target_dyn_into::<web_sys::HtmlSelectElement>() {
            list.set_selected_index(0);
        }
    });
    html! {
        <select aria-label="All figures" {onchange}>
            <option value="" selected=true disabled=true>{ "More figures" }</option>
            { for props.figures.iter().map(|name| html! { <option value={name.id.clone()}>{ &name.title }</option> }) }
        </select>
    }
}
