//! The Raft log. Entries are indexed from 1, and each carries the term of the leader that created it (section 5.3).

use super::super::Payload;
use super::members::Configuration;
use std::sync::Arc;

/// Number of a term; terms increase, and each has at most one leader.
pub type Term = u64;

/// Index of an entry in the log; the first is 1, and 0 means "before the first".
pub type Index = u64;

/// The term and index of a log entry. Positions compare by term, then by index, which is Raft's "more up-to-date" rule (Raft paper, section
/// 5.4.1).
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Position {
    /// Term of the entry.
    pub term: Term,
    /// Index of the entry.
    pub index: Index,
}

/// The payload of a log entry: a client command, a no-op or a membership change.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Content<C> {
    /// A client command, or the no-op that a new leader appends to commit all earlier entries (Raft paper, section 8).
    Payload(Payload<C>),
    /// A membership change. It takes effect when appended, without waiting for the commit (Raft paper, section 6).
    Configuration(Configuration),
}

/// An entry of the log.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Entry<C> {
    /// The term of the leader that created the entry.
    pub term: Term,
    /// The payload of a log entry: a client command, a no-op or a membership change.
    pub content: Content<C>,
}

/// The Raft log. After compaction it holds only a suffix, and a snapshot covers the earlier entries.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Log<C> {
    /// Position of the last entry removed by compaction.
    start: Position,
    entries: Vec<Entry<C>>,
    /// The configuration entries with their log indices, preceded by the latest configuration that was compacted away.
    configurations: Vec<(Index, Configuration)>,
}

impl<C> Default for Log<C> {
    fn default() -> Self {
        Self::starting_after(Position::default(), None)
    }
}

impl<C> Entry<C> {
    fn configuration(&self) -> Option<Configuration> {
        match self.content {
            Content::Configuration(configuration) => Some(configuration),
            Content::Payload(_) => None,
        }
    }
}

impl<C> Log<C> {
    /// An empty log that starts after `start`, with the configuration in effect there.
    pub(super) fn starting_after(
        start: Position,
        configuration: Option<(Index, Configuration)>,
    ) -> Self {
        Self { start, entries: Vec::new(), configurations: configuration.into_iter().collect() }
    }

    /// Term and index of the last entry. If the log holds no entries, this equals [`Self::start`].
    pub fn last(&self) -> Position {
        let index = self.start.index + self.entries.len() as u64;
        let term = self.entries.last().map_or(self.start.term, |last| last.term);
        Position { term, index }
    }

    /// Term and index of the last entry removed by compaction; both are 0 if the log was never compacted.
    pub fn start(&self) -> Position {
        self.start
    }

    /// The entry at an index, if the log has it.
    pub fn get(&self, index: Index) -> Option<&Entry<C>> {
        let offset = index.checked_sub(self.start.index + 1)?;
        self.entries.get(offset as usize)
    }

    /// The entries with their indices, first to last.
    pub fn iter(&self) -> impl Iterator<Item = (Index, &Entry<C>)> {
        (self.start.index + 1..).zip(&self.entries)
    }

    /// The latest cluster membership configuration, with its log index; `None` if no membership change has been logged.
    pub fn configuration(&self) -> Option<(Index, Configuration)> {
        self.configurations.last().copied()
    }

    /// The configuration before the latest one.
    pub(super) fn previous_configuration(&self) -> Option<Configuration> {
        let (_, previous) = self.configurations.iter().rev().nth(1)?;
        Some(*previous)
    }

    /// The configuration in effect at log index `index`.
    pub(super) fn configuration_at(&self, index: Index) -> Option<(Index, Configuration)> {
        let mut newest_first = self.configurations.iter().rev();
        newest_first.find(|(entry_index, _)| *entry_index <= index).copied()
    }

    /// The term and index of the entry at `index`, which may be the last compacted entry. Returns `None` if `index` is out of range.
    pub(super) fn position(&self, index: Index) -> Option<Position> {
        if index == self.start.index {
            return Some(self.start);
        }
        let term = self.get(index)?.term;
        Some(Position { term, index })
    }

