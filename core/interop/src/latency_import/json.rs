//! JSON: summaries with percentiles, and records of single requests in an array or one per line.

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::internal::ambiguous;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Map, Value as Json};

use super::fit::{COORDINATED_OMISSION, Extracted, quoted};
use super::fortio;
use super::names::{Name, PLAIN_SUBJECT, names_unit, percentile_groups};
use super::percentiles::{Series, UNNAMED, select};
use super::reports::K6_REQUESTS;
use super::request::{Request, ambiguous_unit, only};
use super::samples::{Samples, SeriesFilter};
use super::stream::Input;
use super::table::{Column, choose_column};
use super::values::{MILLISECOND, NANOSECOND, Notation, SECOND, Value, probability, unit_cell};
use crate::input::Refusal;

/// Number of records from which the fields are taken.
const PREVIEW_ROWS: usize = 100;

/// Maximum length of the path of a series in a summary.
const MAX_PATH: usize = 300;

#[derive(Clone, Copy)]
pub(super) enum Shape {
    Document,
    Lines,
}

pub(super) fn detect(input: &Input<'_>) -> Option<Shape> {
    let text = input.head().trim();
    let mut values = Deserializer::from_str(text).into_iter::<IgnoredAny>();
    match values.next().filter(|_| text.starts_with(['{', '[']))? {
        Ok(_) if values.byte_offset() == text.len() => Some(Shape::Document),
        Ok(_) => {
            let is_one_line = !text[..values.byte_offset()].contains('\n');
            let shape = if is_one_line {
                Shape::Lines
            } else {
                Shape::Document
            };
            text.starts_with('{').then_some(shape)
        }
        Err(error) => (error.is_eof() || (text.starts_with('{') && text.contains("\":")))
            .then_some(Shape::Document),
    }
}

pub(super) fn read(
    shape: Shape,
    input: Input<'_>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    if matches!(shape, Shape::Lines) {
        let preview = input
            .head()
            .lines()
            .filter_map(|line| serde_json::from_str(line).ok());
        let mut records = Records::new(
            &preview.take(PREVIEW_ROWS).collect::<Vec<_>>(),
            None,
            request,
        )?;
        input.for_each_line(|number, line| {
            let record = serde_json::from_str(line);
            records.add(number, &record.unwrap_or_else(|_| Json::from(line)))
        })?;
        return records.finish();
    }
    let document = serde_json::from_str(input.whole("a JSON document")?);
    let document: Json = document.map_err(|error| format!("invalid JSON: {error}"))?;
    if let Some((format, all_series)) = listed_percentiles(&document) {
        request.forbid_column(format)?;
        let mut extracted = select(
            format,
            &all_series,
            |name| name == fortio::ALL_REQUESTS[1],
            request,
        )?;
        extracted.notes.push(COORDINATED_OMISSION.to_owned());
        return Ok(extracted);
    }
    let mut all_series = Vec::new();
    collect(&document, "", None, &mut all_series);
    match sole_array(&document).filter(|_| all_series.is_empty()) {
        Some((key, items)) => {
            // Numbers in an array are records with one field, named like the array.
            let record = |item: &Json| match item {
                Json::Object(_) => item.clone(),
                _ => Json::Object(Map::from_iter([(shorten(key), item.clone())])),
            };
            let preview: Vec<_> = items.iter().take(PREVIEW_ROWS).map(record).collect();
            let outer = stated_unit(&document).map(|(_, unit)| unit);
            let mut records = Records::new(&preview, outer, request)?;
            for (number, item) in (1..).zip(items) {
                records.add(number, &record(item))?;
            }
            records.finish()
        }
        None => summary(&document, all_series, request),
    }
}

/// The format and series of a report that lists its percentiles as records.
fn listed_percentiles(document: &Json) -> Option<(&'static str, Vec<Series>)> {
    if document[fortio::ALL_REQUESTS[1]].is_object() {
        return Some(("a Fortio JSON report", fortio::json(document)));
    }
    let ends = [
        (0.0, value(&document["fastest"])?),
        (1.0, value(&document["slowest"])?),
    ];
    // ghz writes null if no request succeeded, and zeros in place of a percentile that it lacks.
    let series = document.get("latencyDistribution")?.as_array().map(|rows| {
        let point =
            |row: &Json| probability(row["percentage"].as_f64()?).zip(value(&row["latency"]));
        let values = rows.iter().filter_map(point).filter(|(at, _)| *at > 0.0);
        Series::new(UNNAMED, values.chain(ends).collect(), Some(NANOSECOND))
            .with_mean(value(&document["average"]))
    });
    Some(("a ghz JSON report", series.into_iter().collect()))
}

/// The document if it is an array, or its only array with the key.
fn sole_array(document: &Json) -> Option<(&str, &Vec<Json>)> {
    let fields = document.as_object().into_iter().flatten();
    let arrays = fields.filter_map(|(key, value)| Some((key.as_str(), value.as_array()?)));
    let root = document.as_array().map(|items| ("value", items));
    root.or_else(|| only(arrays))
}

