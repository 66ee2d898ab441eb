//! The parts of the diagram that a user can select: calls, nodes, processes, the links between those, and zones.

use netsplit_base::frame::Frame;
use netsplit_base::topology::Topology;

use super::{Marks, Selected, words};
use crate::figure::targets::{ClickTarget, ClickTargets};
use crate::scene::{Element, Group};

pub(super) struct Buttons<'a> {
    pub topology: &'a Topology,
    pub frame: &'a Frame,
    pub marks: &'a Marks,
}

/// The shapes of all targets that stand for one part.
fn shapes_of(targets: &mut [ClickTarget], is_part: impl Fn(&ClickTarget) -> bool) -> Vec<Element> {
    let parts = targets.iter_mut().filter(|target| is_part(target));
    parts.flat_map(|target| std::mem::take(&mut target.shapes)).collect()
}

impl Buttons<'_> {
    /// A group for each kind of part, from back to front.
    pub(super) fn layers(&self, mut targets: ClickTargets) -> [Element; 5] {
        let Self { topology, frame, .. } = *self;
        let calls = topology.routes.iter().enumerate().filter_map(|(index, route)| {
            let shapes = shapes_of(&mut targets.connections, |wire| {
                let nodes = wire.id.split("->").filter_map(|end| end.split('/').next());
                nodes.eq(route.name.split("->"))
            });
            let label = words::describe_route(topology, route, frame.routes.get(index));
            self.button(
                ("data-call", route.name.clone()),
                &Selected::Route(route.name.clone()),
                label,
                shapes,
            )
        });
        let calls = calls.collect();
        let nodes = topology.nodes.iter().zip(words::describe_nodes(topology, frame));
        let nodes = nodes.filter_map(|(node, label)| {
            let shapes = shapes_of(&mut targets.processes, |card| card.node() == node.name);
            self.button(
                ("data-node", node.name.clone()),
                &Selected::Node(node.name.clone()),
                label,
                shapes,
            )
        });
        let nodes = nodes.collect();
        let processes = targets.replicas.into_iter().filter_map(|chip| {
            let node = topology.nodes.iter().find(|node| node.name == chip.node())?;
            let mut processes = topology.processes.iter().enumerate().skip(node.first as usize);
            let (index, _) = processes.find(|(_, process)| process.name == chip.id)?;
            let label = words::describe_process(topology, index, frame.processes.get(index));
            self.button(
                ("data-process", index.to_string()),
                &Selected::Process(index as u32),
                label,
                chip.shapes,
            )
        });
        let zones = targets.zones.into_iter().map(|(name, rect)| {
            let group = Group {
                data: Some(("data-zone", name)),
                ..Group::of(vec![Element::rect("f-target", rect, 4.0)])
            };
            Element::group("", group)
        });
        let links = targets.inner_links.into_iter().filter_map(|link| {
            self.button(
                ("data-link", link.id.clone()),
                &Selected::Route(link.id),
                link.label,
                link.shapes,
            )
        });
        [calls, nodes, links.collect(), processes.collect(), zones.collect()]
            .map(|layer| Element::group("", Group::of(layer)))
    }

    fn button(
        &self,
        data: (&'static str, String),
        part: &Selected,
        label: String,
        shapes: Vec<Element>,
    ) -> Option<Element> {
        let is_selected = self.marks.selected.as_ref() == Some(part);
        let key = format!("{}:{}", data.0, data.1);
        let mut button = Group::of(Some(shapes).filter(|shapes| !shapes.is_empty())?);
        if self.marks.interactive {
            // Replicas would be too many tab stops, so the arrow keys reach them.
            button = Group {
                role: Some("button"),
                label: Some(label.clone()),
                tabindex: Some(-i32::from(matches!(part, Selected::Process(_)))),
                pressed: Some(is_selected),
                ..button
            };
        }
        let button =
            Element::group(if is_selected { "p-press is-current" } else { "p-press" }, button);
        Some(
            Element::group("", Group { data: Some(data), ..Group::of(vec![button]) })
                .keyed(key)
                .titled(label),
        )
    }
}
