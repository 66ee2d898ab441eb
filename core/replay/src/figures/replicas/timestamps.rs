//! Derives the timestamps that last-write-wins compares, which the recording lacks, from the clocks of the replicas.

use netsplit_base::collections::SortedMap;
use netsplit_base::sort;
use netsplit_base::time::Instant;
use netsplit_engine::kernel::Effect;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, Recording};
use netsplit_engine::vocabulary::Observed;
use netsplit_machines::replication::multi_leader::{Conflicts, MultiLeaderSettings};

/// The timestamp of a write.
#[derive(Clone, Copy, Debug)]
struct Timestamp {
    seconds: f64,
    /// True if a hybrid clock has taken it from an applied write. A write that still waited for the disk may have raised it further.
    is_inherited: bool,
    /// True if the replica had applied a write from the future of its own clock.
    is_clock_behind: bool,
}

/// The timestamps of a store's writes, by value and process.
#[derive(Debug)]
pub(super) struct Timestamps(SortedMap<(u32, u32), Timestamp>);

impl Timestamps {
    /// Empty unless timestamps decide, and depend only on what the recording holds.
    pub(super) fn new(
        (plan, recording): (&Plan, &Recording),
        observations: &[&Observation],
        first_process: u32,
        settings: MultiLeaderSettings,
    ) -> Self {
        let mut stamps = SortedMap::new();
        if settings.conflicts != Conflicts::LastWriteWins
            || settings.sessions
            || settings.hybrid_clock && settings.causal
        {
            return Self(stamps);
        }
        let clocks = WallClocks::new(plan, recording);
        let mut latest = vec![f64::MIN; plan.shape.processes.len()];
        for seen in observations {
            let latest = &mut latest[seen.process as usize];
            let write = match seen.what {
                Observed::Written { value, .. } => {
                    let reading = clocks.reading(seen.process, seen.at);
                    let is_clock_behind = *latest > reading;
                    let is_inherited = settings.hybrid_clock && is_clock_behind;
                    let seconds = if is_inherited { *latest } else { reading };
                    stamps.insert(
                        (value, seen.process),
                        Timestamp { seconds, is_inherited, is_clock_behind },
                    );
                    (value, seen.process)
                }
                Observed::Merged { value, replica, .. } => {
                    (value, first_process + u32::from(replica))
                }
                _ => continue,
            };
            *latest = stamps.get(&write).map_or(*latest, |stamp| latest.max(stamp.seconds));
        }
        Self(stamps)
    }

    /// True if a process wrote a value while its clock was behind a timestamp that it had seen.
    pub(super) fn is_clock_behind(&self, process: u32, value: u32) -> bool {
        self.0.get(&(value, process)).is_some_and(|stamp| stamp.is_clock_behind)
    }

    /// The timestamp that a process has given to a value, such as `timestamp 7.420 s`.
    pub(super) fn text(&self, process: u32, value: u32) -> Option<String> {
        let Timestamp { seconds, is_inherited, .. } = self.0.get(&(value, process))?;
        Some(format!("timestamp {}{seconds:.3} s", if *is_inherited { "\u{2248} " } else { "" }))
    }
}

/// From each instant on, the offset in seconds and the rate of every process's clock.
struct WallClocks(Vec<(Instant, Vec<(f64, f64)>)>);

impl WallClocks {
    fn new(plan: &Plan, recording: &Recording) -> Self {
        let faults =
            plan.faults.iter().filter(|fault| matches!(fault.effect, Some(Effect::Clock { .. })));
        let mut times: Vec<_> = faults.flat_map(|fault| [fault.from, fault.to]).collect();
        sort::ascending(&mut times);
        let clocks_from = |at| {
            let is_active =
                |fault: usize| (plan.faults[fault].from..plan.faults[fault].to).contains(&at);
            let processes = plan.conditions(is_active, &recording.resolved_targets).processes;
            (
                at,
                processes
                    .iter()
                    .map(|state| (state.clock_offset as f64 / 1e9, state.clock_rate))
                    .collect(),
            )
        };
        Self(times.into_iter().map(clocks_from).collect())
    }

    /// The reading of a clock, in seconds. Its drift outlasts the fault.
    fn reading(&self, process: u32, at: Instant) -> f64 {
        let past = &self.0[..self.0.partition_point(|(from, _)| *from <= at)];
        let offset = past.last().map_or(0.0, |(_, clocks)| clocks[process as usize].0);
        let ends = past.iter().skip(1).map(|(from, _)| *from).chain([at]);
        let drifts = past.iter().zip(ends).map(|((from, clocks), to)| {
            (to - *from).as_secs() * (clocks[process as usize].1 - 1.0)
        });
        at.as_secs() + offset + drifts.sum::<f64>()
    }
}
