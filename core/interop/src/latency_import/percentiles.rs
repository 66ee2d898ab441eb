//! Percentiles in free text, such as `p50=20ms p99=180ms`.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;
use netsplit_formats::input::InputError;

use super::failures::{self, Failures};
use super::fit::{ExtractedLatencies, quoted_label};
use super::names::TokenizedName;
use super::request::{ImportRequest, exactly_one, number_duplicates};
use super::values::{
    Notation, RawLatency, SECOND, is_interior_quantile, is_mean, parse_percentile,
    parse_unit_suffix,
};

const FORMAT: &str = "a list of percentiles";

/// The percentiles of one metric or run.
#[derive(Default)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) percentiles: Vec<(f64, RawLatency)>,
    /// The unit that the file states for numbers without a unit suffix.
    pub(super) unit: Option<Span>,
    /// The mean that the file states.
    pub(super) mean: Option<RawLatency>,
    /// The failed requests that the percentiles include.
    pub(super) failures: Failures,
    /// The title and text of each percentile that has no latency.
    unparsed_percentiles: Vec<(String, String)>,
}

impl Series {
    pub(super) fn new(name: &str, values: Vec<(f64, RawLatency)>, unit: Option<Span>) -> Self {
        let name = name.to_owned();
        Self { name, percentiles: values, unit, ..Self::default() }
    }

    pub(super) fn with_mean(self, mean: Option<RawLatency>) -> Self {
        Self { mean, ..self }
    }

    /// Records a percentile without a latency. It is reported if this series is selected.
    pub(super) fn add_unparsed_percentile(&mut self, title: &str, text: &str) {
        self.unparsed_percentiles.push((shorten(title), shorten(text)));
    }

    /// Whether the series has a percentile other than the minimum and the maximum.
    pub(super) fn has_percentiles(&self) -> bool {
        self.percentiles.iter().any(|(probability, _)| is_interior_quantile(*probability))
    }
}

/// Extracts the requested series, or else the format's default series.
pub(super) fn extract_series(
    format: &str,
    all_series: &[Series],
    is_default: impl Fn(&str) -> bool,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    if all_series.is_empty() {
        return Err(format!("expected at least two percentiles in {format}, found none").into());
    }
    let names: Vec<&str> = all_series.iter().map(|series| series.name.as_str()).collect();
    let index = request.choose_series(&names, is_default)?;
    let series = &all_series[index];
    let mut extracted = ExtractedLatencies::of_percentiles(
        format,
        &series.percentiles,
        request.resolve_unit(series.unit),
    );
    failures::check(series, all_series, &mut extracted)?;
    extracted.stated_mean =
        series.mean.map(|mean| mean.span_with_default_unit(request.resolve_unit(series.unit).span));
    for (title, text) in &series.unparsed_percentiles {
        if !["", "-", "n/a", "na", "nan", "null"].contains(&text.to_lowercase().as_str()) {
            return Err(format!(
                "expected a latency such as 20ms or 1.5s for {title}, found \"{text}\""
            )
            .into());
        }
        extracted.notes.push(format!("{title} has no value, so it is not used."));
    }
    if all_series.len() > 1 || series.name != DEFAULT_SERIES_NAME {
        let name = quoted_label("series", &number_duplicates(&names)[index]);
        let count_suffix =
            (all_series.len() > 1).then(|| format!(" (one of {})", all_series.len()));
        extracted.selection.push(name + &count_suffix.unwrap_or_default());
    }
    Ok(extracted)
}

/// The placeholder name for a series that the file does not name.
pub(super) const DEFAULT_SERIES_NAME: &str = "run";

