//! Web Workers: one client, one protocol, and the services that use them.

pub(crate) mod client;
pub mod pool;
pub mod program;
pub mod reader;
pub mod session;
pub mod tools;

pub use netsplit_worker::protocol;
pub(crate) use netsplit_worker::{experiment, optimization, sampler, server};

use netsplit_session::session::{Documents, WantedLink};

/// The YAML of a block for a link, a seed and view settings. It needs no simulation, and so no worker.
pub(crate) fn block_text(
    wanted: &WantedLink,
    seed: u32,
    view: impl Iterator<Item = (String, String)>,
) -> String {
    let text = wanted.link(&Documents::default()).map(|mut link| {
        link.seed = seed;
        link.view.extend(view);
        netsplit_formats::internal::block_text(&link)
    });
    text.unwrap_or_else(|issues| format!("# {issues}\n"))
}
