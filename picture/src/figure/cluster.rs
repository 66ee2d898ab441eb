//! Draws the members of a cluster in a circle, beside or above their logs.

use netsplit_model::internal::drawing::{Card, Drawing, Label, Style, Token};

use super::canvas::{Canvas, Layer, Paint, Path, on_circle};
use super::symbols::{self, SIDES};
use super::text::{self, Font};
use super::{flow, rows};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

pub(super) fn draw(canvas: &mut Canvas, drawing: &Drawing, area: Rect) {
    let (em, count) = (canvas.em, drawing.cards.len() as f64);
    let (circle, logs) = halves(canvas, area, count);
    let radius = (circle.height * 0.55 / count.max(4.5)).clamp(em * 0.9, em * 2.5);
    let centers = centers(
        drawing.cards.len(),
        Rect::around(
            circle.center(),
            circle.width - 2.0 * radius - em * 15.0,
            circle.height - 2.6 * radius,
        ),
    );
    canvas.taken.push(logs);
    let along = |wire: u32, share: f64| {
        let [from, to] = [0, 1].map(|end| centers[drawing.wires[wire as usize].path[end] as usize]);
        let rim = (radius * 1.25 / from.distance(to).max(1.0)).min(0.45);
        from.towards(to, rim + share * (1.0 - 2.0 * rim))
    };
    for (card, member_center) in drawing.cards.iter().zip(&centers) {
        member(canvas, card, *member_center, radius);
    }
    for (card, member_center) in drawing.cards.iter().zip(&centers) {
        caption(
            canvas,
            card,
            Rect::around(*member_center, radius * 2.4, radius * 2.4),
            member_center.x < circle.center().x - 1.0,
        );
    }
    wires(canvas, drawing, &along);
    canvas.layer = Layer::Shapes;
    let next = drawing.cards.iter().zip(&centers).cycle().skip(1);
    let borders = drawing
        .cards
        .iter()
        .zip(&centers)
        .zip(next)
        .filter(|((card, _), (next, _))| card.side + next.side == 3);
    let borders: Vec<_> = borders
        .map(|((_, center), (_, next))| center.towards(*next, 0.5))
        .collect();
    if let [first, second] = borders[..] {
        let beyond = em * 2.0 / first.distance(second).max(1.0);
        let ends = [
            first.towards(second, -beyond),
            second.towards(first, -beyond),
        ];
        symbols::wall(canvas, &ends);
        symbols::label_partition(canvas, &[ends[0], ends[1], first.towards(second, 0.5)]);
    }
    canvas.taken.retain(|rect| *rect != logs);
    self::logs(canvas, &drawing.cards, logs);
    let place = |token: &Token| {
        let [from, to] = token.way.map(flow::share);
        along(token.place, from + (to - from) * token.progress)
    };
    symbols::tokens(canvas, &drawing.tokens, &place);
}

/// The areas of the circle and of the logs.
fn halves(canvas: &Canvas, area: Rect, count: f64) -> (Rect, Rect) {
    let em = canvas.em;
    if canvas.is_narrow() {
        let height = (count * em * 1.6).min(area.height * 0.36);
        (
            Rect {
                height: area.height - height - 4.0,
                ..area
            },
            Rect {
                y: area.bottom() - height,
                height,
                ..area
            },
        )
    } else {
        let width = area.width * if area.width < 800.0 { 0.6 } else { 0.5 };
        (
            Rect { width, ..area },
            Rect {
                x: area.x + width + em,
                width: area.width - width - em,
                ..area
            },
        )
    }
}

/// The centre of each member, on an ellipse that fills the box.
fn centers(count: usize, area: Rect) -> Vec<Point> {
    let unit = |index: usize| on_circle(Point::default(), 1.0, index as f64 / count as f64);
    // With an odd count, no member sits at the bottom of the ellipse.
    let lowest = unit(count / 2).y.max(0.0);
    let width = (area.width / 2.0).min(area.height * 0.75);
    let member_center = |index| {
        Point::new(
            area.center().x + unit(index).x * width,
            area.y + (unit(index).y + 1.0) / (1.0 + lowest) * area.height,
        )
    };
    (0..count).map(member_center).collect()
}

fn wires(canvas: &mut Canvas, drawing: &Drawing, along: &dyn Fn(u32, f64) -> Point) {
    canvas.layer = Layer::Wires;
    let [mut idle, mut cut, mut votes]: [Path; 3] = Default::default();
    for (wire, index) in drawing.wires.iter().zip(0..) {
        let ends = [along(index, 0.0), along(index, 1.0)];
        match wire.label.style {
            Style::Bad => cut.lines(&ends),
            Style::Good => {
                super::lanes::arrow(&mut votes, ends, canvas.em * 0.7);
                canvas.beside(
                    &wire.label,
                    Rect::around(along(index, 0.5), 4.0, 4.0),
                    &SIDES,
                );
            }
            _ => idle.lines(&ends),
        }
        let [from, to] = [0, 1].map(|end| &drawing.cards[wire.path[end] as usize]);
        let (from, to) = if from.id < to.id {
            (from, to)
        } else {
            (to, from)
        };
        canvas.targets.connection(
            (&from.id, &from.name.text),
            (&to.id, &to.name.text),
            Path::through(&ends).0,
        );
    }
    canvas.stroke(Paint::Class("f-wire"), idle, canvas.em * 0.22);
    canvas.stroke(Paint::Class("f-cut"), cut, 1.5);
    canvas.stroke(Paint::Line(Style::Good), votes, canvas.em * 0.2);
}

