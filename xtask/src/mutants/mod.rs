//! Mutation testing of the state machines and checkers.

mod area;
mod counts;
mod named;
mod workspace_copy;

use crate::run::command;
use crate::test::WITH_SLOW_TESTS;
use crate::{Outcome, paths, setup};
use area::Part;
use counts::Counts;
pub(crate) use named::named;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Minimum timeout for the tests of one mutant, in seconds. Some mutants loop for ever, but a slow test must not be
/// mistaken for an endless loop.
const TIMEOUT: &str = "30";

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

/// Runs mutation tests on some areas or files of the core, or on all machines and checkers; with a shard such as `0/4`,
/// only every fourth mutant of each.
///
/// The quick tests of their own area notice most mutants, so these run first, compiling only the area's crate;
/// mutants that they miss are tried with the unit tests of all core crates.
pub(crate) fn mutants(wanted: &[String], shard: Option<&str>) -> Outcome {
    let parts = area::parts(wanted)?;
    let program = setup::for_mutants()?;
    let mut total = Counts::default();
    for part in &parts {
        let counts = test(part, &program, shard)?;
        println!("\n{}: {}", part.files, counts.sentence());
        total = total.and(&counts);
    }
    println!("\nTogether: {}", total.sentence());
    if total.score() < MIN_MUTATION_SCORE {
        return Err(format!(
            "tests notice fewer than {:.0} % of the mutants: add tests for those listed as missed",
            MIN_MUTATION_SCORE * 100.0
        ));
    }
    Ok(())
}

fn test(part: &Part, program: &Path, shard: Option<&str>) -> Outcome<Counts> {
    let base = paths::target().join("mutants");
    let workspace_root = workspace_copy::with_unit_tests(&base)?;
    let sample = shard.map(|shard| ["--sharding", "round-robin", "--shard", shard]);
    let area_tests = part.area.tests();
    let quick = Pass {
        name: "quick",
        // Optimising a crate that large at each change takes longer than the area's own tests.
        level: u8::from(part.area.package() != "netsplit-scenario"),
        workspace_root: &workspace_root,
        selection_options: sample.into_iter().flatten().map(String::from).collect(),
        tests: &[&area_tests, "--", "--skip", SLOW_TEST_FILTER],
    };
    let output = quick.run(part, program)?;
    let first = Counts::read(&output.join("outcomes.json"))?;
    let missed_first = missed(&output.join("missed.txt"))?;
    if missed_first.is_empty() {
        return Ok(first);
    }
    let thorough = Pass {
        name: "thorough",
        level: 1,
        workspace_root: &workspace_root,
        // Unlike `--test-workspace`, this also widens the baseline run, from which the timeout is derived.
        selection_options: [
            name_filters(&missed_first),
            vec!["--cargo-arg=--workspace".into()],
        ]
        .concat(),
        tests: &[["--"].as_slice(), WITH_SLOW_TESTS.as_slice()].concat(),
    };
    let output = thorough.run(part, program)?;
    let missed = missed(&output.join("missed.txt"))?;
    // By name: cargo-mutants also tries mutants that leave out a field, whatever was selected.
    let left = missed_first.iter().filter(|name| missed.contains(name));
    Ok(first.after(left.count()))
}

/// One run of cargo-mutants with a selection of tests.
struct Pass<'a> {
    /// Folder of its results.
    name: &'a str,
    workspace_root: &'a Path,
    /// Optimisation level of the core.
    level: u8,
    /// Options that select mutants and the packages to test.
    selection_options: Vec<String>,
    /// Arguments that select tests; none selects all.
    tests: &'a [&'a str],
}

impl Pass<'_> {
    /// Tries the mutants. Returns the folder of the results.
    fn run(&self, part: &Part, program: &Path) -> Outcome<PathBuf> {
        println!("\n== {}, tests: {}", part.files, self.tests.join(" "));
        let output = self.workspace_root.join(self.name).join(part.area.name());
        fs::create_dir_all(&output)
            .map_err(|cause| format!("{} cannot be written: {cause}", output.display()))?;
        let status = self
            .command(part, program, &output)
            .status()
            .map_err(|cause| format!("cargo-mutants does not start ({cause})"))?;
        match status.code() {
            // The exit codes for: all caught, some missed, some timed out.
            Some(0 | 2 | 3) => Ok(output.join("mutants.out")),
            Some(_) | None => Err(format!(
                "`cargo mutants` failed in {}: fix the problem that it reports above",
                self.workspace_root.display()
            )),
        }
    }

    fn command(&self, part: &Part, program: &Path, output: &Path) -> Command {
        let mut cargo = command(&program.to_string_lossy(), ["mutants", "--in-place"]);
        cargo
            .current_dir(self.workspace_root)
            .env_remove("CARGO_TARGET_DIR");
        cargo
            .args(["--package", &part.area.package()])
            .args(FAST_BUILD_OPTIONS);
        cargo.args(part.area.test_binary());
        cargo.args(
            workspace_copy::opt_level(self.level).map(|option| format!("--cargo-arg={option}")),
        );
        cargo.args(["--minimum-test-timeout", TIMEOUT]);
        cargo.arg("--output").arg(output);
        cargo.args(part.selection()).args(&self.selection_options);
        cargo.arg("--").args(self.tests);
        cargo
    }
}

/// Names of missed mutants.
fn missed(file: &Path) -> Outcome<Vec<String>> {
    let names = fs::read_to_string(file)
        .map_err(|cause| format!("{} cannot be read: {cause}", file.display()))?;
    Ok(names.lines().map(ToString::to_string).collect())
}

/// The options that select mutants by name.
fn name_filters(names: &[String]) -> Vec<String> {
    let options = names
        .iter()
        .map(|name| ["--re".to_string(), exact_regex(name)]);
    options.flatten().collect()
}

/// A pattern that matches exactly this text.
fn exact_regex(text: &str) -> String {
    let mut pattern = String::from("^");
    for char in text.chars() {
        // Not every character may be escaped: `\<` is the beginning of a word.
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
