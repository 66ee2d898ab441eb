//! Named mutants: well-known protocol bugs, each of which a test of the public API must catch.
//!
//! A mutant replaces an expression of the core. All of them are compiled at once, into a copy in which each asks the environment whether it
//! is wanted: `(if crate::mistake(7) { mistaken } else { right })`. So there is one build, and each mutant costs only the run of the test
//! that is named beside it: promises of stores, claims of a lab, or published figures. That test must fail.
//!
//! A family of mutants is a file here and a line in `FAMILIES`.

mod events;
mod stores;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::workspace_copy;
use crate::run::{command, run};
use crate::test::WITH_SLOW_TESTS;
use crate::{Outcome, paths};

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
    /// The file below `core/`.
    file: &'static str,
    /// The expression to replace. It must occur exactly once in the file.
    from: &'static str,
    /// The faulty replacement, of the same type.
    to: &'static str,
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

/// Tries the named mutants of some families or names, or all of them.
pub(crate) fn named(wanted: &[String]) -> Outcome {
    let mutants = selected(wanted)?;
    let workspace_root = workspace_copy::with_suites(&paths::target().join("mutants"))?;
    inject_mutants(&workspace_root, &mutants)?;
    run(
        suites(&workspace_root).arg("--no-run"),
        "A mutant does not compile.",
    )?;
    check_baseline(&workspace_root, &mutants)?;
    let mut missed = 0;
    for (number, mutant) in mutants.iter().enumerate() {
        let failure = mutant.killed_by.failure(&workspace_root, Some(number))?;
        missed += u32::from(failure.is_none());
        let evidence = failure.unwrap_or_else(|| "MISSED".to_string());
        println!("\n{} ({:?})\n    {evidence}", mutant.name, mutant.killed_by);
    }
    println!("\n{} tried, {missed} missed", mutants.len());
    match missed {
        0 => Ok(()),
        _ => Err("a mistake stays hidden: a public run must show it".to_string()),
    }
}

/// The mutants of the wanted families, and those whose names have the wanted words.
fn selected(wanted: &[String]) -> Outcome<Vec<&'static Mutant>> {
    let all_mutants = || {
        let families = FAMILIES.iter();
        families.flat_map(|(family, mutants)| mutants.iter().map(move |mutant| (*family, mutant)))
    };
    let matches_word = |(family, mutant): (&str, &Mutant), word: &String| {
        family == word || mutant.name.contains(word.as_str())
    };
    if let Some(word) = wanted
        .iter()
        .find(|word| !all_mutants().any(|entry| matches_word(entry, word)))
    {
        let families = FAMILIES.map(|(family, _)| family).join(", ");
        return Err(format!(
            "found `{word}`, allowed is a family ({families}) or words of a mutant's name"
        ));
    }
    let chosen = all_mutants()
        .filter(|entry| wanted.is_empty() || wanted.iter().any(|word| matches_word(*entry, word)));
    Ok(chosen.map(|(_, mutant)| mutant).collect())
}

/// Puts the mutants into the copy.
fn inject_mutants(workspace_root: &Path, mutants: &[&Mutant]) -> Outcome {
    let roots: BTreeSet<_> = mutants
        .iter()
        .map(|mutant| mutant.crate_root(workspace_root))
        .collect();
    // Each mutation is parenthesised, whether or not its context requires that.
    for root in roots {
        change(&root, |text| {
            Ok(format!(
                "#![allow(unused_parens)]\n{text}{MUTANT_SWITCH_SOURCE}"
            ))
        })?;
    }
    for (number, mutant) in mutants.iter().enumerate() {
        change(&mutant.path(workspace_root), |text| {
            mutant.mutated_source(number, text)
        })?;
    }
    Ok(())
}

fn change(file: &Path, to: impl Fn(&str) -> Outcome<String>) -> Outcome {
    let unusable = |cause| format!("{} cannot be changed: {cause}", file.display());
    let text = fs::read_to_string(file).map_err(unusable)?;
    fs::write(file, to(&text)?).map_err(unusable)
}

/// Checks that the tests pass without a mutant. Otherwise their failures would prove nothing.
fn check_baseline(workspace_root: &Path, mutants: &[&Mutant]) -> Outcome {
    let mut tests: Vec<KillingTest> = Vec::new();
    for mutant in mutants {
        if !tests.contains(&mutant.killed_by) {
            tests.push(mutant.killed_by);
        }
    }
    for test in tests {
        if let Some(failure) = test.failure(workspace_root, None)? {
            return Err(format!("{test:?} fails without a mutant: {failure}"));
        }
    }
    Ok(())
}

