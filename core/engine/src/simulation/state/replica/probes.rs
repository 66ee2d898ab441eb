//! Readiness and liveness probes, as a kubelet runs them.
//!
//! ```text
//! due --> TCP: does the process listen?     --> passed, failed or timed out --> readiness: list or unlist the process
//!         HTTP: a task, queued like others                                      liveness: restart it
//! ```
//!
//! The kubelet runs on the process's own host, so probes use no network link and are unaffected by partitions. A probe request has a loopback link
//! number that encodes the process and the probe kind. Both probes also run during boot, unless a startup probe is configured.

use netsplit_base::random::{DrawKey, Entity, Purpose, RandomKey};
use netsplit_base::time::{Instant, Span};
use netsplit_machines::detection::Probe;

use super::{ContainerState, Context, Effect, Replica};
use crate::packet::{Body, FIRST_LOOPBACK_LINK, Packet, Request};
use crate::plan::CheckSettings;
use crate::simulation::event::{Event, ProbeId, ProbeKind, ProbeStage};
use crate::vocabulary::{HealthChange, Observed};

const PROBE_KINDS: [ProbeKind; 2] = [ProbeKind::Readiness, ProbeKind::Liveness];

/// The state of a process's readiness or liveness probe. Its checks never overlap, and an unconfigured probe always passes.
#[derive(Clone, Copy)]
pub(super) struct Prober {
    state: Probe,
    /// The sequence number of the scheduled or in-flight check. Events with any other number are stale.
    sequence: u32,
    /// When the latest check started.
    started_at: Instant,
}

impl Prober {
    pub(super) fn new() -> Self {
        Self { state: Probe::new(true), sequence: 0, started_at: Instant::ZERO }
    }
}

impl ProbeId {
    /// The request of an HTTP probe.
    pub(crate) fn request(self, entity: Entity) -> Request {
        let stream_key =
            RandomKey::of_request(entity, FIRST_LOOPBACK_LINK + self.kind as u32, self.number);
        Request {
            link: FIRST_LOOPBACK_LINK + (self.process * 2 + self.kind as u32) * 2,
            attempt: self.number as u16,
            ..Request::synthetic(stream_key)
        }
    }

    /// Converts the response to an HTTP probe into a result event; `None` if that check has already ended.
    pub(crate) fn result_event(packet: &Packet, replicas: &[Replica]) -> Option<Event> {
        let index = ((packet.link - FIRST_LOOPBACK_LINK) / 2) as usize;
        let id = replicas[index / 2].current_probe(PROBE_KINDS[index % 2]);
        let stage = match packet.body {
            Body::Response { outcome, .. } if outcome.is_success() => ProbeStage::Passed,
            Body::Response { .. } => ProbeStage::Failed,
            _ => return None,
        };
        (packet.attempt == id.number as u16).then_some(Event::Kubelet(id, stage))
    }
}

fn settings_for_probe(kind: ProbeKind, cx: &Context<'_>) -> Option<CheckSettings> {
    match kind {
        ProbeKind::Readiness => cx.node.readiness,
        ProbeKind::Liveness => cx.node.liveness,
    }
}

impl Replica {
    pub(super) fn passes_readiness(&self) -> bool {
        self.probers[ProbeKind::Readiness as usize].state.is_ready()
    }

    fn current_probe(&self, kind: ProbeKind) -> ProbeId {
        ProbeId { process: self.process, kind, number: self.probers[kind as usize].sequence }
    }

    /// Starts the probes of a process that was running before the run began. The process begins as ready, and each probe starts at a random offset.
    pub(super) fn resume_probes(&mut self, cx: &mut Context<'_>) {
        for kind in PROBE_KINDS {
            let Some(settings) = settings_for_probe(kind, cx) else {
                continue;
            };
            if kind == ProbeKind::Readiness {
                self.record_health(HealthChange::Ready, cx);
            }
            let key = DrawKey::ordinal(kind as u64);
            let interval_fraction = cx.rng.draw(cx.entity, Purpose::Probe, key).uniform();
            self.schedule_probe(kind, cx.now + settings.interval.scaled(interval_fraction), cx);
        }
    }

