//! Histograms and summaries in the Prometheus and `OpenMetrics` text formats.

use std::collections::BTreeMap;

use netsplit_base::params::{counted, shorten};
use netsplit_base::time::Span;
use netsplit_formats::input::{InputError, ambiguous};

use super::failures::OutcomeField;
use super::fit::{ExtractedLatencies, quoted_label};
use super::names::TokenizedName;
use super::request::{ImportRequest, ambiguous_unit_error, exactly_one, not_found_error};
use super::stream::Input;
use super::values::{MILLISECOND, RawLatency, SECOND, percent_to_probability};

/// Maximum number of series of histograms and summaries that match the selection.
const MAX_SERIES: usize = 20_000;

/// Maximum total size of the matching series' lines, in bytes.
const MAX_KEPT_BYTES: usize = 64_000_000;

/// Maximum number of buckets or quantiles in a series.
const MAX_BUCKETS: usize = 1000;

/// Prefixes of the metrics that client libraries add about their runtime.
const RUNTIME_PREFIXES: [&str; 5] = ["go_", "jvm_", "nodejs_", "python_", "process_"];

/// Bucket probabilities are rounded to multiples of `1 / PROBABILITY_STEPS`.
const PROBABILITY_STEPS: f64 = 1e6;

/// A line with a metric name, labels and a value.
struct Sample<'a> {
    name: &'a str,
    labels: BTreeMap<&'a str, &'a str>,
    value: f64,
}

/// Splits `a="b",c="d"} rest` into its labels and the rest. Values keep their escapes; quotes are optional.
fn parse_labels(text: &str) -> Option<(BTreeMap<&str, &str>, &str)> {
    let mut labels = BTreeMap::new();
    let mut rest = text;
    loop {
        rest = rest.trim_start_matches([',', ' ']);
        if rest.is_empty() || rest.starts_with('}') {
            return Some((labels, rest.trim_start_matches('}')));
        }
        let (key, tail) = rest.split_once('=')?;
        let (value, tail) = if let Some(tail) = tail.trim_start().strip_prefix('"') {
            let mut is_escaped = false;
            tail.split_once(|c| {
                let is_end = c == '"' && !is_escaped;
                is_escaped = c == '\\' && !is_escaped;
                is_end
            })?
        } else {
            tail.split_at(tail.find([',', '}']).unwrap_or(tail.len()))
        };
        labels.insert(key.trim(), value);
        rest = tail;
    }
}

impl<'a> Sample<'a> {
    /// Reads a line. A timestamp or exemplar after the value is ignored.
    fn parse(line: &'a str) -> Option<Self> {
        let (name, rest) = line.split_once('{')?;
        let name = name.trim_end();
        let is_name_char = |c: char| c.is_ascii_alphanumeric() || "_:.".contains(c);
        let (labels, rest) = parse_labels(rest).filter(|_| name.chars().all(is_name_char))?;
        let value = rest.split_whitespace().next()?.parse().ok()?;
        Some(Self { name, labels, value })
    }

