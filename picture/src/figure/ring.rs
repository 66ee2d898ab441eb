//! Draws the ring figure: the key space on the left; the shards, their load and the keys that flow between them on the right.

use netsplit_model::figures::ring::{KeyRange, Layout, Ring, Shard};

use super::Canvas;
use super::canvas::{Color, Paint, Text, on_circle};
use super::replicas::{frame, name_or_number};
use crate::geometry::{Point, Rect};
use crate::number::print;

/// Virtual nodes are marked individually up to this number.
const MAX_MARKERS: usize = 16;

pub(super) fn draw(canvas: &mut Canvas, state: &Ring) {
    let mut area = frame(canvas, &state.heading, &state.caption, Color::Plain);
    if state.moving > 0 {
        area.height -= 18.0;
        let label = format!("Migrated {} of {}", state.moved, state.moving);
        canvas.text(
            Text::SMALL,
            Point::new(area.x, area.bottom() + 10.0),
            130.0,
            &label,
        );
        let bar = Rect::new(area.x + 130.0, area.bottom() + 7.0, area.width - 130.0, 6.0);
        let color = if state.moved < state.moving {
            Color::Busy
        } else {
            Color::Good
        };
        canvas.gauge(color, bar, f64::from(state.moved) / f64::from(state.moving));
    }
    let width = area.width * if area.width > 500.0 { 0.42 } else { 0.52 };
    let keys = Rect { width, ..area }.grown(-2.0);
    match state.layout {
        Layout::Ring => ring(canvas, keys, state),
        Layout::Ranges => ranges(canvas, keys, state),
        _ => modulo(canvas, keys, state),
    }
    let rest = Rect::new(
        area.x + width + 10.0,
        area.y,
        area.width - width - 10.0,
        area.height,
    );
    shards(canvas, rest, state);
}

fn color(shard: u16) -> Color {
    Color::Series(shard.into())
}

fn pair(at: Point) -> String {
    format!("{} {}", print(at.x), print(at.y))
}

/// Path data of the part of a ring between two radii that a range covers.
fn sector(center: Point, [inner, outer]: [f64; 2], range: &KeyRange) -> String {
    let end = range.end.min(range.start + 0.9999);
    let large = u8::from(end - range.start > 0.5);
    let corners = [
        (outer, range.start),
        (outer, end),
        (inner, end),
        (inner, range.start),
    ];
    let [first, second, third, fourth] =
        corners.map(|(radius, turn)| pair(on_circle(center, radius, turn)));
    let [inner, outer] = [inner, outer].map(print);
    format!(
        "M{first}A{outer} {outer} 0 {large} 1 {second}L{third}A{inner} {inner} 0 {large} 0 {fourth}Z"
    )
}

/// The inner band shows the old owners. Keys that move also appear outside it, in the colour of their new owner.
fn ring(canvas: &mut Canvas, area: Rect, state: &Ring) {
    let (center, radius) = (area.center(), area.width.min(area.height) / 2.0);
    let is_moving = state.moving > 0;
    let band = if is_moving { [0.66, 0.8] } else { [0.74, 0.92] };
    for shard in 0..state.shards.len() as u16 {
        let mut data = String::new();
        for range in &state.ranges {
            let outer = if range.has_moved { 1.0 } else { 0.88 };
            let radii = match (range.from == shard, range.to == shard) {
                (true, _) => band,
                (false, true) => [0.84, outer],
                (false, false) => continue,
            };
            data += &sector(center, radii.map(|share| share * radius), range);
        }
        canvas.path(Paint::Solid(color(shard)), data);
    }
    // A virtual node sits at the clockwise end of the arc that it owns.
    let next = state.ranges.iter().cycle().skip(1);
    let ends = state
        .ranges
        .iter()
        .zip(next)
        .filter(|(range, next)| range.to != next.to);
    if ends.clone().count() <= MAX_MARKERS {
        for (range, _) in ends {
            let at = on_circle(center, radius * f64::midpoint(band[0], band[1]), range.end);
            canvas.circle(Paint::Ground, at, 9.0);
            canvas.circle(Paint::Tint(color(range.to)), at, 9.0);
            canvas.text(
                Text::SMALL.centered(),
                at,
                18.0,
                &(range.to + 1).to_string(),
            );
        }
    }
    let lines: &[&str] = match (is_moving, radius > 110.0) {
        (true, true) => &[
            "Inner ring: old owner",
            "Outer ring: keys that move,",
            "by new owner",
            "(thick once migrated)",
        ],
        (true, false) => &["outer ring:", "keys that", "move"],
        (false, _) => &["hash ring"],
    };
    for (row, line) in (0..).zip(lines) {
        let offset = (f64::from(row) - (lines.len() - 1) as f64 / 2.0) * 14.0;
        canvas.text(
            Text::SMALL.centered(),
            center.shifted(0.0, offset),
            radius * 1.25,
            line,
        );
    }
}

