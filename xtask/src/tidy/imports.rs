//! Resolves the paths that a source file under `core/` refers to.

/// The crate that holds the patterns, as other crates import it.
pub(super) const MODEL: &str = "netsplit_model";

/// First segments of the paths that are resolved.
const ROOTS: [&str; 4] = ["crate", "super", "self", MODEL];

/// The module path of a file, crate name first. `None` for tests, crate roots and deprecated aliases.
pub(super) fn module(path: &str) -> Option<Vec<String>> {
    let (folder, file) = path.split_once("/src/")?;
    let name = folder
        .strip_prefix("core/")
        .or((folder == "core").then_some(folder))?;
    let file = file.strip_suffix(".rs")?;
    let segments = file.strip_suffix("/mod").unwrap_or(file).split('/');
    let mut own = vec![format!("netsplit_{name}")];
    own.extend(segments.map(str::to_owned));
    let is_test = own.iter().any(|word| word == "tests");
    (!is_test && file != "lib" && own[1] != "deprecated").then_some(own)
}

/// Every such path in the code before its tests, crate name first, with groups in braces expanded.
pub(super) fn imports(code: &str, own: &[String]) -> Vec<Vec<String>> {
    let shipped = code
        .split("#[cfg(test)]\nmod tests {")
        .next()
        .unwrap_or_default();
    let mut paths = Vec::new();
    for root in ROOTS {
        for (at, _) in shipped.match_indices(&format!("{root}::")) {
            let before = shipped[..at].chars().next_back();
            if !before.is_some_and(|letter| letter.is_alphanumeric() || "_:$".contains(letter)) {
                leaves(&shipped[at..], Vec::new(), &mut paths);
            }
        }
    }
    paths.iter().filter_map(|path| resolve(own, path)).collect()
}

/// The paths that a tree of imports names, and what follows it.
fn leaves<'a>(text: &'a str, mut path: Vec<String>, found: &mut Vec<Vec<String>>) -> &'a str {
    let mut rest = text.trim_start();
    loop {
        let end = rest
            .find(|letter: char| !letter.is_alphanumeric() && letter != '_')
            .unwrap_or(rest.len());
        if end > 0 {
            path.push(rest[..end].to_owned());
            rest = &rest[end..];
        }
        let Some(next) = rest.strip_prefix("::") else {
            found.push(path);
            return rest;
        };
        rest = next.trim_start();
        if let Some(group) = rest.strip_prefix('{') {
            return group_of(group, &path, found);
        }
        if !rest.starts_with(|letter: char| letter.is_alphabetic() || letter == '_') {
            found.push(path);
            return rest;
        }
    }
}

fn group_of<'a>(text: &'a str, path: &[String], found: &mut Vec<Vec<String>>) -> &'a str {
    let mut rest = text.trim_start();
    while !rest.is_empty() && !rest.starts_with('}') {
        rest = leaves(rest, path.to_vec(), found);
        let next = rest.find([',', '}']).unwrap_or(rest.len());
        rest = rest[next..].trim_start_matches(',').trim_start();
    }
    rest.strip_prefix('}').unwrap_or(rest)
}

/// The absolute form of a path that begins with one of `ROOTS`.
fn resolve(own: &[String], path: &[String]) -> Option<Vec<String>> {
    let ups = path.iter().take_while(|word| *word == "super").count();
    let rest = path.get(ups.max(1)..)?;
    let base = match path.first()?.as_str() {
        MODEL => &path[..1],
        "crate" => own.get(..1)?,
        _ => own.get(..own.len().checked_sub(ups)?)?,
    };
    Some(base.iter().chain(rest).cloned().collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn groups_relative_paths_and_paths_in_code_are_resolved() {
        let own = module("core/analysis/src/views/why/mod.rs").expect("a module");
        let code = "use crate::{a::{B, C}, d};\nuse super::e;\nfn f() -> netsplit_model::g::H {}\n#[cfg(test)]\nmod tests {\n    use crate::i;\n}\n";
        let paths: Vec<_> = imports(code, &own)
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
                "netsplit_model::g::H"
            ]
        );
    }
}
