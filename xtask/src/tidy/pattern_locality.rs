//! Keeps each pattern local: a store mode, node kind or call policy has its own folder, which few other files
//! may import.

use super::imports::{SCENARIO_CRATE, imports, module};
use super::{Finding, SourceFile};
use crate::TaskResult;

const SCENARIO_FOLDER: &str = "core/scenario/src/";

/// Subfolders of `SCENARIO_FOLDER` that hold a folder for each pattern.
const FAMILIES: [&str; 3] = ["stores", "node_kinds", "policies"];

/// The number of files outside its family that may import a pattern: its registration in the scenario format, and one more.
const MAX_OUTSIDE_REFERENCES: usize = 2;

/// Reports the patterns that too many files import.
pub(super) fn check_outside_imports(sources: &[SourceFile]) -> TaskResult<Vec<Finding>> {
    let patterns: Vec<_> =
        sources.iter().filter_map(|source| declared_pattern(&source.path)).collect();
    for family in FAMILIES {
        if !patterns.iter().any(|(pattern_family, _)| *pattern_family == family) {
            return Err(super::no_input_error(&format!("{SCENARIO_FOLDER}{family}/*/params.rs")));
        }
    }
    let imports_by_file: Vec<_> =
        sources.iter().map(|source| (source, foreign_imports(source))).collect();
    let findings = patterns.into_iter().filter_map(|(family, pattern)| {
        let is_pattern = |path: &Vec<String>| path[1..3] == [family, pattern];
        let files: Vec<_> = imports_by_file
            .iter()
            .filter_map(|(source, paths)| paths.iter().any(is_pattern).then_some(source))
            .collect();
        let paths: Vec<_> = files.iter().map(|source| source.path.as_str()).collect();
        let message = format!(
            "{} files outside `{family}` refer to `{family}::{pattern}`, but the limit is {MAX_OUTSIDE_REFERENCES}: query a capability instead ({})",
            files.len(),
            paths.join(", ")
        );
        (files.len() > MAX_OUTSIDE_REFERENCES).then(|| files[0].finding(1, message))
    });
    Ok(findings.collect())
}

/// Family and name of the pattern whose parameters a file declares.
fn declared_pattern(path: &str) -> Option<(&str, &str)> {
    let folder = path.strip_prefix(SCENARIO_FOLDER)?.strip_suffix("/params.rs")?;
    let (family, pattern) = folder.split_once('/')?;
    FAMILIES.contains(&family).then_some((family, pattern))
}

/// Returns the paths that a file imports from the scenario crate's top-level modules, excluding the module that contains the file.
fn foreign_imports(source: &SourceFile) -> Vec<Vec<String>> {
    let Some(importer) = module(&source.path) else {
        return Vec::new();
    };
    let mut paths = imports(&source.tokens, &importer);
    paths.retain(|path| path.len() > 2 && path[0] == SCENARIO_CRATE && path[..2] != importer[..2]);
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    fn count_findings(files: &[(&str, &str)]) -> usize {
        let sources: Vec<_> =
            files.iter().map(|(path, text)| SourceFile::new(path, text)).collect();
        check_outside_imports(&sources).expect("every family has a pattern").len()
    }

    #[test]
    fn a_family_without_patterns_is_an_error() {
        let sources = [SourceFile::new("core/scenario/src/stores/raft/params.rs", "")];
        let error = check_outside_imports(&sources).unwrap_err();
        assert!(error.contains("node_kinds/*/params.rs"), "{error}");
    }

    #[test]
    fn a_pattern_imported_by_too_many_files_is_reported() {
        let importing_file = |path| (path, "use crate::{params, stores::quorum::params::Quorum};");
        let files_at_limit = [
            ("core/scenario/src/node_kinds/cache/params.rs", ""),
            ("core/scenario/src/policies/breaker/params.rs", ""),
            importing_file("core/scenario/src/stores/quorum/params.rs"),
            importing_file("core/scenario/src/stores/mod.rs"),
            importing_file("core/scenario/src/scenario/store.rs"),
            importing_file("core/scenario/src/planner/mod.rs"),
            importing_file("core/scenario/src/planner/tests/stores.rs"),
            ("core/scenario/src/a.rs", "// crate::stores::quorum\nuse crate::consensus::quorum;"),
        ];
        assert_eq!(count_findings(&files_at_limit), 0);
        let other_crate =
            ("core/session/src/editor/mod.rs", "use netsplit_scenario::stores::quorum;");
        for extra_importer in [importing_file("core/scenario/src/runner/mod.rs"), other_crate] {
            assert_eq!(count_findings(&[&files_at_limit[..], &[extra_importer]].concat()), 1);
        }
    }
}
