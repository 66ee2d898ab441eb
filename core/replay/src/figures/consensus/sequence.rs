//! Draws a Paxos ballot as a sequence diagram. Rival ballots appear without their messages.

use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{DecreeChange, MessageKind};
use netsplit_engine::write_values::writer_of;
use netsplit_scenario::cause::{Delay, Mechanism, words};

use super::ballots::{BallotEvent, BallotHistory, Slot};
use super::message_label;
use super::proposal::{Proposal, ValueId};
use crate::figures::axis::Axis;
use crate::figures::causes::effect_with_cause;
use crate::figures::cursor::{Cursor, Focus};
use crate::figures::drawing::{Bar, Drawing, Label, Style};

/// The number of ballots that are searched for one that reaches phase 2, or for an earlier attempt.
const NEARBY_BALLOTS: usize = 4;

/// A slot with more ballots than this, which still get preempted, is in a livelock.
const LIVELOCK_BALLOTS: usize = 12;

/// The maximum number of states in a lane.
const MAX_STATES: usize = 16;

pub(super) struct BallotDiagram<'a> {
    store: &'a BallotHistory,
    slot: &'a Slot,
    ballot: Proposal,
    /// The same proposer's previous ballot, if it failed for a lost message.
    previous_ballot: Option<Proposal>,
    time_range: (Instant, Instant),
    pub axis: Axis,
}

impl<'a> BallotDiagram<'a> {
    /// `number` is the ballot's position among those of its slot.
    fn new(store: &'a BallotHistory, slot: &'a Slot, number: usize) -> Option<Self> {
        let ballot = Proposal::new(store, slot, *slot.ballots.get(number)?);
        let mut before = slot.ballots[..number].iter().rev().take(NEARBY_BALLOTS);
        let earlier = before.find(|position| slot.steps[**position].member == ballot.start.member);
        let earlier = earlier.map(|position| Proposal::new(store, slot, *position));
        let earlier =
            earlier.filter(|earlier| earlier.transits.iter().any(|(transit, _)| transit.is_lost));
        let from = earlier.as_ref().unwrap_or(&ballot).start.at;
        let mut times = vec![from];
        for (transit, _) in earlier.iter().chain([&ballot]).flat_map(|ballot| &ballot.transits) {
            times.extend([transit.sent, transit.arrives]);
        }
        times.extend(
            slot.chosen.filter(|step| step.ballot == ballot.start.ballot).map(|step| step.at),
        );
        let range = (from, times.iter().copied().fold(from, Instant::max));
        Some(Self {
            store,
            slot,
            ballot,
            previous_ballot: earlier,
            time_range: range,
            axis: Axis::new(times, (0.06, 0.14)).with_room(),
        })
    }

    /// The ballot that chose the value of a request, or else the next ballot.
    pub(super) fn for_focus(
        store: &'a BallotHistory,
        recording: &Recording,
        focus: Focus,
    ) -> Option<Self> {
        let Some(id) = focus.request.filter(|id| recording.operations[*id as usize].is_success())
        else {
            return Self::next_ballot(store, focus.at);
        };
        let request_span = focus.at..=recording.operations[id as usize].completed;
        let decided = store.slots.iter().filter_map(|slot| {
            Some((slot, slot.chosen.filter(|step| request_span.contains(&step.at))?))
        });
        // Only the first write of a batch is recorded.
        let has_write = |step: &BallotEvent| matches!(step.change, DecreeChange::Accepted(value) if writer_of(value.writes) == Some(id));
        let (slot, chosen) = decided.max_by_key(|(_, chosen)| has_write(chosen))?;
        let mut starts = slot.ballots.iter();
        Self::new(store, slot, starts.position(|start| slot.steps[*start].ballot == chosen.ballot)?)
    }

    /// The ballot that starts at an instant, or else the next one, preferably one that reaches phase 2.
    fn next_ballot(store: &'a BallotHistory, at: Instant) -> Option<Self> {
        let current = store.slots.partition_point(|slot| slot.started <= at).saturating_sub(1);
        let later = store.slots[current..].iter().flat_map(|slot| {
            let first = slot.ballots.partition_point(|start| slot.steps[*start].at < at);
            (first..slot.ballots.len()).filter_map(move |number| Self::new(store, slot, number))
        });
        let best = later
            .take(NEARBY_BALLOTS)
            .min_by_key(|next| (next.ballot.start.at != at, next.ballot.proposed.is_none()));
        best.or_else(|| Self::at(store, at))
    }

