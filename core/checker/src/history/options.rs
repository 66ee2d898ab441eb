//! Options for parsing a history file.

use super::keys::Keys;

/// Options of the reader, for properties that a file does not state itself.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ReadOptions {
    /// Where each operation's key is stored.
    pub keys: Keys,
    /// Field that holds the value of a successful read, where that is not `value`.
    pub read_value: Option<String>,
}
