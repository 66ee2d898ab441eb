//! Generates TypeScript types from the core's Rust declarations, so that the two stay in sync.

mod rust;
mod schema;

use std::fmt::Write as _;

pub use rust::interfaces;
pub use schema::alias;

/// Formats a doc comment, indented by `level` levels. Returns an empty string if `text` is blank.
fn doc_comment(text: &str, level: usize) -> String {
    let text = text.trim().replace("*/", "* /");
    if text.is_empty() {
        return String::new();
    }
    let mut comment = String::new();
    let _ = writeln!(comment, "{}/** {text} */", "  ".repeat(level));
    comment
}

/// The TypeScript array type of `item`.
fn array_type(item: &str) -> String {
    if is_union(item) { format!("({item})[]") } else { format!("{item}[]") }
}

/// True if a type has a `|` outside all brackets. Comment lines are ignored.
fn is_union(ts_type: &str) -> bool {
    let code = ts_type.lines().filter(|line| !line.trim().starts_with("/**"));
    let mut depth = 0;
    code.flat_map(str::chars).any(|letter| {
        match letter {
            '{' | '(' | '[' | '<' => depth += 1,
            '}' | ')' | ']' | '>' => depth -= 1,
            _ => {}
        }
        letter == '|' && depth == 0
    })
}
