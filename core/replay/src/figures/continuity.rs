//! Keeps a figure steady while the reader changes settings: its scales, cards and lanes stay for as long as the example does.
//!
//! This works on finished figures, so that those which a worker has drawn in advance stay valid.

use std::ops::Deref;
use std::sync::Arc;

use netsplit_base::params::counted;

use super::drawing::{Card, Cell, Content, Drawing, Lane, Row, Style};
use super::{Detail, Figure, FigureName};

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
    /// The last design that had its diagnosis, and was not being dragged.
    settled: Option<F>,
}

impl<F> Default for Continuity<F> {
    fn default() -> Self {
        Self { gesture_count: 0, latest: None, before_gesture: None, layout: None, settled: None }
    }
}

impl<F: Deref<Target = Figure> + Clone> Continuity<F> {
    /// Takes each figure in turn, and returns what to draw in its place, if anything.
    pub fn steady(&mut self, figure: &F, gesture: Gesture) -> Option<Figure> {
        let with_path = self.with_settled_path(figure, gesture);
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
            return with_path;
        }
        let mut steady = with_path.unwrap_or_else(|| Figure::clone(figure));
        let layout = self.layout.get_or_insert_with(|| figure.clone());
        if layout.name == figure.name && figure.drawing.design.or(layout.drawing.design).is_none() {
            steady.drawing.keep_cards(&layout.drawing);
            steady.drawing.keep_lanes(&layout.drawing);
        }
        let before = self.before_gesture.as_ref().filter(|before| before.name == figure.name);
        if let Some(before) = before.filter(|before| {
            gesture.is_active && before.drawing.has_design_cards_of(&steady.drawing)
        }) {
            steady.drawing.layout = Some(Box::new(before.drawing.clone()));
        }
        if let Some(before) = before {
            steady.drawing.keep_time_axis([&layout.drawing, &before.drawing], gesture.is_active);
        }
        if layout.name == figure.name {
            steady.drawing.keep_linear_scale(&layout.drawing);
        }
        Some(steady)
    }

    /// The path of a design changes only once a drag has ended and its run is diagnosed.
    fn with_settled_path(&mut self, figure: &F, gesture: Gesture) -> Option<Figure> {
        if !figure.drawing.design?.is_provisional && !gesture.is_active {
            self.settled = Some(figure.clone());
            return None;
        }
        let settled = self
            .settled
            .as_ref()
            .filter(|settled| settled.drawing.has_calls_of(&figure.drawing))?;
        let mut kept = Figure::clone(figure);
        kept.drawing.keep_path(&settled.drawing);
        Some(kept)
    }

    /// Like [`Self::steady`], for the architecture diagram, which has no figure.
    pub fn steady_diagram(&mut self, drawing: &mut Drawing, gesture: Gesture)
    where
        F: From<Arc<Figure>>,
    {
        let figure = Figure {
            name: FigureName { id: String::new(), title: String::new() },
            at: 0.0,
            description: String::new(),
            detail: Detail::None,
            drawing: drawing.clone(),
        };
        if let Some(steady) = self.steady(&Arc::new(figure).into(), gesture) {
            *drawing = steady.drawing;
        }
    }
}

fn open_cards(figure: &Figure) -> usize {
    figure.drawing.cards.iter().filter(|card| !card.is_small).count()
}

impl Card {
    /// Stays as open or as closed as `earlier`.
    fn keep_rows(&mut self, earlier: &Self) {
        self.is_small = earlier.is_small;
        if earlier.is_small {
            self.rows.retain(|row| matches!(row.content, Content::Replicas | Content::Outcomes));
        } else if self.rows.len() < earlier.rows.len() {
            self.rows.append(&mut self.hidden_rows);
        } else if earlier
            .rows
            .iter()
            .all(|row| !matches!(row.content, Content::Pool | Content::Work))
        {
            // The card has no room for a thread pool that the change has filled.
            self.rows.retain(|row| row.content != Content::Pool);
        }
        for (row, earlier) in self.rows.iter_mut().zip(&earlier.rows) {
            row.keep_pool(earlier);
        }
    }
}

