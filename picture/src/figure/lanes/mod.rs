//! Draws lanes on a time axis. The whole picture is drawn, and an overlay dims the part after the cursor, unless a beat dims the marks.

mod histogram;
mod labels;
mod quorums;
mod rows;
mod tags;

use netsplit_replay::figures::beats::{Mark, Prominence};
use netsplit_replay::figures::drawing::{Arrow, Bar, Drawing, Lane, Style};

use super::canvas::{Canvas, Layer, Paint, Path};
use super::{beats, symbols};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;
use rows::Rows;

/// The smallest distance between two lanes.
const MIN_PITCH_EMS: f64 = 1.15;

/// If there are more marks than this, failure marks become small crosses that share one path.
const MAX_MARKS: usize = 40;

const STYLES: [Style; 8] = [
    Style::Plain,
    Style::Idle,
    Style::Network,
    Style::Active,
    Style::Waiting,
    Style::Repeat,
    Style::Good,
    Style::Bad,
];

/// The order in which marks get room for their labels.
const PROMINENCES: [Prominence; 3] = [Prominence::Named, Prominence::Usual, Prominence::Dimmed];

/// The geometry of the lanes that fit.
struct Plot<'a> {
    rect: Rect,
    /// Each lane with its index in the drawing and the y coordinate of its centre.
    lanes: Vec<(u32, &'a Lane, f64)>,
    lane_spacing: f64,
    /// The height of a bar, and the radius of a mark.
    bar_height: f64,
    mark_radius: f64,
}

impl Plot<'_> {
    fn x(&self, position: f64) -> f64 {
        self.rect.x + position.clamp(0.0, 1.0) * self.rect.width
    }

    fn bar_bounds(&self, bar: &Bar, y: f64) -> Rect {
        let width = (self.x(bar.to) - self.x(bar.from)).max(if bar.label.style == Style::Bad {
            7.0
        } else {
            2.0
        });
        Rect::new(self.x(bar.from), y - self.bar_height / 2.0, width, self.bar_height)
    }

    /// The bars, or the marks, of all lanes.
    fn bars_or_marks(&self, marks: bool) -> impl DoubleEndedIterator<Item = (&Bar, f64)> {
        let bars = self.lanes.iter().flat_map(|(_, lane, y)| lane.bars.iter().map(|bar| (bar, *y)));
        bars.filter(move |(bar, _)| (bar.to <= bar.from) == marks)
    }

    /// The point beside which the number of a beat stands: above the start of a bar, or on an arrow.
    fn beat_point(
        &self,
        drawing: &Drawing,
        tracks: &[(&Bar, [Point; 2])],
        mark: Mark,
    ) -> Option<Point> {
        match mark {
            Mark::Bar(row, index) => {
                let (_, lane, y) = self.lanes.iter().find(|lane| lane.0 as usize == row)?;
                let bar = lane.all_bars().nth(index)?;
                let inset = if bar.from < bar.to { 0.0 } else { self.mark_radius * 1.3 };
                let rise = (self.bar_height / 2.0).max(inset);
                Some(Point::new(self.x(bar.from) - inset, y - rise))
            }
            Mark::Arrow(index) => {
                let arrow = &raw const drawing.arrows[index].bar;
                let (_, [from, to]) = tracks.iter().find(|(bar, _)| std::ptr::eq(*bar, arrow))?;
                Some(from.towards(*to, 0.6))
            }
            Mark::Card(_) | Mark::Wire(_) => None,
        }
    }

    /// The bar in which the request is at `now`: that of the last lane that is not down.
    fn occupied_bar(&self, now: f64) -> Option<(&Bar, f64)> {
        self.lanes.iter().rev().find_map(|(_, lane, y)| {
            let top_bar = lane.bars.iter().rfind(|bar| (bar.from..bar.to).contains(&now))?;
            (top_bar.label.style != Style::Bad).then_some((top_bar, *y))
        })
    }
}

