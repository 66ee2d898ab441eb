//! Options for parsing a history file.

use super::keys::Keys;

/// Parser options for properties that a history file does not declare.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct ReadOptions {
    /// Where each operation's key is stored.
    pub keys: Keys,
    /// Name of the field that holds a successful read's result; `None` uses `value`.
    pub read_value: Option<String>,
}
