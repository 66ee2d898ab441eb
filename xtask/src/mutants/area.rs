//! Scope of the changes: areas of the core, or files in them.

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

/// Code that could run in production, or that judges: machines, policies, verdicts. A folder comes before its parent, and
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

    /// The options that add its tests, if they are no unit tests.
    pub(super) fn test_binary(&self) -> &'static [&'static str] {
        match self.member {
            "scenario" => &[
                "--cargo-arg=--package=netsplit-model",
                "--cargo-arg=--test=model",
            ],
            _ => &[],
        }
    }

    /// Its name as part of a path.
    pub(super) fn name(&self) -> String {
        self.folder.replace('/', "-")
    }

    fn holds(&self, path: &str) -> bool {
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

/// Part that is processed in one pass.
#[derive(PartialEq, Debug)]
pub(super) struct Part {
    /// Its area.
    pub(super) area: &'static Area,
    /// Pattern of its files.
    pub(super) files: String,
}

impl Part {
    /// The options that select its files.
    pub(super) fn selection(&self) -> Vec<String> {
        let mut options = vec!["--file".to_string(), self.files.clone()];
        for inner in AREAS.iter().filter(|area| *area != self.area) {
            if self.area.holds(inner.folder) {
                options.extend(["--exclude".to_string(), inner.part().files]);
            }
        }
        options
    }
}

/// The parts named by a person, by name or by path; all areas if there are none.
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
            .filter(|path| area.holds(path))
    };
    let path = AREAS.iter().find_map(relative).unwrap_or(wanted);
    let path = path.trim_end_matches('/');
    if let Some(outer) = AREAS.iter().find(|area| area.folder == path) {
        let areas = AREAS.iter().filter(|area| outer.holds(area.folder));
        return Ok(areas.map(Area::part).collect());
    }
    let area = AREAS.iter().find(|area| area.holds(path));
    let area = area.ok_or_else(|| refusal(wanted))?;
    let is_file = Path::new(path).extension().is_some();
    let below = if is_file { "" } else { "/**/*.rs" };
    let files = format!("{}{path}{below}", area.sources());
    Ok(vec![Part { area, files }])
}

fn refusal(wanted: &str) -> String {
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
            let sources = crate::places::root().join(area.sources());
            assert!(sources.join(area.folder).is_dir(), "{area:?}");
            let manifest = std::fs::read_to_string(sources.with_file_name("Cargo.toml"));
            let name = format!("name = \"{}\"", area.package());
            assert!(manifest.expect("a manifest").contains(&name), "{area:?}");
        }
    }

    #[test]
    fn nothing_is_looked_at_twice() {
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
    fn what_is_no_machine_and_no_checker_is_refused() {
        let refused = found("core/engine/src/kernel").unwrap_err();
        assert!(refused.starts_with("`core/engine/src/kernel` is neither one of replication, "));
    }
}
