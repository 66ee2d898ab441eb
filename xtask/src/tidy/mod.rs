//! Project rules that the compiler does not check. Each rule is a function from source code to findings.

mod dependencies;
mod imports;
mod layers;
mod length;
mod matches;
mod names;
mod page;
mod pattern_locality;
mod reexports;
mod tokens;
mod unbuilt_tests;

use crate::{TaskResult, paths};
use proc_macro2::LexError;
use std::fmt;
use std::fs;
use std::path::{Path, PathBuf};
use tokens::Token;

/// Folders with Rust sources.
const SOURCE_FOLDERS: [&str; 8] =
    ["core", "picture", "web", "site", "cli", "bindings/python/src", "tests", "xtask"];

/// Folders with generated or downloaded files.
const IGNORED_FOLDERS: [&str; 4] = ["target", "node_modules", "dist", "results"];

/// A rule violation, with its location and advice.
#[derive(Debug, PartialEq, Eq)]
struct Finding {
    file: String,
    line: usize,
    message: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)
    }
}

/// A Rust source file.
struct SourceFile {
    /// The path relative to the checkout root, with `/` as the separator.
    path: String,
    line_count: usize,
    tokens: Vec<Token>,
}

impl SourceFile {
    fn parse(path: &str, text: &str) -> TaskResult<Self> {
        let stream = text.parse().map_err(|error: LexError| {
            let line = error.span().start().line;
            format!(
                "{path}:{line}: expected Rust, found an invalid token or an unbalanced delimiter"
            )
        })?;
        Ok(Self {
            path: path.into(),
            line_count: text.lines().count(),
            tokens: tokens::parse_stream(stream),
        })
    }

    #[cfg(test)]
    fn new(path: &str, text: &str) -> Self {
        Self::parse(path, text).expect("the text is Rust")
    }

    fn finding(&self, line: usize, what: impl Into<String>) -> Finding {
        Finding { file: self.path.clone(), line, message: what.into() }
    }

    /// A finding for each token at which `check` returns a message. See [`tokens::walk`] for its argument.
    fn scan(&self, tokens: &[Token], check: impl Fn(&[Token]) -> Option<String>) -> Vec<Finding> {
        let mut findings = Vec::new();
        tokens::walk(tokens, &mut |rest| {
            if let Some(message) = check(rest) {
                findings.push(self.finding(rest[0].line(), message));
            }
        });
        findings.dedup();
        findings
    }
}

type Rule = fn(&SourceFile) -> Vec<Finding>;

/// The rules for the Rust files under each folder. Every folder must contain at least one such file.
const RULES: [(&str, &[Rule]); 6] = [
    (
        "",
        &[
            length::check_file,
            length::check_functions,
            names::check_modules,
            reexports::check_hidden_items,
        ],
    ),
    ("core/", &[reexports::check_foreign_reexports]),
    ("picture/", &[reexports::check_foreign_reexports]),
    ("core/scenario/src/", &[layers::check_import_layers]),
    ("core/machines/src/", &[matches::check_wildcard_arms]),
    (
        "web/src/",
        &[page::check_pattern_names, page::check_scenario_parsing, page::imports_point_down],
    ),
];

/// Reports everything that breaks a rule.
pub(crate) fn tidy() -> TaskResult {
    println!("\n== tidy");
    let findings = collect_findings(&paths::root())?;
    for finding in &findings {
        println!("{finding}");
    }
    match findings.len() {
        0 => Ok(()),
        count => Err(format!("tidy rule violations: {count} (listed above)")),
    }
}

fn collect_findings(root: &Path) -> TaskResult<Vec<Finding>> {
    let mut findings = Vec::new();
    let mut sources = Vec::new();
    let mut manifests = Vec::new();
    for file in list_crate_files(root)? {
        let path = relative_path(root, &file);
        findings.extend(names::check_path(&path));
        if file.extension().is_some_and(|extension| extension == "rs") {
            sources.push(SourceFile::parse(&path, &read(&file)?)?);
        } else if file.ends_with("Cargo.toml") {
            manifests.push((path, read(&file)?));
        }
    }
    for (folder, rules) in RULES {
        findings.extend(apply_rules(folder, rules, &sources)?);
    }
    for (folder, banned) in dependencies::BANNED_CRATES {
        for (path, text) in files_under(folder, &manifests, |(path, _)| path)? {
            findings.extend(dependencies::check_manifest(path, text, banned));
        }
    }
    findings.extend(pattern_locality::check_outside_imports(&sources)?);
    findings.extend(unbuilt_tests::check_tests_are_built(&unbuilt_tests::test_roots()?, &sources));
    Ok(findings)
}

