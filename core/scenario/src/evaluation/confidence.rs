//! The exact binomial test behind every Clopper-Pearson bound, and the one-sided 95 % bound on the ratio of requests that miss an SLO.
//!
//! The bound assumes independent requests. The failures of one outage are correlated, so it says nothing about other outages.

/// The error probability of the bound on the miss ratio.
const ALPHA: f64 = 0.05;

/// Binomial terms below this ratio of their sum are left out.
const NEGLIGIBLE_TERM_RATIO: f64 = 1e-12;

/// The largest sample size that a warning may recommend.
const MAX_REQUESTS: f64 = 4e9;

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
pub(crate) fn excludes(requests: u64, misses: u64, ratio: f64) -> bool {
    binomial_test_rejects(requests, misses, ratio, ALPHA)
}

/// The lowest value between `low` and `high` for which `holds` is true, to four digits.
fn bisect(mut low: f64, mut high: f64, holds: &dyn Fn(f64) -> bool) -> f64 {
    while high > low * 1.0001 {
        let middle = (low * high).sqrt();
        if holds(middle) {
            high = middle;
        } else {
            low = middle;
        }
    }
    high
}

/// The upper confidence bound of the miss ratio.
pub fn upper_bound(requests: u64, misses: u64) -> f64 {
    let low = (misses as f64).max(1.0) / requests as f64;
    bisect(low.min(0.5), 1.0, &|ratio| excludes(requests, misses, ratio))
}

/// The number of requests that would confirm `allowed`, at the observed miss ratio; `None` if no run is long enough.
pub fn required_sample_size(requests: u64, misses: u64, allowed: f64) -> Option<f64> {
    let miss_ratio = misses as f64 / requests as f64;
    let confirms = |count: f64| excludes(count as u64, (count * miss_ratio).ceil() as u64, allowed);
    let mut high = requests as f64;
    while !confirms(high) {
        high *= 2.0;
        if high > MAX_REQUESTS {
            return None;
        }
    }
    Some(bisect(high / 2.0, high, &confirms))
}
