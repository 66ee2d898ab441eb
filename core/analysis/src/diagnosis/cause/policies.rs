//! Measures the policies that turn a fault or an ordinary load into harm: load balancing, and the burst of a rate limit.

use netsplit_base::time::{Instant, SECOND};
use netsplit_engine::plan::Selection;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::TraceEvent;
use netsplit_engine::vocabulary::NO_REQUEST;
use netsplit_machines::resilience::RateSettings;
use netsplit_machines::traffic::Policy;
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, Witness, words};
use netsplit_scenario::node_kinds::limit_of;
use netsplit_scenario::policies::resolved::ResolvedLimit;
use netsplit_scenario::sentence;
use netsplit_scenario::sentence::{Quantity, Sentence, verb};

use super::conditions::node_of;
use super::critical_path::TracedRun;

/// The fewest calls for which a replica's share is stated.
const MIN_CALLS: u32 = 50;

/// A replica is favoured from this multiple of an equal share of the calls, and spared below that one.
const FAVOURED_FACTOR: f64 = 1.3;
const SPARED_FACTOR: f64 = 0.75;

/// A load below this fraction of a rate limit does not exceed it.
const MAX_LOAD_RATIO: f64 = 0.9;

/// The load on a limit is averaged over a second on each side of a rejection, or over the time for this many tokens.
const MIN_TOKENS: u64 = 20;

impl TracedRun<'_> {
    /// The load balancing that keeps sending calls to the one replica at which `cause` acts, and its clause.
    pub(super) fn balancing_behind(
        &self,
        cause: Cause,
        witnesses: &[Witness],
    ) -> Option<(Cause, Sentence)> {
        let Cause { mechanism, place: Place::Process(process) } = cause else {
            return None;
        };
        let node = node_of(self.plan, process);
        let is_slow = mechanism.is_queueing() || mechanism.delay() == Some(Delay::Work);
        let fails_fast = !is_slow && matches!(mechanism, Mechanism::Failed(_) | Mechanism::Down);
        let times = witnesses.iter().map(|witness| witness.at);
        let from = times.clone().min()?;
        let peers =
            node.member_processes().filter(|peer| *peer != process && self.is_running(*peer, from));
        let replica_count = 1 + peers.count();
        if node.kind != "service" || replica_count == 1 || !(is_slow || fails_fast) {
            return None;
        }
        let (route, share) = self.share_of_calls(process, from, times.max()?)?;
        let shape = &self.plan.shape;
        // A broker assigns events by partition or to a free consumer.
        if shape.traits[usize::from(shape.routes[usize::from(route)].from)].calls_later {
            return None;
        }
        let factor = share * replica_count as f64;
        let share = Quantity::percent(share);
        let replica = words::Site::new(shape, cause.place, true).process();
        let settings = &settings_at(self.plan, from).routes[usize::from(route)];
        if settings.hosts.is_some_and(|rules| rules.backups > 0) && factor >= FAVOURED_FACTOR {
            let gets = verb("gets", "got");
            let clause = sentence!["backups stand by while", replica, gets, share, "of the calls"];
            return Some((Mechanism::SkewedBalancing.on(route), clause));
        }
        let (name, link, reason) = match (&settings.selection, settings.policy) {
            (Some(Selection::Weighted(_)), _) => ("weighted", Mechanism::SkewedBalancing, ""),
            (Some(_), _) => ("consistent-hash", Mechanism::SkewedBalancing, ""),
            (None, Policy::Nearest) => ("nearest-replica", Mechanism::SkewedBalancing, ""),
            (None, Policy::LeastOutstanding) if fails_fast => {
                ("least-outstanding", Mechanism::SkewedBalancing, ", because it fails fast")
            }
            (None, Policy::TwoChoices) if fails_fast => {
                ("two-choices", Mechanism::SkewedBalancing, ", because it fails fast")
            }
            (None, Policy::RoundRobin)
                if is_slow && settings.has_pool && factor >= FAVOURED_FACTOR =>
            {
                ("per-connection", Mechanism::SkewedBalancing, "")
            }
            (None, Policy::RoundRobin) if is_slow => {
                ("round-robin", Mechanism::BlindBalancing, "regardless")
            }
            (None, Policy::Random) if is_slow => {
                ("random", Mechanism::BlindBalancing, "regardless")
            }
            _ => return None,
        };
        let min = if link == Mechanism::SkewedBalancing { FAVOURED_FACTOR } else { SPARED_FACTOR };
        let clause = sentence![name, "balancing sends", share, "of the calls to", replica, reason];
        (factor >= min).then(|| (link.on(route), clause))
    }

    fn is_running(&self, process: u32, at: Instant) -> bool {
        let mut outages = self.conditions.absences(self.recording, process).into_iter();
        !outages.any(|outage| (outage.from..outage.to).contains(&at))
    }

    /// The route that calls a replica most in a time range, and the fraction of its calls that go there.
    fn share_of_calls(&self, process: u32, from: Instant, to: Instant) -> Option<(u16, f64)> {
        let topology = &self.plan.shape.topology;
        // By route: the calls to the replica, and all calls.
        let mut counts = vec![(0, 0); topology.routes.len()];
        let entries = &self.recording.entries;
        let later = entries[entries.partition_point(|entry| entry.at < from)..].iter();
        for entry in later.take_while(|entry| entry.at <= to) {
            if let TraceEvent::Sent { link, request, .. } = entry.what {
                let link = &topology.links[link as usize];
                let route = link.route as usize;
                if request != NO_REQUEST
                    && topology.routes[route].to == topology.processes[link.to as usize].node
                {
                    counts[route].0 += u32::from(link.to == process);
                    counts[route].1 += 1;
                }
            }
        }
        let ((count, all), route) = counts.into_iter().zip(0..).max()?;
        (all >= MIN_CALLS).then(|| (route, f64::from(count) / f64::from(all)))
    }

    /// Whether the mean load around an instant is below the rate of a token bucket; `None` if the place has no such limit.
    pub(super) fn is_below_rate_limit(&self, place: Place, at: Instant) -> Option<bool> {
        let shape = &self.plan.shape;
        let settings = settings_at(self.plan, at);
        let node = place.node(shape);
        let (limit, bucket_count) = match place {
            Place::Process(_) => (limit_of(&settings.nodes[usize::from(node)])?.0, 1),
            Place::Call(route) => {
                let ResolvedLimit::Rate(limit) = settings.routes[usize::from(route)].gate_as()?
                else {
                    return None;
                };
                let callers = node_of(self.plan, self.first_caller(route)).member_processes();
                (*limit, callers.filter(|caller| self.is_running(*caller, at)).count())
            }
        };
        let RateSettings::Bucket(bucket) = limit else {
            return None;
        };
        let bin = self.recording.bin;
        let reach = SECOND.max(bucket.interval.0.saturating_mul(MIN_TOKENS));
        let first = (at.0.saturating_sub(reach) / bin.0) as usize;
        let end = at.0.saturating_add(reach).min(self.recording.end.0).div_ceil(bin.0) as usize;
        let routes = (0..).zip(&self.recording.routes).filter(|(route, _)| match place {
            Place::Process(_) => Place::Call(*route).node(shape) == node,
            Place::Call(limited) => limited == *route,
        });
        let attempts: u32 =
            routes.flat_map(|(_, series)| series.attempts.iter().take(end).skip(first)).sum();
        let tokens =
            ((end - first) * bucket_count) as f64 * bin.as_secs() / bucket.interval.as_secs();
        Some(f64::from(attempts) < MAX_LOAD_RATIO * tokens)
    }
}
