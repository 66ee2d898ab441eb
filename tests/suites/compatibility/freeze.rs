//! Freezes a release: its engine, digests and labs, read from its commit.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use netsplit_core::experiment;
use netsplit_core::scenario::{ControlState, Document, Editor, apply, controls};
use serde_json::{Map, Value, json};

use super::release;

/// Parts of a lab that are mostly prose. They are kept only where they use a field that no earlier lab of the release uses,
/// or where the lab needs them: a call may be made only under an option of a control.
const PROSE_SECTIONS: [&str; 3] = ["controls", "claims", "story"];

/// The file with `ENGINE` and the folder of labs, for a core of several crates and for a core of one.
const REPOSITORY_LAYOUTS: [(&str, &str); 2] =
    [("core/engine/src/lib.rs", "core/model/presets"), ("core/src/lib.rs", "core/presets")];

#[test]
#[ignore = "writes files; run it once for each release, as compatibility.rs describes"]
fn freeze() {
    let name = std::env::var("RELEASE").expect("RELEASE names the tag or commit to freeze");
    let is_new = release::all().iter().all(|release| release.name != name);
    assert!(is_new, "{name} is frozen already");
    let git_show = |path: &str| git(&["show", &format!("{name}:{path}")]);
    let list_files = |path: &str| git(&["ls-tree", "-r", "--name-only", &name, path]);
    let layout = REPOSITORY_LAYOUTS.into_iter().find(|(_, labs)| !list_files(labs).is_empty());
    let (engine_file, labs_folder) = layout.expect("the commit has labs in one of LAYOUTS");
    let source = git_show(engine_file);
    let (_, after) = source.split_once("ENGINE: &str = \"").expect("ENGINE");
    let (engine, _) = after.split_once('"').expect("the end of ENGINE");

    let mut fields = BTreeSet::new();
    let mut labs = String::new();
    for file in list_files(labs_folder).lines() {
        let document = Document::parse(&git_show(file)).expect("a lab is a scenario");
        labs += &frozen_lab_row(&document, &mut fields).to_string();
        labs.push('\n');
    }

    let (folder, index) =
        (release::releases_folder().join(&name), release::releases_folder().join("index.txt"));
    fs::create_dir_all(&folder).expect("the folder can be created");
    for (file, text) in [
        (folder.join("labs.jsonl"), labs),
        (folder.join("digests.txt"), git_show("tests/suites/digests.txt")),
        (index.clone(), format!("{}{name} {engine}\n", release::read_file(&index))),
    ] {
        fs::write(file, text).expect("the file can be written");
    }
}

fn git(arguments: &[&str]) -> String {
    let mut command = Command::new("git");
    command.current_dir(release::repository_root()).args(arguments);
    let output = command.output().expect("git is installed");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "git {arguments:?}: {stderr}");
    String::from_utf8(output.stdout).expect("the output of git is UTF-8")
}

/// One line of `labs.jsonl`. `fields` holds the prose fields that earlier lines use.
fn frozen_lab_row(document: &Document, fields: &mut BTreeSet<String>) -> Value {
    let mut values = Map::new();
    for control in controls(document, document) {
        let is_runnable = |text: &String| {
            let mut changed = document.clone();
            apply(&mut changed, &control.name, text).is_ok() && experiment::plan(&changed).is_ok()
        };
        let accepted_values: BTreeSet<String> =
            sample_values(&control).into_iter().filter(is_runnable).collect();
        values.insert(control.name, accepted_values.into_iter().collect());
    }
    let story_steps = document.get("story.tries").and_then(Value::as_array);
    let mut scenario = document.value().as_object().expect("an object").clone();
    let known_field_count = fields.len();
    for part in PROSE_SECTIONS {
        collect_fields(part, scenario.get(part).unwrap_or(&Value::Null), fields);
    }
    let mut trimmed_json = scenario.clone();
    trimmed_json.retain(|name, _| !PROSE_SECTIONS.contains(&name.as_str()));
    let trimmed_document =
        Document::from_value(Value::Object(trimmed_json.clone())).expect("it has a version");
    if fields.len() == known_field_count && experiment::plan(&trimmed_document).is_ok() {
        scenario = trimmed_json;
    }
    json!({ "controls": values, "tries": story_steps.map_or(0, Vec::len), "scenario": scenario })
}

/// The default of a control, and every option or both ends of its range.
fn sample_values(control: &ControlState) -> Vec<String> {
    let mut values = match &control.editor {
        Editor::Slider { kind, min, max, .. } => vec![kind.print(*min), kind.print(*max)],
        Editor::Choice { options } | Editor::Several { options } => options.clone(),
        Editor::Flag => vec!["true".to_owned(), "false".to_owned()],
        Editor::Part => vec!["default".to_owned()],
        Editor::Text => Vec::new(),
    };
    values.push(control.text.clone());
    values.extend(control.optional.then(|| "none".to_owned()));
    values
}

/// Adds the path of every field below a value. The keys of a `set` are data, not fields.
fn collect_fields(path: &str, value: &Value, fields: &mut BTreeSet<String>) {
    fields.insert(path.to_owned());
    for item in value.as_array().into_iter().flatten() {
        collect_fields(path, item, fields);
    }
    for (name, field) in value.as_object().into_iter().flatten() {
        let child_value = if name == "set" { &Value::Null } else { field };
        collect_fields(&format!("{path}.{name}"), child_value, fields);
    }
}
