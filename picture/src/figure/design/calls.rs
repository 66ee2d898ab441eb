//! The calls of a design. Policies stand above a level wire and right of an upright one, and conditions on the other side.

use netsplit_replay::figures::architecture::blueprint::label_text;
use netsplit_replay::figures::drawing::{Drawing, Emphasis, Label, Style, Wire};
use netsplit_scenario::scenario::phrase::Phrase;

use super::notes::Notes;
use crate::figure::canvas::{Canvas, Layer, Paint, Path};
use crate::figure::targets::add_tooltip;
use crate::figure::text::{Font, color_class};
use crate::figure::wires::{Strokes, curve_path};
use crate::geometry::{Point, Rect};
use crate::layout::Track;
use crate::layout::design::{DesignPlan, LabelSlots, TextBlock, WIRE_CLEARANCE};
use crate::scene::Anchor;

const WIRE_WIDTH: f64 = 1.5;
const COMPACT_WIRE_WIDTH: f64 = 1.0;

/// The line lengths that a label tries where no room is reserved for it, in ems.
const LINE_LENGTHS: [f64; 3] = [16.0, 8.5, 4.8];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Policies,
    Conditions,
}

pub(super) fn draw_wires(
    canvas: &mut Canvas,
    drawing: &Drawing,
    plan: &DesignPlan,
    tracks: &[Vec<Track>],
) {
    canvas.layer = Layer::Wires;
    let mut strokes = Strokes::default();
    for (wire, tracks) in drawing.wires.iter().zip(tracks) {
        let [from, to] = wire.ends.map(|card| &drawing.cards[card as usize]);
        for track in tracks {
            let is_thin = wire.design.is_compact && wire.emphasis != Emphasis::OnPath;
            let width = if is_thin { COMPACT_WIRE_WIDTH } else { WIRE_WIDTH };
            strokes.add(wire, &track.curve, (canvas.em, width), true);
            canvas.targets.add_connection(
                (&from.id, &from.name.text),
                (&to.id, &to.name.text),
                curve_path(&track.curve).0,
            );
            if wire.design.is_compact {
                let settings = label_text(wire.design.phrases());
                add_tooltip(&mut canvas.targets.connections, &drawing.call_name(wire), &settings);
            }
        }
    }
    strokes.draw(canvas);
    for call in &plan.calls {
        if let [first, .., last] = call.tie[..] {
            canvas.draw_path(Paint::Class("f-tie"), Path::polyline(&[first, last]));

            for point in &call.tie {
                canvas.draw_circle(Paint::Class("f-knot"), *point, 3.0);
            }
        }
    }
}

/// One of the two labels of a call.
struct CallLabel<'a> {
    wire: &'a Wire,
    slots: Option<LabelSlots>,
    track: &'a Track,
    side: Side,
    style: Style,
    phrases: Vec<Phrase>,
}

/// A label's lines and their place.
struct Spot {
    lines: Vec<String>,
    rect: Rect,
    anchor: Anchor,
    /// True if the place is wide enough for bold text.
    fits_bold: bool,
}

/// The box of a text beside a point of a wire.
fn beside(at: Point, is_upright: bool, side: Side, size: Point) -> (Rect, Anchor) {
    let dx = size.x / 2.0 + 1.7 * WIRE_CLEARANCE;
    let dy = size.y / 2.0 + WIRE_CLEARANCE;
    let (center, anchor) = match (is_upright, side) {
        (true, Side::Policies) => (at.shifted(dx, 0.0), Anchor::Start),
        (true, Side::Conditions) => (at.shifted(-dx, 0.0), Anchor::End),
        (false, Side::Policies) => (at.shifted(0.0, -dy), Anchor::Middle),
        (false, Side::Conditions) => (at.shifted(0.0, dy), Anchor::Middle),
    };
    (Rect::around(center, size.x, size.y), anchor)
}

fn bold(font: Font) -> Font {
    Font { is_bold: true, ..font }
}

