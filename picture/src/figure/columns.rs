//! Places cards in columns from left to right, or in rows from top to bottom in a narrow box.

use netsplit_model::internal::drawing::{Card, Content, Drawing, Row};

use super::canvas::Canvas;
use crate::geometry::Rect;

/// A flexible length. It can shrink from `preferred` to `min`, and `growth` weights its part of any spare room.
#[derive(Clone, Copy)]
struct FlexLength {
    min: f64,
    preferred: f64,
    growth: f64,
}

/// True for a row with many dots, which needs height.
fn is_large(row: &Row) -> bool {
    row.queue_scale > 16
        || row.places > 12
        || row.content == Content::Replicas && row.chips.len() > 10
}

/// The width and height that a card wants, in ems.
fn preferred_size(canvas: &Canvas, card: &Card) -> (f64, f64) {
    let (mut width, mut height): (f64, f64) = (0.0, 3.9);
    for row in &card.rows {
        let queue = match row.queue_scale {
            0 => 0.0,
            1..=16 => 6.0,
            _ => 11.0,
        };
        let content = match (row.content, row.places) {
            (Content::Outcomes, _) => 10.5,
            (Content::Log, _) => {
                5.0 + 2.6 * row.chips.len().max(if row.chips.len() > 6 { 12 } else { 0 }) as f64
            }
            (Content::Compartment, _) => 18.0,
            (Content::Keys, _) => 22.0,
            (Content::Value, _) => 2.0,
            (Content::Replicas, _) => 2.0 + 2.0 * row.chips.len().min(8) as f64,
            (_, places @ ..=5) => 2.0 + 2.2 * f64::from(places),
            (_, ..=40) => 10.0,
            _ => 14.0,
        };
        width = width.max(content + queue + 6.0 * f64::from(!row.label.is_empty()));
        height += match row.content {
            Content::Keys => 24.0,
            _ if is_large(row) => 12.0 / card.rows.len() as f64,
            _ => 3.0,
        }
        .max(3.0);
        height += super::rows::CAPTION_HEIGHT_EMS * f64::from(super::rows::has_captions(row));
    }
    let name =
        canvas.name_font().width(&card.name.text) / canvas.em + 1.6 + super::card::ICON_WIDTH_EMS;
    (
        width.max(name.min(12.0)).max(
            if card.rows.iter().all(|row| row.chips.is_empty() || row.content == Content::Value)
                && width < 3.0
            {
                9.5
            } else {
                7.5
            },
        ),
        height,
    )
}

/// The length of a column in the direction of the flow.
fn column_length(canvas: &Canvas, cards: &[Card]) -> FlexLength {
    let (mut min, mut preferred): (f64, f64) = (0.0, 0.0);
    for card in cards.iter().filter(|card| !card.id.is_empty()) {
        let (width, height) = preferred_size(canvas, card);
        if canvas.is_narrow() {
            let is_compact = cards.len() == 1 && height < 7.0;
            min = min.max(if is_compact { 2.2 } else { 3.0 });
            // Compartments below a thread pool need room for their captions.
            if matches!(&card.rows[..], [first, .., last] if first.content != last.content && last.content == Content::Compartment)
            {
                min = min.max(8.2);
            }
            preferred = preferred.max(if is_compact { 3.2 } else { height });
        } else {
            let words = card.name.text.split(' ').map(|word| canvas.name_font().width(word));
            min = min.max((words.fold(0.0, f64::max) / canvas.em).min(7.0) + 1.0);
            preferred = preferred.max(width);
        }
    }
    let growth = if canvas.is_narrow() { 0.12 } else { 0.06 };
    FlexLength { min: min.min(preferred), preferred, growth: preferred * growth }
}

/// The length of the gap after a column.
fn gap_after_column(canvas: &Canvas, drawing: &Drawing, column: u32, is_last: bool) -> FlexLength {
    let outgoing = || {
        drawing.wires.iter().filter(|wire| drawing.cards[wire.path[0] as usize].column == column)
    };
    let gates = || outgoing().filter_map(|wire| wire.gate.as_ref());
    let has_gate = gates().any(|gate| !gate.name.is_empty());
    let has_states = gates().any(|gate| !gate.states.is_empty());
    let has_arcs = outgoing().any(|wire| drawing.cards[wire.path[1] as usize].column == column)
        || drawing.cards.iter().any(|card| card.column == column && card.shard.is_some());
    let (min, preferred) = match (canvas.is_narrow(), is_last) {
        (_, true) if !has_arcs => (0.0, 0.0),
        (true, true) => (2.2, 2.6),
        (false, true) => (3.5, 7.0),
        (true, false) if has_states => (4.3, 5.4),
        (false, false) if has_states => (9.0, 19.0),
        (true, false) if has_gate => (3.0, 4.4),
        (true, false) => (1.5, 3.4),
        (false, false) if has_gate => (7.0, 12.0),
        (false, false) if outgoing().any(|wire| wire.is_long) => (4.5, 15.0),
        (false, false) => (2.2, 6.5),
    };
    FlexLength { min, preferred, growth: f64::from(!is_last) }
}

/// The box of each card.
pub(super) fn lay_out_cards(canvas: &Canvas, drawing: &Drawing, area: Rect) -> Vec<Rect> {
    let (em, is_narrow) = (canvas.em, canvas.is_narrow());
    let area = if is_narrow { area.transposed() } else { area.grown(-canvas.em * 0.25) };
    let columns: Vec<_> = drawing.cards.chunk_by(|card, next| card.column == next.column).collect();
    let mut lengths = Vec::new();
    for (index, cards) in columns.iter().enumerate() {
        lengths.push(column_length(canvas, cards));
        lengths.push(gap_after_column(
            canvas,
            drawing,
            cards[0].column,
            index + 1 == columns.len(),
        ));
    }
    let sum = |of: fn(&FlexLength) -> f64| lengths.iter().map(of).sum::<f64>().max(1e-6);
    let (room, min, preferred) =
        (area.width / em, sum(|length| length.min), sum(|length| length.preferred));
    let fitted = |length: &FlexLength| {
        em * if room > preferred {
            length.preferred + (room - preferred) * length.growth / sum(|length| length.growth)
        } else if room > min {
            length.min + (length.preferred - length.min) * (room - min) / (preferred - min)
        } else {
            length.min * room / min
        }
    };
    let (mut x, mut boxes) = (area.x, Vec::new());
    for (cards, lengths) in columns.iter().zip(lengths.chunks(2)) {
        let weight_of = |card: &Card| if card.id.is_empty() { 0.3 } else { 1.0 };
        let pitch = area.height / cards.iter().map(weight_of).sum::<f64>();
        let is_split = drawing.cards.iter().any(|card| card.side > 0);
        let spacing = (pitch * if is_split { 0.2 } else { 0.1 }).clamp(4.0, em * 1.6)
            * f64::from(cards.len() > 1);
        let (mut y, length) = (area.y, fitted(&lengths[0]));
        for card in *cards {
            let (width, height) = preferred_size(canvas, card);
            let preferred = if is_narrow { width * 2.2 } else { height } * em;
            let breadth = if card.id.is_empty() { 0.0 } else { preferred.min(pitch - spacing) };
            let rect = Rect::new(x, y + (pitch * weight_of(card) - breadth) / 2.0, length, breadth);
            boxes.push(if is_narrow { rect.transposed() } else { rect });
            y += pitch * weight_of(card);
        }
        x += length + fitted(&lengths[1]);
    }
    boxes
}
