//! Detail follows the story of a design: its path and its changes say everything, and the rest may be compact.

use netsplit_scenario::scenario::phrase::Phrase;

use super::architecture::blueprint::label_text;
use super::architecture::conditions::summarise_faults;
use super::design::{Involvement, Presence};
use super::drawing::{Card, Drawing, Emphasis, Style};

/// A design without a path keeps its detail on any sheet, if it has at most this many cards.
const FEW_CARDS: usize = 6;

/// How much a design says about the parts that are off its path.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Detail {
    /// Everything that the author has written.
    Full,
    /// A card has its name, and a wire its purpose.
    Compact,
}

impl Card {
    /// Leaves out what the card's meter says already.
    fn defer_to_meter(&mut self) {
        let design = &mut self.design;
        if design.replicas.is_empty() && !design.has_new_role {
            design.role.retain(|phrase| phrase.setting.as_deref() != Some(Phrase::THREADS));
        }
        self.notes.retain(|note| note.style == Style::Bad);
    }

    fn make_compact(&mut self) {
        let design = &mut self.design;
        design.is_compact = true;
        design.tooltip = label_text(&std::mem::take(&mut design.role));
        summarise_faults(design);
        let replicas = std::mem::take(&mut design.replicas);
        if !replicas.is_empty() {
            let count =
                replicas.iter().filter(|replica| replica.presence != Presence::Absent).count();
            let [count, widest] = [count, replicas.len()].map(|count| count.to_string());
            design.role.push(Phrase::with_value(["\u{d7}", ""], &count, &widest));
        }
        design.links.clear();
        design.is_crowded = false;
        if design.steps.len() > 1 {
            design.steps.clear();
        }
        self.notes.clear();
    }
}

impl Drawing {
    /// The choices that a layout has, the fullest first.
    pub fn details(&self) -> &'static [Detail] {
        if self.design.is_none_or(|view| view.keeps_detail) {
            &[Detail::Full]
        } else if self.cards.iter().any(|card| card.design.involvement != Involvement::None) {
            &[Detail::Compact]
        } else if self.cards.len() <= FEW_CARDS {
            &[Detail::Full]
        } else {
            &[Detail::Full, Detail::Compact]
        }
    }

    /// The design with only the labels that it has at this detail.
    #[must_use]
    pub fn abridged(&self, detail: Detail) -> Self {
        let mut drawing = self.clone();
        for card in &mut drawing.cards {
            card.design.role = card.design.stated_role();
            let is_on_path = card.design.involvement != Involvement::None;
            // The rows of a card that spans regions are what shows its regions, and its header has room only for news.
            let is_spanning = drawing.cells[card.cell as usize].extra_bands > 0;
            card.design
                .load
                .take_if(|load| !is_on_path || is_spanning && load.queue == Phrase::default());
            if card.design.load.is_some() {
                card.defer_to_meter();
            } else if detail == Detail::Compact
                && !is_on_path
                && !card.design.is_changed
                && !is_spanning
            {
                card.make_compact();
            }
        }
        for wire in drawing.wires.iter_mut().filter(|_| detail == Detail::Compact) {
            wire.design.is_compact = wire.emphasis != Emphasis::OnPath && !wire.design.is_changed;
            if wire.design.is_compact && wire.label.style == Style::Network {
                wire.label.text.clear();
            }
        }
        drawing
    }

    /// Takes the path of an earlier drawing of the same nodes and calls.
    pub(super) fn keep_path(&mut self, earlier: &Self) {
        for (card, earlier) in self.cards.iter_mut().zip(&earlier.cards) {
            card.design.involvement = earlier.design.involvement;
        }
        for (wire, earlier) in self.wires.iter_mut().zip(&earlier.wires) {
            wire.emphasis = earlier.emphasis;
        }
    }
}