    /// Compacts the log up to and including `start`.
    pub(super) fn compact_through(&mut self, start: Position) {
        let drop_count = start.index.saturating_sub(self.start.index) as usize;
        self.entries.drain(..drop_count.min(self.entries.len()));
        self.start = self.start.max(start);
        let configurations = self.configurations.iter();
        let compacted_count = configurations.take_while(|(index, _)| *index <= start.index).count();
        self.configurations.drain(..compacted_count.saturating_sub(1));
    }

    pub(super) fn push(&mut self, entry: Entry<C>) {
        if let Some(configuration) = entry.configuration() {
            let index = self.last().index + 1;
            self.configurations.push((index, configuration));
        }
        self.entries.push(entry);
    }

    /// Drops the entries after an index.
    pub(super) fn truncate(&mut self, after: Index) {
        let keep_count = after.saturating_sub(self.start.index);
        self.entries.truncate(keep_count as usize);
        let last_index = self.last().index;
        while self.configurations.pop_if(|(index, _)| *index > last_index).is_some() {}
    }

    /// First index with the term of the entry at `index`.
    pub(super) fn first_of_same_term(&self, Position { term, index }: Position) -> Index {
        let has_same_term =
            |index: &Index| self.get(*index).is_some_and(|entry| entry.term == term);
        let earlier_count = (1..index).rev().take_while(has_same_term).count() as u64;
        index - earlier_count
    }

    /// The index of the last entry from `term`, if any. Binary search works because terms never decrease along the log.
    pub(super) fn last_of_term(&self, term: Term) -> Option<Index> {
        let prefix_len = self.entries.partition_point(|entry| entry.term <= term) as u64;
        let last = self.position(self.start.index + prefix_len)?;
        (last.term == term).then_some(last.index)
    }
}

impl<C: Clone> Log<C> {
    /// At most `limit` entries after an index.
    pub(super) fn slice(&self, after: Index, limit: u64) -> Arc<[Entry<C>]> {
        let entries = &self.entries;
        let start = after.saturating_sub(self.start.index) as usize;
        let start = start.min(entries.len());
        let end = start.saturating_add(limit as usize).min(entries.len());
        entries[start..end].into()
    }

    /// Applies receiver rules 3 and 4 of `AppendEntries`: drops conflicting entries after `previous` and appends missing ones. All other entries are
    /// kept, because a delayed message must not shorten the log. Compacted entries are committed, so they count as matching. Returns the index after
    /// which the log changed, or `None` if it is unchanged.
    pub(super) fn merge(&mut self, previous: Index, entries: &[Entry<C>]) -> Option<Index> {
        let is_stored = |(index, entry): &(Index, &Entry<C>)| {
            *index <= self.start.index
                || self.get(*index).is_some_and(|stored| stored.term == entry.term)
        };
        let stored_count = (previous + 1..).zip(entries).take_while(is_stored).count();
        let new_entries = &entries[stored_count..];
        if new_entries.is_empty() {
            return None;
        }
        let after = previous + stored_count as u64;
        self.truncate(after);
        let configurations = (after + 1..).zip(new_entries);
        let configurations =
            configurations.filter_map(|(index, entry)| Some((index, entry.configuration()?)));
        self.configurations.extend(configurations);
        self.entries.extend_from_slice(new_entries);
        Some(after)
    }
}

#[cfg(test)]
mod tests {
    use super::super::members::Members;
    use super::*;

    fn entry(term: Term) -> Entry<u8> {
        let content = Content::Payload(Payload::Noop);
        Entry { term, content }
    }

    fn log_with_terms(terms: &[Term]) -> Log<u8> {
        let mut log = Log::default();
        for term in terms {
            log.push(entry(*term));
        }
        log
    }

