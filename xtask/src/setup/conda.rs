//! Installs programs from conda-forge, if micromamba is available.

use super::is_on_path;
use crate::run::{command, succeeds_within};
use std::fs;
use std::path::Path;
use std::time::Duration;

/// The download timeout, which includes fetching the package index.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(180);

/// Installs a package into a folder, with its programs in `bin`. On failure, removes the folder and returns false.
pub(super) fn install(package: &str, version: &str, folder: &Path) -> bool {
    if !is_on_path("micromamba") {
        return false;
    }
    let mut create_command = command("micromamba", ["create", "--yes", "--quiet", "--no-rc"]);
    create_command.args(["--override-channels", "--channel", "conda-forge"]);
    create_command.arg("--prefix").arg(folder);
    create_command.arg(format!("{package}={version}"));
    let is_installed = succeeds_within(&mut create_command, DOWNLOAD_TIMEOUT);
    if !is_installed {
        // A partial install would be mistaken for a complete tool.
        let _ = fs::remove_dir_all(folder);
    }
    is_installed
}
