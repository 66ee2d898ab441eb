//! Draws the consensus figure: the cluster on the left, the last election and the logs on the right.

use netsplit_base::panel::Tone;
use netsplit_model::figures::consensus::{Consensus, Member};

use super::canvas::{Canvas, Color, Paint, Text, on_circle};
use super::labels::{self, Labels};
use super::targets::{mesh, segment};
use crate::geometry::{Point, Rect};

/// The height of a panel's title.
const TITLE: f64 = 16.0;

/// The width of the column of names in a panel that has room only for their numbers.
const NUMBERS: f64 = 16.0;

/// The minimum height of a row.
const MIN_ROW: f64 = 13.0;

pub(super) fn draw(canvas: &mut Canvas, state: &Consensus) {
    let area = labels::caption(canvas, &state.caption);
    let width = (area.width * 0.44).max(156.0);
    cluster(canvas, state, Rect { width, ..area });
    let gap = if area.width < 480.0 { 4.0 } else { 16.0 };
    let side = Rect::new(
        area.x + width + gap,
        area.y,
        area.width - width - gap,
        area.height,
    );
    let height = side.height / 2.0 - 4.0;
    if state.first_index > 0 && height >= TITLE + 15.0 * state.members.len() as f64 + 20.0 {
        timeline(canvas, state, Rect { height, ..side });
        logs(
            canvas,
            state,
            Rect { height, ..side }.shifted(0.0, height + 8.0),
        );
    } else if state.is_voting {
        timeline(canvas, state, side);
    } else {
        logs(canvas, state, side);
    }
}

/// The centre of each member: on an ellipse, or proposers in a row above the acceptors.
fn seats(members: &[Member], area: Rect) -> Vec<Point> {
    let proposers = members.iter().filter(|one| one.is_proposer).count();
    let (count, center) = (members.len(), area.center());
    let seat = |index: usize| {
        if proposers == 0 {
            let unit = on_circle(Point::new(0.0, 0.0), 1.0, index as f64 / count as f64);
            // With an odd count, no member sits at the bottom of the ellipse.
            let lowest = -on_circle(Point::new(0.0, 0.0), 1.0, (count / 2) as f64 / count as f64).y;
            let y = (unit.y + 1.0) / (1.0 - lowest).max(1.0);
            let radius = (area.width / 2.0).min(area.height * 0.8);
            return Point::new(center.x + unit.x * radius, area.y + y * area.height);
        }
        let acceptors = count - proposers;
        let (place, of, y) = match index.checked_sub(acceptors) {
            Some(place) => (place, proposers, area.y),
            None => (index, acceptors, area.bottom()),
        };
        let x = (place as f64 + 0.5) / of as f64 - 0.5;
        Point::new(center.x + x * (area.width + 56.0), y)
    };
    (0..count).map(seat).collect()
}

/// Explains the arc of the election timer, below `area`.
fn timer_legend(canvas: &mut Canvas, area: Rect) {
    let at = Point::new(area.x + 6.0, area.bottom() + 10.0);
    canvas.arc(Paint::Line(Color::Accent), at, 5.0, 0.0, 0.7);
    canvas.text(
        Text::SMALL,
        at.shifted(10.0, 0.0),
        area.width,
        "election timer",
    );
}

fn cluster(canvas: &mut Canvas, state: &Consensus, mut area: Rect) {
    if area.height > 240.0 && state.members.iter().any(|one| one.timer.is_some()) {
        area.height -= 16.0;
        timer_legend(canvas, area);
    }
    let crowd = state.members.len().max(5) as f64;
    let radius = (area.width.min(area.height) * 0.42 / crowd).clamp(10.0, 22.0);
    let margin = radius + 30.0;
    let inner = Rect::new(
        area.x + 28.0,
        area.y + margin,
        area.width - 56.0,
        area.height - 2.0 * margin,
    );
    let seats = seats(&state.members, inner);
    connections(canvas, &state.members, &seats);
    let mut labels = Labels::within(area.grown(4.0));
    for (index, from) in (0..).zip(&seats) {
        labels.reserve(Rect::around(*from, 2.0 * radius + 6.0, 2.0 * radius + 6.0));
        for (other, to) in (0..index).zip(&seats) {
            if state.partitioned.contains(&(other, index)) {
                canvas.line(Paint::Dashed(Color::Bad), *from, *to);
                labels::cross(canvas, Paint::Line(Color::Bad), from.towards(*to, 0.5), 4.0);
            }
        }
    }
    let place = |from: u32, to: u32, progress: f64| {
        let (from, to) = (seats[from as usize], seats[to as usize]);
        let rim = ((radius + 5.0) / from.distance(to).max(1.0)).min(0.4);
        from.towards(to, rim + progress * (1.0 - 2.0 * rim))
    };
    for message in &state.messages {
        let [tail, head] = [0.0, message.progress].map(|at| place(message.from, message.to, at));
        let color = color(message.tone);
        canvas.line(Paint::Line(Color::Plain), tail, head);
        canvas.circle(Paint::Solid(color), head, 3.5);
    }
    for (member, seat) in state.members.iter().zip(&seats) {
        disc(canvas, member, *seat, radius);
        // Captions face outwards, which leaves the middle to the messages.
        let first = if seat.y < inner.center().y {
            -radius - 24.0
        } else {
            radius + 12.0
        };
        let role = Text::SMALL.colored(member.tone.into());
        labels.place(canvas, role, &member.role, &[seat.shifted(0.0, first)]);
        labels.place(
            canvas,
            Text::SMALL,
            &member.term,
            &[seat.shifted(0.0, first + 12.0)],
        );
    }
    for message in &state.messages {
        let head = place(message.from, message.to, message.progress);
        let centers = [-10.0, 10.0].map(|dy| head.shifted(0.0, dy));
        labels.place(
            canvas,
            Text::SMALL.colored(color(message.tone)),
            &message.label,
            &centers,
        );
    }
}

