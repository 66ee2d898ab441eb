//! Shared helpers for the test suites: random architectures, fault injection, step counting, and TypeScript types generated from the core crates.
//!
//! The tests are in `suites/`, grouped by topic, and the fuzz targets are in `fuzz/`. Tests marked `wasm_bindgen_test` also run in a browser.

pub mod architecture;
#[cfg(not(target_arch = "wasm32"))]
pub mod counted;
pub mod dice;
pub mod intervention;
pub mod labs;
pub mod sentence;
#[cfg(not(target_arch = "wasm32"))]
pub mod typescript;

/// True under `cargo xtask test --full`.
pub fn is_full() -> bool {
    std::env::var_os("NETSPLIT_FULL").is_some()
}

/// The number of seeds to test: `NETSPLIT_SEEDS` if it is set, or else `default_count`.
///
/// # Panics
/// If the variable is not a number.
pub fn seeds(default_count: u32) -> u32 {
    let env_value = std::env::var("NETSPLIT_SEEDS").ok();
    env_value.map_or(default_count, |text| text.parse().expect("NETSPLIT_SEEDS is a number"))
}
