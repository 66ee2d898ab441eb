//! Coordinate assignment: moves each cell as close to its neighbours as its layer allows, and sizes the cards around those places.
//!
//! For one layer this is a least-squares problem with order and distance constraints, which the pool-adjacent-violators algorithm solves
//! exactly (Ayer et al. 1955).

use std::iter::repeat;

use netsplit_base::sort;
use netsplit_replay::figures::design::Involvement;
use netsplit_replay::figures::drawing::{Drawing, Emphasis};

use super::demand::{CARD_GAP, FLAT_HEIGHT, Flex, ONE_ROW_HEIGHT, distribute, wanted_size};
use super::grid::{Grid, ZoneSpan};
use crate::geometry::Rect;
use crate::steps;

/// The number of passes over all layers.
const SWEEPS: usize = 10;

/// The straight wires of a design show the smallest misalignment.
const DESIGN_SWEEPS: usize = 24;

/// The number of its nearest wires that a vertex may line up with.
const MEDIAN_CANDIDATES: usize = 4;

/// A cell has at most this many times its preferred breadth.
const MAX_STRETCH: f64 = 1.5;

/// A passage resists being pushed aside this many times as much as a card, which keeps long wires straight.
const PASSAGE_WEIGHT: f64 = 4.0;

/// The path of a design pulls this many times as hard as another wire, which keeps it level.
const PATH_WEIGHT: f64 = 1000.0;

/// A wire between vertices of neighbouring layers.
#[derive(Clone, Copy)]
struct Link {
    other: usize,
    weight: f64,
    /// The distance from the other vertex's port at which the wire is straight, in pixels.
    offset: f64,
}

/// How the wires of a vertex choose its place.
#[derive(Clone, Copy)]
enum Pull {
    Mean,
    Weighted,
    /// The median makes one wire straight, where the mean bends them all a little.
    Median,
}

impl Pull {
    /// The place that these places and weights ask of a vertex at `current`, and how hard it resists its neighbours.
    fn target(self, pulls: &mut [(f64, f64)], current: f64) -> (f64, f64) {
        let total: f64 = pulls.iter().map(|(_, weight)| weight).sum();
        let mean = || pulls.iter().map(|(place, weight)| place * weight).sum::<f64>() / total;
        match self {
            _ if pulls.is_empty() => (current, 1.0),
            Self::Mean => (mean(), 1.0),
            Self::Weighted => (mean(), total),
            Self::Median => {
                sort::by(pulls, |left, right| {
                    (left.0 - current).abs().total_cmp(&(right.0 - current).abs())
                });
                let cost = |at: f64| {
                    pulls.iter().map(|(place, weight)| (place - at).abs() * weight).sum::<f64>()
                };
                let places = pulls.iter().take(MEDIAN_CANDIDATES).map(|(place, _)| *place);
                let best =
                    places.min_by_key(|place| cost(*place).round() as u64).unwrap_or(current);
                // A wire that is straight already gives way last.
                (best, total / ((best - current).abs() + 0.2))
            }
        }
    }
}

/// A cell on a line, with the size that its content wants and the space that must follow it.
#[derive(Clone, Copy)]
struct Slot {
    center: f64,
    size: f64,
    wanted: f64,
    gap: f64,
}

