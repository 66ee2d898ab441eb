//! Draws the markers of requests and messages, and their labels.

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Label, Style, Token};

use super::canvas::{Canvas, Layer, Paint};
use super::symbols::{self, SIDES};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The radius of a timer's ring, relative to that of its marker.
const TIMER_SCALE: f64 = 1.28;

/// The smallest radius, in ems, of a marker that shows its letter and its timer.
const MIN_DETAILED_RADIUS: f64 = 0.55;

/// The disc of a token.
pub(super) struct Marker<'a> {
    token: &'a Token,
    center: Point,
    radius: f64,
}

impl<'a> Marker<'a> {
    /// A marker near `at` that covers no text. A protocol message has half the radius of a request.
    pub(super) fn new(canvas: &Canvas, token: &'a Token, at: Point, radius: f64) -> Self {
        let scale = ring_scale(token);
        let radius = radius * if token.attempt == 0 { 0.5 } else { 1.0 };
        let (center, reach) = symbols::disc_avoiding_text(canvas, at, radius * scale);
        Self { token, center, radius: reach / scale }
    }

    /// Shrinks the marker until it touches none of the others; `None` if less than half of it would remain.
    pub(super) fn clear_of(self, others: &[Self]) -> Option<Self> {
        let room = |other: &Self| {
            let distance = self.center.distance(other.center);
            (distance - other.radius * ring_scale(other.token)) / ring_scale(self.token)
        };
        let radius = others.iter().map(room).fold(self.radius, f64::min);
        (radius > self.radius / 2.0).then_some(Self { radius, ..self })
    }

    fn bounds(&self) -> Rect {
        Rect::around(self.center, self.radius * 2.3, self.radius * 2.3)
    }
}

fn ring_scale(token: &Token) -> f64 {
    if token.timer.is_some() || token.is_followed { TIMER_SCALE } else { 1.0 }
}

/// The tokens in the order in which they get room: the followed request, the failures, and then the others.
pub(super) fn by_importance(tokens: &[Token]) -> Vec<&Token> {
    let mut ranks = [Vec::new(), Vec::new(), Vec::new()];
    for token in tokens {
        let rank =
            if token.is_followed { 0 } else { 1 + usize::from(token.label.style != Style::Bad) };
        ranks[rank].push(token);
    }
    ranks.concat()
}

/// Draws markers, with earlier ones on top of later ones.
pub(super) fn draw(canvas: &mut Canvas, markers: &[Marker<'_>]) {
    canvas.layer = Layer::Tokens;
    for (index, marker) in markers.iter().enumerate().rev() {
        let is_covered = markers[..index]
            .iter()
            .any(|other| other.center.distance(marker.center) < other.radius + marker.radius * 0.7);
        canvas.draw_mark(marker.token.prominence, |canvas| draw_marker(canvas, marker, is_covered));
    }
}

fn draw_marker(canvas: &mut Canvas, marker: &Marker<'_>, is_covered: bool) {
    let Marker { token, center, radius } = *marker;
    let style = token.label.style;
    let is_detailed = radius >= canvas.em * MIN_DETAILED_RADIUS;
    canvas.draw_circle(Paint::Class("p-ground"), center, radius + (radius * 0.3).min(2.0));
    symbols::draw_status_disc(canvas, style, center, radius);
    if is_detailed && !is_covered {
        let symbol =
            if style == Style::Repeat { token.attempt.to_string() } else { token.initial.clone() };
        let place = (center, Anchor::Middle);
        canvas.draw_text(canvas.name_font(), "f-text-inverse", place, radius * 3.0, &symbol);
    }
    if let Some(message) = &token.message {
        canvas.targets.add_token(message, center, radius);
    }
    if let Some(left) = token.timer.filter(|_| is_detailed) {
        symbols::draw_timer(canvas, center, radius * TIMER_SCALE, left);
    } else if token.is_followed {
        canvas.draw_circle(Paint::Line(style), center, radius * TIMER_SCALE);
    }
}

/// Writes each distinct label once, beside one of the markers that have it.
pub(super) fn draw_labels(canvas: &mut Canvas, markers: &[Marker<'_>]) {
    canvas.layer = Layer::Labels;
    canvas.taken.append(&mut canvas.contents);
    canvas.taken.extend(markers.iter().map(Marker::bounds));
    let mut handled = vec![""];
    let (dimmed, lit): (Vec<_>, Vec<_>) =
        markers.iter().partition(|marker| marker.token.prominence == Prominence::Dimmed);
    let markers = [lit, dimmed].concat();
    for marker in &markers {
        let Token { label, is_followed, .. } = marker.token;
        let has_same_label = |other: &&Marker<'_>| other.token.label.text == label.text;
        let mut write = |label: &Label, owners: &[&Marker<'_>]| {
            canvas.place_label_over_lines(None, &mut |canvas| {
                owners.iter().any(|owner| {
                    canvas.draw_mark(owner.token.prominence, |canvas| {
                        canvas.try_label_beside(label, owner.bounds(), &SIDES)
                    })
                })
            })
        };
        if *is_followed && !label.text.is_empty() && write(label, &[marker]) {
            handled.push(&label.text);
        } else if !handled.contains(&label.text.as_str()) {
            handled.push(&label.text);
            write(label, &markers.iter().copied().filter(has_same_label).collect::<Vec<_>>());
        }
    }
}
