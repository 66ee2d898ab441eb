//! Computes the size of each box and the positions of its processes.

use netsplit_base::sort;
use netsplit_base::topology::{NodeShape, Topology};

use super::{Crowd, Form, NodeBox, ProcessPosition, Spacing, ZoneBox, ring};
use crate::geometry::{Point, Rect};
use crate::lettering::{self, Face};
use crate::steps;

/// Radius of the circle of a process.
pub(crate) const PROCESS_RADIUS: f64 = 14.0;
/// The side length of a process that is drawn as a square cell.
pub(crate) const CELL_SIZE: f64 = 20.0;
/// Maximum number of processes drawn as circles.
const MAX_CIRCLES: usize = 12;
/// Maximum number of processes drawn as cells.
const MAX_CELLS: usize = 64;
/// Padding inside a box.
const PADDING: f64 = 12.0;
/// Maximum text width in a box: about 40 characters.
const MAX_TEXT_WIDTH: f64 = 340.0;
/// Maximum width of a detail line. It is lower than the name's limit, because details matter less.
const MAX_DETAIL_WIDTH: f64 = 240.0;
/// Height of the three lines of text with the space above them.
const TEXT_HEIGHT: f64 = 66.0;
/// The height of each additional line of text.
pub(crate) const LINE_HEIGHT: f64 = 17.0;

/// The box of each node, at the origin.
pub(super) fn boxes(topology: &Topology, spacing: Spacing) -> Vec<NodeBox> {
    let is_multi_zone = has_multiple_zones(topology);
    let nodes = topology.nodes.iter();
    nodes.map(|node| measure_node(topology, node, is_multi_zone, spacing)).collect()
}

/// True if the processes run in more than one zone.
pub(crate) fn has_multiple_zones(topology: &Topology) -> bool {
    let first = topology.processes.first();
    topology.processes.iter().any(|process| first.is_some_and(|first| first.zone != process.zone))
}

/// The zone in which all of a node's processes run; `None` if they span several zones.
pub(crate) fn only_zone<'a>(topology: &'a Topology, node: &NodeShape) -> Option<&'a str> {
    let processes = topology.processes.iter().skip(node.first as usize);
    let mut zones = processes.take(node.replicas as usize).map(|process| process.zone.as_str());
    zones.next().filter(|first| zones.all(|zone| zone == *first))
}

fn measure_node(
    topology: &Topology,
    node: &NodeShape,
    is_multi_zone: bool,
    spacing: Spacing,
) -> NodeBox {
    let label = Face::Name.fit(&node_label(node), MAX_TEXT_WIDTH).into_owned();
    let (base_width, reserved_width) = min_width(node, &label, spacing);
    let detail = lettering::shown(&node.detail, 80);
    let details = detail_lines(&detail, base_width - reserved_width, spacing);
    let widths = details.iter().map(|line| Face::Detail.width(line) + reserved_width);
    let text_width = widths.fold(base_width, f64::max);
    let members = numbered_processes(topology, node);
    let spans_zones = is_multi_zone && only_zone(topology, node).is_none();
    let blocks = zone_blocks(topology, &members, spans_zones);
    let process_layout = if ring::is_drawn_as_ring(topology, node) {
        ring::arrange_on_ring(blocks, text_width, spacing)
    } else {
        arrange_processes(&members, blocks, text_width, spacing)
    };
    assemble_box(label, details, text_width, process_layout)
}

/// A node's label, falling back to its name and then its kind.
pub(super) fn node_label(node: &NodeShape) -> String {
    [&node.label, &node.name, &node.kind]
        .into_iter()
        .map(|text| lettering::name(text))
        .find(|text| !text.is_empty())
        .unwrap_or_else(|| "no name".to_owned())
}

/// The detail text below the label. With close spacing, it wraps to two lines if necessary.
fn detail_lines(text: &str, max_width: f64, spacing: Spacing) -> Vec<String> {
    let width = |line: &&str| Face::Detail.width(line);
    let should_wrap = spacing == Spacing::Close && width(&text) > max_width;
    let word_breaks = text.match_indices(' ').filter(|_| should_wrap);
    let splits = word_breaks.map(|(gap, _)| vec![&text[..gap], &text[gap + 1..]]);
    let best_split = splits.min_by_key(|lines| lines.iter().map(|line| width(line) as u32).max());
    let lines = best_split.unwrap_or_else(|| vec![text]).into_iter();
    lines.map(|line| Face::Detail.fit(line, MAX_DETAIL_WIDTH).into_owned()).collect()
}

