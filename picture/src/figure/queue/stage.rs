//! Draws nodes: a lane for one replica, or a card for all replicas together.

use netsplit_base::panel::Tone;
use netsplit_base::unit::Unit;
use netsplit_model::figures::queue::{Queue, Replica, Stage};

use super::super::canvas::{Canvas, Color, Paint, Text};
use super::{
    Batch, LANES, LINE, cells, dependency_color, right_of, take_bottom, take_left, take_right,
    take_top, write,
};
use crate::geometry::{Point, Rect};

/// Draws the box of a node or replica: red if it is down, outlined if it is impaired.
fn frame(canvas: &mut Canvas, rect: Rect, identity: Color, tone: Tone) {
    let color = if tone == Tone::Bad {
        Color::Bad
    } else {
        identity
    };
    canvas.rect(Paint::Tint(color), rect, 6.0);
    if tone == Tone::Busy && identity == Color::Plain {
        canvas.rect(Paint::Line(Color::Busy), rect, 6.0);
    }
}

/// Draws a replica: its queue on the left, and its threads on the right.
pub(super) fn lane(canvas: &mut Canvas, rect: Rect, queue: &Queue, replica: &Replica) {
    let color = Color::from(replica.tone);
    frame(canvas, rect, Color::Plain, replica.tone);
    canvas
        .targets()
        .process((&replica.id, &replica.label), rect, 6.0);
    let padding = (rect.height / 12.0).clamp(2.0, 8.0);
    let mut area = Rect::around(
        rect.center(),
        rect.width - 16.0,
        rect.height - 2.0 * padding,
    );
    let (is_tall, width) = (rect.height >= 42.0, area.width);
    let mut title = if is_tall {
        take_top(&mut area, LINE)
    } else {
        take_left(&mut area, width * 0.36)
    };
    let count = queue.node.threads.unwrap_or(replica.busy);
    let busy = match queue.node.threads {
        Some(all) if width > 300.0 => format!("{}/{all} threads busy", replica.busy.min(all)),
        Some(all) => format!("{}/{all} busy", replica.busy.min(all)),
        None => format!("{} in service", replica.busy),
    };
    let is_down = replica.tone == Tone::Bad && replica.busy + replica.queued == 0;
    let style = if is_tall { Text::NAME } else { Text::LABEL };
    if is_tall && !is_down {
        let strip = take_right(&mut title, Text::SMALL.width(&busy) + 4.0);
        canvas.text(Text::SMALL.right(), right_of(strip), strip.width, &busy);
    }
    write(canvas, &mut title, style, &replica.label);
    if is_down {
        let style = Text::NAME.centered().colored(Color::Bad);
        return canvas.text(style, area.center(), area.width, &replica.fault);
    }
    write(
        canvas,
        &mut title,
        Text::SMALL.colored(color),
        &replica.fault,
    );
    let threads = match (queue.has_queue, count > 40) {
        (true, true) => take_right(&mut area, width * 0.42),
        (true, false) => take_right(&mut area, width * 0.3),
        (false, _) => area,
    };
    let working = replica
        .busy
        .saturating_sub(replica.wasted + replica.blocked.iter().sum::<u32>());
    let mut runs = vec![(Paint::Solid(Color::Bad), replica.wasted)];
    let colors = (0..).map(|index| Paint::Solid(dependency_color(index)));
    runs.extend(colors.zip(replica.blocked));
    runs.push((Paint::Solid(Color::Accent), working));
    cells(canvas, threads, count, &runs);
    if queue.has_queue {
        take_right(&mut area, 8.0);
        waiting(canvas, area, queue, replica);
    }
}

/// Draws a queue with its oldest request next to the threads. The height of a bar is the age of its request.
fn waiting(canvas: &mut Canvas, mut area: Rect, queue: &Queue, replica: &Replica) {
    let oldest = replica.ages.first().map(|own| own.0);
    let is_full = replica.queued > 0 && Some(replica.queued) == queue.capacity;
    let mut label = match (replica.queued, queue.capacity) {
        (0, _) => "queue empty".to_owned(),
        (queued, Some(_)) if is_full => format!("queue full: {queued}"),
        (queued, Some(capacity)) => format!("{queued}/{capacity} queued"),
        (queued, None) => format!("{queued} queued"),
    };
    let style = Text::SMALL.colored(if is_full { Color::Bad } else { Color::Plain });
    let has_axis = area.height >= 60.0;
    let mut strip = if has_axis {
        take_bottom(&mut area, 15.0).shifted(0.0, 2.0)
    } else {
        let width = (style.width(&label) + 4.0).max(76.0);
        let width = if width > area.width * 0.7 { 0.0 } else { width };
        take_left(&mut area, width)
    };
    if let Some(age) = oldest {
        let long = format!("{label}, oldest {}", Unit::Seconds.print(age));
        if style.width(&long) <= strip.width {
            label = long;
        }
    }
    write(canvas, &mut strip, style, &label);
    canvas.rect(Paint::Ground, area, 3.0);
    area = area.grown(-2.0);
    let top = oldest
        .unwrap_or(0.0)
        .max(queue.timeout.unwrap_or(0.0) * 1.3)
        .max(1e-9);
    let height = |age: f64| (area.height * age / top).max(4.0);
    let slots = queue.capacity.unwrap_or(0).max(replica.queued).max(1);
    let pitch = (area.width / f64::from(slots)).clamp(3.0, 8.0);
    let bars = (replica.queued as usize).min((area.width / pitch + 0.01) as usize);
    let (mut fresh, mut expired) = (Batch::default(), Batch::default());
    for bar in 0..bars {
        let request = replica.ages.get(bar * replica.ages.len() / bars);
        let (age, is_expired) = request.copied().unwrap_or_default();
        let (x, height) = (area.right() - pitch * (bar + 1) as f64, height(age));
        let batch = if is_expired { &mut expired } else { &mut fresh };
        batch.add(Rect::new(x, area.bottom() - height, pitch * 0.75, height));
    }
    fresh.draw(canvas, Paint::Solid(Color::Busy));
    expired.draw(canvas, Paint::Solid(Color::Bad));
    if let Some(timeout) = queue.timeout.filter(|_| oldest.is_some()) {
        let start = Point::new(area.x, area.bottom() - height(timeout));
        canvas.line(
            Paint::Dashed(Color::Plain),
            start,
            start.shifted(area.width, 0.0),
        );
        if area.height >= 40.0 {
            let whose = if queue.is_upstream_timeout {
                "upstream "
            } else {
                ""
            };
            let label = format!("{whose}timeout {}", Unit::Seconds.print(timeout));
            let width = Text::SMALL.width(&label).min(area.width) + 4.0;
            let backing = Rect::new(start.x, start.y - 14.0, width, 13.0);
            canvas.rect(Paint::Ground, backing, 2.0);
            canvas.text(Text::SMALL, start.shifted(2.0, -8.0), area.width, &label);
        }
    }
}

