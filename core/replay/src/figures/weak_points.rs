//! The figures of a design's weak points: one cell for each failure of each part, on the cards of its diagram or as a table.
//!
//! They show many runs, so no [`Replay`](crate::replay::Replay) offers them.

use super::abridge::Detail;
use super::architecture::highlight::Highlight;
use super::design::Involvement;
use super::drawing::{Drawing, Emphasis, Style};

/// A figure of the weak points.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WeakPointFigure {
    /// The cells on the cards of the diagram.
    Map,
    /// A row for each part, and a few words in each cell.
    Table,
}

impl WeakPointFigure {
    /// Both figures.
    pub const ALL: [Self; 2] = [Self::Map, Self::Table];

    /// The id in links and on the command line.
    pub fn id(self) -> &'static str {
        match self {
            Self::Map => "weak-points",
            Self::Table => "weak-points-table",
        }
    }

    /// The name in the menu of figures.
    pub fn title(self) -> &'static str {
        match self {
            Self::Map => "Weak points",
            Self::Table => "Weak points as a table",
        }
    }

    /// The figure with this id.
    pub fn named(id: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|figure| figure.id() == id)
    }
}

/// What a cell shows, the least alarming first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub enum CellState {
    /// Its run has not finished.
    #[default]
    Running,
    /// The failure does no harm.
    Harmless,
    /// Its run could not decide.
    Untested,
    /// Requests are slower, or events are late.
    Slower,
    /// Requests that use the part fail or stall.
    Failing,
    /// The harm reaches requests that never use the part, or data.
    Spreading,
}

impl CellState {
    /// The sign that tells the states apart without their colours.
    pub fn sign(self) -> &'static str {
        ["", "\u{2713}", "?", "~", "\u{d7}", "!"][self as usize]
    }

    /// What the sign stands for.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Running => "not tested yet",
            Self::Harmless => "no harm",
            Self::Untested => "not tested",
            Self::Slower => "slower or late",
            Self::Failing => "fails or stalls",
            Self::Spreading => "spreads, or harms data",
        }
    }
}

/// One failure of one part.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MapCell {
    /// Its name in links, such as `cache:hang`.
    pub id: String,
    /// The failure in one word, such as `hang`.
    pub failure: &'static str,
    /// The heading of its column in the table, such as `hangs`.
    pub column: &'static str,
    /// Its result.
    pub state: CellState,
    /// The percentage of all requests during the failure that fail or stall, rounded up.
    pub percentage: u8,
    /// The victims and their harm, such as `Quote fails`.
    pub harm: String,
    /// Its short form, for a card.
    pub short_harm: String,
    /// True while the result is that of an earlier design, or further seeds may replace it.
    pub is_outdated: bool,
    /// True for the cell that the statement is about.
    pub is_selected: bool,
    /// True if the proposed changes alter the result.
    pub is_changed: bool,
}

/// A node, a zone or a region with its cells.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MapRow {
    /// The name of the node; `None` for a zone or a region.
    pub node: Option<String>,
    /// Its label.
    pub label: String,
    /// Its failures.
    pub cells: Vec<MapCell>,
}

/// The content of both figures.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct WeakPointMap {
    /// The parts, the worst first.
    pub rows: Vec<MapRow>,
    /// The part of the selected cell, and its victims.
    pub highlight: Highlight,
    /// The sentences below the table.
    pub notes: Vec<String>,
}

impl WeakPointMap {
    /// All cells, row by row.
    pub fn cells(&self) -> impl Iterator<Item = &MapCell> {
        self.rows.iter().flat_map(|row| &row.cells)
    }
}

impl Drawing {
    /// Gives each card its cells.
    pub fn add_cells(&mut self, map: &WeakPointMap) {
        for card in &mut self.cards {
            let row = map.rows.iter().find(|row| row.node.as_ref() == Some(&card.id));
            card.design.cells = row.map(|row| row.cells.clone());
        }
    }

    /// Turns a diagram with the path of the selected cell into the map. No card has its settings, and the selection moves none.
    pub fn show_weak_points(&mut self, map: &WeakPointMap) {
        let with_path = self.clone();
        for card in &mut self.cards {
            card.design.involvement = Involvement::None;
            // The map shows no instant of a run, so it knows no leader.
            card.design.ranks.fill(String::new());
            card.design.replicas.iter_mut().for_each(|replica| replica.leads = None);
        }
        for wire in &mut self.wires {
            wire.emphasis = wire.emphasis.min(Emphasis::Usual);
        }
        *self = self.abridged(Detail::Compact);
        self.add_cells(map);
        for card in &mut self.cards {
            card.design.cells.get_or_insert_default();
        }
        self.layout = Some(Box::new(self.clone()));
        self.keep_path(&with_path);
        let Some(selected) = map.cells().find(|cell| cell.is_selected) else { return };
        let style = if selected.state > CellState::Slower { Style::Bad } else { Style::Waiting };
        // The words cover all victims, so only the client that is worst off has them.
        let mut clients = self.cards.iter_mut().filter(|card| card.kind == "client");
        if let Some(card) = clients.find(|card| map.highlight.victims.first() == Some(&card.node)) {
            card.notes.push(style.label(&selected.short_harm));
        }
    }
}
