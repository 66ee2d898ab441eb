//! Arguments of what runs one design or two on many seeds.

use clap::{Args, ValueEnum};

use super::search::jobs;
use super::{SOURCES, Selection, seeds, setting};

/// The most values that a range gives.
const MOST: u32 = 1000;

/// Values of a range of whole numbers that are all taken.
const ALL: u32 = 20;

/// Values of a range that is sampled.
const SOME: u32 = 10;

/// Compares two designs.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit compare metastable-retry --with attempts=1
  netsplit compare start --set rate=300/s --with nodes.app.replicas=4 --seeds 100
  netsplit compare before.json after.json --json

Both designs run on the same seeds, so small differences are detectable. A design counts as better or worse only if the
95 % confidence interval of the difference excludes zero.

Exit codes: 0 after a comparison, 2 if the input is invalid, 3 if a run was truncated or an SLO is inconclusive.")]
pub(crate) struct Compare {
    /// Design A.
    #[command(flatten)]
    pub(crate) selection: Selection,
    #[arg(value_name = "OTHER", help = format!("Design B, if it is another scenario. {SOURCES}"))]
    pub(crate) other: Option<String>,
    /// Changes a control or parameter in design B only, with the syntax of --set; may be repeated.
    #[arg(long, value_name = "NAME=VALUE", value_parser = setting)]
    pub(crate) with: Vec<(String, String)>,
    /// Runs seeds 1 to N.
    #[arg(long, value_name = "N", value_parser = seeds, default_value = "30", allow_negative_numbers = true)]
    pub(crate) seeds: u32,
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = jobs, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

/// Runs a design with several values of a setting.
#[derive(Args)]
#[command(after_help = "\
Examples:
  netsplit sweep start --over rate=100/s..500/s
  netsplit sweep hedged-requests --over after=5ms,20ms,100ms,1s --metric p99 --metric amplification
  netsplit sweep mine.json --over nodes.app.replicas=1..8 --seeds 100 --output csv > replicas.csv
  netsplit sweep mine.json --over rate=10/s..900/s --output json --shard 2/4   part 2 of 4; concatenate the outputs of all parts

Exit codes: 0 after a sweep, 2 if the input is invalid, 3 if a run was truncated or an SLO is inconclusive.")]
pub(crate) struct Sweep {
    /// The design.
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// The parameter to vary and its values: a list (a=1,2,5) or a range (a=1..5). A long range is sampled at ten points.
    #[arg(long, value_name = "NAME=VALUES", value_parser = values)]
    pub(crate) over: Values,
    /// Runs each value on seeds 1 to N.
    #[arg(long, value_name = "N", value_parser = seeds, default_value = "10", allow_negative_numbers = true)]
    pub(crate) seeds: u32,
    /// Number of parallel runs. Defaults to one per core.
    #[arg(long, value_name = "N", value_parser = jobs, allow_negative_numbers = true)]
    pub(crate) jobs: Option<usize>,
    /// A metric to show; may be repeated. Defaults to availability, goodput and p99.
    #[arg(long = "metric", value_name = "NAME")]
    pub(crate) metrics: Vec<String>,
    /// Output format: a table of means, or one line per run.
    #[arg(long, value_enum, default_value = "text")]
    pub(crate) output: Output,
    /// Runs only part I of N, to split a sweep across machines.
    #[arg(long, value_name = "I/N", value_parser = shard, default_value = "1/1")]
    pub(crate) shard: Shard,
}

/// Form of results.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Output {
    /// A table of means.
    Text,
    /// Comma-separated values, one line per run.
    Csv,
    /// JSON, one line per run.
    Json,
}

/// Values of a setting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Values {
    /// Name of a control, or a path.
    pub(crate) name: String,
    /// The values, in their order.
    pub(crate) values: Vec<String>,
}

/// One part of several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    part: usize,
    of: usize,
}

impl Shard {
    /// True if what has this place belongs to the part.
    pub(crate) fn has(self, place: usize) -> bool {
        place % self.of + 1 == self.part
    }
}

fn shard(text: &str) -> Result<Shard, String> {
    let numbers = text.split_once('/');
    let numbers = numbers.and_then(|(part, of)| Some((part.parse().ok()?, of.parse().ok()?)));
    let shard = numbers.map(|(part, of)| Shard { part, of });
    let shard = shard.filter(|shard| (1..=shard.of).contains(&shard.part));
    shard.ok_or_else(|| "expected I/N with I from 1 to N, such as 2/4".to_owned())
}

fn values(text: &str) -> Result<Values, String> {
    let (name, values) = setting(text)?;
    let values = match values.split_once("..") {
        Some((from, to)) => range(from, to)?,
        None => values.split(',').map(str::to_owned).collect(),
    };
    Ok(Values { name, values })
}

/// The values between two, which have the same unit.
fn range(from: &str, to: &str) -> Result<Vec<String>, String> {
    let refusal =
        "expected an ascending range with the same unit at both ends, such as 100/s..500/s";
    let ((from, unit), (to, other)) = (measure(from), measure(to));
    let (Some(from), Some(to), true) = (from, to, unit == other) else {
        return Err(refusal.to_owned());
    };
    let length = to - from;
    if !length.is_finite() || length <= 0.0 {
        return Err(refusal.to_owned());
    }
    let whole = from.fract() == 0.0 && to.fract() == 0.0;
    let step = if whole && length < f64::from(ALL) {
        1.0
    } else {
        length / f64::from(SOME - 1)
    };
    let count = (length / step).round().min(f64::from(MOST)) as u32;
    let value = |place: u32| from + step * f64::from(place);
    let digits = if whole { 1.0 } else { 10_000.0 };
    let print = |value: f64| format!("{}{unit}", (value * digits).round() / digits);
    let mut values: Vec<_> = (0..=count).map(|place| print(value(place))).collect();
    values.dedup();
    Ok(values)
}

/// A number and its unit.
fn measure(text: &str) -> (Option<f64>, &str) {
    let text = text.trim();
    let end = text.find(|letter: char| !letter.is_ascii_digit() && !"+-.".contains(letter));
    let (number, unit) = text.split_at(end.unwrap_or(text.len()));
    (number.parse().ok(), unit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_and_ranges_give_their_values() {
        let of = |text| values(text).map(|values| values.values.join(" "));
        assert_eq!(of("a=1..5").unwrap(), "1 2 3 4 5");
        assert_eq!(of("a=5ms,1s").unwrap(), "5ms 1s");
        assert_eq!(
            of("rate=100/s..1000/s").unwrap(),
            "100/s 200/s 300/s 400/s 500/s 600/s 700/s 800/s 900/s 1000/s"
        );
        assert_eq!(of("a=0.5..1.4").unwrap().split(' ').count(), 10);
        for wrong in ["a=5..1", "a=5ms..1s", "a=x..y", "a=1..", "a=1..inf", "a"] {
            assert!(of(wrong).unwrap_err().starts_with("expected "), "{wrong}");
        }
    }

    #[test]
    fn shards_share_out_everything() {
        let parts = ["1/3", "2/3", "3/3"].map(|text| shard(text).unwrap());
        assert!((0..10).all(|place| parts.iter().filter(|part| part.has(place)).count() == 1));
        for wrong in ["0/3", "4/3", "1/0", "1", "a/b", "-1/2"] {
            assert!(shard(wrong).is_err(), "{wrong}");
        }
    }
}
