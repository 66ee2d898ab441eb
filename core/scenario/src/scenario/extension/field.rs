//! Implements `Field` for `Scenario` by combining the struct's own fields with its extension keys.

use std::borrow::Cow;
use std::cmp::Reverse;

use netsplit_base::internal::{SortedMap, collect_map, logged_keys, with_key_log};
use netsplit_base::params::{Field, Issues, Kind, Object, Param, Path, declared};
use netsplit_base::sort;
use serde_json::{Map, Value, json};

use super::storage::{self, Settings};
use super::{GROUPS, Group, owners};
use crate::scenario::document::value_at;
use crate::scenario::pattern::Segment;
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
            && let Some(name) =
                item.parse().ok().and_then(|index: usize| self.faults.get(index)?.name())
        {
            *item = name;
        }
        parts.join(".")
    }

    /// Like [`Self::base_fields`], but serialises only the top-level field `name`.
    fn base_field(&self, name: &str) -> Value {
        let index = Self::DECLARED.iter().position(|field| field.name() == name);
        let range = index.map_or(0..0, |index| index..index + 1);
        declared::write(&Self::DECLARED[range.clone()], &self.held()[range])
    }

    /// The declaration of the extension key at `keys`. It reads only the groups and owners that the path names.
    fn extension_param(&self, keys: &[&str]) -> Option<Param> {
        let mut groups: Vec<&Group> = GROUPS.to_vec();
        groups.retain(|group| {
            !group.is_percentages && keys.iter().any(|key| group.defaults().contains_key(*key))
        });
        if groups.is_empty() {
            return None;
        }
        let path = self.with_fault_name(&keys.join("."));
        let settings = storage::settings_with_prefix(self, "");
        let mut params = Vec::new();
        for (group, owner) in owners::all_owner_paths(&groups, &self.base_field(keys[0])) {
            let owner_path = self.with_fault_name(&owner);
            if path.starts_with(&owner_path) {
                group.values_at(&settings, &owner).listed(&owner_path, &mut params);
            }
        }
        params.into_iter().find(|(param_path, _)| *param_path == path).map(|(_, param)| param)
    }

    /// The declarations of all extension keys, grouped by the path of their owner.
    fn extension_params(&self) -> Vec<(String, Vec<(String, Param)>)> {
        let settings = storage::settings_with_prefix(self, "");
        let group_owners = owners::all_owner_paths(&GROUPS, &self.base_fields()).into_iter();
        group_owners
            .filter(|(group, _)| !group.is_percentages)
            .map(|(group, owner)| {
                let mut params = Vec::new();
                let path = self.with_fault_name(&owner);
                group.values_at(&settings, &owner).listed(&path, &mut params);
                (path, params)
            })
            .collect()
    }
}

impl Field for Scenario {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let path = &with_key_log(path);
        let mut base_value = Cow::Borrowed(value);
        super::fault::set_default_restart_order(&mut base_value);
        let settings = take(&GROUPS, &mut base_value, path, issues);
        let mut object = Object::open(&base_value, path, issues)?;
        let scenario = Self::read_fields(&mut object, issues);
        introduction::check(&mut object, value, path, issues);
        positions::check(&mut object, &value["nodes"], path, issues);
        challenge::check_section(&mut object, value, scenario.as_ref(), path, issues);
        recorded::check(&mut object, issues);
        question::check_keys(&mut object, issues);
        object.close(issues);
        unknown_keys::improve_messages(value, &logged_keys(path), issues);
        let mut scenario = scenario?;
        storage::reject_reserved_entries(&scenario, issues);
        storage::store_settings(&mut scenario, &settings?);
        Some(scenario)
    }

    fn write(&self) -> Value {
        let mut json = self.base_fields();
        let stored_settings = storage::settings_with_prefix(self, "");
        let mut orphaned_settings = stored_settings.clone();
        put(&GROUPS, &mut json, &mut orphaned_settings);
        let written_settings =
            stored_settings.iter().filter(|(path, _)| !orphaned_settings.contains_key(*path));
        storage::remove_entries(&mut json, written_settings);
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
        challenge::add_to_schema(&mut schema);
        for group in GROUPS.iter() {
            add_group_to_schema(group, group.owner_pattern, &mut schema);
        }
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        declared::find(Self::DECLARED, &self.held(), path).or_else(|| self.extension_param(path))
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        declared::list(Self::DECLARED, &self.held(), prefix, into);
        insert_after_owners(prefix, self.extension_params(), into);
    }
}

