//! Nodes at the positions that their author gave them, and the curves between their facing sides.

use netsplit_replay::internal::drawing::{Card, Drawing};

use super::demand::{CARD_GAP, MOVABLE_LIMIT, SMALL_HEIGHT, dense_size, movable_size};
use super::grid::{BAND_HEADING, BAND_PADDING};
use super::tracks::Track;
use super::{Placement, Sheet};
use crate::curve::{bezier, s_curve};
use crate::geometry::{Point, Rect};

/// The most that positions are stretched to fill a sheet, or to keep cards apart.
const MAX_STRETCH: f64 = 1.5;

/// Vertical distances shrink no further, so that they stay visible.
const MIN_SCALE: f64 = 0.4;

/// The space that a card leaves for wires, in ems.
const CLEARANCE: f64 = 1.4;

/// The largest height of a card in a stack, in ems.
const STACKED_HEIGHT: f64 = 4.6;

/// A node's cards, which stand in a stack, with the smallest, the wanted and the largest size of that stack.
struct Block {
    cards: Vec<usize>,
    center: Point,
    min: Point,
    wanted: Point,
    max: Point,
    /// The space between two cards of the stack.
    gap: f64,
}

impl Block {
    /// The box that holds the stack in any state.
    fn reach(&self) -> Rect {
        Rect::around(self.center, self.max.x, self.max.y)
    }
}

/// Places the cards; `None` if no node has a position, or if the positions need a wider sheet.
pub(super) fn place(drawing: &Drawing, sheet: &Sheet) -> Option<Placement> {
    if sheet.positions.is_empty() {
        return None;
    }
    let em = sheet.min_em();
    let mut blocks = positioned_blocks(drawing, sheet, em, &[])?;
    let margin =
        em * if drawing.zones.len() > 1 { BAND_HEADING + BAND_PADDING } else { BAND_PADDING };
    let room = sheet.inner(drawing, em, (sheet.width, sheet.heights.1)).grown(-margin);
    if !sheet.is_canvas {
        scale_to_room(&mut blocks, room, em)?;
    }
    let mut cards = vec![Rect::default(); drawing.cards.len()];
    for block in &blocks {
        let stack = fitted_box(block, &blocks, em);
        let pitch = (stack.height + block.gap) / block.cards.len() as f64;
        for (card, row) in block.cards.iter().zip(0..) {
            cards[*card] =
                Rect { y: stack.y + f64::from(row) * pitch, height: pitch - block.gap, ..stack };
        }
    }
    // The sheet leaves room for every card to open, so that none moves when one does.
    let extent = blocks.iter().map(Block::reach).reduce(Rect::united)?.grown(margin);
    let margins = sheet.inner(drawing, em, (0.0, 0.0));
    let mut size =
        ((extent.width - margins.width).floor(), (extent.height - margins.height).floor());
    if !sheet.is_canvas {
        size = (sheet.width, size.1.max(sheet.heights.0));
    }
    let center = sheet.inner(drawing, em, size).center();
    for card in &mut cards {
        *card = card.shifted(center.x - extent.center().x, center.y - extent.center().y);
    }
    let frames = frames(drawing, &cards, em);
    Some(Placement {
        size,
        em,
        is_vertical: false,
        token_radius: 0.7,
        cards,
        frames,
        grid: None,
        design: None,
    })
}

/// The centres of cards that have fixed sizes, with one card per node.
pub(super) fn centers(
    drawing: &Drawing,
    sheet: &Sheet,
    sizes: &[Point],
    room: Rect,
) -> Option<Vec<Point>> {
    let mut blocks = positioned_blocks(drawing, sheet, sheet.min_em(), sizes)?;
    if !sheet.is_canvas {
        scale_to_room(&mut blocks, room, sheet.min_em())?;
    }
    let mut centers = vec![Point::default(); sizes.len()];
    for block in blocks {
        centers[block.cards[0]] = block.center;
    }
    Some(centers)
}

