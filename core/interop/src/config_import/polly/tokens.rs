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
    let (mut open, mut tokens) = (Vec::new(), Vec::new());
    let mut rest = source.trim_start();
    let refuse = |problem: &str, rest: &str| {
        let line = source[..source.len() - rest.len()].matches('\n').count() + 1;
        format!("invalid C# on line {line}: {problem}")
    };
    while let Some(first) = rest.chars().next() {
        let mut length = first.len_utf8();
        if rest.starts_with("//") || first == '#' {
            length = rest.find('\n').unwrap_or(rest.len());
        } else if let Some(comment) = rest.strip_prefix("/*") {
            length = comment
                .find("*/")
                .ok_or_else(|| refuse("the comment is not closed", rest))?
                + 4;
        } else if "([{".contains(first) {
            if open.len() == MAX_DEPTH {
                return Err(refuse(
                    &format!("nesting limit exceeded ({MAX_DEPTH} levels)"),
                    rest,
                ));
            }
            open.push((first, rest, std::mem::take(&mut tokens)));
        } else if let Some(index) = ")]}".find(first) {
            let pair = open
                .pop()
                .filter(|(bracket, ..)| "([{".find(*bracket) == Some(index));
            let (bracket, _, outer) =
                pair.ok_or_else(|| refuse(&format!("found an unmatched {first}"), rest))?;
            let inner = std::mem::replace(&mut tokens, outer);
            tokens.push(Token::Group(bracket, inner));
        } else if starts_literal(rest) {
            length =
                literal_length(rest, 0).ok_or_else(|| refuse("the string is not closed", rest))?;
            tokens.push(Token::Text(
                rest[..length].trim_start_matches('@').trim_matches('"'),
            ));
        } else {
            let token;
            (token, length) = word(rest, first);
            tokens.push(token);
        }
        rest = rest[length..].trim_start();
    }
    match open.pop() {
        Some((bracket, rest, _)) => Err(refuse(&format!("{bracket} is not closed"), rest)),
        None => Ok(tokens),
    }
}

/// The name, number or operator at the start of the text, and its length.
fn word(text: &str, first: char) -> (Token<'_>, usize) {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let end = |from: usize| {
        text[from..]
            .find(|c| !is_word(c))
            .map_or(text.len(), |at| from + at)
    };
    let has_fraction = |at: usize| {
        text[at..]
            .strip_prefix('.')
            .is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()))
    };
    if first.is_ascii_digit() || has_fraction(0) {
        let whole = end(0);
        let length = if has_fraction(whole) {
            end(whole + 1)
        } else {
            whole
        };
        let digits = text[..length].replace('_', "").to_lowercase();
        let is_integral = !digits.contains(['.', 'e', 'd', 'f', 'm']);
        let number = digits.trim_end_matches(['d', 'f', 'm', 'l', 'u']).parse();
        let token = number.map_or(Token::Name(&text[..length]), |number| {
            Token::Number(number, is_integral)
        });
        return (token, length);
    }
    if is_word(first) {
        return (Token::Name(&text[..end(0)]), end(0));
    }
    let is_pair = OPERATORS.iter().any(|operator| text.starts_with(operator));
    let length = if is_pair { 2 } else { first.len_utf8() };
    (Token::Symbol(&text[..length]), length)
}

fn starts_literal(text: &str) -> bool {
    let mut start = text
        .bytes()
        .take(4)
        .skip_while(|byte| matches!(byte, b'$' | b'@'));
    matches!(start.next(), Some(b'"' | b'\''))
}

/// The length of the character literal or the regular, verbatim, raw or interpolated string at the start of the text.
fn literal_length(text: &str, depth: usize) -> Option<usize> {
    let start = text.find(['"', '\'']).filter(|_| depth < MAX_DEPTH)?;
    let (is_verbatim, is_interpolated) = (text[..start].contains('@'), text[..start].contains('$'));
    let bytes = text.as_bytes();
    let quotes = bytes[start..]
        .iter()
        .take_while(|byte| **byte == b'"')
        .count();
    if quotes >= 3 && !is_verbatim {
        let body = start + quotes;
        return Some(body + text[body..].find(&text[start..body])? + quotes);
    }
    let (mut at, mut holes) = (start + 1, 0_u32);
    loop {
        let byte = *bytes.get(at)?;
        let is_doubled = bytes.get(at + 1) == Some(&byte);
        at += match byte {
            b'$' | b'@' | b'"' | b'\'' if holes > 0 && starts_literal(&text[at..]) => {
                literal_length(&text[at..], depth + 1)?
            }
            b'\\' if !is_verbatim => 2,
            b'"' if is_verbatim && is_doubled => 2,
            b'{' if is_interpolated && is_doubled && holes == 0 => 2,
            b'{' if is_interpolated => {
                holes += 1;
                1
            }
            b'}' if holes > 0 => {
                holes -= 1;
                1
            }
            b'\n' if !is_verbatim && holes == 0 => return None,
            _ if byte == bytes[start] => return Some(at + 1),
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
