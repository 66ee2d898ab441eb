//! Recognises a column of percentiles by its values, because its header may be in any language.

use netsplit_base::params::shorten;
use netsplit_formats::input::{InputError, ambiguous};

use super::columns::{Column, selectable_titles};
use crate::latency_import::names::TokenizedName;
use crate::latency_import::request::ImportRequest;
use crate::latency_import::values::{MILLISECOND, Notation};

/// The percentiles that nearly every report lists some of.
const USUAL_PERCENTS: [f64; 5] = [50.0, 75.0, 90.0, 95.0, 99.0];

/// Words in the header of another quantity that often has round values up to 100.
#[rustfmt::skip]
const LOAD_WORDS: &[&str] = &[
    "cpu", "utilisation", "utilization", "usage", "load", "users", "threads", "connections", "concurrency",
];

/// A number with a decimal point or a decimal comma.
pub(super) fn parse_number(cell: &str) -> Option<f64> {
    Notation::DecimalPoint.parse_number(&cell.replace(',', "."))
}

/// The number in each cell that has one, such as `99,9` or `90e centile`, in percent.
fn percents<'a>(cells: impl Iterator<Item = &'a str>) -> Vec<f64> {
    let numbers: Vec<_> = cells
        .filter_map(|cell| parse_number(cell.trim_matches(|c: char| !c.is_ascii_digit())))
        .collect();
    let scale = if numbers.iter().all(|number| *number <= 1.0) { 100.0 } else { 1.0 };
    numbers.iter().map(|number| (number * scale * 1e6).round() / 1e6).collect()
}

/// True for a multiple of 5, a percentile of the tail, and the 66 of `ab` and Locust.
fn is_round(percent: f64) -> bool {
    percent % 5.0 == 0.0 || percent >= 95.0 || percent == 66.0
}

/// True if the values are distinct, are no row numbers, and include two usual percentiles, or one among round numbers.
fn may_be_percentiles(percents: &[f64]) -> bool {
    let is_usual =
        |percent: &&f64| USUAL_PERCENTS.contains(percent) || (99.0..100.0).contains(*percent);
    let is_row_number = percents.windows(2).all(|pair| (pair[1] - pair[0]).abs() == 1.0);
    let is_valid =
        |(index, percent): (usize, &f64)| *percent <= 100.0 && !percents[..index].contains(percent);
    let min_usual = if percents.iter().copied().all(is_round) { 1 } else { 2 };
    !is_row_number
        && percents.iter().enumerate().all(is_valid)
        && percents.iter().filter(is_usual).count() >= min_usual
}

/// False if the header says that a column holds the latencies, or the load.
pub(super) fn may_hold_labels(columns: &[Column], label: usize) -> bool {
    let name = &columns[label].name;
    let is_other_time = |(index, other): (usize, &Column)| {
        index != label && (other.name.is_latency() || other.name.unit().is_some())
    };
    name.unit().is_none()
        && !name.has_any_word(LOAD_WORDS)
        && (!name.is_latency() || columns.iter().enumerate().any(is_other_time))
}

/// True if the cells are certainly percentiles: round numbers that reach into the tail, such as 50, 90 and 99.
pub(super) fn are_percentiles<'a>(mut cells: impl Iterator<Item = &'a str> + Clone) -> bool {
    let percents = percents(cells.clone());
    let is_readable = |cell: &str| {
        let is_label =
            || parse_number(cell).or_else(|| TokenizedName::new(cell).percentile()).is_some();
        !cell.contains(|c: char| c.is_ascii_digit()) || is_label()
    };
    may_be_percentiles(&percents)
        && cells.all(is_readable)
        && percents.iter().copied().all(is_round)
        && percents.iter().any(|percent| (95.0..100.0).contains(percent))
}

/// Refuses to read rows as samples if the column `label` may name their percentiles, unless `--column` is given.
pub(in crate::latency_import) fn check_not_percentiles<'a>(
    columns: &[Column],
    label: usize,
    cells: impl Iterator<Item = &'a str>,
    request: &ImportRequest<'_>,
) -> Result<(), InputError> {
    let percents = percents(cells);
    if request.column.is_some()
        || !may_hold_labels(columns, label)
        || !may_be_percentiles(&percents)
    {
        return Ok(());
    }
    let grows_with_label = |column: &Column| {
        let values =
            column.preview_values.iter().map(|value| value.span_with_default_unit(MILLISECOND));
        let rows: Vec<_> = percents.iter().zip(values).collect();
        let agrees = |pair: &[(&f64, _)]| {
            pair[0].1 == pair[1].1 || (pair[0].0 < pair[1].0) == (pair[0].1 < pair[1].1)
        };
        rows.len() > 1 && rows.windows(2).all(agrees) && !column.name.is_non_latency()
    };
    let titles = selectable_titles(columns).into_iter().enumerate();
    let latencies =
        titles.filter(|(index, _)| *index != label && grows_with_label(&columns[*index]));
    let latencies: Vec<_> = latencies.map(|(_, title)| title).collect();
    if latencies.is_empty() {
        return Ok(());
    }
    let problem = format!(
        "cannot tell whether \"{}\" holds percentiles. If so, write a table with plain numbers under the header \"percentile\". If each row is one request, name the latency column",
        shorten(&columns[label].title)
    );
    Err(ambiguous(problem, "column", latencies))
}
