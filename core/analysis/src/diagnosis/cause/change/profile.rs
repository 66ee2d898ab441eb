//! The measured parts of one run's harms and latencies.

mod extent;
pub(super) mod faults;
pub(crate) mod focus;

use std::sync::Arc;

use netsplit_base::collections::SortedMap;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::sort;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::observer::{EvaluationContext, checked_ratio};
use netsplit_engine::plan::{Plan, ResolvedTarget, Slo};
use netsplit_engine::recording::{Recording, RouteSeries};
use netsplit_engine::simulation::{Progress, RequestTrace};
use netsplit_engine::vocabulary::{Outcome, RequestKind};
use netsplit_scenario::cause::{Cause, Harm, Mechanism, Part, Place, Witness};

use super::super::attribution::awaited_calls;
use super::super::call_tree::Outage;
use super::super::critical_path::{Segment, TracedRun};
use super::super::groups::stratified_sample;
use super::super::links::has_traced_root;
use super::chain::Links;
use super::mix::MeasuredRequest;
use super::tally::CauseTotals;
use crate::experiment::Tracer;

/// The numbers of traced requests: of all, of the slowest 2 %, and of the slowest 2 % of successes.
const SAMPLE_SIZES: [usize; 3] = [300, 80, 40];

/// The maximum number of traced witnesses of one harm.
const MAX_WITNESSES: usize = 400;

/// The maximum number of traced witnesses of a harm whose mechanism is known, but results from a failed attempt.
const MAX_SEQUELS: usize = 40;

/// The time that holds a thread is followed through this many nested calls. Without a limit, the cost would be quadratic in a chain.
const MAX_THREAD_DEPTH: usize = 10;

/// A traced request.
#[derive(Debug)]
pub(super) struct Trace {
    pub(super) request: u32,
    pub(super) arrived_at: Instant,
    pub(super) latency: f64,
    pub(super) is_success: bool,
    /// True if it belongs to the uniform sample of all requests.
    pub(super) is_uniform: bool,
    pub(super) segments: Vec<Segment>,
    /// The route of each of its calls.
    pub(super) call_routes: Vec<u16>,
}

/// What a run's requests spent their time on, and the causes of its harms.
#[derive(Debug)]
pub struct Profile {
    pub(super) plan: Arc<Plan>,
    pub(super) summary: Summary,
    request_kinds: Vec<RequestKind>,
    /// Every measured request, fastest first.
    pub(super) latencies: Vec<MeasuredRequest>,
    pub(super) traces: Vec<Trace>,
    /// The parts of each harm, each with the place where the harm shows.
    pub(in crate::diagnosis::cause) harms: SortedMap<Harm, Vec<(Part, Place)>>,
    /// Like `harms`, for the topics that SLOs name.
    topic_harms: SortedMap<(Harm, String), Vec<(Part, Place)>>,
    /// The harms whose parts are a weighted sample.
    pub(super) sampled_harms: Vec<Harm>,
    /// By id of a failed verdict: the harm that a request of its counterexample suffers.
    pub(super) harm_by_verdict: SortedMap<String, Harm>,
    /// The extra attempts per original attempt, on the route with the highest retry amplification.
    pub(super) retries: Vec<Part>,
    /// For each node: the mean time for which a traced task holds a thread.
    pub(super) thread_times: Vec<CauseTotals>,
    /// That time for each request type.
    pub(super) thread_times_by_type: Vec<Vec<CauseTotals>>,
    /// For each node: that time over all tasks, in nanoseconds.
    pub(super) holding_times: Vec<f64>,
    /// By process: its outages.
    pub(super) outages: Vec<Vec<Outage>>,
    /// By process: the time that requests spent in its queue; `None` if it served none.
    queue_times: Vec<Option<u64>>,
    /// The targets that faults found during the run.
    resolved_targets: Vec<ResolvedTarget>,
    /// The id of a metric or verdict, a main cause of it, and the causes around that.
    pub(super) links: Vec<(String, Cause, Links)>,
    /// Every duplicate write.
    pub(super) duplicate_writes: Vec<Part>,
    /// For each route: the attempts per second that were sent, and the first attempts among them.
    pub(super) attempt_rates: Vec<(f64, f64)>,
    /// For each route: the most attempts that were sent in one time bin, per second.
    pub(super) peak_attempt_rates: Vec<f64>,
    /// For each node: the mean number of threads of its running replicas, if they are limited.
    pub(super) thread_counts: Vec<Option<f64>>,
    /// The route and outcome of each traced attempt that a retry made up for, and whether another replica served the retry.
    pub(super) recovered_attempts: Vec<(u16, Outcome, bool)>,
}

