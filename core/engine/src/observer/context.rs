//! A run to be measured: its plan, its recording, and data that is derived from them once for all observers.

use std::any::{Any, TypeId};
use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;

use netsplit_base::collections::SortedMap;
use netsplit_base::summary::Line;
use netsplit_base::time::{Instant, Span};
use netsplit_base::topology::NodeShape;

use super::time_axis::{TimeAxis, levels};
use crate::plan::Plan;
use crate::recording::{ClientRequest, Observation, Recording, StoreCall};

/// The evaluation context of a run: its plan, its recording and a cache of [`Derived`] data that all observers share.
pub struct EvaluationContext<'a> {
    /// The resolved scenario that was simulated.
    pub plan: &'a Plan,
    /// The recording of the run.
    pub recording: &'a Recording,
    /// Requests that arrived after this time may not have had time to complete.
    known_until: Instant,
    derived_cache: RefCell<Vec<(TypeId, Rc<dyn Any>)>>,
}

/// Data that is computed from a run once, however many metrics need it.
pub trait Derived: 'static {
    /// Computes the data from a run.
    fn of(facts: &EvaluationContext<'_>) -> Self;
}

impl fmt::Debug for EvaluationContext<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Facts").finish_non_exhaustive()
    }
}

impl<'a> EvaluationContext<'a> {
    /// Creates the evaluation context of a run.
    pub fn new(plan: &'a Plan, recording: &'a Recording) -> Self {
        Self {
            plan,
            recording,
            known_until: measurable_until(recording),
            derived_cache: RefCell::default(),
        }
    }

    /// Derived data of the run, computed on first use.
    pub fn get<T: Derived>(&self) -> Rc<T> {
        let cached_value = self.cached::<T>();
        cached_value.unwrap_or_else(|| {
            // Compute without borrowing the cache, because `T::of` may request other derived values.
            let value = Rc::new(T::of(self));
            let cache_entry: Rc<dyn Any> = value.clone();
            self.derived_cache.borrow_mut().push((TypeId::of::<T>(), cache_entry));
            value
        })
    }

    fn cached<T: Derived>(&self) -> Option<Rc<T>> {
        let cache = self.derived_cache.borrow();
        let mut entries = cache.iter();
        let (_, cached) = entries.find(|(id, _)| *id == TypeId::of::<T>())?;
        Rc::clone(cached).downcast().ok()
    }

    /// The start and end of the measurement window, clamped to the end of the run.
    ///
    /// In a truncated run the window ends earlier still, to exclude the last requests, whose outcomes are unknown.
    pub fn window(&self) -> (Instant, Instant) {
        let (from, to) = self.plan.window;
        let from = from.max(self.recording.measured_from);
        let to = to.min(self.recording.end).min(self.known_until);
        (from, to.max(from))
    }

    /// Length of the measurement window in seconds.
    pub fn seconds(&self) -> f64 {
        let (from, to) = self.window();
        (to - from).as_secs()
    }

    /// Converts a count in the measurement window to a rate per second; `None` if the window is empty.
    pub fn rate(&self, count: u64) -> Option<f64> {
        let seconds = self.seconds();
        (seconds > 0.0).then(|| count as f64 / seconds)
    }

    /// The requests that arrived in the measurement window, in arrival order.
    pub fn measured(&self) -> &'a [ClientRequest] {
        let operations = &self.recording.operations;
        let count_before = |time| operations.partition_point(|operation| operation.arrived < time);
        let (from, to) = self.window();
        &operations[count_before(from)..count_before(to)]
    }

    /// The protocol events that a node's processes recorded, in time order.
    pub fn observations_of(&self, node: &NodeShape) -> impl Iterator<Item = &'a Observation> {
        let recording = self.recording;
        let indices = self.get::<NodeRecordIndex>();
        let node_index = self.plan.shape.processes[node.first as usize].node as usize;
        (0..indices.observations[node_index].len()).map(move |position| {
            &recording.observations[indices.observations[node_index][position] as usize]
        })
    }

    /// Builds one chart line per node, by summing a gauge over the node's processes.
    ///
    /// `samples` pairs each observation with the gauge's new value at the observing process. Values at time zero count as initial values.
    pub fn levels(&self, samples: impl Iterator<Item = (&'a Observation, i64)>) -> Vec<Line> {
        let shape = &self.plan.shape;
        let time_axis = TimeAxis::of(self.recording);
        let mut last_values = vec![0; shape.processes.len()];
        let mut by_node: SortedMap<u16, (i64, Vec<i64>)> = SortedMap::new();
        for (observation, value) in samples {
            let process = observation.process as usize;
            let (initial_value, bin_deltas) = by_node
                .entry(shape.processes[process].node)
                .or_insert_with(|| (0, vec![0; time_axis.bins()]));
            let delta = value - std::mem::replace(&mut last_values[process], value);
            if observation.at == Instant::ZERO {
                *initial_value += delta;
            } else {
                bin_deltas[time_axis.bin_of(observation.at)] += delta;
            }
        }
        let line = |(node, (initial_value, bin_deltas)): (u16, (i64, Vec<i64>))| {
            let label = &shape.topology.nodes[node as usize].label;
            Line::new(label, levels(initial_value, &bin_deltas))
        };
        by_node.into_iter().map(line).collect()
    }

    /// The calls to a store, in the order in which they began.
    pub fn calls_of(&self, store: usize) -> Vec<&'a StoreCall> {
        let indices = self.get::<NodeRecordIndex>();
        let call = |position: &u32| &self.recording.store_calls[*position as usize];
        indices.store_calls[store].iter().map(call).collect()
    }
}

/// The latest arrival time that can be measured. In a truncated run this is the end minus the highest latency, because later arrivals may not have had
/// time to complete. Complete runs (which have a cool-down) and sampled runs (which have already counted those arrivals) have no cutoff.
fn measurable_until(recording: &Recording) -> Instant {
    if recording.truncated.is_none() || recording.sampled > 0 {
        return Instant::NEVER;
    }
    let latencies = recording.operations.iter().filter_map(ClientRequest::latency);
    let max_latency = latencies.max().unwrap_or(Span::ZERO);
    Instant(recording.end.0.saturating_sub(max_latency.0))
}

/// The ratio `part / whole`; `None` if `whole` is 0.
pub fn checked_ratio(part: u64, whole: u64) -> Option<f64> {
    (whole > 0).then(|| part as f64 / whole as f64)
}

/// Indices of the recording's entries, grouped by node, so that a per-node query need not scan the whole recording.
struct NodeRecordIndex {
    observations: Vec<Vec<u32>>,
    store_calls: Vec<Vec<u32>>,
}

impl Derived for NodeRecordIndex {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let shape = &facts.plan.shape;
        let mut index = Self {
            observations: vec![Vec::new(); shape.traits.len()],
            store_calls: vec![Vec::new(); shape.traits.len()],
        };
        for (position, observation) in facts.recording.observations.iter().enumerate() {
            let node = shape.processes[observation.process as usize].node;
            index.observations[node as usize].push(position as u32);
        }
        for (position, call) in facts.recording.store_calls.iter().enumerate() {
            index.store_calls[call.store as usize].push(position as u32);
        }
        index
    }
}