    /// The newest slot's winning ballot if it has started, or else a ballot in progress.
    pub(super) fn at(store: &'a BallotHistory, at: Instant) -> Option<Self> {
        let slot = store.slots[..store.slots.partition_point(|slot| slot.started <= at)].last()?;
        let started = (0..slot.ballots_started_by(at)).rev().take(NEARBY_BALLOTS);
        let recent = started.filter_map(|number| Self::new(store, slot, number));
        recent.min_by_key(|recent| {
            (
                recent.chosen_at(&recent.ballot).is_none(),
                recent.time_range.1 < at,
                recent.ballot.proposed.is_none(),
            )
        })
    }

    /// A penalty for a less instructive ballot: it adopts no value, has no rival, or needs an earlier ballot drawn too.
    pub(super) fn clutter_penalty(&self) -> u64 {
        4 * u64::from(!self.ballot.adopts_other_value())
            + 3 * u64::from(!self.is_contested())
            + 2 * u64::from(self.previous_ballot.is_some())
    }

    /// True if another proposer competes for the slot.
    fn is_contested(&self) -> bool {
        let mut starts =
            self.slot.ballots[..self.slot.ballots_started_by(self.time_range.1)].iter();
        starts.any(|start| self.slot.steps[*start].member != self.ballot.start.member)
    }

    /// The time at which a ballot's value was chosen in that ballot.
    fn chosen_at(&self, ballot: &Proposal) -> Option<Instant> {
        self.slot.chosen.filter(|step| step.ballot == ballot.start.ballot).map(|step| step.at)
    }

    /// The letter that stands for a value, such as `A` for a value of proposer 1.
    fn value_letter(&self, value: ValueId) -> char {
        char::from(b'A' + self.store.proposer_index(value) as u8)
    }

    /// Fills the lanes, of which there is one for each process.
    pub(super) fn draw(&self, cursor: &Cursor<'_>, drawing: &mut Drawing) {
        for (lane, member) in drawing.lanes.iter_mut().zip(0..) {
            lane.bars = self.state_bars(member);
            if self.store.max_backoff > Span::ZERO && member >= self.store.acceptors {
                self.add_backoffs(member, &mut lane.bars);
            }
            lane.rank =
                u32::from(member >= self.store.acceptors && member != self.ballot.start.member);
            lane.add_outages(
                &self.store.process_states[(self.store.processes.start + member) as usize],
                &self.axis,
            );
        }
        for ballot in self.previous_ballot.iter().chain([&self.ballot]) {
            self.add_messages(cursor, ballot, drawing);
        }
        let proposer = &drawing.lanes[self.ballot.start.member as usize].name.text;
        drawing.callout = self.callout(
            cursor.plan,
            proposer,
            cursor.at.clamp(self.time_range.0, self.time_range.1),
        );
        drawing.focus = cursor.focus.or(Some(Focus::instant(self.ballot.start.at)));
        drawing.ticks = self.axis.ticks();
        drawing.time_map = self.axis.time_map(Instant::NEVER);
        self.axis.place_cursor(cursor, drawing);
    }