/// The traced rerun that produces a [`Profile`]. It can be advanced incrementally.
pub struct Profiler {
    selection: Selection,
    tracer: Tracer,
}

/// The requests and harms of a run that one [`Profile`] is about.
struct Selection {
    plan: Arc<Plan>,
    recording: Arc<Recording>,
    summary: Summary,
    /// The requests of each of [`SAMPLE_SIZES`].
    sampled_requests: [Vec<u32>; 3],
    latencies: Vec<MeasuredRequest>,
    /// Each harm with all its parts, and with the sample to trace.
    harms: Vec<(Harm, Vec<Part>, Vec<Part>)>,
    /// The sample to trace of each harm to a topic that an SLO names.
    topic_harms: Vec<((Harm, String), Vec<Part>)>,
    /// The ids of the metrics and verdicts whose causes are followed to their roots.
    subjects: Vec<String>,
    /// The requests to trace.
    followed: Vec<u32>,
}

impl Profiler {
    /// Selects requests from a finished run, and prepares its rerun. `summary` and `seed` must be that run's.
    pub fn new(plan: &Arc<Plan>, recording: &Arc<Recording>, summary: Summary, seed: u32) -> Self {
        Self::with(plan, recording, summary, Tracer::rerun(plan, recording, seed))
    }

    pub(crate) fn with(
        plan: &Arc<Plan>,
        recording: &Arc<Recording>,
        summary: Summary,
        tracer: Tracer,
    ) -> Self {
        Self::of(Selection::of_whole_run(plan, recording, summary), tracer)
    }

    fn of(selection: Selection, tracer: Tracer) -> Self {
        Self { tracer: tracer.following(&selection.followed), selection }
    }

    /// Simulates at most `events` events.
    pub fn advance(&mut self, events: u32) -> Progress {
        self.tracer.advance(events)
    }

    /// Completes the rerun.
    pub fn finish(mut self) -> Profile {
        while self.advance(u32::MAX) == Progress::Running {}
        self.selection.profile(&self.tracer.finish(), Instant::NEVER)
    }
}

impl Selection {
    fn of_whole_run(plan: &Arc<Plan>, recording: &Arc<Recording>, summary: Summary) -> Self {
        let facts = EvaluationContext::new(plan, recording);
        let (from, to) = facts.window();
        let operations = &recording.operations;
        let count_before =
            |moment| operations.partition_point(|request| request.arrived < moment) as u32;
        let mut measured_requests: Vec<u32> = (count_before(from)..count_before(to)).collect();
        sort::by_key(&mut measured_requests, |id| {
            operations[*id as usize].latency_until(recording.end)
        });
        let mut successes = measured_requests.clone();
        successes.retain(|id| operations[*id as usize].is_success());
        let slowest =
            |ids: &[u32], max| stratified_sample(&ids[ids.len() - ids.len().div_ceil(50)..], max);
        let samples = [
            stratified_sample(&measured_requests, SAMPLE_SIZES[0]),
            slowest(&measured_requests, SAMPLE_SIZES[1]),
            slowest(&successes, SAMPLE_SIZES[2]),
        ];
        let mut followed = samples.concat();
        let mut harms = Vec::new();
        followed.extend(stalled_request(recording));
        let has_violation = summary.verdicts.iter().any(|verdict| verdict.evidence.is_some());
        for harm in Harm::ALL {
            if !harm.metric().map_or(has_violation, |id| summary.metric(id).is_some()) {
                continue;
            }
            let parts = harm.parts(&facts);
            let known = sample_parts(&parts, MAX_WITNESSES);
            followed.extend(untraced_witnesses(&known));
            harms.push((harm, parts, known));
        }
        let topic_harms = topic_harms(&facts);
        followed.extend(topic_harms.iter().flat_map(|(_, sample)| untraced_witnesses(sample)));
        let goals = plan.goals.iter().map(|(_, Slo::Metric { id, .. } | Slo::Verdict(id))| &**id);
        let verdicts = summary.verdicts.iter().map(|verdict| &*verdict.id);
        let metrics = harms.iter().filter_map(|(harm, ..)| harm.metric()).chain(["p50", "p99"]);
        let subjects = goals.chain(verdicts).chain(metrics).map(str::to_owned).collect();
        let latency = |id: &u32| {
            let request = &operations[*id as usize];
            MeasuredRequest {
                arrival_key: (*id, request.arrived),
                latency_secs: request.latency_until(recording.end).as_secs(),
                kind: recording.kinds.get(*id as usize).copied().unwrap_or(RequestKind(0)),
                is_success: request.is_success(),
            }
        };
        Self {
            latencies: measured_requests.iter().map(latency).collect(),
            followed,
            plan: Arc::clone(plan),
            recording: Arc::clone(recording),
            summary,
            sampled_requests: samples,
            subjects,
            harms,
            topic_harms,
        }
    }

