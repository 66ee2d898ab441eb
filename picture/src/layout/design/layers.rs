//! Places the cards of a design on the grid, in the cross direction. Here x follows the flow, and lengths are pixels.

use netsplit_replay::figures::drawing::Drawing;

use super::card::{CardContent, CardPlan};
use super::density::Density;
use super::inlets::{Inlets, StackedLink, cell_of, header_port, ordered_ends};
use super::{Draft, WIDE_CARD, routes};
use crate::geometry::Point;
use crate::layout::grid::{BAND_HEADING, Grid};

/// The space between a band's edge and its content, and between two bands.
pub(super) const BAND_MARGIN: f64 = 3.0;
const BAND_GAP: f64 = 5.0;

/// The room that a straight path leaves free, for the labels that stand out.
const LEVEL_MARGIN: f64 = 8.0;

/// A card and its inlets.
pub(super) struct Block {
    pub plan: CardPlan,
    pub inlets: Inlets,
    pub layer: usize,
    /// The card's first edge in the cross direction.
    pub start: f64,
    /// The distance from that edge to the middle of the wires that meet the card as a whole.
    pub port: f64,
}

/// A design whose cards have their layers and their places within them.
pub(super) struct Layers<'a> {
    pub drawing: &'a Drawing,
    pub density: Density,
    pub grid: Grid,
    pub blocks: Vec<Block>,
    /// The range of each band's content.
    pub bands: Vec<(f64, f64)>,
    pub has_spans: bool,
    pub stacked_links: Vec<StackedLink>,
}

pub(super) fn draft(drawing: &Drawing, density: Density, is_vertical: bool, sheet: Point) -> Draft {
    let width = sheet.x;
    let em = density.em();
    let has_bands = drawing.zones.len() > 1;
    let contents: Vec<_> =
        drawing.cards.iter().map(|card| CardContent::new(card, density, true)).collect();
    let wide = (width - 2.0 * em * f64::from(has_bands)).min(WIDE_CARD * em).floor();
    // A label that stays on one line keeps both sides of a comparison at one height.
    let reach = if has_bands { wide } else { width.min(2.0 * wide) };
    let label_widths: Vec<_> = (0..contents.len())
        .map(|card| (is_vertical && has_own_row(drawing, card)).then_some(reach / 2.0 - 1.5 * em))
        .collect();
    let stacked_links = if is_vertical { Vec::new() } else { StackedLink::all(drawing, density) };
    let widths = level_widths(drawing, &contents, &stacked_links);
    let mut blocks = Vec::new();
    let mut extents = Vec::new();
    for (card, inlets) in Inlets::of(drawing, density, is_vertical, (&label_widths, &stacked_links))
        .into_iter()
        .enumerate()
    {
        let content = &contents[card];
        let mut block =
            Block { plan: CardPlan::default(), inlets, layer: 0, start: 0.0, port: 0.0 };
        let extent = if cell_of(drawing, card).extra_bands > 0 {
            block.measure_spanning(content, is_vertical)
        } else if is_vertical {
            block.measure_upright(content, density, label_widths[card].map(|_| wide))
        } else {
            block.measure_level(content, density, widths[card], has_bands)
        };
        extents.push(extent.map(|length| length / em));
        blocks.push(block);
    }
    for link in &stacked_links {
        extents[ordered_ends(&drawing.wires[link.wire])[1]][0] += link.room.length / em;
    }
    let has_arcs = drawing
        .wires
        .iter()
        .any(|wire| drawing.column_of(wire.ends[0]) == drawing.column_of(wire.ends[1]));
    let room =
        if is_vertical && !has_bands && !has_arcs { width / em + 1e-6 } else { f64::INFINITY };
    let grid = Grid::with_extents(drawing, is_vertical, &extents, room);
    let has_spans = drawing.cells.iter().any(|cell| cell.extra_bands > 0);
    let mut layers =
        Layers { drawing, density, grid, blocks, bands: Vec::new(), has_spans, stacked_links };
    let headers = layers.add_bands(
        &contents,
        &extents,
        (room * em, if is_vertical { sheet.x } else { sheet.y }),
    );
    let offsets = layers.inlet_offsets();
    layers.grid.align(drawing, &layers.bands, &offsets, em);
    layers.place_cards(&contents, &headers);
    routes::connect(layers, width)
}

