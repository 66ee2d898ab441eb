//! Draws cards, the wires between them, and the requests on their way.

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Content, Drawing, Stop, Token, Wire};
use netsplit_replay::figures::ring::Ring;

use super::canvas::{Canvas, Layer};
use super::card::CardLayout;
use super::markers::{self, Marker};
use super::{beats, keys, places, symbols, tags, wires};
use crate::geometry::{Point, Rect};
use crate::layout::{Placement, Sheet, Track};

/// The number of cards that the word limit of a figure allows for, and the words that each further card adds.
const USUAL_CARDS: usize = 7;
const WORDS_PER_CARD: usize = 4;

/// A drawing of cards without its callout.
pub(crate) struct Painting {
    pub canvas: Canvas,
    /// The box of the callout's subject.
    pub subject: Option<Rect>,
    pub tracks: Vec<Track>,
    /// By node: the box around its cards.
    pub nodes: Vec<Rect>,
    /// The name and frame of each region or zone.
    pub frames: Vec<(String, Rect)>,
}

/// Lays out and draws the cards, wires and tokens.
pub(crate) fn paint_cards(drawing: &Drawing, ring: Option<&Ring>, sheet: &Sheet) -> Painting {
    let (drawing, placement) = sheet.place(drawing);
    let drawing = &*drawing;
    let mut canvas = Canvas::new(placement.size.0, placement.size.1, placement.em);
    canvas.is_vertical = placement.is_vertical;
    canvas.token_ems = placement.token_radius;
    // Dimmed marks lie at the back of their layer, and the frames must stay behind them.
    let mut prominences = drawing.cards.iter().map(|card| card.prominence);
    let backdrop = prominences.find(|it| *it == Prominence::Dimmed).unwrap_or_default();
    canvas.draw_mark(backdrop, |canvas| places::draw_frames(canvas, drawing, &placement));
    let tracks = match &placement.design {
        Some(plan) => super::design::draw(&mut canvas, drawing, &placement, plan),
        None => draw_mechanism(&mut canvas, drawing, ring, &placement),
    };
    beats::number_cards(&mut canvas, drawing, &placement.cards);
    canvas.taken.extend(&placement.cards);
    let frames =
        placement.frames.iter().map(|(zone, frame)| (drawing.zones[*zone].text.clone(), *frame));
    let mut nodes = Vec::new();
    for (card, rect) in drawing.cards.iter().zip(&placement.cards) {
        nodes.resize(nodes.len().max(card.node as usize + 1), None);
        let bounds: &mut Option<Rect> = &mut nodes[card.node as usize];
        *bounds = Some(bounds.map_or(*rect, |bounds| bounds.united(*rect)));
    }
    Painting {
        nodes: nodes.into_iter().map(Option::unwrap_or_default).collect(),
        canvas,
        subject: drawing.subject.map(|card| placement.cards[card as usize]),
        tracks,
        frames: frames.collect(),
    }
}

/// Draws cards that show their queues, threads and logs. Returns the track of each wire.
fn draw_mechanism(
    canvas: &mut Canvas,
    drawing: &Drawing,
    ring: Option<&Ring>,
    placement: &Placement,
) -> Vec<Track> {
    canvas.max_words += WORDS_PER_CARD
        * drawing.cards.len().saturating_sub(USUAL_CARDS)
        * usize::from(drawing.is_dense);
    canvas.draw_latencies(drawing);
    let cards = drawing.cards.iter().zip(&placement.cards);
    let cards: Vec<_> = cards.map(|(card, rect)| CardLayout::new(canvas, card, *rect)).collect();
    let tracks = drawing.wires.iter().map(|wire| {
        let [from, to] = wire.ends.map(|card| &cards[card as usize]);
        let ports = [
            from.stop_position(Stop::Exit, 0, Some(wire.ends[1])),
            to.stop_position(Stop::Entrance, 0, None),
        ];
        placement.track(drawing, wire, ports)
    });
    let tracks: Vec<_> = tracks.collect();
    wires::draw(canvas, drawing, &cards, &tracks);
    canvas.layer = Layer::Shapes;
    places::draw_zone_names(canvas, drawing, placement);
    // The words so far never change, so they do not count as clutter.
    canvas.reserve_callout_area(&drawing.callout);
    draw_cards(canvas, (drawing, ring), placement, &cards, &tracks);
    draw_tokens(canvas, drawing, &cards, &tracks);
    tracks
}

