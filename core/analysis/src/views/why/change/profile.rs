//! The measurements of one run that a comparison needs. Places are named, because the other run may have another topology.

use std::sync::Arc;

use netsplit_base::internal::SortedMap;
use netsplit_base::sort;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_engine::observer::Facts;
use netsplit_engine::plan::{Plan, Shape};
use netsplit_engine::recording::Recording;
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_engine::vocabulary::Outcome;

use super::super::critical::{Followed, Piece};
use super::super::groups::stratified;
use super::super::{Place, Spent};
use crate::experiment::again;

/// The numbers of traced requests: of all, of the slowest 2 %, and of the failed ones.
const SAMPLES: [usize; 3] = [300, 100, 400];

/// Seconds by activity and by the name of a node or call.
pub(super) type Parts = SortedMap<(Spent, String), f64>;

/// A traced request.
#[derive(Debug)]
pub(super) struct Trace {
    /// The name of its type; empty if it has none.
    pub(super) kind: String,
    pub(super) latency: f64,
    pub(super) is_success: bool,
    /// True if it belongs to the uniform sample of all requests.
    pub(super) is_uniform: bool,
    pub(super) parts: Parts,
    /// The route of each of its calls.
    pub(super) calls: Vec<u16>,
}

/// The root cause of a failure.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Cause {
    /// `None` if the run ended first.
    pub(super) outcome: Option<Outcome>,
    /// For a timeout, the activity that took most of the time.
    pub(super) mostly: Option<Spent>,
    /// The node or call where the failure began; for a timeout, where the time was spent.
    pub(super) at: String,
}

/// A traced request that failed.
#[derive(Debug)]
pub(super) struct Failure {
    pub(super) kind: String,
    pub(super) cause: Cause,
    pub(super) place: Place,
}

/// What a run's requests spent their time on and failed of.
#[derive(Debug)]
pub struct Profile {
    pub(super) plan: Arc<Plan>,
    pub(super) summary: Summary,
    pub(super) traces: Vec<Trace>,
    pub(super) failures: Vec<Failure>,
    /// The ratio of all requests that each traced failure stands for.
    pub(super) failure_weight: f64,
    /// For each node: the mean time for which a task holds a thread, by part.
    pub(super) thread_times: Vec<Parts>,
    /// For each route: the attempts per second that were sent, and the first attempts among them.
    pub(super) rates: Vec<(f64, f64)>,
    /// For each node: the mean number of threads of its running replicas, if they are limited.
    pub(super) threads: Vec<Option<f64>>,
    /// The route and instance of each traced attempt that failed, with the instance that then served its call.
    pub(super) recoveries: Vec<(u16, Option<u32>, Option<u32>)>,
}

/// The traced rerun that produces a [`Profile`]. It can be advanced incrementally.
pub struct Profiler {
    plan: Arc<Plan>,
    recording: Arc<Recording>,
    /// The requests of each of [`SAMPLES`].
    samples: [Vec<u32>; 3],
    failure_weight: f64,
    simulation: Simulation,
}

impl Profiler {
    /// Selects requests from a finished run, and prepares its rerun. `seed` must be that run's seed.
    pub fn new(plan: &Arc<Plan>, recording: &Arc<Recording>, seed: u32) -> Self {
        let (from, to) = Facts::new(plan, recording).window();
        let operations = &recording.operations;
        let before = |moment| operations.partition_point(|one| one.arrived < moment) as u32;
        let mut all: Vec<u32> = (before(from)..before(to)).collect();
        let mut failed = all.clone();
        failed.retain(|number| !operations[*number as usize].is_success());
        sort::by_key(&mut all, |number| {
            operations[*number as usize].latency_until(recording.end)
        });
        let slowest = &all[all.len() - all.len().div_ceil(50)..];
        let samples = [(&all[..], 0), (slowest, 1), (&failed[..], 2)]
            .map(|(own, index)| stratified(own, SAMPLES[index]));
        Self {
            failure_weight: failed.len() as f64 / (samples[2].len() * all.len()).max(1) as f64,
            simulation: again(plan, recording, seed, &samples.concat()),
            plan: Arc::clone(plan),
            recording: Arc::clone(recording),
            samples,
        }
    }

    /// Simulates at most `events` events.
    pub fn advance(&mut self, events: u32) -> Progress {
        self.simulation.advance(events)
    }

    /// Completes the rerun. `summary` is that of the original run.
    pub fn finish(self, summary: Summary) -> Profile {
        let (plan, recording) = (&self.plan, &*self.recording);
        let steps = self.simulation.run().steps;
        let followed = Followed::new(plan, recording, &steps);
        let [uniform, slowest, failed] = &self.samples;
        let traced = uniform
            .iter()
            .map(|number| (number, true))
            .chain(slowest.iter().map(|number| (number, false)));
        let (from, to) = Facts::new(plan, recording).window();
        let seconds = (to - from).as_secs().max(1e-9);
        let rates = recording.routes.iter().map(|route| {
            let [refused, attempts] = [&route.refused, &route.attempts]
                .map(|bins| bins.iter().map(|count| f64::from(*count)).sum::<f64>());
            let sent = (1.0 - refused / attempts.max(1.0)) / seconds;
            (
                route.window.attempts as f64 * sent,
                route.window.originals as f64 * sent,
            )
        });
        let threads = summary
            .nodes
            .iter()
            .zip(&recording.windows)
            .map(|(node, window)| {
                Some(
                    window.slot_area as f64
                        / 1e9
                        / seconds
                        / node.utilisation.filter(|ratio| *ratio > 0.0)?,
                )
            });
        Profile {
            traces: traced
                .map(|(number, is_uniform)| followed.trace(*number, is_uniform))
                .collect(),
            failures: failed
                .iter()
                .map(|number| followed.failure(*number))
                .collect(),
            failure_weight: self.failure_weight,
            thread_times: followed.thread_times(uniform),
            rates: rates.collect(),
            threads: threads.collect(),
            recoveries: followed.recoveries(uniform),
            plan: Arc::clone(plan),
            summary,
        }
    }
}

