//! Draws the queue figure: caller and gate on the left, one lane per replica, dependencies on the right.

mod gate;
mod stage;

use std::fmt::Write;

use netsplit_base::panel::Tone;
use netsplit_model::figures::queue::{GateState, Message, Queue, Replica};

use super::Canvas;
use super::canvas::{Color, Paint, Text};
use super::targets::{Part, segment};
use crate::diagram::retry_shape;
use crate::geometry::{Point, Rect};
use crate::number::print;

/// The height of a line of text.
const LINE: f64 = 18.0;

/// The space between two boxes.
const GAP: f64 = 6.0;

/// The most replicas that get a lane each.
const LANES: usize = 8;

/// Many rectangles of one paint, drawn as one path.
#[derive(Default)]
struct Batch(String);

impl Batch {
    fn add(&mut self, rect: Rect) {
        let [x, y, width, height] = [rect.x, rect.y, rect.width, rect.height].map(print);
        // Writing to a string cannot fail.
        let _ = write!(self.0, "M{x} {y}h{width}v{height}h-{width}z");
    }

    fn draw(self, canvas: &mut Canvas, paint: Paint) {
        if !self.0.is_empty() {
            canvas.path(paint, self.0);
        }
    }
}

/// Removes a strip from the top of an area, and returns it.
fn take_top(area: &mut Rect, height: f64) -> Rect {
    let strip = Rect { height, ..*area };
    (area.y, area.height) = (area.y + height, area.height - height);
    strip
}

fn take_bottom(area: &mut Rect, height: f64) -> Rect {
    area.height -= height;
    Rect::new(area.x, area.bottom(), area.width, height)
}

fn take_left(area: &mut Rect, width: f64) -> Rect {
    let strip = Rect { width, ..*area };
    (area.x, area.width) = (area.x + width, area.width - width);
    strip
}

fn take_right(area: &mut Rect, width: f64) -> Rect {
    area.width -= width;
    Rect::new(area.right(), area.y, width, area.height)
}

fn left_of(rect: Rect) -> Point {
    Point::new(rect.x, rect.center().y)
}

fn right_of(rect: Rect) -> Point {
    Point::new(rect.right(), rect.center().y)
}

/// Writes a text at the left of a strip, and removes the space that it takes.
fn write(canvas: &mut Canvas, strip: &mut Rect, style: Text, content: &str) {
    if strip.width > 24.0 && !content.is_empty() {
        canvas.text(style, left_of(*strip), strip.width, content);
        take_left(strip, style.width(content) + 8.0);
    }
}

/// Fills a box with a grid of `total` cells, coloured by runs. Where they do not fit, a cell stands for several.
fn cells(canvas: &mut Canvas, area: Rect, total: u32, runs: &[(Paint, u32)]) {
    let room = (area.width * area.height / 36.0).clamp(1.0, 600.0);
    let per_cell = (f64::from(total) / room).ceil().max(1.0) as u32;
    let count = total.div_ceil(per_cell).max(1);
    let pitch_of = |rows: u32| {
        let width = area.width / f64::from(count.div_ceil(rows));
        width.min(area.height / f64::from(rows)).min(26.0)
    };
    // Full rows are worth somewhat smaller cells.
    let score = |rows: u32| pitch_of(rows) * if count.is_multiple_of(rows) { 1.3 } else { 1.0 };
    let rows = (1..=count.min(40)).fold(1, |best, rows| {
        if score(rows) > score(best) {
            rows
        } else {
            best
        }
    });
    let (pitch, columns) = (pitch_of(rows), count.div_ceil(rows));
    let grid = Rect::around(
        area.center(),
        pitch * f64::from(columns),
        pitch * f64::from(rows),
    );
    let (mut next, mut sum) = (0, 0_u32);
    let idle = if pitch < 9.0 {
        Paint::Track
    } else {
        Paint::Tint(Color::Plain)
    };
    for (paint, length) in runs.iter().chain(&[(idle, total)]) {
        sum = sum.saturating_add(*length);
        let mut batch = Batch::default();
        while next < sum.div_ceil(per_cell).min(count) {
            let (x, y) = (f64::from(next % columns), f64::from(next / columns));
            let cell = Rect::new(grid.x + x * pitch, grid.y + y * pitch, pitch, pitch);
            batch.add(cell.grown(-(pitch * 0.1).max(0.5)));
            next += 1;
        }
        batch.draw(canvas, *paint);
    }
}

