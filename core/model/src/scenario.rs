//! A scenario: a system, its workload, its faults and its objectives (SLOs).
//!
//! A scenario is a JSON [`Document`]. Parsing it gives a [`Scenario`], in which every value has the right type and range but names are
//! unresolved. The [planner](crate::planner) checks the rest.
//!
//! Run limits are stored in the `Document` but not in its JSON, so an experiment that edits a clone honours the caller's limits.

pub use netsplit_scenario::editing::{apply, change, changed};
#[doc(hidden)]
pub use netsplit_scenario::internal::Locks;
pub use netsplit_scenario::scenario::*;
