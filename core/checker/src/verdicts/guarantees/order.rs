//! The general search for a sequentially consistent order.
//!
//! ```text
//!   client 0   [done] [done] [next] ....
//!   client 1   [done] [next] ....              configuration = how far each client is + the value of each key
//! ```
//!
//! The problem is NP-hard (Gibbons and Korach 1997, "Testing shared memories", section 3), so the search has a step limit. As in the
//! linearizability search, configurations are memoised, enabled reads are ordered greedily, and a value is not lost while a pending read
//! needs it. Values that no pending operation reads are equivalent. With unique values, the clients' positions therefore determine the
//! configuration, and the search is polynomial for a fixed number of clients (Biswas and Enea 2019, "On the complexity of checking
//! transactional consistency", section 4).
//!
//! An indeterminate write is ordered only if a read needs its value, or a failed compare-and-set needs the value to change.

use super::accesses::{Access, Accesses};
use crate::verdicts::linearizability::VisitedSet;

/// Result of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum SearchResult {
    /// A valid order exists.
    Order,
    /// No valid order exists.
    NoOrder,
    /// The step budget ran out.
    Undecided,
}

/// An indeterminate write.
struct IndeterminateWrite {
    access: u32,
    /// True if the write must be ordered after the earlier operations of its session.
    is_in_session: bool,
}

/// Counts the accesses to one value that the search has not ordered yet.
#[derive(Clone, Copy, Default)]
struct PendingCounts {
    /// Accesses that must read the value.
    required_reads: u32,
    /// Indeterminate accesses that may read the value, and failed compare-and-sets that must not see it.
    optional_reads: u32,
    /// Accesses that write or may write the value.
    writes: u32,
}

/// A choice: a client's next access, or an indeterminate write.
#[derive(Clone, Copy)]
enum Choice {
    Client(u32),
    IndeterminateWrite(u32),
}

/// An access that the search has ordered, with the state needed to undo that step.
struct OrderedAccess {
    choice: Choice,
    access: u32,
    /// The key's value before the access.
    previous_value: u32,
    /// True if backtracking need not try an alternative to this access.
    is_forced: bool,
}

struct Search<'d> {
    accesses: &'d [Access],
    /// Each client's accesses, excluding those with an unknown outcome.
    accesses_by_client: Vec<Vec<u32>>,
    /// The clients of each session: a session with overlapping operations is split into sequential clients.
    clients_by_session: Vec<Vec<usize>>,
    /// Number of ordered accesses of each client.
    ordered_counts: Vec<u32>,
    indeterminate_writes: Vec<IndeterminateWrite>,
    indeterminate_used: Vec<bool>,
    current_values: Vec<u32>,
    pending_by_value: Vec<PendingCounts>,
    /// For each key, the number of unordered failed compare-and-sets.
    pending_failed_cas: Vec<u32>,
    unordered_count: usize,
    stack: Vec<OrderedAccess>,
    memo: VisitedSet,
    memo_key: Vec<u64>,
}

/// Searches for an order of the accesses flagged in `selection`, treating the others as indeterminate. Deducts the search's cost from `steps`.
pub(super) fn search(accesses: &Accesses, selection: &[bool], steps: &mut u64) -> SearchResult {
    let mut search = Search::new(accesses, selection);
    let mut undone_access = None;
    while search.unordered_count > 0 {
        if *steps == 0 {
            return SearchResult::Undecided;
        }
        let candidate = match undone_access {
            None => search.next_read(steps).or_else(|| {
                let is_new = search.mark_visited();
                is_new.then(|| search.next_write(0, steps)).flatten()
            }),
            Some(access) => search.next_write(access + 1, steps),
        };
        undone_access = match candidate {
            Some((choice, access)) => {
                search.apply_choice(choice, access);
                None
            }
            None => match search.backtrack() {
                Some(access) => Some(access),
                None => return SearchResult::NoOrder,
            },
        };
    }
    SearchResult::Order
}

