//! The lifecycle of a replica, modelled on a Kubernetes pod. It is a state machine that takes an [`Input`] and returns [`Effect`]s.
//!
//! ```text
//! phase      absent -> pending -> running -> terminating -> absent, or running again if it is replaced in place
//! container  down -> booting -> connecting -> serving -> draining; any exit leads back to down
//! ```
//!
//! The `startup` module starts and restarts the container, `probes` checks it, `shutdown` stops it, and `endpoint` publishes its state to callers.
//! Every process has this state machine. Without lifecycle settings, a container is always either down or serving.

mod endpoint;
mod probes;
mod shutdown;
mod startup;

use netsplit_base::random::{Entity, Rng};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::resilience::StartupProbe;
use netsplit_machines::traffic::Pod;

use crate::kernel::ProcessCondition;
use crate::plan::{LifecycleSettings, NodeSettings, Plan};
use crate::simulation::event::{DeploymentEvent, Event, ProbeId, ProbeStage, ReplicaTimer};
use crate::vocabulary::{CrashCause, DeploymentChange, Observed};
use endpoint::Endpoint;
use netsplit_base::status::Status;
use probes::Prober;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    Absent,
    /// The replica exists, but its process has not been started yet.
    Pending,
    /// The replica's process has been started. A fault or the restart backoff may keep it down.
    Running,
    /// The replica has been shutting down since this time.
    Terminating(Instant),
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum ContainerState {
    Down,
    Serving,
    Booting,
    /// The process has booted, opens its connections and awaits its startup probe.
    Connecting,
    /// The process has received SIGTERM. It refuses new requests and finishes those in progress.
    Draining,
}

/// An input of a [`Replica`]. A `starts` field holds the process's start/stop count, and the input is ignored if that count is out of date.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Input {
    /// The run begins. `connected` is true if the process holds its initial connections.
    Resume {
        connected: bool,
    },
    /// Creates an absent replica, whose process starts after `boot`.
    Create {
        version: u32,
        boot: Span,
    },
    /// Shuts the replica down and removes it.
    Terminate,
    /// Shuts the replica down, and starts it after `boot` with the same identity and disk.
    Replace {
        boot: Span,
    },
    /// Moves the replica into or out of the idle set of a blue-green deployment.
    SetIdle(bool),
    /// The process has come up.
    Started,
    /// The process has gone down.
    Exited,
    Booted {
        starts: u32,
    },
    StartupProbe {
        starts: u32,
        connected: bool,
    },
    /// The restart backoff has ended.
    Restart {
        starts: u32,
    },
    Crash {
        starts: u32,
        cause: CrashCause,
    },
    Probe(ProbeId, ProbeStage),
    Timer(ReplicaTimer),
}

/// An action for the simulator. An effect that starts or stops the process leads to [`Input::Started`] or [`Input::Exited`].
#[derive(Clone, Copy, Debug)]
pub(crate) enum Effect {
    Schedule(Span, Event),
    Observe(Observed),
    Status(Status),
    /// Updates the callers' endpoint lists with the replica's [published](Replica::published) state.
    Publish,
    /// Starts a new replica's process, with the error rate and slowdown of its version.
    Launch,
    /// Stops the process until the next launch.
    Remove,
    Start,
    Stop,
    /// Ends the process's `pause` faults, because a hang does not survive a restart.
    EndPauses,
    /// Resets the connections left over from before the restart, and starts health checks of the callees.
    Initialise,
    OpenConnections,
    CloseConnections,
    /// Registers with a service registry or a consumer group.
    Register,
    /// Leaves the service registry, or hands over its role in a replica group.
    Deregister,
    LeaveGroup,
    /// Queues an HTTP probe for an endpoint.
    SendProbe(ProbeId, u16),
    /// Tells the controllers that the replica's phase or readiness has changed.
    NotifyControllers,
}

/// The environment of a replica during one step, and the buffer for its effects.
pub(crate) struct Context<'a> {
    pub(crate) now: Instant,
    pub(crate) node: &'a NodeSettings,
    pub(crate) condition: &'a ProcessCondition,
    pub(crate) up_since: Instant,
    /// The number of requests that are running or queued.
    pub(crate) active_requests: u32,
    /// See [`Driver::must_hand_over`](crate::driver::Driver::must_hand_over).
    pub(crate) must_hand_over: Option<bool>,
    pub(crate) rng: Rng,
    pub(crate) entity: Entity,
    pub(crate) effects: &'a mut Vec<Effect>,
}

