//! Web Workers: one client, one protocol, and the services that use them.

pub(crate) mod client;
pub(crate) mod pool;
pub mod program;
pub mod reader;
pub mod search;
pub mod session;
pub mod surveyor;
pub mod tools;

pub use netsplit_worker::protocol;
pub(crate) use netsplit_worker::{experiment, optimization, sampler, server};

use netsplit_labs::link::DEFAULT_SEED;
use netsplit_labs::view::View;
use netsplit_session::session::Documents;
use netsplit_session::session::message::LinkedDesigns;

/// Writes a view as the YAML of a block. Runs on the main thread, because it needs no simulation.
pub(crate) fn block_text(designs: &LinkedDesigns, view: &View) -> String {
    let text = designs.link(&Documents::default()).map(|mut link| {
        link.seed = view.seed.unwrap_or(DEFAULT_SEED);
        link.at = view.at;
        link.view = view.parameters();
        netsplit_formats::block::write::block_text(&link)
    });
    text.unwrap_or_else(|issues| format!("# {issues}\n"))
}
