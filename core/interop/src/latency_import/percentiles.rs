//! Percentiles in free text, such as `p50=20ms p99=180ms`.

use netsplit_base::params::shorten;
use netsplit_base::time::Span;

use super::fit::{Extracted, quoted};
use super::names::Name;
use super::request::{Request, number_duplicates, only};
use super::values::{Notation, SECOND, Value, is_interior_quantile, is_mean, percentile, suffix};
use crate::input::Refusal;

const FORMAT: &str = "a list of percentiles";

/// The percentiles of one metric or run.
#[derive(Default)]
pub(super) struct Series {
    pub(super) name: String,
    pub(super) values: Vec<(f64, Value)>,
    /// The unit that the file states for numbers without a unit suffix.
    pub(super) unit: Option<Span>,
    /// The mean that the file states.
    pub(super) mean: Option<Value>,
    /// The title and text of each percentile that has no latency.
    unread: Vec<(String, String)>,
}

impl Series {
    pub(super) fn new(name: &str, values: Vec<(f64, Value)>, unit: Option<Span>) -> Self {
        let name = name.to_owned();
        Self {
            name,
            values,
            unit,
            ..Self::default()
        }
    }

    pub(super) fn with_mean(self, mean: Option<Value>) -> Self {
        Self { mean, ..self }
    }

    /// Records a percentile without a latency. It is reported if this series is selected.
    pub(super) fn add_unread(&mut self, title: &str, text: &str) {
        self.unread.push((shorten(title), shorten(text)));
    }

    /// Whether the series has a percentile other than the minimum and the maximum.
    pub(super) fn has_percentiles(&self) -> bool {
        self.values
            .iter()
            .any(|(probability, _)| is_interior_quantile(*probability))
    }
}

/// Extracts the requested series, or else the format's default series.
pub(super) fn select(
    format: &str,
    all_series: &[Series],
    is_default: impl Fn(&str) -> bool,
    request: &Request<'_>,
) -> Result<Extracted, Refusal> {
    if all_series.is_empty() {
        return Err(format!("expected at least two percentiles in {format}, found none").into());
    }
    let names: Vec<&str> = all_series
        .iter()
        .map(|series| series.name.as_str())
        .collect();
    let index = request.choose_series(&names, is_default)?;
    let series = &all_series[index];
    let mut extracted = Extracted::percentiles(format, &series.values, request.unit(series.unit));
    extracted.mean = series
        .mean
        .map(|mean| mean.in_unit(request.unit(series.unit).span));
    for (title, text) in &series.unread {
        if !["", "-", "n/a", "na", "nan", "null"].contains(&text.to_lowercase().as_str()) {
            return Err(format!(
                "expected a latency such as 20ms or 1.5s for {title}, found \"{text}\""
            )
            .into());
        }
        extracted
            .notes
            .push(format!("{title} has no value, so it is not used."));
    }
    if all_series.len() > 1 || series.name != UNNAMED {
        let name = quoted("series", &number_duplicates(&names)[index]);
        let count_suffix =
            (all_series.len() > 1).then(|| format!(" (one of {})", all_series.len()));
        extracted
            .selection
            .push(name + &count_suffix.unwrap_or_default());
    }
    Ok(extracted)
}

/// The placeholder name for a series that the file does not name.
pub(super) const UNNAMED: &str = "run";

/// Splits a line into words, but does not split at a comma inside a number.
pub(super) fn words(line: &str) -> Vec<&str> {
    let is_separator = |c: char| c.is_whitespace() || ";=:|[]{}\"*`".contains(c);
    let mut words = Vec::new();
    for piece in line
        .split(is_separator)
        .map(|piece| piece.trim_matches(','))
    {
        let is_number = piece.starts_with(|c: char| c.is_ascii_digit())
            && (Notation::DecimalPoint.value(piece).is_some() || percentile(piece).is_some());
        let parts = piece.split(|c| c == ',' && !is_number);
        let parts = parts.map(|part| part.trim_matches(['(', ')']).trim_end_matches('.'));
        words.extend(parts.filter(|part| !part.is_empty()));
    }
    words
}

/// Parses the value at the start of `words`, and returns it with the number of words consumed. Also accepts oha's units `10 sec` and `10 min`.
pub(super) fn leading_value(words: &[&str]) -> Option<(Value, usize)> {
    let value = Notation::Unknown.value(words.first()?)?;
    // `1m 5s` and `1 min 5 s` are one value, but in `max 9 min 1ms`, `min` is a label.
    let parse_compound = |length: usize| {
        let parts = words.get(..length)?;
        let has_units = !value.is_plain()
            || length > 2 && length.is_multiple_of(2) && suffix(parts[1]).is_some();
        Notation::Unknown
            .value(&parts.join(" "))
            .filter(|_| has_units)
            .zip(Some(length))
    };
    if let Some(parsed) = (2..=6).rev().find_map(parse_compound) {
        return Some(parsed);
    }
    let unit_at = |index: usize| {
        let is_label = words.get(index) == Some(&"min")
            && (words.get(index + 1)).is_some_and(|next| Notation::Unknown.value(next).is_some());
        suffix(words.get(index)?).filter(|_| !is_label)
    };
    Some(match (value, unit_at(1), unit_at(2)) {
        (Value::Plain(number), Some(unit), _) => (Value::Time(unit.scaled(number)), 2),
        (Value::Plain(number), None, Some(unit)) if words[1] == "10" => {
            (Value::Time(unit.scaled(number * 10.0)), 3)
        }
        (Value::Time(whole_seconds), ..)
            if whole_seconds >= SECOND && whole_seconds.0.is_multiple_of(SECOND.0) =>
        {
            match words.get(1).and_then(|next| Notation::Unknown.value(next)) {
                Some(Value::Time(fraction)) if fraction < SECOND => {
                    (Value::Time(whole_seconds + fraction), 2)
                }
                _ => (value, 1),
            }
        }
        _ => (value, 1),
    })
}

