//! Counters and sets, and how their concurrent updates merge.

use netsplit_base::collections::SortedMap;

use super::{VersionVector, Write};

/// Number of distinct items that a set-valued key ([`Data::Set`]) can hold. The set is stored as a bit mask.
pub const ITEMS: u8 = 8;

/// The data type of a key: a register, a counter or a set.
///
/// ```text
///                  both have    one side     the other    last write wins    merge      CRDT
/// counter          5            + 1          + 1          6                  6          7
/// set              {a}          remove a     add b        {} or {a, b}       {a, b}     {b}
/// ```
///
/// An application that merges siblings sees only their values. It takes the larger count or the union of the sets, which resurrects removed
/// items. A CRDT merges the updates instead. Its set is add-wins: a removal cancels only the additions that it observed.
///
/// Sources: `DeCandia` et al. 2007, "Dynamo", section 4.4 (the shopping cart); Shapiro et al. 2011, "A comprehensive study of convergent
/// and commutative replicated data types", sections 3.1 (counters) and 3.3.5 (the observed-remove set).
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Data {
    /// A register: each write replaces the value.
    Register,
    /// A counter: each write increments it by one.
    Counter,
    /// A set of small integers. Writing `value` adds the item `value % ITEMS` if it is absent, and removes it otherwise.
    Set,
}

/// A change of a counter or a set.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Update {
    /// Increments the counter by one.
    Increment,
    /// Adds an item.
    Add(u8),
    /// Removes an item.
    Remove(u8),
}

impl Data {
    /// The update that a write makes to `content`; `None` for a register.
    pub(super) fn update_for_write(self, content: u32, value: u32) -> Option<Update> {
        let item = (value % u32::from(ITEMS)) as u8;
        match self {
            Self::Register => None,
            Self::Counter => Some(Update::Increment),
            Self::Set if content & 1 << item == 0 => Some(Update::Add(item)),
            Self::Set => Some(Update::Remove(item)),
        }
    }

    /// Merges two siblings as an application would: by maximum or union.
    pub(super) fn merge(self, left: u32, right: u32) -> u32 {
        match self {
            Self::Register | Self::Counter => left.max(right),
            Self::Set => left | right,
        }
    }
}

impl Update {
    /// Returns `content` with this update applied.
    pub(super) fn apply(self, content: u32) -> u32 {
        match self {
            Self::Increment => content.saturating_add(1),
            Self::Add(item) => content | 1 << item,
            Self::Remove(item) => content & !(1 << item),
        }
    }
}

/// An operation-based CRDT counter or set. Each update must be delivered exactly once.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub(super) struct Crdt {
    content: u32,
    items: SortedMap<u8, Item>,
}

/// An item of an observed-remove set. It is present unless removals have observed all of its additions.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
struct Item {
    /// The last addition by each replica.
    last_additions: VersionVector,
    /// The writes observed by any removal.
    observed_by_removals: VersionVector,
}

impl Crdt {
    pub(super) fn content(&self) -> u32 {
        self.content
    }

    pub(super) fn apply_write(&mut self, write: &Write) {
        let effect = match write.update {
            None => return,
            Some(Update::Increment) => Update::Increment,
            Some(Update::Add(item)) => {
                self.update_item(item, |tags| tags.last_additions.add(write.dot))
            }
            Some(Update::Remove(item)) => {
                self.update_item(item, |tags| tags.observed_by_removals.join(&write.after))
            }
        };
        self.content = effect.apply(self.content);
    }

    /// Applies `change` to an item's add and remove history. Returns `Add` if the item is then in the set, and `Remove` otherwise.
    fn update_item(&mut self, item: u8, change: impl FnOnce(&mut Item)) -> Update {
        let tags = self.items.entry(item).or_default();
        change(tags);
        if tags.observed_by_removals.includes(&tags.last_additions) {
            Update::Remove(item)
        } else {
            Update::Add(item)
        }
    }
}
