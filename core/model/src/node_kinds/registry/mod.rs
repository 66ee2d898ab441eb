//! Registries: they list the processes of services that register there, and forget those that are silent for too long.
//!
//! ```text
//! app/2 --heartbeat--> registry              silent for the time to live: app/2 is listed no more
//! caller --which?----> registry --list--> caller -- request --> app/1, app/3
//! ```
//!
//! A service that registers has `registers`, and a caller that asks has `discovery` among the policies of its call.

mod driver;
mod observer;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::REGISTRIES;
