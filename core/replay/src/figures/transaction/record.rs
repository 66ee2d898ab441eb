//! The changes of state and the messages of one transaction.

use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::vocabulary::{MessageKind, RequestKind};

use super::Protocol;
use super::state::State;
use crate::figures::axis::Axis;
use crate::figures::traffic::Transit;
use netsplit_scenario::node_kinds::StepDefect;

/// The number of initial copies of a retried message that are kept, in addition to the last copy.
const MAX_KEPT_RETRIES: usize = 3;

/// One transaction.
#[derive(Debug, Default)]
pub(super) struct TransactionRecord {
    pub(super) request: u32,
    /// The request's key, which selects the accounts.
    pub(super) key: Option<u32>,
    pub(super) started: Instant,
    /// The time of the last change or message; [`Instant::NEVER`] if the transaction stays open.
    pub(super) ended: Instant,
    /// The transaction's processes, the coordinator first.
    pub(super) lane_processes: Vec<u32>,
    /// The process of each step.
    pub(super) participants: Vec<u32>,
    pub(super) changes: Vec<StateChange>,
    pub(super) messages: Vec<Message>,
    /// The retries that `messages` has no room for.
    pub(super) omitted_retries: Vec<Message>,
    /// The sender and the time of each error response to a saga.
    pub(super) errors: Vec<(u32, Instant)>,
    /// The participant whose step breaks the saga's atomicity.
    pub(super) torn: Option<(u32, StepDefect)>,
    /// The incarnation of the coordinator that started the transaction.
    pub(super) coordinator_incarnation: u16,
    /// The steps that hold a lock, as a bit mask.
    pub(super) locked_step_mask: u32,
    /// The ledger of each unit that is reserved for an order.
    pub(super) reservations: Vec<u32>,
    /// By participant: the balance that the saga found, plus the saga's own changes.
    pub(super) balances: Vec<(u32, i64)>,
    /// When each of its events was published (true) or delivered (false).
    pub(super) events: Vec<(Instant, RequestKind, bool)>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct StateChange {
    pub(super) at: Instant,
    pub(super) process: u32,
    pub(super) state: State,
    /// By how much a saga step changed its account, and the balance after this saga's steps so far, in dollars.
    pub(super) balance_change: Option<(i32, i64)>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Message {
    pub(super) from: u32,
    pub(super) to: u32,
    pub(super) sent: Instant,
    pub(super) arrives: Instant,
    pub(super) kind: MessageKind,
    pub(super) topic: Option<RequestKind>,
    pub(super) is_lost: bool,
    /// See [`Transit::is_dropped`].
    pub(super) is_dropped: bool,
}

impl TransactionRecord {
    /// The time axis of the transaction's events up to `until`, extended by `times`.
    pub(super) fn axis(&self, until: Instant, mut times: Vec<Instant>) -> Axis {
        times.push(self.started);
        times.extend(self.changes.iter().map(|change| change.at).filter(|at| *at <= until));
        let messages = self.messages.iter().filter(|message| message.sent <= until);
        times.extend(messages.flat_map(|message| [message.sent, message.arrives]));
        Axis::new(times, (0.02, 0.16))
    }

    /// When the outcome stands: the orchestrator has ended the saga, or else the last process has changed its state. Messages may follow.
    /// [`Instant::NEVER`] if the transaction stays open.
    pub(super) fn settled(&self) -> Instant {
        let saga_end = self.changes.iter().rfind(|change| {
            matches!(change.state, State::Completed | State::RolledBack | State::GivenUp)
        });
        let last = saga_end.or(self.changes.last()).filter(|_| self.ended != Instant::NEVER);
        last.map_or(self.ended, |change| change.at)
    }

    /// A participant that had not voted when the coordinator decided to abort, and that time. `None` if another one voted no.
    pub(super) fn missing_vote(&self) -> Option<(u32, Instant)> {
        let decided = self.changes.iter().find(|change| change.state == State::DecidedAbort)?.at;
        let silent =
            self.participants.iter().find(|process| self.state_at(**process, decided).is_none())?;
        (!self.has_reached(State::VotedNo, decided)).then_some((*silent, decided))
    }

    /// Leaves out of a new balance what other sagas have changed since this one's first step at the participant. The figure does not draw them.
    pub(super) fn own_balance_change(
        &mut self,
        participant: u32,
        (amount, balance): (i32, i64),
    ) -> (i32, i64) {
        if let Some((_, total)) = self.balances.iter_mut().find(|(other, _)| *other == participant)
        {
            *total += i64::from(amount);
            return (amount, *total);
        }
        self.balances.push((participant, balance));
        (amount, balance)
    }

    /// Counts a step of a ledger, and returns the ledger's state. A duplicate event may reserve a second unit, which one release leaves behind.
    pub(super) fn count_reservation(&mut self, ledger: u32, step: State) -> State {
        let units = &mut self.reservations;
        match (step, units.iter().position(|holder| *holder == ledger)) {
            (State::Done, _) => units.push(ledger),
            (State::Compensated, Some(unit)) => drop(units.remove(unit)),
            _ => return step,
        }
        match units.iter().filter(|holder| **holder == ledger).count() {
            0 => step,
            1 => State::Done,
            _ => State::Duplicated,
        }
    }

    /// The position of a process among the lanes.
    pub(super) fn lane_index(&self, process: u32) -> u32 {
        self.lane_processes.iter().take_while(|other| **other != process).count() as u32
    }

    pub(super) fn state_at(&self, process: u32, at: Instant) -> Option<State> {
        let mut changes = self.changes.iter();
        let last = changes.rfind(|change| change.process == process && change.at <= at);
        last.map(|change| change.state)
    }

    pub(super) fn has_reached(&self, state: State, at: Instant) -> bool {
        self.changes.iter().any(|change| change.state == state && change.at <= at)
    }

    /// Records a traced message of the request, if it runs between the transaction's processes.
    pub(super) fn record_message(&mut self, plan: &Plan, transit: Transit, protocol: Protocol) {
        let Transit { ends: [from, to], kind, sent, arrives, is_lost, is_dropped, .. } = transit;
        let node = |process: u32| plan.shape.processes[process as usize].node;
        // A call that undoes a step is an ordinary write, and would look like a retry of that step.
        let is_undo = kind == MessageKind::Write
            && plan.orchestrator(from).is_some_and(|saga| !saga.at_once)
            && self.state_at(from, sent) == Some(State::Compensating);
        let kind = if is_undo { MessageKind::Compensate } else { kind };
        // Another replica of the coordinator has taken over.
        if node(from) == node(self.lane_processes[0])
            && self.participants.contains(&to)
            && !self.lane_processes.contains(&from)
        {
            self.lane_processes.push(from);
        }
        let is_inside = self.lane_processes.contains(&from)
            && (self.lane_processes.contains(&to) || kind == MessageKind::Inquiry);
        let is_same =
            |message: &Message| (message.from, message.to, message.kind) == (from, to, kind);
        if !is_inside || sent < self.started || kind.is_response() {
            return;
        }
        let mut earlier = self.messages.iter_mut();
        if let Some(lost) =
            earlier.rfind(|message| is_lost && is_same(message) && message.arrives == sent)
        {
            lost.is_lost = true;
            lost.is_dropped = is_dropped;
            return;
        }
        let topic = self.event_topic(from, sent, arrives);
        self.limit_retries(&|message| {
            is_same(message) && message.topic == topic && !message.is_dropped
        });
        // Neither a no vote nor a presumed abort is logged, so only their messages show them.
        let implied_state = match (kind, self.state_at(from, sent)) {
            (MessageKind::Refused, None) if protocol != Protocol::Orchestration => {
                Some(State::VotedNo)
            }
            (MessageKind::Abort, None | Some(State::Voting))
                if node(from) == node(self.lane_processes[0]) =>
            {
                Some(State::PresumedAbort)
            }
            _ => None,
        };
        self.changes.extend(implied_state.map(|state| StateChange {
            at: sent,
            process: from,
            state,
            balance_change: None,
        }));
        self.messages.push(Message { from, to, sent, arrives, kind, topic, is_lost, is_dropped });
    }

    /// Makes room for another copy of a message. The first copy that arrives is always kept.
    fn limit_retries(&mut self, is_copy: &dyn Fn(&Message) -> bool) {
        let first_delivered =
            self.messages.iter().position(|message| is_copy(message) && !message.is_lost);
        if self.messages.iter().filter(|message| is_copy(message)).count() > MAX_KEPT_RETRIES
            && let Some(last) = self.messages.iter().rposition(is_copy)
            && Some(last) != first_delivered
        {
            self.omitted_retries.push(self.messages.remove(last));
        }
    }

    /// The topic of an event that the broker delivers at `sent`, or publishes once it has arrived.
    fn event_topic(&self, from: u32, sent: Instant, arrives: Instant) -> Option<RequestKind> {
        let is_delivery = from == self.lane_processes[0];
        let start = self.previous_event(from, sent).map_or(0, |position| position + 1);
        let event = self.events[start..].iter().find(|(at, _, is_published)| {
            if is_delivery { !is_published && *at == sent } else { *is_published && *at >= arrives }
        });
        event.map(|(_, topic, _)| *topic)
    }

    /// The position of the event in a participant's previous message, if it has another change to report. Both messages may
    /// arrive before the broker has published either.
    fn previous_event(&self, from: u32, sent: Instant) -> Option<usize> {
        let mut earlier = self.messages.iter().filter(|message| message.from == from);
        let changes =
            self.changes.iter().filter(|change| change.process == from && change.at <= sent);
        let has_news = earlier.clone().count() < changes.count();
        let previous = earlier.next_back().filter(|message| has_news && !message.is_lost)?;
        self.events.iter().position(|(at, topic, is_published)| {
            *is_published && *at >= previous.arrives && Some(*topic) == previous.topic
        })
    }
}
