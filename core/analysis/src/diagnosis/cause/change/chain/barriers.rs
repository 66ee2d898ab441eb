//! The clause for the root of a chain: its state, and the safeguard whose absence lets it through.

use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::RouteSettings;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::assumptions::custom_document;
use netsplit_scenario::cause::words::{self, Extent};
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Place, Vacancy, Witness};
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{DOES, HAS, IS, Names, Quantity, Sentence, verb};

use super::super::profile::Profile;
use super::Link;
use crate::diagnosis::cause::links::slowdown;

/// The time of the middle occurrence.
pub(super) fn typical_time(witnesses: &[Witness]) -> Instant {
    witnesses.get(witnesses.len() / 2).map_or(Instant::ZERO, |witness| witness.at)
}

/// True if a process is down or paused.
pub(super) fn is_outage(mechanism: Mechanism) -> bool {
    matches!(mechanism, Mechanism::Down | Mechanism::Crashed)
        || matches!(mechanism.delay(), Some(Delay::Downtime | Delay::Pause))
}

impl Profile {
    /// The clause for one cause, with the number of replicas that most witnesses find down.
    pub(in crate::diagnosis::cause) fn state_clause(
        &self,
        link @ (cause, _): Link,
        witnesses: &[Witness],
    ) -> Option<Sentence> {
        let at = self.site(link, witnesses);
        let node = cause.place.node(&self.plan.shape);
        if cause.mechanism.lacks_replicas()
            && let Some((outages, total)) = self.usual_outages(cause.place, witnesses)
        {
            let is_ring =
                self.plan.quorum_store(node.into()).is_some_and(|store| store.ring().is_sharded());
            let is_paused = outages.contains(&Delay::Pause);
            return Some(words::lost_quorum(
                (cause.mechanism, at),
                [outages.len(), total],
                is_paused,
                is_ring,
            ));
        }
        Some(match (cause.mechanism, cause.mechanism.delay()) {
            (_, Some(delay @ (Delay::Work | Delay::Network))) => {
                // A part is slow only if its own time has grown. Its replicas differ only if a fault makes them.
                let at = at.with_extent(Extent::SomeReplicas);
                let is_timeout = matches!(cause.mechanism, Mechanism::TimedOut(_));
                self.slowdown_clause(cause, witnesses).unwrap_or_else(|| {
                    match (delay, is_timeout) {
                        (Delay::Work, true) => {
                            sentence![at.node(), DOES, "not finish its work in time"]
                        }
                        (Delay::Work, false) => {
                            sentence!["work at", at.node(), "takes most of the time"]
                        }
                        (_, true) => sentence![
                            "round trips",
                            at.between(),
                            verb("take", "took"),
                            "longer than the time left"
                        ],
                        (_, false) => {
                            sentence!["round trips", at.between(), "take most of the time"]
                        }
                    }
                })
            }
            (Mechanism::FormerLeader, _) => {
                sentence![words::state(cause.mechanism, at)?, self.stale_address(cause, witnesses)]
            }
            (_, Some(Delay::Leaderless(Vacancy::Failover))) => {
                sentence![at.node(), HAS, "no leader until failover promotes a follower"]
            }
            (mechanism, _) => sentence![words::state(mechanism, at)?, self.timeout_phrase(cause)],
        })
    }

    /// The clause for the fault that slows down the work or the network of a cause.
    pub(super) fn slowdown_clause(&self, cause: Cause, witnesses: &[Witness]) -> Option<Sentence> {
        let last = witnesses.iter().map(|witness| witness.at).max().unwrap_or(Instant::NEVER);
        let fault = slowdown(&self.plan, cause, last)?;
        let shape = &self.plan.shape;
        let node = cause.place.node(shape);
        let at = words::Site::new(shape, cause.place, false);
        let Some(Effect::Slow(factor)) = fault.effect else {
            return Some(sentence!["the network", at.between(), "is slow"]);
        };
        let mut slowed = fault.processes.clone();
        slowed.retain(|process| shape.processes[*process as usize].node == node);
        let total = shape.topology.nodes[usize::from(node)].members() as usize;
        let extent = Extent::of([slowed.len().min(total), total], true);
        let at =
            words::Site::new(shape, Place::Process(*slowed.first()?), true).with_extent(extent);
        Some(sentence![
            at.replicas(),
            IS,
            Quantity::with_unit(&factor.to_string(), "times"),
            "slower"
        ])
    }

