//! Writes that a retry may have applied more than once.

/// A client request that retried a write to a replicated store, so the write may have been applied more than once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RetriedWrite {
    /// Index of the store's node.
    pub store: u16,
    /// The id of the client request.
    pub request: u32,
    /// Number of distinct writes that the request made to the store, not counting retries.
    pub intended: u32,
    /// The maximum number of times that the request's writes can have executed, counting retries.
    pub submitted: u32,
}