pub(super) fn draw(canvas: &mut Canvas, drawing: &Drawing, area: Rect) {
    if drawing.lanes.is_empty() {
        return;
    }
    let em = canvas.em;
    let gutter = gutter_width(canvas, drawing, area);
    let chart_area = Rect::new(
        area.x + gutter,
        area.y,
        area.width - gutter - em * 0.9 - quorums::columns_width(canvas, &drawing.quorums),
        area.height - em * 1.5,
    );
    let histogram_height = if drawing.histogram.is_empty() { 0.0 } else { chart_area.height * 0.3 };
    let plot = lay_out_lanes(
        canvas,
        drawing,
        Rect {
            y: chart_area.y + histogram_height,
            height: chart_area.height - histogram_height,
            ..chart_area
        },
    );
    draw_names(canvas, &plot, area.x);
    canvas.taken.push(Rect::new(0.0, chart_area.bottom() + 3.0, area.right(), em * 2.0));
    draw_axis(canvas, drawing, &plot, chart_area);
    quorums::draw(canvas, &drawing.quorums, &plot);
    for prominence in PROMINENCES {
        canvas.draw_mark(prominence, |canvas| draw_strands(canvas, &plot));
    }
    draw_bars(canvas, &plot);
    if let Some(position) = drawing.earlier_end {
        let ends = [chart_area.y, chart_area.bottom()].map(|y| Point::new(plot.x(position), y));
        canvas.stroke(Paint::Dashed(Style::Idle), Path::polyline(&ends), 1.0);
    }
    let tracks = draw_arrows(canvas, drawing, &plot);
    histogram::draw(
        canvas,
        drawing,
        Rect { y: chart_area.y + em * 0.9, height: histogram_height - em * 1.4, ..chart_area },
        area.x,
    );
    for prominence in PROMINENCES {
        canvas.draw_mark(prominence, |canvas| draw_marks(canvas, &plot));
    }
    beats::draw_numbers(canvas, drawing, &|mark| plot.beat_point(drawing, &tracks, mark));
    tags::draw(canvas, drawing, &plot, &tracks);
    labels::draw(canvas, drawing, &plot, &tracks, chart_area);
    draw_playhead(canvas, drawing, &plot, &tracks, chart_area);
}

/// Writes the names between `left` and the lanes, and makes each process clickable.
fn draw_names(canvas: &mut Canvas, plot: &Plot<'_>, left: f64) {
    let em = canvas.em;
    let spacing = plot.lane_spacing;
    for &(_, lane, y) in &plot.lanes {
        let row =
            |x: f64, right: f64, height: f64| Rect::new(x, y - height / 2.0, right - x, height);
        let name = row(left + em * 0.1, plot.rect.x - em * 0.7, spacing);
        let first_text = canvas.taken.len();
        canvas.draw_mark(lane.prominence, |canvas| {
            canvas.draw_name_and_region(&lane.name, &lane.region, (name, Anchor::Start));
        });
        if !lane.id.is_empty() {
            let text_height =
                canvas.taken[first_text..].iter().map(|text| text.height).sum::<f64>().max(em);
            let height = (text_height + 14.0).min(spacing - 2.0);
            canvas.targets.add_lane(
                (&lane.id, &lane.name.text),
                row(left - 5.0, plot.rect.x - em * 0.35, height),
                row(plot.rect.x, plot.rect.right(), plot.bar_height).grown(2.0),
            );
        }
    }
}

/// The width of the lane names. The column may exceed a fifth of the area slightly if that avoids wrapping.
fn gutter_width(canvas: &Canvas, drawing: &Drawing, area: Rect) -> f64 {
    let names = drawing
        .lanes
        .iter()
        .flat_map(|lane| [&lane.name.text, &lane.region])
        .chain([&drawing.histogram_labels[0]]);
    let widest = names.map(|name| canvas.name_font().width(name)).fold(0.0, f64::max);
    let width = if widest < area.width * 0.27 { widest } else { area.width * 0.2 };
    width.max(canvas.em * 3.0) + canvas.em * 1.1
}

fn lay_out_lanes<'a>(canvas: &Canvas, drawing: &'a Drawing, rect: Rect) -> Plot<'a> {
    let em = canvas.em;
    let mut visible_lanes: Vec<_> = (0..).zip(&drawing.lanes).collect();
    visible_lanes.retain(|(_, lane)| lane.prominence != Prominence::Omitted);
    // A crowded sequence diagram gives the room of its empty lanes to the messages.
    if canvas.is_narrow()
        && !drawing.arrows.is_empty()
        && visible_lanes.len() as f64 * em * 4.0 > rect.height
    {
        visible_lanes.retain(|(index, lane)| {
            lane.rank == 0
                || !lane.bars.is_empty()
                || !lane.strands.is_empty()
                || drawing.arrows.iter().any(|arrow| arrow.lanes.contains(index))
        });
    }
    while visible_lanes.len() > 1 && visible_lanes.len() as f64 * em * MIN_PITCH_EMS > rect.height {
        let least_important =
            (0..visible_lanes.len()).max_by_key(|index| visible_lanes[*index].1.rank);
        visible_lanes.remove(least_important.unwrap_or(0));
    }
    let Rows { centers, pitch, gap } = Rows::of(&visible_lanes, rect.height, em * MIN_PITCH_EMS);
    let is_wordy = drawing
        .lanes
        .iter()
        .flat_map(|lane| &lane.bars)
        .any(|bar| bar.to > bar.from && bar.label.text.len() > 11);
    let max_pitch = if is_wordy && visible_lanes.len() <= 3 { 4.4 } else { 2.6 };
    let thickness = (pitch * 0.46).clamp(em * 1.3, em * max_pitch).min(gap * 0.84);
    let lanes = visible_lanes
        .iter()
        .zip(centers)
        .map(|(&(index, lane), center)| (index, lane, rect.y + center));
    Plot {
        lanes: lanes.collect(),
        mark_radius: (canvas.token_radius() * 0.85).min(gap * 0.44),
        rect,
        lane_spacing: pitch,
        bar_height: thickness,
    }
}

