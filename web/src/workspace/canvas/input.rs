//! Pointer, wheel and keyboard input on the canvas.

use netsplit_picture::geometry::Point;
use netsplit_session::editor::Edit;
use web_sys::Element;
use yew::prelude::*;

use super::camera::Camera;
use super::view::CanvasView;
use crate::playback::diagram::selection_at_target;
use crate::store::{Action, DockAction};
use crate::ui::focus::move_focus;
use crate::ui::pointer;
use crate::workspace::DRAG_THRESHOLD;
use crate::workspace::zones::outage_action;

/// The length of a line of the wheel, in pixels. An arrow key pans three times as far.
const KEY_STEP: f64 = 20.0;

pub(super) const ZOOM_STEP: f64 = 1.25;

/// The canvas's interaction state, which is not saved in the design.
#[derive(Default)]
pub(super) struct Interaction {
    /// `None` while the camera fits the whole diagram.
    pub camera: Option<Camera>,
    /// The camera that a selection has panned to. It still equals `camera` unless the user has since panned or zoomed.
    frozen_camera: Option<Camera>,
    /// The node that is being dragged, and how far it has moved in the diagram.
    pub dragged: Option<(usize, Point)>,
    /// The node that the dragged node would connect to if it were dropped now.
    pub target: Option<usize>,
    /// The node whose name is being edited.
    pub renamed: Option<usize>,
    /// The id and last position of each pressed pointer.
    pointers: Vec<(i32, Point)>,
    pressed_node: Option<usize>,
    has_moved: bool,
}

impl Interaction {
    pub(super) fn on_pointer_down(&mut self, view: &CanvasView, event: &PointerEvent) {
        if event.is_primary() {
            self.cancel_gesture();
            self.has_moved = false;
        }
        // Ignore the secondary button, which opens the context menu.
        if event.button() < 2 {
            let can_grab_node = self.pointers.is_empty() && event.button() == 0;
            self.pressed_node = view.targeted_node(event).filter(|_| can_grab_node);
            (self.dragged, self.target) = (None, None);
            self.pointers.push((event.pointer_id(), view.pointer_position(event)));
        }
    }

    pub(super) fn on_pointer_move(&mut self, view: &CanvasView, event: &PointerEvent) {
        let Some(index) = self.pointers.iter().position(|(id, _)| *id == event.pointer_id()) else {
            return;
        };
        let (from, to) = (self.pointers[index].1, view.pointer_position(event));
        if !self.has_moved && from.distance(to) < DRAG_THRESHOLD {
            return;
        }
        // Capture the pointer only once a drag starts. Capturing it on pointer down would send clicks to the canvas instead of the node.
        pointer::capture(event, ".viewport");
        (self.has_moved, self.pointers[index].1) = (true, to);
        let (dx, dy) = (to.x - from.x, to.y - from.y);
        let camera = self.camera.unwrap_or(view.camera);
        if let [(_, first), (_, second)] = self.pointers[..] {
            let other_pointer = if index == 0 { second } else { first };
            let factor = to.distance(other_pointer) / from.distance(other_pointer).max(1.0);
            self.camera = Some(
                camera.panned(dx / 2.0, dy / 2.0).zoomed(factor, to.towards(other_pointer, 0.5)),
            );
        } else if let Some(node) = self.pressed_node {
            let (_, offset) = self.dragged.get_or_insert((node, Point::default()));
            *offset = offset.shifted(dx / camera.scale, dy / camera.scale);
            let mut areas = view.projected_nodes().into_iter().enumerate();
            self.target = areas.position(|(other, area)| other != node && area.holds(to));
        } else {
            self.camera = Some(camera.panned(dx, dy));
        }
    }

    pub(super) fn on_pointer_up(&mut self, view: &CanvasView, event: &PointerEvent) {
        self.pointers.retain(|(id, _)| *id != event.pointer_id());
        let name = |node: Option<usize>| Some(view.props.topology.nodes.get(node?)?.name.clone());
        let connection = name(self.pressed_node.take()).zip(name(self.target.take()));
        match (self.dragged.take(), connection) {
            (_, Some((from, to))) => {
                view.props.dispatch.dispatch(Action::Edit(Edit::Connect { from, to }));
            }
            (Some((node, offset)), None) => {
                let center =
                    view.node_bounds(node).unwrap_or_default().center().shifted(offset.x, offset.y);
                view.reseat(|seats| seats.dropped(node, center, &view.drawn.nodes));
            }
            (None, None) => {}
        }
    }

