//! The figure of a leaderless Paxos store: the ballots for the newest log slot.

use std::ops::Range;

use netsplit_base::panel::Tone;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{BallotId, DecreeChange, MessageKind, Observed};
use netsplit_machines::consensus::paxos::Parameters;

use super::sequence::BallotDiagram;
use super::{Caption, Consensus, Event, Member, Timeline, format_elapsed, time_fraction};
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Drawing, Lane, Style};
use crate::figures::episode::Episode;
use crate::figures::example::Partner;
use crate::figures::history::{History, ProcessState};
use crate::figures::traffic::Traffic;
use crate::figures::{Body, Source};
use netsplit_engine::plan::Plan;
use netsplit_scenario::stores::paxos::observer::decrees::Decrees;

/// The number of ballots on the timeline.
const TIMELINE_BALLOTS: usize = 4;

#[derive(Debug)]
pub(super) struct BallotHistory {
    pub processes: Range<u32>,
    pub acceptors: u32,
    /// The time after which a proposer gives up a ballot.
    pub timeout: Span,
    /// The longest backoff. It starts again whenever a rival wins a slot.
    pub max_backoff: Span,
    pub slots: Vec<Slot>,
    /// By member: the start of each of its ballots.
    pub starts: Vec<Vec<BallotStart>>,
    pub traffic: Traffic,
    /// The state history of each process.
    pub process_states: Vec<Vec<ProcessState>>,
}

/// When a ballot starts, and the indexes of its slot and of its first step there.
#[derive(Clone, Copy, Debug)]
pub(super) struct BallotStart {
    pub at: Instant,
    pub slot: usize,
    pub step: usize,
}

/// A log slot, in which one value is chosen.
#[derive(Clone, Debug)]
pub(super) struct Slot {
    pub started: Instant,
    pub steps: Vec<BallotEvent>,
    /// The positions of the steps that start a ballot.
    pub ballots: Vec<usize>,
    /// The acceptance that completed the first majority.
    pub chosen: Option<BallotEvent>,
    /// The promises and acceptances, sorted by ballot. In a livelock, `steps` is too long to scan for every frame.
    pub votes: Vec<BallotEvent>,
    /// The acceptances, in the order of time.
    pub acceptances: Vec<BallotEvent>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct BallotEvent {
    /// When the step became durable.
    pub at: Instant,
    /// When the process took the step. An acceptor rejects lower ballots while its promise still waits for the disk.
    pub taken: Instant,
    pub member: u32,
    pub ballot: BallotId,
    pub change: DecreeChange,
}

impl Slot {
    /// Dates each promise and acceptance to the arrival of its request, and indexes them.
    fn backdate_votes(&mut self, traffic: &Traffic, processes: &Range<u32>) {
        // By member: the ballots that it has started, and the time of its last step.
        let mut starts = vec![Vec::<BallotEvent>::new(); processes.len()];
        let mut last_step_times = vec![Instant::ZERO; processes.len()];
        for step in &mut self.steps {
            let member = step.member as usize;
            let proposer = step.ballot.proposer();
            let kind = match step.change {
                DecreeChange::Promised => Some(MessageKind::Prepare),
                DecreeChange::Accepted(_) => Some(MessageKind::Accept),
                DecreeChange::Begun | DecreeChange::Learned(_) => None,
            };
            let request = kind.filter(|_| proposer != step.member).and_then(|kind| {
                let start =
                    starts[proposer as usize].iter().rfind(|start| start.ballot == step.ballot)?;
                traffic.first_sent(
                    [proposer, step.member].map(|end| processes.start + end),
                    &[kind],
                    (start.at, step.at),
                )
            });
            if let Some(request) = request.filter(|request| request.is_delivered) {
                step.taken = request.arrives.max(last_step_times[member]).min(step.at);
            }
            last_step_times[member] = step.taken;
            if step.change == DecreeChange::Begun {
                starts[member].push(*step);
            }
            self.votes.extend(kind.map(|_| *step));
            self.acceptances.extend(step.accepted_value().map(|_| *step));
        }
        netsplit_base::sort::by_key(&mut self.votes, |vote| vote.ballot);
    }

