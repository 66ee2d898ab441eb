//! Names the mechanism that a traced request shows.

use netsplit_base::panel::Tone;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::words::callouts::title;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, words};
use netsplit_scenario::node_kinds::RaceKind;
use netsplit_scenario::sentence::Names;

use super::call_tree::{Attempt, Call, Task};
use super::examples::{Example, Finding, Selection};
use super::lanes::join_non_empty;
use super::notes::NoteKind;
use super::row::RowEnding;
use super::traced::TracedRequest;
use super::{LatencyCategory, RequestTrace, format_duration, format_occurrences};
use crate::figures::consensus::Caption;

/// The minimum number of calls by one task for the call count to become the headline.
const MIN_HEADLINE_CALLS: usize = 8;

/// The maximum number of rows that the text alternative lists.
const MAX_DESCRIBED_ROWS: u32 = 9;

/// What a caption is about. Only the topics that affect the drawing are distinguished.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum CaptionTopic {
    Hedge,
    /// An outbox event, with the time at which its relay publishes it.
    Relay(Instant),
    /// A successful request whose longest step has this cause.
    Delayed(Cause),
    Failure,
    Other,
}

fn caption(headline: &str, reason: String, tone: Tone) -> Caption {
    Caption { headline: headline.to_owned(), reason, tone }
}

/// The figure and text alternative for a run that has no request to show.
pub(super) fn empty_figure(recording: &Recording, selection: Selection) -> (RequestTrace, String) {
    let reason = match selection {
        _ if recording.sampled > 0 => "Requests cannot be traced in a sampled run.",
        Selection::Failed => "No request failed in this run.",
        _ => "No client sent a request in this run.",
    };
    let caption = caption("No request to show", reason.to_owned(), Tone::Plain);
    (RequestTrace { caption, ..RequestTrace::default() }, "The waterfall is empty.".to_owned())
}

/// The text alternative: the most important rows, from the top.
pub(super) fn description(figure: &RequestTrace) -> String {
    let lanes = figure.lanes.iter().filter(|lane| lane.rank < MAX_DESCRIBED_ROWS);
    let rows: Vec<_> = lanes.map(|lane| join_non_empty(&lane.label, ", ", &lane.text)).collect();
    let start = figure.lanes.first().map_or(0.0, |lane| lane.from);
    format!("From {start:.3} s: {}.", rows.join(" \u{2192} "))
}

