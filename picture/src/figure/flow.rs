//! Draws cards, the wires between them, and the requests on their way.

use netsplit_model::figures::ring::Ring;
use netsplit_model::internal::drawing::{Content, Drawing, Stop, Style, Token, Wire};

use super::canvas::{Canvas, Layer, Paint, Path};
use super::card::CardLayout;
use super::symbols::{self, SIDES};
use super::{columns, keys};
use crate::geometry::{Point, Rect};

/// A chain of cubic Bézier segments: a start point, followed by three points per segment.
struct WireCurve(Vec<Point>);

impl WireCurve {
    fn of(wire: &Wire, frames: &[CardLayout<'_>], canvas: &Canvas) -> Self {
        let frame = |index: usize| &frames[wire.path[index] as usize];
        let along = |point: Point, length: f64| {
            if canvas.is_narrow() { point.shifted(0.0, length) } else { point.shifted(length, 0.0) }
        };
        let distance = |from: Point, to: Point| {
            if canvas.is_narrow() { to.y - from.y } else { to.x - from.x }
        };
        let mut points = vec![frame(0).stop_position(Stop::Exit, 0, wire.path.last().copied())];
        if frame(0).card.column == frame(1).card.column {
            let (from, to) = (points[0], frame(1).stop_position(Stop::Exit, 0, None));
            let room = distance(from, Point::new(canvas.sheet.right(), canvas.sheet.bottom()))
                - canvas.em * 0.8;
            let reach = room.min(canvas.em * 6.5)
                * 1.3
                * (0.3 + from.distance(to) / canvas.sheet.height).min(1.0);
            return Self(vec![from, along(from, reach), along(to, reach), to]);
        }
        for index in 1..wire.path.len() {
            let stops = [Stop::Entrance, Stop::Exit]
                .into_iter()
                .take(1 + usize::from(index + 1 < wire.path.len()));
            for stop in stops {
                let (from, to) =
                    (points[points.len() - 1], frame(index).stop_position(stop, 0, None));
                let reach = (distance(from, to).abs() / 2.0).min(canvas.em * 7.0);
                points.extend([along(from, reach), along(to, -reach), to]);
            }
        }
        Self(points)
    }

    fn point_at(&self, share: f64) -> Point {
        let position = share.clamp(0.0, 0.9999) * (self.0.len() / 3) as f64;
        let mut points = self.0[position as usize * 3..][..4].to_vec();
        for count in (1..4).rev() {
            for index in 0..count {
                points[index] = points[index].towards(points[index + 1], position.fract());
            }
        }
        points[0]
    }

    fn add_to(&self, path: &mut Path) {
        path.add('M', &self.0[..1]);
        path.add('C', &self.0[1..]);
    }
}

/// Draws the cards, wires and tokens, and returns the box of the callout's subject.
pub(super) fn draw(
    canvas: &mut Canvas,
    drawing: &Drawing,
    ring: Option<&Ring>,
    area: Rect,
) -> Option<Rect> {
    let boxes = columns::lay_out_cards(canvas, drawing, area);
    let cards = drawing.cards.iter().zip(&boxes);
    let frames: Vec<_> = cards.map(|(card, rect)| CardLayout::new(canvas, card, *rect)).collect();
    let tracks: Vec<_> =
        drawing.wires.iter().map(|wire| WireCurve::of(wire, &frames, canvas)).collect();
    draw_wires(canvas, drawing, &frames, &tracks);
    canvas.layer = Layer::Shapes;
    let longest_log = super::logs::longest_log(&drawing.cards);
    for frame in &frames {
        frame.draw(canvas, longest_log);
        if let Some(shard) = frame.card.shard {
            keys::draw_shard_stripe(canvas, shard, frame.rect);
        }
        if let Some(ring) =
            ring.filter(|_| frame.card.rows.iter().any(|row| row.content == Content::Keys))
        {
            keys::draw(canvas, ring, frame.body);
        }
    }
    canvas.draw_avoiding(&boxes, &|canvas| draw_gates(canvas, drawing, &tracks));
    for frame in &frames {
        frame.draw_labels(canvas, true, &boxes);
    }
    let mut partition_points = draw_partition_lines(canvas, &frames, area);
    // If no adjacent cards are on opposite sides, the partition's label goes on a blocked wire.
    let wire_curves = drawing.wires.iter().zip(&tracks);
    let partitioned_wires = wire_curves.filter(|(wire, _)| wire.label.style == Style::Bad);
    partition_points.extend(partitioned_wires.map(|(_, track)| track.point_at(0.5)));
    canvas.draw_avoiding(&boxes, &|canvas| {
        // On this layer, wires pass behind a label.
        canvas.layer = Layer::Labels;
        symbols::label_partition(canvas, &partition_points);
        canvas.layer = Layer::Shapes;
        label_wires(canvas, drawing, &tracks);
    });
    // Reserve part of the word budget for the labels beside requests.
    canvas.words += 6;
    for frame in &frames {
        frame.draw_labels(canvas, false, &boxes);
    }
    canvas.words -= 6;
    draw_tokens(canvas, drawing, &frames, &tracks);
    canvas.taken.extend(&boxes);
    drawing.subject.map(|card| boxes[card as usize])
}

/// Draws the requests on their wires and cards, with their reasons.
fn draw_tokens(
    canvas: &mut Canvas,
    drawing: &Drawing,
    frames: &[CardLayout<'_>],
    tracks: &[WireCurve],
) {
    let lane_offset = canvas.token_radius() * 1.15;
    let is_narrow = canvas.is_narrow();
    let token_position = |token: &Token| {
        let progress = symbols::ease_in_out(token.progress);
        if !token.is_on_wire {
            let [from, to] = token.way.map(|stop| {
                frames[token.place as usize].stop_position(stop, token.serial, token.callee)
            });
            return from.towards(to, progress);
        }
        // A rejected request turns back in front of its gate.
        let track = &tracks[token.place as usize];
        let has_gate = drawing.wires[token.place as usize].gate.is_some();
        let gate_clearance =
            (lane_offset * 1.4 / track.point_at(0.0).distance(track.point_at(1.0))).min(0.4);
        let [from, to] = token.way.map(|stop| {
            stop_fraction(stop) - gate_clearance * f64::from(has_gate && stop == Stop::Middle)
        });
        // Responses are offset sideways from requests.
        let side_offset = lane_offset
            * f64::from(to < from && token.attempt > 0)
            * libm::sin(progress * std::f64::consts::PI).sqrt();
        let point = track.point_at(from + (to - from) * progress);
        if is_narrow { point.shifted(side_offset, 0.0) } else { point.shifted(0.0, side_offset) }
    };
    let tokens = symbols::tokens(canvas, &drawing.tokens, &token_position);
    symbols::draw_token_labels(canvas, &drawing.tokens, &tokens);
}

/// The position of a stop along a wire.
pub(super) fn stop_fraction(stop: Stop) -> f64 {
    match stop {
        Stop::Exit => 0.0,
        Stop::Entrance => 1.0,
        _ => 0.5,
    }
}

fn draw_wires(
    canvas: &mut Canvas,
    drawing: &Drawing,
    frames: &[CardLayout<'_>],
    tracks: &[WireCurve],
) {
    canvas.layer = Layer::Wires;
    let [mut calls, mut peers, mut cut]: [Path; 3] = Default::default();
    for (wire, track) in drawing.wires.iter().zip(tracks) {
        let [from, to] =
            [wire.path[0], wire.path[wire.path.len() - 1]].map(|card| &frames[card as usize]);
        if from.is_absent() || to.is_absent() {
            continue;
        }
        track.add_to(match wire.label.style {
            Style::Bad => &mut cut,
            _ if from.card.column == to.card.column => &mut peers,
            _ => &mut calls,
        });
        // Wires between shards come and go with the keys that move.
        if from.card.shard.is_none() {
            let mut path = Path::default();
            track.add_to(&mut path);
            canvas.targets.add_connection(
                (&from.card.id, &from.card.name.text),
                (&to.card.id, &to.card.name.text),
                path.0,
            );
        }
    }
    let width = canvas.em * if drawing.wires.len() > 12 { 0.25 } else { 0.5 };
    canvas.stroke(Paint::Class("f-wire"), calls, width);
    canvas.stroke(Paint::Class("f-wire"), peers, canvas.em * 0.2);
    canvas.stroke(Paint::Class("f-cut"), cut, 1.5);
}

/// Writes the latency or packet loss of the wires, once for each column that they leave.
fn label_wires(canvas: &mut Canvas, drawing: &Drawing, tracks: &[WireCurve]) {
    let mut labelled = Vec::new();
    for (wire, track) in drawing.wires.iter().zip(tracks) {
        let key = (drawing.cards[wire.path[0] as usize].column, &wire.label);
        if !labelled.contains(&key)
            && canvas.try_label_beside(
                &wire.label,
                Rect::around(track.point_at(0.5), canvas.em * 1.6, canvas.em * 1.6),
                &SIDES,
            )
        {
            labelled.push(key);
        }
    }
}

fn draw_gates(canvas: &mut Canvas, drawing: &Drawing, tracks: &[WireCurve]) {
    let gates = drawing.wires.iter().zip(tracks).filter_map(|(wire, track)| {
        let length = (track.point_at(1.0).x - track.point_at(0.0).x).abs();
        Some((wire.gate.as_ref()?, track.point_at(0.5), length))
    });
    super::gate::draw(canvas, &gates.collect::<Vec<_>>());
}

/// Draws a network partition between neighbours that are on different sides. Returns points along it.
fn draw_partition_lines(canvas: &mut Canvas, frames: &[CardLayout<'_>], area: Rect) -> Vec<Point> {
    let is_narrow = canvas.is_narrow();
    let orient = |rect: Rect| if is_narrow { rect.transposed() } else { rect };
    let mut partition_lines: Vec<(u32, Vec<Point>)> = Vec::new();
    for pair in frames.windows(2) {
        let (card, next) = (pair[0].card, pair[1].card);
        if card.column == next.column && card.side + next.side == 3 {
            let (above, below) = (orient(pair[0].rect), orient(pair[1].rect));
            let y = f64::midpoint(above.bottom(), below.y);
            let is_last = frames.iter().all(|frame| frame.card.column <= card.column);
            let end = if is_last { orient(area).right() } else { above.right() + canvas.em };
            let points = [Point::new((above.x - canvas.em).max(2.0), y), Point::new(end, y)];
            match partition_lines.last_mut().filter(|wall| wall.0 + 1 == card.column) {
                Some(wall) => *wall = (card.column, [&wall.1[..], &points].concat()),
                None => partition_lines.push((card.column, points.to_vec())),
            }
        }
    }
    let mut places = Vec::new();
    for (_, mut points) in partition_lines {
        for point in points.iter_mut().filter(|_| is_narrow) {
            *point = Point::new(point.y, point.x);
        }
        symbols::wall(canvas, &points);
        places.extend(
            points.windows(2).map(|pair| pair[0].towards(pair[1], 0.5)).chain(points.clone()),
        );
    }
    places
}
