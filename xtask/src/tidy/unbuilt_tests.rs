//! Finds tests that never run, because their target sets `test = false` or no `mod` declares their file.

use super::tokens::{Token, strip_prefix};
use super::{Finding, SourceFile, relative_path};
use crate::TaskResult;
use crate::run::{command, stdout_of};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

const MESSAGE: &str = "no target builds this test: declare its file with `mod`, and enable `test` for its target in Cargo.toml";

/// The root files of the workspace's targets that `cargo test` builds as tests.
pub(super) fn test_roots() -> TaskResult<Vec<String>> {
    let output = stdout_of(&mut command("cargo", ["metadata", "--no-deps", "--format-version=1"]));
    let roots = output.and_then(|text| roots_in(&serde_json::from_str(&text).ok()?));
    roots.ok_or_else(|| "cannot list the targets: run `cargo metadata` to see the cause".into())
}

fn roots_in(metadata: &Value) -> Option<Vec<String>> {
    let workspace = Path::new(metadata["workspace_root"].as_str()?);
    let packages = metadata["packages"].as_array()?.iter();
    let targets = packages.filter_map(|package| package["targets"].as_array()).flatten();
    targets
        .filter(|target| target["test"] == true)
        .map(|target| Some(relative_path(workspace, Path::new(target["src_path"].as_str()?))))
        .collect()
}

/// Reports each test in a file that no `mod` declaration reaches from `roots`. It does not evaluate `cfg` attributes.
pub(super) fn check_tests_are_built(roots: &[String], sources: &[SourceFile]) -> Vec<Finding> {
    let mut tree = ModuleTree {
        sources: sources.iter().map(|source| (source.path.as_str(), source)).collect(),
        reached: BTreeSet::new(),
    };
    for root in roots {
        tree.visit_file(root, parent(root));
    }
    let unreached = sources.iter().filter(|source| !tree.reached.contains(source.path.as_str()));
    let check = |rest: &[Token]| starts_test(rest).then(|| MESSAGE.to_owned());
    unreached.flat_map(|source| source.scan(&source.tokens, check)).collect()
}

fn starts_test(tokens: &[Token]) -> bool {
    let name = attribute(tokens).and_then(<[Token]>::first);
    name.is_some_and(|name| ["test", "wasm_bindgen_test"].contains(&name.text.as_str()))
        || strip_prefix(tokens, &["property_test", "!"]).is_some()
}

/// The contents of the attribute that the tokens start with.
fn attribute(tokens: &[Token]) -> Option<&[Token]> {
    strip_prefix(tokens, &["#", "["]).map(|_| &tokens[1].children[..])
}

/// Follows `mod` declarations from file to file.
struct ModuleTree<'a> {
    sources: BTreeMap<&'a str, &'a SourceFile>,
    reached: BTreeSet<&'a str>,
}

impl ModuleTree<'_> {
    /// Visits a file, if it exists. Its submodules are in `folder`.
    fn visit_file(&mut self, path: &str, folder: &str) {
        if let Some(&source) = self.sources.get(normalize(path).as_str())
            && self.reached.insert(&source.path)
        {
            self.visit_items(&source.tokens, folder, parent(path));
        }
    }

    /// Visits the submodules that `tokens` declare. A `#[path]` is relative to `path_base`.
    fn visit_items(&mut self, tokens: &[Token], folder: &str, path_base: &str) {
        let mut explicit_path = None;
        for rest in (0..tokens.len()).map(|index| &tokens[index..]) {
            if let Some([path]) =
                attribute(rest).and_then(|meta| strip_prefix(meta, &["path", "="]))
            {
                explicit_path = Some(format!("{path_base}/{}", path.text.trim_matches('"')));
            } else if let Some([name, body, ..]) = strip_prefix(rest, &["mod"]) {
                let child = format!("{folder}/{}", name.text.trim_start_matches("r#"));
                self.visit_module(body, &child, explicit_path.take().as_deref());
            }
        }
    }

    fn visit_module(&mut self, body: &Token, folder: &str, explicit_path: Option<&str>) {
        if body.text == "{" {
            let folder = explicit_path.unwrap_or(folder);
            self.visit_items(&body.children, folder, folder);
        } else if let Some(path) = explicit_path {
            self.visit_file(path, parent(path));
        } else {
            self.visit_file(&format!("{folder}.rs"), folder);
            self.visit_file(&format!("{folder}/mod.rs"), folder);
        }
    }
}

fn parent(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Resolves each `.` and `..` in a path.
fn normalize(path: &str) -> String {
    let mut parts = Vec::new();
    for part in path.split('/') {
        if part == ".." {
            parts.pop();
        } else if part != "." {
            parts.push(part);
        }
    }
    parts.join("/")
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    const TEST: &str = "#[test] fn works() {}";

    fn reported_files(is_tested: bool, files: &[(&str, &str)]) -> Vec<String> {
        let target = json!({ "src_path": "/repo/src/lib.rs", "test": is_tested });
        let metadata = json!({ "workspace_root": "/repo", "packages": [{ "targets": [target] }] });
        let sources: Vec<_> =
            files.iter().map(|(path, text)| SourceFile::new(path, text)).collect();
        let findings = check_tests_are_built(&roots_in(&metadata).unwrap(), &sources);
        findings.into_iter().map(|finding| finding.file).collect()
    }

    #[test]
    fn a_test_in_a_target_without_tests_is_reported() {
        let files = [("src/lib.rs", "mod a;"), ("src/a.rs", "mod tests { #[test] fn f() {} }")];
        assert_eq!(reported_files(false, &files), ["src/a.rs"]);
        assert_eq!(reported_files(true, &files), [] as [String; 0]);
    }

    #[test]
    fn a_test_in_an_undeclared_file_is_reported() {
        let files = [
            ("src/lib.rs", "#[path = \"../shared.rs\"] mod c; mod a; mod inline { mod d; }"),
            ("shared.rs", TEST),
            ("src/a.rs", "#[cfg(test)] mod b;"),
            ("src/a/b/mod.rs", TEST),
            ("src/inline/d.rs", TEST),
            ("src/b.rs", TEST),
            ("src/c.rs", "property_test!(works);"),
        ];
        assert_eq!(reported_files(true, &files), ["src/b.rs", "src/c.rs"]);
    }
}