/// The name of a process's node, or of a call.
fn name(place: Place, shape: &Shape) -> String {
    match place {
        Place::Process(process) => shape.topology.nodes
            [shape.processes[process as usize].node as usize]
            .name
            .clone(),
        Place::Call(route) => shape.topology.routes[route as usize].name.clone(),
    }
}

impl Followed<'_> {
    fn kind(&self, request: u32) -> String {
        let kind = self.recording.kinds.get(request as usize);
        let name = kind.and_then(|kind| {
            self.plan
                .request_types
                .get(usize::from(kind.0).checked_sub(1)?)
        });
        name.cloned().unwrap_or_default()
    }

    fn add(&self, pieces: Vec<Piece>, parts: &mut Parts) {
        for piece in pieces {
            *parts
                .entry((piece.spent, name(piece.place, &self.plan.shape)))
                .or_default() += piece.time.as_secs();
        }
    }

    fn trace(&self, request: u32, is_uniform: bool) -> Trace {
        let (own, mut parts) = (&self.recording.operations[request as usize], Parts::new());
        self.add(self.pieces(request), &mut parts);
        let calls = self
            .journey(request)
            .map_or(&[][..], |journey| &journey.calls);
        Trace {
            kind: self.kind(request),
            latency: own.latency_until(self.recording.end).as_secs(),
            is_success: own.is_success(),
            is_uniform,
            parts,
            calls: calls.iter().map(|call| call.route).collect(),
        }
    }

    fn failure(&self, request: u32) -> Failure {
        let root = self.root(request);
        let place = root.mostly.map_or(root.place, |(_, place)| place);
        let (outcome, mostly) = (root.outcome, root.mostly.map(|(spent, _)| spent));
        let at = name(place, &self.plan.shape);
        Failure {
            kind: self.kind(request),
            cause: Cause {
                outcome,
                mostly,
                at,
            },
            place: root.place,
        }
    }

    fn thread_times(&self, requests: &[u32]) -> Vec<Parts> {
        let shape = &self.plan.shape;
        let mut nodes = vec![(Parts::new(), 0.0); shape.topology.nodes.len()];
        for journey in requests.iter().filter_map(|request| self.journey(*request)) {
            for task in journey
                .tasks
                .iter()
                .filter(|task| task.begun <= task.left && task.left != Instant::NEVER)
            {
                let (parts, count) =
                    &mut nodes[shape.processes[task.process as usize].node as usize];
                self.add(self.thread_pieces(journey, task), parts);
                *count += 1.0;
            }
        }
        let mean = |(mut parts, count): (Parts, f64)| {
            parts.values_mut().for_each(|time| *time /= count);
            parts
        };
        nodes.into_iter().map(mean).collect()
    }

    fn recoveries(&self, requests: &[u32]) -> Vec<(u16, Option<u32>, Option<u32>)> {
        let journeys = requests.iter().filter_map(|request| self.journey(*request));
        let mut all = Vec::new();
        for call in journeys.flat_map(|journey| &journey.calls) {
            if let [first, .., last] = &call.attempts[..]
                && last.outcome == Some(Outcome::Success)
            {
                all.push((call.route, first.to, last.to));
            }
        }
        all
    }
}

impl Profile {
    pub(super) fn node(&self, name: &str) -> Option<usize> {
        self.plan.shape.node(name).map(usize::from)
    }

    pub(super) fn route(&self, name: &str) -> Option<usize> {
        self.plan
            .shape
            .topology
            .routes
            .iter()
            .position(|route| route.name == name)
    }

    /// The label of a node, or of a call's callee.
    pub(super) fn label<'a>(&'a self, name: &'a str) -> &'a str {
        let name = name.rsplit("->").next().unwrap_or(name);
        self.node(name)
            .map_or(name, |node| &self.plan.shape.topology.nodes[node].label)
    }

    /// The indices of a call, or of all calls to a node from other nodes.
    pub(super) fn routes_to(&self, name: &str) -> Vec<usize> {
        let (routes, node) = (&self.plan.shape.topology.routes, self.node(name));
        let is_wanted = |index: &usize| {
            let route = &routes[*index];
            route.name == name || Some(route.to as usize) == node && !route.is_between_peers()
        };
        (0..routes.len()).filter(is_wanted).collect()
    }

    /// Replaces `@` in a phrase by the label of a node or callee, and `^` by that of the caller.
    pub(super) fn locate(&self, phrase: &str, name: &str) -> String {
        let caller = self.label(name.split("->").next().unwrap_or(name));
        let mut text = String::new();
        for letter in phrase.chars() {
            match letter {
                '@' => text += self.label(name),
                '^' => text += caller,
                _ => text.push(letter),
            }
        }
        text
    }
}

/// The key whose value grows most from `low` to `high`, with both values.
pub(super) fn largest_growth<'a, K: Ord>(
    low: &SortedMap<K, f64>,
    high: &'a SortedMap<K, f64>,
) -> Option<(&'a K, f64, f64)> {
    let all = high
        .iter()
        .map(|(key, value)| (key, low.get(key).copied().unwrap_or(0.0), *value));
    all.filter(|(_, low, high)| high > low)
        .max_by(|one, other| (one.2 - one.1).total_cmp(&(other.2 - other.1)))
}
