//! The text reports of load generators.

use std::collections::BTreeMap;

use super::fit::{COORDINATED_OMISSION, Extracted};
use super::fortio;
use super::names::Name;
use super::percentiles::{Line, Series, UNNAMED, leading_value, select, words};
use super::request::Request;
use super::values::{MILLISECOND, Notation, Value, is_mean, percentile, probability};
use crate::input::Refusal;

/// A tool whose report can be read.
pub(super) struct Tool {
    format: &'static str,
    /// Recognises a trimmed line that only this tool prints.
    is_marker: fn(&str) -> bool,
    /// Finds the series in the trimmed lines of a report.
    parse: fn(&[&str]) -> Vec<Series>,
    is_closed_loop: bool,
}

const WRK: &str = "a wrk report";
const LOCUST: &str = "a Locust report";
const WRK2_RECORDED: &str = "recorded";

/// The metrics of k6 that measure a whole request.
pub(super) const K6_REQUESTS: [&str; 2] = ["http_req_duration", "grpc_req_duration"];

static TOOLS: [Tool; 14] = [
    Tool {
        format: "a Fortio report",
        is_marker: fortio::is_marker,
        parse: fortio::text,
        is_closed_loop: true,
    },
    Tool {
        format: "a k6 summary",
        is_marker: |line| k6_trend(line).is_some(),
        parse: |lines| lines.iter().filter_map(|line| k6_trend(line)).collect(),
        is_closed_loop: true,
    },
    Tool {
        format: "a vegeta report",
        is_marker: |line| vegeta(line).is_some(),
        parse: |lines| lines.iter().filter_map(|line| vegeta(line)).collect(),
        is_closed_loop: false,
    },
    Tool {
        format: "a wrk2 report",
        is_marker: |line| line.starts_with("Latency Distribution (HdrHistogram"),
        parse: wrk,
        is_closed_loop: false,
    },
    Tool {
        format: WRK,
        is_marker: |line| line.starts_with("Thread Stats") && line.contains("Stdev"),
        parse: wrk,
        is_closed_loop: true,
    },
    Tool {
        format: "an ab report",
        is_marker: |line| line.starts_with(AB_HEADING),
        parse: ab,
        is_closed_loop: true,
    },
    Tool {
        format: "a ghz report",
        is_marker: |line| line.starts_with("50 % in "),
        parse: hey_or_oha,
        is_closed_loop: true,
    },
    Tool {
        format: "a hey report",
        is_marker: |line| line == HEY_HEADING,
        parse: hey_or_oha,
        is_closed_loop: true,
    },
    Tool {
        format: "an oha report",
        is_marker: |line| line == OHA_HEADING,
        parse: hey_or_oha,
        is_closed_loop: true,
    },
    Tool {
        format: LOCUST,
        is_marker: |line| locust_columns(line).is_some(),
        parse: locust,
        is_closed_loop: true,
    },
    Tool {
        format: "a memtier_benchmark report",
        is_marker: is_memtier_header,
        parse: memtier,
        is_closed_loop: true,
    },
    Tool {
        format: "a redis-benchmark report",
        is_marker: |line| line == REDIS_HEADING || line == REDIS_SUMMARY,
        parse: redis_benchmark,
        is_closed_loop: true,
    },
    Tool {
        format: "an autocannon report",
        is_marker: |line| boxed_cells(line).starts_with(&AUTOCANNON_TITLES),
        parse: autocannon,
        is_closed_loop: true,
    },
    Tool {
        format: "HdrHistogram percentiles",
        is_marker: is_spectrum_header,
        parse: hdr_histogram,
        is_closed_loop: false,
    },
];

const AB_HEADING: &str = "Percentage of the requests served within a certain time";
const HEY_HEADING: &str = "Latency distribution:";
const OHA_HEADING: &str = "Response time distribution:";
const REDIS_HEADING: &str = "Latency by percentile distribution:";
const REDIS_SUMMARY: &str = "latency summary (msec):";
const AUTOCANNON_TITLES: [&str; 3] = ["Stat", "2.5%", "50%"];

/// Detects which tool printed the report.
pub(super) fn detect(text: &str) -> Option<&'static Tool> {
    let has_marker = |tool: &&Tool| text.lines().any(|line| (tool.is_marker)(line.trim()));
    TOOLS.iter().find(has_marker)
}

