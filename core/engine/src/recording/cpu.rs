//! CPU usage and throttling of the nodes that have `cpu` settings.

use netsplit_base::time::{Instant, Span};

use super::recorder::{Recorder, overlap_nanos};

/// The CPU usage of all processes of a node.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct CpuSeries {
    /// The CPU usage in each time bin.
    pub bins: Vec<CpuUsage>,
    /// The CPU usage in the measurement window.
    pub window: CpuUsage,
}

/// CPU usage in a time range.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[non_exhaustive]
pub struct CpuUsage {
    /// CPU time that was used.
    pub used: Span,
    /// CPU time that was available to the running processes, given their cores and CPU limits.
    pub available: Span,
    /// Quota periods with a runnable thread (`nr_periods` in `cpu.stat`).
    pub periods: u64,
    /// Quota periods in which a thread had to wait for the next period (`nr_throttled`).
    pub throttled: u64,
}

impl Recorder {
    /// Records that a process of `node` kept `busy` cores busy in a time range, and could have sustained `capacity` cores.
    pub(crate) fn record_cpu_usage(
        &mut self,
        node: u16,
        (from, to): (Instant, Instant),
        busy: u64,
        capacity: f64,
    ) {
        let add_usage = |usage: &mut CpuUsage, time: Span| {
            usage.used = usage.used + time * busy;
            usage.available = usage.available + time.scaled(capacity);
        };
        let series = self.recording.cpus.entry(node).or_default();
        add_usage(&mut series.window, Span(overlap_nanos(self.window, from, to)));
        for (index, from, to) in self.bin_cursor.split_by_bin(from, to) {
            add_usage(series.ensure_bin(index), to - from);
        }
    }

    /// Records that the current quota period of a process of `node` has become active, throttled, or both.
    pub(crate) fn record_cpu_period(
        &mut self,
        node: u16,
        now: Instant,
        (active, throttled): (bool, bool),
    ) {
        if !active && !throttled {
            return;
        }
        let count_period = |usage: &mut CpuUsage| {
            usage.periods += u64::from(active);
            usage.throttled += u64::from(throttled);
        };
        let bin_index = self.bin_cursor.seek(now);
        let is_measured = self.is_in_window(now);
        let series = self.recording.cpus.entry(node).or_default();
        count_period(series.ensure_bin(bin_index));
        if is_measured {
            count_period(&mut series.window);
        }
    }
}

impl CpuSeries {
    fn ensure_bin(&mut self, index: usize) -> &mut CpuUsage {
        if self.bins.len() <= index {
            self.bins.resize(index + 1, CpuUsage::default());
        }
        &mut self.bins[index]
    }
}
