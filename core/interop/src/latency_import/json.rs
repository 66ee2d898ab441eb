//! Reads JSON latency data: summaries with percentiles, or per-request records in an array or as JSON Lines.

use std::collections::BTreeMap;

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::input::{InputError, ambiguous};
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Map, Value as Json};

use super::failures::{self, Failures};
use super::fit::{COORDINATED_OMISSION_WARNING, ExtractedLatencies, quoted_label};
use super::fortio;
use super::names::{DEFAULT_SUBJECT, TokenizedName, is_unit_field, percentile_groups};
use super::percentiles::{DEFAULT_SERIES_NAME, Series, extract_series};
use super::reports::K6_REQUEST_METRICS;
use super::request::{ImportRequest, ambiguous_unit_error, exactly_one};
use super::samples::{SampleCollector, SeriesFilter};
use super::stream::Input;
use super::table::{Column, check_not_percentiles, choose_column};
use super::values::{
    MILLISECOND, NANOSECOND, Notation, RawLatency, SECOND, parse_unit_cell, percent_to_probability,
};

/// The number of leading records that are inspected to choose the latency field.
const PREVIEW_ROWS: usize = 100;

/// Maximum length of the path of a series in a summary.
const MAX_PATH_LENGTH: usize = 300;

#[derive(Clone, Copy)]
pub(super) enum JsonLayout {
    Document,
    Lines,
}

pub(super) fn detect_layout(input: &Input<'_>) -> Option<JsonLayout> {
    let text = input.preview_text().trim();
    let mut values = Deserializer::from_str(text).into_iter::<IgnoredAny>();
    match values.next().filter(|_| text.starts_with(['{', '[']))? {
        Ok(_) if values.byte_offset() == text.len() => Some(JsonLayout::Document),
        Ok(_) => {
            let is_one_line = !text[..values.byte_offset()].contains('\n');
            let shape = if is_one_line { JsonLayout::Lines } else { JsonLayout::Document };
            text.starts_with('{').then_some(shape)
        }
        Err(error) => (error.is_eof() || (text.starts_with('{') && text.contains("\":")))
            .then_some(JsonLayout::Document),
    }
}

pub(super) fn read(
    shape: JsonLayout,
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    if matches!(shape, JsonLayout::Lines) {
        let preview =
            input.preview_text().lines().filter_map(|line| serde_json::from_str(line).ok());
        let mut records =
            RecordCollector::new(&preview.take(PREVIEW_ROWS).collect::<Vec<_>>(), None, request)?;
        input.for_each_line(|line_number, line| {
            let record = serde_json::from_str(line);
            records.add(line_number, &record.unwrap_or_else(|_| Json::from(line)))
        })?;
        return records.finish();
    }
    let document = serde_json::from_str(input.whole_text("a JSON document")?);
    let document: Json = document.map_err(|error| format!("invalid JSON: {error}"))?;
    let report_failures = Vec::from_iter(failures::in_json_report(&document));
    if let Some((format, mut all_series)) = listed_percentiles(&document) {
        failures::assign(&report_failures, &mut all_series);
        request.forbid_column(format)?;
        let mut extracted = extract_series(
            format,
            &all_series,
            |name| name == fortio::MAIN_HISTOGRAM_NAMES[1],
            request,
        )?;
        extracted.notes.push(COORDINATED_OMISSION_WARNING.to_owned());
        return Ok(extracted);
    }
    let mut all_series = Vec::new();
    collect_series(&document, "", None, &mut all_series);
    failures::assign(&report_failures, &mut all_series);
    match sole_array(&document).filter(|_| all_series.is_empty()) {
        Some((key, items)) => {
            // Treat each number in an array as a record with one field, named after the array.
            let to_record = |item: &Json| match item {
                Json::Object(_) => item.clone(),
                _ => Json::Object(Map::from_iter([(shorten(key), item.clone())])),
            };
            let preview: Vec<_> = items.iter().take(PREVIEW_ROWS).map(to_record).collect();
            let document_unit = stated_unit(&document).map(|(_, unit)| unit);
            let mut records = RecordCollector::new(&preview, document_unit, request)?;
            for (number, item) in (1..).zip(items) {
                records.add(number, &to_record(item))?;
            }
            records.finish()
        }
        None => read_summary(&document, all_series, request),
    }
}