fn draw_axis(canvas: &mut Canvas, drawing: &Drawing, plot: &Plot<'_>, whole: Rect) {
    canvas.layer = Layer::Wires;
    for band in &drawing.bands {
        let class = if band.label.style == Style::Bad { "f-band is-bad" } else { "f-band" };
        let rect = plot.bar_bounds(band, 0.0);
        let middle = whole.center().y;
        canvas.draw_rect(
            Paint::Class(class),
            Rect { y: whole.y, height: whole.height, ..rect },
            4.0,
        );
        if band.label.style != Style::Bad && plot.lanes.len() == 2 {
            symbols::wall(canvas, &[rect.x, rect.right()].map(|x| Point::new(x, middle)));
        }
    }
    let mut lines = Path::default();
    for (_, _, y) in &plot.lanes {
        lines.add_polyline(&[plot.rect.x, plot.rect.right()].map(|x| Point::new(x, *y)));
    }
    let font = canvas.label_font(Style::Plain);
    let mut next_free_x = 0.0;
    canvas.layer = Layer::Labels;
    for (position, text) in &drawing.ticks {
        let foot = Point::new(plot.x(*position), whole.bottom());
        let width = font.width(text);
        let x = foot.x.min(canvas.sheet.width - width / 2.0 - 2.0);
        if x - width / 2.0 > next_free_x {
            lines.add_polyline(&[foot.shifted(0.0, -2.0), foot.shifted(0.0, 3.0)]);
            canvas.draw_text(
                font,
                "p-faint",
                (Point::new(x, foot.y + canvas.em * 0.95), Anchor::Middle),
                width,
                text,
            );
            next_free_x = x + width / 2.0 + canvas.em * 0.6;
        }
    }
    canvas.layer = Layer::Wires;
    canvas.stroke(Paint::Class("f-wire"), lines, 2.0);
    canvas.layer = Layer::Shapes;
}

/// Draws the bars of parallel calls that have the prominence of the canvas.
fn draw_strands(canvas: &mut Canvas, plot: &Plot<'_>) {
    let prominence = canvas.prominence;
    for style in STYLES {
        let mut path = Path::default();
        for (_, lane, y) in &plot.lanes {
            let pitch = plot.lane_spacing * 0.86 / lane.strands.len() as f64;
            for (strand, index) in lane.strands.iter().zip(0..) {
                let middle = y + (f64::from(index) + 0.5) * pitch - plot.lane_spacing * 0.43;
                let height = if lane.strands.len() == 1 { 2.0 } else { (pitch * 0.7).max(1.0) };
                for bar in strand
                    .iter()
                    .filter(|bar| bar.label.style == style && bar.to - bar.from > 0.001)
                    .filter(|bar| bar.prominence == prominence)
                {
                    path.add_rect(Rect {
                        y: middle - height / 2.0,
                        height,
                        ..plot.bar_bounds(bar, 0.0)
                    });
                }
            }
        }
        canvas.draw_path(
            if style == Style::Plain { Paint::Class("p-track") } else { Paint::Solid(style) },
            path,
        );
    }
}

fn draw_bars(canvas: &mut Canvas, plot: &Plot<'_>) {
    let is_thin =
        |&(bar, _): &(&Bar, f64)| bar.label.style == Style::Bad && bar.to - bar.from < 0.02;
    for (bar, y) in plot
        .bars_or_marks(false)
        .filter(|placed_bar| !is_thin(placed_bar))
        .take(200)
        .chain(plot.bars_or_marks(false).filter(is_thin).take(100))
    {
        let rect = plot.bar_bounds(bar, y);
        let corner_radius = (rect.height * 0.2).min(rect.width / 2.0);
        canvas.draw_mark(bar.prominence, |canvas| {
            if rect.width < canvas.em * 0.8 && bar.label.style != Style::Plain {
                canvas.draw_rect(Paint::Solid(bar.label.style), rect, corner_radius);
            } else {
                canvas.draw_ground(rect, corner_radius);
                canvas.draw_rect(Paint::Tint(bar.label.style), rect, corner_radius);
            }
        });
    }
}

