//! Records the busy and queued requests of each process over time.

use netsplit_base::time::{Instant, Span};

use super::{NodeQueue, ProcessLoad, Recorder, overlap_nanos};
use crate::recording::TraceEvent;

impl Recorder {
    /// Records the new numbers of busy and queued requests of a process.
    #[inline]
    pub(crate) fn load(&mut self, now: Instant, process: u32, busy: u32, queued: u32) {
        self.record_thread_load(now, process, busy, queued, busy);
    }

    /// Like [`Self::load`], but only `slots` of the busy requests hold a thread.
    #[inline]
    pub(crate) fn record_thread_load(
        &mut self,
        now: Instant,
        process: u32,
        busy: u32,
        queued: u32,
        slots: u32,
    ) {
        let load = &mut self.loads[process as usize];
        let old_load = *load;
        let has_changed = (old_load.busy, old_load.queued) != (busy, queued);
        if !has_changed && old_load.busy_threads == slots {
            return;
        }
        let has_interval_passed = |last_traced| now - last_traced >= self.load_gap;
        let should_trace = has_changed && old_load.last_traced.is_none_or(has_interval_passed);
        *load = ProcessLoad {
            since: now,
            busy,
            queued,
            busy_threads: slots,
            last_traced: if should_trace { Some(now) } else { old_load.last_traced },
        };
        self.accumulate_load(now, process, old_load);
        if old_load.queued != queued {
            self.update_queue_length(now, process, old_load.queued, queued);
        }
        if should_trace {
            self.trace(now, TraceEvent::Load { process, busy, queued });
        }
    }

    /// The time that the threads of a process have been busy since the start of the run.
    pub(crate) fn busy_thread_time(&self, now: Instant, process: u32) -> Span {
        let load = self.loads[process as usize];
        let bins = self.recording.processes[process as usize].bins.iter();
        Span(bins.map(|bin| bin.slot_area).sum())
            + (now - load.since) * u64::from(load.busy_threads)
    }

    /// Adds a period of constant load, ending now, to the time series.
    #[inline(always)]
    pub(super) fn accumulate_load(&mut self, now: Instant, process: u32, load: ProcessLoad) {
        if load.since == now || load.busy + load.queued == 0 {
            return;
        }
        if let Some(tracker) = self.exhaustion_trackers.get_mut(process as usize) {
            tracker.add_load(load.since, now, load.busy_threads);
        }
        let index = self.bin_cursor.seek(now);
        if self.bin_cursor.fits_current_bin(load.since) {
            let series = &mut self.recording.processes[process as usize];
            series.add_load(index, now - load.since, load.busy, load.queued, load.busy_threads);
        } else {
            self.split_over_bins(now, process, load);
        }
    }

    /// Adds a period of constant load to each time bin that it overlaps. Bins that partly overlap the measurement window update the window totals
    /// here. [`Self::close`] adds the bins that are fully inside.
    #[cold]
    fn split_over_bins(&mut self, now: Instant, process: u32, load: ProcessLoad) {
        let node = self.node_by_process[process as usize];
        let window = &mut self.recording.windows[node as usize];
        let series = &mut self.recording.processes[process as usize];
        for (index, from, to) in self.bin_cursor.split_by_bin(load.since, now) {
            series.add_load(index, to - from, load.busy, load.queued, load.busy_threads);
            if !self.bin_cursor.measured_bins().contains(&index) {
                let nanos_in_window = u128::from(overlap_nanos(self.window, from, to));
                window.busy_area += nanos_in_window * u128::from(load.busy);
                window.slot_area += nanos_in_window * u128::from(load.busy_threads);
                window.queue_area += nanos_in_window * u128::from(load.queued);
            }
        }
    }

    /// Updates a node's total queue length when the queue of one process changes.
    pub(super) fn update_queue_length(
        &mut self,
        now: Instant,
        process: u32,
        old_len: u32,
        new_len: u32,
    ) {
        let series = &mut self.recording.processes[process as usize];
        series.peak_queue = series.peak_queue.max(new_len);
        let node = self.node_by_process[process as usize] as usize;
        let NodeQueue { since, length } = self.queues[node];
        if overlap_nanos(self.window, since, now) > 0 {
            let window = &mut self.recording.windows[node];
            window.queue_max = window.queue_max.max(length);
        }
        self.queues[node] = NodeQueue { since: now, length: length - old_len + new_len };
    }
}
