//! Web Workers: one client, one protocol, and the services that use them.

pub(crate) mod client;
pub mod pool;
pub mod program;
pub mod reader;
pub mod session;
pub mod tools;

pub use netsplit_worker::protocol;
pub(crate) use netsplit_worker::{experiment, optimization, sampler, server};

use netsplit_session::session::{Documents, LinkRequest};

/// Builds the YAML of an embed block from a link, a seed and view settings. Runs on the main thread, because it needs no simulation.
pub(crate) fn block_text(
    link_request: &LinkRequest,
    seed: u32,
    view: impl Iterator<Item = (String, String)>,
) -> String {
    let text = link_request.link(&Documents::default()).map(|mut link| {
        link.seed = seed;
        link.view.extend(view);
        netsplit_formats::internal::block_text(&link)
    });
    text.unwrap_or_else(|issues| format!("# {issues}\n"))
}