/// A node's minimum width without its details, and the width reserved beside the details.
fn min_width(node: &NodeShape, label: &str, spacing: Spacing) -> (f64, f64) {
    // A single process sits at the end of the first two text lines. Otherwise an icon ends the first line.
    let (beside_label, beside_details) = if node.replicas == 1 {
        (2.0 * PROCESS_RADIUS + 4.0, 2.0 * PROCESS_RADIUS + 4.0)
    } else {
        (22.0, 0.0)
    };
    let metrics_width = Face::Detail.width(typical_metrics(node, spacing));
    (metrics_width.max(Face::Name.width(label) + beside_label), beside_details)
}

/// A typical long line of live metrics, for sizing the box. Longer lines are abbreviated.
fn typical_metrics(node: &NodeShape, spacing: Spacing) -> &'static str {
    match spacing {
        _ if node.kind == "client" => "sends 12,345 /s",
        Spacing::Wide => "88 % busy, 88 waiting",
        Spacing::Close => "88 %, 88 waiting",
    }
}

/// The `(topology index, display number)` of each of the node's processes. Replicas and coordinators are numbered separately, from 1.
fn numbered_processes(topology: &Topology, node: &NodeShape) -> Vec<(u32, u32)> {
    let number = |index: u32| index.checked_sub(node.members()).unwrap_or(index) + 1;
    (0..node.replicas)
        .map(|index| (node.first.saturating_add(index), number(index)))
        .take_while(|(process, _)| (*process as usize) < topology.processes.len())
        .collect()
}

/// A node's processes in one zone, or all of its processes if zones are not drawn.
pub(super) struct ZoneBlock {
    pub(super) label: String,
    pub(super) members: Vec<(u32, u32)>,
}

fn zone_blocks(topology: &Topology, members: &[(u32, u32)], group_by_zone: bool) -> Vec<ZoneBlock> {
    let zone_of = |member: &(u32, u32)| topology.processes[member.0 as usize].zone.as_str();
    if !group_by_zone || members.is_empty() {
        return vec![ZoneBlock { label: String::new(), members: members.to_vec() }];
    }
    let mut sorted = members.to_vec();
    sort::by(&mut sorted, |a, b| zone_of(a).cmp(zone_of(b)));
    let zones = sorted.chunk_by(|a, b| zone_of(a) == zone_of(b));
    zones
        .map(|members| ZoneBlock {
            label: lettering::shown(zone_of(&members[0]), 24),
            members: members.to_vec(),
        })
        .collect()
}

fn form_for_count(count: usize) -> Form {
    match count {
        0..=MAX_CIRCLES => Form::Circles,
        n if n <= MAX_CELLS => Form::Cells,
        _ => Form::Bar,
    }
}

/// The positions of the processes, relative to the corner below the text.
fn arrange_processes(
    members: &[(u32, u32)],
    blocks: Vec<ZoneBlock>,
    text_width: f64,
    spacing: Spacing,
) -> Crowd {
    let form = form_for_count(members.len());
    let mut crowd = Crowd { form, ..Crowd::default() };
    if form == Form::Bar {
        crowd.bar = Rect::new(0.0, 4.0, text_width.max(200.0), 14.0);
        return crowd;
    }
    let has_zones = blocks.iter().any(|block| !block.label.is_empty());
    let (pitch, max_columns) = match form {
        // Stay within the text width, so that adding a replica moves no other box. Zone frames take the space of one replica.
        Form::Circles if spacing == Spacing::Close => {
            (2.0 * PROCESS_RADIUS + 8.0, 3 + u32::from(has_zones))
        }
        Form::Circles => (2.0 * PROCESS_RADIUS + 8.0, 6),
        Form::Cells | Form::Bar => (CELL_SIZE + 2.0, 10),
    };
    let max_width = text_width.max(pitch * f64::from(max_columns));
    let mut corner = Point::default();
    let mut bottom: f64 = 0.0;
    for block in blocks {
        let size = block_size(&block, pitch, max_columns, max_width);
        if corner.x > 0.0 && corner.x + size.0 > max_width + 1.0 {
            corner = Point::new(0.0, bottom + 8.0);
        }
        place_block(&mut crowd, &block, corner, size, pitch, max_width);
        corner.x += size.0 + 8.0;
        bottom = bottom.max(corner.y + size.1);
    }
    crowd
}

