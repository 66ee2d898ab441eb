//! Keys that a shared type has, but that do not apply in one of the places where the type is used.

use serde_json::Value;

use super::{Issues, Path};

/// The keys that a field excludes from its type. They are missing from the field's JSON, schema and parameters, and keep their defaults.
#[derive(Clone, Copy, Debug)]
pub struct ExcludedKeys {
    /// The keys.
    pub keys: &'static [&'static str],
    /// The object to which the keys do apply, for error messages.
    pub owner: &'static str,
}

impl ExcludedKeys {
    /// Excludes nothing.
    pub const NONE: Self = Self { keys: &[], owner: "" };

    pub(super) fn contains(self, key: &str) -> bool {
        self.keys.contains(&key)
    }

    /// Reports each excluded key of the object at `path`.
    pub(super) fn check(self, object: &Value, path: &Path, issues: &mut Issues) {
        for key in self.keys.iter().filter(|key| object.get(key).is_some()) {
            let problem = format!("found the unknown key \"{key}\"; it is a key of {}", self.owner);
            issues.add(&path.child(key), problem);
        }
    }

    /// Returns an object without the excluded keys.
    pub(super) fn strip(self, mut object: Value) -> Value {
        if let Value::Object(entries) = &mut object {
            for key in self.keys {
                entries.remove(*key);
            }
        }
        object
    }

    /// Removes the excluded keys from the schema of an object, or from each of its variants.
    pub(super) fn strip_schema(self, schema: &mut Value) {
        if let Some(properties) = schema.get_mut("properties") {
            *properties = self.strip(properties.take());
        }
        for union in ["oneOf", "anyOf"] {
            for variant in schema.get_mut(union).and_then(Value::as_array_mut).into_iter().flatten()
            {
                self.strip_schema(variant);
            }
        }
    }
}
