//! The text reports of load generators.

use std::collections::BTreeMap;

use super::failures::{self, Failures};
use super::fit::{COORDINATED_OMISSION_WARNING, ExtractedLatencies};
use super::fortio;
use super::names::TokenizedName;
use super::percentiles::{
    DEFAULT_SERIES_NAME, PercentileLine, Series, extract_series, leading_value, split_words,
};
use super::request::ImportRequest;
use super::values::{
    MILLISECOND, Notation, RawLatency, is_mean, parse_percentile, percent_to_probability,
};
use netsplit_formats::input::InputError;

/// A tool whose report can be read.
pub(super) struct Tool {
    format: &'static str,
    /// Recognises a trimmed line that only this tool prints.
    is_marker: fn(&str) -> bool,
    /// Finds the series in the trimmed lines of a report.
    parse: fn(&[&str]) -> Vec<Series>,
    is_closed_loop: bool,
}

const WRK_FORMAT: &str = "a wrk report";
const LOCUST_FORMAT: &str = "a Locust report";
const WRK2_RECORDED: &str = "recorded";

/// The metrics of k6 that measure a whole request.
pub(super) const K6_REQUEST_METRICS: [&str; 2] = ["http_req_duration", "grpc_req_duration"];

static TOOLS: [Tool; 14] = [
    Tool {
        format: "a Fortio report",
        is_marker: fortio::is_marker,
        parse: fortio::parse_text_report,
        is_closed_loop: true,
    },
    Tool {
        format: "a k6 summary",
        is_marker: |line| parse_k6_trend(line).is_some(),
        parse: |lines| lines.iter().filter_map(|line| parse_k6_trend(line)).collect(),
        is_closed_loop: true,
    },
    Tool {
        format: "a vegeta report",
        is_marker: |line| parse_vegeta(line).is_some(),
        parse: |lines| lines.iter().filter_map(|line| parse_vegeta(line)).collect(),
        is_closed_loop: false,
    },
    Tool {
        format: "a wrk2 report",
        is_marker: |line| line.starts_with("Latency Distribution (HdrHistogram"),
        parse: parse_wrk,
        is_closed_loop: false,
    },
    Tool {
        format: WRK_FORMAT,
        is_marker: |line| line.starts_with("Thread Stats") && line.contains("Stdev"),
        parse: parse_wrk,
        is_closed_loop: true,
    },
    Tool {
        format: "an ab report",
        is_marker: |line| line.starts_with(AB_HEADING),
        parse: parse_apache_bench,
        is_closed_loop: true,
    },
    Tool {
        format: "a ghz report",
        is_marker: |line| line.starts_with("50 % in "),
        parse: parse_hey_or_oha,
        is_closed_loop: true,
    },
    Tool {
        format: "a hey report",
        is_marker: |line| line == HEY_HEADING,
        parse: parse_hey_or_oha,
        is_closed_loop: true,
    },
    Tool {
        format: "an oha report",
        is_marker: |line| line == OHA_HEADING,
        parse: parse_hey_or_oha,
        is_closed_loop: true,
    },
    Tool {
        format: LOCUST_FORMAT,
        is_marker: |line| locust_columns(line).is_some(),
        parse: parse_locust,
        is_closed_loop: true,
    },
    Tool {
        format: "a memtier_benchmark report",
        is_marker: is_memtier_header,
        parse: parse_memtier,
        is_closed_loop: true,
    },
    Tool {
        format: "a redis-benchmark report",
        is_marker: |line| line == REDIS_HEADING || line == REDIS_SUMMARY,
        parse: parse_redis_benchmark,
        is_closed_loop: true,
    },
    Tool {
        format: "an autocannon report",
        is_marker: |line| split_table_row(line).starts_with(&AUTOCANNON_TITLES),
        parse: parse_autocannon,
        is_closed_loop: true,
    },
    Tool {
        format: "HdrHistogram percentiles",
        is_marker: is_spectrum_header,
        parse: parse_hdr_histogram,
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
pub(super) fn detect_tool(text: &str) -> Option<&'static Tool> {
    let has_marker = |tool: &&Tool| text.lines().any(|line| (tool.is_marker)(line.trim()));
    TOOLS.iter().find(has_marker)
}

impl Tool {
    pub(super) fn read(
        &self,
        text: &str,
        request: &ImportRequest<'_>,
    ) -> Result<ExtractedLatencies, InputError> {
        request.forbid_column(self.format)?;
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let lines: Vec<_> = lines.collect();
        let mut all_series = (self.parse)(&lines);
        failures::assign(&failures::in_text_report(&lines), &mut all_series);
        all_series.retain(Series::has_percentiles);
        if all_series.is_empty() && self.format == WRK_FORMAT {
            let problem = "the wrk report has no latency distribution; run wrk with --latency";
            return Err(problem.to_owned().into());
        }
        let is_default = |name: &str| {
            K6_REQUEST_METRICS.contains(&name)
                || name == WRK2_RECORDED
                || name == fortio::MAIN_HISTOGRAM_NAMES[0]
                || TokenizedName::new(name).is_total()
        };
        let mut extracted = extract_series(self.format, &all_series, is_default, request)?;
        if self.format == LOCUST_FORMAT || self.format == WRK_FORMAT {
            extracted.widen_min_and_max();
        }
        if self.is_closed_loop {
            extracted.notes.push(COORDINATED_OMISSION_WARNING.to_owned());
        }
        Ok(extracted)
    }
}

/// Reads `http_req_duration....: avg=52ms min=11ms med=44ms max=610ms p(90)=97ms`.
fn parse_k6_trend(line: &str) -> Option<Series> {
    let (prefix, _) = line.split_once('=')?;
    let (name, _) = prefix.rsplit_once(": ")?;
    if !name.ends_with("..") && !K6_REQUEST_METRICS.iter().any(|metric| name.ends_with(metric)) {
        return None;
    }
    let PercentileLine { percentiles: values, mean, .. } =
        PercentileLine::parse(&line[name.len() + 1..]);
    let name = name.trim_end_matches('.').trim_start_matches(['✓', '✗', ' ']);
    // A CI log puts a timestamp or a container's name before each line.
    let metric = name.rsplit(' ').next().filter(|_| !name.contains('{'));
    let series = Series::new(metric.unwrap_or(name), values, None).with_mean(mean);
    series.has_percentiles().then_some(series)
}

/// Reads `Latencies [min, mean, 50, 90, 95, 99, max] 1ms, 3ms, ...`. Older versions have fewer columns.
fn parse_vegeta(line: &str) -> Option<Series> {
    let (_, rest) = line.split_once("Latencies")?;
    let (labels, times) = rest.trim_start().strip_prefix('[')?.split_once(']')?;
    let parse_point = |(label, time): (&str, &str)| {
        let quantile =
            parse_percentile(label).or_else(|| percent_to_probability(label.parse().ok()?))?;
        Some((quantile, Notation::Unknown.parse_latency(time)?))
    };
    let columns = split_words(labels).into_iter().zip(split_words(times));
    Some(
        Series::new(DEFAULT_SERIES_NAME, columns.filter_map(parse_point).collect(), None)
            .with_mean(mean_by_title(&split_words(labels), &split_words(times))),
    )
}

/// Parses the leading lines that each start with a percentage and its latency.
fn parse_distribution(lines: &[&str]) -> Vec<(f64, RawLatency)> {
    let parse_row = |line: &&str| {
        let line = line.trim_end_matches("(longest request)");
        let is_row = line.starts_with(|c: char| c.is_ascii_digit()) && line.contains('%');
        is_row.then(|| PercentileLine::parse(line).percentiles)
    };
    lines.iter().map_while(parse_row).flatten().collect()
}

/// Reads the distributions of wrk and wrk2. wrk2 also prints a detailed percentile spectrum in milliseconds, which supplies the points below the
/// median.
fn parse_wrk(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::<Series>::new();
    let mut max = None;
    let mut mean = None;
    for (index, line) in lines.iter().enumerate() {
        let rest = &lines[index + 1..];
        if line.starts_with("Latency Distribution") {
            let mut values = parse_distribution(rest);
            let name = if line.contains("Uncorrected") {
                "uncorrected"
            } else if line.contains("Recorded") {
                WRK2_RECORDED
            } else {
                values.extend(max.take().map(|max| (1.0, max)));
                DEFAULT_SERIES_NAME
            };
            all_series.push(Series::new(name, values, None).with_mean(mean.take()));
        } else if let ["Latency", average, _, maximum, _] = split_words(line)[..] {
            mean = Notation::Unknown.parse_latency(average);
            max = Notation::Unknown.parse_latency(maximum);
        } else if is_spectrum_header(line)
            && let Some(series) = all_series.last_mut()
            && let Some((first_quantile, RawLatency::Time(first_latency))) =
                series.percentiles.first().copied()
        {
            let lower_points =
                parse_spectrum(rest).into_iter().filter(|(quantile, _)| *quantile < first_quantile);
            let capped_latency = |value: RawLatency| {
                RawLatency::Time(value.span_with_default_unit(MILLISECOND).min(first_latency))
            };
            series
                .percentiles
                .extend(lower_points.map(|(quantile, value)| (quantile, capped_latency(value))));
        }
    }
    all_series
}

/// Reads ab's percentiles, and the minimum from its `Total:` row.
fn parse_apache_bench(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::new();
    let mut min = None;
    let mut mean = None;
    for (index, line) in lines.iter().enumerate() {
        if let Some(times) = line.strip_prefix("Total:") {
            [min, mean] =
                [0, 1].map(|index| Notation::Unknown.parse_latency(split_words(times).get(index)?));
        } else if line.starts_with(AB_HEADING) {
            let mut values = parse_distribution(&lines[index + 1..]);
            values.extend(min.take().map(|min| (0.0, min)));
            all_series.push(
                Series::new(DEFAULT_SERIES_NAME, values, Some(MILLISECOND)).with_mean(mean.take()),
            );
        }
    }
    all_series
}

/// Reads each latency distribution, and takes its minimum and maximum from the preceding `Fastest` and `Slowest` lines.
fn parse_hey_or_oha(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::new();
    let mut extremes = Vec::new();
    let mut mean = None;
    for (index, line) in lines.iter().enumerate() {
        if let Some((label @ ("Fastest" | "Slowest"), time)) = line.split_once(':') {
            let value = leading_value(&split_words(time)).map(|(value, _)| value);
            extremes.extend(parse_percentile(label).zip(value));
        } else if line.starts_with("Average:") {
            mean = PercentileLine::parse(line).mean;
        } else if [HEY_HEADING, OHA_HEADING].contains(line) {
            let mut values = parse_distribution(&lines[index + 1..]);
            // With too few requests for a percentile, hey prints "0% in 0.0000 secs" in its place.
            values.retain(|(quantile, _)| *quantile > 0.0);
            values.append(&mut extremes);
            all_series.push(Series::new(DEFAULT_SERIES_NAME, values, None).with_mean(mean.take()));
        }
    }
    all_series
}

/// The columns after `Name` in the header of Locust's percentile table: a probability, or `None` for the request count.
fn locust_columns(line: &str) -> Option<Vec<Option<f64>>> {
    let is_header = line.contains("# reqs") && line.contains('%') && !line.contains(['|', ',']);
    let (_, columns) = line.split_once("Name ").filter(|_| is_header)?;
    let columns = columns.split_whitespace().filter(|word| *word != "#");
    Some(columns.map(parse_percentile).collect())
}

/// Reads the rows of Locust's percentile table, each with the minimum and maximum from the statistics table before it.
fn parse_locust(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::new();
    let mut columns = Vec::new();
    let mut statistics = BTreeMap::new();
    let parse_value = |word: &str| Notation::Unknown.parse_latency(word);
    for line in lines.iter().filter(|line| !line.starts_with("--")) {
        if let Some(header) = locust_columns(line) {
            columns = header;
        } else if let Some((left, right)) = line.split_once('|') {
            let left: Vec<_> = left.split_whitespace().collect();
            if let ([name @ .., total, failed], [mean, min, max, ..]) =
                (&left[..], &split_words(right)[..])
            {
                let times = [mean, min, max].map(|word| parse_value(word));
                statistics.insert(name.join(" "), (times, Failures::of_counts(failed, total)));
            }
        } else {
            let cells: Vec<_> = line.split_whitespace().collect();
            let (name, cells) = cells.split_at(cells.len().saturating_sub(columns.len()));
            let numbers: Option<Vec<_>> = cells.iter().map(|cell| parse_value(cell)).collect();
            let Some(numbers) = numbers.filter(|_| !name.is_empty() && !cells.is_empty()) else {
                continue;
            };
            let name = name.join(" ");
            let ([mean, min, max], failures) = statistics.remove(&name).unwrap_or_default();
            let extremes = [(0.0, min), (1.0, max)].into_iter();
            let values = (columns.iter().zip(numbers))
                .filter_map(|(quantile, value)| Some(((*quantile)?, value)))
                .chain(extremes.filter_map(|(quantile, value)| Some((quantile, value?))));
            let mut series =
                Series::new(&name, values.collect(), Some(MILLISECOND)).with_mean(mean);
            series.failures = failures;
            all_series.push(series);
        }
    }
    all_series
}

/// Pairs each percentile column's probability with the latency in `cells`. Returns nothing if the numbers of titles and cells differ.
fn percentiles_by_title(titles: &[&str], cells: &[&str]) -> Vec<(f64, RawLatency)> {
    let parse_point = |(title, cell): (&&str, &&str)| {
        parse_percentile(title).zip(Notation::Unknown.parse_latency(cell))
    };
    let columns = titles.iter().zip(cells).filter(|_| titles.len() == cells.len());
    columns.filter_map(parse_point).collect()
}

fn mean_by_title(titles: &[&str], cells: &[&str]) -> Option<RawLatency> {
    Notation::Unknown.parse_latency(cells.get(titles.iter().position(|title| is_mean(title))?)?)
}

fn is_memtier_header(line: &str) -> bool {
    line.starts_with("Type ") && line.contains(" Ops/sec ") && line.contains(" Avg. Latency")
}

/// Reads the rows of each statistics table, in milliseconds. Titles such as `p99 Latency` have two words.
fn parse_memtier(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::new();
    let mut titles = Vec::new();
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
fn parse_redis_benchmark(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::<Series>::new();
    let mut name = DEFAULT_SERIES_NAME;
    let mut has_distribution = false;
    for (index, line) in lines.iter().enumerate() {
        let rest = &lines[index + 1..];
        if let Some(title) = line.strip_suffix(" ======") {
            let command = title.rsplit_once("====== ");
            (name, has_distribution) =
                (command.map_or(DEFAULT_SERIES_NAME, |(_, name)| name), false);
        } else if *line == REDIS_HEADING {
            all_series.push(Series::new(name, parse_distribution(rest), Some(MILLISECOND)));
            has_distribution = true;
        } else if let (REDIS_SUMMARY, [titles, cells, ..]) = (*line, rest) {
            let values = percentiles_by_title(&split_words(titles), &split_words(cells));
            match all_series.last_mut().filter(|_| std::mem::take(&mut has_distribution)) {
                Some(series) => drop(series.percentiles.splice(..0, values)),
                None => all_series.push(Series::new(name, values, Some(MILLISECOND))),
            }
            if let Some(series) = all_series.last_mut() {
                series.mean = mean_by_title(&split_words(titles), &split_words(cells));
            }
        }
    }
    for series in &mut all_series {
        // Several rows may round to the same percentile, such as 100.000%. Keep the last of them.
        series.percentiles.reverse();
        series.percentiles.sort_by(|(left, _), (right, _)| left.total_cmp(right));
        series.percentiles.dedup_by_key(|point| point.0);
    }
    all_series
}

/// Splits a row of a box-drawn table at its vertical bars.
fn split_table_row(line: &str) -> Vec<&str> {
    line.split(['│', '|']).skip(1).map(str::trim).collect()
}

/// Reads the `Latency` row. Ignores the following table, whose percentiles describe throughput.
fn parse_autocannon(lines: &[&str]) -> Vec<Series> {
    let mut all_series = Vec::new();
    let mut titles = Vec::new();
    for cells in lines.iter().map(|line| split_table_row(line)) {
        match cells.first() {
            Some(&"Stat") => titles = cells,
            Some(&"Latency") => all_series.push(
                Series::new(DEFAULT_SERIES_NAME, percentiles_by_title(&titles, &cells), None)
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
fn parse_spectrum(lines: &[&str]) -> Vec<(f64, RawLatency)> {
    let parse_row = |line: &&str| {
        // In space-aligned output, a comma is a locale's decimal separator. Otherwise it separates columns.
        let line = line.replace(',', if line.contains(' ') { "." } else { " " });
        let mut numbers = line.split_whitespace().map(|word| word.parse::<f64>().ok());
        let value = RawLatency::unitless(numbers.next()??)?;
        Some((percent_to_probability(numbers.next()?? * 100.0)?, value))
    };
    let mut rows: Vec<_> = lines.iter().map_while(parse_row).collect();
    rows.reverse();
    rows.dedup_by_key(|row| row.0);
    rows
}

fn parse_hdr_histogram(lines: &[&str]) -> Vec<Series> {
    let header_indices = (0..lines.len()).filter(|index| is_spectrum_header(lines[*index]));
    let series = |index: usize| {
        let unit = lines[index]
            .split("Percentile")
            .next()
            .and_then(|name| TokenizedName::new(name).unit());
        Series::new(DEFAULT_SERIES_NAME, parse_spectrum(&lines[index + 1..]), unit)
    };
    header_indices.map(series).collect()
}
