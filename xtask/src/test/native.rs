//! The Rust tests that run without a browser.
//!
//! A plain `cargo test` leaves out the slow tests, which are ignored, and the packages that are not default members.

use super::full_test_env;
use crate::run::{check_all, command, run_step, stdout_of};
use crate::{TaskResult, paths, setup};
use std::process::Command;

const FAILURE_ADVICE: &str = "A failing test prints its seed or its input: run it alone with `cargo test NAME -- --include-ignored`.";

/// The packages with tests that are not default members. The growth tests have their own stage.
const NON_DEFAULT_PACKAGES: [&str; 5] =
    ["netsplit-site", "netsplit-tools", "netsplit-web", "netsplit-worker", "netsplit-xtask"];

/// Name filters for tests that are marked `#[ignore]` for a reason other than being slow.
const FREEZE_TESTS: &str = "compatibility::freeze::";
const LONG_TESTS: &str = "long_references";
const SHARED_DATA_TESTS: &str = "shared_data_";

/// The slow tests that take longest. `.ci/run` has no time for them, so they need `--full`.
const LONGEST_TESTS: [&str; 17] = [
    "a_fault_or_node_that_changes_no_metric_is_never_blamed::whole",
    "a_frame_of_another_topology_is_tolerated",
    "a_planted_weakness_ranks_first_and_the_first_change_removes_it",
    "an_answer_does_not_depend_on_the_number_of_threads::whole",
    "every_control_changes_a_metric_or_a_verdict",
    "every_diagram_is_well_formed_markup",
    "every_fix_proposed_for_a_lab_applies",
    "every_lab_has_a_card_and_every_path_its_steps",
    "every_lab_page_has_its_story_and_figure",
    "every_step_has_its_own_question_checks_and_chart",
    "every_step_shows_a_witness_of_its_cause_and_rests_at_its_moment",
    "every_store_mode_keeps_its_guarantees::whole",
    "invariants_hold_while_one_replica_replaces_another",
    "nor_does_one_of_any_other_backend",
    "quorums::short_references",
    "the_stored_text_changes_only_by_edits::whole",
    "they_show_it_after_each_sequence_of_a_campaign",
];

/// The environment variable that limits random campaigns to a third of their cases. See `tests/sample.rs`.
const SHORT_CAMPAIGNS: &str = "NETSPLIT_SHORT_CAMPAIGNS";

/// Test binary arguments that run the slow tests as well as the regular tests.
pub(crate) const WITH_SLOW_TESTS: [&str; 7] = [
    "--include-ignored",
    "--skip",
    FREEZE_TESTS,
    "--skip",
    LONG_TESTS,
    "--skip",
    SHARED_DATA_TESTS,
];

/// Runs a plain `cargo test`, then all other native tests.
pub(super) fn run_all(full: bool) -> TaskResult {
    let mut default_tests = command("cargo", ["test", "--no-fail-fast"]);
    check_all(
        [
            run_step(default_tests.envs(full_test_env(full)), FAILURE_ADVICE),
            run_non_default_tests(full),
        ]
        .into_iter(),
    )
}

/// Runs the native tests that a plain `cargo test` leaves out.
pub(super) fn run_non_default_tests(full: bool) -> TaskResult {
    let mut other_packages = test_command(full);
    if has_nextest() {
        // Use a nextest filter, because `--package` would change the features and recompile the core. Without nextest, the quick tests run twice.
        other_packages
            .args(NON_DEFAULT_PACKAGES.map(|name| format!("--filterset=package(={name})")));
    }
    let mut slow_tests = test_command(full);
    slow_tests.args(["--", "--ignored", "--skip", FREEZE_TESTS]);
    if full {
        setup::for_long_references()?;
        slow_tests.env_remove(SHORT_CAMPAIGNS);
    } else {
        slow_tests.env(SHORT_CAMPAIGNS, "1");
        slow_tests.args(["--skip", LONG_TESTS]);
        slow_tests.args(LONGEST_TESTS.iter().flat_map(|name| ["--skip", name]));
    }
    let data = paths::shared_data();
    if !data.is_dir() {
        println!("\nskipped: the `shared_data` tests, because {} does not exist", data.display());
        slow_tests.args(["--skip", SHARED_DATA_TESTS]);
    }
    check_all([other_packages, slow_tests].iter_mut().map(|tests| run_step(tests, FAILURE_ADVICE)))
}

fn has_nextest() -> bool {
    stdout_of(&mut command("cargo", ["nextest", "--version"])).is_some()
}

fn test_command(full: bool) -> Command {
    let mut cargo = if has_nextest() {
        command("cargo", ["nextest", "run", "--config-file=xtask/nextest.toml"])
    } else {
        command("cargo", ["test", "--tests"])
    };
    cargo.args(["--workspace", "--exclude=netsplit-growth", "--no-fail-fast"]);
    cargo.envs(full_test_env(full));
    cargo
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    /// The packages of a build, each with its features.
    fn packages_with_features(selection: &[&str]) -> BTreeSet<String> {
        let mut tree = command("cargo", ["tree", "--prefix=none", "--format={p} [{f}]"]);
        let lines = stdout_of(tree.args(selection)).expect("cargo tree runs");
        lines.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
    }

    #[test]
    fn the_workspace_reuses_the_build_of_the_default_members() {
        let rebuilt_packages =
            &packages_with_features(&[]) - &packages_with_features(&["--workspace"]);
        assert!(
            rebuilt_packages.is_empty(),
            "enable their other features in tests/consumer/Cargo.toml: {rebuilt_packages:#?}"
        );
    }

    #[test]
    fn every_package_is_tested_in_some_stage() {
        let members = &packages_with_features(&["--workspace", "--depth=0"])
            - &packages_with_features(&["--depth=0"]);
        let mut names: Vec<_> = members.iter().filter_map(|line| line.split(' ').next()).collect();
        names.retain(|name| !["netsplit-growth", "netsplit-python"].contains(name));
        assert_eq!(names, NON_DEFAULT_PACKAGES);
    }
}
