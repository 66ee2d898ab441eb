//! The steps by which a design's text gives way, and the lines of its labels.

use netsplit_replay::figures::architecture::blueprint::{PHRASE_SEPARATOR, label_text};
use netsplit_replay::figures::design::CallDesign;
use netsplit_scenario::scenario::phrase::Phrase;

use crate::figure::text::Font;
use crate::geometry::Point;

/// The space between a label and its wire, in pixels.
pub(crate) const WIRE_CLEARANCE: f64 = 6.0;

/// A label with more lines than this gets twice the width.
const MAX_NARROW_LINES: usize = 4;

/// A longer phrase may become a note even on its own, in characters.
const MAX_LONE_PHRASE: usize = 20;

/// How much room the text of a design takes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(crate) enum Density {
    /// A line has room for two phrases.
    #[default]
    Roomy,
    /// Labels wrap at their dots.
    Wrapped,
    /// Phrases have their short wording, and replicas only a number.
    Short,
    /// Those numbers stand side by side, and their faults in a row below.
    Compact,
    /// A label with several phrases is a numbered note.
    Noted,
}

/// The lines of a label, and the room that it needs whatever its values.
#[derive(Clone, Default)]
pub(crate) struct TextBlock {
    pub lines: Vec<String>,
    pub size: Point,
}

impl TextBlock {
    /// Breaks a label at its dots, and a phrase that is still too wide between its words.
    pub(crate) fn wrap(phrases: &[Phrase], is_short: bool, font: Font, width: f64) -> Self {
        let mut block = Self::default();
        let mut line_width = f64::INFINITY;
        // On its own, the separator would lose its spaces.
        let separator = font.width("...");
        for phrase in phrases {
            let wording = if is_short { &phrase.short } else { &phrase.long };
            let length = font.width(&wording.placeholder);
            line_width += separator + length;
            if let Some(line) = block.lines.last_mut().filter(|_| line_width <= width + 0.01) {
                line.extend([PHRASE_SEPARATOR, &wording.text]);
                block.size.x = block.size.x.max(line_width);
                continue;
            }
            let reserved = font.wrap(&wording.placeholder, width + 0.01);
            // The text breaks after the same words as its placeholder.
            let mut words = wording.text.split_inclusive([' ', '-']);
            for (index, line) in reserved.iter().enumerate() {
                let count = if index + 1 == reserved.len() {
                    usize::MAX
                } else {
                    line.split_inclusive([' ', '-']).count()
                };
                block.lines.push(words.by_ref().take(count).collect());
            }
            block.size.x = block.size.x.max(font.max_line_width(&reserved));
            line_width = length;
        }
        block.size.y = font.line_height() * block.lines.len() as f64;
        block
    }
}

/// The room for a call's labels around the straight end of its wire, in pixels.
#[derive(Clone, Copy, Default)]
pub(super) struct LabelRoom {
    /// Above a level wire, or left of an upright one.
    pub before: f64,
    pub after: f64,
    pub length: f64,
}

impl Density {
    pub(super) const ALL: [Self; 5] =
        [Self::Roomy, Self::Wrapped, Self::Short, Self::Compact, Self::Noted];

    /// The size of ordinary text, in pixels.
    pub(crate) fn em(self) -> f64 {
        [14.0, 13.0, 12.0, 12.0, 12.0][self as usize]
    }

    pub(crate) fn font(self) -> Font {
        Font { size: self.em(), is_bold: false }
    }

    pub(crate) fn name_font(self) -> Font {
        Font { size: [15.0, 14.0, 13.0, 12.0, 12.0][self as usize], is_bold: true }
    }

    pub(crate) fn is_short(self) -> bool {
        self >= Self::Short
    }

    /// The space around the content of a card, and at each end of a label.
    pub(crate) fn padding(self) -> f64 {
        [10.0, 8.0, 7.0, 6.0, 6.0][self as usize]
    }

    /// The height of a row within a card.
    pub(crate) fn row_height(self) -> f64 {
        [27.0, 24.0, 21.0, 18.0, 18.0][self as usize]
    }

    /// The space between two rows.
    pub(crate) fn row_gap(self) -> f64 {
        self.padding() / 2.0
    }

    /// The room below a card for the row of a fault, so that the fault moves no card.
    pub(crate) fn spare_height(self) -> f64 {
        self.row_height() + self.row_gap()
    }

    pub(super) fn is_note(self, call: &CallDesign) -> bool {
        let is_long = |label: &[Phrase]| {
            !matches!(label, [] | [_]) || label_text(label).chars().count() > MAX_LONE_PHRASE
        };
        self == Self::Noted && is_long(&call.label())
    }

    /// The room around a compact wire whose label has this size. A compact wire shows no added latency or loss, so its other side needs only clearance.
    fn thin_room(self, label: Point, is_upright: bool) -> LabelRoom {
        let has_label = f64::from(label.y > 0.0);
        let (bare, arrow) = (WIRE_CLEARANCE * 0.75, self.em() * 1.2);
        if is_upright {
            let after = (label.x + 2.5 * WIRE_CLEARANCE) * has_label;
            LabelRoom { before: arrow, after: after.max(bare), length: arrow.max(label.y + 9.0) }
        } else {
            let before = (label.y + 3.0 + WIRE_CLEARANCE) * has_label;
            let length = (label.x + 2.0 * self.padding()) * has_label;
            LabelRoom { before: before.max(bare), after: bare, length: length.max(arrow) }
        }
    }

    /// The room for a call's label on one side of its wire, and for a condition on the other. `width` overrides the usual line length.
    pub(super) fn label_room(
        self,
        call: &CallDesign,
        is_upright: bool,
        width: Option<f64>,
    ) -> LabelRoom {
        let policies = &call.label()[..];
        let font = self.font();
        let line = font.line_height();
        let marker = font.width("[00]");
        // A lone timeout keeps its noun for as long as possible.
        let is_short = self == Self::Noted || self.is_short() && policies.len() > 1;
        let usual = self.em() * [11.5, 8.5, 4.8, 4.8, 4.8][self as usize];
        let mut block = TextBlock::wrap(policies, is_short, font, width.unwrap_or(usual));
        if let Some(width) = width.filter(|_| is_short && is_upright) {
            let long = TextBlock::wrap(policies, false, font, width);
            block = if long.size.y <= block.size.y { long } else { block };
        }
        if block.lines.len() > MAX_NARROW_LINES && width.is_none() {
            block = TextBlock::wrap(policies, is_short, font, 2.0 * usual);
        }
        let label = if self.is_note(call) { Point::new(marker, line) } else { block.size };
        let condition = if self == Self::Noted { marker } else { font.width("+000 ms") };
        if call.is_compact && call.conditions.is_empty() {
            return self.thin_room(label, is_upright);
        }
        if is_upright {
            let [before, after] = [condition, label.x].map(|width| width + 2.5 * WIRE_CLEARANCE);
            LabelRoom {
                before,
                after,
                length: (label.y + 3.0).max(line) + [24.0, 16.0, 10.0, 5.0, 5.0][self as usize],
            }
        } else {
            // Below a level wire, a condition can usually take a second line.
            let condition =
                if self == Self::Compact { font.width("+000") } else { condition - 4.0 };
            let [before, after] = [label.y + 2.0, line].map(|height| height + WIRE_CLEARANCE + 1.0);
            LabelRoom { before, after, length: label.x.max(condition) + 2.0 * self.padding() }
        }
    }
}
