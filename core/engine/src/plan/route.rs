//! Call policies, resolved to the settings of their state machines.

use netsplit_base::random::Draw;
use netsplit_base::time::Span;
use netsplit_machines::resilience::{
    EjectionRules, EjectionSettings, HedgingSettings, Retry, RetryLimitSettings,
};
use netsplit_machines::traffic::{LoadBalancer, Policy};

use super::health::HealthCheckSettings;
use super::message_times::MessageTimes;
use crate::gate::{GateSettings, Gates};
use crate::vocabulary::{Outcome, Verb};

/// The call policies of a route (caller-to-callee edge), such as timeouts, retries and load balancing.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent flags, each asked by its name")]
pub struct RouteSettings {
    /// Time limit of an attempt.
    pub timeout: Option<Span>,
    /// Time limit of the call with all its attempts.
    pub deadline: Option<Span>,
    /// True if requests propagate the caller's deadline.
    pub propagate: bool,
    /// How long an attempt waits for the callee to have a leader.
    pub failover_wait: Option<Span>,
    /// The retry policy.
    pub retry: Retry,
    /// The outcomes that are retried.
    pub retried: Outcomes,
    /// True if a call whose retry backoff would exceed its deadline waits until the deadline before failing.
    pub waits_for_deadline: bool,
    /// True if the callee deduplicates retried writes.
    pub knows_repetitions: bool,
    /// True if reads may go to any replica of the callee, not only to its leader.
    pub spreads_reads: bool,
    /// True if reads prefer the callee's followers to its primary.
    pub reads_from_followers: bool,
    /// True if the callee has several processes, of which only the leader takes writes.
    pub has_primary: bool,
    /// True if the caller honours the callee's `Retry-After`.
    pub heeds_retry_after: bool,
    /// The limits on a caller's total retries, such as a retry budget.
    pub retry_limits: Option<RetryLimitSettings>,
    /// The hedging policy: when to send a second attempt while the first is in flight.
    pub hedge: Option<HedgingSettings>,
    /// The outcomes that outlier detection counts as failures.
    pub eject_on: Outcomes,
    /// Additional outlier detection rules.
    pub eject_rules: EjectionRules,
    /// Instance selection rules on top of load balancing, such as backup instances and the target of a retry.
    pub hosts: Option<HostRules>,
    /// The outlier detection settings.
    pub eject: Option<EjectionSettings>,
    /// Active health checks of the processes of the callee.
    pub health_check: Option<HealthCheckSettings>,
    /// True if in-flight attempts to a process are reset when a health check marks that process down.
    pub shuts_down_sessions: bool,
    /// The service discovery settings, if the caller looks up the callee in a registry.
    pub discovery: Option<DiscoverySettings>,
    /// The TTL of DNS responses, if the caller finds the callee's processes through DNS.
    pub dns_ttl: Option<Span>,
    /// True if the caller cancels abandoned attempts at the callee.
    pub cancels: bool,
    /// The admission control policies that every attempt must pass, such as a rate limiter or a circuit breaker.
    pub gates: Gates,
    /// True if calls go through a connection pool.
    pub has_pool: bool,
    /// True if the pool keeps separate connections for each process of the callee.
    pub pools_per_instance: bool,
    /// True if a request keeps its pooled connection until its handler ends.
    pub holds_connection: bool,
    /// True if an attempt may be pinned to a callee instance, by admission control (such as a connection pool) or by the caller's driver.
    pub binds: bool,
    /// True if the circuit breaker admits and counts a call once, with all its attempts.
    pub breaker_counts_calls: bool,
    /// True if a call keeps one permit of its bulkhead for all its attempts and backoffs.
    pub bulkhead_counts_calls: bool,
    /// Round trips that open a connection: one for TCP, plus those of the TLS handshake.
    pub connect_round_trips: u16,
    /// The timeout of each handshake round trip.
    pub connect_timeout: Option<Span>,
    /// True if a failed call returns a static fallback response.
    pub fallback: bool,
    /// The load-balancing algorithm.
    pub policy: Policy,
    /// A weighted or hash-based load-balancing algorithm that overrides `policy`, if set.
    pub selection: Option<Selection>,
    /// Size of a request in bytes.
    pub request_size: u64,
    /// Size of a response in bytes.
    pub response_size: u64,
    /// The extra delays by message kind.
    pub message_times: MessageTimes,
    /// The policy checks that a call's first attempt needs, precomputed by [`Self::resolved`].
    pub first_attempt: FirstAttempt,
}

/// The policies that decide on the first attempt of a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum FirstAttempt {
    /// It must wait for a leader, or pass admission control.
    #[default]
    Admitted,
    /// A policy restricts the instances that it may go to.
    Restricted,
    /// Only the load balancer decides.
    Direct,
}

/// A load-balancing algorithm that needs weights or the request's key, which a [`Policy`] does not receive.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum Selection {
    /// Smooth weighted round robin, with the weight of each process of the callee.
    Weighted(Vec<u32>),
    /// Consistent hashing of the request's key.
    ConsistentHash,
    /// Consistent hashing with bounded loads. The field caps each instance's outstanding requests, as a percentage of the mean over all instances.
    BoundedHash(u32),
}

