//! Draws the transaction figure: a sequence diagram with one lane per process, above the outcomes of recent transactions.

use netsplit_base::panel::Tone;
use netsplit_model::figures::transaction::{Arrow, Lane, Period, Transaction};

use super::canvas::{Canvas, Color, Paint, Text};
use super::labels::{self, Labels};
use super::targets::segment;
use crate::geometry::{Point, Rect};

/// The height of the bar that shows a state.
const BAR: f64 = 16.0;

/// The minimum height of a lane.
const MIN_LANE: f64 = 26.0;

pub(super) fn draw(canvas: &mut Canvas, state: &Transaction) {
    let mut area = labels::caption(canvas, &state.caption);
    if area.height > 240.0 {
        area.height -= 44.0;
        recent(
            canvas,
            state,
            Rect::new(area.x, area.bottom() + 8.0, area.width, 36.0),
        );
    }
    area.height -= 12.0;
    let shown = state.lanes.len().min((area.height / MIN_LANE) as usize);
    footer(canvas, state, area, shown);
    let names = if area.width < 480.0 { 78.0 } else { 116.0 };
    let plot = Rect::new(area.x + names, area.y, area.width - names, area.height);
    let margin = (plot.height / shown as f64 / 2.0).min(22.0);
    let pitch = (plot.height - 2.0 * margin) / (shown.max(2) - 1) as f64;
    let point = |(lane, x): (u32, f64)| {
        Point::new(
            plot.x + x * plot.width,
            plot.y + margin + f64::from(lane) * pitch,
        )
    };
    let mut labels = Labels::within(plot.grown(3.0));
    let lanes = || (0..).zip(&state.lanes[..shown]);
    for (index, lane) in lanes() {
        let start = point((index, 0.0));
        heading(canvas, lane, Point::new(area.x, start.y), names - 4.0);
        canvas.rect(
            Paint::Track,
            Rect::new(start.x, start.y - 1.0, plot.width, 2.0),
            1.0,
        );
    }
    if let Some(now) = state.now {
        let x = point((0, now)).x;
        canvas.line(
            Paint::Dashed(Color::Plain),
            Point::new(x, plot.y),
            Point::new(x, plot.bottom()),
        );
    }
    let arrows = || {
        state
            .arrows
            .iter()
            .filter(|one| (one.from.0.max(one.to.0) as usize) < shown)
    };
    for arrow in arrows() {
        message(canvas, arrow, &state.lanes, ends(arrow, point));
    }
    for (index, lane) in lanes() {
        bars(canvas, lane, |x| point((index, x)));
        let top = point((index, 0.0)).y - BAR / 2.0;
        labels.reserve(Rect::new(plot.x, top, plot.width, BAR));
    }
    for arrow in arrows() {
        label(canvas, &mut labels, arrow, ends(arrow, point), plot);
    }
}

/// Draws the title below `area`, with the number of lanes that did not fit.
fn footer(canvas: &mut Canvas, state: &Transaction, area: Rect, shown: usize) {
    let footer = match state.lanes.len() - shown {
        0 if shown > 0 && area.width > 480.0 => {
            format!("{}. Long waits are not to scale.", state.title)
        }
        0 => state.title.clone(),
        more => format!("+{more} more. {}", state.title),
    };
    canvas.text(
        Text::SMALL.right(),
        Point::new(area.right(), area.bottom() + 7.0),
        area.width,
        &footer,
    );
}

/// Where an arrow starts, and how far it has come.
fn ends(arrow: &Arrow, point: impl Fn((u32, f64)) -> Point) -> (Point, Point) {
    let edge = if arrow.from.0 < arrow.to.0 {
        BAR / 2.0
    } else {
        -BAR / 2.0
    };
    let from = point(arrow.from).shifted(0.0, edge);
    let progress = if arrow.is_lost { 0.85 } else { arrow.progress };
    (
        from,
        from.towards(point(arrow.to).shifted(0.0, -edge), progress),
    )
}

/// Draws a message as an arrow, or as a dashed line to a cross if it is lost.
fn message(canvas: &mut Canvas, arrow: &Arrow, lanes: &[Lane], (from, to): (Point, Point)) {
    let ends = [arrow.from.0.min(arrow.to.0), arrow.from.0.max(arrow.to.0)];
    let [upper, lower] = ends.map(|lane| &lanes[lane as usize]);
    canvas.targets().connection(
        (&upper.id, &upper.name),
        (&lower.id, &lower.name),
        segment(from, to),
    );
    if arrow.is_lost {
        canvas.line(Paint::Dashed(Color::Plain), from, to);
        labels::cross(canvas, Paint::Line(Color::Bad), to, 3.5);
    } else if from.distance(to) > 7.0 {
        canvas.arrow(color(arrow.tone), from, to);
    }
}

