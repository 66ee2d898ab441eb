//! The queue figure.

use serde::{Deserialize, Serialize};

use super::Family;

pub(super) const FAMILY: Family = Family {
    word: "queue",
    subjects: |_| Vec::new(),
    prepare: |_, _, _| unreachable!("it has no subjects"),
};

/// The state of the queue figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Queue {}
