//! What the weak points show: the cells of the figures, the statement, the limit of the load, and the table as Markdown.

use std::cmp::Reverse;

use netsplit_analysis::weak_points::{
    Cell, CellKey, FailureMode, Incident, Part, State, without_incidents,
};
use netsplit_base::params::{Issues, capitalize};
use netsplit_base::sort;
use netsplit_formats::run_export::markdown_text;
use netsplit_labs::link::Link;
use netsplit_replay::figures::architecture::highlight::Highlight;
use netsplit_replay::figures::weak_points::{CellState, MapCell, MapRow, WeakPointMap};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::Sentence;

use super::WeakPoints;

/// The fraction of a cell's bar from which a change of its length is easy to see.
const VISIBLE_SHARE: f64 = 0.1;

/// The mark on the track of the load slider.
#[derive(Clone, PartialEq, Debug)]
pub struct LoadLimit {
    /// The lowest load factor tried at which an SLO fails.
    pub breaks: Option<f64>,
    /// The limit and the resource that fills first, in a few words.
    pub label: String,
    /// The same in full.
    pub text: String,
}

fn failure_word(failure: FailureMode) -> &'static str {
    match failure {
        FailureMode::Crash => "crash",
        FailureMode::Hang => "hang",
        FailureMode::Slow => "slow",
        FailureMode::Errors => "errors",
        FailureMode::Outage => "outage",
    }
}

/// Such as `cache:hang` or `zone:eu/a:crash`.
pub(super) fn cell_id(key: &CellKey) -> String {
    format!("{}:{}", key.part.target(), failure_word(key.failure))
}

fn cell_state(cell: &Cell) -> CellState {
    match cell.state {
        State::NoHarm => CellState::Harmless,
        State::NotTested => CellState::Untested,
        _ if cell.is_alarming() => CellState::Spreading,
        State::Slower => CellState::Slower,
        _ => CellState::Failing,
    }
}

/// True if two results have different signs, or visibly different bars.
fn differ(left: &Cell, right: &Cell) -> bool {
    left.state != right.state || (left.share - right.share).abs() >= VISIBLE_SHARE
}

/// Keeps each number on one line with the word after it.
fn keep_units(words: &str) -> String {
    let word = |word: &str| match word.strip_suffix(' ') {
        Some(number) if number.ends_with(|last: char| last.is_ascii_digit()) => {
            format!("{number}\u{a0}")
        }
        _ => word.to_owned(),
    };
    words.split_inclusive(' ').map(word).collect()
}

/// The path from a cell's part to the clients that suffer.
fn highlight(cell: &Cell) -> Highlight {
    let indices = |nodes: &[u16]| nodes.iter().copied().map(u32::from).collect();
    let is_traced = cell.is_harmful() && matches!(cell.incident.key.part, Part::Node(_));
    Highlight {
        nodes: if is_traced { indices(&cell.incident.nodes) } else { Vec::new() },
        victims: indices(&cell.clients),
        ..Highlight::default()
    }
}

impl WeakPoints {
    /// The content of the figures. The cell with the id `selected` is selected, or else the worst. Those that differ from `unchanged` are marked.
    pub fn map(&self, selected: Option<&str>, unchanged: Option<&Self>) -> WeakPointMap {
        let incidents = self.design().map_or(&[][..], |design| &design.incidents);
        let selected = selected.and_then(|id| self.index_of(id)).map(|index| index as usize);
        let selected = selected.or_else(|| {
            let worst = self.table().worst()?;
            incidents.iter().position(|incident| incident.key == worst.incident.key)
        });
        let map_cell = |(index, Incident { key, .. }): (usize, &Incident)| {
            let known = self.known_cell(index, key);
            let current = self.cell(index as u32);
            let mut others = unchanged.into_iter().flat_map(|table| table.cells.iter().flatten());
            let before = others.find(|other| other.incident.key == *key);
            MapCell {
                id: cell_id(key),
                failure: failure_word(key.failure),
                column: key.failure.heading(),
                state: known.map_or(CellState::Running, |cell| cell_state(cell)),
                percentage: known.map_or(0, |cell| (100.0 * cell.share).ceil() as u8),
                harm: known.map_or_default(|cell| keep_units(&cell.words)),
                short_harm: known.map_or_default(|cell| keep_units(&cell.short_words)),
                is_outdated: known.is_some() && current.is_none(),
                is_selected: selected == Some(index),
                is_changed: current.zip(before).is_some_and(|(now, then)| differ(now, then)),
            }
        };
        let indexed: Vec<_> = incidents.iter().enumerate().collect();
        let mut parts: Vec<_> =
            indexed.chunk_by(|(_, left), (_, right)| left.key.part == right.key.part).collect();
        // Rows that moved with every cell could not be read or tapped, so they keep their earlier order until the last.
        let is_final = self.has_all_cells();
        sort::by_key(&mut parts, |part| {
            let cells = part.iter().map(|(index, incident)| {
                if is_final {
                    self.known_cell(*index, &incident.key)
                } else {
                    self.earlier_cell(&incident.key)
                }
            });
            (Reverse(cells.flatten().map(|cell| cell.rank).max()), part[0].0)
        });
        let row = |part: &[(usize, &Incident)]| {
            let Incident { key, label, .. } = part[0].1;
            let node = if let Part::Node(name) = &key.part { Some(name.clone()) } else { None };
            let label = if node.is_some() { label.clone() } else { capitalize(label) };
            MapRow { node, label, cells: part.iter().copied().map(map_cell).collect() }
        };
        let selected = selected.and_then(|index| self.cell(index as u32));
        let load = self.load.as_ref().map(|load| format!("Load: {}", load.text.unbreakable()));
        let legend = is_final.then(|| self.table().legend());
        WeakPointMap {
            rows: parts.into_iter().map(row).collect(),
            highlight: selected.map_or_default(highlight),
            notes: load.into_iter().chain(legend).collect(),
        }
    }

