//! Fits a drawing into the places of an earlier one, so that a change of the settings moves no node.
//!
//! A node whose card splits or gains compartments is resized in its place. The cards beside a new gate give up the room that it needs.

use netsplit_replay::figures::drawing::{Card, Content, Drawing, GateRoom};

use super::{Placement, demand};
use crate::geometry::Rect;

/// A new gate gets this many times its minimum room.
const GATE_MARGIN: f64 = 1.25;

/// A card is not legible with less than this fraction of the size that a new layout gives it.
const MIN_SIZE_RATIO: f64 = 0.6;

pub(super) fn cards_by_cell(drawing: &Drawing) -> impl Iterator<Item = &[Card]> {
    drawing.cards.chunk_by(|card, next| card.cell == next.cell)
}

/// True if `cards` can use the boxes of `earlier`.
fn fit_boxes(earlier: &[Card], cards: &[Card]) -> bool {
    let compartments =
        |card: &Card| card.rows.iter().filter(|row| row.content == Content::Compartment).count();
    earlier.len() == cards.len()
        && earlier
            .iter()
            .zip(cards)
            .all(|(old, new)| old.cell == new.cell && compartments(old) >= compartments(new))
}

fn gate_room_after(drawing: &Drawing, column: u32) -> GateRoom {
    let wires = drawing.wires.iter().filter(|wire| drawing.column_of(wire.ends[0]) == column);
    wires.map(|wire| wire.gate_room).max().unwrap_or_default()
}

/// The gates for which `earlier` has no room, each with the column before it.
fn new_gates(earlier: &Drawing, drawing: &Drawing) -> Vec<(u32, GateRoom)> {
    let columns = 0..drawing.cells.last().map_or(0, |cell| cell.column);
    let gates = columns.map(|column| (column, gate_room_after(drawing, column)));
    gates.filter(|(column, gate)| *gate > gate_room_after(earlier, *column)).collect()
}

impl Placement {
    /// Adapts the placement of `earlier` to a drawing with the same cells. Returns the `fresh` placement if cards would overlap or be illegible.
    pub(super) fn adapted(
        mut self,
        earlier: &Drawing,
        drawing: &Drawing,
        fresh: &dyn Fn() -> Self,
    ) -> Self {
        let gates = new_gates(earlier, drawing);
        if gates.is_empty() && fit_boxes(&earlier.cards, &drawing.cards) {
            return self;
        }
        let fresh = fresh();
        if self.is_vertical != fresh.is_vertical || self.size != fresh.size {
            return fresh;
        }
        self.resize_cards(earlier, drawing, &fresh.cards);
        for (column, gate) in gates {
            self.widen_gap(drawing, column, gate);
        }
        let is_legible = self.cards.iter().enumerate().all(|(index, card)| {
            self.orient(*card).width >= MIN_SIZE_RATIO * self.orient(fresh.cards[index]).width
                && self.cards[..index].iter().all(|other| !other.overlaps(card))
        });
        self.token_radius = fresh.token_radius;
        if is_legible { self } else { fresh }
    }

    /// Converts between the sheet and coordinates in which x follows the flow.
    pub(super) fn orient(&self, rect: Rect) -> Rect {
        if self.is_vertical { rect.transposed() } else { rect }
    }

    /// A card that needs another box stays in its layer, and takes its breadth from `fresh`.
    fn resize_cards(&mut self, earlier: &Drawing, drawing: &Drawing, fresh: &[Rect]) {
        let boxes = std::mem::take(&mut self.cards);
        let mut first = 0;
        for (old, new) in cards_by_cell(earlier).zip(cards_by_cell(drawing)) {
            if fit_boxes(old, new) {
                self.cards.extend_from_slice(&boxes[first..first + old.len()]);
            } else {
                let Rect { x, width, .. } = self.orient(boxes[first]);
                for rect in &fresh[self.cards.len()..][..new.len()] {
                    self.cards.push(self.orient(Rect { x, width, ..self.orient(*rect) }));
                }
            }
            first += old.len();
        }
    }

    /// Shortens the layers on both sides of the gap after a column, in proportion to their lengths.
    fn widen_gap(&mut self, drawing: &Drawing, column: u32, gate: GateRoom) {
        let grid = &mut self.grid;
        let cells = drawing.cells.iter().zip(&grid.trails);
        let trails = cells.filter(|(cell, _)| cell.column == column);
        let last_layer = trails.map(|(_, trail)| grid.vertices[trail.end - 1].layer).max();
        let [before, after, ..] = &mut grid.layers[last_layer.unwrap_or(0)..] else {
            return;
        };
        let wanted = GATE_MARGIN * self.em * demand::layer_gap(gate, self.is_vertical, false).min;
        let gap = after.start - before.end;
        let ratio = (wanted - gap).max(0.0) / (after.end - before.start - gap);
        before.end -= ratio * (before.end - before.start);
        after.start += ratio * (after.end - after.start);
        let gap = before.end..after.start;
        for card in 0..self.cards.len() {
            let rect = self.orient(self.cards[card]);
            let (x, right) = if drawing.column_of(card as u32) <= column {
                (rect.x, rect.right().min(gap.start))
            } else {
                (rect.x.max(gap.end), rect.right())
            };
            self.cards[card] = self.orient(Rect { x, width: right - x, ..rect });
        }
    }
}
