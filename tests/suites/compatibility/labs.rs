//! Released labs: their scenarios still run, and every link to them still applies.

use std::collections::BTreeSet;

use netsplit_base::params::{Field, Issues};
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{Document, controls};
use netsplit_session::session::Source;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::release::{self, FrozenLab, Release};

/// Saved files are the page's only stored scenarios: it keeps no drafts in browser storage.
#[test]
#[ignore = "slow: cargo xtask test"]
fn released_scenarios_open_whole_as_files() {
    for release in release::all() {
        for lab in release.labs() {
            let file = Source::File { name: lab.file.clone(), text: lab.document.pretty() };
            let opened = file.open();
            let opened =
                opened.unwrap_or_else(|issues| panic!("{}:{}: {issues}", release.name, lab.file));
            assert_eq!(opened.first.0.text(), lab.document.text(), "{}", lab.file);
        }
    }
}

/// Revisions serve links and blocks only. `--set` and the JavaScript option `set` name the controls of the current lab.
#[test]
fn released_lab_ids_and_control_names_are_in_the_current_labs() {
    for lab in release::all().iter().flat_map(Release::labs) {
        let id = &lab.id;
        let preset = presets::find(id).unwrap_or_else(|| panic!("the released lab {id} must stay"));
        let current_controls = controls(&preset.document(), &preset.document());
        for (name, _) in &lab.controls {
            assert!(
                current_controls.iter().any(|control| control.name == *name),
                "{id}: the released control \"{name}\" must keep its name; its label may change"
            );
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn released_links_apply_to_their_labs() {
    let releases = release::all();
    let mut failures = Vec::new();
    for release in &releases {
        let same_engine =
            releases.iter().rfind(|other| other.engine_version == release.engine_version);
        let last_release = same_engine.unwrap_or(release);
        let failure = |lab: &FrozenLab| {
            let link_problems = broken_links(lab, release.engine_version, &Link::follow);
            (!link_problems.is_empty())
                .then(|| revision_instructions(lab, release, last_release, &link_problems))
        };
        failures.par_extend(release.labs().par_iter().filter_map(failure));
    }
    assert!(failures.is_empty(), "\n{}", failures.join("\n"));
}

/// Says how to add a revision. `last` is the last release with the same engine as `release`.
fn revision_instructions(
    lab: &FrozenLab,
    release: &Release,
    last: &Release,
    broken: &[String],
) -> String {
    let id = &lab.id;
    let engine = release.engine_version;
    let engine_bump_hint = if engine == release::current_engine() {
        "  and raise ENGINE in core/engine/src/lib.rs, so that new links get the new lab.\n"
    } else {
        ""
    };
    format!(
        "Links to the lab {id} from release {} no longer apply ({} findings):\n    {}\n  \
         Undo the change, or keep the released lab as a revision:\n    \
         mkdir -p core/labs/revisions && git show {}:{}/{} > core/labs/revisions/{id}.e{engine}.json\n  \
         then add the line `\"{id}\" @ {engine},` to REVISIONS in core/labs/src/presets/revisions.rs\n{engine_bump_hint}",
        release.name,
        broken.len(),
        broken[..broken.len().min(5)].join("\n    "),
        last.name,
        last.labs_folder(),
        lab.file,
    )
}

type LinkOpener<'a> = &'a dyn Fn(&str) -> Result<Link, Issues>;

/// Everything that a link to a released lab could name and that no longer applies.
fn broken_links(lab: &FrozenLab, engine: u32, follow: LinkOpener<'_>) -> Vec<String> {
    let open = |setting: &str| {
        let link = follow(&format!("?lab={}&e={engine}&{setting}", lab.id))?;
        runner::plan(&link.document).map(|_| link.document)
    };
    let opened = match open("") {
        Ok(document) => document,
        Err(issues) => return vec![issues.to_string()],
    };
    let mut settings = Vec::new();
    for (name, values) in &lab.controls {
        settings.extend(values.iter().map(|value| format!("{name}={}", percent_encode(value))));
    }
    settings.extend((lab.step_count > 0).then(|| format!("step={}", lab.step_count)));
    let refusal_for = |setting: &String| Some(format!("{setting}: {}", open(setting).err()?));
    let before = addressable_names(&lab.document);
    let now = addressable_names(&opened);
    let gone = before.difference(&now).map(|name| format!("{name} is gone"));
    let refused = settings.iter().filter_map(refusal_for);
    refused.chain(gone).chain(moved_faults(&lab.document, &opened)).collect()
}

fn percent_encode(value: &str) -> String {
    value.replace('%', "%25").replace('+', "%2B").replace('&', "%26").replace('#', "%23")
}

/// The parameter paths of a scenario, and the processes and calls that interventions and `select=` can name.
fn addressable_names(document: &Document) -> BTreeSet<String> {
    let mut parameters = Vec::new();
    document.scenario().expect("a lab is valid").list("", &mut parameters);
    let is_prose =
        |path: &str| ["controls", "claims", "story"].iter().any(|part| path.starts_with(part));
    let paths = parameters.into_iter().map(|(path, _)| path);
    // Faults are compared by `moved_faults`: their paths change when they gain a name.
    let paths = paths.filter(|path| !is_prose(path) && !path.starts_with("faults."));
    let plan = runner::plan(document).expect("a lab runs");
    let topology = &plan.shape.topology;
    let processes = topology.processes.iter().map(|process| format!("process {}", process.name));
    let calls = topology.routes.iter().map(|route| format!("call {}", route.name));
    paths.map(|path| format!("path {path}")).chain(processes).chain(calls).collect()
}

/// Links name a fault by its index or by its name, so each must keep its index, name and kind.
fn moved_faults(before: &Document, now: &Document) -> Vec<String> {
    let faults = before.get("faults").and_then(Value::as_array);
    let mut moved = Vec::new();
    for index in 0..faults.map_or(0, Vec::len) {
        for field in ["fault", "name"] {
            let path = format!("faults.{index}.{field}");
            if let Some(value) = before.get(&path).filter(|value| now.get(&path) != Some(value)) {
                moved.push(format!("{path} is no longer {value}"));
            }
        }
    }
    moved
}

#[test]
fn each_kind_of_breaking_change_is_found_and_a_revision_fixes_it() {
    let mut labs = release::all()[1].labs().into_iter();
    let lab = labs.find(|lab| lab.id == "start").expect("the first lab");
    let released = super::revisions::released_start_lab();
    let pause =
        json!({ "name": "crash", "fault": "pause", "at": "1s", "lasts": "1s", "target": "db" });
    // A narrower slider breaks no link, because values beyond its ends are accepted. A list of options does.
    let choice = json!({ "name": "rate", "label": "Rate", "options": [
        { "name": "10/s", "set": { "workload.users.rate": "10/s" } }
    ] });
    for (path, value, finding) in [
        ("controls.0", choice, "rate=600/s: "),
        ("controls.0.name", json!("load"), "rate=10/s: "),
        ("nodes.app.replicas", json!(2), "process app/3 is gone"),
        ("objectives", json!([]), "path objectives.0.want is gone"),
        ("faults.0", pause, "faults.0.fault is no longer \"crash\""),
        ("story.tries", json!(["One."]), "step=3: "),
    ] {
        let mut changed = released.clone();
        changed.set(path, value).expect("the lab has this path");
        let broken_links_with = |revisions: &[(u32, Document)]| {
            let follow = |text: &str| Link::follow_with(text, |_| Ok(changed.clone()), revisions);
            broken_links(&lab, 1, &follow)
        };
        let problems = broken_links_with(&[]);
        assert!(
            problems.iter().any(|problem| problem.starts_with(finding)),
            "{path}: {problems:?}"
        );
        assert_eq!(broken_links_with(&[(1, released.clone())]), [""; 0], "{path}");
    }
}