/// Draws the connections between members. In Paxos, each joins a proposer and an acceptor.
fn connections(canvas: &mut Canvas, members: &[Member], seats: &[Point]) {
    let has_proposers = members.iter().any(|one| one.is_proposer);
    for (from, to) in mesh(members.len()) {
        let path = segment(seats[from], seats[to]);
        let (from, to) = (&members[from], &members[to]);
        if !has_proposers || from.is_proposer != to.is_proposer {
            canvas.path(Paint::Wire, path.clone());
            canvas
                .targets()
                .connection((&from.id, &from.name), (&to.id, &to.name), path);
        }
    }
}

fn color(tone: Tone) -> Color {
    if tone == Tone::Plain {
        Color::Accent
    } else {
        tone.into()
    }
}

fn disc(canvas: &mut Canvas, member: &Member, center: Point, radius: f64) {
    let target = Rect::around(center, 0.0, 0.0).grown(radius + 6.0);
    canvas
        .targets()
        .process((&member.id, &member.name), target, radius + 6.0);
    canvas.circle(Paint::Ground, center, radius);
    canvas.circle(Paint::Tint(member.tone.into()), center, radius);
    match (member.tone, member.timer) {
        (Tone::Bad, _) => labels::cross(canvas, Paint::Line(Color::Bad), center, radius * 0.7),
        (Tone::Good, _) => canvas.circle(Paint::Line(Color::Good), center, radius + 3.0),
        (_, Some(left)) => canvas.arc(Paint::Thick(Color::Accent), center, radius + 3.0, 0.0, left),
        _ => {}
    }
    let style = if radius < 16.0 {
        Text::SMALL
    } else {
        Text::NAME
    };
    canvas.text(style.centered(), center, 2.0 * radius, number(member));
}

/// The number that ends a member's name. Its disc bears that number, as in the architecture diagram.
fn number(member: &Member) -> &str {
    let stem = member
        .name
        .trim_end_matches(|letter: char| letter.is_ascii_digit());
    match &member.name[stem.len()..] {
        "" => "1",
        digits => digits,
    }
}

/// The width of a panel's column of names.
fn names_width(members: &[Member], area: Rect) -> f64 {
    let widths = members.iter().map(|one| Text::SMALL.width(&one.name));
    let width = widths.fold(0.0, f64::max) + 8.0;
    if width < area.width * 0.36 {
        width
    } else {
        NUMBERS
    }
}

/// A member's vote. In a narrow panel, it names the candidate by number.
fn vote(members: &[Member], member: &Member, area: Rect) -> String {
    let short = |other: &Member| {
        let verb = member.vote.strip_suffix(&other.name)?;
        (Text::SMALL.width(&member.vote) > area.width * 0.3)
            .then(|| format!("{verb}{}", number(other)))
    };
    members
        .iter()
        .find_map(short)
        .unwrap_or_else(|| member.vote.clone())
}

/// Draws a panel's title and names, and returns the box of each row that fits, right of its name.
fn rows(canvas: &mut Canvas, members: &[Member], area: Rect, title: &str) -> Vec<Rect> {
    let title = match title.split_once(':') {
        Some((short, _)) if Text::LABEL.width(title) > area.width => short,
        _ => title,
    };
    canvas.text(
        Text::LABEL,
        Point::new(area.x, area.y + 6.0),
        area.width,
        title,
    );
    let (room, names) = (area.height - TITLE, names_width(members, area));
    let height = (room / members.len() as f64).clamp(MIN_ROW, 44.0);
    let fitting = ((room + 0.5) / height) as usize;
    let shown = if fitting < members.len() {
        fitting.saturating_sub(1)
    } else {
        members.len()
    };
    let mut rows = Vec::new();
    for (index, member) in members.iter().enumerate().take(shown + 1) {
        let top = area.y + TITLE + index as f64 * height;
        let at = Point::new(area.x, top + height / 2.0);
        if index == shown {
            canvas.text(
                Text::SMALL,
                at,
                area.width,
                &format!("+{} more", members.len() - shown),
            );
        } else {
            canvas.text(
                Text::SMALL.colored(member.tone.into()),
                at,
                names,
                if names > NUMBERS {
                    &member.name
                } else {
                    number(member)
                },
            );
            rows.push(Rect::new(area.x + names, top, area.width - names, height));
        }
    }
    rows
}

