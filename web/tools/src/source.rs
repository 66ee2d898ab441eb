//! Lossless edits of the scenario text in the page's editor.

use netsplit_formats::input;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// Edits `text` so that it parses to the scenario `after_json`, preserving its comments, key order and format.
///
/// # Errors
/// If either argument does not parse or the edit cannot be made in place.
#[wasm_bindgen(js_name = updateSource, skip_typescript)]
pub fn update_source(text: &str, after_json: &str) -> Result<String, String> {
    input::update_source(text, &parse_document(after_json)?).map_err(|refusal| refusal.problem)
}

/// A scenario as compact YAML.
///
/// # Errors
/// If `json` does not parse.
#[wasm_bindgen(js_name = printSource, skip_typescript)]
pub fn print_source(json: &str) -> Result<String, String> {
    Ok(input::print_source(&parse_document(json)?))
}

/// Maps a JSON array of issue paths to a JSON array of `[from, to]` offsets in UTF-16 code units. See [`input::locate_paths`].
///
/// # Errors
/// If `paths_json` is not an array of strings.
#[wasm_bindgen(js_name = locateIssues, skip_typescript)]
pub fn locate_issues(text: &str, paths_json: &str) -> Result<String, String> {
    let paths: Vec<String> = serde_json::from_str(paths_json).map_err(|error| error.to_string())?;
    let utf16_offset = |at: usize| text[..at].encode_utf16().count();
    let ranges = input::locate_paths(text, &paths).into_iter();
    let ranges = ranges.map(|range| json!([utf16_offset(range.start), utf16_offset(range.end)]));
    Ok(ranges.collect::<Value>().to_string())
}

fn parse_document(json: &str) -> Result<Document, String> {
    Document::parse(json).map_err(|issues| issues.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn offsets_count_utf16_code_units() {
        let text = "# \u{1f600}\u{e9}\nv: 1\n";
        assert_eq!(locate_issues(text, r#"["v"]"#).unwrap(), "[[6,10]]");
    }
}
