//! Spaces the layers of a design along the flow, and runs its wires through them. Here x follows the flow.
//!
//! Before its cards, a layer has a gap in which wires bend, the inlets with their labels, and room for a fork and for the names of bands.

use netsplit_scenario::internal::region_title;

use super::density::LabelRoom;
use super::inlets::{Inlet, cell_of, ordered_ends};
use super::layers::{BAND_MARGIN, Layers};
use super::{CallPlan, DesignPlan, Draft, LabelSlots};
use crate::geometry::{Point, Rect};
use crate::layout::grid::{BAND_HEADING, ZoneSpan};
use crate::layout::tracks::orient;
use crate::typography;

/// The length of a fork or a right-angled bend, and the most by which spare room lengthens an inlet, in ems.
const ELBOW: f64 = 1.6;
const MAX_STRETCH: f64 = 3.0;

/// The longest line of a label, in ems.
const MAX_LINE: f64 = 17.0;

/// One wire of a call: its position in the cross direction in each layer that it meets.
struct Strand {
    inlet: Inlet,
    levels: Vec<(usize, f64)>,
}

/// The boundaries of the sections of a layer.
#[derive(Clone, Copy, Default)]
struct Sections {
    start: f64,
    inlets: f64,
    fork: f64,
    cards: f64,
    end: f64,
    /// True if all wires that bend before the layer come from one point, so that right angles are unambiguous.
    has_elbows: bool,
}

