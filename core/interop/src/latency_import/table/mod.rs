//! Tables: CSV with any common delimiter, aligned columns, and lists of samples.

mod columns;
mod labels;
mod layout;
mod percentiles;
mod rows;
mod tools;

use netsplit_base::params::shorten;
use netsplit_formats::input::ambiguous;

use super::failures::OutcomeField;
use super::fit::{ExtractedLatencies, quoted_label};
use super::request::{ImportRequest, find_by_name_or_number, not_found_error};
use super::samples::{SampleCollector, SeriesFilter};
use super::stream::Input;
use super::values::Notation;
pub(super) use columns::{Column, choose_column};
pub(super) use labels::check_not_percentiles;
pub(super) use layout::Layout;
use netsplit_formats::input::InputError;
use rows::{RowReader, SINGLE_COLUMN, is_space_delimiter};
use tools::Schema;

/// Titles of a column that names the series of a row.
const SERIES_TITLES: [&str; 8] =
    ["name", "label", "endpoint", "route", "path", "url", "operation", "transaction"];

/// Titles of the second column of a histogram.
const COUNT_TITLES: [&str; 6] = ["count", "counts", "frequency", "freq", "requests", "samples"];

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
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    if let Some(schema) = tools::detect_schema(layout) {
        return read_samples(layout, Some(&schema), input, request);
    }
    if let Some(members) = percentiles::choose_columns(layout, request)? {
        return percentiles::read_columns(layout, &members, input, request);
    }
    if let Some(label) = percentiles::label_column(layout) {
        return percentiles::read_rows(layout, label, &input, request);
    }
    if layout.header_line == 0 && layout.preview_rows.len() == 1 && layout.columns.len() > 1 {
        return read_single_line_samples(layout, input, request);
    }
    for index in 0..layout.columns.len() {
        check_not_percentiles(&layout.columns, index, layout.preview_cells(index), request)?;
    }
    read_samples(layout, None, input, request)
}

/// Visits the rows below the header, each with its line number.
fn for_each_data_row(
    layout: &Layout,
    input: Input<'_>,
    mut visit: impl FnMut(u64, &[&str]) -> Result<(), InputError>,
) -> Result<(), InputError> {
    let mut rows = RowReader::new(input.into_reader(), layout.delimiter);
    while let Some((line, cells)) = rows.next_row()? {
        if line > layout.header_line {
            visit(line, &cells)?;
        }
    }
    Ok(())
}

/// Infers the number format of `cells`. If the cells are ambiguous, a semicolon delimiter implies decimal commas.
fn infer_notation<'a>(
    layout: &Layout,
    cells: impl Iterator<Item = &'a str>,
) -> Result<Notation, String> {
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
    SERIES_TITLES.iter().find_map(|title| layout.find_column(title))
}

