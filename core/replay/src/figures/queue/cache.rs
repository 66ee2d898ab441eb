//! The hottest entries of a cache, reconstructed from its reads, fills and invalidations.

use netsplit_base::panel::Tone;
use netsplit_base::sort;
use netsplit_base::time::{Instant, Span};
use netsplit_base::unit::Unit;
use netsplit_engine::driver::CacheOperation;
use netsplit_engine::observer::{RunSnapshot, TimeAxis};
use netsplit_engine::plan::{Op, Plan, Program, Settings};
use netsplit_engine::recording::{Recording, TraceEvent};
use netsplit_engine::vocabulary::{MessageKind, Observed, ReportName};

use super::attempts::Attempts;
use super::latest::Latest;
use super::{Gate, GateState};
use netsplit_scenario::node_kinds::cache_of;

/// The number of keys that are shown.
const MAX_SHOWN_KEYS: usize = 6;

/// The number of a cache's instances that are indexed. Each takes a pass over the recording.
const MAX_INSTANCES: u32 = 8;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Change {
    Read,
    Filled,
    Invalidated,
    Evicted,
    /// The whole cache is empty.
    Cleared,
}

/// The contents of one instance of a cache.
#[derive(Debug)]
pub(in crate::figures) struct CacheIndex {
    pub node: usize,
    pub process: u32,
    /// The hottest keys, each with its changes in order.
    hot_key_histories: Vec<(u32, Vec<(Instant, Change)>)>,
    /// The time of every lookup, with the cumulative hit count.
    cumulative_hits: Vec<(Instant, u32)>,
}

/// All operations on a cache in order, each with its key.
fn operations(
    plan: &Plan,
    recording: &Recording,
    attempts: &Attempts,
    node: usize,
    process: u32,
) -> Vec<(Instant, u32, Change)> {
    let mut ops = plan.settings[0].nodes[node].handlers.all().flat_map(Program::ops);
    let writes_around = ops.any(|op| matches!(op, Op::Consult(CacheOperation::Drop)));
    let served_accesses = attempts.received_by(process, Instant::NEVER).map(|(_, attempt)| {
        let change = match attempt.kind {
            MessageKind::Read => return (attempt, attempt.arrived, Change::Read),
            MessageKind::Drop => Change::Invalidated,
            _ if writes_around => Change::Invalidated,
            _ => Change::Filled,
        };
        (attempt, attempt.left, change)
    });
    let outbound_attempts = attempts.sent_by(process, Instant::NEVER);
    let origin_reads = outbound_attempts
        .filter(|attempt| attempt.kind == MessageKind::Read && attempt.left <= attempt.ended);
    let mut accesses = Vec::new();
    for (attempt, at, change) in
        served_accesses.chain(origin_reads.map(|attempt| (attempt, attempt.ended, Change::Filled)))
    {
        if let Some(request) = recording.operations.get(attempt.request as usize)
            && attempt.succeeded == Some(true)
        {
            accesses.push((at, request.key, change));
        }
    }
    let empty_report = TraceEvent::Report { process, name: ReportName::Keys, value: 0 };
    let clear_entries = recording.entries.iter().filter(|entry| entry.what == empty_report);
    accesses.extend(clear_entries.map(|entry| (entry.at, 0, Change::Cleared)));
    // The reads are most of the list and already in reverse order, so the sort only has to merge them in.
    let (mut order, non_reads): (Vec<_>, Vec<_>) =
        (0..accesses.len()).partition(|index| accesses[*index].2 == Change::Read);
    order.extend(non_reads);
    sort::by_key(&mut order, |index| (accesses[*index].0, *index));
    order.into_iter().map(|index| accesses[index]).collect()
}

/// The changes of each key, with the evictions that LRU order implies.
fn key_histories(
    accesses: &[(Instant, u32, Change)],
    capacity: u32,
) -> Vec<(u32, Vec<(Instant, Change)>)> {
    let mut histories = Vec::new();
    let mut slot_by_key = Latest::with_capacity(accesses.len());
    let slot_of = |&(_, key, _): &(Instant, u32, Change)| {
        slot_by_key.get((0, key, 0)).unwrap_or_else(|| {
            slot_by_key.insert((0, key, 0), histories.len());
            histories.push((key, Vec::new()));
            histories.len() - 1
        })
    };
    let slots: Vec<_> = accesses.iter().map(slot_of).collect();
    // For each cached key, the position of its last use.
    let mut last_use = vec![None; histories.len()];
    let mut size = 0;
    let mut oldest = 0;
    for (position, &(at, _, change)) in accesses.iter().enumerate() {
        let key_slot = slots[position];
        histories[key_slot].1.push((at, change));
        size -= u32::from(last_use[key_slot].is_some());
        last_use[key_slot] = match change {
            Change::Read => last_use[key_slot].and(Some(position)),
            Change::Filled => Some(position),
            _ => None,
        };
        size += u32::from(last_use[key_slot].is_some());
        let max_size = if change == Change::Cleared { 0 } else { capacity };
        while size > max_size {
            let victim = slots[oldest];
            if last_use[victim].take_if(|last| *last == oldest).is_some() {
                size -= 1;
                let removal = if max_size == 0 { change } else { Change::Evicted };
                histories[victim].1.push((at, removal));
            }
            oldest += 1;
        }
    }
    sort::by_key(&mut histories, |(key, changes)| (u32::MAX - changes.len() as u32, *key));
    histories.truncate(MAX_SHOWN_KEYS);
    for (_, changes) in &mut histories {
        changes.retain(|&(_, change)| change != Change::Read);
    }
    histories.retain(|(_, changes)| changes.iter().any(|&(_, change)| change == Change::Filled));
    histories
}