/// The blocks of all nodes, with the `sizes` of their cards if those are fixed. A node without a position goes next to a neighbour.
fn positioned_blocks(
    drawing: &Drawing,
    sheet: &Sheet,
    em: f64,
    sizes: &[Point],
) -> Option<Vec<Block>> {
    let node_of = |card: usize| drawing.cards[card].node;
    let mut placed = Vec::new();
    let mut unplaced = Vec::new();
    for first in (0..drawing.cards.len())
        .filter(|card| (0..*card).all(|earlier| node_of(earlier) != node_of(*card)))
    {
        let cards: Vec<_> =
            (first..drawing.cards.len()).filter(|card| node_of(*card) == node_of(first)).collect();
        let card: &Card = &drawing.cards[first];
        let min_width = dense_size(card, false)[0].min * em;
        let (width, height) = movable_size(card);
        // Each card of a node that spans zones may get a frame of its own.
        let spans_zones = cards.iter().any(|other| drawing.cards[*other].cell != card.cell);
        let gap = em * if spans_zones { BAND_HEADING + 2.0 * BAND_PADDING } else { CARD_GAP.min };
        let max_height = if cards.len() > 1 { STACKED_HEIGHT } else { MOVABLE_LIMIT.1 };
        let stack = |height: f64| (height.min(max_height) * em + gap) * cards.len() as f64 - gap;
        let name = card.id.split('/').next();
        let position = sheet.positions.iter().find(|(other, at)| {
            Some(other.as_str()) == name && at.iter().all(|value| value.is_finite())
        });
        let mut block = Block {
            center: position.map_or_else(Point::default, |(_, [x, y])| Point::new(*x, *y)),
            min: Point::new(min_width, stack(SMALL_HEIGHT - 0.3)),
            wanted: Point::new(width * em, stack(height)),
            max: Point::new(min_width.max(MOVABLE_LIMIT.0 * em), stack(max_height)),
            gap,
            cards,
        };
        if let Some(&size) = sizes.get(first) {
            [block.min, block.wanted, block.max] = [size; 3];
        }
        if position.is_some() { &mut placed } else { &mut unplaced }.push(block);
    }
    let origin = placed.first()?.center;
    for mut block in unplaced {
        let center_of = |card: u32| {
            Some(placed.iter().find(|other| other.cards.contains(&(card as usize)))?.center)
        };
        let beside_neighbour = drawing.wires.iter().find_map(|wire| {
            let end = wire.ends.iter().position(|card| block.cards.contains(&(*card as usize)))?;
            Some(
                center_of(wire.ends[1 - end])?
                    .shifted((block.max.x + 5.0 * em) * (2.0 * end as f64 - 1.0), 0.0),
            )
        });
        let ideal = beside_neighbour.unwrap_or(origin);
        let mut places = (0..).flat_map(|step| {
            [1.0, -1.0].map(|side| ideal.shifted(0.0, side * f64::from(step) * 2.0 * em))
        });
        let is_free = |center: &Point| {
            let reach = Rect::around(*center, block.max.x, block.max.y).grown(CLEARANCE * em);
            placed.iter().all(|other| !other.reach().overlaps(&reach))
        };
        block.center = places.find(is_free)?;
        placed.push(block);
    }
    Some(placed)
}

/// Stretches the positions to fill the room, and as far down as the cards need.
fn scale_to_room(blocks: &mut [Block], room: Rect, em: f64) -> Option<()> {
    let span =
        blocks.iter().map(|block| Rect::around(block.center, 1.0, 1.0)).reduce(Rect::united)?;
    let largest = blocks.iter().fold(Point::default(), |size, block| {
        Point::new(size.x.max(block.max.x), size.y.max(block.max.y))
    });
    let scale_x = ((room.width - largest.x) / span.width).clamp(0.0, MAX_STRETCH);
    let mut scale_y = ((room.height - largest.y) / span.height).clamp(MIN_SCALE, 1.0);
    for (index, block) in blocks.iter().enumerate() {
        for other in &blocks[..index] {
            if (block.center.x - other.center.x).abs() * scale_x
                < f64::midpoint(block.min.x, other.min.x) + CLEARANCE * em
            {
                let distance = f64::midpoint(block.min.y, other.min.y) + CLEARANCE * em;
                scale_y = scale_y.max(distance / (block.center.y - other.center.y).abs());
            }
        }
    }
    for block in blocks {
        block.center = Point::new(block.center.x * scale_x, block.center.y * scale_y);
    }
    (scale_y <= 2.0 * MAX_STRETCH).then_some(())
}

