//! Opens a `netsplit` block as a link.

use netsplit_base::params::{Issue, Issues, shorten};
use netsplit_labs::link::{LONGEST_NAME, Link};
use serde_json::Value;

use super::lines::key_of;
use super::{Content, Excerpt};
use crate::block::race::variant_document;
use crate::block::{Block, BlockError, Source, block_keys};

/// True for the text of a block that names a lab or a file.
pub(super) fn names_source(text: &str) -> bool {
    text.lines().any(|line| matches!(key_of(line), Some("lab" | "src")))
}

/// Tells a block from a plain scenario, and names the keys of a block that only a document's page or `claims` acts on.
pub(super) fn classify(code: Excerpt, is_marked: bool, left_out: &mut Vec<String>) -> Content {
    if super::is_valid_scenario(&code.text) {
        return Content::Scenario(code);
    }
    let keys = block_keys(&code.text);
    let is_meant = || is_marked || names_source(&code.text) || Block::parse(&code.text).is_ok();
    if keys.is_empty() || !is_meant() {
        return Content::Scenario(code);
    }
    let steps = keys.get("steps").and_then(Value::as_array).into_iter().flatten();
    if keys.contains_key("expect") || steps.into_iter().any(|step| step.get("expect").is_some()) {
        left_out.push("The block's `expect` was left out; `netsplit claims` checks it.".to_owned());
    }
    if let Some(count) = keys.get("compare").and_then(Value::as_object).map(serde_json::Map::len) {
        left_out.push(format!(
            "The block compares {count} designs. Netsplit opened the second, with the first as its baseline{}.",
            if count > 2 { ", and left out the rest" } else { "" }
        ));
    }
    Content::Block(code)
}

fn to_issues(errors: Vec<BlockError>) -> Issues {
    Issues(errors.into_iter().map(|error| Issue::whole(error.to_string())).collect())
}

/// Parses the text of a [`Content::Block`].
///
/// # Errors
/// Those of [`Block::parse`].
pub fn parse_block(text: &str) -> Result<Block, Issues> {
    Block::parse(text).map_err(to_issues)
}

/// The link that shows a block's screen. `source` is its lab or file, if the caller can load that, and `revisions` are those that are not built in.
///
/// # Errors
/// If the source is missing, and those of [`Block::resolve`].
pub fn block_link(
    block: &Block,
    source: Option<&str>,
    revisions: &[String],
) -> Result<Link, Issues> {
    let source = match (block.source(), source) {
        (Source::Inline, _) => "",
        (_, Some(text)) => text,
        (Source::Lab(id), None) => {
            return Err(to_issues(
                block.source_error(format!("there is no lab called \"{}\"", shorten(id))),
            ));
        }
        (Source::File(path), None) => {
            let problem = format!(
                "expected a scenario or a lab, found the path \"{}\"; open that file instead",
                shorten(path)
            );
            return Err(to_issues(block.source_error(problem)));
        }
    };
    let resolved = block.resolve(source, revisions).map_err(to_issues)?;
    let mut link = resolved.link;
    if let [first, second, ..] = &resolved.variants[..] {
        let baseline = variant_document(first, &link.document)?;
        let seed = first.seed.unwrap_or(link.seed);
        link.document = variant_document(second, &link.document)?;
        link.seed = second.seed.unwrap_or(link.seed);
        link = link.compared_with(&baseline, seed);
        for (parameter, side) in [("name-a", first), ("name-b", second)] {
            link.view.push((parameter.to_owned(), side.name.chars().take(LONGEST_NAME).collect()));
        }
    }
    Ok(link)
}
