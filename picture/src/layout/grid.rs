//! The layer grid. Long layers are split, and a call that skips a layer gets a dummy vertex there, called a passage.
//!
//! Coordinates are `along`, in the flow direction, and `cross`, perpendicular to it. [`Grid::canvas_point`] converts them to x and y.

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;
use netsplit_base::topology::Topology;

use super::gaps::Gaps;
use super::neighbours::Neighbours;
use super::{Direction, NodeBox, align, is_drawn_inside_box, measure, rank};
use crate::geometry::{Point, Rect};
use crate::steps;

/// The width available on a phone.
pub(super) const PHONE_WIDTH: f64 = 346.0;
/// Shortest layer that is worth splitting on a wide screen.
const MIN_SPLIT_LENGTH: f64 = 620.0;
/// Up to this many siblings, such as the shards of a router, always stay in one column on a wide screen.
const MAX_SIBLINGS: usize = 10;

/// The maximum length of a layer formed by merging two layers.
const MAX_MERGED_LENGTH: f64 = 680.0;
/// How much shorter a phone's layers get per compaction level, to leave room for passages.
const SHORTENING_PER_LEVEL: f64 = 24.0;
/// Desired ratio of width to height of a layout on a wide screen.
const TARGET_ASPECT_RATIO: f64 = 1.9;
/// The size of a passage perpendicular to the flow direction.
const PASSAGE_SIZE: f64 = 8.0;
/// The number of passages allowed for each box and each call. It bounds the size of the grid.
const PASSAGE_BUDGET: usize = 12;

/// Layers of boxes and passages.
pub(super) struct Grid {
    pub(super) direction: Direction,
    pub(super) gaps: Gaps,
    pub(super) items: Vec<Vertex>,
    pub(super) layers: Vec<Layer>,
    /// The pairs of items in adjacent layers that a call connects, as `(upper, lower)`.
    pub(super) links: Vec<(usize, usize)>,
    /// True if the scenario places every node, so that rows give positions as well as an order.
    pub(super) has_explicit_positions: bool,
    /// The maximum number of layers that a call crosses through passages. Longer calls run straight, behind the boxes.
    max_layer_span: usize,
    passages: SortedMap<(usize, usize), usize>,
}

/// A node's box, or a passage for a node's calls. In `Grid::items` the boxes come first, in node order.
#[derive(Clone, Debug)]
pub(super) struct Vertex {
    /// True for a box, false for a passage.
    pub(super) is_box: bool,
    pub(super) layer: usize,
    /// Size in the flow direction.
    pub(super) flow_size: f64,
    /// Size perpendicular to the flow direction.
    pub(super) cross_size: f64,
    /// Centre coordinate perpendicular to the flow direction.
    pub(super) cross_center: f64,
    /// The row that the scenario specifies.
    pub(super) row: Option<f64>,
    /// The next box in the same layer, if a straight line joins it to this box.
    pub(super) stacked_below: Option<usize>,
}

/// A layer's items in order, and its start and end in the flow direction.
#[derive(Clone, Debug, Default)]
pub(super) struct Layer {
    pub(super) items: Vec<usize>,
    pub(super) start: f64,
    pub(super) end: f64,
}

impl Grid {
    /// Builds the grid. Each level of `compaction` narrows it: by one layer on a wide screen, or by shortening the layers on a phone.
    pub(super) fn of(
        topology: &Topology,
        boxes: &[NodeBox],
        calls: &[(usize, usize)],
        direction: Direction,
        compaction: u32,
    ) -> Self {
        let items = box_vertices(topology, boxes, direction);
        let groups = nodes_by_rank(&rank::ranks(topology, calls), calls, &items);
        let layers = form_layers(&groups, &items, direction, compaction);
        let keeps_ranks = compaction == 0 && layers.len() == groups.len();
        let has_explicit_positions =
            keeps_ranks && topology.nodes.iter().all(|node| node.place.is_some());
        Self {
            has_explicit_positions,
            ..Self::new(items, layers, calls, direction, Gaps::detailed(direction))
        }
    }

