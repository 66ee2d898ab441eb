//! The Rust tests that run without a browser.
//!
//! A plain `cargo test` leaves out the slow tests, which are ignored, and the packages that are not default members.

use super::campaigns;
use crate::run::{check_all, command, stdout_of, step};
use crate::{Outcome, paths};
use std::process::Command;

const ADVICE: &str = "A failing test prints its seed or its input: run it alone with `cargo test NAME -- --include-ignored`.";

/// The packages with tests that are not default members. The growth tests have their own stage.
const OTHER_PACKAGES: [&str; 5] = [
    "netsplit-site",
    "netsplit-tools",
    "netsplit-web",
    "netsplit-worker",
    "netsplit-xtask",
];

/// Parts of the names of the tests that are ignored for another reason than being slow.
const FREEZE: &str = "compatibility::freeze::";
const LONG: &str = "long_references";
const SHARED_DATA: &str = "shared_data_";

/// The arguments of a test binary that add the slow tests to the others.
pub(crate) const WITH_SLOW_TESTS: [&str; 7] = [
    "--include-ignored",
    "--skip",
    FREEZE,
    "--skip",
    LONG,
    "--skip",
    SHARED_DATA,
];

/// Runs a plain `cargo test`, then all other native tests.
pub(super) fn all(full: bool) -> Outcome {
    let mut plain = command("cargo", ["test", "--no-fail-fast"]);
    check_all(
        [
            step(plain.envs(campaigns(full)), ADVICE),
            beyond_plain(full),
        ]
        .into_iter(),
    )
}

/// Runs the native tests that a plain `cargo test` leaves out.
pub(super) fn beyond_plain(full: bool) -> Outcome {
    let mut others = runner(full);
    if has_nextest() {
        // Selecting packages would change the features, and so compile the core again. Without nextest, the quick tests run twice.
        others.args(OTHER_PACKAGES.map(|name| format!("--filterset=package(={name})")));
    }
    let mut slow = runner(full);
    slow.args(["--", "--ignored", "--skip", FREEZE]);
    if !full {
        slow.args(["--skip", LONG]);
    }
    let data = paths::shared_data();
    if !data.is_dir() {
        println!(
            "\nskipped: the `shared_data` tests, because {} does not exist",
            data.display()
        );
        slow.args(["--skip", SHARED_DATA]);
    }
    check_all([others, slow].iter_mut().map(|tests| step(tests, ADVICE)))
}

fn has_nextest() -> bool {
    stdout_of(&mut command("cargo", ["nextest", "--version"])).is_some()
}

fn runner(full: bool) -> Command {
    let mut cargo = if has_nextest() {
        command("cargo", ["nextest", "run"])
    } else {
        command("cargo", ["test", "--tests"])
    };
    cargo.args(["--workspace", "--exclude=netsplit-growth", "--no-fail-fast"]);
    cargo.envs(campaigns(full));
    cargo
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// The packages of a build, each with its features.
    fn packages(selection: &[&str]) -> BTreeSet<String> {
        let mut tree = command("cargo", ["tree", "--prefix=none", "--format={p} [{f}]"]);
        let lines = stdout_of(tree.args(selection)).expect("cargo tree runs");
        lines
            .lines()
            .map(|line| line.trim_end_matches(" (*)").to_owned())
            .collect()
    }

    #[test]
    fn the_workspace_reuses_the_build_of_the_default_members() {
        let rebuilt = &packages(&[]) - &packages(&["--workspace"]);
        assert!(
            rebuilt.is_empty(),
            "enable their other features in tests/consumer/Cargo.toml: {rebuilt:#?}"
        );
    }

    #[test]
    fn every_package_is_tested_in_some_stage() {
        let members = &packages(&["--workspace", "--depth=0"]) - &packages(&["--depth=0"]);
        let mut names: Vec<_> = members
            .iter()
            .filter_map(|line| line.split(' ').next())
            .collect();
        names.retain(|name| !["netsplit-growth", "netsplit-python"].contains(name));
        assert_eq!(names, OTHER_PACKAGES);
    }
}
