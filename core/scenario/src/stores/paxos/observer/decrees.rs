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
    /// The processes that have accepted the value.
    pub(super) by: Vec<u32>,
}

/// The global view of one Paxos instance (a decree).
#[derive(Clone, Default, Debug)]
pub(super) struct Decree {
    /// The start time of each ballot. Duelling proposers can start thousands.
    begun: SortedMap<BallotId, Instant>,
    /// Acceptances: the ballot and the process.
    accepted: SortedSet<(BallotId, u32)>,
    pub(super) chosen: Option<Chosen>,
}

/// The kind of a safety violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum ViolationKind {
    /// Another value was chosen before.
    Changed { first: Chosen },
    /// The value was never proposed.
    NeverProposed,
    /// A process learned a value that was not chosen.
    WronglyLearned { chosen: Option<Chosen> },
}

/// The first safety violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Violation {
    pub(super) at: Instant,
    pub(super) decree: u32,
    /// The offending value.
    pub(super) value: DecreeValue,
    /// The processes that hold the offending value.
    pub(super) processes: Vec<u32>,
    pub(super) how: ViolationKind,
}

/// The decrees of a store.
#[derive(Clone, Debug)]
pub struct Decrees {
    pub(super) first: u32,
    acceptors: u32,
    /// Indexed by decree number minus 1.
    all: Vec<Decree>,
    pub(super) breach: Option<Violation>,
}

impl Decree {
    /// The start time of the decree's first ballot, if any.
    pub(super) fn begun(&self) -> Option<Instant> {
        self.begun.values().min().copied()
    }

    /// The number of ballots that began before a value was chosen.
    pub(super) fn ballots(&self) -> usize {
        self.open_ballots().count()
    }

    fn open_ballots(&self) -> impl Iterator<Item = BallotId> {
        let chosen_at = self
            .chosen
            .as_ref()
            .map_or(Instant::NEVER, |chosen| chosen.at);
        let early_ballots = self.begun.iter().filter(move |(_, at)| **at < chosen_at);
        early_ballots.map(|(ballot, _)| *ballot)
    }

    /// True if several proposers competed before the value was chosen.
    pub(super) fn is_contested(&self) -> bool {
        let proposers: SortedSet<_> = self.open_ballots().map(BallotId::proposer).collect();
        proposers.len() > 1
    }

    /// The time from the first ballot until a value was chosen, or until `end` if none was.
    pub(super) fn time_to_decide(&self, end: Instant) -> Span {
        let chosen_at = self.chosen.as_ref().map_or(end, |chosen| chosen.at);
        self.begun()
            .map_or(Span::ZERO, |started_at| chosen_at.since(started_at))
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

    /// The decree with this 1-based number.
    pub(super) fn get(&self, decree: u32) -> Option<&Decree> {
        self.all.get((decree as usize).checked_sub(1)?)
    }

    /// The ballot in which the value of a decree was chosen, if that has happened by an instant.
    pub fn chosen_by(&self, decree: u32, at: Instant) -> Option<BallotId> {
        let chosen = self.get(decree)?.chosen.as_ref()?;
        (chosen.at <= at).then_some(chosen.ballot)
    }

    /// Applies the next observation.
    pub fn take(&mut self, observation: &Observation) {
        let Observed::Decree {
            decree,
            ballot,
            change,
        } = observation.what
        else {
            return;
        };
        let index = decree as usize - 1;
        if self.all.len() <= index {
            self.all.resize(index + 1, Decree::default());
        }
        let instance = &mut self.all[index];
        let violation = match change {
            DecreeChange::Begun => {
                instance.begun.entry(ballot).or_insert(observation.at);
                None
            }
            DecreeChange::Promised => None,
            DecreeChange::Accepted(value) => {
                instance.accept(observation, ballot, value, self.acceptors as usize / 2 + 1)
            }
            DecreeChange::Learned(value) => instance.learn(value),
        };
        if let Some(kind) = violation {
            let mut processes = vec![observation.process];
            if let ViolationKind::Changed { first }
            | ViolationKind::WronglyLearned {
                chosen: Some(first),
            } = &kind
            {
                processes.extend(
                    first
                        .by
                        .iter()
                        .filter(|other| **other != observation.process),
                );
            }
            let (DecreeChange::Accepted(value) | DecreeChange::Learned(value)) = change else {
                return;
            };
            self.breach.get_or_insert(Violation {
                at: observation.at,
                decree,
                value,
                processes,
                how: kind,
            });
        }
    }
}

impl Decree {
    fn accept(
        &mut self,
        observation: &Observation,
        ballot: BallotId,
        value: DecreeValue,
        quorum: usize,
    ) -> Option<ViolationKind> {
        if !self.begun.contains_key(&value.proposed) {
            return Some(ViolationKind::NeverProposed);
        }
        self.accepted.insert((ballot, observation.process));
        let ballot_range = (ballot, 0)..=(ballot, u32::MAX);
        let acceptors: Vec<_> = self
            .accepted
            .range(ballot_range)
            .map(|(_, process)| *process)
            .collect();
        if acceptors.len() < quorum {
            return None;
        }
        let chosen = Chosen {
            at: observation.at,
            ballot,
            value,
            by: acceptors,
        };
        let first_choice = self.chosen.get_or_insert(chosen);
        let is_different = first_choice.value != value;
        is_different.then(|| ViolationKind::Changed {
            first: first_choice.clone(),
        })
    }

    fn learn(&self, value: DecreeValue) -> Option<ViolationKind> {
        let chosen = self.chosen.clone();
        let is_chosen = chosen.as_ref().is_some_and(|chosen| chosen.value == value);
        (!is_chosen).then_some(ViolationKind::WronglyLearned { chosen })
    }
}
