//! Reads tables with one percentile per column (Locust, `JMeter`) or one percentile per row (`ab -e`).

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::internal::ambiguous;

use super::columns::{choose_among, titles};
use super::layout::Layout;
use super::{data_rows, notation, series_column};
use crate::input::Refusal;
use crate::latency_import::fit::{Extracted, counted, quoted};
use crate::latency_import::names::{Member, Name, PLAIN_SUBJECT, percentile_groups};
use crate::latency_import::percentiles::{Series, UNNAMED, select};
use crate::latency_import::request::{Request, only, position};
use crate::latency_import::stream::Input;
use crate::latency_import::values::{
    MILLISECOND, Notation, Value, is_mean, percentile, probability,
};

/// Maximum number of series in a table of percentiles.
const MAX_SERIES: usize = 20_000;

const FORMAT: &str = "a table of percentiles";

/// Chooses the percentile columns to read. Returns `None` if the table has none or `--column` names a single column.
pub(super) fn columns(
    layout: &Layout,
    request: &Request<'_>,
) -> Result<Option<Vec<Member>>, Refusal> {
    let names: Vec<_> = layout
        .columns
        .iter()
        .map(|column| Name::new(&column.title))
        .collect();
    let mut groups = percentile_groups(&names);
    for members in groups.values_mut() {
        // Locust has both a median and a 50% column, which it computes differently.
        let is_median = |index: usize| names[index].has("median med");
        if members
            .iter()
            .any(|(index, quantile)| *quantile == 0.5 && !is_median(*index))
        {
            members.retain(|(index, _)| !is_median(*index));
        }
    }
    if let Some(requested_column) = request.column {
        let is_title = position(&titles(&layout.columns), requested_column).is_some();
        return Ok(groups
            .remove(requested_column)
            .filter(|_| !is_title || requested_column == PLAIN_SUBJECT));
    }
    let is_time = |members: &&Vec<Member>| {
        members
            .iter()
            .any(|(index, _)| names[*index].unit().is_some() || names[*index].is_latency())
    };
    let default_group = groups
        .get(PLAIN_SUBJECT)
        .or_else(|| only(groups.values().filter(is_time)));
    if default_group.is_some() || groups.is_empty() {
        return Ok(default_group.cloned());
    }
    let problem = "cannot tell which group of percentile columns holds the latencies".to_owned();
    Err(ambiguous(problem, "column", groups.into_keys().collect()))
}

