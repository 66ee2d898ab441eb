//! Fuzz targets. Any link, scenario, history, latency file, trace file or configuration must either be processed to completion or be rejected with a
//! readable error.
//!
//! `cargo xtask test` fuzzes each target for one second, and `cargo xtask fuzz [target] --seconds N` for N seconds. Inputs that once caused a failure
//! are kept in `found/` as text, and replayed on every run. `seeds/` has a valid file in each import format.
#![cfg(not(target_arch = "wasm32"))]

mod choices;
mod configurations;
mod histories;
mod latency;
mod links;
mod mutation;
mod scenarios;
mod text_mutation;
mod traces;
mod watchdog;

use std::fs;
use std::path::Path;
use std::time::Duration;

use choices::Choices;
use netsplit_formats::input::InputError;

/// How long `cargo xtask test` fuzzes each target. `cargo xtask fuzz` overrides it through bolero's environment variable.
const DEFAULT_DURATION: Duration = Duration::from_secs(1);

/// The maximum number of fuzzer bytes that a generator receives.
const MAX_INPUT_BYTES: usize = 512;

/// Generates inputs with `generate` and passes each to `check_input`, under a watchdog.
fn fuzz(generate: fn(&mut Choices<'_>) -> String, check_input: fn(&str)) {
    bolero::check!()
        .with_test_time(DEFAULT_DURATION)
        .with_generator(bolero::produce::<Vec<u8>>().with().len(0..MAX_INPUT_BYTES))
        .map(move |bytes| generate(&mut Choices::of(&bytes)))
        .for_each(|text: &String| watchdog::run_with_timeout(text, || check_input(text)));
}

/// Replays the regression inputs in `found/`.
fn replay_regressions(target: &str, check_input: fn(&str)) {
    for text in read_corpus(&format!("found/{target}")) {
        watchdog::run_with_timeout(&text, || check_input(text.trim_end_matches('\n')));
    }
}

/// Reads the files in a subfolder of `fuzz/`, sorted by name.
fn read_corpus(folder: &str) -> Vec<String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("fuzz").join(folder);
    let entries = fs::read_dir(folder).expect("each target has its folder");
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("it can be listed").path()).collect();
    paths.sort();
    let contents = paths.iter().map(|path| fs::read(path).expect("it can be read"));
    contents.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()).collect()
}

/// Checks that a refusal gives a reason that is short enough to read.
fn check_refusal(refusal: &InputError) {
    let length = refusal.problem.trim().chars().count();
    assert!((1..1000).contains(&length), "{refusal:?}");
}