impl CacheIndex {
    /// Indexes a node's first instances, if it is a cache.
    pub(in crate::figures) fn of_instances(
        plan: &Plan,
        recording: &Recording,
        attempts: &Attempts,
        node: usize,
    ) -> Vec<Self> {
        let shape = &plan.shape.topology.nodes[node];
        let processes = shape.first..shape.first + shape.members().min(MAX_INSTANCES);
        processes
            .filter_map(|process| Self::new(plan, recording, attempts, node, process))
            .collect()
    }

    fn new(
        plan: &Plan,
        recording: &Recording,
        attempts: &Attempts,
        node: usize,
        process: u32,
    ) -> Option<Self> {
        let settings = cache_of(&plan.settings[0].nodes[node])?;
        let mut lookups = Vec::new();
        let mut hits = 0;
        for observation in
            recording.observations.iter().filter(|observation| observation.process == process)
        {
            if let Observed::Lookup { hit } = observation.what {
                hits += u32::from(hit);
                lookups.push((observation.at, hits));
            }
        }
        let keys = if plan.tracing.share < 1.0 {
            Vec::new()
        } else {
            key_histories(&operations(plan, recording, attempts, node, process), settings.capacity)
        };
        Some(Self { node, process, hot_key_histories: keys, cumulative_hits: lookups })
    }

    /// The hit ratio in a time range that ends at an instant.
    fn hit_ratio(&self, at: Instant, range: Span) -> Option<f64> {
        let start = self.cumulative_hits.partition_point(|&(time, _)| time + range <= at);
        let end = self.cumulative_hits.partition_point(|&(time, _)| time <= at);
        let hits_before =
            |count: usize| count.checked_sub(1).map_or(0, |last| self.cumulative_hits[last].1);
        (end > start)
            .then(|| f64::from(hits_before(end) - hits_before(start)) / (end - start) as f64)
    }

    pub(in crate::figures) fn gate_at(
        &self,
        moment: &RunSnapshot<'_>,
        settings: &Settings,
    ) -> Option<Gate> {
        let at = moment.at;
        let cache = cache_of(&settings.nodes[self.node])?;
        let node = &moment.plan.shape.topology.nodes[self.node];
        let entry = |(key, changes): &(u32, Vec<(Instant, Change)>)| {
            let last_change = changes[..changes.partition_point(|&(time, _)| time <= at)].last();
            let (ttl_fraction, state) = match (last_change, cache.ttl) {
                (Some((filled_at, Change::Filled)), Some(ttl)) if at - *filled_at < ttl => {
                    let seconds_left = (ttl - (at - *filled_at)).as_secs();
                    // The jitter of an entry is not recorded, so its TTL is an upper bound.
                    let bound_prefix = if cache.jitter > 0.0 { "\u{2264} " } else { "" };
                    let state = format!("TTL {bound_prefix}{}", Unit::Seconds.print(seconds_left));
                    return (*key, seconds_left / ttl.as_secs(), state);
                }
                (Some((_, Change::Filled)), Some(_)) => (0.0, "expired"),
                (Some((_, Change::Filled)), None) => (1.0, "no expiry"),
                (Some((_, Change::Invalidated)), _) => (0.0, "invalidated"),
                (Some((_, Change::Evicted)), _) => (0.0, "evicted"),
                _ => (0.0, "not cached"),
            };
            (*key, ttl_fraction, state.to_owned())
        };
        let entries = moment.report(self.process, ReportName::Keys).unwrap_or(0);
        let ratio = self.recent_hit_ratio(moment);
        let is_running = moment.condition(self.process).is_running();
        let is_degraded = !is_running || ratio.is_some_and(|ratio| ratio < 0.5);
        Some(Gate {
            title: if node.members() > 1 {
                format!("{}, instance {}", node.label, self.process - node.first + 1)
            } else {
                node.label.clone()
            },
            status: if is_running {
                format!("{entries} of {} entries used", cache.capacity)
            } else {
                moment.status(self.process).word().to_owned()
            },
            effect: match ratio {
                Some(ratio) => format!("hit ratio now {:.0} %", ratio * 100.0),
                None => "no lookups served".to_owned(),
            },
            tone: if is_degraded { Tone::Bad } else { Tone::Plain },
            state: GateState::Entries(self.hot_key_histories.iter().map(entry).collect()),
        })
    }

    /// The hit ratio of recent lookups; `None` if the cache is down or has served none.
    pub(in crate::figures) fn recent_hit_ratio(&self, moment: &RunSnapshot<'_>) -> Option<f64> {
        self.hit_ratio(moment.at, TimeAxis::of(moment.recording).window().scaled(0.25))
            .filter(|_| moment.condition(self.process).is_running())
    }
}
