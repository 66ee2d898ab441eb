//! Records the cause of each simulation event, so that a delay can be traced back through disk syncs, messages and timers.
//!
//! The event queue is observed from outside the event loop, so a normal run has no overhead.

use std::sync::Arc;

use netsplit_base::time::Instant;

use super::event::{TimerList, TimerOwner};
use super::{Event, Progress, Simulation};

/// The maximum number of events to record, which bounds memory use at 96 MB.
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

#[derive(Clone, Debug)]
struct HandledEvent {
    at: Instant,
    /// The event's position in the order of scheduling.
    sequence: u64,
    /// The sequence number of the first event that this event scheduled.
    first_child: u64,
    trigger: Trigger,
    /// The process that handled the event; `u32::MAX` if none.
    process: u32,
    /// The index of the first step that the event recorded, and their number up to 65,535.
    first_step: u32,
    step_count: u16,
    has_observation: bool,
}

/// The events of a run in the order of handling.
#[derive(Debug, Default)]
pub struct Lineage {
    events: Arc<Vec<HandledEvent>>,
    step_count: u32,
    /// The ascending indices of the steps that count, unless all do.
    relevant_steps: Option<Vec<u32>>,
}

impl Lineage {
    /// Like [`Simulation::advance`], but records each event's cause. Use it for the whole run, starting with the first event.
    pub(super) fn advance(&mut self, run: &mut Simulation, events: u32) -> Progress {
        // Without drivers, the recorded steps already explain every wait.
        if run.settings.nodes.iter().all(|node| node.machine.is_none()) {
            return run.advance(events);
        }
        let handled = Arc::make_mut(&mut self.events);
        for handled_count in 0..events {
            let next_event = run.queue.peek().filter(|_| handled.len() < MAX_EVENTS);
            let Some((sequence, event)) = next_event else {
                return run.advance(events - handled_count);
            };
            let first_child = run.queue.scheduled_count();
            let before = run.recorder.record_counts();
            let process = run.process_of(&event).unwrap_or(u32::MAX);
            if run.advance(1) == Progress::Ended {
                return Progress::Ended;
            }
            let after = run.recorder.record_counts();
            let step_count = (after.steps - before.steps) as u32;
            handled.push(HandledEvent {
                at: run.now,
                sequence,
                first_child,
                trigger: trigger_of(&event),
                process,
                first_step: self.step_count,
                step_count: step_count.try_into().unwrap_or(u16::MAX),
                has_observation: after.observations > before.observations,
            });
            self.step_count += step_count;
        }
        Progress::Running
    }

    /// The lineage of a run that had recorded only the steps with these ascending indices.
    pub(super) fn with_steps(&self, indices: Vec<u32>) -> Self {
        Self { events: Arc::clone(&self.events), relevant_steps: Some(indices), ..*self }
    }

    fn has_record(&self, event: &HandledEvent) -> bool {
        let steps = event.first_step..event.first_step + u32::from(event.step_count);
        event.has_observation
            || self.relevant_steps.as_ref().map_or(!steps.is_empty(), |indices| {
                let next = indices.get(indices.partition_point(|index| *index < steps.start));
                next.is_some_and(|index| steps.contains(index))
            })
    }

    /// The unbroken chain of activities that led `process` to act at time `at`, latest first. Empty if no such event was recorded.
    pub fn chain(&self, process: u32, at: Instant) -> ActivityChain<'_> {
        let mut events = self.events_between(at, at).iter();
        ActivityChain {
            events: &self.events,
            next_event: events.find(|event| event.process == process && self.has_record(event)),
        }
    }

    /// The chain of each event that `process` handled during an activity, latest first.
    pub fn chains_during(
        &self,
        process: u32,
        activity: &Activity,
    ) -> impl Iterator<Item = ActivityChain<'_>> + use<'_> {
        let events = self.events_between(activity.from, activity.to).iter().rev();
        events
            .filter(move |event| event.process == process)
            .map(|event| ActivityChain { events: &self.events, next_event: Some(event) })
    }

    fn events_between(&self, from: Instant, to: Instant) -> &[HandledEvent] {
        let later = &self.events[self.events.partition_point(|event| event.at < from)..];
        &later[..later.partition_point(|event| event.at <= to)]
    }
}

/// The activities that led to an event, latest first.
#[derive(Clone)]
pub struct ActivityChain<'a> {
    events: &'a [HandledEvent],
    next_event: Option<&'a HandledEvent>,
}

impl Iterator for ActivityChain<'_> {
    type Item = Activity;

    fn next(&mut self) -> Option<Activity> {
        let event = self.next_event?;
        let after_parent = self.events.partition_point(|other| other.first_child <= event.sequence);
        self.next_event = self.events[..after_parent].last();
        Some(Activity {
            trigger: event.trigger,
            process: (event.process != u32::MAX).then_some(event.process),
            from: self.next_event.map_or(Instant::ZERO, |parent| parent.at),
            to: event.at,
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
        Event::FirstTimer(TimerList(TimerOwner::LostPacket { link, .. })) => {
            Trigger::Retransmission(*link)
        }
        Event::Synced { .. } => Trigger::Sync,
        Event::Worked(_) => Trigger::Work,
        Event::Timer { .. } | Event::Local { .. } => Trigger::Timer,
        _ => Trigger::Other,
    }
}
