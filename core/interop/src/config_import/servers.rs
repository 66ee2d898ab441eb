//! The server list of an nginx upstream or an HAProxy backend, as weights, backups and concurrency limits.

use serde_json::Value;

use super::fields::Notes;
use super::proxy::{Policy, UNLIMITED};

/// Maximum number of servers whose weights are imported.
const MAX_WEIGHTS: usize = 200;

/// The settings of a server that both products have.
#[derive(Clone, Copy)]
pub(super) struct Server {
    pub(super) weight: u32,
    pub(super) is_backup: bool,
    pub(super) is_disabled: bool,
    /// Zero means unlimited.
    pub(super) max_connections: u32,
}

impl Default for Server {
    fn default() -> Self {
        Self {
            weight: 1,
            is_backup: false,
            is_disabled: false,
            max_connections: 0,
        }
    }
}

/// The enabled servers in the order of the file, with the backups last. They stand for the callee's instances in that order.
pub(super) struct Servers(Vec<Server>);

impl Servers {
    pub(super) fn new(servers: impl Iterator<Item = Server>) -> Self {
        let mut enabled: Vec<_> = servers
            .filter(|server| !server.is_disabled && server.weight > 0)
            .collect();
        enabled.sort_by_key(|server| server.is_backup);
        Self(enabled)
    }

    pub(super) fn count(&self) -> u32 {
        self.0.len() as u32
    }

    pub(super) fn primaries(&self) -> u32 {
        self.0.iter().filter(|server| !server.is_backup).count() as u32
    }

    /// Sets the connection limit of each server, and returns their sum, if any server has a limit. A single server may be the address of
    /// several instances, so its limit is only a total, unless it `is_resolved` to several servers.
    pub(super) fn set_limits(&self, is_resolved: bool, policy: &mut Policy) -> Option<u32> {
        let limits: Vec<_> = self.0.iter().map(|server| server.max_connections).collect();
        let sum = limits.iter().copied().reduce(u32::saturating_add);
        let sum = sum.filter(|sum| *sum > 0)?;
        let is_bounded = !is_resolved && !limits.contains(&0);
        if limits.len() > 1 || is_resolved {
            policy
                .call
                .set("bulkhead.instance_permits", Some(Value::from(limits)));
        }
        Some(if is_bounded {
            sum.min(UNLIMITED)
        } else {
            UNLIMITED
        })
    }

    /// Sets the load-balancing algorithm, the weights and the backups.
    pub(super) fn set_balance(
        &self,
        balance: &str,
        policy: &mut Policy,
        path: &str,
        notes: &Notes,
    ) {
        let differ = self
            .0
            .iter()
            .any(|server| server.weight != self.0[0].weight);
        let is_weighted = differ && balance == "round-robin" && self.0.len() <= MAX_WEIGHTS;
        if is_weighted {
            let weights: Value = self.0.iter().map(|server| server.weight).collect();
            policy.call.set("balance", Some("weighted"));
            policy.call.set("weights", Some(weights));
        } else {
            policy.call.set("balance", Some(balance));
        }
        if differ && !is_weighted {
            let problem = format!(
                "weights are modelled only for round robin over at most {MAX_WEIGHTS} servers"
            );
            notes.add(path, &problem);
        }
        let (count, primaries) = (self.count(), self.primaries());
        let has_backups = 0 < primaries && primaries < count;
        if has_backups {
            policy.call.set("backups", Some(count - primaries));
        }
        if is_weighted || has_backups {
            let problem = format!(
                "give the callee {count} replicas, one for each enabled server; the last replicas stand for any backup servers"
            );
            notes.add(path, &problem);
        }
    }
}
