//! Mutation testing of the state machines and checkers.

mod area;
mod counts;
mod named;
mod workspace_copy;

use crate::run::command;
use crate::test::WITH_SLOW_TESTS;
use crate::{TaskResult, paths, setup};
use area::FileSet;
use counts::MutantCounts;
pub(crate) use named::run_named_mutants;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Minimum timeout for the tests of one mutant, in seconds. Some mutants loop for ever, but a slow test must not be
/// mistaken for an endless loop.
const MIN_TIMEOUT_SECS: &str = "30";

/// Options for short compile times: only unit tests are compiled, and a changed function is not inlined elsewhere.
const FAST_BUILD_OPTIONS: [&str; 3] = [
    "--cargo-arg=--lib",
    "--cargo-arg=--config=profile.dev.debug=false",
    "--cargo-arg=--config=profile.dev.lto=\"off\"",
];

/// Selects the slow exhaustive tests, which the first pass skips.
const SLOW_TEST_FILTER: &str = "::exhaustive::";

/// The minimum ratio of mutants that the tests must catch.
const MIN_MUTATION_SCORE: f64 = 0.85;

/// Runs mutation tests on the selected areas or files, or on all areas. A shard such as `0/4` tests only every fourth mutant.
///
/// The first pass compiles only the area's crate and runs its quick tests, which catch most mutants. The second pass runs the unit tests of all core
/// crates on the survivors.
pub(crate) fn run_mutation_tests(selectors: &[String], shard: Option<&str>) -> TaskResult {
    let parts = area::resolve_selectors(selectors)?;
    let program = setup::for_mutants()?;
    let mut total = MutantCounts::default();
    for part in &parts {
        let counts = test_file_set(part, &program, shard)?;
        println!("\n{}: {}", part.glob, counts.describe());
        total = total.plus(&counts);
    }
    println!("\nTogether: {}", total.describe());
    if total.score() < MIN_MUTATION_SCORE {
        return Err(format!(
            "tests notice fewer than {:.0} % of the mutants: add tests for those listed as missed",
            MIN_MUTATION_SCORE * 100.0
        ));
    }
    Ok(())
}

fn test_file_set(part: &FileSet, program: &Path, shard: Option<&str>) -> TaskResult<MutantCounts> {
    let base = paths::target().join("mutants");
    let workspace_root = workspace_copy::with_unit_tests(&base)?;
    let shard_options = shard.map(|shard| ["--sharding", "round-robin", "--shard", shard]);
    let area_tests = part.area.unit_test_prefix();
    let quick_pass = Pass {
        name: "quick",
        // `netsplit-scenario` is so large that optimising it for each mutant would take longer than running the tests.
        opt_level: u8::from(part.area.package() != "netsplit-scenario"),
        workspace_root: &workspace_root,
        selection_options: shard_options.into_iter().flatten().map(String::from).collect(),
        test_arguments: &[&area_tests, "--", "--skip", SLOW_TEST_FILTER],
    };
    let output = quick_pass.run(part, program)?;
    let quick_counts = MutantCounts::read(&output.join("outcomes.json"))?;
    let quick_survivors = read_missed_names(&output.join("missed.txt"))?;
    if quick_survivors.is_empty() {
        return Ok(quick_counts);
    }
    let thorough_pass = Pass {
        name: "thorough",
        opt_level: 1,
        workspace_root: &workspace_root,
        // Unlike `--test-workspace`, this also widens the baseline run, from which the timeout is derived.
        selection_options: [name_filters(&quick_survivors), vec!["--cargo-arg=--workspace".into()]]
            .concat(),
        test_arguments: &[["--"].as_slice(), WITH_SLOW_TESTS.as_slice()].concat(),
    };
    let output = thorough_pass.run(part, program)?;
    let missed = read_missed_names(&output.join("missed.txt"))?;
    // Match survivors by name, because cargo-mutants also runs field-deletion mutants regardless of the filter.
    let survivors = quick_survivors.iter().filter(|name| missed.contains(name));
    Ok(quick_counts.after_second_pass(survivors.count()))
}

/// One run of cargo-mutants with a selection of tests.
struct Pass<'a> {
    /// The name of the folder for this pass's results.
    name: &'a str,
    workspace_root: &'a Path,
    /// Optimisation level of the core.
    opt_level: u8,
    /// Options that select mutants and the packages to test.
    selection_options: Vec<String>,
    /// Arguments that select tests. An empty list selects all tests.
    test_arguments: &'a [&'a str],
}

impl Pass<'_> {
    /// Runs cargo-mutants and returns the folder with its results.
    fn run(&self, part: &FileSet, program: &Path) -> TaskResult<PathBuf> {
        println!("\n== {}, tests: {}", part.glob, self.test_arguments.join(" "));
        let output = self.workspace_root.join(self.name).join(part.area.name());
        fs::create_dir_all(&output)
            .map_err(|cause| format!("{} cannot be written: {cause}", output.display()))?;
        let status = self
            .command(part, program, &output)
            .status()
            .map_err(|cause| format!("cargo-mutants does not start ({cause})"))?;
        match status.code() {
            // These exit codes mean that all mutants were caught (0), some were missed (2) or some timed out (3).
            Some(0 | 2 | 3) => Ok(output.join("mutants.out")),
            Some(_) | None => Err(format!(
                "`cargo mutants` failed in {}: fix the problem that it reports above",
                self.workspace_root.display()
            )),
        }
    }

    fn command(&self, part: &FileSet, program: &Path, output: &Path) -> Command {
        let mut cargo = command(&program.to_string_lossy(), ["mutants", "--in-place"]);
        cargo.current_dir(self.workspace_root).env_remove("CARGO_TARGET_DIR");
        cargo.args(["--package", &part.area.package()]).args(FAST_BUILD_OPTIONS);
        cargo.args(part.area.integration_test_options());
        cargo.args(
            workspace_copy::opt_level_options(self.opt_level)
                .map(|option| format!("--cargo-arg={option}")),
        );
        cargo.args(["--minimum-test-timeout", MIN_TIMEOUT_SECS]);
        cargo.arg("--output").arg(output);
        cargo.args(part.file_options()).args(&self.selection_options);
        cargo.arg("--").args(self.test_arguments);
        cargo
    }
}

/// Names of missed mutants.
fn read_missed_names(file: &Path) -> TaskResult<Vec<String>> {
    let names = fs::read_to_string(file)
        .map_err(|cause| format!("{} cannot be read: {cause}", file.display()))?;
    Ok(names.lines().map(ToString::to_string).collect())
}

/// The options that select mutants by name.
fn name_filters(names: &[String]) -> Vec<String> {
    let options = names.iter().map(|name| ["--re".to_string(), exact_regex(name)]);
    options.flatten().collect()
}

/// A pattern that matches exactly this text.
fn exact_regex(text: &str) -> String {
    let mut pattern = String::from("^");
    for char in text.chars() {
        // Escape only metacharacters, because other escapes can change meaning: `\<` matches the start of a word.
        if r"\.+*?()|[]{}^$".contains(char) {
            pattern.push('\\');
        }
        pattern.push(char);
    }
    pattern + "$"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mutant_names_are_escaped_in_the_regex() {
        assert_eq!(
            exact_regex("a.rs:7:1: replace + with * in Pool<T>::arrive"),
            r"^a\.rs:7:1: replace \+ with \* in Pool<T>::arrive$"
        );
    }
}
