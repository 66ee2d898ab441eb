//! Records which event scheduled which, so that a wait can be followed back through disks, messages and timers.
//!
//! It observes the event queue from outside the event loop, so an ordinary run pays nothing for it.

use netsplit_base::time::Instant;

use super::event::{TimerList, TimerOwner};
use super::{Event, Progress, Simulation};

/// Later events are not recorded, which bounds the memory at 80 MB.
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

/// An activity, from the event that scheduled it to its own event.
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
struct Handled {
    at: Instant,
    /// The event's position in the order of scheduling.
    sequence: u64,
    /// The position of the first event that this event scheduled.
    first_child: u64,
    trigger: Trigger,
    /// The process that handled the event; `u32::MAX` if none.
    process: u32,
    /// True if the event recorded a step or an observation.
    has_record: bool,
}

/// The events of a run in the order of handling.
#[derive(Debug, Default)]
pub struct Lineage(Vec<Handled>);

impl Lineage {
    /// Like [`Simulation::advance`]. It must drive the simulation from its first event.
    pub fn advance(&mut self, run: &mut Simulation, events: u32) -> Progress {
        // Without drivers, the recorded steps already explain every wait.
        if run.settings.nodes.iter().all(|node| node.machine.is_none()) {
            return run.advance(events);
        }
        for done in 0..events {
            let next = run.queue.peek().filter(|_| self.0.len() < MAX_EVENTS);
            let Some((sequence, event)) = next else {
                return run.advance(events - done);
            };
            let (first_child, records) = (run.queue.scheduled(), run.recorder.records());
            let process = run.process_of(&event).unwrap_or(u32::MAX);
            if run.advance(1) == Progress::Ended {
                return Progress::Ended;
            }
            self.0.push(Handled {
                at: run.now,
                sequence,
                first_child,
                trigger: trigger(&event),
                process,
                has_record: run.recorder.records() > records,
            });
        }
        Progress::Running
    }

    /// The gapless chain of activities that made a process act at an instant, latest first. It is empty if that event is unknown.
    pub fn chain(&self, process: u32, at: Instant) -> impl Iterator<Item = Activity> + '_ {
        let first = self.0.partition_point(|event| event.at < at);
        let mut simultaneous = self.0[first..].iter().take_while(|event| event.at == at);
        let mut next = simultaneous.find(|event| event.process == process && event.has_record);
        std::iter::from_fn(move || {
            let event = next?;
            let later = self
                .0
                .partition_point(|other| other.first_child <= event.sequence);
            next = self.0[..later].last();
            Some(Activity {
                trigger: event.trigger,
                process: (event.process != u32::MAX).then_some(event.process),
                from: next.map_or(Instant::ZERO, |parent| parent.at),
                to: event.at,
            })
        })
    }
}

fn trigger(event: &Event) -> Trigger {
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