fn timeline(canvas: &mut Canvas, state: &Consensus, area: Rect) {
    let events = &state.timeline.events;
    let title = if events.is_empty() {
        "No vote yet"
    } else {
        &state.timeline.title
    };
    let rows = rows(canvas, &state.members, area, title);
    let names = names_width(&state.members, area);
    let vote = |member| vote(&state.members, member, area);
    let widths = state
        .members
        .iter()
        .map(|one| Text::SMALL.width(&vote(one)));
    let notes = widths.fold(60.0, f64::max) + 6.0;
    let width = area.width - names - notes;
    let margin = if width > 170.0 { 52.0 } else { 5.0 };
    let point = |row: u32, x: f64| {
        let row = rows.get(row as usize)?;
        Some(Point::new(
            row.x + margin + x * (width - 2.0 * margin),
            row.center().y,
        ))
    };
    for (row, member) in rows.iter().zip(&state.members) {
        let y = row.center().y;
        canvas.rect(Paint::Track, Rect::new(row.x, y - 1.0, width, 2.0), 1.0);
        canvas.text(
            Text::SMALL.right(),
            Point::new(row.right(), y),
            notes,
            &vote(member),
        );
    }
    let mut labels = Labels::within(Rect::new(
        area.x + names,
        area.y + TITLE - 2.0,
        width,
        area.height - TITLE + 2.0,
    ));
    for event in events {
        let Some(at) = point(event.row, event.x) else {
            continue;
        };
        match event.cause.and_then(|(row, x)| point(row, x)) {
            Some(from) => canvas.arrow(event.tone.into(), from, at),
            None => canvas.circle(Paint::Solid(event.tone.into()), at, 4.5),
        }
        labels.reserve(Rect::around(at, 8.0, 8.0));
    }
    for event in events.iter().filter(|_| width > 170.0) {
        if let Some(at) = point(event.row, event.x) {
            let side = if event.cause.is_some() { 1.0 } else { -1.0 };
            let beside = at.shifted(side * (Text::SMALL.width(&event.label) / 2.0 + 7.0), 0.0);
            let style = Text::SMALL.colored(event.tone.into());
            labels.place(
                canvas,
                style,
                &event.label,
                &[beside, at.shifted(0.0, -10.0)],
            );
        }
    }
}

fn logs(canvas: &mut Canvas, state: &Consensus, mut area: Rect) {
    area.height -= 14.0;
    let names = names_width(&state.members, area);
    let columns = (((area.width - names) / 22.0) as u32).clamp(1, 14);
    let width = (area.width - names) / f64::from(columns);
    let longest = state.members.iter().map(|one| one.log.len()).max();
    let end =
        (state.first_index + longest.unwrap_or(0) as u32).min(state.focus_index + 1 + columns / 2);
    let first = end.saturating_sub(columns).max(state.first_index);
    let title = format!("Logs from index {first}: each entry shows its term");
    let rows = rows(canvas, &state.members, area, &title);
    for (row, member) in rows.iter().zip(&state.members) {
        let height = (row.height - 3.0).min(24.0);
        let top = row.center().y - height / 2.0;
        let left = |index: u32| row.x + f64::from(index - first) * width;
        let entries = (state.first_index..).zip(&member.log);
        for (index, (term, tone)) in
            entries.filter(|(index, _)| (first..first + columns).contains(index))
        {
            let cell = Rect::new(left(index), top, width - 3.0, height);
            match tone {
                Tone::Busy => canvas.rect(Paint::Dashed(Color::Busy), cell, 4.0),
                _ => canvas.rect(Paint::Tint((*tone).into()), cell, 4.0),
            }
            if *tone == Tone::Bad {
                canvas.line(
                    Paint::Line(Color::Bad),
                    Point::new(cell.x, cell.bottom()),
                    Point::new(cell.right(), cell.y),
                );
            }
            canvas.text(
                Text::SMALL.centered(),
                cell.center(),
                width,
                &term.to_string(),
            );
        }
        if (first..first + columns).contains(&member.commit_index) {
            let bar = Rect::new(
                left(member.commit_index + 1) - 3.0,
                top - 1.0,
                3.0,
                height + 2.0,
            );
            canvas.rect(Paint::Solid(Color::Accent), bar, 1.0);
        }
        if member.last_index < first {
            let note = match (member.last_index, member.snapshot_index) {
                (0, _) => "empty".to_owned(),
                (last, Some(index)) => format!("snapshot to {index}, log to {last}"),
                (last, None) => format!("ends at index {last}"),
            };
            canvas.text(
                Text::SMALL,
                Point::new(row.x, row.center().y),
                row.width,
                &note,
            );
        }
    }
    let legend = [
        (Paint::Solid(Color::Accent), "commit index"),
        (Paint::Dashed(Color::Busy), "uncommitted"),
        (Paint::Tint(Color::Good), "committed"),
        (Paint::Tint(Color::Bad), "conflicting"),
    ];
    canvas.legend(Point::new(area.x, area.bottom() + 9.0), area.width, &legend);
}
