//! YAML as plain values: no aliases, which a few lines can make into more than any memory holds, and limited nesting.

use serde_json::{Map, Value};
use yaml_rust2::parser::{Event, Parser};
use yaml_rust2::scanner::TScalarStyle;

/// The deepest nesting.
const DEEPEST: usize = 60;

/// A list or a map that is not whole yet; a map with the key whose value is to come.
enum Open {
    List(Vec<Value>),
    Map(Map<String, Value>, Option<String>),
}

/// The documents of a text.
///
/// # Errors
/// A sentence, if it is no YAML.
pub(crate) fn read(text: &str) -> Result<Vec<Value>, String> {
    let mut parser = Parser::new_from_str(text);
    let (mut open, mut documents) = (Vec::new(), Vec::new());
    loop {
        let (event, mark) = parser
            .next_token()
            .map_err(|error| format!("invalid YAML: {error}"))?;
        let refuse = |problem: &str| Err(format!("{problem} on line {}", mark.line()));
        let value = match event {
            Event::StreamEnd => return Ok(documents),
            Event::Alias(_) => return refuse("expected a literal value, found an alias (*)"),
            Event::SequenceStart(..) | Event::MappingStart(..) if open.len() == DEEPEST => {
                return refuse("nesting is too deep");
            }
            Event::SequenceStart(..) => {
                open.push(Open::List(Vec::new()));
                continue;
            }
            Event::MappingStart(..) => {
                open.push(Open::Map(Map::new(), None));
                continue;
            }
            Event::Scalar(text, style, ..) => scalar(text, style),
            Event::SequenceEnd | Event::MappingEnd => match open.pop() {
                Some(Open::List(items)) => Value::Array(items),
                Some(Open::Map(map, _)) => Value::Object(map),
                None => continue,
            },
            Event::Nothing | Event::StreamStart | Event::DocumentStart | Event::DocumentEnd => {
                continue;
            }
        };
        match open.last_mut() {
            None => documents.push(value),
            Some(Open::List(items)) => items.push(value),
            Some(Open::Map(map, key)) => match key.take() {
                None => *key = Some(name(&value)),
                Some(key) if map.contains_key(&key) => return refuse("duplicate key"),
                Some(key) => drop(map.insert(key, value)),
            },
        }
    }
}

fn name(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// A value without quotes may be a number, a flag, or nothing.
fn scalar(text: String, style: TScalarStyle) -> Value {
    if style != TScalarStyle::Plain {
        return Value::from(text);
    }
    let is_number = text.starts_with(|c: char| c.is_ascii_digit() || c == '-');
    match text.as_str() {
        "" | "~" | "null" => Value::Null,
        "true" => Value::Bool(true),
        "false" => Value::Bool(false),
        _ if is_number => serde_json::from_str(&text).unwrap_or_else(|_| Value::from(text)),
        _ => Value::from(text),
    }
}
