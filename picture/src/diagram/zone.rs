//! Availability zones as labelled frames around the nodes that run in them.
//!
//! A node that spans several zones has no frame; its box groups its processes by zone instead.

use super::View;
use crate::geometry::{Point, Rect};
use crate::layout::{self, ZONE_HEADING_HEIGHT};
use crate::lettering::{self, Face};
use crate::scene::{Anchor, Element, Group};

/// Space between a frame and the boxes in it.
const PADDING: f64 = 5.0;

/// The maximum number of nodes for which frames are merged, which takes quadratic time. In a larger system each node has its own frame.
const MAX_NODES_TO_MERGE: usize = 40;

/// The frames with their labels.
pub(super) fn draw_zones(view: &View<'_>) -> Vec<Element> {
    if view.layout.is_compact() || !layout::has_multiple_zones(view.topology) {
        return Vec::new();
    }
    let nodes = view.topology.nodes.iter().zip(&view.layout.boxes);
    let areas = nodes.map(|(node, node_box)| {
        let zone = layout::only_zone(view.topology, node);
        (zone, zone.map_or(node_box.rect, |_| frame_around(node_box.rect)))
    });
    let mut elements = Vec::new();
    for (zone, rect) in merge_frames(areas.collect()) {
        let Some(zone) = zone else { continue };
        let label = format!("zone {}", lettering::shown(zone, 24));
        let label = Face::Small.fit(&label, rect.width - 16.0).into_owned();
        let at = Point::new(rect.x + 8.0, rect.y + 12.0);
        elements.push(Element::rect("p-zone", rect, 12.0));
        let text = Element::words("", Face::Small, at, Anchor::Start, label);
        elements.push(zone_label(view, zone, text));
    }
    elements
}

/// The label of a zone. In an interactive diagram it carries the zone's name for click handling.
pub(super) fn zone_label(view: &View<'_>, zone: &str, label: Element) -> Element {
    if !view.marks.interactive {
        return label;
    }
    let group = Group {
        data: Some(("data-zone", zone.to_owned())),
        children: vec![label],
        ..Group::default()
    };
    Element::group("", group)
}

fn frame_around(node: Rect) -> Rect {
    let heading = Rect::new(node.x, node.y - ZONE_HEADING_HEIGHT, node.width, ZONE_HEADING_HEIGHT);
    node.united(heading).grown(PADDING)
}

/// Merges frames of the same zone, unless the merged frame would cover a node outside that zone.
fn merge_frames(mut areas: Vec<(Option<&str>, Rect)>) -> Vec<(Option<&str>, Rect)> {
    if areas.len() > MAX_NODES_TO_MERGE {
        return areas;
    }
    let mut index = 0;
    while let Some(&(zone, rect)) = areas.get(index) {
        let is_clear = |union: &Rect| {
            let mut other_zones = areas.iter().filter(|other| other.0 != zone);
            !other_zones.any(|other| other.1.overlaps(union))
        };
        let later_areas = areas[index + 1..].iter();
        let same_zone = later_areas.filter(|other| zone.is_some() && other.0 == zone);
        let mut unions = same_zone.map(|other| rect.united(other.1));
        let Some(union) = unions.find(is_clear) else {
            index += 1;
            continue;
        };
        let is_inside = |other: &Rect| {
            let corners = [(other.x, other.y), (other.right(), other.bottom())];
            corners.iter().all(|(x, y)| union.grown(0.01).holds(Point::new(*x, *y)))
        };
        let absorbed_earlier = areas[..index].iter().filter(|other| is_inside(&other.1));
        index -= absorbed_earlier.count();
        areas.retain(|other| !is_inside(&other.1));
        areas.insert(index, (zone, union));
    }
    areas
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame_widths(zones: &[Option<&'static str>]) -> Vec<(Option<&'static str>, f64)> {
        let area = |(index, zone): (usize, Option<&'static str>)| {
            (zone, Rect::new(index as f64 * 200.0, 0.0, 100.0, 50.0))
        };
        let frames =
            merge_frames(zones.iter().copied().enumerate().map(area).collect()).into_iter();
        frames.map(|(zone, rect)| (zone, rect.width)).collect()
    }

    #[test]
    fn neighbours_in_one_zone_share_a_frame() {
        let (eu, us) = (Some("eu/a"), Some("us/a"));
        assert_eq!(frame_widths(&[eu, eu, eu, us]), [(eu, 500.0), (us, 100.0)]);
    }

    #[test]
    fn a_frame_never_covers_a_node_outside_its_zone() {
        let eu = Some("eu/a");
        for other in [Some("us/a"), None] {
            let separate_frames = [(eu, 100.0), (other, 100.0), (eu, 100.0)];
            assert_eq!(frame_widths(&[eu, other, eu]), separate_frames);
        }
    }
}
