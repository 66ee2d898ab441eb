//! The results of recent and prefetched runs.
//!
//! The cache holds the data for the page's first render (tens of kilobytes), but not the recording (megabytes). Runs are deterministic, so the session
//! can recreate the recording when a request needs it.
//!
//! An entry holds the summary and the frame at the playback cursor, keyed by scenario text and seed. The least recently used entries are evicted when
//! the size exceeds [`CAPACITY_BYTES`]. A run that the wall-clock limit truncated is not reproducible, and is never cached.

use std::collections::VecDeque;
use std::sync::Arc;

use netsplit_base::frame::Frame;
use netsplit_base::internal::Caveat;
use netsplit_base::summary::{Summary, Verdict};
use netsplit_base::time::Instant;
use netsplit_engine::internal::PlanOptions;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::Recording;
use netsplit_model::evaluation;
use netsplit_model::figures::{self, Figure, FigureName};
use netsplit_model::internal::{evaluate, is_incident_metric, skip_fault_free_run};
use netsplit_model::replay::{Replay, narration};

use super::job::RunKey;
use super::{Reply, Response};

/// The limit on the estimated total size of the entries, in bytes.
const CAPACITY_BYTES: usize = 16_000_000;

/// Estimated bytes of an entry's metrics, verdicts and figure.
const ENTRY_BYTES: usize = 32_000;

/// Estimated bytes of a process, link, message or timeline span.
const ITEM_BYTES: usize = 128;

/// The cursor and the figure that a result is drawn for.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct View {
    pub(super) at: Instant,
    /// Id or family of the figure.
    pub(super) figure: String,
}

/// The cached results that can serve a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum MatchMode {
    /// Only results for the current cursor and figure.
    SameView,
    /// Results for any cursor and figure, which do not affect the metrics.
    AnyView,
}

/// The response to a run request, without the run's number.
#[derive(Clone, Debug, Default)]
pub(super) struct RunResult {
    pub(super) summary: Summary,
    pub(super) caveats: Vec<Caveat>,
    view: View,
    /// The values of the summary's charts.
    chart_values: Vec<f64>,
    frame: Frame,
    figure: Option<Figure>,
    figure_names: Vec<FigureName>,
}

impl RunResult {
    pub(super) fn of(plan: &Arc<Plan>, recording: &Arc<Recording>, view: &View) -> Self {
        let (facts, options) = (Facts::new(plan, recording), PlanOptions::of(&plan.settings[0]));
        // Incident metrics need a second, fault-free run, which would halve the update rate while a slider is dragged.
        if options.is_lab && !options.shown_metrics.iter().any(|id| is_incident_metric(id)) {
            skip_fault_free_run(&facts);
        }
        let (mut summary, caveats) = evaluate(&facts);
        narration::add(&mut summary, plan, recording);
        add_inapplicable_verdicts(&mut summary);
        let (frame, figure) =
            Replay::first_frame_and_figure(plan, recording, view.at, &view.figure);
        Self {
            chart_values: summary.detach(),
            summary,
            caveats,
            view: view.clone(),
            frame,
            figure,
            figure_names: figures::names(plan),
        }
    }

    /// The replies to send for this result: the figure, if the page shows it, and then the summary.
    pub(super) fn replies(self, run: u32, view: &View) -> impl Iterator<Item = Reply> + use<> {
        let figure = self.figure.filter(|_| self.view.figure == view.figure).map(|figure| {
            Response::Figure { run, names: self.figure_names, figure: Some(Box::new(figure)) }
        });
        let summary_reply = Reply {
            answer: Response::Ran { run, summary: Box::new(self.summary), frame: self.frame },
            bulk: self.chart_values,
        };
        figure.map(Reply::from).into_iter().chain([summary_reply])
    }

    fn estimated_bytes(&self) -> usize {
        let topology = &self.summary.topology;
        let timelines = self.summary.state_timelines.iter();
        let rows = timelines.flat_map(|timeline| &timeline.rows);
        let spans: usize = rows.map(|row| row.spans.len()).sum();
        let item_count =
            topology.processes.len() + topology.links.len() + self.frame.messages.len() + spans;
        ENTRY_BYTES + item_count * ITEM_BYTES + size_of_val(self.chart_values.as_slice())
    }
}

