//! A scenario as a JSON document, the form used by links, sliders and the command line.

use std::sync::{Arc, OnceLock};

use netsplit_base::params::{self, Issue, Issues, item_name, place};
use serde_json::{Map, Value};

use super::part_slider::migration::mark_sliders;
use super::products::Inheritance;
use super::{Scenario, VERSION, aliases, canonical_path};
use netsplit_engine::plan::RunLimits;

/// A scenario's JSON, before validation. Aliases are replaced by their canonical spelling; all else is kept as given.
#[derive(Clone, Debug)]
pub struct Document {
    /// The link that the document came from. Serialisation and equality ignore it.
    origin: Origin,
    value: Value,
    /// The parsed scenario, cached because a single slider move reads it five times.
    cached_scenario: OnceLock<Arc<Scenario>>,
    /// The resource limits for runs. They survive cloning and editing, but are not serialised to text or links.
    limits: RunLimits,
}

impl PartialEq for Document {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

/// Information about the link that a document was opened from.
#[derive(Clone, Copy, Debug, Default)]
pub struct Origin {
    /// The engine version that created the link, if it is older than the current version.
    pub older_engine: Option<u32>,
    /// The engine version that selects which revision of the lab the link opens.
    pub revision: Option<u32>,
    /// True if the link has applied the settings of its `step` to this document.
    pub applies_step: bool,
    /// True for a built-in lab; see [`super::built_in`].
    pub(super) is_lab: bool,
}

impl Origin {
    /// The origin of a document.
    pub fn of(document: &Document) -> Self {
        document.origin
    }

    /// Mutable access to the origin of a document.
    pub fn of_mut(document: &mut Document) -> &mut Self {
        &mut document.origin
    }
}

/// The maximum size of a document, in bytes.
pub const LONGEST: usize = 2_000_000;

impl Document {
    /// Reads JSON text, which may have comments, trailing commas and a byte order mark. For YAML, see `input::scenario`.
    ///
    /// # Errors
    /// If it is too long, not JSON, has a key twice, is not an object, or is of a version that this engine does not know.
    pub fn parse(text: &str) -> Result<Self, Issues> {
        if text.len() > LONGEST {
            let problem =
                format!("expected a scenario of at most {LONGEST} bytes, found {}", text.len());
            return Err(Issue::whole(problem).into());
        }
        let text = text.trim_start_matches('\u{feff}');
        // Try strict JSON first: links and labs use it, and parsing it needs no copy of the text.
        let value = super::read_json(text.as_bytes())
            .or_else(|_| super::read_json(super::strict_json(text).as_bytes()));
        Self::from_value(value?)
    }

    /// Creates a document from a JSON value, migrating older versions of the scenario format.
    ///
    /// # Errors
    /// If it is not an object, or of a version that this engine does not know.
    pub fn from_value(value: Value) -> Result<Self, Issues> {
        let version_error = |problem: String| Err(Issue::new("v", problem).into());
        if !value.is_object() {
            return Err(Issue::whole(
                "expected a scenario { \"v\": 1, ... }, found JSON that is not an object",
            )
            .into());
        }
        match value.get("v").map(Value::as_u64) {
            Some(Some(version)) if version == u64::from(VERSION) => {
                let mut value = aliases::normalize_scenario(value)?;
                mark_sliders(&mut value);
                Ok(Self::unparsed(value))
            }
            Some(Some(version)) if version > u64::from(VERSION) => version_error(format!(
                "expected version {VERSION}, found version {version}; this scenario needs a newer Netsplit"
            )),
            Some(_) => version_error(format!(
                "expected version {VERSION}, found a value that is not a version number"
            )),
            None => version_error(format!(
                "expected a format version, found no version; add \"v\": {VERSION}"
            )),
        }
    }

    /// Serialises a scenario, including all defaults.
    pub(crate) fn with_all_defaults(scenario: Scenario) -> Self {
        Self {
            origin: Origin::default(),
            value: Inheritance::pinned(&scenario),
            cached_scenario: OnceLock::from(Arc::new(scenario)),
            limits: RunLimits::default(),
        }
    }

    fn unparsed(value: Value) -> Self {
        Self {
            origin: Origin::default(),
            value,
            cached_scenario: OnceLock::new(),
            limits: RunLimits::default(),
        }
    }

    /// Sets the resource limits that apply when this scenario is simulated.
    #[must_use]
    pub fn with_limits(self, limits: RunLimits) -> Self {
        Self { limits, ..self }
    }

    /// The resource limits that apply when this scenario is simulated.
    pub fn limits(&self) -> RunLimits {
        self.limits
    }

    /// Mutable access to the JSON, which invalidates the cached scenario.
    fn value_mut(&mut self) -> &mut Value {
        self.cached_scenario = OnceLock::new();
        &mut self.value
    }

