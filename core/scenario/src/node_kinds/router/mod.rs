//! Shard routers: each forwards a request to the store that owns its key, see [`netsplit_machines::traffic::Directory`].
//!
//! ```text
//! request --> router --> the shard that owns the key --> response     migration: read from the old shard,
//!                    --> all shards (scatter-gather)                  write to the new one, log the move
//!                    --> two shards, in a cross-shard transaction
//! ```
//!
//! A shard is an ordinary store, which the router's driver calls with ordinary call policies. A shard may therefore use any replication
//! mode. Verdicts check each shard, and the router as one store over all of them.
//!
//! A key is on one shard at a time: it migrates when no request is using it, and requests that arrive meanwhile wait. With several replicas,
//! all of them drain the key first. A router with cross-shard transactions has a single process: it alone locks and logs them, so shards
//! need only compare-and-set.

mod driver;
pub mod observer;
pub mod params;
mod plan;
pub(crate) mod settings;
mod timer;
mod transactions;
mod transfers;

pub(super) use observer::ROUTERS;
pub(crate) use settings::RouterSettings;

use netsplit_engine::plan::NodeSettings;

/// For a router, the number of its keys and the routes to its shards.
pub(crate) fn routed_keys(node: &NodeSettings) -> Option<(u32, &[u16])> {
    let router = node.machine_as::<RouterSettings>()?;
    Some((router.keys, &router.routes))
}