impl Tool {
    pub(super) fn read(&self, text: &str, request: &Request<'_>) -> Result<Extracted, Refusal> {
        request.forbid_column(self.format)?;
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let mut all_series = (self.parse)(&lines.collect::<Vec<_>>());
        all_series.retain(Series::has_percentiles);
        if all_series.is_empty() && self.format == WRK {
            let problem = "the wrk report has no latency distribution; run wrk with --latency";
            return Err(problem.to_owned().into());
        }
        let is_default = |name: &str| {
            K6_REQUESTS.contains(&name)
                || name == WRK2_RECORDED
                || name == fortio::ALL_REQUESTS[0]
                || Name::new(name).is_total()
        };
        let mut extracted = select(self.format, &all_series, is_default, request)?;
        if self.format == LOCUST || self.format == WRK {
            extracted.widen_ends();
        }
        if self.is_closed_loop {
            extracted.notes.push(COORDINATED_OMISSION.to_owned());
        }
        Ok(extracted)
    }
}

/// Reads `http_req_duration....: avg=52ms min=11ms med=44ms max=610ms p(90)=97ms`.
fn k6_trend(line: &str) -> Option<Series> {
    let (prefix, _) = line.split_once('=')?;
    let (name, _) = prefix.rsplit_once(": ")?;
    if !name.ends_with("..") && !K6_REQUESTS.iter().any(|metric| name.ends_with(metric)) {
        return None;
    }
    let Line { values, mean, .. } = Line::parse(&line[name.len() + 1..]);
    let name = name
        .trim_end_matches('.')
        .trim_start_matches(['✓', '✗', ' ']);
    // A CI log puts a timestamp or a container's name before each line.
    let metric = name.rsplit(' ').next().filter(|_| !name.contains('{'));
    let series = Series::new(metric.unwrap_or(name), values, None).with_mean(mean);
    series.has_percentiles().then_some(series)
}

/// Reads `Latencies [min, mean, 50, 90, 95, 99, max] 1ms, 3ms, ...`. Older versions have fewer columns.
fn vegeta(line: &str) -> Option<Series> {
    let (_, rest) = line.split_once("Latencies")?;
    let (labels, times) = rest.trim_start().strip_prefix('[')?.split_once(']')?;
    let point = |(label, time): (&str, &str)| {
        let quantile = percentile(label).or_else(|| probability(label.parse().ok()?))?;
        Some((quantile, Notation::Unknown.value(time)?))
    };
    let columns = words(labels).into_iter().zip(words(times));
    Some(
        Series::new(UNNAMED, columns.filter_map(point).collect(), None)
            .with_mean(mean_by_title(&words(labels), &words(times))),
    )
}

/// Parses the leading lines that each start with a percentage and its latency.
fn distribution(lines: &[&str]) -> Vec<(f64, Value)> {
    let parse_row = |line: &&str| {
        let line = line.trim_end_matches("(longest request)");
        let is_row = line.starts_with(|c: char| c.is_ascii_digit()) && line.contains('%');
        is_row.then(|| Line::parse(line).values)
    };
    lines.iter().map_while(parse_row).flatten().collect()
}

/// Reads the distributions of wrk and wrk2. wrk2 also prints a detailed percentile spectrum in milliseconds, which supplies the points below the
/// median.
fn wrk(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut max, mut mean) = (Vec::<Series>::new(), None, None);
    for (index, line) in lines.iter().enumerate() {
        let rest = &lines[index + 1..];
        if line.starts_with("Latency Distribution") {
            let mut values = distribution(rest);
            let name = if line.contains("Uncorrected") {
                "uncorrected"
            } else if line.contains("Recorded") {
                WRK2_RECORDED
            } else {
                values.extend(max.take().map(|max| (1.0, max)));
                UNNAMED
            };
            all_series.push(Series::new(name, values, None).with_mean(mean.take()));
        } else if let ["Latency", average, _, maximum, _] = words(line)[..] {
            mean = Notation::Unknown.value(average);
            max = Notation::Unknown.value(maximum);
        } else if is_spectrum_header(line)
            && let Some(series) = all_series.last_mut()
            && let Some((first_quantile, Value::Time(first_latency))) =
                series.values.first().copied()
        {
            let lower_points = spectrum(rest)
                .into_iter()
                .filter(|(quantile, _)| *quantile < first_quantile);
            let capped_latency =
                |value: Value| Value::Time(value.in_unit(MILLISECOND).min(first_latency));
            series
                .values
                .extend(lower_points.map(|(quantile, value)| (quantile, capped_latency(value))));
        }
    }
    all_series
}