pub(super) fn caption_and_topic(
    traced: &[TracedRequest<'_>],
    example: &Example,
) -> (Caption, CaptionTopic) {
    let mut subject = &traced[0];
    let mut rival = &traced[traced.len() - 1];
    if subject.request_id != example.request {
        std::mem::swap(&mut subject, &mut rival);
    }
    if let Some((reason, tone)) = describe_finding(subject, rival, &example.finding) {
        return (caption(example.finding.name(), reason, tone), CaptionTopic::Other);
    }
    let request = OrdinaryRequest {
        traced: subject,
        attempts: subject.awaited_attempts(),
        latency: subject.operation.latency_until(subject.trace_end),
    };
    request
        .failure_caption()
        .zip(Some(CaptionTopic::Failure))
        .or_else(|| Some((request.deduplication_caption()?, CaptionTopic::Other)))
        .or_else(|| request.outbox_caption())
        .or_else(|| Some((request.throttling_caption()?, CaptionTopic::Other)))
        .or_else(|| Some((request.hedge_caption()?, CaptionTopic::Hedge)))
        .or_else(|| Some((request.many_calls_caption()?, CaptionTopic::Other)))
        .unwrap_or_else(|| request.longest_phase_caption())
}

fn describe_finding(
    request: &TracedRequest<'_>,
    rival: &TracedRequest<'_>,
    finding: &Finding,
) -> Option<(String, Tone)> {
    let number = request.request_id;
    let rival_number = rival.request_id;
    let holder = if number == rival_number {
        "another of its calls".to_owned()
    } else {
        format!("#{rival_number}")
    };
    let stale_write_reason = |process: u32, verb: &str| {
        let (old, new) =
            (fencing_tokens(request).min().unwrap_or(0), fencing_tokens(rival).max().unwrap_or(0));
        let store = request.plan.process_label(process);
        format!(
            "#{number} lost its lock to {holder} (token {new}). It then wrote with its old token {old}, and {store} {verb} the write."
        )
    };
    let reason = match finding {
        Finding::Latency | Finding::Failure | Finding::KeyedRetry => return None,
        Finding::Duplicate(process) => duplicate_reason(request, request.node_of(*process)),
        Finding::Race(RaceKind::Violation) => {
            request.notes.iter().find_map(|note| match &note.kind {
                NoteKind::Transaction(access) => Some(format!(
                    "Request #{number} committed {}, which violates the invariant {}.",
                    access.writes,
                    access.violates.as_ref()?
                )),
                _ => None,
            })?
        }
        Finding::Race(RaceKind::LostUpdate(_)) => format!(
            "#{number} read a value before #{rival_number} committed a change to it, then wrote a result based on the old value. The update of #{rival_number} is lost."
        ),
        Finding::Race(RaceKind::WriteSkew) => format!(
            "#{rival_number} and #{number} each read a value that the other then changed. They wrote different columns, so both committed."
        ),
        Finding::Race(RaceKind::Conflict | RaceKind::Deadlock) => {
            let reason = format!(
                "#{rival_number} and #{number} used the same row concurrently. The database aborted #{number}, so it could not commit a result based on old values."
            );
            return Some((reason, Tone::Good));
        }
        Finding::TwoHolders => {
            format!("#{number} was still in its locked step when the lock passed to {holder}.")
        }
        Finding::StaleWrite(process) => stale_write_reason(*process, "accepted"),
        Finding::Fenced(process) => {
            return Some((stale_write_reason(*process, "rejected"), Tone::Good));
        }
        Finding::MissingEvent => "This request committed its row, but its event was not published. The row stays, and no subscriber learns of it.".to_owned(),
        Finding::PhantomEvent => "This request published its event, but its row was not committed or was lost. The event describes a write that does not exist.".to_owned(),
        Finding::Evidence(check, says) => format!("{check}: {says}"),
    };
    Some((reason, Tone::Bad))
}

fn fencing_tokens(request: &TracedRequest<'_>) -> impl Iterator<Item = u32> {
    request.call_tree.tasks.iter().map(Task::fencing_token).filter(|token| *token > 0)
}

fn duplicate_reason(request: &TracedRequest<'_>, node: usize) -> String {
    let notes = request.notes.iter().filter(|note| request.node_of(note.process) == node);
    let times = format_occurrences(
        1 + notes.filter(|note| matches!(note.kind, NoteKind::Duplicate)).count(),
    );
    let store = &request.plan.shape.topology.nodes[node].label;
    format!("{store} executed the write of this request {times}.")
}

/// A request without an anomaly.
struct OrdinaryRequest<'a> {
    traced: &'a TracedRequest<'a>,
    /// The attempts that the request waited for. Callers come before their callees.
    attempts: Vec<(&'a Call, &'a Attempt)>,
    latency: Span,
}