    /// A grid of compact nodes. Layers longer than `length` pixels are split. Adjacent layers are then merged while the total thickness exceeds
    /// `depth`.
    pub(super) fn compact(
        topology: &Topology,
        boxes: &[NodeBox],
        calls: &[(usize, usize)],
        direction: Direction,
        (length, depth): (f64, f64),
    ) -> Self {
        let (items, gaps) = (box_vertices(topology, boxes, direction), Gaps::COMPACT);
        let groups = nodes_by_rank(&rank::ranks(topology, calls), calls, &items);
        let split_layers =
            groups.iter().flat_map(|group| split_group(group, &items, length, gaps.between_boxes));
        let mut layers: Vec<_> = split_layers.collect();
        let layer_stride = |layer: &Vec<usize>| max_flow_size(layer, &items) + gaps.min_layers;
        while layers.iter().map(layer_stride).sum::<f64>() > depth
            && merge_shortest_layers(&mut layers, &items, gaps.between_stacked_boxes, length)
        {
        }
        let has_explicit_positions =
            layers == groups && topology.nodes.iter().all(|node| node.place.is_some());
        Self { has_explicit_positions, ..Self::new(items, layers, calls, direction, gaps) }
    }

    fn new(
        items: Vec<Vertex>,
        layer_items: Vec<Vec<usize>>,
        calls: &[(usize, usize)],
        direction: Direction,
        gaps: Gaps,
    ) -> Self {
        let mut grid = Self {
            direction,
            gaps,
            items,
            layers: Vec::new(),
            links: Vec::new(),
            has_explicit_positions: false,
            max_layer_span: 0,
            passages: SortedMap::new(),
        };
        grid.assign_layers(layer_items);
        grid.max_layer_span = grid.max_span_in_budget(calls);
        for (from, to) in calls {
            grid.add_call_passages(*from, *to);
        }
        sort::ascending(&mut grid.links);
        grid.links.dedup();
        grid
    }

    fn assign_layers(&mut self, layer_items: Vec<Vec<usize>>) {
        for (layer, items) in layer_items.into_iter().enumerate() {
            for item in &items {
                self.items[*item].layer = layer;
            }
            self.layers.push(Layer { items, ..Layer::default() });
        }
    }

    /// True if a call within the last layer has a curve.
    pub(super) fn has_curve_in_last_layer(&self, topology: &Topology, boxes: &[NodeBox]) -> bool {
        let is_in_last_layer = |node: u32| {
            self.items.get(node as usize).is_some_and(|item| item.layer + 1 == self.layers.len())
        };
        topology.routes.iter().any(|route| {
            let call = (route.from as usize, route.to as usize);
            is_in_last_layer(route.from)
                && is_in_last_layer(route.to)
                && !is_drawn_inside_box(route, boxes)
                && !self.is_stacked(call)
        })
    }

    /// True if a call's two boxes are vertically adjacent.
    pub(super) fn is_stacked(&self, (from, to): (usize, usize)) -> bool {
        self.items[from].stacked_below == Some(to) || self.items[to].stacked_below == Some(from)
    }

    /// The maximum number of layers that a call may cross within the budget of passages.
    fn max_span_in_budget(&self, calls: &[(usize, usize)]) -> usize {
        let mut calls_by_span = vec![0; self.layers.len()];
        for (from, to) in calls {
            calls_by_span[self.layers_between(*from, *to)] += 1;
        }
        let mut budget = PASSAGE_BUDGET * (self.items.len() + calls.len());
        let spans = calls_by_span.iter().enumerate();
        spans
            .take_while(|(layers, calls)| {
                let remaining = budget.checked_sub(*layers * **calls);
                budget = remaining.unwrap_or_default();
                remaining.is_some()
            })
            .last()
            .map_or(0, |(layers, _)| layers)
    }

    /// Number of layers between the ends of a call.
    fn layers_between(&self, from: usize, to: usize) -> usize {
        let (from_layer, to_layer) = (self.items[from].layer, self.items[to].layer);
        from_layer.abs_diff(to_layer).saturating_sub(1)
    }

