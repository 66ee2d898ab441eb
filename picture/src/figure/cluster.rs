//! Draws the servers and clients of a cluster on an ellipse, beside or above the logs.
//!
//! All wires lie inside the ellipse and all captions outside. A position depends only on the numbers of servers and clients.

use netsplit_replay::figures::beats::Prominence;
use netsplit_replay::figures::drawing::{Card, Drawing, Label, Style, Token};

use super::canvas::{Canvas, Layer, Paint, Path, on_circle};
use super::markers::{self, Marker};
use super::text::{self, Font};
use super::{beats, flow, logs, symbols, tags};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The width of a caption, and the distance from its disc, in ems.
const CAPTION_WIDTH: f64 = 7.0;
const HALO_WIDTH: f64 = 0.5;

/// The place of a server or client.
#[derive(Clone, Copy)]
struct Disc {
    center: Point,
    radius: f64,
}

impl Disc {
    fn rect(self) -> Rect {
        Rect::around(self.center, 2.0 * self.radius, 2.0 * self.radius)
    }

    /// The font in which the term fits the disc, if any. A second digit may need a smaller font.
    fn term_font(self, canvas: &Canvas, card: &Card) -> Option<Font> {
        let usual = canvas.label_font(Style::Plain);
        let smaller = Font { size: (usual.size * 0.85).floor().max(usual.size.min(14.0)), ..usual };
        [usual, smaller]
            .into_iter()
            .find(|font| font.width(&card.notes[0].text) < self.radius * 1.65)
    }
}

pub(super) fn draw(canvas: &mut Canvas, drawing: &Drawing, area: Rect) {
    let cards = &drawing.cards;
    let em = canvas.em;
    let server_count = cards.iter().filter(|card| !card.rows.is_empty()).count();
    let areas = (!drawing.logs.is_hidden).then(|| split_area(canvas, area, server_count as f64));
    let ring = areas.map_or(area, |(ring, _)| ring);
    let discs = lay_out_discs(em, ring, server_count, cards.len() - server_count);
    let wire_point = |wire: u32, share: f64| {
        let [from, to] = [0, 1].map(|end| discs[drawing.wires[wire as usize].ends[end] as usize]);
        let length = from.center.distance(to.center).max(1.0);
        let [start, end] =
            [from, to].map(|disc| ((disc.radius + em * HALO_WIDTH) / length).min(0.45));
        from.center.towards(to.center, start + share * (1.0 - start - end))
    };
    canvas.layer = Layer::Wires;
    shade_partitions(canvas, drawing, &discs);
    for prominence in [Prominence::Dimmed, Prominence::Usual, Prominence::Named] {
        canvas.draw_mark(prominence, |canvas| draw_wires(canvas, drawing, &wire_point));
    }
    canvas.layer = Layer::Shapes;
    if let Some((_, table)) = areas {
        logs::draw_table(canvas, &cards[..server_count], &drawing.logs, table);
        canvas.taken.push(table);
    }
    // The words of the table are always the same, so they do not count as clutter.
    canvas.words = 0;
    for ((card, disc), number) in cards.iter().zip(&discs).zip(1..) {
        canvas.targets.add_process(
            (&card.id, &card.name.text),
            disc.rect().grown(5.0),
            disc.radius + 5.0,
        );
        canvas.taken.push(disc.rect().grown(-disc.radius * 0.1));
        canvas.draw_mark(card.prominence, |canvas| {
            if number <= server_count {
                draw_server(canvas, card, *disc, number);
            } else {
                draw_client(canvas, *disc);
            }
        });
    }
    let boxes: Vec<_> = discs.iter().map(|disc| disc.rect().grown(em * 0.6)).collect();
    tags::draw(canvas, drawing, &boxes, &wire_point);
    // The names of clients come first, because they cannot be left out.
    for (card, disc) in cards.iter().zip(&discs).rev() {
        canvas.draw_mark(card.prominence, |canvas| draw_caption(canvas, card, *disc, ring));
    }
    draw_partition(canvas, cards, &discs, server_count, ring.center());
    beats::number_cards(canvas, drawing, &discs.iter().map(|disc| disc.rect()).collect::<Vec<_>>());
    let token_position = |token: &Token| {
        let [from, to] = token.way.map(flow::stop_fraction);
        wire_point(token.place, from + (to - from) * token.progress)
    };
    let marker = |token| Marker::new(canvas, token, token_position(token), canvas.token_radius());
    let markers: Vec<_> = drawing.tokens.iter().map(marker).collect();
    markers::draw(canvas, &markers);
    markers::draw_labels(canvas, &markers);
}

/// The areas of the ellipse and of the logs.
fn split_area(canvas: &Canvas, area: Rect, servers: f64) -> (Rect, Rect) {
    let em = canvas.em;
    if canvas.is_narrow() {
        let height = ((servers * 1.6 + 3.9) * em).min(area.height * 0.46);
        (
            Rect { height: area.height - height - 4.0, ..area },
            Rect { y: area.bottom() - height, height, ..area },
        )
    } else {
        let width = area.width * 0.56;
        let gap = area.width * 0.02;
        (
            Rect { width, ..area },
            Rect { x: area.x + width + gap, width: area.width - width - gap, ..area },
        )
    }
}