impl Grid {
    /// Places the layers in an area. Returns the box of each card, and the frame of each zone that has one.
    pub(super) fn place(
        &mut self,
        drawing: &Drawing,
        area: Rect,
        em: f64,
    ) -> (Vec<Rect>, Vec<(usize, Rect)>) {
        let is_vertical = self.is_vertical;
        let orient = |rect: Rect| if is_vertical { rect.transposed() } else { rect };
        let area = orient(area);
        let bands = self.band_ranges(area, em);
        self.align(drawing, &bands, &[], em);
        let mut sizes: Vec<_> = drawing.cards.iter().map(wanted_size).collect();
        if is_vertical {
            self.fit_heights_to_widths(drawing, &mut sizes, em);
        }
        let wanted: Vec<_> = sizes
            .into_iter()
            .map(|(width, height)| orient(Rect::new(0.0, 0.0, width * em, height * em)))
            .collect();
        let stretches = self.place_layers(area, &wanted, em, drawing.is_dense);
        let mut cards = vec![Rect::default(); wanted.len()];
        for (layer, stretch) in stretches.into_iter().enumerate() {
            for segment in self.segments(layer) {
                let band = bands[self.vertices[segment[0]].band];
                self.place_cards((segment, band), (&wanted, stretch), (drawing, em), &mut cards);
            }
        }
        let frames = self.frames(drawing, &bands, area, em).into_iter();
        (
            cards.into_iter().map(orient).collect(),
            frames.map(|(zone, frame)| (zone, orient(frame))).collect(),
        )
    }

    /// A plain card that has its layer to itself lies flat, and a card that is far narrower than it wants is taller.
    fn fit_heights_to_widths(&self, drawing: &Drawing, sizes: &mut [(f64, f64)], em: f64) {
        for layer in &self.layers {
            let vertices = layer.vertices.iter().map(|vertex| &self.vertices[*vertex]);
            let is_alone = vertices.clone().map(|vertex| vertex.cards.len()).sum::<usize>() == 1;
            for (vertex, card) in
                vertices.flat_map(|vertex| vertex.cards.clone().map(move |card| (vertex, card)))
            {
                let (width, height) = &mut sizes[card];
                let share = vertex.breadth / vertex.cards.len() as f64 / em;
                if drawing.is_dense {
                    *height += if *width > share && !drawing.cards[card].is_small && !is_alone {
                        1.6
                    } else {
                        0.0
                    };
                } else if is_alone
                    && *height < ONE_ROW_HEIGHT
                    && drawing.cards[card].rows.iter().all(|row| row.zones.is_empty())
                {
                    *height = FLAT_HEIGHT;
                } else if *width > 2.0 * share {
                    *height += 4.0;
                } else if *width > 1.4 * share {
                    *height += 1.3;
                }
            }
        }
    }

    /// The frame of each zone. It fills its band, up to a zone that shares it.
    fn frames(
        &self,
        drawing: &Drawing,
        bands: &[(f64, f64)],
        area: Rect,
        em: f64,
    ) -> Vec<(usize, Rect)> {
        let spans = self.zone_spans(drawing);
        let frame = |span: &ZoneSpan| {
            let start = spans
                .iter()
                .any(|other| self.precedes(other, span))
                .then(|| self.layers[span.first].start - self.margins[0] * em);
            let end = spans
                .iter()
                .any(|other| self.precedes(span, other))
                .then(|| self.layers[span.last].end + self.margins[1] * em);
            let (start, end) = (start.unwrap_or(area.x), end.unwrap_or(area.right()));
            let (_, margins) = self.bands[span.band];
            let top = bands[span.band].0 - (margins[0] - 0.15) * em;
            let bottom = bands[span.band].1 + (margins[1] - 0.15) * em;
            (span.zone, Rect::new(start, top, end - start, bottom - top))
        };
        spans.iter().filter(|span| !drawing.zones[span.zone].text.is_empty()).map(frame).collect()
    }

    /// The smallest side of any card's share of its cell, in pixels.
    pub(super) fn smallest_cell(&self) -> f64 {
        let cells = self.vertices.iter().filter(|vertex| !vertex.cards.is_empty());
        cells.map(|vertex| vertex.breadth / vertex.cards.len() as f64).fold(f64::MAX, f64::min)
    }

