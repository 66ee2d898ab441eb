//! The Paxos instances of a store, rebuilt from observations: proposals, chosen values and the first safety violation.

use netsplit_base::internal::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, DecreeValue, Observed};

/// A value that a majority has accepted in one ballot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Chosen {
    pub(super) at: Instant,
    pub(super) ballot: BallotId,
    pub(super) value: DecreeValue,
    /// The processes that have accepted it.
    pub(super) by: Vec<u32>,
}

/// The global view of one Paxos instance (a decree).
#[derive(Clone, Default, Debug)]
pub(super) struct Decree {
    /// Start of each of its ballots. A duel has thousands.
    begun: SortedMap<BallotId, Instant>,
    /// Acceptances: the ballot and the process.
    accepted: SortedSet<(BallotId, u32)>,
    pub(super) chosen: Option<Chosen>,
}

/// The kind of a safety violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum How {
    /// Another value was chosen before.
    Changed { first: Chosen },
    /// The value was never proposed.
    Invented,
    /// A process believes that it was chosen, and it was not.
    Believed { chosen: Option<Chosen> },
}

/// The first safety violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Breach {
    pub(super) at: Instant,
    pub(super) decree: u32,
    /// The offending value.
    pub(super) value: DecreeValue,
    /// The processes that have it.
    pub(super) processes: Vec<u32>,
    pub(super) how: How,
}

/// The decrees of a store.
#[derive(Clone, Debug)]
pub struct Decrees {
    pub(super) first: u32,
    acceptors: u32,
    /// By their numbers from 1.
    all: Vec<Decree>,
    pub(super) breach: Option<Breach>,
}

impl Decree {
    /// Start of its first ballot, if there is any.
    pub(super) fn begun(&self) -> Option<Instant> {
        self.begun.values().min().copied()
    }

    /// Ballots that began before its value was chosen.
    pub(super) fn ballots(&self) -> usize {
        self.open_ballots().count()
    }

    fn open_ballots(&self) -> impl Iterator<Item = BallotId> {
        let chosen = self.chosen.as_ref().map_or(Instant::NEVER, |one| one.at);
        let open = self.begun.iter().filter(move |(_, at)| **at < chosen);
        open.map(|(ballot, _)| *ballot)
    }

    /// True if several proposers competed before the value was chosen.
    pub(super) fn is_contested(&self) -> bool {
        let proposers: SortedSet<_> = self.open_ballots().map(BallotId::proposer).collect();
        proposers.len() > 1
    }

    /// Time from its first ballot until its value was chosen, or until the end.
    pub(super) fn takes(&self, end: Instant) -> Span {
        let chosen = self.chosen.as_ref().map_or(end, |one| one.at);
        self.begun().map_or(Span::ZERO, |begun| chosen.since(begun))
    }
}

impl Decrees {
    /// Creates the history of a store with `acceptors` acceptors, starting at process `first`.
    pub fn new(first: u32, acceptors: u32) -> Self {
        Self {
            first,
            acceptors,
            all: Vec::new(),
            breach: None,
        }
    }

    /// All Paxos instances observed so far.
    pub(super) fn all(&self) -> impl Iterator<Item = &Decree> {
        self.all.iter()
    }

    /// The decree of a number from 1.
    pub(super) fn get(&self, decree: u32) -> Option<&Decree> {
        self.all.get((decree as usize).checked_sub(1)?)
    }

    /// The ballot in which the value of a decree was chosen, if that has happened by an instant.
    pub fn chosen_by(&self, decree: u32, at: Instant) -> Option<BallotId> {
        let chosen = self.get(decree)?.chosen.as_ref()?;
        (chosen.at <= at).then_some(chosen.ballot)
    }

    /// Applies the next observation.
    pub fn take(&mut self, seen: &Observation) {
        let Observed::Decree {
            decree,
            ballot,
            change,
        } = seen.what
        else {
            return;
        };
        let place = decree as usize - 1;
        if self.all.len() <= place {
            self.all.resize(place + 1, Decree::default());
        }
        let own = &mut self.all[place];
        let broken = match change {
            DecreeChange::Begun => {
                own.begun.entry(ballot).or_insert(seen.at);
                None
            }
            DecreeChange::Promised => None,
            DecreeChange::Accepted(value) => {
                own.accept(seen, ballot, value, self.acceptors as usize / 2 + 1)
            }
            DecreeChange::Learned(value) => own.learn(value),
        };
        if let Some(how) = broken {
            let mut processes = vec![seen.process];
            if let How::Changed { first }
            | How::Believed {
                chosen: Some(first),
            } = &how
            {
                processes.extend(first.by.iter().filter(|other| **other != seen.process));
            }
            let (DecreeChange::Accepted(value) | DecreeChange::Learned(value)) = change else {
                return;
            };
            self.breach.get_or_insert(Breach {
                at: seen.at,
                decree,
                value,
                processes,
                how,
            });
        }
    }
}

impl Decree {
    fn accept(
        &mut self,
        seen: &Observation,
        ballot: BallotId,
        value: DecreeValue,
        quorum: usize,
    ) -> Option<How> {
        if !self.begun.contains_key(&value.proposed) {
            return Some(How::Invented);
        }
        self.accepted.insert((ballot, seen.process));
        let all = (ballot, 0)..=(ballot, u32::MAX);
        let by: Vec<_> = self
            .accepted
            .range(all)
            .map(|(_, process)| *process)
            .collect();
        if by.len() < quorum {
            return None;
        }
        let chosen = Chosen {
            at: seen.at,
            ballot,
            value,
            by,
        };
        let first = self.chosen.get_or_insert(chosen);
        let changes = first.value != value;
        changes.then(|| How::Changed {
            first: first.clone(),
        })
    }

    fn learn(&self, value: DecreeValue) -> Option<How> {
        let chosen = self.chosen.clone();
        let is_chosen = chosen.as_ref().is_some_and(|chosen| chosen.value == value);
        (!is_chosen).then_some(How::Believed { chosen })
    }
}
