//! Searches the token trees of `proc_macro2`, the lexer of `syn`.
//!
//! The rules match tokens because a syntax tree leaves macro bodies unparsed, and much of the page is inside `html!`.

use proc_macro2::{Delimiter, Span, TokenStream, TokenTree};

/// A token tree that can be matched by its text.
pub(super) struct Token {
    /// An identifier, a literal with its quotes, one punctuation character, or the opening delimiter of a group.
    pub(super) text: String,
    pub(super) span: Span,
    /// The contents of a group.
    pub(super) children: Vec<Token>,
}

impl Token {
    pub(super) fn line(&self) -> usize {
        self.span.start().line
    }
}

/// The tokens of a stream, without doc comments.
pub(super) fn parse_stream(stream: TokenStream) -> Vec<Token> {
    let mut tokens = Vec::new();
    let mut trees = stream.into_iter();
    while let Some(tree) = trees.next() {
        let span = tree.span();
        let (text, inner) = match tree {
            // A doc comment becomes an attribute whose `#` spans the whole comment.
            TokenTree::Punct(mark) if mark.as_char() == '#' && span.byte_range().len() > 1 => {
                trees.find(|tree| matches!(tree, TokenTree::Group(_)));
                continue;
            }
            TokenTree::Group(group) => {
                let opening = match group.delimiter() {
                    Delimiter::Brace => "{",
                    Delimiter::Bracket => "[",
                    Delimiter::Parenthesis | Delimiter::None => "(",
                };
                (opening.to_owned(), parse_stream(group.stream()))
            }
            leaf => (leaf.to_string(), Vec::new()),
        };
        tokens.push(Token { text, span, children: inner });
    }
    tokens
}

/// Visits every token at any depth, in source order. `visit` receives the slice from that token to the end of its enclosing group.
pub(super) fn walk<'a>(mut tokens: &'a [Token], visit: &mut impl FnMut(&'a [Token])) {
    while let [first, rest @ ..] = tokens {
        visit(tokens);
        walk(&first.children, visit);
        tokens = rest;
    }
}

/// Returns the tokens after `prefix`, or `None` if `tokens` does not start with it.
pub(super) fn strip_prefix<'a>(tokens: &'a [Token], prefix: &[&str]) -> Option<&'a [Token]> {
    match (tokens, prefix) {
        (_, []) => Some(tokens),
        ([token, tokens @ ..], [text, prefix @ ..]) if token.text == *text => {
            strip_prefix(tokens, prefix)
        }
        _ => None,
    }
}

/// The tokens of a file up to its inline `tests` module.
pub(super) fn before_tests(tokens: &[Token]) -> &[Token] {
    let starts_tests =
        |index: &usize| strip_prefix(&tokens[*index..], &["#", "[", "mod", "tests", "{"]).is_some();
    &tokens[..(0..tokens.len()).find(starts_tests).unwrap_or(tokens.len())]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_are_dropped_and_attributes_and_macro_bodies_are_kept() {
        let text = "//! a\n/// b\n#[c] /* d */ e! { /** f */ \"// g\" }";
        let mut texts = Vec::new();
        walk(&parse_stream(text.parse().unwrap()), &mut |rest| {
            texts.push(rest[0].text.clone());
        });
        assert_eq!(texts, ["#", "[", "c", "e", "!", "{", "\"// g\""]);
    }
}