    /// Removes the `le` or `quantile` label, and returns the metric's name, its kind and that label's value.
    fn take_bound(&mut self) -> Option<(&'a str, MetricKind, f64)> {
        let (name, kind, label) = match self.name.strip_suffix("_bucket") {
            Some(name) => (name, MetricKind::Histogram, "le"),
            None if self.labels.contains_key("le") => (self.name, MetricKind::Histogram, "le"),
            None => (self.name, MetricKind::Summary, "quantile"),
        };
        let bound: f64 = self.labels.remove(label)?.parse().ok()?;
        (bound >= 0.0).then_some((name, kind, bound.abs()))
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum MetricKind {
    Histogram,
    Summary,
}

/// Sample values keyed by the bit pattern of their bucket bound or quantile. Non-negative floats sort in the same order as their bits.
type ValuesByBound = BTreeMap<u64, f64>;

/// The series of one metric, by their labels.
#[derive(Default)]
struct MetricFamily {
    histograms: BTreeMap<String, ValuesByBound>,
    summaries: BTreeMap<String, ValuesByBound>,
    /// Whether a series appears more than once, as happens when the input holds several scrapes.
    has_duplicate_series: bool,
    /// Whether series of failed requests were left out.
    has_failures: bool,
}

/// The series that match `--series`: `name`, `name{label="value"}` or `label=value`.
#[derive(Default)]
struct Scrape<'a> {
    selected_name: &'a str,
    selected_labels: BTreeMap<&'a str, &'a str>,
    families: BTreeMap<String, MetricFamily>,
    /// Some series that do not match, to suggest in an error.
    suggested_series: Vec<String>,
    series_count: usize,
    kept_bytes: usize,
}

pub(super) fn is_prometheus_text(text: &str) -> bool {
    text.lines().map(str::trim).any(|line| {
        line.starts_with("# TYPE ")
            || Sample::parse(line).is_some_and(|mut sample| sample.take_bound().is_some())
    })
}

pub(super) fn read(
    input: Input<'_>,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    request.forbid_column("Prometheus metrics")?;
    let mut scrape = Scrape::new(request.series.unwrap_or_default())?;
    input.for_each_line(|line_number, line| {
        let result = scrape.add_line(line);
        result.map_err(|problem| format!("line {line_number}: {problem}").into())
    })?;
    let (name, family) = scrape.choose_family(request)?;
    let (format, (values, mut amount)) = if family.histograms.is_empty() {
        ("a Prometheus summary", summary_quantiles(name, &family.summaries)?)
    } else {
        ("a Prometheus histogram", histogram_quantiles(name, &family.histograms)?)
    };
    let mut metric_unit = stated_unit(name);
    let mut notes = Vec::new();
    if metric_unit.is_none() && request.unit.is_none() {
        if values.iter().any(|(_, value)| value.span_with_default_unit(SECOND) > SECOND * 60) {
            let name = shorten(name);
            let problem = format!(
                "the metric name {name} has no unit, and its values are too high to be seconds"
            );
            return Err(ambiguous_unit_error(problem));
        }
        notes.push(
            "The metric name has no unit, so seconds are assumed; use --unit to set another unit."
                .to_owned(),
        );
        metric_unit = Some(SECOND);
    }
    if family.has_duplicate_series {
        amount += " (the last of several scrapes)";
    }
    if family.has_failures {
        amount += ", the series of failed requests left out";
    }
    let mut extracted =
        ExtractedLatencies::of_percentiles(format, &values, request.resolve_unit(metric_unit));
    extracted.selection.push(quoted_label("metric", name));
    let filter = request.series.filter(|_| !scrape.selected_labels.is_empty());
    extracted.selection.extend(filter.map(|filter| quoted_label("series", filter)));
    (extracted.count_summary, extracted.notes) = (amount, notes);
    Ok(extracted)
}

fn stated_unit(name: &str) -> Option<Span> {
    let is_envoy_timer = name.starts_with("envoy_") && name.ends_with("_time");
    TokenizedName::new(name).unit().or(is_envoy_timer.then_some(MILLISECOND))
}

impl<'a> Scrape<'a> {
    fn new(selector: &'a str) -> Result<Self, String> {
        let (name, rest) = match selector.split_once('{') {
            Some(parts) => parts,
            None if selector.contains('=') => ("", selector),
            None => (selector, ""),
        };
        let (labels, _) = parse_labels(rest).ok_or_else(|| {
            let found = shorten(selector);
            format!("--series: expected a Prometheus selector such as name{{label=\"value\"}}, found \"{found}\"")
        })?;
        let name = name.trim().trim_end_matches("_bucket");
        Ok(Self { selected_name: name, selected_labels: labels, ..Self::default() })
    }