    /// Joins each failed verdict to the first harm to data whose witness is in its counterexample, or else to a harm that violates it.
    fn harm_by_verdict(&self) -> SortedMap<String, Harm> {
        let violations = self.summary.verdicts.iter().filter_map(|verdict| {
            let requests = &verdict.evidence.as_ref()?.requests;
            let is_named =
                |part: &Part| part.witness.request.is_some_and(|id| requests.contains(&id));
            if verdict.id == "nobody-in-doubt" {
                let (harm, parts, _) =
                    self.harms.iter().find(|(harm, ..)| *harm == Harm::InDoubt)?;
                // The longest period in doubt explains the verdict only if it is still open.
                return parts
                    .iter()
                    .any(|period| period.lasts_until(self.recording.end))
                    .then(|| (verdict.id.clone(), *harm));
            }
            let violating = Harm::violating(&verdict.id);
            let mut of_data = self.harms.iter().filter(|(harm, ..)| {
                *harm < Harm::Failures && (*harm != Harm::TornSagas || violating.contains(harm))
            });
            let mut suffered = of_data.clone().filter(|(_, parts, _)| parts.iter().any(is_named));
            // The counterexample may suffer a far rarer harm by coincidence, which cannot explain the other violations.
            let max_count = suffered.clone().map(|(_, parts, _)| parts.len()).max();
            let has_known_harms = !violating.is_empty();
            let named = suffered.find(|(harm, parts, _)| {
                has_known_harms && *harm != Harm::Duplicates || Some(parts.len() * 10) >= max_count
            });
            let (harm, ..) = named.or_else(|| {
                of_data.find(|(harm, parts, _)| !parts.is_empty() && violating.contains(harm))
            })?;
            Some((verdict.id.clone(), *harm))
        });
        violations.collect()
    }

