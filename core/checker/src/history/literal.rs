//! Parses a single value given on a command line, in EDN, JSON or plain text.

use std::str::FromStr;

use super::form::Form;
use super::operation::Value;
use super::{edn, json};

impl FromStr for Value {
    type Err = String;

    /// Parses a command-line value as EDN (`nil`, `3`, `"3"`, `:a`, `[1 2]`) or JSON (`{"a": 1}`), or else as a plain string. Text that
    /// starts like EDN but is malformed is an error.
    fn from_str(text: &str) -> Result<Self, String> {
        let as_text = || Self::Text(text.to_owned());
        let parse_result = edn::parse_single_form(text)
            .or_else(|issue| json::parse_single_form(text).map(Some).ok_or(issue));
        match parse_result {
            Ok(Some(Form::Symbol(word))) if word == "null" => Ok(Self::Nil),
            Ok(None | Some(Form::Symbol(_))) => Ok(as_text()),
            Ok(Some(form)) => Ok(Self::from(form)),
            Err(_) if !begins_as_edn(text) => Ok(as_text()),
            Err(issue) => Err(format!("{}; quote a string that looks like EDN", issue.problem)),
        }
    }
}

/// True if the text starts with EDN syntax.
fn begins_as_edn(text: &str) -> bool {
    let text = text.trim_start();
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    text.starts_with(['{', '[', '(', ')', ']', '}', '#', '"', ':', '^', '\\'])
        || unsigned.starts_with(|letter: char| letter.is_ascii_digit())
}
