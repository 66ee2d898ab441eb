//! Profiles only some results of a run. The rerun ends soon after their last witness, and does not start if the recording has their causes.

use std::sync::Arc;

use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::Summary;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::simulation::Progress;
use netsplit_engine::vocabulary::Outcome;
use netsplit_scenario::cause::Harm;
use netsplit_scenario::runner::Run;

use super::super::chain::RECOVERY_VERDICT;
use super::super::latency::{LatencyBand, TRACES_PER_PERCENTILE};
use super::{
    MAX_WITNESSES, Profile, Profiler, Selection, sample_parts, stalled_request, stratified_sample,
    untraced_witnesses,
};
use crate::experiment::Tracer;

/// The number of traced requests. A main cause needs fewer than a comparison of two runs.
const SAMPLE_SIZE: usize = 100;

/// The number of requests that are traced to find what holds the threads of a node.
const MAX_THREAD_HOLDERS: usize = 3000;

/// The number of events between checks for the end of the rerun.
const EVENTS_PER_SLICE: u32 = 200;

impl Profile {
    /// A profile that can diagnose the metrics and verdicts `ids`; `None` if that means repeating more than about `max_events` events,
    /// or if it is cancelled.
    pub(crate) fn of_results(
        run: &Run,
        seed: u32,
        ids: &[String],
        max_events: f64,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Option<Self> {
        let tracer = Tracer::rerun(&run.plan, &run.recording, seed);
        let mut profiler = FocusedProfiler::new(run, tracer, ids, max_events)?;
        while profiler.advance(EVENTS_PER_SLICE) == Progress::Running {
            if is_cancelled() {
                return None;
            }
        }
        Some(profiler.finish().0)
    }
}

/// The traced rerun for some results of a run. Its profile does not depend on the slices in which it advances.
pub(crate) struct FocusedProfiler {
    profiler: Profiler,
    /// The fraction of the run that those results need.
    fraction: f64,
    /// The selection of [`Profiler::new`], if the same rerun serves it too.
    whole_run: Option<Selection>,
}

impl FocusedProfiler {
    /// Prepares the rerun for the metrics and verdicts `ids`; `None` if it has more than about `max_events` events.
    pub(crate) fn new(run: &Run, tracer: Tracer, ids: &[String], max_events: f64) -> Option<Self> {
        let mut selection = Selection::untraced(run, ids);
        let (followed, end) = selection.select_requests(run, ids);
        let fraction = end.as_secs() / run.recording.end.as_secs();
        if fraction.min(1.0) * run.recording.events as f64 > max_events {
            return None;
        }
        let profiler = Profiler::of(Selection { followed, ..selection }, tracer);
        Some(Self { profiler, fraction, whole_run: None })
    }

    /// Also profiles the whole run.
    pub(crate) fn with_whole_run(mut self) -> Self {
        let Selection { plan, recording, summary, .. } = &self.profiler.selection;
        let whole_run = Selection::of_whole_run(plan, recording, summary.clone());
        self.profiler.tracer = self.profiler.tracer.following(&whole_run.followed);
        Self { whole_run: Some(whole_run), ..self }
    }

    /// Simulates about `events` events.
    pub(crate) fn advance(&mut self, events: u32) -> Progress {
        let is_running = (0..events.div_ceil(EVENTS_PER_SLICE)).all(|_| {
            (self.whole_run.is_some() || self.profiler.tracer.progress() <= self.fraction)
                && self.profiler.advance(EVENTS_PER_SLICE) == Progress::Running
        });
        if is_running { Progress::Running } else { Progress::Ended }
    }

    /// The profile of the results and that of the whole run, once the rerun has ended.
    pub(crate) fn finish(self) -> (Profile, Option<Profile>) {
        let Profiler { selection, tracer } = self.profiler;
        let trace = tracer.finish();
        let end = Instant::ZERO + selection.plan.duration.scaled(self.fraction.min(1.0));
        (
            selection.profile(&trace, end),
            self.whole_run.map(|it| it.profile(&trace, Instant::NEVER)),
        )
    }
}

impl Selection {
    /// A selection with the harms that may explain `ids`, which follows no request yet.
    fn untraced(run: &Run, ids: &[String]) -> Self {
        let facts = EvaluationContext::new(&run.plan, &run.recording);
        let mut harms = Vec::new();
        let has_verdict = ids.iter().any(|id| run.summary.verdict(id).is_some());
        for harm in Harm::ALL {
            let may_violate = has_verdict
                && (harm < Harm::Failures || harm == Harm::InDoubt)
                && harm.metric().is_none_or(|id| run.summary.metric(id).is_some());
            if may_violate || ids.iter().any(|id| harms_of(id).contains(&harm)) {
                let parts = harm.parts(&facts);
                let sample = sample_parts(&parts, MAX_WITNESSES);
                harms.push((harm, parts, sample));
            }
        }
        Self {
            plan: Arc::clone(&run.plan),
            recording: Arc::clone(&run.recording),
            summary: run.summary.clone(),
            sampled_requests: Default::default(),
            latencies: Vec::new(),
            harms,
            topic_harms: super::topic_harms(&facts),
            subjects: ids.to_vec(),
            followed: Vec::new(),
        }
    }