/// Reads the total or the requested row of a table with a column for each percentile.
pub(super) fn read_columns(
    layout: &Layout,
    members: &[Member],
    input: Input<'_>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    let (format, is_locust, is_history) = detect(layout);
    let unit = common_unit(layout, members, request)?.or((format != FORMAT).then_some(MILLISECOND));
    let notation = notation(
        layout,
        members.iter().flat_map(|(index, _)| layout.cells(*index)),
    )?;
    let name_index = name_column(layout, members);
    let mean_column = members.first().and_then(|(member, _)| {
        layout
            .columns
            .iter()
            .position(|column| column.name.is_mean_of(&layout.columns[*member].name))
    });
    let (mut rows, mut latest_by_name) = (Vec::new(), BTreeMap::new());
    data_rows(layout, input, |line, cells| {
        let name = name_index
            .and_then(|index| cells.get(index))
            .map_or(UNNAMED, |name| name);
        let mut series = Series::new(
            &name.chars().take(300).collect::<String>(),
            Vec::new(),
            unit,
        );
        for (index, quantile) in members {
            if let Some(value) = layout.latency(notation, (line, cells), *index)? {
                series.values.push((*quantile, value));
            } else {
                series.add_unread(
                    &layout.columns[*index].title,
                    cells.get(*index).unwrap_or(&""),
                );
            }
        }
        series.mean =
            mean_column.and_then(|index| layout.latency(notation, (line, cells), index).ok()?);
        check_width(layout, line, cells, !series.values.is_empty())?;
        if series.values.is_empty() {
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
    let mut extracted = select(format, &rows, |name| Name::new(name).is_total(), request)?;
    if is_locust {
        extracted.widen_ends();
    }
    if is_history {
        extracted.selection.push("last row".to_owned());
        let note = "With Locust's --csv-full-history, each row's percentiles cover only the last few seconds. For percentiles of the whole run, import Locust's _stats.csv file.";
        extracted.notes.push(note.to_owned());
    }
    Ok(extracted)
}

/// The column that names the series of each row.
fn name_column(layout: &Layout, members: &[Member]) -> Option<usize> {
    let is_text = |index: &usize| {
        layout.columns[*index].values.is_empty()
            && layout.unit_column != Some(*index)
            && members.iter().all(|(member, _)| member != index)
            && layout.cells(*index).any(|cell| !cell.is_empty())
    };
    let first_column = Some(0).filter(|first| members.iter().all(|(index, _)| index != first));
    series_column(layout)
        .or_else(|| (0..layout.columns.len()).find(is_text))
        .or(first_column)
}

/// Returns the format's name, whether Locust wrote the table, and whether the table is a Locust history (time series).
fn detect(layout: &Layout) -> (&'static str, bool, bool) {
    let is_history = layout
        .find("User Count")
        .and(layout.find("Total Request Count"))
        .is_some();
    let is_locust = is_history
        || ["Request Count", "# requests", "# reqs"]
            .iter()
            .any(|title| layout.find(title).is_some());
    let format = match (is_history, is_locust, layout.find("# Samples")) {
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
    members: &[Member],
    request: &Request<'_>,
) -> Result<Option<Span>, Refusal> {
    for (index, _) in members {
        layout.columns[*index].check_unit(request)?;
    }
    let units = members
        .iter()
        .filter_map(|(index, _)| layout.columns[*index].name.unit());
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
    if layout.is_long(cells) || is_used && layout.is_short(cells) {
        let (expected, found) = (layout.columns.len(), cells.len());
        return Err(format!(
            "line {line}: expected {expected} cells as in the header, found {found}"
        ));
    }
    Ok(())
}

/// Rejects a second header row that names different percentiles in the same columns.
fn check_repeated_header(members: &[Member], line: u64, cells: &[&str]) -> Result<(), String> {
    let mismatch = members.iter().find_map(|(index, quantile)| {
        let cell = cells.get(*index)?;
        (Name::new(cell).percentile()? != *quantile).then_some(cell)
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
    (0..layout.columns.len())
        .filter(|_| layout.columns.len() > 1)
        .find(|index| {
            let column = &layout.columns[*index];
            let has_percentile_title = column
                .name
                .has("percentile percentiles quantile pct served")
                || ["percent", "percentage", "%", "p"]
                    .contains(&column.title.to_lowercase().as_str());
            // Without a percentile title, cells such as `50%` are more likely utilisation figures, and `p1` or `p2` are more likely names.
            let percentiles = layout
                .cells(*index)
                .filter(|cell| !cell.ends_with('%'))
                .filter_map(percentile);
            let has_percentile_labels = percentiles.filter(|quantile| *quantile >= 0.5).count()
                >= 2
                && layout.preview.len() < 100;
            (has_percentile_title
                && column.name.percentile().is_none()
                && !column.name.is_latency())
                || has_percentile_labels
        })
}

/// Reads a table with a row for each percentile.
pub(super) fn read_rows(
    layout: &Layout,
    label: usize,
    input: &Input<'_>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    request.forbid_series(FORMAT)?;
    let is_value = |index: &usize| *index != label && !layout.columns[*index].values.is_empty();
    let column = match only((0..layout.columns.len()).filter(is_value)) {
        Some(column) if request.column.is_none() && !layout.columns[column].name.is_other() => {
            column
        }
        _ => choose_among(&layout.columns, |index| index != label, request)?,
    };
    let notation = notation(layout, layout.cells(column))?;
    let parse_number = |cell: &str| Notation::DecimalPoint.number(&cell.replace(',', "."));
    let is_fraction = layout
        .cells(label)
        .filter_map(parse_number)
        .all(|number| number <= 1.0);
    let scale = if is_fraction { 100.0 } else { 1.0 };
    let (mut values, mut skipped): (Vec<(f64, Value)>, u64) = (Vec::new(), 0);
    let mut mean = None;
    let mut text = input.whole(FORMAT)?.as_bytes();
    data_rows(layout, Input::open(&mut text)?, |line, cells| {
        let name = cells.get(label).copied().unwrap_or_default();
        let row_quantile = parse_number(name).map_or_else(
            || Name::new(name).percentile(),
            |number| probability(number * scale),
        );
        let cell = cells.get(column).copied().unwrap_or_default();
        check_width(layout, line, cells, row_quantile.is_some())?;
        // Ignore unit errors in non-percentile rows, which may hold other quantities such as throughput.
        let latency = layout.latency(notation, (line, cells), column);
        match (
            row_quantile,
            if row_quantile.is_some() {
                latency?
            } else {
                latency.unwrap_or_default()
            },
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
    let unit_from_labels = || layout.cells(label).find_map(|cell| Name::new(cell).unit());
    let unit = request.unit(column.name.unit().or_else(unit_from_labels));
    let mut extracted = Extracted::percentiles(FORMAT, &values, unit);
    extracted.mean = mean.map(|mean| mean.in_unit(unit.span));
    extracted.selection.push(quoted("column", &column.title));
    extracted.amount = format!(
        "{} used, {skipped} skipped",
        counted(values.len() as u64, "row")
    );
    Ok(extracted)
}