impl OrdinaryRequest<'_> {
    fn latency_caption(&self, prefix: &str, reason: String, tone: Tone) -> Caption {
        caption(&format!("{prefix} {}", format_duration(self.latency)), reason, tone)
    }

    fn mechanism_caption(&self, mechanism: Mechanism, reason: String, tone: Tone) -> Caption {
        self.latency_caption(&format!("{}:", title(mechanism)), reason, tone)
    }

    fn process_label(&self, process: u32) -> &str {
        self.traced.plan.process_label(process)
    }

    fn failure_caption(&self) -> Option<Caption> {
        let traced = self.traced;
        if traced.operation.is_success() {
            return None;
        }
        let Some(outcome) = traced.operation.outcome else {
            return Some(self.latency_caption(
                "No response after",
                self.longest_phase_caption().0.reason,
                Tone::Busy,
            ));
        };
        let mut call = traced.call_tree.calls.first();
        let mut cause = String::new();
        while let Some(failed_call) = call
            && let Some(decisive_attempt) = failed_call.decisive()
        {
            let route = Place::Call(failed_call.route).name(&traced.plan.shape);
            cause = format!(
                "The call from {route} failed ({}).",
                decisive_attempt.outcome.unwrap_or(outcome).word()
            );
            let task =
                traced.task(decisive_attempt).filter(|task| task.left <= decisive_attempt.over);
            call = task.and_then(|task| task.failed_call(&traced.call_tree));
        }
        Some(self.latency_caption(
            "Failed after",
            join_non_empty(&cause, " ", &self.longest_phase_caption().0.reason),
            Tone::Bad,
        ))
    }

    fn deduplication_caption(&self) -> Option<Caption> {
        let task = self.traced.call_tree.tasks.iter().find(|task| task.is_deduplicated)?;
        let store = self.process_label(task.process);
        let reason = format!(
            "{store} received the write of this request again, recognised its idempotency key and did not execute the duplicate."
        );
        let has_duplicate =
            self.traced.notes.iter().any(|note| matches!(note.kind, NoteKind::Duplicate));
        (!has_duplicate).then(|| caption("Write deduplicated", reason, Tone::Good))
    }

    fn outbox_caption(&self) -> Option<(Caption, CaptionTopic)> {
        let (committed, published) = self.traced.outbox_notes()?;
        let store = self.process_label(committed.process);
        let delay = format_duration(published.at - committed.at);
        let reason = format!(
            "{store} committed the row and its event together, and kept the event until its relay could publish it, {delay} later."
        );
        Some((caption("Event relayed", reason, Tone::Good), CaptionTopic::Relay(published.at)))
    }

    /// The CPU quota of a process when the request arrived, in words.
    fn describe_cpu_quota(&self, process: u32) -> Option<String> {
        let settings = settings_at(self.traced.plan, self.traced.operation.arrived);
        let cpu = settings.nodes[self.traced.node_of(process)].cpu?;
        Some(format!("its CPU quota of {} per {} period", cpu.quota?, cpu.period))
    }

    fn throttling_caption(&self) -> Option<Caption> {
        let throttled_nanos = |attempt| {
            self.traced
                .throttled_during(attempt)
                .iter()
                .map(|(from, to)| (*to - *from).0)
                .sum::<u64>()
        };
        let (time, process) = self
            .attempts
            .iter()
            .map(|(_, attempt)| (throttled_nanos(attempt), attempt.to))
            .max()?;
        let process = process.filter(|_| time > 0)?;
        let name = Names(&self.traced.plan.shape.topology).subject(process);
        let quota = self.describe_cpu_quota(process)?;
        let time = format_duration(Span(time));
        let reason = format!(
            "{name} stops until the next period whenever its requests use up {quota}. That cost this request {time}."
        );
        Some(self.mechanism_caption(Mechanism::Spent(Delay::Throttled), reason, Tone::Busy))
    }

    fn hedge_caption(&self) -> Option<Caption> {
        let hedges = self.attempts.iter().filter(|(call, attempt)| {
            call.is_hedge(attempt) && attempt.sent < self.traced.operation.completed
        });
        let (call, hedge) = hedges.max_by_key(|(call, _)| call.to - call.from)?;
        let first_attempt = call.attempts.first()?;
        let slow_replica = self.process_label(first_attempt.to?);
        let hedge_replica = self.process_label(hedge.to?);
        let slower_siblings = self.attempts.iter().filter(|(sibling, _)| {
            sibling.route == call.route && sibling.from == call.from && sibling.to > call.to
        });
        let result = if let Some((_, slowest)) =
            slower_siblings.max_by_key(|(sibling, _)| sibling.to)
        {
            format!("The slowest call, to {}, was not hedged.", self.process_label(slowest.to?))
        } else if hedge.outcome.is_some_and(Outcome::is_success) {
            format!("The hedge responded first, in {}.", format_duration(hedge.over - hedge.sent))
        } else {
            "The hedge did not win.".to_owned()
        };
        let delay = format_duration(hedge.sent - first_attempt.sent);
        let reason = format!(
            "{slow_replica} had not responded after {delay}, so the same call also went to {hedge_replica}. {result}"
        );
        Some(self.mechanism_caption(Mechanism::Hedged, reason, Tone::Plain))
    }

    fn many_calls_caption(&self) -> Option<Caption> {
        let tasks = self.attempts.iter().filter_map(|(_, attempt)| self.traced.task(attempt));
        let task = tasks
            .max_by_key(|task| task.calls.len())
            .filter(|task| task.calls.len() >= MIN_HEADLINE_CALLS)?;
        let mut rounds = 0;
        let mut waiting_nanos = 0;
        let mut end = Instant::ZERO;
        for call in task.calls.iter().map(|call| &self.traced.call_tree.calls[*call]) {
            let to = call.to.min(task.left).min(self.traced.trace_end);
            rounds += u64::from(call.from >= end);
            waiting_nanos += (to - call.from.max(end)).0;
            end = end.max(to);
        }
        let name = self.process_label(task.process);
        let calls = task.calls.len();
        let mean_round_trip = format_duration(Span(waiting_nanos / rounds));
        let completed_calls = task
            .calls
            .iter()
            .filter(|call| self.traced.call_tree.calls[**call].to <= task.left)
            .count();
        let reason = match rounds {
            1 if completed_calls < calls => format!(
                "{name} made {calls} calls in parallel and waited for only {completed_calls} of them."
            ),
            1 => format!(
                "{name} made {calls} calls in parallel and waited {mean_round_trip} for them."
            ),
            _ => format!(
                "{name} made {calls} calls for one request, in {rounds} sequential round trips of {mean_round_trip} on average."
            ),
        };
        Some(self.latency_caption(&format!("{calls} calls in"), reason, Tone::Plain))
    }

    fn describe_step(&self, spent: LatencyCategory, place: Place) -> String {
        let plan = self.traced.plan;
        if let (LatencyCategory::Gate, Place::Call(route)) = (spent, place)
            && let delay @ Delay::Connection =
                Delay::before_attempt(plan, route, self.traced.operation.arrived)
        {
            return words::activity(delay, words::Site::new(&plan.shape, place, false)).clause();
        }
        spent.says(place, &plan.shape)
    }

    fn longest_phase_caption(&self) -> (Caption, CaptionTopic) {
        let traced = self.traced;
        let mut longest = (Span::ZERO, LatencyCategory::Rest, Place::Call(0), Instant::ZERO);
        let mut consider = |from: Instant, to: Instant, spent, place| {
            let time = to.min(traced.operation.arrived + self.latency) - from;
            if time > longest.0 {
                longest = (time, spent, place, from);
            }
        };
        for (call, attempt) in &self.attempts {
            let route = Place::Call(call.route);
            for wait in &call.waits {
                consider(wait.from, wait.to, wait.spent, route);
            }
            let Some(process) = attempt.to else { continue };
            let (start, end) = traced.service_range(attempt);
            let callee = Place::Process(process);
            if let Some(outage) = traced.first_outage(process, (start, end)) {
                consider(outage.from, outage.to, LatencyCategory::Standstill, callee);
            } else if attempt.task.is_none() {
                consider(start, end, LatencyCategory::InVain, callee);
            }
            for (from, to, spent) in traced.phases(attempt) {
                let place = if spent == LatencyCategory::Travel { route } else { callee };
                consider(from, to.min(attempt.over), spent, place);
            }
        }
        let (time, spent, place, from) = longest;
        let mut reason = String::new();
        // A short step does not explain a failure.
        if time > Span::ZERO && (traced.operation.is_success() || time * 4 > self.latency) {
            reason = format!(
                "The longest step was {}: {}.",
                self.describe_step(spent, place),
                format_duration(time)
            );
        }
        if let Some(throttling) = self.throttling_caption() {
            reason = throttling.reason;
        } else if let (Place::Process(process), LatencyCategory::Work) = (place, spent)
            && let Some(quota) = self.describe_cpu_quota(process)
        {
            reason = format!("{reason} {} stayed within {quota}.", self.process_label(process));
        }
        let has_lost_packet = matches!(
            spent,
            LatencyCategory::Travel | LatencyCategory::InVain | LatencyCategory::Gate
        ) && traced.notes.iter().any(|note| {
            matches!(note.kind, NoteKind::Packet(_, RowEnding::PacketLost, _))
                && (from..from + time).contains(&note.at)
        });
        let topic = if has_lost_packet {
            CaptionTopic::Delayed(Cause {
                mechanism: Mechanism::Spent(Delay::Retransmission),
                place,
            })
        } else {
            CaptionTopic::Other
        };
        (self.latency_caption("Response after", reason, Tone::Plain), topic)
    }
}
