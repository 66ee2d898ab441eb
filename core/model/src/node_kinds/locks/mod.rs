//! Lock services: they grant locks with leases to the handlers of services, see [`netsplit_machines::transactions::leases`].
//!
//! ```text
//! service -- wants lock 7 --> locks -- token 33 --> service: steps; transactions carry the token
//!         -- gives back 33 -->                      (or crashes: then the lease ends)
//! ```

mod driver;
mod observer;
pub mod params;
mod plan;
#[cfg(test)]
mod tests;

pub(super) use observer::LOCKS;
