//! Services: they handle a request in steps, which may call other nodes.

mod authentication;
mod cpu;
mod crashes;
mod deployment;
pub(crate) mod effects;
mod handlers;
pub(crate) mod lifecycle;
pub mod observer;
pub mod params;
mod plan;
mod registration;
mod repeated_transactions;
mod unused_limits;

pub(super) use cpu::CPU;
pub(super) use crashes::CRASHES;
pub(super) use observer::STARTUPS;