    /// Reads a trace up to `end`. It may have other requests too.
    fn profile(self, trace: &RequestTrace, end: Instant) -> Profile {
        let violations = self.harm_by_verdict();
        let plan = &self.plan;
        let recording = &*self.recording;
        let summary = self.summary;
        let RequestTrace { steps, annotations, lineage } = trace.of_requests(&self.followed, end);
        let traced_run =
            TracedRun::new(plan, recording, &steps).with_lineage(lineage, &annotations);
        let seconds = EvaluationContext::new(plan, recording).seconds().max(1e-9);
        let attempt_rates = recording.routes.iter().map(|route| {
            (route.window.attempts as f64 / seconds, route.window.originals as f64 / seconds)
        });
        let [uniform, slowest @ ..] = &self.sampled_requests;
        let traced_requests = uniform
            .iter()
            .map(|id| (id, true))
            .chain(slowest.iter().flatten().map(|id| (id, false)));
        let sampled_harms =
            self.harms.iter().filter(|(_, parts, sample)| sample.len() < parts.len());
        let duplicates = self.harms.iter().find(|(harm, ..)| *harm == Harm::Duplicates);
        let processes = 0..recording.processes.len() as u32;
        let mut profile = Profile {
            outages: processes.map(|id| traced_run.conditions.absences(recording, id)).collect(),
            links: Vec::new(),
            queue_times: recording.processes.iter().map(extent::queue_time).collect(),
            resolved_targets: recording.resolved_targets.clone(),
            duplicate_writes: duplicates.map_or_else(Vec::new, |(_, parts, _)| parts.clone()),
            traces: traced_requests
                .map(|(id, is_uniform)| traced_run.trace(*id, is_uniform))
                .collect(),
            harms: self
                .harms
                .iter()
                .map(|(harm, _, sample)| (*harm, traced_run.attribute(*harm, sample)))
                .collect(),
            topic_harms: (self.topic_harms.iter())
                .map(|(key, sample)| (key.clone(), traced_run.attribute(key.0, sample)))
                .collect(),
            sampled_harms: sampled_harms.map(|(harm, ..)| *harm).collect(),
            harm_by_verdict: violations,
            latencies: self.latencies,
            retries: traced_run.amplification_parts(uniform, &summary),
            thread_times: traced_run.thread_times(uniform),
            thread_times_by_type: traced_run.thread_times_by_type(uniform),
            holding_times: holding_times(recording),
            attempt_rates: attempt_rates.collect(),
            peak_attempt_rates: recording
                .routes
                .iter()
                .map(|route| peak_attempts(route) / recording.bin.as_secs())
                .collect(),
            thread_counts: thread_counts(&summary, recording, seconds),
            recovered_attempts: traced_run.recovered_attempts(uniform),
            request_kinds: recording.kinds.clone(),
            plan: Arc::clone(plan),
            summary,
        };
        for id in self.subjects {
            profile.add_links(&traced_run, &id);
        }
        profile
    }
}

/// A sample of the parts of each harm to a topic that an SLO names.
fn topic_harms(facts: &EvaluationContext<'_>) -> Vec<((Harm, String), Vec<Part>)> {
    let mut harms = Vec::new();
    for (_, Slo::Metric { id, .. } | Slo::Verdict(id)) in &facts.plan.goals {
        let (_, Some(topic)) = split_metric_id(id) else { continue };
        for harm in focus::harms_of(id).into_iter().filter(|harm| harm.is_per_topic()) {
            let sample = sample_parts(&harm.parts_of_topic(facts, topic), MAX_WITNESSES);
            harms.push(((harm, topic.to_owned()), sample));
        }
    }
    harms
}

/// The parts whose mechanism is known, and a weighted sample of at most `max` others.
fn sample_parts(parts: &[Part], max: usize) -> Vec<Part> {
    let (unknown, mut known): (Vec<Part>, Vec<Part>) =
        parts.iter().partition(|part| part.cause.mechanism == Mechanism::Unknown);
    let sample = stratified_sample(&unknown, max);
    let weight = unknown.len() as f64 / sample.len() as f64;
    known.extend(sample.iter().map(|part| Part { amount: part.amount * weight, ..*part }));
    known
}

/// The requests whose traces must show the mechanisms of these parts, or the failures behind them.
fn untraced_witnesses(parts: &[Part]) -> Vec<u32> {
    let requests = |is_wanted: fn(Mechanism) -> bool| -> Vec<u32> {
        let wanted = parts.iter().filter(|part| is_wanted(part.cause.mechanism));
        wanted.filter_map(|part| part.witness.request).collect()
    };
    let sequels = stratified_sample(&requests(has_traced_root), MAX_SEQUELS);
    [requests(|mechanism| mechanism == Mechanism::Unknown), sequels].concat()
}

/// The mean number of threads of each node, over a measurement window of `seconds`.
fn thread_counts(summary: &Summary, recording: &Recording, seconds: f64) -> Vec<Option<f64>> {
    let threads = summary.nodes.iter().zip(&recording.windows).map(|(node, window)| {
        let utilisation = node.utilisation.filter(|ratio| *ratio > 0.0)?;
        Some(window.slot_area as f64 / 1e9 / seconds / utilisation)
    });
    threads.collect()
}