    /// The bars of a process, from its state at the start of the axis.
    fn state_bars(&self, member: u32) -> Vec<Bar> {
        let steps = self.slot.steps.iter().enumerate();
        let steps: Vec<_> = steps
            .filter(|(_, step)| step.member == member && step.taken <= self.time_range.1)
            .collect();
        let first =
            steps.partition_point(|(_, step)| step.taken <= self.time_range.0).saturating_sub(1);
        let mut bars = Vec::new();
        for (index, &(position, step)) in steps.iter().enumerate().skip(first).take(MAX_STATES) {
            let from = self.axis.x_at(step.taken);
            let to = steps.get(index + 1).map_or(1.0, |(_, next)| self.axis.x_at(next.taken));
            let name = self.store.ballot_label(step.ballot);
            let accepted_letter = steps[..=index]
                .iter()
                .rev()
                .find_map(|(_, step)| step.accepted_value())
                .map(|value| self.value_letter(value));
            let promise_style =
                if step.ballot > self.ballot.start.ballot { Style::Waiting } else { Style::Plain };
            let (label, short) = match (step.change, accepted_letter) {
                (DecreeChange::Begun, _) => {
                    self.add_ballot(&Proposal::new(self.store, self.slot, position), to, &mut bars);
                    continue;
                }
                (DecreeChange::Learned(value), _) => {
                    let letter = self.value_letter(value.proposed);
                    (Style::Good.label(format!("learned {letter}")), letter.to_string())
                }
                (DecreeChange::Accepted(_), Some(letter)) => {
                    (Style::Good.label(format!("accepted {letter} in {name}")), letter.to_string())
                }
                (_, Some(letter)) => (
                    Style::Good.label(format!("holds {letter}, promised {name}")),
                    format!("holds {letter}"),
                ),
                (_, None) => (promise_style.label(format!("promised {name}")), name),
            };
            bars.extend((from < to).then(|| Bar { short, ..label.bar_over(from, to) }));
        }
        bars
    }

    /// Adds the waits of a proposer, which may follow a ballot for an earlier slot, and ends the bars that they interrupt.
    fn add_backoffs(&self, member: u32, bars: &mut Vec<Bar>) {
        let starts = &self.store.starts[member as usize];
        let [first, end] = [self.time_range.0, self.time_range.1]
            .map(|at| starts.partition_point(|start| start.at < at));
        for start in starts[first.saturating_sub(1)..end].iter().take(MAX_STATES) {
            let slot = &self.store.slots[start.slot];
            let Some((since, until)) =
                Proposal::new(self.store, slot, start.step).backoff(self.store, slot)
            else {
                continue;
            };
            let (from, to) = (self.axis.x_at(since), self.axis.x_at(until));
            if from < to {
                bars.retain(|bar| bar.from >= bar.to || !(from..to).contains(&bar.from));
                for bar in bars.iter_mut().filter(|bar| bar.from < from) {
                    bar.to = bar.to.min(from);
                }
                let length = Unit::Seconds.print((until - since).as_secs());
                let name = if until - since > self.store.max_backoff {
                    "repeated backoff"
                } else {
                    "backoff"
                };
                let bar = Style::Repeat.label(format!("{name}: {length}")).bar_over(from, to);
                bars.push(Bar { short: "backoff".to_owned(), ..bar });
            }
        }
    }

    /// Adds the phases of a ballot, which end at position `to`, and marks its fate.
    fn add_ballot(&self, ballot: &Proposal, to: f64, bars: &mut Vec<Bar>) {
        let axis = &self.axis;
        let start = ballot.start;
        let is_followed = start.member == self.ballot.start.member;
        let style = if is_followed {
            Style::Active
        } else if start.ballot > self.ballot.start.ballot {
            Style::Waiting
        } else {
            Style::Plain
        };
        let name = self.store.ballot_label(start.ballot);
        let own_value = self.value_letter(start.ballot);
        let from = axis.x_at(start.at);
        let middle = ballot.proposed.map_or(to, |(at, _)| axis.x_at(at).min(to));
        let label = style.label(if is_followed {
            format!("ballot {name} for {own_value}")
        } else {
            format!("{name}: {own_value}")
        });
        bars.extend((from < middle).then(|| Bar {
            short: format!("{name}: {own_value}"),
            ..label.bar_over(from, middle)
        }));
        if let Some((_, value)) = ballot.proposed.filter(|_| middle < to) {
            let letter = self.value_letter(value);
            let label = if ballot.adopts_other_value() {
                Style::Active.label(format!("adopts {letter}"))
            } else {
                style.label(format!("proposes {letter}"))
            };
            bars.push(Bar { short: letter.to_string(), ..label.bar_over(middle, to) });
        }
        let outcome_mark = match self.chosen_at(ballot) {
            Some(at) => Some((at, Style::Good.label("chosen"))),
            None => ballot
                .preempted
                .filter(|at| is_followed && *at < ballot.until)
                .map(|at| (at, Style::Bad.label("preempted"))),
        };
        let outcome_mark =
            outcome_mark.filter(|(at, _)| (self.time_range.0..=self.time_range.1).contains(at));
        bars.extend(outcome_mark.map(|(at, label)| label.marker_at(axis.x_at(at))));
    }

