//! Named mutants: well-known protocol bugs, each of which a test of the public API must catch.
//!
//! A mutant replaces one expression in the core. All mutants are compiled into a single copy of the workspace, and an environment variable activates
//! one at run time: `(if crate::mistake(7) { mistaken } else { right })`. Each mutant therefore costs only one run of its designated test, which
//! checks store guarantees, a lab's claims or published figures. That test must fail.
//!
//! To add a family of mutants, create a file in this folder and list it in `FAMILIES`.

mod events;
mod stores;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::workspace_copy;
use crate::run::{command, run};
use crate::test::WITH_SLOW_TESTS;
use crate::{TaskResult, paths};

/// The families, by name.
static FAMILIES: [(&str, &[Mutant]); 2] =
    [("stores", stores::MUTANTS), ("events", events::MUTANTS)];

/// The environment variable that selects the active mutant.
const MUTANT_VARIABLE: &str = "NETSPLIT_MUTANT";

/// The function, added to each mutated crate, that tests whether a mutant is active.
const MUTANT_SWITCH_SOURCE: &str = "
pub(crate) fn mistake(number: usize) -> bool {
    static WANTED: std::sync::LazyLock<Option<usize>> = std::sync::LazyLock::new(|| {
        std::env::var(\"NETSPLIT_MUTANT\").ok()?.parse().ok()
    });
    *WANTED == Some(number)
}
";

/// A deliberate bug, injected by replacing an expression.
#[derive(Debug)]
struct Mutant {
    /// The bug, in a few words.
    name: &'static str,
    /// The file to mutate, relative to `core/`.
    file: &'static str,
    /// The expression to replace. It must occur exactly once in the file.
    original: &'static str,
    /// The faulty replacement, of the same type.
    replacement: &'static str,
    /// The test that must fail.
    killed_by: KillingTest,
}

/// A test of the public API that catches a mutant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum KillingTest {
    /// The consistency guarantees of this store mode under faults.
    Promises(&'static str),
    /// The guarantees of each event delivery mode.
    Deliveries,
    /// Sagas and commit protocols under faults.
    Commits,
    /// The comparison of verdicts with the final data.
    FinalData,
    /// The claims of this lab.
    Claims(&'static str),
    /// The published figures of this topic.
    Figures(&'static str),
}

/// Runs the named mutants that match `filters`, or all of them if there are no filters.
pub(crate) fn run_named_mutants(filters: &[String]) -> TaskResult {
    let mutants = select_mutants(filters)?;
    let workspace_root = workspace_copy::with_suites(&paths::target().join("mutants"))?;
    inject_mutants(&workspace_root, &mutants)?;
    run(suites_command(&workspace_root).arg("--no-run"), "A mutant does not compile.")?;
    check_baseline(&workspace_root, &mutants)?;
    let mut missed_count = 0;
    for (number, mutant) in mutants.iter().enumerate() {
        let failure = mutant.killed_by.run_for_failure(&workspace_root, Some(number))?;
        missed_count += u32::from(failure.is_none());
        let evidence = failure.unwrap_or_else(|| "MISSED".to_string());
        println!("\n{} ({:?})\n    {evidence}", mutant.name, mutant.killed_by);
    }
    println!("\n{} tried, {missed_count} missed", mutants.len());
    match missed_count {
        0 => Ok(()),
        _ => Err("a mutant survived: add a test of the public API that catches it".to_string()),
    }
}

/// Returns the mutants whose family equals a filter or whose name contains a filter.
fn select_mutants(filters: &[String]) -> TaskResult<Vec<&'static Mutant>> {
    let all_mutants = || {
        let families = FAMILIES.iter();
        families.flat_map(|(family, mutants)| mutants.iter().map(move |mutant| (*family, mutant)))
    };
    let matches_word = |(family, mutant): (&str, &Mutant), word: &String| {
        family == word || mutant.name.contains(word.as_str())
    };
    if let Some(word) =
        filters.iter().find(|word| !all_mutants().any(|entry| matches_word(entry, word)))
    {
        let families = FAMILIES.map(|(family, _)| family).join(", ");
        return Err(format!(
            "found `{word}`, expected a family ({families}) or part of a mutant's name"
        ));
    }
    let matching_mutants = all_mutants().filter(|entry| {
        filters.is_empty() || filters.iter().any(|word| matches_word(*entry, word))
    });
    Ok(matching_mutants.map(|(_, mutant)| mutant).collect())
}

/// Injects the mutants into the workspace copy.
fn inject_mutants(workspace_root: &Path, mutants: &[&Mutant]) -> TaskResult {
    let roots: BTreeSet<_> =
        mutants.iter().map(|mutant| mutant.crate_root(workspace_root)).collect();
    // Each mutation is parenthesised, whether or not its context requires that.
    for root in roots {
        edit_file(&root, |text| {
            Ok(format!("#![allow(unused_parens)]\n{text}{MUTANT_SWITCH_SOURCE}"))
        })?;
    }
    for (number, mutant) in mutants.iter().enumerate() {
        edit_file(&mutant.path(workspace_root), |text| mutant.mutated_source(number, text))?;
    }
    Ok(())
}

fn edit_file(file: &Path, transform: impl Fn(&str) -> TaskResult<String>) -> TaskResult {
    let io_error = |cause| format!("{} cannot be changed: {cause}", file.display());
    let text = fs::read_to_string(file).map_err(io_error)?;
    fs::write(file, transform(&text)?).map_err(io_error)
}

/// Checks that the tests pass without a mutant. Otherwise their failures would prove nothing.
fn check_baseline(workspace_root: &Path, mutants: &[&Mutant]) -> TaskResult {
    let mut tests: Vec<KillingTest> = Vec::new();
    for mutant in mutants {
        if !tests.contains(&mutant.killed_by) {
            tests.push(mutant.killed_by);
        }
    }
    for test in tests {
        if let Some(failure) = test.run_for_failure(workspace_root, None)? {
            return Err(format!("{test:?} fails without a mutant: {failure}"));
        }
    }
    Ok(())
}

/// Returns a Cargo command that runs the `suites` tests in a workspace copy.
fn suites_command(workspace_root: &Path) -> Command {
    let test = ["test", "--quiet", "--package", "netsplit-tests", "--test", "suites"];
    let mut cargo = command("cargo", test);
    cargo.args(workspace_copy::opt_level_options(1));
    // Share the checkout's target folder, so that dependencies are not compiled again.
    cargo.current_dir(workspace_root).env("CARGO_TARGET_DIR", paths::target());
    cargo
}

impl Mutant {
    fn path(&self, root: &Path) -> PathBuf {
        root.join("core").join(self.file)
    }

    /// Returns the `lib.rs` of the crate that contains the mutated file.
    fn crate_root(&self, root: &Path) -> PathBuf {
        let member = self.file.split("src/").next().unwrap_or_default();
        root.join("core").join(member).join("src/lib.rs")
    }

    /// The file's text, with a runtime switch between the original and the faulty expression.
    fn mutated_source(&self, number: usize, text: &str) -> TaskResult<String> {
        let Self { original: from, replacement: to, .. } = self;
        let occurrences = text.matches(from).count();
        if occurrences != 1 {
            return Err(format!(
                "the mutant \"{}\" matches {occurrences} times in {}, expected once: update its `original`",
                self.name, self.file
            ));
        }
        let switch_expression =
            format!("(if crate::mistake({number}) {{ {to} }} else {{ {from} }})");
        Ok(text.replacen(from, &switch_expression, 1))
    }
}

impl KillingTest {
    /// Returns the test's path, and an optional environment variable that narrows it to one mode or lab.
    fn path_and_env(self) -> (String, Option<(&'static str, &'static str)>) {
        match self {
            Self::Promises(mode) => ("promises::".to_string(), Some(("NETSPLIT_MODE", mode))),
            Self::Deliveries => ("deliveries::".to_string(), None),
            Self::Commits => ("commits::".to_string(), None),
            Self::FinalData => ("final_data::".to_string(), None),
            Self::Claims(lab) => ("claims::".to_string(), Some(("NETSPLIT_LAB", lab))),
            Self::Figures(topic) => (format!("validation::{topic}"), None),
        }
    }

    /// Runs the test with `mutant` active, and returns its failure message if it fails.
    fn run_for_failure(
        self,
        workspace_root: &Path,
        mutant: Option<usize>,
    ) -> TaskResult<Option<String>> {
        let (test, filter_variable) = self.path_and_env();
        let mut suites = suites_command(workspace_root);
        suites.args(["--", &test]).args(WITH_SLOW_TESTS);
        suites.envs(mutant.map(|number| (MUTANT_VARIABLE, number.to_string())));
        suites.envs(filter_variable);
        let output = suites.output().map_err(|cause| format!("cargo does not start ({cause})"))?;
        let text = String::from_utf8_lossy(&output.stdout);
        if text.contains("running 0 tests") {
            return Err(format!("there is no test {test}"));
        }
        Ok((!output.status.success()).then(|| failure_message(&text)))
    }
}

/// A failed test's message: the line after the panic header, and the next if it ends in a colon.
fn failure_message(output: &str) -> String {
    let lines = output.lines().skip_while(|line| !line.contains("panicked at"));
    let mut lines = lines.skip(1);
    let first_line = lines.next().unwrap_or("the test failed without a message");
    match lines.next() {
        Some(next_line) if first_line.ends_with(':') => format!("{first_line} {next_line}"),
        Some(_) | None => first_line.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mutant_applies_to_the_current_source() {
        for mutant in select_mutants(&[]).expect("all") {
            let file = mutant.path(&paths::root());
            let text =
                fs::read_to_string(file).unwrap_or_else(|cause| panic!("{}: {cause}", mutant.file));
            assert!(mutant.crate_root(&paths::root()).is_file(), "{}", mutant.file);
            let mutated_source = mutant.mutated_source(7, &text);
            let mutated_source = mutated_source.unwrap_or_else(|error| panic!("{error}"));
            assert!(mutated_source.contains("(if crate::mistake(7) {"));
        }
    }

    #[test]
    fn mutants_are_selected_by_family_or_name() {
        let by_family = select_mutants(&["stores".to_string()]).expect("a family");
        let by_name = select_mutants(&["hints".to_string()]).expect("a name");
        assert!(by_name.len() < by_family.len());
        let error = select_mutants(&["unicorn".to_string()]).unwrap_err();
        assert!(error.starts_with("found `unicorn`, expected a family (stores"), "{error}");
    }

    #[test]
    fn a_failure_is_summarised_by_its_panic_message() {
        let output = "running 1 test\n\nthread 'a' panicked at b.rs:1:1:\nclaims that do not hold:\nquorum: 0 % of 20 seeds\nmore\n";
        assert_eq!(failure_message(output), "claims that do not hold: quorum: 0 % of 20 seeds");
        assert_eq!(failure_message(""), "the test failed without a message");
    }
}