    /// Starts the probes. The initial delay counts from the start of the process.
    pub(super) fn start_probes(&mut self, cx: &mut Context<'_>) {
        for kind in PROBE_KINDS {
            if let Some(settings) = settings_for_probe(kind, cx) {
                self.probers[kind as usize].state = Probe::new(kind == ProbeKind::Liveness);
                self.schedule_probe(kind, cx.up_since + settings.delay, cx);
            }
        }
    }

    /// Stops the probes of a process that has exited or restarts.
    ///
    /// If the host is down, so is the kubelet. No exit is reported in that case, and the last readiness result stays in effect.
    pub(super) fn stop_probes(&mut self, cx: &mut Context<'_>) {
        self.probers[ProbeKind::Liveness as usize].sequence += 1;
        if cx.node.readiness.is_none() {
            return;
        }
        let prober = &mut self.probers[ProbeKind::Readiness as usize];
        let was_ready = prober.sequence > 0 && prober.state.is_ready();
        prober.sequence += 1;
        if cx.condition.host_down {
            return;
        }
        prober.state = Probe::new(false);
        if was_ready {
            self.record_health(HealthChange::Exited, cx);
        }
    }

    fn schedule_probe(&mut self, kind: ProbeKind, probe_at: Instant, cx: &mut Context<'_>) {
        self.probers[kind as usize].sequence += 1;
        let event = Event::Kubelet(self.current_probe(kind), ProbeStage::Due);
        cx.emit(Effect::Schedule(probe_at.max(cx.now) - cx.now, event));
    }

    /// Moves a probe check to its next stage, unless the check has already ended.
    pub(super) fn advance_probe(&mut self, id: ProbeId, stage: ProbeStage, cx: &mut Context<'_>) {
        let is_current = self.probers[id.kind as usize].sequence == id.number;
        let Some(settings) = settings_for_probe(id.kind, cx).filter(|_| is_current) else {
            return;
        };
        match (stage, settings.endpoint) {
            (ProbeStage::Due, _) => self.begin_probe(id, &settings, cx),
            (ProbeStage::Arrived, Some(endpoint)) if self.container != ContainerState::Down => {
                cx.emit(Effect::SendProbe(id, endpoint));
            }
            (ProbeStage::Arrived, _) => {}
            (ProbeStage::Passed, _) => self.finish_probe(id.kind, &settings, true, cx),
            (ProbeStage::Failed, _) => self.finish_probe(id.kind, &settings, false, cx),
        }
    }

    fn begin_probe(&mut self, id: ProbeId, settings: &CheckSettings, cx: &mut Context<'_>) {
        if self.is_in_initial_delay(settings.delay, cx) {
            return self.schedule_probe(id.kind, cx.now + settings.interval, cx);
        }
        self.probers[id.kind as usize].started_at = cx.now;
        if self.container != ContainerState::Down {
            if self.is_starting() || settings.endpoint.is_none() {
                return self.finish_probe(id.kind, settings, !self.is_starting(), cx);
            }
            // The arrival is an event, so that a paused process delays the probe.
            let arrival = Event::Kubelet(id, ProbeStage::Arrived);
            cx.emit(Effect::Schedule(Span::ZERO, arrival));
        }
        let timeout = Event::Kubelet(id, ProbeStage::Failed);
        cx.emit(Effect::Schedule(settings.probe.timeout, timeout));
    }

    fn finish_probe(
        &mut self,
        kind: ProbeKind,
        settings: &CheckSettings,
        passed: bool,
        cx: &mut Context<'_>,
    ) {
        let prober = &mut self.probers[kind as usize];
        let has_changed = prober.state.ended(settings.probe, passed);
        let next_probe_at = prober.started_at + settings.interval;
        self.schedule_probe(kind, next_probe_at, cx);
        if !has_changed {
            return;
        }
        match kind {
            ProbeKind::Readiness if passed => self.record_health(HealthChange::Ready, cx),
            ProbeKind::Readiness => self.record_health(HealthChange::NotReady, cx),
            // The kubelet does not restart a pod that is shutting down.
            ProbeKind::Liveness if self.is_terminating() => {}
            ProbeKind::Liveness => {
                self.record_health(HealthChange::Killed, cx);
                self.kill(cx);
            }
        }
    }

    fn record_health(&self, change: HealthChange, cx: &mut Context<'_>) {
        let process = self.process;
        cx.emit(Effect::Observe(Observed::Health { of: process, change }));
    }
}
