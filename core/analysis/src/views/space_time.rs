//! Builds space-time diagrams.

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::{MessageKind, NO_REQUEST, Verb};
use serde::{Deserialize, Serialize};

use super::causal_trace::{CausalTrace, DeliveryOutcome, Event, EventKind, Message};
use super::causality::CausalCone;
use super::sample::{SamplingRank, downsample_evenly};
use super::time_range::{self, ResolvedRange};
use super::{TimeRange, Viewer};

/// A query for a space-time diagram.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct SpaceTimeQuery {
    /// The time range.
    pub stretch: TimeRange,
    /// The id of the event or message whose causes and effects to highlight.
    pub chosen: Option<u32>,
    /// The maximum number of messages to draw.
    pub messages: u32,
    /// The maximum number of events to draw.
    pub events: u32,
}

/// A space-time (Lamport) diagram of a time range: a line for each process of the topology, with events on the lines and messages between
/// them.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct SpaceTime {
    /// Start of the time range, in seconds.
    pub from: f64,
    /// End of the time range, in seconds.
    pub to: f64,
    /// The messages to draw, in order of send time.
    pub messages: Vec<MessageArrow>,
    /// A histogram of the messages sent over the time range; empty if all messages are drawn.
    pub traffic: Vec<u32>,
    /// The events to draw on the process lines.
    pub events: Vec<ProcessEvent>,
    /// The intervals in which a process was down or paused.
    pub statuses: Vec<StatusSpan>,
    /// The selected event or message, if any.
    pub chosen: Option<CausalSelection>,
    /// Notes on omitted and untraced messages or events.
    pub notes: Vec<String>,
}

/// A message in a space-time diagram.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct MessageArrow {
    /// The message's id within the run.
    pub number: u32,
    /// Index of the sending process.
    pub from: u32,
    /// Index of the receiving process.
    pub to: u32,
    /// The send time, in seconds.
    pub sent: f64,
    /// The delivery outcome.
    pub fate: DeliveryStatus,
    /// The message type.
    pub kind: MessageKind,
    /// The id of the client request that the message belongs to, if any.
    pub request: Option<u32>,
    /// A one-sentence description of the message.
    pub says: String,
    /// The message's causal relation to the selected event or message.
    pub tie: CausalRelation,
}

/// The delivery outcome of a message.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DeliveryStatus {
    /// The message was delivered.
    Received {
        /// The arrival time, in seconds.
        at: f64,
    },
    /// The message was lost. If it never left the sender, the time is its send time.
    Lost {
        /// The time at which the message was lost, in seconds.
        at: f64,
    },
    /// The message was still in flight when the run ended.
    Flying {
        /// The time at which the message would have arrived, in seconds.
        until: f64,
    },
}

/// An event at one process in a space-time diagram.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct ProcessEvent {
    /// The event's id within the run.
    pub number: u32,
    /// The time of the event, in seconds.
    pub at: f64,
    /// Index of the process.
    pub process: u32,
    /// A short description of the event.
    pub says: String,
    /// The display style, which highlights state machine events and failures.
    pub tone: Tone,
    /// The event's causal relation to the selected event or message.
    pub tie: CausalRelation,
}

/// The causal relation to the selected event or message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CausalRelation {
    /// Neither a cause nor an effect, or nothing is selected.
    #[default]
    Apart,
    /// A cause of the selection.
    Past,
    /// The selection itself.
    Chosen,
    /// An effect of the selection.
    Future,
}

/// An interval in which a process was down or paused.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct StatusSpan {
    /// Index of the process.
    pub process: u32,
    /// Start, in seconds.
    pub from: f64,
    /// End, in seconds.
    pub to: f64,
    /// The process's status.
    pub status: Status,
}

/// The selected event or message, with its causes and effects over the whole run.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct CausalSelection {
    /// The id of the selected event or message.
    pub number: u32,
    /// The time of the event, or the send time of the message, in seconds.
    pub at: f64,
    /// A one-sentence description of the selected event or message.
    pub says: String,
    /// A one-sentence summary of the selection's causes and effects.
    pub ties: String,
}

impl Viewer {
    /// Builds the space-time diagram for a query.
    pub fn space_time(&mut self, wanted: &SpaceTimeQuery) -> SpaceTime {
        let causal_trace = self
            .causal_trace
            .take()
            .unwrap_or_else(|| CausalTrace::new(&self.plan, &self.recording));
        let diagram = self.build_diagram(&causal_trace, wanted);
        self.causal_trace = Some(causal_trace);
        diagram
    }

