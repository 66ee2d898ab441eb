//! The buttons over the processes, connections and messages of a figure.

use netsplit_replay::figures::message::Message;

use crate::geometry::{Point, Rect};
use crate::scene::{Element, Group, Shape};

/// The radius of a button that a finger can hit, in pixels.
const MIN_RADIUS: f64 = 12.0;

/// A node or process: its name in the scenario, and its label.
pub(crate) type IdAndLabel<'a> = (&'a str, &'a str);

#[derive(Default)]
pub(crate) struct ClickTargets {
    /// The lanes of processes. Only a pointer needs them, because each name is a button.
    lanes: Vec<Element>,
    /// The cards, and the chips within them.
    pub processes: Vec<ClickTarget>,
    pub replicas: Vec<ClickTarget>,
    pub connections: Vec<ClickTarget>,
    /// The connections between the replicas of one card.
    pub inner_links: Vec<ClickTarget>,
    /// The name of each region or zone, and the box of that name.
    pub zones: Vec<(String, Rect)>,
    messages: Vec<ClickTarget>,
    /// The buttons of the cells of the weak points.
    pub cells: Vec<Element>,
}

pub(crate) struct ClickTarget {
    pub id: String,
    pub label: String,
    pub shapes: Vec<Element>,
    /// The shortcut to a close-up of the node, which shows while the pointer is on its card.
    close_up: Option<Element>,
}

impl ClickTarget {
    /// The name of the node that the target belongs to.
    pub(crate) fn node(&self) -> &str {
        self.id.split('/').next().unwrap_or_default()
    }
}

impl ClickTargets {
    pub(crate) fn add_process(&mut self, (id, label): IdAndLabel<'_>, rect: Rect, radius: f64) {
        let shape = Element::rect("f-target", rect, radius);
        add_target_shape(&mut self.processes, id.to_owned(), label.to_owned(), shape);
    }

    /// Puts a magnifier on the corner of the last card. Only a pointer needs it, because the page has a menu of all figures.
    pub(crate) fn add_close_up(&mut self, figure: &str, corner: Point, is_pinned: bool) {
        let lens = corner.shifted(-1.0, -1.0);
        let shapes = vec![
            Element::circle("f-row", corner, MIN_RADIUS),
            Element::circle("f-lens", lens, 4.5),
            Element::line("f-lens", lens.shifted(3.5, 3.5), lens.shifted(7.0, 7.0)),
        ];
        let group = Group {
            data: Some(("data-close-up", figure.to_owned())),
            hidden: true,
            ..Group::of(shapes)
        };
        let class = if is_pinned { "f-close-up is-pinned" } else { "f-close-up" };
        if let Some(card) = self.processes.last_mut() {
            card.close_up =
                Some(Element::group(class, group).titled(format!("Close-up of {}", card.label)));
        }
    }

    pub(crate) fn add_replica(&mut self, id: String, label: String, chip: Rect) {
        self.replicas.push(ClickTarget {
            id,
            label,
            shapes: vec![Element::rect("f-target", chip.grown(1.0), 4.0)],
            close_up: None,
        });
    }

    /// The chip of a process, within the box of its node.
    pub(crate) fn replica_box(&self, process: &str, node: Rect) -> Option<Rect> {
        let mut chips =
            self.replicas.iter().filter(|chip| chip.id == process).flat_map(|chip| &chip.shapes);
        chips.find_map(|element| match element.shape {
            Shape::Rect { rect, .. } if node.holds(rect.center()) => Some(rect),
            _ => None,
        })
    }

    /// Adds a process that the figure draws as a name beside a lane.
    pub(crate) fn add_lane(&mut self, (id, label): IdAndLabel<'_>, name: Rect, lane: Rect) {
        let shape = Element::rect("f-target f-button", name, 7.0);
        add_target_shape(&mut self.processes, id.to_owned(), label.to_owned(), shape);
        let group = Group {
            data: Some(("data-lane", id.to_owned())),
            ..Group::of(vec![Element::rect("f-target", lane, 7.0)])
        };
        self.lanes.push(Element::group("p-press", group).titled(label.to_owned()));
    }

    /// Adds a connection that the figure draws along this path.
    pub(crate) fn add_connection(
        &mut self,
        from: IdAndLabel<'_>,
        to: IdAndLabel<'_>,
        path: String,
    ) {
        self.add_connection_shape(from, to, Element::path("f-link", path));
    }

    /// Makes a label part of its connection's button.
    pub(crate) fn add_connection_label(
        &mut self,
        from: IdAndLabel<'_>,
        to: IdAndLabel<'_>,
        rect: Rect,
    ) {
        self.add_connection_shape(from, to, Element::rect("f-target", rect, 8.0));
    }

    fn add_connection_shape(&mut self, from: IdAndLabel<'_>, to: IdAndLabel<'_>, shape: Element) {
        if from.0 != to.0 {
            let id = format!("{}->{}", from.0, to.0);
            let label = format!("{} \u{2194} {}", from.1, to.1);
            add_target_shape(&mut self.connections, id, label, shape);
        }
    }

    /// Moves the last connection in front of the cards, because it runs inside one.
    pub(crate) fn raise_last_connection(&mut self) {
        self.inner_links.extend(self.connections.pop());
    }

    /// Adds a message that the figure draws as a disc.
    pub(crate) fn add_token(&mut self, message: &Message, center: Point, radius: f64) {
        let shape = Element::circle("f-target", center, (radius + 5.0).max(MIN_RADIUS));
        add_target_shape(&mut self.messages, message.key(), message.title(), shape);
    }

    /// Adds a message that the figure draws along this path.
    pub(crate) fn add_message(&mut self, message: &Message, path: String) {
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
    pub(crate) fn stack_layers(mut self, drawing: Vec<Element>) -> Vec<Element> {
        self.replicas.retain(|chip| self.processes.iter().all(|card| card.id != chip.id));
        self.processes.append(&mut self.inner_links);
        self.processes.append(&mut self.replicas);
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
    let buttons = targets.into_iter().enumerate().flat_map(|(index, target)| {
        let group = Group {
            data: Some((attribute, target.id.clone())),
            role: Some("button"),
            tabindex: Some(if index == 0 { first_tabindex } else { -1 }),
            ..Group::of(target.shapes)
        };
        let close_up =
            target.close_up.map(|shortcut| shortcut.keyed(format!("close-up {}", target.id)));
        [Element::group("p-press", group).keyed(target.id).titled(target.label)]
            .into_iter()
            .chain(close_up)
    });
    buttons.collect()
}

/// Gives the last shape of the last target a tooltip with its settings. The target keeps its name.
pub(crate) fn add_tooltip(targets: &mut [ClickTarget], name: &str, settings: &str) {
    let shape = targets.last_mut().and_then(|target| target.shapes.last_mut());
    if let Some(shape) = shape.filter(|_| !settings.is_empty()) {
        shape.title = Some(format!("{name}: {settings}"));
    }
}

fn add_target_shape(targets: &mut Vec<ClickTarget>, id: String, label: String, shape: Element) {
    if let Some(target) = targets.iter_mut().find(|target| target.id == id) {
        target.shapes.push(shape);
    } else {
        let shapes = vec![shape];
        targets.push(ClickTarget { id, label, shapes, close_up: None });
    }
}