    /// Gives a call its passages through the layers between its ends.
    fn add_call_passages(&mut self, from: usize, to: usize) {
        if self.layers_between(from, to) > self.max_layer_span {
            return;
        }
        let (upper, lower) = self.order_by_layer(from, to);
        let mut previous = upper;
        for layer in self.items[upper].layer + 1..self.items[lower].layer {
            let passage = self.get_or_add_passage(layer, upper);
            self.links.push((previous, passage));
            previous = passage;
        }
        if self.items[upper].layer < self.items[lower].layer {
            self.links.push((previous, lower));
        }
    }

    fn get_or_add_passage(&mut self, layer: usize, upper: usize) -> usize {
        if let Some(existing) = self.passages.get(&(layer, upper)) {
            return *existing;
        }
        let index = self.items.len();
        self.items.push(Vertex {
            is_box: false,
            layer,
            flow_size: 0.0,
            cross_size: PASSAGE_SIZE,
            cross_center: 0.0,
            row: None,
            stacked_below: None,
        });
        self.layers[layer].items.push(index);
        self.passages.insert((layer, upper), index);
        index
    }

    fn order_by_layer(&self, from: usize, to: usize) -> (usize, usize) {
        if self.items[from].layer <= self.items[to].layer { (from, to) } else { (to, from) }
    }

    /// The passages of a call, from its upper end to its lower end.
    pub(super) fn passages_between(&self, from: usize, to: usize) -> Vec<usize> {
        if self.layers_between(from, to) > self.max_layer_span {
            return Vec::new();
        }
        let (upper, lower) = self.order_by_layer(from, to);
        steps::record(self.layers_between(from, to) + 1);
        (self.items[upper].layer + 1..self.items[lower].layer)
            .filter_map(|layer| self.passages.get(&(layer, upper)).copied())
            .collect()
    }

    /// Width and height with the smallest gaps.
    pub(super) fn min_size(&self) -> (f64, f64) {
        let corner = self.canvas_point(self.min_width(), align::max_layer_length(self));
        (corner.x, corner.y)
    }

    /// The total width of the layers with minimal gaps.
    pub(super) fn min_width(&self) -> f64 {
        let layers = self.layers.iter();
        layers.fold(-self.gaps.min_layers, |sum, layer| {
            sum + max_flow_size(&layer.items, &self.items) + self.gaps.min_layers
        })
    }

    /// The gaps between layers. They grow where calls cross, and shrink if the layout would be wider than `max_width`.
    fn layer_gaps(&self, max_width: f64) -> Vec<f64> {
        let mut link_counts = vec![0_usize; self.layers.len()];
        for (upper, _) in &self.links {
            link_counts[self.items[*upper].layer] += 1;
        }
        let preferred_gap = |(pair, links): (&[Layer], usize)| {
            // A crossing-free pair of layers has fewer edges than vertices.
            let has_crossings = links >= pair[0].items.len() + pair[1].items.len();
            self.gaps.between_layers
                + if has_crossings { self.gaps.max_crossing_extra } else { 0.0 }
        };
        let mut gaps: Vec<f64> =
            self.layers.windows(2).zip(link_counts).map(preferred_gap).collect();
        if self.direction == Direction::Across {
            let extra_width: f64 = gaps.iter().map(|gap| gap - self.gaps.min_layers).sum();
            let granted_fraction = ((max_width - self.min_width()) / extra_width).clamp(0.0, 1.0);
            for gap in &mut gaps {
                *gap = (self.gaps.min_layers + (*gap - self.gaps.min_layers) * granted_fraction)
                    .floor();
            }
        }
        gaps
    }

    /// Positions the layers along the flow direction, within `max_width` pixels if possible.
    pub(super) fn position_layers(&mut self, max_width: f64) {
        let mut start = 0.0;
        let gaps = self.layer_gaps(max_width).into_iter().chain([0.0]);
        for (index, gap) in (0..self.layers.len()).zip(gaps) {
            let layer_thickness = max_flow_size(&self.layers[index].items, &self.items);
            let layer = &mut self.layers[index];
            if self.direction == Direction::Across {
                equalize_widths(&mut self.items, &layer.items, layer_thickness);
            }
            layer.start = start;
            layer.end = start + layer_thickness;
            start = layer.end + gap;
        }
    }

