//! Where the calls of a design arrive at their cards. A call against the flow has its inlet at its caller.

use netsplit_base::sort;
use netsplit_replay::figures::drawing::{Cell, Drawing, Wire};

use super::density::{Density, LabelRoom};

/// The straight end of a wire.
#[derive(Clone, Copy)]
pub(super) struct Inlet {
    pub wire: usize,
    /// At a card that spans bands: the inlet's band, or `None` for the card as a whole.
    pub band: Option<u32>,
    pub room: LabelRoom,
    /// The distance from the middle of its group of inlets.
    pub offset: f64,
}

/// The inlets of one card.
#[derive(Clone, Default)]
pub(super) struct Inlets {
    pub all: Vec<Inlet>,
    /// The bands to which the card's only call forks after its label.
    pub fork: Vec<u32>,
}

/// A call between two neighbours in a column, which needs no inlet.
pub(super) struct StackedLink {
    pub wire: usize,
    pub room: LabelRoom,
}

impl StackedLink {
    /// The links of a design that runs from left to right, in the order of their wires.
    pub(super) fn all(drawing: &Drawing, density: Density) -> Vec<Self> {
        let mut has_link = vec![false; drawing.cards.len()];
        let link = |(index, wire): (usize, &Wire)| {
            let [upper, lower] = ordered_ends(wire);
            let [first, second] = [upper, lower].map(|card| cell_of(drawing, card));
            let is_stacked = drawing.cards[upper].cell + 1 == drawing.cards[lower].cell
                && (first.column, first.band) == (second.column, second.band)
                && first.extra_bands + second.extra_bands == 0;
            (is_stacked && !std::mem::replace(&mut has_link[upper], true))
                .then(|| Self { wire: index, room: density.label_room(&wire.design, true, None) })
        };
        drawing.wires.iter().enumerate().filter_map(link).collect()
    }
}

/// The distance from a card's top to a level wire that meets its header.
pub(super) fn header_port(density: Density) -> f64 {
    (density.padding() + density.em() * 1.35).round()
}

pub(super) fn cell_of(drawing: &Drawing, card: usize) -> &Cell {
    &drawing.cells[drawing.cards[card].cell as usize]
}

/// The cards of a wire in the order of the flow.
pub(super) fn ordered_ends(wire: &Wire) -> [usize; 2] {
    let [from, to] = wire.ends.map(|card| card as usize);
    [from.min(to), from.max(to)]
}

/// The bands in which a spanning card has replicas; none for any other card.
fn occupied_bands(drawing: &Drawing, card: usize) -> Vec<u32> {
    let cell = cell_of(drawing, card);
    let replicas = drawing.cards[card].design.replicas.iter().filter(|_| cell.extra_bands > 0);
    let mut bands: Vec<_> = replicas.map(|replica| cell.band + replica.band).collect();
    bands.dedup();
    bands
}

impl Inlets {
    /// The inlets of every card. `widths` has the line length of each card's labels, if that is not the usual one.
    pub(super) fn of(
        drawing: &Drawing,
        density: Density,
        is_vertical: bool,
        (widths, stacked): (&[Option<f64>], &[StackedLink]),
    ) -> Vec<Self> {
        let mut arrivals = vec![Vec::new(); drawing.cards.len()];
        for (index, wire) in drawing.wires.iter().enumerate() {
            if stacked.binary_search_by_key(&index, |link| link.wire).is_ok() {
                continue;
            }
            let [early, late] = ordered_ends(wire);
            let source = wire.passages.iter().copied().max().unwrap_or(drawing.cards[early].cell);
            if cell_of(drawing, early).column == cell_of(drawing, late).column {
                arrivals[early].push((usize::MAX, index));
            }
            arrivals[late].push((source as usize, index));
        }
        let inlets = |(card, mut arrivals): (usize, Vec<(usize, usize)>)| {
            sort::ascending(&mut arrivals);
            let mut inlets = Self::default();
            let is_only = arrivals.len() == 1;
            for (_, wire) in arrivals {
                let room = density.label_room(
                    &drawing.wires[wire].design,
                    is_vertical,
                    widths[card].filter(|_| is_only),
                );
                let mut bands = inlets.choose_bands(drawing, card, &drawing.wires[wire], is_only);
                // From above, the card as a whole has no side of its own.
                if is_vertical && !is_only && bands == [None] {
                    bands = vec![occupied_bands(drawing, card).first().copied()];
                }
                inlets.all.extend(bands.into_iter().map(|band| Inlet {
                    wire,
                    band,
                    room,
                    offset: 0.0,
                }));
            }
            inlets.spread();
            inlets
        };
        arrivals.into_iter().enumerate().map(inlets).collect()
    }

    /// The band of each wire of a call. A call that stays in its region has a wire in each, and one caller forks to the replicas.
    fn choose_bands(
        &mut self,
        drawing: &Drawing,
        card: usize,
        wire: &Wire,
        is_only: bool,
    ) -> Vec<Option<u32>> {
        let bands = occupied_bands(drawing, card);
        let caller = wire.ends[0] as usize;
        let source = cell_of(drawing, caller);
        let stays_in_band = wire.passages.iter().all(|cell| {
            source.extra_bands == 0 && drawing.cells[*cell as usize].band == source.band
        });
        if bands.is_empty() || source.column >= cell_of(drawing, card).column || !stays_in_band {
            return vec![None];
        }
        if source.extra_bands > 0 {
            let sources = occupied_bands(drawing, caller);
            let is_local =
                wire.design.stays_local && sources.iter().all(|band| bands.contains(band));
            return if is_local { sources.into_iter().map(Some).collect() } else { vec![None] };
        }
        let home = Some(source.band).filter(|band| bands.contains(band));
        let is_local = wire.design.stays_local && home.is_some();
        if is_only && !is_local {
            self.fork = bands;
        }
        vec![home]
    }

    /// Gives the inlets of each band their offsets.
    pub(super) fn spread(&mut self) {
        sort::by_key(&mut self.all, |inlet| inlet.band);
        for group in self.all.chunk_by_mut(|inlet, next| inlet.band == next.band) {
            for index in 1..group.len() {
                group[index].offset = group[index - 1].offset
                    + group[index - 1].room.after
                    + group[index].room.before;
            }
            let middle = group[group.len() - 1].offset / 2.0;
            for inlet in group {
                inlet.offset -= middle;
            }
        }
    }

    /// The distance from the middle of a band's inlets to the outermost of them.
    pub(super) fn half_span(&self, band: Option<u32>) -> f64 {
        self.all.iter().rfind(|inlet| inlet.band == band).map_or(0.0, |inlet| inlet.offset)
    }

    /// The room that a band's inlets need around their middle.
    pub(super) fn room(&self, band: Option<u32>) -> LabelRoom {
        let group = self.all.iter().filter(|inlet| inlet.band == band);
        group.fold(LabelRoom::default(), |room, inlet| LabelRoom {
            before: room.before.max(inlet.room.before - inlet.offset),
            after: room.after.max(inlet.room.after + inlet.offset),
            length: room.length.max(inlet.room.length),
        })
    }

    pub(super) fn has_one_call(&self) -> bool {
        self.all.iter().all(|inlet| inlet.wire == self.all[0].wire)
    }
}
