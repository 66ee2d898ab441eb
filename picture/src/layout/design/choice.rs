//! Chooses the detail, the flow and the density of a design.
//!
//! A design that is too wide first stacks its chains of compact cards, then wraps and shortens its text, and only then turns.

use netsplit_replay::figures::abridge::Detail;
use netsplit_replay::figures::drawing::Drawing;

use super::density::Density;
use super::{Draft, layers, stack};
use crate::figure::canvas::NARROW_WIDTH;
use crate::geometry::Point;
use crate::layout::{Direction, Sheet};

/// The largest design that is always shown whole at a legible size. A larger one may overflow its sheet, so the reader must scroll or zoom.
pub const MAX_FITTED_NODES: usize = 40;

/// The width of the stage in a window of 1440 by 900 pixels. A picture that may widen is arranged as it would be there.
const STAGE_WIDTH: f64 = 1326.0;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Flow {
    Across,
    Down,
    Stack,
}

/// The labels and columns that a design has on a sheet.
#[derive(Clone, Copy)]
pub(super) struct Form {
    detail: Detail,
    stacks_chains: bool,
}

impl Form {
    pub(super) fn applied_to(self, drawing: &Drawing) -> Drawing {
        let drawing = drawing.abridged(self.detail);
        self.stacks_chains.then(|| drawing.with_stacked_chains()).flatten().unwrap_or(drawing)
    }
}

/// A sheet, and the room for cards on it.
struct Search<'a> {
    sheet: &'a Sheet,
    room: Point,
    /// The width beyond which a design is too wide.
    max_width: f64,
    is_large: bool,
    best: (f64, Form, Drawing, Draft),
}

pub(super) fn best(drawing: &Drawing, sheet: &Sheet, room: Point) -> (Form, Drawing, Draft) {
    let is_narrow = sheet.width < NARROW_WIDTH;
    let may_widen = sheet.direction == Some(Direction::Across) && !sheet.is_canvas;
    let form = Form { detail: Detail::Full, stacks_chains: false };
    let mut search = Search {
        sheet,
        room,
        max_width: if may_widen { room.x.max(STAGE_WIDTH) } else { room.x },
        is_large: drawing.cards.len() > MAX_FITTED_NODES,
        best: (f64::INFINITY, form, Drawing::default(), Draft::default()),
    };
    // No edit turns a canvas.
    let direction = sheet.direction.or(sheet.is_canvas.then_some(if is_narrow {
        Direction::Down
    } else {
        Direction::Across
    }));
    let mut fits_across = false;
    for &detail in drawing.details().iter().filter(|_| direction != Some(Direction::Down)) {
        fits_across |= search.try_across(drawing, detail);
    }
    if direction.map_or(is_narrow || !fits_across, |direction| direction == Direction::Down) {
        for &detail in drawing.details() {
            let form = Form { detail, ..form };
            let drawing = form.applied_to(drawing);
            search.try_densities(&drawing, form, Flow::Down);
            search.try_densities(&drawing, form, Flow::Stack);
        }
    }
    let (_, form, drawing, draft) = search.best;
    (form, drawing, draft)
}

impl Search<'_> {
    /// True if the design fits the width from left to right.
    fn try_across(&mut self, drawing: &Drawing, detail: Detail) -> bool {
        let form = Form { detail, stacks_chains: false };
        if self.handicap(form, Flow::Across, Density::Roomy) >= self.best.0 {
            return false;
        }
        let drawing = form.applied_to(drawing);
        // Only the width decides, so that the stage and a picture of another height agree.
        let stacked = drawing.with_stacked_chains().filter(|_| {
            !self.sheet.is_canvas
                && layers::draft(&drawing, Density::Wrapped, false, Point::default()).size.x
                    > self.max_width
        });
        let form = Form { stacks_chains: stacked.is_some(), ..form };
        self.try_densities(stacked.as_ref().unwrap_or(&drawing), form, Flow::Across)
    }

    /// Keeps the best draft. Returns true if one fits the width with its labels at their wires.
    fn try_densities(&mut self, drawing: &Drawing, form: Form, flow: Flow) -> bool {
        let mut fits = false;
        for density in Density::ALL {
            let handicap = self.handicap(form, flow, density);
            if handicap >= self.best.0 {
                break;
            } else if self.is_large && density != Density::Compact {
                continue;
            }
            let draft = match flow {
                Flow::Stack => stack::draft(drawing, density, self.room.x),
                Flow::Across | Flow::Down => {
                    layers::draft(drawing, density, flow == Flow::Down, self.room)
                }
            };
            fits |= draft.size.x <= self.max_width + 0.01 && density < Density::Noted;
            let cost = handicap + self.misfit(&draft, drawing);
            if cost < self.best.0 {
                self.best = (cost, form, drawing.clone(), draft);
            }
        }
        fits
    }

    /// The cost of a draft even if it fits. For scale, a draft that is twice as tall as its sheet costs about 0.55.
    fn handicap(&self, form: Form, flow: Flow, density: Density) -> f64 {
        let of_flow = match flow {
            Flow::Across => 0.0,
            Flow::Down => 0.16,
            Flow::Stack if self.sheet.width < NARROW_WIDTH => 0.3,
            Flow::Stack => 0.5,
        };
        let of_density = match density {
            Density::Roomy => 0.0,
            Density::Wrapped => 0.05,
            Density::Short => 0.14,
            Density::Compact => 0.22,
            Density::Noted => 0.9,
        };
        of_flow + of_density + 0.5 * f64::from(form.detail == Detail::Compact)
    }

    /// The cost of a draft's scrolling or shrinking, of the bands that it lacks, and of staggered cards.
    fn misfit(&self, draft: &Draft, drawing: &Drawing) -> f64 {
        let Self { sheet, room, .. } = *self;
        let excess = |ratio: f64| if ratio > 1.0001 { 0.15 + 0.6 * libm::log(ratio) } else { 0.0 };
        let wide = excess(draft.size.x / self.max_width);
        let widened = 0.5 * excess(draft.size.x.min(self.max_width) / room.x);
        // A `Layout` must find the same draft again on a sheet of its own size.
        let is_layout = sheet.is_canvas && sheet.direction.is_some();
        let tall = excess(draft.full_height(drawing, sheet.width) / room.y) * f64::from(!is_layout);
        let is_narrow = sheet.width < NARROW_WIDTH;
        let may_overflow = !is_layout
            && (sheet.is_canvas && !is_narrow || self.is_large || sheet.direction.is_some());
        let overflow = if may_overflow { tall.max(1.3 * wide) } else { tall + 1e4 * wide };
        let lacks_bands = drawing.zones.len() > 1 && !draft.plan.has_bands;
        let needs_order =
            is_narrow || drawing.cards.iter().any(|card| !card.design.steps.is_empty());
        overflow
            + widened
            + 0.7 * f64::from(lacks_bands)
            + f64::from(draft.is_staggered) * if needs_order { 0.7 } else { 0.2 }
    }
}