/// The format and series of a report that lists its percentiles as records.
fn listed_percentiles(document: &Json) -> Option<(&'static str, Vec<Series>)> {
    if document[fortio::MAIN_HISTOGRAM_NAMES[1]].is_object() {
        return Some(("a Fortio JSON report", fortio::parse_json_report(document)));
    }
    let extremes =
        [(0.0, parse_latency(&document["fastest"])?), (1.0, parse_latency(&document["slowest"])?)];
    // ghz writes null if no request succeeded, and zeros in place of a percentile that it lacks.
    let series = document.get("latencyDistribution")?.as_array().map(|rows| {
        let point = |row: &Json| {
            percent_to_probability(row["percentage"].as_f64()?).zip(parse_latency(&row["latency"]))
        };
        let values = rows.iter().filter_map(point).filter(|(quantile, _)| *quantile > 0.0);
        Series::new(DEFAULT_SERIES_NAME, values.chain(extremes).collect(), Some(NANOSECOND))
            .with_mean(parse_latency(&document["average"]))
    });
    Some(("a ghz JSON report", series.into_iter().collect()))
}

/// Returns the document's only array with its key. If the document itself is an array, the key is `value`.
fn sole_array(document: &Json) -> Option<(&str, &Vec<Json>)> {
    let fields = document.as_object().into_iter().flatten();
    let arrays = fields.filter_map(|(key, value)| Some((key.as_str(), value.as_array()?)));
    let root = document.as_array().map(|items| ("value", items));
    root.or_else(|| exactly_one(arrays))
}

fn parse_latency(json: &Json) -> Option<RawLatency> {
    match json {
        Json::String(text) => Notation::Unknown.parse_latency(text.trim()),
        _ => RawLatency::unitless(json.as_f64()?),
    }
}

/// The field of an object that states a unit of time, and that unit.
fn stated_unit(json: &Json) -> Option<(&String, Span)> {
    json.as_object()?.iter().find_map(|(key, value)| {
        let text = value.as_str().filter(|_| is_unit_field(key))?;
        Some((key, parse_unit_cell(text).ok()?))
    })
}

