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
    /// The index of the grant whose end made way for this grant, and how it ended.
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
    let (mut grants, mut held, mut ended) = (Vec::new(), SortedMap::new(), None);
    for (seen, request, change) in changes(facts) {
        if let LeaseChange::Granted { waited } = change {
            let predecessor = ended
                .take()
                .and_then(|(at, grant)| (at == seen.at).then_some(grant));
            held.insert(request, grants.len());
            grants.push(Grant {
                seen,
                request,
                waited,
                predecessor,
            });
        } else {
            ended = held.get(&request).map(|index| (seen.at, (*index, change)));
        }
    }
    grants
}

/// The wait at the 99th percentile, split among the holders that it queued behind.
pub(crate) fn slow_lock_wait(facts: &Facts<'_>) -> Vec<Part> {
    let (grants, (from, to), mut parts) = (grants(facts), facts.window(), Vec::new());
    let mut measured = grants
        .iter()
        .filter(|grant| (from..to).contains(&grant.seen.at));
    let mut waits: Vec<_> = measured.clone().map(|grant| grant.waited).collect();
    let [p99] = quantiles(&mut waits, [0.99]);
    let Some(slow) = measured.find(|grant| Some(grant.waited) == p99) else {
        return parts;
    };
    let (mut grant, mut left) = (slow, slow.waited);
    while left > Span::ZERO {
        let (delay, time) = match grant.predecessor {
            Some((index, end)) => {
                let time = left.min(grant.seen.at - grants[index].seen.at);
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
            None => (Delay::Unknown, left),
        };
        let cause = Mechanism::Spent(delay).at(slow.seen.process);
        parts.push(
            cause
                .hits(slow.request, slow.seen.at)
                .weighing(time.as_secs()),
        );
        left = Span(left.0 - time.0);
    }
    parts
}

pub(crate) fn expired_leases(facts: &Facts<'_>) -> Vec<Part> {
    let (from, to) = facts.window();
    let ends = changes(facts).filter(|(observation, _, change)| {
        (from..to).contains(&observation.at) && !matches!(change, LeaseChange::Granted { .. })
    });
    let expired = ends
        .clone()
        .filter(|(.., change)| *change == LeaseChange::Expired);
    let parts = expired.map(|(observation, request, _)| {
        Mechanism::Unknown
            .at(observation.process)
            .hits(request, observation.at)
    });
    out_of(ends.count(), parts.collect())
}