impl<'d> Search<'d> {
    fn new(accesses: &'d Accesses, selection: &[bool]) -> Self {
        let mut search = Self {
            accesses: &accesses.list,
            accesses_by_client: Vec::new(),
            clients_by_session: vec![Vec::new(); accesses.by_session.len()],
            ordered_counts: Vec::new(),
            indeterminate_writes: Vec::new(),
            indeterminate_used: Vec::new(),
            current_values: accesses.initial_values.clone(),
            pending_by_value: vec![PendingCounts::default(); accesses.value_count],
            pending_failed_cas: vec![0; accesses.initial_values.len()],
            unordered_count: 0,
            stack: Vec::new(),
            memo: VisitedSet::new(),
            memo_key: Vec::new(),
        };
        for (position, access) in (0..).zip(&accesses.list) {
            search.add_access(position, access, selection[position as usize]);
        }
        search.ordered_counts = vec![0; search.accesses_by_client.len()];
        search.indeterminate_used = vec![false; search.indeterminate_writes.len()];
        search
    }

    fn add_access(&mut self, position: u32, access: &Access, is_selected: bool) {
        if !is_selected && access.written_value.is_none() {
            return;
        }
        if is_selected && access.is_known {
            let session = &mut self.clients_by_session[access.session as usize];
            let has_ended =
                |last: &u32| self.accesses[*last as usize].real_time_successor <= position;
            let mut clients = session.iter();
            if let Some(idle_client) = clients
                .find(|client| self.accesses_by_client[**client].last().is_some_and(has_ended))
            {
                self.accesses_by_client[*idle_client].push(position);
            } else {
                session.push(self.accesses_by_client.len());
                self.accesses_by_client.push(vec![position]);
            }
            self.unordered_count += 1;
        } else {
            self.indeterminate_writes
                .push(IndeterminateWrite { access: position, is_in_session: is_selected });
        }
        self.update_pending(access, is_selected && access.is_known, true);
    }

    /// Adds an access to the pending counts if `is_pending` is true, and otherwise removes it.
    fn update_pending(&mut self, access: &Access, is_certain: bool, is_pending: bool) {
        let adjust =
            |counter: &mut u32| *counter = if is_pending { *counter + 1 } else { *counter - 1 };
        if let Some(value) = access.read_value {
            let pending = &mut self.pending_by_value[value as usize];
            adjust(if is_certain {
                &mut pending.required_reads
            } else {
                &mut pending.optional_reads
            });
        }
        if let Some(excluded_value) = access.mismatched_value {
            adjust(&mut self.pending_by_value[excluded_value as usize].optional_reads);
            adjust(&mut self.pending_failed_cas[access.key as usize]);
        }
        if let Some(written_value) = access.written_value {
            adjust(&mut self.pending_by_value[written_value as usize].writes);
        }
    }

    /// Finds a client whose next access is a read that can be ordered now.
    fn next_read(&self, steps: &mut u64) -> Option<(Choice, u32)> {
        let next_access = |client: usize| {
            self.accesses_by_client[client].get(self.ordered_counts[client] as usize)
        };
        *steps = steps.saturating_sub(self.accesses_by_client.len() as u64);
        (0..self.accesses_by_client.len()).find_map(|client| {
            let position = *next_access(client)?;
            let access = &self.accesses[position as usize];
            let is_enabled = access.written_value.is_none()
                && self.matches_value(access)
                && self.predecessors_are_ordered(position);
            is_enabled.then_some((Choice::Client(client as u32), position))
        })
    }

    /// True if all accesses that precede an access in its session are ordered.
    fn predecessors_are_ordered(&self, position: u32) -> bool {
        let session = &self.clients_by_session[self.accesses[position as usize].session as usize];
        session.iter().all(|client| {
            let next = self.accesses_by_client[*client].get(self.ordered_counts[*client] as usize);
            next.is_none_or(|next| self.accesses[*next as usize].real_time_successor > position)
        })
    }

    /// True if the key's current value agrees with what the access observed.
    fn matches_value(&self, access: &Access) -> bool {
        let value = self.current_values[access.key as usize];
        access.read_value.is_none_or(|read_value| read_value == value)
            && access.mismatched_value.is_none_or(|excluded_value| excluded_value != value)
    }