impl Context<'_> {
    #[inline(never)]
    fn emit(&mut self, effect: Effect) {
        self.effects.push(effect);
    }

    fn record_change(&mut self, change: DeploymentChange) {
        self.emit(Effect::Observe(Observed::Deployment(change)));
    }
}

/// The lifecycle state of one process.
#[derive(Clone)]
pub(crate) struct Replica {
    process: u32,
    settings: LifecycleSettings,
    /// The preStop delay and the grace period.
    shutdown_timing: Option<(Span, Span)>,
    phase: Phase,
    container: ContainerState,
    version: u32,
    /// The number of completed shutdowns. Timers set in an earlier generation are ignored.
    shutdown_count: u32,
    /// The number of starts and stops of the process.
    start_stop_count: u32,
    /// True from the replica's creation or replacement until its first completed startup.
    is_new: bool,
    is_idle: bool,
    /// The boot time of the replacement, if the replica is shutting down to be replaced in place.
    replacement_boot_time: Option<Span>,
    /// The replica's creation time; `None` if that was before the run.
    created_at: Option<Instant>,
    /// The time at which the replica's readiness last changed; `None` if that was before the run.
    readiness_changed_at: Option<Instant>,
    startup: StartupProbe,
    probers: [Prober; 2],
    endpoint: Endpoint,
}

impl Replica {
    /// Creates a replica in its state at the start of the run, which is either ready or absent.
    pub(crate) fn new(plan: &Plan, process: u32) -> Self {
        let process_plan = plan.shape.processes[process as usize];
        let deployment = plan.deployment_of(process_plan.node);
        let exists = deployment.is_none_or(|deployment| process_plan.replica < deployment.replicas);
        let (phase, container) = if exists {
            (Phase::Running, ContainerState::Serving)
        } else {
            (Phase::Absent, ContainerState::Down)
        };
        Self {
            process,
            settings: plan.settings[0].nodes[usize::from(process_plan.node)].lifecycle,
            shutdown_timing: deployment.and_then(|deployment| deployment.shutdown),
            phase,
            container,
            version: 0,
            shutdown_count: 0,
            start_stop_count: 0,
            is_new: !exists,
            is_idle: false,
            replacement_boot_time: None,
            created_at: None,
            readiness_changed_at: None,
            startup: StartupProbe::default(),
            probers: [Prober::new(); 2],
            endpoint: Endpoint::new(exists),
        }
    }

    /// Handles an input, and appends the resulting effects to the context.
    pub(crate) fn step(&mut self, input: Input, cx: &mut Context<'_>) {
        let phase = self.phase;
        let was_ready = self.is_ready();
        match input {
            Input::Booted { starts }
            | Input::StartupProbe { starts, .. }
            | Input::Restart { starts }
            | Input::Crash { starts, .. }
                if starts != self.start_stop_count => {}
            Input::Timer(ReplicaTimer::Launch(generation) | ReplicaTimer::Drain(generation))
                if generation != self.shutdown_count => {}
            Input::Resume { connected } => self.resume(connected, cx),
            Input::Create { version, boot } => self.create(version, boot, cx),
            Input::Terminate => self.terminate(None, cx),
            Input::Replace { boot } => self.terminate(Some(boot), cx),
            Input::SetIdle(is_idle) => self.is_idle = is_idle,
            Input::Started => self.on_start(cx),
            Input::Exited => self.on_exit(cx),
            Input::Booted { .. } => self.on_boot(cx),
            Input::StartupProbe { connected, .. } => self.probe_startup(connected, cx),
            Input::Restart { .. } => cx.emit(Effect::Start),
            Input::Crash { cause, .. } => {
                cx.emit(Effect::Observe(Observed::Killed(cause)));
                self.kill(cx);
            }
            Input::Probe(id, stage) => self.advance_probe(id, stage, cx),
            Input::Timer(ReplicaTimer::Launch(_)) => {
                self.phase = Phase::Running;
                cx.emit(Effect::Launch);
            }
            Input::Timer(ReplicaTimer::Drain(_)) => self.drain(cx),
            Input::Timer(ReplicaTimer::Unlist) => {}
        }
        self.update_endpoint(cx);
        if was_ready != self.is_ready() {
            self.readiness_changed_at = Some(cx.now);
        }
        if (phase, was_ready) != (self.phase, self.is_ready()) {
            cx.emit(Effect::NotifyControllers);
        }
    }

