//! Implements `Field` for `Scenario` by combining the struct's own fields with its extension keys.

use std::borrow::Cow;

use netsplit_base::params::{Field, Issues, Kind, Object, Param, Path, declared};
use serde_json::{Map, Value, json};

use super::storage::{self, Settings};
use super::{GROUPS, Group, owners};
use crate::scenario::document::get;
use crate::scenario::{
    Scenario, VERSION, challenge, introduction, pattern, positions, question, recorded,
    unknown_keys,
};

impl Scenario {
    fn base_fields(&self) -> Value {
        declared::write(Self::DECLARED, &self.held())
    }

    /// Replaces the index of a fault in a path by the fault's name, if it has one.
    fn with_fault_name(&self, path: &str) -> String {
        let mut parts: Vec<_> = path.split('.').collect();
        if let ["faults", item, ..] = &mut parts[..]
            && let Some(name) = item
                .parse()
                .ok()
                .and_then(|index: usize| self.faults.get(index)?.name())
        {
            *item = name;
        }
        parts.join(".")
    }

    /// The declarations of all extension keys, grouped by the path of their owner.
    fn extension_params(&self) -> Vec<(String, Vec<(String, Param)>)> {
        let settings = storage::below(self, "");
        let group_owners = owners::all(&GROUPS, &self.base_fields()).into_iter();
        group_owners
            .filter(|(group, _)| !group.is_percentages)
            .map(|(group, owner)| {
                let mut params = Vec::new();
                let path = self.with_fault_name(&owner);
                group.values(&settings, &owner).listed(&path, &mut params);
                (path, params)
            })
            .collect()
    }
}

impl Field for Scenario {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut base_value = Cow::Borrowed(value);
        super::fault::default_restart_order(&mut base_value);
        let settings = take(&GROUPS, &mut base_value, path, issues);
        let mut object = Object::open(&base_value, path, issues)?;
        let scenario = Self::read_fields(&mut object, issues);
        introduction::check(&mut object, path, issues);
        positions::check(&mut object, &value["nodes"], path, issues);
        challenge::check(&mut object, value, scenario.as_ref(), path, issues);
        recorded::check(&mut object, issues);
        question::check(&mut object, issues);
        object.close(issues);
        unknown_keys::explain(value, issues);
        let mut scenario = scenario?;
        storage::refuse_entries(&scenario, issues);
        storage::store(&mut scenario, &settings?);
        Some(scenario)
    }

    fn write(&self) -> Value {
        let (mut json, stored_settings) = (self.base_fields(), storage::below(self, ""));
        let mut orphaned_settings = stored_settings.clone();
        put(&GROUPS, &mut json, &mut orphaned_settings);
        let written_settings = stored_settings
            .iter()
            .filter(|(path, _)| !orphaned_settings.contains_key(*path));
        storage::erase(&mut json, written_settings);
        if !stored_settings.is_empty() {
            json["v"] = VERSION.into();
        }
        json
    }

    fn schema() -> Value {
        let mut schema = Self::declared_schema();
        introduction::describe(&mut schema);
        positions::describe(&mut schema);
        recorded::describe(&mut schema);
        question::describe(&mut schema);
        challenge::describe(&mut schema);
        for group in GROUPS.iter() {
            describe(group, group.owner, &mut schema);
        }
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        declared::find(Self::DECLARED, &self.held(), path).or_else(|| {
            // Listing the extension parameters serialises the whole scenario, so return early if the path has no extension key.
            let is_extension_key = |key: &&str| {
                GROUPS
                    .iter()
                    .any(|group| group.defaults().contains_key(*key))
            };
            if !path.iter().any(is_extension_key) {
                return None;
            }
            let by_owner = self.extension_params().into_iter();
            let path = self.with_fault_name(&path.join("."));
            let entry = by_owner
                .flat_map(|(_, params)| params)
                .find(|(param_path, _)| *param_path == path);
            entry.map(|(_, param)| param)
        })
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        declared::list(Self::DECLARED, &self.held(), prefix, into);
        for (owner, params) in self.extension_params() {
            // Forms expect the parameters of an owner to be adjacent.
            let owner_prefix = owners::join(prefix, &owners::join(&owner, ""));
            let last_index = into
                .iter()
                .rposition(|(path, _)| path.starts_with(&owner_prefix));
            let insert_at = last_index.map_or(into.len(), |last| last + 1);
            let params = params.into_iter();
            into.splice(
                insert_at..insert_at,
                params.map(|(path, param)| (owners::join(prefix, &path), param)),
            );
        }
    }
}

/// Adds extension keys to the schema of a handler step. This is separate because the scenario schema only references the step schema.
pub(in crate::scenario) fn describe_steps(step: &mut Value) {
    for group in GROUPS.iter() {
        if let Some(wildcard) = group.owner.iter().position(|part| *part == "**") {
            describe(group, &group.owner[wildcard + 1..], step);
        }
    }
}

fn describe(group: &Group, owner: &[&str], schema: &mut Value) {
    let group_schema = (group.schema)();
    pattern::each_schema(schema, owner, &mut |owner| {
        for (key, key_schema) in group_schema["properties"].as_object().into_iter().flatten() {
            let property = &mut owner["properties"][key];
            match property.get_mut("anyOf") {
                Some(Value::Array(types)) => {
                    types.push(json!({ "type": "string", "pattern": "%$", "examples": ["25%"] }));
                }
                _ => property.clone_from(key_schema),
            }
        }
    });
}

/// Removes the keys of `groups` from `scenario`. Returns the non-default values, or `None` if any value is invalid.
pub fn take(
    groups: &[&Group],
    scenario: &mut Cow<'_, Value>,
    root: &Path,
    issues: &mut Issues,
) -> Option<Settings> {
    let (mut settings, mut is_valid) = (Settings::new(), true);
    for (group, owner) in owners::all(groups, scenario) {
        let object = get(scenario, &owner).unwrap_or(scenario);
        let is_percentage = |value: &Value| value.as_str().is_some_and(|text| text.ends_with('%'));
        let is_present = |key: &&String| {
            object
                .get(key)
                .is_some_and(|value| !group.is_percentages || is_percentage(value))
        };
        let keys: Vec<_> = group.defaults().keys().filter(is_present).collect();
        if keys.is_empty() {
            continue;
        }
        let object = owners::get_mut(scenario.to_mut(), &owner)?;
        let entries: Map<_, _> = keys
            .iter()
            .filter_map(|key| object.remove_entry(*key))
            .collect();
        let path = owner
            .split_terminator('.')
            .fold(root.clone(), |path, key| path.child(key));
        match (group.read)(&entries.into(), &path, issues) {
            Some(values) => group.encode(&*values, &owner, &mut settings),
            None => is_valid = false,
        }
    }
    is_valid.then_some(settings)
}

/// Writes the keys of `groups` into `scenario`, using defaults for unset keys. Written values are removed from `settings`, which leaves only values
/// whose owner is missing.
pub fn put(groups: &[&Group], scenario: &mut Value, settings: &mut Settings) {
    for (group, owner) in owners::all(groups, scenario) {
        let Some(object) = owners::get_mut(scenario, &owner) else {
            continue;
        };
        for (key, default) in group.defaults() {
            let stored =
                (!settings.is_empty()).then(|| settings.remove(&owners::join(&owner, key)));
            match stored.flatten() {
                None if default.is_null() => {}
                value => drop(object.insert(key.clone(), value.unwrap_or_else(|| default.clone()))),
            }
        }
    }
}
