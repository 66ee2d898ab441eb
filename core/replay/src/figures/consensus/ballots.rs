//! The figure of a leaderless Paxos store: the ballots for the newest log slot.

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::time::Instant;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, Observed};

use super::{Caption, Consensus, Event, Member, Timeline, elapsed, fraction};
use crate::figures::axis::Axis;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Lane, Style};
use crate::figures::episode::Episode;
use crate::figures::{Body, Source};
use netsplit_engine::plan::Plan;
use netsplit_scenario::internal::Decrees;

/// The number of ballots on the timeline.
const TIMELINE_BALLOTS: usize = 4;

/// The number of ballots on one time axis of the drawing.
const BALLOTS_PER_AXIS: usize = 6;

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
            let is_start = |earlier: &&&Step| {
                earlier.change == DecreeChange::Begun && earlier.ballot == step.ballot
            };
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
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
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
            let start = slot.ballots[count.saturating_sub(TIMELINE_BALLOTS)..count].first();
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
                None if count > TIMELINE_BALLOTS => Caption::new(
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

    fn episode(&self, _: (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        axis(&self.excerpt(self.next_ballot(focus.at))?.1).episode(focus)
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let at = moment
            .focus
            .map_or(moment.example_time(), |focus| self.next_ballot(focus.at));
        let mut drawing = Drawing {
            callout: Style::Plain.says("No proposal yet"),
            ..Drawing::default()
        };
        for (process, rank) in self.processes.clone().zip(0..) {
            let role = rank + 1 - self.acceptors * u32::from(rank >= self.acceptors);
            let name = format!(
                "{} {role}",
                if rank < self.acceptors {
                    "Acceptor"
                } else {
                    "Proposer"
                }
            );
            drawing.lanes.push(Lane::new(
                &crate::figures::process_id(moment, process),
                &name,
            ));
        }
        if let Some((number, steps)) = self.excerpt(at) {
            let (slot, axis) = (&self.slots[number - 1], axis(&steps));
            let until = steps.last().map_or(at, |step| step.at);
            let now = moment.at.min(until);
            let count = slot
                .ballots
                .partition_point(|step| slot.steps[*step].at <= now);
            self.add_ballots(
                &mut drawing,
                (&steps, &axis),
                self.decrees.chosen_by(number as u32, until),
            );
            drawing.callout = match self.decrees.chosen_by(number as u32, now) {
                Some(_) => Style::Good.says(format!(
                    "A value is chosen after {}",
                    netsplit_base::params::counted(count, "ballot")
                )),
                None if count > TIMELINE_BALLOTS => {
                    Style::Bad.says(format!("Livelock: {count} ballots, no value chosen"))
                }
                None => Style::Waiting.says("No value is chosen yet"),
            };
            axis.place(moment, &mut drawing);
        }
        drawing
    }
}

fn axis(steps: &[&Step]) -> Axis {
    Axis::new(steps.iter().map(|step| step.at).collect(), (0.01, 0.08))
}

impl Ballots {
    /// The start of the first ballot from an instant on, or that instant if none follows.
    fn next_ballot(&self, from: Instant) -> Instant {
        let current = self
            .slots
            .partition_point(|slot| slot.started <= from)
            .saturating_sub(1);
        let mut starts = self.slots[current..]
            .iter()
            .flat_map(|slot| slot.ballots.iter().map(|step| slot.steps[*step].at));
        starts.find(|at| from <= *at).unwrap_or(from)
    }

    /// The number of the newest log slot at an instant, and the votes of its ballots around that instant.
    fn excerpt(&self, at: Instant) -> Option<(usize, Vec<&Step>)> {
        let number = self.slots.partition_point(|slot| slot.started <= at);
        let slot = self.slots[..number].last()?;
        let count = slot
            .ballots
            .partition_point(|step| slot.steps[*step].at <= at);
        let first = count.saturating_sub(1) / BALLOTS_PER_AXIS * BALLOTS_PER_AXIS;
        let end = slot
            .ballots
            .get(first + BALLOTS_PER_AXIS)
            .copied()
            .unwrap_or(slot.steps.len());
        let steps = slot.steps[*slot.ballots.get(first)?..end].iter();
        Some((
            number,
            steps
                .filter(|step| !matches!(step.change, DecreeChange::Learned(_)))
                .collect(),
        ))
    }

    fn add_ballots(
        &self,
        drawing: &mut Drawing,
        (steps, axis): (&[&Step], &Axis),
        chosen: Option<BallotId>,
    ) {
        for (position, step) in steps.iter().enumerate() {
            let (from, later, name) = (
                axis.x(step.at),
                &steps[position + 1..],
                self.ballot(step.ballot),
            );
            let next = later
                .iter()
                .find(|other| other.member == step.member)
                .map_or(1.0, |next| axis.x(next.at));
            let bars = &mut drawing.lanes[step.member as usize].bars;
            if step.change != DecreeChange::Begun {
                let style = if step.change == DecreeChange::Promised {
                    Style::Plain
                } else {
                    Style::Good
                };
                let verb = if style == Style::Good {
                    "accepted"
                } else {
                    "promised"
                };
                bars.push(style.says(format!("{verb} {name}")).during(from, next));
                if let Some(start) = steps.iter().find(|earlier| {
                    earlier.change == DecreeChange::Begun && earlier.ballot == step.ballot
                }) && step.change == DecreeChange::Promised
                {
                    let bar = Style::Network.says("").during(axis.x(start.at), from);
                    drawing.arrows.push(bar.between(start.member, step.member));
                }
                continue;
            }
            // A ballot is preempted once no majority is left that could accept it.
            let mut higher = 0_u32;
            let preempted = steps.iter().find(|other| {
                higher |=
                    u32::from(other.change == DecreeChange::Promised && other.ballot > step.ballot)
                        << other.member;
                higher.count_ones() * 2 >= self.acceptors
            });
            let accepted = later.iter().rfind(|other| other.ballot == step.ballot);
            let (end, mark) = match (accepted, preempted) {
                (Some(last), _) if chosen == Some(step.ballot) => {
                    (axis.x(last.at), Some(Style::Good.says("chosen")))
                }
                (_, Some(by)) => (
                    axis.x(by.at).clamp(from, next),
                    Some(Style::Bad.says("preempted")),
                ),
                _ => (next, None),
            };
            bars.push(
                Style::Active
                    .says(format!("ballot {name}"))
                    .during(from, end.max(from + 1e-3)),
            );
            bars.extend(mark.map(|mark| mark.at(end)));
        }
        drawing.ticks = axis.ticks();
    }
}
