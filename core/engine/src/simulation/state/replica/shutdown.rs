//! Graceful shutdown.
//!
//! ```text
//! terminating: deregisters and keeps serving -> SIGTERM after the preStop delay: drains -> exits, or is killed after the grace period
//! ```

use netsplit_base::time::Span;
use netsplit_machines::resilience::StartupProbe;

use super::{ContainerState, Context, Effect, Phase, Replica};
use crate::simulation::event::ReplicaTimer;
use crate::vocabulary::DeploymentChange;
use netsplit_base::status::Status;

/// The minimum and maximum interval at which a draining process polls for in-flight requests. The interval doubles, as in Go's `http.Server.Shutdown`.
const DRAIN_POLL_RANGE: (Span, Span) = (Span::from_millis(1), Span::from_millis(100));

/// The time that the kubelet leaves between SIGTERM and SIGKILL when the preStop hook has used up the grace period.
const MIN_DRAIN_TIME: Span = Span::from_millis(2_000);

/// The default shutdown timing of a replica that hands over its role: `(time spent redirecting callers, grace period)`.
const HANDOVER_SHUTDOWN: (Span, Span) = (Span::from_millis(1_000), Span::from_millis(30_000));

impl Replica {
    /// The times from the start of a graceful shutdown to SIGTERM and to SIGKILL.
    fn signal_delays(&self) -> Option<(Span, Span)> {
        let (delay, grace) = self.shutdown_timing?;
        let sigterm = delay.min(grace);
        Some((sigterm, grace.max(sigterm + MIN_DRAIN_TIME.min(grace))))
    }

    /// Starts the shutdown. It completes immediately if graceful shutdown is disabled or the process is not serving.
    pub(super) fn terminate(&mut self, replacement: Option<Span>, cx: &mut Context<'_>) {
        if replacement.is_some() && self.phase != Phase::Running {
            return;
        }
        self.replacement_boot_time = replacement;
        if self.is_terminating() {
            return;
        }
        if cx.must_hand_over.is_some() {
            self.shutdown_timing.get_or_insert(HANDOVER_SHUTDOWN);
        }
        let is_serving = self.container == ContainerState::Serving;
        let Some((sigterm, _)) = self.signal_delays().filter(|_| is_serving) else {
            return self.finish_shutdown(cx);
        };
        self.phase = Phase::Terminating(cx.now);
        cx.record_change(DeploymentChange::Terminating);
        if !cx.condition.stands_still() {
            cx.emit(Effect::Status(Status::Terminating));
            cx.emit(Effect::Deregister);
        }
        self.set_timer(sigterm, ReplicaTimer::Drain(self.shutdown_count), cx);
    }

    /// Refuses new requests, and ends the shutdown once the process is idle, has crashed or has used up its grace period.
    pub(super) fn drain(&mut self, cx: &mut Context<'_>) {
        let (Phase::Terminating(since), Some((sigterm, sigkill))) =
            (self.phase, self.signal_delays())
        else {
            return;
        };
        if !matches!(self.container, ContainerState::Serving | ContainerState::Draining) {
            return self.finish_shutdown(cx);
        }
        if cx.must_hand_over == Some(true) && !cx.condition.stands_still() {
            cx.emit(Effect::Deregister);
        } else if !cx.condition.stands_still() {
            if std::mem::replace(&mut self.container, ContainerState::Draining)
                == ContainerState::Serving
            {
                cx.emit(Effect::CloseConnections);
            }
            if cx.active_requests == 0 {
                cx.emit(Effect::LeaveGroup);
                return self.finish_shutdown(cx);
            }
        }
        let elapsed = cx.now - since;
        if elapsed >= sigkill {
            return self.finish_shutdown(cx);
        }
        let poll_delay = match cx.must_hand_over {
            Some(true) => HANDOVER_SHUTDOWN.0,
            Some(false) | None => (elapsed - sigterm).clamp(DRAIN_POLL_RANGE.0, DRAIN_POLL_RANGE.1),
        };
        let poll_delay = poll_delay.min(sigkill - elapsed);
        self.set_timer(poll_delay, ReplicaTimer::Drain(self.shutdown_count), cx);
    }

    fn finish_shutdown(&mut self, cx: &mut Context<'_>) {
        self.shutdown_count += 1;
        self.startup = StartupProbe::default();
        let aborted = cx.active_requests;
        if let Some(boot) = self.replacement_boot_time.take() {
            (self.phase, self.is_new, self.created_at) = (Phase::Running, true, Some(cx.now));
            cx.record_change(DeploymentChange::Replaced { aborted });
            return self.restart_after(boot, cx);
        }
        self.phase = Phase::Absent;
        cx.record_change(DeploymentChange::Removed { aborted });
        cx.emit(Effect::Status(Status::Absent));
        cx.emit(Effect::Remove);
    }
}
