//! How far the followers of a store are behind its leader.

use netsplit_base::summary::{Line, Polarity};
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{
    ChartDefinition, Derived, DisplayPriority, EvaluationContext, MetricDefinition, Observer,
    TimeAxis, no_note, quantiles,
};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Observation;
use netsplit_engine::vocabulary::{Observed, ReplicaRole};
use netsplit_machines::replication::leader_follower::LeaderFollowerSettings;

use crate::censoring::censoring_time;

/// The observer of leader-follower stores.
pub(in crate::stores) const LEADER_FOLLOWER: Observer = Observer {
    metrics: &[MetricDefinition {
        id: "replication_lag",
        name: "Replication lag",
        unit: Unit::Seconds,
        better: Polarity::Lower,
        shown: DisplayPriority::Later,
        line: Some(("lag", "longest")),
        text: "Replication lag (p99): the time from the leader applying a log entry until a follower applies it, in the measurement window. With semi-synchronous or synchronous replication, writes wait for the followers, so network delay appears as write latency rather than replication lag. If a follower applies a log entry before the leader does, the replication lag for that entry counts as 0. If a follower never applies a log entry, that entry's replication lag is measured until the run ends. Log entries written while a follower was down do not count towards that follower's replication lag.",
        applies: has_leader_follower_store,
        measure: |facts| {
            let (from, to) = facts.window();
            let is_measured = |lag: &&Lag| (from..to).contains(&lag.leader_applied);
            let lags = facts.get::<Lags>();
            let end = facts.recording.end;
            let cut_off = censoring_time(facts);
            let span = |lag: &Lag| {
                if lag.follower_applied == end {
                    cut_off - lag.leader_applied
                } else {
                    lag.duration()
                }
            };
            let mut lag_durations: Vec<_> = lags.0.iter().filter(is_measured).map(span).collect();
            let [p99] = quantiles(&mut lag_durations, [0.99]);
            p99.map(Span::as_secs)
        },
        note: no_note,
    }],
    charts: &[ChartDefinition {
        id: "lag",
        title: "Replication lag",
        unit: Unit::Seconds,
        applies: has_leader_follower_store,
        lines: lag_chart_lines,
    }],
    ..Observer::NONE
};

fn leader_follower_stores(plan: &Plan) -> impl Iterator<Item = &NodeShape> {
    let stores = plan.nodes_with::<LeaderFollowerSettings>();
    stores.map(|(node, _)| node)
}

fn has_leader_follower_store(plan: &Plan) -> bool {
    leader_follower_stores(plan).next().is_some()
}

/// The replication lag of one entry at one follower.
#[derive(Clone, Copy)]
struct Lag {
    /// When the leader applied the entry.
    leader_applied: Instant,
    /// When the follower applied the entry, or the end of the run if it never did.
    follower_applied: Instant,
}

impl Lag {
    fn duration(&self) -> Span {
        self.follower_applied - self.leader_applied
    }
}

/// The lag of every entry at every follower.
struct Lags(Vec<Lag>);

impl Derived for Lags {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut lags = Vec::new();
        for store in leader_follower_stores(facts.plan) {
            let mut tracker = LagTracker::new(store);
            for observation in facts.observations_of(store) {
                tracker.observe(observation, &mut lags);
            }
            tracker.add_unapplied_entries(facts.recording.end, &mut lags);
        }
        Self(lags)
    }
}

/// The state of a store's replicas, updated with each observation.
struct LagTracker {
    first_process: u32,
    /// The current leader.
    leader: Option<usize>,
    /// The time at which the leader applied each entry, by index from 1.
    leader_applied: Vec<Instant>,
    followers: Vec<Follower>,
}

/// The latest observed state of a replica.
#[derive(Clone, Copy, Default)]
struct Follower {
    /// The last applied index.
    applied_index: u32,
    /// The replica's current term.
    term: u32,
    /// When the replica started; `NEVER` while it is down.
    started_at: Instant,
}

impl LagTracker {
    fn new(store: &NodeShape) -> Self {
        Self {
            first_process: store.first,
            leader: None,
            leader_applied: Vec::new(),
            followers: vec![Follower::default(); store.members() as usize],
        }
    }

