//! The dock, in which the controls of a part take the place of the stage's sliders.
//!
//! It opens only when the worker has answered, so it must not scroll the page: the reader's next tap may be on its way.

use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

use super::listener::use_listener;
use super::observer::{Observer, use_observer};
use super::popover::{Popover, bounds, boxes_of, viewport};
use crate::browser;

const STAGE: &str = ".simple > .c-card";

/// The attribute of a stage that has made room for the dock.
const EXTRA_ROOM: &str = "data-lacks-dock";

/// The least height of the dock on a phone, in pixels.
const MIN_SHEET_HEIGHT: f64 = 76.0;

/// The widest window in which the dock is a sheet, as in `static/sliders.css`.
const SHEET_WIDTH: f64 = 540.0;

#[derive(Properties, PartialEq)]
pub(crate) struct DockProps {
    pub label: String,
    /// The part of a figure that opened it.
    #[prop_or_default]
    pub source: Option<Element>,
    pub is_ready: bool,
    pub node_ref: NodeRef,
    pub on_dismiss: Callback<Event>,
    pub children: Html,
}

/// A [`Popover`] that stays over the stage's sliders, and takes more room from the figure if it needs it.
#[component]
pub(crate) fn Dock(props: &DockProps) -> Html {
    let node_ref = props.node_ref.clone();
    let follow_stage = move || drop(node_ref.cast::<Element>().inspect(place));
    let (on_scroll, on_resize) = (follow_stage.clone(), follow_stage.clone());
    use_listener("scroll", move |_: &Event| on_scroll());
    use_listener("resize", move |_: &Event| on_resize());
    use_observer(&props.node_ref, move |dialog| {
        let stage = browser::find(STAGE)?;
        Observer::start(
            move |_| follow_stage(),
            |callback| {
                let observer = ResizeObserver::new(callback).ok()?;
                observer.observe(&stage);
                observer.observe(&dialog);
                Some(move || {
                    observer.disconnect();
                    set_extra_room(&stage, 0.0);
                })
            },
        )
    });
    html! {
        <Popover class="fault-menu is-docked" label={props.label.clone()} source={props.source.clone()} place={|dialog| place(&dialog)}
            is_ready={props.is_ready} node_ref={props.node_ref.clone()} on_dismiss={props.on_dismiss.clone()}>
            { props.children.clone() }
        </Popover>
    }
}

/// The top of the sliders, but not above the bottom of the timeline.
fn top_edge() -> f64 {
    let sliders = boxes_of(".c-card > .c-controls").pop().map(|row| row.y);
    let above = boxes_of(".c-card > :is(.c-time, .c-below)").pop().map(|row| row.bottom());
    sliders.into_iter().chain(above).fold(f64::NEG_INFINITY, f64::max)
}

/// The height that the dock's content needs.
fn needed_height(dialog: &Element, is_embed: bool) -> f64 {
    const PADDING_AND_BORDER: f64 = 10.0;
    if viewport().width <= SHEET_WIDTH {
        return if is_embed { MIN_SHEET_HEIGHT } else { 0.0 };
    }
    let children =
        std::iter::successors(dialog.first_element_child(), Element::next_element_sibling);
    children.map(|child| bounds(&child).height + PADDING_AND_BORDER).fold(0.0, f64::max).ceil()
}

/// The pixels that the stage has added below its sliders.
fn extra_room(stage: &Element) -> f64 {
    stage.get_attribute(EXTRA_ROOM).and_then(|pixels| pixels.parse().ok()).unwrap_or(0.0)
}

fn set_extra_room(stage: &Element, pixels: f64) {
    // The attributes' names are valid.
    if pixels > 0.0 {
        let _ = stage.set_attribute(EXTRA_ROOM, &pixels.to_string());
        let _ = stage.set_attribute("style", &format!("--dock-room:{pixels}px"));
    } else {
        let _ = (stage.remove_attribute(EXTRA_ROOM), stage.remove_attribute("style"));
    }
}

/// Lays the dock over the sliders. If those are out of sight, it stays at the foot of the window.
fn place(dialog: &Element) {
    let (window, Some(card)) = (viewport(), browser::find(STAGE)) else { return };
    let is_embed = browser::find(".app.embed").is_some();
    // The room only grows while the dock is open, so that the figure does not move back and forth.
    let lacking = needed_height(dialog, is_embed) - (bounds(&card).bottom() - top_edge());
    if lacking >= 1.0 {
        set_extra_room(&card, extra_room(&card) + lacking.ceil());
    }
    let stage = bounds(&card);
    let bottom = if is_embed { stage.bottom().min(window.height) } else { stage.bottom() };
    let gap = (window.height - bottom).max(0.0);
    let height = (bottom.min(window.height) - top_edge()).clamp(0.0, window.height).floor();
    // A phone's page has a sheet instead, which may cover the timeline.
    let figure = boxes_of(".c-stage, .viewport").pop().filter(|_| !is_embed);
    let sheet = figure.map(|figure| format!(";--sheet:{:.0}px", window.height - figure.bottom()));
    let style = format!(
        "--x:{:.0}px;--width:{:.0}px;--height:{height}px;--gap:{gap:.0}px{}",
        stage.x,
        stage.width,
        sheet.unwrap_or_default()
    );
    // The attributes' names are valid.
    let _ = dialog.set_attribute("style", &style);
    let _ = dialog.toggle_attribute_with_force("data-embedded", is_embed);
}
