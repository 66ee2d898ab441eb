//! Route extensions for database clients.

/// Marker setting for database calls: a request keeps its pooled connection until its handler ends.
#[derive(Clone, Copy, Debug)]
pub struct HoldsConnection;

/// Marker setting for database calls: reads prefer the callee's followers to its primary.
#[derive(Clone, Copy, Debug)]
pub struct ReadsFromFollowers;
