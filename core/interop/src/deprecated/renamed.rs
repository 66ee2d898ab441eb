//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod latency_import {
    pub use crate::latency_import::{EmpiricalDistribution as Measured, LatencyImport as Reading};
}