    /// Parses the document into a typed scenario. The result is cached.
    ///
    /// # Errors
    /// All validation errors.
    pub fn scenario(&self) -> Result<Arc<Scenario>, Issues> {
        if let Some(cached) = self.cached_scenario.get() {
            return Ok(Arc::clone(cached));
        }
        let scenario = Arc::new(params::read(&self.value)?);
        Ok(Arc::clone(self.cached_scenario.get_or_init(|| scenario)))
    }

    /// The value at a dotted path, if the document sets one.
    pub fn get(&self, path: &str) -> Option<&Value> {
        value_at(&self.value, path)
            .or_else(|| value_at(&self.value, &canonical_path(&self.value, path)))
    }

    /// Sets the value at a dotted path, creating missing parent objects; `null` removes the value. If the path names a missing list item and `value`
    /// is an object with that `name`, the object is appended.
    ///
    /// # Errors
    /// If the path leads through something that is neither an object nor a list with that index.
    pub fn set(&mut self, path: &str, mut value: Value) -> Result<(), Issue> {
        let path = canonical_path(&self.value, path);
        aliases::normalize_at(&self.value, &path, &mut value);
        let may_hold_paths = value.is_object()
            || value.is_array()
            || matches!(path.rsplit('.').next(), Some("path" | "value"));
        self.set_canonical(&path, value)?;
        if path.split('.').next() == Some("faults") {
            mark_sliders(&mut self.value);
        }
        if !may_hold_paths {
            return Ok(());
        }
        let duplicate_issues = aliases::normalize_paths(&mut self.value, path.split('.').next());
        duplicate_issues.0.into_iter().next().map_or(Ok(()), Err)
    }

    fn set_canonical(&mut self, path: &str, value: Value) -> Result<(), Issue> {
        let path_error = |problem: &str| Issue::new(path, problem);
        let (parent, name) = path.rsplit_once('.').unwrap_or(("", path));
        let mut current = self.value_mut();
        for part in parent.split('.').filter(|part| !part.is_empty()) {
            current = match current {
                Value::Array(items) => find_item_mut(items, part).ok_or_else(|| {
                    path_error("expected the name of a list item or its index (counted from 0), found no such item in the list")
                })?,
                Value::Object(map) => map.entry(part).or_insert_with(|| Value::Object(Map::new())),
                _ => {
                    return Err(path_error(
                        "expected an object or a list before each dot in the path, found a scalar value, which has no fields to set",
                    ));
                }
            };
        }
        match current {
            Value::Object(map) if value.is_null() => drop(map.remove(name)),
            Value::Object(map) => drop(map.insert(name.to_owned(), value)),
            Value::Array(items) if value["name"] == name && place(items, name).is_none() => {
                items.push(value);
            }
            Value::Array(items) => {
                let item = find_item_mut(items, name);
                *item.ok_or_else(|| {
                    path_error("expected the name of a list item or its index (counted from 0), found no such item in the list")
                })? = value;
            }
            _ => {
                return Err(path_error(
                    "expected an object or a list before each dot in the path, found a scalar value, which has no fields to set",
                ));
            }
        }
        Ok(())
    }

    /// The canonical path, with the index of each named fault replaced by its name.
    pub fn path_with_fault_names(&self, path: &str) -> String {
        let path = canonical_path(&self.value, path);
        let mut current = Some(&self.value);
        let mut parts = Vec::new();
        for part in path.split('.') {
            current = current.and_then(|value| child_value(value, part));
            let name = current.and_then(item_name);
            let is_number = part.bytes().all(|c| c.is_ascii_digit());
            parts.push(name.filter(|_| is_number && parts == ["faults"]).unwrap_or(part));
        }
        parts.join(".")
    }

    /// Appends `fault` to the scenario's `faults` list.
    pub fn intervene(&mut self, mut fault: Value) {
        aliases::normalize_at(&self.value, "faults.*", &mut fault);
        aliases::normalize_targets(&self.value, &mut fault);
        if let Value::Object(map) = self.value_mut() {
            let faults = map.entry("faults").or_insert_with(|| Value::Array(Vec::new()));
            if let Value::Array(faults) = faults {
                faults.push(fault);
            }
        }
        mark_sliders(&mut self.value);
    }

    /// The document as a JSON value.
    pub fn value(&self) -> &Value {
        &self.value
    }

    /// The document as compact JSON.
    pub fn text(&self) -> String {
        self.value.to_string()
    }

    /// The document as indented JSON.
    pub fn pretty(&self) -> String {
        format!("{:#}", self.value)
    }
}

/// The value at a dotted path inside `value`.
pub fn value_at<'a>(value: &'a Value, path: &str) -> Option<&'a Value> {
    path.split('.').try_fold(value, child_value)
}

/// Descends one path segment. List items are found by index or by name.
pub(super) fn child_value<'a>(parent: &'a Value, part: &str) -> Option<&'a Value> {
    match parent {
        Value::Array(items) => items.get(place(items, part)?),
        Value::Object(map) => map.get(part),
        _ => None,
    }
}

fn find_item_mut<'a>(items: &'a mut [Value], part: &str) -> Option<&'a mut Value> {
    let index = place(items, part)?;
    items.get_mut(index)
}
