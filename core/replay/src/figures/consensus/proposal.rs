//! Reconstructs one Paxos ballot: its messages, its value and its fate.

use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, MessageKind};

use super::ballots::{BallotEvent, BallotHistory, Slot};
use crate::figures::traffic::Transit;

/// A value is identified by the ballot that first proposed it.
pub(super) type ValueId = BallotId;

pub(super) struct Proposal {
    pub start: BallotEvent,
    /// The start of the proposer's next ballot; [`Instant::NEVER`] if there is none.
    pub until: Instant,
    /// The messages of both phases. A promise has the value that it reports.
    pub transits: Vec<(Transit, Option<ValueId>)>,
    /// The start of phase 2, and the value that it proposes.
    pub proposed: Option<(Instant, ValueId)>,
    /// The time after which a majority can no longer accept the ballot.
    pub preempted: Option<Instant>,
}

impl Slot {
    /// The votes for a ballot and for all higher ballots.
    fn votes_from(&self, ballot: BallotId) -> &[BallotEvent] {
        &self.votes[self.votes.partition_point(|vote| vote.ballot < ballot)..]
    }

    /// The last ballot that an acceptor has accepted by an instant, and its value.
    pub(super) fn last_accepted(&self, acceptor: u32, at: Instant) -> Option<(BallotId, ValueId)> {
        let past =
            self.acceptances[..self.acceptances.partition_point(|step| step.at <= at)].iter();
        past.rev()
            .filter(|step| step.member == acceptor)
            .find_map(|step| Some((step.ballot, step.accepted_value()?)))
    }
}

impl BallotEvent {
    /// The value of an acceptance.
    pub(super) fn accepted_value(&self) -> Option<ValueId> {
        match self.change {
            DecreeChange::Accepted(value) => Some(value.proposed),
            _ => None,
        }
    }
}

impl Proposal {
    /// The ballot that starts at this position among the steps of a slot.
    pub(super) fn new(store: &BallotHistory, slot: &Slot, position: usize) -> Self {
        let start = slot.steps[position];
        let starts = &store.starts[start.member as usize];
        let mut proposal = Self {
            start,
            until: starts
                .get(starts.partition_point(|other| other.at <= start.at))
                .map_or(Instant::NEVER, |next| next.at),
            transits: Vec::new(),
            proposed: None,
            preempted: preemption_time(store, slot, start),
        };
        let steps: Vec<_> = slot
            .votes_from(start.ballot)
            .iter()
            .take_while(|step| step.ballot == start.ballot)
            .collect();
        // The arrival of each promise, and the acceptance that it reports.
        let mut promises = vec![(start.at, slot.last_accepted(start.member, start.at))];
        let mut phase_2_start = None;
        for acceptor in (0..store.acceptors).filter(|acceptor| *acceptor != start.member) {
            let ends = [start.member, acceptor].map(|member| store.processes.start + member);
            for kind in [MessageKind::Prepare, MessageKind::Accept] {
                let Some(request) =
                    store.traffic.first_sent(ends, &[kind], (start.at, proposal.until))
                else {
                    continue;
                };
                let is_accept = kind == MessageKind::Accept;
                phase_2_start = phase_2_start.or(is_accept.then_some(request.sent));
                proposal.transits.push((request, None));
                let vote = steps.iter().find(|step| {
                    step.member == acceptor && step.accepted_value().is_some() == is_accept
                });
                let promise = vote.filter(|_| !is_accept);
                let reported = promise
                    .and_then(|promise| slot.last_accepted(acceptor, promise.at))
                    .filter(|(ballot, _)| *ballot < start.ballot);
                if let Some(response) = response_to(store, request, vote.map(|vote| vote.at)) {
                    promises.extend((!response.is_lost).then_some((response.arrives, reported)));
                    proposal.transits.push((response, reported.map(|(_, value)| value)));
                }
            }
        }
        // If every acceptor rejects phase 2, its value is not recorded, but follows from the promises.
        proposal.proposed = phase_2_start.map(|at| {
            let reported = promises
                .iter()
                .filter(|(arrives, _)| *arrives <= at)
                .filter_map(|(_, accepted)| *accepted);
            let derived_value = reported.max().map_or(start.ballot, |(_, value)| value);
            (at, steps.iter().find_map(|step| step.accepted_value()).unwrap_or(derived_value))
        });
        proposal
    }

    /// The wait before the proposer's next ballot, from when it learns that a majority is out of reach or that another value has won.
    pub(super) fn backoff(&self, store: &BallotHistory, slot: &Slot) -> Option<(Instant, Instant)> {
        let member = self.start.member;
        let transits = self.transits.iter().map(|(transit, _)| transit);
        let rejections = transits
            .filter(|transit| transit.kind == MessageKind::Overtaken && transit.is_delivered);
        let mut rejections: Vec<_> = rejections.collect();
        // An acceptor may reject both phases.
        rejections.dedup_by_key(|transit| transit.ends);
        let mut times: Vec<_> = rejections.iter().map(|transit| transit.arrives).collect();
        sort::ascending(&mut times);
        let mut from = *times.get((store.acceptors as usize - 1) / 2).unwrap_or(&Instant::NEVER);
        let mut to = self.until;
        let later = &slot.steps[slot.steps.partition_point(|step| step.at <= self.start.at)..];
        for step in later
            .iter()
            .take_while(|step| step.at < self.until)
            .filter(|step| step.member == member)
        {
            match step.change {
                DecreeChange::Learned(value) if value.proposed.proposer() == member => to = step.at,
                DecreeChange::Learned(_) => from = from.min(step.at),
                _ => {}
            }
        }
        (from < to && to < Instant::NEVER).then_some((from, to))
    }

    /// True if the ballot proposes another proposer's value.
    pub(super) fn adopts_other_value(&self) -> bool {
        self.proposed.is_some_and(|(_, value)| value.proposer() != self.start.member)
    }
}

/// An acceptor's response. `voted` is the time of its promise or acceptance, if it gave one.
fn response_to(store: &BallotHistory, request: Transit, voted: Option<Instant>) -> Option<Transit> {
    let kinds: &[MessageKind] = match (voted, request.kind) {
        (Some(_), MessageKind::Prepare) => &[MessageKind::Promise],
        (Some(_), _) => &[MessageKind::Accepted],
        (None, _) => &[MessageKind::Overtaken, MessageKind::Decided],
    };
    let from = voted.or(request.is_delivered.then_some(request.arrives))?;
    store.traffic.first_sent(
        [request.ends[1], request.ends[0]],
        kinds,
        (from, from + store.timeout),
    )
}

fn preemption_time(store: &BallotHistory, slot: &Slot, start: BallotEvent) -> Option<Instant> {
    let refusal_time = |acceptor: u32| {
        let mut steps = slot.votes_from(start.ballot).iter().filter(|step| step.member == acceptor);
        let decisive = steps.find(|step| {
            step.ballot > start.ballot
                || step.ballot == start.ballot && step.accepted_value().is_some()
        })?;
        (decisive.ballot > start.ballot).then_some(decisive.taken.max(start.at))
    };
    let mut refusals: Vec<Instant> = (0..store.acceptors).filter_map(refusal_time).collect();
    sort::ascending(&mut refusals);
    refusals.get((store.acceptors as usize - 1) / 2).copied()
}
