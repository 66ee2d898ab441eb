//! Where the values of a scenario come from.
//!
//! An importer's guess qualifies results, advice and exports. An author's guess counts as written.

use netsplit_base::params::{self, Field, Issue, choices};
use serde_json::{Map, Value};

use super::Document;

choices! {
    /// The source of a value.
    pub enum Provenance {
        /// The value was measured in distributed traces.
        Measured = "measured",
        /// The value was declared in a deployment manifest.
        Declared = "declared",
        /// The value is a guess of the author, or of an importer whose files do not specify it.
        Assumed = "assumed",
    }
}

const PROVENANCE_KEY: &str = "provenance";

/// The top-level sections whose values may come from an import.
const IMPORTED_SECTIONS: [&str; 6] =
    ["nodes", "calls", "network", "requests", "workload", "objectives"];

impl Document {
    fn provenance_entries(&self) -> Option<&Map<String, Value>> {
        let entries = self.value().get(PROVENANCE_KEY)?.as_object();
        entries.filter(|marks| !marks.is_empty())
    }

    /// True if the scenario records where its values come from.
    pub fn has_provenance(&self) -> bool {
        self.provenance_entries().is_some()
    }

    /// Whether the value at `path` was measured, declared or assumed; `None` if the scenario records no provenance.
    ///
    /// The first rule that applies gives the result:
    ///
    /// 1. An omitted value is assumed, unless a provenance entry has exactly this path.
    /// 2. A value that replaced one of the importer's guesses (listed in `recorded`) is declared.
    /// 3. The provenance entry with the longest matching path prefix is used.
    /// 4. Any other value is declared.
    pub fn provenance(&self, path: &str) -> Option<Provenance> {
        let entries = self.provenance_entries()?;
        if !entries.contains_key(path) && self.get(path).is_none() {
            return Some(Provenance::Assumed);
        }
        if self.replaces_guess(path) {
            return Some(Provenance::Declared);
        }
        let prefixes = path.rmatch_indices('.').map(|(end, _)| &path[..end]);
        let mut paths = std::iter::once(path).chain(prefixes);
        match paths.find_map(|path| entries.get(path)) {
            Some(entry) => params::read(entry).ok(),
            None => Some(Provenance::Declared),
        }
    }

    /// Like [`Self::provenance`], but `None` unless an importer made the scenario.
    pub fn import_provenance(&self, path: &str) -> Option<Provenance> {
        self.provenance(path).filter(|_| self.is_imported())
    }

    /// True if the value at `path` is an importer's guess: neither the imported files nor the user supplied it.
    pub fn is_assumed(&self, path: &str) -> bool {
        self.import_provenance(path) == Some(Provenance::Assumed)
    }

    /// The [guesses](Self::guesses) at or below `path`, if an importer made the scenario.
    pub fn assumed_values(&self, path: &str) -> Vec<(String, &Value)> {
        if self.is_imported() { self.guesses(path) } else { Vec::new() }
    }

    /// The `(path, value)` of each scalar at or below `path` that is written in the scenario and marked as assumed, by an author or an importer.
    pub fn guesses(&self, path: &str) -> Vec<(String, &Value)> {
        let keys: Vec<_> = match self.get(path) {
            Some(Value::Object(map)) if !map.is_empty() => map.keys().cloned().collect(),
            Some(Value::Array(items)) => (0..items.len()).map(|index| index.to_string()).collect(),
            Some(value) if self.provenance(path) == Some(Provenance::Assumed) => {
                return vec![(path.to_owned(), value)];
            }
            _ => return Vec::new(),
        };
        let mut guesses = Vec::new();
        for key in keys {
            guesses.append(&mut self.guesses(&format!("{path}.{key}")));
        }
        guesses
    }

    /// Marks `path` as declared by the user, even if its value is the same as in `before`.
    pub(super) fn mark_declared(&mut self, path: &str, before: &Self) -> Result<(), Issue> {
        let section = path.split('.').next().unwrap_or_default();
        let Some(mut entries) =
            self.provenance_entries().filter(|_| IMPORTED_SECTIONS.contains(&section)).cloned()
        else {
            return Ok(());
        };
        let child_prefix = format!("{path}.");
        entries.retain(|entry_path, _| !entry_path.starts_with(&child_prefix));
        let mut ancestor_paths = path.match_indices('.').map(|(end, _)| &path[..end]);
        let new_ancestor = ancestor_paths.find(|group| before.get(group).is_none());
        for declared_path in new_ancestor.into_iter().chain([path]) {
            entries.insert(declared_path.to_owned(), Provenance::Declared.write());
        }
        // Without `recorded.rate`, the workload is the only record of the imported load.
        if section == "workload" && self.is_imported() && self.get("recorded.rate").is_none() {
            self.set("recorded", before.recorded_section().write())?;
        }
        self.set(PROVENANCE_KEY, entries.into())
    }
}
