//! Tests that labs and random architectures reproduce their recordings bit for bit, natively and in the browser.
//!
//! `digests.txt` has one digest per lab and seed, and one per architecture. After an intended change to recordings, regenerate it with
//! `UPDATE_DIGESTS=1 cargo test --package netsplit-tests digests`. If a released digest changes, the `compatibility` suite fails until `ENGINE` is
//! higher than the released version.

use netsplit_labs::presets::{self, Preset};
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

const EXPECTED_DIGESTS: &str = include_str!("digests.txt");
const SEEDS: u32 = 5;
const ARCHITECTURE_COUNT: u64 = 100;

/// The event budget of a run, which truncates architectures that amplify their load.
const EVENT_BUDGET: u64 = 20_000;

/// The digest line of a lab on one seed.
fn lab_digest_line(preset: &Preset, seed: u32) -> String {
    let digest = labs::record(&preset.document(), seed).digest();
    format!("{} {seed} {digest}", preset.id)
}

/// The digest line of a random architecture.
fn architecture_digest_line(seed: u64) -> String {
    let simulation = labs::simulation(&architecture(seed), 1).with_budget(EVENT_BUDGET);
    format!("architecture {seed} {}", simulation.run().digest())
}

#[cfg(not(target_arch = "wasm32"))]
fn is_update() -> bool {
    std::env::var_os("UPDATE_DIGESTS").is_some()
}

#[cfg(target_arch = "wasm32")]
fn is_update() -> bool {
    false
}

#[cfg(not(target_arch = "wasm32"))]
fn update(lines: &[String]) {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/suites/digests.txt");
    std::fs::write(file, lines.join("\n") + "\n").expect("the file of digests can be written");
}

#[cfg(target_arch = "wasm32")]
fn update(_: &[String]) {}

#[test]
fn every_lab_gives_its_frozen_recording_on_the_first_seed() {
    if is_update() {
        return update(&all_digest_lines());
    }
    let labs = presets::all().iter().map(|preset| lab_digest_line(preset, 1));
    for digest in labs.chain((0..5).map(architecture_digest_line)) {
        assert!(
            EXPECTED_DIGESTS.lines().any(|expected| expected == digest),
            "digests.txt lacks `{digest}`"
        );
    }
}

fn all_digest_lines() -> Vec<String> {
    let lines_for_lab = |preset| (1..=SEEDS).map(move |seed| lab_digest_line(preset, seed));
    let labs = presets::all().iter().flat_map(lines_for_lab);
    labs.chain((0..ARCHITECTURE_COUNT).map(architecture_digest_line)).collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_run_gives_its_frozen_recording() {
    let digests = all_digest_lines();
    let expected_lines: Vec<_> = EXPECTED_DIGESTS.lines().collect();
    for (actual, expected) in digests.iter().zip(&expected_lines) {
        assert_eq!(actual, expected, "found, then frozen in digests.txt");
    }
    assert_eq!(digests.len(), expected_lines.len(), "digests.txt has a line for each run");
}