fn apply_rules(folder: &str, rules: &[Rule], sources: &[SourceFile]) -> TaskResult<Vec<Finding>> {
    let sources = files_under(folder, sources, |source| &source.path)?.into_iter();
    let findings = sources.flat_map(|source| rules.iter().flat_map(|rule| rule(source)));
    Ok(findings.collect())
}

/// The files under a folder; an error if there are none.
fn files_under<'a, T>(
    folder: &str,
    files: &'a [T],
    path: fn(&T) -> &String,
) -> TaskResult<Vec<&'a T>> {
    let matching_files: Vec<_> =
        files.iter().filter(|file| path(file).starts_with(folder)).collect();
    if matching_files.is_empty() {
        return Err(no_input_error(folder));
    }
    Ok(matching_files)
}

/// Builds the error for a rule whose path matches no files.
fn no_input_error(path: &str) -> String {
    format!("a tidy rule expects files at `{path}`, found none: update its path in xtask/src/tidy")
}

/// Returns every file in the crates, sorted by path.
fn list_crate_files(root: &Path) -> TaskResult<Vec<PathBuf>> {
    let mut file_paths = Vec::new();
    for folder in SOURCE_FOLDERS {
        collect_files(&root.join(folder), &mut file_paths)?;
    }
    file_paths.sort();
    Ok(file_paths)
}

fn collect_files(folder: &Path, file_paths: &mut Vec<PathBuf>) -> TaskResult {
    let entries = fs::read_dir(folder)
        .map_err(|cause| format!("{} cannot be read: {cause}", folder.display()))?;
    for entry in entries.flatten() {
        let path = entry.path();
        if !path.is_dir() {
            file_paths.push(path);
        } else if !IGNORED_FOLDERS.contains(&&*entry.file_name().to_string_lossy()) {
            collect_files(&path, file_paths)?;
        }
    }
    Ok(())
}

fn relative_path(root: &Path, file: &Path) -> String {
    file.strip_prefix(root).unwrap_or(file).to_string_lossy().replace('\\', "/")
}

fn read(file: &Path) -> TaskResult<String> {
    fs::read_to_string(file).map_err(|cause| format!("{} cannot be read: {cause}", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_finding_prints_its_location_and_message() {
        let finding = SourceFile::new("core/src/a.rs", "").finding(3, "mend this");
        assert_eq!(finding.to_string(), "core/src/a.rs:3: mend this");
    }

    #[test]
    fn a_file_that_cannot_be_tokenized_is_an_error() {
        let error = SourceFile::parse("a.rs", "\nfn f() {").err().unwrap();
        assert!(error.starts_with("a.rs:2: expected Rust"), "{error}");
    }

    #[test]
    fn a_rule_checks_only_its_folder_and_fails_without_input() {
        let rules: &[Rule] = &[page::check_scenario_parsing];
        let sources = ["web/src/view/a.rs", "web/src/sampler.rs"]
            .map(|path| SourceFile::new(path, "Document::parse(text);\n"));
        let findings = apply_rules("web/src/view/", rules, &sources).expect("there is a file");
        let files: Vec<_> = findings.iter().map(|finding| &finding.file).collect();
        assert_eq!(files, ["web/src/view/a.rs"]);
        let error = apply_rules("web/src/moved/", rules, &sources).unwrap_err();
        assert!(error.contains("`web/src/moved/`, found none"), "{error}");
    }

    #[test]
    fn rules_cover_every_crate_and_skip_downloaded_files() {
        let files = list_crate_files(&paths::root()).expect("the checkout can be read");
        let paths: Vec<String> =
            files.iter().map(|file| relative_path(&paths::root(), file)).collect();
        assert!(paths.iter().any(|path| path == "xtask/src/tidy/mod.rs"));
        assert!(!paths.iter().any(|path| path.contains("node_modules")));
    }
}
