//! Boxes: a node with its label, its details and its live numbers.

use std::iter;

use netsplit_base::topology::NodeShape;

use super::icon::icon;
use super::words::{self, Load};
use super::{Part, View};
use crate::geometry::{Point, Rect};
use crate::layout::{Form, LINE, NodeBox, ZoneBox};
use crate::lettering::Face;
use crate::number::plural;
use crate::scene::{Anchor, Element};

/// Space between the left side of a box and its text.
const INDENT: f64 = 12.0;

/// The classes of a compact node's name, which is 13 pixels high.
const COMPACT_NAME: &str = "p-live f-size-13";

/// The box of each node.
pub(super) fn all(view: &View<'_>) -> Vec<Element> {
    let nodes = view.topology.nodes.iter().zip(&view.layout.boxes);
    nodes
        .zip(words::rates(view.topology, view.frame))
        .map(|((shape, node), rate)| part(view, shape, node, rate))
        .collect()
}

fn part(view: &View<'_>, shape: &NodeShape, node: &NodeBox, rate: f64) -> Element {
    let load = words::load(view.frame, shape, rate);
    let part = Part {
        class: class(&load),
        data: ("data-node", shape.name.clone()),
        label: words::node(shape, &load),
        selected: view.marks.has_node(&shape.name),
        stop: true,
    };
    if node.is_compact() {
        return view.part(part, compact(view, shape, node, &load));
    }
    let mut children = vec![Element::rect("p-box", node.rect, 10.0)];
    children.extend(text(shape, node, &load));
    children.extend(zones(view, node));
    if node.crowd.lone().is_none() {
        let corner = Point::new(node.rect.right() - 20.0, node.rect.y + 18.0);
        children.extend(icon(&shape.kind, corner));
    }
    if node.crowd.form == Form::Bar {
        children.extend(bar(node.crowd.bar, &load));
    }
    view.part(part, children)
}

/// A name above a bar. The bar shows the utilisation from the left, and the replicas that are not up from the right.
fn compact(view: &View<'_>, shape: &NodeShape, node: &NodeBox, load: &Load) -> Vec<Element> {
    let bar = node.crowd.bar;
    let at = Point::new(node.rect.center().x, node.rect.y + 16.0);
    let is_strained = load.waiting > 0 || load.impaired > 0;
    let (track, fill) = if is_strained {
        ("p-bar is-strained", "p-bar-busy is-strained")
    } else {
        ("p-bar", "p-bar-busy")
    };
    let down = bar.width * (load.all - load.up) as f64 / load.all.max(1) as f64;
    let busy = (bar.width - down) * load.busy;
    let mut elements = vec![
        Element::rect("p-box", node.rect, 6.0),
        Element::words(
            COMPACT_NAME,
            Face::Detail,
            at,
            Anchor::Middle,
            node.label.clone(),
        ),
    ];
    for (class, x, width) in [
        (track, bar.x, bar.width),
        (fill, bar.x, busy),
        ("p-bar-down", bar.right() - down, down),
    ] {
        if width > 0.0 {
            elements.push(Element::rect(class, Rect { x, width, ..bar }, 1.5));
        }
    }
    let mut evidence = view.marks.evidence_processes.iter();
    if evidence.any(|process| shape.processes().contains(process)) {
        elements.insert(0, Element::rect("p-evidence", node.rect.grown(4.0), 9.0));
    }
    elements
}

fn class(load: &Load) -> &'static str {
    match load.all - load.up {
        0 => "p-node",
        missing if missing == load.all => "p-node is-down",
        _ => "p-node is-degraded",
    }
}

