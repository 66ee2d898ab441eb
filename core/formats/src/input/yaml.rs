//! Parses YAML, or JSON with comments and trailing commas, into plain values.

use std::collections::BTreeSet;
use std::fmt;

use netsplit_base::params::shorten;
use netsplit_scenario::scenario::strict_json;
use serde::de::{DeserializeSeed, Deserializer, Error, MapAccess, SeqAccess, Visitor};
use serde_json::Value;

use super::tree::{self, MAX_DEPTH, Node};

/// Maximum size of a text, in bytes.
const MAX_BYTES: usize = 2_000_000;

/// Parses all documents in `text`.
///
/// # Errors
/// A sentence with the line and column, if the text is neither YAML nor JSON, or exceeds a limit.
pub fn read(text: &str) -> Result<Vec<Value>, String> {
    check_size(text)?;
    let documents = read_with_tags(text)?;
    Ok(documents.into_iter().map(|(value, _)| value).collect())
}

/// Like [`read`], but pairs each document with a mask of nested maps, which has `true` at each `!override` or `!reset` tag. The caller must limit the
/// size of the text.
///
/// # Errors
/// If the text is not valid YAML.
pub fn read_with_tags(text: &str) -> Result<Vec<(Value, Value)>, String> {
    let with_mask = |node: &Node| (node.to_value(), node.merge_tag_mask());
    let parse_as_yaml =
        || tree::parse(text).map(|documents| documents.iter().map(with_mask).collect());
    let json = strict_json(text);
    let Some(after_bracket) = json.trim_start().strip_prefix(['{', '[']) else {
        return parse_as_yaml();
    };
    // Flow-style YAML also starts with a bracket. Try JSON first, because YAML would read a JSON comment as part of a key.
    match read_json(&json) {
        Ok(value) => Ok(vec![(value, Value::Null)]),
        Err(_) if !after_bracket.trim_start().starts_with(['"', '{']) => parse_as_yaml(),
        Err(problem) if json.matches('/').count() < text.matches('/').count() => Err(problem),
        Err(problem) => parse_as_yaml().map_err(|_| problem),
    }
}

pub(super) fn check_size(text: &str) -> Result<(), String> {
    if text.len() > MAX_BYTES {
        return Err(format!("expected at most {MAX_BYTES} bytes, found {}", text.len()));
    }
    Ok(())
}

fn read_json(json: &str) -> Result<Value, String> {
    JsonValidator { depth: 0 }
        .deserialize(&mut serde_json::Deserializer::from_str(json))
        .and_then(|()| serde_json::from_str(json))
        .map_err(|error| {
            let line = error.line();
            let column = error.column();
            let message = error.to_string();
            let cause = message.rsplit_once(" at line ").map_or(&*message, |(cause, _)| cause);
            format!("invalid JSON: {cause} at line {line}, column {column}")
        })
}

/// Rejects excessive nesting and duplicate keys. [`Value`] alone would silently keep the last duplicate.
#[derive(Clone, Copy)]
struct JsonValidator {
    depth: usize,
}

impl JsonValidator {
    fn nested<E: Error>(self) -> Result<Self, E> {
        if self.depth == MAX_DEPTH {
            return Err(E::custom(tree::too_deep_message()));
        }
        Ok(Self { depth: self.depth + 1 })
    }
}

impl<'de> DeserializeSeed<'de> for JsonValidator {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for JsonValidator {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<(), E> {
        Ok(())
    }

    fn visit_bool<E>(self, _: bool) -> Result<(), E> {
        Ok(())
    }

    fn visit_i64<E>(self, _: i64) -> Result<(), E> {
        Ok(())
    }

    fn visit_u64<E>(self, _: u64) -> Result<(), E> {
        Ok(())
    }

    fn visit_f64<E>(self, _: f64) -> Result<(), E> {
        Ok(())
    }

    fn visit_str<E>(self, _: &str) -> Result<(), E> {
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let nested = self.nested::<A::Error>()?;
        while items.next_element_seed(nested)?.is_some() {}
        Ok(())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<(), A::Error> {
        let nested = self.nested::<A::Error>()?;
        let mut keys = BTreeSet::new();
        while let Some(key) = entries.next_key::<String>()? {
            if let Some(key) = keys.replace(key) {
                let key = shorten(&key);
                return Err(A::Error::custom(format!("duplicate key `{key}`")));
            }
            entries.next_value_seed(nested)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn own_keys_override_merged_keys_and_earlier_maps_override_later() {
        let text = "a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc:\n  x: 3\n  <<: [*a, *b]\nd: *b\n";
        let document = &read(text).unwrap()[0];
        assert_eq!(document["c"], json!({"x": 3, "y": 1, "z": 2}));
        assert_eq!(document["d"], json!({"y": 2, "z": 2}));
    }

    #[test]
    fn json_with_comments_and_flow_style_yaml_give_the_same_value() {
        let expected = [json!({"url": "http://a/*b*/", "list": [0.5, true]})];
        for text in [
            "// note\n{\n\t\"url\":\t\"http://a/*b*/\", /* \" */\n\t\"list\": [0.5, true,], // end\n}",
            "{url: 'http://a/*b*/', list: [.5, True]}",
            "url: http://a/*b*/\r\nlist:\r\n- 0.5\r\n- true\r\n",
        ] {
            assert_eq!(read(text).unwrap(), expected, "{text}");
        }
    }

    #[test]
    fn a_tab_may_follow_a_colon() {
        let text = "a:\t2s\nb: { c:\td }\ne:\t'f:\tg'\nh: |\n  i:\tj\n";
        let expected = json!({"a": "2s", "b": {"c": "d"}, "e": "f:\tg", "h": "i:\tj\n"});
        assert_eq!(read(text).unwrap(), [expected]);
    }

    #[test]
    fn parse_errors_give_the_cause_and_position() {
        let alias_level =
            |n: usize| format!("a{n}: &a{n} [{}]\n", format!("*a{},", n - 1).repeat(9));
        let alias_bomb = format!("a0: &a0 x\n{}", (1..12).map(alias_level).collect::<String>());
        let open = "[".repeat(40);
        let close = "]".repeat(40);
        let deep_alias = format!("a: &a {open}{close}\nb: {open}*a{close}");
        for (text, expected) in [
            ("a: 1\nb: 2\na: 3", "duplicate key `a` at line 3, column 1"),
            ("{\"a\": 1,\n\"a\": 2}", "duplicate key `a` at line 2"),
            ("{\"a\": 1 // c\n \"b\": 2}", "invalid JSON: expected `,` or `}` at line 2, column 2"),
            ("a: &a [*a]", "alias at line 1, column 8 is recursive"),
            ("a:\n  <<: 1", "merge key (<<) needs a map"),
            ("```yaml\na: 1\n```", "code fence at line 1, column 1"),
            ("a:\u{a0}1\nb: 2", "no-break space at line 1, column 3"),
            ("a: \tb\nc:\td", "found a tab at line 2, column 3"),
            ("a: b: c", "at line 1, column 5"),
            (&alias_bomb, "at most 100000 values"),
            (&deep_alias, "at most 60 levels"),
            (&"[".repeat(100), "at most 60 levels"),
            (&" ".repeat(MAX_BYTES + 1), "at most 2000000 bytes"),
        ] {
            let problem = read(text).unwrap_err();
            assert!(problem.contains(expected), "{problem}");
        }
    }
}