    /// Fits the diagram again, unless the user has panned or zoomed.
    pub(super) fn resume_auto_fit(&mut self) {
        self.camera.take_if(|camera| Some(*camera) == self.frozen_camera);
    }

    pub(super) fn cancel_gesture(&mut self) {
        self.pointers.clear();
        (self.dragged, self.target, self.pressed_node) = (None, None, None);
    }

    pub(super) fn on_click(&mut self, view: &CanvasView, event: &MouseEvent) {
        if std::mem::take(&mut self.has_moved) {
            return;
        }
        match targeted_zone(event).filter(|_| view.props.can_fail_zones) {
            Some(zone) => view
                .props
                .dispatch
                .dispatch(outage_action(&format!("zone:{zone}"), &view.props.design)),
            None => select(view, event),
        }
    }

    /// Pans on a wheel event, or zooms if Ctrl or Cmd is held. Browsers report a touchpad pinch as a wheel event with Ctrl.
    pub(super) fn on_wheel(&mut self, view: &CanvasView, event: &WheelEvent) {
        event.prevent_default();
        let pixels_per_unit =
            if event.delta_mode() == WheelEvent::DOM_DELTA_PIXEL { 1.0 } else { KEY_STEP };
        let (dx, dy) = (event.delta_x() * pixels_per_unit, event.delta_y() * pixels_per_unit);
        self.camera = Some(if event.ctrl_key() || event.meta_key() {
            view.camera
                .zoomed(libm::exp(-dy.clamp(-25.0, 25.0) / 100.0), view.pointer_position(event))
        } else {
            view.camera.panned(-dx, -dy)
        });
    }

    pub(super) fn zoom(&mut self, view: &CanvasView, factor: f64) {
        let centre = Point::new(view.size.0 / 2.0, view.size.1 / 2.0);
        self.camera = Some(view.camera.zoomed(factor, centre));
    }

    /// Pans to a node, unless a pointer is pressed or the camera already fits it.
    pub(super) fn pan_to_node(&mut self, view: &CanvasView, node: Option<usize>) {
        if let Some(area) =
            node.and_then(|node| view.node_bounds(node)).filter(|_| self.pointers.is_empty())
        {
            let camera = self.camera.unwrap_or(view.camera);
            let is_cut_off = view.size.1 > 0.0 && view.overview.is_some();
            if self.camera.is_some() || is_cut_off {
                let panned = Some(camera.panned_to_show(area, view.size));
                if self.camera.is_none() {
                    self.frozen_camera = panned;
                }
                self.camera = panned;
            }
        }
    }

    pub(super) fn on_key_down(&mut self, view: &CanvasView, event: &KeyboardEvent) {
        let is_on_item = event.target_dyn_into::<Element>() != view.element.cast();
        let mut on_arrow =
            |dx: f64, dy: f64| match view.targeted_node(event).filter(|_| event.shift_key()) {
                Some(node) => view.reseat(|seats| seats.stepped(node, Point::new(dx, dy))),
                None if is_on_item => move_focus(event, "[data-diagram] [role=button]"),
                None => self.camera = Some(view.camera.panned(-3.0 * dx, -3.0 * dy)),
            };
        match event.key().as_str() {
            _ if event.ctrl_key() || event.meta_key() || event.alt_key() => return,
            "ArrowLeft" => on_arrow(-KEY_STEP, 0.0),
            "ArrowRight" => on_arrow(KEY_STEP, 0.0),
            "ArrowUp" => on_arrow(0.0, -KEY_STEP),
            "ArrowDown" => on_arrow(0.0, KEY_STEP),
            "+" | "=" => self.zoom(view, ZOOM_STEP),
            "-" => self.zoom(view, 1.0 / ZOOM_STEP),
            "0" => self.camera = view.overview,
            "F2" => self.renamed = view.targeted_node(event),
            "Enter" | " " if is_on_item => select(view, event),
            "Escape" if self.dragged.is_some() => self.cancel_gesture(),
            _ => return,
        }
        event.prevent_default();
    }
}

/// The zone whose name an event targets.
fn targeted_zone(event: &Event) -> Option<String> {
    let name = event.target_dyn_into::<Element>()?.closest("[data-zone]");
    name.ok()??.get_attribute("data-zone")
}

fn select(view: &CanvasView, event: &Event) {
    let selection = selection_at_target(event, &view.props.topology);
    view.props.dispatch.dispatch(Action::Dock(DockAction::Open(selection)));
}
