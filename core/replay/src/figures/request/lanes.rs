//! Turns the call tree of a request into rows, and ranks them so that a small figure can show the most important ones.

use netsplit_base::panel::Tone;
use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::payload::Payload;
use netsplit_engine::vocabulary::Outcome;
use netsplit_engine::write_values::writer_of;

use super::call_tree::{Attempt, Call, Outage, Task};
use super::examples::{Example, Finding};
use super::notes::{Note, NoteKind};
use super::row::{Remark, Row, RowEnding, RowKind, rank_rows};
use super::traced::TracedRequest;
use super::{Lane, LatencyCategory, format_duration, format_occurrences};
use netsplit_scenario::node_kinds::RaceKind;

const MAX_LANES: usize = 40;
/// Parallel calls to one node share a row if there are more than this many.
const MAX_PARALLEL: usize = 3;
/// Sequential rounds of calls to one node share a row if there are more than this many.
const MAX_ROUNDS: usize = 8;
/// The maximum number of calls that the row of a group draws.
const MAX_GROUP_CALLS: usize = 100;
/// An attempt shorter than this fraction of the time axis is drawn as a single event.
const MIN_BAR_FRACTION: f64 = 0.06;

/// The rows of the requests, and the number of rows left out. `last_event` is the time at which the axis ends.
pub(super) fn build_rows(
    traced: &[TracedRequest<'_>],
    example: &Example,
    last_event: Instant,
) -> (Vec<Row>, u32) {
    let axis_seconds = (last_event - traced[0].operation.arrived).as_secs().max(1e-9);
    let mut rows = Vec::new();
    for request in traced {
        let finding = if request.request_id == example.request {
            &example.finding
        } else {
            &Finding::Latency
        };
        let mut builder = RowBuilder {
            traced: request,
            finding,
            axis_seconds,
            unplaced_notes: request.notes.iter().collect(),
            rows: &mut rows,
        };
        builder.add_request(traced.len() > 1);
    }
    rank_rows(&mut rows, axis_seconds);
    let omitted = rows.len().saturating_sub(MAX_LANES) as u32;
    rows.retain(|row| (row.lane.rank as usize) < MAX_LANES);
    (rows, omitted)
}

struct RowBuilder<'a> {
    traced: &'a TracedRequest<'a>,
    finding: &'a Finding,
    /// Length of the time axis, in seconds.
    axis_seconds: f64,
    unplaced_notes: Vec<&'a Note>,
    rows: &'a mut Vec<Row>,
}

impl<'a> RowBuilder<'a> {
    fn push_row(
        &mut self,
        depth: u32,
        label: &str,
        (from, to): (Instant, Instant),
        remark: Remark,
    ) -> &mut Lane {
        let index = self.rows.len();
        let lane = Lane {
            depth,
            label: label.to_owned(),
            from: from.as_secs(),
            to: to.min(self.traced.trace_end).as_secs(),
            ..Lane::default()
        };
        self.rows.push(Row::new(lane, remark));
        &mut self.rows[index].lane
    }

    fn add_wait(
        &mut self,
        depth: u32,
        label: &str,
        (from, to, spent): (Instant, Instant, LatencyCategory),
        verb: &str,
    ) {
        let text = format!("{verb} {}", format_duration(to - from));
        let tone = if spent == LatencyCategory::Backoff { Tone::Plain } else { Tone::Busy };
        let index = self.rows.len();
        let lane = self.push_row(depth, label, (from, to), RowEnding::Other.remark(&text, tone));
        lane.segments.push((lane.from, lane.to, spent));
        if spent == LatencyCategory::Backoff {
            self.rows[index].kind = RowKind::Backoff;
        }
    }