    fn create(&mut self, version: u32, boot: Span, cx: &mut Context<'_>) {
        (self.phase, self.version, self.is_new) = (Phase::Pending, version, true);
        (self.created_at, self.readiness_changed_at) = (Some(cx.now), Some(cx.now));
        cx.record_change(DeploymentChange::Created { version });
        cx.emit(Effect::Status(Status::Starting));
        self.set_timer(boot, ReplicaTimer::Launch(self.shutdown_count), cx);
    }

    fn set_timer(&self, delay: Span, timer: ReplicaTimer, cx: &mut Context<'_>) {
        let event = DeploymentEvent::Replica(self.process, timer);
        cx.emit(Effect::Schedule(delay, Event::Deployment(event)));
    }

    pub(crate) fn version(&self) -> u32 {
        self.version
    }

    /// The version that serves the replica's requests. Returns `None` until a new replica has started, because earlier requests were meant for its
    /// predecessor.
    pub(crate) fn serving_version(&self) -> Option<u32> {
        (!self.is_new).then_some(self.version)
    }

    pub(crate) fn start_stop_count(&self) -> u32 {
        self.start_stop_count
    }

    pub(crate) fn created_at(&self) -> Option<Instant> {
        self.created_at
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.is_idle
    }

    pub(crate) fn is_absent(&self) -> bool {
        self.phase == Phase::Absent
    }

    fn is_terminating(&self) -> bool {
        matches!(self.phase, Phase::Terminating(_))
    }

    /// True unless the replica is absent or pending.
    pub(crate) fn is_launched(&self) -> bool {
        !matches!(self.phase, Phase::Absent | Phase::Pending)
    }

    /// True if the replica exists and is not being removed.
    pub(crate) fn is_live(&self) -> bool {
        matches!(self.phase, Phase::Pending | Phase::Running)
            || self.replacement_boot_time.is_some()
    }

    /// True if the replica's process runs but does not listen yet.
    #[inline]
    pub(crate) fn is_starting(&self) -> bool {
        matches!(self.container, ContainerState::Booting | ContainerState::Connecting)
    }

    /// True if the replica's process runs but does not listen, because it is starting or draining.
    #[inline]
    pub(crate) fn refuses_connections(&self) -> bool {
        !matches!(self.container, ContainerState::Down | ContainerState::Serving)
    }

    /// True if the replica's process runs and awaits no startup probe.
    fn has_started(&self) -> bool {
        self.container != ContainerState::Down
            && !(self.is_starting() && self.settings.startup_probe)
    }

    /// True if a controller counts the replica as available.
    pub(crate) fn is_ready(&self) -> bool {
        self.phase == Phase::Running
            && !self.is_new
            && self.has_started()
            && self.passes_readiness()
    }

    /// The status to display, given the faults on the replica's process.
    pub(crate) fn status(&self, condition: &ProcessCondition, node: &NodeSettings) -> Status {
        let will_boot = self.container == ContainerState::Down && node.startup.is_some();
        match condition.status() {
            Status::Up if self.is_terminating() => Status::Terminating,
            Status::Up if self.is_starting() || will_boot => Status::Starting,
            status => status,
        }
    }

    /// The replica as the autoscaler sees it.
    pub(crate) fn autoscaler_view(&self, now: Instant, usage: f64) -> Pod {
        let elapsed_since = |time: Option<Instant>| time.map_or(Span(u64::MAX), |time| now - time);
        let mut pod = Pod::ready((self.container != ContainerState::Down).then_some(usage));
        pod.age = self.is_launched().then(|| elapsed_since(self.created_at));
        pod.is_ready = self.is_ready();
        pod.unchanged_for = elapsed_since(self.readiness_changed_at);
        pod
    }
}