    fn build_diagram(&self, causal_trace: &CausalTrace, query: &SpaceTimeQuery) -> SpaceTime {
        let range = self.time_range(causal_trace, &query.stretch);
        let exists = |event: &u32| (*event as usize) < causal_trace.events.len();
        let selected_event = query.chosen.filter(exists);
        let cone = selected_event.map(|event| causal_trace.causal_cone(event));
        let relations = CausalRelations { causal_trace, selected_event, cone: cone.as_ref() };
        let messages: Vec<(&Message, CausalRelation)> = causal_trace
            .messages
            .iter()
            .filter(|message| message.sent_at <= range.1 && message.end_time() >= range.0)
            .map(|message| (message, relations.classify_message(message)))
            .collect();
        let events: Vec<(u32, &Event, CausalRelation)> = (0..)
            .zip(&causal_trace.events)
            .filter(|(_, event)| {
                (range.0..=range.1).contains(&event.at) && is_drawn_as_event(event.kind)
            })
            .map(|(number, event)| (number, event, relations.classify_event(number)))
            .collect();
        let caps = (query.messages as usize, query.events as usize);
        SpaceTime {
            from: range.0.as_secs(),
            to: range.1.as_secs(),
            notes: self.omission_notes(causal_trace, (messages.len(), events.len()), caps),
            traffic: traffic_histogram(&messages, range, caps.0),
            messages: downsample_evenly(messages, caps.0, |(_, tie)| rank_of(*tie, false))
                .into_iter()
                .map(|(message, tie)| self.message_arrow(message, tie))
                .collect(),
            events: downsample_evenly(events, caps.1, |(_, event, tie)| {
                rank_of(*tie, is_rare(event.kind))
            })
            .into_iter()
            .map(|(number, event, tie)| self.diagram_event(number, event, tie))
            .collect(),
            statuses: self.outage_spans(causal_trace, range),
            chosen: selected_event.map(|event| self.describe_selection(&relations, event)),
        }
    }

    fn time_range(&self, causal_trace: &CausalTrace, range: &TimeRange) -> ResolvedRange {
        let end = self.recording.end;
        match range {
            TimeRange::Between { from, to } => {
                time_range::clamp_to_run(Instant::from_secs(*from), Instant::from_secs(*to), end)
            }
            TimeRange::Around { at, about } => {
                let sent = causal_trace.messages.iter().map(|message| message.sent_at);
                time_range::around(&sent.collect::<Vec<_>>(), *at, *about, end)
            }
            TimeRange::Of { requests } => {
                let selected = requests
                    .iter()
                    .filter_map(|request| self.recording.operations.get(*request as usize));
                let spans = selected.map(|operation| (operation.arrived, operation.completed));
                time_range::enclosing(spans, end).unwrap_or((Instant::ZERO, end))
            }
        }
    }

    fn omission_notes(
        &self,
        causal_trace: &CausalTrace,
        totals: (usize, usize),
        caps: (usize, usize),
    ) -> Vec<String> {
        let format_count = |count: usize| Unit::Count.print(count as f64);
        let omission_note = |noun: &str, total: usize, max: usize, reason: &str| {
            let [shown, all] = [format_count(max), format_count(total)];
            (total > max).then(|| format!("Showing {shown} of {all} {noun}, {reason}"))
        };
        let total = self.recording.operations.len();
        let traced_count = causal_trace.traced_request_count;
        let sampling_note = ((traced_count as usize) < total).then(|| {
            let [traced, total] = [format_count(traced_count as usize), format_count(total)];
            format!(
                "The trace is sampled: it covers {traced} of {total} requests. When you select an event, its causes and effects are highlighted only if they belong to a sampled request."
            )
        });
        let reason = "sampled at regular intervals. The histogram at the top counts all messages; zoom in to see individual messages.";
        let messages_note = omission_note("messages", totals.0, caps.0, reason);
        let reason = "because not all fit. Request starts and completions are hidden first; zoom in to see them.";
        let events_note = omission_note("events", totals.1, caps.1, reason);
        messages_note.into_iter().chain(events_note).chain(sampling_note).collect()
    }

    fn message_arrow(&self, message: &Message, tie: CausalRelation) -> MessageArrow {
        let link = &self.plan.shape.topology.links[message.link as usize];
        MessageArrow {
            number: message.send_event,
            from: link.from,
            to: link.to,
            sent: message.sent_at.as_secs(),
            fate: match message.delivery {
                DeliveryOutcome::Received(at, _) => DeliveryStatus::Received { at: at.as_secs() },
                DeliveryOutcome::Lost(at) => DeliveryStatus::Lost { at: at.as_secs() },
                DeliveryOutcome::Flying(until) => DeliveryStatus::Flying { until: until.as_secs() },
            },
            kind: message.kind,
            request: (message.request != NO_REQUEST).then_some(message.request),
            says: self.describe_message(message),
            tie,
        }
    }