/// The colour of a dependency, and of the threads that wait for it.
fn dependency_color(index: usize) -> Color {
    // The third series resembles the colour of queued requests, so it comes last.
    Color::Series([1, 2, 4, 3][index % 4])
}

pub(super) fn draw(canvas: &mut Canvas, queue: &Queue) {
    let mut area = canvas.area();
    let is_wide = area.width >= 540.0;
    legend(canvas, take_bottom(&mut area, 12.0), queue);
    take_bottom(&mut area, GAP);
    let replicas = queue.node.replicas.len();
    let needed = if queue.gate.is_some() { 250.0 } else { 150.0 };
    if area.height > (replicas.min(LANES) as f64 * 30.0 + 80.0).max(needed + 50.0) {
        history(canvas, take_bottom(&mut area, 58.0), queue);
        take_bottom(&mut area, GAP);
    }
    if !is_wide && let Some(own) = &queue.gate {
        let height = (area.height * 0.52).min(130.0);
        gate::draw(canvas, take_top(&mut area, height), own);
        take_top(&mut area, 2.0);
    }
    header(canvas, &mut area, queue);
    let width = area.width;
    let source = if is_wide {
        let share = match queue.gate.as_ref().map(|own| &own.state) {
            None => 0.15,
            Some(GateState::Permits(..)) if queue.dependencies.is_empty() => 0.5,
            Some(_) => 0.36,
        };
        upstream(
            canvas,
            take_left(&mut area, (width * share).max(124.0)),
            queue,
        )
    } else {
        let source = right_of(take_left(&mut area, 5.0));
        canvas.circle(Paint::Solid(Color::Plain), source, 5.0);
        source
    };
    take_left(
        &mut area,
        width * if queue.gate.is_some() { 0.13 } else { 0.19 },
    );
    let column = (is_wide && !queue.dependencies.is_empty()).then(|| {
        let column = take_right(&mut area, (width * 0.18).max(118.0));
        take_right(&mut area, width * 0.04);
        column
    });
    let lanes = lanes(canvas, area, queue, source);
    if let Some(column) = column {
        let boxes = stack(column, queue.dependencies.len(), 104.0);
        for (index, (own, rect)) in queue.dependencies.iter().zip(boxes).enumerate() {
            for (part, lane) in &lanes {
                let path = segment(right_of(*lane), left_of(rect));
                canvas.path(Paint::Line(Color::Plain), path.clone());
                canvas
                    .targets()
                    .connection(*part, (&own.id, &own.label), path);
            }
            stage::card(canvas, rect, own, dependency_color(index));
        }
    }
}

/// Draws the call, its rate and its failures. A narrow figure has a second line for the failures.
fn header(canvas: &mut Canvas, area: &mut Rect, queue: &Queue) {
    let mut strip = take_top(area, LINE + 2.0);
    let (failures, tone) = queue.failures.clone().unwrap_or_default();
    let style = Text::LABEL.colored(tone.into());
    if area.width < 540.0 {
        write(
            canvas,
            &mut take_top(area, 14.0).shifted(0.0, -3.0),
            style,
            &failures,
        );
    } else {
        let width = style.width(&failures) + 1.0;
        write(canvas, &mut take_right(&mut strip, width), style, &failures);
    }
    let caller = queue.caller.as_ref().filter(|_| area.width > 320.0);
    let route = caller.map_or(String::new(), |own| format!("{} \u{2192} ", own.label));
    let route = format!("{route}{}:", queue.node.label);
    let spare = strip.width - Text::LABEL.width(&queue.traffic) - 8.0;
    if Text::NAME.width(&route) + 8.0 < spare {
        write(canvas, &mut strip, Text::NAME, &route);
    }
    let traffic = match queue.traffic.split_once(" (") {
        Some((without_time_range, _)) if spare < 0.0 => without_time_range,
        _ => &queue.traffic,
    };
    write(canvas, &mut strip, Text::LABEL, traffic);
}

