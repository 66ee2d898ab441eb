//! The released names of renamed items, by the module that re-exports them.

pub(crate) mod figures_request {
    pub use crate::figures::request::{
        LatencyCategory as Spent, call_tree as journey, latency_category as spent,
    };
}

pub(crate) mod request_call_tree {
    pub use crate::figures::request::call_tree::{CallTree as Journey, call_trees as journeys};
}

pub(crate) mod request_latency_category {
    pub use crate::figures::request::latency_category::LatencyCategory as Spent;
}
