//! Text tables with aligned columns.

use std::ops::Range;

use crate::output::sanitize_line;

/// Rows whose columns are as wide as their widest cell.
pub(crate) struct Table {
    /// The numeric columns, which are right-aligned.
    numeric_columns: Range<usize>,
    rows: Vec<Vec<String>>,
}

/// The spaces before each row and between its cells.
const COLUMN_GAP: &str = "  ";

impl Table {
    /// Creates an empty table whose columns in `numbers` are right-aligned.
    pub(crate) fn new(numbers: Range<usize>) -> Self {
        let rows = Vec::new();
        Self { numeric_columns: numbers, rows }
    }

    /// Adds a row. Line breaks and control characters in a cell are replaced.
    pub(crate) fn add_row(&mut self, cells: &[&str]) {
        let cells = cells.iter().copied().map(sanitize_line);
        self.rows.push(cells.collect());
    }

    /// The formatted rows, without line breaks.
    pub(crate) fn lines(&self) -> Vec<String> {
        let column_count = self.rows.iter().map(Vec::len).max().unwrap_or(0);
        let widths: Vec<_> = (0..column_count).map(|column| self.column_width(column)).collect();
        self.rows.iter().map(|row| self.format_row(row, &widths)).collect()
    }

    /// The formatted rows, each followed by a line break.
    pub(crate) fn text(&self) -> String {
        let lines = self.lines().into_iter();
        lines.map(|line| line + "\n").collect()
    }

    fn column_width(&self, column: usize) -> usize {
        let cells = self.rows.iter().filter_map(|row| row.get(column));
        cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
    }

    fn format_row(&self, row: &[String], widths: &[usize]) -> String {
        let cells = row.iter().zip(widths).enumerate();
        let padded_cells = cells.map(|(column, (cell, width))| {
            if self.numeric_columns.contains(&column) {
                format!("{COLUMN_GAP}{cell:>width$}")
            } else {
                format!("{COLUMN_GAP}{cell:<width$}")
            }
        });
        padded_cells.collect::<String>().trim_end().to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_line_up() {
        let mut table = Table::new(1..2);
        table.add_row(&["a", "10", "x"]);
        table.add_row(&["long", "9", "y"]);
        assert_eq!(table.text(), "  a     10  x\n  long   9  y\n");
    }
}
