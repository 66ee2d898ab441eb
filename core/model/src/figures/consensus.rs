//! The consensus figure.

use serde::{Deserialize, Serialize};

use super::Family;

pub(super) const FAMILY: Family = Family {
    word: "consensus",
    subjects: |_| Vec::new(),
    prepare: |_, _, _| unreachable!("it has no subjects"),
};

/// The state of the consensus figure.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Consensus {}
