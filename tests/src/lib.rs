//! Base of the suites: random architectures, interventions of every kind, counted steps, and types
//! for TypeScript made from the core.
//!
//! The tests themselves are in `suites/`, by concern. Those marked `wasm_bindgen_test` also run in a browser.
//! Fuzz targets are in `fuzz/`.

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

/// The number of seeds to test: `NETSPLIT_SEEDS` if it is set, or else `few`.
///
/// # Panics
/// If the variable is not a number.
pub fn seeds(few: u32) -> u32 {
    let wanted = std::env::var("NETSPLIT_SEEDS").ok();
    wanted.map_or(few, |wanted| {
        wanted.parse().expect("NETSPLIT_SEEDS is a number")
    })
}