/// Adds a verdict for each check that an SLO requires but that does not apply to the scenario, so that the page can show the check's name.
fn add_inapplicable_verdicts(summary: &mut Summary) {
    for slo in &summary.objectives {
        let check = evaluation::verdicts()
            .find(|check| netsplit_base::internal::names_verdict(&slo.want, check.id));
        if let Some(check) = check.filter(|check| summary.verdict(check.id).is_none()) {
            summary.verdicts.push(Verdict {
                id: check.id.to_owned(),
                name: check.name.to_owned(),
                holds: slo.holds,
                says: slo.says.clone(),
                evidence: None,
            });
        }
    }
}

struct Entry {
    key: RunKey,
    result: RunResult,
    estimated_bytes: usize,
}

/// An LRU cache of results, the most recently used at the back.
#[derive(Default)]
pub(super) struct ResultCache(VecDeque<Entry>);

impl ResultCache {
    /// Looks a result up and marks it as recently used.
    pub(super) fn get(
        &mut self,
        key: &RunKey,
        view: &View,
        match_mode: MatchMode,
    ) -> Option<&RunResult> {
        let matches = |entry: &Entry| {
            (match_mode == MatchMode::AnyView || entry.result.view == *view) && entry.key == *key
        };
        let index = self.0.iter().position(matches)?;
        let entry = self.0.remove(index)?;
        self.0.push_back(entry);
        self.0.back().map(|entry| &entry.result)
    }

    /// Stores a result, replacing any result of the same run, and evicts the least recently used entries until the cache fits its capacity.
    pub(super) fn insert(&mut self, key: RunKey, result: RunResult) {
        let bytes = key.size_bytes() + result.estimated_bytes();
        if bytes > CAPACITY_BYTES {
            return;
        }
        self.0.retain(|entry| entry.key != key);
        self.0.push_back(Entry { key, result, estimated_bytes: bytes });
        while self.0.iter().map(|entry| entry.estimated_bytes).sum::<usize>() > CAPACITY_BYTES {
            self.0.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::Documents;

    fn key_for_seed(seed: u32) -> RunKey {
        RunKey::new(seed, "{}".to_owned(), &Documents::default())
    }

    fn insert(cache: &mut ResultCache, seed: u32, bytes: usize) {
        let result = RunResult { chart_values: vec![0.0; bytes / 8], ..RunResult::default() };
        cache.insert(key_for_seed(seed), result);
    }

    fn cached_seeds(cache: &ResultCache) -> Vec<u32> {
        cache.0.iter().map(|entry| entry.key.seed).collect()
    }

    #[test]
    fn the_least_recently_used_entry_is_evicted() {
        let mut cache = ResultCache::default();
        for seed in 1..=3 {
            insert(&mut cache, seed, CAPACITY_BYTES / 4);
        }
        assert!(cache.get(&key_for_seed(1), &View::default(), MatchMode::SameView).is_some());
        insert(&mut cache, 4, CAPACITY_BYTES / 4);
        assert_eq!(cached_seeds(&cache), [3, 1, 4]);
        insert(&mut cache, 5, CAPACITY_BYTES);
        assert_eq!(cached_seeds(&cache), [3, 1, 4], "an oversized result is skipped");
    }

    #[test]
    fn a_hit_needs_the_same_scenario_seed_cursor_and_figure() {
        let mut cache = ResultCache::default();
        insert(&mut cache, 1, 0);
        let view = |at, figure: &str| View { at: Instant(at), figure: figure.to_owned() };
        let edited_key = RunKey::new(1, "{\"v\":1}".to_owned(), &Documents::default());
        assert!(cache.get(&edited_key, &view(0, ""), MatchMode::SameView).is_none());
        assert!(cache.get(&key_for_seed(2), &view(0, ""), MatchMode::SameView).is_none());
        assert!(cache.get(&key_for_seed(1), &view(1, ""), MatchMode::SameView).is_none());
        assert!(cache.get(&key_for_seed(1), &view(0, "queue"), MatchMode::SameView).is_none());
        assert!(cache.get(&key_for_seed(1), &view(0, ""), MatchMode::SameView).is_some());
        assert!(cache.get(&key_for_seed(1), &view(1, "queue"), MatchMode::AnyView).is_some());
        assert!(cache.get(&key_for_seed(2), &view(0, ""), MatchMode::AnyView).is_none());
    }
}