impl Row {
    /// Goes on showing a thread pool and its queue after a change has relieved them.
    fn keep_pool(&mut self, earlier: &Self) {
        if earlier.content == Content::Pool
            && self.content == Content::Work
            && self.hidden_pool.0 > 0
        {
            (self.places, self.slots) = std::mem::take(&mut self.hidden_pool);
            self.content = Content::Pool;
            self.captions[1] = Style::Plain.label(counted(self.places, "thread"));
        }
        if self.content == earlier.content && self.queue_scale == 0 && self.content == Content::Pool
        {
            self.queue_scale = earlier.queue_scale;
            self.captions[0].clone_from(&earlier.captions[0]);
        }
    }
}

impl Drawing {
    /// The node and the cell of each group of cards.
    fn placed_nodes(&self) -> impl Iterator<Item = (Option<&str>, u32)> {
        let groups = self.cards.chunk_by(|card, next| card.cell == next.cell);
        groups.map(|cards| (cards[0].id.split('/').next(), cards[0].cell))
    }

    /// True if `other` has the same nodes in the same cells.
    fn has_cells_of(&self, other: &Self) -> bool {
        let place = |cell: &Cell| [cell.column, cell.zone];
        self.zones.len() == other.zones.len()
            && self.cells.iter().map(place).eq(other.cells.iter().map(place))
            && self.placed_nodes().eq(other.placed_nodes())
    }

    /// True for two designs with the same nodes in the same cells, and the same calls.
    fn has_calls_of(&self, other: &Self) -> bool {
        self.design.and(other.design).is_some()
            && self.has_cells_of(other)
            && self.wires.iter().map(|wire| wire.ends).eq(other.wires.iter().map(|wire| wire.ends))
    }

    /// True for two designs that differ only in their state, their values and their calls' policies.
    fn has_design_cards_of(&self, other: &Self) -> bool {
        let has_same_room = |(card, other): (&Card, &Card)| {
            card.name.text == other.name.text && card.design.needs_room_of(&other.design)
        };
        self.has_calls_of(other) && self.cards.iter().zip(&other.cards).all(has_same_room)
    }

    fn keep_cards(&mut self, layout: &Self) {
        if self.cells.is_empty() || !layout.has_cells_of(self) {
            return;
        }
        for card in &mut self.cards {
            let is_same = |earlier: &&Card| earlier.cell == card.cell && earlier.id == card.id;
            if let Some(earlier) = layout.cards.iter().find(is_same) {
                card.keep_rows(earlier);
            }
        }
        self.layout = Some(Box::new(layout.clone()));
    }

    /// Keeps the lanes of a waterfall or timeline, which depend on the run. A lane that is no longer needed stays empty, or goes to another replica
    /// of its node.
    fn keep_lanes(&mut self, layout: &Self) {
        let is_known = |lane: &Lane| layout.lanes.iter().any(|earlier| earlier.id == lane.id);
        let has_arrows = !self.arrows.is_empty() || !layout.arrows.is_empty();
        if has_arrows || !self.lanes.first().is_some_and(is_known) {
            return;
        }
        let empty = |lane: &Lane| Lane { rank: lane.rank, ..Lane::new(&lane.id, &lane.name.text) };
        let mut places: Vec<_> = layout.lanes.iter().map(empty).collect();
        let mut next = 0;
        let mut lanes = std::mem::take(&mut self.lanes).into_iter();
        while let Some(lane) = lanes.next() {
            // The order stays, so a lane may skip only places that no later lane needs.
            let is_needed =
                |id: &str| id == lane.id || lanes.as_slice().iter().any(|later| later.id == id);
            let place = (next..places.len()).find(|index| is_needed(&places[*index].id));
            let spare = (next..place.unwrap_or(places.len())).find(|index| {
                !is_known(&lane) && places[*index].id.split('/').next() == lane.id.split('/').next()
            });
            if let Some(index) = place.filter(|index| places[*index].id == lane.id).or(spare) {
                places[index] = lane;
                next = index;
            } else {
                let id = if is_known(&lane) { String::new() } else { lane.id.clone() };
                places.insert(next, Lane { id, is_inserted: true, ..lane });
            }
            next += 1;
        }
        self.lanes = places;
    }
}
