//! Routers of partitioned stores: each passes a request on to the store that has its key, see [`netsplit_machines::traffic::Directory`].
//!
//! ```text
//! request --> router --> the shard that has the key --> answer            other placement: read at the old shard,
//!                    --> all shards, if the query is for no single key    write at the new one, note it on disk
//!                    --> two shards, in a transaction on a pair of keys
//! ```
//!
//! A shard is an ordinary store, so it may be replicated in any way, and is judged on its own as well.

mod driver;
mod observer;
pub mod params;
mod plan;
mod settings;
#[cfg(test)]
mod tests;
mod timer;
mod transfers;

pub(super) use observer::ROUTERS;
