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

/// The dock's least height, in pixels. A stage with less room below its timeline makes room.
const MIN_HEIGHT: f64 = 44.0;

/// A dock below this height has one row.
const TWO_ROW_HEIGHT: f64 = 74.0;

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

/// A [`Popover`] that stays over the stage's sliders.
#[component]
pub(crate) fn Dock(props: &DockProps) -> Html {
    let node_ref = props.node_ref.clone();
    let follow_stage = move || drop(node_ref.cast::<Element>().inspect(place));
    let (on_scroll, on_resize) = (follow_stage.clone(), follow_stage.clone());
    use_listener("scroll", move |_: &Event| on_scroll());
    use_listener("resize", move |_: &Event| on_resize());
    use_observer(&props.node_ref, move |_| {
        let stage = browser::find(STAGE)?;
        let room = bounds(&stage).bottom() - top_edge();
        // The attribute's name is valid.
        let _ = stage.toggle_attribute_with_force("data-lacks-dock", room < MIN_HEIGHT);
        Observer::start(
            move |_| follow_stage(),
            |callback| {
                let observer = ResizeObserver::new(callback).ok()?;
                observer.observe(&stage);
                Some(move || {
                    observer.disconnect();
                    let _ = stage.remove_attribute("data-lacks-dock");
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

/// Lays the dock over the sliders. If those are out of sight, it stays at the foot of the window.
fn place(dialog: &Element) {
    let window = viewport();
    let stage = boxes_of(STAGE).pop().unwrap_or(window);
    let is_embed = browser::find(".app.embed").is_some();
    let bottom = if is_embed { stage.bottom().min(window.height) } else { stage.bottom() };
    let height = (bottom - top_edge()).clamp(MIN_HEIGHT, window.height.max(MIN_HEIGHT)).floor();
    let gap = (window.height - bottom).max(0.0);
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
    let _ = dialog.toggle_attribute_with_force("data-low", height < TWO_ROW_HEIGHT);
    let _ = dialog.toggle_attribute_with_force("data-embedded", is_embed);
}