    fn describe_message(&self, message: &Message) -> String {
        let endpoints = self.plan.shape.topology.way(message.link);
        let request_text = match (message.request, message.attempt) {
            (NO_REQUEST, _) => String::new(),
            (request, 0 | 1) => format!(" for request #{request}"),
            (request, attempt) => format!(" for request #{request}, attempt {attempt}"),
        };
        let transit_time = |at: Instant| Unit::Seconds.print((at - message.sent_at).as_secs());
        let delivery = match message.delivery {
            DeliveryOutcome::Received(at, _) => format!("arrived after {}", transit_time(at)),
            DeliveryOutcome::Lost(at) if at == message.sent_at => "was lost".to_owned(),
            DeliveryOutcome::Lost(at) => format!("was lost after {}", transit_time(at)),
            DeliveryOutcome::Flying(_) => "was in flight at the end of the run".to_owned(),
        };
        let kind = message.kind.word();
        let sent = message.sent_at.as_secs();
        format!("{kind}{request_text}, {endpoints}, sent at {sent:.6} s, {delivery}")
    }

    fn diagram_event(&self, number: u32, event: &Event, tie: CausalRelation) -> ProcessEvent {
        let (says, tone) = self.describe_event(event);
        ProcessEvent { number, at: event.at.as_secs(), process: event.process, says, tone, tie }
    }

    fn describe_event(&self, event: &Event) -> (String, Tone) {
        match event.kind {
            EventKind::Sent(message) => (format!("sends message #{message}"), Tone::Plain),
            EventKind::Received(message) => (format!("receives message #{message}"), Tone::Plain),
            EventKind::Invoked(request) => {
                let operation = &self.recording.operations[request as usize];
                let action = match operation.kind {
                    Verb::Read => format!("reads key {}", operation.key),
                    Verb::Write | Verb::CompareAndSet | Verb::Event => {
                        format!("writes value {} to key {}", operation.value, operation.key)
                    }
                };
                (format!("request #{request} {action}"), Tone::Plain)
            }
            EventKind::Completed(request, outcome) => {
                let tone = if outcome.is_success() { Tone::Good } else { Tone::Bad };
                (format!("request #{request} completes: {}", outcome.word()), tone)
            }
            EventKind::Status(status) => {
                let tone = match status {
                    Status::Up => Tone::Good,
                    Status::Starting | Status::Terminating | Status::Absent => Tone::Busy,
                    Status::Paused | Status::Crashed | Status::HostDown => Tone::Bad,
                };
                (format!("is {}", status.word()), tone)
            }
            EventKind::Observed(index) => {
                let observed = &self.recording.observations[index as usize].what;
                (observed.says().unwrap_or_default(), Tone::Busy)
            }
        }
    }

    /// The intervals within a time range during which processes were not up.
    fn outage_spans(
        &self,
        causal_trace: &CausalTrace,
        (from, to): ResolvedRange,
    ) -> Vec<StatusSpan> {
        let changes = causal_trace.events.iter().filter_map(|event| match event.kind {
            EventKind::Status(status) => Some((event.process, event.at, status)),
            _ => None,
        });
        let mut next_change = vec![self.recording.end; self.plan.shape.topology.processes.len()];
        let mut spans = Vec::new();
        for (process, at, status) in changes.rev() {
            let until = std::mem::replace(&mut next_change[process as usize], at);
            if !matches!(status, Status::Up | Status::Absent) && at <= to && until >= from {
                spans.push(StatusSpan { process, from: at.as_secs(), to: until.as_secs(), status });
            }
        }
        spans.reverse();
        spans
    }

    fn describe_selection(&self, relations: &CausalRelations<'_>, number: u32) -> CausalSelection {
        let event = &relations.causal_trace.events[number as usize];
        let description = match event.kind {
            EventKind::Sent(message) | EventKind::Received(message) => {
                self.describe_message(&relations.causal_trace.messages[message as usize])
            }
            EventKind::Invoked(_)
            | EventKind::Completed(..)
            | EventKind::Status(_)
            | EventKind::Observed(_) => {
                let process = self.plan.process_label(event.process);
                let at = event.at.as_secs();
                format!("{process} at {at:.6} s: {}", self.describe_event(event).0)
            }
        };
        CausalSelection {
            number,
            at: event.at.as_secs(),
            says: description,
            ties: self.describe_causes(relations, number),
        }
    }

