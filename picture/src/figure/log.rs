//! Draws the log figure. Events enter each partition from the left and queue up towards their consumer on the right.

use std::fmt::Write;

use netsplit_base::panel::Tone;
use netsplit_model::figures::FigureName;
use netsplit_model::figures::log::{Log, Partition, Subscription};

use super::canvas::{Canvas, Color, Paint, Text};
use super::targets::{Part, segment};
use crate::geometry::{Point, Rect};
use crate::number::print;

/// The height of a line of text, and the minimum height of a partition or a consumer.
const LINE: f64 = 15.0;

/// The minimum height of a subscription.
const MIN_SECTION: f64 = 40.0;

/// The maximum and minimum size of an event. Smaller events merge into a bar.
const CELL: (f64, f64) = (34.0, 7.5);

const WAITING: Paint = Paint::Tint(Color::Busy);
const IN_FLIGHT: Paint = Paint::Solid(Color::Accent);
const REDELIVERED: Paint = Paint::Solid(Color::Bad);

/// The horizontal positions that all subscriptions share.
#[derive(Clone, Copy)]
struct Columns {
    is_wide: bool,
    /// The left and right edge of the partitions.
    track: (f64, f64),
    /// The right edge of the lag and of the offsets.
    lag: f64,
    offsets: f64,
    /// The left edge of the consumers.
    consumers: f64,
    /// The number of events that fill a partition.
    capacity: u32,
}

impl Columns {
    fn new(area: Rect, capacity: u32) -> Self {
        let is_wide = area.width >= 540.0;
        let [producer, offsets, gap, consumer] = if is_wide {
            [84.0, 96.0, 56.0, 140.0]
        } else {
            [58.0, 0.0, 22.0, 92.0]
        };
        let consumers = area.right() - consumer;
        let lag = consumers - gap - offsets;
        Self {
            is_wide,
            track: (area.x + producer, lag - 34.0),
            lag,
            offsets: lag + offsets,
            consumers,
            capacity: capacity.max(1),
        }
    }
}

pub(super) fn draw(canvas: &mut Canvas, log: &Log, name: &FigureName) {
    let [id, label] = [&name.id, &name.title].map(|text| {
        text.split_once(':')
            .map_or(&**text, |(_, rest)| rest.trim())
    });
    let area = canvas.area();
    let columns = Columns::new(area, log.scale);
    let body = Rect::new(area.x, area.y + LINE, area.width, area.height - 2.0 * LINE);
    let shown = log.most_serious((body.height / MIN_SECTION) as usize);
    headings(canvas, area, columns);
    let more = match log.total as usize - shown.len() {
        0 => String::new(),
        hidden => format!("+{hidden} more"),
    };
    let footer = Point::new(area.x, area.bottom() - 4.0);
    let legend = [
        (WAITING, "waiting"),
        (IN_FLIGHT, "in flight"),
        (REDELIVERED, "redelivered"),
    ];
    canvas.legend(footer, area.width - 60.0, &legend);
    canvas.text(
        Text::SMALL.right(),
        footer.shifted(area.width, 0.0),
        60.0,
        &more,
    );
    // Every subscription gets the minimum height, and a part of the rest by its number of rows.
    let weight = |one: &Subscription| one.partitions.len().max(one.consumers.len()) as f64;
    let weights: f64 = shown.iter().map(|one| weight(one)).sum();
    let spare = body.height - MIN_SECTION * shown.len() as f64;
    let mut y = body.y;
    for one in shown {
        let height = MIN_SECTION + spare * weight(one) / weights;
        section(
            canvas,
            Rect { y, height, ..body },
            columns,
            one,
            (id, label),
        );
        y += height;
    }
}

fn headings(canvas: &mut Canvas, area: Rect, columns: Columns) {
    let (left, right) = columns.track;
    let mut put = |style: Text, x: f64, text: &str| {
        canvas.text(style, Point::new(x, area.y + 5.0), area.width, text);
    };
    put(Text::SMALL, area.x, "produced");
    put(Text::SMALL.right(), columns.lag, "lag");
    put(Text::SMALL, columns.consumers, "consumed");
    if columns.is_wide {
        put(Text::SMALL, left, "newest");
        put(Text::SMALL.right(), right, "oldest unconsumed event");
        put(Text::SMALL.right(), columns.offsets, "done / total");
    } else {
        put(Text::SMALL.right(), right, "backlog");
    }
}

