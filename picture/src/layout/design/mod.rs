//! Sizes a design by its text. Every call ends in a straight stretch of its own, the inlet, which has the room for its labels.
//!
//! ```text
//! density: the steps by which text gives way
//! card:    the inside of a card
//! load:    its meter
//! cells:   its weak points
//! inlets:  where calls arrive at their cards
//! layers:  the cards on the grid, across or down
//! lanes:   the places at which wires change their levels
//! routes:  the wires between those layers
//! stack:   one card below the other, for a narrow sheet
//! choice:  the detail, flow and density that suit a sheet
//! ```

mod card;
pub(crate) mod cells;
mod choice;
mod density;
mod inlets;
mod lanes;
mod layers;
mod load;
mod routes;
mod stack;

pub use choice::MAX_FITTED_NODES;
use netsplit_replay::figures::drawing::Drawing;

use super::grid::Grid;
use super::{Placement, Sheet, Track};
use crate::figure::text::latency_lines;
use crate::geometry::{Point, Rect};
pub(crate) use card::{BADGE_WIDTH, CardContent, CardPlan};
use density::LabelRoom;
pub(crate) use density::{Density, TextBlock, WIRE_CLEARANCE};

/// The width of a card that has a row of the sheet to itself, in ems.
const WIDE_CARD: f64 = 30.0;

/// The room beside an inlet.
#[derive(Clone, Copy)]
pub(crate) struct LabelSlots {
    /// The middle of the inlet.
    pub center: Point,
    pub is_upright: bool,
    /// The sizes of the room for the policies, and for a condition on the other side.
    pub sizes: [Point; 2],
}

impl LabelSlots {
    fn new(center: Point, room: LabelRoom, is_upright: bool) -> Self {
        let sizes = if is_upright {
            [room.after, room.before]
                .map(|width| Point::new(width - 2.5 * WIRE_CLEARANCE, room.length - 5.0))
        } else {
            [(room.before, 12.0), (room.after, 8.0)]
                .map(|(height, margins)| Point::new(room.length - margins, height - WIRE_CLEARANCE))
        };
        Self { center, is_upright, sizes }
    }
}

/// The wires of a call.
#[derive(Clone, Default)]
pub(crate) struct CallPlan {
    /// The corners of each wire, and its band if the call has a wire in several.
    pub strands: Vec<(Option<u32>, Vec<Point>)>,
    pub slots: Option<LabelSlots>,
    /// The points at which a dotted line ties parallel wires to their one label.
    pub tie: Vec<Point>,
}

/// What the painter needs of a design's layout, besides the boxes of its cards.
#[derive(Clone, Default)]
pub(crate) struct DesignPlan {
    pub density: Density,
    pub has_bands: bool,
    pub cards: Vec<CardPlan>,
    pub calls: Vec<CallPlan>,
    /// The top of the notes.
    pub bottom: f64,
}

/// One way to lay out a design, from the origin.
#[derive(Clone, Default)]
struct Draft {
    plan: DesignPlan,
    size: Point,
    is_vertical: bool,
    is_staggered: bool,
    cards: Vec<Rect>,
    frames: Vec<(usize, Rect)>,
}

impl DesignPlan {
    /// The lines below the cards that state the latencies between regions.
    pub(crate) fn latency_lines(&self, drawing: &Drawing, width: f64) -> Vec<String> {
        let is_stated =
            self.has_bands && drawing.design.is_some_and(|view| view.has_linked_latencies);
        if is_stated { Vec::new() } else { latency_lines(drawing, width, self.density.em()) }
    }
}

impl Draft {
    /// The height with the notes that the design itself needs.
    fn full_height(&self, drawing: &Drawing, width: f64) -> f64 {
        let density = self.plan.density;
        let notes = drawing.wires.iter().filter(|wire| density.is_note(&wire.design));
        let lines = notes.count() + self.plan.latency_lines(drawing, width).len();
        self.size.y + lines as f64 * density.row_height()
    }

    fn shift(&mut self, dx: f64, dy: f64) {
        for rect in self.cards.iter_mut().chain(self.frames.iter_mut().map(|(_, frame)| frame)) {
            *rect = rect.shifted(dx, dy);
        }
        for call in &mut self.plan.calls {
            let corners = call.strands.iter_mut().flat_map(|(_, corners)| corners);
            for point in corners
                .chain(&mut call.tie)
                .chain(call.slots.as_mut().map(|slots| &mut slots.center))
            {
                *point = point.shifted(dx, dy);
            }
        }
    }
}

/// The design with the labels and columns that suit the sheet, and its places. Those are the places of `earlier`, if there is one.
pub(super) fn place(
    drawing: &Drawing,
    earlier: Option<&Drawing>,
    sheet: &Sheet,
) -> (Drawing, Placement) {
    let margins = sheet.inner(drawing, sheet.min_em(), (0.0, 0.0));
    let frame = Point::new(2.0 * margins.x, margins.y.ceil() + margins.x);
    let room = Point::new(sheet.width - frame.x, (sheet.heights.1 - frame.y).max(1.0));
    let (form, model, mut draft) = choice::best(earlier.unwrap_or(drawing), sheet, room);
    let is_cropped = sheet.is_canvas && sheet.direction.is_none();
    let least =
        if is_cropped { Point::default() } else { Point::new(sheet.width, sheet.heights.0) };
    let width = least.x.max((draft.size.x + frame.x - 0.01).ceil());
    let needed = (draft.full_height(&model, width) + frame.y).ceil();
    let size = (width, least.y.max(needed));
    let top = margins.y.ceil() + ((size.1 - needed) / 2.0).floor();
    draft.shift(((width - draft.size.x) / 2.0).round(), top);
    draft.plan.bottom = top + draft.size.y;
    let placement = Placement {
        size,
        em: draft.plan.density.em(),
        is_vertical: draft.is_vertical,
        token_radius: 0.6,
        cards: draft.cards,
        frames: draft.frames,
        grid: Grid::default(),
        design: Some(draft.plan),
    };
    (if earlier.is_some() { form.applied_to(drawing) } else { model }, placement)
}

impl DesignPlan {
    /// By call: the track of each of its wires.
    pub(crate) fn tracks(&self) -> Vec<Vec<Track>> {
        let tracks = |call: &CallPlan| {
            call.strands.iter().map(|(_, corners)| Track::through(corners)).collect()
        };
        self.calls.iter().map(tracks).collect()
    }
}
