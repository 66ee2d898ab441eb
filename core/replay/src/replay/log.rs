//! Formats the trace as log lines.

use std::iter;

use netsplit_base::panel::{EventKind, LogFilter, LogLine};
use netsplit_base::params::counted;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::{Entry, Observation, Recording, TraceEvent};
use netsplit_engine::vocabulary::NO_REQUEST;

use super::Replay;
use netsplit_scenario::evaluation;

/// True for faults, process status changes, lost messages and failed requests.
fn is_notable(entry: &Entry) -> bool {
    match entry.what {
        TraceEvent::Fault { .. } | TraceEvent::Status { .. } | TraceEvent::Lost { .. } => true,
        TraceEvent::Completed { outcome, .. } => !outcome.is_success(),
        _ => false,
    }
}

/// True if `entry` matches the filter `kind`.
fn has_kind(kind: EventKind, entry: &Entry) -> bool {
    let entry_kind = match entry.what {
        TraceEvent::Sent { .. } | TraceEvent::Received { .. } | TraceEvent::Lost { .. } => {
            EventKind::Message
        }
        TraceEvent::Invoked { .. } | TraceEvent::Completed { .. } => EventKind::Request,
        TraceEvent::Fault { .. } | TraceEvent::Status { .. } => EventKind::Fault,
        _ => EventKind::Step,
    };
    match kind {
        EventKind::All => true,
        EventKind::Notable => is_notable(entry),
        _ => entry_kind == kind,
    }
}

/// The request that an entry belongs to, if it belongs to one.
fn request_of(entry: &Entry) -> Option<u32> {
    let request = match entry.what {
        TraceEvent::Sent { request, .. }
        | TraceEvent::Received { request, .. }
        | TraceEvent::Lost { request, .. }
        | TraceEvent::Invoked { request }
        | TraceEvent::Completed { request, .. } => request,
        _ => NO_REQUEST,
    };
    (request != NO_REQUEST).then_some(request)
}

impl Replay {
    /// The run's human-readable event log around `at`: up to `lines` lines before that time, and as many after.
    pub fn log(&self, at: Instant, lines: usize) -> Vec<LogLine> {
        self.log_of(at, lines, &LogFilter::default())
    }

    /// Like [`Self::log`], but only the lines that match the filter.
    pub fn log_of(&self, at: Instant, lines: usize, filter: &LogFilter) -> Vec<LogLine> {
        let Recording { entries, observations, .. } = &*self.recording;
        let entry_split = entries.partition_point(|entry| entry.at <= at);
        let observation_split = observations.partition_point(|observation| observation.at <= at);
        let entry_line = |entry: &Entry| {
            let is_match = has_kind(filter.kind, entry) && self.involves_node(filter.node, entry);
            let line = is_match.then(|| self.format_entry(entry))?;
            line.filter(|line| filter.has(line))
        };
        let facts = EvaluationContext::new(&self.plan, &self.recording);
        let observation_kinds = [EventKind::All, EventKind::Notable, EventKind::Step];
        let observation_line = |observation: &Observation| {
            let observed_node = self.plan.shape.processes[observation.process as usize].node;
            let matches_node = filter.node.is_none_or(|node| node == u32::from(observed_node));
            let is_match = observation_kinds.contains(&filter.kind) && matches_node;
            let line = is_match.then(|| self.format_observation(&facts, observation))?;
            line.filter(|line| filter.has(line))
        };
        let before = merge_lines(
            entries[..entry_split].iter().rev().filter_map(entry_line),
            observations[..observation_split].iter().rev().filter_map(observation_line),
            |entry_at, observed_at| entry_at > observed_at,
        );
        let after = merge_lines(
            entries[entry_split..].iter().filter_map(entry_line),
            observations[observation_split..].iter().filter_map(observation_line),
            |entry_at, observed_at| entry_at <= observed_at,
        );
        let mut log: Vec<_> = before.take(lines).collect();
        log.reverse();
        log.extend(after.take(lines));
        log
    }

    /// A one-line summary of the events logged at exactly `at`: the first event, and a count of the others. `None` if nothing was
    /// logged at that time.
    pub fn told(&self, at: Instant) -> Option<String> {
        const MAX_LINES: usize = 20;
        let mut lines = self.log(at, MAX_LINES);
        lines.retain(|line| line.at == at.as_secs());
        let first_line = lines.first()?;
        let suffix = match lines.len() {
            1 => String::new(),
            count => format!(", and {}", counted(count - 1, "more event")),
        };
        Some(format!("{}: {}{suffix}", first_line.place, first_line.says))
    }

    /// The log lines in a time range: faults, status changes, lost messages, failed requests and protocol events. Delivered messages are
    /// omitted.
    pub fn events(&self, from: Instant, to: Instant) -> Vec<LogLine> {
        let is_within = |at: Instant| (from..=to).contains(&at);
        let facts = EvaluationContext::new(&self.plan, &self.recording);
        let entries = self.recording.entries.iter();
        let entries = entries.filter(|entry| is_within(entry.at)).filter(|entry| is_notable(entry));
        let observations = self.recording.observations.iter();
        let observations = observations.filter(|observation| is_within(observation.at));
        merge_lines(
            entries.filter_map(|entry| self.format_entry(entry)),
            observations.filter_map(|observation| self.format_observation(&facts, observation)),
            |entry_at, observed_at| entry_at <= observed_at,
        )
        .collect()
    }

