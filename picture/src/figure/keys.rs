//! Draws the key space of a shard router: which shard owns which keys, before and after a rebalancing.

use netsplit_replay::figures::drawing::{Label, Style};
use netsplit_replay::figures::ring::{KeyRange, Layout, Ring};

use super::canvas::{Canvas, Paint, Path, on_circle};
use crate::geometry::Rect;
use crate::scene::Anchor;

/// Virtual nodes are marked individually up to this number.
const MAX_MARKERS: usize = 16;

/// The classes of a shard: for an area, and for a stroke. A shard's number always goes with its colour.
fn shard_paints(shard: u16) -> [Paint; 2] {
    const CLASSES: [[&str; 2]; 5] = [
        ["f-tint f-1", "f-arc f-1"],
        ["f-tint f-2", "f-arc f-2"],
        ["f-tint f-3", "f-arc f-3"],
        ["f-tint f-4", "f-arc f-4"],
        ["f-tint f-5", "f-arc f-5"],
    ];
    CLASSES[usize::from(shard) % CLASSES.len()].map(Paint::Class)
}

/// Marks the card of a shard with its colour.
pub(super) fn draw_shard_stripe(canvas: &mut Canvas, shard: u16, card: Rect) {
    let corner = crate::geometry::Point::new(card.x + canvas.em * 0.7, card.y);
    canvas.stroke(
        shard_paints(shard)[1],
        Path::polyline(&[corner, corner.shifted(card.width - canvas.em * 1.4, 0.0)]),
        4.0,
    );
}

pub(super) fn draw(canvas: &mut Canvas, state: &Ring, area: Rect) {
    if state.layout == Layout::Ring {
        return draw_hash_ring(canvas, state, area);
    }
    let em = canvas.em;
    let is_moving = state.moving > 0;
    let count = ((area.width / (em * 1.6)) as usize).min(12);
    let ranges = &state.ranges[..if state.layout == Layout::Modulo {
        count.min(state.ranges.len())
    } else {
        state.ranges.len()
    }];
    let total = ranges.last().map_or(1.0, |range| range.end);
    let height = (area.height * 0.2).clamp(em * 1.2, em * 3.4);
    let bars: &[(&str, f64)] =
        if is_moving { &[("before", -1.0), ("after", 1.0)] } else { &[("shard of each key", 0.0)] };
    for &(title, side) in bars {
        let middle = area.center().y + side * (area.height * 0.2).max(height * 0.6);
        let cell = |from: f64, to: f64| {
            Rect::new(
                area.x + area.width * from / total,
                middle - height / 2.0,
                area.width * (to - from) / total,
                height,
            )
        };
        let shard = |range: &KeyRange| if side > 0.0 { range.to } else { range.from };
        for run in ranges
            .chunk_by(|range, next| shard(range) == shard(next) && state.layout != Layout::Modulo)
        {
            draw_shard_cell(
                canvas,
                cell(run[0].start, run[run.len() - 1].end).grown(-1.0),
                shard(&run[0]),
            );
        }
        let label = Label { style: Style::Plain, text: title.to_owned() };
        canvas.try_label_beside(
            &label,
            cell(0.0, total),
            &[(0.0, if side > 0.0 { 1.0 } else { -1.0 })],
        );
    }
    draw_migration_arrows(canvas, ranges, area, height);
}

/// An arrow marks the keys that change their shard. It is dashed until they have moved.
fn draw_migration_arrows(canvas: &mut Canvas, ranges: &[KeyRange], area: Rect, height: f64) {
    let em = canvas.em;
    let total = ranges.last().map_or(1.0, |range| range.end);
    let reach = (area.height * 0.2).max(height * 0.6) - height / 2.0 - 3.0;
    for range in ranges.iter().filter(|range| range.from != range.to && reach > 3.0) {
        let center = area
            .center()
            .shifted(area.width * (f64::midpoint(range.start, range.end) / total - 0.5), 0.0);
        let tip = center.shifted(0.0, reach);
        let wing = (em * 0.3).min(reach);
        let mut path = Path::polyline(&[center.shifted(0.0, -reach), tip]);
        path.add_polyline(&[tip.shifted(-wing, -wing), tip, tip.shifted(wing, -wing)]);
        canvas.stroke(
            if range.has_moved { Paint::Line(Style::Network) } else { Paint::Dashed(Style::Idle) },
            path,
            2.0,
        );
    }
}

/// A part of the key space, labelled with the number of its shard.
fn draw_shard_cell(canvas: &mut Canvas, rect: Rect, shard: u16) {
    canvas.draw_rect(shard_paints(shard)[0], rect, 4.0);
    canvas.draw_text(
        canvas.label_font(Style::Plain),
        "p-live",
        (rect.center(), Anchor::Middle),
        rect.width,
        &(shard + 1).to_string(),
    );
}

/// The inner band shows the old owners. Keys that move also appear outside it, in the colour of their new owner.
fn draw_hash_ring(canvas: &mut Canvas, state: &Ring, area: Rect) {
    let center = area.center();
    let radius = area.width.min(area.height) / 2.0;
    for shard in 0..state.shards.len() as u16 {
        let [mut old, mut pending, mut moved]: [Path; 3] = Default::default();
        for range in &state.ranges {
            match (range.from == shard, range.to == shard) {
                (true, _) => old.add_arc(center, radius * 0.7, range.start, range.end),
                (false, true) if range.has_moved => {
                    moved.add_arc(center, radius * 0.9, range.start, range.end);
                }
                (false, true) => pending.add_arc(center, radius * 0.9, range.start, range.end),
                (false, false) => {}
            }
        }
        for (path, width) in [(old, 0.16), (pending, 0.04), (moved, 0.16)] {
            canvas.stroke(shard_paints(shard)[1], path, radius * width);
        }
    }
    // A virtual node sits at the clockwise end of the arc that it owns.
    let pairs = state.ranges.iter().zip(state.ranges.iter().cycle().skip(1));
    let ends = pairs.filter(|(range, next)| range.to != next.to);
    if ends.clone().count() <= MAX_MARKERS {
        for (range, _) in ends {
            let rect = Rect::around(
                on_circle(center, radius * 0.7, range.end),
                canvas.em * 1.3,
                canvas.em * 1.3,
            );
            canvas.draw_rect(Paint::Class("p-ground"), rect, 4.0);
            draw_shard_cell(canvas, rect, range.to);
        }
    }
    let text = if state.moving > 0 { "outer arcs move" } else { "hash ring" };
    canvas.try_draw_label(
        &Label { style: Style::Plain, text: text.to_owned() },
        (Rect::around(center, radius, radius * 0.7), Anchor::Middle),
    );
}
