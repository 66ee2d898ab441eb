//! Draws where cards are: in regions and zones, and on the sides of a network partition.

use netsplit_replay::figures::drawing::{Drawing, Label, Style};
use netsplit_scenario::scenario::phrase::region_title;

use super::canvas::{Canvas, Layer, Paint};
use super::symbols;
use super::text::color_class;
use crate::geometry::{Point, Rect};
use crate::layout::Placement;
use crate::scene::Anchor;

/// The pixels by which an arrowhead is wider than its wire, on each side.
const ARROWHEAD_CLEARANCE: f64 = 3.0;

pub(super) fn zone_paint(zone: &Label) -> Paint {
    Paint::Class(if zone.style == Style::Bad { "f-zone is-down" } else { "f-zone" })
}

/// Draws the frames of the regions or zones.
pub(super) fn draw_frames(canvas: &mut Canvas, drawing: &Drawing, placement: &Placement) {
    canvas.layer = Layer::Wires;
    for &(zone, frame) in &placement.frames {
        let zone = &drawing.zones[zone];
        let band = Paint::Class(if zone.style == Style::Bad {
            "f-zone is-down is-band"
        } else {
            "f-zone is-band"
        });
        canvas.draw_rect(
            if drawing.design.is_some() { band } else { zone_paint(zone) },
            frame,
            canvas.em * 0.8,
        );
    }
}

/// Writes the name of each frame along its top, as far left as the wires allow.
pub(super) fn draw_zone_names(canvas: &mut Canvas, drawing: &Drawing, placement: &Placement) {
    let em = canvas.em;
    for &(zone, frame) in &placement.frames {
        let zone = &drawing.zones[zone];
        let mut line =
            Rect::new(frame.x + em * 0.6, frame.y + em * 0.15, frame.width - em * 1.2, em * 1.3);
        let font = canvas.label_font(zone.style);
        let mut title = zone.text.as_str();
        if drawing.design.is_some() {
            title = region_title(title);
            let spanning = placement.cards.iter().filter(|card| card.overlaps(&line));
            line.width = spanning.map(|card| card.x - line.x - 1.0).fold(line.width, f64::min);
        }
        let with_state = format!("{title} is down");
        let text = if zone.style == Style::Bad && font.width(&with_state) <= line.width {
            with_state
        } else {
            title.to_owned()
        };
        let width = font.width(&text).min(line.width);
        let steps = 0..=((line.width - width) / em) as u32;
        // In a design, the name keeps clear of an arrowhead, and may start nearer to the band's edge for that.
        let clearance = if drawing.design.is_some() { ARROWHEAD_CLEARANCE } else { 0.0 };
        let offsets = steps.map(|step| f64::from(step) * em).chain([-clearance]);
        let places = offsets.map(|offset| Rect { x: line.x + offset, width, ..line });
        let padded = |place: &Rect| Rect { width: place.width + clearance, ..*place };
        let lines = [text];
        canvas.place_label_over_lines(None, &mut |canvas| {
            let place = places.clone().find(|place| !canvas.is_crossed(padded(place)));
            if let Some(place) = place {
                canvas.draw_text_lines(
                    font,
                    color_class(zone.style),
                    (place, Anchor::Start),
                    &lines,
                );
            }
            place.is_some()
        });
        if let Some(name) = canvas.taken.last() {
            canvas.targets.zones.push((zone.text.clone(), name.grown(3.0)));
        }
    }
}

/// Draws a network partition between neighbours that are on different sides. Returns points along it.
pub(super) fn draw_partition_lines(
    canvas: &mut Canvas,
    drawing: &Drawing,
    placement: &Placement,
) -> Vec<Point> {
    let is_vertical = canvas.is_vertical;
    let orient = |rect: Rect| if is_vertical { rect.transposed() } else { rect };
    let last_column = drawing.cells.last().map_or(0, |cell| cell.column);
    let mut partition_lines: Vec<(u32, Vec<Point>)> = Vec::new();
    for ((cards, pair), index) in drawing.cards.windows(2).zip(placement.cards.windows(2)).zip(0..)
    {
        let column = drawing.column_of(index);
        let [above, below] = [pair[0], pair[1]].map(orient);
        let is_adjacent = column == drawing.column_of(index + 1)
            && above.bottom() < below.y
            && below.x < above.right()
            && above.x < below.right();
        if is_adjacent && cards[0].side + cards[1].side == 3 {
            let mut borders =
                placement.frames.iter().map(|(_, frame)| orient(*frame).y - canvas.em * 0.15);
            let y = borders
                .find(|y| (above.bottom()..below.y).contains(y))
                .unwrap_or(f64::midpoint(above.bottom(), below.y));
            let edge = orient(canvas.sheet).right() - canvas.em * 1.8;
            let end = if column == last_column {
                edge.max(above.right())
            } else {
                above.right() + canvas.em
            };
            let points = [Point::new((above.x - canvas.em).max(2.0), y), Point::new(end, y)];
            match partition_lines.last_mut().filter(|wall| wall.0 + 1 == column) {
                Some(wall) => *wall = (column, [&wall.1[..], &points].concat()),
                None => partition_lines.push((column, points.to_vec())),
            }
        }
    }
    let mut places = Vec::new();
    for (_, mut points) in partition_lines {
        for point in points.iter_mut().filter(|_| is_vertical) {
            *point = Point::new(point.y, point.x);
        }
        symbols::wall(canvas, &points);
        places.extend(
            points.windows(2).map(|pair| pair[0].towards(pair[1], 0.5)).chain(points.clone()),
        );
    }
    places
}
