//! A replica's entry in its callers' endpoint lists. The entry tracks the replica's state, but a removal takes time to propagate.

use netsplit_base::time::{Instant, Span};

use super::{Context, Effect, Replica};
use crate::simulation::event::ReplicaTimer;
use crate::simulation::state::listings::Unlisted;

/// The time after which Kubernetes marks the pods of a silent node as not ready (`node-monitor-grace-period`).
const NODE_GRACE_PERIOD: Span = Span::from_millis(50_000);

const UNLIST_REASONS: [Unlisted; 4] =
    [Unlisted::Absent, Unlisted::NotReady, Unlisted::Terminating, Unlisted::Idle];

/// Whether each of [`UNLIST_REASONS`] applies.
type ReasonFlags = [bool; 4];

const NO_REASONS: ReasonFlags = [false; 4];

#[derive(Clone)]
pub(super) struct Endpoint {
    /// The reasons for removal that have propagated to the callers.
    published_reasons: ReasonFlags,
    /// The time at which a removal in progress reaches the callers.
    removal_visible_at: Instant,
}

impl Endpoint {
    pub(super) fn new(exists: bool) -> Self {
        Self {
            published_reasons: UNLIST_REASONS.map(|reason| !exists && reason == Unlisted::Absent),
            removal_visible_at: Instant::NEVER,
        }
    }
}

impl Replica {
    /// True while callers send the replica requests.
    pub(crate) fn is_listed(&self) -> bool {
        self.endpoint.published_reasons == NO_REASONS
    }

    /// Iterates over the reasons for removal from load balancing, each with whether callers currently see it as applying.
    pub(crate) fn published_reasons(&self) -> impl Iterator<Item = (Unlisted, bool)> + use<> {
        UNLIST_REASONS.into_iter().zip(self.endpoint.published_reasons)
    }

    pub(super) fn update_endpoint(&mut self, cx: &mut Context<'_>) {
        if !self.settings.has_endpoints {
            return;
        }
        let is_leaving = self.is_terminating() || self.is_absent();
        let unlists_on_exit = self.settings.remove_exited || cx.node.readiness.is_some();
        let has_exited = unlists_on_exit && !self.has_started();
        let is_unready = !self.passes_readiness();
        let reasons = [self.is_new, is_unready || has_exited, is_leaving, self.is_idle];
        if self.is_listed() && reasons != NO_REASONS && !self.is_idle {
            let is_detected_at_once =
                self.is_new || is_unready || is_leaving || !cx.condition.host_down;
            let detection_delay = if is_detected_at_once { Span::ZERO } else { NODE_GRACE_PERIOD };
            let removal_delay = detection_delay + self.settings.endpoint_delay;
            if cx.now + removal_delay < self.endpoint.removal_visible_at {
                self.endpoint.removal_visible_at = cx.now + removal_delay;
                self.set_timer(removal_delay, ReplicaTimer::Unlist, cx);
            }
            if cx.now < self.endpoint.removal_visible_at {
                return;
            }
        }
        self.publish(reasons, cx);
    }

    fn publish(&mut self, reasons: ReasonFlags, cx: &mut Context<'_>) {
        self.endpoint.removal_visible_at = Instant::NEVER;
        let previous_reasons = std::mem::replace(&mut self.endpoint.published_reasons, reasons);
        if previous_reasons == reasons {
            return;
        }
        cx.emit(Effect::Publish);
        if self.is_terminating() && cx.condition.is_running() && !cx.condition.stands_still() {
            cx.emit(Effect::CloseConnections);
        }
    }
}
