//! Draws the replicas figure: replicas as columns above their quorums or conflicts, or as rows beside their logs.

use netsplit_base::panel::Tone;
use netsplit_model::figures::replicas::{Lane, Replica, Replicas};

use super::Canvas;
use super::canvas::{Color, Paint, Text};
use super::log_grid::LogGrid;
use super::targets::mesh;
use crate::geometry::{Point, Rect};
use crate::number::print;

const LINE: f64 = 15.0;

pub(super) fn draw(canvas: &mut Canvas, state: &Replicas) {
    let area = frame(canvas, &state.heading, &state.caption, state.tone.into());
    if state.logs.is_empty() {
        columns(canvas, area, state);
    } else {
        rows(canvas, area, state);
    }
}

/// Draws a heading at the top and a wrapped caption at the bottom. Returns the area between them.
pub(super) fn frame(canvas: &mut Canvas, heading: &str, caption: &str, color: Color) -> Rect {
    let area = canvas.area();
    let is_narrow = area.width < 500.0;
    let (title, style) = if is_narrow {
        (Text::SMALL, Text::SMALL)
    } else {
        (Text::NAME, Text::LABEL)
    };
    canvas.text(title, Point::new(area.x, area.y + 6.0), area.width, heading);
    let mut lines: Vec<String> = Vec::new();
    for word in caption.split(' ') {
        match lines.last_mut() {
            Some(line) if style.width(line) + style.width(word) + 6.0 < area.width => {
                *line = format!("{line} {word}");
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines.truncate(3);
    let height = lines.len().max(1 + usize::from(is_narrow)) as f64 * LINE;
    for (row, line) in (0..).zip(&lines) {
        let at = Point::new(
            area.x,
            area.bottom() - height + 10.0 + f64::from(row) * LINE,
        );
        canvas.text(style.colored(color), at, area.width, line);
    }
    Rect::new(
        area.x,
        area.y + 18.0,
        area.width,
        area.height - height - 20.0,
    )
}

/// The label if it fits, else the number of the replica or shard.
pub(super) fn name_or_number(style: Text, name: &str, index: usize, width: f64) -> String {
    if style.width(name) <= width || width > 90.0 {
        name.to_owned()
    } else {
        (index + 1).to_string()
    }
}

/// Draws partitioned links and writes in flight as curves between two ends and through a control point.
fn network(canvas: &mut Canvas, state: &Replicas, curve: &dyn Fn(u32, u32) -> [Point; 3]) {
    let wire = |from, to| {
        let [start, control, end] =
            curve(from, to).map(|at| format!("{} {}", print(at.x), print(at.y)));
        format!("M{start}Q{control} {end}")
    };
    for (from, to) in mesh(state.replicas.len()) {
        let path = wire(from as u32, to as u32);
        let (from, to) = (&state.replicas[from], &state.replicas[to]);
        canvas.path(Paint::Wire, path.clone());
        canvas
            .targets()
            .connection((&from.id, &from.name), (&to.id, &to.name), path);
    }
    for (from, to) in &state.partitions {
        canvas.path(Paint::Dashed(Color::Bad), wire(*from, *to));
    }
    for (from, to, progress) in &state.messages {
        canvas.path(Paint::Line(Color::Plain), wire(*from, *to));
        let [start, control, end] = curve(*from, *to);
        let at = start
            .towards(control, *progress)
            .towards(control.towards(end, *progress), *progress);
        canvas.circle(Paint::Solid(Color::Accent), at, 3.5);
    }
}

fn outline(canvas: &mut Canvas, rect: Rect, replica: &Replica, color: Color) {
    let paint = if replica.is_up {
        Paint::Tint(color)
    } else {
        Paint::Dashed(Color::Bad)
    };
    canvas.rect(Paint::Ground, rect, 8.0);
    canvas.rect(paint, rect, 8.0);
    canvas
        .targets()
        .process((&replica.id, &replica.name), rect, 8.0);
}

fn columns(canvas: &mut Canvas, area: Rect, state: &Replicas) {
    let (is_wide, is_tall) = (area.width > 500.0, area.height > 260.0);
    let gutter = if is_wide { 118.0 } else { 48.0 };
    let count = state.replicas.len().max(1) as f64;
    let step = (area.width - gutter) / count;
    let x = |replica: u32| area.x + gutter + (f64::from(replica) + 0.5) * step;
    let width = (step - (step / 10.0).min(16.0)).min(220.0);
    let sky = if is_tall { 44.0 } else { 16.0 };
    let height = if is_tall { 104.0 } else { 62.0 };
    let top = area.y + sky;
    network(canvas, state, &|from, to| {
        let rise = sky * (0.9 + f64::from(from.abs_diff(to)) / count);
        [
            (x(from), top),
            (f64::midpoint(x(from), x(to)), top - rise),
            (x(to), top),
        ]
        .map(|(x, y)| Point::new(x, y))
    });
    let lanes = Rect::new(
        area.x,
        top + height + 8.0,
        area.width,
        area.height - sky - height - 8.0,
    );
    let shown = state.lanes.len().min((lanes.height / 24.0) as usize);
    let pitch = (lanes.height / shown.max(1) as f64).min(72.0);
    for (index, replica) in (0..).zip(&state.replicas) {
        let rect = Rect::new(x(index) - width / 2.0, top, width, height);
        card(canvas, rect, replica, index as usize);
        if state.overlap.contains(&index) {
            let both = Rect::new(rect.x - 2.0, lanes.y - 2.0, width + 4.0, 2.0 * pitch + 2.0);
            canvas.rect(Paint::Tint(Color::Good), both, 8.0);
            if pitch > 44.0 && width > 46.0 {
                let at = Point::new(x(index), lanes.y + pitch);
                canvas.text(Text::SMALL.centered(), at, width, "overlap");
            }
        }
        if state.partitions.contains(&(index, index + 1)) {
            let ends = [top, lanes.bottom()].map(|y| Point::new(x(index) + step / 2.0, y));
            canvas.line(Paint::Dashed(Color::Bad), ends[0], ends[1]);
        }
    }
    key_label(canvas, Rect::new(area.x, top, gutter, height), state);
    for (row, own) in (0..).zip(&state.lanes[..shown]) {
        let at = Point::new(area.x, lanes.y + (f64::from(row) + 0.5) * pitch);
        lane_label(canvas, at, (gutter, pitch), own);
        for (replica, text, tone) in &own.cells {
            let rect = Rect::around(
                Point::new(x(*replica), at.y),
                width - 4.0,
                (pitch - 5.0).min(32.0),
            );
            lane_cell(canvas, rect, text, *tone);
        }
    }
}

/// Names the key beside the replicas, and the curves above them.
fn key_label(canvas: &mut Canvas, rect: Rect, state: &Replicas) {
    let (gutter, is_wide) = (rect.width, rect.width > 100.0);
    let at = Point::new(rect.x, rect.center().y);
    canvas.text(
        Text::LABEL,
        at.shifted(0.0, -7.0),
        gutter,
        &format!("Key {}", state.key),
    );
    canvas.text(Text::SMALL, at.shifted(0.0, 7.0), gutter, "now");
    let at = Point::new(rect.x, rect.y - 8.0);
    if !state.partitions.is_empty() {
        let label = if is_wide {
            "network partition"
        } else {
            "partition"
        };
        canvas.text(Text::SMALL.colored(Color::Bad), at, gutter + 12.0, label);
    } else if is_wide {
        canvas.legend(
            at,
            gutter,
            &[(Paint::Solid(Color::Accent), "write in flight")],
        );
    }
}

fn lane_cell(canvas: &mut Canvas, rect: Rect, text: &str, tone: Tone) {
    let color = if tone == Tone::Plain {
        Color::Accent
    } else {
        Color::from(tone)
    };
    let fits = Text::VALUE.width(text) < rect.width || rect.width > 70.0;
    let text = if fits {
        text
    } else {
        text.split(' ').next().unwrap_or_default()
    };
    canvas.rect(Paint::Ground, rect, 4.0);
    canvas.rect(Paint::Tint(color), rect, 4.0);
    value(canvas, Text::VALUE, rect.center(), rect.width + 2.0, text);
}

/// Draws a centred value. Where space is short, it uses a smaller face and a bare version number.
fn value(canvas: &mut Canvas, style: Text, at: Point, width: f64, text: &str) {
    if style.width(text) <= width {
        canvas.text(style.centered(), at, width, text);
    } else {
        canvas.text(
            Text::SMALL.centered(),
            at,
            width,
            text.trim_start_matches('v'),
        );
    }
}

fn lane_label(canvas: &mut Canvas, at: Point, (width, height): (f64, f64), lane: &Lane) {
    if Text::LABEL.width(&lane.label) > width {
        let first_word = lane.label.split(' ').next().unwrap_or_default();
        canvas.text(Text::SMALL, at, width, first_word);
    } else if height < 28.0 || width < 100.0 {
        canvas.text(Text::LABEL, at, width, &lane.label);
    } else {
        canvas.text(Text::LABEL, at.shifted(0.0, -6.5), width, &lane.label);
        canvas.text(Text::SMALL, at.shifted(0.0, 6.5), width, &lane.detail);
    }
}

/// A replica with its name at the top, its values in the middle and its lag at the bottom.
fn card(canvas: &mut Canvas, rect: Rect, replica: &Replica, index: usize) {
    outline(canvas, rect, replica, Color::Plain);
    let (center, width) = (rect.center(), rect.width - 2.0);
    let located = format!("{} · {}", replica.name, replica.zone);
    let has_room = !replica.zone.is_empty() && Text::SMALL.width(&located) < width;
    let name = if has_room {
        located
    } else {
        name_or_number(Text::SMALL, &replica.name, index, width)
    };
    canvas.text(
        Text::SMALL.centered(),
        Point::new(center.x, rect.y + 11.0),
        width,
        &name,
    );
    let count = replica.values.len() as f64;
    let is_stacked = count * LINE <= rect.height - 44.0;
    let names: Vec<_> = replica
        .values
        .iter()
        .map(|value| value.0.as_str())
        .collect();
    if is_stacked {
        for (row, (name, detail)) in (0..).zip(&replica.values) {
            let pitch = ((rect.height - 44.0) / count).min(24.0);
            let at = center.shifted(0.0, (f64::from(row) - (count - 1.0) / 2.0) * pitch);
            let full = format!("{name} {detail}");
            let text = if Text::NAME.width(&full) < width {
                &full
            } else {
                name
            };
            value(canvas, Text::NAME, at, width, text);
        }
    } else {
        value(canvas, Text::NAME, center, width, &names.join(" | "));
    }
    let state = match replica.state.rsplit(' ').next() {
        _ if Text::SMALL.width(&replica.state) <= width => &replica.state,
        _ if replica.tone == Tone::Good => "ok",
        last_word => last_word.unwrap_or_default(),
    };
    let style = Text::SMALL.centered().colored(replica.tone.into());
    canvas.text(
        style,
        Point::new(center.x, rect.bottom() - 11.0),
        width,
        state,
    );
}

fn rows(canvas: &mut Canvas, area: Rect, state: &Replicas) {
    let is_wide = area.width > 500.0;
    let count = state.replicas.len().max(1) as f64;
    let pitch = ((area.height - 16.0) / count).min(100.0);
    let top = area.y + (area.height - 16.0 - pitch * count) / 2.0;
    let y = |replica: u32| top + (f64::from(replica) + 0.5) * pitch;
    let (margin, width) = if is_wide {
        (44.0, 170.0)
    } else {
        (14.0, 108.0)
    };
    let left = area.x + margin;
    network(canvas, state, &|from, to| {
        let bulge = margin * (0.9 + f64::from(from.abs_diff(to)) / count);
        [
            (left, y(from)),
            (left - bulge, f64::midpoint(y(from), y(to))),
            (left, y(to)),
        ]
        .map(|(x, y)| Point::new(x, y))
    });
    let strip_x = left + width + 8.0;
    let grid = LogGrid::new(&state.logs, strip_x, area.right() - strip_x);
    for (index, (replica, log)) in (0..).zip(state.replicas.iter().zip(&state.logs)) {
        let height = (pitch * 0.86).min(60.0);
        let rect = Rect::new(left, y(index) - height / 2.0, width, height);
        row_card(canvas, rect, replica, index);
        let at = rect.center();
        grid.draw(canvas, at.y, height.min(32.0), log);
        if state.partitions.contains(&(index, index + 1)) {
            let ends = [left, area.right()].map(|x| Point::new(x, at.y + pitch / 2.0));
            canvas.line(Paint::Dashed(Color::Bad), ends[0], ends[1]);
        }
    }
    let legend = [
        (Paint::Tint(Color::Accent), "log entry"),
        (Paint::Dashed(Color::Busy), "not replicated"),
        (Paint::Tint(Color::Bad), "× to be discarded"),
        (Paint::Dashed(Color::Bad), "network partition"),
    ];
    let shown = 3 + usize::from(!state.partitions.is_empty());
    canvas.legend(
        Point::new(area.x, area.bottom() - 6.0),
        area.width,
        &legend[..shown],
    );
}

/// A replica with its role and its lag.
fn row_card(canvas: &mut Canvas, rect: Rect, replica: &Replica, index: u32) {
    let (width, height, is_wide) = (rect.width, rect.height, rect.width > 150.0);
    let role = replica.values.first().map_or("", |value| &value.0);
    outline(
        canvas,
        rect,
        replica,
        if role == "leader" {
            Color::Accent
        } else {
            Color::Plain
        },
    );
    let (at, style) = (rect.center(), Text::SMALL.centered());
    let colored = style.colored(replica.tone.into());
    if height < 28.0 {
        let text = if replica.is_up { role } else { &replica.state };
        canvas.text(style, at, width, &format!("{} {text}", index + 1));
    } else {
        let name = if is_wide {
            replica.name.clone()
        } else {
            (index + 1).to_string()
        };
        canvas.text(
            Text::LABEL.centered(),
            at.shifted(0.0, -7.0),
            width - 4.0,
            &format!("{name}: {role}"),
        );
        canvas.text(colored, at.shifted(0.0, 7.0), width - 4.0, &replica.state);
    }
}
