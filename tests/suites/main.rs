//! Integration tests of the public API. Run them with `cargo xtask test`.
//!
//! WebAssembly may differ from native code in arithmetic, memory and stack depth, so the first three suites run in both.
//! Identical recordings imply identical derived results, so the other suites run only natively.

mod digests;
mod hostile;
mod validation;

#[cfg(not(target_arch = "wasm32"))]
#[path = "../sample.rs"]
mod sample;

#[cfg(not(target_arch = "wasm32"))]
mod activity;
#[cfg(not(target_arch = "wasm32"))]
mod advice;
#[cfg(not(target_arch = "wasm32"))]
mod behaviour;
#[cfg(not(target_arch = "wasm32"))]
mod call_keys;
#[cfg(not(target_arch = "wasm32"))]
mod challenges;
#[cfg(not(target_arch = "wasm32"))]
mod claims;
#[cfg(not(target_arch = "wasm32"))]
mod commits;
#[cfg(not(target_arch = "wasm32"))]
mod compatibility;
#[cfg(not(target_arch = "wasm32"))]
mod composition;
#[cfg(not(target_arch = "wasm32"))]
mod connections;
#[cfg(not(target_arch = "wasm32"))]
mod conservation;
#[cfg(not(target_arch = "wasm32"))]
mod controls;
#[cfg(not(target_arch = "wasm32"))]
mod declarations;
#[cfg(not(target_arch = "wasm32"))]
mod deliveries;
#[cfg(not(target_arch = "wasm32"))]
mod diagnosis;
#[cfg(not(target_arch = "wasm32"))]
mod doubts;
#[cfg(not(target_arch = "wasm32"))]
mod evidence;
#[cfg(not(target_arch = "wasm32"))]
mod explanations;
#[cfg(not(target_arch = "wasm32"))]
mod failing_designs;
#[cfg(not(target_arch = "wasm32"))]
mod faults;
#[cfg(not(target_arch = "wasm32"))]
mod figures;
#[cfg(not(target_arch = "wasm32"))]
mod final_data;
#[cfg(not(target_arch = "wasm32"))]
mod forks;
#[cfg(not(target_arch = "wasm32"))]
mod global;
#[cfg(not(target_arch = "wasm32"))]
mod histories;
#[cfg(not(target_arch = "wasm32"))]
mod links;
#[cfg(not(target_arch = "wasm32"))]
mod metamorphic;
#[cfg(not(target_arch = "wasm32"))]
mod mistakes;
#[cfg(not(target_arch = "wasm32"))]
mod oracle;
#[cfg(not(target_arch = "wasm32"))]
mod ordinary_designs;
#[cfg(not(target_arch = "wasm32"))]
mod outcomes;
#[cfg(not(target_arch = "wasm32"))]
mod own_designs;
#[cfg(not(target_arch = "wasm32"))]
mod pairs;
#[cfg(not(target_arch = "wasm32"))]
mod picture_privacy;
#[cfg(not(target_arch = "wasm32"))]
mod planted_bugs;
#[cfg(not(target_arch = "wasm32"))]
mod pods;
#[cfg(not(target_arch = "wasm32"))]
mod prefixes;
#[cfg(not(target_arch = "wasm32"))]
mod products;
#[cfg(not(target_arch = "wasm32"))]
mod promises;
#[cfg(not(target_arch = "wasm32"))]
mod proxies;
#[cfg(not(target_arch = "wasm32"))]
mod random_keys;
#[cfg(not(target_arch = "wasm32"))]
mod real_time;
#[cfg(not(target_arch = "wasm32"))]
mod reruns;
#[cfg(not(target_arch = "wasm32"))]
mod rollouts;
#[cfg(not(target_arch = "wasm32"))]
mod routes;
#[cfg(not(target_arch = "wasm32"))]
mod saga_effects;
#[cfg(not(target_arch = "wasm32"))]
mod schema;
#[cfg(not(target_arch = "wasm32"))]
mod second_opinion;
#[cfg(not(target_arch = "wasm32"))]
mod sessions;
#[cfg(not(target_arch = "wasm32"))]
mod settings;
#[cfg(not(target_arch = "wasm32"))]
mod sliders;
#[cfg(not(target_arch = "wasm32"))]
mod steady_state;
#[cfg(not(target_arch = "wasm32"))]
mod terms;
#[cfg(not(target_arch = "wasm32"))]
mod theory;
#[cfg(not(target_arch = "wasm32"))]
mod tries;
#[cfg(not(target_arch = "wasm32"))]
mod types;
#[cfg(not(target_arch = "wasm32"))]
mod whole_run;

// Run in a worker, as the page does: the driver would mistake a long test on the main thread for a hang.
#[cfg(target_arch = "wasm32")]
wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_dedicated_worker);
