//! EDN atoms: numbers, keywords, symbols and characters.
//!
//! Any other token is rejected, with a description of what was expected.

use crate::history::form::Form;
use crate::history::number::Decimal;

/// A description of the expected syntax, for error messages.
type ExpectedSyntax = &'static str;

const EXPECTED_NUMBER: ExpectedSyntax = "a number such as 3, -7N, 2.5, 1e9, 0.1M, 2/3 or 0xff";
const EXPECTED_KEYWORD: ExpectedSyntax = "a keyword such as :a or :b/c";
const EXPECTED_VALUE: ExpectedSyntax = "a value";
const EXPECTED_CHARACTER: ExpectedSyntax = "a character such as \\a, \\newline or \\u03bb";

/// Parses one token.
pub(super) fn parse_token(word: &str) -> Result<Form, ExpectedSyntax> {
    let unsigned = word.strip_prefix(['-', '+']).unwrap_or(word);
    match word {
        "nil" => Ok(Form::Nil),
        "true" | "false" => Ok(Form::Literal(word.to_owned())),
        _ if unsigned.starts_with(|c: char| c.is_ascii_digit()) => {
            parse_number(word).ok_or(EXPECTED_NUMBER)
        }
        _ => match word.strip_prefix(':') {
            Some(name) if is_name(name) => Ok(Form::Keyword(name.to_owned())),
            Some(_) => Err(EXPECTED_KEYWORD),
            None if is_name(word) => Ok(Form::Symbol(word.to_owned())),
            None => Err(EXPECTED_VALUE),
        },
    }
}

/// True for the name of a keyword, a symbol or a tag, which does not begin with `:` or `#`.
pub(super) fn is_name(name: &str) -> bool {
    let is_name_char = |c: char| c.is_alphanumeric() || ".*+!-_?$%&=<>/:#'|".contains(c);
    !name.is_empty() && !name.starts_with([':', '#', '\'']) && name.chars().all(is_name_char)
}

fn parse_number(word: &str) -> Option<Form> {
    word.parse()
        .ok()
        .filter(|_| !has_leading_zero(word))
        .map(Form::Int)
        .or_else(|| parse_general_number(word))
}

/// True if the number has a leading zero. Some readers treat that as an octal prefix, so `010` is ambiguous.
fn has_leading_zero(word: &str) -> bool {
    let digits = word.strip_prefix(['-', '+']).unwrap_or(word);
    digits.starts_with('0') && digits[1..].starts_with(|c: char| c.is_ascii_digit())
}

fn parse_general_number(word: &str) -> Option<Form> {
    if let Some(form) = parse_radix(word).or_else(|| parse_ratio(word)) {
        return Some(form);
    }
    if has_leading_zero(word) {
        return None;
    }
    let canonical_text = |digits| Decimal::parse(digits).map(|number| number.to_string());
    let is_integer = |digits: &str| !digits.contains(['.', 'e', 'E']);
    match (word.strip_suffix('N'), word.strip_suffix('M')) {
        (Some(digits), _) => {
            canonical_text(digits).filter(|_| is_integer(digits)).map(Form::number)
        }
        (_, Some(digits)) => canonical_text(digits).map(|text| Form::Number(text + "M")),
        _ if is_integer(word) => canonical_text(word).map(Form::number),
        _ => canonical_text(word).map(|text| Form::Number(with_decimal_point(text))),
    }
}

/// Adds a decimal point to an integral float, because `1.0` and `1` differ in EDN.
fn with_decimal_point(text: String) -> String {
    if text.contains(['.', 'e']) { text } else { text + ".0" }
}

/// A hexadecimal number, or one in another radix, such as `0xff` or `2r101`.
fn parse_radix(word: &str) -> Option<Form> {
    let (sign, digits) = match word.strip_prefix(['-', '+']) {
        Some(digits) if word.starts_with('-') => ("-", digits),
        Some(digits) => ("", digits),
        None => ("", word),
    };
    let hexadecimal = digits.strip_prefix("0x").or(digits.strip_prefix("0X"));
    let (radix, digits) = if let Some(digits) = hexadecimal {
        (16, digits)
    } else {
        let (radix, digits) = digits.split_once(['r', 'R'])?;
        (radix.parse().ok()?, digits)
    };
    let digits = digits.strip_suffix('N').unwrap_or(digits);
    if !(2..=36).contains(&radix) || digits.starts_with(['-', '+']) {
        return None;
    }
    let number = i128::from_str_radix(digits, radix).ok()?;
    Some(Form::number(format!("{}{number}", if number == 0 { "" } else { sign })))
}

/// Parses a ratio and reduces it. A denominator of 1 gives an integer.
fn parse_ratio(word: &str) -> Option<Form> {
    let (numerator, denominator) = word.split_once('/')?;
    let numerator: i128 = numerator.parse().ok()?;
    let denominator: i128 = denominator.parse().ok()?;
    if denominator <= 0 || numerator == i128::MIN || word.contains("/+") {
        return None;
    }
    let divisor = gcd(numerator.abs(), denominator);
    let numerator = numerator / divisor;
    let denominator = denominator / divisor;
    Some(match denominator {
        1 => Form::number(numerator.to_string()),
        _ => Form::Number(format!("{numerator}/{denominator}")),
    })
}

fn gcd(mut left: i128, mut right: i128) -> i128 {
    while right != 0 {
        (left, right) = (right, left % right);
    }
    left
}

/// Characters that have a name.
const NAMED_CHARACTERS: [(char, &str); 6] = [
    ('\n', "newline"),
    ('\r', "return"),
    (' ', "space"),
    ('\t', "tab"),
    ('\u{c}', "formfeed"),
    ('\u{8}', "backspace"),
];

/// Parses a character literal, given the token after its backslash.
pub(super) fn parse_character(word: &str) -> Result<Form, ExpectedSyntax> {
    let mut letters = word.chars();
    let named_entry = NAMED_CHARACTERS.iter().find(|(_, name)| *name == word);
    let parsed = match (named_entry, letters.next(), letters.next()) {
        (Some((character, _)), ..) => Some(*character),
        (None, Some(character), None) if !character.is_whitespace() => Some(character),
        (None, Some('u'), Some(_)) if word.len() == 5 => parse_code_point(&word[1..], 16),
        (None, Some('o'), Some(_)) if word.len() <= 4 => parse_code_point(&word[1..], 8),
        _ => None,
    };
    let find_name =
        |character| NAMED_CHARACTERS.iter().find(|(candidate, _)| *candidate == character);
    let canonical_text = |character: char| match find_name(character) {
        Some((_, name)) => format!("\\{name}"),
        None if character.is_control() => format!("\\u{:04x}", u32::from(character)),
        None => format!("\\{character}"),
    };
    parsed.map(canonical_text).map(Form::Literal).ok_or(EXPECTED_CHARACTER)
}

/// The character whose code point is `digits`; `None` if they are invalid.
pub(super) fn parse_code_point(digits: &str, radix: u32) -> Option<char> {
    char::from_u32(parse_code_unit(digits, radix)?)
}

/// Parses unsigned digits in the given radix.
pub(super) fn parse_code_unit(digits: &str, radix: u32) -> Option<u32> {
    let has_only_digits = digits.chars().all(|digit| digit.is_digit(radix));
    has_only_digits.then(|| u32::from_str_radix(digits, radix).ok())?
}