fn holding_times(recording: &Recording) -> Vec<f64> {
    let windows = recording.windows.iter();
    windows.map(|window| window.slot_area as f64 / window.left as f64).collect()
}

/// The request that most likely met a stall first: the first that timed out, or else the slowest.
fn stalled_request(recording: &Recording) -> Option<u32> {
    let requests = (0..).zip(&recording.operations);
    let timed_out = requests.clone().find(|(_, request)| request.outcome == Some(Outcome::Timeout));
    let (id, _) = timed_out
        .or_else(|| requests.max_by_key(|(_, request)| request.latency_until(recording.end)))?;
    Some(id)
}

fn peak_attempts(route: &RouteSeries) -> f64 {
    let sent =
        route.attempts.iter().zip(&route.refused).map(|(attempts, refused)| attempts - refused);
    f64::from(sent.max().unwrap_or(0))
}

impl TracedRun<'_> {
    fn trace(&self, request: u32, is_uniform: bool) -> Trace {
        let operation = &self.recording.operations[request as usize];
        let calls = self.request_trace(request).map_or(&[][..], |journey| &journey.calls);
        Trace {
            request,
            arrived_at: operation.arrived,
            latency: operation.latency_until(self.recording.end).as_secs(),
            is_success: operation.is_success(),
            is_uniform,
            segments: self.critical_path(request),
            call_routes: calls.iter().map(|call| call.route).collect(),
        }
    }

    fn amplification_parts(&self, requests: &[u32], summary: &Summary) -> Vec<Part> {
        let mut parts = Vec::new();
        let Some(factor) = summary
            .metric("amplification")
            .and_then(|metric| metric.value)
            .filter(|factor| *factor > 1.0)
        else {
            return parts;
        };
        let mut routes = self.recording.routes.iter();
        let most_amplified_route = routes.position(|route| {
            checked_ratio(route.window.attempts, route.window.originals) == Some(factor)
        });
        for (request, journey) in
            requests.iter().filter_map(|id| Some((*id, self.request_trace(*id)?)))
        {
            for call in journey.calls.iter().filter(|call| !call.is_awaited) {
                self.visit_attempts((request, journey), call, None, &mut |route, cause| {
                    let cause = cause.filter(|_| Some(usize::from(route)) == most_amplified_route);
                    parts.extend(cause.map(|cause| cause.hits(request, call.from)));
                });
            }
        }
        let amount = (factor - 1.0) / parts.len() as f64;
        parts.iter().map(|part| part.weighing(amount)).collect()
    }

    fn thread_times(&self, requests: &[u32]) -> Vec<CauseTotals> {
        let shape = &self.plan.shape;
        let mut nodes = vec![(Vec::new(), 0); shape.topology.nodes.len()];
        for journey in requests.iter().filter_map(|request| self.request_trace(*request)) {
            for task in journey
                .tasks
                .iter()
                .filter(|task| (task.begun..Instant::NEVER).contains(&task.left))
            {
                let (segments, count) =
                    &mut nodes[usize::from(shape.processes[task.process as usize].node)];
                segments.extend(self.thread_segments_within(
                    journey,
                    task,
                    task.left,
                    MAX_THREAD_DEPTH,
                ));
                *count += 1;
            }
        }
        nodes
            .iter()
            .map(|(segments, count)| CauseTotals::from_segments(segments.iter(), *count, shape))
            .collect()
    }

    fn thread_times_by_type(&self, requests: &[u32]) -> Vec<Vec<CauseTotals>> {
        let of_type = |number| {
            let mut requests = requests.to_vec();
            requests.retain(|id| {
                self.recording
                    .kinds
                    .get(*id as usize)
                    .is_some_and(|kind| usize::from(kind.0) == number)
            });
            self.thread_times(&requests)
        };
        (1..=self.plan.request_types.len()).map(of_type).collect()
    }

    fn recovered_attempts(&self, requests: &[u32]) -> Vec<(u16, Outcome, bool)> {
        let journeys = requests.iter().filter_map(|request| self.request_trace(*request));
        let recovered =
            journeys.flat_map(awaited_calls).filter_map(|call| match &call.attempts[..] {
                [first, .., last] if last.outcome == Some(Outcome::Success) => {
                    Some((call.route, first.outcome?, first.to != last.to))
                }
                _ => None,
            });
        recovered.collect()
    }
}

