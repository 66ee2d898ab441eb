//! Lock services: they grant leased locks with fencing tokens to service handlers, see [`netsplit_machines::transactions::leases`].
//!
//! ```text
//! service -- acquire lock 7 --> locks -- token 33 --> service: steps; transactions carry the token
//!         -- release 33 ------>                       (or crashes: then the lease expires)
//! ```

mod driver;
mod observer;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::LOCKS;
