//! Rejects wildcard match arms, which could silently ignore a new message type.

use super::tokens::{before_tests, strip_prefix};
use super::{Finding, SourceFile};

/// Reports each `_ =>` arm in a state machine. Without wildcards, the compiler lists every place that must handle a new variant.
///
/// Clippy's `wildcard_enum_match_arm` would miss a match on a tuple, such as a state and a message.
pub(super) fn check_wildcard_arms(source: &SourceFile) -> Vec<Finding> {
    source.scan(before_tests(&source.tokens), |tokens| {
        strip_prefix(tokens, &["_", "=", ">"])?;
        Some("`_ =>` would silently match a new variant: list the variants".into())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn machine_source(text: &str) -> SourceFile {
        SourceFile::new("core/machines/src/traffic/a.rs", text)
    }

    #[test]
    fn code_after_the_declaration_of_a_test_file_is_checked() {
        let text = "#[cfg(test)]\nmod tests;\nfn f() { match (a, b) { _ => {} } }";
        assert_eq!(check_wildcard_arms(&machine_source(text)).len(), 1);
    }

    #[test]
    fn a_wildcard_arm_in_a_state_machine_is_reported() {
        let valid_code =
            "match role { Role::Leader => {} }\n#[cfg(test)]\nmod tests {\n    _ => {}\n}\n";
        assert_eq!(check_wildcard_arms(&machine_source(valid_code)), []);
        assert_eq!(
            check_wildcard_arms(&machine_source(
                "match role {\n    Role::Leader => 1,\n    _ => 2,\n}\n"
            ))[0]
                .line,
            3
        );
    }
}
