//! The public items of several crates and every path to them, with re-exports resolved across crates.

use crate::TaskResult;
use serde_json::Value;
use std::collections::BTreeMap;

/// The index of a crate, and the rustdoc id of an item in it.
pub(super) type ItemId = (usize, u64);

/// Standard library types that the generated program uses unqualified.
const PRELUDE: [&str; 5] = [
    "std::boxed::Box",
    "std::option::Option",
    "std::result::Result",
    "std::string::String",
    "std::vec::Vec",
];

#[derive(Default)]
pub(super) struct Api {
    crates: Vec<Value>,
    /// Items keyed by kind and definition path, which is how other crates refer to them.
    definitions: BTreeMap<String, ItemId>,
    /// The public paths of each item. The generated program uses the first path.
    pub(super) public_paths: BTreeMap<ItemId, Vec<String>>,
    /// The names that each module exports.
    pub(super) exports: BTreeMap<ItemId, Vec<String>>,
    /// Types and traits by name.
    types_by_name: BTreeMap<String, Vec<ItemId>>,
}

/// The elements of a JSON array; none for any other value.
pub(super) fn array_items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

pub(super) fn str_or_empty(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// The variant name and the contents of a serialised enum.
pub(super) fn split_variant(value: &Value) -> (&str, &Value) {
    let entry = value.as_object().and_then(|map| map.iter().next());
    entry.map_or((str_or_empty(value), &Value::Null), |(name, inner)| (name, inner))
}

/// Formats a name as a Rust identifier, using a raw identifier for keywords.
pub(super) fn identifier(name: &Value) -> String {
    const KEYWORDS: &str = "abstract as async await become box break const continue do dyn else enum extern final fn for gen if impl in \
        let loop macro match mod move mut override priv pub ref return static struct trait try type unsafe use virtual where while yield";
    let is_keyword = KEYWORDS.split(' ').any(|keyword| name == keyword);
    format!("{}{}", if is_keyword { "r#" } else { "" }, str_or_empty(name))
}

fn definition_key(summary: &Value) -> String {
    format!("{} {}", summary["kind"], summary["path"])
}

fn last_segment(path: &str) -> &str {
    path.rsplit("::").next().unwrap_or(path)
}

impl Api {
    pub(super) fn new(crates: Vec<Value>) -> TaskResult<Self> {
        let mut api = Self { crates, ..Self::default() };
        for (index, json) in api.crates.iter().enumerate() {
            for (id, summary) in json["paths"].as_object().into_iter().flatten() {
                if summary["crate_id"] == 0
                    && let Ok(id) = id.parse()
                {
                    api.definitions.insert(definition_key(summary), (index, id));
                }
            }
        }
        for index in 0..api.crates.len() {
            let root = api.resolve(index, &api.crates[index]["root"]);
            let root = root.ok_or("expected a root module in the rustdoc JSON, found none")?;
            let name = identifier(&api.item(root)["name"]);
            if !super::INTERNAL_CRATES.contains(&name.as_str()) {
                api.record_public_paths(root, &name)?;
            }
        }
        for ((index, id), paths) in &mut api.public_paths {
            let item = &api.crates[*index]["index"][id.to_string()];
            paths.sort_by_key(|path| (item["name"] != last_segment(path), path.len()));
            if ["struct", "enum", "trait", "type_alias"].contains(&split_variant(&item["inner"]).0)
            {
                let name = last_segment(&paths[0]).to_owned();
                api.types_by_name.entry(name).or_default().push((*index, *id));
            }
        }
        Ok(api)
    }

    pub(super) fn item(&self, (index, id): ItemId) -> &Value {
        &self.crates[index]["index"][id.to_string()]
    }

    /// The items with these ids in a crate. A private tuple field is `null`.
    pub(super) fn items<'a>(
        &'a self,
        index: usize,
        ids: &'a Value,
    ) -> impl Iterator<Item = &'a Value> {
        array_items(ids).map(move |id| &self.crates[index]["index"][id.to_string()])
    }

    /// Resolves a crate-local rustdoc id. Returns `None` for private and third-party items.
    fn resolve(&self, index: usize, id: &Value) -> Option<ItemId> {
        let local = (index, id.as_u64()?);
        if self.item(local)["crate_id"] == 0 {
            return Some(local);
        }
        let summary = &self.crates[index]["paths"][id.to_string()];
        self.definitions.get(&definition_key(summary)).copied()
    }

    fn record_public_paths(&mut self, id: ItemId, path: &str) -> TaskResult {
        self.public_paths.entry(id).or_default().push(path.to_owned());
        if split_variant(&self.item(id)["inner"]).0 == "module" {
            let members = self.module_exports(id)?;
            for (name, member) in &members {
                self.record_public_paths(*member, &format!("{path}::{name}"))?;
            }
            let mut names: Vec<_> = members.into_iter().map(|(name, _)| name).collect();
            names.dedup();
            self.exports.insert(id, names);
        }
        Ok(())
    }

    /// The exports of a module, sorted by name. Explicit names shadow those of glob imports.
    fn module_exports(&self, module: ItemId) -> TaskResult<Vec<(String, ItemId)>> {
        let mut members = Vec::new();
        let mut glob_members = Vec::new();
        for item in self.items(module.0, &self.item(module)["inner"]["module"]["items"]) {
            let item = item["inner"].get("use").unwrap_or(item);
            if item["name"] == "internal" {
                continue;
            }
            let id = self.resolve(module.0, &item["id"]);
            let id = id.ok_or_else(|| format!("cannot resolve the export {item}"))?;
            if item["is_glob"] == true {
                glob_members.extend(self.module_exports(id)?);
            } else {
                members.push((identifier(&item["name"]), id));
            }
        }
        let is_function = |id: ItemId| split_variant(&self.item(id)["inner"]).0 == "function";
        glob_members.retain(|(name, id)| {
            !members
                .iter()
                .any(|member| member.0 == *name && is_function(member.1) == is_function(*id))
        });
        members.extend(glob_members);
        members.sort();
        members.dedup();
        Ok(members)
    }

    /// Returns an item's name in the generated program: the bare name if no other type shares it, otherwise the full path.
    pub(super) fn generated_name(&self, id: ItemId) -> Option<&str> {
        let path = self.public_paths.get(&id)?.first()?;
        let name = last_segment(path);
        let is_unique = self.types_by_name.get(name).is_some_and(|ids| *ids == [id])
            && !PRELUDE.map(last_segment).contains(&name);
        Some(if is_unique { name } else { path })
    }

    /// Returns the generated program's name for a type or trait that a crate refers to, or `None` if it has no public path.
    pub(super) fn referenced_name(&self, index: usize, id: &Value) -> Option<String> {
        if let Some(id) = self.resolve(index, id) {
            return self.generated_name(id).map(str::to_owned);
        }
        let summary = &self.crates[index]["paths"][id.to_string()];
        let segments: Vec<_> = array_items(&summary["path"]).map(str_or_empty).collect();
        // Third-party items are defined in private submodules, so use the top-level module that re-exports them.
        let path = match segments[..] {
            ["core" | "alloc" | "std", module, .., name] => format!("std::{module}::{name}"),
            ["serde" | "serde_core", module, .., name] => format!("serde::{module}::{name}"),
            ["serde_json", .., name] => format!("serde_json::{name}"),
            _ => return None,
        };
        Some(if PRELUDE.contains(&&*path) { last_segment(&path).to_owned() } else { path })
    }
}
