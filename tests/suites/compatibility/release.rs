//! The frozen data of the releases.

use std::fs;
use std::path::{Path, PathBuf};

use netsplit_scenario::scenario::Document;
use serde_json::Value;

use super::delta;

/// The file that later releases have in place of `labs.jsonl`: the id and the [`delta`] of each lab that differs from the release before.
pub(super) const LAB_CHANGES: &str = "lab-changes.jsonl";

/// The digests of the newest release. No earlier release can have the current engine version.
pub(super) const DIGESTS: &str = "digests.txt";

/// A release, as `releases/index.txt` lists it.
pub(super) struct Release {
    /// Its git tag or commit.
    pub(super) name: String,
    pub(super) engine_version: u32,
}

/// A released lab: one line of `labs.jsonl`.
pub(super) struct FrozenLab {
    pub(super) id: String,
    /// Its path below [`Release::labs_folder`].
    pub(super) file: String,
    /// Its scenario. Up to cab91dc, a lab may be frozen without controls, claims and story.
    pub(super) document: Document,
    /// Each control name, with every option or both ends of its range.
    pub(super) controls: Vec<(String, Vec<String>)>,
    /// Number of tries in its story, which `step=` refers to.
    pub(super) step_count: u64,
}

pub(super) fn repository_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

pub(super) fn releases_folder() -> PathBuf {
    repository_root().join("tests/suites/compatibility/releases")
}

pub(super) fn read_file(file: &Path) -> String {
    fs::read_to_string(file).unwrap_or_else(|error| panic!("{}: {error}", file.display()))
}

pub(super) fn current_engine() -> u32 {
    netsplit_engine::ENGINE.parse().expect("ENGINE is a number")
}

/// Every release, oldest first.
pub(super) fn all() -> Vec<Release> {
    let release = |line: &str| {
        let (name, engine) = line.split_once(' ').expect("a name and an engine");
        Release {
            name: name.to_owned(),
            engine_version: engine.parse().expect("an engine is a number"),
        }
    };
    let index = read_file(&releases_folder().join("index.txt"));
    index.lines().map(release).collect()
}

impl Release {
    /// The folder of the labs in the release's commit.
    pub(super) fn labs_folder(&self) -> &'static str {
        match self.name.as_str() {
            "4c37c88" | "9019ed6" => "core/presets",
            "4c48dd4" | "2787c05" | "cab91dc" | "f86a586" | "852fca4" | "638769a" | "8dc7978" => {
                "core/model/presets"
            }
            _ => "core/labs/presets",
        }
    }

    fn read(&self, file: &str) -> String {
        read_file(&releases_folder().join(&self.name).join(file))
    }

    /// The release before, if this one is stored as its differences from it.
    fn base(&self) -> Option<Self> {
        let has_changes = releases_folder().join(&self.name).join(LAB_CHANGES).exists();
        all().into_iter().take_while(|release| has_changes && release.name != self.name).last()
    }

    pub(super) fn lab_rows(&self) -> Vec<Value> {
        let parse = |line: &str| serde_json::from_str::<Value>(line).expect("a line is JSON");
        let Some(base) = self.base() else {
            return self.read("labs.jsonl").lines().map(parse).collect();
        };
        let mut rows = base.lab_rows();
        for change in self.read(LAB_CHANGES).lines().map(parse) {
            match rows.iter_mut().find(|row| row["scenario"]["id"] == change[0]) {
                Some(row) => delta::apply(row, &change[1]),
                None => rows.push(change[1][0].clone()),
            }
        }
        rows
    }

    pub(super) fn labs(&self) -> Vec<FrozenLab> {
        self.lab_rows().iter().map(FrozenLab::from_row).collect()
    }
}

impl FrozenLab {
    fn from_row(row: &Value) -> Self {
        let text = |value: &Value| value.as_str().expect("a string").to_owned();
        let control = |(name, values): (&String, &Value)| {
            let values = values.as_array().expect("a list of values");
            (name.clone(), values.iter().map(text).collect())
        };
        let id = text(&row["scenario"]["id"]);
        let document = Document::from_value(row["scenario"].clone());
        let controls = row["controls"].as_object().expect("controls by name");
        Self {
            file: format!("{}/{id}.json", text(&row["scenario"]["family"])),
            document: document.unwrap_or_else(|issues| panic!("{id}: {issues}")),
            controls: controls.iter().map(control).collect(),
            step_count: row["tries"].as_u64().expect("a number of tries"),
            id,
        }
    }
}

#[test]
fn the_first_two_releases_are_frozen_whole() {
    let releases = all();
    let names: Vec<_> = releases.iter().map(|release| release.name.as_str()).collect();
    assert_eq!(names[..2], ["4c37c88", "9019ed6"]);
    assert_eq!(releases[0].labs().len(), 8);
    assert_eq!(releases[1].labs().len(), 67);
}