/// A cell of the key space, labelled with the number of its shard.
fn owner(canvas: &mut Canvas, rect: Rect, shard: u16) {
    let label = if rect.width < 9.0 {
        String::new()
    } else {
        (shard + 1).to_string()
    };
    canvas.cell(color(shard), rect, Text::SMALL, &label);
}

fn ranges(canvas: &mut Canvas, area: Rect, state: &Ring) {
    let total = state.ranges.last().map_or(1.0, |range| range.end);
    let span = |start: f64, end: f64, y, height| {
        Rect::new(
            area.x + area.width * start / total,
            y,
            area.width * (end - start) / total,
            height,
        )
    };
    let (height, middle) = ((area.height / 5.0).min(48.0), area.center().y);
    let bars: &[(&str, f64, bool)] = if state.moving > 0 {
        &[("Before", -1.5, false), ("After", 0.5, true)]
    } else {
        &[("Key ranges", -0.5, false)]
    };
    for (title, offset, is_after) in bars {
        let y = middle + offset * height;
        let [near, far] = if *is_after {
            [y + height + 8.0, y + height + 21.0]
        } else {
            [y - 8.0, y - 21.0]
        };
        canvas.text(Text::LABEL, Point::new(area.x, far), area.width, title);
        let shard = |range: &KeyRange| if *is_after { range.to } else { range.from };
        for run in state.ranges.chunk_by(|one, next| shard(one) == shard(next)) {
            let rect = span(run[0].start, run[run.len() - 1].end, y, height);
            owner(canvas, rect, shard(&run[0]));
            let first_key = format!("{:.0}", run[0].start);
            if Text::SMALL.width(&first_key) < rect.width {
                canvas.text(
                    Text::SMALL,
                    Point::new(rect.x, near),
                    rect.width,
                    &first_key,
                );
            }
        }
    }
    for range in state.ranges.iter().filter(|range| range.from != range.to) {
        let rect = span(
            range.start,
            range.end,
            middle - height / 2.0 + 3.0,
            height - 6.0,
        );
        let paint = if range.has_moved {
            Paint::Solid
        } else {
            Paint::Dashed
        };
        canvas.rect(paint(color(range.to)), rect, 0.0);
    }
}

/// The first keys, each above its old shard and, if it moves, its new one.
fn modulo(canvas: &mut Canvas, area: Rect, state: &Ring) {
    let gutter = 36.0;
    let per_row = if area.width > 240.0 { 12 } else { 6 };
    let step = (area.width - gutter) / per_row as f64;
    let rows = ((area.height / 60.0) as usize)
        .min(state.ranges.len().div_ceil(per_row))
        .max(1);
    let pitch = area.height / rows as f64;
    for (row, keys) in state.ranges.chunks(per_row).take(rows).enumerate() {
        let top = area.y + row as f64 * pitch + (pitch - 56.0) / 2.0;
        let labels: &[&str] = if state.moving > 0 {
            &["key", "shard", "to"]
        } else {
            &["key", "shard"]
        };
        for (label, offset) in labels.iter().zip([7.0, 24.0, 46.0]) {
            canvas.text(Text::SMALL, Point::new(area.x, top + offset), gutter, label);
        }
        for (column, key) in (0..).zip(keys) {
            let rect = Rect::new(
                area.x + gutter + f64::from(column) * step,
                top + 15.0,
                step - 3.0,
                18.0,
            );
            let at = Point::new(rect.center().x, top + 7.0);
            canvas.text(
                Text::SMALL.centered(),
                at,
                step,
                &format!("{:.0}", key.start),
            );
            owner(canvas, rect, key.from);
            let below = rect.shifted(0.0, 22.0);
            if key.has_moved {
                owner(canvas, below, key.to);
            } else if key.from != key.to {
                canvas.rect(Paint::Dashed(color(key.to)), below, 4.0);
                canvas.text(
                    Text::SMALL.centered(),
                    below.center(),
                    step,
                    &(key.to + 1).to_string(),
                );
            }
        }
    }
}

