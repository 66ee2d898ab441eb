//! Resolves the paths that a source file under `core/` refers to.

use super::tokens::{Token, before_tests, strip_prefix};

/// The import name of the crate that defines the patterns (store modes, node kinds and call policies).
pub(super) const SCENARIO_CRATE: &str = "netsplit_scenario";

/// First segments of the paths that are resolved.
const PATH_ROOTS: [&str; 4] = ["crate", "super", "self", SCENARIO_CRATE];

const SEPARATOR: &[&str] = &[":", ":"];

/// The module path of a file, crate name first. `None` for tests and crate roots.
pub(super) fn module(path: &str) -> Option<Vec<String>> {
    let (folder, file) = path.split_once("/src/")?;
    let name = folder.strip_prefix("core/").or((folder == "core").then_some(folder))?;
    let file = file.strip_suffix(".rs")?;
    let segments = file.strip_suffix("/mod").unwrap_or(file).split('/');
    let mut module_path = vec![format!("netsplit_{name}")];
    module_path.extend(segments.map(str::to_owned));
    let is_test = module_path.iter().any(|word| word == "tests");
    (!is_test && file != "lib").then_some(module_path)
}

/// Returns the absolute form of every path in non-test code that starts with one of `PATH_ROOTS`.
pub(super) fn imports(tokens: &[Token], importer: &[String]) -> Vec<Vec<String>> {
    let mut paths = Vec::new();
    collect_imports(before_tests(tokens), importer, &mut paths);
    paths
}

fn collect_imports(mut tokens: &[Token], importer: &[String], paths: &mut Vec<Vec<String>>) {
    while let [first, rest @ ..] = tokens {
        if strip_prefix(rest, SEPARATOR).is_some() && PATH_ROOTS.contains(&first.text.as_str()) {
            paths.extend(
                expand_use_tree(tokens).iter().filter_map(|path| absolute_path(importer, path)),
            );
            tokens = rest;
            while let Some([_segment, rest @ ..]) = strip_prefix(tokens, SEPARATOR) {
                tokens = rest;
            }
        } else {
            collect_imports(&first.children, importer, paths);
            tokens = rest;
        }
    }
}

/// The paths of the use tree that the tokens start with: `a::{b, c}` gives `a::b` and `a::c`.
pub(super) fn expand_use_tree(tokens: &[Token]) -> Vec<Vec<&str>> {
    let [first, rest @ ..] = tokens else {
        return Vec::new();
    };
    if first.text == "{" {
        let trees = first.children.split(|token| token.text == ",");
        return trees.flat_map(expand_use_tree).collect();
    }
    let mut paths = strip_prefix(rest, SEPARATOR).map_or_else(|| vec![Vec::new()], expand_use_tree);
    for path in &mut paths {
        path.insert(0, &first.text);
    }
    paths
}

/// The absolute form of a path that begins with one of `PATH_ROOTS`.
fn absolute_path(importer: &[String], path: &[&str]) -> Option<Vec<String>> {
    let path: Vec<_> = path.iter().map(|word| (*word).to_owned()).collect();
    let super_count = path.iter().take_while(|word| *word == "super").count();
    let rest = path.get(super_count.max(1)..)?;
    let base = match path.first()?.as_str() {
        SCENARIO_CRATE => &path[..1],
        "crate" => importer.get(..1)?,
        _ => importer.get(..importer.len().checked_sub(super_count)?)?,
    };
    Some(base.iter().chain(rest).cloned().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_relative_paths_and_paths_in_code_are_resolved() {
        let importer = module("core/analysis/src/views/lanes/mod.rs").expect("a module");
        let code = "use crate::{a::{B, C}, d};\nuse super::e;\nfn f() -> netsplit_scenario::g::H {}\n#[cfg(test)]\nmod tests {\n    use crate::i;\n}\n";
        let paths: Vec<_> = imports(&crate::tidy::SourceFile::new("", code).tokens, &importer)
            .iter()
            .map(|path| path.join("::"))
            .collect();
        assert_eq!(
            paths,
            [
                "netsplit_analysis::a::B",
                "netsplit_analysis::a::C",
                "netsplit_analysis::d",
                "netsplit_analysis::views::e",
                "netsplit_scenario::g::H"
            ]
        );
    }
}
