//! Installs the Rust standard library for WebAssembly.

use crate::TaskResult;
use crate::run::{command, run, with_progress};
use crate::toolchain::{WASM_TARGET, compiles_wasm};

/// Adds the target to the toolchain, if it is missing.
pub(crate) fn install() -> TaskResult {
    if compiles_wasm() {
        return Ok(());
    }
    let mut rustup = command("rustup", ["target", "add", WASM_TARGET]);
    let advice = "Check the network connection, then run this command again.";
    with_progress(&format!("Adding {WASM_TARGET} to the Rust toolchain"), || {
        run(&mut rustup, advice)
    })
}
