//! The causes of lock waits and expired leases.

use netsplit_base::collections::SortedMap;
use netsplit_base::time::Span;
use netsplit_engine::observer::{EvaluationContext, quantiles};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{LeaseChange, Observed};

use crate::cause::{Delay, Mechanism, Part, divide_by_total};

#[derive(Clone)]
struct Grant<'a> {
    observation: &'a Observation,
    request: u32,
    wait_time: Span,
    /// The index of the previous grant of the lock, and how its lease ended.
    predecessor: Option<(usize, LeaseChange)>,
}

fn lease_changes<'a>(
    facts: &EvaluationContext<'a>,
) -> impl Iterator<Item = (&'a Observation, u32, LeaseChange)> + Clone + use<'a> {
    facts.recording.observations.iter().filter_map(|observation| {
        let Observed::Lease { request, change } = observation.what else {
            return None;
        };
        Some((observation, request, change))
    })
}

fn grants<'a>(facts: &EvaluationContext<'a>) -> Vec<Grant<'a>> {
    let mut grants = Vec::new();
    let mut grant_by_request = SortedMap::new();
    let mut last_lease_end = None;
    for (observation, request, change) in lease_changes(facts) {
        if let LeaseChange::Granted { waited } = change {
            let predecessor = last_lease_end
                .take()
                .and_then(|(at, grant)| (at == observation.at).then_some(grant));
            grant_by_request.insert(request, grants.len());
            grants.push(Grant { observation, request, wait_time: waited, predecessor });
        } else {
            last_lease_end =
                grant_by_request.get(&request).map(|index| (observation.at, (*index, change)));
        }
    }
    grants
}

/// The 99th-percentile lock wait, split among the holders that the request queued behind.
pub(crate) fn p99_lock_wait(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let grants = grants(facts);
    let (from, to) = facts.window();
    let mut parts = Vec::new();
    let mut measured_grants =
        grants.iter().filter(|grant| (from..to).contains(&grant.observation.at));
    let mut waits: Vec<_> = measured_grants.clone().map(|grant| grant.wait_time).collect();
    let [p99] = quantiles(&mut waits, [0.99]);
    let Some(p99_grant) = measured_grants.find(|grant| Some(grant.wait_time) == p99) else {
        return parts;
    };
    let mut grant = p99_grant;
    let mut remaining_wait = p99_grant.wait_time;
    while remaining_wait > Span::ZERO {
        let (delay, time) = match grant.predecessor {
            Some((index, end)) => {
                let time = remaining_wait.min(grant.observation.at - grants[index].observation.at);
                grant = &grants[index];
                (if end == LeaseChange::Expired { Delay::LeaseExpiry } else { Delay::Lock }, time)
            }
            None => (Delay::Unknown, remaining_wait),
        };
        let cause = Mechanism::Spent(delay).at(p99_grant.observation.process);
        parts
            .push(cause.hits(p99_grant.request, p99_grant.observation.at).weighing(time.as_secs()));
        remaining_wait = Span(remaining_wait.0 - time.0);
    }
    parts
}

pub(crate) fn expired_leases(facts: &EvaluationContext<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let lease_ends = lease_changes(facts).filter(|(observation, _, change)| {
        (from..to).contains(&observation.at) && !matches!(change, LeaseChange::Granted { .. })
    });
    let expiries = lease_ends.clone().filter(|(.., change)| *change == LeaseChange::Expired);
    let parts = expiries.map(|(observation, request, _)| {
        Mechanism::Unknown.at(observation.process).hits(request, observation.at)
    });
    divide_by_total(lease_ends.count(), parts.collect())
}