/// The clients share the leftmost place, and the servers follow clockwise.
fn lay_out_discs(em: f64, ring: Rect, servers: usize, clients: usize) -> Vec<Disc> {
    let places = servers as f64 + 1.0;
    let room = ring.width - 2.0 * em * (CAPTION_WIDTH + HALO_WIDTH);
    let radius = (ring.height.min(room * 1.2) * 0.62 / places.max(5.0)).clamp(em * 0.8, em * 2.3);
    let unit = |place: usize| on_circle(Point::default(), 1.0, 0.75 + place as f64 / places);
    let highest = (1..=servers).map(|place| unit(place).y).fold(0.5, f64::max);
    let radius_y = ring.height / 2.0 - radius - em * (HALO_WIDTH + 0.2);
    let radius_x = (room / 2.0 - radius * 0.8).min(radius_y * 1.7).max(radius * 3.0);
    let center = |place| {
        ring.center()
            .shifted(unit(place).x * radius_x - radius * 0.2, unit(place).y / highest * radius_y)
    };
    let mut discs: Vec<_> =
        (1..=servers).map(|place| Disc { center: center(place), radius }).collect();
    discs.extend((0..clients).map(|index| Disc {
        center:
            center(0).shifted(
                0.0,
                (2.0 * index as f64 + 1.0 - clients as f64) * (radius * 0.6 + em * 0.8),
            ),
        radius: radius * 0.6,
    }));
    discs
}

/// Shades each group that a partition cuts off from the largest group.
fn shade_partitions(canvas: &mut Canvas, drawing: &Drawing, discs: &[Disc]) {
    let mut bridges = Path::default();
    let em = canvas.em;
    for wire in &drawing.wires {
        let ends = [0, 1].map(|end| wire.ends[end] as usize);
        let [from, to] = ends.map(|card| drawing.cards[card].side);
        if from > 1 && from == to && wire.label.style != Style::Idle {
            bridges.add_polyline(&ends.map(|card| discs[card].center));
        }
    }
    canvas.stroke(Paint::Class("f-bridge"), bridges, em * 1.3);
    for (card, disc) in drawing.cards.iter().zip(discs).filter(|(card, _)| card.side > 0) {
        let class = if card.side > 1 { "f-island" } else { "p-ground" };
        canvas.draw_circle(Paint::Class(class), disc.center, disc.radius + em * HALO_WIDTH);
    }
}

/// Draws a partition as a line, if one line can separate its sides.
fn draw_partition(
    canvas: &mut Canvas,
    cards: &[Card],
    discs: &[Disc],
    servers: usize,
    center: Point,
) {
    let clockwise = (0..servers).chain((servers..cards.len()).rev());
    let neighbours = clockwise.clone().zip(clockwise.cycle().skip(1));
    let borders = neighbours.filter(|&(card, next)| cards[card].side != cards[next].side);
    let borders: Vec<_> =
        borders.map(|(card, next)| discs[card].center.towards(discs[next].center, 0.5)).collect();
    if let [first, second] = borders[..] {
        symbols::wall(canvas, &[first, first.towards(second, 0.5).towards(center, 0.5), second]);
        symbols::label_partition(canvas, &borders);
    }
}

/// Draws the wires that have the prominence of the canvas.
fn draw_wires(canvas: &mut Canvas, drawing: &Drawing, along: &dyn Fn(u32, f64) -> Point) {
    let [mut intact, mut cut, mut votes, mut calls]: [Path; 4] = Default::default();
    let prominence = canvas.prominence;
    for (wire, index) in
        drawing.wires.iter().zip(0..).filter(|(wire, _)| wire.prominence == prominence)
    {
        let ends = [along(index, 0.0), along(index, 1.0)];
        let is_named = |token: &Token| token.place == index && !token.label.text.is_empty();
        match wire.label.style {
            Style::Idle if !drawing.tokens.iter().any(is_named) => continue,
            Style::Idle | Style::Active => calls.add_polyline(&ends),
            Style::Bad => cut.add_polyline(&ends),
            Style::Good => super::lanes::add_arrow(&mut votes, ends, canvas.em * 0.7),
            _ => intact.add_polyline(&ends),
        }
        canvas.reserve_line(ends);
        let mut cards = [0, 1].map(|end| &drawing.cards[wire.ends[end] as usize]);
        if wire.label.style == Style::Good && wire.ends[0] > wire.ends[1] {
            cards.reverse();
        }
        let [from, to] = cards.map(|card| (card.id.as_str(), card.name.text.as_str()));
        canvas.targets.add_connection(from, to, Path::polyline(&ends).0);
    }
    let width = canvas.em * (0.9 / drawing.cards.len() as f64).min(0.16);
    canvas.stroke(Paint::Class("f-wire"), intact, width);
    canvas.stroke(Paint::Class("f-cut"), cut, 1.0);
    canvas.stroke(Paint::Class("f-accent f-line f-calm"), calls, canvas.em * 0.12);
    canvas.stroke(Paint::Line(Style::Good), votes, canvas.em * 0.16);
}

