//! A streaming EDN parser.

use netsplit_base::params::{Issue, shorten};

use super::atom;
use crate::history::error::error_at_line;
use crate::history::form::Form;

/// The maximum nesting depth, which bounds the parser's recursion.
const MAX_DEPTH: u32 = 64;

/// Parses a sequence of EDN forms.
pub(in crate::history) struct Reader<'a> {
    rest: &'a str,
    line: u32,
    /// The closing bracket of the enclosing vector or list, and the line on which it opened.
    enclosing_bracket: Option<(char, u32)>,
}

impl<'a> Reader<'a> {
    /// Creates a reader for text that starts on `line` of its file.
    pub(in crate::history) fn at_line(text: &'a str, line: u32) -> Self {
        Self { rest: text, line, enclosing_bracket: None }
    }

    /// The current line.
    pub(in crate::history) fn line(&self) -> u32 {
        self.line
    }

    /// The unparsed input.
    pub(in crate::history) fn rest(&self) -> &'a str {
        self.rest
    }

    /// Consumes the opening or closing bracket of a top-level vector or list. Returns false if neither is next.
    pub(in crate::history) fn consume_outer_bracket(&mut self) -> Result<bool, Issue> {
        self.skip_ignored(0)?;
        match (self.peek(), self.enclosing_bracket) {
            (Some(open @ ('[' | '(')), None) => {
                let closing_bracket = if open == '[' { ']' } else { ')' };
                self.enclosing_bracket = Some((closing_bracket, self.line));
            }
            (Some(close), Some((expected, _))) if close == expected => {
                self.enclosing_bracket = None;
            }
            _ => return Ok(false),
        }
        self.bump();
        Ok(true)
    }

    /// True at the end of the input.
    pub(in crate::history) fn is_at_end(&mut self) -> Result<bool, Issue> {
        self.skip_ignored(0)?;
        match self.enclosing_bracket {
            Some((close, line)) if self.rest.is_empty() => Err(self.syntax_error(
                "the end of the text",
                &format!("\"{close}\" to close the collection opened on line {line}"),
            )),
            _ => Ok(self.rest.is_empty()),
        }
    }

    /// The next form, if there is one.
    pub(in crate::history) fn next_form(&mut self) -> Result<Option<Form>, Issue> {
        self.skip_ignored(0)?;
        if self.rest.is_empty() {
            return Ok(None);
        }
        self.parse_nested_form(0).map(Some)
    }

    fn parse_nested_form(&mut self, depth: u32) -> Result<Form, Issue> {
        if depth > MAX_DEPTH {
            let expected = format!("at most {MAX_DEPTH} levels of nesting");
            return Err(self.syntax_error("deeper nesting", &expected));
        }
        self.skip_ignored(depth)?;
        match self.peek() {
            None => Err(self.syntax_error("the end of the text", "a value")),
            Some('{') => self.parse_map(depth),
            Some('[') => Ok(Form::List(self.parse_items(']', depth)?)),
            Some('(') => Ok(Form::List(self.parse_items(')', depth)?)),
            Some('"') => self.parse_string().map(Form::Text),
            Some('#') => self.parse_dispatch_form(depth),
            Some('\\') => self.parse_character(),
            Some(close @ (']' | ')' | '}')) => {
                Err(self.syntax_error(&format!("\"{close}\""), "a value"))
            }
            Some(_) => self.parse_atom(),
        }
    }

    /// Parses the items of a vector, list or set, up to the closing bracket.
    fn parse_items(&mut self, close: char, depth: u32) -> Result<Vec<Form>, Issue> {
        self.bump();
        let mut items = Vec::new();
        while !self.consume_close(close, depth)? {
            items.push(self.parse_nested_form(depth + 1)?);
        }
        Ok(items)
    }

    fn parse_set(&mut self, depth: u32) -> Result<Form, Issue> {
        let items = self.parse_items('}', depth)?;
        Form::set(items).map_err(|duplicate| self.duplicate_error(&duplicate))
    }

    fn parse_map(&mut self, depth: u32) -> Result<Form, Issue> {
        let pairs = self.parse_pairs(depth)?;
        Form::map(pairs).map_err(|duplicate| self.duplicate_error(&duplicate))
    }

    fn parse_pairs(&mut self, depth: u32) -> Result<Vec<(Form, Form)>, Issue> {
        self.bump();
        let mut pairs = Vec::new();
        while !self.consume_close('}', depth)? {
            let key = self.parse_nested_form(depth + 1)?;
            pairs.push((key, self.parse_nested_form(depth + 1)?));
        }
        Ok(pairs)
    }

    fn duplicate_error(&self, form: &Form) -> Issue {
        let found = format!("{} twice", shorten(&form.to_string()));
        self.syntax_error(&found, "unique map keys and set elements")
    }

    fn consume_close(&mut self, close: char, depth: u32) -> Result<bool, Issue> {
        self.skip_ignored(depth)?;
        let is_closing = self.peek() == Some(close);
        if is_closing {
            self.bump();
        }
        Ok(is_closing)
    }

    /// Parses a form that starts with the dispatch character `#`.
    fn parse_dispatch_form(&mut self, depth: u32) -> Result<Form, Issue> {
        self.bump();
        match self.peek() {
            None => Err(self.syntax_error("the end of the text", "a value")),
            Some('{') => self.parse_set(depth),
            Some('"') => self.parse_regex(),
            Some('#') => self.parse_special_number(),
            Some(':') => self.parse_namespaced_map(depth),
            Some(letter) if letter.is_alphabetic() => {
                let tag = self.take_token().to_owned();
                if !atom::is_name(&tag) {
                    return Err(self.invalid_token_error("#", &tag, "a tag such as #inst"));
                }
                let form = self.parse_nested_form(depth + 1)?;
                Ok(Form::Tagged(tag, Box::new(form)))
            }
            Some(other) => {
                let expected = "a set #{...}, a tag such as #inst, #_ or ##Inf";
                Err(self.invalid_token_error("#", &other.to_string(), expected))
            }
        }
    }

    fn parse_special_number(&mut self) -> Result<Form, Issue> {
        self.bump();
        match self.take_token() {
            name @ ("Inf" | "-Inf" | "NaN") => Ok(Form::Literal(format!("##{name}"))),
            other => Err(self.invalid_token_error("##", other, "##Inf, ##-Inf or ##NaN")),
        }
    }

    /// Parses a namespaced map: `#:a{:b 1}` is `{:a/b 1}`.
    fn parse_namespaced_map(&mut self, depth: u32) -> Result<Form, Issue> {
        let word = self.take_token();
        let namespace = &word[1..];
        self.skip_ignored(depth)?;
        if !atom::is_name(namespace) || self.peek() != Some('{') {
            let expected = "a namespaced map such as #:a{:b 1}";
            return Err(self.invalid_token_error("#", word, expected));
        }
        let pairs = self.parse_pairs(depth)?.into_iter();
        let pairs = pairs.map(|(name, value)| (qualify_key(namespace, name), value));
        Form::map(pairs.collect()).map_err(|duplicate| self.duplicate_error(&duplicate))
    }

    /// Parses a regular expression literal, keeping its backslashes.
    fn parse_regex(&mut self) -> Result<Form, Issue> {
        let start = self.rest;
        let line = self.line;
        self.bump();
        loop {
            match self.bump() {
                Some('"') => break,
                Some('\\') => drop(self.bump()),
                Some(_) => {}
                None => return Err(self.unterminated_string_error(line)),
            }
        }
        let literal = &start[..start.len() - self.rest.len()];
        Ok(Form::Literal(format!("#{literal}")))
    }

    fn parse_string(&mut self) -> Result<String, Issue> {
        let line = self.line;
        self.bump();
        let mut text = String::new();
        loop {
            match self.bump() {
                Some('"') => return Ok(text),
                Some('\\') if self.rest.is_empty() => {
                    return Err(self.unterminated_string_error(line));
                }
                Some('\\') => text.push(self.parse_escape()?),
                Some(c) => text.push(c),
                None => return Err(self.unterminated_string_error(line)),
            }
        }
    }

    fn unterminated_string_error(&self, line: u32) -> Issue {
        let expected = format!("a closing quote for the string that starts on line {line}");
        self.syntax_error("the end of the file", &expected)
    }

    /// Parses an escape sequence after its backslash.
    fn parse_escape(&mut self) -> Result<char, Issue> {
        let start = self.rest;
        let character = match self.bump() {
            Some('n') => Some('\n'),
            Some('t') => Some('\t'),
            Some('r') => Some('\r'),
            Some('b') => Some('\u{8}'),
            Some('f') => Some('\u{c}'),
            Some(c @ ('"' | '\\')) => Some(c),
            Some('u') => self.parse_unicode_escape(),
            Some('0'..='7') => self.parse_octal_escape(start),
            _ => None,
        };
        let escape_char: String = start.chars().take(1).collect();
        let expected = "an escape sequence (\\n, \\t, \\r, \\b, \\f, \\\\, \\\" or \\u03bb)";
        character.ok_or_else(|| self.invalid_token_error("\\", &escape_char, expected))
    }

    /// Parses a four-digit Unicode escape, or a surrogate pair.
    fn parse_unicode_escape(&mut self) -> Option<char> {
        let first_unit = self.parse_code_unit()?;
        if !(0xd800..0xdc00).contains(&first_unit) {
            return char::from_u32(first_unit);
        }
        self.rest = self.rest.strip_prefix("\\u")?;
        let second_unit = self.parse_code_unit()?;
        let is_low_surrogate = (0xdc00..0xe000).contains(&second_unit);
        is_low_surrogate.then(|| {
            char::from_u32(0x10000 + ((first_unit - 0xd800) << 10) + (second_unit - 0xdc00))
        })?
    }

    fn parse_code_unit(&mut self) -> Option<u32> {
        let unit = atom::parse_code_unit(self.rest.get(..4)?, 16)?;
        self.rest = &self.rest[4..];
        Some(unit)
    }

    /// Parses an octal escape of up to three digits. The first digit is already consumed.
    fn parse_octal_escape(&mut self, start: &str) -> Option<char> {
        let is_octal = |digit: &char| digit.is_digit(8);
        let length = start.chars().take(3).take_while(is_octal).count();
        self.rest = &self.rest[length - 1..];
        atom::parse_code_point(&start[..length], 8)
    }

    fn parse_character(&mut self) -> Result<Form, Issue> {
        let start = &self.rest[1..];
        self.bump();
        self.bump();
        self.take_token();
        let word = &start[..start.len() - self.rest.len()];
        atom::parse_character(word)
            .map_err(|expected| self.invalid_token_error("\\", word, expected))
    }

    fn parse_atom(&mut self) -> Result<Form, Issue> {
        let token = self.take_token();
        if token.is_empty() {
            // The next character is a delimiter that cannot start a form.
            let delimiter: String = self.peek().into_iter().collect();
            return Err(self.invalid_token_error("", &delimiter, "a value"));
        }
        atom::parse_token(token).map_err(|expected| self.invalid_token_error("", token, expected))
    }

    /// Consumes the characters up to the next delimiter.
    fn take_token(&mut self) -> &'a str {
        let end = self
            .rest
            .find(|c: char| c.is_whitespace() || ",()[]{}\";\\^".contains(c))
            .unwrap_or(self.rest.len());
        let (token, rest) = self.rest.split_at(end);
        self.rest = rest;
        token
    }

    /// Skips blanks, comments, discarded forms and metadata.
    fn skip_ignored(&mut self, depth: u32) -> Result<(), Issue> {
        let mut has_metadata = false;
        loop {
            match self.peek() {
                Some(c) if c.is_whitespace() || c == ',' => {
                    self.bump();
                }
                Some(';') => {
                    let end = self.rest.find('\n').unwrap_or(self.rest.len());
                    self.rest = &self.rest[end..];
                }
                Some('#') if self.rest.starts_with("#_") => {
                    self.rest = &self.rest[2..];
                    self.parse_nested_form(depth + 1)?;
                }
                Some('^') => {
                    self.skip_metadata(1, depth)?;
                    has_metadata = true;
                }
                Some('#') if self.rest.starts_with("#^") => {
                    self.skip_metadata(2, depth)?;
                    has_metadata = true;
                }
                None | Some(']' | ')' | '}') if has_metadata => {
                    return Err(self.syntax_error("metadata", "a value after the metadata"));
                }
                _ => return Ok(()),
            }
        }
    }

    /// Skips a metadata prefix of `prefix_len` characters and the metadata after it, which does not affect the value.
    fn skip_metadata(&mut self, prefix_len: usize, depth: u32) -> Result<(), Issue> {
        self.rest = &self.rest[prefix_len..];
        match self.parse_nested_form(depth + 1)? {
            Form::Map(_) | Form::Keyword(_) | Form::Symbol(_) | Form::Text(_) | Form::List(_) => {
                Ok(())
            }
            other => {
                let expected = "metadata such as ^{:a 1} or ^:a";
                Err(self.invalid_token_error("^", &other.to_string(), expected))
            }
        }
    }

    fn peek(&self) -> Option<char> {
        self.rest.chars().next()
    }

    fn bump(&mut self) -> Option<char> {
        let c = self.peek()?;
        self.rest = &self.rest[c.len_utf8()..];
        self.line += u32::from(c == '\n');
        Some(c)
    }

    fn invalid_token_error(&self, prefix: &str, word: &str, expected: &str) -> Issue {
        self.syntax_error(&format!("\"{prefix}{}\"", shorten(word)), expected)
    }

    fn syntax_error(&self, found: &str, expected: &str) -> Issue {
        error_at_line(self.line, format!("expected {expected}, found {found}"))
    }
}

/// Adds the namespace to a key of a namespaced map. The namespace `_` means none.
fn qualify_key(namespace: &str, name: Form) -> Form {
    let qualify = |name: String| match name.strip_prefix("_/") {
        Some(bare_name) => bare_name.to_owned(),
        None if name.contains('/') => name,
        None => format!("{namespace}/{name}"),
    };
    match name {
        Form::Keyword(name) => Form::Keyword(qualify(name)),
        Form::Symbol(name) => Form::Symbol(qualify(name)),
        other => other,
    }
}

/// Parses text that contains exactly one form. Returns `None` for blank text.
pub(in crate::history) fn parse_single_form(text: &str) -> Result<Option<Form>, Issue> {
    let mut reader = Reader::at_line(text, 1);
    let form = reader.next_form()?;
    if reader.is_at_end()? {
        return Ok(form);
    }
    Err(reader.syntax_error("several values", "one"))
}