fn section(
    canvas: &mut Canvas,
    area: Rect,
    columns: Columns,
    subscription: &Subscription,
    broker: Part<'_>,
) {
    let has_two_lines = !columns.is_wide && area.height >= 70.0;
    let top = 4.0 + if has_two_lines { 2.0 * LINE } else { LINE };
    let rows = Rect::new(area.x, area.y + top, area.width, area.height - top - 4.0);
    let partitions = subscription.most_lagging((rows.height / LINE) as usize);
    let consumers = consumers(canvas, rows, columns, subscription);
    title(canvas, area, has_two_lines, subscription, partitions.len());
    let (x, width) = (columns.track.0, columns.track.1 - columns.track.0);
    canvas
        .targets()
        .process(broker, Rect { x, width, ..rows }, 4.0);
    let height = rows.height / partitions.len() as f64;
    for (index, partition) in partitions.into_iter().enumerate() {
        let y = rows.y + height * index as f64;
        let row = Rect { y, height, ..rows };
        self::partition(
            canvas,
            row,
            columns,
            partition,
            subscription.total_partitions > 1,
        );
        let from = Point::new(columns.offsets + 5.0, row.center().y);
        let Some(owner) = partition.owner.map(|owner| owner as usize) else {
            let text = if columns.is_wide { "no owner" } else { "?" };
            canvas.text(Text::SMALL.colored(Color::Bad), from, 54.0, text);
            continue;
        };
        let Some(&(to, tone)) = consumers.get(owner) else {
            continue;
        };
        let consumer = &subscription.consumers[owner];
        canvas
            .targets()
            .connection(broker, (&consumer.id, &consumer.name), segment(from, to));
        match (tone, partition.in_flight) {
            (Tone::Bad, _) => canvas.line(Paint::Dashed(Color::Bad), from, to),
            (_, 0) => canvas.arrow(Color::Plain, from, to),
            _ => canvas.arrow(Color::Accent, from, to),
        }
    }
}

/// Draws the topic, the status and the counters.
fn title(
    canvas: &mut Canvas,
    area: Rect,
    has_two_lines: bool,
    subscription: &Subscription,
    shown: usize,
) {
    let mut at = Point::new(area.x, area.y + 10.0);
    let status = Text::LABEL.colored(subscription.tone.into());
    let mut end = area.right();
    if has_two_lines {
        canvas.text(
            status,
            at.shifted(0.0, LINE),
            area.width,
            &subscription.status,
        );
    } else {
        let width = status.width(&subscription.status).min(area.width * 0.66) + 1.0;
        canvas.text(
            status.right(),
            Point::new(end, at.y),
            width,
            &subscription.status,
        );
        end -= width + 8.0;
    }
    canvas.text(Text::NAME, at, end - at.x, &subscription.topic);
    at.x += Text::NAME.width(&subscription.topic) + 12.0;
    let total = subscription.total_partitions as usize;
    let hidden = (shown < total).then(|| (format!("{shown} of {total} partitions"), Tone::Plain));
    for (text, tone) in hidden.iter().chain(&subscription.counters) {
        let width = Text::SMALL.width(text);
        if at.x + width <= end {
            canvas.text(Text::SMALL.colored((*tone).into()), at, area.width, text);
            at.x += width + 12.0;
        }
    }
}

/// Draws the consumers that fit. Returns the point at which each receives events, and its tone.
fn consumers(
    canvas: &mut Canvas,
    rows: Rect,
    columns: Columns,
    subscription: &Subscription,
) -> Vec<(Point, Tone)> {
    let (total, room) = (
        subscription.total_consumers as usize,
        (rows.height / LINE) as usize,
    );
    let slots = total.min(room).min(subscription.consumers.len()).max(1);
    let shown = if slots < total { slots - 1 } else { slots };
    let (step, width) = (rows.height / slots as f64, rows.right() - columns.consumers);
    let center = |index: usize| {
        Point::new(
            columns.consumers + width / 2.0,
            rows.y + step * (index as f64 + 0.5),
        )
    };
    if shown < total {
        let more = format!("+{} consumers", total - shown);
        canvas.text(Text::SMALL.centered(), center(shown), width, &more);
    }
    let mut ports = Vec::new();
    for (index, consumer) in subscription.consumers.iter().take(shown).enumerate() {
        let rect = Rect::around(center(index), width, (step - 2.0).min(52.0));
        let paint = match consumer.tone {
            Tone::Plain => Paint::Dashed(Color::Plain),
            Tone::Good => Paint::Tint(Color::Plain),
            tone => Paint::Tint(tone.into()),
        };
        canvas.rect(paint, rect, 5.0);
        canvas
            .targets()
            .process((&consumer.id, &consumer.name), rect, 5.0);
        let (state, style) = match consumer.tone {
            Tone::Good if consumer.state.is_empty() => {
                (format!("{:.0}/s", consumer.consume_rate), Text::SMALL)
            }
            Tone::Good => (consumer.state.clone(), Text::SMALL),
            tone => (consumer.state.clone(), Text::SMALL.colored(tone.into())),
        };
        let (at, width) = (rect.center(), width - 8.0);
        if rect.height >= 2.0 * LINE {
            canvas.text(
                Text::LABEL.centered(),
                at.shifted(0.0, -7.0),
                width,
                &consumer.name,
            );
            canvas.text(style.centered(), at.shifted(0.0, 8.0), width, &state);
        } else {
            let rest = width - style.width(&state) - 3.0;
            canvas.text(
                Text::SMALL,
                at.shifted(-width / 2.0, 0.0),
                rest,
                &consumer.name,
            );
            canvas.text(style.right(), at.shifted(width / 2.0, 0.0), width, &state);
        }
        ports.push((Point::new(rect.x - 1.0, at.y), consumer.tone));
    }
    ports
}

