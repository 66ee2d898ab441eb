//! Tables: CSV with any common delimiter, aligned columns, and lists of samples.

mod columns;
mod layout;
mod percentiles;
mod rows;
mod tools;

use netsplit_base::params::shorten;
use netsplit_formats::internal::ambiguous;

use super::fit::{Extracted, quoted};
use super::request::{Request, missing, position};
use super::samples::{Samples, SeriesFilter};
use super::stream::Input;
use super::values::Notation;
use crate::input::Refusal;
pub(super) use columns::{Column, choose_column};
pub(super) use layout::Layout;
use rows::{Rows, SINGLE_COLUMN, is_aligned};
use tools::Schema;

/// Titles of a column that names the series of a row.
const SERIES_TITLES: [&str; 8] = [
    "name",
    "label",
    "endpoint",
    "route",
    "path",
    "url",
    "operation",
    "transaction",
];

/// Titles of the second column of a histogram.
const COUNT_TITLES: [&str; 6] = [
    "count",
    "counts",
    "frequency",
    "freq",
    "requests",
    "samples",
];

/// The labels of summary rows that spreadsheets add below the data.
const FOOTER_LABELS: [&str; 12] = [
    "total",
    "totals",
    "grand total",
    "sum",
    "subtotal",
    "average",
    "avg",
    "mean",
    "median",
    "min",
    "max",
    "count",
];

pub(super) fn read(
    layout: &Layout,
    input: Input<'_>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    if let Some(schema) = tools::detect(layout) {
        return read_samples(layout, Some(&schema), input, request);
    }
    if let Some(members) = percentiles::columns(layout, request)? {
        return percentiles::read_columns(layout, &members, input, request);
    }
    if let Some(label) = percentiles::label_column(layout) {
        return percentiles::read_rows(layout, label, &input, request);
    }
    if layout.header_line == 0 && layout.preview.len() == 1 && layout.columns.len() > 1 {
        return read_line(layout, input, request);
    }
    read_samples(layout, None, input, request)
}

/// Visits the rows below the header, each with its line number.
fn data_rows(
    layout: &Layout,
    input: Input<'_>,
    mut visit: impl FnMut(u64, &[&str]) -> Result<(), Refusal>,
) -> Result<(), Refusal> {
    let mut rows = Rows::new(input.into_reader(), layout.delimiter);
    while let Some((line, cells)) = rows.next_row()? {
        if line > layout.header_line {
            visit(line, &cells)?;
        }
    }
    Ok(())
}

/// Infers the number format of `cells`. If the cells are ambiguous, a semicolon delimiter implies decimal commas.
fn notation<'a>(layout: &Layout, cells: impl Iterator<Item = &'a str>) -> Result<Notation, String> {
    Notation::infer(cells).or_else(|cell| {
        if layout.delimiter == b';' && cell.contains(',') {
            return Ok(Notation::DecimalComma);
        }
        Err(format!(
            "cannot tell whether \"{}\" has a decimal or a thousands separator; remove any thousands separators, and write at least one value with a decimal point, such as 12.0",
            shorten(cell)
        ))
    })
}

fn series_column(layout: &Layout) -> Option<usize> {
    SERIES_TITLES.iter().find_map(|title| layout.find(title))
}

/// Reads samples that are all on one line.
fn read_line(
    layout: &Layout,
    input: Input<'_>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    const FORMAT: &str = "a list of samples";
    request.forbid_column(FORMAT)?;
    request.forbid_series(FORMAT)?;
    let notation = notation(layout, layout.preview.iter().flatten().map(String::as_str))?;
    let mut samples = Samples::new(request.unit(None))?;
    data_rows(layout, input, |line, cells| {
        for cell in cells.iter().filter(|cell| !cell.is_empty()) {
            let value = notation.value(cell).ok_or_else(|| {
                format!(
                    "line {line}: expected a latency such as 20 or 20ms, found \"{}\"",
                    shorten(cell)
                )
            })?;
            samples.add(line, value)?;
        }
        Ok(())
    })?;
    samples.finish(FORMAT)
}

/// The column that selects rows and the value to select, from `--series value` or `--series column=value`.
fn selector<'a>(
    layout: &Layout,
    schema: Option<&Schema>,
    request: &Request<'a>,
) -> Result<(Option<usize>, Option<&'a str>), Refusal> {
    let titles = columns::titles(&layout.columns);
    let column_and_value = request.series.and_then(|series| series.split_once('='));
    if let Some((title, value)) = column_and_value
        && let Some(column) = position(&titles, title)
    {
        return Ok((Some(column), Some(value)));
    }
    let column = schema.map_or_else(|| series_column(layout), |schema| schema.series_column);
    if let (None, Some(requested_series)) = (column, request.series) {
        let examples = titles
            .iter()
            .zip(layout.preview.first().into_iter().flatten());
        let examples = examples.map(|(title, cell)| format!("{title}={cell}"));
        return Err(missing("series", requested_series, examples.collect()));
    }
    Ok((
        column,
        request.series.or(schema.and_then(|schema| schema.series)),
    ))
}