impl Profile {
    /// The plan of the run.
    pub fn plan(&self) -> &Plan {
        &self.plan
    }

    /// The summary of the run.
    pub fn summary(&self) -> &Summary {
        &self.summary
    }

    /// The parts of a harm. They add up to its metric.
    pub fn parts(&self, harm: Harm) -> impl Iterator<Item = &Part> {
        self.harms.get(&harm).into_iter().flatten().map(|(part, _)| part)
    }

    /// The harm that a metric measures or results from, or that violates a verdict.
    pub(super) fn harm_of(&self, id: &str) -> Option<Harm> {
        let (base, _) = split_metric_id(id);
        let total = |harm: &Harm| self.totals_by_cause(*harm, None).total();
        let behind = || {
            Harm::behind(base)
                .iter()
                .copied()
                .rev()
                .max_by(|left, right| total(left).total_cmp(&total(right)))
        };
        Harm::of(base).or_else(|| self.harm_by_verdict.get(id).copied()).or_else(behind)
    }

    /// The parts of a harm to one request type or topic, or to all. Each comes with the place where the harm shows.
    pub(super) fn located_parts(
        &self,
        harm: Harm,
        scope: Option<&str>,
    ) -> impl Iterator<Item = &(Part, Place)> {
        let (parts, kind) = match scope {
            Some(topic) if harm.is_per_topic() => {
                (self.topic_harms.get(&(harm, topic.to_owned())), None)
            }
            kind => (self.harms.get(&harm), kind),
        };
        parts.into_iter().flatten().filter(move |(part, _)| {
            part.witness.request.is_none_or(|request| self.has_request_type(request, kind))
        })
    }

    fn parts_of(&self, harm: Harm, scope: Option<&str>) -> impl Iterator<Item = &Part> {
        self.located_parts(harm, scope).map(|(part, _)| part)
    }

    /// The place where a cause does most of its harm, such as the route to a subscriber.
    pub(super) fn origin_of(
        &self,
        (harm, scope): (Harm, Option<&str>),
        cause: Cause,
    ) -> Option<Place> {
        let parts = self.located_parts(harm, scope).filter(|(part, _)| part.cause == cause);
        Some(super::most_common(parts.map(|(_, origin)| *origin))?.0)
    }

    pub(super) fn totals_by_cause(&self, harm: Harm, kind: Option<&str>) -> CauseTotals {
        CauseTotals::from_parts(self.parts_of(harm, kind), &self.plan.shape)
    }

    pub(super) fn witnesses(&self, harm: Harm, kind: Option<&str>, cause: Cause) -> Vec<Witness> {
        self.parts_of(harm, kind)
            .filter(|part| part.cause == cause)
            .map(|part| part.witness)
            .collect()
    }

    /// True if a request has this type, or none is given.
    pub(super) fn has_request_type(&self, request: u32, kind: Option<&str>) -> bool {
        kind.is_none() || kind == self.request_type(request)
    }

    pub(super) fn request_type(&self, request: u32) -> Option<&str> {
        let index = usize::from(self.request_kinds.get(request as usize)?.0).checked_sub(1)?;
        self.plan.request_types.get(index).map(String::as_str)
    }

    pub(super) fn metric_value(&self, id: &str) -> Option<f64> {
        self.summary.metric(id)?.value
    }

    /// The indices of a route, or of all routes to a node from other nodes.
    pub(super) fn routes_to(&self, name: &str) -> Vec<usize> {
        let routes = &self.plan.shape.topology.routes;
        let node = self.plan.shape.node(name);
        let is_wanted = |index: &usize| {
            let route = &routes[*index];
            route.name == name || Some(route.to as u16) == node && !route.is_between_peers()
        };
        (0..routes.len()).filter(is_wanted).collect()
    }
}
