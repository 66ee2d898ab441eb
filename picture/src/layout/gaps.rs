//! The spacing of a layered layout, in pixels.

use super::Direction;

/// How far the curve of a call between two nodes of the same layer bulges out of that layer.
pub(super) const SWING: f64 = 46.0;

#[derive(Clone, Copy)]
pub(super) struct Gaps {
    /// The preferred gap between layers.
    pub(super) layers: f64,
    /// The minimum gap between layers on a wide screen.
    pub(super) min_layers: f64,
    /// The gap between two boxes of a layer.
    pub(super) boxes: f64,
    /// The gap between two boxes of a layer that a straight line joins.
    pub(super) stacked: f64,
    /// The gap between a passage (dummy vertex) and its neighbour.
    pub(super) passage: f64,
    /// The maximum extra gap between two layers whose calls cross.
    pub(super) crossing: f64,
    pub(super) swing: f64,
}

impl Gaps {
    /// The gaps for compact nodes, whose calls have no labels.
    pub(super) const COMPACT: Self = Self {
        layers: 52.0,
        min_layers: 32.0,
        boxes: 12.0,
        stacked: 22.0,
        passage: 2.0,
        crossing: 30.0,
        swing: 20.0,
    };

    /// The gaps for detailed nodes, with room for a label on each call.
    pub(super) fn detailed(direction: Direction) -> Self {
        let (layers, boxes) = match direction {
            Direction::Across => (124.0, 26.0),
            Direction::Down => (66.0, 16.0),
        };
        Self {
            layers,
            min_layers: 93.0,
            boxes,
            stacked: 54.0,
            passage: 12.0,
            crossing: 90.0,
            swing: SWING,
        }
    }
}