fn shards(canvas: &mut Canvas, area: Rect, state: &Ring) {
    let fit = (area.height / 26.0) as usize;
    let shown = if state.shards.len() > fit {
        fit - 1
    } else {
        state.shards.len()
    };
    let pitch = area.height / state.shards.len().clamp(1, fit) as f64;
    let y = |shard: usize| area.y + (shard as f64 + 0.5) * pitch;
    let flow_width = if area.width > 300.0 && state.moving > 0 {
        area.width * 0.36
    } else {
        0.0
    };
    let left = area.x + flow_width;
    if flow_width > 0.0 {
        let most = state.flows.iter().map(|flow| flow.keys).max().unwrap_or(1);
        let scale = (pitch / 6.0).min(8.0) / f64::from(most);
        for flow in state
            .flows
            .iter()
            .filter(|flow| usize::from(flow.from.max(flow.to)) < shown)
        {
            let ends = [
                Point::new(area.x + 20.0, y(flow.from.into())),
                Point::new(left - 7.0, y(flow.to.into())),
            ];
            ribbon(
                canvas,
                color(flow.from),
                ends,
                f64::from(flow.keys) * scale / 2.0,
            );
        }
    }
    for (index, shard) in state.shards[..shown].iter().enumerate() {
        let badge = Rect::new(left, y(index) - 10.0, 20.0, 20.0);
        if flow_width > 0.0 && shard.before > 0 {
            owner(canvas, Rect { x: area.x, ..badge }, index as u16);
        }
        owner(canvas, badge, index as u16);
        let row = Rect::new(
            left + 26.0,
            y(index) - pitch / 2.0,
            area.right() - left - 26.0,
            pitch,
        );
        load(canvas, row, shard, index);
        let target = Rect::around(row.center(), row.width, pitch.min(40.0)).united(badge);
        canvas
            .targets()
            .process((&shard.id, &shard.name), target, 4.0);
    }
    if shown < state.shards.len() {
        let label = format!("+{} more", state.shards.len() - shown);
        canvas.text(Text::SMALL, Point::new(left, y(shown)), area.width, &label);
    }
}

/// A curved arrow from an old shard to a new one, as wide as the number of its keys.
fn ribbon(canvas: &mut Canvas, color: Color, [from, to]: [Point; 2], half: f64) {
    let middle = f64::midpoint(from.x, to.x);
    let edge = |from: Point, to: Point, shift: f64| {
        let bend = middle - shift * (to.y - from.y).signum() * (to.x - from.x).signum();
        let points = [from, Point::new(bend, from.y), Point::new(bend, to.y), to];
        let [start, first, second, end] = points.map(|at| pair(at.shifted(0.0, shift)));
        format!("{start}C{first} {second} {end}")
    };
    canvas.path(
        Paint::Tint(color),
        format!("M{}L{}Z", edge(from, to, -half), edge(to, from, half)),
    );
    canvas.arrow(Color::Plain, to.shifted(-1.0, 0.0), to.shifted(7.0, 0.0));
}

/// The name of a shard, its keys and its load.
fn load(canvas: &mut Canvas, row: Rect, shard: &Shard, index: usize) {
    let (is_roomy, middle) = (row.height >= 44.0, row.center().y);
    let noun = if shard.keys == 1 { "key" } else { "keys" };
    let mut keys = format!("{} {noun}", shard.keys);
    if shard.keys != shard.after && row.width > 150.0 {
        keys = format!("{keys} → {}", shard.after);
    }
    let (rate, color) = match shard.utilisation {
        _ if !shard.is_up => ("down".to_owned(), Color::Bad),
        0.9.. => (format!("{:.0}/s, full", shard.rate), Color::Bad),
        _ => (format!("{:.0}/s", shard.rate), Color::Plain),
    };
    let top = Point::new(row.x, middle - 6.0);
    let rate_width = Text::SMALL.width(&rate) + 4.0;
    if row.width > 150.0 {
        let width = row.width - Text::SMALL.width(&keys) - 8.0;
        canvas.text(
            Text::LABEL,
            top,
            width,
            &name_or_number(Text::LABEL, &shard.name, index, width),
        );
        canvas.text(
            Text::SMALL.right(),
            top.shifted(row.width, 0.0),
            row.width,
            &keys,
        );
    } else {
        canvas.text(Text::SMALL, top, row.width, &keys);
    }
    let label_width = if is_roomy && row.width > 150.0 {
        30.0
    } else {
        0.0
    };
    if label_width > 0.0 {
        canvas.text(Text::SMALL, top.shifted(0.0, 14.0), label_width, "load");
    }
    let bar = Rect::new(
        row.x + label_width,
        middle + 5.0,
        row.width - label_width - rate_width.max(58.0),
        6.0,
    );
    canvas.gauge(
        if color == Color::Bad {
            color
        } else {
            Color::Plain
        },
        bar,
        shard.utilisation,
    );
    canvas.text(
        Text::SMALL.right().colored(color),
        top.shifted(row.width, 14.0),
        row.width,
        &rate,
    );
}
