//! The legend of the colours and markers that a space-time diagram uses.

use netsplit_analysis::views::{DeliveryStatus, SpaceTime};
use netsplit_base::panel::Tone;

use super::messages::color_class;
use crate::geometry::Point;
use crate::number::print;
use crate::scene::{Anchor, Element};
use crate::typography::Face;

/// Space between two entries.
const ENTRY_GAP: f64 = 16.0;
/// The width of an entry's symbol.
const SYMBOL_WIDTH: f64 = 18.0;
/// Height of a row.
const ROW_HEIGHT: f64 = 20.0;

/// The legend, starting at the given baseline, and its number of rows.
pub(super) fn draw_legend(diagram: &SpaceTime, width: f64, top: f64) -> (Vec<Element>, usize) {
    let mut at = Point::new(12.0, top);
    let mut elements = Vec::new();
    let entries = entries(diagram);
    for (text, draw_symbol) in &entries {
        let entry_width = SYMBOL_WIDTH + 5.0 + Face::Small.width(text);
        if at.x > 12.0 && at.x + entry_width > width - 8.0 {
            at = Point::new(12.0, at.y + ROW_HEIGHT);
        }
        elements.push(draw_symbol(at.shifted(SYMBOL_WIDTH / 2.0, -4.0)));
        let start = at.shifted(SYMBOL_WIDTH + 5.0, 0.0);
        elements.push(Element::words("", Face::Small, start, Anchor::Start, text.clone()));
        at.x += entry_width + ENTRY_GAP;
    }
    let rows = ((at.y - top) / ROW_HEIGHT) as usize + 1;
    (elements, if entries.is_empty() { 0 } else { rows })
}

type Entry = (String, Box<dyn Fn(Point) -> Element>);

fn entries(diagram: &SpaceTime) -> Vec<Entry> {
    let mut entries: Vec<Entry> = Vec::new();
    let mut kinds = Vec::new();
    for message in &diagram.messages {
        if !kinds.contains(&message.kind) {
            kinds.push(message.kind);
        }
    }
    for kind in kinds {
        let class = color_class(kind);
        entries.push((kind.word().to_owned(), Box::new(move |at| message_line(class, at))));
    }
    let is_lost = |fate: &DeliveryStatus| matches!(fate, DeliveryStatus::Lost { .. });
    if diagram.messages.iter().any(|message| is_lost(&message.fate)) {
        entries.push(("lost".to_owned(), Box::new(lost_marker)));
    }
    let tones = [(Tone::Plain, "request starts", "p-began"), (Tone::Good, "succeeds", "p-ended")];
    for (tone, text, class) in tones {
        if diagram.events.iter().any(|event| event.tone == tone) {
            let draw_symbol = move |at| Element::circle(class, at, 3.5);
            entries.push((text.to_owned(), Box::new(draw_symbol)));
        }
    }
    if diagram.events.iter().any(|event| event.tone == Tone::Bad) {
        entries.push(("fails".to_owned(), Box::new(failure_marker)));
    }
    entries
}

fn message_line(class: &'static str, at: Point) -> Element {
    let half_width = SYMBOL_WIDTH / 2.0;
    let (from, to) = (at.shifted(-half_width, 0.0), at.shifted(half_width, 0.0));
    Element::line(format!("p-way {class}"), from, to)
}

fn lost_marker(at: Point) -> Element {
    let (x, y) = (print(at.x - 3.5), print(at.y - 3.5));
    Element::path("p-break", format!("M{x} {y}l7 7m0 -7l-7 7"))
}

fn failure_marker(at: Point) -> Element {
    let (x, y) = (print(at.x - 4.0), print(at.y - 4.0));
    Element::path("p-went-wrong", format!("M{x} {y}h8v8h-8Z"))
}