    /// The room for each band's cells in the cross direction.
    fn band_ranges(&self, area: Rect, em: f64) -> Vec<(f64, f64)> {
        let margins: f64 = self.side_by_side().iter().flat_map(|(_, margins)| margins).sum();
        let demands: Vec<_> = self.side_by_side().iter().map(|(breadth, _)| *breadth).collect();
        let mut end = area.y;
        let breadths = distribute(&demands, area.height / em - margins).into_iter();
        let ranges = self.bands.iter().zip(breadths).map(|((_, margins), breadth)| {
            let start = end + margins[0] * em;
            end = start + (breadth + margins[1]) * em;
            (start, start + breadth * em)
        });
        let whole = self
            .bands
            .last()
            .map(|(_, margins)| (area.y + margins[0] * em, area.bottom() - margins[1] * em));
        ranges.chain(whole).collect()
    }

    /// The links of each vertex. `inlets` has the distance of each wire's end from the port of its later card, or nothing.
    fn neighbours(&self, drawing: &Drawing, inlets: &[f64]) -> Vec<Vec<Link>> {
        let trails = self.trails.iter().flat_map(|trail| trail.clone().zip(trail.clone().skip(1)));
        let mut links: Vec<_> = trails
            .map(|(earlier, other)| (earlier, Link { other, weight: 1.0, offset: 0.0 }))
            .collect();
        for (index, wire) in drawing.wires.iter().enumerate() {
            let is_path = drawing.design.is_some() && wire.emphasis == Emphasis::OnPath;
            let weight = if is_path { PATH_WEIGHT } else { 1.0 };
            let [from, to] = wire.ends.map(|card| drawing.cards[card as usize].cell);
            let cells = [from].into_iter().chain(wire.passages.iter().copied()).chain([to]);
            for (cell, next) in cells.clone().zip(cells.skip(1)) {
                if drawing.cells[cell as usize].column != drawing.cells[next as usize].column {
                    let [earlier, later] =
                        [cell.min(next), cell.max(next)].map(|cell| &self.trails[cell as usize]);
                    let inlet = inlets.get(index).filter(|_| cell.max(next) == from.max(to));
                    links.push((
                        earlier.end - 1,
                        Link { other: later.start, weight, offset: inlet.copied().unwrap_or(0.0) },
                    ));
                }
            }
        }
        sort::by_key(&mut links, |(earlier, link)| {
            (*earlier, link.other, link.weight < PATH_WEIGHT)
        });
        links.dedup_by_key(|(earlier, link)| (*earlier, link.other));
        let mut neighbours = vec![Vec::new(); self.vertices.len()];
        for (earlier, link) in links {
            neighbours[link.other].push(Link { other: earlier, offset: -link.offset, ..link });
            neighbours[earlier].push(link);
        }
        neighbours
    }

    /// By band: the room before and after a line through the ports of its lone cards and of its path, in ems.
    pub(super) fn reaches(&self, drawing: &Drawing) -> Vec<[f64; 2]> {
        let mut reaches = vec![[0.0_f64; 2]; self.bands.len()];
        for segment in (0..self.layers.len()).flat_map(|layer| self.segments(layer)) {
            let reach = &mut reaches[self.vertices[segment[0]].band];
            let mut length = 0.0;
            let mut path_ports = Vec::new();
            for vertex in segment.iter().map(|vertex| &self.vertices[*vertex]) {
                let half = vertex.demand.min / 2.0;
                *reach = [reach[0].max(half + vertex.port), reach[1].max(half - vertex.port)];
                let mut cards = drawing.cards[vertex.cards.clone()].iter();
                if cards.any(|card| card.design.involvement != Involvement::None) {
                    path_ports.push(length + half + vertex.port);
                }
                length += vertex.demand.min;
            }
            if let Some((first, last)) = path_ports.first().zip(path_ports.last()) {
                let line = f64::midpoint(*first, *last);
                *reach = [reach[0].max(line), reach[1].max(length - line)];
            }
        }
        reaches
    }

