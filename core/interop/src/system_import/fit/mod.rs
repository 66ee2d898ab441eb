//! Fits a scenario to the visits in traces. A visit is one request handled by one node.
//!
//! | module | estimates |
//! |---|---|
//! | [`graph`] | nodes, endpoints and network latency |
//! | [`keep_alive`] | a possible idle timeout of connections, which is only reported |
//! | [`failures`], [`retries`] | timeouts, retries and optional dependencies |
//! | [`cache_aside`] | the calls that follow a cache miss |
//! | [`replicas`] | the instances that ran at the same time |
//! | [`shape`] | the order of one visit's calls, and its self time |
//! | [`variants`] | the variants of an endpoint, and the correlation within a request |
//! | [`handler`], [`scenario`], [`slos`] | the steps and the scenario that express these |
//! | [`load`] | request rates |
//! | [`levels`], [`capacity`], [`queueing`] | thread counts and CPU shares, from recordings at several loads |
//! | [`check`] | observed against simulated latency |
//!
//! A visit's self time (its duration minus its calls) already includes any queueing. A service without a fitted capacity limit therefore gets enough
//! threads to avoid queueing again. For a service with a limit, the queueing is subtracted from the self time.

mod cache_aside;
pub(super) mod capacity;
pub(super) mod check;
mod failures;
pub(super) mod graph;
mod handler;
mod keep_alive;
mod levels;
pub(super) mod load;
pub(super) mod queueing;
mod replicas;
mod retries;
pub(super) mod scenario;
pub(super) mod shape;
mod slos;
mod statistics;
mod variants;
