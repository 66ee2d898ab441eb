//! Keeps a store within its memory limits.

use netsplit_scenario::evaluation::harm_list::Work;

use super::{RunKey, RunStore, StoredRun};

/// Estimated bytes of a run's metrics, verdicts and figure.
const RESULT_BYTES: usize = 32_000;

/// Estimated bytes of a process, link, message or timeline span.
const ITEM_BYTES: usize = 128;

impl StoredRun {
    fn result_bytes(&self) -> usize {
        let flows = self.outcome.iter().flat_map(|outcome| outcome.harms().flows.values());
        let work_bytes = flows.map(|flow| flow.work.len()).sum::<usize>() * size_of::<Work>();
        let Some(summary) = &self.summary else {
            return RESULT_BYTES + work_bytes;
        };
        let rows = summary.state_timelines.iter().flat_map(|timeline| &timeline.rows);
        let items = rows.map(|row| row.spans.len()).sum::<usize>()
            + summary.topology.processes.len()
            + summary.topology.links.len()
            + self.picture.as_ref().map_or(0, |picture| picture.frame.messages.len());
        let lines = summary.charts.iter().flat_map(|chart| &chart.lines);
        let chart_bytes: usize = lines.map(|line| size_of_val(line.values.as_slice())).sum();
        RESULT_BYTES + items * ITEM_BYTES + chart_bytes + work_bytes
    }
}

impl RunStore {
    pub(super) fn trim(&mut self) {
        let drop_recording = |run: &mut StoredRun| run.recorded = None;
        self.evict(Self::MAX_RECORDINGS, |_, run| run.recorded.is_some().into(), drop_recording);
        self.evict(
            Self::MAX_RECORDING_BYTES,
            |_, run| run.recorded.as_ref().map_or(0, |recorded| recorded.recording.memory()),
            drop_recording,
        );
        self.evict(
            Self::MAX_PROFILES,
            |_, run| run.profile.is_some().into(),
            |run| run.profile = None,
        );
        self.evict(
            Self::MAX_RESULT_BYTES,
            |key, run| (key.scenario.json.len() + run.result_bytes()) as u64,
            |run| *run = StoredRun::default(),
        );
        self.runs.retain(|(_, run)| {
            run.answers.is_some()
                || run.outcome.is_some()
                || run.measured.is_some()
                || run.recorded.is_some()
        });
    }

    /// Releases one part of the least recently used runs, until that part's total size is within `limit`.
    fn evict(
        &mut self,
        limit: u64,
        size: fn(&RunKey, &StoredRun) -> u64,
        release: fn(&mut StoredRun),
    ) {
        let mut total: u64 = self.runs.iter().map(|(key, run)| size(key, run)).sum();
        let older_count = self.runs.len().saturating_sub(1);
        for (key, run) in &mut self.runs[..older_count] {
            if total > limit && self.pinned.as_ref() != Some(key) {
                total -= size(key, run);
                release(run);
            }
        }
    }
}
