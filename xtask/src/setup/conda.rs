//! Installs programs from conda-forge, if micromamba is available.

use super::has;
use crate::run::{command, succeeds_within};
use std::fs;
use std::path::Path;
use std::time::Duration;

/// The download timeout, which includes fetching the package index.
const DOWNLOAD_TIMEOUT: Duration = Duration::from_secs(180);

/// Installs a package into a folder, with its programs in `bin`. On failure, removes the folder and returns false.
pub(super) fn install(package: &str, version: &str, folder: &Path) -> bool {
    if !has("micromamba") {
        return false;
    }
    let mut create = command("micromamba", ["create", "--yes", "--quiet", "--no-rc"]);
    create.args(["--override-channels", "--channel", "conda-forge"]);
    create.arg("--prefix").arg(folder);
    create.arg(format!("{package}={version}"));
    let installed = succeeds_within(&mut create, DOWNLOAD_TIMEOUT);
    if !installed {
        // A partial install would be mistaken for a complete tool.
        let _ = fs::remove_dir_all(folder);
    }
    installed
}