/// Draws a node in summary: its threads, or a cell per replica if it has many.
pub(super) fn card(canvas: &mut Canvas, rect: Rect, stage: &Stage, identity: Color) {
    let replicas = stage.replicas.len() as u32;
    let healthy = stage.total(|own| own.fault.is_empty().into());
    let (tone, health) = health(stage, healthy);
    let overall = if healthy == 0 { tone } else { Tone::Plain };
    frame(canvas, rect, identity, overall);
    canvas
        .targets()
        .process((&stage.id, &stage.label), rect, 6.0);
    if stage.threads.is_none() && health.is_empty() && stage.note.is_empty() || rect.height < 38.0 {
        let style = Text::NAME.centered();
        return canvas.text(style, rect.center(), rect.width - 6.0, &stage.label);
    }
    let mut area = Rect::around(rect.center(), rect.width - 14.0, rect.height - 6.0);
    let mut title = take_top(&mut area, LINE);
    write(canvas, &mut title, Text::NAME, &stage.label);
    let mut lines = Vec::new();
    if Text::SMALL.width(&health) <= title.width.max(0.0) {
        let style = Text::SMALL.colored(tone.into());
        write(canvas, &mut title, style, &health);
    } else {
        lines.push((tone.into(), health));
    }
    let (busy, queued) = (stage.total(|own| own.busy), stage.total(|own| own.queued));
    let threads = stage.threads.map(|own| own.saturating_mul(replicas));
    lines.push(load(busy, threads, queued, area.width));
    if let Some((_, status)) = stage.note.split_once(": ") {
        lines.push((Color::Plain, status.trim_end_matches(" in use").to_owned()));
    }
    lines.truncate((area.height / 14.0) as usize);
    for (color, line) in lines.iter().rev() {
        let mut strip = take_bottom(&mut area, 14.0);
        write(canvas, &mut strip, Text::SMALL.colored(*color), line);
    }
    if area.height < 6.0 {
        return;
    }
    if stage.replicas.len() > LANES {
        fleet(canvas, area, stage);
    } else {
        let runs = [(Paint::Solid(Color::Accent), busy)];
        cells(canvas, area, threads.unwrap_or(busy), &runs);
    }
}

/// The faults of a node in a few words.
fn health(stage: &Stage, healthy: u32) -> (Tone, String) {
    let all = stage.replicas.len();
    let Some(own) = stage.replicas.iter().find(|own| !own.fault.is_empty()) else {
        let count = (all > LANES).then(|| format!("{all} replicas"));
        return (Tone::Plain, count.unwrap_or_default());
    };
    match all {
        1 => (own.tone, own.fault.clone()),
        _ => (own.tone, format!("{healthy} of {all} healthy")),
    }
}

/// The load of a node in as many words as fit.
fn load(busy: u32, threads: Option<u32>, queued: u32, width: f64) -> (Color, String) {
    let long = threads.map_or(format!("{busy} in service"), |all| {
        format!("{}/{all} threads busy", busy.min(all))
    });
    match queued {
        0 if Text::SMALL.width(&long) > width => (Color::Plain, long.replace(" threads", "")),
        0 => (Color::Plain, long),
        _ if width > 190.0 => (Color::Busy, format!("{long}, {queued} queued")),
        _ => (Color::Busy, format!("{queued} queued")),
    }
}

/// The legend of a card with a cell per replica.
pub(super) const FLEET: [(Paint, &str); 4] = [
    (Paint::Solid(Color::Bad), "replica down"),
    (Paint::Solid(Color::Busy), "impaired"),
    (Paint::Solid(Color::Accent), "busy"),
    (Paint::Tint(Color::Good), "idle"),
];

/// Draws a cell per replica: down, impaired, busy or idle.
fn fleet(canvas: &mut Canvas, area: Rect, stage: &Stage) {
    let replicas = stage.replicas.len() as u32;
    let down = stage.total(|own| (own.tone == Tone::Bad).into());
    let impaired = stage.total(|own| (own.tone == Tone::Busy).into());
    let busy = stage.total(|own| (own.tone == Tone::Plain && own.busy > 0).into());
    let paints = FLEET.iter().map(|(paint, _)| *paint);
    let runs: Vec<_> = paints.zip([down, impaired, busy, replicas]).collect();
    cells(canvas, area, replicas, &runs);
}