/// Places the label of an arrow at a free spot along it.
fn label(
    canvas: &mut Canvas,
    labels: &mut Labels,
    arrow: &Arrow,
    (from, to): (Point, Point),
    plot: Rect,
) {
    let centers = [0.5, 0.75, 0.25, 0.85, 0.15].map(|part| {
        let center = from.towards(to, part);
        Point::new(
            center.x.max(plot.x + Text::SMALL.width(&arrow.label) / 2.0),
            center.y,
        )
    });
    labels.place(
        canvas,
        Text::SMALL.colored(color(arrow.tone)),
        &arrow.label,
        &centers,
    );
}

/// Draws the states and outages of a lane.
fn bars(canvas: &mut Canvas, lane: &Lane, point: impl Fn(f64) -> Point) {
    for period in lane.states.iter().chain(&lane.outages) {
        let (from, to) = (point(period.from), point(period.to));
        let rect = Rect::new(from.x, from.y - BAR / 2.0, (to.x - from.x).max(2.0), BAR);
        bar(canvas, period, rect);
    }
}

fn color(tone: Tone) -> Color {
    if tone == Tone::Plain {
        Color::Accent
    } else {
        tone.into()
    }
}

/// Draws a lane's name, with its fault or its locks below.
fn heading(canvas: &mut Canvas, lane: &Lane, at: Point, width: f64) {
    let style = if width < 100.0 {
        Text::SMALL
    } else {
        Text::NAME
    };
    canvas.text(style, at.shifted(0.0, -5.0), width, &lane.name);
    let target = Rect::new(at.x - 4.0, at.y - 15.0, width + 4.0, 32.0);
    canvas
        .targets()
        .process((&lane.id, &lane.name), target, 6.0);
    let below = at.shifted(0.0, 9.0);
    if !lane.fault.is_empty() {
        canvas.text(Text::SMALL.colored(Color::Bad), below, width, &lane.fault);
    } else if lane.locks > 0 {
        canvas.arc(
            Paint::Line(Color::Busy),
            below.shifted(4.5, -2.0),
            2.6,
            -0.3,
            0.3,
        );
        canvas.rect(
            Paint::Solid(Color::Busy),
            Rect::new(below.x, below.y - 2.0, 9.0, 7.0),
            1.0,
        );
        let plural = if lane.locks == 1 { "" } else { "s" };
        let text = format!("{} lock{plural}", lane.locks);
        canvas.text(
            Text::SMALL.colored(Color::Busy),
            below.shifted(13.0, 0.0),
            width - 13.0,
            &text,
        );
    }
}

fn bar(canvas: &mut Canvas, period: &Period, rect: Rect) {
    let short = period
        .label
        .split([',', ' '])
        .next_back()
        .unwrap_or_default();
    let fits = |label: &&str| Text::SMALL.width(label) + 2.0 <= rect.width;
    let label = [&*period.label, short].into_iter().find(fits);
    canvas.rect(Paint::Ground, rect, 4.0);
    canvas.cell(
        period.tone.into(),
        rect,
        Text::SMALL,
        label.unwrap_or_default(),
    );
}

/// Draws the outcomes of the latest transactions, which differ in shape as well as colour.
fn recent(canvas: &mut Canvas, state: &Transaction, area: Rect) {
    let paint = |tone| match tone {
        Tone::Good => Paint::Solid(Color::Good),
        Tone::Busy => Paint::Dashed(Color::Busy),
        other => Paint::Tint(other.into()),
    };
    let at = Point::new(area.x, area.y + 8.0);
    canvas.text(Text::SMALL, at, 112.0, "Latest requests");
    let room = area.width - 116.0;
    let hidden = state.recent.len().saturating_sub((room / 17.0) as usize);
    for (index, tone) in (0..).zip(&state.recent[hidden..]) {
        let center = at.shifted(122.0 + f64::from(index) * 17.0, 0.0);
        canvas.rect(paint(*tone), Rect::around(center, 12.0, 12.0), 2.0);
        if *tone == Tone::Bad {
            labels::cross(canvas, Paint::Line(Color::Bad), center, 4.0);
        }
    }
    let legend = [
        (paint(Tone::Good), &*state.outcomes[0]),
        (paint(Tone::Plain), &*state.outcomes[1]),
        (paint(Tone::Busy), "open"),
        (paint(Tone::Bad), "inconsistent"),
    ];
    canvas.legend(at.shifted(116.0, 20.0), room, &legend);
}
