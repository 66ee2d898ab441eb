//! The figure of a leaderless Paxos store: the ballots for the newest log slot.

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::observer::Moment;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, Observed};

use super::{Caption, Consensus, Event, Member, Timeline, elapsed, fraction};
use crate::figures::{Body, Source};
use netsplit_scenario::internal::Decrees;

/// The number of ballots on the timeline.
const SHOWN: usize = 4;

#[derive(Debug)]
pub(super) struct Ballots {
    processes: Range<u32>,
    acceptors: u32,
    decrees: Decrees,
    slots: Vec<Slot>,
}

/// A log slot, in which one value is chosen.
#[derive(Clone, Debug)]
struct Slot {
    started: Instant,
    steps: Vec<Step>,
    /// The positions of the steps that start a ballot.
    ballots: Vec<usize>,
}

#[derive(Clone, Copy, Debug)]
struct Step {
    at: Instant,
    member: u32,
    ballot: BallotId,
    change: DecreeChange,
}

impl Ballots {
    pub(super) fn new(recording: &Recording, processes: Range<u32>, acceptors: u32) -> Self {
        let mut decrees = Decrees::new(processes.start, acceptors);
        let mut slots: Vec<Slot> = Vec::new();
        for seen in &recording.observations {
            if let Observed::Decree {
                decree,
                ballot,
                change,
            } = seen.what
                && processes.contains(&seen.process)
            {
                decrees.take(seen);
                let empty = Slot {
                    started: seen.at,
                    steps: Vec::new(),
                    ballots: Vec::new(),
                };
                slots.resize(slots.len().max(decree as usize), empty);
                let slot = &mut slots[decree as usize - 1];
                if change == DecreeChange::Begun {
                    slot.ballots.push(slot.steps.len());
                }
                slot.steps.push(Step {
                    at: seen.at,
                    member: seen.process - processes.start,
                    ballot,
                    change,
                });
            }
        }
        Self {
            processes,
            acceptors,
            decrees,
            slots,
        }
    }

    fn member(&self, member: u32) -> Member {
        let is_proposer = member >= self.acceptors;
        Member {
            role: if is_proposer { "proposer" } else { "acceptor" }.to_owned(),
            is_proposer,
            ..Member::default()
        }
    }

    /// The round, and the number of the proposer that breaks ties: `7.2`.
    fn ballot(&self, ballot: BallotId) -> String {
        let member = ballot.proposer();
        let proposer = member.checked_sub(self.acceptors).unwrap_or(member);
        format!("{}.{}", ballot.round(), proposer + 1)
    }

    fn show(&self, figure: &mut Consensus, steps: &[Step], chosen: Option<BallotId>) {
        let is_vote = |step: &&Step| !matches!(step.change, DecreeChange::Learned(_));
        let steps: Vec<_> = steps.iter().filter(is_vote).collect();
        let (Some(first), Some(last)) = (steps.first(), steps.last()) else {
            return;
        };
        let x = |step: &Step| fraction(first.at, last.at, step.at);
        let promised = steps
            .iter()
            .filter(|step| step.change != DecreeChange::Begun);
        let highest = promised.map(|step| step.ballot).max();
        let mut events = Vec::new();
        for step in &steps {
            let ballot = self.ballot(step.ballot);
            let (label, tone, note) = match step.change {
                DecreeChange::Begun if chosen == Some(step.ballot) => {
                    (&*ballot, Tone::Good, "chosen")
                }
                DecreeChange::Begun if highest > Some(step.ballot) => {
                    (&*ballot, Tone::Bad, "preempted")
                }
                DecreeChange::Begun => (&*ballot, Tone::Busy, "proposing"),
                DecreeChange::Promised => ("promise", Tone::Busy, "promised"),
                _ => ("accept", Tone::Good, "accepted"),
            };
            let is_start =
                |one: &&&Step| one.change == DecreeChange::Begun && one.ballot == step.ballot;
            let start = steps.iter().find(is_start);
            if let Some(start) = start {
                events.push(Event {
                    row: step.member,
                    x: x(step),
                    cause: (step.change != DecreeChange::Begun).then(|| (start.member, x(start))),
                    label: label.to_owned(),
                    tone,
                });
            }
            let member = &mut figure.members[step.member as usize];
            member.tone = if tone == Tone::Bad { Tone::Plain } else { tone };
            (member.vote, member.term) = (note.to_owned(), ballot);
        }
        figure.timeline = Timeline {
            title: format!("Last ballots: {}", elapsed(first.at, last.at)),
            events,
        };
    }
}

impl Source for Ballots {
    fn at(&self, moment: &Moment<'_>) -> (Body, String) {
        let at = moment.at;
        let members = 0..self.processes.len() as u32;
        let quorum = format!("{} of {} acceptors", self.acceptors / 2 + 1, self.acceptors);
        let rule = format!(
            "A Paxos proposer needs promises from {quorum}, and then the same number of acceptors must accept its value."
        );
        let mut figure = Consensus {
            caption: Caption::new(Tone::Plain, "No proposal yet".to_owned(), rule.clone()),
            members: members.map(|member| self.member(member)).collect(),
            is_voting: true,
            ..Consensus::default()
        };
        let number = self.slots.partition_point(|slot| slot.started <= at);
        if let Some(slot) = self.slots[..number].last() {
            let end = slot.steps.partition_point(|step| step.at <= at);
            let count = slot.ballots.partition_point(|step| *step < end);
            let start = slot.ballots[count.saturating_sub(SHOWN)..count].first();
            let chosen = self.decrees.chosen_by(number as u32, at);
            let steps = &slot.steps[start.map_or(0, |start| *start)..end];
            self.show(&mut figure, steps, chosen);
            figure.caption = match chosen {
                Some(ballot) => Caption::new(
                    Tone::Good,
                    format!("Slot {number}: value chosen"),
                    format!(
                        "At least {quorum} accepted the value of ballot {}, so that value is chosen and can never change.",
                        self.ballot(ballot)
                    ),
                ),
                None if count > SHOWN => Caption::new(
                    Tone::Bad,
                    format!("Slot {number}: {count} ballots, no value chosen"),
                    format!(
                        "No ballot in the last {} has been accepted by {quorum}. After an acceptor promises a ballot, it rejects all lower-numbered ballots.",
                        elapsed(slot.started, at)
                    ),
                ),
                None => Caption::new(Tone::Busy, format!("Slot {number}: voting"), rule),
            };
        }
        figure.finish(moment, &self.processes)
    }
}
