//! Reads tables with one percentile per column (Locust, `JMeter`) or one percentile per row (`ab -e`).

use std::collections::BTreeMap;

use netsplit_base::params::{counted, shorten};
use netsplit_base::time::Span;
use netsplit_formats::input::{InputError, ambiguous};

use super::columns::{choose_among, selectable_titles};
use super::labels::{are_percentiles, may_hold_labels, parse_number};
use super::layout::Layout;
use super::{for_each_data_row, infer_notation, series_column};
use crate::latency_import::failures::Failures;
use crate::latency_import::fit::{ExtractedLatencies, quoted_label};
use crate::latency_import::names::{
    DEFAULT_SUBJECT, PercentileColumn, TokenizedName, percentile_groups,
};
use crate::latency_import::percentiles::{DEFAULT_SERIES_NAME, Series, extract_series};
use crate::latency_import::request::{ImportRequest, exactly_one, find_by_name_or_number};
use crate::latency_import::stream::Input;
use crate::latency_import::values::{
    MILLISECOND, Notation, RawLatency, is_mean, parse_percentile, percent_to_probability,
};

/// Maximum number of series in a table of percentiles.
const MAX_SERIES: usize = 20_000;

const FORMAT: &str = "a table of percentiles";

/// Chooses the percentile columns to read. Returns `None` if the table has none or `--column` names a single column.
pub(super) fn choose_columns(
    layout: &Layout,
    request: &ImportRequest<'_>,
) -> Result<Option<Vec<PercentileColumn>>, InputError> {
    let names: Vec<_> =
        layout.columns.iter().map(|column| TokenizedName::new(&column.title)).collect();
    let mut groups = percentile_groups(&names);
    for members in groups.values_mut() {
        // Locust has both a median and a 50% column, which it computes differently.
        let is_median = |index: usize| names[index].has_any_word(&["median", "med"]);
        if members.iter().any(|(index, quantile)| *quantile == 0.5 && !is_median(*index)) {
            members.retain(|(index, _)| !is_median(*index));
        }
    }
    if let Some(requested_column) = request.column {
        let is_title =
            find_by_name_or_number(&selectable_titles(&layout.columns), requested_column).is_some();
        return Ok(groups
            .remove(requested_column)
            .filter(|_| !is_title || requested_column == DEFAULT_SUBJECT));
    }
    let is_time = |members: &&Vec<PercentileColumn>| {
        members
            .iter()
            .any(|(index, _)| names[*index].unit().is_some() || names[*index].is_latency())
    };
    let default_group =
        groups.get(DEFAULT_SUBJECT).or_else(|| exactly_one(groups.values().filter(is_time)));
    if default_group.is_some() || groups.is_empty() {
        return Ok(default_group.cloned());
    }
    let problem = "cannot tell which group of percentile columns holds the latencies".to_owned();
    Err(ambiguous(problem, "column", groups.into_keys().collect()))
}

/// Reads the total or the requested row of a table with a column for each percentile.
pub(super) fn read_columns(
    layout: &Layout,
    members: &[PercentileColumn],
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    let (format, is_locust, is_history) = detect_format(layout);
    let unit = common_unit(layout, members, request)?.or((format != FORMAT).then_some(MILLISECOND));
    let notation =
        infer_notation(layout, members.iter().flat_map(|(index, _)| layout.preview_cells(*index)))?;
    let name_index = name_column(layout, members);
    let mean_column = find_mean_column(layout, members);
    let mut rows = Vec::new();
    let mut latest_by_name = BTreeMap::new();
    for_each_data_row(layout, input, |line, cells| {
        let name =
            name_index.and_then(|index| cells.get(index)).map_or(DEFAULT_SERIES_NAME, |name| name);
        let mut series = Series::new(&name.chars().take(300).collect::<String>(), Vec::new(), unit);
        add_row_percentiles(&mut series, layout, members, notation, (line, cells))?;
        series.mean = mean_column
            .and_then(|index| layout.parse_latency_cell(notation, (line, cells), index).ok()?);
        let titles = layout.columns.iter().map(|column| column.title.as_str());
        series.failures =
            Failures::of_fields(&titles.zip(cells.iter().copied()).collect::<Vec<_>>());
        check_width(layout, line, cells, !series.percentiles.is_empty())?;
        if series.percentiles.is_empty() {
            check_repeated_header(members, line, cells)?;
        }
        if series.has_percentiles() && is_history {
            latest_by_name.insert(series.name.clone(), series);
        } else if series.has_percentiles() {
            rows.push(series);
        }
        if rows.len() + latest_by_name.len() > MAX_SERIES {
            return Err(format!(
                "line {line}: the table has more than {MAX_SERIES} rows of percentiles"
            )
            .into());
        }
        Ok(())
    })?;
    rows.extend(latest_by_name.into_values());
    let mut extracted =
        extract_series(format, &rows, |name| TokenizedName::new(name).is_total(), request)?;
    if is_locust {
        extracted.widen_min_and_max();
    }
    if is_history {
        extracted.selection.push("last row".to_owned());
        let note = "With Locust's --csv-full-history, each row's percentiles cover only the last few seconds. For percentiles of the whole run, import Locust's _stats.csv file.";
        extracted.notes.push(note.to_owned());
    }
    Ok(extracted)
}

