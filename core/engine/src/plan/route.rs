//! The policies of calls, resolved to what the machines take.

use netsplit_base::luck::Draw;
use netsplit_base::time::Span;
use netsplit_machines::resilience::{
    EjectionRules, EjectionSettings, HedgingSettings, Retry, RetryLimitSettings,
};
use netsplit_machines::traffic::{LoadBalancer, Policy};

use super::health::HealthCheckSettings;
use crate::gate::Gates;
use crate::vocabulary::{Outcome, Verb};

/// The policies of a call.
#[derive(Clone, Debug)]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent flags, each asked by its name"
)]
pub struct RouteSettings {
    /// Time limit of an attempt.
    pub timeout: Option<Span>,
    /// Time limit of the call with all its attempts.
    pub deadline: Option<Span>,
    /// True if requests say how long their caller will wait.
    pub propagate: bool,
    /// Rules for further attempts.
    pub retry: Retry,
    /// Outcomes that are worth another attempt.
    pub retried: Outcomes,
    /// True if the callee can tell a repeated write from a new one.
    pub knows_repetitions: bool,
    /// True if any process of the callee answers reads, whoever leads.
    pub spreads_reads: bool,
    /// True if the callee has several processes, of which only the leader takes writes.
    pub has_primary: bool,
    /// True if the caller comes back when the callee tells it to.
    pub heeds_retry_after: bool,
    /// Limits on all retries of a caller together, if there are any.
    pub retry_limits: Option<RetryLimitSettings>,
    /// Rules for a second attempt while the first is under way.
    pub hedge: Option<HedgingSettings>,
    /// The outcomes that count as failures for `eject`.
    pub eject_on: Outcomes,
    /// Further rules of `eject`.
    pub eject_rules: EjectionRules,
    /// Restrictions on the choice of a process, if load balancing alone does not decide.
    pub hosts: Option<HostRules>,
    /// Rules by which processes of the callee are left out.
    pub eject: Option<EjectionSettings>,
    /// Active health checks of the processes of the callee.
    pub health_check: Option<HealthCheckSettings>,
    /// The registry that the caller asks for the processes of the callee, if it does.
    pub discovery: Option<DiscoverySettings>,
    /// The TTL of DNS responses, if the caller finds the callee's processes through DNS.
    pub dns_ttl: Option<Span>,
    /// True if the callee is told when nobody waits any more.
    pub cancels: bool,
    /// The gates that every attempt must pass.
    pub gates: Gates,
    /// True if one of them holds connections.
    pub has_pool: bool,
    /// True if the pool keeps separate connections for each process of the callee.
    pub pools_per_instance: bool,
    /// True if one of them, or the caller's machine, may choose the process of the callee.
    pub binds: bool,
    /// True if the circuit breaker admits and counts a call once, with all its attempts.
    pub breaker_counts_calls: bool,
    /// Round trips that open a connection: one for TCP, plus those of the TLS handshake.
    pub connect_round_trips: u16,
    /// Time limit of each of these round trips.
    pub connect_timeout: Option<Span>,
    /// True if a fixed answer stands in for one that failed.
    pub fallback: bool,
    /// How a process is chosen.
    pub policy: Policy,
    /// An algorithm that takes the place of `policy`.
    pub selection: Option<Selection>,
    /// Size of a request in bytes.
    pub request_size: u64,
    /// Size of a response in bytes.
    pub response_size: u64,
}

/// A load-balancing algorithm that needs more input than a [`Policy`] gets.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Selection {
    /// Smooth weighted round robin, with the weight of each process of the callee.
    Weighted(Vec<u32>),
    /// Consistent hashing of the request's key.
    ConsistentHash,
    /// Consistent hashing with each process's outstanding requests bounded by this percentage of the mean.
    BoundedHash(u32),
}

/// Restrictions on the choice of a process of the callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct HostRules {
    /// The process that a retry goes to.
    pub retry: RetryHost,
    /// Number of the callee's last processes that are chosen only if no other can be.
    pub backups: u32,
    /// Only every nth retry follows `retry`; the others go to the same process.
    pub redispatch: u32,
    /// The outcomes after which a retry waits for its backoff; all if `None`.
    pub backoff_on: Option<Outcomes>,
    /// True if an error response counts for outlier detection only when it is retried.
    pub ejects_retried_only: bool,
}

impl HostRules {
    /// Rules with these values.
    pub const fn new(retry: RetryHost, backups: u32) -> Self {
        Self {
            retry,
            backups,
            redispatch: 1,
            backoff_on: None,
            ejects_retried_only: false,
        }
    }
}

/// The process of the callee that a retry goes to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum RetryHost {
    /// Any but the last one, if there is another.
    Other,
    /// The load balancer's next choice.
    Any,
    /// The last one.
    Same,
    /// One that the call has not tried.
    Untried,
}

/// How a caller knows which processes of a callee there are.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiscoverySettings {
    /// The route to the registry.
    pub registry: u16,
    /// Time until it asks again.
    pub refresh: Span,
}

/// Some of the ways in which an attempt can end.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Outcomes(u32);

impl Outcomes {
    /// True if this is one of them.
    pub fn contain(self, outcome: Outcome) -> bool {
        self.0 & 1 << outcome as u32 != 0
    }
}

impl FromIterator<Outcome> for Outcomes {
    fn from_iter<I: IntoIterator<Item = Outcome>>(outcomes: I) -> Self {
        let bits = outcomes.into_iter().map(|outcome| 1 << outcome as u32);
        Self(bits.fold(0, |all, bit| all | bit))
    }
}

impl RouteSettings {
    /// Picks a process of the callee by the route's load-balancing algorithm, and counts a request to it.
    #[inline]
    pub(crate) fn balance(
        &self,
        balancer: &mut LoadBalancer,
        key: u32,
        draw: Draw,
        avoid: &[u32],
    ) -> u32 {
        match &self.selection {
            None => balancer.spread(self.policy, draw, avoid),
            Some(Selection::Weighted(weights)) => balancer.spread_by_weight(weights, draw, avoid),
            Some(Selection::ConsistentHash) => balancer.spread_by_key(key, avoid),
            Some(Selection::BoundedHash(percent)) => {
                balancer.spread_by_key_bounded(key, *percent, avoid)
            }
        }
    }

    /// True if no policy restricts the processes that the load balancer may pick for a first attempt.
    #[inline]
    pub(crate) fn only_balances(&self) -> bool {
        !self.binds
            && !self.leaves_out()
            && self.hosts.is_none()
            && self.dns_ttl.is_none()
            && self.health_check.is_none()
    }

    /// True if an operation goes to the callee's leader, where it has one.
    #[inline]
    pub(crate) fn needs_leader(&self, verb: Verb) -> bool {
        !self.spreads_reads || verb.mutates()
    }

    /// True if an attempt has a gate to pass.
    pub fn has_gates(&self) -> bool {
        self.gates.iter().any(Option::is_some)
    }

    /// True if the caller may leave out some processes of the callee.
    pub fn leaves_out(&self) -> bool {
        self.eject.is_some() || self.discovery.is_some()
    }

    /// The values of the gate of that type, if the call has one.
    pub fn gate_as<G: 'static>(&self) -> Option<&G> {
        let gates = self.gates.iter().flatten();
        let mut found = gates.filter_map(|gate| gate.as_any().downcast_ref());
        found.next()
    }
}
