//! What a sample of requests shows about the ratio that miss an SLO: the one-sided Clopper-Pearson bound at 95 % confidence.
//!
//! It takes the requests to be independent. The failures of one outage are not, so it says nothing about other outages.

/// The odds of 95 % to 5 %.
const CONFIDENCE: f64 = 19.0;

/// Binomial terms below this ratio of their sum are left out.
const NEGLIGIBLE: f64 = 1e-12;

/// The most requests that a run can be asked for.
const MAX_REQUESTS: f64 = 4e9;

/// True if a true miss ratio of `ratio` would give at most `misses` of `requests` in under 5 % of all runs.
pub fn excludes(requests: u64, misses: u64, ratio: f64) -> bool {
    let (all, odds) = (requests as f64, ratio / (1.0 - ratio));
    if misses as f64 >= ratio * all {
        return false;
    }
    // The binomial probabilities, relative to that of `misses`.
    let (mut below, mut term) = (1.0, 1.0);
    for count in (1..=misses).rev() {
        term *= count as f64 / ((all - count as f64 + 1.0) * odds);
        below += term;
        if term < NEGLIGIBLE * below {
            break;
        }
    }
    let (mut above, mut term) = (0.0, 1.0);
    for count in misses..requests {
        term *= (all - count as f64) / (count as f64 + 1.0) * odds;
        above += term;
        if above >= CONFIDENCE * below || term < NEGLIGIBLE * above {
            break;
        }
    }
    above >= CONFIDENCE * below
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
    bisect(low.min(0.5), 1.0, &|ratio| {
        excludes(requests, misses, ratio)
    })
}

/// The number of requests that would confirm `allowed`, at the observed miss ratio; `None` if no run is long enough.
pub fn needed(requests: u64, misses: u64, allowed: f64) -> Option<f64> {
    let observed = misses as f64 / requests as f64;
    let confirms = |count: f64| excludes(count as u64, (count * observed).ceil() as u64, allowed);
    let mut high = requests as f64;
    while !confirms(high) {
        high *= 2.0;
        if high > MAX_REQUESTS {
            return None;
        }
    }
    Some(bisect(high / 2.0, high, &confirms))
}