/// The column with the mean of the quantity that `members` measure.
fn find_mean_column(layout: &Layout, members: &[PercentileColumn]) -> Option<usize> {
    members.first().and_then(|(member, _)| {
        layout
            .columns
            .iter()
            .position(|column| column.name.is_mean_of(&layout.columns[*member].name))
    })
}

/// Adds the percentile cells of a row to its series.
fn add_row_percentiles(
    series: &mut Series,
    layout: &Layout,
    members: &[PercentileColumn],
    notation: Notation,
    (line, cells): (u64, &[&str]),
) -> Result<(), InputError> {
    for (index, quantile) in members {
        if let Some(value) = layout.parse_latency_cell(notation, (line, cells), *index)? {
            series.percentiles.push((*quantile, value));
        } else {
            series.add_unparsed_percentile(
                &layout.columns[*index].title,
                cells.get(*index).unwrap_or(&""),
            );
        }
    }
    Ok(())
}

/// The column that names the series of each row.
fn name_column(layout: &Layout, members: &[PercentileColumn]) -> Option<usize> {
    let is_text = |index: &usize| {
        layout.columns[*index].preview_values.is_empty()
            && layout.unit_column != Some(*index)
            && members.iter().all(|(member, _)| member != index)
            && layout.preview_cells(*index).any(|cell| !cell.is_empty())
    };
    let first_column = Some(0).filter(|first| members.iter().all(|(index, _)| index != first));
    series_column(layout).or_else(|| (0..layout.columns.len()).find(is_text)).or(first_column)
}

/// Returns the format's name, whether Locust wrote the table, and whether the table is a Locust history (time series).
fn detect_format(layout: &Layout) -> (&'static str, bool, bool) {
    let is_history =
        layout.find_column("User Count").and(layout.find_column("Total Request Count")).is_some();
    let is_locust = is_history
        || ["Request Count", "# requests", "# reqs"]
            .iter()
            .any(|title| layout.find_column(title).is_some());
    let format = match (is_history, is_locust, layout.find_column("# Samples")) {
        (true, ..) => "a Locust history",
        (_, true, _) => "Locust statistics",
        (.., Some(_)) => "a JMeter aggregate report",
        _ => FORMAT,
    };
    (format, is_locust, is_history)
}

/// The unit that the headers of the percentile columns state.
fn common_unit(
    layout: &Layout,
    members: &[PercentileColumn],
    request: &ImportRequest<'_>,
) -> Result<Option<Span>, InputError> {
    for (index, _) in members {
        layout.columns[*index].check_unit(request)?;
    }
    let units = members.iter().filter_map(|(index, _)| layout.columns[*index].name.unit());
    if units.clone().min() != units.clone().max() {
        return Err(
            "the headers of the percentile columns use different units; use the same unit in all of them"
                .to_owned()
                .into(),
        );
    }
    Ok(units.min())
}

/// Rejects a row whose cells are misaligned, for example by an unquoted comma or a missing cell. An unused short row is allowed, because it may be a
/// footer.
fn check_width(layout: &Layout, line: u64, cells: &[&str], is_used: bool) -> Result<(), String> {
    if layout.is_row_too_long(cells) || is_used && layout.is_row_too_short(cells) {
        let expected = layout.columns.len();
        let found = cells.len();
        return Err(format!(
            "line {line}: expected {expected} cells as in the header, found {found}"
        ));
    }
    Ok(())
}

/// Rejects a second header row that names different percentiles in the same columns.
fn check_repeated_header(
    members: &[PercentileColumn],
    line: u64,
    cells: &[&str],
) -> Result<(), String> {
    let mismatch = members.iter().find_map(|(index, quantile)| {
        let cell = cells.get(*index)?;
        (TokenizedName::new(cell).percentile()? != *quantile).then_some(cell)
    });
    mismatch.map_or(Ok(()), |cell| {
        Err(format!(
            "line {line}: expected one table, found a second header with the column \"{}\"; import each table separately",
            shorten(cell)
        ))
    })
}

