//! Installs npm packages: the web page's text editor, `wasm-opt`, and the end-to-end test driver.

use super::prerequisites;
use crate::run::{command, run};
use crate::{TaskResult, paths};
use std::fs;
use std::path::PathBuf;

/// The version of Binaryen, which provides `wasm-opt`. It must match `Trunk.toml`.
const BINARYEN_VERSION: &str = "132";

const QUIET_FLAGS: [&str; 3] = ["--no-audit", "--no-fund", "--loglevel=error"];

/// Installs the optimiser in the cache, if it is missing.
pub(crate) fn install_wasm_opt() -> TaskResult {
    if wasm_opt_folder()?.join("wasm-opt").exists() {
        return Ok(());
    }
    println!("installing wasm-opt {BINARYEN_VERSION}, a few seconds, once");
    let folder = paths::tool_folder("binaryen", BINARYEN_VERSION)?;
    fs::create_dir_all(&folder)
        .map_err(|cause| format!("{} cannot be made: {cause}", folder.display()))?;
    let package = format!("binaryen@{BINARYEN_VERSION}");
    run_npm(&["install", "--no-save", "--no-package-lock", "--prefix", ".", &package], folder)
}

/// Folder of the installed optimiser.
pub(crate) fn wasm_opt_folder() -> TaskResult<PathBuf> {
    Ok(paths::tool_folder("binaryen", BINARYEN_VERSION)?.join("node_modules").join(".bin"))
}

/// Installs the text editor and its bundler.
pub(crate) fn install_page_packages() -> TaskResult {
    install_locked(paths::root().join("web"), "the page")
}

/// Installs the packages of the end-to-end tests.
pub(crate) fn install_e2e_packages() -> TaskResult {
    install_locked(paths::e2e(), "the end-to-end tests")
}

/// Runs `npm ci` in `folder`, unless the current lock file has already been installed.
pub(crate) fn install_locked(folder: PathBuf, purpose: &str) -> TaskResult {
    let lock = folder.join("package-lock.json");
    let stamp = folder.join("node_modules").join(".installed-lock.json");
    let lock_contents =
        fs::read(&lock).map_err(|cause| format!("{} cannot be read: {cause}", lock.display()))?;
    if fs::read(&stamp).is_ok_and(|installed_lock| installed_lock == lock_contents) {
        return Ok(());
    }
    println!("installing the packages of {purpose}, a few seconds, once");
    run_npm(&["ci"], folder)?;
    fs::write(&stamp, lock_contents)
        .map_err(|cause| format!("{} cannot be written: {cause}", stamp.display()))
}

fn run_npm(arguments: &[&str], folder: PathBuf) -> TaskResult {
    prerequisites::check_for_npm()?;
    let program = paths::find_on_path("npm").unwrap_or_default();
    let mut npm = command(&program.to_string_lossy(), []);
    npm.args(arguments).args(QUIET_FLAGS).current_dir(folder);
    run(&mut npm, "Is the npm registry reachable?")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trunk_config_names_the_pinned_wasm_opt_version() {
        let trunk_config = include_str!("../../../Trunk.toml");
        assert!(trunk_config.contains(&format!("wasm_opt = \"version_{BINARYEN_VERSION}\"")));
    }

    #[test]
    fn the_lock_file_names_no_host() {
        let lock = include_str!("../../../tests/e2e/package-lock.json");
        let page_lock_file = include_str!("../../../web/package-lock.json");
        assert!(
            !lock.contains("resolved") && !page_lock_file.contains("resolved"),
            "delete the lock file and run `npm install` in its folder"
        );
    }
}
