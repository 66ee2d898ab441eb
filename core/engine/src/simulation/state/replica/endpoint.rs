//! The entry of a replica in its callers' endpoint lists. It follows the replica's state, but a removal takes time to propagate.

use netsplit_base::time::{Instant, Span};

use super::{Context, Effect, Replica};
use crate::simulation::event::ReplicaTimer;
use crate::simulation::state::listings::Unlisted;

/// The time after which Kubernetes marks the pods of a silent node as not ready (`node-monitor-grace-period`).
const NODE_GRACE: Span = Span::from_millis(50_000);

const REASONS: [Unlisted; 4] = [
    Unlisted::Absent,
    Unlisted::NotReady,
    Unlisted::Terminating,
    Unlisted::Idle,
];

/// Whether each of [`REASONS`] applies.
type Reasons = [bool; 4];

const LISTED: Reasons = [false; 4];

pub(super) struct Endpoint {
    /// The state that callers know.
    published: Reasons,
    /// The time at which a removal in progress reaches the callers.
    removal: Instant,
}

impl Endpoint {
    pub(super) fn new(exists: bool) -> Self {
        Self {
            published: REASONS.map(|reason| !exists && reason == Unlisted::Absent),
            removal: Instant::NEVER,
        }
    }
}

impl Replica {
    /// True while callers send the replica requests.
    pub(crate) fn is_listed(&self) -> bool {
        self.endpoint.published == LISTED
    }

    /// Each reason for being unlisted, and whether it applies as far as callers know.
    pub(crate) fn published(&self) -> impl Iterator<Item = (Unlisted, bool)> + use<> {
        REASONS.into_iter().zip(self.endpoint.published)
    }

    pub(super) fn update_endpoint(&mut self, cx: &mut Context<'_>) {
        if !self.settings.has_endpoints {
            return;
        }
        let is_leaving = self.is_terminating() || self.is_absent();
        let is_pod = self.settings.remove_exited || cx.node.readiness.is_some();
        let has_exited = is_pod && !self.has_started();
        let is_unready = !self.passes_readiness();
        let reasons = [
            self.is_new,
            is_unready || has_exited,
            is_leaving,
            self.is_idle,
        ];
        if self.is_listed() && reasons != LISTED && !self.is_idle {
            let is_noticed = self.is_new || is_unready || is_leaving || !cx.condition.host_down;
            let detection = if is_noticed { Span::ZERO } else { NODE_GRACE };
            let wait = detection + self.settings.endpoint_delay;
            if cx.now + wait < self.endpoint.removal {
                self.endpoint.removal = cx.now + wait;
                self.set_timer(wait, ReplicaTimer::Unlist, cx);
            }
            if cx.now < self.endpoint.removal {
                return;
            }
        }
        self.publish(reasons, cx);
    }

    fn publish(&mut self, reasons: Reasons, cx: &mut Context<'_>) {
        self.endpoint.removal = Instant::NEVER;
        let known = std::mem::replace(&mut self.endpoint.published, reasons);
        if known == reasons {
            return;
        }
        cx.emit(Effect::Publish);
        if self.is_terminating() && cx.condition.is_running() && !cx.condition.stands_still() {
            cx.emit(Effect::CloseConnections);
        }
    }
}
