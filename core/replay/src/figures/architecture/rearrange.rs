//! Gives the cards of a finished drawing other columns and rows. Neither the author's positions nor the size of a picture is part of a run.

use netsplit_base::sort;

use super::arrangement::Arrangement;
use super::bands::{Part, share_bands};
use super::{rank, spans};
use crate::figures::drawing::{Cell, Drawing};

/// Positions that are less than this many pixels apart along the flow share a column.
const COLUMN_TOLERANCE: f64 = 80.0;

/// The most cards of a chain that share a column.
const MAX_STACKED: usize = 4;

/// Every frame repeats the search for an order, so it gets few starts.
const STARTS: usize = 4;

/// The cards that move together.
struct Groups {
    /// By card: its group, from 0.
    of_card: Vec<usize>,
    /// By group: its first card.
    firsts: Vec<usize>,
    /// The distinct pairs of a calling and a called group.
    calls: Vec<(usize, usize)>,
}

impl Groups {
    /// Groups the cards that have the same key. The groups are in the order of their keys.
    fn new(drawing: &Drawing, keys: &[u32]) -> Self {
        let of_card = rank::numbered(&keys.iter().map(|key| f64::from(*key)).collect::<Vec<_>>());
        let mut firsts = vec![0; of_card.iter().max().map_or(0, |last| last + 1)];
        for (card, group) in of_card.iter().enumerate().rev() {
            firsts[*group] = card;
        }
        let ends = drawing.wires.iter().map(|wire| wire.ends.map(|card| of_card[card as usize]));
        let mut calls: Vec<_> = ends.filter(|[from, to]| from != to).map(Into::into).collect();
        sort::ascending(&mut calls);
        calls.dedup();
        Self { of_card, firsts, calls }
    }

    /// Completes the columns. A group without one follows its neighbours in earlier columns, and gets a new one if it has no room.
    fn fill_columns(&self, mut columns: Vec<Option<f64>>) -> Vec<usize> {
        let mut neighbours = vec![[Vec::new(), Vec::new()]; columns.len()];
        for &(from, to) in &self.calls {
            let [early, late] =
                if self.firsts[from] < self.firsts[to] { [from, to] } else { [to, from] };
            neighbours[early][1].push(late);
            neighbours[late][0].push(early);
        }
        let mut order: Vec<_> = (0..columns.len()).collect();
        sort::by_key(&mut order, |group| self.firsts[*group]);
        for group in order {
            let [before, after] = neighbours[group]
                .each_ref()
                .map(|side| side.iter().filter_map(|other| columns[*other]));
            let free = match (before.reduce(f64::max), after.reduce(f64::min)) {
                (Some(before), Some(after)) if before < after && after <= before.floor() + 1.0 => {
                    f64::midpoint(before, after)
                }
                (Some(before), _) => before.floor() + 1.0,
                (None, Some(after)) => after.ceil() - 1.0,
                (None, None) => 0.0,
            };
            columns[group].get_or_insert(free);
        }
        rank::numbered(&columns.into_iter().flatten().collect::<Vec<_>>())
    }
}

/// The column of each position.
fn columns_of(centers: &[Option<[f64; 2]>]) -> Vec<Option<f64>> {
    let mut starts: Vec<_> = centers.iter().flatten().map(|[x, _]| *x).collect();
    sort::by(&mut starts, f64::total_cmp);
    starts.dedup_by(|x, start| *x - *start < COLUMN_TOLERANCE);
    let column = |[x, _]: [f64; 2]| starts.partition_point(|start| *start <= x) as f64 - 1.0;
    centers.iter().map(|center| center.map(column)).collect()
}

impl Drawing {
    /// The drawing with the columns and the order of these centres, by node name; `None` if they name none of its nodes.
    pub fn at_positions(&self, positions: &[(String, [f64; 2])]) -> Option<Self> {
        let mut positions: Vec<_> =
            positions.iter().filter(|(_, at)| at.iter().all(|value| value.is_finite())).collect();
        positions.first()?;
        sort::by_key(&mut positions, |(name, _)| name);
        let groups =
            Groups::new(self, &self.cards.iter().map(|card| card.node).collect::<Vec<_>>());
        let center = |card: &usize| {
            let node = self.cards[*card].id.split('/').next()?;
            let index = positions.binary_search_by_key(&node, |(name, _)| name).ok()?;
            Some(positions[index].1)
        };
        let centers: Vec<_> = groups.firsts.iter().map(center).collect();
        centers.iter().flatten().next()?;
        let rows: Vec<_> = centers.iter().map(|center| center.map(|[_, y]| y)).collect();
        let mut drawing =
            self.rearranged(&groups, groups.fill_columns(columns_of(&centers)), &rows);
        if let Some(view) = &mut drawing.design {
            view.is_placed = true;
        }
        Some(drawing)
    }

