//! Deployments and rollout strategies.

#[cfg(test)]
mod tests;

use netsplit_base::time::Span;

/// The rollout strategy: how old replicas are replaced with the new version.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Strategy {
    /// A rolling update: replaces a few replicas at a time, within the surge and unavailability limits.
    Rolling,
    /// All old replicas exit before a new one is created.
    Recreate,
    /// Starts a full set of new replicas, then switches all traffic to them at once. The old set is kept until the error
    /// rate [`Analysis`] passes.
    BlueGreen,
    /// A rolling update that pauses at this number of new replicas until the error rate [`Analysis`] passes.
    Canary(u32),
}

/// Settings of a [`Deployment`].
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct RolloutSettings {
    /// The rollout strategy: how old replicas are replaced with the new version.
    pub strategy: Strategy,
    /// Maximum number of replicas above the desired count (`maxSurge`). `None` uses `surge_ratio`, which defaults to 25%.
    pub max_surge: Option<u32>,
    /// Maximum number of unavailable replicas (`maxUnavailable`). `None` uses `unavailable_ratio`, which defaults to 25%.
    pub max_unavailable: Option<u32>,
    /// Maximum number of extra replicas during a rollout, as a fraction of the desired count, rounded up. Used if `max_surge` is `None`.
    pub surge_ratio: f64,
    /// Maximum number of unavailable replicas during a rollout, as a fraction of the desired count, rounded down. Used if `max_unavailable` is
    /// `None`.
    pub unavailable_ratio: f64,
    /// Number of canary replicas, as a fraction of the desired count, rounded up. The count in [`Strategy::Canary`] applies if it is larger.
    pub canary_ratio: f64,
    /// Minimum number of replicas that must stay available. If set, it overrides `max_unavailable`.
    pub min_available: Option<u32>,
    /// True if terminating replicas count towards the surge, so that their replacements wait for them, as in a `StatefulSet`.
    pub waits_for_exit: bool,
    /// The error rate checks that the new version must pass to avoid a rollback; `None` disables them.
    pub analysis: Option<Analysis>,
}

impl RolloutSettings {
    /// Creates settings for `strategy` with 25% surge, 25% unavailability and no error rate checks.
    pub fn new(strategy: Strategy) -> Self {
        Self {
            strategy,
            max_surge: None,
            max_unavailable: None,
            surge_ratio: 0.25,
            unavailable_ratio: 0.25,
            canary_ratio: 0.0,
            min_available: None,
            waits_for_exit: false,
            analysis: None,
        }
    }

    /// Creates settings for a rolling update that adds no extra replicas (no surge) and keeps at least `min_available` replicas available.
    pub fn in_place(min_available: u32) -> Self {
        Self {
            max_surge: Some(0),
            min_available: Some(min_available),
            waits_for_exit: true,
            ..Self::new(Strategy::Rolling)
        }
    }

    /// The number of replicas that may exist beyond `desired` during a rollout.
    pub fn surge(&self, desired: u32) -> u32 {
        match self.strategy {
            Strategy::Recreate => 0,
            Strategy::BlueGreen => desired,
            Strategy::Rolling | Strategy::Canary(_) => {
                self.max_surge.unwrap_or(rounded_up(self.surge_ratio, desired))
            }
        }
    }

    /// The number of `available` replicas that a rolling update may stop now.
    pub fn spare(&self, desired: u32, available: u32) -> u32 {
        let unavailable =
            self.max_unavailable.unwrap_or(rounded_down(self.unavailable_ratio, desired));
        // Without surge, at least one replica must be allowed to stop, or the rollout could not progress.
        let unavailable = unavailable.max(u32::from(self.surge(desired) == 0));
        let min_running = self.min_available.unwrap_or(desired.saturating_sub(unavailable));
        available.saturating_sub(min_running)
    }
}

/// Absorbs the floating-point error in a product such as `0.28 * 25`, which must round to 7 either way.
const EPSILON: f64 = 1e-9;

fn rounded_up(ratio: f64, count: u32) -> u32 {
    (ratio * f64::from(count) - EPSILON).ceil() as u32
}

fn rounded_down(ratio: f64, count: u32) -> u32 {
    (ratio * f64::from(count) + EPSILON) as u32
}

/// Periodic checks of a new version's error rate.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Analysis {
    /// The interval between checks.
    pub interval: Span,
    /// The number of checks that must pass.
    pub checks: u32,
    /// The highest error rate that passes, from 0 to 1.
    pub max_error_rate: f64,
    /// Minimum number of requests for a conclusive check. With fewer, the requests carry over to the next check.
    pub min_requests: u32,
}

