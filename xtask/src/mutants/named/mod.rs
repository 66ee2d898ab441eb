//! Named mutants: mistakes that people make in such machines, each of which a public run must bring to light.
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

use super::ground;
use crate::run::{command, run};
use crate::test::WITH_SLOW_TESTS;
use crate::{Outcome, places};

/// The families, by name.
static FAMILIES: [(&str, &[Mutant]); 2] =
    [("stores", stores::MUTANTS), ("events", events::MUTANTS)];

/// The variable by which a copy learns which mutant is wanted.
const WANTED: &str = "NETSPLIT_MUTANT";

/// Function, added to each mutated crate, that tells whether a mutant is wanted.
const MISTAKE: &str = "
pub(crate) fn mistake(number: usize) -> bool {
    static WANTED: std::sync::LazyLock<Option<usize>> = std::sync::LazyLock::new(|| {
        std::env::var(\"NETSPLIT_MUTANT\").ok()?.parse().ok()
    });
    *WANTED == Some(number)
}
";

/// A mistake.
#[derive(Debug)]
struct Mutant {
    /// The mistake of the machine, in a few words.
    name: &'static str,
    /// The file below `core/`.
    file: &'static str,
    /// An expression that stands there once.
    from: &'static str,
    /// An expression of the same type.
    to: &'static str,
    /// The test that must bring it to light.
    seen_by: Seen,
}

/// A test over public runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Seen {
    /// The table of promises under faults, for this mode of stores.
    Promises(&'static str),
    /// The table of promises of events by their way of delivery.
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
    let ground = ground::with_suites(&places::target().join("mutants"))?;
    plant(&ground, &mutants)?;
    run(
        suites(&ground).arg("--no-run"),
        "A mutant does not compile.",
    )?;
    whole(&ground, &mutants)?;
    let mut missed = 0;
    for (number, mutant) in mutants.iter().enumerate() {
        let failure = mutant.seen_by.failure(&ground, Some(number))?;
        missed += u32::from(failure.is_none());
        let evidence = failure.unwrap_or_else(|| "MISSED".to_string());
        println!("\n{} ({:?})\n    {evidence}", mutant.name, mutant.seen_by);
    }
    println!("\n{} tried, {missed} missed", mutants.len());
    match missed {
        0 => Ok(()),
        _ => Err("a mistake stays hidden: a public run must show it".to_string()),
    }
}

/// The mutants of the wanted families, and those whose names have the wanted words.
fn selected(wanted: &[String]) -> Outcome<Vec<&'static Mutant>> {
    let all = || {
        let families = FAMILIES.iter();
        families.flat_map(|(family, mutants)| mutants.iter().map(move |one| (*family, one)))
    };
    let is = |(family, one): (&str, &Mutant), word: &String| {
        family == word || one.name.contains(word.as_str())
    };
    if let Some(word) = wanted.iter().find(|word| !all().any(|one| is(one, word))) {
        let families = FAMILIES.map(|(family, _)| family).join(", ");
        return Err(format!(
            "found `{word}`, allowed is a family ({families}) or words of a mutant's name"
        ));
    }
    let chosen = all().filter(|one| wanted.is_empty() || wanted.iter().any(|word| is(*one, word)));
    Ok(chosen.map(|(_, one)| one).collect())
}

/// Puts the mutants into the copy.
fn plant(ground: &Path, mutants: &[&Mutant]) -> Outcome {
    let roots: BTreeSet<_> = mutants.iter().map(|one| one.crate_root(ground)).collect();
    // Each mutation is parenthesised, whether or not its context requires that.
    for root in roots {
        change(&root, |text| {
            Ok(format!("#![allow(unused_parens)]\n{text}{MISTAKE}"))
        })?;
    }
    for (number, mutant) in mutants.iter().enumerate() {
        change(&mutant.path(ground), |text| mutant.planted(number, text))?;
    }
    Ok(())
}

fn change(file: &Path, to: impl Fn(&str) -> Outcome<String>) -> Outcome {
    let unusable = |cause| format!("{} cannot be changed: {cause}", file.display());
    let text = fs::read_to_string(file).map_err(unusable)?;
    fs::write(file, to(&text)?).map_err(unusable)
}

/// Without a mutant all these tests pass: otherwise their failures would mean nothing.
fn whole(ground: &Path, mutants: &[&Mutant]) -> Outcome {
    let mut tests: Vec<Seen> = Vec::new();
    for mutant in mutants {
        if !tests.contains(&mutant.seen_by) {
            tests.push(mutant.seen_by);
        }
    }
    for test in tests {
        if let Some(failure) = test.failure(ground, None)? {
            return Err(format!("{test:?} fails without a mutant: {failure}"));
        }
    }
    Ok(())
}

/// Cargo, set up to test the suites of a copy.
fn suites(ground: &Path) -> Command {
    let test = [
        "test",
        "--quiet",
        "--package",
        "netsplit-tests",
        "--test",
        "suites",
    ];
    let mut cargo = command("cargo", test);
    cargo.args(ground::opt_level(1));
    // Libraries are the same as those of the checkout, and need not be compiled again.
    cargo
        .current_dir(ground)
        .env("CARGO_TARGET_DIR", places::target());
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

    /// The text of its file with the mistake beside what is right.
    fn planted(&self, number: usize, text: &str) -> Outcome<String> {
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

impl Seen {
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
    fn failure(self, ground: &Path, mutant: Option<usize>) -> Outcome<Option<String>> {
        let (test, limit) = self.test();
        let mut suites = suites(ground);
        suites.args(["--", &test]).args(WITH_SLOW_TESTS);
        suites.envs(mutant.map(|number| (WANTED, number.to_string())));
        suites.envs(limit);
        let output = suites
            .output()
            .map_err(|cause| format!("cargo does not start ({cause})"))?;
        let text = String::from_utf8_lossy(&output.stdout);
        if text.contains("running 0 tests") {
            return Err(format!("there is no test {test}"));
        }
        Ok((!output.status.success()).then(|| said(&text)))
    }
}

/// The words of a failed test: the line behind that of the panic, and one more if it ends in a colon.
fn said(output: &str) -> String {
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
            let file = mutant.path(&places::root());
            let text =
                fs::read_to_string(file).unwrap_or_else(|cause| panic!("{}: {cause}", mutant.file));
            assert!(
                mutant.crate_root(&places::root()).is_file(),
                "{}",
                mutant.file
            );
            let planted = mutant.planted(7, &text);
            let planted = planted.unwrap_or_else(|sentence| panic!("{sentence}"));
            assert!(planted.contains("(if crate::mistake(7) {"));
        }
    }

    #[test]
    fn a_family_and_words_of_a_name_select_and_others_are_refused() {
        let all = selected(&["stores".to_string()]).expect("a family");
        let one = selected(&["hints".to_string()]).expect("a name");
        assert!(one.len() < all.len());
        let refused = selected(&["unicorn".to_string()]).unwrap_err();
        assert!(
            refused.starts_with("found `unicorn`, allowed is a family (stores"),
            "{refused}"
        );
    }

    #[test]
    fn a_failure_is_told_by_its_first_sentence() {
        let output = "running 1 test\n\nthread 'a' panicked at b.rs:1:1:\nclaims that do not hold:\nquorum: 0 % of 20 seeds\nmore\n";
        assert_eq!(
            said(output),
            "claims that do not hold: quorum: 0 % of 20 seeds"
        );
        assert_eq!(said(""), "it ended without a word");
    }
}
