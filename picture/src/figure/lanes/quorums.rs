//! Draws the write set and the read set as columns beside the lanes, and joins them where they overlap.

use netsplit_replay::figures::drawing::{Label, LaneSet, Style};

use super::Plot;
use crate::figure::canvas::{Canvas, Paint};
use crate::geometry::{Point, Rect};
use crate::scene::Anchor;

/// The width of both columns.
pub(super) fn columns_width(canvas: &Canvas, sets: &[LaneSet]) -> f64 {
    canvas.em * f64::from(!sets.is_empty()) * if canvas.is_narrow() { 5.8 } else { 10.6 }
}

/// Draws the sets, with their names beside the first lane and the overlap label beside the last lane.
pub(super) fn draw(canvas: &mut Canvas, sets: &[LaneSet], plot: &Plot<'_>) {
    let ([_, ..], [(_, _, top), replicas @ .., (_, _, bottom)]) = (sets, &plot.lanes[..]) else {
        return;
    };
    let area = Rect {
        x: plot.rect.right() + canvas.em * 0.8,
        width: columns_width(canvas, sets),
        ..plot.rect
    };
    let middle = area.center().x;
    let radius = (plot.lane_spacing * 0.36).min(canvas.em * 0.9);
    let is_shared = |lane: &u32| sets.len() > 1 && sets.iter().all(|set| set.lanes.contains(lane));
    for (_, _, y) in replicas.iter().filter(|(lane, _, _)| is_shared(lane)) {
        let capsule =
            Rect::around(Point::new(middle, *y), area.width / 2.0, 0.0).grown(radius * 1.3);
        canvas.draw_rect(Paint::Tint(Style::Good), capsule, radius * 1.3);
    }
    for ((set, side), letter) in sets.iter().zip([-0.25, 0.25]).zip(["W", "R"]) {
        let x = middle + side * area.width;
        let head = Rect::around(Point::new(x, *top), area.width / 2.0, plot.lane_spacing * 1.3);
        canvas.try_draw_label(&set.name, (head, Anchor::Middle));
        for (lane, _, y) in replicas.iter().filter(|(_, lane, _)| lane.strands.is_empty()) {
            let center = Point::new(x, *y);
            if set.lanes.contains(lane) {
                canvas.draw_circle(Paint::Solid(set.name.style), center, radius);
                canvas.draw_text(
                    canvas.label_font(Style::Plain),
                    "f-text-inverse",
                    (center, Anchor::Middle),
                    canvas.em * 2.0,
                    letter,
                );
            } else {
                canvas.draw_circle(Paint::Class("f-slot"), center, radius * 0.8);
            }
        }
    }
    let (style, text) = match sets {
        [write, _] if write.lanes.iter().any(is_shared) => (Style::Good, "overlap"),
        [_, read] if read.is_complete => (Style::Bad, "no overlap"),
        _ => (Style::Plain, ""),
    };
    let foot = Rect::around(Point::new(middle, *bottom), area.width, plot.lane_spacing);
    canvas.try_draw_label(&Label { style, text: text.to_owned() }, (foot, Anchor::Middle));
    canvas.taken.push(area);
}