    /// The worst finding so far, with its cause once that is known.
    pub(crate) fn worst_finding(&self) -> Option<Sentence> {
        let table = self.table();
        if !self.has_all_cells() {
            return table.worst().map(|worst| worst.statement.clone().stop());
        }
        let cells = self.headline_cells();
        let cause = cells.first().and_then(|index| self.cause(*index));
        let others = cells.iter().skip(1).filter(|_| self.is_complete());
        let similar: Vec<_> = others.filter_map(|index| self.cause(*index).cloned()).collect();
        Some(table.headline(cause, &similar))
    }

    /// The finding of the cell with this id, once it has finished.
    pub(crate) fn finding_of(&self, id: &str) -> Option<Sentence> {
        let index = self.index_of(id)?;
        if self.headline_cells().first() == Some(&index) {
            return self.worst_finding();
        }
        let cause = self.cause(index).map(|cause| cause.text.clone());
        Some(sentence![self.cell(index)?.statement.clone().stop(), cause].stop())
    }

    /// The mark on the load slider, which stays where it was for an earlier design until the limit is known.
    pub fn load_limit(&self) -> Option<LoadLimit> {
        let limit = self.known_load()?;
        if self.load.is_none() {
            let label = "Finding the limit\u{2026}".to_owned();
            return Some(LoadLimit { breaks: limit.breaks, text: label.clone(), label });
        }
        let omits_faults = self.design.as_ref().is_some_and(|design| design.omits_faults);
        let scope = if omits_faults { " without faults" } else { "" };
        let label = match (limit.holds, limit.breaks) {
            (Some(holds), Some(_)) => format!("Holds up to {holds}\u{d7}{scope}"),
            (Some(holds), None) => format!("Holds at least {holds}\u{d7}{scope}"),
            (None, Some(breaks)) => format!("Fails at {breaks}\u{d7}"),
            (None, None) => "The limit is unknown".to_owned(),
        };
        let fills = limit.fills.as_ref().map(|resource| format!(". Limit: {}", resource.clause()));
        let label = label + &fills.unwrap_or_default();
        Some(LoadLimit { breaks: limit.breaks, label, text: limit.text.to_string() })
    }

    /// The incident of the cell with this id, and the seed that shows its harm.
    pub fn incident(&self, id: &str) -> Option<(&Incident, u32)> {
        let index = self.index_of(id)?;
        let listed = (&self.design.as_ref()?.incidents[index as usize], self.key.seed);
        Some(self.cell(index).map_or(listed, |cell| (&cell.incident, cell.seed)))
    }

    /// The headline and the table for a design doc. Each cell links to its run on the site at `site`.
    ///
    /// # Errors
    /// If the design is invalid.
    pub fn markdown(&self, site: &str) -> Result<String, Issues> {
        let design = without_incidents(&self.key.document()?)?;
        let link = |cell: &Cell| {
            let link = Link { seed: cell.seed, ..Link::to(cell.incident.scenario(&design)) };
            cell.is_harmful().then(|| format!("{site}{}", link.address()))
        };
        let headline = markdown_text(&self.worst_finding().unwrap_or_default().to_string());
        let table = self.table().markdown(self.load.as_deref(), &markdown_text, &link);
        Ok(format!("{headline}\n\n{table}"))
    }
}