    /// Finds the first write at or after index `from` that can be ordered now.
    ///
    /// Writes are tried in invocation order, because most histories have a valid order close to real-time order.
    fn next_write(&self, from: u32, steps: &mut u64) -> Option<(Choice, u32)> {
        let next_access = |client: usize| {
            self.accesses_by_client[client].get(self.ordered_counts[client] as usize)
        };
        let completed_writes = (0..self.accesses_by_client.len()).filter_map(|client| {
            let position = *next_access(client)?;
            let access = &self.accesses[position as usize];
            let is_enabled = position >= from
                && access.written_value.is_some()
                && self.matches_value(access)
                && self.predecessors_are_ordered(position);
            (is_enabled && !self.loses_needed_value(access, true))
                .then_some((Choice::Client(client as u32), position))
        });
        let start_index =
            self.indeterminate_writes.partition_point(|indeterminate| indeterminate.access < from);
        let indeterminate = (start_index..self.indeterminate_writes.len()).find_map(|index| {
            let is_enabled = !self.indeterminate_used[index]
                && self.is_worth_ordering(&self.indeterminate_writes[index]);
            is_enabled.then_some((
                Choice::IndeterminateWrite(index as u32),
                self.indeterminate_writes[index].access,
            ))
        });
        *steps = steps.saturating_sub(
            (self.accesses_by_client.len() + self.indeterminate_writes.len() - start_index) as u64,
        );
        completed_writes.chain(indeterminate).min_by_key(|(_, position)| *position)
    }

    fn is_worth_ordering(&self, indeterminate: &IndeterminateWrite) -> bool {
        let access = &self.accesses[indeterminate.access as usize];
        let Some(written_value) = access.written_value else {
            return false;
        };
        let pending = &self.pending_by_value[written_value as usize];
        let is_useful = pending.required_reads + pending.optional_reads > 0
            || self.pending_failed_cas[access.key as usize] > 0;
        is_useful
            && self.current_values[access.key as usize] != written_value
            && (!indeterminate.is_in_session || self.predecessors_are_ordered(indeterminate.access))
            && self.matches_value(access)
            && !self.loses_needed_value(access, false)
    }

    /// True if an access overwrites a value that a pending read needs and no pending write restores.
    fn loses_needed_value(&self, access: &Access, is_certain: bool) -> bool {
        let value = self.current_values[access.key as usize];
        let pending = &self.pending_by_value[value as usize];
        let self_reads = u32::from(is_certain && access.read_value == Some(value));
        access.written_value != Some(value)
            && pending.required_reads > self_reads
            && pending.writes == 0
    }

    fn apply_choice(&mut self, choice: Choice, position: u32) {
        let access = &self.accesses[position as usize];
        let value = self.current_values[access.key as usize];
        self.stack.push(OrderedAccess {
            choice,
            access: position,
            previous_value: value,
            is_forced: access.written_value.is_none(),
        });
        self.current_values[access.key as usize] = access.written_value.unwrap_or(value);
        match choice {
            Choice::Client(client) => {
                self.ordered_counts[client as usize] += 1;
                self.unordered_count -= 1;
            }
            Choice::IndeterminateWrite(index) => self.indeterminate_used[index as usize] = true,
        }
        self.update_pending(access, matches!(choice, Choice::Client(_)), false);
    }

    /// Undoes choices up to and including the last one that had an alternative, and returns that access.
    fn backtrack(&mut self) -> Option<u32> {
        loop {
            let entry = self.stack.pop()?;
            let access = &self.accesses[entry.access as usize];
            self.current_values[access.key as usize] = entry.previous_value;
            match entry.choice {
                Choice::Client(client) => {
                    self.ordered_counts[client as usize] -= 1;
                    self.unordered_count += 1;
                }
                Choice::IndeterminateWrite(index) => {
                    self.indeterminate_used[index as usize] = false;
                }
            }
            self.update_pending(access, matches!(entry.choice, Choice::Client(_)), true);
            if !entry.is_forced {
                return Some(entry.access);
            }
        }
    }

    /// Memoises the current configuration. Returns false if it was already visited.
    fn mark_visited(&mut self) -> bool {
        self.memo_key.clear();
        self.memo_key.extend(self.ordered_counts.iter().map(|position| u64::from(*position)));
        for (key, value) in (0_u64..).zip(&self.current_values) {
            let pending = &self.pending_by_value[*value as usize];
            if pending.required_reads + pending.optional_reads > 0 {
                self.memo_key.push(1 << 63 | key << 32 | u64::from(*value));
            }
        }
        let used = (0_u64..).zip(&self.indeterminate_used).filter(|(_, used)| **used);
        self.memo_key.extend(used.map(|(index, _)| 1 << 62 | index));
        self.memo.insert(&self.memo_key)
    }
}
