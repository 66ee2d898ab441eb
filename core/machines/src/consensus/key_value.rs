//! Key-value state machine with read, write and compare-and-set: the contents of a replicated store.
//!
//! ```text
//! write           key := value                       Written
//! compare-and-set key = expected: key := value       Written
//!                 otherwise nothing                  Differs(current value)
//! read            nothing                            Value(current value)
//! ```
//!
//! Compare-and-set makes the store a universal object (it can solve consensus); see Herlihy 1991, "Wait-free synchronization".

use netsplit_base::collections::SortedMap;

use super::StateMachine;

/// A change to one key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Command {
    /// Set a key to a value.
    Write {
        /// The key being written.
        key: u32,
        /// New value of the key.
        value: u32,
    },
    /// Set a key to a value if it has the expected one.
    CompareAndSet {
        /// The key to compare and update.
        key: u32,
        /// Expected value; `None` expects that the key has no value.
        expected: Option<u32>,
        /// New value of the key.
        value: u32,
    },
}

/// Reply to a command or a read.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum CommandResult {
    /// Value that was read; `None` if the key has no value.
    Value(Option<u32>),
    /// The write succeeded.
    Written,
    /// The compare-and-set failed. Carries the key's current value.
    Differs(Option<u32>),
}

/// A key-value state machine with read, write and compare-and-set.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct KeyValue {
    values: SortedMap<u32, u32>,
}

impl KeyValue {
    /// The value of a key, if it has one.
    pub fn get(&self, key: u32) -> Option<u32> {
        self.values.get(&key).copied()
    }

    fn write(&mut self, key: u32, value: u32) -> CommandResult {
        self.values.insert(key, value);
        CommandResult::Written
    }
}

impl StateMachine<Command> for KeyValue {
    /// The key to read.
    type Query = u32;
    type Reply = CommandResult;

    fn apply(&mut self, command: &Command) -> CommandResult {
        match *command {
            Command::Write { key, value } => self.write(key, value),
            Command::CompareAndSet { key, expected, value } => {
                let current_value = self.get(key);
                if current_value == expected {
                    self.write(key, value)
                } else {
                    CommandResult::Differs(current_value)
                }
            }
        }
    }

    fn query(&self, key: &u32) -> CommandResult {
        CommandResult::Value(self.get(*key))
    }

    fn size(&self) -> u64 {
        self.values.len() as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compare_and_set(expected: Option<u32>, value: u32) -> Command {
        Command::CompareAndSet { key: 1, expected, value }
    }

    #[test]
    fn a_read_returns_the_written_value() {
        let mut store = KeyValue::default();
        assert_eq!(store.query(&1), CommandResult::Value(None));
        let write = Command::Write { key: 1, value: 5 };
        assert_eq!(store.apply(&write), CommandResult::Written);
        assert_eq!(store.query(&1), CommandResult::Value(Some(5)));
        assert_eq!(store.query(&2), CommandResult::Value(None));
    }

    #[test]
    fn compare_and_set_writes_only_if_the_value_matches() {
        let mut store = KeyValue::default();
        let result = store.apply(&compare_and_set(Some(1), 2));
        assert_eq!(result, CommandResult::Differs(None));
        assert_eq!(store.apply(&compare_and_set(None, 1)), CommandResult::Written);
        assert_eq!(store.apply(&compare_and_set(Some(1), 2)), CommandResult::Written);
        let result = store.apply(&compare_and_set(None, 3));
        assert_eq!((result, store.get(1)), (CommandResult::Differs(Some(2)), Some(2)));
    }
}