/// Splits a line into words, but does not split at a comma inside a number.
pub(super) fn split_words(line: &str) -> Vec<&str> {
    let is_separator = |c: char| c.is_whitespace() || ";=:|[]{}\"*`".contains(c);
    let mut words = Vec::new();
    for piece in line.split(is_separator).map(|piece| piece.trim_matches(',')) {
        let is_number = piece.starts_with(|c: char| c.is_ascii_digit())
            && (Notation::DecimalPoint.parse_latency(piece).is_some()
                || parse_percentile(piece).is_some());
        let parts = piece.split(|c| c == ',' && !is_number);
        let parts = parts.map(|part| part.trim_matches(['(', ')']).trim_end_matches('.'));
        words.extend(parts.filter(|part| !part.is_empty()));
    }
    words
}

/// Parses the value at the start of `words`, and returns it with the number of words consumed. Also accepts oha's units `10 sec` and `10 min`.
pub(super) fn leading_value(words: &[&str]) -> Option<(RawLatency, usize)> {
    let value = Notation::Unknown.parse_latency(words.first()?)?;
    // `1m 5s` and `1 min 5 s` are one value, but in `max 9 min 1ms`, `min` is a label.
    let parse_compound = |length: usize| {
        let parts = words.get(..length)?;
        let has_units = !value.is_unitless()
            || length > 2 && length.is_multiple_of(2) && parse_unit_suffix(parts[1]).is_some();
        Notation::Unknown.parse_latency(&parts.join(" ")).filter(|_| has_units).zip(Some(length))
    };
    if let Some(parsed) = (2..=6).rev().find_map(parse_compound) {
        return Some(parsed);
    }
    let unit_at = |index: usize| {
        let is_label = words.get(index) == Some(&"min")
            && (words.get(index + 1))
                .is_some_and(|next| Notation::Unknown.parse_latency(next).is_some());
        parse_unit_suffix(words.get(index)?).filter(|_| !is_label)
    };
    Some(match (value, unit_at(1), unit_at(2)) {
        (RawLatency::Plain(number), Some(unit), _) => (RawLatency::Time(unit.scaled(number)), 2),
        (RawLatency::Plain(number), None, Some(unit)) if words[1] == "10" => {
            (RawLatency::Time(unit.scaled(number * 10.0)), 3)
        }
        (RawLatency::Time(whole_seconds), ..)
            if whole_seconds >= SECOND && whole_seconds.0.is_multiple_of(SECOND.0) =>
        {
            match words.get(1).and_then(|next| Notation::Unknown.parse_latency(next)) {
                Some(RawLatency::Time(fraction)) if fraction < SECOND => {
                    (RawLatency::Time(whole_seconds + fraction), 2)
                }
                _ => (value, 1),
            }
        }
        _ => (value, 1),
    })
}

/// The percentiles on one line.
#[derive(Default)]
pub(super) struct PercentileLine {
    /// The words before the first statistic.
    pub(super) label: String,
    pub(super) percentiles: Vec<(f64, RawLatency)>,
    pub(super) mean: Option<RawLatency>,
    /// The name of the first percentile that is not followed by a latency.
    percentile_without_value: Option<String>,
}

impl PercentileLine {
    pub(super) fn parse(line: &str) -> Self {
        let line = line.replace(" %", "%").replace("quantiles(", "");
        let mut words = split_words(&line);
        words
            .retain(|word| !matches!(*word, "in" | "percentile" | "Percentile" | "-" | "<" | "->"));
        let is_statistic = |word: &str| {
            parse_percentile(word).is_some()
                || is_mean(word)
                || matches!(word, "stddev" | "count" | "n")
        };
        let label_end = words.iter().position(|word| is_statistic(word));
        let label = words[..label_end.unwrap_or(words.len())].join(" ");
        let mut parsed = Self { label, ..Self::default() };
        let is_about_latency = TokenizedName::new(&parsed.label).is_latency();
        let mut index = 0;
        while let Some(word) = words.get(index) {
            index += 1;
            if is_mean(word) {
                parsed.mean = leading_value(&words[index..]).map(|(value, _)| value);
            }
            // In the middle of a sentence, a percentage is rarely a percentile.
            let is_prose = word.ends_with('%')
                && index > 1
                && parsed.percentiles.is_empty()
                && !is_about_latency;
            let Some(probability) = parse_percentile(word).filter(|_| !is_prose) else {
                continue;
            };
            let latency = leading_value(&words[index..]).filter(|(value, length)| {
                !value.is_unitless()
                    || words.get(index + length).is_none_or(|next| is_statistic(next))
            });
            if let Some((value, length)) = latency {
                parsed.percentiles.push((probability, value));
                index += length;
            } else if is_interior_quantile(probability)
                || words.get(index).is_some_and(|next| next.starts_with(['>', '<', '~']))
            {
                parsed.percentile_without_value.get_or_insert_with(|| shorten(word));
            }
        }
        parsed
    }
}