    fn add_line(&mut self, line: &str) -> Result<(), String> {
        if line.starts_with('#') {
            return Ok(());
        }
        let parsed =
            Sample::parse(line).and_then(|mut sample| Some((sample.take_bound()?, sample)));
        let Some(((name, kind, bound), sample)) = parsed else {
            if line.contains("_bucket{") && line.contains("le=\"") && !line.contains("le=\"-") {
                let found = shorten(line);
                return Err(format!(
                    "expected a bucket such as name_bucket{{le=\"0.1\"}} 240, found \"{found}\""
                ));
            }
            return Ok(());
        };
        let pairs = sample.labels.iter().map(|(key, value)| format!("{key}=\"{value}\""));
        let labels = format!("{{{}}}", pairs.collect::<Vec<_>>().join(","));
        let labels_match =
            self.selected_labels.iter().all(|(key, value)| sample.labels.get(key) == Some(value));
        if !labels_match || !(self.selected_name.is_empty() || self.selected_name == name) {
            let suggestion = format!("{name}{}", if labels_match { "" } else { &labels });
            if self.suggested_series.len() < 100
                && suggestion.len() < 1000
                && !self.suggested_series.contains(&suggestion)
            {
                self.suggested_series.push(suggestion);
            }
            return Ok(());
        }
        let family = self.families.entry(name.to_owned()).or_default();
        let selects_outcome =
            self.selected_labels.keys().any(|key| OutcomeField::named(key).is_some());
        let is_failure = |(key, value): (&&str, &&str)| {
            OutcomeField::named(key).is_some_and(|field| field.is_failure(value))
        };
        if !selects_outcome && sample.labels.iter().any(is_failure) {
            family.has_failures = true;
            return Ok(());
        }
        let by_labels = match kind {
            MetricKind::Histogram => &mut family.histograms,
            MetricKind::Summary => &mut family.summaries,
        };
        let bounds = by_labels.entry(labels).or_default();
        self.series_count += usize::from(bounds.is_empty());
        match bounds.insert(bound.to_bits(), sample.value) {
            Some(_) => family.has_duplicate_series = true,
            None => self.kept_bytes += line.len(),
        }
        if bounds.len() > MAX_BUCKETS {
            return Err(format!("a series has more than {MAX_BUCKETS} histogram buckets"));
        }
        if self.series_count > MAX_SERIES || self.kept_bytes > MAX_KEPT_BYTES {
            return Err(format!(
                "the histograms and summaries exceed the limit of {MAX_SERIES} series or {MAX_KEPT_BYTES} bytes; select fewer with --series"
            ));
        }
        Ok(())
    }

    /// Chooses the requested metric, or else the only latency metric with observations. Runtime metrics are never the default.
    fn choose_family(
        &self,
        request: &ImportRequest<'_>,
    ) -> Result<(&str, &MetricFamily), InputError> {
        let has_data = |family: &MetricFamily| {
            let series = family.histograms.values().chain(family.summaries.values());
            series.flat_map(ValuesByBound::values).any(|value| *value > 0.0)
        };
        let families = self.families.iter().filter(|(_, family)| has_data(family));
        let families: Vec<_> = families.map(|(name, family)| (name.as_str(), family)).collect();
        if families.is_empty() {
            return Err(match request.series.filter(|_| self.families.is_empty()) {
                Some(selector) => {
                    not_found_error("series", selector, self.suggested_series.clone())
                }
                None => "the input has no Prometheus histogram or summary with any observations of successful requests"
                    .to_owned()
                    .into(),
            });
        }
        let is_latency = |name: &str| {
            let is_runtime = RUNTIME_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
            let is_time = stated_unit(name).is_some() || TokenizedName::new(name).is_latency();
            let is_only_candidate =
                families.len() == 1 && !TokenizedName::new(name).is_non_latency();
            !self.selected_name.is_empty() || (!is_runtime && (is_time || is_only_candidate))
        };
        let latency_families: Vec<_> =
            families.iter().copied().filter(|(name, _)| is_latency(name)).collect();
        exactly_one(latency_families.iter().copied()).ok_or_else(|| {
            let problem = format!("expected one latency metric, found {}", latency_families.len());
            let candidates =
                if latency_families.is_empty() { &families } else { &latency_families };
            let names = candidates.iter().map(|(name, _)| (*name).to_owned());
            ambiguous(problem, "series", names.collect())
        })
    }
}

/// Percentiles, with a description of how much data they are based on.
type Quantiles = (Vec<(f64, RawLatency)>, String);

fn ambiguous_series_error<'a>(
    problem: String,
    name: &str,
    labels: impl Iterator<Item = &'a String>,
) -> InputError {
    let values = labels.map(|labels| format!("{name}{labels}"));
    ambiguous(problem, "series", values.collect())
}

