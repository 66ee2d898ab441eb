//! The cards of a design at their author's positions. They keep the sizes of an automatic layout, so the first drag resizes nothing.

use netsplit_replay::internal::drawing::Drawing;
use netsplit_scenario::internal::region_title;

use super::card::CardContent;
use super::density::Density;
use super::inlets::{cell_of, header_port};
use super::{CallPlan, Draft, layers};
use crate::curve::straight;
use crate::geometry::{Point, Rect};
use crate::layout::grid::BAND_HEADING;
use crate::layout::{Sheet, Track, free};

/// The room for a label that scaled positions leave between two cards, in ems.
const LABEL_GAP: f64 = 3.6;

/// `None` if no node has a position, or if the positions need a wider sheet.
pub(super) fn draft(
    drawing: &Drawing,
    sheet: &Sheet,
    room: Point,
    automatic: &Draft,
) -> Option<Draft> {
    sheet.positions.first()?;
    let level =
        Density::ALL[..3].iter().map(|density| layers::draft(drawing, *density, false, room.x));
    let models = sheet.is_canvas.then(|| automatic.clone()).into_iter().chain(level);
    let mut fallback: Option<Draft> = None;
    for model in models {
        let is_vertical = model.is_vertical;
        let Some(draft) = moved(model, drawing, sheet, room) else { continue };
        let cards = &draft.cards;
        let is_clear = (0..cards.len())
            .all(|index| cards[..index].iter().all(|other| !other.overlaps(&cards[index])));
        let fits_width = is_clear && draft.size.x <= room.x;
        if sheet.is_canvas && is_clear || fits_width && draft.size.y <= room.y {
            return Some(draft);
        }
        let is_better = if sheet.is_canvas {
            !is_vertical && fallback.is_none()
        } else {
            fits_width && fallback.as_ref().is_none_or(|other| draft.size.y < other.size.y)
        };
        if is_better {
            fallback = Some(draft);
        }
    }
    fallback
}

fn moved(mut draft: Draft, drawing: &Drawing, sheet: &Sheet, room: Point) -> Option<Draft> {
    let density = draft.plan.density;
    let em = density.em();
    let sizes: Vec<_> = draft
        .plan
        .cards
        .iter()
        .map(|plan| plan.size.shifted(LABEL_GAP * em, density.spare_height()))
        .collect();
    let centers = free::centers(
        drawing,
        sheet,
        &sizes,
        Rect::new(
            0.0,
            0.0,
            room.x + LABEL_GAP * em * f64::from(draft.frames.is_empty()) - 1.0,
            room.y,
        ),
    )?;
    let boxes = |draft: &Draft| {
        centers
            .iter()
            .zip(&draft.plan.cards)
            .map(|(center, plan)| Rect::around(*center, plan.size.x, plan.size.y))
            .collect()
    };
    draft.cards = boxes(&draft);
    if let Some(frames) = frames(&draft, drawing) {
        draft.frames = frames;
    } else {
        draft.frames.clear();
        draft.plan.has_bands = false;
        let contents = drawing.cards.iter().map(|card| CardContent::new(card, density, false));
        draft.plan.cards =
            contents.map(|content| content.plan(content.natural_width(), false)).collect();
        draft.cards = boxes(&draft);
    }
    draft.plan.is_placed = true;
    draft.plan.calls.fill(CallPlan::default());
    let reaches = draft.cards.iter().map(|card| {
        Rect::around(card.center(), card.width, card.height + 2.0 * density.spare_height())
    });
    let bounds =
        reaches.chain(draft.frames.iter().map(|(_, frame)| *frame)).reduce(Rect::united)?;
    // A canvas is cropped, and the label of an upright wire may be wider than the cards.
    let margin = if sheet.is_canvas { (24.0 * em - bounds.width).max(0.0) / 2.0 } else { 0.0 };
    draft.size = Point::new(bounds.width + 2.0 * margin, bounds.height);
    draft.shift(margin - bounds.x, -bounds.y);
    Some(draft)
}

/// A band around the cards and rows of each region; `None` if one would meet another region, or a card from elsewhere.
fn frames(draft: &Draft, drawing: &Drawing) -> Option<Vec<(usize, Rect)>> {
    let font = draft.plan.density.font();
    let mut members = Vec::new();
    for (card, rect) in draft.cards.iter().enumerate() {
        let cell = cell_of(drawing, card);
        if cell.extra_bands == 0 {
            members.push((
                cell.zone as usize,
                rect.united(rect.shifted(0.0, -BAND_HEADING * font.size)),
            ));
            continue;
        }
        for (replica, row) in
            drawing.cards[card].design.replicas.iter().zip(&draft.plan.cards[card].replicas)
        {
            let zone = (cell.zone + replica.band) as usize;
            let name = font.width(region_title(&drawing.zones[zone].text)) + font.size;
            members.push((
                zone,
                Rect::new(
                    rect.x - name,
                    rect.y + row.y - font.size / 2.0,
                    rect.width + name,
                    row.height + font.size,
                ),
            ));
        }
    }
    let mut frames: Vec<(usize, Rect)> = Vec::new();
    for &(zone, _) in &draft.frames {
        let inside = members.iter().filter(|member| member.0 == zone).map(|member| member.1);
        let frame = inside.reduce(Rect::united)?.grown(font.size / 2.0);
        if members
            .iter()
            .chain(&frames)
            .any(|(other, rect)| *other != zone && rect.overlaps(&frame))
        {
            return None;
        }
        frames.push((zone, frame));
    }
    Some(frames)
}

/// A wire that leaves the room for a fault below each card. Cards that stand side by side are joined at their headers.
pub(super) fn track(cards: &[Rect], ends: [u32; 2], density: Density) -> Track {
    let [from, to] = ends.map(|card| cards[card as usize]);
    let spare = density.spare_height();
    let gap_x = (to.x - from.right()).max(from.x - to.right());
    let gap_y = (to.y - from.bottom()).max(from.y - to.bottom());
    let is_beside = gap_x >= 2.0 * density.em();
    let has_stub = !is_beside && gap_y - spare > gap_x.max(density.em());
    let mut boxes: Vec<_> =
        cards.iter().map(|card| Rect { height: card.height + spare, ..*card }).collect();
    let meets_header = is_beside && (from.center().y - to.center().y).abs() >= 1.0;
    for card in ends.into_iter().filter(|_| !has_stub) {
        let height = cards[card as usize].height;
        boxes[card as usize].height =
            if meets_header { height.min(2.0 * header_port(density)) } else { height };
    }
    let track = free::track(&boxes, ends, density.em());
    if !has_stub {
        return track;
    }
    let mut segments: Vec<_> = track.curve.segments().copied().collect();
    let [start, end] = [0.0, 1.0].map(|share| track.curve.point_at(share));
    if from.y < to.y {
        segments.insert(0, straight(start.shifted(0.0, -spare), start));
    } else {
        segments.push(straight(end, end.shifted(0.0, -spare)));
    }
    Track::new(segments, 1, false)
}