fn value(json: &Json) -> Option<Value> {
    match json {
        Json::String(text) => Notation::Unknown.value(text.trim()),
        _ => Value::plain(json.as_f64()?),
    }
}

/// The field of an object that states a unit of time, and that unit.
fn stated_unit(json: &Json) -> Option<(&String, Span)> {
    json.as_object()?.iter().find_map(|(key, value)| {
        let text = value.as_str().filter(|_| names_unit(key))?;
        Some((key, unit_cell(text).ok()?))
    })
}

/// Collects every object with percentiles as a series, named by its path. `outer` is the unit that an enclosing object states.
/// The parser limits the depth to 128.
fn collect(json: &Json, path: &str, outer: Option<Span>, all_series: &mut Vec<Series>) {
    let child = |key: &str| format!("{path}{}{key}", if path.is_empty() { "" } else { "." });
    match json {
        _ if path.len() > MAX_PATH => {}
        Json::Array(items) => {
            for (index, item) in items
                .iter()
                .enumerate()
                .filter(|(_, item)| item.is_object())
            {
                collect(
                    item,
                    &child(item["name"].as_str().unwrap_or(&index.to_string())),
                    outer,
                    all_series,
                );
            }
        }
        Json::Object(fields) => {
            let numbers = fields
                .iter()
                .filter_map(|(key, json)| Some((Name::new(key), value(json)?)));
            let (names, values): (Vec<_>, Vec<_>) = numbers.unzip();
            let unit = stated_unit(json).map(|(_, unit)| unit);
            for (subject, members) in percentile_groups(&names) {
                let name = if subject == PLAIN_SUBJECT {
                    path.to_owned()
                } else {
                    child(&subject)
                };
                let in_keys = members.iter().find_map(|(index, _)| names[*index].unit());
                let unit = in_keys
                    .or(unit)
                    .or_else(|| Name::new(path).unit())
                    .or(outer);
                let mean = names
                    .iter()
                    .position(|name| name.is_mean_of(&names[members[0].0]))
                    .map(|index| values[index]);
                let values = members.iter().map(|(index, at)| (*at, values[*index]));
                let name = if name.is_empty() { UNNAMED } else { &name };
                let mut series = Series::new(name, values.collect(), unit).with_mean(mean);
                for (key, json) in fields
                    .iter()
                    .filter(|(_, json)| json.is_null() || json.is_string() && value(json).is_none())
                {
                    let name = Name::new(key);
                    if name.percentile().is_some()
                        && name.subject() == names[members[0].0].subject()
                    {
                        series.add_unread(key, json.as_str().unwrap_or_default());
                    }
                }
                all_series.push(series);
            }
            for (key, json) in fields {
                collect(json, &child(key), unit.or(outer), all_series);
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}

/// Reads the percentiles of a summary, with the unit and the usual series of the tool that wrote it.
fn summary(
    document: &Json,
    mut all_series: Vec<Series>,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    request.forbid_column("a JSON summary")?;
    let is_k6 = |series: &Series| {
        series.name.contains("_req_duration") || series.name.contains("iteration_duration")
    };
    let (format, unit, usual, is_closed_loop): (_, _, &[&str], _) = if all_series.iter().any(is_k6)
    {
        for series in &mut all_series {
            let name = series
                .name
                .trim_start_matches("results.")
                .trim_start_matches("metrics.");
            series.name = name.trim_end_matches(".values").to_owned();
        }
        ("a k6 JSON summary", Some(MILLISECOND), &K6_REQUESTS, true)
    } else if document["latencies"]["50th"].is_number() {
        (
            "a vegeta JSON report",
            Some(NANOSECOND),
            &["latencies"],
            false,
        )
    } else if document["latencyPercentiles"].is_object() {
        all_series.retain(|series| series.name.contains("Percentiles"));
        let ends = [(0.0, "fastest"), (1.0, "slowest")];
        let ends = ends
            .iter()
            .filter_map(|(at, key)| Some((*at, value(&document["summary"][key])?)));
        if let Some(series) = all_series
            .iter_mut()
            .find(|series| series.name == "latencyPercentiles")
        {
            series.values.extend(ends);
            series.mean = value(&document["summary"]["average"]);
        }
        (
            "an oha JSON report",
            Some(SECOND),
            &["latencyPercentiles"],
            true,
        )
    } else {
        let stated = document
            .as_object()
            .into_iter()
            .flatten()
            .find(|(key, _)| names_unit(key));
        if let Some((_, Json::String(text))) = stated
            && request.unit.is_none()
            && all_series.iter().all(|series| series.unit.is_none())
        {
            unit_cell(text).map_err(ambiguous_unit)?;
        }
        return other_summary(&all_series, request);
    };
    for series in &mut all_series {
        series.unit = series.unit.or(unit);
    }
    let mut extracted = select(format, &all_series, |name| usual.contains(&name), request)?;
    extracted
        .notes
        .extend(is_closed_loop.then(|| COORDINATED_OMISSION.to_owned()));
    Ok(extracted)
}

/// Reads an unknown tool's summary. Without `--series`, only a series named as a latency or a total is selected.
fn other_summary(all_series: &[Series], request: &Request<'_>) -> Result<Extracted, Refusal> {
    let is_usual = |name: &str| Name::new(name).is_latency() || Name::new(name).is_total();
    if let [series] = all_series
        && request.series.is_none()
        && series.unit.is_none()
        && !is_usual(&series.name)
        && ![UNNAMED, "percentiles"].contains(&series.name.as_str())
    {
        let problem = "cannot tell which percentiles in the JSON are latencies".to_owned();
        return Err(ambiguous(problem, "series", vec![series.name.clone()]));
    }
    select("a JSON summary", all_series, is_usual, request)
}

/// Collects one field of records.
struct Records<'a> {
    format: &'static str,
    /// The field with the latency; `None` for the metric points of k6.
    field: Option<String>,
    /// The field that states the unit of each record.
    unit_field: Option<String>,
    /// Whether a record may omit its unit.
    has_default_unit: bool,
    filter: SeriesFilter<'a>,
    samples: Samples,
}

impl<'a> Records<'a> {
    /// `outer` is the unit that the object around the records states.
    fn new(preview: &[Json], outer: Option<Span>, request: &Request<'a>) -> Result<Self, Refusal> {
        let first = preview.first().unwrap_or(&Json::Null);
        let is_rank = |key: &String| {
            ["percentile", "percentage", "quantile"]
                .iter()
                .any(|name| key.eq_ignore_ascii_case(name))
        };
        if request.column.is_none()
            && first
                .as_object()
                .is_some_and(|fields| fields.keys().any(is_rank))
        {
            let problem = "expected one JSON record per request, found one per percentile; write the percentiles as p50=20ms p99=180ms";
            return Err(problem.to_owned().into());
        }
        let is_vegeta = first["latency"].is_number()
            && first["bytes_in"].is_number()
            && first["code"].is_number();
        let (format, field, unit, series) =
            if first["metric"].is_string() && first["data"].is_object() {
                request.forbid_column("k6 JSON output")?;
                (
                    "k6 JSON output",
                    None,
                    Some(MILLISECOND),
                    request.series.or(Some(K6_REQUESTS[0])),
                )
            } else if is_vegeta && request.column.is_none_or(|column| column == "latency") {
                (
                    "vegeta JSON results",
                    Some("latency".to_owned()),
                    Some(NANOSECOND),
                    request.series,
                )
            } else {
                let (field, unit) = choose_field(preview, request)?;
                ("JSON records", Some(field), unit.or(outer), request.series)
            };
        let has_default_unit = request.unit.or(unit).is_some();
        Ok(Self {
            format,
            field,
            unit_field: preview
                .iter()
                .find_map(stated_unit)
                .map(|(key, _)| key)
                .or_else(|| {
                    first
                        .as_object()?
                        .keys()
                        .find(|key| !has_default_unit && names_unit(key))
                })
                .cloned(),
            has_default_unit,
            filter: SeriesFilter::new(series),
            samples: Samples::new(request.unit(unit))?,
        })
    }

    fn add(&mut self, line: u64, record: &Json) -> Result<(), Refusal> {
        let (series, latency) = match &self.field {
            _ if !record.is_object() => (None, record),
            None if record["type"] != "Point" => return Ok(()),
            None => (record["metric"].as_str(), &record["data"]["value"]),
            Some(field) => {
                let keys = ["name", "label", "endpoint", "route", "path", "url"];
                let series = keys.iter().find_map(|key| record[key].as_str());
                (series.or(Some("")), &record[field])
            }
        };
        if series.is_some_and(|series| !self.filter.accepts(series)) {
            return Ok(());
        }
        if let Some(value) = value(latency).filter(|_| record.is_object()) {
            let stated = self
                .unit_field
                .as_ref()
                .map(|key| record[key].as_str().unwrap_or_default());
            let stated = stated.filter(|text| !(text.is_empty() && self.has_default_unit));
            return self.samples.add(line, value.with_unit(line, stated)?);
        }
        self.samples.skip(line, || shorten(&latency.to_string()));
        Ok(())
    }

    fn finish(self) -> Result<Extracted, Refusal> {
        let series = self.filter.finish()?;
        let mut extracted = self.samples.finish(self.format)?;
        extracted
            .selection
            .extend(self.field.map(|field| quoted("field", &field)));
        extracted.selection.extend(series);
        Ok(extracted)
    }
}

/// Chooses among the fields of the first records as among the columns of a table.
fn choose_field(
    preview: &[Json],
    request: &Request<'_>,
) -> Result<(String, Option<Span>), Refusal> {
    let mut fields = BTreeMap::<&str, Vec<Value>>::new();
    for (key, json) in preview.iter().filter_map(Json::as_object).flatten() {
        fields.entry(key).or_default().extend(value(json));
    }
    let columns: Vec<_> = fields
        .into_iter()
        .map(|(key, values)| Column::new(key, values))
        .collect();
    let column = &columns[choose_column(&columns, request)?];
    Ok((column.title.clone(), column.name.unit()))
}
