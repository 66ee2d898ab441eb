//! Spaces the layers of a design along the flow, and runs its wires through them. Here x follows the flow.
//!
//! Before its cards, a layer has the lanes in which wires bend, the inlets with their labels, and room for a fork and for the names of bands.

use netsplit_scenario::scenario::phrase::region_title;

use super::density::LabelRoom;
use super::inlets::{Inlet, StackedLink, cell_of, ordered_ends};
use super::lanes::{self, Bend};
use super::layers::{BAND_MARGIN, Layers};
use super::{CallPlan, DesignPlan, Draft, LabelSlots};
use crate::geometry::{Point, Rect};
use crate::layout::grid::{BAND_HEADING, ZoneSpan};
use crate::layout::tracks::orient;
use crate::typography;

/// The distance between two lanes, and the most that the lanes of a gap take together, in pixels.
const LANE_PITCH: f64 = 9.0;
const MAX_LANES_LENGTH: f64 = 180.0;

/// The length of a fork, and the most by which spare room lengthens an inlet, in ems.
const ELBOW: f64 = 1.6;
const MAX_STRETCH: f64 = 3.0;

/// The longest line of a label, in ems.
const MAX_LINE: f64 = 17.0;

/// One wire of a call: its position in the cross direction in each layer that it meets.
struct Strand {
    inlet: Inlet,
    levels: Vec<(usize, f64)>,
    /// Its lane before each of those layers but the first.
    lanes: Vec<usize>,
}

/// The boundaries of the sections of a layer.
#[derive(Clone, Copy, Default)]
struct Sections {
    inlets: f64,
    fork: f64,
    cards: f64,
    end: f64,
    /// The position of the first lane, and the distance to the next.
    first_lane: f64,
    lane_pitch: f64,
}

pub(super) fn connect(layers: Layers<'_>, width: f64) -> Draft {
    let is_vertical = layers.grid.is_vertical;
    let mut strands = layers.strands();
    let lane_counts = assign_lanes(&mut strands, layers.grid.layers.len());
    let spans = layers.framed_spans();
    let mut sections = layers.sections(&lane_counts, &spans, &[]);
    if let [_, .., last] = sections[..]
        && !is_vertical
    {
        sections = layers.sections(
            &lane_counts,
            &spans,
            &layers.stretches(&sections, width - last.end - 1.0),
        );
    }
    let mut calls = vec![CallPlan::default(); layers.drawing.wires.len()];
    for strand in &strands {
        layers.add_strand(&mut calls[strand.inlet.wire], strand, &sections);
    }
    for link in &layers.stacked_links {
        calls[link.wire] = layers.stacked_call(link, &sections);
    }
    let turn = |rect: Rect| if is_vertical { rect.transposed() } else { rect };
    let cards: Vec<_> =
        (0..layers.blocks.len()).map(|card| turn(layers.card_box(card, &sections))).collect();
    let frames: Vec<_> =
        spans.iter().map(|span| (span.zone, turn(layers.frame(span, &sections)))).collect();
    let grown = cards
        .iter()
        .zip(&layers.blocks)
        .map(|(card, block)| Rect { height: card.height + block.plan.spare_height, ..*card });
    let wires = strands.iter().flat_map(|strand| {
        let LabelRoom { before, after, .. } = strand.inlet.room;
        let last = strand.levels[strand.levels.len() - 1].1;
        let is_framed = layers.has_spans && is_vertical;
        let labels = [last - before, last + after].into_iter().filter(move |_| !is_framed);
        strand
            .levels
            .iter()
            .map(|(_, level)| *level)
            .chain(labels)
            .map(|level| turn(Rect::new(0.0, level, 0.0, 0.0)))
    });
    let bounds = grown
        .chain(frames.iter().map(|(_, frame)| *frame))
        .chain(wires)
        .reduce(Rect::united)
        .unwrap_or_default();
    let plans = layers.blocks.into_iter().map(|block| block.plan).collect();
    let mut draft = Draft {
        plan: DesignPlan {
            density: layers.density,
            has_bands: true,
            cards: plans,
            calls,
            ..DesignPlan::default()
        },
        size: Point::new(bounds.width, bounds.height),
        is_vertical,
        is_staggered: layers.grid.is_staggered,
        cards,
        frames,
    };
    draft.shift(-bounds.x, -bounds.y);
    draft
}