/// Reads ab's percentiles, and the minimum from its `Total:` row.
fn ab(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut min, mut mean) = (Vec::new(), None, None);
    for (index, line) in lines.iter().enumerate() {
        if let Some(times) = line.strip_prefix("Total:") {
            [min, mean] = [0, 1].map(|index| Notation::Unknown.value(words(times).get(index)?));
        } else if line.starts_with(AB_HEADING) {
            let mut values = distribution(&lines[index + 1..]);
            values.extend(min.take().map(|min| (0.0, min)));
            all_series.push(Series::new(UNNAMED, values, Some(MILLISECOND)).with_mean(mean.take()));
        }
    }
    all_series
}

/// Reads each latency distribution, and takes its minimum and maximum from the preceding `Fastest` and `Slowest` lines.
fn hey_or_oha(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut extremes, mut mean) = (Vec::new(), Vec::new(), None);
    for (index, line) in lines.iter().enumerate() {
        if let Some((label @ ("Fastest" | "Slowest"), time)) = line.split_once(':') {
            let value = leading_value(&words(time)).map(|(value, _)| value);
            extremes.extend(percentile(label).zip(value));
        } else if line.starts_with("Average:") {
            mean = Line::parse(line).mean;
        } else if [HEY_HEADING, OHA_HEADING].contains(line) {
            let mut values = distribution(&lines[index + 1..]);
            // With too few requests for a percentile, hey prints "0% in 0.0000 secs" in its place.
            values.retain(|(quantile, _)| *quantile > 0.0);
            values.append(&mut extremes);
            all_series.push(Series::new(UNNAMED, values, None).with_mean(mean.take()));
        }
    }
    all_series
}

/// The columns after `Name` in the header of Locust's percentile table: a probability, or `None` for the request count.
fn locust_columns(line: &str) -> Option<Vec<Option<f64>>> {
    let is_header = line.contains("# reqs") && line.contains('%') && !line.contains(['|', ',']);
    let (_, columns) = line.split_once("Name ").filter(|_| is_header)?;
    let columns = columns.split_whitespace().filter(|word| *word != "#");
    Some(columns.map(percentile).collect())
}

/// Reads the rows of Locust's percentile table, each with the minimum and maximum from the statistics table before it.
fn locust(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut columns, mut statistics) = (Vec::new(), Vec::new(), BTreeMap::new());
    let parse_value = |word: &str| Notation::Unknown.value(word);
    for line in lines.iter().filter(|line| !line.starts_with("--")) {
        if let Some(header) = locust_columns(line) {
            columns = header;
        } else if let Some((left, right)) = line.split_once('|') {
            let left: Vec<_> = left.split_whitespace().collect();
            if let ([name @ .., _, _], [mean, min, max, ..]) = (&left[..], &words(right)[..]) {
                statistics.insert(
                    name.join(" "),
                    [mean, min, max].map(|word| parse_value(word)),
                );
            }
        } else {
            let cells: Vec<_> = line.split_whitespace().collect();
            let (name, cells) = cells.split_at(cells.len().saturating_sub(columns.len()));
            let numbers: Option<Vec<_>> = cells.iter().map(|cell| parse_value(cell)).collect();
            let Some(numbers) = numbers.filter(|_| !name.is_empty() && !cells.is_empty()) else {
                continue;
            };
            let name = name.join(" ");
            let [mean, min, max] = statistics.remove(&name).unwrap_or_default();
            let extremes = [(0.0, min), (1.0, max)].into_iter();
            let values = (columns.iter().zip(numbers))
                .filter_map(|(quantile, value)| Some(((*quantile)?, value)))
                .chain(extremes.filter_map(|(quantile, value)| Some((quantile, value?))));
            all_series
                .push(Series::new(&name, values.collect(), Some(MILLISECOND)).with_mean(mean));
        }
    }
    all_series
}

/// Pairs each percentile column's probability with the latency in `cells`. Returns nothing if the numbers of titles and cells differ.
fn percentiles_by_title(titles: &[&str], cells: &[&str]) -> Vec<(f64, Value)> {
    let point =
        |(title, cell): (&&str, &&str)| percentile(title).zip(Notation::Unknown.value(cell));
    let columns = titles
        .iter()
        .zip(cells)
        .filter(|_| titles.len() == cells.len());
    columns.filter_map(point).collect()
}

fn mean_by_title(titles: &[&str], cells: &[&str]) -> Option<Value> {
    Notation::Unknown.value(cells.get(titles.iter().position(|title| is_mean(title))?)?)
}

