//! An item has one public path, in the crate that defines it, and that path is documented.

use super::imports::expand_use_tree;
use super::tokens::strip_prefix;
use super::{Finding, SourceFile};

/// The roots of the crates that users depend on. They re-export what their manual page needs.
const FACADES: [&str; 3] =
    ["core/src/lib.rs", "core/machines/src/lib.rs", "core/checker/src/lib.rs"];

/// Reports each public re-export of another Netsplit crate.
pub(super) fn check_foreign_reexports(source: &SourceFile) -> Vec<Finding> {
    if FACADES.contains(&source.path.as_str()) {
        return Vec::new();
    }
    source.scan(&source.tokens, |tokens| {
        let mut paths = expand_use_tree(strip_prefix(tokens, &["pub", "use"])?).into_iter();
        let path = paths.find(|path| path[0].starts_with("netsplit_"))?;
        Some(format!(
            "`{}` is re-exported: import it from the crate that defines it",
            path.join("::")
        ))
    })
}

/// Reports each item that is public but hidden from the documentation.
pub(super) fn check_hidden_items(source: &SourceFile) -> Vec<Finding> {
    source.scan(&source.tokens, |tokens| {
        let arguments = &strip_prefix(tokens, &["doc"])?.first()?.children;
        strip_prefix(arguments, &["hidden"])?;
        Some("this item is hidden: document it, or make it private".to_owned())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(findings: &[Finding]) -> Vec<usize> {
        findings.iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn only_a_facade_may_export_another_crate() {
        let text = "pub use netsplit_base::time::*;
            pub use {crate::a::B, netsplit_engine::C};
            pub use d::E;
            use netsplit_base::F;";
        let check = |path| check_foreign_reexports(&SourceFile::new(path, text));
        assert_eq!(lines(&check("core/labs/src/lib.rs")), [1, 2]);
        assert_eq!(check("core/src/lib.rs"), []);
    }

    #[test]
    fn a_hidden_item_is_reported() {
        let text = "#[doc(inline)]\npub use a::B;\n#[doc(hidden)]\npub fn c() {}";
        assert_eq!(lines(&check_hidden_items(&SourceFile::new("core/src/lib.rs", text))), [3]);
    }
}