/// Collects every object with percentiles as a series, named by its path. `parent_unit` is the unit that an enclosing object states. The JSON parser
/// limits the recursion depth to 128.
fn collect_series(
    json: &Json,
    path: &str,
    parent_unit: Option<Span>,
    all_series: &mut Vec<Series>,
) {
    let child_path = |key: &str| format!("{path}{}{key}", if path.is_empty() { "" } else { "." });
    match json {
        _ if path.len() > MAX_PATH_LENGTH => {}
        Json::Array(items) => {
            for (index, item) in items.iter().enumerate().filter(|(_, item)| item.is_object()) {
                collect_series(
                    item,
                    &child_path(item["name"].as_str().unwrap_or(&index.to_string())),
                    parent_unit,
                    all_series,
                );
            }
        }
        Json::Object(fields) => {
            let numeric_fields = fields
                .iter()
                .filter_map(|(key, json)| Some((TokenizedName::new(key), parse_latency(json)?)));
            let (names, values): (Vec<_>, Vec<_>) = numeric_fields.unzip();
            let unit = stated_unit(json).map(|(_, unit)| unit);
            for (subject, members) in percentile_groups(&names) {
                let name =
                    if subject == DEFAULT_SUBJECT { path.to_owned() } else { child_path(&subject) };
                let unit_from_keys = members.iter().find_map(|(index, _)| names[*index].unit());
                let unit = unit_from_keys
                    .or(unit)
                    .or_else(|| TokenizedName::new(path).unit())
                    .or(parent_unit);
                let mean = names
                    .iter()
                    .position(|name| name.is_mean_of(&names[members[0].0]))
                    .map(|index| values[index]);
                let values = members.iter().map(|(index, quantile)| (*quantile, values[*index]));
                let name = if name.is_empty() { DEFAULT_SERIES_NAME } else { &name };
                let mut series = Series::new(name, values.collect(), unit).with_mean(mean);
                series.failures = Failures::of_object(fields);
                add_unparsed_percentiles(&mut series, fields, &names[members[0].0]);
                all_series.push(series);
            }
            for (key, json) in fields {
                collect_series(json, &child_path(key), unit.or(parent_unit), all_series);
            }
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => {}
    }
}

/// Records the percentile fields that measure the same quantity as `member` but hold no latency.
fn add_unparsed_percentiles(
    series: &mut Series,
    fields: &Map<String, Json>,
    member: &TokenizedName,
) {
    for (key, json) in fields
        .iter()
        .filter(|(_, json)| json.is_null() || json.is_string() && parse_latency(json).is_none())
    {
        let name = TokenizedName::new(key);
        if name.percentile().is_some() && name.measured_quantity() == member.measured_quantity() {
            series.add_unparsed_percentile(key, json.as_str().unwrap_or_default());
        }
    }
}

/// Reads the percentiles of a summary. The unit and the default series depend on the tool that wrote the summary.
fn read_summary(
    document: &Json,
    mut all_series: Vec<Series>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    request.forbid_column("a JSON summary")?;
    let is_k6 = |series: &Series| {
        series.name.contains("_req_duration") || series.name.contains("iteration_duration")
    };
    let (format, unit, default_series, is_closed_loop): (_, _, &[&str], _) =
        if all_series.iter().any(is_k6) {
            for series in &mut all_series {
                let name =
                    series.name.trim_start_matches("results.").trim_start_matches("metrics.");
                series.name = name.trim_end_matches(".values").to_owned();
            }
            ("a k6 JSON summary", Some(MILLISECOND), &K6_REQUEST_METRICS, true)
        } else if document["latencies"]["50th"].is_number() {
            ("a vegeta JSON report", Some(NANOSECOND), &["latencies"], false)
        } else if document["latencyPercentiles"].is_object() {
            all_series.retain(|series| series.name.contains("Percentiles"));
            add_oha_summary(document, &mut all_series);
            ("an oha JSON report", Some(SECOND), &["latencyPercentiles"], true)
        } else {
            let unit_field =
                document.as_object().into_iter().flatten().find(|(key, _)| is_unit_field(key));
            if let Some((_, Json::String(text))) = unit_field
                && request.unit.is_none()
                && all_series.iter().all(|series| series.unit.is_none())
            {
                parse_unit_cell(text).map_err(ambiguous_unit_error)?;
            }
            return read_unknown_summary(&all_series, request);
        };
    for series in &mut all_series {
        series.unit = series.unit.or(unit);
    }
    let is_default = |name: &str| default_series.contains(&name);
    let mut extracted = extract_series(format, &all_series, is_default, request)?;
    extracted.notes.extend(is_closed_loop.then(|| COORDINATED_OMISSION_WARNING.to_owned()));
    Ok(extracted)
}

/// Adds the minimum, maximum and mean from an oha report's summary to its latency series.
fn add_oha_summary(document: &Json, all_series: &mut [Series]) {
    let keys = [(0.0, "fastest"), (1.0, "slowest")];
    let extremes = keys
        .iter()
        .filter_map(|(quantile, key)| Some((*quantile, parse_latency(&document["summary"][key])?)));
    if let Some(series) = all_series.iter_mut().find(|series| series.name == "latencyPercentiles") {
        series.percentiles.extend(extremes);
        series.mean = parse_latency(&document["summary"]["average"]);
    }
}

/// Reads an unknown tool's summary. Without `--series`, only a series named as a latency or a total is selected.
fn read_unknown_summary(
    all_series: &[Series],
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    let is_default =
        |name: &str| TokenizedName::new(name).is_latency() || TokenizedName::new(name).is_total();
    if let [series] = all_series
        && request.series.is_none()
        && series.unit.is_none()
        && !is_default(&series.name)
        && ![DEFAULT_SERIES_NAME, "percentiles"].contains(&series.name.as_str())
    {
        let problem = "cannot tell which percentiles in the JSON are latencies".to_owned();
        return Err(ambiguous(problem, "series", vec![series.name.clone()]));
    }
    extract_series("a JSON summary", all_series, is_default, request)
}

/// Collects latency samples from one field of JSON records.
struct RecordCollector<'a> {
    format: &'static str,
    /// The field with the latency; `None` for the metric points of k6.
    latency_field: Option<String>,
    /// The field that states the unit of each record.
    unit_field: Option<String>,
    /// Whether a record may omit its unit.
    has_default_unit: bool,
    filter: SeriesFilter<'a>,
    samples: SampleCollector,
}

