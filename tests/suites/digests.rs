//! Labs and random architectures give their frozen recordings, to the bit, natively and in the browser.
//!
//! `digests.txt` holds the digests, one line for each lab and seed, and one for each architecture. After an intended change of recordings,
//! `UPDATE_DIGESTS=1 cargo test --package netsplit-tests digests` writes it anew. If a released digest changes, the suite
//! `compatibility` fails until `ENGINE` is higher than that of the release.

use netsplit_core::presets::{self, Preset};
use netsplit_tests::architecture::architecture;
use netsplit_tests::labs;
#[cfg(target_arch = "wasm32")]
use wasm_bindgen_test::wasm_bindgen_test as test;

const FROZEN: &str = include_str!("digests.txt");
const SEEDS: u32 = 5;
const ARCHITECTURES: u64 = 100;

/// Some architectures multiply their load; they are cut off here.
const BUDGET: u64 = 20_000;

/// The digest line of a lab on one seed.
fn lab_line(preset: &Preset, seed: u32) -> String {
    let digest = labs::record(&preset.document(), seed).digest();
    format!("{} {seed} {digest}", preset.id)
}

/// The digest line of a random architecture.
fn architecture_line(number: u64) -> String {
    let simulation = labs::simulation(&architecture(number), 1).with_budget(BUDGET);
    format!("architecture {number} {}", simulation.run().digest())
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
        return update(&all_lines());
    }
    let labs = presets::all().iter().map(|preset| lab_line(preset, 1));
    for digest in labs.chain((0..5).map(architecture_line)) {
        assert!(
            FROZEN.lines().any(|frozen| frozen == digest),
            "digests.txt lacks `{digest}`"
        );
    }
}

fn all_lines() -> Vec<String> {
    let seeds = |preset| (1..=SEEDS).map(move |seed| lab_line(preset, seed));
    let labs = presets::all().iter().flat_map(seeds);
    labs.chain((0..ARCHITECTURES).map(architecture_line))
        .collect()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn each_run_gives_its_frozen_recording() {
    let digests = all_lines();
    let frozen: Vec<_> = FROZEN.lines().collect();
    for (actual, frozen) in digests.iter().zip(&frozen) {
        assert_eq!(actual, frozen, "found, then frozen in digests.txt");
    }
    assert_eq!(
        digests.len(),
        frozen.len(),
        "digests.txt has a line for each run"
    );
}
