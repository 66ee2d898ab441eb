//! Latencies that were measured elsewhere, read from what tools print, as a [`Distribution`] of a scenario.
//!
//! | what is read | example |
//! |---|---|
//! | percentiles, as people and load tools write them | `p50=20ms p99=180ms`, `99.000%  180.00ms`, `p(95)=120ms`, `50.00% in 0.0200 secs` |
//! | vegeta's line | `Latencies [min, mean, 50, 90, 95, 99, max] 1ms, 3ms, 2ms, 5ms, 6ms, 9ms, 20ms` |
//! | percentiles of an `HdrHistogram` | `Value Percentile TotalCount 1/(1-Percentile)` |
//! | buckets of a Prometheus histogram | `http_seconds_bucket{le="0.1"} 240` |
//! | single latencies | one number a line, or the only column of a CSV file |
//!
//! Points are joined by straight lines. What the data does not say, its ends, is taken from its neighbours, and said.

use netsplit_base::luck::Distribution;
use netsplit_base::params::shorten;
use netsplit_base::time::Span;

/// Latencies that were measured.
#[derive(Clone, PartialEq, Debug)]
pub struct Measured {
    /// Points of (probability, span), both rising, as the data has them.
    pub points: Vec<(f64, Span)>,
    /// Sentences on what the data does not say.
    pub notes: Vec<String>,
}

/// Percentiles that stand for many single latencies.
const SHARES: [f64; 11] = [
    0.0, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 0.995, 0.999, 1.0,
];

/// The most points of a distribution.
const MOST: usize = 32;

/// Characters between the words of what tools print.
const BETWEEN: [char; 10] = [' ', '\t', ',', ';', '=', ':', '(', ')', '[', ']'];

impl Measured {
    /// Reads latencies; a number without a unit counts in `unit`.
    ///
    /// # Errors
    /// One sentence: what was found and what is allowed.
    pub fn read(text: &str, unit: Span) -> Result<Self, String> {
        let has = |word: &str| text.contains(word);
        let mut points = if has("_bucket{") {
            buckets(text)
        } else if has("[min, mean, 50") {
            of_vegeta(text)
        } else if has("Percentile") && has("TotalCount") {
            of_histogram(text, unit)
        } else {
            let named = named(text);
            if named.is_empty() {
                single(text, unit)
            } else {
                named
            }
        };
        points.sort_by(|one, other| one.0.total_cmp(&other.0));
        points.dedup_by(|later, earlier| later.0 <= earlier.0);
        if points.len() < 2 {
            let found = shorten(text.trim());
            return Err(format!(
                "expected at least two percentiles (such as p50=20ms p99=180ms), histogram buckets or a list of latency samples, found \"{found}\""
            ));
        }
        if let Some(pair) = points.windows(2).find(|pair| pair[0].1 > pair[1].1) {
            let [(low, before), (high, after)] = [pair[0], pair[1]];
            return Err(format!(
                "expected latencies that do not decrease as the percentile rises, found {after} at {}% after {before} at {}%",
                high * 100.0,
                low * 100.0
            ));
        }
        let notes = notes(text, &points);
        Ok(Self {
            points: thinned(points),
            notes,
        })
    }

    /// The distribution through these points.
    pub fn distribution(&self) -> Distribution {
        let mut points = self.points.clone();
        let (first, last) = (points[0], points[points.len() - 1]);
        if first.0 > 0.0 {
            points.insert(0, (0.0, first.1.scaled(0.5)));
        }
        if last.0 < 1.0 {
            let before = points[points.len() - 2].1;
            points.push((1.0, last.1 + (last.1 - before)));
        }
        Distribution::Quantiles(points)
    }
}

/// As many points as a distribution may have, the ends among them.
fn thinned(points: Vec<(f64, Span)>) -> Vec<(f64, Span)> {
    let count = points.len();
    if count <= MOST - 2 {
        return points;
    }
    let every = |place: usize| points[place * (count - 1) / (MOST - 3)];
    (0..MOST - 2).map(every).collect()
}

