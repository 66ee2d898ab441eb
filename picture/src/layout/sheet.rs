//! The room that a picture has, and the placement of cards in it.

use std::borrow::Cow;

use netsplit_base::topology::Topology;
use netsplit_replay::figures::drawing::Drawing;

use super::grid::Grid;
use super::{Direction, design};
use crate::figure::canvas::{NARROW_WIDTH, font_size};
use crate::figure::text::{callout_height, latency_lines};
use crate::geometry::Rect;

/// The space to the left and right of the cards, in pixels.
const SIDE_MARGIN: f64 = 6.0;

const FEW_NODES: usize = 5;
const SCREEN_HEIGHT: f64 = 870.0;

/// Text is enlarged only while the cards have this many times the room that they need.
const COMFORT: f64 = 1.3;

/// The room for a figure. Cards that do not fit legibly make the figure larger.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Sheet {
    /// The width, in pixels.
    pub width: f64,
    /// The minimum height, and the height up to which cards may take the room that they prefer.
    pub heights: (f64, f64),
    /// The centres of the nodes that the author has placed, by name. They give only the columns and the order of the cards.
    pub positions: Vec<(String, [f64; 2])>,
    /// True if the reader can pan and zoom, so that the picture need not fit.
    pub is_canvas: bool,
    /// The direction of the flow. With `None`, a design runs from left to right unless the sheet is too narrow.
    pub direction: Option<Direction>,
}

/// The geometry of a drawing's cards.
pub(crate) struct Placement {
    pub size: (f64, f64),
    pub em: f64,
    pub is_vertical: bool,
    /// The radius of a request, in ems.
    pub token_radius: f64,
    pub cards: Vec<Rect>,
    /// The frames of the regions or zones, each with its index.
    pub frames: Vec<(usize, Rect)>,
    /// Empty for a design.
    pub(super) grid: Grid,
    pub design: Option<design::DesignPlan>,
}

impl Sheet {
    /// A box of a given width and height.
    pub fn fixed((width, height): (f64, f64), positions: &[(String, [f64; 2])]) -> Self {
        Self { width, heights: (height, height), positions: positions.to_vec(), ..Self::default() }
    }

    /// A place of this size in a document. A system of more than a few nodes may grow to the height of a screen.
    pub fn document(
        size: (f64, f64),
        topology: &Topology,
        positions: &[(String, [f64; 2])],
    ) -> Self {
        let max_height = if topology.nodes.len() > FEW_NODES { SCREEN_HEIGHT } else { 0.0 };
        Self { heights: (size.1, size.1.max(max_height)), ..Self::fixed(size, positions) }
    }

    pub(super) fn min_em(&self) -> f64 {
        font_size(self.width, 0.0)
    }

    /// The area for the cards in a picture of this size: below the callout, and above the latencies.
    pub(super) fn inner(&self, drawing: &Drawing, em: f64, (width, height): (f64, f64)) -> Rect {
        let top = if drawing.callout.text.is_empty() {
            em * 0.5
        } else {
            callout_height(self.width, em) + 2.0
        };
        let bottom = em * (0.5 + 1.3 * latency_lines(drawing, self.width, em).len() as f64);
        Rect::new(SIDE_MARGIN, top, width - 2.0 * SIDE_MARGIN, height - top - bottom)
    }

    /// The drawing as the author and this sheet arrange it, and the places of its cards.
    pub(crate) fn place<'a>(&self, drawing: &'a Drawing) -> (Cow<'a, Drawing>, Placement) {
        let arranged = |drawing: &'a Drawing| {
            drawing.at_positions(&self.positions).map_or(Cow::Borrowed(drawing), Cow::Owned)
        };
        let earlier = drawing.layout.as_deref().map(arranged);
        let drawing = arranged(drawing);
        if drawing.design.is_some() {
            let (drawing, placement) = design::place(&drawing, earlier.as_deref(), self);
            return (Cow::Owned(drawing), placement);
        }
        let fresh = || self.place_in_layers(&drawing);
        let placement = match &earlier {
            Some(earlier) => self.place_in_layers(earlier).adapted(earlier, &drawing, &fresh),
            None => fresh(),
        };
        (drawing, placement)
    }

    fn place_in_layers(&self, drawing: &Drawing) -> Placement {
        let min_em = self.min_em();
        let largest = self.inner(drawing, min_em, (self.width, self.heights.1));
        let room = (largest.width / min_em, largest.height / min_em);
        let directions = match self.direction {
            Some(direction) => &[direction][..],
            None if self.width < NARROW_WIDTH => &[Direction::Down],
            None => &[Direction::Across, Direction::Down],
        };
        let grids = directions
            .iter()
            .map(|direction| Grid::new(drawing, *direction == Direction::Down, room));
        // Scrolling sideways is worse than scrolling down, then come staggered layers, and then cramped cards.
        let misfit = |grid: &Grid| {
            let (width, height) = grid.size(|length| length.min);
            (
                (width - room.0).ceil() as u32,
                (height - room.1).ceil() as u32,
                grid.is_staggered,
                if grid.is_vertical { height / room.1 } else { width / room.0 } * COMFORT > 1.0,
            )
        };
        let mut grid = grids.min_by_key(misfit).unwrap_or_default();
        let needed = grid.size(|length| length.min);
        let spare = (room.0 / needed.0).min(room.1 / needed.1) / COMFORT;
        let max_em = font_size(self.width, self.heights.0);
        let em = (min_em * spare).floor().min(max_em).max(min_em);
        let margins = self.inner(drawing, em, (0.0, 0.0));
        // Side by side, few cards are as tall as their cells.
        let preferred = grid.size(|length| length.preferred).1;
        let preferred_height =
            if grid.is_vertical { preferred } else { needed.1 + 0.7 * (preferred - needed.1) } * em
                - margins.height;
        let size = (
            self.width.max((needed.0 * em - margins.width).floor()),
            preferred_height
                .round()
                .min(self.heights.1)
                .max(self.heights.0)
                .max((needed.1 * em - margins.height).floor()),
        );
        let (cards, frames) = grid.place(drawing, self.inner(drawing, em, size), em);
        Placement {
            size,
            em,
            is_vertical: grid.is_vertical,
            token_radius: if drawing.is_dense {
                0.62
            } else {
                (grid.smallest_cell() / em * 0.3).clamp(0.7, 0.97)
            },
            cards,
            frames,
            grid,
            design: None,
        }
    }
}
