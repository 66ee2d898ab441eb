//! Service registries: they list registered processes and expire those whose heartbeats stop.
//!
//! ```text
//! app/2 --heartbeat--> registry              no heartbeat within the TTL: app/2 is removed
//! caller --lookup----> registry --list--> caller -- request --> app/1, app/3
//! ```
//!
//! A service registers with `registers`. A caller looks it up with the call policy `discovery`.

mod driver;
mod observer;
pub mod params;
mod plan;

pub(super) use observer::REGISTRIES;
