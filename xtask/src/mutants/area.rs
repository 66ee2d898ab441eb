//! The scope of mutation testing: areas of the core, or files in them.

use crate::TaskResult;
use std::path::Path;

/// A source folder in a core crate that is mutation-tested as a unit.
#[derive(PartialEq, Debug)]
pub(super) struct Area {
    /// The crate's folder, relative to `core/`.
    crate_folder: &'static str,
    /// Path below the crate's `src/`.
    folder: &'static str,
}

/// The areas to mutate: state machines, policies and checkers. A subfolder is listed before its parent, and its files belong only to the subfolder's
/// area.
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
        Self { crate_folder: member, folder }
    }

    /// Returns the name of the area's Cargo package.
    pub(super) fn package(&self) -> String {
        format!("netsplit-{}", self.crate_folder)
    }

    /// Returns the `src/` folder of the area's crate, relative to the workspace.
    fn source_folder(&self) -> String {
        format!("core/{}/src/", self.crate_folder)
    }

    /// Returns the path prefix of the area's unit tests.
    pub(super) fn unit_test_prefix(&self) -> String {
        let separator = if self.crate_folder == "scenario" { "" } else { "::" };
        self.folder.replace('/', "::") + separator
    }

    /// The Cargo options that select the area's integration tests, if any.
    pub(super) fn integration_test_options(&self) -> &'static [&'static str] {
        match self.crate_folder {
            "scenario" => &["--cargo-arg=--package=netsplit-labs", "--cargo-arg=--test=labs"],
            _ => &[],
        }
    }

    /// The area's name, usable as a folder name.
    pub(super) fn name(&self) -> String {
        self.folder.replace('/', "-")
    }

    fn contains_path(&self, path: &str) -> bool {
        path.strip_prefix(self.folder).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    }

    fn all_files(&'static self) -> FileSet {
        FileSet { area: self, glob: format!("{}{}/**/*.rs", self.source_folder(), self.folder) }
    }
}

/// The files that are mutated together.
#[derive(PartialEq, Debug)]
pub(super) struct FileSet {
    pub(super) area: &'static Area,
    /// A glob that matches the files.
    pub(super) glob: String,
}

impl FileSet {
    /// Returns the cargo-mutants options that select these files.
    pub(super) fn file_options(&self) -> Vec<String> {
        let mut options = vec!["--file".to_string(), self.glob.clone()];
        for other_area in AREAS.iter().filter(|area| *area != self.area) {
            if self.area.contains_path(other_area.folder) {
                options.extend(["--exclude".to_string(), other_area.all_files().glob]);
            }
        }
        options
    }
}

/// Resolves area names or paths from the command line. The default is all areas.
pub(super) fn resolve_selectors(selectors: &[String]) -> TaskResult<Vec<FileSet>> {
    if selectors.is_empty() {
        return Ok(AREAS.iter().map(Area::all_files).collect());
    }
    let parts: TaskResult<Vec<Vec<FileSet>>> =
        selectors.iter().map(|selector| resolve_selector(selector)).collect();
    Ok(parts?.into_iter().flatten().collect())
}

/// Resolves one selector to an area and its nested areas, or to a folder or file within an area.
fn resolve_selector(selector: &str) -> TaskResult<Vec<FileSet>> {
    let relative_path = |area: &Area| {
        selector.strip_prefix(&area.source_folder()).filter(|path| area.contains_path(path))
    };
    let path = AREAS.iter().find_map(relative_path).unwrap_or(selector);
    let path = path.trim_end_matches('/');
    if let Some(parent_area) = AREAS.iter().find(|area| area.folder == path) {
        let areas = AREAS.iter().filter(|area| parent_area.contains_path(area.folder));
        return Ok(areas.map(Area::all_files).collect());
    }
    let area = AREAS.iter().find(|area| area.contains_path(path));
    let area = area.ok_or_else(|| unknown_area_error(selector))?;
    let is_file = Path::new(path).extension().is_some();
    let glob_suffix = if is_file { "" } else { "/**/*.rs" };
    let files = format!("{}{path}{glob_suffix}", area.source_folder());
    Ok(vec![FileSet { area, glob: files }])
}

fn unknown_area_error(selector: &str) -> String {
    let folders: Vec<&str> = AREAS.iter().map(|area| area.folder).collect();
    format!("`{selector}` is neither one of {} nor lies in one of them", folders.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(selector: &str) -> Vec<(&'static str, String)> {
        let parts = resolve_selector(selector).expect("it is there");
        let pairs = parts.into_iter().map(|part| (part.area.folder, part.glob));
        pairs.collect()
    }

    #[test]
    fn an_area_is_a_folder_and_a_file_belongs_to_its_area() {
        for (selector, area, expected) in [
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
            assert_eq!(files(selector), [(area, expected.to_string())], "{selector}");
        }
    }

    #[test]
    fn every_area_is_a_folder_of_its_package() {
        for area in &AREAS {
            let sources = crate::paths::root().join(area.source_folder());
            assert!(sources.join(area.folder).is_dir(), "{area:?}");
            let manifest = std::fs::read_to_string(sources.with_file_name("Cargo.toml"));
            let name = format!("name = \"{}\"", area.package());
            assert!(manifest.expect("a manifest").contains(&name), "{area:?}");
        }
    }

    #[test]
    fn nested_areas_are_not_mutated_twice() {
        let parts = resolve_selector("verdicts").expect("it is an area");
        let options: Vec<_> = parts.iter().map(|part| part.file_options().join(" ")).collect();
        let nested_glob = "core/checker/src/verdicts/linearizability/**/*.rs";
        let parent_options =
            format!("--file core/checker/src/verdicts/**/*.rs --exclude {nested_glob}");
        assert_eq!(options, [format!("--file {nested_glob}"), parent_options]);
    }

    #[test]
    fn a_path_outside_every_area_is_rejected() {
        let error = resolve_selector("core/engine/src/kernel").unwrap_err();
        assert!(error.starts_with("`core/engine/src/kernel` is neither one of replication, "));
    }
}