impl Analysis {
    /// Creates a canary analysis with `min_requests` set to 1.
    pub fn new(interval: Span, checks: u32, max_error_rate: f64) -> Self {
        Self { interval, checks, max_error_rate, min_requests: 1 }
    }
}

/// A deployment's current replica counts. New replicas run the [target version](Deployment::target), and old ones any other.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct ReplicaCounts {
    /// Number of target-version replicas, excluding terminating ones.
    pub new: u32,
    /// Number of target-version replicas that are ready, excluding terminating ones.
    pub new_ready: u32,
    /// Number of replicas of other versions, excluding terminating ones.
    pub old: u32,
    /// Number of replicas that are shutting down, of any version.
    pub terminating: u32,
}

/// The replicas to add or remove, as computed by [`Deployment::reconcile`]. The caller should remove unready replicas first.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct Adjustment {
    /// The change in the number of replicas of the target version.
    pub new: i64,
    /// The change in the number of old-version replicas. Any that are added must run the [stable version](Deployment::stable).
    pub old: i64,
    /// True if the error rate analysis starts now. The caller must then call [`Deployment::check`] once per [`Analysis::interval`].
    pub starts_analysis: bool,
    /// The rollout or its rollback is complete.
    pub is_complete: bool,
}

/// The result of one check of the new version's error rate during a rollout.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Check {
    /// Number of requests to the new version that this check covers.
    pub requests: u32,
    /// Number of failed requests to the new version that this check covers.
    pub failures: u32,
    /// True if the error rate was within the limit. False triggers a rollback.
    pub passed: bool,
}

/// A rollout in progress.
#[derive(Clone, Copy, PartialEq, Debug)]
struct ActiveRollout {
    settings: RolloutSettings,
    /// Number of error rate checks that must still pass.
    checks_left: u32,
    /// True once the new version has enough ready replicas for the analysis to start. A blue-green deployment switches traffic at that point.
    is_exposed: bool,
    requests: u32,
    failures: u32,
}

/// A deployment controller: it keeps a number of replicas, and replaces them by a new version. The initial version is 0.
///
/// ```text
/// stable -> release -> replace replicas by the strategy -> complete: the new version is stable
///                         | the analysis measures too many errors
///                         +-> replace them by the stable version again
/// ```
///
/// The controller is level-triggered: [`Deployment::reconcile`] compares a census of the replicas with the goal and returns the
/// difference. By default, terminating replicas do not count towards the surge; only `Recreate` waits until they have exited.
///
/// Sources: Kubernetes documentation, "Deployments" (`maxSurge`, `maxUnavailable`, `Recreate`); Argo Rollouts documentation, "Canary",
/// `BlueGreen` and "Analysis".
#[derive(Clone, PartialEq, Debug)]
pub struct Deployment {
    desired_replicas: u32,
    stable_version: u32,
    target_version: u32,
    rollout: Option<ActiveRollout>,
}

impl Deployment {
    /// A deployment of `desired` replicas.
    pub fn new(desired: u32) -> Self {
        Self { desired_replicas: desired, stable_version: 0, target_version: 0, rollout: None }
    }

    /// The desired number of replicas.
    pub fn desired(&self) -> u32 {
        self.desired_replicas
    }

    /// Sets the desired number of replicas.
    pub fn scale(&mut self, desired: u32) {
        self.desired_replicas = desired;
    }

    /// The version that the deployment is converging to.
    pub fn target(&self) -> u32 {
        self.target_version
    }

    /// The last version whose rollout completed.
    pub fn stable(&self) -> u32 {
        self.stable_version
    }

    /// True during a rollout or a rollback.
    pub fn is_rolling(&self) -> bool {
        self.rollout.is_some()
    }

    /// Starts a rollout. It supersedes a rollout in progress.
    pub fn release(&mut self, version: u32, settings: RolloutSettings) {
        self.target_version = version;
        self.rollout = Some(ActiveRollout {
            settings,
            checks_left: settings.analysis.map_or(0, |analysis| analysis.checks),
            is_exposed: false,
            requests: 0,
            failures: 0,
        });
    }

    /// True if replicas of `version` may receive traffic. False only for the idle environment of a blue-green rollout.
    pub fn is_active(&self, version: u32) -> bool {
        self.rollout.is_none_or(|progress| {
            progress.settings.strategy != Strategy::BlueGreen
                || progress.is_exposed == (version == self.target_version)
        })
    }

