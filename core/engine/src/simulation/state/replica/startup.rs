//! Boot, the startup probe and restarts with backoff (`CrashLoopBackOff`).
//!
//! The startup probe runs from the start of the process. It passes once the process has booted and opened its connections.

use netsplit_base::random::{DrawKey, Purpose};
use netsplit_base::time::Span;
use netsplit_machines::resilience::{ProbeAction, ProbeSettings};

use super::{ContainerState, Context, Effect, Replica};
use crate::simulation::event::{Event, ReplicaTimer};
use crate::vocabulary::{Observed, StartupChange};

fn record_startup(change: StartupChange, cx: &mut Context<'_>) {
    if cx.node.startup.is_some() {
        cx.emit(Effect::Observe(Observed::Startup(change)));
    }
}

impl Replica {
    /// Initialises a process that was up before the run began. The process restarts if it could not have passed its startup probe.
    pub(super) fn resume(&mut self, connected: bool, cx: &mut Context<'_>) {
        self.resume_probes(cx);
        cx.emit(Effect::Initialise);
        if !connected && cx.node.startup.is_some() && self.settings.startup_probe {
            return self.restart_after(Span::ZERO, cx);
        }
        record_startup(StartupChange::Done, cx);
        if !connected {
            cx.emit(Effect::OpenConnections);
        }
    }

    pub(super) fn on_start(&mut self, cx: &mut Context<'_>) {
        self.start_stop_count += 1;
        self.stop_probes(cx);
        let Some(startup) = &cx.node.startup else {
            self.container = ContainerState::Serving;
            cx.emit(Effect::Register);
            cx.emit(Effect::Initialise);
            cx.emit(Effect::OpenConnections);
            return self.finish_startup(cx);
        };
        self.container = ContainerState::Booting;
        cx.emit(Effect::Initialise);
        record_startup(StartupChange::Begun, cx);
        let process = self.process;
        let starts = self.start_stop_count;
        let key = DrawKey::ordinal(u64::from(starts));
        let boot_time = startup.takes.sample(cx.rng.draw(cx.entity, Purpose::Boot, key));
        cx.emit(Effect::Schedule(boot_time, Event::Booted { process, starts }));
        if self.settings.startup_probe {
            let delay = self.startup.started(cx.now, &startup.probe);
            self.schedule_startup_probe(delay, cx);
        } else {
            self.finish_startup(cx);
        }
    }

    pub(super) fn on_exit(&mut self, cx: &mut Context<'_>) {
        self.start_stop_count += 1;
        self.container = ContainerState::Down;
        record_startup(StartupChange::Stopped, cx);
        self.stop_probes(cx);
        if self.is_terminating() {
            self.set_timer(Span::ZERO, ReplicaTimer::Drain(self.shutdown_count), cx);
        }
    }

    pub(super) fn on_boot(&mut self, cx: &mut Context<'_>) {
        self.container = ContainerState::Connecting;
        cx.emit(Effect::OpenConnections);
        if !self.settings.startup_probe {
            self.listen(cx);
        }
    }

    fn schedule_startup_probe(&self, delay: Span, cx: &mut Context<'_>) {
        let process = self.process;
        let starts = self.start_stop_count;
        cx.emit(Effect::Schedule(delay, Event::Probe { process, starts }));
    }

    /// True if the process is booting and is still within the probe's initial delay. Such a probe does not count as a failure, so a boot may take
    /// `delay + period x failures`, the limit that the Kubernetes documentation states.
    pub(super) fn is_in_initial_delay(&self, delay: Span, cx: &Context<'_>) -> bool {
        self.container == ContainerState::Booting && cx.now <= cx.up_since + delay
    }

    pub(super) fn probe_startup(&mut self, connected: bool, cx: &mut Context<'_>) {
        let settings = probe_settings(cx);
        if self.is_in_initial_delay(settings.delay, cx) {
            return self.schedule_startup_probe(settings.period, cx);
        }
        let is_responsive =
            self.container == ContainerState::Connecting && !cx.condition.stands_still();
        match self.startup.probed(is_responsive && connected, cx.now, &settings) {
            ProbeAction::Serves => {
                self.finish_startup(cx);
                self.listen(cx);
            }
            ProbeAction::Again(wait) => self.schedule_startup_probe(wait, cx),
            ProbeAction::Restart(wait) => {
                record_startup(StartupChange::GivenUp, cx);
                cx.emit(Effect::EndPauses);
                self.restart_after(wait, cx);
            }
        }
    }

    /// Marks the startup as complete, and starts the readiness and liveness probes.
    fn finish_startup(&mut self, cx: &mut Context<'_>) {
        self.is_new = false;
        self.start_probes(cx);
    }

    fn listen(&mut self, cx: &mut Context<'_>) {
        self.container = ContainerState::Serving;
        cx.emit(Effect::Status(cx.condition.status()));
        record_startup(StartupChange::Done, cx);
        cx.emit(Effect::Register);
    }

    /// Kills the process, and restarts it after the backoff.
    pub(super) fn kill(&mut self, cx: &mut Context<'_>) {
        let backoff = self.startup.killed(cx.now - cx.up_since, &probe_settings(cx));
        cx.emit(Effect::EndPauses);
        self.restart_after(backoff, cx);
    }

    pub(super) fn restart_after(&mut self, delay: Span, cx: &mut Context<'_>) {
        // The coming exit will increment `starts`. If the process is already down, increment it here, which cancels any earlier restart.
        let process = self.process;
        let starts = self.start_stop_count + 1;
        if self.container == ContainerState::Down {
            self.start_stop_count = starts;
        }
        cx.emit(Effect::Stop);
        cx.emit(Effect::Schedule(delay, Event::Restart { process, starts }));
    }
}

fn probe_settings(cx: &Context<'_>) -> ProbeSettings {
    let startup = cx.node.startup.as_ref();
    startup.map_or(ProbeSettings::KUBERNETES, |startup| startup.probe)
}
