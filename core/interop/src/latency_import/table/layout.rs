//! Detects the delimiter and the header of a table from its first rows.

use std::collections::BTreeMap;

use super::columns::Column;
use super::labels::are_percentiles;
use super::rows::{
    BOX_DRAWING_DELIMITER, MULTI_SPACE_DELIMITER, RowReader, SINGLE_COLUMN, is_space_delimiter,
};
use crate::latency_import::names::{TokenizedName, is_unit_field};
use crate::latency_import::request::ImportRequest;
use crate::latency_import::values::{Notation, RawLatency, parse_unit, parse_unit_cell};

/// Number of rows from which the layout and the number format are inferred.
const PREVIEW_ROWS: usize = 1000;

/// Maximum number of rows before the header.
const MAX_TITLE_ROWS: usize = 50;

/// Maximum number of columns.
const MAX_COLUMNS: usize = 1000;

const MINUTES: &str = "minutes";

type Row = (u64, Vec<String>);

/// The structure of a table.
pub(in crate::latency_import) struct Layout {
    pub(super) delimiter: u8,
    /// The line of the header's last row, or 0 if there is no header.
    pub(super) header_line: u64,
    /// The columns, titled by their position if there is no header.
    pub(super) columns: Vec<Column>,
    /// The first rows below the header.
    pub(super) preview_rows: Vec<Vec<String>>,
    /// The column that states the unit of each row.
    pub(super) unit_column: Option<usize>,
    has_known_header: bool,
    has_requested_unit: bool,
}

fn parse_cell(cell: &str) -> Option<RawLatency> {
    Notation::DecimalPoint.parse_latency(cell)
}

fn has_number(cells: &[String]) -> bool {
    cells.iter().any(|cell| parse_cell(cell.trim_start_matches('-')).is_some())
}

fn read_preview_rows(text: &str, delimiter: u8) -> Vec<Row> {
    let mut reader = RowReader::new(text.as_bytes(), delimiter);
    let mut rows = Vec::new();
    while rows.len() < PREVIEW_ROWS
        && let Ok(Some((line, cells))) = reader.next_row()
    {
        rows.push((line, cells.into_iter().map(str::to_owned).collect()));
    }
    rows
}

/// Among the rows that contain a number, finds the most common cell count. Returns that width and the number of rows that have it.
fn most_common_width(rows: &[Row]) -> Option<(usize, usize)> {
    let mut rows_by_width = BTreeMap::new();
    for (_, cells) in rows.iter().filter(|(_, cells)| has_number(cells)) {
        *rows_by_width.entry(cells.len()).or_insert(0) += 1;
    }
    rows_by_width.into_iter().max_by_key(|(_, count)| *count)
}

/// Detects the delimiter that yields the most numeric rows of equal width. If the scores are close, the less common delimiter wins.
fn detect_delimiter(text: &str) -> Option<u8> {
    let score = |delimiter: u8| {
        let (width, count) = most_common_width(&read_preview_rows(text, delimiter))?;
        (width > 1 || delimiter == SINGLE_COLUMN).then_some((delimiter, count))
    };
    let scores: Vec<_> = [BOX_DRAWING_DELIMITER, b'\t', b';', b'|', SINGLE_COLUMN, b',', b' ']
        .into_iter()
        .filter_map(score)
        .collect();
    let best_score = scores.iter().map(|(_, count)| *count).max()?;
    // Accept more than half of the best score: a wrong delimiter can score higher by splitting digits off rows that have no value.
    let (candidate, _) = scores.into_iter().find(|(_, count)| count * 2 > best_score)?;
    Some(if candidate == SINGLE_COLUMN && has_two_columns(text) { b',' } else { candidate })
}

/// Whether rows such as `1,31` are two columns rather than numbers with decimal commas. They are if every numeric row and any header contain a comma.
fn has_two_columns(text: &str) -> bool {
    let rows = read_preview_rows(text, b',');
    let data_start = rows.iter().position(|(_, cells)| has_number(cells));
    let (titles, data) = rows.split_at(data_start.unwrap_or(0));
    let is_split = |(_, cells): &Row| cells.len() > 1 && parse_unit(&cells[1]).is_none();
    let mut numeric_rows = data.iter().map(|(_, cells)| cells).filter(|cells| has_number(cells));
    let has_units = titles.iter().any(|(_, cells)| cells.len() > 1 && is_unit_field(&cells[1]));
    let has_labels = are_percentiles(numeric_rows.clone().map(|cells| cells[0].as_str()));
    has_units
        || numeric_rows.all(|cells| cells.len() > 1)
            && (has_labels || titles.last().is_none_or(is_split))
}