/// Reads samples that are all on one line.
fn read_single_line_samples(
    layout: &Layout,
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    const FORMAT: &str = "a list of samples";
    request.forbid_column(FORMAT)?;
    request.forbid_series(FORMAT)?;
    let notation =
        infer_notation(layout, layout.preview_rows.iter().flatten().map(String::as_str))?;
    let mut samples = SampleCollector::new(request.resolve_unit(None))?;
    for_each_data_row(layout, input, |line, cells| {
        for cell in cells.iter().filter(|cell| !cell.is_empty()) {
            let value = notation.parse_latency(cell).ok_or_else(|| {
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
fn series_selector<'a>(
    layout: &Layout,
    schema: Option<&Schema>,
    request: &ImportRequest<'a>,
) -> Result<(Option<usize>, Option<&'a str>), InputError> {
    let titles = columns::selectable_titles(&layout.columns);
    let column_and_value = request.series.and_then(|series| series.split_once('='));
    if let Some((title, value)) = column_and_value
        && let Some(column) = find_by_name_or_number(&titles, title)
    {
        return Ok((Some(column), Some(value)));
    }
    let column = schema.map_or_else(|| series_column(layout), |schema| schema.series_column);
    if let (None, Some(requested_series)) = (column, request.series) {
        let examples = titles.iter().zip(layout.preview_rows.first().into_iter().flatten());
        let examples = examples.map(|(title, cell)| format!("{title}={cell}"));
        return Err(not_found_error("series", requested_series, examples.collect()));
    }
    Ok((column, request.series.or(schema.and_then(|schema| schema.default_series))))
}

/// Chooses the latency column of a table that matches no known tool's schema.
fn generic_column(layout: &Layout, request: &ImportRequest<'_>) -> Result<usize, InputError> {
    let column = choose_column(&layout.columns, request).map_err(|mut refusal| {
        if layout.header_line == 0 && layout.delimiter == b',' && layout.columns.len() == 2 {
            refusal.problem +=
                " (if the file is a single column with decimal commas, add a header line above it)";
        }
        refusal
    })?;
    let is_count = |title: &&str| layout.find_column(title).is_some() && layout.columns.len() <= 3;
    if let Some(title) = COUNT_TITLES.into_iter().find(is_count)
        && request.column.is_none()
    {
        let problem = format!(
            "the column \"{title}\" suggests that the table is a histogram, but each row is read as one request"
        );
        return Err(ambiguous(problem, "column", vec![layout.columns[column].title.clone()]));
    }
    Ok(column)
}

/// The column that says whether a request failed; `None` if the table has none, or if the user has selected rows by their outcome.
fn outcome_column(
    layout: &Layout,
    schema: Option<&Schema>,
    selected_columns: [Option<usize>; 2],
) -> Option<(usize, OutcomeField)> {
    let titles = layout.columns.iter().enumerate();
    let named =
        titles.filter_map(|(index, column)| Some((index, OutcomeField::named(&column.title)?)));
    let columns: Vec<_> = named.chain(schema.and_then(|schema| schema.outcome_column)).collect();
    let is_selected = columns.iter().any(|(index, _)| selected_columns.contains(&Some(*index)));
    columns.into_iter().min_by_key(|(_, field)| *field).filter(|_| !is_selected)
}

/// Reads a column of raw latency samples.
fn read_samples(
    layout: &Layout,
    schema: Option<&Schema>,
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    let column = match schema.filter(|_| request.column.is_none()) {
        Some(schema) if schema.latency_column < layout.columns.len() => schema.latency_column,
        _ => generic_column(layout, request)?,
    };
    let (series_column, series) = series_selector(layout, schema, request)?;
    let notation = infer_notation(layout, layout.preview_cells(column))?;
    let stated_unit = layout.columns[column].name.unit().or(schema.map(|schema| schema.unit));
    let width = layout.columns.len();
    let mut first_short_line = None;
    if layout.unit_column.is_none() {
        layout.columns[column].check_unit(request)?;
    }
    let mut samples = SampleCollector::new(request.resolve_unit(stated_unit))?;
    let mut filter = SeriesFilter::new(series);
    let outcome = outcome_column(layout, schema, [Some(column), series_column]);
    for_each_data_row(layout, input, |line, cells| {
        let cell = |index: usize| cells.get(index).copied().unwrap_or_default();
        let is_short = column > 0 && layout.is_row_too_short(cells);
        let is_truncated = cells.len() <= column + 1 && schema.is_some();
        if is_short && (is_truncated || is_space_delimiter(layout.delimiter))
            || layout.is_row_too_long(cells)
        {
            samples
                .record_skipped_row(line, || format!("{} cells instead of {width}", cells.len()));
        } else if layout.unit_column != Some(0)
            && FOOTER_LABELS
                .iter()
                .any(|footer| cell(0).trim_end_matches(':').eq_ignore_ascii_case(footer))
        {
            samples.record_skipped_row(line, || format!("a summary row, \"{}\"", cell(0)));
        } else if series_column.is_none_or(|index| filter.accepts(cell(index))) {
            if outcome.is_some_and(|(index, field)| field.is_failure(cell(index))) {
                samples.record_failure();
            } else if let Some(value) =
                layout.parse_latency_cell(notation, (line, cells), column)?
            {
                first_short_line = first_short_line.or(is_short.then_some(line));
                samples.add(line, value)?;
            } else {
                samples.record_skipped_row(line, || format!("\"{}\"", shorten(cell(column))));
            }
        }
        Ok(())
    })?;
    let series = filter.describe_selection()?;
    let mut extracted =
        samples.finish(schema.map_or(format_name(layout), |schema| schema.format))?;
    if layout.header_line > 0 || width > 1 {
        extracted.selection.push(quoted_label("column", &layout.columns[column].title));
    }
    extracted.selection.extend(series);
    let comma_description = describe_commas(layout, column, notation);
    extracted.selection.extend(comma_description.map(str::to_owned));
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
            && notation.parse_latency(cell).is_some()
            && Notation::Unknown.parse_latency(cell).is_none()
    };
    (layout.preview_cells(column).any(has_thousands_separator))
        .then_some("commas as thousands separators")
}

fn format_name(layout: &Layout) -> &'static str {
    match layout.delimiter {
        SINGLE_COLUMN => "a list of samples",
        b'\t' => "a TSV table",
        b',' | b';' => "a CSV table",
        _ => "a table",
    }
}