/// Adds a line with an arrowhead at its end.
pub(super) fn add_arrow(path: &mut Path, [from, to]: [Point; 2], head: f64) {
    let base = to.towards(from, head / from.distance(to).max(head));
    let (dx, dy) = ((to.y - base.y) / 2.0, (base.x - to.x) / 2.0);
    path.add_polyline(&[from, to]);
    path.add_polyline(&[base.shifted(dx, dy), to, base.shifted(-dx, -dy)]);
}

/// A message that has no bearing on the outcome is a hairline, and one that a beat names is bold.
fn arrow_width(canvas: &Canvas, bar: &Bar) -> f64 {
    let usual = (canvas.em * 0.12).max(1.5);
    match (bar.prominence, bar.label.style) {
        (Prominence::Named, _) => usual * 1.4,
        (_, Style::Idle) => 1.0,
        _ => usual,
    }
}

/// Draws the arrows between lanes that are shown, and returns each with its ends. A lost message ends at a cross.
fn draw_arrows<'a>(
    canvas: &mut Canvas,
    drawing: &'a Drawing,
    plot: &Plot<'_>,
) -> Vec<(&'a Bar, [Point; 2])> {
    let mut tracks = Vec::new();
    for Arrow { lanes, bar, is_lost, message } in drawing.arrows.iter().take(60) {
        let [Some(from), Some(to)] =
            lanes.map(|index| plot.lanes.iter().find(|lane| lane.0 == index))
        else {
            continue;
        };
        let edge = plot.bar_height / 2.0 * (to.2 - from.2).signum();
        let mut ends =
            [Point::new(plot.x(bar.from), from.2 + edge), Point::new(plot.x(bar.to), to.2 - edge)];
        let mut path = Path::default();
        let width = arrow_width(canvas, bar);
        if *is_lost {
            ends[1] = ends[1].towards(
                ends[0],
                (plot.lane_spacing * 0.2 / ends[0].distance(ends[1]).max(1.0)).min(0.4),
            );
            canvas.draw_mark(bar.prominence, |canvas| {
                canvas.stroke(Paint::Dashed(bar.label.style), Path::polyline(&ends), width);
                symbols::draw_status_disc(canvas, Style::Bad, ends[1], plot.mark_radius * 0.65);
            });
            let size = plot.mark_radius * 1.4;
            canvas.taken.push(Rect::around(ends[1], size, size));
        } else {
            add_arrow(&mut path, ends, canvas.em * 0.55);
            canvas.draw_mark(bar.prominence, |canvas| {
                canvas.stroke(Paint::Line(bar.label.style), path, width);
            });
        }
        if let Some(message) = message {
            let mut tip = ends[1];
            // The highlight of a lost message rings its cross instead of covering it.
            if *is_lost {
                let radius = plot.mark_radius * 0.65;
                canvas.targets.add_token(message, tip, radius);
                tip = tip.towards(ends[0], ((radius + 9.0) / tip.distance(ends[0])).min(1.0));
            }
            canvas.targets.add_message(message, Path::polyline(&[ends[0], tip]).0);
        } else if !from.1.id.is_empty() && !to.1.id.is_empty() {
            let (upper, lower) = if from.0 < to.0 { (from.1, to.1) } else { (to.1, from.1) };
            canvas.targets.add_connection(
                (&upper.id, &upper.name.text),
                (&lower.id, &lower.name.text),
                Path::polyline(&ends).0,
            );
        }
        canvas.reserve_line(ends);
        tracks.push((bar, ends));
    }
    tracks
}

/// Draws the events that have the prominence of the canvas.
fn draw_marks(canvas: &mut Canvas, plot: &Plot<'_>) {
    let is_crowded = plot.bars_or_marks(true).count() > MAX_MARKS;
    let mut crosses = Path::default();
    // Failures come last, so that no other mark covers one.
    let is_failure = |&(mark, _): &(&Bar, f64)| mark.label.style == Style::Bad;
    let prominence = canvas.prominence;
    let marks = || plot.bars_or_marks(true).filter(|(mark, _)| mark.prominence == prominence);
    for (mark, y) in marks().filter(|placed| !is_failure(placed)).chain(marks().filter(is_failure))
    {
        let center = Point::new(plot.x(mark.from), y);
        if is_crowded && mark.label.style == Style::Bad {
            canvas.taken.push(Rect::around(center, 2.0, plot.mark_radius));
            crosses
                .add_cross(center, (plot.mark_radius * 0.5).min(plot.rect.width / 160.0).max(2.0));
        } else if mark.label.style != Style::Plain {
            canvas.draw_circle(Paint::Class("p-ground"), center, plot.mark_radius + 1.5);
            symbols::draw_status_disc(canvas, mark.label.style, center, plot.mark_radius);
            canvas.taken.push(Rect::around(
                center,
                plot.mark_radius * 2.0 + 7.0,
                plot.mark_radius * 1.8,
            ));
        }
    }
    canvas.stroke(Paint::Line(Style::Bad), crosses, (canvas.em * 0.14).max(1.5));
}

