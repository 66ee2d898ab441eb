//! Counts the replicas that a cause involves, so that its words blame neither more nor fewer.

use netsplit_base::status::Status;
use netsplit_base::time::Instant;
use netsplit_engine::recording::ProcessSeries;
use netsplit_scenario::cause::words::{Extent, Site};
use netsplit_scenario::cause::{Cause, Delay, Mechanism, Place, Witness};

use super::super::most_common;
use super::Profile;
use crate::diagnosis::cause::conditions::outage_delay;

/// A replica is not saturated if another has this many times its queueing time.
const IDLE_FACTOR: u64 = 10;

/// The time that requests spent in the queue of a process; `None` if it served none.
pub(super) fn queue_time(series: &ProcessSeries) -> Option<u64> {
    let total = series.bins.iter().map(|bin| bin.queue_area).fold(0, u64::saturating_add);
    series.bins.iter().any(|bin| bin.busy_area > 0).then_some(total)
}

impl Profile {
    /// The node of a cause, or those of its replicas that are down or saturated.
    pub(in crate::diagnosis::cause) fn site(
        &self,
        (cause, is_exact): (Cause, bool),
        witnesses: &[Witness],
    ) -> Site<'_> {
        let site = Site::new(&self.plan.shape, cause.place, is_exact);
        if let Some((count, busiest)) = self.saturated_replicas(cause) {
            return site.saturated(count, busiest);
        }
        let is_outage =
            matches!(cause.mechanism, Mechanism::Down | Mechanism::Crashed | Mechanism::Killed)
                || matches!(cause.mechanism.delay(), Some(Delay::Downtime | Delay::Pause));
        let extent = match is_outage.then(|| self.usual_outages(cause.place, witnesses)).flatten() {
            Some((outages, total)) if !is_exact || outages.len() == total => {
                Extent::of([outages.len(), total], is_exact)
            }
            _ if is_exact => Extent::Process,
            _ => Extent::SomeReplicas,
        };
        site.with_extent(extent)
    }

    /// The outages that most witnesses find at a node, and its number of replicas then. If they find none, those of its longest outage.
    pub(in crate::diagnosis::cause) fn usual_outages(
        &self,
        place: Place,
        witnesses: &[Witness],
    ) -> Option<(Vec<Delay>, usize)> {
        let node = &self.plan.shape.topology.nodes[usize::from(place.node(&self.plan.shape))];
        let outages =
            || node.member_processes().flat_map(|process| &self.outages[process as usize]);
        let state_at = |at: Instant| {
            let current = || outages().filter(|outage| (outage.from..outage.to).contains(&at));
            let stopped = current().filter(|outage| outage.status != Status::Absent);
            let delays: Vec<_> = stopped.map(outage_delay).collect();
            let total = node.members() as usize + delays.len() - current().count();
            (!delays.is_empty()).then_some((delays, total))
        };
        let usual = most_common(witnesses.iter().filter_map(|witness| state_at(witness.at)));
        usual.map(|(state, _)| state).or_else(|| {
            let end = Instant(self.plan.duration.0);
            let stopped = outages().filter(|outage| outage.status != Status::Absent);
            let (length, from) =
                stopped.map(|outage| (outage.to.min(end).since(outage.from), outage.from)).max()?;
            state_at(from + length.scaled(0.5))
        })
    }

    /// For a saturation that spares at least half of a node's replicas: the number of saturated ones, and the busiest.
    pub(in crate::diagnosis::cause) fn saturated_replicas(
        &self,
        Cause { mechanism, place }: Cause,
    ) -> Option<(usize, u32)> {
        let is_saturation = mechanism.is_queueing()
            || matches!(mechanism, Mechanism::BusyThreads | Mechanism::Shed);
        let Place::Process(blamed) = place else {
            return None;
        };
        let node = &self.plan.shape.topology.nodes[usize::from(place.node(&self.plan.shape))];
        let time_of = |process: u32| self.queue_times[process as usize];
        let busiest = node.member_processes().max_by_key(|process| time_of(*process))?;
        let min = Some(time_of(busiest)? / IDLE_FACTOR);
        let count = node.member_processes().filter(|process| time_of(*process) > min).count();
        // A replica that is up at the end counts even if it gets no request.
        let replicas = node.member_processes().filter(|process| {
            time_of(*process).is_some()
                || self.outages[*process as usize]
                    .iter()
                    .all(|outage| outage.to.0 < self.plan.duration.0)
        });
        (is_saturation && time_of(blamed) > min && 2 * count <= replicas.count())
            .then_some((count, busiest))
    }
}
