//! Compares each sample picture with its golden file. Run `UPDATE_GOLDEN=1 cargo test` to accept changes.

use std::path::PathBuf;
use std::{env, fs};

use crate::samples;
use netsplit_picture::scene::Scene;
use netsplit_picture::svg;

/// Diagrams whose SVG is too large to review as a golden file. The property tests cover them.
const OVERSIZED_DIAGRAMS: [&str; 4] = ["fifty", "fifty-down", "crowd-60-down", "fan-out-down"];

fn check_golden_file(name: &str, scene: &Scene) -> Result<(), String> {
    let path =
        PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/golden").join(format!("{name}.svg"));
    let actual = svg::to_text(scene);
    if env::var_os("UPDATE_GOLDEN").is_some() {
        return fs::write(&path, actual).map_err(|error| format!("{name}: {error}"));
    }
    let expected = fs::read_to_string(&path).map_err(|error| format!("{name}: {error}"))?;
    let first_difference = expected.lines().zip(actual.lines()).find(|(a, b)| a != b);
    match first_difference {
        _ if expected == actual => Ok(()),
        Some((old_line, new_line)) => {
            Err(format!("{name} changed\n  from {old_line}\n  to   {new_line}"))
        }
        None => Err(format!("{name} became longer or shorter")),
    }
}

#[test]
fn samples_match_their_golden_files() {
    let scenes =
        [samples::diagrams(), samples::charts(), samples::stretches::time_range_scenes()].concat();
    let mismatches: Vec<String> = scenes
        .iter()
        .filter(|(name, _)| !OVERSIZED_DIAGRAMS.contains(name))
        .filter_map(|(name, scene)| check_golden_file(name, scene).err())
        .collect();
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}
