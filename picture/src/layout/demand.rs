//! The room that cards need, in ems.
//!
//! A cell's demand leaves out queues, threads and faults, so that nodes keep their places. A card that wants more borrows from its neighbours.

use netsplit_replay::figures::drawing::{Card, Cell, Content, GateRoom, Row, Style};

use crate::figure::card::ICON_WIDTH_EMS;
use crate::figure::{replicas, rows};
use crate::typography::{Face, NAME_LIMIT, sanitised};

/// The height of a card with two lines, and with one.
const SMALL_HEIGHT: f64 = 3.3;
const LINE_HEIGHT: f64 = 2.2;

/// A card with one plain row is lower than this. If it has a layer of a vertical flow to itself, it lies flat.
pub(super) const ONE_ROW_HEIGHT: f64 = 7.0;
pub(super) const FLAT_HEIGHT: f64 = 3.1;

/// The space between two cards of a layer.
pub(super) const CARD_GAP: Flex = Flex { min: 0.45, preferred: 1.2, growth: 0.0 };

/// A flexible length. It can shrink from `preferred` to `min`, and `growth` weights its part of any spare room.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Flex {
    pub min: f64,
    pub preferred: f64,
    pub growth: f64,
}

impl Flex {
    pub(super) fn new(min: f64, preferred: f64, growth: f64) -> Self {
        Self { min, preferred: preferred.max(min), growth }
    }

    fn card(min: f64, preferred: f64) -> Self {
        Self::new(min, preferred, preferred * 0.07)
    }

    pub(super) fn max(self, other: Self) -> Self {
        Self::new(
            self.min.max(other.min),
            self.preferred.max(other.preferred),
            self.growth.max(other.growth),
        )
    }

    pub(super) fn plus(self, other: Self) -> Self {
        Self::new(
            self.min + other.min,
            self.preferred + other.preferred,
            self.growth + other.growth,
        )
    }
}

/// Shares `room` among flexible lengths.
pub(super) fn distribute(lengths: &[Flex], room: f64) -> Vec<f64> {
    let total = lengths.iter().copied().fold(Flex::default(), Flex::plus);
    let fitted = |length: &Flex| {
        if room >= total.preferred {
            length.preferred + (room - total.preferred) * length.growth / total.growth.max(1e-9)
        } else if room > total.min {
            length.min
                + (length.preferred - length.min) * (room - total.min)
                    / (total.preferred - total.min)
        } else {
            length.min * room / total.min
        }
    };
    lengths.iter().map(fitted).collect()
}

fn text_width(face: Face, text: &str) -> f64 {
    face.width(&sanitised(text, NAME_LIMIT)) / face.size()
}

/// The width of a card's name beside its icon.
fn title_width(card: &Card, face: Face) -> f64 {
    text_width(face, &card.name.text).min(14.0) + ICON_WIDTH_EMS + 1.2
}

/// True for a row with many dots, which needs height.
fn is_large(row: &Row) -> bool {
    row.queue_scale > 16
        || row.places > 12
        || row.content == Content::Replicas && row.chips.len() > 10
}

/// True for a row that a card has whatever its load.
fn is_permanent(row: &Row) -> bool {
    !matches!(row.content, Content::Work | Content::Pool | Content::Value) || !row.label.is_empty()
}

/// The width and height of a card with the rows that pass a test.
fn size_with(card: &Card, has_row: fn(&Row) -> bool) -> (f64, f64) {
    let mut width: f64 = 9.5;
    let mut height = 3.9;
    for row in card.rows.iter().filter(|row| has_row(row)) {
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
            (Content::Replicas, _) => 1.4 + replicas::size(row).0,
            (_, places @ ..=5) => 2.0 + 2.2 * f64::from(places),
            (_, ..=40) => 10.0,
            _ => 14.0,
        };
        width = width.max(content + queue + 6.0 * f64::from(!row.label.is_empty()));
        height += match row.content {
            Content::Keys => 24.0,
            Content::Replicas if is_large(row) => 7.0,
            _ if is_large(row) => (12.0 / card.rows.len() as f64).max(3.0),
            Content::Replicas => replicas::size(row).1,
            _ => 3.0,
        };
        height += rows::CAPTION_HEIGHT_EMS * f64::from(rows::has_captions(row));
    }
    (width.max(title_width(card, Face::Name)), height)
}

