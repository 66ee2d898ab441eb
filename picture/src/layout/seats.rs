//! The column and the row of each node of a diagram, and where a dragged card goes. They are saved as positions.

use netsplit_base::sort;
use netsplit_base::topology::Topology;
use netsplit_replay::figures::drawing::Drawing;

use super::tracks::orient;
use crate::geometry::{Point, Rect};

/// The distance between the saved positions of neighbours, in pixels.
const PITCH: Point = Point::new(260.0, 140.0);

/// A card whose centre is this many pixels outside a column still joins it.
const REACH: f64 = 16.0;

/// The nodes of each column of a diagram, in order.
#[derive(Clone, PartialEq, Debug)]
#[non_exhaustive]
pub struct Seats {
    columns: Vec<Vec<usize>>,
    is_vertical: bool,
}

impl Seats {
    pub(crate) fn of(drawing: &Drawing, is_vertical: bool) -> Self {
        let column = |cell: u32| drawing.cells[cell as usize].column;
        let columns = drawing.cards.chunk_by(|card, next| column(card.cell) == column(next.cell));
        let nodes = columns.map(|cards| cards.iter().map(|card| card.node as usize).collect());
        Self { columns: nodes.collect(), is_vertical }
    }

    /// The seats after `node` is dropped with its centre at `center`. `cards` has the box of each node.
    #[must_use]
    pub fn dropped(&self, node: usize, center: Point, cards: &[Rect]) -> Self {
        let at = orient(center, self.is_vertical);
        let card =
            |node: &usize| if self.is_vertical { cards[*node].transposed() } else { cards[*node] };
        let distance = |nodes: &[usize]| {
            let gaps = nodes.iter().map(card).map(|card| (card.x - at.x).max(at.x - card.right()));
            gaps.fold(f64::MAX, f64::min)
        };
        let mut order: Vec<_> = (0..self.columns.len()).collect();
        sort::by(&mut order, |a, b| {
            distance(&self.columns[*a]).total_cmp(&distance(&self.columns[*b]))
        });
        let Some(&nearest) = order.first() else { return self.clone() };
        let nodes = &self.columns[nearest];
        if distance(nodes) > REACH {
            return self.with_new_column(node, nearest + usize::from(at.x > card(&nodes[0]).x));
        }
        let is_before = |other: &&usize| **other != node && card(other).center().y < at.y;
        self.with_seat(node, nearest, nodes.iter().filter(is_before).count())
    }

    /// The seats after `node` moves by one seat in a direction on the screen.
    #[must_use]
    pub fn stepped(&self, node: usize, direction: Point) -> Self {
        let step = orient(direction, self.is_vertical);
        let seat = self.columns.iter().enumerate().find_map(|(column, nodes)| {
            Some((column, nodes.iter().position(|other| *other == node)?))
        });
        let Some((column, row)) = seat else { return self.clone() };
        if step.x == 0.0 {
            return self.with_seat(
                node,
                column,
                row.saturating_add_signed(step.y.signum() as isize),
            );
        }
        match column
            .checked_add_signed(step.x.signum() as isize)
            .filter(|next| *next < self.columns.len())
        {
            Some(next) => self.with_seat(node, next, row),
            None => self.with_new_column(node, column + usize::from(step.x > 0.0)),
        }
    }

    fn with_new_column(&self, node: usize, column: usize) -> Self {
        let mut seats = self.clone();
        seats.columns.insert(column, Vec::new());
        seats.with_seat(node, column, 0)
    }

    fn with_seat(&self, node: usize, column: usize, row: usize) -> Self {
        let mut columns = self.columns.clone();
        for nodes in &mut columns {
            nodes.retain(|other| *other != node);
        }
        let row = row.min(columns[column].len());
        columns[column].insert(row, node);
        columns.retain(|nodes| !nodes.is_empty());
        Self { columns, ..*self }
    }

    /// The positions that give these seats, by node name.
    pub fn positions(&self, topology: &Topology) -> Vec<(String, [f64; 2])> {
        let mut positions = Vec::new();
        for (nodes, column) in self.columns.iter().zip(0..) {
            for (node, row) in nodes.iter().zip(0..) {
                let center = [PITCH.x * f64::from(column), PITCH.y * f64::from(row)];
                positions.push((topology.nodes[*node].name.clone(), center));
            }
        }
        positions
    }
}
