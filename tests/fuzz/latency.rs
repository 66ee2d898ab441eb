//! Fuzzes latency files: each is read as a valid distribution, or rejected with a reason.

use std::sync::LazyLock;

use netsplit_base::random::Distribution;
use netsplit_formats::input::InputError;
use netsplit_interop::latency_import::{LatencyImport, LatencyOptions, read};

use crate::choices::Choices;
use crate::{check_refusal, fuzz, read_corpus, replay_regressions, text_mutation};

static SEEDS: LazyLock<Vec<String>> = LazyLock::new(|| read_corpus("seeds/latency"));

fn generate(choices: &mut Choices<'_>) -> String {
    let seed = choices.pick(SEEDS.as_slice());
    text_mutation::mutate_text(seed, choices)
}

/// Reads a text. Whenever the reader asks for an option, retries with the first value offered, or with 1 ms as the unit.
fn read_with_first_options(text: &str) -> Result<LatencyImport, InputError> {
    let mut options = LatencyOptions::default();
    loop {
        let refusal = match read(text.as_bytes(), &options) {
            Ok(reading) => return Ok(reading),
            Err(refusal) => refusal,
        };
        let Some(choice) = &refusal.choice else {
            return Err(refusal);
        };
        let value = choice.values.first().cloned();
        let is_newly_set = match (choice.option, value) {
            (_, None) => false,
            ("column", Some(value)) => options.column.replace(value).is_none(),
            ("series", Some(value)) => options.series.replace(value).is_none(),
            ("unit", Some(_)) => {
                options.unit.replace("1ms".parse().expect("it is a span")).is_none()
            }
            (other, _) => panic!("`netsplit latency` has no option {other}"),
        };
        if !is_newly_set {
            return Err(refusal);
        }
    }
}

fn check_input(text: &str) {
    let reading = match read_with_first_options(text) {
        Ok(reading) => reading,
        Err(refusal) => return check_refusal(&refusal),
    };
    assert_ne!(reading.summary, "");
    let points = &reading.measured.points;
    assert!(points.iter().all(|point| (0.0..=1.0).contains(&point.0)), "{points:?}");
    let is_monotonic =
        points.windows(2).all(|pair| pair[0].0 <= pair[1].0 && pair[0].1 <= pair[1].1);
    assert!(is_monotonic, "{points:?}");
    let distribution_text = reading.measured.distribution().to_string();
    if let Err(problem) = distribution_text.parse::<Distribution>() {
        panic!("a scenario refuses {distribution_text}: {problem}");
    }
}

#[test]
fn latencies_are_refused_or_read() {
    fuzz(generate, check_input);
}

#[test]
fn every_seed_is_read() {
    for seed in SEEDS.iter() {
        assert_eq!(read_with_first_options(seed).err(), None, "{seed}");
    }
}

#[test]
fn latency_regressions_pass() {
    replay_regressions("latency", check_input);
}