    /// Selects the requests to follow, and returns them with the time by which the rerun may end.
    fn select_requests(&mut self, run: &Run, ids: &[String]) -> (Vec<u32>, Instant) {
        let operations = &run.recording.operations;
        let violations = self.harm_by_verdict();
        let count_before =
            |moment| operations.partition_point(|request| request.arrived < moment) as u32;
        let (from, to) = run.plan.window;
        let from = from.max(run.recording.measured_from);
        let mut measured: Vec<_> = (count_before(from)..count_before(to)).collect();
        let mut followed = Vec::new();
        let mut end = Instant::ZERO;
        for id in ids {
            let (base, kind) = split_metric_id(id);
            let mut harms = harms_of(id);
            harms.extend(violations.get(id));
            if let Some(band) = LatencyBand::of(base, kind) {
                if band.statistic == "mean" {
                    end = Instant::NEVER;
                }
                self.sampled_requests[1].extend(requests_near(
                    run,
                    &measured,
                    id,
                    band.only_successes,
                ));
            }
            for (harm, _, sample) in self.harms.iter().filter(|entry| harms.contains(&entry.0)) {
                let witnesses = untraced_witnesses(sample);
                // Other harms can outlast the response to their request.
                if *harm != Harm::Failures && !witnesses.is_empty() {
                    end = Instant::NEVER;
                }
                followed.extend(witnesses);
            }
        }
        for (_, sample) in &self.topic_harms {
            end = Instant::NEVER;
            followed.extend(untraced_witnesses(sample));
        }
        followed.extend(&self.sampled_requests[1]);
        for request in followed.iter().map(|id| &operations[*id as usize]) {
            // The margin lets a callee finish the work that its caller has abandoned.
            end = end.max(request.arrived + request.latency_until(run.recording.end) * 2 + Span(1));
        }
        if end == Instant::NEVER || has_queueing_or_retries(&run.summary) {
            measured.retain(|id| operations[*id as usize].arrived < end);
            self.sampled_requests[0] = stratified_sample(&measured, SAMPLE_SIZE);
            followed.extend(&self.sampled_requests[0]);
            // Any request may be among the few that hold all threads.
            followed.extend(stratified_sample(&measured, MAX_THREAD_HOLDERS));
        }
        followed.extend(stalled_request(&run.recording));
        (followed, end)
    }
}

/// The harms that a metric measures or results from.
pub(super) fn harms_of(id: &str) -> Vec<Harm> {
    let (base, _) = split_metric_id(id);
    Harm::behind(base)
        .iter()
        .copied()
        .chain(Harm::of(base).or((id == RECOVERY_VERDICT).then_some(Harm::Failures)))
        .collect()
}

/// True if a cause may need a sample of all requests, which shows how threads spend their time and why attempts are repeated.
fn has_queueing_or_retries(summary: &Summary) -> bool {
    summary.nodes.iter().any(|node| node.queue_max > 0)
        || summary.routes.iter().any(|route| {
            route.attempts > route.originals || route.outcomes[Outcome::Rejected as usize] > 0
        })
}

/// The requests whose latency is closest to the metric `id`. Ties, such as timeouts, are sampled evenly over time.
fn requests_near(run: &Run, measured: &[u32], id: &str, only_successes: bool) -> Vec<u32> {
    let recording = &run.recording;
    let kind = split_metric_id(id).1;
    let latency = run.summary.metric(id).and_then(|metric| metric.value).unwrap_or(0.0);
    let target = Span::from_secs(latency);
    let distance = |request: &u32| {
        let actual = recording.operations[*request as usize].latency_until(recording.end);
        Span(actual.0.abs_diff(target.0))
    };
    let type_name = |request: u32| {
        let index = usize::from(recording.kinds.get(request as usize)?.0).checked_sub(1)?;
        run.plan.request_types.get(index).map(String::as_str)
    };
    let mut requests = measured.to_vec();
    let max_distance = Span::from_secs(latency / 4.0);
    requests.retain(|request| {
        distance(request) <= max_distance
            && (!only_successes || recording.operations[*request as usize].is_success())
            && (kind.is_none() || kind == type_name(*request))
    });
    sort::by_key(&mut requests, distance);
    if let Some(limit) = requests.get(TRACES_PER_PERCENTILE - 1).map(distance) {
        requests.retain(|request| distance(request) <= limit);
    }
    stratified_sample(&requests, TRACES_PER_PERCENTILE)
}
