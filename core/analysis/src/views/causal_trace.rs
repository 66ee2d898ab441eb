//! The trace as events of processes and the messages between them, on which causality is defined.

use std::collections::VecDeque;

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Instant;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Entry, Observation, Recording, What};
use netsplit_engine::vocabulary::{MessageKind, NO_REQUEST, Outcome, Status};

/// Events in an order in which every cause comes before its effects, and messages in the order of their sending.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct CausalTrace {
    pub(super) events: Vec<Event>,
    pub(super) messages: Vec<Message>,
    /// Number of chains.
    pub(super) chains: u32,
    /// The number of traced requests.
    pub(super) requests: u64,
}

/// An event at a process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Event {
    pub(super) at: Instant,
    pub(super) process: u32,
    /// The sequence that orders this event: its process or, at a client, its user.
    pub(super) chain: u32,
    pub(super) what: EventKind,
}

/// Kind of an event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum EventKind {
    /// A message left.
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
    pub(super) sent: Instant,
    /// The index of its send event.
    pub(super) source: u32,
    pub(super) end: End,
}

/// The delivery outcome of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum End {
    /// The message arrived: the time, and the index of the receive event.
    Received(Instant, u32),
    /// The message was lost at this time.
    Lost(Instant),
    /// The message is in flight at the end of the run, and would arrive at this time.
    Flying(Instant),
}

impl Message {
    /// The time at which the message arrived or was lost, or would have arrived.
    pub(super) fn until(&self) -> Instant {
        match self.end {
            End::Received(at, _) | End::Lost(at) | End::Flying(at) => at,
        }
    }
}

/// Identity of a message in flight: link, request, kind and attempt, then its arrival time.
type Identity = ((u32, u32, u8, u16), Instant);

/// Builds a [`CausalTrace`].
struct TraceBuilder<'a> {
    plan: &'a Plan,
    recording: &'a Recording,
    causal_trace: CausalTrace,
    flying: SortedMap<Identity, VecDeque<u32>>,
    /// Chains of users, by client and user.
    users: SortedMap<(u16, u32), u32>,
}

impl CausalTrace {
    /// The causal trace of a recording of that plan.
    pub(super) fn new(plan: &Plan, recording: &Recording) -> Self {
        let mut builder = TraceBuilder {
            plan,
            recording,
            causal_trace: Self {
                chains: plan.shape.processes.len() as u32,
                ..Self::default()
            },
            flying: SortedMap::new(),
            users: SortedMap::new(),
        };
        builder.write();
        builder.causal_trace
    }
}