/// Rules for selecting a callee instance on top of load balancing, such as backup instances and the target of a retry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct HostRules {
    /// The process that a retry goes to.
    pub retry: RetryHost,
    /// Number of backup instances. They are the callee's last instances, and are used only when no other is available.
    pub backups: u32,
    /// How often retries may switch instance. With a value of `n`, every `n`th retry picks an instance by the `retry` rule; other
    /// retries reuse the previous instance unless it is out of load balancing.
    pub redispatch: u32,
    /// The failure outcomes for which the backoff delay applies; other failures are retried at once. If `None`, the delay applies to every outcome.
    pub backoff_on: Option<Outcomes>,
    /// True if an error response counts for outlier detection only when it is retried.
    pub ejects_retried_only: bool,
    /// True if a retry of a refused connection also covers a connection that was reset after the request had arrived.
    pub retries_resets: bool,
    /// How often a retry picks again while it has picked an instance that the call has tried.
    pub reselect: u32,
}

impl HostRules {
    /// Creates rules with a retry target and a number of backups; the other fields get their defaults.
    pub const fn new(retry: RetryHost, backups: u32) -> Self {
        Self {
            retry,
            backups,
            redispatch: 1,
            backoff_on: None,
            ejects_retried_only: false,
            retries_resets: true,
            reselect: 0,
        }
    }
}

/// The process of the callee that a retry goes to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum RetryHost {
    /// The retry goes to a different instance than the previous attempt, unless no other is available.
    Other,
    /// The load balancer's next choice.
    Any,
    /// The instance of the previous attempt.
    Same,
    /// An instance that the call has not tried.
    Untried,
}

/// Service discovery: how a caller looks up the instances of its callee.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiscoverySettings {
    /// Index of the route (caller-to-callee edge) to the registry.
    pub registry: u16,
    /// The interval between lookups.
    pub refresh: Span,
}

/// A set of [`Outcome`]s.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct Outcomes(u32);

impl Outcomes {
    /// True if the set contains `outcome`.
    pub fn contain(self, outcome: Outcome) -> bool {
        self.0 & 1 << outcome as u32 != 0
    }
}

impl FromIterator<Outcome> for Outcomes {
    fn from_iter<I: IntoIterator<Item = Outcome>>(outcomes: I) -> Self {
        let bits = outcomes.into_iter().map(|outcome| 1 << outcome as u32);
        Self(bits.fold(0, |mask, bit| mask | bit))
    }
}

impl RouteSettings {
    /// Derives [`Self::first_attempt`], so that no call has to check each policy.
    #[must_use]
    pub fn resolved(mut self) -> Self {
        self.first_attempt = if self.has_gates() || self.failover_wait.is_some() {
            FirstAttempt::Admitted
        } else if self.has_unrestricted_balancing() {
            FirstAttempt::Direct
        } else {
            FirstAttempt::Restricted
        };
        self
    }

    /// Picks a callee instance with the route's load-balancing algorithm, and increments that instance's request count.
    #[inline]
    pub(crate) fn pick_instance(
        &self,
        balancer: &mut LoadBalancer,
        key: u32,
        draw: Draw,
        excluded: &[u32],
    ) -> u32 {
        match &self.selection {
            None => balancer.spread(self.policy, draw, excluded),
            Some(Selection::Weighted(weights)) => {
                balancer.spread_by_weight(weights, draw, excluded)
            }
            Some(Selection::ConsistentHash) => balancer.spread_by_key(key, excluded),
            Some(Selection::BoundedHash(percent)) => {
                balancer.spread_by_key_bounded(key, *percent, excluded)
            }
        }
    }

    /// True if no policy restricts the processes that the load balancer may pick for a first attempt.
    #[inline]
    pub(crate) fn has_unrestricted_balancing(&self) -> bool {
        !self.binds
            && !self.leaves_out()
            && self.hosts.is_none()
            && self.dns_ttl.is_none()
            && self.health_check.is_none()
    }

    /// True if this operation must go to the leader of a callee that has a leader.
    #[inline]
    pub(crate) fn needs_leader(&self, verb: Verb) -> bool {
        !self.spreads_reads || verb.mutates()
    }

    /// True if the call has any admission control policy (gate), such as a circuit breaker or a bulkhead.
    pub fn has_gates(&self) -> bool {
        self.gates.iter().any(Option::is_some)
    }

    /// True if outlier detection or service discovery may exclude instances of the callee.
    pub fn leaves_out(&self) -> bool {
        self.eject.is_some() || self.discovery.is_some()
    }

    /// The settings of the call's admission control policy (gate) whose settings type is `G`, if there is one.
    pub fn gate_as<G: GateSettings>(&self) -> Option<&G> {
        let gates = self.gates.iter().flatten();
        let mut matching_settings = gates.filter_map(|gate| gate.downcast());
        matching_settings.next()
    }
}
