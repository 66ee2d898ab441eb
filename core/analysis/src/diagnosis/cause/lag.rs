//! Finds the follower whose backlog holds up a majority.

use netsplit_base::random::Sampler;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::driver::Leadership;
use netsplit_engine::plan::Plan;
use netsplit_engine::plan::timetable::settings_at;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::Observed;

use super::critical_path::TracedRun;

/// A follower lags if it lacks an entry that is older than this many round trips.
const MAX_LAG_ROUND_TRIPS: f64 = 4.0;

/// By process: the times at which its log reached a new highest index.
pub(super) struct LogGrowth(Vec<Vec<(Instant, u32)>>);

impl LogGrowth {
    pub(super) fn of(plan: &Plan, recording: &Recording) -> Self {
        let mut logs = vec![Vec::<(Instant, u32)>::new(); plan.shape.processes.len()];
        for observation in &recording.observations {
            // A snapshot applies entries that were never appended.
            if let Observed::Appended { index, .. } | Observed::Applied { index } = observation.what
            {
                let log = &mut logs[observation.process as usize];
                if log.last().is_none_or(|(_, last)| *last < index) {
                    log.push((observation.at, index));
                }
            }
        }
        Self(logs)
    }

    fn last_index(&self, process: u32, at: Instant) -> u32 {
        let log = &self.0[process as usize];
        log[..log.partition_point(|(since, _)| *since <= at)].last().map_or(0, |(_, index)| *index)
    }

    /// When a process first had an entry beyond an index.
    fn first_time_beyond(&self, process: u32, index: u32) -> Option<Instant> {
        let log = &self.0[process as usize];
        log.get(log.partition_point(|(_, last)| *last <= index)).map(|(at, _)| *at)
    }
}

impl TracedRun<'_> {
    /// The reachable follower that completes a leader's majority, if it lags at an instant.
    pub(super) fn lagging_follower(&self, leader: u32, at: Instant) -> Option<u32> {
        let plan = self.plan;
        let circumstances = &self.conditions;
        let (store, _) = plan.led_stores().find(|(store, leadership)| {
            *leadership == Leadership::ByMajority && store.processes().contains(&leader)
        })?;
        let node = usize::from(plan.shape.processes[leader as usize].node);
        let route = plan.shape.peer_routes[node]?;
        let link = |follower| circumstances.request_link(route, leader, follower);
        let reachable_followers = store.member_processes().filter(|follower| {
            *follower != leader
                && circumstances.outage_at(*follower, at).is_none()
                && !circumstances.is_partitioned(link(*follower), at, at)
        });
        let mut followers: Vec<_> = reachable_followers
            .map(|follower| (self.log_growth.last_index(follower, at), follower))
            .collect();
        sort::ascending(&mut followers);
        let (index, follower) =
            *followers.iter().nth_back((store.members() as usize / 2).checked_sub(1)?)?;
        let mean_fsync_secs: f64 =
            settings_at(plan, at).nodes[node].fsync.iter().filter_map(Sampler::mean).sum();
        let round_trip = mean_fsync_secs
            + circumstances.mean_latency(link(follower), at)
            + circumstances.mean_latency(circumstances.request_link(route, follower, leader), at);
        // A replica with an empty log may not be a member yet.
        (index > 0
            && (at - self.log_growth.first_time_beyond(leader, index)?).as_secs()
                > MAX_LAG_ROUND_TRIPS * round_trip)
            .then_some(follower)
    }
}
