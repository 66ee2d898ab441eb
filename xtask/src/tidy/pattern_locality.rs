//! Keeps each pattern local: a store mode, node kind or call policy has its own folder, which few other files
//! may import.

use super::imports::{MODEL, imports, module};
use super::{Finding, Source};
use crate::Outcome;

const FOLDER: &str = "core/scenario/src/";

/// Subfolders of `FOLDER` that hold a folder for each pattern.
const FAMILIES: [&str; 3] = ["stores", "node_kinds", "policies"];

/// The number of files outside its family that may import a pattern: its registration in the scenario format, and one more.
const MAX_OUTSIDE_REFERENCES: usize = 2;

/// Reports the patterns that too many files import.
pub(super) fn named_elsewhere(sources: &[Source]) -> Outcome<Vec<Finding>> {
    let homes: Vec<_> = sources
        .iter()
        .filter_map(|source| home(&source.path))
        .collect();
    for family in FAMILIES {
        if !homes.iter().any(|(home_family, _)| *home_family == family) {
            return Err(super::no_input(&format!("{FOLDER}{family}/*/params.rs")));
        }
    }
    let imported: Vec<_> = sources
        .iter()
        .map(|source| (source, foreign_imports(source)))
        .collect();
    let crowded = homes.into_iter().filter_map(|(family, pattern)| {
        let is_pattern = |path: &Vec<String>| path[1..3] == [family, pattern];
        let files: Vec<_> = imported
            .iter()
            .filter_map(|(source, paths)| paths.iter().any(is_pattern).then_some(source))
            .collect();
        let paths: Vec<_> = files.iter().map(|source| source.path.as_str()).collect();
        let what = format!(
            "{} files name `{family}::{pattern}`, allowed are {MAX_OUTSIDE_REFERENCES} outside of `{family}`: ask for what it can do instead ({})",
            files.len(),
            paths.join(", ")
        );
        (files.len() > MAX_OUTSIDE_REFERENCES).then(|| files[0].finding(1, what))
    });
    Ok(crowded.collect())
}

/// Family and name of the pattern whose parameters a file declares.
fn home(path: &str) -> Option<(&str, &str)> {
    let folder = path.strip_prefix(FOLDER)?.strip_suffix("/params.rs")?;
    let (family, pattern) = folder.split_once('/')?;
    FAMILIES.contains(&family).then_some((family, pattern))
}

/// The paths into the model's top-level modules that a file names, except those into its own.
fn foreign_imports(source: &Source) -> Vec<Vec<String>> {
    let Some(importer) = module(&source.path) else {
        return Vec::new();
    };
    let mut paths = imports(&source.tokens, &importer);
    paths.retain(|path| path.len() > 2 && path[0] == MODEL && path[..2] != importer[..2]);
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(files: &[(&str, &str)]) -> usize {
        let sources: Vec<_> = files
            .iter()
            .map(|(path, text)| Source::new(path, text))
            .collect();
        named_elsewhere(&sources)
            .expect("every family has a pattern")
            .len()
    }

    #[test]
    fn a_family_without_patterns_is_an_error() {
        let sources = [Source::new("core/scenario/src/stores/raft/params.rs", "")];
        let error = named_elsewhere(&sources).unwrap_err();
        assert!(error.contains("node_kinds/*/params.rs"), "{error}");
    }

    #[test]
    fn a_pattern_imported_by_too_many_files_is_reported() {
        let naming = |path| (path, "use crate::{params, stores::quorum::params::Quorum};");
        let two = [
            (
                "core/src/plan.rs",
                "pub use netsplit_model::stores::quorum::Quorum;",
            ),
            ("core/scenario/src/node_kinds/cache/params.rs", ""),
            ("core/scenario/src/policies/breaker/params.rs", ""),
            naming("core/scenario/src/stores/quorum/params.rs"),
            naming("core/scenario/src/stores/mod.rs"),
            naming("core/scenario/src/scenario/store.rs"),
            naming("core/scenario/src/planner/mod.rs"),
            naming("core/scenario/src/planner/tests/stores.rs"),
            (
                "core/scenario/src/a.rs",
                "// crate::stores::quorum\nuse crate::consensus::quorum;",
            ),
        ];
        assert_eq!(found(&two), 0);
        let facade = (
            "core/session/src/editor/mod.rs",
            "use netsplit_model::stores::quorum;",
        );
        for third in [naming("core/scenario/src/runner/mod.rs"), facade] {
            assert_eq!(found(&[&two[..], &[third]].concat()), 1);
        }
    }
}
