//! The buttons over the processes, connections and messages of a figure.

use netsplit_model::internal::drawing::Message;

use crate::geometry::{Point, Rect};
use crate::scene::{Element, Group};

/// The radius of a button that a finger can hit, in pixels.
const MIN_RADIUS: f64 = 12.0;

/// A node or process: its name in the scenario, and its label.
pub(super) type IdAndLabel<'a> = (&'a str, &'a str);

#[derive(Default)]
pub(super) struct ClickTargets {
    /// The lanes of processes. Only a pointer needs them, because each name is a button.
    lanes: Vec<Element>,
    processes: Vec<ClickTarget>,
    connections: Vec<ClickTarget>,
    messages: Vec<ClickTarget>,
}

struct ClickTarget {
    id: String,
    label: String,
    shapes: Vec<Element>,
}

impl ClickTargets {
    pub(super) fn add_process(&mut self, (id, label): IdAndLabel<'_>, rect: Rect, radius: f64) {
        let shape = Element::rect("f-target", rect, radius);
        add_target_shape(&mut self.processes, id.to_owned(), label.to_owned(), shape);
    }

    /// Adds a process that the figure draws as a name beside a lane.
    pub(super) fn add_lane(&mut self, (id, label): IdAndLabel<'_>, name: Rect, lane: Rect) {
        let shape = Element::rect("f-target f-button", name, 7.0);
        add_target_shape(&mut self.processes, id.to_owned(), label.to_owned(), shape);
        let group = Group {
            data: Some(("data-lane", id.to_owned())),
            ..Group::of(vec![Element::rect("f-target", lane, 7.0)])
        };
        self.lanes.push(Element::group("p-press", group).titled(label.to_owned()));
    }

    /// Adds a connection that the figure draws along this path.
    pub(super) fn add_connection(
        &mut self,
        from: IdAndLabel<'_>,
        to: IdAndLabel<'_>,
        path: String,
    ) {
        if from.0 != to.0 {
            let id = format!("{}->{}", from.0, to.0);
            let label = format!("{} \u{2194} {}", from.1, to.1);
            add_target_shape(&mut self.connections, id, label, Element::path("f-link", path));
        }
    }

    /// Adds a message that the figure draws as a disc.
    pub(super) fn add_token(&mut self, message: &Message, center: Point, radius: f64) {
        let shape = Element::circle("f-target", center, (radius + 5.0).max(MIN_RADIUS));
        add_target_shape(&mut self.messages, message.key(), message.title(), shape);
    }

    /// Adds a message that the figure draws along this path.
    pub(super) fn add_message(&mut self, message: &Message, path: String) {
        add_target_shape(
            &mut self.messages,
            message.key(),
            message.title(),
            Element::path("f-link f-message", path),
        );
    }

    /// The drawing, the lanes, the connections, the processes and the messages, from back to front. The first process is the only tab stop.
    ///
    /// Separate groups keep a virtual DOM from moving a button when the drawing changes, which would drop its focus.
    pub(super) fn stack_layers(self, drawing: Vec<Element>) -> Vec<Element> {
        let layers = [
            drawing,
            self.lanes,
            buttons(self.connections, "data-part", -1),
            buttons(self.processes, "data-part", 0),
            buttons(self.messages, "data-message", -1),
        ];
        layers.map(|layer| Element::group("", Group::of(layer))).into()
    }
}

fn buttons(
    targets: Vec<ClickTarget>,
    attribute: &'static str,
    first_tabindex: i32,
) -> Vec<Element> {
    let buttons = targets.into_iter().enumerate().map(|(index, target)| {
        let group = Group {
            data: Some((attribute, target.id.clone())),
            role: Some("button"),
            tabindex: Some(if index == 0 { first_tabindex } else { -1 }),
            ..Group::of(target.shapes)
        };
        Element::group("p-press", group).keyed(target.id).titled(target.label)
    });
    buttons.collect()
}

fn add_target_shape(targets: &mut Vec<ClickTarget>, id: String, label: String, shape: Element) {
    if let Some(target) = targets.iter_mut().find(|target| target.id == id) {
        target.shapes.push(shape);
    } else {
        let shapes = vec![shape];
        targets.push(ClickTarget { id, label, shapes });
    }
}