/// Draws the cards and gates, and then the labels in order of importance.
fn draw_cards(
    canvas: &mut Canvas,
    (drawing, ring): (&Drawing, Option<&Ring>),
    placement: &Placement,
    frames: &[CardLayout<'_>],
    tracks: &[Track],
) {
    let boxes = &placement.cards;
    let longest_log = super::logs::longest_log(&drawing.cards);
    let ranked_tokens = markers::by_importance(&drawing.tokens);
    for (frame, index) in frames.iter().zip(0..) {
        let inside = ranked_tokens.iter().filter(|token| !token.is_on_wire && token.place == index);
        let tokens: Vec<_> = inside.copied().collect();
        canvas.draw_mark(frame.card.prominence, |canvas| frame.draw(canvas, &tokens, longest_log));
        if let Some(shard) = frame.card.shard {
            keys::draw_shard_stripe(canvas, shard, frame.rect);
        }
        if let Some(ring) =
            ring.filter(|_| frame.card.rows.iter().any(|row| row.content == Content::Keys))
        {
            keys::draw(canvas, ring, frame.body);
        }
    }
    canvas.draw_avoiding(boxes, &|canvas| draw_gates(canvas, drawing, tracks));
    tags::draw(canvas, drawing, boxes, &|wire, share| tracks[wire as usize].curve.point_at(share));
    for frame in frames {
        canvas.draw_mark(frame.card.prominence, |canvas| frame.draw_labels(canvas, true, boxes));
    }
    let mut partition_points = places::draw_partition_lines(canvas, drawing, placement);
    // If no adjacent cards are on opposite sides, the partition's label goes on a blocked wire.
    if partition_points.is_empty() {
        let blocked = drawing.wires.iter().zip(tracks).filter(|(wire, _)| wire.is_cut);
        partition_points.extend(blocked.map(|(_, track)| track.curve.point_at(track.middle)));
    }
    canvas.draw_avoiding(boxes, &|canvas| {
        symbols::label_partition(canvas, &partition_points);
        wires::draw_labels(canvas, drawing, tracks);
    });
    // Reserve part of the word budget for the labels beside requests.
    canvas.words += 6;
    for frame in frames {
        canvas.draw_mark(frame.card.prominence, |canvas| frame.draw_labels(canvas, false, boxes));
    }
    canvas.words -= 6;
}

/// Draws the requests on their wires and cards, with their reasons. A queue has a marker for one request of each style; its dots stand for the rest.
fn draw_tokens(
    canvas: &mut Canvas,
    drawing: &Drawing,
    frames: &[CardLayout<'_>],
    tracks: &[Track],
) {
    let mut markers = Vec::new();
    let mut queued = Vec::new();
    for token in markers::by_importance(&drawing.tokens) {
        let progress = symbols::ease_in_out(token.progress);
        let place = token.place as usize;
        if token.is_on_wire {
            let at =
                position_on_wire(canvas, (&drawing.wires[place], &tracks[place]), token, progress);
            markers.push(Marker::new(canvas, token, at, canvas.token_radius()));
            continue;
        }
        let frame = &frames[place];
        if token.way == [Stop::QueueTail, Stop::QueueHead] {
            let key = (frame.stop_position(Stop::QueueHead, 0, token.callee), token.label.style);
            if queued.contains(&key) {
                continue;
            }
            queued.push(key);
        }
        let [from, to] =
            token.way.map(|stop| frame.stop_position(stop, token.serial, token.callee));
        let [start, end] = token.way.map(|stop| frame.marker_radius(canvas, stop, token));
        let marker = Marker::new(
            canvas,
            token,
            from.towards(to, progress),
            start + (end - start) * progress,
        );
        markers.extend(marker.clear_of(&markers));
    }
    markers::draw(canvas, &markers);
    markers::draw_labels(canvas, &markers);
}

pub(super) fn position_on_wire(
    canvas: &Canvas,
    (wire, track): (&Wire, &Track),
    token: &Token,
    progress: f64,
) -> Point {
    let lane_offset = canvas.token_radius() * 1.15;
    // A rejected request turns back in front of its gate.
    let gate_clearance = (lane_offset * 1.4 / track.curve.length()).min(track.middle * 0.8);
    let [from, to] = token.way.map(|stop| match stop {
        Stop::Middle => track.middle - gate_clearance * f64::from(wire.gate.is_some()),
        stop => stop_fraction(stop),
    });
    // Responses are offset sideways from requests.
    let side_offset = lane_offset
        * f64::from(to < from && token.attempt > 0)
        * libm::sin(progress * std::f64::consts::PI).sqrt();
    let point = track.curve.point_at(from + (to - from) * progress);
    if canvas.is_vertical {
        point.shifted(side_offset, 0.0)
    } else {
        point.shifted(0.0, side_offset)
    }
}

/// The position of a stop along a wire.
pub(super) fn stop_fraction(stop: Stop) -> f64 {
    match stop {
        Stop::Exit => 0.0,
        Stop::Entrance => 1.0,
        _ => 0.5,
    }
}

fn draw_gates(canvas: &mut Canvas, drawing: &Drawing, tracks: &[Track]) {
    let gates = drawing.wires.iter().zip(tracks).filter_map(|(wire, track)| {
        Some((
            wire.prominence,
            (wire.gate.as_ref()?, track.curve.point_at(track.middle), track.gap),
        ))
    });
    super::gate::draw(canvas, &gates.collect::<Vec<_>>());
}
