//! Bans glob re-exports of other crates in `internal` modules, because they hide where an item is defined.

use super::imports::expand_use_tree;
use super::tokens::{Token, strip_prefix, walk};
use super::{Finding, SourceFile};

/// Reports each glob re-export of another crate in an `internal` module or its submodules.
pub(super) fn check_internal_globs(source: &SourceFile) -> Vec<Finding> {
    let mut local_roots = vec!["crate", "self", "super"];
    let mut modules = Vec::new();
    walk(&source.tokens, &mut |rest| {
        if let Some([name, body, ..]) = strip_prefix(rest, &["mod"]) {
            local_roots.push(&name.text);
            modules.extend((name.text == "internal").then_some(&body.children));
        }
    });
    if source.path.split(['/', '.']).any(|part| part == "internal") {
        modules = vec![&source.tokens];
    }
    let check = |rest: &[Token]| {
        let mut paths = expand_use_tree(reexported_tree(rest)?).into_iter();
        let glob = paths.find(|path| path.ends_with(&["*"]) && !local_roots.contains(&path[0]))?;
        Some(format!(
            "expected named re-exports in `internal`, found `{}`: import from the defining crate",
            glob.join("::")
        ))
    };
    modules.into_iter().flat_map(|tokens| source.scan(tokens, check)).collect()
}

/// The use tree of the re-export that the tokens start with, without a leading `::`.
fn reexported_tree(tokens: &[Token]) -> Option<&[Token]> {
    let tree = strip_prefix(tokens, &["pub", "use"])
        .or_else(|| strip_prefix(tokens, &["pub", "(", "use"]))?;
    Some(strip_prefix(tree, &[":", ":"]).unwrap_or(tree))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reported_lines(path: &str, text: &str) -> Vec<usize> {
        let findings = check_internal_globs(&SourceFile::new(path, text));
        findings.iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn only_globs_of_other_crates_are_reported() {
        let text = "pub use other::internal::*;
            pub mod a { pub(crate) use ::other::{B, c::*}; }
            pub use {crate::d::*, a::*, other::E};
            use other::*;";
        assert_eq!(reported_lines("core/src/internal.rs", text), [1, 2]);
    }

    #[test]
    fn only_internal_modules_are_checked() {
        let text = "pub use other::*;\npub mod internal { pub use other::*; }";
        assert_eq!(reported_lines("core/src/lib.rs", text), [2]);
        assert_eq!(reported_lines("core/src/internal/tested.rs", text), [1, 2]);
    }
}