/// By card: its width in a row. The compact cards of a column have one width, and the others are no narrower.
fn level_widths(
    drawing: &Drawing,
    contents: &[CardContent<'_>],
    links: &[StackedLink],
) -> Vec<f64> {
    let mut widest = vec![[0.0_f64; 2]; drawing.cells.len()];
    let place = |card: usize| {
        (cell_of(drawing, card).column as usize, usize::from(contents[card].design.is_compact))
    };
    let labels = links.iter().map(|link| {
        (drawing.wires[link.wire].ends[0] as usize, link.room.before + link.room.after)
    });
    for (card, width) in contents.iter().map(CardContent::natural_width).enumerate().chain(labels) {
        let (column, class) = place(card);
        widest[column][class] = widest[column][class].max(width);
    }
    (0..contents.len())
        .map(place)
        .map(|(column, class)| widest[column][class].max(widest[column][1]))
        .collect()
}

/// True for a card that shares its column with no other card, wire or band.
fn has_own_row(drawing: &Drawing, card: usize) -> bool {
    let index = drawing.cards[card].cell as usize;
    let cell = &drawing.cells[index];
    let is_apart =
        |other: usize| drawing.cells.get(other).is_none_or(|other| other.column != cell.column);
    cell.band as usize == drawing.zones.len()
        && is_apart(index.wrapping_sub(1))
        && is_apart(index + 1)
}

// Each of these returns the room that the block needs before and after its port.
impl Block {
    fn measure_level(
        &mut self,
        content: &CardContent<'_>,
        density: Density,
        width: f64,
        is_centred: bool,
    ) -> [f64; 2] {
        let half_span = self.inlets.half_span(None);
        let labels = self.inlets.room(None);
        self.plan = content.plan(width, false);
        let is_compact = content.design.is_compact;
        let reach = half_span + density.em() * if is_compact { 0.6 } else { 1.0 };
        let height = self.plan.size.y.max(2.0 * reach);
        self.plan.grow_to(height);
        self.port =
            if is_centred || is_compact { height / 2.0 } else { header_port(density).max(reach) };
        let margin = if is_compact { density.row_gap() } else { 2.0 };
        [
            (self.port + margin).max(labels.before + 2.0),
            (height - self.port + self.plan.spare_height + margin).max(labels.after + 2.0),
        ]
    }

    fn measure_upright(
        &mut self,
        content: &CardContent<'_>,
        density: Density,
        wide: Option<f64>,
    ) -> [f64; 2] {
        let reach = self.inlets.half_span(None) + density.em();
        let labels = self.inlets.room(None);
        let wide = wide.filter(|_| !content.design.is_compact);
        let width = content.natural_width().max(2.0 * reach).max(wide.unwrap_or(0.0));
        self.plan = content.plan(width, true);
        let is_centred = wide.is_some() && self.inlets.has_one_call();
        self.port = if is_centred {
            width / 2.0
        } else {
            (width - labels.after).max(labels.before).min(width / 2.0).max(reach)
        };
        let margin = if wide.is_some() { 0.0 } else { density.padding() };
        [(self.port + margin).max(labels.before), (width - self.port + margin).max(labels.after)]
    }

    /// The room is that within each band.
    fn measure_spanning(&self, content: &CardContent<'_>, is_vertical: bool) -> [f64; 2] {
        // The label of an only call may reach up to the wire in the next band.
        let may_reach = is_vertical
            && self.inlets.has_one_call()
            && self
                .inlets
                .all
                .iter()
                .all(|inlet| inlet.band.is_none() || self.inlets.all.len() > 1);
        let rooms = self
            .inlets
            .all
            .iter()
            .filter(|inlet| is_vertical || inlet.band.is_some())
            .map(|inlet| self.inlets.room(inlet.band));
        let halves = rooms.map(|room| {
            if may_reach {
                (room.before - 4.5 * BAND_MARGIN).max(room.after / 2.0)
            } else if self.inlets.has_one_call() && self.inlets.all.len() > 1 {
                // The label of parallel wires stands above the first, beside the card's header.
                room.before - room.after
            } else {
                room.before.max(room.after)
            }
        });
        [halves.fold(content.band_breadth(is_vertical) / 2.0, f64::max); 2]
    }
}

impl Layers<'_> {
    /// The room for a band's name above its content. Beside spanning cards, the name stands before the first layer instead.
    pub(super) fn heading(&self) -> f64 {
        let is_above = !self.grid.is_vertical && !self.has_spans && self.drawing.zones.len() > 1;
        (BAND_HEADING * self.density.em() + BAND_MARGIN) * f64::from(is_above)
    }

    /// Gives each band its range. A lone band takes up to `spare` to keep its path level. Returns how far the headers of spanning cards stand out before each band.
    fn add_bands(
        &mut self,
        contents: &[CardContent<'_>],
        extents: &[[f64; 2]],
        (room, spare): (f64, f64),
    ) -> Vec<f64> {
        let em = self.density.em();
        let mut breadths: Vec<_> = self
            .grid
            .bands
            .iter()
            .map(|(breadth, _)| (breadth.preferred * em).min(room).max(breadth.min * em))
            .collect();
        let mut headers = vec![0.0_f64; breadths.len()];
        let mut reaches = vec![[0.0_f64; 2]; breadths.len()];
        for (card, block) in self.blocks.iter_mut().enumerate() {
            let cell = cell_of(self.drawing, card);
            let first = cell.band as usize;
            for band in first..=first + cell.extra_bands as usize {
                // With this much room, the ports of lone cards line up.
                reaches[band] =
                    [0, 1].map(|side| reaches[band][side].max(extents[card][side] * em));
                let [before, after] = reaches[band];
                breadths[band] = breadths[band].max(if self.has_spans {
                    2.0 * before.max(after)
                } else {
                    (before + after).min(room)
                });
            }
            if cell.extra_bands > 0 && !self.grid.is_vertical {
                let labels = if block.inlets.fork.is_empty() {
                    block.inlets.room(None)
                } else {
                    super::LabelRoom::default()
                };
                let header = contents[card].header(contents[card].spanning_widths().1, false);
                block.port = header_port(self.density).max(labels.before);
                headers[first] = headers[first].max(header.size.y).max(block.port + labels.after);
            }
        }
        for (breadth, [before, after]) in breadths.iter_mut().zip(self.grid.reaches(self.drawing)) {
            *breadth = breadth.max(
                ((before + after) * em).min(spare - LEVEL_MARGIN)
                    * f64::from(self.drawing.zones.len() < 2),
            );
        }
        let whole = breadths.pop().unwrap_or(0.0);
        let mut end = 0.0;
        for (breadth, header) in breadths.into_iter().zip(&headers) {
            let gap = (2.0 * BAND_MARGIN + BAND_GAP) * f64::from(end > 0.0);
            let start = end + (gap + header + self.heading()) * f64::from(breadth > 0.0);
            end = start + breadth;
            self.bands.push((start, end));
        }
        let first =
            self.bands.iter().skip(usize::from(self.has_spans)).find(|band| band.0 < band.1);
        let start = first.map_or(0.0, |band| band.0);
        let excess = (whole - (end - start)).max(0.0) / 2.0;
        self.bands.push((start - excess, end + excess));
        headers
    }

    /// By wire: the distance of its inlet from its card's port.
    fn inlet_offsets(&self) -> Vec<f64> {
        let mut offsets = vec![0.0; self.drawing.wires.len()];
        for inlet in self.blocks.iter().flat_map(|block| &block.inlets.all) {
            offsets[inlet.wire] = inlet.offset;
        }
        offsets
    }

    pub(super) fn band_center(&self, band: u32) -> f64 {
        let (start, end) = self.bands[band as usize];
        f64::midpoint(start, end)
    }

    fn place_cards(&mut self, contents: &[CardContent<'_>], headers: &[f64]) {
        let is_vertical = self.grid.is_vertical;
        for vertex in self.grid.vertices.iter().filter(|vertex| !vertex.cards.is_empty()) {
            let card = vertex.cards.start;
            let cell = cell_of(self.drawing, card);
            let is_lone = self.has_spans
                && self.grid.layers[vertex.layer]
                    .vertices
                    .iter()
                    .filter(|other| self.grid.vertices[**other].band == vertex.band)
                    .count()
                    == 1;
            let port = if is_lone {
                self.band_center(cell.band)
            } else {
                vertex.center + vertex.port * self.density.em()
            };
            let block = &mut self.blocks[card];
            block.layer = vertex.layer;
            block.start = port - block.port;
            if cell.extra_bands > 0 {
                let bands = &self.bands[vertex.band..=vertex.band + cell.extra_bands as usize];
                block.start = bands[0].0 - headers[vertex.band];
                let ranges: Vec<_> = bands
                    .iter()
                    .map(|(start, end)| (start - block.start, end - block.start))
                    .collect();
                block.plan = contents[card].spanning_plan(&ranges, is_vertical);
                if is_vertical || !block.inlets.fork.is_empty() {
                    block.port = f64::midpoint(ranges[0].0, ranges[ranges.len() - 1].1);
                }
            }
        }
    }

    /// A card's length along the flow, and its breadth.
    pub(super) fn size_of(&self, card: usize) -> Point {
        crate::layout::tracks::orient(self.blocks[card].plan.size, self.grid.is_vertical)
    }
}
