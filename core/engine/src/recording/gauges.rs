//! The gauges from which a sampled run tells whether asynchronous work keeps up.

use netsplit_base::collections::SortedMap;

/// A number that a process reports.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Gauge {
    /// The events that it has yet to publish or deliver.
    Backlog,
    /// The log entries that it has applied.
    Position,
}

/// The last value of each gauge in each time bin, by process.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Gauges(SortedMap<(u32, Gauge), Vec<u64>>);

impl Gauges {
    pub(super) fn set(&mut self, process: u32, gauge: Gauge, bin: usize, value: u64) {
        let values = self.0.entry((process, gauge)).or_default();
        values.resize(bin + 1, values.last().copied().unwrap_or(0));
        values[bin] = value;
    }

    /// The value of a gauge at the end of a time bin; `None` if the process never reported it.
    pub fn at(&self, process: u32, gauge: Gauge, bin: usize) -> Option<u64> {
        let values = self.0.get(&(process, gauge))?;
        values.get(bin).or(values.last()).copied()
    }
}
