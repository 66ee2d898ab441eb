//! Splits C# into tokens, with brackets matched. Comments and preprocessor lines are dropped.

/// The deepest nesting of brackets and interpolated strings.
const MAX_DEPTH: usize = 60;

/// Operators of two characters. `>>` is absent, because it also closes type arguments.
const OPERATORS: [&str; 17] = [
    "=>", "==", "!=", "<=", ">=", "&&", "||", "??", "?.", "+=", "-=", "*=", "/=", "++", "--", "<<",
    "::",
];

#[derive(Clone, PartialEq, Debug)]
pub(super) enum Token<'a> {
    /// An identifier or keyword.
    Name(&'a str),
    /// A number, and whether its type is integral.
    Number(f64, bool),
    /// A string or character literal, without its quotes.
    Text(&'a str),
    Symbol(&'a str),
    /// The tokens between a pair of brackets, with the opening bracket.
    Group(char, Vec<Token<'a>>),
}

/// The tokens of a source file.
pub(super) fn tokenize(source: &str) -> Result<Vec<Token<'_>>, String> {
    let mut open_brackets = Vec::new();
    let mut tokens = Vec::new();
    let mut rest = source.trim_start();
    let syntax_error = |problem: &str, rest: &str| {
        let line = source[..source.len() - rest.len()].matches('\n').count() + 1;
        format!("invalid C# on line {line}: {problem}")
    };
    while let Some(first_char) = rest.chars().next() {
        let mut length = first_char.len_utf8();
        if rest.starts_with("//") || first_char == '#' {
            length = rest.find('\n').unwrap_or(rest.len());
        } else if let Some(comment) = rest.strip_prefix("/*") {
            length = comment
                .find("*/")
                .ok_or_else(|| syntax_error("the comment is not closed", rest))?
                + 4;
        } else if "([{".contains(first_char) {
            if open_brackets.len() == MAX_DEPTH {
                return Err(syntax_error(
                    &format!("nesting limit exceeded ({MAX_DEPTH} levels)"),
                    rest,
                ));
            }
            open_brackets.push((first_char, rest, std::mem::take(&mut tokens)));
        } else if let Some(index) = ")]}".find(first_char) {
            let opening =
                open_brackets.pop().filter(|(bracket, ..)| "([{".find(*bracket) == Some(index));
            let (bracket, _, outer_tokens) = opening
                .ok_or_else(|| syntax_error(&format!("found an unmatched {first_char}"), rest))?;
            let inner_tokens = std::mem::replace(&mut tokens, outer_tokens);
            tokens.push(Token::Group(bracket, inner_tokens));
        } else if starts_literal(rest) {
            length = literal_length(rest, 0)
                .ok_or_else(|| syntax_error("the string is not closed", rest))?;
            tokens.push(Token::Text(rest[..length].trim_start_matches('@').trim_matches('"')));
        } else {
            let token;
            (token, length) = scan_token(rest, first_char);
            tokens.push(token);
        }
        rest = rest[length..].trim_start();
    }
    match open_brackets.pop() {
        Some((bracket, rest, _)) => Err(syntax_error(&format!("{bracket} is not closed"), rest)),
        None => Ok(tokens),
    }
}

/// The name, number or operator at the start of the text, and its length.
fn scan_token(text: &str, first_char: char) -> (Token<'_>, usize) {
    let is_word_char = |c: char| c.is_alphanumeric() || c == '_';
    let word_end = |start: usize| {
        text[start..].find(|c| !is_word_char(c)).map_or(text.len(), |offset| start + offset)
    };
    let has_fraction = |index: usize| {
        text[index..]
            .strip_prefix('.')
            .is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
    };
    if first_char.is_ascii_digit() || has_fraction(0) {
        let integer_end = word_end(0);
        let length =
            if has_fraction(integer_end) { word_end(integer_end + 1) } else { integer_end };
        let digits = text[..length].replace('_', "").to_lowercase();
        let is_integral = !digits.contains(['.', 'e', 'd', 'f', 'm']);
        let number = digits.trim_end_matches(['d', 'f', 'm', 'l', 'u']).parse();
        let token = number
            .map_or(Token::Name(&text[..length]), |number| Token::Number(number, is_integral));
        return (token, length);
    }
    if is_word_char(first_char) {
        return (Token::Name(&text[..word_end(0)]), word_end(0));
    }
    let is_two_chars = OPERATORS.iter().any(|operator| text.starts_with(operator));
    let length = if is_two_chars { 2 } else { first_char.len_utf8() };
    (Token::Symbol(&text[..length]), length)
}

fn starts_literal(text: &str) -> bool {
    let mut start = text.bytes().take(4).skip_while(|byte| matches!(byte, b'$' | b'@'));
    matches!(start.next(), Some(b'"' | b'\''))
}

/// The length of the character literal or the regular, verbatim, raw or interpolated string at the start of the text.
fn literal_length(text: &str, depth: usize) -> Option<usize> {
    let start = text.find(['"', '\'']).filter(|_| depth < MAX_DEPTH)?;
    let is_verbatim = text[..start].contains('@');
    let is_interpolated = text[..start].contains('$');
    let bytes = text.as_bytes();
    let quote_count = bytes[start..].iter().take_while(|byte| **byte == b'"').count();
    if quote_count >= 3 && !is_verbatim {
        let body_start = start + quote_count;
        return Some(body_start + text[body_start..].find(&text[start..body_start])? + quote_count);
    }
    let mut index = start + 1;
    let mut brace_depth = 0_u32;
    loop {
        let byte = *bytes.get(index)?;
        let is_doubled = bytes.get(index + 1) == Some(&byte);
        index += match byte {
            b'$' | b'@' | b'"' | b'\'' if brace_depth > 0 && starts_literal(&text[index..]) => {
                literal_length(&text[index..], depth + 1)?
            }
            b'\\' if !is_verbatim => 2,
            b'"' if is_verbatim && is_doubled => 2,
            b'{' if is_interpolated && is_doubled && brace_depth == 0 => 2,
            b'{' if is_interpolated => {
                brace_depth += 1;
                1
            }
            b'}' if brace_depth > 0 => {
                brace_depth -= 1;
                1
            }
            b'\n' if !is_verbatim && brace_depth == 0 => return None,
            _ if byte == bytes[start] => return Some(index + 1),
            _ => 1,
        };
    }
}

/// Visits every identifier.
pub(super) fn visit_names<'a>(tokens: &[Token<'a>], visit: &mut impl FnMut(&'a str)) {
    for token in tokens {
        match token {
            Token::Name(name) => visit(name),
            Token::Group(_, inner) => visit_names(inner, visit),
            Token::Number(..) | Token::Text(_) | Token::Symbol(_) => {}
        }
    }
}
