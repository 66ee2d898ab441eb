//! Caches, either cache-aside or inline in front of a store, see [`netsplit_machines::traffic::Cache`].
//!
//! ```text
//! aside    read: value, or a miss             write: put, or invalidate
//! inline   read: value, else store -> fill    write-through: store -> fill     write-around: store -> invalidate
//!                                             write-behind: fill, acknowledge; later -> store
//! ```

mod driver;
mod in_process;
mod observer;
pub mod params;
pub(crate) mod plan;
mod warm;

pub(super) use observer::CACHES;
pub(crate) use observer::unconfirmed_flushes;

pub use plan::Settings;