impl CallLabel<'_> {
    fn reserved_box(&self) -> Option<Rect> {
        self.slots.map(|slots| {
            beside(slots.center, slots.is_upright, self.side, slots.sizes[self.side as usize]).0
        })
    }

    /// The label within the room that the layout has reserved.
    fn in_slot(&self, font: Font) -> Option<Spot> {
        let slots = self.slots?;
        let room = slots.sizes[self.side as usize];
        let mut blocks = [false, true]
            .into_iter()
            .map(|is_short| TextBlock::wrap(&self.phrases, is_short, font, room.x));
        let block =
            blocks.find(|block| block.size.x <= room.x + 0.1 && block.size.y <= room.y + 0.1)?;
        let fits_bold =
            self.style != Style::Plain && bold(font).max_line_width(&block.lines) <= room.x;
        let width = Font { is_bold: fits_bold, ..font }.max_line_width(&block.lines);
        let (rect, anchor) =
            beside(slots.center, slots.is_upright, self.side, Point::new(width, block.size.y));
        Some(Spot { lines: block.lines, rect, anchor, fits_bold })
    }

    /// The label at a place beside its wire where it touches nothing.
    fn in_free_room(&self, canvas: &Canvas, font: Font) -> Option<Spot> {
        let slots = self.slots?;
        let forms = [false, true]
            .into_iter()
            .flat_map(|is_short| LINE_LENGTHS.map(|length| (is_short, length)));
        forms.into_iter().find_map(|(is_short, length)| {
            let TextBlock { lines, size } =
                TextBlock::wrap(&self.phrases, is_short, font, length * font.size);
            let size = Point::new(font.max_line_width(&lines), size.y);
            let (rect, anchor) = Some(beside(slots.center, slots.is_upright, self.side, size))
                .filter(|(rect, _)| canvas.is_free(rect.grown(3.0), ""))?;
            Some(Spot { lines, rect, anchor, fits_bold: false })
        })
    }

    fn draw(&self, canvas: &mut Canvas, drawing: &Drawing, font: Font, spot: &Spot) {
        let (dx, dy) = if canvas.is_narrow() { (10.0, 5.0) } else { (14.0, 8.0) };
        let pill = Rect::around(spot.rect.center(), spot.rect.width + dx, spot.rect.height + dy);
        if self.style == Style::Active {
            canvas.draw_rect(Paint::Class("f-row is-changed"), pill, 8.0);
        } else if drawing.is_dense && drawing.zones.len() < 2 {
            // In a very large design, a long call may run behind other labels.
            canvas.draw_rect(Paint::Class("p-ground"), spot.rect, 2.0);
        }
        let is_ink = self.style == Style::Plain && !self.wire.design.is_compact;
        let class = if is_ink { "p-live" } else { color_class(self.style) };
        canvas.draw_text_lines(
            Font { is_bold: spot.fits_bold, ..font },
            class,
            (spot.rect, spot.anchor),
            &spot.lines,
        );
        let [from, to] = self.wire.ends.map(|card| &drawing.cards[card as usize]);
        canvas.targets.add_connection_label(
            (&from.id, &from.name.text),
            (&to.id, &to.name.text),
            pill,
        );
    }

    /// Moves the text to a note, and leaves its marker at the wire.
    fn draw_as_note(
        mut self,
        canvas: &mut Canvas,
        drawing: &Drawing,
        font: Font,
        reserved: &[Rect],
        notes: &mut Notes,
    ) {
        let marker =
            notes.add(self.style, &drawing.call_name(self.wire), &label_text(&self.phrases));
        self.phrases = vec![Phrase::new(&marker)];
        let spot = self
            .in_slot(font)
            .or_else(|| canvas.draw_avoiding(reserved, &|canvas| self.in_free_room(canvas, font)))
            .unwrap_or_else(|| {
                let on_wire = |share| {
                    Rect::around(
                        self.track.curve.point_at(share),
                        font.width(&marker),
                        font.line_height(),
                    )
                };
                let mut places = (1..20).rev().map(|step| on_wire(f64::from(step) / 20.0));
                let free = places.find(|rect| {
                    canvas.taken.iter().all(|other| !other.overlaps(&rect.grown(2.0)))
                });
                let rect = free.unwrap_or_else(|| on_wire(0.5));
                canvas.draw_rect(Paint::Class("p-ground"), rect.grown(1.0), 2.0);
                Spot { lines: vec![marker], rect, anchor: Anchor::Middle, fits_bold: false }
            });
        self.draw(canvas, drawing, font, &spot);
    }
}

