//! Explains why a run differs from an earlier one, in slices. Each run is traced once, so the next change needs only one more trace.

use std::collections::VecDeque;

use netsplit_analysis::experiment;
use netsplit_analysis::internal::{Profile, Profiler, explain_change};
use netsplit_base::summary::Summary;
use netsplit_engine::simulation::Progress;
use serde::{Deserialize, Serialize};

use super::Documents;
use super::job::{Job, RunKey};
use super::moves::Update;
use super::past::Recordings;

const KEPT_PROFILES: usize = 4;

/// A request for the reason why two runs differ. It replaces the previous one, and a new run cancels it.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Comparison {
    /// The numbers of both runs, which identify the answer.
    pub id: (u32, u32),
    /// The scenario text and seed of the earlier and of the later run.
    pub runs: [(String, u32); 2],
    /// The ids of the metrics that the reader sees.
    pub focus: Vec<String>,
}

enum Task {
    Run(Job),
    Trace(RunKey, Box<(Profiler, Summary)>),
}

#[derive(Default)]
pub(super) struct Explainer {
    wanted: Option<(Comparison, [RunKey; 2])>,
    /// It outlasts its request, because a drag compares with the same run again and again.
    task: Option<Task>,
    /// The most recently used at the back.
    profiles: VecDeque<(RunKey, Profile)>,
}

impl Explainer {
    pub(super) fn ask(&mut self, comparison: Comparison, documents: &Documents) {
        let keys = comparison
            .runs
            .clone()
            .map(|(text, seed)| RunKey::new(seed, text, documents));
        for key in &keys {
            let index = self.profiles.iter().position(|(own, _)| own == key);
            let used = index.and_then(|index| self.profiles.remove(index));
            self.profiles.extend(used);
        }
        self.task
            .take_if(|(Task::Run(Job { key, .. }) | Task::Trace(key, _))| !keys.contains(key));
        self.wanted = Some((comparison, keys));
    }

    pub(super) fn cancel(&mut self) {
        self.wanted = None;
    }

    pub(super) fn is_idle(&self) -> bool {
        self.wanted.is_none()
    }

    /// Simulates up to `events` events, and returns the explanation once both runs are traced.
    pub(super) fn work(
        &mut self,
        events: u32,
        past: &Recordings,
        documents: &Documents,
    ) -> Option<Update> {
        if let Some(task) = self.task.take() {
            self.task = self.advance(task, events);
            return None;
        }
        let (comparison, keys) = self.wanted.take()?;
        let profile = |key| {
            self.profiles
                .iter()
                .find(|(own, _)| own == key)
                .map(|(_, profile)| profile)
        };
        let missing = match keys.each_ref().map(profile) {
            [Some(before), Some(after)] => {
                return Some(Update::Explained(
                    comparison.id,
                    explain_change(before, after, &comparison.focus),
                ));
            }
            [None, _] => &keys[0],
            [Some(_), None] => &keys[1],
        };
        let start = || {
            Some(Job::start(
                missing.clone(),
                documents.plan(&missing.scenario).ok()?,
            ))
        };
        self.task = Some(Task::Run(past.reuse(missing).or_else(start)?));
        self.wanted = Some((comparison, keys));
        None
    }

    fn advance(&mut self, task: Task, events: u32) -> Option<Task> {
        match task {
            Task::Run(mut job) => Some(match job.advance(events) {
                None => Task::Run(job),
                Some(recording) => {
                    let profiler = Profiler::new(&job.plan, &recording, job.key.seed);
                    Task::Trace(
                        job.key,
                        Box::new((profiler, experiment::judge(&job.plan, &recording))),
                    )
                }
            }),
            Task::Trace(key, mut trace) => {
                if trace.0.advance(events) == Progress::Running {
                    return Some(Task::Trace(key, trace));
                }
                let (profiler, summary) = *trace;
                self.profiles.push_back((key, profiler.finish(summary)));
                if self.profiles.len() > KEPT_PROFILES {
                    self.profiles.pop_front();
                }
                None
            }
        }
    }
}
