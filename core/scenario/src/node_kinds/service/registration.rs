//! Registration: each replica of a service sends heartbeats to a registry, or to the broker of its consumer group.

use std::any::Any;
use std::sync::Arc;

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, Errand, MachineSettings, Runtime, TaskId, TimerKey};
use netsplit_engine::letters::Letter;
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::plan::Notice;
use netsplit_engine::vocabulary::{Observed, Outcome, Verb};
use netsplit_machines::detection::Opinion;

use super::params::Registers;
use crate::node_kinds::contract::{Resolver, Site};
use crate::scenario::Kind;

/// The resolved settings of a service that registers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Registration {
    /// The route to the registry.
    route: u16,
    /// Time between two heartbeats.
    every: Span,
    /// Index of the first process of the service.
    first: u32,
    /// True if the heartbeats go to the broker of a consumer group.
    joins_group: bool,
}

/// Reports a target that is neither a registry nor a broker with consumer groups.
pub(super) fn check(registers: &Registers, site: Site<'_>, path: &Path, issues: &mut Issues) {
    if !site
        .traits_of(&registers.at)
        .is_some_and(|traits| traits.is_registry || traits.has_groups)
    {
        let found = shorten(&registers.at);
        let problem =
            format!("expected a registry or a broker with a consumer group, found \"{found}\"");
        issues.add(&path.child("at"), problem);
    }
}

/// A notice if a healthy consumer's session expires between two heartbeats. `path` is that of the service.
pub(super) fn notice(registers: &Registers, site: Site<'_>, path: &Path) -> Option<Notice> {
    let Kind::Broker(broker) = &site.scenario.nodes.get(&registers.at)?.kind else {
        return None;
    };
    let topics = broker.topics.values();
    let topics = topics.filter(|topic| topic.to.iter().any(|name| name == site.name));
    let sessions = topics.filter_map(|topic| Some(topic.group.as_ref()?.session));
    let (every, session) = (registers.every, sessions.min()?);
    let problem = format!(
        "the heartbeat interval ({every}) is not below the consumer group's session timeout ({session}), so healthy consumers are removed from the group"
    );
    let (path, fix) = (
        path.child("registers").child("every"),
        "lower `every`, or raise `session`",
    );
    (every >= session).then(|| Notice::new(&path, problem, fix))
}

/// The settings of the heartbeat driver, if the service registers.
pub(super) fn machine(
    registers: Option<&Registers>,
    resolver: &Resolver<'_>,
) -> Option<Arc<dyn MachineSettings>> {
    let registers = registers?;
    Some(Arc::new(Registration {
        route: resolver.shape.route(resolver.node, &registers.at)?,
        every: registers.every,
        joins_group: resolver.site.traits_of(&registers.at)?.has_groups,
        first: resolver.shape.topology.nodes[resolver.node as usize].first,
    }))
}

/// A process that registers.
struct Registrant {
    settings: Registration,
    /// The process index.
    process: u32,
    /// The incarnation: the number of crashes so far.
    life: u32,
    beats: u32,
    /// True from its deregistration until it stops.
    has_left: bool,
}

impl Registrant {
    /// Schedules the next heartbeat between `min` and `max` from now.
    fn wake(&self, min: Span, max: Span, run: &mut dyn Runtime) {
        let key = TimerKey {
            timer: self.life,
            setting: self.beats,
        };
        run.set_timer(key, min, max);
    }

    /// Sends a heartbeat or a deregistration.
    fn send(&mut self, payload: Payload, run: &mut dyn Runtime) {
        self.beats += 1;
        let errand = Errand {
            number: self.beats,
            route: self.settings.route,
            task: None,
            writer: None,
            verb: Verb::Write,
            key: self.process,
            value: 0,
        };
        run.call_with(&errand, payload, 0);
    }

    /// Records the process's actual state, to compare with the registry's.
    fn observe(&self, opinion: Opinion, run: &mut dyn Runtime) {
        let of = self.process;
        run.observe(Observed::Thinks { of, opinion });
    }
}

impl Driver for Registrant {
    /// At the start of the run the process is already listed, and heartbeats start at a random phase. After a restart they wait for
    /// readiness.
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.life = incarnation;
        if incarnation == 0 {
            self.wake(Span::ZERO, self.settings.every, run);
        }
    }

    /// Registers at once.
    fn ready(&mut self, run: &mut dyn Runtime) {
        self.observe(Opinion::Up, run);
        self.wake(Span::ZERO, Span::ZERO, run);
    }

    /// Leaves a registry first, so that callers can refresh their lists while it still serves.
    fn deregister(&mut self, run: &mut dyn Runtime) {
        if !self.settings.joins_group {
            self.has_left = true;
            self.send(Payload::Leave, run);
        }
    }

    /// Leaves a consumer group last, so that its events in progress are not delivered again.
    fn exit(&mut self, run: &mut dyn Runtime) {
        if self.settings.joins_group {
            self.send(Payload::Leave, run);
        }
    }

    /// The service's handlers serve requests; this driver only sends heartbeats.
    fn act(&mut self, task: TaskId, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    fn receive(&mut self, _: u32, _: &Packet, _: Letter, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if key.timer != self.life || self.has_left {
            return;
        }
        self.send(Payload::Heartbeat(self.life), run);
        self.wake(self.settings.every, self.settings.every, run);
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    /// Starts a new incarnation, which invalidates the running timers.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.life += 1;
        self.has_left = false;
        self.observe(Opinion::Failed, run);
    }

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.as_any().downcast_ref() {
            self.settings = *settings;
        }
    }
}

impl MachineSettings for Registration {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(Registrant {
            settings: *self,
            process: self.first + number,
            life: 0,
            beats: 0,
            has_left: false,
        })
    }

    /// Zero, because heartbeats are independent of requests.
    fn expected_events(&self) -> f64 {
        0.0
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}