    fn add_messages(&self, cursor: &Cursor<'_>, ballot: &Proposal, drawing: &mut Drawing) {
        let plan = cursor.plan;
        let request = cursor.focus.filter(|focus| focus.request.is_some());
        let ballot_label = self.store.ballot_label(ballot.start.ballot);
        let value =
            self.value_letter(ballot.proposed.map_or(ballot.start.ballot, |(_, value)| value));
        let mut labelled_kinds = Vec::new();
        for (transit, reported) in &ballot.transits {
            let (style, meaning) = match (transit.kind, reported) {
                (MessageKind::Prepare, _) => (
                    Style::Network,
                    format!("It asks for a promise to reject ballots below {ballot_label}."),
                ),
                (MessageKind::Promise, None) => {
                    (Style::Network, "The acceptor has accepted no value yet.".to_owned())
                }
                (MessageKind::Promise, Some(held)) => (
                    Style::Good,
                    format!(
                        "It reports that the acceptor has accepted {}.",
                        self.value_letter(*held)
                    ),
                ),
                (MessageKind::Accept, _) => {
                    (Style::Active, format!("It proposes {value} in ballot {ballot_label}."))
                }
                (MessageKind::Accepted, _) => {
                    (Style::Good, format!("The acceptor has stored {value}."))
                }
                (MessageKind::Decided, _) => {
                    (Style::Network, "A value is already chosen.".to_owned())
                }
                _ => (
                    Style::Bad,
                    format!("The acceptor has promised a ballot above {ballot_label}."),
                ),
            };
            let name = message_label(transit.kind).0;
            let label = style.label(if labelled_kinds.contains(&transit.kind) { "" } else { name });
            labelled_kinds.push(transit.kind);
            let lanes = transit.ends.map(|end| end - self.store.processes.start);
            let mut message = transit.message(plan, name, request).meaning(meaning);
            message.labels = lanes.map(|lane| drawing.lanes[lane as usize].name.text.clone());
            drawing.arrows.push(transit.arrow(&self.axis, label, lanes).carrying(message));
        }
    }

    fn callout(&self, plan: &Plan, proposer: &str, now: Instant) -> Label {
        let ballot = self
            .previous_ballot
            .as_ref()
            .filter(|_| now < self.ballot.start.at)
            .unwrap_or(&self.ballot);
        let count = self.slot.ballots_started_by(now);
        let name = self.store.ballot_label(ballot.start.ballot);
        let proposed =
            ballot.proposed.filter(|(at, _)| *at <= now).map(|(_, value)| self.value_letter(value));
        let chosen =
            self.slot.chosen.filter(|step| step.at <= now).and_then(|step| step.accepted_value());
        match (chosen.map(|value| self.value_letter(value)), proposed) {
            (Some(value), Some(adopted)) if ballot.adopts_other_value() => Style::Good
                .label(format!("{proposer} has adopted {adopted}, and {value} is chosen")),
            (Some(value), _) => {
                Style::Good.label(format!("{value} is chosen: a majority has accepted it"))
            }
            _ if count > LIVELOCK_BALLOTS
                && ballot.preempted.is_some_and(|at| at <= self.time_range.1) =>
            {
                let title = words::callouts::title(Mechanism::Unfinished(Delay::Preempted));
                Style::Bad.label(format!("{title}: {count} ballots, no value chosen"))
            }
            _ if ballot.preempted.is_some_and(|at| at <= now) => {
                let cause = Mechanism::Spent(Delay::Preempted).at(self.store.processes.start);
                Style::Bad.label(effect_with_cause(
                    plan,
                    &format!("Ballot {name} fails"),
                    Some(cause),
                ))
            }
            (_, Some(value)) if ballot.adopts_other_value() => Style::Active
                .label(format!("{proposer} adopts {value}, which a promise has reported")),
            (_, Some(value)) => {
                Style::Active.label(format!("Phase 2: {proposer} proposes {value}"))
            }
            (_, None) => Style::Active.label(format!("Phase 1: {proposer} collects promises")),
        }
    }
}