    /// The words for what binds the calls of a route to a replica.
    fn stale_address(&self, cause: Cause, witnesses: &[Witness]) -> Option<&'static str> {
        let Place::Call(route) = cause.place else { return None };
        let call = &settings_at(&self.plan, typical_time(witnesses)).routes[usize::from(route)];
        let pool = call.has_pool.then_some("over its pooled connections");
        pool.or(call.dns_ttl.map(|_| "at its cached DNS address"))
    }

    /// The words that give the value of an expired timeout, if it is the same throughout the run.
    pub(super) fn timeout_phrase(&self, cause: Cause) -> Option<Sentence> {
        let (Mechanism::CallTimeout, Place::Call(route)) = (cause.mechanism, cause.place) else {
            return None;
        };
        let mut timeouts =
            self.plan.settings.iter().map(|all| all.routes[usize::from(route)].timeout);
        let first = timeouts.next()?.filter(|first| timeouts.all(|other| other == Some(*first)))?;
        Some(sentence!["after", Quantity::exact(first)])
    }

    /// The continuation of the clause for an outage, if nothing can stand in for the node.
    pub(super) fn missing_spare(&self, root: Cause, harm: Option<Harm>) -> Option<Sentence> {
        let shape = &self.plan.shape;
        let index = usize::from(root.place.node(shape));
        let is_single = shape.topology.nodes[index].members() == 1 && !self.is_external(index);
        let spare = if shape.traits[index].is_store { "standby" } else { "second instance" };
        (is_outage(root.mechanism) && is_single && is_unmasked(harm))
            .then(|| sentence!["and has no", spare])
    }

    /// True if someone else runs a node, so that only the calls to it are the design's.
    fn is_external(&self, node: usize) -> bool {
        let name = &self.plan.shape.topology.nodes[node].name;
        self.plan.shape.traits[node].is_managed
            || custom_document(&self.plan)
                .is_some_and(|it| it.value()["nodes"][name]["external"] == true)
    }

    /// The clause for the call policy that lets a root do its harm. `entry` is the route on which the victims reach it.
    pub(super) fn missing_policy(
        &self,
        (root, harm): (Cause, Option<Harm>),
        entry: Option<u16>,
        witnesses: &[Witness],
    ) -> Option<Sentence> {
        let shape = &self.plan.shape;
        let index = usize::from(root.place.node(shape));
        let settings = settings_at(&self.plan, typical_time(witnesses));
        let route = usize::from(entry.filter(|_| is_unmasked(harm))?);
        let (call, from) = (&settings.routes[route], usize::from(shape.routes[route].from));
        let caller = match &shape.traits[from] {
            caller if caller.calls_later => return None,
            caller if caller.sends => "the client".into(),
            _ => sentence![Names(&shape.topology).node(from)],
        };
        let is_unguarded = harm == Some(Harm::Failures) && !call.fallback;
        let lack = match root.mechanism {
            mechanism if is_outage(mechanism) && self.is_external(index) && is_unguarded => {
                sentence![HAS, "no fallback for it"]
            }
            mechanism if is_outage(mechanism) => {
                let (outages, total) = self.usual_outages(root.place, witnesses)?;
                let node = &settings.nodes[index];
                let is_removed = node.lifecycle.remove_exited && !outages.contains(&Delay::Pause);
                let is_watched = node.readiness.is_some() || is_removed || call.has_primary;
                dead_replica_reason(call, is_watched).filter(|_| outages.len() < total)?
            }
            Mechanism::Failed(Outcome::Error) if is_unguarded && call.retry.attempts <= 1 => {
                sentence![HAS, "no retry or fallback for it"]
            }
            Mechanism::Spent(Delay::Work) if harm.is_none() => {
                self.slowdown_clause(root, witnesses)?;
                sentence![verb("waits", "waited"), "for it", waiting_limit(call)]
            }
            _ => return None,
        };
        Some(sentence![caller, lack])
    }
}

/// True for a latency, or for a harm that no fallback or second attempt has turned into another.
fn is_unmasked(harm: Option<Harm>) -> bool {
    matches!(harm, None | Some(Harm::Failures | Harm::Backlog))
}

/// The words for how long a caller waits.
pub(super) fn waiting_limit(call: &RouteSettings) -> Sentence {
    match call.timeout.into_iter().chain(call.deadline).min() {
        Some(limit) => sentence!["up to", Quantity::exact(limit)],
        None => "without a timeout".into(),
    }
}

/// The verb phrase for why a caller still calls a dead replica. `is_watched` is true if something else than the call's policies replaces it.
fn dead_replica_reason(call: &RouteSettings, is_watched: bool) -> Option<Sentence> {
    let keeps = verb("keeps", "kept");
    Some(match call.dns_ttl {
        Some(ttl) => sentence![keeps, "its cached DNS address for up to", Quantity::exact(ttl)],
        None if is_watched || call.discovery.is_some() || call.eject.is_some() => return None,
        None if call.health_check.is_some() => {
            sentence![keeps, "calling it until the health check fails"]
        }
        None => sentence![keeps, "calling it without a health check"],
    })
}
