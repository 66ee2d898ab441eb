//! Load balancers: each forwards a request to one backend process.
//!
//! A balancer is a service without a concurrency limit that makes one call, or a weighted choice between several calls. As for any other caller, the
//! call's `balance` policy selects the algorithm, so the balancer needs no parameter for it.

pub mod params;
mod plan;
