//! Draws the poster of a block for the remark plugin.

use netsplit_formats::block::poster::poster_name;
use netsplit_formats::block::revision::block_revisions;
use netsplit_formats::block::{Block, BlockError, Source};
use netsplit_labs::presets::Revision;
use netsplit_picture::poster::Poster;
use netsplit_session::message_fault::opening::retimed_block;
use serde_json::json;
use wasm_bindgen::prelude::wasm_bindgen;

/// Draws a block's poster, and returns `{ name, title, files }` as JSON, where `files` has pairs of a file name suffix and SVG text. If the block
/// refers to a `lab` or a `src` file, returns `{ needs }` instead; call again with that scenario's text as `source`, and with the texts of the
/// `revisions` that it lists.
///
/// # Errors
/// The block's first error, or the reason why its run has no picture.
#[wasm_bindgen(js_name = drawPoster, skip_typescript)]
pub fn draw_poster(
    text: &str,
    source: Option<String>,
    revisions: Option<Vec<String>>,
) -> Result<String, String> {
    let first_error = |errors: Vec<BlockError>| errors.first().map_or_default(ToString::to_string);
    let block = Block::parse(text).map_err(first_error)?;
    let source = match (block.source(), source) {
        (Source::Lab(id), None) => {
            let revisions: Vec<_> =
                block_revisions(&block).iter().map(Revision::file_name).collect();
            return Ok(json!({ "needs": { "lab": id, "revisions": revisions } }).to_string());
        }
        (Source::File(path), None) => return Ok(json!({ "needs": { "src": path } }).to_string()),
        (_, source) => source.unwrap_or_default(),
    };
    let block =
        retimed_block(&block, &source, &revisions.unwrap_or_default()).map_err(first_error)?;
    let poster = Poster::of(&block).map_err(|issues| issues.to_string())?;
    let files = poster.files().map_err(|issue| issue.to_string())?;
    Ok(json!({ "name": poster_name(text, &source), "title": block.title, "files": files })
        .to_string())
}