fn notes(text: &str, points: &[(f64, Span)]) -> Vec<String> {
    let (first, last) = (points[0], points[points.len() - 1]);
    let mut notes = Vec::new();
    if first.0 > 0.0 {
        notes.push(format!(
            "The data has no minimum, so half of {} is assumed.",
            first.1
        ));
    }
    if last.0 < 1.0 {
        notes.push(format!(
            "The data ends at {:.4} %, so the tail latency beyond that percentile is an estimate.",
            last.0 * 100.0
        ));
    }
    if text.contains("http_req_duration") || text.contains("% in ") {
        notes.push(
            "Unless it is run at a fixed rate, this tool waits for each response before it sends the next request, so it under-reports tail latency (coordinated omission)."
                .to_owned(),
        );
    }
    notes
}

fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split(BETWEEN).filter(|word| !word.is_empty())
}

/// `p50`, `P99.9` or `99.9%`, as a share of one.
fn share(word: &str) -> Option<f64> {
    let percent = word
        .strip_suffix('%')
        .or_else(|| word.strip_prefix(['p', 'P']))?;
    let percent: f64 = percent.parse().ok()?;
    (0.0..=100.0).contains(&percent).then_some(percent / 100.0)
}

/// A time as tools print it: with its unit, or as a number before one.
fn time(word: &str, next: Option<&str>) -> Option<Span> {
    let unit = match next {
        Some("s" | "sec" | "secs" | "seconds") => "s",
        Some("ms" | "msec") => "ms",
        _ => "",
    };
    let own = word.parse().ok();
    own.or_else(|| format!("{word}{unit}").parse().ok())
}

/// Percentiles, each followed by its time.
fn named(text: &str) -> Vec<(f64, Span)> {
    let mut points = Vec::new();
    for line in text.lines() {
        // k6 writes p(95)=120ms.
        let line = line.replace("p(", "p").replace(" in ", " ");
        let words: Vec<_> = words(&line).collect();
        for (place, word) in words.iter().enumerate() {
            let next = |steps: usize| words.get(place + steps).copied();
            let found = next(1).and_then(|word| time(word, next(2)));
            points.extend(share(word).zip(found));
        }
    }
    points
}

fn of_vegeta(text: &str) -> Vec<(f64, Span)> {
    let line = text.lines().find(|line| line.contains("[min, mean, 50"));
    let times = line.and_then(|line| line.split_once(']'));
    let times = times.into_iter().flat_map(|(_, times)| words(times));
    let shares = [
        Some(0.0),
        None,
        Some(0.5),
        Some(0.9),
        Some(0.95),
        Some(0.99),
        Some(1.0),
    ];
    let each = shares.into_iter().zip(times);
    each.filter_map(|(share, word)| share.zip(time(word, None)))
        .collect()
}

/// Lines of a value and its percentile from 0 to 1.
fn of_histogram(text: &str, unit: Span) -> Vec<(f64, Span)> {
    let point = |line: &str| {
        let mut numbers = words(line).map_while(|word| word.parse::<f64>().ok());
        let (value, share) = (numbers.next()?, numbers.next()?);
        (0.0..=1.0)
            .contains(&share)
            .then(|| (share, unit.scaled(value)))
    };
    let points = text.lines().filter(|line| !line.contains('#'));
    points.filter_map(point).collect()
}

/// Cumulative counts up to limits in seconds.
fn buckets(text: &str) -> Vec<(f64, Span)> {
    let bucket = |line: &str| {
        let (_, rest) = line.split_once("le=\"")?;
        let (limit, rest) = rest.split_once('"')?;
        let count: f64 = rest.split_whitespace().last()?.parse().ok()?;
        Some((limit.parse::<f64>().ok()?, count))
    };
    let all: Vec<_> = text.lines().filter_map(bucket).collect();
    let total = all.iter().map(|(_, count)| *count).fold(0.0, f64::max);
    let finite = all.iter().filter(|(limit, _)| limit.is_finite());
    let mut points: Vec<_> = finite
        .map(|(limit, count)| (count / total, Span::from_secs(*limit)))
        .collect();
    // The first bucket begins at zero.
    points.push((0.0, Span::ZERO));
    points.retain(|(share, _)| share.is_finite());
    points
}

