//! Caches, aside of a store or before it, see [`netsplit_machines::traffic::Cache`].
//!
//! ```text
//! aside    read: value, or a miss            write: put, or drop
//! before   read: value, else store -> keep   write through: store -> keep     around: store -> drop
//!                                            write behind: keep, confirmed; later -> store
//! ```

mod driver;
mod observer;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::CACHES;
