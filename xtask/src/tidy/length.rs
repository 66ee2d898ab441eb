//! Limits the length of files and functions.

use super::tokens::strip_prefix;
use super::{Finding, SourceFile};

const MAX_FILE_LINES: usize = 600;
const MAX_FUNCTION_LINES: usize = 70;

/// Reports a file that exceeds the line limit.
pub(super) fn check_file(source: &SourceFile) -> Vec<Finding> {
    let lines = source.line_count;
    let message = format!(
        "{lines} lines, but the limit is {MAX_FILE_LINES}: split the file into modules by concern"
    );
    if lines > MAX_FILE_LINES {
        vec![source.finding(MAX_FILE_LINES + 1, message)]
    } else {
        Vec::new()
    }
}

/// Reports functions that exceed the line limit. Unlike Clippy's `too_many_lines`, this counts the signature, comments and blank lines.
pub(super) fn check_functions(source: &SourceFile) -> Vec<Finding> {
    source.scan(&source.tokens, |tokens| {
        let rest = strip_prefix(tokens, &["fn"])?;
        let name = &rest.iter().find(|token| token.text != "$")?.text;
        let end = rest
            .iter()
            .find(|token| token.text == "{" || token.text == ";")?;
        let lines = 1 + end.span.end().line - tokens[0].line();
        // `fn(..)` is a pointer type.
        (name != "(" && lines > MAX_FUNCTION_LINES).then(|| {
            format!(
                "`{name}` has {lines} lines, but the limit is {MAX_FUNCTION_LINES}: extract helper functions"
            )
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn source_with_body_lines(lines: usize) -> SourceFile {
        let body = "    step(\"{\"); // }\n".repeat(lines);
        SourceFile::new(
            "core/src/a.rs",
            &format!("trait T {{ fn f(a: [u8; 2]); }}\nfn long(a: [u8; 2]) {{\n{body}}}\n"),
        )
    }

    #[test]
    fn functions_are_limited_to_seventy_lines() {
        assert_eq!(check_functions(&source_with_body_lines(68)), []);
        let findings = check_functions(&source_with_body_lines(69));
        assert_eq!((findings.len(), findings[0].line), (1, 2));
        assert!(findings[0].message.starts_with("`long` has 71 lines"));
    }

    #[test]
    fn a_function_in_a_macro_counts_and_a_pointer_type_does_not() {
        let body = "\n".repeat(MAX_FUNCTION_LINES);
        let text = format!("macro_rules! m {{ () => {{ fn $long() -> fn() {{{body}}} }} }}");
        assert_eq!(check_functions(&SourceFile::new("a.rs", &text)).len(), 1);
    }

    #[test]
    fn files_are_limited_to_six_hundred_lines() {
        assert_eq!(check_file(&SourceFile::new("a.rs", &"\n".repeat(600))), []);
        assert_eq!(check_file(&SourceFile::new("a.rs", &"\n".repeat(601))).len(), 1);
    }
}
