//! The container for time range views: zoom, pan, selection and the cursor overlay.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_base::summary::Summary;
use netsplit_picture::scene::Scene;
use netsplit_picture::time_range::{self, TimeRangeOptions};
use wasm_bindgen::JsCast;
use wasm_bindgen::prelude::Closure;
use web_sys::{AddEventListenerOptions, Element, WheelEvent};
use yew::prelude::*;

use crate::store::{Action, Dispatch, EvidenceAction, EvidenceView};
use crate::ui::focus::move_focus;
use crate::ui::icon::{Icon, icon_button};
use crate::ui::shared::Shared;
use crate::ui::{pointer, round_time, scene};

/// Factor by which one step of zooming shortens the time range.
const ZOOM_STEP: f64 = 0.6;

/// Pointer movement, in pixels, that starts a drag.
const DRAG_THRESHOLD: f64 = 4.0;

/// Wheel movement per zoom step, in pixels.
const WHEEL_STEP: f64 = 160.0;

/// Selector of the container.
const VIEW_SELECTOR: &str = "[data-stretch]";

/// Selector of the clickable elements.
const CLICKABLE_SELECTOR: &str = "[data-request], [data-event]";

#[derive(Properties, PartialEq)]
pub(crate) struct ViewProps {
    pub summary: Shared<Summary>,
    /// View state of the Operations and Space-time tabs.
    pub evidence_view: EvidenceView,
    /// The time range that is shown, in seconds.
    pub stretch: Option<(f64, f64)>,
    /// The cursor, in seconds.
    pub cursor: f64,
    pub dispatch: Dispatch,
}

#[derive(Properties, PartialEq)]
pub(crate) struct TimeRangeViewProps {
    pub summary: Shared<Summary>,
    /// The picture, without the cursor.
    pub picture: Shared<Scene>,
    /// The visible time range, in seconds.
    pub stretch: (f64, f64),
    /// Height of the legend below the axis, in pixels.
    #[prop_or_default]
    pub below: f64,
    /// The cursor, in seconds.
    pub cursor: f64,
    /// Receives the id of the selected request or event.
    pub choose: Callback<u32>,
    pub dispatch: Dispatch,
}

/// The state of a drag or pinch gesture.
#[derive(Default)]
struct Drag {
    /// The id, anchor time and x position of each active pointer.
    pointers: Vec<(i32, f64, f64)>,
    /// Initial x position of the first pointer.
    start_x: f64,
    has_moved: bool,
}

/// Factor by which one step of zooming changes the length of the time range.
pub(crate) fn zoom_factor(zooms_in: bool) -> f64 {
    if zooms_in { ZOOM_STEP } else { 1.0 / ZOOM_STEP }
}

/// The toolbar: the current time range, and the zoom and pan buttons.
pub(crate) fn zoom_toolbar(stretch: Option<(f64, f64)>, dispatch: &Dispatch) -> Html {
    let dispatch_on_click =
        |action: EvidenceAction| dispatch.callback(move |_| Action::Evidence(action.clone()));
    let message = stretch.map(|(from, to)| {
        let length = netsplit_base::unit::Unit::Seconds.print(to - from);
        format!("{from:.3} s to {to:.3} s, {length}")
    });
    html! {
        <>
            <span class="says">{ message }</span>
            <span class="gap" />
            { icon_button(Icon::Earlier, "Pan earlier", false, dispatch_on_click(EvidenceAction::Pan(-0.5))) }
            { icon_button(Icon::Later, "Pan later", false, dispatch_on_click(EvidenceAction::Pan(0.5))) }
            { icon_button(Icon::ZoomIn, "Zoom in", false, dispatch_on_click(EvidenceAction::Zoom(zoom_factor(true), None))) }
            { icon_button(Icon::ZoomOut, "Zoom out", false, dispatch_on_click(EvidenceAction::Zoom(zoom_factor(false), None))) }
            { icon_button(Icon::Here, "Centre on the current time", false, dispatch_on_click(EvidenceAction::AtCursor)) }
            { icon_button(Icon::Whole, "Show the whole run", false, dispatch_on_click(EvidenceAction::FullRun)) }
        </>
    }
}