/// A disc with the member's number. A leader's is filled.
fn member(canvas: &mut Canvas, card: &Card, center: Point, radius: f64) {
    let rect = Rect::around(center, 2.0 * radius, 2.0 * radius);
    canvas
        .targets
        .process((&card.id, &card.name.text), rect.grown(5.0), radius + 5.0);
    canvas.taken.push(rect);
    let (paint, class) = match card.tag.style {
        Style::Good => (Paint::Solid(Style::Good), "f-text-inverse"),
        Style::Bad if card.status.style == Style::Waiting => {
            (Paint::Class("f-card is-busy"), text::class(Style::Waiting))
        }
        Style::Bad => (Paint::Class("f-card is-down"), text::class(Style::Bad)),
        Style::Waiting => (Paint::Tint(Style::Waiting), "p-live"),
        _ => (Paint::Class("f-card"), "p-live"),
    };
    canvas.circle(paint, center, radius);
    if let Some(left) = card.timer {
        symbols::timer(canvas, center, radius + canvas.em * 0.25, left);
    }
    let font = Font {
        size: (radius * 0.75).round().max(canvas.em),
        is_bold: true,
    };
    canvas.write(
        font,
        class,
        (center, Anchor::Middle),
        2.0 * radius,
        number(card),
    );
}

/// The number that ends a member's name.
fn number(card: &Card) -> &str {
    let name = &card.name.text;
    match &name[name
        .trim_end_matches(|letter: char| letter.is_ascii_digit())
        .len()..]
    {
        "" => "1",
        digits => digits,
    }
}

/// The role of a member and its note, on the side that faces outwards.
fn caption(canvas: &mut Canvas, card: &Card, disc: Rect, is_left: bool) {
    let role = if card.tag.style == Style::Bad {
        &card.status
    } else {
        &card.tag
    };
    let labels: Vec<_> = [role]
        .into_iter()
        .chain(card.notes.first())
        .filter(|label| !label.text.is_empty())
        .collect();
    let (line, width) = (canvas.em * 1.25, canvas.em * 11.0);
    let x = if is_left {
        (disc.x - width).max(2.0)
    } else {
        disc.right()
    };
    let width = if is_left {
        disc.x - x
    } else {
        width.min(canvas.sheet.width - x - 2.0)
    };
    for (label, index) in labels.iter().zip(0..) {
        let rect = Rect::new(
            x,
            disc.center().y + (f64::from(index) - labels.len() as f64 / 2.0) * line,
            width,
            line,
        );
        let place = (rect, if is_left { Anchor::End } else { Anchor::Start });
        if !canvas.label(label, place) {
            let text = label.text.split(',').next().unwrap_or_default().to_owned();
            canvas.label(
                &Label {
                    style: label.style,
                    text,
                },
                place,
            );
        }
    }
}

fn logs(canvas: &mut Canvas, cards: &[Card], area: Rect) {
    let em = canvas.em;
    let shown = cards.len().min((area.height / (em * 1.2)) as usize);
    let pitch = (area.height / shown as f64).min(em * 4.0);
    let names = if area.width < em * 30.0 {
        em * 3.4
    } else {
        em * 4.2
    };
    for (card, index) in cards[..shown].iter().zip(0..) {
        let row = Rect::new(
            area.x,
            area.center().y + (f64::from(index) - shown as f64 / 2.0) * pitch,
            area.width,
            pitch,
        );
        let name = Label {
            style: card.name.style,
            text: format!("Log {}", number(card)),
        };
        canvas.name(
            &name,
            (
                Rect {
                    width: names + 2.0,
                    ..row
                },
                Anchor::Start,
            ),
        );
        let entries = Rect::new(
            row.x + names + 3.0,
            row.y + 1.0,
            row.width - names - 3.0,
            pitch - 2.0,
        );
        log(canvas, card, entries, pitch > em * 3.0);
    }
}

/// The entries of one log, or a note in their place if none of them is in view.
fn log(canvas: &mut Canvas, card: &Card, entries: Rect, has_room_for_note: bool) {
    let em = canvas.em;
    let (chips, note) = (
        &card.rows[0].chips,
        card.notes.last().filter(|note| !note.text.is_empty()),
    );
    if let Some(note) = note.filter(|_| chips.iter().all(|chip| chip.text.is_empty())) {
        canvas.rect(
            Paint::Dashed(note.style),
            Rect::around(
                entries.center(),
                entries.width,
                entries.height.min(em * 1.9),
            ),
            5.0,
        );
        canvas.label(note, (entries, Anchor::Middle));
        return;
    }
    let strip = Rect::around(
        entries.center(),
        entries.width,
        entries.height.min(em * 2.0),
    );
    rows::log(canvas, chips, strip);
    if let Some(note) = note.filter(|_| has_room_for_note) {
        canvas.label(
            note,
            (
                Rect {
                    y: strip.bottom(),
                    height: em * 1.2,
                    ..strip
                },
                Anchor::Start,
            ),
        );
    }
}