/// Whether a row names a latency, a percentile or the requested column.
fn is_known_header(cells: &[String], request: &ImportRequest<'_>) -> bool {
    cells.iter().any(|cell| {
        let name = TokenizedName::new(cell);
        name.is_latency()
            || name.unit().is_some()
            || name.percentile().is_some()
            || name.has_any_word(&["percentile", "quantile"])
            || request.column == Some(cell)
    })
}

/// Strips the brackets from a cell in a row of units, where `min` means minutes.
fn unit_word(cell: &str) -> &str {
    match cell.trim_matches(['(', ')', '[', ']']) {
        "min" => MINUTES,
        word => word,
    }
}

fn is_unit_row(cells: &[String]) -> bool {
    let is_unit = |cell: &String| parse_unit(unit_word(cell)).is_some();
    cells.iter().any(is_unit)
        && cells.iter().all(|cell| is_unit(cell) || TokenizedName::new(cell).percentile().is_none())
        && !has_number(cells)
        && cells.iter().all(|cell| !TokenizedName::new(cell).is_latency())
}

/// Finds the index of the header: the row above the data with no numbers and the most non-empty cells. Title rows may contain numbers, such as a year.
fn find_header_index(rows: &[Row], width: usize, request: &ImportRequest<'_>) -> Option<usize> {
    let mut best_candidate = None::<((usize, bool), usize)>;
    let mut data_rows = 0;
    for (index, (_, cells)) in rows.iter().enumerate().take(MAX_TITLE_ROWS) {
        let filled_cells = cells.iter().filter(|cell| !cell.is_empty()).count();
        let score = (filled_cells.min(width), is_known_header(cells, request));
        if has_number(cells) {
            data_rows += usize::from(cells.len() >= width && filled_cells * 2 > width);
            if data_rows > 5
                || best_candidate.is_some_and(|((filled, is_known), _)| is_known && filled >= width)
            {
                break;
            }
        } else if (data_rows == 0 || score.1)
            && best_candidate
                .is_none_or(|(best_score, _)| score >= best_score && !is_unit_row(cells))
        {
            best_candidate = Some((score, index));
        }
    }
    // A row narrower than the data is a title, not a header. If it names a latency, keep it so that the width mismatch is reported.
    let (score, index) = best_candidate?;
    (rows[index].1.len() >= width || score.1).then_some(index)
}

impl Layout {
    /// The layout, if the text has rows with numbers.
    pub(in crate::latency_import) fn detect(
        text: &str,
        request: &ImportRequest<'_>,
    ) -> Option<Self> {
        let delimiter = detect_delimiter(text)?;
        let layout = Self::with_delimiter(text, delimiter, request);
        if delimiter != b' ' {
            return layout;
        }
        // Also try splitting only at wider gaps, because titles such as `p99 Latency` and cells such as `20 ms` contain a space.
        let is_better = |by_gaps: &Self| {
            let differs = |by_spaces: &Self| {
                by_spaces.columns.len() != by_gaps.columns.len()
                    || by_spaces.full_width_row_count() < by_gaps.full_width_row_count()
            };
            let is_table =
                by_gaps.has_known_header && by_gaps.columns.len() > 1 && by_gaps.fits_header();
            is_table && layout.as_ref().is_none_or(differs)
        };
        Self::with_delimiter(text, MULTI_SPACE_DELIMITER, request).filter(is_better).or(layout)
    }

    fn with_delimiter(text: &str, delimiter: u8, request: &ImportRequest<'_>) -> Option<Self> {
        let mut rows = read_preview_rows(text, delimiter);
        let (width, count) = most_common_width(&rows)?;
        let header_index = find_header_index(&rows, width, request);
        let has_known_header =
            header_index.is_some_and(|index| is_known_header(&rows[index].1, request));
        let mut data = rows.split_off(header_index.map_or(0, |index| index + 1));
        let is_numeric = |(_, cells): &Row| cells.iter().all(|cell| parse_cell(cell).is_some());
        let is_prose = delimiter == b' ' && !has_known_header && !data.iter().all(is_numeric);
        if is_prose || (count * 2 < data.len() && !has_known_header) {
            return None;
        }
        let numbered_header = || (0, (1..=width).map(|position| position.to_string()).collect());
        let (mut header_line, mut titles) = rows.pop().unwrap_or_else(numbered_header);
        // Merge a row of units into the header. In a table with a unit column, such a row is instead a sample without a value.
        if header_index.is_some()
            && !titles.iter().any(|title| is_unit_field(title))
            && data.first().is_some_and(|(_, cells)| is_unit_row(cells))
        {
            let (line, units) = data.remove(0);
            for (title, unit) in titles.iter_mut().zip(units) {
                format!("{title} {}", if unit_word(&unit) == MINUTES { MINUTES } else { &unit })
                    .trim()
                    .clone_into(title);
            }
            header_line = line;
        }
        if delimiter == b' ' {
            titles = with_units_joined(titles);
        }
        let preview: Vec<_> = data.into_iter().map(|(_, cells)| cells).collect();
        let column = |(index, title): (usize, &String)| {
            let values = preview.iter().filter_map(|cells| parse_cell(cells.get(index)?));
            Column::new(title, values.collect())
        };
        let columns = titles.iter().enumerate().take(MAX_COLUMNS).map(column).collect();
        let unit_column = unit_column(&titles, &preview, request);
        Some(Self {
            delimiter,
            header_line,
            columns,
            preview_rows: preview,
            unit_column,
            has_known_header,
            has_requested_unit: request.unit.is_some(),
        })
    }