    /// Converts grid coordinates to x and y.
    pub(super) fn canvas_point(&self, along: f64, cross: f64) -> Point {
        match self.direction {
            Direction::Across => Point::new(along, cross),
            Direction::Down => Point::new(cross, along),
        }
    }

    /// The start and end of an item in the flow direction.
    pub(super) fn flow_range(&self, item: usize) -> (f64, f64) {
        let vertex = &self.items[item];
        let layer = &self.layers[vertex.layer];
        let start = match self.direction {
            Direction::Across => f64::midpoint(layer.start, layer.end) - vertex.flow_size / 2.0,
            // Align the tops of the boxes, so that the names in a row share a baseline.
            Direction::Down => layer.start,
        };
        (start, start + vertex.flow_size)
    }

    /// Moves the boxes to their grid positions.
    pub(super) fn place_boxes(&self, boxes: &mut [NodeBox]) {
        for (index, node) in boxes.iter_mut().enumerate() {
            let vertex = &self.items[index];
            let corner = self.canvas_point(
                self.flow_range(index).0,
                vertex.cross_center - vertex.cross_size / 2.0,
            );
            match self.direction {
                Direction::Across => measure::widen(node, vertex.flow_size),
                Direction::Down => node.rect.height = vertex.flow_size,
            }
            node.shift(corner.x - node.rect.x, corner.y - node.rect.y);
        }
    }
}

/// Gives a layer's boxes the same width if their widths are similar.
fn equalize_widths(items: &mut [Vertex], layer: &[usize], max_width: f64) {
    for index in layer {
        let item = &mut items[*index];
        if item.is_box && item.flow_size > 0.7 * max_width {
            item.flow_size = max_width;
        }
    }
}

fn max_flow_size(layer: &[usize], items: &[Vertex]) -> f64 {
    layer.iter().map(|item| items[*item].flow_size).fold(0.0, f64::max)
}

fn box_vertices(topology: &Topology, boxes: &[NodeBox], direction: Direction) -> Vec<Vertex> {
    let item = |node: &NodeBox, row: Option<f64>| {
        let Rect { width, height, .. } = node.rect;
        let (along, cross) = match direction {
            Direction::Across => (width, height),
            Direction::Down => (height, width),
        };
        Vertex {
            is_box: true,
            layer: 0,
            flow_size: along,
            cross_size: cross,
            cross_center: 0.0,
            row,
            stacked_below: None,
        }
    };
    let rows = topology.nodes.iter().map(|node| {
        let row = node.place.map(|place| place.1);
        row.filter(|row| row.is_finite() && row.abs() < 1000.0)
    });
    boxes.iter().zip(rows).map(|(b, row)| item(b, row)).collect()
}

/// The nodes of each rank, sorted by row and then by the mean position of their callers.
fn nodes_by_rank(ranks: &[usize], calls: &[(usize, usize)], items: &[Vertex]) -> Vec<Vec<usize>> {
    let forward_calls = calls.iter().filter(|call| ranks[call.0] < ranks[call.1]);
    let callers = Neighbours::new(items.len(), forward_calls.map(|(from, to)| (*to, *from)));
    let mut positions = vec![0.5; items.len()];
    let mut groups = vec![Vec::new(); ranks.iter().max().map_or(0, |last| last + 1)];
    for (item, rank) in ranks.iter().enumerate() {
        groups[*rank].push(item);
    }
    for group in &mut groups {
        let key = |item: &usize| {
            let row = items[*item].row.unwrap_or(f64::INFINITY);
            let caller = callers.mean(*item, |caller| positions[caller]);
            (row, caller.unwrap_or(0.5), *item)
        };
        let mut sort_keys: Vec<(f64, f64, usize)> = group.iter().map(key).collect();
        sort::by(&mut sort_keys, |a, b| {
            a.0.total_cmp(&b.0).then(a.1.total_cmp(&b.1)).then(a.2.cmp(&b.2))
        });
        let count = sort_keys.len() as f64;
        for (index, key) in sort_keys.iter().enumerate() {
            positions[key.2] = (index as f64 + 0.5) / count;
        }
        *group = sort_keys.into_iter().map(|key| key.2).collect();
    }
    groups
}

