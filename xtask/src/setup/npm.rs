//! Installs npm packages: the web page's text editor, `wasm-opt`, and the end-to-end test driver.

use super::prerequisites;
use crate::run::{command, run, with_progress};
use crate::{TaskResult, paths};
use std::fs;
use std::path::PathBuf;

const QUIET_FLAGS: [&str; 3] = ["--no-audit", "--no-fund", "--loglevel=error"];

/// Installs one package, such as `binaryen@121`, into a folder of its own.
pub(super) fn install_package(package: &str, folder: PathBuf) -> TaskResult {
    fs::create_dir_all(&folder)
        .map_err(|cause| format!("{} cannot be made: {cause}", folder.display()))?;
    run_npm(&["install", "--no-save", "--no-package-lock", "--prefix", ".", package], folder)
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
    with_progress(&format!("Installing the packages of {purpose}"), || run_npm(&["ci"], folder))?;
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