/// The box of a block, which is as close to its wanted size as the other blocks allow.
fn fitted_box(block: &Block, blocks: &[Block], em: f64) -> Rect {
    let share_beside = |other: &Block| {
        let share = |axis: fn(Point) -> f64| {
            let [min, wanted] = [(block.min, other.min), (block.wanted, other.wanted)]
                .map(|sizes| f64::midpoint(axis(sizes.0), axis(sizes.1)));
            ((axis(block.center) - axis(other.center)).abs() - CLEARANCE * em - min)
                / (wanted - min).max(1e-6)
        };
        share(|point| point.x).max(share(|point| point.y))
    };
    let others = blocks.iter().filter(|other| other.cards != block.cards);
    let size =
        block.min.towards(block.wanted, others.map(share_beside).fold(1.0, f64::min).max(0.0));
    Rect::around(block.center, size.x, size.y)
}

/// A frame around the cards of each zone, or around each of them if it would enclose a card of another zone.
fn frames(drawing: &Drawing, cards: &[Rect], em: f64) -> Vec<(usize, Rect)> {
    let zone_of = |card: usize| drawing.cells[drawing.cards[card].cell as usize].zone as usize;
    let frame = |rect: Rect| {
        rect.united(rect.shifted(0.0, -BAND_HEADING * em)).grown(BAND_PADDING * em * 0.7)
    };
    let mut frames = Vec::new();
    for zone in (0..drawing.zones.len()).filter(|zone| !drawing.zones[*zone].text.is_empty()) {
        let (inside, outside): (Vec<_>, Vec<_>) =
            (0..cards.len()).partition(|card| zone_of(*card) == zone);
        let parts = inside.iter().map(|card| frame(cards[*card]));
        match parts.clone().reduce(Rect::united) {
            Some(whole) if outside.iter().all(|card| !whole.overlaps(&cards[*card])) => {
                frames.push((zone, whole));
            }
            _ => frames.extend(parts.map(|part| (zone, part))),
        }
    }
    frames
}

/// A direct curve between the facing sides of two cards, or a detour if that crosses fewer cards.
pub(super) fn track(cards: &[Rect], ends: [u32; 2], em: f64) -> Track {
    const SAMPLES: u32 = 24;
    let [from, to] = ends.map(|card| cards[card as usize]);
    let gap_x = (to.x - from.right()).max(from.x - to.right());
    let gap_y = (to.y - from.bottom()).max(from.y - to.bottom());
    let is_transposed = gap_x < gap_y.min(2.0 * em);
    let orient = |rect: Rect| if is_transposed { rect.transposed() } else { rect };
    let [from, to] = [from, to].map(orient);
    // A call against the flow has ports of its own.
    let [start, end] = if from.center().x <= to.center().x {
        [Point::new(from.right(), from.center().y), Point::new(to.x, to.center().y)]
    } else {
        [
            Point::new(from.x, from.center().y + em * 0.8),
            Point::new(to.right(), to.center().y + em * 0.8),
        ]
    };
    let others = cards.iter().map(|card| orient(*card)).filter(|card| ![from, to].contains(card));
    let obstacles: Vec<_> = others
        .filter(|card| card.x < start.x.max(end.x) && start.x.min(end.x) < card.right())
        .collect();
    let crossed = |segments: &[[Point; 4]]| {
        let points = segments.iter().flat_map(|segment| {
            (0..=SAMPLES).map(|step| bezier(segment, f64::from(step) / f64::from(SAMPLES)))
        });
        let points: Vec<_> = points.collect();
        obstacles.iter().copied().filter(move |card| points.iter().any(|point| card.holds(*point)))
    };
    let mut candidates = vec![vec![s_curve(start, end)]];
    // A detour goes around the cards in the way, or else around all cards between the two.
    let in_the_way = crossed(&candidates[0]).reduce(Rect::united);
    let between = obstacles
        .iter()
        .copied()
        .filter(|card| start.x.min(end.x) < card.x && card.right() < start.x.max(end.x));
    for blocked in in_the_way.into_iter().chain(in_the_way.and(between.reduce(Rect::united))) {
        let sides = if start.x < end.x {
            [blocked.x, blocked.right()]
        } else {
            [blocked.right(), blocked.x]
        };
        let mut levels = [blocked.y - em * 0.7, blocked.bottom() + em * 0.7];
        levels.rotate_left(usize::from(f64::midpoint(start.y, end.y) > blocked.center().y));
        candidates.extend(levels.map(|y| {
            let [enter, leave] = sides.map(|x| Point::new(x, y));
            vec![s_curve(start, enter), s_curve(enter, leave), s_curve(leave, end)]
        }));
    }
    let best = candidates.into_iter().min_by_key(|segments| crossed(segments).count());
    Track::new(best.unwrap_or_default(), 0, is_transposed)
}
