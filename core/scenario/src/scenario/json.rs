//! A JSON parser that rejects duplicate keys.
//!
//! Silently keeping the last duplicate would run a different scenario from the one that the author sees. The text is parsed once, and a
//! path is built only to report a duplicate.

use std::fmt;

use netsplit_base::params::{Issues, Path};
use serde::de::{DeserializeSeed, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Number, Value};

/// Parses JSON text.
///
/// # Errors
/// A syntax error, or each duplicate key with its path.
pub fn read(text: &[u8]) -> Result<Value, Issues> {
    let mut issues = Issues::default();
    let mut deserializer = serde_json::Deserializer::from_slice(text);
    let root_reader = UniqueKeyReader { linked_path: &LinkedPath::Root, issues: &mut issues };
    let result = root_reader.deserialize(&mut deserializer).and_then(|value| {
        deserializer.end()?;
        Ok(value)
    });
    match result {
        Ok(value) => issues.or(value),
        Err(error) => {
            let mut issues = Issues::default();
            issues.add(&Path::root(), format!("invalid JSON: {error}"));
            Err(issues)
        }
    }
}

/// The path of a value, as a linked list from the innermost segment outwards.
enum LinkedPath<'a> {
    Root,
    Key(&'a LinkedPath<'a>, &'a str),
    Item(&'a LinkedPath<'a>, usize),
}

impl LinkedPath<'_> {
    fn path(&self) -> Path {
        match self {
            Self::Root => Path::root(),
            Self::Key(parent, key) => parent.path().child(key),
            Self::Item(parent, index) => parent.path().child(&index.to_string()),
        }
    }
}

struct UniqueKeyReader<'a> {
    linked_path: &'a LinkedPath<'a>,
    issues: &'a mut Issues,
}

impl<'de> DeserializeSeed<'de> for UniqueKeyReader<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<Value, D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for UniqueKeyReader<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(Value::Bool(value))
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(Value::from(value))
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(Value::from(value))
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(Number::from_f64(value).map_or(Value::Null, Value::Number))
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(Value::from(value))
    }

    fn visit_string<E>(self, value: String) -> Result<Value, E> {
        Ok(Value::String(value))
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Value, A::Error> {
        let mut list = Vec::new();
        loop {
            let place = LinkedPath::Item(self.linked_path, list.len());
            let reader = UniqueKeyReader { linked_path: &place, issues: self.issues };
            match items.next_element_seed(reader)? {
                Some(item) => list.push(item),
                None => return Ok(Value::Array(list)),
            }
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Value, A::Error> {
        let mut map = Map::new();
        while let Some(key) = entries.next_key::<String>()? {
            let place = LinkedPath::Key(self.linked_path, &key);
            if map.contains_key(&key) {
                let problem = "expected each key once, found this key twice; remove the duplicate";
                self.issues.add(&place.path(), problem);
            }
            let reader = UniqueKeyReader { linked_path: &place, issues: self.issues };
            let value = entries.next_value_seed(reader)?;
            map.insert(key, value);
        }
        Ok(Value::Object(map))
    }
}
