//! Services: they handle a request in steps, which may call other nodes.

mod handlers;
mod observer;
pub mod params;
mod plan;
mod registration;

pub(super) use observer::STARTS;