/// Puts each group of parameters after the last parameter of its owner, because forms expect those to be adjacent.
fn insert_after_owners(
    prefix: &str,
    groups: Vec<(String, Vec<(String, Param)>)>,
    params: &mut Vec<(String, Param)>,
) {
    let mut last_of_owner = SortedMap::new();
    for (index, (path, _)) in params.iter().enumerate() {
        for (end, _) in path.match_indices('.') {
            last_of_owner.insert(&path[..end], index);
        }
    }
    let place = |owner: &str| match last_of_owner.get(owners::join_path(prefix, owner).as_str()) {
        Some(last) => (*last, Reverse(owner.len())),
        None => (usize::MAX, Reverse(0)),
    };
    let mut groups: Vec<_> =
        groups.into_iter().map(|(owner, group)| (place(&owner), group)).collect();
    sort::by_key(&mut groups, |(place, _)| *place);
    let with_prefix = |(_, group): (_, Vec<(String, Param)>)| {
        group.into_iter().map(|(path, param)| (owners::join_path(prefix, &path), param))
    };
    let mut groups = groups.into_iter().peekable();
    for (index, param) in std::mem::take(params).into_iter().enumerate() {
        params.push(param);
        while let Some(group) = groups.next_if(|((last, _), _)| *last == index) {
            params.extend(with_prefix(group));
        }
    }
    params.extend(groups.flat_map(with_prefix));
}

/// Adds extension keys to the schema of a handler step. This is separate because the scenario schema only references the step schema.
pub(in crate::scenario) fn extend_step_schema(step: &mut Value) {
    for group in GROUPS.iter() {
        if let Some(wildcard) =
            group.owner_pattern.iter().position(|part| matches!(part, Segment::AnyDepth))
        {
            add_group_to_schema(group, &group.owner_pattern[wildcard + 1..], step);
        }
    }
}

fn add_group_to_schema(group: &Group, owner: &[Segment], schema: &mut Value) {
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
    let mut settings = Settings::new();
    let mut is_valid = true;
    for (group, owner) in owners::all_owner_paths(groups, scenario) {
        let object = value_at(scenario, &owner).unwrap_or(scenario);
        let is_percentage = |value: &Value| value.as_str().is_some_and(|text| text.ends_with('%'));
        let is_present = |key: &&String| {
            object.get(key).is_some_and(|value| !group.is_percentages || is_percentage(value))
        };
        let keys: Vec<_> = group.defaults().keys().filter(is_present).collect();
        if keys.is_empty() {
            continue;
        }
        let object = owners::owner_mut(scenario.to_mut(), &owner)?;
        let entries: Map<_, _> =
            collect_map(keys.iter().filter_map(|key| object.remove_entry(*key)));
        let path = owner.split_terminator('.').fold(root.clone(), |path, key| path.child(key));
        match (group.parse_keys)(&entries.into(), &path, issues) {
            Some(values) => group.encode(&*values, &owner, &mut settings),
            None => is_valid = false,
        }
    }
    is_valid.then_some(settings)
}

/// Writes the keys of `groups` into `scenario`, using defaults for unset keys. Written values are removed from `settings`, which leaves only values
/// whose owner is missing.
pub fn put(groups: &[&Group], scenario: &mut Value, settings: &mut Settings) {
    for (group, owner) in owners::all_owner_paths(groups, scenario) {
        let Some(object) = owners::owner_mut(scenario, &owner) else {
            continue;
        };
        for (key, default) in group.defaults() {
            let stored_value =
                (!settings.is_empty()).then(|| settings.remove(&owners::join_path(&owner, key)));
            match stored_value.flatten() {
                None if default.is_null() => {}
                value => drop(object.insert(key.clone(), value.unwrap_or_else(|| default.clone()))),
            }
        }
    }
}
