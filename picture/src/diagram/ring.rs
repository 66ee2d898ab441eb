//! The links and messages between the processes of a node that is drawn as a ring.

use netsplit_base::frame::RouteFrame;
use netsplit_base::internal::SortedSet;
use netsplit_base::topology::{LinkShape, RouteShape};

use super::{SelectablePart, View, node, words};
use crate::geometry::{Point, Rect};
use crate::layout::{PROCESS_RADIUS, link_endpoints};
use crate::lettering::Face;
use crate::number::print;
use crate::scene::{Anchor, Element};

/// The sideways offset of messages from their link, so that messages in opposite directions do not collide.
const LANE_OFFSET: f64 = 3.5;

/// The peer links and zone labels of each ring.
pub(super) fn draw_rings(view: &View<'_>) -> Vec<Element> {
    let routes = view.topology.routes.iter().enumerate();
    let peer_routes = routes.filter(|(_, route)| route.is_between_peers());
    let ring_nodes = view.layout.boxes.iter().filter(|node| node.crowd.told.is_some());
    let names = ring_nodes.flat_map(|node| node::zone_names(view, node, "p-faint p-over"));
    let lines = peer_routes.filter_map(|(index, route)| draw_peer_links(view, index as u32, route));
    lines.chain(names).collect()
}

fn draw_peer_links(view: &View<'_>, index: u32, route: &RouteShape) -> Option<Element> {
    let links = view.topology.links.iter();
    // Both directions share a line, which is drawn as partitioned if either direction is.
    let pair = |link: &LinkShape| (link.from.min(link.to), link.from.max(link.to));
    let partitioned_links = view.frame.cut.iter();
    let partitioned_pairs: SortedSet<_> = partitioned_links
        .filter_map(|link| Some(pair(view.topology.links.get(*link as usize)?)))
        .collect();
    let [mut healthy_path, mut partitioned_path] = [const { String::new() }; 2];
    for link in links.filter(|link| link.route == index && link.from < link.to) {
        if let Some((from, to)) = endpoints(view, link) {
            let target_path = if partitioned_pairs.contains(&pair(link)) {
                &mut partitioned_path
            } else {
                &mut healthy_path
            };
            target_path.push_str(&line_path(from, to));
        }
    }
    let label_area = view.layout.boxes.get(route.from as usize)?.crowd.told?;
    let state = view.frame.routes.get(index as usize).cloned().unwrap_or_default();
    let part = SelectablePart {
        class: "p-route p-within",
        data_attribute: ("data-call", route.name.clone()),
        label: words::describe_route(view.topology, route, &state),
        selected: view.marks.is_route_selected(&route.name),
        is_tab_stop: true,
    };
    let lines = [("p-wire", healthy_path), ("p-severed", partitioned_path)];
    let lines = lines.into_iter().filter(|(_, data)| !data.is_empty());
    let lines = lines.map(|(class, data)| Element::path(class, data));
    Some(view.selectable_group(part, lines.chain(peer_rate_label(&state, label_area)).collect()))
}

/// The label with the peer message rate. It is also the click target for the links, which are too thin to hit.
fn peer_rate_label(state: &RouteFrame, label_area: Rect) -> [Element; 2] {
    let rate = format!("{} peer messages", words::format_rate(state.rate));
    let (class, text) = match words::partition_text(state) {
        Some(cut) => ("p-bad", format!("{rate}, {cut}")),
        None => ("", rate),
    };
    // If the label is too wide, drop the words and keep the numbers.
    let fits = Face::Detail.width(&text) <= label_area.width;
    let text = if fits { text } else { text.replace(" peer messages", "") };
    let text = Face::Detail.fit(&text, label_area.width).into_owned();
    let width = Face::Detail.width(&text) + 12.0;
    let at = label_area.center().shifted(0.0, 4.0);
    [
        Element::rect("p-told", Rect::around(label_area.center(), width, label_area.height), 4.0),
        Element::words(class, Face::Detail, at, Anchor::Middle, text),
    ]
}

fn endpoints(view: &View<'_>, link: &LinkShape) -> Option<(Point, Point)> {
    let node = view.topology.processes.get(link.from as usize)?.node;
    link_endpoints(&view.layout.boxes.get(node as usize)?.crowd, link.from, link.to)
}

fn line_path(from: Point, to: Point) -> String {
    let coordinates = |point: Point| format!("{} {}", print(point.x), print(point.y));
    format!("M{}L{}", coordinates(from), coordinates(to))
}

/// The position of a message between two processes of a ring.
pub(super) fn place(view: &View<'_>, link: &LinkShape, progress: f64) -> Option<Point> {
    let (from, to) = endpoints(view, link)?;
    let length = from.distance(to).max(1.0);
    let offset = |delta: f64| delta / length * LANE_OFFSET;
    // Messages travel between the circles' edges, so that they do not hide the process numbers.
    let inset = (PROCESS_RADIUS / length).min(0.4);
    let at = from.towards(to, inset + (1.0 - 2.0 * inset) * progress);
    Some(at.shifted(offset(from.y - to.y), offset(to.x - from.x)))
}
