//! A mechanism figure, drawn for the size of its box.

use netsplit_model::figures::Figure;
use netsplit_picture::figure;
use web_sys::Element;
use yew::prelude::*;

use super::fault_menu::{FaultMenu, Run, Target};
use crate::browser;
use crate::store::{Action, Dispatch, Handle};
use crate::ui::focus::move_focus;
use crate::ui::scene;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;

/// Fills its parent with the figure, whose processes and connections open the fault menu.
pub(crate) fn interactive(state: &Handle, figure: Shared<Figure>) -> Html {
    let run = state.summary.clone().zip(state.drawn_frame());
    let run = run.map(|(summary, (_, frame))| Run {
        design: state.design().clone(),
        summary,
        frame,
        cursor: state.cursor,
    });
    html! { <InteractiveFigure {figure} {run} playing={state.playing} at_end={state.cursor >= state.end()} dispatch={state.dispatcher()} /> }
}

#[derive(Properties, PartialEq)]
struct InteractiveProps {
    figure: Shared<Figure>,
    run: Option<Run>,
    playing: bool,
    at_end: bool,
    dispatch: Dispatch,
}

/// Playback waits while the menu is open, so the fault starts at the instant that the user saw.
#[component]
fn InteractiveFigure(props: &InteractiveProps) -> Html {
    let open = use_state(|| None::<(Target, bool)>);
    let (setter, dispatch) = (open.setter(), props.dispatch.clone());
    let on_pick = use_callback(props.playing, move |target, playing| {
        dispatch.dispatch(Action::Play(false));
        setter.set(Some((target, *playing)));
    });
    let menu = (*open).clone().zip(props.run.clone());
    let menu = menu.map(|((target, was_playing), run)| {
        let (dispatch, at_end) = (props.dispatch.clone(), props.at_end);
        let on_close = move |action: Option<Action>| {
            open.set(None);
            let mut plays = was_playing;
            if let Some(action) = action {
                dispatch.dispatch(action);
                plays |= !at_end && !browser::matches_media("(prefers-reduced-motion: reduce)");
            }
            dispatch.dispatch(Action::Play(plays));
        };
        html! { <FaultMenu {target} {run} {on_close} /> }
    });
    let stepper = super::request_stepper::draw(&props.figure, &props.dispatch);
    // With a varying number of children, Yew would mount the figure again and drop its focus.
    html! { <><FigureView figure={props.figure.clone()} {on_pick} />{ stepper }{ menu.unwrap_or_default() }</> }
}

#[derive(Properties, PartialEq)]
struct FigureProps {
    /// The figure at the cursor.
    figure: Shared<Figure>,
    on_pick: Callback<Target>,
}

/// The text alternative is the label of the SVG element.
#[component]
fn FigureView(props: &FigureProps) -> Html {
    let (node_ref, (width, height)) = use_size();
    let drawn = (width > 0.0).then(|| figure::draw_interactive(&props.figure, width, height));
    let onclick = props.on_pick.filter_reform(|event: MouseEvent| {
        let pointer = (event.client_x().into(), event.client_y().into());
        target(&event, (event.detail() > 0).then_some(pointer))
    });
    let onkeydown = props.on_pick.filter_reform(|event: KeyboardEvent| {
        if !["Enter", " "].contains(&event.key().as_str()) {
            move_focus(&event, ".figure [data-part]");
            return None;
        }
        target(&event, None).inspect(|_| event.prevent_default())
    });
    let onclick = move |event| onclick.emit(event).unwrap_or_default();
    let onkeydown = move |event| onkeydown.emit(event).unwrap_or_default();
    html! {
        <div class="figure" data-figure={props.figure.name.id.clone()} ref={node_ref} {onclick} {onkeydown}>
            { for drawn.map(|drawn| scene::draw(&drawn, Vec::new())) }
        </div>
    }
}

/// The part that an event hits. Without a pointer, its menu opens below it.
fn target(event: &Event, pointer: Option<(f64, f64)>) -> Option<Target> {
    let element = event.target_dyn_into::<Element>()?;
    let button = element.closest("[data-part]").ok()??;
    let rect = button.get_bounding_client_rect();
    Some(Target {
        part: button.get_attribute("data-part")?,
        label: button.text_content()?,
        anchor: pointer.unwrap_or((rect.x() + rect.width() / 2.0, rect.bottom())),
    })
}