#[component]
pub(crate) fn TimeRangeView(props: &TimeRangeViewProps) -> Html {
    let node_ref = use_node_ref();
    let drag_state = use_mut_ref(Drag::default);
    let axis = {
        let width = props.picture.width;
        let (from, to) = props.stretch;
        Axis { width, from, to }
    };
    use_wheel(&node_ref, axis, &props.dispatch);
    let on_down = {
        let drag_state = Rc::clone(&drag_state);
        Callback::from(move |event: PointerEvent| {
            if event.button() == 0 {
                start_drag(&drag_state, &event, axis);
            }
        })
    };
    let on_move = {
        let drag_state = Rc::clone(&drag_state);
        let dispatch = props.dispatch.clone();
        Callback::from(move |event: PointerEvent| {
            pan_or_pinch(&drag_state, &event, axis, &dispatch);
        })
    };
    let on_up = {
        let drag_state = Rc::clone(&drag_state);
        Callback::from(move |event: PointerEvent| {
            let id = event.pointer_id();
            drag_state.borrow_mut().pointers.retain(|entry| entry.0 != id);
        })
    };
    let on_click = {
        let dispatch = props.dispatch.clone();
        let choose = props.choose.clone();
        let duration = props.summary.duration;
        Callback::from(move |event: MouseEvent| {
            let was_dragged = std::mem::take(&mut drag_state.borrow_mut().has_moved);
            match target_id(&event) {
                _ if was_dragged => {}
                Some(number) => choose.emit(number),
                None => {
                    let at = axis.time_at_pointer(&event);
                    dispatch.dispatch(Action::Seek(round_time(at, duration)));
                }
            }
        })
    };
    let on_key = {
        let choose = props.choose.clone();
        Callback::from(move |event: KeyboardEvent| match event.key().as_str() {
            "Enter" | " " => {
                if let Some(number) = target_id(&event) {
                    event.prevent_default();
                    choose.emit(number);
                }
            }
            _ => move_focus(&event, "[data-stretch] [role=button]"),
        })
    };
    html! {
        <div class="stretch" data-stretch="" data-from={format!("{:.6}", axis.from)} data-to={format!("{:.6}", axis.to)} ref={node_ref}
            onpointerdown={on_down} onpointermove={on_move} onpointerup={on_up.clone()} onpointercancel={on_up} onclick={on_click} onkeydown={on_key}>
            <Picture picture={props.picture.clone()} />
            { cursor_overlay(props, axis) }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct PictureProps {
    picture: Shared<Scene>,
}

/// A separate component, so that moving the cursor does not diff the scene.
#[component]
fn Picture(props: &PictureProps) -> Html {
    scene::draw(Scene::clone(&props.picture), Vec::new())
}

fn cursor_overlay(props: &TimeRangeViewProps, axis: Axis) -> Html {
    let options = TimeRangeOptions { cursor: Some(props.cursor), ..axis.options() };
    let overlay = time_range::cursor(&options, props.picture.height, props.below);
    scene::draw(overlay, vec![("aria-hidden", "true".to_owned())])
}

#[derive(Clone, Copy, PartialEq)]
struct Axis {
    width: f64,
    from: f64,
    to: f64,
}

impl Axis {
    fn options(self) -> TimeRangeOptions<'static> {
        TimeRangeOptions {
            width: self.width,
            from: self.from,
            to: self.to,
            cursor: None,
            faults: &[],
            interactive: false,
        }
    }

    /// Seconds per pixel.
    fn seconds_per_pixel(self) -> f64 {
        let axis = self.options().axis();
        axis.duration / (axis.right - axis.left)
    }

    /// The time under a pointer.
    fn time_at_pointer(self, event: &MouseEvent) -> f64 {
        self.options().axis().seconds(pointer_x(event))
    }

    /// The time range that places `moment` at `x`, with `scale` seconds per pixel.
    fn range_anchored_at(self, moment: f64, x: f64, scale: f64) -> (f64, f64) {
        let axis = self.options().axis();
        let from = moment - (x - axis.left) * scale;
        (from, from + (axis.right - axis.left) * scale)
    }
}

/// Horizontal position of a pointer in the view, in pixels.
fn pointer_x(event: &MouseEvent) -> f64 {
    pointer::x_and_width(event, VIEW_SELECTOR).map_or(0.0, |(x, _)| x)
}

/// The request or event id of the target element.
fn target_id(event: &Event) -> Option<u32> {
    let part = pointer::closest_element(event, CLICKABLE_SELECTOR)?;
    let number = part.get_attribute("data-request");
    let number = number.or_else(|| part.get_attribute("data-event"))?;
    number.parse().ok()
}

fn start_drag(drag_state: &RefCell<Drag>, event: &PointerEvent, axis: Axis) {
    let mut drag_state = drag_state.borrow_mut();
    let x = pointer_x(event);
    let moment = axis.time_at_pointer(event);
    if drag_state.pointers.is_empty() {
        drag_state.start_x = x;
        drag_state.has_moved = false;
    }
    drag_state.pointers.push((event.pointer_id(), moment, x));
}

/// Pans with one pointer and zooms with two. Each pointer stays over its anchor time.
fn pan_or_pinch(drag_state: &RefCell<Drag>, event: &PointerEvent, axis: Axis, dispatch: &Dispatch) {
    let mut drag_state = drag_state.borrow_mut();
    let id = event.pointer_id();
    let x = pointer_x(event);
    let start = drag_state.start_x;
    let Some(moved_pointer) = drag_state.pointers.iter_mut().find(|entry| entry.0 == id) else {
        return;
    };
    moved_pointer.2 = x;
    if event.buttons() == 0 {
        // The pointer was released outside the view.
        drag_state.pointers.retain(|entry| entry.0 != id);
        return;
    }
    if !drag_state.has_moved && drag_state.pointers.len() < 2 && (x - start).abs() < DRAG_THRESHOLD
    {
        return;
    }
    if !drag_state.has_moved {
        drag_state.has_moved = true;
        pointer::capture(event, VIEW_SELECTOR);
    }
    let (from, to) = match drag_state.pointers.as_slice() {
        [first, second, ..] if (first.2 - second.2).abs() > 8.0 => {
            let scale = ((second.1 - first.1) / (second.2 - first.2)).abs();
            axis.range_anchored_at(first.1, first.2, scale)
        }
        [pointer, ..] => axis.range_anchored_at(pointer.1, pointer.2, axis.seconds_per_pixel()),
        [] => return,
    };
    dispatch.dispatch(Action::Evidence(EvidenceAction::Between(from, to)));
}

/// Handles the mouse wheel. With Ctrl or Cmd (or a trackpad pinch), it zooms. With Shift or a sideways scroll, it pans. Otherwise the page scrolls as
/// usual.
#[hook]
fn use_wheel(node_ref: &NodeRef, axis: Axis, dispatch: &Dispatch) {
    let latest_axis = use_mut_ref(|| axis);
    latest_axis.replace(axis);
    let node_ref = node_ref.clone();
    let dispatch = dispatch.clone();
    use_effect_with((), move |()| {
        let on_wheel = move |event: WheelEvent| {
            let axis = *latest_axis.borrow();
            if let Some(view_action) = wheel_action(&event, axis) {
                event.prevent_default();
                dispatch.dispatch(Action::Evidence(view_action));
            }
        };
        let view = node_ref.cast::<Element>();
        let closure = Closure::<dyn FnMut(WheelEvent)>::new(on_wheel);
        if let Some(view) = &view {
            let options = AddEventListenerOptions::new();
            // A passive listener cannot prevent the page from scrolling.
            options.set_passive(false);
            let listener = closure.as_ref().unchecked_ref();
            // Adding a listener cannot fail.
            let _ = view.add_event_listener_with_callback_and_add_event_listener_options(
                "wheel", listener, &options,
            );
        }
        move || {
            if let Some(view) = view {
                let listener = closure.as_ref().unchecked_ref();
                let _ = view.remove_event_listener_with_callback("wheel", listener);
            }
        }
    });
}

fn wheel_action(event: &WheelEvent, axis: Axis) -> Option<EvidenceAction> {
    let delta_x = event.delta_x();
    let delta_y = event.delta_y();
    if event.ctrl_key() || event.meta_key() {
        let factor = libm::pow(zoom_factor(false), (delta_y / WHEEL_STEP).clamp(-3.0, 3.0));
        return Some(EvidenceAction::Zoom(factor, Some(axis.time_at_pointer(event))));
    }
    let pan_delta = if event.shift_key() && delta_x == 0.0 { delta_y } else { delta_x };
    let is_pan = pan_delta != 0.0
        && pan_delta.abs() > delta_y.abs() * if event.shift_key() { 0.0 } else { 1.0 };
    is_pan.then(|| EvidenceAction::Pan(pan_delta / axis.width.max(1.0)))
}
