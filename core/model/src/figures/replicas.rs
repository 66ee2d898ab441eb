//! The replicas figure.

use serde::{Deserialize, Serialize};

use super::Family;

pub(super) const FAMILY: Family = Family {
    word: "replicas",
    subjects: |_| Vec::new(),
    prepare: |_, _, _| unreachable!("it has no subjects"),
};

/// The state of the replicas figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Replicas {}
