//! Checks for the programs that set-up cannot install. All are checked at once, before any long build.

use super::is_on_path;
use crate::TaskResult;
use crate::run::{command, stdout_of};
use crate::toolchain::{self, WASM_TARGET};

/// The oldest supported major version of Node.
const MIN_NODE_VERSION: u32 = 26;

/// Checks the prerequisites for building the web page. The error lists every missing program.
pub(super) fn check_for_page() -> TaskResult {
    let has_wasm = is_on_path("rustup") || toolchain::compiles_wasm();
    fail_if_missing(&missing_programs(has_wasm, node_version().as_deref(), is_on_path("npm")))
}

/// Checks the prerequisites for installing npm packages.
pub(super) fn check_for_npm() -> TaskResult {
    fail_if_missing(&missing_programs(true, node_version().as_deref(), is_on_path("npm")))
}

fn node_version() -> Option<String> {
    stdout_of(&mut command("node", ["--version"]))
}

fn missing_programs(has_wasm: bool, node: Option<&str>, has_npm: bool) -> Vec<String> {
    let mut missing = Vec::new();
    if !has_wasm {
        missing.push(format!(
            "rustup, because this Rust lacks the target {WASM_TARGET}. Install it from https://rustup.rs"
        ));
    }
    let major = node.and_then(|version| version.strip_prefix('v')?.split('.').next()?.parse().ok());
    if major < Some(MIN_NODE_VERSION) {
        missing.push(format!(
            "Node {MIN_NODE_VERSION} or newer; found {}. Install it from https://nodejs.org/en/download",
            node.unwrap_or("none")
        ));
    }
    if !has_npm {
        missing.push("npm. It comes with Node from https://nodejs.org/en/download".to_owned());
    }
    missing
}

fn fail_if_missing(missing: &[String]) -> TaskResult {
    if missing.is_empty() {
        return Ok(());
    }
    Err(format!(
        "this command needs:\n\n  - {}\n\nThen run it again. `cargo run -- run start` and `cargo test` need only Rust.",
        missing.join("\n  - ")
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_error_names_every_missing_program() {
        let error = fail_if_missing(&missing_programs(false, None, false)).unwrap_err();
        for expected in ["https://rustup.rs", "Node 26 or newer; found none", "- npm."] {
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn node_versions_are_compared_as_numbers() {
        for version in ["v26.0.0", "v27.1.0", "v100.0.0"] {
            assert_eq!(fail_if_missing(&missing_programs(true, Some(version), true)), Ok(()));
        }
        for version in ["v24.19.0", "v8.17.0", "unknown"] {
            let error = fail_if_missing(&missing_programs(true, Some(version), true)).unwrap_err();
            assert!(error.contains(&format!("found {version}.")), "{error}");
        }
    }
}
