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
use crate::verdicts::linearizability::Memo;

/// Result of a search.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Found {
    /// There is an order.
    Order,
    /// There is none.
    Nothing,
    /// The steps were used up.
    Undecided,
}

/// An indeterminate write.
struct Maybe {
    access: u32,
    /// True if it must follow the earlier operations of its session.
    is_in_session: bool,
}

/// Counts of the unordered accesses to one value.
#[derive(Clone, Copy, Default)]
struct Left {
    /// Accesses that must read the value.
    find: u32,
    /// Accesses that may read the value, or must not.
    look: u32,
    /// Accesses that write or may write the value.
    bring: u32,
}

/// A choice: a client's next access, or an indeterminate write.
#[derive(Clone, Copy)]
enum Next {
    Client(u32),
    Maybe(u32),
}

/// An ordered access, and how to undo it.
struct Ordered {
    next: Next,
    access: u32,
    /// The value of its key before.
    value: u32,
    /// True if nothing else needs to be tried in its place.
    is_only: bool,
}

struct Search<'d> {
    accesses: &'d [Access],
    /// The accesses of each client whose outcome is known.
    clients: Vec<Vec<u32>>,
    /// The clients of each session: a session with overlapping operations is split into sequential clients.
    sessions: Vec<Vec<usize>>,
    /// Number of ordered accesses of each client.
    places: Vec<u32>,
    maybes: Vec<Maybe>,
    used: Vec<bool>,
    values: Vec<u32>,
    left: Vec<Left>,
    /// For each key, the number of unordered failed compare-and-sets.
    misses: Vec<u32>,
    open: usize,
    stack: Vec<Ordered>,
    memo: Memo,
    key: Vec<u64>,
}

/// Searches for an order of the accesses that count; the others may have taken effect. Subtracts the steps that it used.
pub(super) fn search(accesses: &Accesses, counts: &[bool], steps: &mut u64) -> Found {
    let mut search = Search::new(accesses, counts);
    let mut after = None;
    while search.open > 0 {
        if *steps == 0 {
            return Found::Undecided;
        }
        let next = match after {
            None => search.look(steps).or_else(|| {
                let is_new = search.is_new();
                is_new.then(|| search.change(0, steps)).flatten()
            }),
            Some(access) => search.change(access + 1, steps),
        };
        after = match next {
            Some((next, access)) => {
                search.order(next, access);
                None
            }
            None => match search.undo() {
                Some(access) => Some(access),
                None => return Found::Nothing,
            },
        };
    }
    Found::Order
}

impl<'d> Search<'d> {
    fn new(accesses: &'d Accesses, counts: &[bool]) -> Self {
        let mut search = Self {
            accesses: &accesses.list,
            clients: Vec::new(),
            sessions: vec![Vec::new(); accesses.sessions.len()],
            places: Vec::new(),
            maybes: Vec::new(),
            used: Vec::new(),
            values: accesses.initial.clone(),
            left: vec![Left::default(); accesses.values],
            misses: vec![0; accesses.initial.len()],
            open: 0,
            stack: Vec::new(),
            memo: Memo::new(),
            key: Vec::new(),
        };
        for (place, access) in (0..).zip(&accesses.list) {
            search.add(place, access, counts[place as usize]);
        }
        search.places = vec![0; search.clients.len()];
        search.used = vec![false; search.maybes.len()];
        search
    }

    fn add(&mut self, place: u32, access: &Access, counts: bool) {
        if !counts && access.left.is_none() {
            return;
        }
        if counts && access.is_known {
            let session = &mut self.sessions[access.session as usize];
            let has_ended = |last: &u32| self.accesses[*last as usize].successor <= place;
            let mut clients = session.iter();
            if let Some(idle) =
                clients.find(|client| self.clients[**client].last().is_some_and(has_ended))
            {
                self.clients[*idle].push(place);
            } else {
                session.push(self.clients.len());
                self.clients.push(vec![place]);
            }
            self.open += 1;
        } else {
            self.maybes.push(Maybe {
                access: place,
                is_in_session: counts,
            });
        }
        self.count(access, counts && access.is_known, true);
    }

    /// Adds an access to the unordered counts, or removes it.
    fn count(&mut self, access: &Access, is_sure: bool, is_left: bool) {
        let change = |number: &mut u32| *number = if is_left { *number + 1 } else { *number - 1 };
        if let Some(found) = access.found {
            let left = &mut self.left[found as usize];
            change(if is_sure {
                &mut left.find
            } else {
                &mut left.look
            });
        }
        if let Some(missed) = access.missed {
            change(&mut self.left[missed as usize].look);
            change(&mut self.misses[access.key as usize]);
        }
        if let Some(brought) = access.left {
            change(&mut self.left[brought as usize].bring);
        }
    }

