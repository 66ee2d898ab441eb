//! Matches that would leave a new message unhandled.

use super::{Finding, Source};

/// `_ =>` in the dispatch of a machine. Without it the compiler lists the places that must handle a new variant.
pub(super) fn no_catch_all(source: &Source) -> Vec<Finding> {
    let shipped = source
        .code
        .split("#[cfg(test)]")
        .next()
        .unwrap_or_default()
        .lines()
        .count();
    let caught = |line: &str| line.trim_start().starts_with("_ =>");
    let what = "`_ =>` hides what a new variant must handle: list the cases";
    let findings = source.lines(|line| caught(line).then(|| what.into()));
    findings
        .into_iter()
        .filter(|finding| finding.line <= shipped)
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn core(text: &str) -> Source {
        Source::new("core/machines/src/traffic/a.rs", text)
    }

    #[test]
    fn machines_list_their_cases() {
        let good = "match role { Role::Leader => {} }\n#[cfg(test)]\nmod tests {\n    _ => {}\n}\n";
        assert_eq!(no_catch_all(&core(good)), []);
        assert_eq!(
            no_catch_all(&core(
                "match role {\n    Role::Leader => 1,\n    _ => 2,\n}\n"
            ))[0]
                .line,
            3
        );
    }
}
