//! Converts a trace into process events and the messages between them, which define the causal order.

use std::collections::VecDeque;

use netsplit_base::collections::SortedMap;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Observation, Recording, TraceEvent};
use netsplit_engine::vocabulary::{MessageKind, NO_REQUEST, Outcome};

/// A run's events and messages. Events are ordered so that causes precede their effects, and messages are in send order.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct CausalTrace {
    pub(super) events: Vec<Event>,
    pub(super) messages: Vec<Message>,
    /// The number of chains. A chain is the event sequence of one process or one user.
    pub(super) chain_count: u32,
    /// The number of traced requests.
    pub(super) traced_request_count: u64,
}

/// An event at a process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Event {
    pub(super) at: Instant,
    pub(super) process: u32,
    /// The chain that contains this event. Each process has a chain, and so does each user of a client.
    pub(super) chain: u32,
    pub(super) kind: EventKind,
}

/// Kind of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EventKind {
    /// A message was sent.
    Sent(u32),
    /// A message arrived.
    Received(u32),
    /// A client's request began.
    Invoked(u32),
    /// A client's request ended.
    Completed(u32, Outcome),
    /// The status of the process changed.
    Status(Status),
    /// A state machine's observation, by index.
    Observed(u32),
}

/// A message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Message {
    pub(super) link: u32,
    pub(super) request: u32,
    pub(super) kind: MessageKind,
    pub(super) attempt: u16,
    pub(super) sent_at: Instant,
    /// The index of its send event.
    pub(super) send_event: u32,
    pub(super) delivery: DeliveryOutcome,
}

/// The delivery outcome of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum DeliveryOutcome {
    /// The message arrived: the time, and the index of the receive event.
    Received(Instant, u32),
    /// The message was lost at this time.
    Lost(Instant),
    /// The message is in flight at the end of the run, and would arrive at this time.
    Flying(Instant),
}

impl Message {
    /// The time at which the message arrived or was lost, or would have arrived.
    pub(super) fn end_time(&self) -> Instant {
        match self.delivery {
            DeliveryOutcome::Received(at, _)
            | DeliveryOutcome::Lost(at)
            | DeliveryOutcome::Flying(at) => at,
        }
    }
}

/// Identifies a message in flight by its link, request, kind, attempt and arrival time.
type MessageKey = ((u32, u32, u8, u16), Instant);

/// Builds a [`CausalTrace`].
struct TraceBuilder<'a> {
    plan: &'a Plan,
    recording: &'a Recording,
    causal_trace: CausalTrace,
    in_flight: SortedMap<MessageKey, VecDeque<u32>>,
    /// Maps each `(client, user)` pair to its chain.
    chain_by_user: SortedMap<(u16, u32), u32>,
}

impl CausalTrace {
    /// Builds the causal trace of `recording`, which must be a run of `plan`.
    pub(super) fn new(plan: &Plan, recording: &Recording) -> Self {
        let mut builder = TraceBuilder {
            plan,
            recording,
            causal_trace: Self {
                chain_count: plan.shape.processes.len() as u32,
                ..Self::default()
            },
            in_flight: SortedMap::new(),
            chain_by_user: SortedMap::new(),
        };
        builder.add_all_events();
        builder.causal_trace
    }
}

