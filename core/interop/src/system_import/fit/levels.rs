//! Groups files into load levels, by their time windows and request rates.

use std::collections::BTreeSet;

use super::graph::group_visits;
use super::load::interarrival_times;
use crate::system_import::traces::{VisitId, Visits};

/// The minimum number of traces for a recording to be a load level. Fewer traces do not measure the rate precisely enough.
const MIN_TRACES: usize = 100;

/// Recordings whose rates differ by less than this factor are one level.
const MIN_RATE_RATIO: f64 = 1.3;

/// The traces recorded at one request rate.
#[derive(Debug)]
pub(crate) struct LoadLevel {
    pub(crate) visits: Visits,
    /// Requests per second, corrected for sampling.
    pub(crate) rate: f64,
}

/// The files of one recording or load level, with the number of requests that their traces represent.
#[derive(Default)]
struct FileGroup {
    files: BTreeSet<u32>,
    trace_count: usize,
    estimated_requests: f64,
    seconds: f64,
}

impl FileGroup {
    fn of(roots: &[VisitId], visits: &Visits, sampling: f64) -> Self {
        let gaps = interarrival_times(roots.iter().map(|root| visits[*root].start).collect());
        let weight =
            |root: &VisitId| 1.0 / visits[*root].sampling_probability.map_or(sampling, f64::from);
        let total_weight: f64 = roots.iter().map(weight).sum();
        Self {
            files: roots.iter().map(|root| visits[*root].file_index).collect(),
            trace_count: roots.len(),
            estimated_requests: total_weight * gaps.len() as f64 / roots.len() as f64,
            seconds: gaps.iter().sum::<u64>() as f64 / 1e9,
        }
    }

    fn rate(&self) -> f64 {
        self.estimated_requests / self.seconds
    }
}

/// Returns the load levels in ascending order, and the number of traces that belong to no level. Never returns exactly one level.
pub(super) fn split_by_load(visits: &Visits, sampling: f64) -> (Vec<LoadLevel>, usize) {
    let recordings = roots_by_recording(visits).into_iter();
    let (mut recordings, short_recordings): (Vec<_>, Vec<_>) = recordings
        .map(|roots| FileGroup::of(&roots, visits, sampling))
        .partition(|files| files.trace_count >= MIN_TRACES && files.seconds > 0.0);
    recordings.sort_by(|left, right| left.rate().total_cmp(&right.rate()));
    let mut levels: Vec<FileGroup> = Vec::new();
    for recording in recordings {
        match levels.last_mut() {
            Some(level) if recording.rate() < MIN_RATE_RATIO * level.rate() => {
                level.files.extend(recording.files);
                level.estimated_requests += recording.estimated_requests;
                level.seconds += recording.seconds;
            }
            _ => levels.push(recording),
        }
    }
    let omitted_traces: usize = short_recordings.iter().map(|files| files.trace_count).sum();
    if levels.len() < 2 || 4 * omitted_traces > visits.roots().count() {
        return (Vec::new(), 0);
    }
    let level =
        |files: &FileGroup| LoadLevel { visits: visits.of_files(&files.files), rate: files.rate() };
    (levels.iter().map(level).collect(), omitted_traces)
}

/// The root visits of each recording. Files belong to the same recording if their time windows mostly overlap.
fn roots_by_recording(visits: &Visits) -> Vec<Vec<VisitId>> {
    let window = |roots: Vec<VisitId>| {
        let starts = || roots.iter().map(|root| visits[*root].start);
        let [from, to] = [starts().min(), starts().max()].map(Option::unwrap_or_default);
        (from, to, roots)
    };
    let files = group_visits(visits.roots().map(|(id, root)| (id, root.file_index)));
    let mut files: Vec<_> = files.into_values().map(window).collect();
    files.sort_unstable();
    let mut recordings: Vec<(u64, u64, Vec<VisitId>)> = Vec::new();
    for (from, to, roots) in files {
        match recordings.last_mut() {
            Some((start, end, recording_roots))
                if from <= *end && *end - from >= (to - from).min(*end - *start) / 2 =>
            {
                *end = to.max(*end);
                recording_roots.extend(roots);
            }
            _ => recordings.push((from, to, roots)),
        }
    }
    recordings.into_iter().map(|(_, _, roots)| roots).collect()
}
