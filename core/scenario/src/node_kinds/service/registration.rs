//! Registration: each replica of a service sends heartbeats to a registry, or to the broker of its consumer group.

use std::sync::Arc;

use netsplit_base::params::{Issues, Path, shorten};
use netsplit_base::time::Span;
use netsplit_engine::driver::{Driver, MachineSettings, OutboundCall, Runtime, TaskId, TimerKey};
use netsplit_engine::packet::{Packet, Request};
use netsplit_engine::payload::Payload;
use netsplit_engine::payload_store::PayloadHandle;
use netsplit_engine::plan::Notice;
use netsplit_engine::vocabulary::{Observed, Outcome, Verb};
use netsplit_machines::detection::MemberStatus;

use super::params::SelfRegistration;
use crate::node_kinds::contract::{NodeContext, Resolver};
use crate::scenario::Kind;

/// The resolved settings of a service that registers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Registration {
    /// The route to the registry.
    route: u16,
    /// Time between two heartbeats.
    heartbeat_interval: Span,
    /// Index of the first process of the service.
    first_process: u32,
    /// True if the heartbeats go to the broker of a consumer group.
    joins_group: bool,
}

/// Reports a target that is neither a registry nor a broker with consumer groups.
pub(super) fn check(
    params: &SelfRegistration,
    site: NodeContext<'_>,
    path: &Path,
    issues: &mut Issues,
) {
    if !site.traits_of(&params.at).is_some_and(|traits| traits.is_registry || traits.has_groups) {
        let target = shorten(&params.at);
        let problem =
            format!("expected a registry or a broker with a consumer group, found \"{target}\"");
        issues.add(&path.child("at"), problem);
    }
}

/// Warns if a healthy consumer's session expires between two heartbeats. `path` is the service's path.
pub(super) fn session_expiry_notice(
    params: &SelfRegistration,
    site: NodeContext<'_>,
    path: &Path,
) -> Option<Notice> {
    let Kind::Broker(broker) = &site.scenario.nodes.get(&params.at)?.kind else {
        return None;
    };
    let topics = broker.topics.values();
    let topics = topics.filter(|topic| topic.to.iter().any(|name| name == site.name));
    let sessions = topics.filter_map(|topic| Some(topic.group.as_ref()?.session));
    let interval = params.every;
    let session = sessions.min()?;
    let problem = format!(
        "the heartbeat interval ({interval}) is not below the consumer group's session timeout ({session}), so healthy consumers are removed from the group"
    );
    let path = path.child("registers").child("every");
    let fix = "lower `every`, or raise `session`";
    (interval >= session).then(|| Notice::new(&path, problem, fix))
}

/// The settings of the heartbeat driver, if the service registers.
pub(super) fn heartbeat_settings(
    params: Option<&SelfRegistration>,
    resolver: &Resolver<'_>,
) -> Option<Arc<dyn MachineSettings>> {
    let params = params?;
    Some(Arc::new(Registration {
        route: resolver.shape.route(resolver.node, &params.at)?,
        heartbeat_interval: params.every,
        joins_group: resolver.site.traits_of(&params.at)?.has_groups,
        first_process: resolver.shape.topology.nodes[resolver.node as usize].first,
    }))
}

/// A process that registers.
#[derive(Clone)]
struct HeartbeatDriver {
    settings: Registration,
    /// The process index.
    process: u32,
    /// The incarnation: the number of crashes so far.
    life: u32,
    heartbeat_count: u32,
    /// True after the process has deregistered, until it stops.
    has_left: bool,
}

impl HeartbeatDriver {
    /// Schedules the next heartbeat between `min` and `max` from now.
    fn schedule_heartbeat(&self, min: Span, max: Span, run: &mut dyn Runtime) {
        let key = TimerKey { timer: self.life, setting: self.heartbeat_count };
        run.set_timer(key, min, max);
    }

    /// Sends a heartbeat or a deregistration.
    fn send(&mut self, payload: Payload, run: &mut dyn Runtime) {
        self.heartbeat_count += 1;
        let call = OutboundCall {
            number: self.heartbeat_count,
            route: self.settings.route,
            task: None,
            writer: None,
            verb: Verb::Write,
            key: self.process,
            value: 0,
        };
        run.call(&call, Some(payload));
    }

    /// Records the process's actual state, so that observers can compare it with the registry's view.
    fn observe_own_state(&self, opinion: MemberStatus, run: &mut dyn Runtime) {
        let process = self.process;
        run.observe(Observed::Thinks { of: process, opinion });
    }
}

impl Driver for HeartbeatDriver {
    /// At the start of the run, the process is already registered, and its heartbeats begin at a random offset. After a restart, heartbeats begin only
    /// when the process is ready.
    fn recover(&mut self, incarnation: u32, run: &mut dyn Runtime) {
        self.life = incarnation;
        if incarnation == 0 {
            self.schedule_heartbeat(Span::ZERO, self.settings.heartbeat_interval, run);
        }
    }

    /// Registers at once.
    fn ready(&mut self, run: &mut dyn Runtime) {
        self.observe_own_state(MemberStatus::Up, run);
        self.schedule_heartbeat(Span::ZERO, Span::ZERO, run);
    }

    /// Leaves a registry at the start of a shutdown, so that callers can refresh their lists while the process still serves requests.
    fn deregister(&mut self, run: &mut dyn Runtime) {
        if !self.settings.joins_group {
            self.has_left = true;
            self.send(Payload::Leave, run);
        }
    }

    /// Leaves a consumer group at the end of a shutdown, so that events in progress are not redelivered.
    fn exit(&mut self, run: &mut dyn Runtime) {
        if self.settings.joins_group {
            self.send(Payload::Leave, run);
        }
    }

    /// The service's handlers serve requests; this driver only sends heartbeats.
    fn act(&mut self, task: TaskId, _: &Request, run: &mut dyn Runtime) {
        run.reply(task, Outcome::Error, 0);
    }

    fn receive(&mut self, _: u32, _: &Packet, _: PayloadHandle, _: &mut dyn Runtime) {}

    fn timer(&mut self, key: TimerKey, run: &mut dyn Runtime) {
        if key.timer != self.life || self.has_left {
            return;
        }
        self.send(Payload::Heartbeat(self.life), run);
        self.schedule_heartbeat(
            self.settings.heartbeat_interval,
            self.settings.heartbeat_interval,
            run,
        );
    }

    fn synced(&mut self, _: &mut dyn Runtime) {}

    /// Starts a new incarnation, which invalidates the running timers.
    fn crash(&mut self, run: &mut dyn Runtime) {
        self.life += 1;
        self.has_left = false;
        self.observe_own_state(MemberStatus::Failed, run);
    }

    fn lose_disk(&mut self) {}

    fn records(&self) -> u64 {
        0
    }

    fn configure(&mut self, settings: &dyn MachineSettings) {
        if let Some(settings) = settings.downcast() {
            self.settings = *settings;
        }
    }
}

impl MachineSettings for Registration {
    fn driver(&self, number: u32, _: u32) -> Box<dyn Driver> {
        Box::new(HeartbeatDriver {
            settings: *self,
            process: self.first_process + number,
            life: 0,
            heartbeat_count: 0,
            has_left: false,
        })
    }

    /// Zero, because heartbeats are independent of requests.
    fn expected_events(&self) -> f64 {
        0.0
    }
}
