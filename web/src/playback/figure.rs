//! Draws the figure of a mechanism, such as a hash ring, at the size of its container.

use netsplit_picture::diagram::Drawn;
use netsplit_picture::figure::{SMALLEST, draw_figure};
use netsplit_picture::layout::Sheet;
use netsplit_picture::scene as picture;
use netsplit_replay::figures::beats::Beats;
use netsplit_replay::figures::continuity::{Continuity, Gesture};
use netsplit_replay::figures::message::Message;
use netsplit_replay::figures::{Figure, drawing};
use netsplit_session::session::Design;
use yew::prelude::*;

use super::fault_menu::{DisplayedRun, MenuTarget, use_fault_menu};
use crate::browser;
use crate::store::{Action, Dispatch, StateHandle};
use crate::ui::focus::move_focus;
use crate::ui::pointer;
use crate::ui::shared::Shared;
use crate::ui::size::use_size;
use crate::ui::zoom::{Fit, use_zoom};
use netsplit_session::screen::target::Target as StepTarget;

const BUTTON_SELECTOR: &str = ".figure :is([data-part], [data-message])";

/// The largest distance between a current picture and the cursor, in seconds of playback. It exceeds one frame under reduced motion.
const MAX_LAG: f64 = 0.75;

/// The class that dims a picture of another run or of a distant time. A drag of a light design is exempt, because the picture would flicker.
pub(crate) fn lag_class(state: &StateHandle) -> Option<&'static str> {
    let view = state.stage();
    let playback = &state.playback;
    if view.has_early_frame() || state.settings.is_dragging() && !state.runs.is_heavy() {
        return None;
    }
    let figure_time = view.drawn_figure().map(|figure| figure.at);
    let at = figure_time.or(state.runs.frame().map(|frame| frame.at))?;
    let cursor = playback.cursor();
    let profile = playback.clip().speed(state.outline());
    let lag = profile.distance(at.min(cursor), at.max(cursor)) / playback.speed(state.design());
    let is_other_run = state.is_pending() || view.drawn_run() < state.runs.shown_id();
    (is_other_run || lag > MAX_LAG).then_some("is-lagging")
}

/// The beats of the statement, unless a block hides it.
pub(crate) fn shown_beats(state: &StateHandle) -> Beats {
    let beats = &state.screen.beats;
    if beats.list.is_empty() || browser::hides_statement() {
        Beats::default()
    } else {
        beats.clone()
    }
}

/// Fills its parent with the figure, whose processes, connections and messages open the fault menu.
pub(crate) fn draw_interactive_figure(state: &StateHandle, figure: Shared<Figure>) -> Html {
    let run = DisplayedRun::of(state);
    let step_target = match state.pending_target() {
        Some(StepTarget::Part(part)) => Some(part),
        _ => None,
    };
    html! { <InteractiveFigure {figure} beats={shown_beats(state)} gesture={state.gesture()} design={state.design().clone()} {run} goal={step_target} dispatch={state.dispatcher()} /> }
}

#[derive(Properties, PartialEq)]
struct InteractiveProps {
    figure: Shared<Figure>,
    beats: Beats,
    design: Shared<Design>,
    gesture: Gesture,
    run: Option<DisplayedRun>,
    /// The part that the step asks the reader to click.
    goal: Option<String>,
    dispatch: Dispatch,
}

#[component]
fn InteractiveFigure(props: &InteractiveProps) -> Html {
    let open_menu = use_fault_menu(props.run.clone());
    let dispatch = props.dispatch.clone();
    let on_pick = use_callback(
        (open_menu, props.goal.clone()),
        move |target: MenuTarget, (open_menu, goal)| match goal {
            Some(part) if is_within(&target.part, part) => dispatch.dispatch(Action::PerformStep),
            _ => open_menu.emit(target),
        },
    );
    let on_close_up = use_callback(props.dispatch.clone(), |figure, dispatch| {
        dispatch.dispatch(Action::Figure(figure));
    });
    let stepper = super::request_stepper::draw(&props.figure, &props.dispatch);
    // Keep the number of children constant. Otherwise Yew would remount the figure, which would lose the focus.
    html! { <><FigureView figure={props.figure.clone()} beats={props.beats.clone()} gesture={props.gesture} design={props.design.clone()} goal={props.goal.clone()} {on_pick} {on_close_up} />{ stepper }</> }
}

