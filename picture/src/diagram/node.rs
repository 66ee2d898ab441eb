//! Draws each node as a box with its label, configuration details and live metrics.

use std::iter;

use netsplit_base::topology::NodeShape;

use super::icon::icon;
use super::words::{self, NodeLoad};
use super::{SelectablePart, View};
use crate::geometry::{Point, Rect};
use crate::layout::{Form, LINE_HEIGHT, NodeBox, ZoneBox};
use crate::lettering::Face;
use crate::number::plural;
use crate::scene::{Anchor, Element};

/// Space between the left side of a box and its text.
const INDENT: f64 = 12.0;

/// The CSS classes of a compact node's name, which uses a 13-pixel font.
const COMPACT_NAME_CLASSES: &str = "p-live f-size-13";

/// The box of each node.
pub(super) fn draw_nodes(view: &View<'_>) -> Vec<Element> {
    let nodes = view.topology.nodes.iter().zip(&view.layout.boxes);
    nodes
        .zip(words::outbound_rates(view.topology, view.frame))
        .map(|((shape, node), rate)| draw_node(view, shape, node, rate))
        .collect()
}

fn draw_node(view: &View<'_>, shape: &NodeShape, node: &NodeBox, rate: f64) -> Element {
    let load = words::node_load(view.frame, shape, rate);
    let part = SelectablePart {
        class: status_class(&load),
        data_attribute: ("data-node", shape.name.clone()),
        label: words::describe_node(shape, &load),
        selected: view.marks.is_node_selected(&shape.name),
        is_tab_stop: true,
    };
    if node.is_compact() {
        return view.selectable_group(part, draw_compact_node(view, shape, node, &load));
    }
    let mut children = vec![Element::rect("p-box", node.rect, 10.0)];
    children.extend(draw_node_text(shape, node, &load));
    children.extend(draw_zone_boxes(view, node));
    if node.crowd.lone().is_none() {
        let corner = Point::new(node.rect.right() - 20.0, node.rect.y + 18.0);
        children.extend(icon(&shape.kind, corner));
    }
    if node.crowd.form == Form::Bar {
        children.extend(draw_status_bar(node.crowd.bar, &load));
    }
    view.selectable_group(part, children)
}

/// Draws a compact node: its name above a bar. Utilisation fills the bar from the left, and unavailable replicas fill it from the right.
fn draw_compact_node(
    view: &View<'_>,
    shape: &NodeShape,
    node: &NodeBox,
    load: &NodeLoad,
) -> Vec<Element> {
    let bar = node.crowd.bar;
    let at = Point::new(node.rect.center().x, node.rect.y + 16.0);
    let is_strained = load.queued_requests > 0 || load.impaired > 0;
    let (track, fill) = if is_strained {
        ("p-bar is-strained", "p-bar-busy is-strained")
    } else {
        ("p-bar", "p-bar-busy")
    };
    let down_width =
        bar.width * (load.replica_count - load.up) as f64 / load.replica_count.max(1) as f64;
    let busy_width = (bar.width - down_width) * load.utilisation;
    let mut elements = vec![
        Element::rect("p-box", node.rect, 6.0),
        Element::words(COMPACT_NAME_CLASSES, Face::Detail, at, Anchor::Middle, node.label.clone()),
    ];
    for (class, x, width) in [
        (track, bar.x, bar.width),
        (fill, bar.x, busy_width),
        ("p-bar-down", bar.right() - down_width, down_width),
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

fn status_class(load: &NodeLoad) -> &'static str {
    match load.replica_count - load.up {
        0 => "p-node",
        missing if missing == load.replica_count => "p-node is-down",
        _ => "p-node is-degraded",
    }
}

fn draw_node_text(shape: &NodeShape, node: &NodeBox, load: &NodeLoad) -> Vec<Element> {
    let at = |y: f64| Point::new(node.rect.x + INDENT, node.rect.y + y);
    let line = |class: &'static str, face: Face, y: f64, content: &str| {
        let fitted_text = face.fit(content, node.text_width).into_owned();
        Element::words(class, face, at(y), Anchor::Start, fitted_text)
    };
    let label = Element::words("", Face::Name, at(22.0), Anchor::Start, node.label.clone());
    // If some replicas are unavailable, show the count in place of the configuration details.
    let details = if load.up < load.replica_count && load.up > 0 {
        let up_text = format!("{} of {} up", load.up, load.replica_count);
        vec![line("p-bad", Face::Detail, 40.0, &up_text)]
    } else {
        let details = node.details.iter().zip(0..);
        let line = |(detail, row): (&String, u32)| {
            line("", Face::Detail, 40.0 + LINE_HEIGHT * f64::from(row), detail)
        };
        details.map(line).collect()
    };
    let metric_variants = words::live_metric_texts(shape, load);
    let fits = |variant: &&String| Face::Detail.width(variant) <= node.text_width;
    let best_fit = metric_variants.iter().find(fits).or(metric_variants.last());
    let class = if load.replica_count > 0 && load.up == 0 { "p-live p-bad" } else { "p-live" };
    let metrics = best_fit.map_or("", String::as_str);
    let metrics_line =
        line(class, Face::Detail, 40.0 + LINE_HEIGHT * node.details.len() as f64, metrics);
    iter::once(label).chain(details).chain([metrics_line]).collect()
}

