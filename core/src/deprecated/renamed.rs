//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod root {
    pub use crate::{payload_store as letters, random as luck};
}
