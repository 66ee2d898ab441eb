//! Installs `wasm-opt` from npm.

use super::npm;
use crate::run::with_progress;
use crate::{TaskResult, paths};
use std::path::PathBuf;

const VERSION: &str = "134";

/// Installs the optimiser in the cache, if it is missing.
pub(super) fn install() -> TaskResult {
    if program_folder()?.join("wasm-opt").exists() {
        return Ok(());
    }
    let folder = paths::tool_folder("binaryen", VERSION)?;
    with_progress("Installing wasm-opt", || {
        npm::install_package(&format!("binaryen@{VERSION}"), folder.clone())
    })
}

pub(super) fn program_folder() -> TaskResult<PathBuf> {
    Ok(paths::tool_folder("binaryen", VERSION)?.join("node_modules").join(".bin"))
}