/// Single latencies: what is no number, such as the head of a table, is passed over.
fn single(text: &str, unit: Span) -> Vec<(f64, Span)> {
    let one = |word: &str| {
        let number = word.parse::<f64>().ok().filter(|number| *number >= 0.0);
        number
            .map(|number| unit.scaled(number))
            .or_else(|| word.parse().ok())
    };
    let mut all: Vec<Span> = text.lines().flat_map(words).filter_map(one).collect();
    if all.len() < 2 {
        return Vec::new();
    }
    all.sort_unstable();
    // A percentile needs a few latencies beyond it.
    let known = |share: &&f64| **share == 1.0 || (1.0 - **share) * all.len() as f64 >= 5.0;
    let at = |share: &f64| (*share, all[(share * (all.len() - 1) as f64) as usize]);
    SHARES.iter().filter(known).map(at).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Span = Span::from_millis(1);

    fn read(text: &str) -> Measured {
        Measured::read(text, MS).unwrap_or_else(|problem| panic!("{problem}"))
    }

    fn quantile(text: &str, share: f64) -> f64 {
        read(text).distribution().quantile(share).as_millis()
    }

    #[test]
    fn percentiles_are_read_as_tools_write_them() {
        for text in [
            "p50=20ms, p90: 45ms, P99 180ms",
            "  50.000%   20.00ms\n  90.000%   45.00ms\n  99.000%  180.00ms\n",
            "http_req_duration..: avg=30ms min=1ms p(50)=20ms p(90)=45ms p(99)=180ms",
            "  50.00% in 0.0200 secs\n  90.00% in 0.0450 secs\n  99.00% in 0.1800 secs",
            "Latencies     [min, mean, 50, 90, 95, 99, max]  1ms, 30ms, 20ms, 45ms, 90ms, 180ms, 300ms",
            "       Value     Percentile TotalCount 1/(1-Percentile)\n\n  20.0 0.500000 50 2.0\n  45.0 0.900000 90 10.0\n 180.0 0.990000 99 100.0\n#[Mean = 30]",
        ] {
            for (share, millis) in [(0.5, 20.0), (0.9, 45.0), (0.99, 180.0)] {
                let found = quantile(text, share);
                assert!((found - millis).abs() < 0.01, "{text}: {found} at {share}");
            }
            assert!(read(text).distribution().check().is_ok(), "{text}");
        }
    }

    #[test]
    fn buckets_count_up_to_their_limits() {
        let text = "x_bucket{le=\"0.1\"} 50\nx_bucket{path=\"/\",le=\"0.5\"} 90\nx_bucket{le=\"+Inf\"} 100\nx_sum 9\n";
        assert!((quantile(text, 0.25) - 50.0).abs() < 0.01);
        assert!((quantile(text, 0.9) - 500.0).abs() < 0.01);
        assert!(
            read(text).notes[0].contains("ends at 90.0000 %"),
            "{:?}",
            read(text).notes
        );
    }

    #[test]
    fn many_latencies_become_a_few_percentiles() {
        let numbers: Vec<_> = (0..=1000).map(|number: u32| number.to_string()).collect();
        let text = numbers.join("\n");
        let measured = read(&format!("latency\n{text}"));
        assert_eq!(measured.notes, [""; 0]);
        let distribution = measured.distribution();
        for (share, millis) in [(0.5, 500.0), (0.99, 990.0), (1.0, 1000.0)] {
            let found = distribution.quantile(share).as_millis();
            assert!((found - millis).abs() < 1.0, "{found} at {share}");
        }
    }

    #[test]
    fn what_cannot_be_read_is_said() {
        for (text, words) in [
            ("", "at least two percentiles"),
            ("p50=20ms", "at least two percentiles"),
            ("p50=20ms p99=10ms", "latencies that do not decrease"),
            ("x_bucket{le=\"oops\"} 5", "at least two percentiles"),
        ] {
            let problem = Measured::read(text, MS).unwrap_err();
            assert!(problem.contains(words), "{text}: {problem}");
        }
    }
}
