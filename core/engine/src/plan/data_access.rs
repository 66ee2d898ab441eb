//! Route extensions for database clients.

/// A request keeps its pooled connection until its handler ends.
#[derive(Clone, Copy, Debug)]
pub struct HoldsConnection;

/// Reads avoid the callee's primary.
#[derive(Clone, Copy, Debug)]
pub struct ReadsFromFollowers;
