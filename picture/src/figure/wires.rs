//! Draws the wires between cards: calls as lines, events as dashes, and each with an arrow towards its callee.

use netsplit_base::sort;
use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Drawing, Emphasis, Style, Wire};

use super::canvas::{Canvas, Layer, Paint, Path};
use super::card::CardLayout;
use super::symbols::SIDES;
use crate::curve::Curve;
use crate::geometry::Rect;
use crate::layout::Track;

/// With more wires than this, they are thin.
const MAX_THICK_WIRES: usize = 12;

/// A wire up to this width, in pixels, has a pale arrowhead.
const THIN: f64 = 1.0;

/// The classes of the wires on the way to a problem.
const DARK_CALL: &str = "f-call is-on-path";
const DARK_EVENT: &str = "f-call f-event is-on-path";

/// The classes of a design's call that differs from the design beside it, and of one whose link has a raised slider.
const CHANGED_CALL: &str = "f-call is-changed";
const DEGRADED_CALL: &str = "f-call is-degraded";

/// The class, the width and the prominence of a wire.
type Look = (&'static str, f64, Prominence);

/// The wires that share a look, and their arrowheads. One path draws all of them.
#[derive(Default)]
pub(crate) struct Strokes(Vec<(Look, Path, Path)>);

impl Strokes {
    /// Adds a call or an event, or else a link between peers, which has no direction.
    pub(crate) fn add(
        &mut self,
        wire: &Wire,
        curve: &Curve,
        (em, width): (f64, f64),
        is_directed: bool,
    ) {
        let (class, width) = match (wire.is_event, wire.emphasis == Emphasis::OnPath) {
            _ if wire.is_cut => ("f-cut", 1.5),
            _ if wire.design.is_changed => (CHANGED_CALL, width),
            (false, _) if !wire.design.conditions.is_empty() => (DEGRADED_CALL, width),
            _ if !is_directed || wire.emphasis == Emphasis::Idle && !wire.design.is_compact => {
                ("f-call f-peer", width.min(em * 0.18))
            }
            (false, false) if wire.design.is_compact => ("f-call is-compact", width),
            (true, false) if wire.design.is_compact => ("f-call f-event is-compact", width),
            (false, false) => ("f-call", width),
            (false, true) => (DARK_CALL, width * 1.4),
            (true, false) => ("f-call f-event", width),
            (true, true) => (DARK_EVENT, width * 1.4),
        };
        let look = (class, width, wire.prominence);
        let index = self.0.iter().position(|stroke| stroke.0 == look).unwrap_or_else(|| {
            self.0.push((look, Path::default(), Path::default()));
            self.0.len() - 1
        });
        let (_, lines, heads) = &mut self.0[index];
        add_curve(lines, curve);
        if let Some(last) = curve.segments().next_back().filter(|_| is_directed) {
            let length = width + em * 0.42;
            let base = last[3].towards(last[2], length / last[3].distance(last[2]).max(1e-6));
            let (dx, dy) = ((last[3].y - base.y) * 0.6, (base.x - last[3].x) * 0.6);
            heads.add_polyline(&[base.shifted(dx, dy), last[3], base.shifted(-dx, -dy)]);
        }
    }

    pub(crate) fn draw(mut self, canvas: &mut Canvas) {
        // Wires overlap at a junction, where a dark path must stay on top.
        sort::by_key(&mut self.0, |((class, ..), ..)| {
            [DARK_CALL, DARK_EVENT, CHANGED_CALL, DEGRADED_CALL].contains(class)
        });
        let mut all_heads = Path::default();
        for ((class, width, prominence), lines, heads) in self.0 {
            canvas.draw_mark(prominence, |canvas| {
                canvas.stroke(Paint::Class(class), lines, width);
                match class {
                    CHANGED_CALL => canvas.draw_path(Paint::Solid(Style::Active), heads),
                    DEGRADED_CALL => canvas.draw_path(Paint::Solid(Style::Waiting), heads),
                    _ if width <= THIN || prominence == Prominence::Dimmed => {
                        canvas.draw_path(Paint::Class("f-head is-compact"), heads);
                    }
                    _ => all_heads.0.push_str(&heads.0),
                }
            });
        }
        canvas.draw_path(Paint::Class("f-head"), all_heads);
    }
}

pub(super) fn curve_path(curve: &Curve) -> Path {
    let mut path = Path::default();
    add_curve(&mut path, curve);
    path
}

fn add_curve(path: &mut Path, curve: &Curve) {
    for (index, segment) in curve.segments().enumerate() {
        if index == 0 {
            path.add('M', &segment[..1]);
        }
        let is_straight = segment[0].x == segment[3].x && segment[1].x == segment[0].x
            || segment[0].y == segment[3].y && segment[1].y == segment[0].y;
        if is_straight { path.add('L', &segment[3..]) } else { path.add('C', &segment[1..]) }
    }
}

pub(super) fn draw(
    canvas: &mut Canvas,
    drawing: &Drawing,
    cards: &[CardLayout<'_>],
    tracks: &[Track],
) {
    canvas.layer = Layer::Wires;
    let is_thin = drawing.is_dense || drawing.wires.len() > MAX_THICK_WIRES;
    let width = canvas.em * if is_thin { 0.14 } else { 0.26 };
    let mut strokes = Strokes::default();
    for (wire, track) in drawing.wires.iter().zip(tracks) {
        let [from, to] = wire.ends.map(|card| &cards[card as usize]);
        if from.is_absent() || to.is_absent() || wire.emphasis == Emphasis::Hidden && !wire.is_cut {
            continue;
        }
        // Wires between shards come and go with the keys that move.
        let is_migration = from.card.shard.is_some();
        strokes.add(
            wire,
            &track.curve,
            (canvas.em, width),
            from.card.node != to.card.node && !is_migration,
        );
        if !is_migration {
            canvas.segments.extend(track.curve.chords());
            canvas.targets.add_connection(
                (&from.card.id, &from.card.name.text),
                (&to.card.id, &to.card.name.text),
                curve_path(&track.curve).0,
            );
        }
    }
    strokes.draw(canvas);
}

/// Writes the labels of the wires, problems first. A latency or packet loss is written once for each column that its wires leave. A plain
/// label is left out if it would hide a wire.
pub(super) fn draw_labels(canvas: &mut Canvas, drawing: &Drawing, tracks: &[Track]) {
    let has_label = |(wire, _): &(&Wire, &Track)| {
        let is_listed = wire.label.style == Style::Network
            && !drawing.latencies.is_empty()
            && wire.junctions != [false; 2];
        !wire.label.text.is_empty() && wire.emphasis != Emphasis::Hidden && !is_listed
    };
    let labelled: Vec<_> = drawing.wires.iter().zip(tracks).filter(has_label).collect();
    let shares_label = |wire: &Wire, other: &Wire| {
        matches!(wire.label.style, Style::Network | Style::Waiting)
            && wire.label == other.label
            && drawing.column_of(wire.ends[0]) == drawing.column_of(other.ends[0])
    };
    for (index, (wire, track)) in labelled.iter().enumerate() {
        if wire.label.style == Style::Plain
            || labelled[..index].iter().any(|(other, _)| shares_label(wire, other))
        {
            continue;
        }
        let others = labelled[index + 1..].iter().filter(|(other, _)| shares_label(wire, other));
        canvas.place_label_over_lines(None, &mut |canvas| {
            try_label(canvas, wire, track)
                || others.clone().any(|(wire, track)| try_label(canvas, wire, track))
        });
    }
    for (wire, track) in labelled.iter().filter(|(wire, _)| wire.label.style == Style::Plain) {
        try_label(canvas, wire, track);
    }
}

/// Writes a wire's label beside its middle, or else a little before or after it.
fn try_label(canvas: &mut Canvas, wire: &Wire, track: &Track) -> bool {
    let size = canvas.token_radius() * if wire.label.style == Style::Plain { 0.6 } else { 1.4 };
    [0.0, 0.25, -0.25].into_iter().any(|shift| {
        let at =
            track.curve.point_at(track.middle + shift * track.gap / track.curve.length().max(1.0));
        let around = Rect::around(at, size, size);
        canvas.draw_mark(wire.prominence, |canvas| {
            canvas.try_label_beside(&wire.label, around, &SIDES)
        })
    })
}