    /// Whether this is a table even if its cells could be read as free text.
    pub(in crate::latency_import) fn is_clearly_a_table(&self) -> bool {
        let is_delimited = self.delimiter != SINGLE_COLUMN && !is_space_delimiter(self.delimiter);
        self.has_known_header && self.fits_header() && is_delimited
    }

    /// Whether the first row has as many cells as the header.
    fn fits_header(&self) -> bool {
        let first_row = self.preview_rows.first();
        first_row.is_some_and(|cells| cells.len() == self.columns.len())
    }

    /// The number of preview rows that have as many cells as the header.
    fn full_width_row_count(&self) -> usize {
        let has_header_width = |cells: &&Vec<String>| cells.len() == self.columns.len();
        self.preview_rows.iter().filter(has_header_width).count()
    }

    /// Whether a row ends before the last column with a title.
    pub(super) fn is_row_too_short(&self, cells: &[&str]) -> bool {
        let mut missing_columns = self.columns.iter().skip(cells.len());
        missing_columns.any(|column| !column.title.is_empty())
    }

    /// Whether a row has a value after the last column.
    pub(super) fn is_row_too_long(&self, cells: &[&str]) -> bool {
        let mut extra_cells = cells.iter().skip(self.columns.len());
        extra_cells.any(|cell| !cell.is_empty())
    }

    /// The latency in a cell, in the unit that its row states, if any.
    pub(super) fn parse_latency_cell(
        &self,
        notation: Notation,
        (line, cells): (u64, &[&str]),
        column: usize,
    ) -> Result<Option<RawLatency>, String> {
        let value = cells.get(column).and_then(|cell| notation.parse_latency(cell));
        let unit_text = self.unit_column.map(|index| cells.get(index).copied().unwrap_or_default());
        let has_default = || self.has_requested_unit || self.columns[column].name.unit().is_some();
        let unit_text = unit_text.filter(|text| !(text.is_empty() && has_default()));
        value.map(|value| value.with_unit(line, unit_text)).transpose()
    }

    /// The column's cells in the preview rows.
    pub(super) fn preview_cells(&self, column: usize) -> impl Iterator<Item = &str> + Clone {
        self.preview_rows.iter().filter_map(move |cells| cells.get(column).map(String::as_str))
    }

    /// The index of the column with this title, ignoring case.
    pub(super) fn find_column(&self, title: &str) -> Option<usize> {
        self.columns.iter().position(|column| column.title.eq_ignore_ascii_case(title))
    }
}

/// Rejoins titles such as `latency (ms)` in a header that was split at spaces, and drops any `#` comment marker.
fn with_units_joined(words: Vec<String>) -> Vec<String> {
    let mut titles: Vec<String> = Vec::new();
    for word in words.into_iter().filter(|word| word != "#") {
        match titles.last_mut().filter(|_| word.starts_with(['(', '['])) {
            Some(title) => title.extend([" ", &word]),
            None => titles.push(word),
        }
    }
    titles
}

/// Finds the column that states each row's unit. If `--unit` is given, ignores a column that contains no time unit.
fn unit_column(
    titles: &[String],
    rows: &[Vec<String>],
    request: &ImportRequest<'_>,
) -> Option<usize> {
    let index = titles.iter().position(|title| is_unit_field(title))?;
    let mut cells = rows.iter().filter_map(|cells| cells.get(index));
    (request.unit.is_none() || cells.any(|cell| parse_unit_cell(cell).is_ok())).then_some(index)
}
