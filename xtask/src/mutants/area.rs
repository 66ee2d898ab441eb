//! The scope of mutation testing: areas of the core, or files in them.

use crate::Outcome;
use std::path::Path;

/// A folder of the core.
#[derive(PartialEq, Debug)]
pub(super) struct Area {
    /// Folder of its crate, below `core/`.
    member: &'static str,
    /// Path below the crate's `src/`.
    folder: &'static str,
}

/// The mutated code: state machines, policies and checkers. A folder comes before its parent, and
/// a file in both belongs to the first.
static AREAS: [Area; 10] = [
    Area::new("machines", "replication"),
    Area::new("machines", "transactions"),
    Area::new("machines", "events"),
    Area::new("machines", "detection"),
    Area::new("machines", "traffic"),
    Area::new("machines", "resilience"),
    Area::new("machines", "consensus"),
    Area::new("checker", "verdicts/linearizability"),
    Area::new("checker", "verdicts"),
    Area::new("scenario", "evaluation"),
];

impl Area {
    const fn new(member: &'static str, folder: &'static str) -> Self {
        Self { member, folder }
    }

    /// The package that contains it.
    pub(super) fn package(&self) -> String {
        format!("netsplit-{}", self.member)
    }

    /// The source folder of its crate, relative to the workspace.
    fn sources(&self) -> String {
        format!("core/{}/src/", self.member)
    }

    /// Prefix of the paths of its unit tests.
    pub(super) fn tests(&self) -> String {
        let separator = if self.member == "scenario" { "" } else { "::" };
        self.folder.replace('/', "::") + separator
    }

    /// The Cargo options that select the area's integration tests, if any.
    pub(super) fn test_binary(&self) -> &'static [&'static str] {
        match self.member {
            "scenario" => &[
                "--cargo-arg=--package=netsplit-model",
                "--cargo-arg=--test=model",
            ],
            _ => &[],
        }
    }

    /// The area's name, usable as a folder name.
    pub(super) fn name(&self) -> String {
        self.folder.replace('/', "-")
    }

    fn contains_path(&self, path: &str) -> bool {
        path.strip_prefix(self.folder)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    fn part(&'static self) -> Part {
        Part {
            area: self,
            files: format!("{}{}/**/*.rs", self.sources(), self.folder),
        }
    }
}

/// The files that are mutated together.
#[derive(PartialEq, Debug)]
pub(super) struct Part {
    pub(super) area: &'static Area,
    /// A glob that matches the files.
    pub(super) files: String,
}

impl Part {
    /// The options that select its files.
    pub(super) fn selection(&self) -> Vec<String> {
        let mut options = vec!["--file".to_string(), self.files.clone()];
        for inner in AREAS.iter().filter(|area| *area != self.area) {
            if self.area.contains_path(inner.folder) {
                options.extend(["--exclude".to_string(), inner.part().files]);
            }
        }
        options
    }
}

/// Resolves area names or paths from the command line. The default is all areas.
pub(super) fn parts(wanted: &[String]) -> Outcome<Vec<Part>> {
    if wanted.is_empty() {
        return Ok(AREAS.iter().map(Area::part).collect());
    }
    let parts: Outcome<Vec<Vec<Part>>> = wanted.iter().map(|wanted| found(wanted)).collect();
    Ok(parts?.into_iter().flatten().collect())
}

/// An area with those below it, or a part of an area.
fn found(wanted: &str) -> Outcome<Vec<Part>> {
    let relative = |area: &Area| {
        wanted
            .strip_prefix(&area.sources())
            .filter(|path| area.contains_path(path))
    };
    let path = AREAS.iter().find_map(relative).unwrap_or(wanted);
    let path = path.trim_end_matches('/');
    if let Some(outer) = AREAS.iter().find(|area| area.folder == path) {
        let areas = AREAS.iter().filter(|area| outer.contains_path(area.folder));
        return Ok(areas.map(Area::part).collect());
    }
    let area = AREAS.iter().find(|area| area.contains_path(path));
    let area = area.ok_or_else(|| unknown_area_error(wanted))?;
    let is_file = Path::new(path).extension().is_some();
    let below = if is_file { "" } else { "/**/*.rs" };
    let files = format!("{}{path}{below}", area.sources());
    Ok(vec![Part { area, files }])
}

fn unknown_area_error(wanted: &str) -> String {
    let folders: Vec<&str> = AREAS.iter().map(|area| area.folder).collect();
    format!(
        "`{wanted}` is neither one of {} nor lies in one of them",
        folders.join(", ")
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(wanted: &str) -> Vec<(&'static str, String)> {
        let parts = found(wanted).expect("it is there");
        let pairs = parts.into_iter().map(|part| (part.area.folder, part.files));
        pairs.collect()
    }

    #[test]
    fn an_area_is_a_folder_and_a_file_belongs_to_its_area() {
        for (wanted, area, expected) in [
            ("traffic", "traffic", "core/machines/src/traffic/**/*.rs"),
            (
                "core/machines/src/consensus/raft/",
                "consensus",
                "core/machines/src/consensus/raft/**/*.rs",
            ),
            (
                "core/machines/src/resilience/budget.rs",
                "resilience",
                "core/machines/src/resilience/budget.rs",
            ),
            (
                "core/checker/src/verdicts/linearizability/memo.rs",
                "verdicts/linearizability",
                "core/checker/src/verdicts/linearizability/memo.rs",
            ),
        ] {
            assert_eq!(files(wanted), [(area, expected.to_string())], "{wanted}");
        }
    }

    #[test]
    fn every_area_is_a_folder_of_its_package() {
        for area in &AREAS {
            let sources = crate::paths::root().join(area.sources());
            assert!(sources.join(area.folder).is_dir(), "{area:?}");
            let manifest = std::fs::read_to_string(sources.with_file_name("Cargo.toml"));
            let name = format!("name = \"{}\"", area.package());
            assert!(manifest.expect("a manifest").contains(&name), "{area:?}");
        }
    }

    #[test]
    fn nested_areas_are_not_mutated_twice() {
        let parts = found("verdicts").expect("it is an area");
        let options: Vec<_> = parts
            .iter()
            .map(|part| part.selection().join(" "))
            .collect();
        let inner = "core/checker/src/verdicts/linearizability/**/*.rs";
        let outer = format!("--file core/checker/src/verdicts/**/*.rs --exclude {inner}");
        assert_eq!(options, [format!("--file {inner}"), outer]);
    }

    #[test]
    fn a_path_outside_every_area_is_rejected() {
        let refused = found("core/engine/src/kernel").unwrap_err();
        assert!(refused.starts_with("`core/engine/src/kernel` is neither one of replication, "));
    }
}
