//! Load balancers: each forwards a request to one backend process.
//!
//! A balancer is a service with one call, or a weighted branch over several, and no concurrency limit.
//! Its algorithm is the `balance` policy of that call, as for any other
//! caller, so the parameter exists in one place.

pub mod params;
mod plan;
