//! The causes of lock waits and expired leases.

use netsplit_base::internal::SortedMap;
use netsplit_base::time::Span;
use netsplit_engine::observer::{Facts, quantiles};
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{LeaseChange, Observed};

use crate::cause::{Delay, Mechanism, Part, out_of};

struct Grant<'a> {
    seen: &'a Observation,
    request: u32,
    waited: Span,
    /// The index of the previous grant of the lock, and how its lease ended.
    predecessor: Option<(usize, LeaseChange)>,
}

fn changes<'a>(
    facts: &Facts<'a>,
) -> impl Iterator<Item = (&'a Observation, u32, LeaseChange)> + Clone + use<'a> {
    facts
        .recording
        .observations
        .iter()
        .filter_map(|observation| {
            let Observed::Lease { request, change } = observation.what else {
                return None;
            };
            Some((observation, request, change))
        })
}

fn grants<'a>(facts: &Facts<'a>) -> Vec<Grant<'a>> {
    let (mut grants, mut grant_by_request, mut last_lease_end) =
        (Vec::new(), SortedMap::new(), None);
    for (observation, request, change) in changes(facts) {
        if let LeaseChange::Granted { waited } = change {
            let predecessor = last_lease_end
                .take()
                .and_then(|(at, grant)| (at == observation.at).then_some(grant));
            grant_by_request.insert(request, grants.len());
            grants.push(Grant {
                seen: observation,
                request,
                waited,
                predecessor,
            });
        } else {
            last_lease_end = grant_by_request
                .get(&request)
                .map(|index| (observation.at, (*index, change)));
        }
    }
    grants
}

/// The 99th-percentile lock wait, split among the holders that the request queued behind.
pub(crate) fn slow_lock_wait(facts: &Facts<'_>) -> Vec<Part> {
    let (grants, (from, to), mut parts) = (grants(facts), facts.window(), Vec::new());
    let mut measured_grants = grants
        .iter()
        .filter(|grant| (from..to).contains(&grant.seen.at));
    let mut waits: Vec<_> = measured_grants.clone().map(|grant| grant.waited).collect();
    let [p99] = quantiles(&mut waits, [0.99]);
    let Some(p99_grant) = measured_grants.find(|grant| Some(grant.waited) == p99) else {
        return parts;
    };
    let (mut grant, mut remaining_wait) = (p99_grant, p99_grant.waited);
    while remaining_wait > Span::ZERO {
        let (delay, time) = match grant.predecessor {
            Some((index, end)) => {
                let time = remaining_wait.min(grant.seen.at - grants[index].seen.at);
                grant = &grants[index];
                (
                    if end == LeaseChange::Expired {
                        Delay::LeaseExpiry
                    } else {
                        Delay::Lock
                    },
                    time,
                )
            }
            None => (Delay::Unknown, remaining_wait),
        };
        let cause = Mechanism::Spent(delay).at(p99_grant.seen.process);
        parts.push(
            cause
                .hits(p99_grant.request, p99_grant.seen.at)
                .weighing(time.as_secs()),
        );
        remaining_wait = Span(remaining_wait.0 - time.0);
    }
    parts
}

pub(crate) fn expired_leases(facts: &Facts<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let ends = changes(facts).filter(|(observation, _, change)| {
        (from..to).contains(&observation.at) && !matches!(change, LeaseChange::Granted { .. })
    });
    let expiries = ends
        .clone()
        .filter(|(.., change)| *change == LeaseChange::Expired);
    let parts = expiries.map(|(observation, request, _)| {
        Mechanism::Unknown
            .at(observation.process)
            .hits(request, observation.at)
    });
    out_of(ends.count(), parts.collect())
}
