//! Protocol payloads that are too large for a packet. The packet carries a handle, a [`PayloadHandle`].
//!
//! ```text
//! sender -- post --> table for the payload's type       receiver -- open --> payload
//!                    the packet carries the handle ----->
//! ```
//!
//! Each payload type gets its table on first use, so a new protocol registers nothing here.

use netsplit_base::collections::SortedMap;
use std::any::{Any, TypeId};
use std::rc::Rc;

use slotmap::{SlotMap, new_key_type};

new_key_type! {
    struct MessageKey;
}

/// A handle to the payload of an in-flight protocol message.
#[derive(Clone, Copy, Debug)]
pub struct PayloadHandle {
    key: MessageKey,
    table_index: u8,
}

/// The payload store for all in-flight protocol messages.
#[derive(Default)]
pub struct PayloadStore {
    /// One table for each message type.
    tables: Vec<(TypeId, Box<dyn MessageTable>)>,
    /// The shared storage of each node.
    shared_storage: SortedMap<u16, Rc<dyn Any>>,
}

/// The table of in-flight messages of one type.
trait MessageTable: Any {
    fn copy(&mut self, key: MessageKey) -> Option<MessageKey>;
    fn discard(&mut self, key: MessageKey);
    fn len(&self) -> usize;
    fn as_any(&mut self) -> &mut dyn Any;
}

impl<M: Clone + 'static> MessageTable for SlotMap<MessageKey, M> {
    fn copy(&mut self, key: MessageKey) -> Option<MessageKey> {
        let copy = self.get(key).cloned()?;
        Some(self.insert(copy))
    }

    fn discard(&mut self, key: MessageKey) {
        self.remove(key);
    }

    fn len(&self) -> usize {
        SlotMap::len(self)
    }

    fn as_any(&mut self) -> &mut dyn Any {
        self
    }
}

impl PayloadStore {
    /// Stores a message and returns the handle to send.
    pub fn post<M: Clone + 'static>(&mut self, message: M) -> PayloadHandle {
        let message_type = TypeId::of::<M>();
        let existing_table =
            self.tables.iter().position(|(table_type, _)| *table_type == message_type);
        let table = existing_table.unwrap_or_else(|| {
            let table = SlotMap::<MessageKey, M>::with_key();
            self.tables.push((message_type, Box::new(table)));
            self.tables.len() - 1
        });
        let messages = self.tables[table].1.as_any().downcast_mut();
        let key = messages.map(|messages: &mut SlotMap<MessageKey, M>| messages.insert(message));
        PayloadHandle { key: key.unwrap_or_default(), table_index: table as u8 }
    }

    /// Removes and returns a message; `None` if the handle is stale or the message has another type.
    pub fn open<M: 'static>(&mut self, letter: PayloadHandle) -> Option<M> {
        let (_, table) = self.tables.get_mut(letter.table_index as usize)?;
        let messages: &mut SlotMap<MessageKey, M> = table.as_any().downcast_mut()?;
        messages.remove(letter.key)
    }

    /// Duplicates a message and returns the new handle.
    pub fn copy(&mut self, letter: PayloadHandle) -> Option<PayloadHandle> {
        let (_, table) = self.tables.get_mut(letter.table_index as usize)?;
        let key = table.copy(letter.key)?;
        Some(PayloadHandle { key, ..letter })
    }

    /// Drops a message that will not be delivered.
    pub fn discard(&mut self, letter: PayloadHandle) {
        if let Some((_, table)) = self.tables.get_mut(letter.table_index as usize) {
            table.discard(letter.key);
        }
    }

    /// Storage shared by all processes of a node, for data that their messages refer to by id. Created on first use; always use the
    /// same `T` for a node.
    pub fn shared<T: Default + 'static>(&mut self, node: u16) -> Rc<T> {
        let entry = self.shared_storage.entry(node);
        let storage = entry.or_insert_with(|| Rc::new(T::default()));
        Rc::clone(storage).downcast().unwrap_or_default()
    }

    /// Number of stored messages.
    pub fn count(&self) -> usize {
        self.tables.iter().map(|(_, table)| table.len()).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_taken_once_and_only_as_its_own_type() {
        let mut letters = PayloadStore::default();
        let text_handle = letters.post("vote");
        let number_handle = letters.post(7_u64);
        let copy = letters.copy(text_handle).expect("it is on its way");
        assert_eq!(letters.count(), 3);
        assert_eq!(letters.open::<u64>(text_handle), None, "of another type");
        assert_eq!(letters.open(text_handle), Some("vote"));
        assert_eq!(letters.open::<&str>(text_handle), None, "open already");
        assert_eq!(letters.open(copy), Some("vote"));
        letters.discard(number_handle);
        assert_eq!(letters.count(), 0);
        assert!(letters.copy(number_handle).is_none());
    }
}