    /// Gives each vertex its breadth and its centre.
    pub(super) fn align(
        &mut self,
        drawing: &Drawing,
        bands: &[(f64, f64)],
        inlets: &[f64],
        em: f64,
    ) {
        let layers = 0..self.layers.len();
        let segments: Vec<_> =
            layers.flat_map(|layer| self.segments(layer)).map(<[usize]>::to_vec).collect();
        // The ports of a design start in a line, which a chain of cards then keeps exactly.
        let reaches = drawing.design.map(|_| self.reaches(drawing));
        for segment in &segments {
            let (start, end) = bands[self.vertices[segment[0]].band];
            let demands: Vec<_> =
                segment.iter().map(|vertex| self.vertices[*vertex].demand).collect();
            for (vertex, breadth) in segment.iter().zip(distribute(&demands, (end - start) / em)) {
                let vertex = &mut self.vertices[*vertex];
                vertex.breadth = breadth.min(vertex.demand.preferred * MAX_STRETCH) * em;
                vertex.center = f64::midpoint(start, end);
                if let Some(reaches) = &reaches {
                    let [before, after] = reaches[vertex.band];
                    vertex.center += ((before - after) / 2.0 - vertex.port) * em;
                }
            }
        }
        let neighbours = self.neighbours(drawing, inlets);
        let is_design = drawing.design.is_some();
        for sweep in 0..if is_design { DESIGN_SWEEPS } else { SWEEPS } {
            let pull = match sweep {
                _ if !is_design => Pull::Mean,
                ..SWEEPS => Pull::Weighted,
                _ => Pull::Median,
            };
            for index in 0..segments.len() {
                let segment =
                    &segments[if sweep % 2 == 0 { index } else { segments.len() - 1 - index }];
                let band = bands[self.vertices[segment[0]].band];
                self.center_on_neighbours(segment, (&neighbours, pull), band, em);
            }
        }
        for (segment, side) in
            segments.iter().zip(repeat(0)).chain(segments.iter().rev().zip(repeat(1)))
        {
            self.straighten(segment, &neighbours, bands, side);
        }
        for (band, (start, end)) in bands.iter().enumerate() {
            let members = || self.vertices.iter().filter(|vertex| vertex.band == band);
            let before = members()
                .map(|vertex| vertex.center - vertex.breadth / 2.0 - start)
                .fold(f64::MAX, f64::min);
            let after = members()
                .map(|vertex| end - vertex.center - vertex.breadth / 2.0)
                .fold(f64::MAX, f64::min);
            self.vertices
                .iter_mut()
                .filter(|vertex| vertex.band == band)
                .for_each(|vertex| vertex.center += (after - before) / 2.0);
        }
    }

    /// Lines each passage up with the passage before it, on side 0, or after it, as far as the cells beside it allow.
    fn straighten(
        &mut self,
        segment: &[usize],
        neighbours: &[Vec<Link>],
        bands: &[(f64, f64)],
        side: usize,
    ) {
        for (position, &index) in segment.iter().enumerate() {
            let vertex = &self.vertices[index];
            let mut linked = neighbours[index].iter().map(|link| &self.vertices[link.other]);
            let model = linked
                .find(|other| other.cards.is_empty() && other.layer + 1 == vertex.layer + 2 * side);
            let edge = |position: usize, side: f64| {
                segment.get(position).map(|other| {
                    self.vertices[*other].center + side * self.vertices[*other].breadth / 2.0
                })
            };
            if let Some(model) = model.filter(|_| vertex.cards.is_empty()) {
                let (start, end) = bands[vertex.band];
                let low =
                    edge(position.wrapping_sub(1), 1.0).unwrap_or(start) + vertex.breadth / 2.0;
                let high = edge(position + 1, -1.0).unwrap_or(end) - vertex.breadth / 2.0;
                self.vertices[index].center = model.center.min(high).max(low);
            }
        }
    }