impl TraceBuilder<'_> {
    fn write(&mut self) {
        let mut observed = 0;
        let observations = &self.recording.observations;
        for moment in self
            .recording
            .entries
            .chunk_by(|entry, next| entry.at == next.at)
        {
            let at = moment[0].at;
            while observations.get(observed).is_some_and(|next| next.at < at) {
                self.observe(observed);
                observed += 1;
            }
            let rest = &observations[observed..];
            let now = rest.partition_point(|observation| observation.at == at);
            self.write_moment(moment, observed..observed + now);
            observed += now;
        }
        (observed..observations.len()).for_each(|index| self.observe(index));
    }

    /// Adds the events of one instant. A process's observations come after its receives and before its sends.
    fn write_moment(&mut self, moment: &[Entry], observed: std::ops::Range<usize>) {
        let observations = &self.recording.observations;
        let places: Vec<_> = observed
            .map(|index| (self.place(moment, &observations[index]), index))
            .collect();
        let due = |place: usize| {
            let due = places
                .iter()
                .filter(move |(position, _)| *position == place);
            due.map(|(_, index)| *index)
        };
        for (place, entry) in moment.iter().enumerate() {
            due(place).for_each(|index| self.observe(index));
            self.add_entry(entry);
        }
        due(moment.len()).for_each(|index| self.observe(index));
    }

    fn place(&self, moment: &[Entry], observation: &Observation) -> usize {
        let links = &self.plan.shape.topology.links;
        let received = |entry: &Entry| match entry.what {
            What::Received { link, .. } => links[link as usize].to == observation.process,
            _ => false,
        };
        moment.iter().rposition(received).map_or(0, |last| last + 1)
    }

    fn observe(&mut self, index: usize) {
        let Observation { at, process, what } = self.recording.observations[index];
        if what.says().is_some() {
            self.push(at, process, process, EventKind::Observed(index as u32));
        }
    }

    fn add_entry(&mut self, entry: &Entry) {
        let at = entry.at;
        match entry.what {
            What::Sent {
                link,
                request,
                arrives,
                kind,
                attempt,
            } => {
                let message = (link, request, kind, attempt);
                let number = self.send(at, message, End::Flying(arrives));
                let identity = ((link, request, kind as u8, attempt), arrives);
                self.flying.entry(identity).or_default().push_back(number);
            }
            What::Received {
                link,
                request,
                kind,
                attempt,
            } => {
                if let Some(number) = self.receive(((link, request, kind as u8, attempt), at)) {
                    let to = self.plan.shape.topology.links[link as usize].to;
                    let event = self.push_for(at, to, request, EventKind::Received(number));
                    self.causal_trace.messages[number as usize].end = End::Received(at, event);
                }
            }
            What::Lost {
                link,
                request,
                kind,
                attempt,
            } => match self.take_in_flight(((link, request, kind as u8, attempt), at)) {
                Some(number) => self.causal_trace.messages[number as usize].end = End::Lost(at),
                // The message was dropped before it left its host.
                None => drop(self.send(at, (link, request, kind, attempt), End::Lost(at))),
            },
            What::Status { process, status } => {
                self.push(at, process, process, EventKind::Status(status));
            }
            What::Invoked { request } => {
                self.causal_trace.requests += 1;
                self.push_for(
                    at,
                    self.client(request),
                    request,
                    EventKind::Invoked(request),
                );
            }
            What::Completed { request, outcome } => {
                let what = EventKind::Completed(request, outcome);
                self.push_for(at, self.client(request), request, what);
            }
            // Breaker transitions arrive as observations. Load samples and reports have no causal effect.
            _ => {}
        }
    }

    fn send(
        &mut self,
        sent: Instant,
        (link, request, kind, attempt): (u32, u32, MessageKind, u16),
        end: End,
    ) -> u32 {
        let number = self.causal_trace.messages.len() as u32;
        let from = self.plan.shape.topology.links[link as usize].from;
        let source = self.push_for(sent, from, request, EventKind::Sent(number));
        self.causal_trace.messages.push(Message {
            link,
            request,
            kind,
            attempt,
            sent,
            source,
            end,
        });
        number
    }

    /// The message that is received now. It may have arrived earlier, and waited for a retransmission or a paused process.
    fn receive(&mut self, (header, now): Identity) -> Option<u32> {
        let mut arrived = self.flying.range((header, Instant::ZERO)..=(header, now));
        let identity = *arrived.next_back()?.0;
        self.take_in_flight(identity)
    }

    /// Takes the in-flight message that arrives or is lost now. Among identical messages, it takes the first sent.
    fn take_in_flight(&mut self, identity: Identity) -> Option<u32> {
        let flying = self.flying.get_mut(&identity)?;
        let number = flying.pop_front();
        if flying.is_empty() {
            self.flying.remove(&identity);
        }
        number
    }

    fn client(&self, request: u32) -> u32 {
        let client = self.recording.operations[request as usize].client;
        self.plan.shape.topology.nodes[client as usize].first
    }

    /// Adds an event about a request. Each user of a client has a chain, because users know nothing of each other.
    fn push_for(&mut self, at: Instant, process: u32, request: u32, what: EventKind) -> u32 {
        let node = self.plan.shape.processes[process as usize].node;
        let is_client = self.plan.shape.is_client(node);
        let chain = if is_client && request != NO_REQUEST {
            let user = self.recording.operations[request as usize].user;
            let chains = &mut self.causal_trace.chains;
            *self.users.entry((node, user)).or_insert_with(|| {
                *chains += 1;
                *chains - 1
            })
        } else {
            process
        };
        self.push(at, process, chain, what)
    }

    fn push(&mut self, at: Instant, process: u32, chain: u32, what: EventKind) -> u32 {
        let number = self.causal_trace.events.len() as u32;
        self.causal_trace.events.push(Event {
            at,
            process,
            chain,
            what,
        });
        number
    }
}