impl<'a> RecordCollector<'a> {
    /// Chooses the latency field from `preview`. `parent_unit` is the unit stated by the object that contains the records.
    fn new(
        preview: &[Json],
        parent_unit: Option<Span>,
        request: &ImportRequest<'a>,
    ) -> Result<Self, InputError> {
        let first_record = preview.first().unwrap_or(&Json::Null);
        let is_percentile_key = |key: &String| {
            ["percentile", "percentage", "quantile"]
                .iter()
                .any(|name| key.eq_ignore_ascii_case(name))
        };
        if request.column.is_none()
            && first_record.as_object().is_some_and(|fields| fields.keys().any(is_percentile_key))
        {
            let problem = "expected one JSON record per request, found one per percentile; write the percentiles as p50=20ms p99=180ms";
            return Err(problem.to_owned().into());
        }
        let is_vegeta = first_record["latency"].is_number()
            && first_record["bytes_in"].is_number()
            && first_record["code"].is_number();
        let (format, field, unit, series) = if first_record["metric"].is_string()
            && first_record["data"].is_object()
        {
            request.forbid_column("k6 JSON output")?;
            (
                "k6 JSON output",
                None,
                Some(MILLISECOND),
                request.series.or(Some(K6_REQUEST_METRICS[0])),
            )
        } else if is_vegeta && request.column.is_none_or(|column| column == "latency") {
            ("vegeta JSON results", Some("latency".to_owned()), Some(NANOSECOND), request.series)
        } else {
            let (field, unit) = choose_field(preview, request)?;
            ("JSON records", Some(field), unit.or(parent_unit), request.series)
        };
        let has_default_unit = request.unit.or(unit).is_some();
        Ok(Self {
            format,
            latency_field: field,
            unit_field: preview
                .iter()
                .find_map(stated_unit)
                .map(|(key, _)| key)
                .or_else(|| {
                    first_record
                        .as_object()?
                        .keys()
                        .find(|key| !has_default_unit && is_unit_field(key))
                })
                .cloned(),
            has_default_unit,
            filter: SeriesFilter::new(series),
            samples: SampleCollector::new(request.resolve_unit(unit))?,
        })
    }

    fn add(&mut self, line: u64, record: &Json) -> Result<(), InputError> {
        let (series, latency) = match &self.latency_field {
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
        if failures::is_failed_record(record) {
            self.samples.record_failure();
            return Ok(());
        }
        if let Some(value) = parse_latency(latency).filter(|_| record.is_object()) {
            let unit_text =
                self.unit_field.as_ref().map(|key| record[key].as_str().unwrap_or_default());
            let unit_text = unit_text.filter(|text| !(text.is_empty() && self.has_default_unit));
            return self.samples.add(line, value.with_unit(line, unit_text)?);
        }
        self.samples.record_skipped_row(line, || shorten(&latency.to_string()));
        Ok(())
    }

    fn finish(self) -> Result<ExtractedLatencies, InputError> {
        let series = self.filter.describe_selection()?;
        let mut extracted = self.samples.finish(self.format)?;
        extracted.selection.extend(self.latency_field.map(|field| quoted_label("field", &field)));
        extracted.selection.extend(series);
        Ok(extracted)
    }
}

/// Chooses the latency field of the preview records, using the same rules as for table columns.
fn choose_field(
    preview: &[Json],
    request: &ImportRequest<'_>,
) -> Result<(String, Option<Span>), InputError> {
    let mut fields = BTreeMap::<&str, Vec<RawLatency>>::new();
    for (key, json) in preview.iter().filter_map(Json::as_object).flatten() {
        fields.entry(key).or_default().extend(parse_latency(json));
    }
    let columns: Vec<_> =
        fields.into_iter().map(|(key, values)| Column::new(key, values)).collect();
    for (index, column) in columns.iter().enumerate() {
        let cells: Vec<_> =
            preview.iter().map(|record| record[&column.title].to_string()).collect();
        check_not_percentiles(&columns, index, cells.iter().map(String::as_str), request)?;
    }
    let column = &columns[choose_column(&columns, request)?];
    Ok((column.title.clone(), column.name.unit()))
}