/// What has happened to a call at this instant, such as an open breaker.
fn state_of(wire: &Wire) -> Label {
    if wire.is_cut {
        Label { style: Style::Bad, text: "partition".to_owned() }
    } else {
        wire.label.clone()
    }
}

/// Writes the policies and the sliders' values of every call. They keep clear of the `spare_rows`, into which cards may grow.
pub(super) fn draw_labels(
    canvas: &mut Canvas,
    drawing: &Drawing,
    (plan, tracks): (&DesignPlan, &[Vec<Track>]),
    spare_rows: &[Rect],
    notes: &mut Notes,
) {
    let font = plan.density.font();
    let mut pending = Vec::new();
    for side in [Side::Policies, Side::Conditions] {
        for ((wire, call), tracks) in drawing.wires.iter().zip(&plan.calls).zip(tracks) {
            let (style, phrases) = match side {
                Side::Policies if wire.design.is_changed => (Style::Active, wire.design.label()),
                Side::Policies => (Style::Plain, wire.design.label()),
                Side::Conditions => (Style::Waiting, Phrase::each(&wire.design.conditions)),
            };
            let label =
                CallLabel { wire, slots: call.slots, track: &tracks[0], side, style, phrases };
            match label.in_slot(font) {
                _ if label.phrases.is_empty() => {}
                Some(spot) => label.draw(canvas, drawing, font, &spot),
                None => pending.push(label),
            }
        }
    }
    // Notes are numbered along the flow.
    netsplit_base::sort::by_key(&mut pending, |label| [label.wire.ends[1], label.wire.ends[0]]);
    let mut pending = pending.into_iter();
    while let Some(label) = pending.next() {
        let reserved: Vec<_> = pending
            .as_slice()
            .iter()
            .filter_map(CallLabel::reserved_box)
            .chain(spare_rows.iter().copied())
            .collect();
        match canvas.draw_avoiding(&reserved, &|canvas| label.in_free_room(canvas, font)) {
            Some(spot) => label.draw(canvas, drawing, font, &spot),
            None => label.draw_as_note(canvas, drawing, font, &reserved, notes),
        }
    }
}

/// Writes the state of each call where there is room. It comes and goes during playback, so it gets no note.
pub(super) fn draw_states(
    canvas: &mut Canvas,
    drawing: &Drawing,
    plan: &DesignPlan,
    tracks: &[Vec<Track>],
) {
    let font = plan.density.font();
    for ((wire, call), tracks) in drawing.wires.iter().zip(&plan.calls).zip(tracks) {
        let Label { style, text } = state_of(wire);
        if text.is_empty() {
            continue;
        }
        let mut slots = call.slots;
        if let Some(slots) = slots.as_mut().filter(|_| !wire.design.conditions.is_empty()) {
            let (dx, dy) = if slots.is_upright {
                (-bold(font).width(&wire.design.conditions.join(", ")) - font.size, 0.0)
            } else {
                (0.0, font.line_height() + 3.0)
            };
            slots.center = slots.center.shifted(dx, dy);
        }
        let label = CallLabel {
            wire,
            slots,
            track: &tracks[0],
            side: Side::Conditions,
            style,
            phrases: vec![Phrase::new(&text)],
        };
        let reserved = label.in_slot(font).filter(|spot| canvas.is_free(spot.rect, ""));
        if let Some(spot) = reserved.or_else(|| label.in_free_room(canvas, font)) {
            label.draw(canvas, drawing, font, &spot);
        }
    }
}