    /// A client's next access that is read-only and enabled.
    fn look(&self, steps: &mut u64) -> Option<(Next, u32)> {
        let next = |client: usize| self.clients[client].get(self.places[client] as usize);
        *steps = steps.saturating_sub(self.clients.len() as u64);
        (0..self.clients.len()).find_map(|client| {
            let place = *next(client)?;
            let access = &self.accesses[place as usize];
            let may = access.left.is_none() && self.fits(access) && self.is_due(place);
            may.then_some((Next::Client(client as u32), place))
        })
    }

    /// True if all accesses that precede an access in its session are ordered.
    fn is_due(&self, place: u32) -> bool {
        let session = &self.sessions[self.accesses[place as usize].session as usize];
        session.iter().all(|client| {
            let next = self.clients[*client].get(self.places[*client] as usize);
            next.is_none_or(|next| self.accesses[*next as usize].successor > place)
        })
    }

    /// True if the key's current value agrees with what the access observed.
    fn fits(&self, access: &Access) -> bool {
        let value = self.values[access.key as usize];
        access.found.is_none_or(|found| found == value)
            && access.missed.is_none_or(|missed| missed != value)
    }

    /// The first enabled write from index `from`, in invocation order.
    ///
    /// Most histories have an order near to that in which things happened.
    fn change(&self, from: u32, steps: &mut u64) -> Option<(Next, u32)> {
        let next = |client: usize| self.clients[client].get(self.places[client] as usize);
        let sure = (0..self.clients.len()).filter_map(|client| {
            let place = *next(client)?;
            let access = &self.accesses[place as usize];
            let may =
                place >= from && access.left.is_some() && self.fits(access) && self.is_due(place);
            (may && !self.loses(access, true)).then_some((Next::Client(client as u32), place))
        });
        let first = self.maybes.partition_point(|maybe| maybe.access < from);
        let maybe = (first..self.maybes.len()).find_map(|index| {
            let may = !self.used[index] && self.may_happen(&self.maybes[index]);
            may.then_some((Next::Maybe(index as u32), self.maybes[index].access))
        });
        *steps = steps.saturating_sub((self.clients.len() + self.maybes.len() - first) as u64);
        sure.chain(maybe).min_by_key(|(_, place)| *place)
    }

    fn may_happen(&self, maybe: &Maybe) -> bool {
        let access = &self.accesses[maybe.access as usize];
        let Some(brings) = access.left else {
            return false;
        };
        let wanted = &self.left[brings as usize];
        let is_useful = wanted.find + wanted.look > 0 || self.misses[access.key as usize] > 0;
        is_useful
            && self.values[access.key as usize] != brings
            && (!maybe.is_in_session || self.is_due(maybe.access))
            && self.fits(access)
            && !self.loses(access, false)
    }

    /// True if an access overwrites a value that a pending read needs and no pending write restores.
    fn loses(&self, access: &Access, is_sure: bool) -> bool {
        let value = self.values[access.key as usize];
        let left = &self.left[value as usize];
        let own = u32::from(is_sure && access.found == Some(value));
        access.left != Some(value) && left.find > own && left.bring == 0
    }

    fn order(&mut self, next: Next, place: u32) {
        let access = &self.accesses[place as usize];
        let value = self.values[access.key as usize];
        self.stack.push(Ordered {
            next,
            access: place,
            value,
            is_only: access.left.is_none(),
        });
        self.values[access.key as usize] = access.left.unwrap_or(value);
        match next {
            Next::Client(client) => {
                self.places[client as usize] += 1;
                self.open -= 1;
            }
            Next::Maybe(index) => self.used[index as usize] = true,
        }
        self.count(access, matches!(next, Next::Client(_)), false);
    }

    /// Undoes choices up to and including the last one that had an alternative, and returns that access.
    fn undo(&mut self) -> Option<u32> {
        loop {
            let last = self.stack.pop()?;
            let access = &self.accesses[last.access as usize];
            self.values[access.key as usize] = last.value;
            match last.next {
                Next::Client(client) => {
                    self.places[client as usize] -= 1;
                    self.open += 1;
                }
                Next::Maybe(index) => self.used[index as usize] = false,
            }
            self.count(access, matches!(last.next, Next::Client(_)), true);
            if !last.is_only {
                return Some(last.access);
            }
        }
    }

    /// Remembers this configuration; false if it was known.
    fn is_new(&mut self) -> bool {
        self.key.clear();
        self.key
            .extend(self.places.iter().map(|place| u64::from(*place)));
        for (key, value) in (0_u64..).zip(&self.values) {
            let left = &self.left[*value as usize];
            if left.find + left.look > 0 {
                self.key.push(1 << 63 | key << 32 | u64::from(*value));
            }
        }
        let used = (0_u64..).zip(&self.used).filter(|(_, used)| **used);
        self.key.extend(used.map(|(index, _)| 1 << 62 | index));
        self.memo.insert(&self.key)
    }
}