/// Boxes of equal height, one below the other, in the middle of an area.
fn stack(area: Rect, count: usize, tallest: f64) -> Vec<Rect> {
    let pitch = ((area.height + GAP) / count as f64).min(tallest + GAP);
    let top = area.center().y - (pitch * count as f64 - GAP) / 2.0;
    let rect = |index| Rect::new(area.x, top + pitch * index as f64, area.width, pitch - GAP);
    (0..count).map(rect).collect()
}

/// Draws the caller and the gate. Returns the point from which requests leave.
fn upstream(canvas: &mut Canvas, mut area: Rect, queue: &Queue) -> Point {
    let caller = queue.caller.as_ref();
    let Some(own) = &queue.gate else {
        if let Some(caller) = caller {
            let height = if caller.threads.is_some() {
                104.0
            } else {
                44.0
            };
            stage::card(canvas, stack(area, 1, height)[0], caller, Color::Plain);
        }
        return right_of(area);
    };
    // An inline cache is both the caller and the gate.
    if let Some(caller) = caller.filter(|caller| caller.label != own.title) {
        let height = if caller.threads.is_some() {
            (area.height * 0.33).min(96.0)
        } else {
            28.0
        };
        let card = take_top(&mut area, height);
        stage::card(canvas, card, caller, Color::Plain);
        let (x, gap) = (card.center().x, take_top(&mut area, 10.0));
        canvas.arrow(
            Color::Plain,
            Point::new(x, gap.y),
            Point::new(x, gap.bottom()),
        );
    }
    gate::draw(canvas, area, own);
    right_of(area)
}

/// Draws the replicas and the messages to them. Returns their boxes.
fn lanes<'a>(
    canvas: &mut Canvas,
    area: Rect,
    queue: &'a Queue,
    source: Point,
) -> Vec<(Part<'a>, Rect)> {
    let connect = |canvas: &mut Canvas, callee: Part<'a>, path| {
        if let Some(caller) = &queue.caller {
            canvas
                .targets()
                .connection((&caller.id, &caller.label), callee, path);
        }
    };
    let replicas = &queue.node.replicas;
    if replicas.len() > LANES || (area.height + GAP) / (replicas.len() as f64) < 22.0 {
        canvas.arrow(Color::Plain, source, left_of(area));
        stage::card(canvas, area, &queue.node, Color::Plain);
        let part = (&*queue.node.id, &*queue.node.label);
        connect(canvas, part, segment(source, left_of(area)));
        return vec![(part, area)];
    }
    let boxes = stack(area, replicas.len(), 280.0);
    for (replica, rect) in replicas.iter().zip(&boxes) {
        let level = source.y.clamp(rect.y + 8.0, rect.bottom() - 8.0);
        let end = if boxes.len() == 1 {
            Point::new(rect.x, level)
        } else {
            left_of(*rect)
        };
        let path = wire(canvas, source, end, replica);
        connect(canvas, (&replica.id, &replica.label), path);
        stage::lane(canvas, *rect, queue, replica);
    }
    let parts = replicas.iter().map(|one| (&*one.id, &*one.label));
    parts.zip(boxes).collect()
}

/// Draws an S-curve with requests above it and responses below it. Returns its path data.
fn wire(canvas: &mut Canvas, from: Point, to: Point, replica: &Replica) -> String {
    let along = |t: f64| {
        let y = from.y + (to.y - from.y) * t * t * (3.0 - 2.0 * t);
        Point::new(from.x + (to.x - from.x) * t, y)
    };
    let third = (to.x - from.x) / 3.0;
    let [x0, x1, x2, x3, y0, y1] =
        [from.x, from.x + third, to.x - third, to.x, from.y, to.y].map(print);
    let paint = match replica.tone {
        Tone::Bad => Paint::Dashed(Color::Bad),
        _ => Paint::Line(Color::Plain),
    };
    let path = format!("M{x0} {y0}C{x1} {y0} {x2} {y1} {x3} {y1}");
    canvas.path(paint, path.clone());
    for (kind, progress) in &replica.messages {
        let point = match kind {
            Message::Request | Message::Retry => along(0.04 + progress * 0.92).shifted(0.0, -6.0),
            _ => along(0.96 - progress * 0.92).shifted(0.0, 6.0),
        };
        message(canvas, *kind, point, if third < 28.0 { 2.5 } else { 3.5 });
    }
    path
}

