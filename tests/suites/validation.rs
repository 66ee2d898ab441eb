//! Tests that every row of the validation table either passes with enough precision or is marked as a known miss.
//!
//! `figures.txt` holds the results of the topic "calls", which must be bit-identical natively, in WebAssembly and on the page. After an intended
//! engine change, regenerate it with `UPDATE_FIGURES=1 cargo test -p netsplit-tests calls_give -- --ignored`.

use netsplit_analysis::validation::{Figure, Reference, Row, TOPICS, Tolerance, Topic};
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

/// The upper limit on four standard errors, relative to the expected value. With a larger tolerance, almost any result would pass.
const MAX_RELATIVE_ERROR: f64 = 0.15;

/// The smallest allowed absolute or relative tolerance, in standard errors.
const MIN_STANDARD_ERRORS: f64 = 2.0;

/// The default tests skip a reference whose runs total more events than this.
const MAX_QUICK_EVENTS: u64 = 4_000_000;

fn load_topic(id: &str) -> Topic {
    let source = TOPICS.iter().find(|source| source.id == id);
    let topic = Topic::parse(source.expect("there is such a topic").text);
    topic.unwrap_or_else(|issues| panic!("{id}: {issues}"))
}

/// Checks a topic's long-running references if `long_running` is true, and its short ones otherwise.
fn check_topic(id: &str, long_running: bool) {
    let topic = load_topic(id);
    let references = topic.references.iter();
    for reference in
        references.filter(|reference| is_long_running(&topic, reference) == long_running)
    {
        let rows = measure_rows(&topic, reference);
        for (figure, row) in reference.figures.iter().zip(&rows) {
            assert_eq!(row.holds, !row.is_known_miss(), "{row:?}");
            assert!(
                row.is_known_miss() || is_precise_enough(figure, row),
                "says too little: {row:?}"
            );
        }
    }
}

/// Runs a reference once and estimates whether all its runs together exceed [`MAX_QUICK_EVENTS`].
fn is_long_running(topic: &Topic, reference: &Reference) -> bool {
    let document = topic.document(reference, 1).expect("a valid reference");
    let run = netsplit_tests::labs::run(&document, 1);
    for figure in &reference.figures {
        let measurement = figure.measure.read(&run);
        assert!(measurement.is_ok(), "{}: {measurement:?}", reference.name);
    }
    run.summary.events * u64::from(reference.runs) > MAX_QUICK_EVENTS
}

fn measure_rows(topic: &Topic, reference: &Reference) -> Vec<Row> {
    let sample = |run| {
        let sample = topic.sample(reference, run);
        sample.unwrap_or_else(|issues| panic!("{}, run {run}: {issues}", reference.name))
    };
    let samples: Vec<_> = (1..=reference.runs).map(sample).collect();
    reference.rows(&samples)
}

/// True if the standard error is small enough for the row to be meaningful.
fn is_precise_enough(figure: &Figure, row: &Row) -> bool {
    let error = row.standard_error.unwrap_or_default();
    match figure.tolerance {
        Tolerance::Errors(_) => row.tolerance <= MAX_RELATIVE_ERROR * row.expected.abs(),
        Tolerance::Relative(_) | Tolerance::Absolute(_) => {
            error * MIN_STANDARD_ERRORS <= row.tolerance
        }
    }
}

/// Defines tests for each topic, so that topics run in parallel. The browser tests only one topic, bit for bit, because the whole table would take
/// minutes on one thread.
#[cfg(not(target_arch = "wasm32"))]
macro_rules! topics {
    ($($name:ident,)+) => {
        $(mod $name {
            #[test]
            #[ignore = "slow: cargo xtask test"]
            fn short_references() {
                super::check_topic(stringify!($name), false);
            }

            #[test]
            #[ignore = "a long campaign; `cargo xtask test native --full` runs it"]
            fn long_references() {
                super::check_topic(stringify!($name), true);
            }
        })+

        #[test]
        fn every_topic_is_checked() {
            let ids: Vec<_> = TOPICS.iter().map(|source| source.id).collect();
            assert_eq!(ids, [$(stringify!($name)),+]);
        }
    };
}

#[cfg(not(target_arch = "wasm32"))]
topics![
    queues,
    calls,
    staleness,
    quorums,
    contention,
    balancing,
    availability,
    elections,
    ballots,
    members,
    commits,
    transactions,
    caches,
    replication,
    resilience,
    partitions,
    atomicity,
    events,
    sourcing,
    detectors,
    discovery,
    servers,
];

#[cfg(target_arch = "wasm32")]
#[test]
fn short_references_of_calls() {
    check_topic("calls", false);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn call_references_give_identical_values_on_every_platform() {
    let topic = load_topic("calls");
    let references = topic.references.iter();
    let rows = references.flat_map(|reference| measure_rows(&topic, reference));
    let line = |row: Row| {
        let error = row.standard_error.unwrap_or_default();
        format!("{}\t{:?}\t{error:?}\n", row.name, row.measured)
    };
    let actual: String = rows.map(line).collect();
    #[cfg(not(target_arch = "wasm32"))]
    if std::env::var_os("UPDATE_FIGURES").is_some() {
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/suites/figures.txt");
        return std::fs::write(file, actual).expect("the figures can be written");
    }
    assert_eq!(actual, include_str!("figures.txt"));
}
