//! Narrates faults, processes that stop or restart, and the requests that fail in the meantime.

use netsplit_base::params::{capitalize, counted};
use netsplit_base::status::Status;
use netsplit_base::summary::{FaultSpan, Summary};
use netsplit_base::time::Instant;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::PlannedFault;
use netsplit_engine::plan::sliders::injected_faults;
use netsplit_engine::recording::{ClientRequest, TraceEvent};

use super::{MIN_CUE_DISTANCE, NarratedEvent, is_sampled};
use crate::replay::retries::{self, RepeatKind, repeated_route};

/// The run is divided into this many slices. A slice without a failed request ends an episode.
const TIME_SLICES: usize = 25;

/// The number of faults whose effect on requests is looked up.
const MAX_EXAMINED_FAULTS: usize = 8;

/// The maximum number of status changes to narrate in full. A larger number is sampled.
const MAX_STATUS_CHANGES: usize = 1000;

/// A burst of failures, from the completion of its first failed request to the completion of its last.
#[derive(Clone, Copy)]
struct FailureBurst {
    from: Instant,
    to: Instant,
    failed_count: u32,
    completed_count: u32,
}

pub(super) fn events(facts: &EvaluationContext<'_>, summary: &Summary) -> Vec<NarratedEvent> {
    let episodes = failure_bursts(facts);
    let mut is_narrated = vec![false; episodes.len()];
    let faults = summary.faults.iter().zip(injected_faults(facts.plan));
    let faults = faults.filter(|(span, _)| span.is_ever_active()).enumerate();
    let mut events = Vec::new();
    for (rank, (fault, planned)) in faults.clone() {
        let effect_window = fault.from..fault.from + MIN_CUE_DISTANCE * summary.duration;
        let follows_fault =
            |episode: &FailureBurst| effect_window.contains(&episode.from.as_secs());
        let effect = match episodes.iter().position(follows_fault) {
            Some(index) => {
                is_narrated[index] = true;
                format!(". {}", episodes[index].describe(facts))
            }
            None if rank < MAX_EXAMINED_FAULTS => tolerated_fault_note(facts, fault).to_owned(),
            None => String::new(),
        };
        let text = format!("{}{effect}", sentence_start(&fault.label, planned, summary));
        events.push(NarratedEvent::new(fault.from, rank / 2, text));
    }
    add_status_events(&mut events, facts);
    for (rank, (fault, _)) in faults {
        let text = format!("Ended: {}", fault.label);
        events.push(NarratedEvent::new(fault.to, rank + 1, text));
    }
    let requests = facts.recording.operations.iter();
    let last_success = requests.rev().find(|request| request.is_success());
    for (rank, episode) in episodes.iter().enumerate() {
        let (from, to) = (episode.from.as_secs(), episode.to.as_secs());
        if !is_narrated[rank] {
            events.push(NarratedEvent::new(from, rank + 1, episode.describe(facts)));
        }
        let quiet_until = to + summary.duration / TIME_SLICES as f64;
        let recovers =
            last_success.is_some_and(|request| request.completed.as_secs() > quiet_until);
        if recovers && to - from > MIN_CUE_DISTANCE * summary.duration {
            events.push(NarratedEvent::new(to, rank + 2, "Requests stop failing".to_owned()));
        }
    }
    events
}

/// The label of a fault as the start of a sentence. A node's name keeps its case.
fn sentence_start(label: &str, fault: &PlannedFault, summary: &Summary) -> String {
    let mut nodes = summary.topology.nodes.iter();
    if fault.effect.is_none() && !label.contains(' ') {
        // The label of a `set` fault is just a name, so wrap it in a sentence.
        format!("A setting changes ({label})")
    } else if nodes.any(|node| label.starts_with(&node.label)) || label.contains('.') {
        label.to_owned()
    } else {
        capitalize(label)
    }
}

impl FailureBurst {
    fn describe(&self, facts: &EvaluationContext<'_>) -> String {
        let duration = Unit::Seconds.print((self.to - self.from).as_secs());
        let failed = f64::from(self.failed_count);
        if facts.recording.sampled > 0 {
            let percentage = Unit::Share.print(failed / f64::from(self.completed_count));
            return format!("{percentage} of sampled requests fail over {duration}");
        }
        let [failed, total] =
            [failed, self.completed_count.into()].map(|count| Unit::Count.print(count));
        match self.failed_count {
            1 => "One request fails".to_owned(),
            _ if self.from == self.to => format!("{failed} requests fail at once"),
            _ => format!("{failed} of {total} requests fail over {duration}"),
        }
    }
}

