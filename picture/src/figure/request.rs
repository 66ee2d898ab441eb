//! The waterfall of one request, or of two requests on the same time axis.

use netsplit_base::time::Span;
use netsplit_model::figures::request::{Lane, RequestTrace, Spent};

use super::canvas::{Canvas, Color, Paint, Text};
use super::labels;
use crate::geometry::{Point, Rect};
use crate::lettering::Face;
use crate::scene::Element;
use crate::time_axis::{TimeAxis, nice};
use crate::waterfall::{self, Rows};

/// Width beside the headline that the page uses for stepping to other requests.
const STEPPER: f64 = 100.0;
/// Height of the axis labels and the legend.
const FOOTER: f64 = 24.0;
/// The most height that a row gains if there is room, and that a group gains on top of that.
const PADDING: (f64, f64) = (12.0, 50.0);
/// Work for a caller that has given up extends the axis by at most this factor.
const OVERRUN: f64 = 1.2;

const LEGEND: [(Spent, &str); 6] = [
    (Spent::Work, "work"),
    (Spent::Queue, "queued"),
    (Spent::Standstill, "stopped"),
    (Spent::Rest, "lock held"),
    (Spent::Travel, "network"),
    (Spent::Inside, "I/O or lock wait"),
];

pub(super) fn draw(canvas: &mut Canvas, trace: &RequestTrace) {
    let mut caption = trace.caption.clone();
    caption.headline = Face::Name
        .fit(&caption.headline, canvas.area().width - STEPPER)
        .into_owned();
    let mut area = labels::caption(canvas, &caption);
    area.height -= FOOTER;
    if trace.lanes.is_empty() {
        return;
    }
    let rows = layout(&trace.lanes, area);
    let mut lanes: Vec<_> = trace.lanes.iter().collect();
    let needed = |lanes: &[&Lane]| lanes.iter().map(|lane| rows.min_height(lane)).sum::<f64>();
    for rank in (1..lanes.len() as u32).rev() {
        if needed(&lanes) > area.height {
            lanes.retain(|lane| lane.rank < rank);
        }
    }
    let (spare, count) = (area.height - needed(&lanes), lanes.len() as f64);
    let groups = lanes.iter().filter(|lane| !lane.calls.is_empty()).count() as f64;
    let padding = (spare / (count + 3.0 * groups)).min(PADDING.0);
    let group_padding = ((spare - count * padding) / groups.max(1.0)).min(PADDING.1);
    area.height -= spare - count * padding - groups * group_padding;
    axis(canvas, &rows.axis, area);
    let mut top = area.y;
    for lane in &lanes {
        let extra = if lane.calls.is_empty() {
            0.0
        } else {
            group_padding
        };
        let height = rows.min_height(lane) + padding + extra;
        if lane.depth == 0 && top > area.y {
            canvas.line(
                Paint::Line(Color::Plain),
                Point::new(area.x, top),
                Point::new(area.right(), top),
            );
        }
        for element in rows.draw(lane, top, height) {
            canvas.push(element);
        }
        if let Some((name, label)) = &lane.target {
            let rect = Rect::new(area.x - 3.0, top, rows.axis.left - area.x, height);
            canvas.targets().process((name, label), rect, 4.0);
        }
        top += height;
    }
    let hidden = trace.omitted as usize + trace.lanes.len() - lanes.len();
    legend(canvas, &rows, &lanes, hidden, area);
}

fn layout(lanes: &[Lane], area: Rect) -> Rows {
    let max = |of: fn(&Lane) -> f64| lanes.iter().map(of).fold(0.0, f64::max);
    let labels = max(waterfall::label_width).clamp(76.0, area.width * 0.33);
    let from = lanes[0].from;
    let to = max(waterfall::end).min(from + (max(|lane| lane.to) - from) * OVERRUN);
    Rows {
        left: area.x,
        axis: TimeAxis::between(area.right() + 8.0, area.x + labels, from, to),
    }
}

/// Grid lines, labelled with the time since the start of the first request.
fn axis(canvas: &mut Canvas, axis: &TimeAxis, area: Rect) {
    let start = format!("at {:.2} s", axis.from);
    let corner = Point::new(area.x, area.bottom() + 8.0);
    canvas.text(Text::SMALL, corner, axis.left - area.x - 8.0, &start);
    let step = nice(axis.duration * 55.0 / (axis.right - axis.left));
    for index in 0..=(axis.duration / step) as u32 {
        let elapsed = f64::from(index) * step;
        let foot = Point::new(axis.x(axis.from + elapsed), area.bottom());
        canvas.push(Element::line("p-grid", Point::new(foot.x, area.y), foot));
        let text = if index == 0 {
            "0".to_owned()
        } else {
            Span::from_secs(elapsed).to_string()
        };
        if foot.x + Text::SMALL.width(&text) / 2.0 < area.right() + 8.0 {
            canvas.text(Text::SMALL.centered(), foot.shifted(0.0, 8.0), 54.0, &text);
        }
    }
}

fn legend(canvas: &mut Canvas, rows: &Rows, lanes: &[&Lane], hidden: usize, area: Rect) {
    let mut at = Point::new(area.x, area.bottom() + FOOTER - 1.0);
    let mut right = area.right();
    if hidden > 0 {
        let text = format!("rows hidden: {hidden}");
        canvas.text(
            Text::SMALL.right(),
            Point::new(right, at.y),
            area.width,
            &text,
        );
        right -= Text::SMALL.width(&text) + 6.0;
    }
    let is_drawn = |spent: Spent| {
        let bars = lanes.iter().filter(|lane| !rows.is_point(lane));
        let mut segments = bars.flat_map(|lane| lane.calls.iter().flatten().chain(&lane.segments));
        segments.any(|own| own.2 == spent && rows.is_visible(own))
    };
    let entries = LEGEND.into_iter().filter(|(spent, _)| is_drawn(*spent));
    let entries = entries.map(|(spent, name)| (waterfall::class(spent), name));
    for (class, name) in entries.chain([("p-bar-up", "waiting for a call")]) {
        let width = 13.0 + Text::SMALL.width(name);
        if at.x + width <= right {
            canvas.push(Element::rect(
                class,
                Rect::new(at.x, at.y - 5.0, 10.0, 10.0),
                2.0,
            ));
            canvas.text(Text::SMALL, at.shifted(13.0, 0.0), width, name);
            at.x += width + 6.0;
        }
    }
}
