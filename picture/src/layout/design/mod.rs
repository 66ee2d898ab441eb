//! Sizes a design by its text. Every call ends in a straight stretch of its own, the inlet, which has the room for its labels.
//!
//! ```text
//! density: the steps by which text gives way
//! card:    the inside of a card
//! inlets:  where calls arrive at their cards
//! layers:  the cards on the grid, across or down
//! routes:  the wires between those layers
//! stack:   one card below the other, for a narrow sheet
//! placed:  the cards at their author's positions
//! ```
//!
//! Each flow is drafted at each density, and the draft that suits the sheet best wins.

mod card;
mod density;
mod inlets;
mod layers;
mod placed;
mod routes;
mod stack;

use netsplit_replay::internal::drawing::Drawing;

use super::{Direction, Placement, Sheet, Track};
use crate::figure::canvas::NARROW_WIDTH;
use crate::figure::text::latency_lines;
use crate::geometry::{Point, Rect};
pub(crate) use card::{BADGE_WIDTH, CardContent, CardPlan};
use density::LabelRoom;
pub(crate) use density::{Density, TextBlock, WIRE_CLEARANCE};

/// A design with more nodes than this may be wider than its sheet, and is read by zooming.
const MAX_FITTED_NODES: usize = 40;

/// On a sheet below this height, as in an embed, a row that is shown at [`MIN_SCALE`] reads better than a column that scrolls.
const LOW_SHEET: f64 = 300.0;
const MIN_SCALE: f64 = 0.88;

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
    /// `None` among the author's positions, where a label has to find its room.
    pub slots: Option<LabelSlots>,
    /// The points at which a dotted line ties parallel wires to their one label.
    pub tie: Vec<Point>,
}

/// What the painter needs of a design's layout, besides the boxes of its cards.
#[derive(Clone, Default)]
pub(crate) struct DesignPlan {
    pub density: Density,
    pub has_bands: bool,
    /// True if the author has placed the nodes.
    pub is_placed: bool,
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

#[derive(Clone, Copy, PartialEq, Eq)]
enum Flow {
    Across,
    Down,
    Stack,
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
        let notes = drawing.wires.iter().filter(|wire| density.is_note(&wire.design.policies));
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

pub(super) fn place(drawing: &Drawing, sheet: &Sheet) -> Placement {
    let margins = sheet.inner(drawing, sheet.min_em(), (0.0, 0.0));
    let frame = Point::new(2.0 * margins.x, margins.y.ceil() + margins.x);
    let room = Point::new(sheet.width - frame.x, (sheet.heights.1 - frame.y).max(1.0));
    let automatic = best_draft(drawing, sheet, room);
    let mut draft = placed::draft(drawing, sheet, room, &automatic).unwrap_or(automatic);
    let is_cropped = sheet.is_canvas && (sheet.direction.is_none() || draft.plan.is_placed);
    let least =
        if is_cropped { Point::default() } else { Point::new(sheet.width, sheet.heights.0) };
    let width = least.x.max((draft.size.x + frame.x - 0.01).ceil());
    let needed = (draft.full_height(drawing, width) + frame.y).ceil();
    let size = (width, least.y.max(needed));
    let top = margins.y.ceil() + ((size.1 - needed) / 2.0).floor();
    draft.shift(((width - draft.size.x) / 2.0).round(), top);
    draft.plan.bottom = top + draft.size.y;
    Placement {
        size,
        em: draft.plan.density.em(),
        is_vertical: draft.is_vertical,
        token_radius: 0.6,
        cards: draft.cards,
        frames: draft.frames,
        grid: None,
        design: Some(draft.plan),
    }
}

fn best_draft(drawing: &Drawing, sheet: &Sheet, room: Point) -> Draft {
    let flows = match sheet.direction {
        Some(Direction::Across) => &[Flow::Across][..],
        Some(Direction::Down) => &[Flow::Down, Flow::Stack],
        None => &[Flow::Across, Flow::Down, Flow::Stack],
    };
    let is_large = drawing.cards.len() > MAX_FITTED_NODES;
    let mut best = (f64::INFINITY, Draft::default());
    for &flow in flows {
        for density in
            Density::ALL.into_iter().filter(|density| !is_large || *density == Density::Compact)
        {
            let handicap = handicap(flow, density, sheet);
            if handicap >= best.0 {
                break;
            }
            let draft = match flow {
                Flow::Stack => stack::draft(drawing, density, room.x),
                Flow::Across | Flow::Down => {
                    layers::draft(drawing, density, flow == Flow::Down, room.x)
                }
            };
            let cost = handicap + misfit(&draft, drawing, sheet, room);
            if cost < best.0 {
                best = (cost, draft);
            }
        }
    }
    best.1
}

/// The cost of a draft even if it fits. For scale, a draft that is twice as tall as its sheet costs about 0.55.
fn handicap(flow: Flow, density: Density, sheet: &Sheet) -> f64 {
    let of_flow = match flow {
        Flow::Across => 0.0,
        Flow::Down => 0.16,
        Flow::Stack if sheet.width < NARROW_WIDTH => 0.3,
        Flow::Stack => 0.5,
    };
    of_flow
        + match density {
            Density::Roomy => 0.0,
            Density::Wrapped => 0.05,
            Density::Short => 0.14,
            Density::Compact => 0.22,
            Density::Noted => 0.6,
        }
}

/// The cost of a draft's scrolling or shrinking, of the bands that it lacks, and of staggered cards.
fn misfit(draft: &Draft, drawing: &Drawing, sheet: &Sheet, room: Point) -> f64 {
    let excess = |ratio: f64| if ratio > 1.0001 { 0.15 + 0.6 * libm::log(ratio) } else { 0.0 };
    let wide = excess(draft.size.x / room.x);
    // A `Layout` must find the same draft again on a sheet of its own size.
    let is_free = sheet.direction.is_none();
    let tall = excess(draft.full_height(drawing, sheet.width) / room.y) * f64::from(is_free);
    let is_narrow = sheet.width < NARROW_WIDTH;
    // The diagram, which has no callout, keeps to the width that it is given.
    let may_shrink = !drawing.callout.text.is_empty()
        && sheet.heights.1 < LOW_SHEET
        && draft.size.x * MIN_SCALE <= room.x;
    let may_zoom = is_free
        && (may_shrink || sheet.is_canvas && !is_narrow || drawing.cards.len() > MAX_FITTED_NODES);
    let overflow = if may_zoom { tall.max(1.3 * wide) } else { tall + 1e4 * wide };
    let lacks_bands = drawing.zones.len() > 1 && !draft.plan.has_bands;
    let needs_order = is_narrow || drawing.cards.iter().any(|card| !card.design.steps.is_empty());
    overflow
        + 0.7 * f64::from(lacks_bands)
        + f64::from(draft.is_staggered) * if needs_order { 0.7 } else { 0.2 }
}

impl Placement {
    /// By call of a design: the track of each of its wires.
    pub(crate) fn design_tracks(&self, drawing: &Drawing, plan: &DesignPlan) -> Vec<Vec<Track>> {
        let calls = drawing.wires.iter().zip(&plan.calls);
        calls
            .map(|(wire, call)| {
                if plan.is_placed {
                    return vec![placed::track(&self.cards, wire.ends, plan.density)];
                }
                call.strands
                    .iter()
                    .map(|(_, corners)| Track::through(corners, self.is_vertical))
                    .collect()
            })
            .collect()
    }
}