    /// Describes the messages that led to an event, most recent first.
    fn describe_causes(&self, relations: &CausalRelations<'_>, number: u32) -> String {
        let trace = relations.causal_trace;
        let past_events = (0..number)
            .rev()
            .filter(|event| relations.classify_event(*event) == CausalRelation::Past);
        let received_messages =
            past_events.filter_map(|event| match trace.events[event as usize].kind {
                EventKind::Received(message) => Some(&trace.messages[message as usize]),
                _ => None,
            });
        let describe = |message: &Message| {
            let endpoints = self.plan.shape.topology.way(message.link);
            let kind = message.kind.word();
            let at = message.end_time().as_secs();
            format!("{kind} from {endpoints} at {at:.6} s")
        };
        let mut descriptions: Vec<String> = received_messages.map(describe).collect();
        let omitted_count = descriptions.len().saturating_sub(MAX_NAMED_CAUSES);
        descriptions.truncate(MAX_NAMED_CAUSES);
        match (descriptions.is_empty(), omitted_count) {
            (true, _) => "No earlier message caused this event.".to_owned(),
            (false, 0) => format!(
                "Causal chain of this event, most recent first: {}.",
                descriptions.join("; ")
            ),
            (false, _) => format!(
                "Causal chain of this event, most recent first: {}; earlier messages not shown: {omitted_count}.",
                descriptions.join("; ")
            ),
        }
    }
}

/// The maximum number of messages that a description lists as causes.
const MAX_NAMED_CAUSES: usize = 4;

/// False for sends and receives, which are drawn as the ends of an arrow instead of as events.
fn is_drawn_as_event(kind: EventKind) -> bool {
    !matches!(kind, EventKind::Sent(_) | EventKind::Received(_))
}

/// Classifies events and messages as causes or effects of the selected event.
struct CausalRelations<'a> {
    causal_trace: &'a CausalTrace,
    selected_event: Option<u32>,
    cone: Option<&'a CausalCone>,
}

impl CausalRelations<'_> {
    fn classify_event(&self, event: u32) -> CausalRelation {
        let Some(cone) = self.cone else {
            return CausalRelation::Apart;
        };
        match (cone.is_cause[event as usize], cone.is_effect[event as usize]) {
            _ if self.selected_event == Some(event) => CausalRelation::Chosen,
            (true, _) => CausalRelation::Past,
            (_, true) => CausalRelation::Future,
            _ => CausalRelation::Apart,
        }
    }

    /// A message is a cause of the selection if its receive event is a cause, and an effect if its send event is an effect.
    fn classify_message(&self, message: &Message) -> CausalRelation {
        if self.selected_event == Some(message.send_event) {
            return CausalRelation::Chosen;
        }
        let receipt = match message.delivery {
            DeliveryOutcome::Received(_, event) => Some(event),
            DeliveryOutcome::Lost(_) | DeliveryOutcome::Flying(_) => None,
        };
        match (
            receipt.map(|event| self.classify_event(event)),
            self.classify_event(message.send_event),
        ) {
            (Some(CausalRelation::Past | CausalRelation::Chosen), _) => CausalRelation::Past,
            (_, CausalRelation::Future | CausalRelation::Chosen) => CausalRelation::Future,
            _ => CausalRelation::Apart,
        }
    }
}

/// The number of bins in the traffic histogram.
const TRAFFIC_BINS: u64 = 120;

/// A histogram of send times; empty if there are at most `max` messages.
fn traffic_histogram(
    messages: &[(&Message, CausalRelation)],
    (from, to): ResolvedRange,
    max: usize,
) -> Vec<u32> {
    if messages.len() <= max {
        return Vec::new();
    }
    let mut counts = vec![0; TRAFFIC_BINS as usize];
    let range_nanos = (to - from).0.max(1);
    let send_times = messages.iter().map(|(message, _)| message.sent_at);
    for sent_at in send_times.filter(|sent| *sent >= from) {
        let bin =
            u128::from((sent_at - from).0) * u128::from(TRAFFIC_BINS) / u128::from(range_nanos);
        counts[bin.min(u128::from(TRAFFIC_BINS - 1)) as usize] += 1;
    }
    counts
}

/// The sampling priority of a message or event.
fn rank_of(tie: CausalRelation, rare: bool) -> SamplingRank {
    match (tie, rare) {
        (CausalRelation::Past | CausalRelation::Chosen | CausalRelation::Future, _) => {
            SamplingRank::Wanted
        }
        (CausalRelation::Apart, true) => SamplingRank::Rare,
        (CausalRelation::Apart, false) => SamplingRank::Common,
    }
}

/// True for status changes and state machine events, which are much rarer than request events.
fn is_rare(kind: EventKind) -> bool {
    matches!(kind, EventKind::Status(_) | EventKind::Observed(_))
}
