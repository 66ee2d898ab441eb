//! Finds a change of the design that makes a failed check pass, and confirms it by reruns.

pub(super) mod cures;
pub(crate) mod mechanisms;
pub(super) mod search;
pub(super) mod symptoms;
