//! The layers of a drawing. A column that is too long for the sheet is staggered over several layers, which keeps its order.
//!
//! Coordinates are `along`, in the direction of the flow, and `cross`, perpendicular to it.

use std::ops::Range;

use netsplit_replay::figures::drawing::{Drawing, GateRoom};

use super::demand::{self, CARD_GAP, Flex};

/// The maximum number of layers for one column.
const MAX_STAGGER: usize = 8;

/// The room for a band's name, and the space between a band's edge and its cards, in ems.
pub(super) const BAND_HEADING: f64 = 1.4;
pub(super) const BAND_PADDING: f64 = 0.6;

const PASSAGE: Flex = Flex { min: 0.45, preferred: 1.0, growth: 0.0 };

/// A cell, or the passage of its wires through another layer of its column.
#[derive(Clone, Default)]
pub(super) struct Vertex {
    pub layer: usize,
    pub band: usize,
    /// The cards that stand here.
    pub cards: Range<usize>,
    pub demand: Flex,
    /// The centre and the size in the cross direction, in pixels.
    pub center: f64,
    pub breadth: f64,
    /// The distance from the centre to the point that lines up with its neighbours, in ems.
    pub port: f64,
}

#[derive(Clone, Default)]
pub(super) struct Layer {
    pub vertices: Vec<usize>,
    pub demand: Flex,
    /// The gap after the layer.
    pub gap: Flex,
    /// True if no card may grow into that gap.
    pub keeps_gap: bool,
    /// The extent in the direction of the flow, in pixels.
    pub start: f64,
    pub end: f64,
}

#[derive(Default)]
pub(super) struct Grid {
    pub is_vertical: bool,
    pub is_staggered: bool,
    pub vertices: Vec<Vertex>,
    pub layers: Vec<Layer>,
    /// By cell: its vertices in consecutive layers.
    pub trails: Vec<Range<usize>>,
    /// By band: its breadth without its margins, and its margins before and after.
    pub bands: Vec<(Flex, [f64; 2])>,
    /// The margins that the bands need in the direction of the flow, in ems.
    pub margins: [f64; 2],
    /// The end of the room for wires within the last layer, in pixels.
    pub end: f64,
}

/// The band of a zone, and its first and last layer.
pub(super) struct ZoneSpan {
    pub zone: usize,
    pub band: usize,
    pub first: usize,
    pub last: usize,
}

/// A cell before it has a layer.
struct Claim {
    cards: Range<usize>,
    band: usize,
    along: Flex,
    cross: Flex,
    /// Whether wires lead to earlier columns, and to later ones.
    is_linked: [bool; 2],
}

impl Grid {
    /// The layers for a room of this width and height, in ems.
    pub(super) fn new(drawing: &Drawing, is_vertical: bool, room: (f64, f64)) -> Self {
        let mut grid = Self { is_vertical, ..Self::default() };
        let mut claims = claims(drawing, is_vertical).into_iter();
        let columns = drawing.cells.chunk_by(|cell, next| cell.column == next.column);
        let columns: Vec<Vec<_>> =
            columns.map(|cells| claims.by_ref().take(cells.len()).collect()).collect();
        let band_rooms =
            grid.add_bands(drawing, &columns, if is_vertical { room.0 } else { room.1 });
        let mut gates = vec![GateRoom::Nothing; columns.len()];
        let mut has_arcs = drawing.cards.iter().any(|card| card.shard.is_some())
            || drawing
                .cells
                .iter()
                .any(|cell| cell.has_arcs && cell.column as usize + 1 == columns.len());
        let mut has_junction = vec![false; columns.len()];
        for wire in &drawing.wires {
            let [from, to] = wire.ends.map(|card| drawing.column_of(card) as usize);
            gates[from] = gates[from].max(wire.gate_room);
            has_junction[from] |= wire.junctions != [false; 2];
            has_arcs |= from == to && to + 1 == columns.len();
        }
        for ((column, gate), has_junction) in columns.iter().zip(gates).zip(has_junction) {
            grid.add_column(column, &band_rooms);
            if let Some(last) = grid.layers.last_mut() {
                last.gap = demand::layer_gap(gate, is_vertical, drawing.is_dense);
                last.keeps_gap = gate > GateRoom::Nothing || has_junction;
            }
        }
        if let Some(last) = grid.layers.last_mut() {
            let (min, preferred) = if is_vertical { (2.0, 2.6) } else { (3.0, 6.0) };
            last.gap = if has_arcs { Flex::new(min, preferred, 0.0) } else { Flex::default() };
        }
        grid.measure_bands();
        let spans = grid.zone_spans(drawing);
        let followers: Vec<_> = spans
            .iter()
            .filter(|span| spans.iter().any(|other| grid.precedes(other, span)))
            .collect();
        for span in followers {
            let gap = &mut grid.layers[span.first - 1].gap;
            *gap = gap.max(Flex::new(grid.margins[0] + grid.margins[1] + 0.4, 0.0, 0.0));
        }
        grid
    }