pub(super) fn connect(layers: Layers<'_>, width: f64) -> Draft {
    let is_vertical = layers.grid.is_vertical;
    let strands = layers.strands();
    let spans = layers.framed_spans();
    let mut sections = layers.sections(&strands, &spans, &[]);
    if let [_, .., last] = sections[..]
        && !is_vertical
    {
        sections =
            layers.sections(&strands, &spans, &layers.stretches(&sections, width - last.end - 1.0));
    }
    let mut calls = vec![CallPlan::default(); layers.drawing.wires.len()];
    for strand in &strands {
        layers.add_strand(&mut calls[strand.inlet.wire], strand, &sections);
    }
    let turn = |rect: Rect| if is_vertical { rect.transposed() } else { rect };
    let cards: Vec<_> =
        (0..layers.blocks.len()).map(|card| turn(layers.card_box(card, &sections))).collect();
    let frames: Vec<_> =
        spans.iter().map(|span| (span.zone, turn(layers.frame(span, &sections)))).collect();
    let spare = layers.density.spare_height();
    let grown = cards.iter().zip(&layers.blocks).map(|(card, block)| Rect {
        height: card.height + spare * f64::from(block.plan.aside.is_none()),
        ..*card
    });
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
        // By card: the level at which each of its wires continues.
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
                targets[early].push(levels[0].1);
                strands.push(Strand { inlet, levels });
            }
        }
        for Strand { inlet, levels } in &mut strands {
            let wire = &drawing.wires[inlet.wire];
            let [early, _] = ordered_ends(wire);
            let source = &self.blocks[early];
            let exit = match source.inlets.all.iter().find(|other| other.wire == inlet.wire) {
                Some(other) => self.level_of(early, other),
                None => self.exit_level(
                    early,
                    levels[0].1,
                    &targets[early],
                    wire.ends[0] > wire.ends[1],
                ),
            };
            levels.insert(0, (source.layer, exit));
        }
        strands
    }

    /// Where a wire leaves a card for the level `next`: from a port that it shares with the card's other calls, and that keeps one of them straight.
    fn exit_level(&self, card: usize, next: f64, targets: &[f64], is_backward: bool) -> f64 {
        let block = &self.blocks[card];
        let margin = self.density.em() * 0.9;
        let last = block.start + self.size_of(card).y - margin;
        let straight = next.min(last).max(block.start + margin);
        let middle = block.start + block.port;
        let in_reach =
            targets.iter().copied().filter(|level| (block.start + margin..=last).contains(level));
        let port = in_reach.min_by_key(|level| (level - middle).abs() as u32).unwrap_or(middle);
        if is_backward {
            // An arrow that points back must not be taken for that of another call.
            return if targets.len() == 1 || (straight - port).abs() >= margin {
                straight
            } else if port + margin <= last {
                port + margin
            } else {
                port - margin
            };
        }
        if cell_of(self.drawing, card).extra_bands > 0 { straight } else { port }
    }

    /// The zones that have a frame. The bands that cards span all have the same length.
    fn framed_spans(&self) -> Vec<ZoneSpan> {
        let mut spans = self.grid.zone_spans(self.drawing);
        spans.retain(|span| !self.drawing.zones[span.zone].text.is_empty());
        if !self.has_spans {
            return spans;
        }
        let first = spans.iter().map(|span| span.first).min().unwrap_or(0);
        let last = spans.iter().map(|span| span.last).max().unwrap_or(0);
        (1..self.drawing.zones.len())
            .map(|zone| ZoneSpan { zone, band: zone, first, last })
            .collect()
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
            let wanted =
                self.density.label_room(&wire.design.policies, false, Some(MAX_LINE * em)).length;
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
        strands: &[Strand],
        spans: &[ZoneSpan],
        stretches: &[[f64; 2]],
    ) -> Vec<Sections> {
        let em = self.density.em();
        let mut bends = vec![Vec::new(); self.grid.layers.len()];
        for pair in strands.iter().flat_map(|strand| strand.levels.windows(2)) {
            bends[pair[1].0].push([pair[0].1, pair[1].1]);
        }
        let mut start = 0.0;
        let section = |(index, mut bends): (usize, Vec<[f64; 2]>)| {
            let cards = self.grid.layers[index]
                .vertices
                .iter()
                .flat_map(|vertex| self.grid.vertices[*vertex].cards.clone());
            let blocks = cards.clone().map(|card| &self.blocks[card]);
            let has_elbows = are_apart(&mut bends, em);
            let shift = bends.iter().map(|[from, to]| (to - from).abs()).fold(0.0, f64::max);
            let [unwrapping, stretch] = stretches.get(index).copied().unwrap_or_default();
            let (bend, stretch) = match shift {
                ..0.01 => (0.0, stretch),
                _ if has_elbows => (ELBOW * em + stretch / 2.0, stretch / 2.0),
                _ => ((ELBOW * em + shift * 0.08).min(8.0 * em) + stretch, 0.0),
            };
            let lengths =
                blocks.clone().flat_map(|block| &block.inlets.all).map(|inlet| inlet.room.length);
            let is_first = index == 0;
            let inlets = start + if is_first { bend.min(ELBOW * em) } else { bend };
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
                let may_grow = self.grid.is_vertical && self.blocks[card].plan.aside.is_none();
                self.size_of(card).x + self.density.spare_height() * f64::from(may_grow)
            });
            let closes_frame = spans.iter().any(|span| span.last == index);
            let end = first_edge
                + thickness.fold(0.0, f64::max)
                + self.density.padding() * f64::from(closes_frame);
            Sections {
                start: std::mem::replace(&mut start, end),
                inlets,
                fork,
                cards: first_edge,
                end,
                has_elbows,
            }
        };
        bends.into_iter().enumerate().map(section).collect()
    }

    fn card_box(&self, card: usize, sections: &[Sections]) -> Rect {
        let size = self.size_of(card);
        Rect::new(sections[self.blocks[card].layer].cards, self.blocks[card].start, size.x, size.y)
    }

    /// The corners of a wire up to the start of its inlet.
    fn corners(&self, strand: &Strand, sections: &[Sections]) -> Vec<Point> {
        let source =
            self.card_box(ordered_ends(&self.drawing.wires[strand.inlet.wire])[0], sections);
        if let [(first, from), (last, to)] = strand.levels[..]
            && first == last
        {
            let x = f64::midpoint(sections[last].start, sections[last].inlets) - BAND_MARGIN;
            return vec![Point::new(source.x, from), Point::new(x, from), Point::new(x, to)];
        }
        let mut corners = vec![Point::new(source.right(), strand.levels[0].1)];
        for pair in strand.levels.windows(2).filter(|pair| (pair[0].1 - pair[1].1).abs() >= 0.01) {
            let Sections { start, inlets, has_elbows, .. } = sections[pair[1].0];
            let [from, to] =
                if has_elbows { [start + (inlets - start) * 0.7; 2] } else { [start, inlets] };
            corners.extend([Point::new(from, pair[0].1), Point::new(to, pair[1].1)]);
        }
        corners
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

/// True if the wires from different points keep clear of each other while they change their levels.
fn are_apart(bends: &mut [[f64; 2]], em: f64) -> bool {
    netsplit_base::sort::by_key(bends, |[from, _]| (from * 16.0) as i64);
    let mut reached = f64::MIN;
    bends.chunk_by(|bend, next| next[0] - bend[0] < em).all(|fork| {
        let levels = fork.iter().flatten().copied();
        let is_clear = levels.clone().fold(f64::MAX, f64::min) > reached + em / 2.0;
        reached = levels.fold(reached, f64::max);
        is_clear
    })
}