fn failure_bursts(facts: &EvaluationContext<'_>) -> Vec<FailureBurst> {
    let slice_nanos = facts.plan.duration.0 / TIME_SLICES as u64 + 1;
    let slice_index = |at: Instant| ((at.0 / slice_nanos) as usize).min(TIME_SLICES - 1);
    let requests = facts.recording.operations.iter();
    let completed = requests.filter(|request| request.completed != Instant::NEVER);
    let mut failure_ranges = [None; TIME_SLICES];
    for request in completed.clone().filter(|request| !request.is_success()) {
        let at = request.completed;
        let (from, to) = failure_ranges[slice_index(at)].get_or_insert((at, at));
        (*from, *to) = (at.min(*from), at.max(*to));
    }
    let merged_ranges = failure_ranges.split(Option::is_none).filter_map(|ranges| {
        Some(FailureBurst {
            from: (*ranges.first()?)?.0,
            to: (*ranges.last()?)?.1,
            failed_count: 0,
            completed_count: 0,
        })
    });
    let mut bursts: Vec<_> = merged_ranges.collect();
    for request in completed {
        let mut candidates = bursts.iter_mut();
        if let Some(episode) =
            candidates.find(|episode| (episode.from..=episode.to).contains(&request.completed))
        {
            episode.completed_count += 1;
            episode.failed_count += u32::from(!request.is_success());
        }
    }
    bursts
}

/// A sentence to append to a fault's narration if requests ran during the fault and all succeeded; otherwise empty.
fn tolerated_fault_note(facts: &EvaluationContext<'_>, fault: &FaultSpan) -> &'static str {
    let [from, to] = [fault.from, fault.to].map(Instant::from_secs);
    let recording = facts.recording;
    let measured_until = facts.window().1;
    let overlaps_fault = |request: &&ClientRequest| {
        let is_cut_off = request.outcome.is_none() && request.arrived >= measured_until;
        request.arrived < to && request.completed >= from && !is_cut_off
    };
    let mut exposed_requests = recording.operations.iter().filter(overlaps_fault).peekable();
    let is_complete_trace = recording.sampled == 0 && recording.truncated.is_none();
    if !is_complete_trace
        || exposed_requests.peek().is_none()
        || !exposed_requests.all(ClientRequest::is_success)
    {
        return "";
    }
    let entries = retries::entries_between(recording, from, to).iter();
    let mut retried_routes = entries.filter_map(|entry| repeated_route(facts.plan, entry));
    if retried_routes
        .any(|route| RepeatKind::for_route(facts.plan, route) == Some(RepeatKind::Retry))
    {
        ". Failed attempts are retried, and no request fails"
    } else {
        ". No request fails"
    }
}

/// Adds events for processes that go down, restart or resume. Identical changes at the same instant share one event.
fn add_status_events(events: &mut Vec<NarratedEvent>, facts: &EvaluationContext<'_>) {
    let mut times = Vec::new();
    let mut changes = Vec::<(u32, &str, u32)>::new();
    let mut statuses = vec![Status::Up; facts.plan.shape.processes.len()];
    for entry in &facts.recording.entries {
        let TraceEvent::Status { process, status } = entry.what else {
            continue;
        };
        let previous_status = std::mem::replace(&mut statuses[process as usize], status);
        let verb = match (previous_status, status) {
            (Status::Paused, Status::Up) => "resumes",
            (Status::Crashed | Status::HostDown, Status::Up | Status::Starting) => "restarts",
            (Status::Up, Status::Crashed | Status::HostDown) => "goes down",
            _ => continue,
        };
        let at = entry.at.as_secs();
        match changes.last_mut() {
            Some(last) if times.last() == Some(&at) && last.1 == verb => last.2 += 1,
            _ => {
                times.push(at);
                changes.push((process, verb, 0));
            }
        }
    }
    for (index, (process, verb, other_count)) in changes.into_iter().enumerate() {
        if times.len() <= MAX_STATUS_CHANGES
            || is_sampled(&times, index, facts.plan.duration.as_secs())
        {
            let name = facts.plan.process_label(process);
            let text = match other_count {
                0 => format!("{name} {verb}"),
                _ => format!("{name} {verb}, with {}", counted(other_count, "other process")),
            };
            events.push(NarratedEvent::new(times[index], index + 1, text));
        }
    }
}