impl Layers<'_> {
    fn level_of(&self, card: usize, inlet: &Inlet) -> f64 {
        let block = &self.blocks[card];
        inlet.band.map_or(block.start + block.port, |band| self.band_center(band)) + inlet.offset
    }

    fn strands(&self) -> Vec<Strand> {
        let drawing = self.drawing;
        // By card: the level at which each of its strands continues.
        let mut targets = vec![Vec::new(); self.blocks.len()];
        let mut strands = Vec::new();
        for (card, block) in self.blocks.iter().enumerate() {
            for &inlet in &block.inlets.all {
                let wire = &drawing.wires[inlet.wire];
                let [early, late] = ordered_ends(wire);
                if card != late {
                    continue;
                }
                let source = &self.blocks[early];
                let mut cells =
                    [&wire.passages[..], &wire.ends.map(|card| drawing.cards[card as usize].cell)]
                        .concat();
                netsplit_base::sort::ascending(&mut cells);
                let vertices = cells
                    .iter()
                    .flat_map(|cell| &self.grid.vertices[self.grid.trails[*cell as usize].clone()]);
                let passed = vertices
                    .filter(|vertex| source.layer < vertex.layer && vertex.layer < block.layer);
                let mut levels: Vec<_> =
                    passed.map(|vertex| (vertex.layer, vertex.center)).collect();
                levels.push((block.layer, self.level_of(card, &inlet)));
                // A step of a pixel or two would look like a flaw.
                for index in (1..levels.len()).rev() {
                    if (levels[index].1 - levels[index - 1].1).abs() < 2.0 {
                        levels[index - 1].1 = levels[index].1;
                    }
                }
                targets[early].push((levels[0].1, strands.len()));
                strands.push(Strand { inlet, levels, lanes: Vec::new() });
            }
        }
        for (card, mut targets) in targets.into_iter().enumerate() {
            let source = &self.blocks[card];
            netsplit_base::sort::by(&mut targets, |left, right| left.0.total_cmp(&right.0));
            let is_backward = |strand: &Strand| {
                let wire = &drawing.wires[strand.inlet.wire];
                wire.ends[0] > wire.ends[1]
            };
            let levels: Vec<_> = targets.iter().map(|(level, _)| *level).collect();
            // An arrow that points back must not be taken for that of another call.
            let exits = if targets.iter().any(|(_, strand)| is_backward(&strands[*strand])) {
                self.separate_exits(card, &levels)
            } else {
                self.shared_exits(card, &levels)
            };
            for ((_, strand), exit) in targets.into_iter().zip(exits) {
                let Strand { inlet, levels, .. } = &mut strands[strand];
                let loop_start = source.inlets.all.iter().find(|other| other.wire == inlet.wire);
                levels.insert(
                    0,
                    (source.layer, loop_start.map_or(exit, |other| self.level_of(card, other))),
                );
            }
        }
        strands
    }

    /// The levels between which wires may leave a card.
    fn exit_range(&self, card: usize) -> (f64, f64) {
        let (start, breadth) = (self.blocks[card].start, self.size_of(card).y);
        let margin = (self.density.em() * 0.9).min(breadth / 4.0);
        (start + margin, start + breadth - margin)
    }

    /// The level at which each wire leaves a card for its target: from one port, which keeps one of them straight.
    fn shared_exits(&self, card: usize, targets: &[f64]) -> Vec<f64> {
        let (first, last) = self.exit_range(card);
        if cell_of(self.drawing, card).extra_bands > 0 {
            return targets.iter().map(|level| level.clamp(first, last)).collect();
        }
        let middle = self.blocks[card].start + self.blocks[card].port;
        let in_reach = targets.iter().copied().filter(|level| (first..=last).contains(level));
        vec![
            in_reach.min_by_key(|level| (level - middle).abs() as u32).unwrap_or(middle);
            targets.len()
        ]
    }

    /// Like [`Self::shared_exits`], with a port for each wire. The targets are in ascending order.
    fn separate_exits(&self, card: usize, targets: &[f64]) -> Vec<f64> {
        let (first, last) = self.exit_range(card);
        let pitch = self.density.em().min((last - first) / (targets.len() as f64 - 1.0).max(1.0));
        let mut floor = first;
        let exit = |(index, target): (usize, &f64)| {
            let level = target.min(last - pitch * (targets.len() - 1 - index) as f64).max(floor);
            floor = level + pitch;
            level
        };
        targets.iter().enumerate().map(exit).collect()
    }

    /// The zones that have a frame. The bands that cards span all have the same length.
    fn framed_spans(&self) -> Vec<ZoneSpan> {
        let mut spans = self.grid.zone_spans(self.drawing);
        spans.retain(|span| !self.drawing.zones[span.zone].text.is_empty());
        if !self.has_spans {
            return spans;
        }
        let (leading, banded): (Vec<_>, Vec<_>) =
            spans.into_iter().partition(|span| span.band == self.drawing.zones.len());
        let first = banded.iter().map(|span| span.first).min().unwrap_or(0);
        let last = banded.iter().map(|span| span.last).max().unwrap_or(0);
        let zones = (1..self.drawing.zones.len())
            .filter(|zone| leading.iter().all(|span| span.zone != *zone));
        let mut spans: Vec<_> =
            zones.map(|zone| ZoneSpan { zone, band: zone, first, last }).collect();
        spans.extend(leading);
        spans
    }

    /// The length of a frame before its first cards.
    fn frame_lead(&self) -> f64 {
        let font = self.density.font();
        if self.grid.is_vertical {
            return BAND_HEADING * font.size + 2.0 * BAND_MARGIN;
        }
        let names = self.drawing.zones.iter().filter(|_| self.has_spans);
        let widths = names
            .map(|zone| font.width(&typography::name(region_title(&zone.text))) + 1.3 * font.size);
        widths.fold(self.density.padding(), f64::max)
    }

    fn frame(&self, span: &ZoneSpan, sections: &[Sections]) -> Rect {
        let (start, end) = self.bands[span.band];
        let x = sections[span.first].cards - self.frame_lead();
        let y = start - BAND_MARGIN - self.heading();
        Rect::new(x, y, sections[span.last].end - x, end + BAND_MARGIN - y)
    }

    /// Shares spare length among the layers: first to put their labels on one line, and the rest equally.
    fn stretches(&self, sections: &[Sections], mut spare: f64) -> Vec<[f64; 2]> {
        let em = self.density.em();
        let mut lacks = vec![0.0_f64; sections.len()];
        for wire in self.drawing.wires.iter().filter(|_| spare > 0.0) {
            let layer = self.blocks[ordered_ends(wire)[1]].layer;
            let wanted = self.density.label_room(&wire.design, false, Some(MAX_LINE * em)).length;
            lacks[layer] =
                lacks[layer].max(wanted - (sections[layer].fork - sections[layer].inlets));
        }
        for lack in &mut lacks {
            *lack = lack.min(spare.floor()).max(0.0);
            spare -= *lack;
        }
        let share = (spare / (sections.len() - 1) as f64).floor().clamp(0.0, MAX_STRETCH * em);
        lacks.into_iter().map(|lack| [lack, share]).collect()
    }

    fn sections(
        &self,
        lane_counts: &[usize],
        spans: &[ZoneSpan],
        stretches: &[[f64; 2]],
    ) -> Vec<Sections> {
        let em = self.density.em();
        let mut start = 0.0;
        let section = |(index, &lane_count): (usize, &usize)| {
            let cards = self.grid.layers[index]
                .vertices
                .iter()
                .flat_map(|vertex| self.grid.vertices[*vertex].cards.clone());
            let blocks = cards.clone().map(|card| &self.blocks[card]);
            let [unwrapping, stretch] = stretches.get(index).copied().unwrap_or_default();
            let is_first = index == 0;
            let lane_pitch = LANE_PITCH.min(MAX_LANES_LENGTH / lane_count as f64);
            let (first_lane, inlets, stretch) = if lane_count == 0 {
                (start, start, stretch)
            } else {
                let first = start + (em + stretch / 2.0) * f64::from(!is_first);
                (first, first + lane_pitch * (lane_count as f64 - 1.0) + 4.0, stretch / 2.0)
            };
            let lengths =
                blocks.clone().flat_map(|block| &block.inlets.all).map(|inlet| inlet.room.length);
            let fork = inlets
                + lengths.fold(em * f64::from(!is_first), f64::max)
                + unwrapping
                + stretch * f64::from(!is_first);
            let is_tied = |block: &super::layers::Block| {
                block.inlets.all.windows(2).any(|pair| pair[0].wire == pair[1].wire)
            };
            let has_fork =
                blocks.clone().any(|block| !block.inlets.fork.is_empty() || is_tied(block));
            let opens_frame = spans.iter().any(|span| span.first == index);
            let first_edge = fork
                + ELBOW * em * f64::from(has_fork)
                + self.frame_lead() * f64::from(opens_frame);
            let thickness = cards.map(|card| {
                self.size_of(card).x
                    + self.blocks[card].plan.spare_height * f64::from(self.grid.is_vertical)
            });
            let closes_frame = spans.iter().any(|span| span.last == index);
            let end = first_edge
                + thickness.fold(0.0, f64::max)
                + self.density.padding() * f64::from(closes_frame);
            start = end;
            Sections { inlets, fork, cards: first_edge, end, first_lane, lane_pitch }
        };
        lane_counts.iter().enumerate().map(section).collect()
    }

    fn card_box(&self, card: usize, sections: &[Sections]) -> Rect {
        let size = self.size_of(card);
        Rect::new(sections[self.blocks[card].layer].cards, self.blocks[card].start, size.x, size.y)
    }

    /// The corners of a wire up to the start of its inlet.
    fn corners(&self, strand: &Strand, sections: &[Sections]) -> Vec<Point> {
        let source =
            self.card_box(ordered_ends(&self.drawing.wires[strand.inlet.wire])[0], sections);
        let (first_layer, level) = strand.levels[0];
        let is_loop = first_layer == strand.levels[1].0;
        let mut corners = vec![Point::new(if is_loop { source.x } else { source.right() }, level)];
        for (pair, lane) in strand.levels.windows(2).zip(&strand.lanes) {
            let Sections { first_lane, lane_pitch, .. } = sections[pair[1].0];
            let x = first_lane + lane_pitch * *lane as f64;
            if (pair[0].1 - pair[1].1).abs() >= 0.01 {
                corners.extend([Point::new(x, pair[0].1), Point::new(x, pair[1].1)]);
            }
        }
        corners
    }

    /// The straight wire between two cards of which one stands right below the other.
    fn stacked_call(&self, link: &StackedLink, sections: &[Sections]) -> CallPlan {
        let wire = &self.drawing.wires[link.wire];
        let [upper, lower] = ordered_ends(wire).map(|card| self.card_box(card, sections));
        let x = upper.x + link.room.before;
        let mut corners = vec![Point::new(x, upper.bottom()), Point::new(x, lower.y)];
        if wire.ends[0] > wire.ends[1] {
            corners.reverse();
        }
        let center = Point::new(x, lower.y - link.room.length / 2.0);
        let slots = Some(LabelSlots::new(center, link.room, true));
        CallPlan { strands: vec![(None, corners)], slots, tie: Vec::new() }
    }

    fn add_strand(&self, call: &mut CallPlan, strand: &Strand, sections: &[Sections]) {
        let is_vertical = self.grid.is_vertical;
        let wire = &self.drawing.wires[strand.inlet.wire];
        let block = &self.blocks[ordered_ends(wire)[1]];
        let Sections { inlets, fork, cards, .. } = sections[block.layer];
        let level = strand.levels[strand.levels.len() - 1].1;
        let center = orient(Point::new(f64::midpoint(inlets, fork), level), is_vertical);
        call.slots.get_or_insert(LabelSlots::new(
            center,
            LabelRoom { length: fork - inlets, ..strand.inlet.room },
            is_vertical,
        ));
        let bus = fork + BAND_MARGIN;
        call.tie.push(orient(Point::new(bus, level), is_vertical));
        let mut ends: Vec<_> =
            block.inlets.fork.iter().map(|band| (Some(*band), self.band_center(*band))).collect();
        if ends.is_empty() {
            ends.push((strand.inlet.band, level));
        }
        for (band, end) in ends {
            let mut corners = self.corners(strand, sections);
            if (end - level).abs() >= 0.01 {
                corners.extend([Point::new(bus, level), Point::new(bus, end)]);
            }
            corners.push(Point::new(cards, end));
            if wire.ends[0] > wire.ends[1] {
                corners.reverse();
            }
            call.strands.push((
                band,
                corners.into_iter().map(|corner| orient(corner, is_vertical)).collect(),
            ));
        }
    }
}

/// Gives each strand its lanes, and returns the number of lanes before each layer.
fn assign_lanes(strands: &mut [Strand], layer_count: usize) -> Vec<usize> {
    let mut gaps = vec![(Vec::new(), Vec::new()); layer_count];
    for (index, strand) in strands.iter().enumerate() {
        for pair in strand.levels.windows(2) {
            let (owners, bends) = &mut gaps[pair[1].0];
            owners.push(index);
            bends.push(Bend { from: pair[0].1, to: pair[1].1, is_loop: pair[0].0 == pair[1].0 });
        }
    }
    let assign = |(owners, bends): (Vec<usize>, Vec<Bend>)| {
        let (lanes, count) = lanes::assign(&bends);
        for (owner, lane) in owners.into_iter().zip(lanes) {
            strands[owner].lanes.push(lane);
        }
        count
    };
    gaps.into_iter().map(assign).collect()
}
