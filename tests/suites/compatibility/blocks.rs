//! The Markdown blocks of every release still resolve to the same embed.

use netsplit_formats::block::{Block, Source};
use netsplit_labs::presets;
use serde_json::{Value, json};

use super::release;

/// Checks one line of `blocks.jsonl`. It lists only the properties that its block sets.
fn check_frozen_block(frozen: &Value) {
    let text = frozen["block"].as_str().unwrap();
    let block = Block::parse(text).unwrap_or_else(|errors| panic!("{text}: {errors:?}"));
    let source = match block.source() {
        Source::Lab(id) => presets::find(id).unwrap().text,
        _ => frozen["source"].as_str().unwrap_or_default(),
    };
    let resolved = block.resolve(source, &[]).unwrap_or_else(|errors| panic!("{text}: {errors:?}"));
    let link = &resolved.link;
    super::views::assert_round_trip(link);
    let expectations: Vec<_> = resolved.cases.iter().map(|case| case.expectations.len()).collect();
    let designs = resolved.variants.iter();
    let designs: Vec<_> = designs.map(|design| (&design.name, &design.settings)).collect();
    let actual = json!({
        "designs": designs, "hide": resolved.hide, "max_height": resolved.max_height,
        "title": resolved.title, "height": resolved.height, "steps": resolved.steps, "expectations": expectations,
        "seed": link.seed, "at": link.at.map(|at| at as u64),
    });
    for (key, value) in actual.as_object().unwrap() {
        assert!(frozen[key].is_null() || frozen[key] == *value, "{text}: {key} is {value}");
    }
    for (name, value) in frozen["view"].as_object().into_iter().flatten() {
        let pair = (name.clone(), value.as_str().unwrap().to_owned());
        assert!(link.view.contains(&pair), "{text}: {name} in {:?}", link.view);
    }
    for (path, value) in frozen["values"].as_object().into_iter().flatten() {
        assert_eq!(link.document.get(path), Some(value), "{text}");
    }
}

#[test]
fn released_blocks_resolve() {
    let folders = std::fs::read_dir(release::releases_folder()).unwrap();
    let files = folders.map(|folder| folder.unwrap().path().join("blocks.jsonl"));
    let lines: String =
        files.filter(|file| file.exists()).map(|file| release::read_file(&file)).collect();
    assert!(lines.lines().count() >= 10);
    for line in lines.lines() {
        check_frozen_block(&serde_json::from_str(line).unwrap());
    }
}