/// Forms the layers: splits groups that are too long, and merges layers according to the compaction level.
fn form_layers(
    groups: &[Vec<usize>],
    items: &[Vertex],
    direction: Direction,
    compaction: u32,
) -> Vec<Vec<usize>> {
    let gaps = Gaps::detailed(direction);
    let (limit, folds) = match direction {
        Direction::Down => (PHONE_WIDTH + 1.0 - SHORTENING_PER_LEVEL * f64::from(compaction), 0),
        Direction::Across => (best_layer_length(groups, items, gaps), compaction),
    };
    let box_gap = gaps.between_boxes;
    let pieces = groups.iter().flat_map(|group| match direction {
        Direction::Across if group.len() <= MAX_SIBLINGS => vec![group.clone()],
        _ => split_group(group, items, limit, box_gap),
    });
    let mut layers = pieces.collect();
    for _ in 0..folds {
        merge_shortest_layers(&mut layers, items, box_gap, MAX_MERGED_LENGTH);
    }
    layers
}

/// Merges the two adjacent layers with the smallest total length. Returns false if that exceeds `limit`.
fn merge_shortest_layers(
    layers: &mut Vec<Vec<usize>>,
    items: &[Vertex],
    space: f64,
    limit: f64,
) -> bool {
    let layer_length = |layer: usize| packed_length(&layers[layer], items, space);
    let merged_length = |second: &usize| layer_length(second - 1) + layer_length(*second);
    let candidates = (1..layers.len()).filter(|second| merged_length(second) <= limit);
    let Some(second) = candidates.min_by_key(|second| merged_length(second) as u32) else {
        return false;
    };
    let items = layers.remove(second);
    layers[second - 1].extend(items);
    true
}

/// The layer length that best matches the aspect ratio of a wide screen.
fn best_layer_length(groups: &[Vec<usize>], items: &[Vertex], gaps: Gaps) -> f64 {
    let aspect_error = |limit: f64| {
        let box_gap = gaps.between_boxes;
        let layers: Vec<Vec<usize>> =
            groups.iter().flat_map(|group| split_group(group, items, limit, box_gap)).collect();
        let layer_stride = |layer: &Vec<usize>| max_flow_size(layer, items) + gaps.between_layers;
        let width: f64 = layers.iter().map(layer_stride).sum();
        let height = layers
            .iter()
            .map(|layer| packed_length(layer, items, box_gap))
            .fold(MIN_SPLIT_LENGTH / 2.0, f64::max);
        libm::log(width / height / TARGET_ASPECT_RATIO).abs()
    };
    (0..40)
        .map(|step| MIN_SPLIT_LENGTH * libm::pow(1.1, f64::from(step)))
        .map(|limit| (aspect_error(limit), limit))
        .min_by(|a, b| a.0.total_cmp(&b.0))
        .map_or(MIN_SPLIT_LENGTH, |(_, limit)| limit)
}

fn packed_length(layer: &[usize], items: &[Vertex], space: f64) -> f64 {
    layer.iter().map(|item| items[*item].cross_size + space).sum()
}

/// Splits a group into the fewest pieces that are no longer than `limit`. The pieces have about equal length.
fn split_group(group: &[usize], items: &[Vertex], limit: f64, space: f64) -> Vec<Vec<usize>> {
    steps::record(group.len());
    let total = packed_length(group, items, space);
    let target_length = total / ((total - space) / limit).ceil().max(1.0);
    let mut pieces: Vec<Vec<usize>> = vec![Vec::new()];
    let mut piece_length = 0.0;
    for item in group {
        let item_length = items[*item].cross_size + space;
        let is_full = piece_length + item_length - space > limit
            || piece_length + item_length / 2.0 > target_length;
        if is_full && piece_length > 0.0 {
            pieces.push(Vec::new());
            piece_length = 0.0;
        }
        piece_length += item_length;
        pieces.last_mut().expect("one piece at least").push(*item);
    }
    pieces
}
