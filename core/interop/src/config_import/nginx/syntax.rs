//! The syntax of nginx files: directives that end with `;` or with a block, quoted words, and comments.

use std::iter::Peekable;
use std::str::Chars;

use netsplit_base::params::shorten;
use netsplit_formats::input::InputError;

use crate::config_import::directive::{Directive, Position};

/// Maximum nesting of blocks.
const MAX_DEPTH: usize = 32;

const END_OF_FILE: &str = "the end of the file";

/// Parses the top-level directives of `text`, which starts at line number `line` of the input.
pub(super) fn parse(text: &str, line: usize) -> Result<Vec<Directive>, InputError> {
    let mut parser =
        Parser { chars: text.chars().peekable(), position: Position { line, column: 1 } };
    parser.parse_block(None, 0)
}

struct Parser<'a> {
    chars: Peekable<Chars<'a>>,
    /// Position of the next character.
    position: Position,
}

impl Parser<'_> {
    fn advance(&mut self) -> Option<char> {
        let next = self.chars.next()?;
        if next == '\n' {
            self.position.line += 1;
            self.position.column = 0;
        }
        self.position.column += 1;
        Some(next)
    }

    fn skip_line(&mut self) {
        while self.advance().is_some_and(|c| c != '\n') {}
    }

    /// Skips white space and comments, and returns the character after them.
    fn peek_token(&mut self) -> Option<char> {
        loop {
            match *self.chars.peek()? {
                '#' => self.skip_line(),
                next if !next.is_whitespace() => return Some(next),
                _ => _ = self.advance(),
            }
        }
    }

    /// Parses directives up to the end of the block that starts at `block_start`, or up to the end of the file.
    fn parse_block(
        &mut self,
        block_start: Option<Position>,
        depth: usize,
    ) -> Result<Vec<Directive>, InputError> {
        let mut directives = Vec::new();
        loop {
            match (self.peek_token(), block_start) {
                (None, None) => return Ok(directives),
                (None, Some(start)) => return Err(unclosed_block_error(start)),
                (Some('}'), Some(_)) => {
                    self.advance();
                    return Ok(directives);
                }
                (Some(found @ ('{' | '}' | ';')), _) => {
                    return Err(self.position.syntax_error("a directive", &format!("\"{found}\"")));
                }
                (Some(_), _) => directives.push(self.parse_directive(depth)?),
            }
        }
    }

    fn parse_directive(&mut self, depth: usize) -> Result<Directive, InputError> {
        let position = self.position;
        let mut directive = Directive::new(self.read_word()?, position);
        let terminator = loop {
            match self.peek_token() {
                Some(end @ (';' | '{')) => break end,
                found @ (None | Some('}')) => {
                    let expected = format!("\";\" after {}", shorten(&directive.name));
                    return Err(
                        position.syntax_error(&expected, found.map_or(END_OF_FILE, |_| "\"}\""))
                    );
                }
                Some(_) => directive.args.push(self.read_word()?),
            }
        };
        self.advance();
        if terminator == '{' && directive.name.ends_with("_by_lua_block") {
            self.skip_lua().ok_or_else(|| unclosed_block_error(position))?;
        } else if terminator == '{' && depth == MAX_DEPTH {
            return Err(
                position.syntax_error(&format!("at most {MAX_DEPTH} nested blocks"), "more")
            );
        } else if terminator == '{' {
            directive.block = self.parse_block(Some(position), depth + 1)?;
        }
        Ok(directive)
    }

    fn read_word(&mut self) -> Result<String, InputError> {
        let start = self.position;
        if let Some(quote @ ('"' | '\'')) = self.chars.peek().copied() {
            self.advance();
            let word = self.read_quoted(quote);
            return word.ok_or_else(|| start.syntax_error("a closing quote", END_OF_FILE));
        }
        let mut word = String::new();
        while let Some(&next) = self.chars.peek() {
            // The brace in `${name}` does not open a block.
            if next.is_whitespace() || next == ';' || next == '{' && !word.ends_with('$') {
                break;
            }
            word.extend(self.advance());
            if next == '\\' {
                word.extend(self.advance());
            }
        }
        Ok(word)
    }

    /// Reads the text up to the closing quote.
    fn read_quoted(&mut self, quote: char) -> Option<String> {
        let mut word = String::new();
        loop {
            match self.advance()? {
                '\\' => word.push(self.advance()?),
                next if next == quote => return Some(word),
                next => word.push(next),
            }
        }
    }

    /// Skips Lua code up to the brace that closes its block.
    fn skip_lua(&mut self) -> Option<()> {
        let mut depth = 1_usize;
        while depth > 0 {
            match self.advance()? {
                '{' => depth += 1,
                '}' => depth -= 1,
                quote @ ('"' | '\'') => _ = self.read_quoted(quote)?,
                '-' if self.chars.peek() == Some(&'-') => self.skip_line(),
                '[' if self.chars.peek() == Some(&'[') => {
                    while self.advance()? != ']' || self.chars.peek() != Some(&']') {}
                }
                _ => {}
            }
        }
        Some(())
    }
}

fn unclosed_block_error(block_start: Position) -> InputError {
    block_start.syntax_error("\"}\" to close this block", END_OF_FILE)
}
