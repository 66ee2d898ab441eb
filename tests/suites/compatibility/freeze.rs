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
const PROSE: [&str; 3] = ["controls", "claims", "story"];

/// The file with `ENGINE` and the folder of labs, for a core of several crates and for a core of one.
const LAYOUTS: [(&str, &str); 2] = [
    ("core/engine/src/lib.rs", "core/model/presets"),
    ("core/src/lib.rs", "core/presets"),
];

#[test]
#[ignore = "writes files; run it once for each release, as compatibility.rs describes"]
fn freeze() {
    let name = std::env::var("RELEASE").expect("RELEASE names the tag or commit to freeze");
    let is_new = release::all().iter().all(|release| release.name != name);
    assert!(is_new, "{name} is frozen already");
    let show = |path: &str| git(&["show", &format!("{name}:{path}")]);
    let list = |path: &str| git(&["ls-tree", "-r", "--name-only", &name, path]);
    let layout = LAYOUTS.into_iter().find(|(_, labs)| !list(labs).is_empty());
    let (engine_file, labs_folder) = layout.expect("the commit has labs in one of LAYOUTS");
    let source = show(engine_file);
    let (_, after) = source.split_once("ENGINE: &str = \"").expect("ENGINE");
    let (engine, _) = after.split_once('"').expect("the end of ENGINE");

    let mut fields = BTreeSet::new();
    let mut labs = String::new();
    for file in list(labs_folder).lines() {
        let document = Document::parse(&show(file)).expect("a lab is a scenario");
        labs += &row(&document, &mut fields).to_string();
        labs.push('\n');
    }

    let (folder, index) = (
        release::folder().join(&name),
        release::folder().join("index.txt"),
    );
    fs::create_dir_all(&folder).expect("the folder can be created");
    for (file, text) in [
        (folder.join("labs.jsonl"), labs),
        (folder.join("digests.txt"), show("tests/suites/digests.txt")),
        (
            index.clone(),
            format!("{}{name} {engine}\n", release::read(&index)),
        ),
    ] {
        fs::write(file, text).expect("the file can be written");
    }
}

fn git(arguments: &[&str]) -> String {
    let mut command = Command::new("git");
    command.current_dir(release::repository()).args(arguments);
    let output = command.output().expect("git is installed");
    let complaint = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "git {arguments:?}: {complaint}");
    String::from_utf8(output.stdout).expect("the output of git is UTF-8")
}

/// One line of `labs.jsonl`. `fields` holds the prose fields that earlier lines use.
fn row(document: &Document, fields: &mut BTreeSet<String>) -> Value {
    let mut values = Map::new();
    for control in controls(document, document) {
        let runs = |text: &String| {
            let mut changed = document.clone();
            apply(&mut changed, &control.name, text).is_ok() && experiment::plan(&changed).is_ok()
        };
        let accepted: BTreeSet<String> = values_of(&control).into_iter().filter(runs).collect();
        values.insert(control.name, accepted.into_iter().collect());
    }
    let tries = document.get("story.tries").and_then(Value::as_array);
    let mut scenario = document.value().as_object().expect("an object").clone();
    let known = fields.len();
    for part in PROSE {
        collect_fields(part, scenario.get(part).unwrap_or(&Value::Null), fields);
    }
    let mut short = scenario.clone();
    short.retain(|name, _| !PROSE.contains(&name.as_str()));
    let shortened = Document::from_value(Value::Object(short.clone())).expect("it has a version");
    if fields.len() == known && experiment::plan(&shortened).is_ok() {
        scenario = short;
    }
    json!({ "controls": values, "tries": tries.map_or(0, Vec::len), "scenario": scenario })
}

/// The default of a control, and every option or both ends of its range.
fn values_of(control: &ControlState) -> Vec<String> {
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
        let below = if name == "set" { &Value::Null } else { field };
        collect_fields(&format!("{path}.{name}"), below, fields);
    }
}