/// A zone's padding and label height; zero without zones.
fn zone_insets(block: &ZoneBlock) -> (f64, f64) {
    if block.label.is_empty() { (0.0, 0.0) } else { (6.0, 20.0) }
}

pub(super) fn block_size(
    block: &ZoneBlock,
    pitch: f64,
    max_columns: u32,
    max_width: f64,
) -> (f64, f64) {
    let (padding, heading) = zone_insets(block);
    let fitting_columns = ((max_width - 2.0 * padding) / pitch).floor().max(1.0);
    let columns =
        fitting_columns.min(f64::from(max_columns)).min(block.members.len() as f64).max(1.0);
    let rows = (block.members.len() as f64 / columns).ceil();
    let label_width = Face::Detail.width(&block.label) + 4.0;
    let width = (columns * pitch).max(label_width.min(max_width - 2.0 * padding)) + 2.0 * padding;
    (width, rows * pitch + heading + padding)
}

pub(super) fn place_block(
    crowd: &mut Crowd,
    block: &ZoneBlock,
    corner: Point,
    size: (f64, f64),
    pitch: f64,
    max_width: f64,
) {
    let (padding, heading) = zone_insets(block);
    if heading > 0.0 {
        let label_width = max_width - 2.0 * padding;
        crowd.zones.push(ZoneBox {
            rect: Rect::new(corner.x, corner.y, size.0, size.1),
            label: Face::Detail.fit(&block.label, label_width).into_owned(),
            at: corner.shifted(padding + 2.0, 13.0),
        });
    }
    steps::record(block.members.len());
    let columns = ((size.0 - 2.0 * padding) / pitch + 0.01).floor().max(1.0) as usize;
    for (index, (process, number)) in block.members.iter().enumerate() {
        let (column, row) = ((index % columns) as f64, (index / columns) as f64);
        let (dx, dy) = ((column + 0.5) * pitch, (row + 0.5) * pitch);
        crowd.seats.push(ProcessPosition {
            process: *process,
            number: *number,
            center: corner.shifted(padding + dx, heading + dy),
        });
    }
}

/// Assembles a box from its text and processes. A single process goes beside the text; several go below it.
fn assemble_box(label: String, details: Vec<String>, text_width: f64, crowd: Crowd) -> NodeBox {
    let text_height = TEXT_HEIGHT + LINE_HEIGHT * (details.len() as f64 - 1.0);
    let mut node = NodeBox { label, details, text_width, crowd, ..NodeBox::default() };
    let is_empty = node.crowd.seats.is_empty() && node.crowd.form != Form::Bar;
    if is_empty || node.crowd.lone().is_some() {
        return with_lone_process(node, text_height);
    }
    let processes_size = process_area_size(&node.crowd);
    node.shift(PADDING, text_height);
    let width = text_width.max(processes_size.0) + 2.0 * PADDING;
    node.rect = Rect::new(0.0, 0.0, width, text_height + processes_size.1 + PADDING - 4.0);
    node
}

fn with_lone_process(mut node: NodeBox, text_height: f64) -> NodeBox {
    let width = node.text_width + 2.0 * PADDING;
    node.rect = Rect::new(0.0, 0.0, width, text_height + 4.0);
    if let Some(position) = node.crowd.seats.first_mut() {
        position.center =
            Point::new(width - PADDING - PROCESS_RADIUS + 2.0, PADDING + PROCESS_RADIUS - 2.0);
    }
    node
}

/// Widens a box, keeping a single process aligned to its right edge.
pub(super) fn widen(node: &mut NodeBox, width: f64) {
    let extra_width = width - node.rect.width;
    if node.crowd.lone().is_some() {
        node.crowd.seats[0].center.x += extra_width;
    }
    if node.is_compact() {
        node.crowd.bar.width += extra_width;
    }
    node.rect.width = width;
    node.text_width += extra_width;
}

fn process_area_size(crowd: &Crowd) -> (f64, f64) {
    let side = match crowd.form {
        Form::Circles => 2.0 * PROCESS_RADIUS + 8.0,
        Form::Cells | Form::Bar => CELL_SIZE + 2.0,
    };
    let positions = crowd.seats.iter();
    let process_rects = positions.map(|position| Rect::around(position.center, side, side));
    let zones = crowd.zones.iter().map(|zone| zone.rect);
    let label_height = if crowd.form == Form::Bar { 20.0 } else { 0.0 };
    let rects = process_rects.chain(zones).chain(crowd.told);
    let bounds = rects.fold(crowd.bar, Rect::united);
    (bounds.right(), bounds.bottom() + label_height)
}