impl TraceBuilder<'_> {
    fn add_all_events(&mut self) {
        let mut next_observation = 0;
        let observations = &self.recording.observations;
        for entries in self.recording.entries.chunk_by(|entry, next| entry.at == next.at) {
            let at = entries[0].at;
            while observations.get(next_observation).is_some_and(|next| next.at < at) {
                self.add_observation(next_observation);
                next_observation += 1;
            }
            let remaining_observations = &observations[next_observation..];
            let simultaneous_count =
                remaining_observations.partition_point(|observation| observation.at == at);
            self.add_instant(entries, next_observation..next_observation + simultaneous_count);
            next_observation += simultaneous_count;
        }
        (next_observation..observations.len()).for_each(|index| self.add_observation(index));
    }

    /// Adds the events of one instant. A process's observations come after its receives and before its sends.
    fn add_instant(&mut self, entries: &[Entry], observation_range: std::ops::Range<usize>) {
        let observations = &self.recording.observations;
        let positions: Vec<_> = observation_range
            .map(|index| (self.observation_position(entries, &observations[index]), index))
            .collect();
        let observations_before = |entry_index: usize| {
            let matches = positions.iter().filter(move |(position, _)| *position == entry_index);
            matches.map(|(_, index)| *index)
        };
        for (entry_index, entry) in entries.iter().enumerate() {
            observations_before(entry_index).for_each(|index| self.add_observation(index));
            self.add_entry(entry);
        }
        observations_before(entries.len()).for_each(|index| self.add_observation(index));
    }

    fn observation_position(&self, entries: &[Entry], observation: &Observation) -> usize {
        let links = &self.plan.shape.topology.links;
        let is_own_receive = |entry: &Entry| match entry.what {
            TraceEvent::Received { link, .. } => links[link as usize].to == observation.process,
            _ => false,
        };
        entries.iter().rposition(is_own_receive).map_or(0, |last| last + 1)
    }

    fn add_observation(&mut self, index: usize) {
        let Observation { at, process, what } = self.recording.observations[index];
        if what.says().is_some() {
            self.push_event(at, process, process, EventKind::Observed(index as u32));
        }
    }

    fn add_entry(&mut self, entry: &Entry) {
        let at = entry.at;
        match entry.what {
            TraceEvent::Sent { link, request, arrives, kind, attempt } => {
                let message = (link, request, kind, attempt);
                let message_index =
                    self.add_sent_message(at, message, DeliveryOutcome::Flying(arrives));
                let key = ((link, request, kind as u8, attempt), arrives);
                self.in_flight.entry(key).or_default().push_back(message_index);
            }
            TraceEvent::Received { link, request, kind, attempt } => {
                self.add_receipt(((link, request, kind as u8, attempt), at));
            }
            TraceEvent::Lost { link, request, kind, attempt } => {
                match self.take_in_flight(((link, request, kind as u8, attempt), at)) {
                    Some(message_index) => {
                        self.causal_trace.messages[message_index as usize].delivery =
                            DeliveryOutcome::Lost(at);
                    }
                    // The message was dropped before it left its host.
                    None => drop(self.add_sent_message(
                        at,
                        (link, request, kind, attempt),
                        DeliveryOutcome::Lost(at),
                    )),
                }
            }
            TraceEvent::Status { process, status } => {
                self.push_event(at, process, process, EventKind::Status(status));
            }
            TraceEvent::Invoked { request } => {
                self.causal_trace.traced_request_count += 1;
                self.push_request_event(
                    at,
                    self.client_process(request),
                    request,
                    EventKind::Invoked(request),
                );
            }
            TraceEvent::Completed { request, outcome } => {
                let event_kind = EventKind::Completed(request, outcome);
                self.push_request_event(at, self.client_process(request), request, event_kind);
            }
            // Breaker transitions arrive as observations. Load samples and reports have no causal effect.
            _ => {}
        }
    }

    /// Adds the receive event of a message, if the message was traced when it was sent.
    fn add_receipt(&mut self, key: MessageKey) {
        let ((link, request, ..), at) = key;
        if let Some(message_index) = self.take_received(key) {
            let receiver = self.plan.shape.topology.links[link as usize].to;
            let event =
                self.push_request_event(at, receiver, request, EventKind::Received(message_index));
            self.causal_trace.messages[message_index as usize].delivery =
                DeliveryOutcome::Received(at, event);
        }
    }

    fn add_sent_message(
        &mut self,
        sent: Instant,
        (link, request, kind, attempt): (u32, u32, MessageKind, u16),
        end: DeliveryOutcome,
    ) -> u32 {
        let message_index = self.causal_trace.messages.len() as u32;
        let sender = self.plan.shape.topology.links[link as usize].from;
        let send_event =
            self.push_request_event(sent, sender, request, EventKind::Sent(message_index));
        self.causal_trace.messages.push(Message {
            link,
            request,
            kind,
            attempt,
            sent_at: sent,
            send_event,
            delivery: end,
        });
        message_index
    }

    /// Removes and returns the in-flight message that is received at `now`. The message may have arrived earlier and waited for a retransmission or a
    /// paused process.
    fn take_received(&mut self, (header, now): MessageKey) -> Option<u32> {
        let mut arrivals = self.in_flight.range((header, Instant::ZERO)..=(header, now));
        let key = *arrivals.next_back()?.0;
        self.take_in_flight(key)
    }

    /// Takes the in-flight message that arrives or is lost now. Among identical messages, it takes the first sent.
    fn take_in_flight(&mut self, key: MessageKey) -> Option<u32> {
        let queue = self.in_flight.get_mut(&key)?;
        let message_index = queue.pop_front();
        if queue.is_empty() {
            self.in_flight.remove(&key);
        }
        message_index
    }

    fn client_process(&self, request: u32) -> u32 {
        let client = self.recording.operations[request as usize].client;
        self.plan.shape.topology.nodes[client as usize].first
    }

    /// Adds an event that belongs to a request. Each user of a client has a separate chain, because users are causally independent.
    fn push_request_event(
        &mut self,
        at: Instant,
        process: u32,
        request: u32,
        kind: EventKind,
    ) -> u32 {
        let node = self.plan.shape.processes[process as usize].node;
        let is_client = self.plan.shape.is_client(node);
        let chain = if is_client && request != NO_REQUEST {
            let user = self.recording.operations[request as usize].user;
            let chains = &mut self.causal_trace.chain_count;
            *self.chain_by_user.entry((node, user)).or_insert_with(|| {
                *chains += 1;
                *chains - 1
            })
        } else {
            process
        };
        self.push_event(at, process, chain, kind)
    }

    fn push_event(&mut self, at: Instant, process: u32, chain: u32, what: EventKind) -> u32 {
        let event_index = self.causal_trace.events.len() as u32;
        self.causal_trace.events.push(Event { at, process, chain, kind: what });
        event_index
    }
}