fn is_memtier_header(line: &str) -> bool {
    line.starts_with("Type ") && line.contains(" Ops/sec ") && line.contains(" Avg. Latency")
}

/// Reads the rows of each statistics table, in milliseconds. Titles such as `p99 Latency` have two words.
fn memtier(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut titles) = (Vec::new(), Vec::new());
    for line in lines {
        let cells: Vec<_> = line.split_whitespace().collect();
        if is_memtier_header(line) {
            titles = cells;
            titles.retain(|word| *word != "Latency");
        } else if let Some(name) = cells.first() {
            let values = percentiles_by_title(&titles, &cells);
            all_series.push(
                Series::new(name, values, Some(MILLISECOND))
                    .with_mean(mean_by_title(&titles, &cells)),
            );
        }
    }
    all_series
}

/// Reads each command's percentile distribution and summary. They are merged, because both come from the same histogram.
fn redis_benchmark(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut name, mut has_distribution) = (Vec::<Series>::new(), UNNAMED, false);
    for (index, line) in lines.iter().enumerate() {
        let rest = &lines[index + 1..];
        if let Some(title) = line.strip_suffix(" ======") {
            let command = title.rsplit_once("====== ");
            (name, has_distribution) = (command.map_or(UNNAMED, |(_, name)| name), false);
        } else if *line == REDIS_HEADING {
            all_series.push(Series::new(name, distribution(rest), Some(MILLISECOND)));
            has_distribution = true;
        } else if let (REDIS_SUMMARY, [titles, cells, ..]) = (*line, rest) {
            let values = percentiles_by_title(&words(titles), &words(cells));
            match all_series
                .last_mut()
                .filter(|_| std::mem::take(&mut has_distribution))
            {
                Some(series) => drop(series.values.splice(..0, values)),
                None => all_series.push(Series::new(name, values, Some(MILLISECOND))),
            }
            if let Some(series) = all_series.last_mut() {
                series.mean = mean_by_title(&words(titles), &words(cells));
            }
        }
    }
    for series in &mut all_series {
        // Several rows may round to the same percentile, such as 100.000%. Keep the last of them.
        series.values.reverse();
        series
            .values
            .sort_by(|(left, _), (right, _)| left.total_cmp(right));
        series.values.dedup_by_key(|point| point.0);
    }
    all_series
}

/// Splits a row of a box-drawn table at its vertical bars.
fn boxed_cells(line: &str) -> Vec<&str> {
    line.split(['│', '|']).skip(1).map(str::trim).collect()
}

/// Reads the `Latency` row. Ignores the following table, whose percentiles describe throughput.
fn autocannon(lines: &[&str]) -> Vec<Series> {
    let (mut all_series, mut titles) = (Vec::new(), Vec::new());
    for cells in lines.iter().map(|line| boxed_cells(line)) {
        match cells.first() {
            Some(&"Stat") => titles = cells,
            Some(&"Latency") => all_series.push(
                Series::new(UNNAMED, percentiles_by_title(&titles, &cells), None)
                    .with_mean(mean_by_title(&titles, &cells)),
            ),
            _ => {}
        }
    }
    all_series
}

fn is_spectrum_header(line: &str) -> bool {
    line.trim_start_matches('"').starts_with("Value")
        && line.contains("Percentile")
        && line.contains("TotalCount")
}

/// Parses the leading `value probability` rows of a percentile spectrum. If several rows have the same probability, keeps the last.
fn spectrum(lines: &[&str]) -> Vec<(f64, Value)> {
    let parse_row = |line: &&str| {
        // In space-aligned output, a comma is a locale's decimal separator. Otherwise it separates columns.
        let line = line.replace(',', if line.contains(' ') { "." } else { " " });
        let mut numbers = line.split_whitespace().map(|word| word.parse::<f64>().ok());
        let value = Value::plain(numbers.next()??)?;
        Some((probability(numbers.next()?? * 100.0)?, value))
    };
    let mut rows: Vec<_> = lines.iter().map_while(parse_row).collect();
    rows.reverse();
    rows.dedup_by_key(|row| row.0);
    rows
}

fn hdr_histogram(lines: &[&str]) -> Vec<Series> {
    let header_indices = (0..lines.len()).filter(|index| is_spectrum_header(lines[*index]));
    let series = |index: usize| {
        let unit = lines[index]
            .split("Percentile")
            .next()
            .and_then(|name| Name::new(name).unit());
        Series::new(UNNAMED, spectrum(&lines[index + 1..]), unit)
    };
    header_indices.map(series).collect()
}