    #[test]
    fn a_later_term_beats_a_longer_log() {
        assert!(log_with_terms(&[1, 2]).last() > log_with_terms(&[1, 1, 1]).last());
        assert!(log_with_terms(&[1, 1, 1]).last() > log_with_terms(&[1, 1]).last());
        assert!(log_with_terms(&[]).last() < log_with_terms(&[1]).last());
    }

    #[test]
    fn merging_truncates_only_conflicting_entries() {
        let incoming_entries = [entry(2), entry(2)];
        for (local_terms, previous, changed_after, length) in [
            (vec![1], 1, Some(1), 3),
            (vec![1, 1, 1, 1], 1, Some(1), 3),
            (vec![1, 2, 2, 2], 1, None, 4),
            (vec![1, 2, 1], 1, Some(2), 3),
        ] {
            let mut merged = log_with_terms(&local_terms);
            assert_eq!(merged.merge(previous, &incoming_entries), changed_after, "{local_terms:?}");
            assert_eq!(merged.last().index, length, "{local_terms:?}");
        }
    }

    #[test]
    fn the_first_and_last_index_of_a_term_are_found() {
        let log = log_with_terms(&[1, 1, 4, 4, 4, 6]);
        let position_at = |index| log.position(index).unwrap();
        assert_eq!(
            (log.first_of_same_term(position_at(5)), log.first_of_same_term(position_at(2))),
            (3, 1)
        );
        let last_indexes = [1, 2, 4, 6, 7].map(|term| log.last_of_term(term));
        assert_eq!(last_indexes, [Some(2), None, Some(5), Some(6), None]);
    }

    #[test]
    fn compacted_entries_count_as_matching() {
        let mut log = log_with_terms(&[1, 1, 2, 2, 2]);
        log.compact_through(log.position(3).unwrap());
        assert_eq!((log.start(), log.last().index), (Position { term: 2, index: 3 }, 5));
        assert_eq!((log.position(2), log.get(3), log.iter().count()), (None, None, 2));
        assert_eq!([1, 2, 3].map(|term| log.last_of_term(term)), [None, Some(5), None]);
        assert_eq!(log.first_of_same_term(log.last()), 4);
        assert_eq!(log.merge(1, &[entry(1), entry(2), entry(2)]), None);
        assert_eq!(log.merge(2, &[entry(2), entry(3)]), Some(3));
        assert_eq!((log.last().index, log.slice(3, 9).len()), (4, 1));
        log.truncate(3);
        assert_eq!(log.last(), log.start());
        assert_eq!(log.last_of_term(2), Some(3));
    }

    #[test]
    fn truncating_a_configuration_entry_reverts_the_configuration() {
        let config_of = |count| Configuration::of(Members::first(count));
        let config_entry =
            |count| Entry { term: 1, content: Content::Configuration(config_of(count)) };
        let mut log = log_with_terms(&[1]);
        assert_eq!(log.configuration(), None);
        log.push(config_entry(3));
        log.merge(2, &[entry(1), config_entry(4), config_entry(5)]);
        assert_eq!(log.configuration(), Some((5, config_of(5))));
        assert_eq!(log.previous_configuration(), Some(config_of(4)));
        log.truncate(4);
        assert_eq!(log.configuration(), Some((4, config_of(4))));
        assert_eq!(log.configuration_at(3), Some((2, config_of(3))));
        log.compact_through(log.position(3).unwrap());
        assert_eq!(log.previous_configuration(), Some(config_of(3)), "it held until then");
        log.compact_through(log.position(4).unwrap());
        assert_eq!(
            (log.configuration(), log.previous_configuration()),
            (Some((4, config_of(4))), None)
        );
    }

    #[test]
    fn slices_end_where_the_log_or_the_batch_ends() {
        let log = log_with_terms(&[1, 2, 3]);
        let terms = |after, limit| -> Vec<Term> {
            let slice = log.slice(after, limit);
            slice.iter().map(|entry| entry.term).collect()
        };
        assert_eq!((terms(0, 2), terms(2, 9), terms(3, 9)), (vec![1, 2], vec![3], vec![]));
    }
}