    /// The layers for cards of fixed sizes, one per cell. `extents` has the room that each needs before and after its port, in ems.
    pub(super) fn with_extents(
        drawing: &Drawing,
        is_vertical: bool,
        extents: &[[f64; 2]],
        room: f64,
    ) -> Self {
        let mut claims = passage_claims(drawing);
        for (index, (card, [before, after])) in drawing.cards.iter().zip(extents).enumerate() {
            let claim = &mut claims[card.cell as usize];
            *claim = Claim {
                cards: index..index + 1,
                cross: Flex::new(before + after, 0.0, 0.0),
                is_linked: [false; 2],
                ..*claim
            };
        }
        mark_links(drawing, &mut claims);
        let mut grid = Self {
            is_vertical,
            bands: vec![Default::default(); drawing.zones.len() + 1],
            ..Self::default()
        };
        let rooms = vec![room; grid.bands.len()];
        let mut first = 0;
        for cells in drawing.cells.chunk_by(|cell, next| cell.column == next.column) {
            grid.add_column(&claims[first..first + cells.len()], &rooms);
            first += cells.len();
        }
        for vertex in grid.vertices.iter_mut().filter(|vertex| !vertex.cards.is_empty()) {
            let [before, after] = extents[vertex.cards.start];
            vertex.port = (before - after) / 2.0;
        }
        grid.measure_bands();
        grid
    }

    /// Adds the bands, and returns the room that each has before a column is staggered.
    fn add_bands(&mut self, drawing: &Drawing, columns: &[Vec<Claim>], room: f64) -> Vec<f64> {
        let mut needs = vec![0.0_f64; drawing.zones.len() + 1];
        let mut floors = needs.clone();
        for claims in
            columns.iter().flat_map(|column| column.chunk_by(|claim, next| claim.band == next.band))
        {
            // No staggering makes a band narrower than its widest card beside the wires of the others.
            let widest = claims.iter().map(|claim| claim.cross.min).fold(0.0, f64::max);
            let floor = &mut floors[claims[0].band];
            *floor = floor.max(widest + PASSAGE.min * (claims.len() - 1) as f64);
            let need = &mut needs[claims[0].band];
            *need = need.max(claims.iter().map(|claim| claim.cross.min).sum());
        }
        self.bands = vec![Default::default(); needs.len()];
        for cell in drawing
            .cells
            .iter()
            .filter(|cell| cell.room > 0 && !drawing.zones[cell.zone as usize].text.is_empty())
        {
            let heading = if self.is_vertical { [BAND_HEADING, 0.0] } else { [0.0, BAND_HEADING] };
            self.margins = [BAND_PADDING + heading[0], BAND_PADDING];
            self.bands[cell.band as usize].1 = [0.2 + heading[1], 0.3];
        }
        needs.pop();
        let inner_room =
            room - self.side_by_side().iter().flat_map(|(_, margins)| margins).sum::<f64>();
        let demands: Vec<_> = floors
            .into_iter()
            .zip(needs)
            .map(|(floor, need)| Flex::new(floor, need, 1.0))
            .collect();
        demand::distribute(&demands, inner_room)
            .into_iter()
            .map(|room| room + 1e-6)
            .chain([room])
            .collect()
    }

    /// All bands but the last, which spans them.
    pub(super) fn side_by_side(&self) -> &[(Flex, [f64; 2])] {
        &self.bands[..self.bands.len() - 1]
    }

    /// True if two zones follow each other in the direction of the flow.
    pub(super) fn precedes(&self, first: &ZoneSpan, second: &ZoneSpan) -> bool {
        first.last < second.first
            && (first.band == second.band
                || first.band.max(second.band) == self.side_by_side().len())
    }

    fn add_column(&mut self, claims: &[Claim], band_rooms: &[f64]) {
        let mut slots = Vec::new();
        for band in claims.chunk_by(|claim, next| claim.band == next.band) {
            slots.extend(stagger(band, band_rooms[band[0].band]));
        }
        let first = self.layers.len();
        let last = first + slots.iter().copied().max().unwrap_or(0);
        self.is_staggered |= last > first;
        self.layers.resize(last + 1, Layer { gap: Flex::new(1.0, 1.6, 0.3), ..Layer::default() });
        for (claim, slot) in claims.iter().zip(slots) {
            let home = first + slot;
            let trail_start = self.vertices.len();
            for layer in if claim.is_linked[0] { first } else { home }..=if claim.is_linked[1] {
                last
            } else {
                home
            } {
                let mut vertex =
                    Vertex { layer, band: claim.band, demand: PASSAGE, ..Vertex::default() };
                if layer == home {
                    vertex.cards = claim.cards.clone();
                    vertex.demand = claim.cross;
                    self.layers[layer].demand = self.layers[layer].demand.max(claim.along);
                }
                self.layers[layer].vertices.push(self.vertices.len());
                self.vertices.push(vertex);
            }
            self.trails.push(trail_start..self.vertices.len());
        }
    }

