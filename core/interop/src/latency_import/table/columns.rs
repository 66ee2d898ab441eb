//! Chooses the column that holds the latencies.

use netsplit_base::params::shorten;
use netsplit_formats::internal::ambiguous;

use crate::input::Refusal;
use crate::latency_import::names::{Name, unknown_unit};
use crate::latency_import::request::{Request, ambiguous_unit, missing, numbered, only, position};
use crate::latency_import::values::{MILLISECOND, Value};

/// A column of a table, or a field of JSON records.
pub(in crate::latency_import) struct Column {
    pub(in crate::latency_import) title: String,
    pub(in crate::latency_import) name: Name,
    /// The column's first values.
    pub(super) values: Vec<Value>,
}

impl Column {
    pub(in crate::latency_import) fn new(title: &str, values: Vec<Value>) -> Self {
        Self {
            title: title.to_owned(),
            name: Name::new(title),
            values,
        }
    }

    /// Refuses plain numbers under a title such as `Duration (ticks)`, unless the unit is requested.
    pub(super) fn check_unit(&self, request: &Request<'_>) -> Result<(), Refusal> {
        let needs_unit = request.unit.is_none() && self.values.iter().any(|value| value.is_plain());
        match unknown_unit(&self.title) {
            Some(word) if needs_unit => Err(ambiguous_unit(format!(
                "expected a unit of time in the header \"{}\", found \"{}\"",
                shorten(&self.title),
                shorten(word)
            ))),
            _ => Ok(()),
        }
    }

    /// Whether the column may hold durations although it is not named as a latency. Values that only rise are timestamps.
    fn is_time(&self) -> bool {
        let has_units = self.values.iter().all(|value| !value.is_plain());
        let is_clock = self.values.len() > 3
            && self
                .values
                .is_sorted_by_key(|value| value.in_unit(MILLISECOND));
        (has_units || self.name.unit().is_some() || self.name.has("time delay")) && !is_clock
    }
}

/// Titles by which the columns can be requested.
pub(super) fn titles(columns: &[Column]) -> Vec<String> {
    let titles: Vec<_> = columns.iter().map(|column| column.title.as_str()).collect();
    let titles = (1..).zip(numbered(&titles));
    let or_position = |(position, title): (usize, String)| {
        if title.is_empty() || title.starts_with(' ') {
            position.to_string()
        } else {
            title
        }
    };
    titles.map(or_position).collect()
}

/// Index of the requested column, else of the only latency column, else of the only column.
pub(in crate::latency_import) fn choose_column(
    columns: &[Column],
    request: &Request<'_>,
) -> Result<usize, Refusal> {
    choose_among(columns, |_| true, request)
}

/// As [`choose_column`], among the columns that pass a test.
pub(super) fn choose_among(
    columns: &[Column],
    is_allowed: impl Fn(usize) -> bool,
    request: &Request<'_>,
) -> Result<usize, Refusal> {
    let titles = titles(columns);
    let offer = |indices: &[usize]| indices.iter().map(|index| titles[*index].clone()).collect();
    let numeric =
        (0..columns.len()).filter(|index| is_allowed(*index) && !columns[*index].values.is_empty());
    let numeric: Vec<_> = numeric.collect();
    if let Some(wanted) = request.column {
        return position(&titles, wanted).ok_or_else(|| missing("column", wanted, offer(&numeric)));
    }
    let is_sole = only(&numeric).is_some();
    let tests: [&dyn Fn(&Column) -> bool; 3] = [
        &|column| column.name.is_latency(),
        &Column::is_time,
        &|column| {
            is_sole
                && (columns.len() == 1
                    || column.name.has("value")
                    || !column.title.contains(char::is_alphabetic))
        },
    ];
    for test in tests {
        let passes = |index: &usize| test(&columns[*index]) && !columns[*index].name.is_other();
        match numeric.iter().copied().filter(passes).collect::<Vec<_>>()[..] {
            [] => {}
            [index] => return Ok(index),
            ref several => {
                let problem = format!("expected one latency column, found {}", several.len());
                return Err(ambiguous(problem, "column", offer(several)));
            }
        }
    }
    if numeric.is_empty() {
        return Err("the table has no numeric column to read latencies from"
            .to_owned()
            .into());
    }
    let problem =
        "no column header identifies raw latency samples; use a header such as latency_ms";
    Err(ambiguous(problem.to_owned(), "column", offer(&numeric)))
}