    fn take_notes(&mut self, predicate: &dyn Fn(&Note) -> bool) -> Vec<&'a Note> {
        self.unplaced_notes.extract_if(.., |note| predicate(note)).collect()
    }

    fn outcome_remark(&self, outcome: Option<Outcome>, (from, to): (Instant, Instant)) -> Remark {
        let time = format_duration(to.min(self.traced.trace_end) - from);
        match outcome {
            None => Remark {
                text: format!("no response after {time}"),
                ..RowEnding::Other.remark("no response", Tone::Busy)
            },
            Some(Outcome::Success) => {
                RowEnding::Outcome(Outcome::Success).remark(&time, Tone::Plain)
            }
            Some(other) => {
                let tone = if other.is_failure() { Tone::Bad } else { Tone::Plain };
                let time = if from == to { "" } else { &time };
                Remark {
                    text: join_non_empty(other.word(), " after ", time),
                    ..RowEnding::Outcome(other).remark(other.word(), tone)
                }
            }
        }
    }

    fn add_request(&mut self, is_race: bool) {
        let traced = self.traced;
        let first_row = self.rows.len();
        let span = (traced.operation.arrived, traced.operation.completed);
        let root = traced.call_tree.calls.first();
        let is_direct = root.is_some_and(
            |call| matches!(call.attempts[..], [only] if (only.sent, only.over) == span),
        );
        if !is_direct {
            let client = &traced.plan.shape.topology.nodes[usize::from(traced.operation.client)];
            self.push_row(
                0,
                &client.label,
                span,
                self.outcome_remark(traced.operation.outcome, span),
            );
        }
        if let Some(call) = root {
            self.add_call(call, u32::from(!is_direct));
        }
        let Row { lane: head, name, .. } = &mut self.rows[first_row];
        if is_race && !traced.type_name.is_empty() {
            traced.type_name.clone_into(name);
        }
        // Only the texts of a race refer to its requests by number.
        if is_race {
            head.label = format!("#{} {}", traced.request_id, head.label);
        }
        head.text = join_non_empty(traced.type_name, ": ", &head.text);
        if let Some((committed, published)) = traced.outbox_notes() {
            self.add_wait(
                1,
                "outbox",
                (committed.at, published.at, LatencyCategory::Queue),
                "event waits",
            );
            self.assign_process(committed.process);
            if let Some(outage) =
                traced.first_outage(published.process, (committed.at, published.at))
            {
                let broker = traced.plan.process_label(published.process);
                let text = format!("{} for", outage.status.word());
                self.add_wait(
                    2,
                    broker,
                    (outage.from, outage.to, LatencyCategory::Standstill),
                    &text,
                );
                self.assign_process(published.process).is_down = outage.status != Status::Paused;
            }
        }
        self.add_background();
    }

    /// Assigns the last row to a process.
    fn assign_process(&mut self, process: u32) -> &mut Row {
        let last_row = self.rows.len() - 1;
        let row = &mut self.rows[last_row];
        row.process_name
            .clone_from(&self.traced.plan.shape.topology.processes[process as usize].name);
        row
    }

    /// Adds the calls and effects that the client did not wait for.
    fn add_background(&mut self) {
        let traced = self.traced;
        let background: Vec<_> = traced.call_tree.background().collect();
        let first_row = self.rows.len();
        self.add_calls(&background, 1);
        for row in &mut self.rows[first_row..] {
            row.is_detached = row.lane.depth == 1;
        }
        for note in std::mem::take(&mut self.unplaced_notes) {
            self.push_row(
                1,
                traced.plan.process_label(note.process),
                (note.at, note.at),
                note.kind.describe(),
            );
            self.assign_process(note.process).is_detached =
                !matches!(note.kind, NoteKind::Packet(..));
        }
        let inconsistency = match self.finding {
            Finding::MissingEvent => "the event is never published",
            Finding::PhantomEvent => "the event has no row",
            _ => return,
        };
        let end = traced.operation.completed.min(traced.trace_end);
        self.push_row(1, "result", (end, end), RowEnding::Other.remark(inconsistency, Tone::Bad));
    }

    /// Adds rows for calls in the order in which they started. Fan-outs and long series of calls to one node are grouped.
    fn add_calls(&mut self, calls: &[&Call], depth: u32) {
        for series in calls.chunk_by(|call, next| call.route == next.route) {
            let rounds = || series.chunk_by(|call, next| call.from == next.from);
            let total = series.len();
            let round_count = rounds().count();
            if round_count > if series[0].is_awaited { MAX_ROUNDS } else { MAX_PARALLEL } {
                let text = if round_count == total {
                    format!("{total} calls in turn")
                } else {
                    format!("{total} calls in {round_count} rounds")
                };
                self.add_group(series, depth, &text, true);
                continue;
            }
            let mut calls_added = 0;
            for round in rounds() {
                if round.len() <= MAX_PARALLEL {
                    for call in round {
                        self.add_call(call, depth);
                    }
                } else if round_count == 1 {
                    self.add_group(round, depth, &format!("{total} calls in parallel"), true);
                } else {
                    let text =
                        format!("calls {}\u{2013}{}", calls_added + 1, calls_added + round.len());
                    self.add_group(round, depth, &text, false);
                }
                calls_added += round.len();
            }
        }
    }

    /// Adds one row for a group of calls. The slowest call that failed, was retried or was hedged gets its own row below. If `shows_last` is true, so
    /// does the last call to end.
    fn add_group(&mut self, calls: &[&Call], depth: u32, text: &str, shows_last: bool) {
        let traced = self.traced;
        let shape = &self.traced.plan.shape;
        let Some(last_call) = calls.iter().max_by_key(|call| call.to) else {
            return;
        };
        let node =
            &shape.topology.nodes[usize::from(shape.routes[usize::from(last_call.route)].to)];
        let text = match calls.iter().filter(|call| call.has_failed()).count() {
            0 => text.to_owned(),
            failed => format!("{text}, {failed} failed"),
        };
        let lane = self.push_row(
            depth,
            &node.label,
            (calls[0].from, last_call.to),
            RowEnding::Other.remark(&text, Tone::Plain),
        );
        lane.target = Some((node.name.clone(), node.label.clone()));
        let sample = calls.iter().step_by(calls.len().div_ceil(MAX_GROUP_CALLS));
        lane.calls = sample.map(|call| call_segments(traced, call)).collect();
        let unusual_calls =
            calls.iter().filter(|call| call.attempts.len() > 1 || call.has_failed());
        let slowest_unusual = unusual_calls.max_by_key(|call| call.to - call.from);
        if let Some(call) = slowest_unusual {
            self.add_call(call, depth + 1);
        }
        if shows_last && slowest_unusual.is_none_or(|call| call.to < last_call.to) {
            self.add_call(last_call, depth + 1);
        }
    }

    fn add_call(&mut self, call: &Call, depth: u32) {
        let mut waits = call.waits.iter().peekable();
        for attempt in call.attempts.iter().map(Some).chain([None]) {
            while let Some(wait) =
                waits.next_if(|wait| attempt.is_none_or(|next| wait.from < next.sent))
            {
                let label = if wait.spent == LatencyCategory::Backoff {
                    "backoff"
                } else {
                    "pool or limit"
                };
                self.add_wait(depth, label, (wait.from, wait.to, wait.spent), "waits");
            }
            if let Some(attempt) = attempt {
                self.add_attempt(call, attempt, depth);
            }
        }
    }

    fn add_attempt(&mut self, call: &Call, attempt: &Attempt, depth: u32) {
        let traced = self.traced;
        let index = self.rows.len();
        let span = (attempt.sent, attempt.over);
        let task = traced.task(attempt);
        // An unlock needs no row, because the lease's row already shows the release.
        if depth > 0 && task.is_some_and(|task| matches!(task.payload, Some(Payload::Unlock(1..))))
        {
            return;
        }
        let shape = &traced.plan.shape;
        let node = &shape.topology.nodes[usize::from(shape.routes[usize::from(call.route)].to)];
        let process = attempt.to.map(|process| &shape.topology.processes[process as usize]);
        let (name, label) =
            process.map_or((&node.name, &node.label), |process| (&process.name, &process.label));
        let lane = self.push_row(depth, label, span, self.outcome_remark(attempt.outcome, span));
        lane.target = Some((name.clone(), label.clone()));
        if let Some(process) = attempt.to {
            self.add_time_breakdown(index, attempt, process);
        }
        if let Some(task) = task {
            let calls: Vec<_> =
                task.calls.iter().map(|call| &traced.call_tree.calls[*call]).collect();
            self.add_calls(&calls, depth + 1);
            self.add_effects(index, task);
            self.extend_to_lease_end(index, task);
        }
        let (role, heading) = match attempt.number {
            _ if attempt.to.is_none() => (RowKind::Other, "not sent".to_owned()),
            _ if call.is_hedge(attempt) => (RowKind::Hedge, "hedge".to_owned()),
            2.. => (RowKind::Retry, format!("retry {}", attempt.number - 1)),
            _ => return,
        };
        self.rows[index].kind = role;
        let lane = &mut self.rows[index].lane;
        lane.text = join_non_empty(&heading, ": ", &lane.text);
        if lane.tone == Tone::Plain {
            lane.tone = Tone::Busy;
        }
    }

    /// Adds how an attempt spent its time: queueing and work, outages, throttling and lost packets.
    fn add_time_breakdown(&mut self, index: usize, attempt: &Attempt, process: u32) {
        let traced = self.traced;
        let to_seconds = |(from, to, spent): (Instant, Instant, LatencyCategory)| {
            (from.as_secs(), to.as_secs(), spent)
        };
        let Row { lane, is_down, grants_locks, short_text: brief, .. } = &mut self.rows[index];
        *grants_locks = traced.plan.shape.traits[traced.node_of(process)].grants_locks;
        lane.segments = traced.phases(attempt).into_iter().map(to_seconds).collect();
        if let Some(Outage { from, to, status }) =
            traced.first_outage(process, traced.service_range(attempt))
        {
            lane.segments.push(to_seconds((from, to, LatencyCategory::Standstill)));
            *is_down = status != Status::Paused;
            if matches!(status, Status::Starting | Status::Absent) {
                status.word().clone_into(brief);
            }
            lane.text = match status {
                Status::Paused if attempt.outcome == Some(Outcome::Success) => {
                    *brief = format!("{}, paused {}", lane.text, format_duration(to - from));
                    brief.clone()
                }
                Status::Paused => format!("paused {}; {}", format_duration(to - from), lane.text),
                _ => format!("{}; {}", status.word(), lane.text),
            };
        }
        if attempt.outcome == Some(Outcome::Cancelled)
            && lane.segments.iter().any(|&(_, end, spent)| {
                spent == LatencyCategory::Work
                    && end > lane.to + MIN_BAR_FRACTION * self.axis_seconds
            })
        {
            lane.text.push_str("; work continues");
        }
        let depth = lane.depth + 1;
        let throttled = traced.throttled_during(attempt);
        if let Some((first, last)) = throttled.first().zip(throttled.last()) {
            let text = format!("used up: throttled {}", format_occurrences(throttled.len()));
            let row = self.rows.len();
            let lane = self.push_row(
                depth,
                "CPU quota",
                (first.0, last.1),
                RowEnding::Other.remark(&text, Tone::Busy),
            );
            lane.segments.extend(
                throttled
                    .iter()
                    .map(|&(from, to)| to_seconds((from, to, LatencyCategory::Standstill))),
            );
            self.rows[row].kind = RowKind::Throttling;
        }
        let is_packet = |note: &Note| {
            matches!(note.kind, NoteKind::Packet(number, ..) if number == attempt.number)
                && note.process == process
                && (attempt.sent..=attempt.over).contains(&note.at)
        };
        for note in self.take_notes(&is_packet) {
            self.push_row(depth, "network", (note.at, note.at), note.kind.describe());
        }
    }

    /// Adds what a task read and wrote.
    fn add_effects(&mut self, index: usize, task: &Task) {
        let traced = self.traced;
        let notes = self.take_notes(&|note| traced.is_effect_of(note, task));
        let main_note = notes.iter().max_by_key(|note| note.kind.precedence());
        let main_remark = main_note.map(|note| (note.at, note.kind.describe()));
        let Some((at, mut remark)) =
            main_remark.or_else(|| Some((task.left, self.response_remark(task)?)))
        else {
            return;
        };
        let row = &mut self.rows[index];
        if matches!(task.payload, Some(Payload::Event(_)))
            && notes.iter().any(|note| matches!(note.kind, NoteKind::Duplicate))
        {
            remark = RowEnding::DuplicateEvent.remark("same event again", remark.tone);
        }
        if task.fencing_token() > 0 {
            remark = remark.with_heading(&format!("token {}", task.fencing_token()));
        }
        let is_race =
            matches!(self.finding, Finding::Race(RaceKind::LostUpdate(_) | RaceKind::WriteSkew));
        let is_brief = (row.lane.to - row.lane.from) / self.axis_seconds < MIN_BAR_FRACTION;
        let got_response = task.response.is_some() && task.left.as_secs() <= row.lane.to;
        for note in notes {
            if let NoteKind::Transaction(access) = &note.kind
                && !(access.reads.is_empty() || access.writes.is_empty())
            {
                if got_response {
                    row.end_with(
                        RowEnding::Read.remark(&format!("read {}", access.reads), row.lane.tone),
                    );
                }
                if is_race {
                    remark.tone = Tone::Bad;
                }
            }
        }
        if got_response && (is_brief || !task.mutates || row.lane.tone == Tone::Bad) {
            row.end_with(remark);
        } else {
            let depth = row.lane.depth + 1;
            self.push_row(depth, "", (at, at), remark);
        }
    }

    /// Infers a task's effect from its response, for a task that has no note.
    fn response_remark(&self, task: &Task) -> Option<Remark> {
        let (outcome, value) = task.response?;
        if task.is_deduplicated {
            return Some(
                RowEnding::Other.remark("not executed again", Tone::Good).with_heading("key known"),
            );
        }
        let shape = &self.traced.plan.shape;
        let node = self.traced.node_of(task.process);
        let has_duplicate = matches!(self.finding, Finding::Duplicate(other) if self.traced.node_of(*other) == node);
        if outcome != Outcome::Success || !(shape.traits[node].is_store || has_duplicate) {
            return None;
        }
        match (task.mutates, value) {
            (true, _) if shape.peer_routes[node].is_some() => {
                Some(RowEnding::Other.remark("write acknowledged", Tone::Good))
            }
            (true, _) => Some(NoteKind::Stored.describe()),
            _ if !matches!(self.finding, Finding::Evidence(..)) => None,
            (false, 0) => Some(RowEnding::Read.remark("read no value", Tone::Busy)),
            (false, _) => {
                Some(RowEnding::Read.remark(
                    &format!("read {value}, written by #{}", writer_of(value)?),
                    Tone::Busy,
                ))
            }
        }
    }

    /// Extends the row of a granted lock to the end of its lease.
    fn extend_to_lease_end(&mut self, index: usize, task: &Task) {
        let Some(token) = self.traced.granted_token(task) else {
            return;
        };
        let end = self.unplaced_notes.iter().position(|note| {
            matches!(note.kind, NoteKind::LeaseEnded(_))
                && note.at > task.left
                && self.traced.node_of(note.process) == self.traced.node_of(task.process)
        });
        let end = end.map(|position| self.unplaced_notes.remove(position));
        let heading = format!("lock, token {token}");
        self.rows[index].end_with(match end {
            Some(note) => note.kind.describe().with_heading(&heading),
            None => RowEnding::Other.remark(&heading, Tone::Busy),
        });
        let lane = &mut self.rows[index].lane;
        lane.tone = Tone::Busy;
        if let Some(end) = end {
            lane.to = end.at.as_secs();
            lane.segments.push((task.left.as_secs(), lane.to, LatencyCategory::Rest));
        }
    }
}

/// How one call of a group spent its time. The first segment is the whole call, in the neutral colour of a wait.
fn call_segments(traced: &TracedRequest<'_>, call: &Call) -> Vec<(f64, f64, LatencyCategory)> {
    let to_seconds = |at: Instant| at.min(call.to).min(traced.trace_end).as_secs();
    let mut phases = vec![(call.from, call.to, LatencyCategory::Backoff)];
    for attempt in &call.attempts {
        phases.extend(traced.phases(attempt));
    }
    let segment = |(from, to, spent)| (to_seconds(from), to_seconds(to), spent);
    phases.into_iter().map(segment).collect()
}

/// Joins two texts, either of which may be empty.
pub(super) fn join_non_empty(first: &str, separator: &str, second: &str) -> String {
    let separator = if first.is_empty() || second.is_empty() { "" } else { separator };
    [first, separator, second].concat()
}