/// A first attempt is a dot, a retry a triangle, a success a ring and a failure a cross.
fn message(canvas: &mut Canvas, kind: Message, at: Point, radius: f64) {
    match kind {
        Message::Request => canvas.circle(Paint::Solid(Color::Accent), at, radius),
        Message::Retry => canvas.path(Paint::Solid(Color::Busy), retry_shape(at, radius + 1.5)),
        Message::Success => canvas.circle(Paint::Tint(Color::Good), at, radius),
        _ => {
            let [x, y, side] = [at.x - radius, at.y - radius, 2.0 * radius].map(print);
            canvas.path(
                Paint::Line(Color::Bad),
                format!("M{x} {y}l{side} {side}m0 -{side}l-{side} {side}"),
            );
        }
    }
}

fn legend(canvas: &mut Canvas, mut strip: Rect, queue: &Queue) {
    let node = &queue.node;
    if node.replicas.len() > LANES {
        return canvas.legend(left_of(strip), strip.width, &stage::FLEET);
    }
    let names = queue.dependencies.iter();
    let blocked: Vec<_> = names
        .map(|own| format!("waiting for {}", own.label))
        .collect();
    let mut entries = vec![(Paint::Solid(Color::Accent), "busy")];
    let colors = (0..).map(|index| Paint::Solid(dependency_color(index)));
    entries.extend(colors.zip(blocked.iter().map(String::as_str)));
    if queue.has_queue {
        entries.push((Paint::Solid(Color::Busy), "queued"));
    }
    if node.total(|own| own.expired + own.wasted) > 0 {
        entries.push((Paint::Solid(Color::Bad), "caller timed out"));
    }
    let width: f64 = entries
        .iter()
        .map(|own| Text::SMALL.width(own.1) + 22.0)
        .sum();
    let has_room = strip.width > width + 300.0;
    for (kind, name) in [
        (Message::Request, "first attempt"),
        (Message::Retry, &queue.retry_label),
        (Message::Success, "success"),
        (Message::Failure, "failure"),
    ] {
        if !name.is_empty() && (has_room || kind == Message::Retry) {
            message(canvas, kind, take_left(&mut strip, 12.0).center(), 3.5);
            write(canvas, &mut strip, Text::SMALL, name);
        }
    }
    canvas.legend(left_of(strip), strip.width, &entries);
}

/// Draws the outcomes of attempts as bars that fill the width over the run.
fn history(canvas: &mut Canvas, mut area: Rect, queue: &Queue) {
    let mut title = take_top(&mut area, 16.0);
    write(canvas, &mut title, Text::SMALL, "Attempts");
    let entries = [
        (Paint::Solid(Color::Good), "succeeded"),
        (Paint::Solid(Color::Bad), "failed"),
        (Paint::Solid(Color::Busy), "retried"),
    ];
    let shown = 2 + usize::from(queue.retried.iter().any(|count| *count > 0));
    canvas.legend(left_of(title), title.width, &entries[..shown]);
    take_top(&mut area, 2.0);
    let peak = queue
        .history
        .iter()
        .map(|own| own.0 + own.1)
        .fold(1, u32::max);
    let pitch = area.width / f64::from(queue.bins.max(1));
    let [mut good, mut bad, mut again]: [Batch; 3] = Default::default();
    for (bin, (succeeded, failed)) in queue.history.iter().enumerate() {
        let (x, mut y) = (area.x + pitch * bin as f64, area.bottom());
        let retried = queue.retried.get(bin).copied().unwrap_or(0);
        for (batch, count) in [
            (&mut bad, failed.saturating_sub(retried)),
            (&mut good, *succeeded),
            (&mut again, retried),
        ] {
            let height = area.height * f64::from(count) / f64::from(peak);
            y -= height;
            if height > 0.0 {
                batch.add(Rect::new(x, y, pitch * 0.7, height));
            }
        }
    }
    canvas.rect(Paint::Track, take_bottom(&mut area, 1.0), 0.0);
    good.draw(canvas, Paint::Solid(Color::Good));
    again.draw(canvas, Paint::Solid(Color::Busy));
    bad.draw(canvas, Paint::Solid(Color::Bad));
}
