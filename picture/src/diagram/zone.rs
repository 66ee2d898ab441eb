//! Availability zones as labelled frames around the nodes that run in them.
//!
//! A node that spans several zones has no frame; its box groups its processes by zone instead.

use super::View;
use crate::geometry::{Point, Rect};
use crate::layout::{self, ZONE_HEADING};
use crate::lettering::{self, Face};
use crate::scene::{Anchor, Element, Group};

/// Space between a frame and the boxes in it.
const PADDING: f64 = 5.0;

/// With more nodes than this, each keeps a frame of its own: joining frames takes quadratic time.
const MAX_JOINED: usize = 40;

/// The frames with their labels.
pub(super) fn all(view: &View<'_>) -> Vec<Element> {
    if view.layout.is_compact() || !layout::has_zones(view.topology) {
        return Vec::new();
    }
    let nodes = view.topology.nodes.iter().zip(&view.layout.boxes);
    let areas = nodes.map(|(node, laid_out)| {
        let zone = layout::only_zone(view.topology, node);
        (zone, zone.map_or(laid_out.rect, |_| frame(laid_out.rect)))
    });
    let mut elements = Vec::new();
    for (zone, rect) in joined(areas.collect()) {
        let Some(zone) = zone else { continue };
        let label = format!("zone {}", lettering::shown(zone, 24));
        let label = Face::Small.fit(&label, rect.width - 16.0).into_owned();
        let at = Point::new(rect.x + 8.0, rect.y + 12.0);
        elements.push(Element::rect("p-zone", rect, 12.0));
        let words = Element::words("", Face::Small, at, Anchor::Start, label);
        elements.push(name(view, zone, words));
    }
    elements
}

/// The label of a zone. In an interactive diagram it carries the zone's name for click handling.
pub(super) fn name(view: &View<'_>, zone: &str, words: Element) -> Element {
    if !view.marks.interactive {
        return words;
    }
    let group = Group {
        data: Some(("data-zone", zone.to_owned())),
        children: vec![words],
        ..Group::default()
    };
    Element::group("", group)
}

fn frame(node: Rect) -> Rect {
    let heading = Rect::new(node.x, node.y - ZONE_HEADING, node.width, ZONE_HEADING);
    node.united(heading).grown(PADDING)
}

/// Joins frames of one zone wherever the result covers nothing that is outside the zone.
fn joined(mut areas: Vec<(Option<&str>, Rect)>) -> Vec<(Option<&str>, Rect)> {
    if areas.len() > MAX_JOINED {
        return areas;
    }
    let mut index = 0;
    while let Some(&(zone, rect)) = areas.get(index) {
        let is_clear = |union: &Rect| {
            let mut foreign = areas.iter().filter(|other| other.0 != zone);
            !foreign.any(|other| other.1.overlaps(union))
        };
        let later = areas[index + 1..].iter();
        let same_zone = later.filter(|other| zone.is_some() && other.0 == zone);
        let mut unions = same_zone.map(|other| rect.united(other.1));
        let Some(union) = unions.find(is_clear) else {
            index += 1;
            continue;
        };
        let is_inside = |other: &Rect| {
            let corners = [(other.x, other.y), (other.right(), other.bottom())];
            corners
                .iter()
                .all(|(x, y)| union.grown(0.01).holds(Point::new(*x, *y)))
        };
        let joined_before = areas[..index].iter().filter(|other| is_inside(&other.1));
        index -= joined_before.count();
        areas.retain(|other| !is_inside(&other.1));
        areas.insert(index, (zone, union));
    }
    areas
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(zones: &[Option<&'static str>]) -> Vec<(Option<&'static str>, f64)> {
        let area = |(place, zone): (usize, Option<&'static str>)| {
            (zone, Rect::new(place as f64 * 200.0, 0.0, 100.0, 50.0))
        };
        let frames = joined(zones.iter().copied().enumerate().map(area).collect()).into_iter();
        frames.map(|(zone, rect)| (zone, rect.width)).collect()
    }

    #[test]
    fn neighbours_in_one_zone_share_a_frame() {
        let (eu, us) = (Some("eu/a"), Some("us/a"));
        assert_eq!(row(&[eu, eu, eu, us]), [(eu, 500.0), (us, 100.0)]);
    }

    #[test]
    fn a_frame_never_covers_a_node_outside_its_zone() {
        let eu = Some("eu/a");
        for other in [Some("us/a"), None] {
            let apart = [(eu, 100.0), (other, 100.0), (eu, 100.0)];
            assert_eq!(row(&[eu, other, eu]), apart);
        }
    }
}
