//! Converts the server list of an nginx upstream or an HAProxy backend into weights, backups and concurrency limits.

use serde_json::Value;

use super::fields::Notes;
use super::proxy::{Policy, UNLIMITED};

/// Maximum number of servers whose weights are imported.
const MAX_WEIGHTS: usize = 200;

/// The server settings that nginx and HAProxy have in common.
#[derive(Clone, Copy)]
pub(super) struct Server {
    pub(super) weight: u32,
    pub(super) is_backup: bool,
    pub(super) is_disabled: bool,
    /// The server's connection limit; zero means unlimited.
    pub(super) max_connections: u32,
}

impl Default for Server {
    fn default() -> Self {
        Self { weight: 1, is_backup: false, is_disabled: false, max_connections: 0 }
    }
}

/// The enabled servers in file order, with the backups last. They correspond to the callee's instances in that order.
pub(super) struct EnabledServers(Vec<Server>);

impl EnabledServers {
    pub(super) fn new(servers: impl Iterator<Item = Server>) -> Self {
        let mut enabled: Vec<_> =
            servers.filter(|server| !server.is_disabled && server.weight > 0).collect();
        enabled.sort_by_key(|server| server.is_backup);
        Self(enabled)
    }

    pub(super) fn count(&self) -> u32 {
        self.0.len() as u32
    }

    pub(super) fn primary_count(&self) -> u32 {
        self.0.iter().filter(|server| !server.is_backup).count() as u32
    }

    /// Sets the connection limit of each server and returns the total, or `None` if no server has a limit. A single server may front several
    /// instances, so its limit applies only as a total. The exception is `uses_dns`, where the limit applies to each resolved instance.
    pub(super) fn set_limits(&self, uses_dns: bool, policy: &mut Policy) -> Option<u32> {
        let limits: Vec<_> = self.0.iter().map(|server| server.max_connections).collect();
        let sum = limits.iter().copied().reduce(u32::saturating_add);
        let sum = sum.filter(|sum| *sum > 0)?;
        let is_bounded = !uses_dns && !limits.contains(&0);
        if limits.len() > 1 || uses_dns {
            policy.call.set("bulkhead.instance_permits", Some(Value::from(limits)));
        }
        Some(if is_bounded { sum.min(UNLIMITED) } else { UNLIMITED })
    }

    /// Sets the load-balancing algorithm, the weights and the backups.
    pub(super) fn set_balance(
        &self,
        balance: &str,
        policy: &mut Policy,
        path: &str,
        notes: &Notes,
    ) {
        let weights_differ = self.0.iter().any(|server| server.weight != self.0[0].weight);
        let is_weighted = weights_differ && balance == "round-robin" && self.0.len() <= MAX_WEIGHTS;
        if is_weighted {
            let weights: Value = self.0.iter().map(|server| server.weight).collect();
            policy.call.set("balance", Some("weighted"));
            policy.call.set("weights", Some(weights));
        } else {
            policy.call.set("balance", Some(balance));
        }
        if weights_differ && !is_weighted {
            let problem = format!(
                "weights are modelled only for round robin over at most {MAX_WEIGHTS} servers"
            );
            notes.add(path, &problem);
        }
        let count = self.count();
        let primary_count = self.primary_count();
        let has_backups = 0 < primary_count && primary_count < count;
        if has_backups {
            policy.call.set("backups", Some(count - primary_count));
        }
        if is_weighted || has_backups {
            let problem = format!(
                "give the callee {count} replicas, one for each enabled server; the last replicas stand for any backup servers"
            );
            notes.add(path, &problem);
        }
    }
}
