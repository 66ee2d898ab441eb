//! Draws the text of a design into the room that its layout has left. A label that has no room becomes a numbered note.

mod calls;
mod cards;
mod load;
mod notes;
pub(crate) mod rows;

use netsplit_replay::figures::drawing::{Drawing, Stop};

use super::canvas::{Canvas, Layer};
use super::markers::{self, Marker};
use super::{flow, places, symbols};
use crate::layout::design::DesignPlan;
use crate::layout::{Placement, Track};
use notes::Notes;

/// Draws the wires, cards, labels and requests. Returns the first track of each call.
pub(super) fn draw(
    canvas: &mut Canvas,
    drawing: &Drawing,
    placement: &Placement,
    plan: &DesignPlan,
) -> Vec<Track> {
    canvas.max_words = usize::MAX;
    canvas.reserve_callout_area(&drawing.callout);
    let mut tracks = plan.tracks();
    canvas.segments.extend(tracks.iter().flatten().flat_map(|track| track.curve.chords()));
    canvas.segments.extend(
        plan.calls.iter().flat_map(|call| call.tie.windows(2)).map(|pair| [pair[0], pair[1]]),
    );
    canvas.layer = Layer::Shapes;
    places::draw_zone_names(canvas, drawing, placement);
    canvas.taken.extend(&placement.cards);
    let mut notes = Notes::default();
    let growing = placement.cards.iter().zip(&plan.cards);
    let spare_rows = growing.map(|(card, plan)| card.shifted(0.0, plan.spare_height));
    calls::draw_labels(
        canvas,
        drawing,
        (plan, &tracks),
        &spare_rows.collect::<Vec<_>>(),
        &mut notes,
    );
    let painters = (0..drawing.cards.len())
        .map(|index| cards::CardPainter::new(drawing, placement, plan, index));
    let bottoms: Vec<_> = painters
        .map(|painter| {
            let drawn = canvas
                .draw_mark(painter.card.prominence, |canvas| painter.draw(canvas, &mut notes));
            [painter.rect.bottom(), drawn]
        })
        .collect();
    // A fault's row lengthens its card, and so shortens the wires at the card's bottom.
    for (wire, tracks) in drawing.wires.iter().zip(&mut tracks) {
        for (card, is_start) in wire.ends.into_iter().zip([true, false]) {
            let [planned, drawn] = bottoms[card as usize];
            for track in tracks.iter_mut().filter(|_| drawn > planned) {
                track.curve = track.curve.lowered(is_start, planned, drawn);
            }
        }
    }
    calls::draw_wires(canvas, drawing, plan, &tracks);
    canvas.layer = Layer::Shapes;
    calls::draw_states(canvas, drawing, plan, &tracks);
    notes.draw(canvas, drawing, plan);
    draw_requests(canvas, drawing, plan, &tracks);
    tracks.into_iter().map(|mut tracks| tracks.swap_remove(0)).collect()
}

/// A card's rows leave no room for requests, so one that is inside waits at the end of a wire.
fn draw_requests(canvas: &mut Canvas, drawing: &Drawing, plan: &DesignPlan, tracks: &[Vec<Track>]) {
    let mut markers = Vec::new();
    for token in markers::by_importance(&drawing.tokens) {
        let place = token.place as usize;
        if token.is_on_wire {
            let strand = plan.calls[place].strands.iter().position(|(band, _)| *band == token.band);
            let track = &tracks[place][strand.unwrap_or(0)];
            let at = flow::position_on_wire(
                canvas,
                (&drawing.wires[place], track),
                token,
                symbols::ease_in_out(token.progress),
            );
            markers.push(Marker::new(canvas, token, at, canvas.token_radius()));
            continue;
        }
        let wire_end = |end: usize| {
            let wire = drawing.wires.iter().position(|wire| {
                wire.ends[end] == token.place
                    && (end == 1 || token.callee.is_none_or(|callee| callee == wire.ends[1]))
            })?;
            Some(tracks[wire][0].curve.point_at(end as f64))
        };
        let end = usize::from(token.way[usize::from(token.progress > 0.5)] != Stop::Exit);
        if let Some(at) = wire_end(end).or_else(|| wire_end(1 - end)) {
            markers
                .extend(Marker::new(canvas, token, at, canvas.token_radius()).clear_of(&markers));
        }
    }
    markers::draw(canvas, &markers);
    markers::draw_labels(canvas, &markers);
}
