//! Chooses the column that holds the latencies.

use netsplit_base::params::shorten;
use netsplit_formats::input::{InputError, ambiguous};

use crate::latency_import::names::{TokenizedName, unknown_unit};
use crate::latency_import::request::{
    ImportRequest, ambiguous_unit_error, exactly_one, find_by_name_or_number, not_found_error,
    number_duplicates,
};
use crate::latency_import::values::{MILLISECOND, RawLatency};

/// A column of a table, or a field of JSON records.
pub(in crate::latency_import) struct Column {
    pub(in crate::latency_import) title: String,
    pub(in crate::latency_import) name: TokenizedName,
    /// The column's values in the preview rows.
    pub(super) preview_values: Vec<RawLatency>,
}

impl Column {
    pub(in crate::latency_import) fn new(title: &str, values: Vec<RawLatency>) -> Self {
        Self { title: title.to_owned(), name: TokenizedName::new(title), preview_values: values }
    }

    /// Rejects unitless numbers under a title with an unknown unit, such as `Duration (ticks)`, unless `--unit` is given.
    pub(super) fn check_unit(&self, request: &ImportRequest<'_>) -> Result<(), InputError> {
        let needs_unit =
            request.unit.is_none() && self.preview_values.iter().any(|value| value.is_unitless());
        match unknown_unit(&self.title) {
            Some(word) if needs_unit => Err(ambiguous_unit_error(format!(
                "expected a unit of time in the header \"{}\", found \"{}\"",
                shorten(&self.title),
                shorten(word)
            ))),
            _ => Ok(()),
        }
    }

    /// Whether the column may hold durations even though its name does not say latency. Sorted values are treated as timestamps.
    fn may_hold_durations(&self) -> bool {
        let has_units = self.preview_values.iter().all(|value| !value.is_unitless());
        let is_timestamp = self.preview_values.len() > 3
            && self
                .preview_values
                .is_sorted_by_key(|value| value.span_with_default_unit(MILLISECOND));
        (has_units || self.name.unit().is_some() || self.name.has_any_word(&["time", "delay"]))
            && !is_timestamp
    }
}

/// Titles by which the columns can be requested.
pub(super) fn selectable_titles(columns: &[Column]) -> Vec<String> {
    let titles: Vec<_> = columns.iter().map(|column| column.title.as_str()).collect();
    let titles = (1..).zip(number_duplicates(&titles));
    let title_or_position = |(position, title): (usize, String)| {
        if title.is_empty() || title.starts_with(' ') { position.to_string() } else { title }
    };
    titles.map(title_or_position).collect()
}

/// Returns the index of the requested column. Without `--column`, picks the only latency column, or else the only column.
pub(in crate::latency_import) fn choose_column(
    columns: &[Column],
    request: &ImportRequest<'_>,
) -> Result<usize, InputError> {
    choose_among(columns, |_| true, request)
}

/// Like [`choose_column`], but chooses automatically only among the columns that `is_allowed` accepts.
pub(super) fn choose_among(
    columns: &[Column],
    is_allowed: impl Fn(usize) -> bool,
    request: &ImportRequest<'_>,
) -> Result<usize, InputError> {
    let titles = selectable_titles(columns);
    let titles_at =
        |indices: &[usize]| indices.iter().map(|index| titles[*index].clone()).collect();
    let numeric_columns = (0..columns.len())
        .filter(|index| is_allowed(*index) && !columns[*index].preview_values.is_empty());
    let numeric_columns: Vec<_> = numeric_columns.collect();
    if let Some(requested_column) = request.column {
        return find_by_name_or_number(&titles, requested_column).ok_or_else(|| {
            not_found_error("column", requested_column, titles_at(&numeric_columns))
        });
    }
    let has_one_candidate = exactly_one(&numeric_columns).is_some();
    let heuristics: [&dyn Fn(&Column) -> bool; 3] =
        [&|column| column.name.is_latency(), &Column::may_hold_durations, &|column| {
            has_one_candidate
                && (columns.len() == 1
                    || column.name.has_any_word(&["value"])
                    || !column.title.contains(char::is_alphabetic))
        }];
    for heuristic in heuristics {
        let is_match =
            |index: &usize| heuristic(&columns[*index]) && !columns[*index].name.is_non_latency();
        match numeric_columns.iter().copied().filter(is_match).collect::<Vec<_>>()[..] {
            [] => {}
            [index] => return Ok(index),
            ref candidates => {
                let problem = format!("expected one latency column, found {}", candidates.len());
                return Err(ambiguous(problem, "column", titles_at(candidates)));
            }
        }
    }
    if numeric_columns.is_empty() {
        return Err("the table has no numeric column to read latencies from".to_owned().into());
    }
    let problem =
        "no column header identifies raw latency samples; use a header such as latency_ms";
    Err(ambiguous(problem.to_owned(), "column", titles_at(&numeric_columns)))
}
