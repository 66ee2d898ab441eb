//! Generates the licence notices of the Rust libraries in the published binaries.

use crate::run::{command, run_step};
use crate::{TaskResult, paths, setup};
use std::fs;

const NOTICES: &str = "LICENSE-THIRD-PARTY";
/// A wheel can only include files in its own folder.
const WHEEL_NOTICES: &str = "bindings/python/LICENSE-THIRD-PARTY";

/// Writes the notices of the libraries in `Cargo.lock`.
pub(crate) fn generate() -> TaskResult {
    let mut about = command(&setup::for_licences()?.to_string_lossy(), ["generate", "--workspace"]);
    about.args(["--locked", "--fail", "--config=xtask/licences/about.toml"]);
    about.args(["--output-file", NOTICES, "xtask/licences/notices.hbs"]);
    run_step(&mut about, "Accept a new licence in xtask/licences/about.toml and deny.toml.")?;
    let root = paths::root();
    fs::copy(root.join(NOTICES), root.join(WHEEL_NOTICES))
        .map(drop)
        .map_err(|cause| format!("cannot write {WHEEL_NOTICES}: {cause}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::run::stdout_of;

    #[test]
    fn every_library_of_a_download_has_a_notice() {
        let [notices, copy] = [NOTICES, WHEEL_NOTICES]
            .map(|name| fs::read_to_string(paths::root().join(name)).expect("it is committed"));
        assert!(notices == copy, "run `cargo xtask licences`");
        let mut tree = command("cargo", ["tree", "--prefix=none", "--edges=normal,no-proc-macro"]);
        for package in ["", "-python", "-web", "-tools"] {
            tree.arg(format!("--package=netsplit{package}"));
        }
        let packages = stdout_of(&mut tree).expect("cargo tree runs");
        let libraries = packages.lines().filter(|line| !line.starts_with("netsplit"));
        let missing: Vec<_> = libraries
            .map(|line| line.trim_end_matches(" (*)"))
            .filter(|library| !library.is_empty() && !notices.contains(&format!("- {library}\n")))
            .collect();
        assert!(packages.contains("serde_json"));
        assert!(missing.is_empty(), "run `cargo xtask licences`: {missing:?}");
    }
}
