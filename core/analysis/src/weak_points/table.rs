//! Lays out finished cells: the worst finding, the rows and their legend. Nothing here runs a simulation.

use std::cmp::Reverse;

use netsplit_base::params::counted;
use netsplit_base::sort;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence};

use super::cell::{Cell, State};
use super::explanation::Explanation;
use super::incident::FailureMode;
use super::load::LoadLimit;
use crate::distinct::distinct;

/// The most cells that are traced to find those with the cause of the worst.
const MAX_SIMILAR: usize = 12;

/// The cells of one design, the worst first.
pub struct Table<'a> {
    cells: Vec<&'a Cell>,
}

/// The cells of one part.
pub struct Row<'a> {
    /// The heading.
    pub label: &'a str,
    /// The cells under [`FailureMode::COLUMNS`]. Any other failure has a row of its own, and is in the first column.
    pub cells: [Option<&'a Cell>; 3],
}

impl<'a> Table<'a> {
    /// Ranks cells. Equal ones keep their order.
    pub fn new(cells: impl IntoIterator<Item = &'a Cell>) -> Self {
        let mut cells: Vec<_> = cells.into_iter().enumerate().collect();
        sort::by_key(&mut cells, |(index, cell)| (Reverse(cell.rank), *index));
        Self { cells: cells.into_iter().map(|(_, cell)| cell).collect() }
    }

    /// Every cell, the worst first.
    pub fn cells(&self) -> &[&'a Cell] {
        &self.cells
    }

    /// The worst cell, if any does harm.
    pub fn worst(&self) -> Option<&'a Cell> {
        self.cells.first().copied().filter(|cell| cell.is_harmful())
    }

    /// The other cells that may share the cause of the worst, if that spreads or harms data.
    pub fn similar(&self) -> Vec<&'a Cell> {
        let state = self.worst().map(|worst| worst.state).filter(|state| *state > State::Fails);
        let others = self.cells.iter().skip(1).filter(|cell| Some(cell.state) == state);
        others.take(MAX_SIMILAR).copied().collect()
    }

    /// The rows, the worst first. The rows of one part stay together.
    pub fn rows(&self) -> Vec<Row<'a>> {
        let mut rows = Vec::new();
        for part in distinct(self.cells.iter().map(|cell| &cell.incident.key.part)) {
            let mut cells: Vec<_> =
                self.cells.iter().copied().filter(|cell| cell.incident.key.part == *part).collect();
            sort::by_key(&mut cells, |cell| cell.incident.key.failure);
            for same in cells.chunk_by(|left, right| left.incident.label == right.incident.label) {
                let mut row = Row { label: &same[0].incident.label, cells: [None; 3] };
                for cell in same {
                    let mut columns = FailureMode::COLUMNS.iter();
                    row.cells
                        [columns.position(|it| *it == cell.incident.key.failure).unwrap_or(0)] =
                        Some(cell);
                }
                rows.push(row);
            }
        }
        rows
    }

    /// The worst finding with its cause. `similar` has the explanations of [`Self::similar`], as far as they are known.
    pub fn headline(&self, cause: Option<&Explanation>, similar: &[Explanation]) -> Sentence {
        let Some(worst) = self.worst() else {
            let is_complete = self.cells.iter().all(|cell| cell.state == State::NoHarm);
            let scope =
                if is_complete { "no single failure" } else { "no failure that could be tested" };
            return sentence![scope, "does harm"].stop();
        };
        let count =
            similar.iter().filter(|other| cause.is_some_and(|it| it.node == other.node)).count();
        let others = (count > 0).then(|| {
            let bound = (self.cells.iter().filter(|it| it.state == worst.state).count()
                > similar.len() + 1)
                .then_some("at least");
            let verb = match (worst.state, count) {
                (State::Spreads, 1) => "spreads in that way",
                (State::Spreads, _) => "spread in that way",
                (_, 1) => "does that too",
                _ => "do that too",
            };
            sentence![bound, Quantity::count(count as u64, "more failure"), verb]
        });
        sentence![worst.statement, cause.map(|cause| cause.text.clone().stop()), others].stop()
    }

    /// The sentence under the table, on the length and the extent of the failures.
    pub fn footnote(&self) -> Sentence {
        let lengths = self.cells.iter().map(|cell| cell.incident.timing.length);
        let (shortest, longest) = (lengths.clone().min(), lengths.max());
        let range = shortest.zip(longest).map(|(shortest, longest)| {
            let longer = (longest > shortest)
                .then(|| sentence![", or up to", Quantity::exact(longest), "to outlast a timer"]);
            sentence!["each failure lasts", Quantity::exact(shortest), longer].stop()
        });
        sentence![range, "a crash or hang hits one instance"].stop()
    }

    /// The counts, such as "20 of 36 failures do harm, and 7 spread."
    pub fn tally(&self) -> String {
        let count =
            |test: &dyn Fn(&Cell) -> bool| self.cells.iter().filter(|cell| test(cell)).count();
        let harmful = count(&Cell::is_harmful);
        let verb = if harmful == 1 { "does" } else { "do" };
        let mut clauses = vec![
            format!("{harmful} of {} {verb} harm", counted(self.cells.len(), "failure")).into(),
        ];
        for (count, singular, plural) in [
            (count(&Cell::spreads), "spreads", "spread"),
            (count(&|cell| cell.state == State::LosesData), "loses data", "lose data"),
            (count(&|cell| cell.state == State::NotTested), "was not tested", "were not tested"),
        ] {
            let verb = if count == 1 { singular } else { plural };
            clauses.extend((count > 0).then(|| Sentence::from(format!("{count} {verb}"))));
        }
        Sentence::list(&clauses, ", and").stop().to_string()
    }

    /// The table with its legend and the load. `escape` makes text safe, and `link` gives the address of a cell's run.
    pub fn markdown(
        &self,
        load: Option<&LoadLimit>,
        escape: &dyn Fn(&str) -> String,
        link: &dyn Fn(&Cell) -> Option<String>,
    ) -> String {
        let cell_text = |cell: Option<&Cell>| {
            let Some(cell) = cell else { return String::new() };
            let words =
                if cell.words.is_empty() { "no harm".to_owned() } else { escape(&cell.words) };
            let linked = link(cell).map_or(words.clone(), |link| format!("[{words}](<{link}>)"));
            if cell.is_alarming() { format!("**! {linked}**") } else { linked }
        };
        let headings = FailureMode::COLUMNS.map(FailureMode::heading).join(" | ");
        let mut lines = vec![format!("| part | {headings} |"), "|---|---|---|---|".to_owned()];
        for row in self.rows() {
            lines.push(format!(
                "| {} | {} |",
                escape(row.label),
                row.cells.map(cell_text).join(" | ")
            ));
        }
        lines.push(format!("\n{}", escape(&self.legend())));
        lines.extend(load.map(|load| format!("\n**Load:** {}", escape(&load.text.to_string()))));
        lines.join("\n") + "\n"
    }

    /// The meaning of the mark of an alarming cell, if the table has one, and the footnote.
    pub fn legend(&self) -> String {
        let mark = if self.cells.iter().any(|cell| cell.is_alarming()) {
            "! spreads to work that never uses the part, or harms data. "
        } else {
            ""
        };
        format!("{mark}{}", self.footnote())
    }
}
