//! Resolves the `netsplit` blocks of a document for the `<netsplit-lab>` element.

use netsplit_formats::block::revision::{block_revisions, with_engine};
use netsplit_formats::block::{Block, BlockError, Source, variant_json};
use netsplit_labs::presets::{self, Revision};
use netsplit_session::message_fault::opening::block_address;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// Resolves a block to JSON: a `Block` of `web/element/protocol.d.ts`, `{ errors }` or `{ needs }`.
///
/// `needs` names a `src` file, or a `lab` and its `revisions`. Call again with their texts as `sources`, or with `lab_ids` if they could not be loaded.
/// `engine` is the element's attribute `e`.
#[wasm_bindgen(js_name = resolveBlock, skip_typescript)]
pub fn resolve_block(
    text: &str,
    engine: Option<u32>,
    sources: Option<Vec<String>>,
    lab_ids: Option<Vec<String>>,
) -> String {
    let error_to_json = |error: &BlockError| json!({ "line": error.line, "column": error.column, "message": error.message });
    resolve(text, engine, &sources.unwrap_or_default(), lab_ids)
        .unwrap_or_else(
            |errors| json!({ "errors": errors.iter().map(error_to_json).collect::<Value>() }),
        )
        .to_string()
}

fn resolve(
    text: &str,
    engine: Option<u32>,
    sources: &[String],
    lab_ids: Option<Vec<String>>,
) -> Result<Value, Vec<BlockError>> {
    let mut block = Block::parse(text)?;
    if let Some(engine) = engine {
        block = with_engine(&block, engine);
    }
    let resolved = match (block.source(), sources.split_first(), lab_ids) {
        (Source::Lab(id), None, None) => {
            let revisions: Value =
                block_revisions(&block).iter().map(Revision::file_name).collect();
            return Ok(json!({ "needs": { "lab": id, "revisions": revisions } }));
        }
        (Source::File(path), None, None) => return Ok(json!({ "needs": { "src": path } })),
        (Source::Lab(id), None, Some(ids)) if !ids.is_empty() && !ids.contains(id) => {
            return Err(block.source_error(presets::unknown(id, ids.iter().map(String::as_str))));
        }
        (Source::Lab(name) | Source::File(name), None, Some(_)) => {
            return Err(block.source_error(format!("could not load \"{name}\"")));
        }
        (_, Some((source, revisions)), _) => block.resolve(source, revisions)?,
        (_, None, _) => block.resolve("", &[])?,
    };
    Ok(json!({
        "link": block_address(&block, &resolved.link),
        "title": resolved.title,
        "height": resolved.height,
        "phoneHeight": resolved.phone_height,
        "maxHeight": resolved.max_height,
        "hide": resolved.hide,
        "designs": resolved.variants.iter().map(variant_json).collect::<Value>(),
        "steps": resolved.steps,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_asks_for_its_source_then_resolves() {
        let needs = |engine| resolve_block("lab: double-spend", engine, None, None);
        assert_eq!(
            needs(Some(4)),
            r#"{"needs":{"lab":"double-spend","revisions":["double-spend.e4.json"]}}"#
        );
        assert_eq!(needs(Some(5)), r#"{"needs":{"lab":"double-spend","revisions":[]}}"#);
        let lab = vec![presets::first().text.to_owned()];
        assert!(
            resolve_block("lab: start", None, Some(lab), None).contains(r#""link":"?lab=start&e="#)
        );
    }

    #[test]
    fn an_unknown_lab_differs_from_a_failed_download() {
        let error = |text| {
            resolve(text, None, &[], Some(vec!["start".to_owned()])).unwrap_err()[0].to_string()
        };
        assert!(error("lab: strat").ends_with("did you mean `start`?"));
        assert_eq!(error("\nlab: start"), "line 2: lab: could not load \"start\"");
    }
}
