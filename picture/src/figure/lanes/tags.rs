//! Draws the values of a part's sliders as a pill on its message or lane.

use netsplit_replay::figures::drawing::{Bar, Drawing};
use netsplit_replay::figures::tags::Tag;

use super::Plot;
use crate::figure::canvas::Canvas;
use crate::figure::tags::draw_pill;
use crate::geometry::Point;

/// Draws every tag. `tracks` has the ends of each arrow that is drawn.
pub(super) fn draw(
    canvas: &mut Canvas,
    drawing: &Drawing,
    plot: &Plot<'_>,
    tracks: &[(&Bar, [Point; 2])],
) {
    let layer = canvas.layer;
    for tag in &drawing.tags {
        let arrows = tag.arrows.iter().filter_map(|index| drawing.arrows.get(*index as usize));
        // A lost message shows best what the link does.
        let has_loss = arrows.clone().any(|arrow| arrow.is_lost);
        let drawn = arrows.filter(|arrow| arrow.is_lost == has_loss).filter_map(|arrow| {
            tracks.iter().find(|(bar, _)| std::ptr::eq(*bar, &raw const arrow.bar))
        });
        // A pill hides the least of the longest arrow.
        match drawn.map(|(_, ends)| ends).max_by_key(|[from, to]| from.distance(*to) as u32) {
            Some([from, to]) => {
                let clearance =
                    |spot: &Point| plot.lanes.iter().map(|(.., y)| (spot.y - y).abs() as u32).min();
                let spots = [0.25, 0.75, 0.35, 0.65, 0.5].map(|share| from.towards(*to, share));
                draw_pill(canvas, &tag.text(), spots.into_iter().max_by_key(clearance).as_slice());
            }
            None => tag_lane(canvas, plot, tag),
        }
    }
    canvas.layer = layer;
}

/// Puts a pill on the edge of the part's last lane. It names the part, unless that is the lane itself.
fn tag_lane(canvas: &mut Canvas, plot: &Plot<'_>, tag: &Tag) {
    let mut lanes = plot.lanes.iter().filter(|(_, lane, _)| tag.has_end(&lane.id));
    let Some((_, lane, y)) = lanes.next_back().or(plot.lanes.last()) else { return };
    let is_whole = tag.covers(&[&lane.id]) && lanes.next().is_none();
    let edge = y - plot.bar_height / 2.0 - canvas.em * 0.3;
    let spots = [0.85, 0.65, 0.45, 0.25, 0.9].map(|position| Point::new(plot.x(position), edge));
    draw_pill(canvas, &if is_whole { tag.text() } else { tag.full_text() }, &spots);
}
