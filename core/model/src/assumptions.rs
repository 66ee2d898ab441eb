//! The assumed parameter values that a result depends on.

pub use netsplit_scenario::assumptions::*;
pub use netsplit_scenario::internal::is_unconfirmed_pass;
