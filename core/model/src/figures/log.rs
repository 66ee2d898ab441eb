//! The log figure.

use serde::{Deserialize, Serialize};

use super::Family;

pub(super) const FAMILY: Family = Family {
    word: "log",
    subjects: |_| Vec::new(),
    prepare: |_, _, _| unreachable!("it has no subjects"),
};

/// The state of the log figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Log {}