    fn center_on_neighbours(
        &mut self,
        segment: &[usize],
        (neighbours, pull): (&[Vec<Link>], Pull),
        (start, end): (f64, f64),
        em: f64,
    ) {
        let mut offsets = Vec::new();
        let mut targets = Vec::new();
        let mut length = 0.0;
        for &index in segment {
            let vertex = &self.vertices[index];
            steps::record(1 + neighbours[index].len());
            // A wire to another band would pull a cell to the edge of its own.
            let links = neighbours[index]
                .iter()
                .filter(|link| self.vertices[link.other].band == vertex.band);
            let pulls = links.map(|link| {
                let other = &self.vertices[link.other];
                (other.center + (other.port - vertex.port) * em + link.offset, link.weight)
            });
            let (target, weight) = pull.target(&mut pulls.collect::<Vec<_>>(), vertex.center);
            let offset = length + vertex.breadth / 2.0;
            offsets.push(offset);
            targets.push((
                target - offset,
                weight * if vertex.cards.is_empty() { PASSAGE_WEIGHT } else { 1.0 },
            ));
            length += vertex.breadth;
        }
        for ((index, offset), shift) in
            segment.iter().zip(offsets).zip(isotonic_regression(&targets))
        {
            self.vertices[*index].center = offset + shift.min(end - length).max(start);
        }
    }

    /// Gives each layer its extent. Returns the factor by which each layer's cards grow beyond the size that they want.
    fn place_layers(&mut self, area: Rect, wanted: &[Rect], em: f64, is_dense: bool) -> Vec<f64> {
        let demands: Vec<Flex> =
            self.layers.iter().flat_map(|layer| [layer.demand, layer.gap]).collect();
        let lengths = distribute(&demands, area.width / em - self.margins[0] - self.margins[1]);
        let start = area.x + self.margins[0] * em;
        self.end = area.right() - self.margins[1] * em;
        let mut position = start;
        let mut slots = Vec::new();
        let mut stretches = Vec::new();
        for (layer, lengths) in self.layers.iter().zip(lengths.chunks(2)) {
            let cards = layer
                .vertices
                .iter()
                .flat_map(|vertex| &wanted[self.vertices[*vertex].cards.clone()]);
            let stretch = if is_dense || self.is_vertical && layer.demand.preferred <= FLAT_HEIGHT {
                1.0
            } else {
                (lengths[0] / layer.demand.preferred).max(1.0)
            };
            let min_gap = if layer.keeps_gap || layer.gap.growth == 0.0 {
                lengths[1]
            } else {
                layer.gap.min.max(lengths[1] * 0.6)
            };
            slots.push(Slot {
                center: position + lengths[0] * em / 2.0,
                size: lengths[0] * em,
                wanted: cards.map(|card| card.width * stretch).fold(0.0, f64::max),
                gap: min_gap.min(lengths[1]) * em,
            });
            stretches.push(stretch);
            position += (lengths[0] + lengths[1]) * em;
        }
        let end = self.end - slots.last().map_or(0.0, |slot| slot.gap);
        for (layer, extent) in self.layers.iter_mut().zip(extents(&slots, (start, end))) {
            (layer.start, layer.end) = extent;
        }
        stretches
    }

    /// Sizes the cards of one band within one layer.
    fn place_cards(
        &self,
        (segment, band): (&[usize], (f64, f64)),
        (wanted, stretch): (&[Rect], f64),
        (drawing, em): (&Drawing, f64),
        cards: &mut [Rect],
    ) {
        let vertices = || segment.iter().map(|vertex| &self.vertices[*vertex]);
        // Stacked cards have no height to spare, so their content spreads out.
        let widening = if self.is_vertical && !drawing.is_dense { 2.6 } else { 1.0 };
        let layer = &self.layers[self.vertices[segment[0]].layer];
        let thickness = layer.end - layer.start;
        let wanted_breadth = |card: usize| {
            // The text of a card that is narrower than it wants takes another line.
            let is_squeezed = !self.is_vertical && thickness < wanted[card].width * 0.93;
            let has_lines = !drawing.cards[card].is_small || wanted[card].width > 11.0 * em;
            wanted[card].height * widening + if is_squeezed && has_lines { 1.8 * em } else { 0.0 }
        };
        let slots = vertices().map(|vertex| {
            let sum: f64 = vertex
                .cards
                .clone()
                .map(|card| wanted_breadth(card) + CARD_GAP.preferred * em)
                .sum();
            let floor = if vertex.cards.len() == 1 { 0.0 } else { vertex.breadth };
            Slot { center: vertex.center, size: vertex.breadth, wanted: sum.max(floor), gap: 0.0 }
        });
        for (vertex, (start, end)) in vertices().zip(extents(&slots.collect::<Vec<_>>(), band)) {
            let pitch = (end - start) / vertex.cards.len() as f64;
            let spacing = (pitch * 0.1).clamp(CARD_GAP.min * em, CARD_GAP.preferred * em);
            for (index, card) in vertex.cards.clone().enumerate() {
                let length = wanted[card].width * stretch;
                let is_short =
                    drawing.cards[card].is_small && (self.is_vertical || length < 0.7 * thickness);
                let length = if is_short { length.min(thickness) } else { thickness };
                let breadth = wanted_breadth(card).min(pitch - spacing);
                let top = start + (index as f64 + 0.5) * pitch - breadth / 2.0;
                cards[card] =
                    Rect::new(layer.start + (thickness - length) / 2.0, top, length, breadth);
            }
        }
    }
}

