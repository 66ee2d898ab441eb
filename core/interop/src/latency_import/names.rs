//! Classifies the name of a column, JSON field or metric: latency, percentile, unit or other quantity.

use std::collections::BTreeMap;

use netsplit_base::time::Span;

use super::values;

/// Words that name a latency.
#[rustfmt::skip]
const LATENCY_WORDS: &[&str] = &[
    "latency", "latencies", "lat", "duration", "durations", "elapsed", "rtt", "rt", "took", "responsetime", "roundtrip", "latenz", "dauer",
    "antwortzeit", "latence", "durée", "latencia", "duración", "latência", "duração",
];

/// Words that name another quantity, or a statistic of several latencies.
#[rustfmt::skip]
const NON_LATENCY_WORDS: &[&str] = &[
    "timestamp", "ts", "epoch", "unix", "date", "start", "started", "end", "ended", "at", "offset", "id", "index", "seq", "count", "requests",
    "bytes", "size", "kb", "mb", "status", "code", "rate", "rps", "qps", "throughput", "per", "percent", "timeout", "limit", "threshold", "budget",
    "avg", "average", "mean", "std", "stddev", "stdev", "sum", "jitter",
];

/// Words that are ignored when grouping percentile columns by subject.
#[rustfmt::skip]
const FILLER_WORDS: &[&str] = &[
    "line", "percentile", "percentiles", "pct", "perc", "response", "res", "resp", "time", "times", "total", "in",
];

/// A name, split into lower-case words.
pub(super) struct TokenizedName {
    words: Vec<String>,
    /// Whether the name denotes a rate, such as `Requests/s`.
    is_rate: bool,
}

impl TokenizedName {
    /// Splits a name at punctuation and camel case boundaries. `p99.9`, `p99_9`, `p(95)` and `90%` each stay one word.
    pub(super) fn new(text: &str) -> Self {
        let text = text.replace("p(", "p").replace(" %", "%");
        let letters: Vec<char> = text.chars().take(200).collect();
        let mut spaced_text = String::new();
        for (index, letter) in letters.iter().enumerate() {
            let previous = index.checked_sub(1).map_or(' ', |index| letters[index]);
            let next = letters.get(index + 1).copied().unwrap_or(' ');
            let is_decimal_separator = matches!(letter, '.' | ',' | '_')
                && previous.is_ascii_digit()
                && next.is_ascii_digit();
            if letter.is_uppercase() && (previous.is_lowercase() || previous.is_ascii_digit()) {
                spaced_text.push(' ');
            }
            if letter.is_alphanumeric() || *letter == '%' || is_decimal_separator {
                spaced_text.extend(letter.to_lowercase());
            } else {
                spaced_text.push(' ');
            }
        }
        let words: Vec<String> = spaced_text.split_whitespace().map(str::to_owned).collect();
        let divisor = text.rsplit_once('/').map(|(_, rest)| rest.trim_end_matches([')', ']']));
        let is_rate = matches!(divisor, Some("s" | "sec" | "second"))
            && !words.iter().any(|word| LATENCY_WORDS.contains(&word.as_str()) || word == "time");
        Self { words, is_rate }
    }

    /// Whether the name contains any word of `list`.
    pub(super) fn has_any_word(&self, list: &[&str]) -> bool {
        self.words.iter().any(|word| list.contains(&word.as_str()))
    }

    /// The time unit in the name. `us` and `s` count only as the last word, since `us_east` is a region.
    pub(super) fn unit(&self) -> Option<Span> {
        let mut words = self.words.iter().rev().enumerate();
        let unit = words.find_map(|(from_end, word)| {
            values::parse_unit(word).filter(|_| {
                from_end == 0 || !["us", "s", "second", "ns", "h", "с"].contains(&word.as_str())
            })
        });
        unit.filter(|_| !self.is_rate && !self.has_any_word(&["per"]))
    }

    /// The percentile that the name denotes, as a probability.
    pub(super) fn percentile(&self) -> Option<f64> {
        let from_single_word = self.words.iter().find_map(|word| values::parse_percentile(word));
        from_single_word.or_else(|| {
            let number = self.words.iter().find_map(|word| word.parse().ok())?;
            values::percent_to_probability(number)
                .filter(|_| self.has_any_word(&["percentile", "pct", "perc"]))
        })
    }