    /// The design with each unbranched chain of compact cards in one column; `None` if it has no such chain, or must keep its columns.
    pub fn with_stacked_chains(&self) -> Option<Self> {
        self.design.filter(|view| !view.is_placed && self.zones.len() < 2)?;
        let mut degrees = vec![[0, 0]; self.cards.len()];
        for wire in &self.wires {
            for (end, card) in wire.ends.into_iter().enumerate() {
                degrees[card as usize][end] += 1;
            }
        }
        let mut links: Vec<_> =
            self.wires.iter().map(|wire| wire.ends.map(|card| card as usize)).collect();
        links.retain(|&[from, to]| {
            let is_plain = |card: usize| {
                self.cards[card].design.is_compact && self.cards[card].design.steps.is_empty()
            };
            from < to
                && [degrees[from][0], degrees[to][1]] == [1, 1]
                && is_plain(from)
                && is_plain(to)
        });
        links.first()?;
        sort::ascending(&mut links);
        // By card: the first node of its chain, and the number of cards before it.
        let mut chains: Vec<_> = self.cards.iter().map(|card| (card.node, 0)).collect();
        for [from, to] in links {
            if chains[from].1 + 1 < MAX_STACKED {
                chains[to] = (chains[from].0, chains[from].1 + 1);
            }
        }
        let groups = Groups::new(self, &chains.iter().map(|(head, _)| *head).collect::<Vec<_>>());
        let step = |card: &usize| Some(f64::from(self.cards[*card].design.steps.first()?.number));
        let rows: Vec<_> = groups.firsts.iter().map(step).collect();
        Some(self.rearranged(&groups, groups.fill_columns(vec![None; rows.len()]), &rows))
    }

    /// One part for the cells of each group within a zone, and the cards of each part.
    fn parts(&self, groups: &Groups) -> (Vec<Part>, Vec<Vec<usize>>) {
        let cell = |card: &usize| &self.cells[self.cards[*card].cell as usize];
        let key = |card: &usize| (groups.of_card[*card], cell(card).zone as usize);
        let mut cards: Vec<_> = (0..self.cards.len()).collect();
        sort::by_key(&mut cards, key);
        let part = |cards: &[usize]| {
            let (node, zone) = key(&cards[0]);
            let extra_bands = cell(&cards[0]).extra_bands as usize;
            (Part { node, zone, band: zone, extra_bands, processes: Vec::new() }, cards.to_vec())
        };
        cards.chunk_by(|card, next| key(card) == key(next)).map(part).unzip()
    }

    fn rearranged(&self, groups: &Groups, mut columns: Vec<usize>, rows: &[Option<f64>]) -> Self {
        let (mut parts, members) = self.parts(groups);
        if parts.iter().any(|part| part.extra_bands > 0) {
            columns = spans::separated(&parts, &columns);
            spans::move_outside(&mut parts, &columns, self.zones.len());
        } else {
            share_bands(&mut parts, self.zones.len(), &columns);
        }
        let zones = self.zones.iter().map(|zone| zone.text.clone()).collect();
        let places: Vec<_> = columns.into_iter().zip(rows.iter().copied()).collect();
        let arrangement = Arrangement::of_parts((zones, parts), &groups.calls, &places, STARTS);
        let mut drawing = Self { cells: Vec::new(), cards: Vec::new(), ..self.clone() };
        let mut cell_of = vec![0; arrangement.items.len()];
        // By card: its new index, and its part.
        let mut moves = vec![(0, 0); self.cards.len()];
        for &item in arrangement.columns.iter().flatten() {
            let place = &arrangement.items[item];
            let (column, band) = (place.column as u32, place.band as u32);
            cell_of[item] = drawing.cells.len() as u32;
            let Some(cards) = members.get(item) else {
                drawing.cells.push(Cell { column, band, ..Cell::default() });
                continue;
            };
            for cards in
                cards.chunk_by(|card, next| self.cards[*card].cell == self.cards[*next].cell)
            {
                for &card in cards {
                    moves[card] = (drawing.cards.len() as u32, item);
                    let mut moved = self.cards[card].clone();
                    moved.cell = drawing.cells.len() as u32;
                    drawing.cards.push(moved);
                }
                let cell = &self.cells[self.cards[cards[0]].cell as usize];
                drawing.cells.push(Cell { column, band, ..*cell });
            }
        }
        for wire in &mut drawing.wires {
            let [from, to] = wire.ends.map(|card| card as usize);
            let passages = arrangement.passages.get(&(moves[from].1, groups.of_card[to]));
            wire.passages = passages.into_iter().flatten().map(|item| cell_of[*item]).collect();
        }
        drawing.renumber_cards(&|card| moves[card as usize].0);
        drawing
    }

    /// Updates every reference to a card.
    fn renumber_cards(&mut self, new_index: &dyn Fn(u32) -> u32) {
        let rows = self
            .cards
            .iter_mut()
            .flat_map(|card| card.rows.iter_mut().chain(&mut card.hidden_rows));
        let tokens = self.tokens.iter_mut().flat_map(|token| {
            token.callee.iter_mut().chain((!token.is_on_wire).then_some(&mut token.place))
        });
        let ends = self.wires.iter_mut().flat_map(|wire| &mut wire.ends);
        for card in
            rows.flat_map(|row| &mut row.callees).chain(tokens).chain(ends).chain(&mut self.subject)
        {
            *card = new_index(*card);
        }
    }
}
