//! The edits of the diagram that only the workspace makes.

use serde::{Deserialize, Serialize};

use super::adjustment::Adjustment;

/// An edit of the diagram beyond the released [`Edit`](super::Edit).
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum WorkspaceEdit {
    /// Changes a node or call from its dock.
    Adjust {
        /// The node or call.
        part: String,
        /// The change.
        adjustment: Adjustment,
    },
    /// Adds a node at a place that the editor chooses.
    AddNear {
        /// The node kind.
        kind: String,
        /// The node that was added last.
        previous: Option<String>,
    },
    /// Derives a node's key from the label that the user has finished typing.
    DeriveKey {
        /// The node.
        node: String,
        /// Its label before that.
        previous_label: String,
    },
}