fn draw_zone_boxes(view: &View<'_>, node: &NodeBox) -> Vec<Element> {
    let zones = node.crowd.zones.iter();
    let backgrounds = zones.map(|zone| Element::rect("p-zone", zone.rect, 7.0));
    // In a ring, peer links would cross the zone names, so the names are drawn later, on top.
    let names =
        if node.crowd.told.is_some() { Vec::new() } else { zone_names(view, node, "p-faint") };
    backgrounds.chain(names).collect()
}

/// Names of the zones in a box.
pub(super) fn zone_names(view: &View<'_>, node: &NodeBox, class: &'static str) -> Vec<Element> {
    let zones = node.crowd.zones.iter();
    let name = |zone: &ZoneBox| {
        let label = zone.label.clone();
        let label = Element::words(class, Face::Detail, zone.at, Anchor::Start, label);
        let mut positions = node.crowd.seats.iter();
        let position = positions.find(|position| zone.rect.holds(position.center));
        match position.and_then(|position| view.topology.processes.get(position.process as usize)) {
            Some(process) => super::zone::zone_label(view, &process.zone, label),
            None => label,
        }
    };
    zones.map(name).collect()
}

/// One bar for all processes: how many are up, how busy those are, and how many are paused or down.
fn draw_status_bar(rect: Rect, load: &NodeLoad) -> Vec<Element> {
    let total = load.replica_count.max(1) as f64;
    let down = load.replica_count - load.up - load.paused;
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
    let busy_width = rect.width * load.up as f64 / total * load.utilisation;
    let busy_rect = Rect::new(rect.x, rect.bottom() - 5.0, busy_width, 5.0);
    elements.push(Element::rect("p-bar-busy", busy_rect, 0.0));
    elements.push(bar_label(rect, load, down));
    elements
}

fn bar_label(rect: Rect, load: &NodeLoad, down: usize) -> Element {
    let mut counts = vec![format!("{} up", load.up)];
    if load.paused > 0 {
        counts.push(format!("{} paused", load.paused));
    }
    if load.impaired > 0 {
        counts.push(format!("{} impaired", load.impaired));
    }
    if down > 0 {
        counts.push(format!("{down} down"));
    }
    let at = Point::new(rect.x, rect.bottom() + 14.0);
    let label = counts.join(", ");
    let label = Face::Detail.fit(&label, rect.width).into_owned();
    Element::words("p-faint", Face::Detail, at, Anchor::Start, label)
        .titled(plural(load.replica_count, "replica"))
}