/// The quantiles of the only series with observations. Quantiles of several series cannot be combined.
fn summary_quantiles(
    name: &str,
    by_labels: &BTreeMap<String, ValuesByBound>,
) -> Result<Quantiles, InputError> {
    let observed_series =
        by_labels.iter().filter(|(_, bounds)| bounds.values().any(|value| *value > 0.0));
    let Some((_, bounds)) = exactly_one(observed_series.clone()) else {
        let count = observed_series.clone().count();
        let problem = format!(
            "the Prometheus summary has {count} series, and quantiles of different series cannot be combined"
        );
        return Err(ambiguous_series_error(
            problem,
            name,
            observed_series.map(|(labels, _)| labels),
        ));
    };
    let point = |(bound, value): (&u64, &f64)| {
        percent_to_probability(f64::from_bits(*bound) * 100.0).zip(RawLatency::unitless(*value))
    };
    let values: Vec<_> = bounds.iter().filter_map(point).collect();
    let used_count = values.len();
    let skipped_count = bounds.len() - values.len();
    let count_summary =
        format!("{} used, {skipped_count} skipped", counted(used_count as u64, "quantile"));
    Ok((values, count_summary))
}

/// Adds up the series, bucket by bucket.
fn histogram_quantiles(
    name: &str,
    by_labels: &BTreeMap<String, ValuesByBound>,
) -> Result<Quantiles, InputError> {
    let mut bucket_totals = ValuesByBound::new();
    for (labels, bounds) in by_labels {
        let series_name = || shorten(&format!("{name}{labels}"));
        if !bounds.contains_key(&f64::INFINITY.to_bits()) {
            return Err(format!(
                "the histogram {} has no le=\"+Inf\" bucket, which gives the total count",
                series_name()
            )
            .into());
        }
        if !bounds.values().is_sorted()
            || !bounds.values().all(|count| RawLatency::unitless(*count).is_some())
        {
            return Err(format!(
                "the bucket counts of the histogram {} are invalid or decreasing; Prometheus bucket counts must be cumulative",
                series_name()
            )
            .into());
        }
        if !bucket_totals.is_empty() && !bucket_totals.keys().eq(bounds.keys()) {
            let problem = "the series of this histogram cannot be combined, because their bucket boundaries differ";
            return Err(ambiguous_series_error(problem.to_owned(), name, by_labels.keys()));
        }
        for (bound, count) in bounds {
            *bucket_totals.entry(*bound).or_default() += count;
        }
    }
    let total = bucket_totals.pop_last().map_or(0.0, |(_, total)| total);
    let count_summary = format!(
        "{} series added up, {} with {total} observations",
        by_labels.len(),
        counted(bucket_totals.len() as u64 + 1, "bucket")
    );
    Ok((cumulative_points(&bucket_totals, total), count_summary))
}

/// Converts cumulative bucket counts into distribution points. Empty buckets get no probability, so the next non-empty bucket starts at their upper
/// bound.
fn cumulative_points(counts: &ValuesByBound, total: f64) -> Vec<(f64, RawLatency)> {
    let mut points: Vec<(f64, f64)> = Vec::new();
    let mut previous_steps = 0.0;
    let mut lower_bound = 0.0;
    for (bound, count) in counts {
        let upper_bound = f64::from_bits(*bound);
        let steps = (count / total * PROBABILITY_STEPS).round();
        if steps > previous_steps {
            match points.last().copied() {
                None => points.push((0.0, lower_bound)),
                Some((_, end)) if end < lower_bound && steps > previous_steps + 1.0 => {
                    points.push((previous_steps + 1.0, lower_bound));
                }
                Some(_) => {}
            }
            points.push((steps, upper_bound));
            previous_steps = steps;
        }
        lower_bound = upper_bound;
    }
    // Observations in the `+Inf` bucket start at the last finite bound.
    if previous_steps + 1.0 < PROBABILITY_STEPS
        && points.last().is_some_and(|(_, end)| *end < lower_bound)
    {
        points.push((previous_steps + 1.0, lower_bound));
    }
    let points = points.into_iter();
    points.map(|(steps, limit)| (steps / PROBABILITY_STEPS, RawLatency::Plain(limit))).collect()
}
