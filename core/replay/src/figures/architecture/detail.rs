//! Detail follows the story: in a large system, only the cards on the way from the clients to a problem are open.

use super::graph::Graph;
use crate::figures::drawing::{Card, Content, Drawing, Emphasis, Row, Style};

fn has_news(card: &Card) -> bool {
    [&card.status].into_iter().chain(&card.notes).any(|label| label.style != Style::Plain)
}

impl Graph {
    /// Closes all cards except the `notable` ones and the callers that lead to them, and marks the wires between those.
    pub(in crate::figures) fn close_other_cards(
        &self,
        drawing: &mut Drawing,
        mut notable: Vec<u32>,
    ) {
        if !self.is_dense {
            return;
        }
        let is_harmed_client = |card: &Card| {
            card.rows.iter().any(|row| row.content == Content::Outcomes) && has_news(card)
        };
        notable.extend(
            (0..)
                .zip(&drawing.cards)
                .filter(|(_, card)| is_harmed_client(card))
                .map(|(index, _)| index),
        );
        let mut is_open = vec![false; drawing.cards.len()];
        while let Some(card) = notable.pop() {
            if std::mem::replace(&mut is_open[card as usize], true) {
                continue;
            }
            // Cards are sorted by column, so this walk ends at a client. It prefers a caller that has a problem too.
            let inbound =
                drawing.wires.iter_mut().filter(|wire| wire.ends[1] == card && wire.ends[0] < card);
            let caller_wire = inbound.min_by_key(|wire| {
                let caller = &drawing.cards[wire.ends[0] as usize];
                (
                    wire.label.style != Style::Bad,
                    caller.name.style == Style::Plain,
                    !has_news(caller),
                )
            });
            if let Some(wire) = caller_wire {
                wire.emphasis = Emphasis::OnPath;
                notable.push(wire.ends[0]);
            }
        }
        for (card, is_open) in drawing.cards.iter_mut().zip(is_open) {
            let is_health =
                |row: &Row| matches!(row.content, Content::Replicas | Content::Outcomes);
            card.is_small = !is_open || !has_news(card) && card.rows.iter().all(is_health);
            while let Some(index) = card.rows.iter().position(|row| !is_open && !is_health(row)) {
                card.hidden_rows.push(card.rows.remove(index));
            }
        }
    }
}
