//! Types for TypeScript, made from the declarations of the core, so that the two cannot drift apart.

mod rust;
mod schema;

use std::fmt::Write as _;

pub use rust::interfaces;
pub use schema::alias;

/// A comment before a declaration, indented by `level` levels; none without text.
fn comment(text: &str, level: usize) -> String {
    let text = text.trim().replace("*/", "* /");
    if text.is_empty() {
        return String::new();
    }
    let mut comment = String::new();
    let _ = writeln!(comment, "{}/** {text} */", "  ".repeat(level));
    comment
}

/// The TypeScript array type of `item`.
fn list(item: &str) -> String {
    if is_union(item) {
        format!("({item})[]")
    } else {
        format!("{item}[]")
    }
}

/// True if a type has a `|` outside all brackets. Comments stand on lines of their own.
fn is_union(kind: &str) -> bool {
    let code = kind.lines().filter(|line| !line.trim().starts_with("/**"));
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
