//! The exact binomial test behind every Clopper-Pearson bound.
//!
//! The test assumes independent requests. The failures of one outage are correlated, so it says nothing about other outages.

/// The error probability of the bound on the miss ratio.
const ALPHA: f64 = 0.05;

/// Binomial terms below this ratio of their sum are left out.
const NEGLIGIBLE_TERM_RATIO: f64 = 1e-12;

/// True if at most `events` occurrences in `trials`, each of probability `ratio`, have a probability of at most `alpha`.
///
/// The Clopper-Pearson upper bound is the lowest such `ratio`. `alpha` must be below 0.5.
pub fn binomial_test_rejects(trials: u64, events: u64, ratio: f64, alpha: f64) -> bool {
    let min_tail_ratio = 1.0 / alpha - 1.0;
    let total = trials as f64;
    let odds = ratio / (1.0 - ratio);
    if events as f64 >= ratio * total {
        return false;
    }
    // The binomial probabilities, relative to that of `events`.
    let mut lower_tail = 1.0;
    let mut term = 1.0;
    for count in (1..=events).rev() {
        term *= count as f64 / ((total - count as f64 + 1.0) * odds);
        lower_tail += term;
        if term < NEGLIGIBLE_TERM_RATIO * lower_tail {
            break;
        }
    }
    let mut upper_tail = 0.0;
    let mut term = 1.0;
    for count in events..trials {
        term *= (total - count as f64) / (count as f64 + 1.0) * odds;
        upper_tail += term;
        if upper_tail >= min_tail_ratio * lower_tail || term < NEGLIGIBLE_TERM_RATIO * upper_tail {
            break;
        }
    }
    upper_tail >= min_tail_ratio * lower_tail
}

/// True if `misses` among `requests` rule out a true miss ratio of `ratio` or more, with 95 % confidence.
pub fn excludes(requests: u64, misses: u64, ratio: f64) -> bool {
    binomial_test_rejects(requests, misses, ratio, ALPHA)
}