/// The extent of each slot's content. It grows beyond its slot where a neighbour leaves room.
fn extents(slots: &[Slot], (start, end): (f64, f64)) -> Vec<(f64, f64)> {
    let mut lower_bound = start;
    let extent = |(index, slot): (usize, &Slot)| {
        let upper_bound = slots.get(index + 1).map_or(end, |next| {
            let room = next.center - slot.center - slot.gap;
            let [this, other] = [slot, next].map(|slot| slot.wanted / 2.0);
            let share = if this + other <= room {
                this + (room - this - other) * this * this / (this * this + other * other)
            } else {
                (room * slot.size / (slot.size + next.size)).max(room - other).min(this)
            };
            slot.center + share
        });
        let size = slot.wanted.min(upper_bound - lower_bound);
        let from = (slot.center - size / 2.0).min(upper_bound - size).max(lower_bound);
        lower_bound = upper_bound + slot.gap;
        (from, from + size)
    };
    slots.iter().enumerate().map(extent).collect()
}

/// Isotonic regression: the non-decreasing sequence that is closest to the `(target, weight)` pairs.
fn isotonic_regression(targets: &[(f64, f64)]) -> Vec<f64> {
    let mut pools: Vec<(f64, f64, usize)> = Vec::new();
    for &(mut mean, mut weight) in targets {
        let mut count = 1;
        while let Some(previous) = pools.pop_if(|previous| previous.0 > mean) {
            mean = (previous.0 * previous.1 + mean * weight) / (previous.1 + weight);
            weight += previous.1;
            count += previous.2;
        }
        pools.push((mean, weight, count));
    }
    pools.into_iter().flat_map(|(mean, _, count)| std::iter::repeat_n(mean, count)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decreasing_targets_are_pooled() {
        let unweighted =
            |targets: [f64; 4]| isotonic_regression(&targets.map(|target| (target, 1.0)));
        assert_eq!(unweighted([1.0, 3.0, 2.0, 4.0]), [1.0, 2.5, 2.5, 4.0]);
        assert_eq!(isotonic_regression(&[(4.0, 3.0), (0.0, 1.0)]), [3.0, 3.0]);
        assert_eq!(isotonic_regression(&[]), [] as [f64; 0]);
    }

    #[test]
    fn a_card_borrows_only_the_room_that_its_neighbour_leaves() {
        let slot = |center, wanted| Slot { center, size: 10.0, wanted, gap: 0.0 };
        assert_eq!(
            extents(&[slot(5.0, 30.0), slot(15.0, 4.0)], (0.0, 20.0)),
            [(0.0, 13.0), (13.0, 17.0)]
        );
        assert_eq!(
            extents(&[slot(5.0, 30.0), slot(15.0, 30.0)], (0.0, 20.0)),
            [(0.0, 10.0), (10.0, 20.0)]
        );
    }
}