/// The size of a card that shows only its name and its replicas.
fn small_size(card: &Card) -> (f64, f64) {
    let row = card.rows.first().filter(|row| !row.zones.is_empty());
    let (width, height) = row.map_or((0.0, 0.0), replicas::size);
    (title_width(card, Face::Name).max(width + 1.2).max(9.5), SMALL_HEIGHT.max(height + 2.0))
}

/// The width and height that a card wants.
pub(super) fn wanted_size(card: &Card) -> (f64, f64) {
    if card.is_small {
        let (width, height) = small_size(card);
        // A tag shares the second line with the replicas.
        let chips = card
            .rows
            .first()
            .filter(|row| row.zones.is_empty())
            .map_or(0.0, |row| replicas::size(row).0);
        return (
            width.max(chips.min(6.0) + text_width(Face::Detail, &card.tag.text) + 1.8),
            height,
        );
    }
    let (width, height) = size_with(card, |_| true);
    let notes = card.notes.iter().filter(|note| note.style != Style::Plain);
    // Steps keep the width from following the digits of a count.
    let note_width =
        match notes.map(|note| text_width(Face::Detail, &note.text)).fold(0.0, f64::max) {
            ..8.0 => 0.0,
            ..12.0 => 13.5,
            _ => 17.0,
        };
    (width.max(note_width), height)
}

/// The width and height of a card in a large system.
pub(super) fn dense_size(card: &Card, fits_one_line: bool) -> [Flex; 2] {
    let (width, height) = small_size(card);
    let min_height = if fits_one_line { LINE_HEIGHT } else { SMALL_HEIGHT - 0.2 };
    let room_to_open = if card.kind == "balancer" { 0.0 } else { 1.7 };
    [
        Flex::card(title_width(card, Face::Detail).max(5.5) - 0.1, width),
        Flex::card(min_height, height + room_to_open),
    ]
}

/// The width and height of a card in a small system, whose name may wrap.
pub(super) fn open_size(card: &Card, cell: &Cell, is_vertical: bool, is_alone: bool) -> [Flex; 2] {
    let words = card.name.text.split([' ', '/']).map(|word| text_width(Face::Detail, word));
    let (mut width, mut height) = size_with(card, is_permanent);
    if cell.may_queue {
        (width, height) = (width.max(16.0), height.max(if is_vertical { 11.0 } else { 9.0 }));
    } else if is_vertical && is_alone && height < ONE_ROW_HEIGHT {
        height = FLAT_HEIGHT;
    } else {
        height = height.max(ONE_ROW_HEIGHT);
    }
    let min_height = match &card.rows[..] {
        _ if !is_vertical => LINE_HEIGHT,
        // Compartments below a thread pool need room for their captions.
        [first, .., last]
            if first.content != last.content && last.content == Content::Compartment =>
        {
            8.2
        }
        _ if is_alone => LINE_HEIGHT,
        _ => 3.0,
    };
    let has_zones = cell.room == 1 && card.rows.first().is_some_and(|row| row.zones.len() > 1);
    [
        Flex::card(words.fold(if has_zones { 9.0 } else { 3.0 }, f64::max).min(9.0) + 0.9, width),
        Flex::card(min_height, height),
    ]
}

/// The gap after a layer.
pub(super) fn layer_gap(gate: GateRoom, is_vertical: bool, is_dense: bool) -> Flex {
    let (min, preferred) = match (gate, is_vertical) {
        (GateRoom::Breaker, true) => (4.3, 5.4),
        (GateRoom::Breaker, false) => (9.0, 19.0),
        (GateRoom::Gauge, true) => (3.0, 4.4),
        (GateRoom::Gauge, false) => (7.0, 12.0),
        (GateRoom::Nothing, true) if is_dense => (2.0, 3.6),
        (GateRoom::Nothing, true) => (1.6, 3.4),
        (GateRoom::Nothing, false) => (2.4, 6.5),
    };
    Flex::new(min, preferred, 1.0)
}
