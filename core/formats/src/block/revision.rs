//! Chooses the revision of a block's lab, by the rules for links (`netsplit_labs::link`).

use netsplit_labs::link::Link;
use netsplit_labs::presets::Revision;
use netsplit_scenario::scenario::Document;

use super::resolve::resolve;
use super::{Block, BlockError, Resolved};

/// The block's `e`.
pub fn pinned_engine(block: &Block) -> Option<u32> {
    block.keys.e
}

/// A copy of the block with this `e`.
pub fn with_engine(block: &Block, engine: u32) -> Block {
    let mut pinned = block.clone();
    pinned.keys.e = Some(engine);
    pinned
}

/// The earlier revisions of its lab that a block may open, in the order in which they are tried.
pub fn block_revisions(block: &Block) -> Vec<Revision> {
    // Any block may depend on the lab's design, like a link with a setting.
    let parameter = block.keys.e.map_or_else(|| "set".to_owned(), |engine| format!("e={engine}"));
    let revisions_of = |lab| Link::revisions_of(&format!("lab={lab}&{parameter}"), "");
    block.keys.lab.as_ref().map_or_default(revisions_of)
}

/// Like [`Block::resolve`]. `adjust` gets the scenario with the block's settings, and the seed, before any step or design applies.
///
/// # Errors
/// Those of [`Block::resolve`].
pub fn resolve_adjusted(
    block: &Block,
    source: &str,
    texts: &[String],
    adjust: fn(&mut Document, u32),
) -> Result<Resolved, Vec<BlockError>> {
    let mut earlier = block_revisions(block).into_iter().enumerate().map(|(index, revision)| {
        let text = revision.text.or(texts.get(index).map(String::as_str));
        let missing = || block.source_issue(format!("could not load {}", revision.file_name()));
        resolve(block, text.ok_or_else(missing)?, Some(revision.engine), adjust)
    });
    let current = || resolve(block, source, None, adjust);
    let resolved = match block.keys.e {
        Some(_) => earlier.next().unwrap_or_else(current),
        None => current().or_else(|issues| earlier.find_map(Result::ok).ok_or(issues)),
    };
    resolved.map_err(|issues| block.source_map.locate_issues(&issues))
}
