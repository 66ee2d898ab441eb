//! Classifies the name of a column, JSON field or metric: latency, percentile, unit or other quantity.

use std::collections::BTreeMap;

use netsplit_base::time::Span;

use super::values;

/// Words that name a latency.
const LATENCY_WORDS: &str = "latency latencies lat duration durations elapsed rtt rt took responsetime roundtrip latenz dauer antwortzeit \
    latence durée latencia duración latência duração";

/// Words that name another quantity, or a statistic of several latencies.
const NON_LATENCY_WORDS: &str = "timestamp ts epoch unix date start started end ended at offset id index seq count requests bytes size kb mb \
    status code rate rps qps throughput per percent timeout limit threshold budget avg average mean std stddev stdev sum jitter";

/// Words that do not tell one group of percentile columns from another.
const FILLER_WORDS: &str =
    "line percentile percentiles pct perc response res resp time times total in";

fn is_among(list: &str, word: &str) -> bool {
    list.split(' ').any(|known| known == word)
}

/// A name, split into lower-case words.
pub(super) struct Name {
    words: Vec<String>,
    /// Whether it is a rate, such as `Requests/s`.
    is_rate: bool,
}

impl Name {
    /// Splits at punctuation and at the capitals of camel case. `p99.9`, `p99_9`, `p(95)` and `90%` stay one word.
    pub(super) fn new(text: &str) -> Self {
        let text = text.replace("p(", "p").replace(" %", "%");
        let letters: Vec<char> = text.chars().take(200).collect();
        let mut spaced = String::new();
        for (index, letter) in letters.iter().enumerate() {
            let before = index.checked_sub(1).map_or(' ', |index| letters[index]);
            let after = letters.get(index + 1).copied().unwrap_or(' ');
            let is_decimal = matches!(letter, '.' | ',' | '_')
                && before.is_ascii_digit()
                && after.is_ascii_digit();
            if letter.is_uppercase() && (before.is_lowercase() || before.is_ascii_digit()) {
                spaced.push(' ');
            }
            if letter.is_alphanumeric() || *letter == '%' || is_decimal {
                spaced.extend(letter.to_lowercase());
            } else {
                spaced.push(' ');
            }
        }
        let words: Vec<String> = spaced.split_whitespace().map(str::to_owned).collect();
        let divisor = text
            .rsplit_once('/')
            .map(|(_, rest)| rest.trim_end_matches([')', ']']));
        let is_rate = matches!(divisor, Some("s" | "sec" | "second"))
            && !words
                .iter()
                .any(|word| is_among(LATENCY_WORDS, word) || word == "time");
        Self { words, is_rate }
    }

    /// Whether it has one of the space-separated words.
    pub(super) fn has(&self, list: &str) -> bool {
        self.words.iter().any(|word| is_among(list, word))
    }

    /// The unit of time in it. `us` and `s` count only at the end, since `us_east` is a region.
    pub(super) fn unit(&self) -> Option<Span> {
        let mut words = self.words.iter().rev().enumerate();
        let unit = words.find_map(|(from_end, word)| {
            values::unit(word).filter(|_| from_end == 0 || !is_among("us s second ns h с", word))
        });
        unit.filter(|_| !self.is_rate && !self.has("per"))
    }

    /// The percentile that it names.
    pub(super) fn percentile(&self) -> Option<f64> {
        let named = self.words.iter().find_map(|word| values::percentile(word));
        named.or_else(|| {
            let number = self.words.iter().find_map(|word| word.parse().ok())?;
            values::probability(number).filter(|_| self.has("percentile pct perc"))
        })
    }

    /// Whether it names a latency, as `duration` and `Response Time` do.
    pub(super) fn is_latency(&self) -> bool {
        self.has(LATENCY_WORDS)
            || (self.has("response resp res request service") && self.has("time times"))
    }

    /// Whether it names something other than single latencies.
    pub(super) fn is_other(&self) -> bool {
        self.is_rate || self.has(NON_LATENCY_WORDS) || self.percentile().is_some()
    }

    /// Whether it names the row of all requests in a report.
    pub(super) fn is_total(&self) -> bool {
        let mut words = self.words.iter().filter(|word| *word != "none");
        let is_total = |word: &String| is_among("aggregated total totals all overall gesamt", word);
        words.next().is_some_and(is_total) && words.next().is_none()
    }

    /// Whether it names the mean of the same quantity as a percentile's name, in the same unit.
    pub(super) fn is_mean_of(&self, percentile: &Self) -> bool {
        let subject = self.subject();
        let (means, rest): (Vec<_>, Vec<_>) =
            subject.split(' ').partition(|word| values::is_mean(word));
        !means.is_empty()
            && rest.join(" ") == percentile.subject()
            && self.unit() == percentile.unit()
    }

    /// The quantity that a percentile's name refers to: `ttfb` in `ttfb_p99_ms`, and none in `p99 latency`.
    pub(super) fn subject(&self) -> String {
        let is_subject = |word: &&str| {
            !is_among(FILLER_WORDS, word)
                && !is_among(LATENCY_WORDS, word)
                && values::percentile(word).is_none()
                && word.parse::<f64>().is_err()
                && values::unit(word).is_none()
        };
        let words = self.words.iter().map(String::as_str).filter(is_subject);
        words.collect::<Vec<_>>().join(" ")
    }
}

/// Whether a column or field states the unit of the latencies beside it, as `unit` and Dropwizard's `duration_units` do.
pub(super) fn names_unit(title: &str) -> bool {
    let name = Name::new(title);
    let is_known =
        |word: &String| is_among("unit units time base", word) || is_among(LATENCY_WORDS, word);
    name.has("unit units") && name.words.iter().all(is_known)
}

/// The bracketed word that ends a title without a known unit, unless it names a statistic or a latency.
pub(super) fn unknown_unit(title: &str) -> Option<&str> {
    let (_, inside) = title
        .trim_end()
        .strip_suffix([')', ']'])?
        .rsplit_once(['(', '['])?;
    let inside = inside.trim().trim_end_matches('.');
    let word = inside
        .strip_prefix("in ")
        .or_else(|| inside.strip_prefix("en "))
        .unwrap_or(inside);
    let is_word = !word.is_empty() && word.chars().all(char::is_alphabetic);
    let name = Name::new(word);
    let is_known = name.has(FILLER_WORDS)
        || name.has(LATENCY_WORDS)
        || name.has("avg average mean median max");
    (is_word && !is_known && Name::new(title).unit().is_none()).then_some(word)
}

/// The subject of percentiles whose names say no more than "latency".
pub(super) const PLAIN_SUBJECT: &str = "latency";

/// A name's index and its probability.
pub(super) type Member = (usize, f64);

/// Groups the names of percentiles by their subject. A group has at least two members, and more than a minimum and a maximum.
pub(super) fn percentile_groups(names: &[Name]) -> BTreeMap<String, Vec<Member>> {
    let mut groups: BTreeMap<String, Vec<Member>> = BTreeMap::new();
    for (index, name) in names.iter().enumerate() {
        if let Some(probability) = name.percentile() {
            let subject = Some(name.subject()).filter(|subject| !subject.is_empty());
            let subject = subject.unwrap_or_else(|| PLAIN_SUBJECT.to_owned());
            groups
                .entry(subject)
                .or_default()
                .push((index, probability));
        }
    }
    groups.retain(|_, members| {
        members.len() >= 2 && members.iter().any(|member| values::is_inner(member.1))
    });
    groups
}