#[derive(Properties, PartialEq)]
pub(crate) struct FigureProps {
    /// The figure at the cursor.
    pub figure: Shared<Figure>,
    /// The beats of the statement, which dim the marks that they do not name.
    pub beats: Beats,
    pub design: Shared<Design>,
    #[prop_or_default]
    pub gesture: Gesture,
    /// The part to highlight as the lesson step's click target.
    #[prop_or_default]
    pub goal: Option<String>,
    /// `None` if the figure is a mere picture.
    #[prop_or_default]
    pub on_pick: Option<Callback<MenuTarget>>,
    /// Receives the id of the figure that a card offers.
    #[prop_or_default]
    pub on_close_up: Callback<String>,
}

/// Renders the figure as an SVG element, whose label is the figure's text alternative.
#[component]
pub(crate) fn FigureView(props: &FigureProps) -> Html {
    let (node_ref, size) = use_size();
    let sheet = Sheet::fixed(size, props.design.positions());
    let steady = use_mut_ref(Continuity::default).borrow_mut().steady(&props.figure, props.gesture);
    let shown = props.beats.applied_to(steady.as_ref().unwrap_or(&props.figure)).or(steady);
    let mut drawn = (size.0 > 0.0).then(|| {
        draw_figure(shown.as_ref().unwrap_or(&props.figure), &sheet, props.on_pick.is_some())
    });
    if let Some(Drawn { scene, .. }) = &mut drawn {
        let current_message = drawing::of(&props.figure).current_message(props.figure.at);
        for (id, class) in
            [(props.goal.clone(), "is-goal"), (current_message.map(Message::key), "is-current")]
        {
            if let Some(id) = id {
                add_class(&mut scene.elements, &id, class);
            }
        }
    }
    // A figure that is small by nature shrinks with a smaller container.
    let room = (size.0.max(SMALLEST.0), size.1.max(SMALLEST.1));
    let zoomed = use_zoom(&node_ref, room, drawn, Fit::of(drawing::of(&props.figure)));
    // Record the target on pointer down, because an animated message may have moved by the time of the click.
    let pressed_target = use_mut_ref(|| None);
    let onpointerdown = {
        let figure = props.figure.clone();
        let pressed_target = pressed_target.clone();
        move |event: PointerEvent| drop(pressed_target.replace(menu_target(&event, &figure)))
    };
    let figure = props.figure.clone();
    let on_pick = props.on_pick.clone().unwrap_or_default();
    let on_close_up = props.on_close_up.clone();
    let onclick = move |event: MouseEvent| {
        let has_pointer = event.detail() > 0;
        if let Some(id) = close_up_at(&event) {
            on_close_up.emit(id);
        } else if let Some(target) =
            pressed_target.take().filter(|_| has_pointer).or_else(|| menu_target(&event, &figure))
        {
            on_pick.emit(target);
        }
    };
    let figure = props.figure.clone();
    let on_pick = props.on_pick.clone().unwrap_or_default();
    let onkeydown = move |event: KeyboardEvent| {
        if !["Enter", " "].contains(&event.key().as_str()) {
            move_focus(&event, BUTTON_SELECTOR);
        } else if let Some(target) = menu_target(&event, &figure) {
            event.prevent_default();
            on_pick.emit(target);
        }
    };
    html! {
        <>
            <div class={classes!("figure", zoomed.class)} data-figure={props.figure.name.id.clone()} ref={node_ref} {onpointerdown} {onclick} {onkeydown}>{ zoomed.svg }</div>
            { zoomed.button }
        </>
    }
}

/// The id of the figure whose shortcut a DOM event targets.
fn close_up_at(event: &Event) -> Option<String> {
    pointer::closest_element(event, "[data-close-up]")?.get_attribute("data-close-up")
}

/// The part or message that a DOM event targets.
fn menu_target(event: &Event, figure: &Figure) -> Option<MenuTarget> {
    let button = pointer::closest_element(event, ".figure .p-press")?;
    let key = button.get_attribute("data-message");
    let message = drawing::of(figure).all_messages().find(|message| Some(message.key()) == key);
    let part = button.get_attribute("data-part").or(button.get_attribute("data-lane"));
    let part = part.or(message.map(|_| String::new()))?;
    Some(MenuTarget { message: message.cloned(), ..MenuTarget::new(part, button) })
}

/// True if `part` is `goal`, or one of its processes.
fn is_within(part: &str, goal: &str) -> bool {
    part == goal || !part.contains("->") && part.split('/').next() == Some(goal)
}

/// Adds a CSS class to the buttons of the part or message `id`.
fn add_class(elements: &mut [picture::Element], id: &str, class: &str) {
    for element in elements {
        if let picture::Shape::Group(group) = &mut element.shape {
            if group.data.as_ref().is_some_and(|(_, part)| is_within(part, id)) {
                element.class = format!("{} {class}", element.class).into();
            }
            add_class(&mut group.children, id, class);
        }
    }
}