/// Draws a disc with the server's number and term. The leader's disc is filled.
fn draw_server(canvas: &mut Canvas, card: &Card, disc: Disc, number: usize) {
    let Disc { mut center, radius } = disc;
    let (paint, class) = match card.tag.style {
        Style::Good => (Paint::Solid(Style::Good), "f-text-inverse"),
        Style::Bad if card.status.style == Style::Waiting => {
            (Paint::Class("f-card is-busy"), text::color_class(Style::Waiting))
        }
        Style::Bad => (Paint::Class("f-card is-down"), text::color_class(Style::Bad)),
        Style::Waiting => (Paint::Tint(Style::Waiting), "p-live"),
        _ => (Paint::Class("f-card"), "p-live"),
    };
    canvas.draw_circle(paint, center, radius);
    if let Some(left) = card.timer {
        symbols::draw_timer(canvas, center, radius + canvas.em * 0.22, left);
    }
    if disk_note(card).is_some() {
        draw_disk(canvas, on_circle(center, radius * 1.1, 0.375), radius * 0.3);
    }
    if let Some(font) = disc.term_font(canvas, card).filter(|_| !card.notes[0].text.is_empty()) {
        let below = (center.shifted(0.0, radius * 0.33), Anchor::Middle);
        canvas.draw_text(font, class, below, 2.0 * radius, &card.notes[0].text);
        center.y -= radius * 0.3;
    }
    let font = Font { size: (radius * 0.72).round().max(canvas.em), is_bold: true };
    canvas.draw_text(font, class, (center, Anchor::Middle), 2.0 * radius, &number.to_string());
}

fn disk_note(card: &Card) -> Option<&Label> {
    card.notes.get(3).filter(|note| !note.text.is_empty())
}

/// A stack of three platters.
fn draw_disk(canvas: &mut Canvas, center: Point, radius: f64) {
    canvas.draw_circle(Paint::Class("p-ground"), center, radius * 1.35);
    for level in [-0.66, 0.0, 0.66] {
        let platter = Rect::around(center.shifted(0.0, radius * level), radius * 1.8, radius * 0.5);
        canvas.draw_rect(Paint::Solid(Style::Active), platter, radius * 0.25);
    }
}

/// A rounded square with a head and shoulders.
fn draw_client(canvas: &mut Canvas, disc: Disc) {
    let Disc { center, radius } = disc;
    let mut person = Path::default();
    canvas.draw_rect(Paint::Tint(Style::Active), disc.rect().grown(-radius * 0.06), radius * 0.5);
    canvas.draw_circle(
        Paint::Solid(Style::Active),
        center.shifted(0.0, -radius * 0.28),
        radius * 0.25,
    );
    person.add_arc(center.shifted(0.0, radius * 0.56), radius * 0.48, -0.25, 0.25);
    canvas.draw_path(Paint::Solid(Style::Active), person);
}

/// The name of a client, or the role of a server and its note, on the side that faces outwards.
fn draw_caption(canvas: &mut Canvas, card: &Card, disc: Disc, ring: Rect) {
    let halo = disc.rect().grown(canvas.em * (HALO_WIDTH + 0.25));
    let line = canvas.em * 1.2;
    let (x, width, anchor) = if disc.center.x < ring.center().x - disc.radius * 0.3 {
        (ring.x - 3.0, halo.x - ring.x + 3.0, Anchor::End)
    } else {
        (halo.right(), ring.right() - halo.right() + 4.0, Anchor::Start)
    };
    if card.rows.is_empty() {
        return canvas.draw_name_and_region(
            &card.name,
            &card.region,
            (Rect::new(x, disc.center.y - line, width, 2.0 * line), anchor),
        );
    }
    let cut_off = Label { style: Style::Bad, text: "cut off".to_owned() };
    let mut labels = vec![if card.tag.style == Style::Bad { &card.status } else { &card.tag }];
    let needs_term = matches!(card.tag.style, Style::Good | Style::Waiting)
        || card.prominence == Prominence::Named && card.tag.style != Style::Bad;
    let with_term =
        Label { style: card.tag.style, text: format!("{}, {}", card.tag.text, card.notes[0].text) };
    if needs_term && disc.term_font(canvas, card).is_none() {
        if canvas.label_font(Style::Plain).width(&with_term.text) < width {
            labels[0] = &with_term;
        } else if disc.radius > canvas.em {
            labels.push(&card.notes[0]);
        }
    }
    let note = Some(&card.notes[1]).filter(|note| !note.text.is_empty());
    labels.extend(note.or(card.is_cut_off.then_some(&cut_off)));
    labels.extend(disk_note(card));
    let region = Label { style: Style::Network, text: card.region.clone() };
    labels.extend(Some(&region).filter(|region| !region.text.is_empty()));
    let top = disc.center.y - labels.len() as f64 * line / 2.0;
    for (label, index) in labels.into_iter().zip(0..) {
        let place = (Rect::new(x, top + f64::from(index) * line, width, line), anchor);
        canvas.place_label_over_lines(None, &mut |canvas| canvas.try_draw_label(label, place));
    }
}
