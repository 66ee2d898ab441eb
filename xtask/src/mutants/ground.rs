//! Copy of the core crates on which mutants are tried.
//!
//! The copy stays in its place, so that the compiler finds its earlier output there, and a broken copy harms nobody.

use crate::{Outcome, places};
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// The crates under `core/`, by the suffix of their package names.
const CRATES: [&str; 12] = [
    "core", "base", "machines", "checker", "engine", "scenario", "replay", "model", "analysis",
    "formats", "interop", "session",
];

/// Copies the core crates, and `tests/`, from which their unit tests may include files.
pub(super) fn whole(base: &Path) -> Outcome<PathBuf> {
    let ground = base.join("whole");
    copied(&ground, &["core"], &["tests"]).map_err(unwritable(&ground))?;
    Ok(ground)
}

/// Copies the core crates, the suites over their public interface, and the files that the suites read.
pub(super) fn with_suites(base: &Path) -> Outcome<PathBuf> {
    let ground = base.join("suites");
    copied(&ground, &["core", "tests"], &["static"]).map_err(unwritable(&ground))?;
    Ok(ground)
}

/// Cargo options that override the optimisation level of every core crate.
pub(super) fn opt_level(level: u8) -> [String; CRATES.len()] {
    CRATES.map(|name| format!("--config=profile.dev.package.netsplit-{name}.opt-level={level}"))
}

fn unwritable(ground: &Path) -> impl Fn(io::Error) -> String {
    move |cause| format!("{} cannot be written: {cause}", ground.display())
}

/// Copies these members of the workspace, and other folders. Cargo makes their path dependencies members too.
fn copied(ground: &Path, members: &[&str], others: &[&str]) -> io::Result<()> {
    let from = places::root();
    for folder in members.iter().chain(others) {
        let to = ground.join(folder);
        if to.exists() {
            fs::remove_dir_all(&to)?;
        }
        copy_folder(&from.join(folder), &to)?;
    }
    fs::copy(from.join("Cargo.lock"), ground.join("Cargo.lock"))?;
    let workspace = fs::read_to_string(from.join("Cargo.toml"))?;
    fs::write(ground.join("Cargo.toml"), only(members, &workspace))
}

fn copy_folder(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        // What npm has installed for the tests in a browser: large, and no part of the suites.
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

/// The workspace without its other members.
fn only(members: &[&str], workspace: &str) -> String {
    let mut kept = Vec::new();
    let mut in_list = false;
    for line in workspace.lines() {
        if line.starts_with("members = ") {
            kept.push(format!("members = {members:?}\n"));
            in_list = true;
        } else if line.starts_with("default-members = ") {
            in_list = true;
        } else if !in_list {
            kept.push(format!("{line}\n"));
        }
        in_list &= !line.contains(']');
    }
    kept.concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_core_crate_is_listed() {
        let entries = fs::read_dir(places::root().join("core")).expect("it is readable");
        let crates = entries
            .flatten()
            .filter(|entry| entry.path().join("Cargo.toml").exists());
        let mut found: Vec<_> = crates.map(|entry| entry.file_name()).collect();
        found.push("core".into());
        found.sort();
        let mut listed = CRATES;
        listed.sort_unstable();
        assert_eq!(found, listed);
    }

    #[test]
    fn the_workspace_loses_its_other_members_only() {
        let workspace = "[workspace]\nmembers = [\n  \"core\",\n  \"web\",\n]\ndefault-members = [\"core\"]\n\n[profile.dev]\nopt-level = 1\n";
        assert_eq!(
            only(&["core"], workspace),
            "[workspace]\nmembers = [\"core\"]\n\n[profile.dev]\nopt-level = 1\n"
        );
    }
}
