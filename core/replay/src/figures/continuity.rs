//! Keeps a figure steady while the reader changes settings: its time axis during a drag, and its cards and lanes for as long as the example stays.
//!
//! This works on finished figures, so that those which a worker has drawn in advance stay valid.

use std::ops::Deref;

use super::Figure;
use super::drawing::{Card, Content, Drawing, GateRoom, Lane};
use super::time_map::TimeMap;

/// What the reader is doing to an example.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct Gesture {
    /// The number of drags and other changes since the example was chosen.
    pub count: u32,
    /// True until the last of them has ended.
    pub is_active: bool,
    /// True while the example plays in a loop.
    pub is_playing: bool,
}

/// The earlier figures on which the next picture depends. `F` points to a figure.
pub struct Continuity<F> {
    gesture_count: u32,
    latest: Option<F>,
    /// The figure before the last gesture.
    before_gesture: Option<F>,
    /// The figure before the first gesture.
    layout: Option<F>,
}

impl<F> Default for Continuity<F> {
    fn default() -> Self {
        Self { gesture_count: 0, latest: None, before_gesture: None, layout: None }
    }
}

impl<F: Deref<Target = Figure> + Clone> Continuity<F> {
    /// Takes each figure in turn, and returns what to draw in its place, if anything.
    pub fn steady(&mut self, figure: &F, gesture: Gesture) -> Option<Figure> {
        let is_new_gesture =
            std::mem::replace(&mut self.gesture_count, gesture.count) != gesture.count;
        let previous = self.latest.replace(figure.clone());
        if is_new_gesture {
            self.before_gesture = previous;
        }
        if gesture.count == 0 {
            // A loop opens cards as its problem spreads, and they all need their room.
            let is_fuller = |earlier: &F| open_cards(earlier) > open_cards(figure);
            let fullest = self.layout.take().filter(|_| gesture.is_playing && !is_new_gesture);
            self.layout = fullest.filter(is_fuller).or_else(|| Some(figure.clone()));
            return None;
        }
        let mut steady = Figure::clone(figure);
        let layout = self.layout.get_or_insert_with(|| figure.clone());
        if layout.name == figure.name {
            steady.drawing.keep_cards(&layout.drawing);
            steady.drawing.keep_lanes(&layout.drawing);
        }
        let before = self.before_gesture.as_ref().filter(|before| before.name == figure.name);
        if let Some(map) = before.and_then(|before| before.drawing.time_map.as_ref()) {
            steady.drawing.compare_with(map, gesture.is_active);
        }
        Some(steady)
    }
}

fn open_cards(figure: &Figure) -> usize {
    figure.drawing.cards.iter().filter(|card| !card.is_small).count()
}

fn compartments(card: &Card) -> usize {
    card.rows.iter().filter(|row| row.content == Content::Compartment).count()
}

impl Drawing {
    /// Marks where the operation ended before. With `keeps_axis`, also moves everything onto the earlier axis.
    fn compare_with(&mut self, earlier: &TimeMap, keeps_axis: bool) {
        let Some(own) = self.time_map.clone() else {
            return;
        };
        if keeps_axis {
            self.map_positions(&|position| own.convert(position, earlier));
        }
        let shown = if keeps_axis { earlier } else { &own };
        let has_moved = (own.duration - earlier.duration).abs() > 1e-9;
        self.earlier_end = has_moved.then(|| shown.position(earlier.duration));
    }

    /// Moves everything along the time axis.
    pub(super) fn map_positions(&mut self, map: &dyn Fn(f64) -> f64) {
        let lanes = self.lanes.iter_mut();
        let bars = lanes.flat_map(|lane| lane.strands.iter_mut().flatten().chain(&mut lane.bars));
        let arrows = self.arrows.iter_mut().map(|arrow| &mut arrow.bar);
        for bar in bars.chain(arrows).chain(&mut self.bands) {
            bar.from = map(bar.from);
            bar.to = map(bar.to);
        }
        for (position, _) in &mut self.ticks {
            *position = map(*position);
        }
        self.now = map(self.now);
    }

    /// The room for gates after a card's column.
    fn gate_room_after(&self, card: u32) -> GateRoom {
        let wires = self.wires.iter();
        let parallel = wires.filter(|wire| self.column_of(wire.ends[0]) == self.column_of(card));
        parallel.map(|wire| wire.gate_room).max().unwrap_or_default()
    }

    /// True if `other` has the same cards, and no new policy that needs room.
    fn has_room_for(&self, other: &Self) -> bool {
        let counts =
            |drawing: &Self| [drawing.cards.len(), drawing.cells.len(), drawing.zones.len()];
        let mut cells = self.cells.iter().zip(&other.cells);
        let mut cards = self.cards.iter().zip(&other.cards);
        let mut gated = other.wires.iter().filter(|wire| wire.gate_room > GateRoom::Nothing);
        counts(self) == counts(other)
            && cells.all(|(own, new)| own.column == new.column && own.zone == new.zone)
            && cards.all(|(own, new)| {
                own.id == new.id && own.cell == new.cell && compartments(own) >= compartments(new)
            })
            && gated.all(|wire| wire.gate_room <= self.gate_room_after(wire.ends[0]))
    }

    fn keep_cards(&mut self, layout: &Self) {
        if self.cells.is_empty() || !layout.has_room_for(self) {
            return;
        }
        for (card, earlier) in self.cards.iter_mut().zip(&layout.cards) {
            card.is_small = earlier.is_small;
            card.rows.retain(|row| {
                !earlier.is_small || matches!(row.content, Content::Replicas | Content::Outcomes)
            });
        }
        self.layout = Some(Box::new(layout.clone()));
    }

    /// Keeps the lanes of a waterfall that a faster request no longer needs.
    fn keep_lanes(&mut self, layout: &Self) {
        if self.time_map.is_none() || !self.arrows.is_empty() || !layout.arrows.is_empty() {
            return;
        }
        let mut unplaced = self.lanes.clone();
        let mut lanes = Vec::new();
        for earlier in &layout.lanes {
            lanes.push(match unplaced.iter().position(|lane| lane.id == earlier.id) {
                Some(index) => unplaced.remove(index),
                None => Lane::new(&earlier.id, &earlier.name.text),
            });
        }
        if unplaced.is_empty() {
            self.lanes = lanes;
        }
    }
}
