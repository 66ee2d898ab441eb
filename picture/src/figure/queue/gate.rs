//! Draws gates: a circuit breaker's state machine, a token bucket, permits, and cache entries.

use netsplit_model::figures::queue::{Gate, GateState};

use super::super::canvas::{Canvas, Color, Paint, Text};
use super::{LINE, cells, left_of, right_of, take_bottom, take_left, take_right, take_top, write};
use crate::geometry::{Point, Rect};
use crate::number::print;

pub(super) fn draw(canvas: &mut Canvas, rect: Rect, gate: &Gate) {
    canvas.rect(Paint::Tint(Color::Plain), rect, 6.0);
    let mut area = Rect::around(rect.center(), rect.width - 16.0, rect.height - 8.0);
    let mut title = take_top(&mut area, LINE);
    write(canvas, &mut title, Text::NAME, &gate.title);
    let alert = Text::SMALL.colored(gate.tone.into());
    if alert.width(&gate.effect) <= title.width {
        canvas.text(alert.right(), right_of(title), title.width, &gate.effect);
    } else {
        write(
            canvas,
            &mut take_bottom(&mut area, 15.0),
            alert,
            &gate.effect,
        );
    }
    write(
        canvas,
        &mut take_bottom(&mut area, 16.0),
        Text::LABEL,
        &gate.status,
    );
    let area = Rect::around(area.center(), area.width, area.height - 4.0);
    match &gate.state {
        GateState::Breaker(state, progress) => breaker(canvas, area, *state, *progress),
        GateState::Tokens(left, all) => bucket(canvas, area, f64::from(*left) / f64::from(*all)),
        GateState::Permits(used, idle, all) => {
            let runs = [
                (Paint::Solid(Color::Accent), *used),
                (Paint::Solid(Color::Plain), *idle),
            ];
            cells(canvas, area, *all, &runs);
        }
        GateState::Entries(keys) => entries(canvas, area, keys),
        _ => {}
    }
}

/// Draws the three states in a row, and below them the failure count or the timer.
fn breaker(canvas: &mut Canvas, mut area: Rect, state: u8, progress: f64) {
    const STATES: [(&str, Color); 3] = [
        ("closed", Color::Good),
        ("open", Color::Bad),
        ("half-open", Color::Busy),
    ];
    let color = if state == 0 { Color::Busy } else { Color::Bad };
    canvas.gauge(color, take_bottom(&mut area, 5.0), progress);
    let height = (area.height - 16.0).clamp(16.0, 36.0);
    let (gap, middle) = (area.width * 0.09, area.center().y - 6.0);
    let mut row = Rect::new(area.x, middle - height / 2.0, area.width, height);
    let boxes = [0.26, 0.22, 0.34].map(|share| {
        let own = take_left(&mut row, area.width * share);
        take_left(&mut row, gap);
        own
    });
    for (index, ((name, color), rect)) in (0..).zip(STATES.into_iter().zip(boxes)) {
        if index == state {
            canvas.cell(color, rect, Text::VALUE.colored(color), name);
            canvas.rect(Paint::Thick(color), rect.grown(1.0), 5.0);
        } else {
            canvas.cell(Color::Plain, rect, Text::SMALL, name);
        }
    }
    let [closed, open, half_open] = boxes;
    canvas.arrow(Color::Plain, right_of(closed), left_of(open));
    let (from, to) = (right_of(open), left_of(half_open));
    canvas.arrow(Color::Plain, from.shifted(0.0, -4.0), to.shifted(0.0, -4.0));
    canvas.arrow(Color::Plain, to.shifted(0.0, 4.0), from.shifted(0.0, 4.0));
    let end = Point::new(closed.center().x, closed.bottom());
    let [x, y, back] = [half_open.center().x, end.y, end.x].map(print);
    canvas.path(Paint::Line(Color::Plain), format!("M{x} {y}v11H{back}"));
    canvas.arrow(Color::Plain, end.shifted(0.0, 11.0), end);
}

/// Draws an open container that is filled to `level`, from 0 to 1.
fn bucket(canvas: &mut Canvas, area: Rect, level: f64) {
    let rect = Rect::around(area.center(), area.width.min(110.0), area.height - 2.0);
    let mut inside = rect.grown(-3.0);
    canvas.rect(Paint::Track, inside, 1.0);
    let height = inside.height * level;
    canvas.rect(
        Paint::Solid(Color::Good),
        take_bottom(&mut inside, height),
        1.0,
    );
    let [x, y, width, height] = [rect.x, rect.y, rect.width, rect.height].map(print);
    canvas.path(
        Paint::Line(Color::Plain),
        format!("M{x} {y}v{height}h{width}v-{height}"),
    );
}

/// Draws a TTL that runs down for each key.
fn entries(canvas: &mut Canvas, area: Rect, keys: &[(u32, f64, String)]) {
    let shown = keys.len().min((area.height / 14.0) as usize);
    let pitch = (area.height / shown.max(1) as f64).min(30.0);
    let mut area = Rect::around(area.center(), area.width, pitch * shown as f64);
    for (key, left, state) in &keys[..shown] {
        let mut row = take_top(&mut area, pitch);
        write(
            canvas,
            &mut take_left(&mut row, 44.0),
            Text::SMALL,
            &format!("key {key}"),
        );
        let style = Text::SMALL.colored(if *left > 0.0 {
            Color::Plain
        } else {
            Color::Bad
        });
        let label = take_right(&mut row, 76.0);
        canvas.text(style.right(), right_of(label), label.width, state);
        canvas.gauge(
            Color::Good,
            Rect::around(row.center(), row.width, pitch * 0.55),
            *left,
        );
    }
}