    pub(super) fn zone_spans(&self, drawing: &Drawing) -> Vec<ZoneSpan> {
        let span = |zone: usize| {
            let cells = drawing
                .cells
                .iter()
                .zip(&self.trails)
                .filter(|(cell, _)| cell.room > 0 && cell.zone as usize == zone);
            let vertices = cells.flat_map(|(_, trail)| &self.vertices[trail.clone()]);
            let layers = vertices.clone().map(|vertex| vertex.layer);
            Some(ZoneSpan {
                zone,
                band: vertices.clone().next()?.band,
                first: layers.clone().min()?,
                last: layers.max()?,
            })
        };
        (0..drawing.zones.len()).filter_map(span).collect()
    }

    /// The vertices of a layer, band by band.
    pub(super) fn segments(&self, layer: usize) -> impl Iterator<Item = &[usize]> {
        self.layers[layer]
            .vertices
            .chunk_by(|vertex, next| self.vertices[*vertex].band == self.vertices[*next].band)
    }

    fn measure_bands(&mut self) {
        let mut bands = std::mem::take(&mut self.bands);
        for segment in (0..self.layers.len()).flat_map(|layer| self.segments(layer)) {
            let demands = segment.iter().map(|vertex| self.vertices[*vertex].demand);
            let (breadth, _) = &mut bands[self.vertices[segment[0]].band];
            *breadth = breadth.max(demands.fold(Flex::default(), Flex::plus));
        }
        self.bands = bands;
    }

    /// The width and height in ems, with every length at its minimum or as preferred.
    pub(super) fn size(&self, pick: fn(Flex) -> f64) -> (f64, f64) {
        let layers = self.layers.iter().map(|layer| pick(layer.demand) + pick(layer.gap));
        let along = layers.chain(self.margins).sum();
        let mut breadths =
            self.bands.iter().map(|(breadth, margins)| pick(*breadth) + margins[0] + margins[1]);
        let cross = breadths.next_back().unwrap_or(0.0).max(breadths.sum());
        if self.is_vertical { (cross, along) } else { (along, cross) }
    }
}

/// The claims of the cells before they have cards.
fn passage_claims(drawing: &Drawing) -> Vec<Claim> {
    drawing
        .cells
        .iter()
        .map(|cell| Claim {
            cards: 0..0,
            band: cell.band as usize,
            along: Flex::default(),
            cross: PASSAGE,
            is_linked: [true; 2],
        })
        .collect()
}

fn claims(drawing: &Drawing, is_vertical: bool) -> Vec<Claim> {
    let mut claims = passage_claims(drawing);
    let mut first = 0;
    for cards in super::kept::cards_by_cell(drawing) {
        let range = first..first + cards.len();
        let shares_column = |other: usize| {
            other < drawing.cards.len()
                && drawing.column_of(other as u32) == drawing.column_of(first as u32)
        };
        let cell = &drawing.cells[cards[0].cell as usize];
        let is_alone =
            cell.room == 1 && !shares_column(first.wrapping_sub(1)) && !shares_column(range.end);
        let sizes = cards.iter().map(|card| {
            if drawing.is_dense {
                demand::dense_size(card, is_vertical && is_alone)
            } else {
                demand::open_size(card, cell, is_vertical, is_alone)
            }
        });
        let size = sizes.fold([Flex::default(); 2], |size, other| {
            [size[0].max(other[0]), size[1].max(other[1])]
        });
        let along = size[usize::from(is_vertical)];
        let cross = (0..cell.room).fold(Flex::default(), |sum, _| {
            sum.plus(size[usize::from(!is_vertical)]).plus(CARD_GAP)
        });
        let claim = &mut claims[cards[0].cell as usize];
        first = range.end;
        *claim = Claim { cards: range, along, cross, is_linked: [false; 2], ..*claim };
    }
    mark_links(drawing, &mut claims);
    claims
}

fn mark_links(drawing: &Drawing, claims: &mut [Claim]) {
    for wire in &drawing.wires {
        for [end, other] in [wire.ends, [wire.ends[1], wire.ends[0]]] {
            let side = usize::from(drawing.column_of(other) >= drawing.column_of(end));
            claims[drawing.cards[end as usize].cell as usize].is_linked[side] = true;
        }
    }
}

/// The layer of each cell of a band within its column. The cells take turns among the fewest layers that fit the room.
fn stagger(claims: &[Claim], room: f64) -> Vec<usize> {
    let card_count = claims.iter().filter(|claim| !claim.cards.is_empty()).count();
    let mut slots = Vec::new();
    for count in 1..=card_count.clamp(1, MAX_STAGGER) {
        let mut turns = (0..count).cycle();
        slots = claims
            .iter()
            .map(|claim| if claim.cards.is_empty() { 0 } else { turns.next().unwrap_or(0) })
            .collect();
        let breadth = |layer: usize| {
            let passes = |claim: &Claim, slot: usize| claim.is_linked[usize::from(layer > slot)];
            let breadths = claims.iter().zip(&slots).map(|(claim, slot)| {
                if *slot == layer {
                    claim.cross.min
                } else {
                    PASSAGE.min * f64::from(passes(claim, *slot))
                }
            });
            breadths.sum::<f64>()
        };
        if (0..count).all(|layer| breadth(layer) <= room) {
            break;
        }
    }
    slots
}