/// The column that names the percentile of each row.
pub(super) fn label_column(layout: &Layout) -> Option<usize> {
    let indices = || (0..layout.columns.len()).filter(|_| layout.columns.len() > 1);
    let by_name = indices().find(|index| {
        let column = &layout.columns[*index];
        let title = column.title.to_lowercase();
        let has_stem =
            ["%ile", "centil", "zentil", "quantil"].iter().any(|stem| title.contains(stem));
        let has_percentile_title =
            column.name.has_any_word(&["percentile", "percentiles", "quantile", "pct", "served"])
                || has_stem && !title.contains(|c: char| c.is_ascii_digit())
                || ["percent", "percentage", "%", "p"].contains(&title.as_str());
        // Without a percentile title, cells such as `50%` are more likely utilisation figures, and `p1` or `p2` are more likely names.
        let percentiles = layout
            .preview_cells(*index)
            .filter(|cell| !cell.ends_with('%'))
            .filter_map(parse_percentile);
        let has_percentile_labels = percentiles.filter(|quantile| *quantile >= 0.5).count() >= 2
            && layout.preview_rows.len() < 100;
        (has_percentile_title && column.name.percentile().is_none() && !column.name.is_latency())
            || has_percentile_labels
    });
    let is_beside_latencies = |label: usize| {
        let mut others = layout.columns.iter().enumerate().filter(|(index, _)| *index != label);
        others.any(|(index, other)| {
            !other.preview_values.is_empty() && (index > label || other.name.is_latency())
        })
    };
    by_name.or_else(|| {
        indices().find(|index| {
            is_beside_latencies(*index)
                && may_hold_labels(&layout.columns, *index)
                && are_percentiles(layout.preview_cells(*index))
        })
    })
}

/// Reads a table with a row for each percentile.
pub(super) fn read_rows(
    layout: &Layout,
    label: usize,
    input: &Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    request.forbid_series(FORMAT)?;
    let column = choose_value_column(layout, label, request)?;
    let notation = infer_notation(layout, layout.preview_cells(column))?;
    let is_fraction =
        layout.preview_cells(label).filter_map(parse_number).all(|number| number <= 1.0);
    let scale = if is_fraction { 100.0 } else { 1.0 };
    let mut values: Vec<(f64, RawLatency)> = Vec::new();
    let mut skipped: u64 = 0;
    let mut mean = None;
    let mut text = input.whole_text(FORMAT)?.as_bytes();
    for_each_data_row(layout, Input::open(&mut text)?, |line, cells| {
        let name = cells.get(label).copied().unwrap_or_default();
        let row_quantile = parse_number(name).map_or_else(
            || TokenizedName::new(name).percentile(),
            |number| percent_to_probability(number * scale),
        );
        let cell = cells.get(column).copied().unwrap_or_default();
        check_width(layout, line, cells, row_quantile.is_some())?;
        // Ignore unit errors in non-percentile rows, which may hold other quantities such as throughput.
        let latency = layout.parse_latency_cell(notation, (line, cells), column);
        match (
            row_quantile,
            if row_quantile.is_some() { latency? } else { latency.unwrap_or_default() },
        ) {
            (Some(quantile), Some(value)) => values.push((quantile, value)),
            (Some(_), None) => {
                return Err(format!(
                    "line {line}: expected a latency, found \"{}\"",
                    shorten(cell)
                )
                .into());
            }
            (None, Some(value)) if is_mean(name) => (mean, skipped) = (Some(value), skipped + 1),
            (None, _) => skipped += 1,
        }
        Ok(())
    })?;
    let column = &layout.columns[column];
    column.check_unit(request)?;
    let unit_from_labels =
        || layout.preview_cells(label).find_map(|cell| TokenizedName::new(cell).unit());
    let unit = request.resolve_unit(column.name.unit().or_else(unit_from_labels));
    let mut extracted = ExtractedLatencies::of_percentiles(FORMAT, &values, unit);
    extracted.stated_mean = mean.map(|mean| mean.span_with_default_unit(unit.span));
    extracted.selection.push(quoted_label("column", &column.title));
    extracted.count_summary =
        format!("{} used, {skipped} skipped", counted(values.len() as u64, "row"));
    Ok(extracted)
}

/// Chooses the latency column of a table whose `label` column names the percentiles.
fn choose_value_column(
    layout: &Layout,
    label: usize,
    request: &ImportRequest<'_>,
) -> Result<usize, InputError> {
    let is_value =
        |index: &usize| *index != label && !layout.columns[*index].preview_values.is_empty();
    Ok(match exactly_one((0..layout.columns.len()).filter(is_value)) {
        Some(column)
            if request.column.is_none() && !layout.columns[column].name.is_non_latency() =>
        {
            column
        }
        _ => choose_among(&layout.columns, |index| index != label, request)?,
    })
}
