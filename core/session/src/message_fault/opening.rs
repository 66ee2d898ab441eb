//! Finds the messages of a link or block again, because another engine may have sent them at other times.
//!
//! A link or block that names this engine is exact, and stays as it is. A saved design opens as a link that names none.

use netsplit_analysis::experiment::store::RunStore;
use netsplit_engine::ENGINE;
use netsplit_formats::block::revision::{pinned_engine, resolve_adjusted};
use netsplit_formats::block::{Block, BlockError, Resolved};
use netsplit_labs::link::Link;
use netsplit_labs::link::baseline::{CHANGED_FROM, reference_run};
use netsplit_scenario::scenario::Document;

use super::{faults_of, is_message_fault, with_current_times};

fn has_message_fault(document: &Document) -> bool {
    faults_of(document).iter().any(is_message_fault)
}

fn retime(document: &mut Document, seed: u32) {
    if has_message_fault(document) {
        let faults = faults_of(document).to_vec();
        // An invalid document is reported when it runs.
        if let Some(retimed) =
            with_current_times(document.clone(), None, faults, seed, &RunStore::default())
        {
            *document = retimed;
        }
    }
}

fn names_this_engine(parameter: &str) -> bool {
    parameter.strip_prefix("e=") == Some(ENGINE)
}

fn pins_this_engine(block: &Block) -> bool {
    pinned_engine(block) == ENGINE.parse().ok()
}

/// Aims the message faults of a link, and of the run that it compares with, at this engine's messages. `query` is the link's own.
pub fn retimed_link(mut link: Link, query: &str) -> Link {
    if query.split(['?', '&']).any(names_this_engine) {
        return link;
    }
    let reference = reference_run(&link).filter(|(document, _)| has_message_fault(document));
    retime(&mut link.original, link.seed);
    retime(&mut link.document, link.seed);
    if let Some((mut document, seed)) = reference {
        retime(&mut document, seed);
        let parameter = if link.shown("baseline").is_some() { "baseline" } else { CHANGED_FROM };
        link.view.retain(|(name, _)| name != parameter);
        link = link.compared_with(&document, seed);
        if let Some((name, _)) = link.view.last_mut() {
            parameter.clone_into(name);
        }
    }
    link
}

/// Resolves a block, with its message faults aimed at this engine's messages. `revisions` has the lab's revisions that are not built in.
///
/// # Errors
/// Those of [`Block::resolve`].
pub fn retimed_block(
    block: &Block,
    source: &str,
    revisions: &[String],
) -> Result<Resolved, Vec<BlockError>> {
    resolve_adjusted(
        block,
        source,
        revisions,
        if pins_this_engine(block) { |_, _| {} } else { retime },
    )
}

/// The address of a block for a caller that must not simulate. It names no engine if the worker that opens it has to retime a fault.
pub fn block_address(block: &Block, link: &Link) -> String {
    let address = link.address();
    if pins_this_engine(block) || !has_message_fault(&link.document) {
        return address;
    }
    let (query, _) = Link::parts(&address);
    let others: Vec<_> = query.split('&').filter(|pair| !names_this_engine(pair)).collect();
    address.replacen(query, &others.join("&"), 1)
}
