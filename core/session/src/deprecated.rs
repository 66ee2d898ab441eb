//! Released paths that have a replacement.

pub(crate) mod renamed;