/// The percentiles on one line.
#[derive(Default)]
pub(super) struct Line {
    /// The words before the first statistic.
    pub(super) label: String,
    pub(super) values: Vec<(f64, Value)>,
    pub(super) mean: Option<Value>,
    /// The name of the first percentile that is not followed by a latency.
    incomplete: Option<String>,
}

impl Line {
    pub(super) fn parse(line: &str) -> Self {
        let line = line.replace(" %", "%").replace("quantiles(", "");
        let mut words = words(&line);
        words
            .retain(|word| !matches!(*word, "in" | "percentile" | "Percentile" | "-" | "<" | "->"));
        let is_statistic = |word: &str| {
            percentile(word).is_some() || is_mean(word) || matches!(word, "stddev" | "count" | "n")
        };
        let label_end = words.iter().position(|word| is_statistic(word));
        let label = words[..label_end.unwrap_or(words.len())].join(" ");
        let mut parsed = Self {
            label,
            ..Self::default()
        };
        let is_about_latency = Name::new(&parsed.label).is_latency();
        let mut index = 0;
        while let Some(word) = words.get(index) {
            index += 1;
            if is_mean(word) {
                parsed.mean = leading_value(&words[index..]).map(|(value, _)| value);
            }
            // In the middle of a sentence, a percentage is rarely a percentile.
            let is_prose =
                word.ends_with('%') && index > 1 && parsed.values.is_empty() && !is_about_latency;
            let Some(probability) = percentile(word).filter(|_| !is_prose) else {
                continue;
            };
            let latency = leading_value(&words[index..]).filter(|(value, length)| {
                !value.is_plain()
                    || words
                        .get(index + length)
                        .is_none_or(|next| is_statistic(next))
            });
            if let Some((value, length)) = latency {
                parsed.values.push((probability, value));
                index += length;
            } else if is_interior_quantile(probability)
                || words
                    .get(index)
                    .is_some_and(|next| next.starts_with(['>', '<', '~']))
            {
                parsed.incomplete.get_or_insert_with(|| shorten(word));
            }
        }
        parsed
    }
}

/// Whether the text is a list of percentiles. Returns false for a list of samples that merely ends with its median.
pub(super) fn detect(text: &str) -> bool {
    let lines = text.lines().take(2000);
    let may_name_percentile = |line: &&str| {
        line.contains(['%', 'p', 'P']) || line.to_lowercase().contains("med") || line.contains("th")
    };
    let percentile_count: usize = (lines.clone().filter(may_name_percentile))
        .map(|line| Line::parse(line).values.len())
        .sum();
    let samples = lines.filter(|line| Notation::DecimalPoint.value(line.trim()).is_some());
    samples.count() < percentile_count
}

/// Reads percentiles. A heading, another label or a repeated percentile starts another series.
pub(super) fn read(text: &str, request: &Request<'_>) -> Result<Extracted, Refusal> {
    request.forbid_column(FORMAT)?;
    let mut all_series: Vec<Series> = Vec::new();
    let (mut heading, mut label) = (String::new(), String::new());
    let mut means = Vec::new();
    for (index, text) in text.lines().enumerate() {
        let line = Line::parse(text);
        let is_continuation =
            line.label.is_empty() && words(text).len() > 1 && !all_series.is_empty();
        if let Some(word) = line
            .incomplete
            .filter(|_| !line.values.is_empty() || is_continuation)
        {
            let (line_number, found) = (index + 1, shorten(text.trim()));
            return Err(format!(
                "line {line_number}: expected a latency such as 20ms or 1.5s after {word}, found \"{found}\""
            )
            .into());
        }
        let Some((first_probability, _)) = line.values.first() else {
            means.extend(line.mean.map(|mean| (line.label.clone(), mean)));
            if !text.contains(|c: char| c.is_ascii_digit()) && text.contains(char::is_alphabetic) {
                heading = line.label;
            }
            continue;
        };
        let continues_series = all_series.last().is_some_and(|series| {
            let is_repeated = series
                .values
                .iter()
                .take(200)
                .any(|(probability, _)| probability == first_probability);
            heading.is_empty() && !is_repeated && (line.label == label || line.label.is_empty())
        });
        if !continues_series {
            let name = format!("{heading} {}", line.label);
            let name = Some(name.trim())
                .filter(|name| !name.is_empty())
                .unwrap_or(UNNAMED);
            all_series.push(Series::new(name, Vec::new(), Name::new(name).unit()));
            (heading, label) = (String::new(), line.label);
        }
        if let Some(series) = all_series.last_mut() {
            series.values.extend(line.values);
            series.mean = series.mean.or(line.mean);
        }
    }
    if all_series.len() > 1 {
        all_series.retain(Series::has_percentiles);
    }
    // Use a mean on its own line only if there is a single series. Otherwise it could belong to the series above or below.
    if let [series] = &mut all_series[..] {
        let mean = only(means.iter().filter(|(name, _)| *name == label));
        series.mean = series.mean.or(mean.map(|(_, mean)| *mean));
    }
    select(FORMAT, &all_series, |_| false, request)
}
