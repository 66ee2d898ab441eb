//! Freezes a release: its engine, digests and labs, read from its commit. Of its labs, only the differences from the release before are stored.

use std::collections::BTreeSet;
use std::fs;
use std::process::Command;

use netsplit_scenario::editing::apply;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::{ControlState, Document, Widget, controls};
use serde_json::{Map, Value, json};

use super::{delta, release};

const LABS_FOLDER: &str = "core/labs/presets";

#[test]
#[ignore = "writes files; run it once for each release, as compatibility.rs describes"]
fn freeze() {
    let name = std::env::var("RELEASE").expect("RELEASE names the tag or commit to freeze");
    let is_new = release::all().iter().all(|release| release.name != name);
    assert!(is_new, "{name} is frozen already");
    let git_show = |path: &str| git(&["show", &format!("{name}:{path}")]);
    let source = git_show("core/engine/src/lib.rs");
    let (_, after) = source.split_once("ENGINE: &str = \"").expect("ENGINE");
    let (engine, _) = after.split_once('"').expect("the end of ENGINE");

    let previous = release::all().pop().expect("a release is frozen");
    let previous_rows = previous.lab_rows();
    let mut labs = String::new();
    for file in git(&["ls-tree", "-r", "--name-only", &name, LABS_FOLDER]).lines() {
        let row = frozen_lab_row(&Document::parse(&git_show(file)).expect("a lab is a scenario"));
        let id = &row["scenario"]["id"];
        let old =
            previous_rows.iter().find(|old| old["scenario"]["id"] == *id).unwrap_or(&Value::Null);
        if *old != row {
            labs.extend([json!([id, delta::between(old, &row)]).to_string(), "\n".to_owned()]);
        }
    }

    let folder = release::releases_folder().join(&name);
    let index = release::releases_folder().join("index.txt");
    fs::create_dir_all(&folder).expect("the folder can be created");
    for (file, text) in [
        (folder.join(release::LAB_CHANGES), labs),
        (release::releases_folder().join(release::DIGESTS), git_show("tests/suites/digests.txt")),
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

/// A lab, as one line of `labs.jsonl` has it.
fn frozen_lab_row(document: &Document) -> Value {
    let mut values = Map::new();
    for control in controls(document, document) {
        let is_runnable = |text: &String| {
            let mut changed = document.clone();
            apply(&mut changed, &control.name, text).is_ok() && runner::plan(&changed).is_ok()
        };
        let accepted_values: BTreeSet<String> =
            sample_values(&control).into_iter().filter(is_runnable).collect();
        values.insert(control.name, accepted_values.into_iter().collect());
    }
    let story_steps = document.get("story.tries").and_then(Value::as_array);
    json!({ "controls": values, "tries": story_steps.map_or(0, Vec::len), "scenario": document.value() })
}

/// The default of a control, and every option or both ends of its range.
fn sample_values(control: &ControlState) -> Vec<String> {
    let mut values = match &control.editor {
        Widget::Slider { kind, min, max, .. } => vec![kind.print(*min), kind.print(*max)],
        Widget::Choice { options } | Widget::Several { options } => options.clone(),
        Widget::Flag => vec!["true".to_owned(), "false".to_owned()],
        Widget::Part => vec!["default".to_owned()],
        Widget::Text => Vec::new(),
    };
    values.push(control.text.clone());
    values.extend(control.optional.then(|| "none".to_owned()));
    values
}
