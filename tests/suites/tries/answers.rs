//! Checks the numbers in a step's answer against the metrics that the step shows.

use netsplit_core::scenario::{Shown, Try};
use netsplit_core::summary::Summary;

/// A number is treated as a quotation of a metric if it has the same unit and differs by less than this factor.
const MAX_QUOTE_RATIO: f64 = 1.35;

/// Phrases that the check ignores, because their numbers are settings or predictions.
const IGNORED_PHRASES: [&str; 9] = [
    "50 % uptime",
    "80 % target",
    "cannot exceed 100 %",
    "predicted 99.98 %",
    "10 ms of latency",
    "100 ms of CPU time",
    "200 ms replication lag",
    "takes 5 s for each",
    "alone takes 170 ms",
];

/// A number parsed from text, with its unit. Durations are converted to seconds.
struct Quantity {
    value: f64,
    /// Maximum absolute error, derived from the number's precision or from a qualifier such as "about".
    tolerance: f64,
    unit: &'static str,
}

impl Quantity {
    fn parse(before: &str, word: &str, after: &str) -> Option<Self> {
        let digits = word.trim_start_matches('$').replace(',', "");
        let value: f64 = digits.parse().ok()?;
        let (unit, scale) = match after {
            _ if word.starts_with('$') => ("$", 1.0),
            "%" => ("%", 1.0),
            "s" => ("s", 1.0),
            "ms" => ("s", 1e-3),
            _ => ("", 1.0),
        };
        let decimals = digits.split_once('.').map_or("", |(_, decimals)| decimals);
        let tolerance = match before.to_lowercase().as_str() {
            "about" => value * 0.1,
            "than" | "under" | "least" | "exceeds" => value * (MAX_QUOTE_RATIO - 1.0),
            _ if word.ends_with(",000") => value * 0.01,
            _ => decimals.chars().fold(0.5, |half, _| half / 10.0),
        };
        Some(Self { value: value * scale, tolerance: tolerance * scale, unit })
    }

    fn is_near(&self, other: &Self) -> bool {
        self.unit == other.unit
            && (1.0 / MAX_QUOTE_RATIO..MAX_QUOTE_RATIO).contains(&(self.value / other.value))
    }

    fn agrees_with(&self, other: &Self) -> bool {
        self.is_near(other) && (self.value - other.value).abs() <= self.tolerance + other.tolerance
    }
}

fn parse_quantities(text: &str) -> Vec<Quantity> {
    let padded = format!("- {text} -");
    let words: Vec<_> = padded
        .split_whitespace()
        .map(|word| word.trim_matches(['(', ')', ',', '.', ':', ';', '?']))
        .collect();
    let parse = |three: &[&str]| Quantity::parse(three[0], three[1], three[2]);
    words.windows(3).filter_map(parse).collect()
}

/// Returns true if the answer quotes a metric only with a wrong value. Numbers that match another metric are ignored.
fn misquotes_metric(answer: &str, tiles: &str) -> bool {
    let strip = |text: String, phrase: &&str| text.replace(phrase, "");
    let quoted = parse_quantities(&IGNORED_PHRASES.iter().fold(answer.to_owned(), strip));
    let tiles = parse_quantities(tiles);
    let is_stray = |quantity: &&Quantity| !tiles.iter().any(|tile| quantity.agrees_with(tile));
    tiles.iter().any(|tile| {
        !quoted.iter().any(|quantity| quantity.agrees_with(tile))
            && quoted.iter().filter(is_stray).any(|quantity| quantity.is_near(tile))
    })
}

pub(super) fn assert_no_misquotes(name: &str, step: &Try, summary: &Summary) {
    let format_tile = |shown: &Shown| {
        let Shown::Metric(id) = shown else {
            return None;
        };
        let metric = summary.metric(id)?;
        Some(metric.unit.print(metric.value?))
    };
    let tiles: Vec<_> = step.shows.iter().filter_map(format_tile).collect();
    let tiles = tiles.join("; ");
    assert!(
        !misquotes_metric(&step.answer, &tiles),
        "{name}: the tiles show {tiles}, but the answer is {:?}",
        step.answer
    );
}

#[test]
fn a_slightly_misquoted_number_is_detected() {
    assert!(misquotes_metric("The run leaks 1,195 reservations.", "1,197"));
    assert!(misquotes_metric("It rises from 19 ms to about 130 ms.", "113 ms"));
    assert!(misquotes_metric("31.5 % of reads are stale.", "8.97 s; 33.9 %"));
    assert!(!misquotes_metric("It rises from 95 % to 99 %.", "99.26 %"));
    assert!(!misquotes_metric("It falls from 2 s to 0.6 s.", "596 ms"));
}
