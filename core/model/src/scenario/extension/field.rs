//! Reads, writes and describes a scenario as its released fields plus its extensions.

use std::borrow::Cow;

use netsplit_base::params::{Field, Issues, Kind, Object, Param, Path, declared};
use serde_json::{Map, Value, json};

use super::{EXTENSIONS, owners, storage};
use crate::scenario::{
    Call, Scenario, VERSION, challenge, pattern, positions, recorded, unknown_keys,
};

impl Scenario {
    pub(super) fn released_fields(&self) -> Value {
        declared::write(Self::DECLARED, &self.held())
    }

    /// The declarations of all extension keys, grouped by the path of their owner.
    fn extension_params(&self) -> Vec<(String, Vec<(String, Param)>)> {
        let all = owners::all(&self.released_fields()).into_iter();
        all.filter(|(own, _)| !own.is_percentages())
            .map(|(extension, owner)| {
                let (owner, mut params) = (owner.join("."), Vec::new());
                extension.values(&owner, self).listed(&owner, &mut params);
                (owner, params)
            })
            .collect()
    }
}

impl Call {
    /// The JSON of a call with all defaults, including those of extension keys; `null` if the call is invalid.
    #[doc(hidden)]
    pub fn full_form(call: &Value) -> Value {
        // Only a whole scenario reads extension keys.
        let whole = json!({ "v": VERSION, "nodes": {}, "workload": {}, "calls": { "a->b": call } });
        let whole = Scenario::read(&whole, &Path::root(), &mut Issues::default());
        whole.map_or(Value::Null, |whole| whole.write()["calls"]["a->b"].take())
    }
}

impl Field for Scenario {
    const KIND: Kind = Kind::Group;

    fn read(value: &Value, path: &Path, issues: &mut Issues) -> Option<Self> {
        let mut released = Cow::Borrowed(value);
        let settings = take_extensions(&mut released, path, issues);
        let mut object = Object::open(&released, path, issues)?;
        let scenario = Self::read_fields(&mut object, issues);
        positions::check(&mut object, &value["nodes"], path, issues);
        challenge::check(&mut object, value, scenario.as_ref(), path, issues);
        recorded::check(&mut object, issues);
        object.close(issues);
        unknown_keys::explain(value, issues);
        let mut scenario = scenario?;
        storage::refuse_entries(&scenario, issues);
        for (path, value) in settings? {
            storage::insert(&mut scenario, &path, &value);
        }
        Some(scenario)
    }

    fn write(&self) -> Value {
        let mut written = self.released_fields();
        let has_values = !storage::is_empty(self);
        for (extension, owner) in owners::all(&written) {
            for (key, default) in extension.defaults() {
                let stored =
                    has_values.then(|| storage::get(self, &owners::join(&owner.join("."), key)));
                let value = match stored.flatten() {
                    Some((entry, value)) => {
                        written["provenance"]
                            .as_object_mut()
                            .map(|all| all.remove(entry));
                        value
                    }
                    None if default.is_null() => continue,
                    None => default.clone(),
                };
                owners::get_mut(&mut written, &owner)
                    .map(|object| object.insert(key.clone(), value));
            }
        }
        if has_values {
            written["v"] = VERSION.into();
        }
        written
    }

    fn schema() -> Value {
        let mut schema = Self::declared_schema();
        positions::describe(&mut schema);
        recorded::describe(&mut schema);
        challenge::describe(&mut schema);
        for extension in EXTENSIONS {
            let own = extension.schema();
            pattern::each_schema(&mut schema, extension.owner(), &mut |owner| {
                for (key, own) in own["properties"].as_object().into_iter().flatten() {
                    let property = &mut owner["properties"][key];
                    match property.get_mut("anyOf") {
                        Some(Value::Array(types)) => types.push(
                            json!({ "type": "string", "pattern": "%$", "examples": ["25%"] }),
                        ),
                        _ => property.clone_from(own),
                    }
                }
            });
        }
        schema
    }

    fn find(&self, path: &[&str]) -> Option<Param> {
        declared::find(Self::DECLARED, &self.held(), path).or_else(|| {
            // Listing writes the whole scenario, so other paths return early.
            let is_key = |key: &&str| {
                EXTENSIONS
                    .iter()
                    .any(|own| own.defaults().contains_key(*key))
            };
            if !path.iter().any(is_key) {
                return None;
            }
            let mut all = self
                .extension_params()
                .into_iter()
                .flat_map(|(_, params)| params);
            let path = path.join(".");
            all.find(|(own, _)| *own == path).map(|(_, param)| param)
        })
    }

    fn list(&self, prefix: &str, into: &mut Vec<(String, Param)>) {
        declared::list(Self::DECLARED, &self.held(), prefix, into);
        for (owner, params) in self.extension_params() {
            // Forms expect the parameters of an owner to be adjacent.
            let inside = owners::join(prefix, &owners::join(&owner, ""));
            let last = into.iter().rposition(|(path, _)| path.starts_with(&inside));
            let end = last.map_or(into.len(), |last| last + 1);
            into.splice(
                end..end,
                params
                    .into_iter()
                    .map(|(path, param)| (owners::join(prefix, &path), param)),
            );
        }
    }
}

impl Call {
    /// Parses call policies from JSON that is not part of a scenario. Also returns the paths of any extension keys: valid
    /// settings for which `Call` has no field.
    #[doc(hidden)]
    pub fn read_extended(value: &Value, issues: &mut Issues) -> Option<(Self, Vec<String>)> {
        let relative = |path: &str| path.trim_start_matches("calls.call.").to_owned();
        let mut scenario = Cow::Owned(json!({ "calls": { "call": value } }));
        let settings = take_extensions(&mut scenario, &Path::root(), issues);
        for issue in &mut issues.0 {
            issue.path = relative(&issue.path);
        }
        let call = Self::read(&scenario["calls"]["call"], &Path::root(), issues)?;
        Some((
            call,
            settings?.iter().map(|(path, _)| relative(path)).collect(),
        ))
    }
}

fn descend(root: &Path, keys: &[String]) -> Path {
    keys.iter().fold(root.clone(), |path, key| path.child(key))
}

/// Removes the extension keys from a scenario. Returns the values that differ from their defaults by path, unless one is invalid.
fn take_extensions(
    scenario: &mut Cow<'_, Value>,
    root: &Path,
    issues: &mut Issues,
) -> Option<Vec<(String, Value)>> {
    let (mut settings, mut is_valid) = (Vec::new(), true);
    for (extension, owner) in owners::all(scenario) {
        let mut defaults: Vec<_> = extension.defaults().iter().collect();
        let object = owner.iter().fold(&**scenario, |value, key| &value[key]);
        if extension.is_percentages() {
            defaults
                .retain(|(key, _)| object[key].as_str().is_some_and(|text| text.ends_with('%')));
        }
        if defaults.iter().all(|(key, _)| object.get(key).is_none()) {
            continue;
        }
        let object = owners::get_mut(scenario.to_mut(), &owner)?;
        let given: Map<_, _> = defaults
            .iter()
            .filter_map(|(key, _)| object.remove_entry(*key))
            .collect();
        let Some(values) = extension.read(&given.into(), &descend(root, &owner), issues) else {
            is_valid = false;
            continue;
        };
        let changed = defaults
            .iter()
            .filter(|(key, default)| values[key] != **default);
        settings.extend(
            changed.map(|(key, _)| (owners::join(&owner.join("."), key), values[key].clone())),
        );
    }
    is_valid.then_some(settings)
}