    /// The number of ballots that have started by an instant.
    pub(super) fn ballots_started_by(&self, at: Instant) -> usize {
        self.ballots.partition_point(|start| self.steps[*start].at <= at)
    }
}

impl BallotHistory {
    pub(super) fn new(
        plan: &Plan,
        recording: &Recording,
        processes: Range<u32>,
        settings: &Parameters,
    ) -> Self {
        let acceptors = settings.acceptors;
        let mut starts = vec![Vec::new(); processes.len()];
        let mut decrees = Decrees::new(processes.start, acceptors);
        let mut slots: Vec<Slot> = Vec::new();
        for observation in &recording.observations {
            if let Observed::Decree { decree, ballot, change } = observation.what
                && processes.contains(&observation.process)
            {
                decrees.take(observation);
                let empty = Slot {
                    started: observation.at,
                    steps: Vec::new(),
                    ballots: Vec::new(),
                    chosen: None,
                    votes: Vec::new(),
                    acceptances: Vec::new(),
                };
                slots.resize(slots.len().max(decree as usize), empty);
                let slot = &mut slots[decree as usize - 1];
                if change == DecreeChange::Begun {
                    slot.ballots.push(slot.steps.len());
                    starts[(observation.process - processes.start) as usize].push(BallotStart {
                        at: observation.at,
                        slot: decree as usize - 1,
                        step: slot.steps.len(),
                    });
                }
                slot.steps.push(BallotEvent {
                    at: observation.at,
                    taken: observation.at,
                    member: observation.process - processes.start,
                    ballot,
                    change,
                });
                if slot.chosen.is_none() && decrees.chosen_by(decree, observation.at).is_some() {
                    slot.chosen = slot.steps.last().copied();
                }
            }
        }
        let traffic = Traffic::new(plan, recording, &processes);
        for slot in &mut slots {
            slot.backdate_votes(&traffic, &processes);
        }
        Self {
            traffic,
            process_states: History::of(plan, recording).process_states,
            timeout: settings.timeout,
            max_backoff: settings.backoff,
            processes,
            acceptors,
            starts,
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
    pub(super) fn ballot_label(&self, ballot: BallotId) -> String {
        format!("{}.{}", ballot.round(), self.proposer_index(ballot) + 1)
    }

    /// The position of a ballot's proposer among the proposers.
    pub(super) fn proposer_index(&self, ballot: BallotId) -> u32 {
        let member = ballot.proposer();
        member.checked_sub(self.acceptors).unwrap_or(member)
    }

    fn add_timeline(
        &self,
        figure: &mut Consensus,
        steps: &[BallotEvent],
        chosen: Option<BallotId>,
    ) {
        let is_vote = |step: &&BallotEvent| !matches!(step.change, DecreeChange::Learned(_));
        let steps: Vec<_> = steps.iter().filter(is_vote).collect();
        let (Some(first), Some(last)) = (steps.first(), steps.last()) else {
            return;
        };
        let x = |step: &BallotEvent| time_fraction(first.at, last.at, step.at);
        let promised = steps.iter().filter(|step| step.change != DecreeChange::Begun);
        let highest_promised = promised.map(|step| step.ballot).max();
        let mut events = Vec::new();
        for step in &steps {
            let ballot = self.ballot_label(step.ballot);
            let (label, tone, note) = match step.change {
                DecreeChange::Begun if chosen == Some(step.ballot) => {
                    (&*ballot, Tone::Good, "chosen")
                }
                DecreeChange::Begun if highest_promised > Some(step.ballot) => {
                    (&*ballot, Tone::Bad, "preempted")
                }
                DecreeChange::Begun => (&*ballot, Tone::Busy, "proposing"),
                DecreeChange::Promised => ("promise", Tone::Busy, "promised"),
                _ => ("accept", Tone::Good, "accepted"),
            };
            let is_start = |earlier: &&&BallotEvent| {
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
            title: format!("Last ballots: {}", format_elapsed(first.at, last.at)),
            events,
        };
    }
}

impl Source for BallotHistory {
    fn at(&self, moment: &Cursor<'_>) -> (Body, String) {
        let at = moment.at;
        let members = 0..self.processes.len() as u32;
        let quorum_text = format!("{} of {} acceptors", self.acceptors / 2 + 1, self.acceptors);
        let rule = format!(
            "A Paxos proposer needs promises from {quorum_text}, and then the same number of acceptors must accept its value."
        );
        let mut figure = Consensus {
            caption: Caption::new(Tone::Plain, "No proposal yet".to_owned(), rule.clone()),
            members: members.map(|member| self.member(member)).collect(),
            is_voting: true,
            ..Consensus::default()
        };
        let slot_number = self.slots.partition_point(|slot| slot.started <= at);
        if let Some(slot) = self.slots[..slot_number].last() {
            let end = slot.steps.partition_point(|step| step.at <= at);
            let ballot_count = slot.ballots_started_by(at);
            let start =
                slot.ballots[ballot_count.saturating_sub(TIMELINE_BALLOTS)..ballot_count].first();
            let chosen = slot.chosen.filter(|step| step.at <= at).map(|step| step.ballot);
            let steps = &slot.steps[start.map_or(0, |start| *start)..end];
            self.add_timeline(&mut figure, steps, chosen);
            figure.caption = match chosen {
                Some(ballot) => Caption::new(
                    Tone::Good,
                    format!("Slot {slot_number}: value chosen"),
                    format!(
                        "At least {quorum_text} accepted the value of ballot {}, so that value is chosen and can never change.",
                        self.ballot_label(ballot)
                    ),
                ),
                None if ballot_count > TIMELINE_BALLOTS => Caption::new(
                    Tone::Bad,
                    format!("Slot {slot_number}: {ballot_count} ballots, no value chosen"),
                    format!(
                        "No ballot in the last {} has been accepted by {quorum_text}. After an acceptor promises a ballot, it rejects all lower-numbered ballots.",
                        format_elapsed(slot.started, at)
                    ),
                ),
                None => Caption::new(Tone::Busy, format!("Slot {slot_number}: voting"), rule),
            };
        }
        figure.finish_figure(moment, &self.processes)
    }

    fn example_episode(
        &self,
        run: (&Plan, &Recording),
        focus: Focus,
        _: Option<Partner>,
    ) -> Option<Episode> {
        self.episode(run, focus)
    }

    fn episode(&self, (_, recording): (&Plan, &Recording), focus: Focus) -> Option<Episode> {
        let sequence = BallotDiagram::for_focus(self, recording, focus)?;
        Some(Episode { clutter: sequence.clutter_penalty(), ..sequence.axis.episode(focus)? })
    }

    fn draw(&self, moment: &Cursor<'_>, _: &Body) -> Drawing {
        let mut drawing =
            Drawing { callout: Style::Plain.label("No proposal yet"), ..Drawing::default() };
        for (process, rank) in self.processes.clone().zip(0..) {
            let number_in_role = rank + 1 - self.acceptors * u32::from(rank >= self.acceptors);
            let name = format!(
                "{} {number_in_role}",
                if rank < self.acceptors { "Acceptor" } else { "Proposer" }
            );
            drawing.lanes.push(Lane::new(&crate::figures::process_id(moment, process), &name));
        }
        let focused =
            moment.focus.and_then(|focus| BallotDiagram::for_focus(self, moment.recording, focus));
        if let Some(sequence) = focused.or_else(|| BallotDiagram::at(self, moment.example_time())) {
            sequence.draw(moment, &mut drawing);
        }
        // With proposers on both sides of the acceptors, their messages cross fewer lanes.
        let proposers_above = (self.processes.len() as u32 - self.acceptors).div_ceil(2);
        let rotated_lanes = self.acceptors + proposers_above;
        drawing.lanes[..rotated_lanes as usize].rotate_right(proposers_above as usize);
        for lane in drawing.arrows.iter_mut().flat_map(|arrow| &mut arrow.lanes) {
            if *lane < rotated_lanes {
                *lane = (*lane + proposers_above) % rotated_lanes;
            }
        }

        drawing
    }
}