/// Chooses the latency column of a table that matches no known tool's schema.
fn generic_column(layout: &Layout, request: &Request<'_>) -> Result<usize, Refusal> {
    let column = choose_column(&layout.columns, request).map_err(|mut refusal| {
        if layout.header_line == 0 && layout.delimiter == b',' && layout.columns.len() == 2 {
            refusal.problem +=
                " (if the file is a single column with decimal commas, add a header line above it)";
        }
        refusal
    })?;
    let is_count = |title: &&str| layout.find(title).is_some() && layout.columns.len() <= 3;
    if let Some(title) = COUNT_TITLES.into_iter().find(is_count)
        && request.column.is_none()
    {
        let problem = format!(
            "the column \"{title}\" suggests that the table is a histogram, but each row is read as one request"
        );
        return Err(ambiguous(
            problem,
            "column",
            vec![layout.columns[column].title.clone()],
        ));
    }
    Ok(column)
}

/// Reads a column of raw latency samples.
fn read_samples(
    layout: &Layout,
    schema: Option<&Schema>,
    input: Input<'_>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    let column = match schema.filter(|_| request.column.is_none()) {
        Some(schema) if schema.column < layout.columns.len() => schema.column,
        _ => generic_column(layout, request)?,
    };
    let (series_column, series) = selector(layout, schema, request)?;
    let notation = notation(layout, layout.cells(column))?;
    let stated_unit = layout.columns[column]
        .name
        .unit()
        .or(schema.map(|schema| schema.unit));
    let (width, mut first_short_line) = (layout.columns.len(), None);
    if layout.unit_column.is_none() {
        layout.columns[column].check_unit(request)?;
    }
    let mut samples = Samples::new(request.unit(stated_unit))?;
    let mut filter = SeriesFilter::new(series);
    data_rows(layout, input, |line, cells| {
        let cell = |index: usize| cells.get(index).copied().unwrap_or_default();
        let is_short = column > 0 && layout.is_short(cells);
        let is_truncated = cells.len() <= column + 1 && schema.is_some();
        if is_short && (is_truncated || is_aligned(layout.delimiter)) || layout.is_long(cells) {
            samples.skip(line, || format!("{} cells instead of {width}", cells.len()));
        } else if layout.unit_column != Some(0)
            && FOOTER_LABELS
                .iter()
                .any(|footer| cell(0).trim_end_matches(':').eq_ignore_ascii_case(footer))
        {
            samples.skip(line, || format!("a summary row, \"{}\"", cell(0)));
        } else if series_column.is_none_or(|index| filter.accepts(cell(index))) {
            if let Some(value) = layout.latency(notation, (line, cells), column)? {
                first_short_line = first_short_line.or(is_short.then_some(line));
                samples.add(line, value)?;
            } else {
                samples.skip(line, || format!("\"{}\"", shorten(cell(column))));
            }
        }
        Ok(())
    })?;
    let series = filter.finish()?;
    let mut extracted = samples.finish(schema.map_or(format(layout), |schema| schema.format))?;
    if layout.header_line > 0 || width > 1 {
        extracted
            .selection
            .push(quoted("column", &layout.columns[column].title));
    }
    extracted.selection.extend(series);
    let comma_description = describe_commas(layout, column, notation);
    extracted
        .selection
        .extend(comma_description.map(str::to_owned));
    extracted.notes.extend(first_short_line.map(|line| {
        format!("Line {line} has fewer cells than the header; the missing cells are assumed to be the last ones.")
    }));
    Ok(extracted)
}

/// How the commas in a column were read, if it has any.
fn describe_commas(layout: &Layout, column: usize, notation: Notation) -> Option<&'static str> {
    if notation == Notation::DecimalComma {
        return Some("decimal commas");
    }
    let has_thousands_separator = |cell: &str| {
        cell.contains(',')
            && notation.value(cell).is_some()
            && Notation::Unknown.value(cell).is_none()
    };
    (layout.cells(column).any(has_thousands_separator)).then_some("commas as thousands separators")
}

fn format(layout: &Layout) -> &'static str {
    match layout.delimiter {
        SINGLE_COLUMN => "a list of samples",
        b'\t' => "a TSV table",
        b',' | b';' => "a CSV table",
        _ => "a table",
    }
}
