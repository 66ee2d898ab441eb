//! The spacing of a layered layout, in pixels.

use super::Direction;

/// How far the curve of a call between two nodes of the same layer bulges out of that layer.
pub(super) const SAME_LAYER_BULGE: f64 = 46.0;

#[derive(Clone, Copy)]
pub(super) struct Gaps {
    /// The preferred gap between layers.
    pub(super) between_layers: f64,
    /// The minimum gap between layers on a wide screen.
    pub(super) min_layers: f64,
    /// The gap between two boxes of a layer.
    pub(super) between_boxes: f64,
    /// The gap between two boxes of a layer that a straight line joins.
    pub(super) between_stacked_boxes: f64,
    /// The gap between a passage (dummy vertex) and its neighbour.
    pub(super) beside_passage: f64,
    /// The maximum extra gap between two layers whose calls cross.
    pub(super) max_crossing_extra: f64,
    pub(super) same_layer_bulge: f64,
}

impl Gaps {
    /// The gaps for compact nodes, whose calls have no labels.
    pub(super) const COMPACT: Self = Self {
        between_layers: 52.0,
        min_layers: 32.0,
        between_boxes: 12.0,
        between_stacked_boxes: 22.0,
        beside_passage: 2.0,
        max_crossing_extra: 30.0,
        same_layer_bulge: 20.0,
    };

    /// The gaps for detailed nodes, with room for a label on each call.
    pub(super) fn detailed(direction: Direction) -> Self {
        let (layers, boxes) = match direction {
            Direction::Across => (124.0, 26.0),
            Direction::Down => (66.0, 16.0),
        };
        Self {
            between_layers: layers,
            min_layers: 93.0,
            between_boxes: boxes,
            between_stacked_boxes: 54.0,
            beside_passage: 12.0,
            max_crossing_extra: 90.0,
            same_layer_bulge: SAME_LAYER_BULGE,
        }
    }
}
