//! The architecture at one moment: nodes, processes, calls, and messages in flight.

mod icon;
mod impairment;
mod key;
mod message;
mod node;
mod process;
mod ring;
mod route;
mod sign;
mod words;
mod zone;

pub use icon::outline;
pub(crate) use icon::scaled_outline;
pub use key::key;

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;

use crate::layout::Layout;
use crate::scene::{Element, Group, Scene};

pub use words::describe;

/// The selection, highlights and interactivity of a diagram.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Marks {
    /// The selected node, process or call, if any.
    pub selected: Option<Selected>,
    /// Indices of the processes to highlight because they are involved in a failed check.
    pub evidence_processes: Vec<u32>,
    /// True if nodes, processes and calls are rendered as buttons; false if the diagram is a single image.
    pub interactive: bool,
}

/// Selected part of a diagram.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Selected {
    /// A node, identified by its name.
    Node(String),
    /// A process, identified by its index in the topology.
    Process(u32),
    /// A route (caller-to-callee edge), identified by its name.
    Route(String),
}

impl Marks {
    fn is_node_selected(&self, name: &str) -> bool {
        matches!(&self.selected, Some(Selected::Node(selected)) if selected == name)
    }

    fn is_process_selected(&self, index: u32) -> bool {
        self.selected == Some(Selected::Process(index))
    }

    fn is_route_selected(&self, name: &str) -> bool {
        matches!(&self.selected, Some(Selected::Route(selected)) if selected == name)
    }
}

/// Draws the architecture diagram for `frame`, the state of the system at one instant.
pub fn draw(topology: &Topology, layout: &Layout, frame: &Frame, marks: &Marks) -> Scene {
    let view = View { topology, layout, frame, marks };
    let mut scene = Scene::new("p-diagram", layout.width, layout.height);
    scene.label = describe(topology, frame);
    scene.interactive = marks.interactive;
    let layers = [
        ("p-zones", zone::draw_zones(&view)),
        ("p-routes", route::draw_routes(&view)),
        ("p-nodes", node::draw_nodes(&view)),
        ("p-rings", ring::draw_rings(&view)),
        ("p-processes", process::draw_processes(&view)),
        ("p-tags", route::draw_labels(&view)),
        // Messages are drawn above labels: briefly covering a label is better than hiding a message.
        ("p-messages", message::draw_messages(&view)),
    ];
    for (class, elements) in layers {
        let mut group = Group::of(elements);
        group.hidden = matches!(class, "p-messages" | "p-tags" | "p-zones");
        scene.push(Element::group(class, group).keyed(class));
    }
    scene.elements.extend(message::sampling_note(&view));
    scene.elements.extend(impairment::draw_legend(&view));
    scene
}

/// The shared inputs for drawing a diagram.
struct View<'a> {
    topology: &'a Topology,
    layout: &'a Layout,
    frame: &'a Frame,
    marks: &'a Marks,
}

/// A node, process or call, which the user can select in an interactive diagram.
struct SelectablePart {
    class: &'static str,
    data_attribute: (&'static str, String),
    label: String,
    selected: bool,
    /// True if the part is a tab stop.
    is_tab_stop: bool,
}

impl View<'_> {
    /// The kind of the node that a process belongs to.
    fn kind_of(&self, process: u32) -> &str {
        let process_info = self.topology.processes.get(process as usize);
        let node = process_info.and_then(|shape| self.topology.nodes.get(shape.node as usize));
        node.map_or("", |node| &node.kind)
    }

    /// Groups the elements of a part. In an interactive diagram its shapes form a button. Its text stays outside the button, whose
    /// accessible name has the same information.
    fn selectable_group(&self, part: SelectablePart, children: Vec<Element>) -> Element {
        let key = format!("{}:{}", part.data_attribute.0, part.data_attribute.1);
        let selected_class = if part.selected { " is-selected" } else { "" };
        let class = format!("{}{selected_class}", part.class);
        let title = part.label.clone();
        let children = if self.marks.interactive {
            wrap_in_button(part.label, part.is_tab_stop, part.selected, children)
        } else {
            children
        };
        let mut group = Group::of(children);
        group.data = Some(part.data_attribute);
        Element::group(class, group).keyed(key).titled(title)
    }
}

fn wrap_in_button(
    label: String,
    is_tab_stop: bool,
    is_pressed: bool,
    children: Vec<Element>,
) -> Vec<Element> {
    // A zone name is a group that contains a single text element.
    let is_text = |child: &Element| {
        child.text().is_some() || matches!(child.children(), [only] if only.text().is_some())
    };
    let (texts, shapes): (Vec<_>, Vec<_>) = children.into_iter().partition(is_text);
    let button = Group {
        role: Some("button"),
        label: Some(label),
        tabindex: Some(if is_tab_stop { 0 } else { -1 }),
        pressed: Some(is_pressed),
        ..Group::of(shapes)
    };
    let text_group = Group { hidden: true, ..Group::of(texts) };
    vec![Element::group("p-press", button), Element::group("p-words", text_group)]
}