fn partition(
    canvas: &mut Canvas,
    row: Rect,
    columns: Columns,
    partition: &Partition,
    is_numbered: bool,
) {
    let at = |x: f64| Point::new(x, row.center().y);
    let (left, right) = columns.track;
    if is_numbered {
        canvas.text(
            Text::SMALL,
            at(row.x),
            26.0,
            &format!("P{}", partition.number),
        );
    }
    let arrow = if columns.is_wide || !is_numbered {
        18.0
    } else {
        0.0
    };
    let rate = format!("{:.0}/s", partition.produce_rate);
    canvas.text(Text::SMALL.right(), at(left - arrow - 4.0), 44.0, &rate);
    if arrow > 0.0 {
        let color = if partition.produce_rate > 0.0 {
            Color::Accent
        } else {
            Color::Plain
        };
        canvas.arrow(color, at(left - arrow), at(left - 2.0));
    }
    let track = Rect::new(left, row.y + 1.5, right - left, row.height - 3.0);
    events(canvas, track, columns.capacity, partition, !is_numbered);
    canvas.text(
        Text::VALUE.right(),
        at(columns.lag),
        34.0,
        &short(partition.lag),
    );
    if columns.is_wide {
        // Events can finish out of order, so the committed offset would not add up with the lag.
        let done = partition.end.saturating_sub(partition.lag);
        let offsets = format!("{done} / {}", partition.end);
        canvas.text(Text::SMALL.right(), at(columns.offsets), 92.0, &offsets);
    }
}

fn short(count: u32) -> String {
    match count {
        ..10_000 => count.to_string(),
        _ => format!("{}k", count / 1_000),
    }
}

/// The column, from the right, and the row of an event.
///
/// Partitions fill column by column, so that their lengths can be compared. A partition that is alone fills row by row
/// from the middle, so that a short backlog is one line between the arrows.
fn place(index: u32, rows: u32, columns: u32, is_alone: bool) -> (u32, u32) {
    if !is_alone {
        return (index / rows, index % rows);
    }
    let (line, middle) = (index / columns.max(1), (rows - 1) / 2);
    let row = if line.is_multiple_of(2) {
        middle.saturating_sub(line / 2)
    } else {
        middle + line.div_ceil(2)
    };
    (index % columns.max(1), row)
}

/// Draws a cell for each unconsumed event, with the oldest on the right.
fn events(canvas: &mut Canvas, track: Rect, capacity: u32, partition: &Partition, is_alone: bool) {
    let track = Rect::around(
        track.center(),
        track.width,
        track.height.min(track.width * 1.3),
    );
    let rows = libm::sqrt(f64::from(capacity) * track.height / track.width)
        .round()
        .max(1.0);
    let width = (track.width / (f64::from(capacity) / rows).ceil()).min(CELL.0);
    let height = (track.height / rows).min(CELL.0 * 1.5);
    let track = Rect::around(track.center(), track.width, height * rows);
    canvas.rect(Paint::Track, track, 3.0);
    let (flying, lag) = (partition.in_flight, partition.lag);
    let groups = [
        (WAITING, flying..lag),
        (IN_FLIGHT, partition.redelivered..flying),
        (REDELIVERED, 0..partition.redelivered),
    ];
    // Offsets are known while the unconsumed events are consecutive.
    let has_offsets = partition.offset + lag == partition.end
        && Text::SMALL.width(&partition.end.to_string()) + 5.0 < width
        && height >= 12.0;
    for (paint, range) in groups.into_iter().filter(|(_, range)| !range.is_empty()) {
        if width.min(height) < CELL.1 {
            let length =
                |count: u32| (track.width * f64::from(count) / f64::from(capacity)).max(3.0);
            let (x, width) = (
                track.right() - length(range.end),
                length(range.len() as u32),
            );
            canvas.rect(paint, Rect { x, width, ..track }, 1.0);
            continue;
        }
        let cell = |index: u32| {
            let (column, row) = place(
                index,
                rows as u32,
                (track.width / width + 0.01) as u32,
                is_alone,
            );
            let x = track.right() - width * f64::from(column + 1);
            Rect::new(x, track.y + height * f64::from(row), width, height).grown(-1.2)
        };
        let mut path = String::new();
        for rect in range.clone().map(cell) {
            let [x, y, width, height] = [rect.x, rect.y, rect.width, rect.height].map(print);
            // Writing to a string cannot fail.
            let _ = write!(path, "M{x} {y}h{width}v{height}h-{width}z");
        }
        canvas.path(paint, path);
        for index in range.filter(|_| has_offsets && paint == WAITING) {
            let offset = (partition.offset + index).to_string();
            canvas.text(Text::SMALL.centered(), cell(index).center(), width, &offset);
        }
    }
}
