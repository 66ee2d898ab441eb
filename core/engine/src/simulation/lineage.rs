//! Records the cause of each simulation event, so that a delay can be traced back through disk syncs, messages and timers.
//!
//! The event queue is observed from outside the event loop, so a normal run has no overhead.

use netsplit_base::time::Instant;

use super::event::{TimerList, TimerOwner};
use super::{Event, Progress, Simulation};

/// The maximum number of events to record, which bounds memory use at 80 MB.
const MAX_EVENTS: usize = 2_000_000;

/// The activity that an event completes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Trigger {
    /// A message crossed this link.
    Message(u32),
    /// A message waited to be sent again on this link.
    Retransmission(u32),
    /// A disk sync.
    Sync,
    /// Service time.
    Work,
    /// A driver's timer.
    Timer,
    /// Any other event.
    Other,
}

/// A timed activity, such as a disk sync. It starts when an event is scheduled and ends when that event is handled.
#[derive(Clone, Copy, Debug)]
pub struct Activity {
    /// The kind of activity.
    pub trigger: Trigger,
    /// The process that handled the completing event.
    pub process: Option<u32>,
    /// The start time.
    pub from: Instant,
    /// The end time.
    pub to: Instant,
}

#[derive(Debug)]
struct HandledEvent {
    at: Instant,
    /// The event's position in the order of scheduling.
    sequence: u64,
    /// The sequence number of the first event that this event scheduled.
    first_child: u64,
    trigger: Trigger,
    /// The process that handled the event; `u32::MAX` if none.
    process: u32,
    /// True if the event recorded a step or an observation.
    has_record: bool,
}

/// The events of a run in the order of handling.
#[derive(Debug, Default)]
pub struct Lineage(Vec<HandledEvent>);

impl Lineage {
    /// Like [`Simulation::advance`], but records each event's cause. Use it for the whole run, starting with the first event.
    pub fn advance(&mut self, run: &mut Simulation, events: u32) -> Progress {
        // Without drivers, the recorded steps already explain every wait.
        if run.settings.nodes.iter().all(|node| node.machine.is_none()) {
            return run.advance(events);
        }
        for handled_count in 0..events {
            let next_event = run.queue.peek().filter(|_| self.0.len() < MAX_EVENTS);
            let Some((sequence, event)) = next_event else {
                return run.advance(events - handled_count);
            };
            let (first_child, records_before) =
                (run.queue.scheduled_count(), run.recorder.record_count());
            let process = run.process_of(&event).unwrap_or(u32::MAX);
            if run.advance(1) == Progress::Ended {
                return Progress::Ended;
            }
            self.0.push(HandledEvent {
                at: run.now,
                sequence,
                first_child,
                trigger: trigger_of(&event),
                process,
                has_record: run.recorder.record_count() > records_before,
            });
        }
        Progress::Running
    }

    /// The unbroken chain of activities that led `process` to act at time `at`, latest first. Empty if no such event was recorded.
    pub fn chain(&self, process: u32, at: Instant) -> impl Iterator<Item = Activity> + '_ {
        let start_index = self.0.partition_point(|event| event.at < at);
        let mut events_at_instant = self.0[start_index..]
            .iter()
            .take_while(|event| event.at == at);
        let mut next_event =
            events_at_instant.find(|event| event.process == process && event.has_record);
        std::iter::from_fn(move || {
            let event = next_event?;
            let after_parent = self
                .0
                .partition_point(|other| other.first_child <= event.sequence);
            next_event = self.0[..after_parent].last();
            Some(Activity {
                trigger: event.trigger,
                process: (event.process != u32::MAX).then_some(event.process),
                from: next_event.map_or(Instant::ZERO, |parent| parent.at),
                to: event.at,
            })
        })
    }
}

fn trigger_of(event: &Event) -> Trigger {
    match event {
        Event::Deliver(packet) => Trigger::Message(packet.link),
        Event::Resend(packet) => Trigger::Retransmission(packet.link),
        Event::FirstTimer(TimerList(TimerOwner::Segment(id))) => {
            Trigger::Retransmission(id.stream.link)
        }
        Event::Synced { .. } => Trigger::Sync,
        Event::Worked(_) => Trigger::Work,
        Event::Timer { .. } | Event::Local { .. } => Trigger::Timer,
        _ => Trigger::Other,
    }
}
