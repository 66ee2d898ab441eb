//! Services: they work on requests and may call others, step by step.

mod handlers;
mod observer;
pub mod params;
mod plan;
mod registration;

pub(super) use observer::STARTS;
