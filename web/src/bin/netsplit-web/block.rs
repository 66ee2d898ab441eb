//! Resolves the `netsplit` blocks of a document for the `<netsplit-lab>` element.

use netsplit_formats::block::{Block, BlockError, Source, Variant};
use netsplit_model::presets;
use serde_json::{Value, json};
use wasm_bindgen::prelude::wasm_bindgen;

/// Resolves a block to JSON: a `Block` of `web/element/protocol.d.ts`, `{ errors }` or `{ needs }`.
///
/// `needs` names a `lab` or a `src` file. Call again with its text as `source`, or with `lab_ids` if it could not be loaded.
#[wasm_bindgen(js_name = resolveBlock, skip_typescript)]
pub fn resolve_block(text: &str, source: Option<String>, lab_ids: Option<Vec<String>>) -> String {
    let error_to_json = |error: &BlockError| json!({ "line": error.line, "column": error.column, "message": error.message });
    resolve(text, source, lab_ids)
        .unwrap_or_else(
            |errors| json!({ "errors": errors.iter().map(error_to_json).collect::<Value>() }),
        )
        .to_string()
}

fn resolve(
    text: &str,
    source: Option<String>,
    lab_ids: Option<Vec<String>>,
) -> Result<Value, Vec<BlockError>> {
    let block = Block::parse(text)?;
    let resolved = match (block.source(), source, lab_ids) {
        (Source::Lab(id), None, None) => return Ok(json!({ "needs": { "lab": id } })),
        (Source::File(path), None, None) => return Ok(json!({ "needs": { "src": path } })),
        (Source::Lab(id), None, Some(ids)) if !ids.is_empty() && !ids.contains(id) => {
            return Err(block.source_error(presets::unknown(id, ids.iter().map(String::as_str))));
        }
        (Source::Lab(name) | Source::File(name), None, Some(_)) => {
            return Err(block.source_error(format!("could not load \"{name}\"")));
        }
        (_, source, _) => block.resolve(&source.unwrap_or_default())?,
    };
    let variant_to_json =
        |variant: &Variant| json!([variant.name, variant.settings, variant.fixed]);
    Ok(json!({
        "link": resolved.link.address(),
        "title": resolved.title,
        "height": resolved.height,
        "maxHeight": resolved.max_height,
        "hide": resolved.hide,
        "designs": resolved.variants.iter().map(variant_to_json).collect::<Value>(),
        "steps": resolved.steps,
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_block_asks_for_its_source_then_resolves() {
        assert_eq!(resolve_block("lab: start", None, None), r#"{"needs":{"lab":"start"}}"#);
        let lab = presets::first().text.to_owned();
        assert!(resolve_block("lab: start", Some(lab), None).contains(r#""link":"?lab=start&e="#));
    }

    #[test]
    fn an_unknown_lab_differs_from_a_failed_download() {
        let error =
            |text| resolve(text, None, Some(vec!["start".to_owned()])).unwrap_err()[0].to_string();
        assert!(error("lab: strat").ends_with("did you mean `start`?"));
        assert_eq!(error("\nlab: start"), "line 2: lab: could not load \"start\"");
    }
}