    /// Whether the name denotes a latency, as `duration` and `Response Time` do.
    pub(super) fn is_latency(&self) -> bool {
        self.has_any_word(LATENCY_WORDS)
            || (self.has_any_word(&["response", "resp", "res", "request", "service"])
                && self.has_any_word(&["time", "times"]))
    }

    /// Whether the name denotes something other than latency samples, such as a rate, a count or a percentile.
    pub(super) fn is_non_latency(&self) -> bool {
        self.is_rate || self.has_any_word(NON_LATENCY_WORDS) || self.percentile().is_some()
    }

    /// Whether the name denotes a report's row for all requests, such as `Total`.
    pub(super) fn is_total(&self) -> bool {
        let mut words = self.words.iter().filter(|word| *word != "none");
        let is_total = |word: &String| {
            ["aggregated", "total", "totals", "all", "overall", "gesamt"].contains(&word.as_str())
        };
        words.next().is_some_and(is_total) && words.next().is_none()
    }

    /// Whether the name denotes the mean of the quantity that `percentile` measures, in the same unit.
    pub(super) fn is_mean_of(&self, percentile: &Self) -> bool {
        let subject = self.measured_quantity();
        let (mean_words, other_words): (Vec<_>, Vec<_>) =
            subject.split(' ').partition(|word| values::is_mean(word));
        !mean_words.is_empty()
            && other_words.join(" ") == percentile.measured_quantity()
            && self.unit() == percentile.unit()
    }

    /// The quantity that a percentile's name refers to: `ttfb` in `ttfb_p99_ms`, and none in `p99 latency`.
    pub(super) fn measured_quantity(&self) -> String {
        let is_subject = |word: &&str| {
            !FILLER_WORDS.contains(word)
                && !LATENCY_WORDS.contains(word)
                && values::parse_percentile(word).is_none()
                && word.parse::<f64>().is_err()
                && values::parse_unit(word).is_none()
        };
        let words = self.words.iter().map(String::as_str).filter(is_subject);
        words.collect::<Vec<_>>().join(" ")
    }
}

/// Whether a column or field states the unit of the latencies beside it, as `unit` and Dropwizard's `duration_units` do.
pub(super) fn is_unit_field(title: &str) -> bool {
    let name = TokenizedName::new(title);
    let is_unit_word = |word: &String| {
        ["unit", "units", "time", "base"].contains(&word.as_str())
            || LATENCY_WORDS.contains(&word.as_str())
    };
    name.has_any_word(&["unit", "units"]) && name.words.iter().all(is_unit_word)
}

/// Returns the bracketed word at the end of a title if it looks like an unrecognised unit. Words for a statistic or a latency do not count.
pub(super) fn unknown_unit(title: &str) -> Option<&str> {
    let (_, bracketed) = title.trim_end().strip_suffix([')', ']'])?.rsplit_once(['(', '['])?;
    let bracketed = bracketed.trim().trim_end_matches('.');
    let word = bracketed
        .strip_prefix("in ")
        .or_else(|| bracketed.strip_prefix("en "))
        .unwrap_or(bracketed);
    let is_word = !word.is_empty() && word.chars().all(char::is_alphabetic);
    let name = TokenizedName::new(word);
    let is_known = name.has_any_word(FILLER_WORDS)
        || name.has_any_word(LATENCY_WORDS)
        || name.has_any_word(&["avg", "average", "mean", "median", "max"]);
    (is_word && !is_known && TokenizedName::new(title).unit().is_none()).then_some(word)
}

/// The subject assigned to percentiles whose names mention no specific quantity.
pub(super) const DEFAULT_SUBJECT: &str = "latency";

/// A member of a percentile group: the index of its name, and its probability.
pub(super) type PercentileColumn = (usize, f64);

/// Groups percentile names by subject. Keeps only groups with at least two members, of which at least one is neither the minimum nor the maximum.
pub(super) fn percentile_groups(
    names: &[TokenizedName],
) -> BTreeMap<String, Vec<PercentileColumn>> {
    let mut groups: BTreeMap<String, Vec<PercentileColumn>> = BTreeMap::new();
    for (index, name) in names.iter().enumerate() {
        if let Some(probability) = name.percentile() {
            let subject = Some(name.measured_quantity()).filter(|subject| !subject.is_empty());
            let subject = subject.unwrap_or_else(|| DEFAULT_SUBJECT.to_owned());
            groups.entry(subject).or_default().push((index, probability));
        }
    }
    groups.retain(|_, members| {
        members.len() >= 2 && members.iter().any(|member| values::is_interior_quantile(member.1))
    });
    groups
}
