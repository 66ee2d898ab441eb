//! Observations of deployment controllers.

/// A scaling, rollout or replica lifecycle event. An event that concerns no single replica is recorded at the node's first process.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
#[non_exhaustive]
pub enum DeploymentChange {
    /// The replica is created.
    Created {
        /// The replica's version; the initial one is 0.
        version: u32,
    },
    /// The replica starts to shut down.
    Terminating,
    /// The replica is removed.
    Removed {
        /// Number of in-flight requests that were aborted.
        aborted: u32,
    },
    /// The desired number of replicas changes.
    Scaled {
        /// The previous replica count.
        from: u32,
        /// The new replica count.
        to: u32,
    },
    /// The autoscaler sampled the utilisation of the ready replicas.
    Measured {
        /// The utilisation of the ready replicas, in percent.
        percent: u32,
    },
    /// A rollout starts.
    Released {
        /// The new version.
        version: u32,
    },
    /// Rollout analysis (an error-rate test) has checked the new version.
    Checked {
        /// Requests since the last check.
        requests: u32,
        /// Failed requests since the last check.
        failures: u32,
        /// True if the version passed the check; false if a rollback starts.
        passed: bool,
    },
    /// A rollout or its rollback is complete.
    Completed {
        /// The software version that all replicas now run.
        version: u32,
    },
    /// The replica stops, to restart with the same identity and disk.
    Replaced {
        /// Number of in-flight requests that were aborted.
        aborted: u32,
    },
    /// The creation of a replica is postponed, because the node has reached its maximum number of processes, counting replicas that are
    /// still terminating.
    Postponed,
}

impl DeploymentChange {
    /// A short description, if the event is notable.
    pub(super) fn description(self) -> Option<String> {
        Some(match self {
            Self::Created { version } => format!("is created with version {}", version + 1),
            Self::Terminating
            | Self::Postponed
            | Self::Measured { .. }
            | Self::Removed { aborted: 0 } => {
                return None;
            }
            Self::Removed { aborted } => format!("is killed (requests in flight: {aborted})"),
            Self::Replaced { aborted } => {
                format!("is restarted by a rollout (requests in flight: {aborted})")
            }
            Self::Scaled { from, to } => format!("deployment scales from {from} to {to} replicas"),
            Self::Released { version } => format!("rollout of version {} starts", version + 1),
            Self::Checked { requests, failures, passed } => {
                let result = if passed { "passes" } else { "starts a rollback" };
                format!("rollout analysis {result}: {failures} of {requests} requests failed")
            }
            Self::Completed { version } => format!("all replicas run version {}", version + 1),
        })
    }
}
