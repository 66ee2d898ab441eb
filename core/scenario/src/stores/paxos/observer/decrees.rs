//! The Paxos instances of a store, rebuilt from observations: proposals, chosen values and the first safety violation.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, DecreeValue, Observed};

/// A value that a majority has accepted in one ballot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ChosenValue {
    pub(super) at: Instant,
    pub(super) ballot: BallotId,
    pub(super) value: DecreeValue,
    /// The processes that have accepted the value.
    pub(super) acceptors: Vec<u32>,
}

/// The global view of one Paxos instance (a decree).
#[derive(Clone, Default, Debug)]
pub(super) struct Decree {
    /// The start time of each ballot. Duelling proposers can start thousands.
    ballot_start_times: SortedMap<BallotId, Instant>,
    /// Acceptances: the ballot and the process.
    acceptances: SortedSet<(BallotId, u32)>,
    pub(super) chosen: Option<ChosenValue>,
}

/// The kind of a safety violation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum ViolationKind {
    /// Another value was chosen before.
    Changed { first: ChosenValue },
    /// The value was never proposed.
    NeverProposed,
    /// A process learned a value that was not chosen.
    WronglyLearned { chosen: Option<ChosenValue> },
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
    pub(super) kind: ViolationKind,
}

/// The decrees of a store.
#[derive(Clone, Debug)]
pub struct Decrees {
    pub(super) first_process: u32,
    acceptor_count: u32,
    /// Indexed by decree number minus 1.
    instances: Vec<Decree>,
    pub(super) first_violation: Option<Violation>,
}

impl Decree {
    /// The start time of the decree's first ballot, if any.
    pub(super) fn started_at(&self) -> Option<Instant> {
        self.ballot_start_times.values().min().copied()
    }

    /// The number of ballots that began before a value was chosen.
    pub(super) fn ballot_count(&self) -> usize {
        self.ballots_before_decision().count()
    }

    fn ballots_before_decision(&self) -> impl Iterator<Item = BallotId> {
        let chosen_at = self.chosen.as_ref().map_or(Instant::NEVER, |chosen| chosen.at);
        let early_ballots = self.ballot_start_times.iter().filter(move |(_, at)| **at < chosen_at);
        early_ballots.map(|(ballot, _)| *ballot)
    }

    /// True if several proposers competed before the value was chosen.
    pub(super) fn is_contested(&self) -> bool {
        let proposers: SortedSet<_> =
            self.ballots_before_decision().map(BallotId::proposer).collect();
        proposers.len() > 1
    }

    /// The time from the first ballot until a value was chosen, or until `end` if none was.
    pub(super) fn time_to_decide(&self, end: Instant) -> Span {
        let chosen_at = self.chosen.as_ref().map_or(end, |chosen| chosen.at);
        self.started_at().map_or(Span::ZERO, |started_at| chosen_at.since(started_at))
    }
}

impl Decrees {
    /// Creates the history of a store with `acceptors` acceptors, starting at process `first`.
    pub fn new(first: u32, acceptors: u32) -> Self {
        Self {
            first_process: first,
            acceptor_count: acceptors,
            instances: Vec::new(),
            first_violation: None,
        }
    }

    /// All Paxos instances observed so far.
    pub(super) fn instances(&self) -> impl Iterator<Item = &Decree> {
        self.instances.iter()
    }

    /// The decree with this 1-based number.
    pub(super) fn get(&self, decree: u32) -> Option<&Decree> {
        self.instances.get((decree as usize).checked_sub(1)?)
    }

    /// The ballot in which the value of a decree was chosen, if that has happened by an instant.
    pub fn chosen_by(&self, decree: u32, at: Instant) -> Option<BallotId> {
        let chosen = self.get(decree)?.chosen.as_ref()?;
        (chosen.at <= at).then_some(chosen.ballot)
    }

    /// Applies the next observation.
    pub fn take(&mut self, observation: &Observation) {
        let Observed::Decree { decree, ballot, change } = observation.what else {
            return;
        };
        let index = decree as usize - 1;
        if self.instances.len() <= index {
            self.instances.resize(index + 1, Decree::default());
        }
        let instance = &mut self.instances[index];
        let violation = match change {
            DecreeChange::Begun => {
                instance.ballot_start_times.entry(ballot).or_insert(observation.at);
                None
            }
            DecreeChange::Promised => None,
            DecreeChange::Accepted(value) => instance.record_acceptance(
                observation,
                ballot,
                value,
                self.acceptor_count as usize / 2 + 1,
            ),
            DecreeChange::Learned(value) => instance.check_learned_value(value),
        };
        if let Some(kind) = violation {
            let mut processes = vec![observation.process];
            if let ViolationKind::Changed { first }
            | ViolationKind::WronglyLearned { chosen: Some(first) } = &kind
            {
                processes
                    .extend(first.acceptors.iter().filter(|other| **other != observation.process));
            }
            let (DecreeChange::Accepted(value) | DecreeChange::Learned(value)) = change else {
                return;
            };
            self.first_violation.get_or_insert(Violation {
                at: observation.at,
                decree,
                value,
                processes,
                kind,
            });
        }
    }
}

impl Decree {
    fn record_acceptance(
        &mut self,
        observation: &Observation,
        ballot: BallotId,
        value: DecreeValue,
        quorum: usize,
    ) -> Option<ViolationKind> {
        if !self.ballot_start_times.contains_key(&value.proposed) {
            return Some(ViolationKind::NeverProposed);
        }
        self.acceptances.insert((ballot, observation.process));
        let ballot_range = (ballot, 0)..=(ballot, u32::MAX);
        let acceptors: Vec<_> =
            self.acceptances.range(ballot_range).map(|(_, process)| *process).collect();
        if acceptors.len() < quorum {
            return None;
        }
        let chosen = ChosenValue { at: observation.at, ballot, value, acceptors };
        let first_choice = self.chosen.get_or_insert(chosen);
        let is_different = first_choice.value != value;
        is_different.then(|| ViolationKind::Changed { first: first_choice.clone() })
    }

    fn check_learned_value(&self, value: DecreeValue) -> Option<ViolationKind> {
        let chosen = self.chosen.clone();
        let is_chosen = chosen.as_ref().is_some_and(|chosen| chosen.value == value);
        (!is_chosen).then_some(ViolationKind::WronglyLearned { chosen })
    }
}