/// Cargo, set up to test the suites of a copy.
fn suites(workspace_root: &Path) -> Command {
    let test = [
        "test",
        "--quiet",
        "--package",
        "netsplit-tests",
        "--test",
        "suites",
    ];
    let mut cargo = command("cargo", test);
    cargo.args(workspace_copy::opt_level(1));
    // Libraries are the same as those of the checkout, and need not be compiled again.
    cargo
        .current_dir(workspace_root)
        .env("CARGO_TARGET_DIR", paths::target());
    cargo
}

impl Mutant {
    fn path(&self, root: &Path) -> PathBuf {
        root.join("core").join(self.file)
    }

    /// The root module of the crate that contains its file.
    fn crate_root(&self, root: &Path) -> PathBuf {
        let member = self.file.split("src/").next().unwrap_or_default();
        root.join("core").join(member).join("src/lib.rs")
    }

    /// The file's text, with a runtime switch between the original and the faulty expression.
    fn mutated_source(&self, number: usize, text: &str) -> Outcome<String> {
        let Self { from, to, .. } = self;
        let found = text.matches(from).count();
        if found != 1 {
            return Err(format!(
                "the mutant \"{}\" replaces what stands {found} times in {}: it must stand there once",
                self.name, self.file
            ));
        }
        let both = format!("(if crate::mistake({number}) {{ {to} }} else {{ {from} }})");
        Ok(text.replacen(from, &both, 1))
    }
}

impl KillingTest {
    /// Path of the test, and a variable that limits it.
    fn test(self) -> (String, Option<(&'static str, &'static str)>) {
        match self {
            Self::Promises(mode) => ("promises::".to_string(), Some(("NETSPLIT_MODE", mode))),
            Self::Deliveries => ("deliveries::".to_string(), None),
            Self::Commits => ("commits::".to_string(), None),
            Self::FinalData => ("final_data::".to_string(), None),
            Self::Claims(lab) => ("claims::".to_string(), Some(("NETSPLIT_LAB", lab))),
            Self::Figures(topic) => (format!("validation::{topic}"), None),
        }
    }

    /// The first sentence of the failure, if the test fails under a mutant.
    fn failure(self, workspace_root: &Path, mutant: Option<usize>) -> Outcome<Option<String>> {
        let (test, limit) = self.test();
        let mut suites = suites(workspace_root);
        suites.args(["--", &test]).args(WITH_SLOW_TESTS);
        suites.envs(mutant.map(|number| (MUTANT_VARIABLE, number.to_string())));
        suites.envs(limit);
        let output = suites
            .output()
            .map_err(|cause| format!("cargo does not start ({cause})"))?;
        let text = String::from_utf8_lossy(&output.stdout);
        if text.contains("running 0 tests") {
            return Err(format!("there is no test {test}"));
        }
        Ok((!output.status.success()).then(|| failure_message(&text)))
    }
}

/// A failed test's message: the line after the panic header, and the next if it ends in a colon.
fn failure_message(output: &str) -> String {
    let lines = output
        .lines()
        .skip_while(|line| !line.contains("panicked at"));
    let mut lines = lines.skip(1);
    let first = lines.next().unwrap_or("it ended without a word");
    match lines.next() {
        Some(more) if first.ends_with(':') => format!("{first} {more}"),
        Some(_) | None => first.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_mutant_fits_the_source_as_it_is() {
        for mutant in selected(&[]).expect("all") {
            let file = mutant.path(&paths::root());
            let text =
                fs::read_to_string(file).unwrap_or_else(|cause| panic!("{}: {cause}", mutant.file));
            assert!(
                mutant.crate_root(&paths::root()).is_file(),
                "{}",
                mutant.file
            );
            let mutated_source = mutant.mutated_source(7, &text);
            let mutated_source = mutated_source.unwrap_or_else(|sentence| panic!("{sentence}"));
            assert!(mutated_source.contains("(if crate::mistake(7) {"));
        }
    }

    #[test]
    fn mutants_are_selected_by_family_or_name() {
        let by_family = selected(&["stores".to_string()]).expect("a family");
        let by_name = selected(&["hints".to_string()]).expect("a name");
        assert!(by_name.len() < by_family.len());
        let refused = selected(&["unicorn".to_string()]).unwrap_err();
        assert!(
            refused.starts_with("found `unicorn`, allowed is a family (stores"),
            "{refused}"
        );
    }

    #[test]
    fn a_failure_is_summarised_by_its_panic_message() {
        let output = "running 1 test\n\nthread 'a' panicked at b.rs:1:1:\nclaims that do not hold:\nquorum: 0 % of 20 seeds\nmore\n";
        assert_eq!(
            failure_message(output),
            "claims that do not hold: quorum: 0 % of 20 seeds"
        );
        assert_eq!(failure_message(""), "it ended without a word");
    }
}
