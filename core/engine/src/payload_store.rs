//! Protocol payloads that are too large for a packet. The packet carries a handle, a [`PayloadHandle`].
//!
//! ```text
//! sender -- post --> table for the payload's type       receiver -- open --> payload
//!                    the packet carries the handle ----->
//! ```
//!
//! Each payload type gets its table on first use, so a new protocol registers nothing here.

use std::any::{Any, TypeId};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use netsplit_base::collections::SortedMap;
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
#[derive(Clone, Default)]
pub struct PayloadStore {
    /// One table for each message type.
    tables: Vec<(TypeId, Box<dyn MessageTable>)>,
    /// The shared storage of each node.
    shared_storage: SortedMap<u16, Box<dyn Storage>>,
}

/// Data that several processes of one simulation may refer to. A clone copies the data, so that it belongs to the cloned simulation alone.
#[derive(Default)]
pub struct Shared<T>(Arc<RwLock<T>>);

impl<T> Shared<T> {
    /// Borrows the data. Only one thread uses it, so this never waits.
    pub fn read(&self) -> RwLockReadGuard<'_, T> {
        self.0.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Borrows the data exclusively. Every other borrow must have ended.
    pub fn write(&self) -> RwLockWriteGuard<'_, T> {
        self.0.write().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T: Clone> Clone for Shared<T> {
    fn clone(&self) -> Self {
        Self(Arc::new(RwLock::new(self.read().clone())))
    }
}

/// A [`Shared`] of any type.
trait Storage: Any + CloneStorage {}

impl<T: Clone + Send + Sync + 'static> Storage for Shared<T> {}

crate::cloning::cloneable!(Storage: CloneStorage);
crate::cloning::cloneable!(MessageTable: CloneMessageTable);

/// The table of in-flight messages of one type.
trait MessageTable: Any + CloneMessageTable {
    fn copy(&mut self, key: MessageKey) -> Option<MessageKey>;
    fn discard(&mut self, key: MessageKey);
    fn len(&self) -> usize;
    fn as_any(&mut self) -> &mut dyn Any;
}

impl<M: Clone + Send + Sync + 'static> MessageTable for SlotMap<MessageKey, M> {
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
    pub fn post<M: Clone + Send + Sync + 'static>(&mut self, message: M) -> PayloadHandle {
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
    pub fn shared<T: Clone + Default + Send + Sync + 'static>(&mut self, node: u16) -> Shared<T> {
        let entry = self.shared_storage.entry(node);
        let storage: &dyn Any = &**entry.or_insert_with(|| Box::new(Shared::<T>::default()));
        storage.downcast_ref().map_or_default(|Shared(data)| Shared(Arc::clone(data)))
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
