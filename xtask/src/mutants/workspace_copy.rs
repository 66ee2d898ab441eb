//! A copy of the core crates for mutation testing.
//!
//! The copy has a fixed path so that builds are incremental. Mutations never touch the checkout.

use crate::{TaskResult, paths};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// The crates under `core/`, by the suffix of their package names.
const CRATES: [&str; 12] = [
    "core", "base", "machines", "checker", "engine", "scenario", "replay", "labs", "analysis",
    "formats", "interop", "session",
];

/// Copies the core crates, and `tests/`, from which their unit tests may include files.
pub(super) fn with_unit_tests(base: &Path) -> TaskResult<PathBuf> {
    let workspace_root = base.join("whole");
    copy_workspace(&workspace_root, &["core", "core/session"], &["tests"])
        .map_err(write_error(&workspace_root))?;
    Ok(workspace_root)
}

/// Copies the core crates, the test suites for their public API, and the files that the suites read.
pub(super) fn with_suites(base: &Path) -> TaskResult<PathBuf> {
    let workspace_root = base.join("suites");
    copy_workspace(&workspace_root, &["core", "tests"], &["static"])
        .map_err(write_error(&workspace_root))?;
    Ok(workspace_root)
}

/// Cargo options that override the optimisation level of every core crate.
pub(super) fn opt_level_options(level: u8) -> [String; CRATES.len()] {
    CRATES.map(|name| format!("--config=profile.dev.package.netsplit-{name}.opt-level={level}"))
}

fn write_error(workspace_root: &Path) -> impl Fn(io::Error) -> String {
    move |cause| format!("{} cannot be written: {cause}", workspace_root.display())
}

/// Copies the workspace `members` and `extra_folders`. Cargo also treats the members' path dependencies as members.
fn copy_workspace(
    workspace_root: &Path,
    members: &[&str],
    extra_folders: &[&str],
) -> io::Result<()> {
    let checkout = paths::root();
    for folder in members.iter().chain(extra_folders) {
        let destination = workspace_root.join(folder);
        if destination.exists() {
            fs::remove_dir_all(&destination)?;
        }
        copy_folder(&checkout.join(folder), &destination)?;
    }
    fs::copy(checkout.join("Cargo.lock"), workspace_root.join("Cargo.lock"))?;
    let workspace = fs::read_to_string(checkout.join("Cargo.toml"))?;
    fs::write(workspace_root.join("Cargo.toml"), manifest_with_members(members, &workspace))
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        // The npm packages are large, and the Rust suites do not need them.
        if entry.file_name() == "node_modules" {
            continue;
        }
        let to = to.join(entry.file_name());
        if entry.file_type()?.is_dir() {
            copy_folder(&entry.path(), &to)?;
        } else {
            fs::copy(entry.path(), &to)?;
        }
    }
    Ok(())
}

/// The workspace manifest with only these members.
fn manifest_with_members(members: &[&str], workspace: &str) -> String {
    let mut kept_lines = Vec::new();
    let mut in_list = false;
    for line in workspace.lines() {
        if line.starts_with("members = ") {
            kept_lines.push(format!("members = {members:?}\n"));
            in_list = true;
        } else if line.starts_with("default-members = ") {
            in_list = true;
        } else if !in_list {
            kept_lines.push(format!("{line}\n"));
        }
        in_list &= !line.contains(']');
    }
    kept_lines.concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_core_crate_is_listed() {
        let entries = fs::read_dir(paths::root().join("core")).expect("it is readable");
        let crates = entries.flatten().filter(|entry| entry.path().join("Cargo.toml").exists());
        let mut actual: Vec<_> = crates.map(|entry| entry.file_name()).collect();
        actual.push("core".into());
        actual.sort();
        let mut expected = CRATES;
        expected.sort_unstable();
        assert_eq!(actual, expected);
    }

    #[test]
    fn only_the_member_lists_are_rewritten() {
        let workspace = "[workspace]\nmembers = [\n  \"core\",\n  \"web\",\n]\ndefault-members = [\"core\"]\n\n[profile.dev]\nopt-level = 1\n";
        assert_eq!(
            manifest_with_members(&["core"], workspace),
            "[workspace]\nmembers = [\"core\"]\n\n[profile.dev]\nopt-level = 1\n"
        );
    }
}