fn text(shape: &NodeShape, node: &NodeBox, load: &Load) -> Vec<Element> {
    let at = |y: f64| Point::new(node.rect.x + INDENT, node.rect.y + y);
    let line = |class: &'static str, face: Face, y: f64, words: &str| {
        let words = face.fit(words, node.text_width).into_owned();
        Element::words(class, face, at(y), Anchor::Start, words)
    };
    let label = Element::words("", Face::Name, at(22.0), Anchor::Start, node.label.clone());
    // Broken processes matter more than the details of the configuration.
    let details = if load.up < load.all && load.up > 0 {
        let up = format!("{} of {} up", load.up, load.all);
        vec![line("p-bad", Face::Detail, 40.0, &up)]
    } else {
        let details = node.details.iter().zip(0..);
        let line = |(words, place): (&String, u32)| {
            line("", Face::Detail, 40.0 + LINE * f64::from(place), words)
        };
        details.map(line).collect()
    };
    let numbers = words::live(shape, load);
    let fits = |words: &&String| Face::Detail.width(words) <= node.text_width;
    let words = numbers.iter().find(fits).or(numbers.last());
    let class = if load.all > 0 && load.up == 0 {
        "p-live p-bad"
    } else {
        "p-live"
    };
    let words = words.map_or("", String::as_str);
    let live = line(
        class,
        Face::Detail,
        40.0 + LINE * node.details.len() as f64,
        words,
    );
    iter::once(label).chain(details).chain([live]).collect()
}

fn zones(view: &View<'_>, node: &NodeBox) -> Vec<Element> {
    let zones = node.crowd.zones.iter();
    let grounds = zones.map(|zone| Element::rect("p-zone", zone.rect, 7.0));
    // In a ring, peer links would cross the zone names, so the names are drawn later, on top.
    let names = if node.crowd.told.is_some() {
        Vec::new()
    } else {
        zone_names(view, node, "p-faint")
    };
    grounds.chain(names).collect()
}

/// Names of the zones in a box.
pub(super) fn zone_names(view: &View<'_>, node: &NodeBox, class: &'static str) -> Vec<Element> {
    let zones = node.crowd.zones.iter();
    let name = |zone: &ZoneBox| {
        let words = zone.label.clone();
        let words = Element::words(class, Face::Detail, zone.at, Anchor::Start, words);
        let mut seats = node.crowd.seats.iter();
        let position = seats.find(|position| zone.rect.holds(position.center));
        match position.and_then(|position| view.topology.processes.get(position.process as usize)) {
            Some(process) => super::zone::name(view, &process.zone, words),
            None => words,
        }
    };
    zones.map(name).collect()
}

/// One bar for all processes: how many are up, how busy those are, and how many are paused or down.
fn bar(rect: Rect, load: &Load) -> Vec<Element> {
    let total = load.all.max(1) as f64;
    let down = load.all - load.up - load.paused;
    let parts = [
        ("p-bar-up", load.up as f64),
        ("p-bar-paused", load.paused as f64),
        ("p-bar-down", down as f64),
    ];
    let mut elements = vec![Element::rect("p-bar", rect, 3.0)];
    let mut x = rect.x;
    for (class, count) in parts {
        let width = rect.width * count / total;
        if width > 0.0 {
            let part = Rect::new(x, rect.y, width, rect.height);
            elements.push(Element::rect(class, part, 0.0));
        }
        x += width;
    }
    let busy = rect.width * load.up as f64 / total * load.busy;
    let busy = Rect::new(rect.x, rect.bottom() - 5.0, busy, 5.0);
    elements.push(Element::rect("p-bar-busy", busy, 0.0));
    elements.push(bar_label(rect, load, down));
    elements
}

fn bar_label(rect: Rect, load: &Load, down: usize) -> Element {
    let mut words = vec![format!("{} up", load.up)];
    if load.paused > 0 {
        words.push(format!("{} paused", load.paused));
    }
    if load.impaired > 0 {
        words.push(format!("{} impaired", load.impaired));
    }
    if down > 0 {
        words.push(format!("{down} down"));
    }
    let at = Point::new(rect.x, rect.bottom() + 14.0);
    let words = words.join(", ");
    let words = Face::Detail.fit(&words, rect.width).into_owned();
    Element::words("p-faint", Face::Detail, at, Anchor::Start, words)
        .titled(plural(load.all, "replica"))
}