    /// The log line of an observation, if an observer formats it.
    fn format_observation(
        &self,
        facts: &EvaluationContext<'_>,
        observation: &Observation,
    ) -> Option<LogLine> {
        let mut formatters = evaluation::all().flat_map(|observer| observer.tells);
        let (says, bad) = formatters.find_map(|formatter| formatter(facts, observation))?;
        Some(LogLine {
            at: observation.at.as_secs(),
            place: self.plan.process_label(observation.process).to_owned(),
            says,
            bad,
            request: None,
        })
    }

    /// True if an entry involves the node. A fault involves its targets.
    fn involves_node(&self, node: Option<u32>, entry: &Entry) -> bool {
        let Some(node) = node else { return true };
        let shape = &self.plan.shape;
        let is_in_node = |process: u32| u32::from(shape.processes[process as usize].node) == node;
        let touches_node = |link: u32| {
            let link = &shape.topology.links[link as usize];
            is_in_node(link.from) || is_in_node(link.to)
        };
        match entry.what {
            TraceEvent::Sent { link, .. }
            | TraceEvent::Received { link, .. }
            | TraceEvent::Lost { link, .. } => touches_node(link),
            TraceEvent::Status { process, .. } => is_in_node(process),
            TraceEvent::Fault { fault, .. } => {
                let fault = &self.plan.faults[fault as usize];
                let mut links = fault.links.iter();
                fault.processes.iter().any(|process| is_in_node(*process))
                    || links.any(|link| touches_node(*link))
            }
            TraceEvent::Invoked { request } | TraceEvent::Completed { request, .. } => {
                u32::from(self.recording.operations[request as usize].client) == node
            }
            _ => false,
        }
    }

    /// Formats a trace entry as a log line.
    fn format_entry(&self, entry: &Entry) -> Option<LogLine> {
        let (place, says, bad) = match entry.what {
            TraceEvent::Sent { link, request, kind, attempt, .. } => (
                self.plan.shape.topology.way(link),
                format!("sends {}", describe_message(kind.word(), request, attempt)),
                kind.is_bad(),
            ),
            TraceEvent::Received { link, request, kind, attempt } => (
                self.plan.shape.topology.way(link),
                format!("delivers {}", describe_message(kind.word(), request, attempt)),
                kind.is_bad(),
            ),
            TraceEvent::Lost { link, request, kind, attempt } => (
                self.plan.shape.topology.way(link),
                format!("drops {}", describe_message(kind.word(), request, attempt)),
                true,
            ),
            TraceEvent::Status { process, status } => (
                self.plan.process_label(process).to_owned(),
                format!("is {}", status.word()),
                !matches!(status, Status::Up | Status::Terminating | Status::Absent),
            ),
            TraceEvent::Fault { fault, .. }
                if !self.plan.faults[fault as usize].does_something()
                    || self.plan.faults[fault as usize].is_slider =>
            {
                return None;
            }
            TraceEvent::Fault { fault, begins } => {
                let verb = if begins { "starts" } else { "ends" };
                let label = self.fault_label(fault);
                ("fault".to_owned(), format!("{label}: {verb}"), begins)
            }
            TraceEvent::Invoked { request } => {
                (self.client_of(request), self.describe_request(request), false)
            }
            TraceEvent::Completed { request, outcome } => {
                let says = format!("request {request} completes: {}", outcome.word());
                (self.client_of(request), says, !outcome.is_success())
            }
            // Breaker transitions are logged from observations, and the charts show load changes.
            _ => return None,
        };
        Some(LogLine { at: entry.at.as_secs(), place, says, bad, request: request_of(entry) })
    }

    /// A short label for a fault. If the target was chosen only when the fault began, the label names the chosen target.
    fn fault_label(&self, fault: u32) -> String {
        let mut resolved_targets = self.recording.resolved_targets.iter();
        match resolved_targets.find(|resolved_targets| resolved_targets.fault == fault) {
            Some(resolved_targets) => resolved_targets.label(&self.plan),
            None => self.plan.faults[fault as usize].label.to_string(),
        }
    }

    fn client_of(&self, request: u32) -> String {
        let client = self.recording.operations[request as usize].client;
        self.plan.shape.topology.nodes[client as usize].label.clone()
    }

    fn describe_request(&self, request: u32) -> String {
        let operation = &self.recording.operations[request as usize];
        let verb = operation.kind.traits().says;
        format!("{verb} key {}, request {request}", operation.key)
    }
}

/// Merges two sorted sequences of lines. Given the times of the next two lines, `is_left_first` decides which comes first.
fn merge_lines(
    left: impl Iterator<Item = LogLine>,
    right: impl Iterator<Item = LogLine>,
    is_left_first: impl Fn(f64, f64) -> bool,
) -> impl Iterator<Item = LogLine> {
    let (mut left, mut right) = (left.peekable(), right.peekable());
    iter::from_fn(move || match (left.peek(), right.peek()) {
        (Some(left_line), Some(right_line)) if !is_left_first(left_line.at, right_line.at) => {
            right.next()
        }
        (None, Some(_)) => right.next(),
        (Some(_), _) | (None, None) => left.next(),
    })
}

/// A message in a few words.
fn describe_message(name: &str, request: u32, attempt: u16) -> String {
    match (request, attempt) {
        (NO_REQUEST, _) => name.to_owned(),
        (_, 0 | 1) => format!("{name} for request {request}"),
        (_, number) => format!("{name} for request {request}, attempt {number}"),
    }
}
