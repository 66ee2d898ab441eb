//! Installs `wasm-opt`: the native program from conda-forge, or else its JavaScript build, which is four times as slow on two cores.

use super::{conda, npm};
use crate::run::with_progress;
use crate::{TaskResult, paths};
use std::path::PathBuf;

/// The newest version that both sources have, so that the site does not depend on the source.
const VERSION: &str = "121";

/// Installs the optimiser in the cache, if it is missing.
pub(super) fn install() -> TaskResult {
    if program_folders()?.iter().any(|folder| folder.join("wasm-opt").exists()) {
        return Ok(());
    }
    let folder = paths::tool_folder("binaryen", VERSION)?;
    with_progress("Installing wasm-opt", || {
        if conda::install("binaryen", VERSION, &folder) {
            return Ok(());
        }
        npm::install_package(&format!("binaryen@{VERSION}"), folder.clone())
    })
}

/// The folders in which either source puts the program.
pub(super) fn program_folders() -> TaskResult<[PathBuf; 2]> {
    let folder = paths::tool_folder("binaryen", VERSION)?;
    Ok([folder.join("bin"), folder.join("node_modules").join(".bin")])
}