    /// The settings of the running error rate analysis; `None` if none is running.
    pub fn analysis(&self) -> Option<Analysis> {
        let active_rollout =
            self.rollout.filter(|progress| progress.is_exposed && progress.checks_left > 0);
        active_rollout?.settings.analysis
    }

    /// Records a request's result for the error rate analysis. Only requests served by the target version count.
    pub fn record(&mut self, version: u32, failed: bool) {
        if let Some(progress) = &mut self.rollout
            && progress.is_exposed
            && version == self.target_version
        {
            progress.requests = progress.requests.saturating_add(1);
            progress.failures = progress.failures.saturating_add(u32::from(failed));
        }
    }

    /// Checks the new version's error rate since the last conclusive check, and starts a rollback if it is too high.
    /// Returns `None` if no analysis is running or there were too few requests.
    pub fn check(&mut self) -> Option<Check> {
        let analysis = self.analysis()?;
        let progress = self.rollout.as_mut()?;
        if progress.requests < analysis.min_requests.max(1) {
            return None;
        }
        let requests = std::mem::take(&mut progress.requests);
        let failures = std::mem::take(&mut progress.failures);
        let passed = f64::from(failures) / f64::from(requests) <= analysis.max_error_rate;
        if passed {
            progress.checks_left -= 1;
        } else {
            progress.checks_left = 0;
            self.target_version = self.stable_version;
        }
        Some(Check { requests, failures, passed })
    }

    /// Compares the replica counts in `census` with the desired state, and returns the changes to make. Call it whenever the counts change.
    pub fn reconcile(&mut self, census: ReplicaCounts) -> Adjustment {
        let desired = self.desired_replicas;
        let Some(progress) = &mut self.rollout else {
            return Adjustment {
                new: i64::from(desired) - i64::from(census.new),
                ..Adjustment::default()
            };
        };
        let target_new = match progress.settings.strategy {
            Strategy::Canary(replicas) if progress.checks_left > 0 => {
                replicas.max(rounded_up(progress.settings.canary_ratio, desired)).min(desired)
            }
            Strategy::Canary(_) | Strategy::Rolling | Strategy::Recreate | Strategy::BlueGreen => {
                desired
            }
        };
        let min_ready = match progress.settings.strategy {
            Strategy::Rolling | Strategy::Recreate => 1,
            Strategy::Canary(_) | Strategy::BlueGreen => target_new,
        };
        let is_exposed_now = !progress.is_exposed && census.new_ready >= min_ready;
        progress.is_exposed |= is_exposed_now;
        let (new, old) = progress.replica_deltas(census, desired, target_new);
        let starts_analysis = is_exposed_now && progress.checks_left > 0;
        let is_complete =
            progress.checks_left == 0 && census.old == 0 && census.new_ready >= desired;
        if is_complete {
            (self.stable_version, self.rollout) = (self.target_version, None);
        }
        Adjustment { new, old, starts_analysis, is_complete }
    }
}

impl ActiveRollout {
    /// The changes in the numbers of new and old replicas, if `target_new` of the `desired` replicas should be new.
    fn replica_deltas(&self, census: ReplicaCounts, desired: u32, target_new: u32) -> (i64, i64) {
        let new = i64::from(census.new);
        let old = i64::from(census.old);
        let existing = new + old + i64::from(census.terminating);
        let counted_replicas = if self.settings.waits_for_exit { existing } else { new + old };
        let surge_room =
            (i64::from(desired + self.settings.surge(desired)) - counted_replicas).max(0);
        let new_shortfall = i64::from(target_new) - new;
        match self.settings.strategy {
            Strategy::Recreate if existing > new => (new_shortfall.min(0), -old),
            Strategy::Recreate => (new_shortfall, 0),
            Strategy::BlueGreen if self.is_exposed && self.checks_left == 0 => {
                (new_shortfall, -old)
            }
            Strategy::BlueGreen => (new_shortfall, i64::from(desired) - old),
            Strategy::Rolling | Strategy::Canary(_) => {
                let new_change = new_shortfall.min(surge_room);
                let max_removals =
                    i64::from(self.settings.spare(desired, census.old + census.new_ready));
                let old_change = i64::from(desired - target_new) - old;
                (new_change, old_change.clamp(-max_removals, surge_room - new_change.max(0)))
            }
        }
    }
}