    fn observe(&mut self, observation: &Observation, lags: &mut Vec<Lag>) {
        let replica = (observation.process - self.first_process) as usize;
        let Some(state) = self.followers.get_mut(replica) else {
            return;
        };
        match observation.what {
            Observed::Became { role, term } => {
                state.term = term;
                if state.started_at == Instant::NEVER {
                    state.started_at = observation.at;
                }
                if role == ReplicaRole::Leader {
                    self.leader = Some(replica);
                    self.leader_applied.truncate(state.applied_index as usize);
                }
            }
            Observed::Applied { index } => {
                let previous_index = std::mem::replace(&mut state.applied_index, index);
                if self.leader == Some(replica) {
                    self.apply_at_leader(replica, index, observation.at, lags);
                } else {
                    let started_at = state.started_at;
                    lags.extend(self.lags_between(
                        previous_index,
                        index,
                        started_at,
                        observation.at,
                    ));
                }
            }
            Observed::Crashed { .. } => {
                let crashed_state = Follower { started_at: Instant::NEVER, ..Follower::default() };
                let Follower { applied_index: applied, started_at: since, .. } =
                    std::mem::replace(state, crashed_state);
                // For entries that the follower had not applied, the lag is measured up to the crash.
                if self.leader != Some(replica) {
                    lags.extend(self.lags_between(applied, u32::MAX, since, observation.at));
                }
            }
            _ => {}
        }
    }

    /// Records that the leader applied its log up to `index`. Followers that have already applied these entries have zero lag.
    fn apply_at_leader(&mut self, leader: usize, index: u32, now: Instant, lags: &mut Vec<Lag>) {
        let previous_index = self.leader_applied.len() as u32;
        self.leader_applied.resize(index as usize, now);
        let term = self.followers[leader].term;
        for (replica, follower) in self.followers.iter().enumerate() {
            if replica != leader && follower.term == term {
                lags.extend(self.lags_between(
                    previous_index,
                    follower.applied_index,
                    follower.started_at,
                    now,
                ));
            }
        }
    }

    /// The lags of entries `from + 1..=to`, which a follower applies at `now`. Entries that the leader applied before `since` are skipped.
    fn lags_between(&self, from: u32, to: u32, since: Instant, now: Instant) -> Vec<Lag> {
        let to = self.leader_applied.len().min(to as usize);
        let apply_times = self.leader_applied.get(from as usize..to).unwrap_or_default();
        let recent_entries =
            apply_times[apply_times.partition_point(|applied_at| *applied_at < since)..].iter();
        let lag = |applied_at: &Instant| Lag { leader_applied: *applied_at, follower_applied: now };
        recent_entries.map(lag).collect()
    }

    /// Adds the entries that followers have not applied when the run ends.
    fn add_unapplied_entries(&self, end: Instant, lags: &mut Vec<Lag>) {
        let followers = self.followers.iter().enumerate();
        for (_, follower) in followers.filter(|(replica, _)| Some(*replica) != self.leader) {
            lags.extend(self.lags_between(
                follower.applied_index,
                u32::MAX,
                follower.started_at,
                end,
            ));
        }
    }
}

/// The maximum lag of the entries that followers applied in each window.
fn lag_chart_lines(facts: &EvaluationContext<'_>) -> Vec<Line> {
    let course = TimeAxis::of(facts.recording);
    let lags = facts.get::<Lags>();
    let mut max_lag_by_bin = vec![None; course.bins()];
    for lag in &lags.0 {
        let bin_max_lag = &mut max_lag_by_bin[course.bin_of(lag.follower_applied)];
        *bin_max_lag = (*bin_max_lag).max(Some(lag.duration()));
    }
    let max_lag_at = |moment| {
        let window_max_lag = max_lag_by_bin[course.bins_before(moment)].iter().flatten().max();
        window_max_lag.map_or(f64::NAN, |lag| lag.as_secs())
    };
    vec![Line::new("longest", course.moments().map(max_lag_at).collect())]
}