/// Whether the text is a list of percentiles. Returns false for a list of samples that merely ends with its median.
pub(super) fn is_percentile_list(text: &str) -> bool {
    let lines = text.lines().take(2000);
    let may_name_percentile = |line: &&str| {
        line.contains(['%', 'p', 'P']) || line.to_lowercase().contains("med") || line.contains("th")
    };
    let percentile_count: usize = (lines.clone().filter(may_name_percentile))
        .map(|line| PercentileLine::parse(line).percentiles.len())
        .sum();
    let samples = lines.filter(|line| Notation::DecimalPoint.parse_latency(line.trim()).is_some());
    samples.count() < percentile_count
}

/// Reads percentiles. A heading, another label or a repeated percentile starts another series.
pub(super) fn read(
    text: &str,
    request: &ImportRequest<'_>,
) -> Result<ExtractedLatencies, InputError> {
    request.forbid_column(FORMAT)?;
    let mut all_series: Vec<Series> = Vec::new();
    let mut heading = String::new();
    let mut label = String::new();
    let mut means = Vec::new();
    for (index, text) in text.lines().enumerate() {
        let line = PercentileLine::parse(text);
        let is_continuation =
            line.label.is_empty() && split_words(text).len() > 1 && !all_series.is_empty();
        if let Some(word) = line
            .percentile_without_value
            .filter(|_| !line.percentiles.is_empty() || is_continuation)
        {
            let line_number = index + 1;
            let found = shorten(text.trim());
            return Err(format!(
                "line {line_number}: expected a latency such as 20ms or 1.5s after {word}, found \"{found}\""
            )
            .into());
        }
        let Some((first_probability, _)) = line.percentiles.first() else {
            means.extend(line.mean.map(|mean| (line.label.clone(), mean)));
            if !text.contains(|c: char| c.is_ascii_digit()) && text.contains(char::is_alphabetic) {
                heading = line.label;
            }
            continue;
        };
        let continues_series = all_series.last().is_some_and(|series| {
            let is_repeated = series
                .percentiles
                .iter()
                .take(200)
                .any(|(probability, _)| probability == first_probability);
            heading.is_empty() && !is_repeated && (line.label == label || line.label.is_empty())
        });
        if !continues_series {
            let name = format!("{heading} {}", line.label);
            let name =
                Some(name.trim()).filter(|name| !name.is_empty()).unwrap_or(DEFAULT_SERIES_NAME);
            all_series.push(Series::new(name, Vec::new(), TokenizedName::new(name).unit()));
            (heading, label) = (String::new(), line.label);
        }
        if let Some(series) = all_series.last_mut() {
            series.percentiles.extend(line.percentiles);
            series.mean = series.mean.or(line.mean);
        }
    }
    if all_series.len() > 1 {
        all_series.retain(Series::has_percentiles);
    }
    // Use a mean on its own line only if there is a single series. Otherwise it could belong to the series above or below.
    if let [series] = &mut all_series[..] {
        let mean = exactly_one(means.iter().filter(|(name, _)| *name == label));
        series.mean = series.mean.or(mean.map(|(_, mean)| *mean));
    }
    extract_series(FORMAT, &all_series, |_| false, request)
}