/// Dims the shapes after the cursor, but not their text, and moves the messages. Once the picture is complete, a ring or an underline highlights its last failure.
fn draw_playhead(
    canvas: &mut Canvas,
    drawing: &Drawing,
    plot: &Plot<'_>,
    tracks: &[(&Bar, [Point; 2])],
    whole: Rect,
) {
    canvas.raise_text();
    canvas.layer = Layer::Tokens;
    let now = drawing.now;
    let x = plot.x(drawing.now);
    let has_beat = drawing.lanes.iter().any(|lane| lane.prominence == Prominence::Named);
    if now >= 1.0 {
        if !has_beat {
            draw_final_highlight(canvas, plot, now);
        }
        return;
    }
    if !has_beat {
        let width = canvas.sheet.width - x - quorums::columns_width(canvas, &drawing.quorums) * 1.1;
        let veil = Rect::new(x, whole.y - 2.0, width, whole.height + 2.0);
        canvas.draw_rect(Paint::Class("f-veil"), veil, 0.0);
    }
    draw_cursor_line(canvas, x, whole);
    let is_now = |bar: &Bar| (bar.from..bar.to).contains(&now);
    for (bar, [from, to]) in tracks.iter().filter(|track| is_now(track.0)) {
        let place = from.towards(*to, (now - bar.from) / (bar.to - bar.from));
        let (center, radius) = symbols::disc_avoiding_text(canvas, place, plot.mark_radius * 0.7);
        canvas.draw_mark(bar.prominence, |canvas| {
            canvas.draw_circle(Paint::Solid(bar.label.style), center, radius);
        });
    }
    if let Some((bar, y)) = plot
        .occupied_bar(now)
        .filter(|_| tracks.is_empty() && drawing.histogram.is_empty() && !has_beat)
    {
        let style = if bar.label.style == Style::Repeat { Style::Repeat } else { Style::Active };
        let (center, radius) =
            symbols::disc_avoiding_text(canvas, Point::new(x, y), plot.mark_radius);
        canvas.draw_circle(Paint::Solid(style), center, radius);
    }
}

/// Pulses the most important bar or mark after playback has reached the end.
fn draw_final_highlight(canvas: &mut Canvas, plot: &Plot<'_>, now: f64) {
    let highlight =
        plot.bars_or_marks(true).chain(plot.bars_or_marks(false)).max_by_key(|(bar, _)| {
            (bar.label.style == Style::Bad, bar.to <= bar.from, (bar.from * 1e3) as u32)
        });
    let Some((bar, y)) = highlight else {
        return;
    };
    let phase = (now * 3.0).fract();
    let rect = plot.bar_bounds(bar, y);
    let mut ring = Path::default();
    if bar.from < bar.to {
        ring.add_polyline(&[rect.x, rect.right()].map(|x| Point::new(x, rect.bottom() + 3.0)));
    } else {
        ring.add_arc(Point::new(rect.x, y), plot.mark_radius * (1.05 + 0.3 * phase), 0.0, 1.0);
    }
    canvas.stroke(Paint::Line(bar.label.style), ring, 3.5 * (1.0 - phase));
}

/// A vertical line that leaves a gap at each label.
fn draw_cursor_line(canvas: &mut Canvas, x: f64, whole: Rect) {
    let mut path = Path::default();
    let mut y = whole.y;
    while y < whole.bottom() {
        let below =
            canvas.texts.iter().filter(|rect| rect.x < x && x < rect.right() && y < rect.bottom());
        let next = below.min_by(|left, right| left.y.total_cmp(&right.y));
        let end = next.map_or(whole.bottom(), |rect| rect.y.min(whole.bottom()));
        if y < end {
            path.add_polyline(&[Point::new(x, y), Point::new(x, end)]);
        }
        y = next.map_or(end, Rect::bottom);
    }
    canvas.stroke(Paint::Class("f-now"), path, 1.5);
}
