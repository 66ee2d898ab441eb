//! Lines of a text where the parts of a document stand.

use netsplit_base::params::item_name;
use serde::de::IgnoredAny;
use serde_json::{Deserializer, Value};

/// The line of JSON text where the part at a path stands, counted from 1. Where the path leads further than the text, it is the line of the
/// last part that is there.
pub fn line_of(text: &str, path: &str) -> usize {
    let (mut place, mut rest) = (0, text);
    for part in path.split('.') {
        let Some((entry, value)) = inside(rest, part) else {
            break;
        };
        place = text.len() - rest.len() + entry;
        rest = &rest[value..];
    }
    text[..place].matches('\n').count() + 1
}

/// Where an entry of an object or an item of a list begins, and where its value does, in text that begins with the object or the list.
fn inside(text: &str, wanted: &str) -> Option<(usize, usize)> {
    let mut at = text.find(['{', '['])?;
    let is_object = text[..at]
        .trim()
        .is_empty()
        .then(|| text[at..].starts_with('{'))?;
    for index in 0.. {
        at += 1;
        let (start, end) = value(text, at)?;
        let found = &text[start..end];
        if is_object {
            let own = value(text, end + text[end..].find(':')? + 1)?;
            if serde_json::from_str::<String>(found).is_ok_and(|key| key == wanted) {
                return Some((start, own.0));
            }
            at = own.1;
        } else {
            let item: Option<Value> = serde_json::from_str(found).ok();
            if wanted == index.to_string() || item.as_ref().and_then(item_name) == Some(wanted) {
                return Some((start, start));
            }
            at = end;
        }
        at += text[at..].find([',', '}', ']'])?;
        if !text[at..].starts_with(',') {
            break;
        }
    }
    None
}

/// Start and end of the next value.
fn value(text: &str, from: usize) -> Option<(usize, usize)> {
    let rest = &text[from..];
    let start = rest.len() - rest.trim_start().len();
    let mut values = Deserializer::from_str(rest).into_iter::<IgnoredAny>();
    values.next()?.ok()?;
    Some((from + start, from + values.byte_offset()))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = r#"{
  "v": 1, "title": "a, {b} \"c\"",
  "nodes": {
    "app": { "kind": "service",
      "queue": 5 },
    "db": {}
  },
  "faults": [
    { "at": "1s" },
    { "name": "cut",
      "at": "2s" }
  ]
}"#;

    #[test]
    fn parts_have_lines() {
        for (path, line) in [
            ("", 1),
            ("v", 2),
            ("title", 2),
            ("nodes", 3),
            ("nodes.app.kind", 4),
            ("nodes.app.queue", 5),
            ("nodes.db", 6),
            ("nodes.db.kind", 6),
            ("faults.0", 9),
            ("faults.1.at", 11),
            ("faults.cut.at", 11),
            ("faults.7", 8),
            ("nowhere.at.all", 1),
        ] {
            assert_eq!(line_of(TEXT, path), line, "{path}");
        }
        assert_eq!(line_of("no JSON", "v"), 1);
    }
}
