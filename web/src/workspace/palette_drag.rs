//! Drags a node kind from the palette to the canvas. It uses pointer events, because native drag and drop needs a long press on a touch screen.

use std::cell::RefCell;
use std::rc::Rc;

use netsplit_picture::geometry::Point;
use netsplit_session::editor::Edit;
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use super::DRAG_THRESHOLD;
use crate::browser;
use crate::store::{Action, Dispatch};
use crate::ui::pointer;

#[derive(Default)]
struct Gesture {
    /// The pressed node kind, and the pointer's position in the viewport.
    pressed: Option<(String, Point)>,
    /// True if the last press became a drag.
    has_moved: bool,
}

/// The event handlers of the palette.
#[derive(Clone)]
pub(super) struct PaletteDrag {
    gesture: Rc<RefCell<Gesture>>,
    redraw: UseForceUpdateHandle,
    dispatch: Dispatch,
}

#[hook]
pub(super) fn use_palette_drag(dispatch: &Dispatch) -> PaletteDrag {
    let gesture = use_mut_ref(Gesture::default);
    let redraw = use_force_update();
    PaletteDrag { gesture, redraw, dispatch: dispatch.clone() }
}

impl PaletteDrag {
    /// The node kind that is being dragged, and its position.
    pub(super) fn dragged(&self) -> Option<(String, Point)> {
        let gesture = self.gesture.borrow();
        gesture.pressed.clone().filter(|_| gesture.has_moved)
    }

    pub(super) fn on_pointer_down(&self, kind: &str) -> Callback<PointerEvent> {
        let kind = kind.to_owned();
        self.callback(move |gesture, event: &PointerEvent| {
            if event.button() == 0 {
                pointer::capture(event, "button");
                *gesture =
                    Gesture { pressed: Some((kind.clone(), position(event))), has_moved: false };
            }
            None
        })
    }

    pub(super) fn on_pointer_move(&self) -> Callback<PointerEvent> {
        self.callback(|gesture, event: &PointerEvent| {
            let (_, at) = gesture.pressed.as_mut()?;
            gesture.has_moved |= at.distance(position(event)) >= DRAG_THRESHOLD;
            if gesture.has_moved {
                *at = position(event);
            }
            None
        })
    }

    pub(super) fn on_pointer_up(&self) -> Callback<PointerEvent> {
        self.callback(|gesture, event: &PointerEvent| {
            let (kind, _) = gesture.pressed.take()?;
            let Point { x, y } = position(event);
            // A replica covers its node's card without being its child.
            let layers = browser::document().elements_from_point(x as f32, y as f32);
            let closest = |selector: &str| {
                layers
                    .iter()
                    .find_map(|layer| layer.unchecked_ref::<Element>().closest(selector).ok()?)
            };
            // A press that ends on its own button is a click, however far the pointer has slipped.
            gesture.has_moved &= closest("button") != pointer::closest_element(event, "button");
            closest(".canvas-pane").filter(|_| gesture.has_moved)?;
            let attribute = |name: &str| closest(&format!("[{name}]"))?.get_attribute(name);
            let part = attribute("data-node").or_else(|| attribute("data-call"));
            Some(match part {
                Some(_) => Action::Edit(Edit::Add { kind, at: part }),
                None => Action::Edit(Edit::AddNear { kind, previous: None }),
            })
        })
    }

    pub(super) fn on_pointer_cancel(&self) -> Callback<PointerEvent> {
        self.callback(|gesture, _| {
            *gesture = Gesture::default();
            None
        })
    }

    /// Ignores the click that ends a drag with a mouse. A click by keyboard has a `detail` of 0.
    pub(super) fn on_click(&self, kind: &str) -> Callback<MouseEvent> {
        let (kind, dispatch) = (kind.to_owned(), self.dispatch.clone());
        self.callback(move |gesture, event: &MouseEvent| {
            (!gesture.has_moved || event.detail() == 0)
                .then(|| dispatch.latest().inspector.add_node(kind.clone()))
        })
    }

    /// A callback that updates the gesture, and applies the edit that `handle` returns.
    fn callback<E: 'static>(
        &self,
        handle: impl Fn(&mut Gesture, &E) -> Option<Action> + 'static,
    ) -> Callback<E> {
        let drag = self.clone();
        Callback::from(move |event| {
            let before = drag.dragged();
            let edit = handle(&mut drag.gesture.borrow_mut(), &event);
            if drag.dragged() != before {
                drag.redraw.force_update();
            }
            if let Some(edit) = edit {
                drag.dispatch.dispatch(edit);
            }
        })
    }
}

fn position(event: &MouseEvent) -> Point {
    Point::new(f64::from(event.client_x()), f64::from(event.client_y()))
}
