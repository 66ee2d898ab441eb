//! The one list of harms that users care about, by request type and topic. Two runs are judged by it.
//!
//! A metric joins the list by declaring its [`Damage`] in `results`. Its occurrences are the parts of its [`Harm`].

use netsplit_base::collections::SortedMap;
use netsplit_base::result_names::split_metric_id;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::plan::{Plan, Slo};
use netsplit_engine::vocabulary::Outcome;
use serde::{Deserialize, Deserializer, Serialize};

use super::backlog::async_routes;
use super::harms::has_failed;
use super::stores::races::Races;
use crate::cause::{Harm, Part};
use crate::node_kinds::topics;
use crate::results::{Damage, Declaration, counted_verdict};

/// The work that suffers a harm.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Victim {
    /// The requests of one type, or those without a type.
    Requests(Option<String>),
    /// The events of a topic. An event counts once for each subscriber.
    Topic(String),
    /// The `async` calls from one node to another, by their keys.
    AsyncCalls(String, String),
    /// Work that no request stands for, such as a connection.
    Other,
}

/// One request or event.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Work {
    /// When it began.
    pub from: Instant,
    /// When it ended; [`Instant::NEVER`] if it is unfinished.
    pub to: Instant,
    /// True if it failed or was dropped, so that its latency means nothing.
    pub has_failed: bool,
}

/// One occurrence of a harm.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Occurrence {
    /// The start of the request, or else the time of the harm.
    pub from: Instant,
    /// The end of the request or the time of the harm, whichever is later.
    pub to: Instant,
    /// The index of the node at which the harm shows.
    pub node: u16,
}

/// The id of a [`Declaration`]. Behind an alias, serde does not try to borrow it from the input.
type MetricId = &'static str;

fn declared_metric<'de, D: Deserializer<'de>>(input: D) -> Result<Option<MetricId>, D::Error> {
    let id = Option::<String>::deserialize(input)?;
    Ok(id.and_then(|id| Declaration::with_id(&id)).map(|result| result.id))
}

/// One harm to one victim.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct VictimHarm {
    /// The id of the metric that counts it; `None` for failed `async` calls and overwritten updates.
    #[serde(deserialize_with = "declared_metric")]
    pub metric: Option<MetricId>,
    /// What happens to the work.
    pub damage: Damage,
    /// The number of occurrences in the whole run.
    pub count: u64,
    /// The occurrences, if their times are recorded.
    pub occurrences: Vec<Occurrence>,
}

/// The work of one victim, and its harms. Slowness is relative, so it is left to the reader of `work`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Flow {
    /// The requests or events of the whole run.
    pub work: Vec<Work>,
    /// The harms that occur at least once.
    pub harms: Vec<VictimHarm>,
}

/// The harms of a run. It is empty if the run was sampled.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct HarmList {
    /// Each victim that has work or a harm.
    pub flows: SortedMap<Victim, Flow>,
    /// The end of the run.
    pub end: Instant,
}

impl Work {
    /// The latency. Unfinished work counts until `end`.
    pub fn latency(&self, end: Instant) -> Span {
        self.to.min(end).since(self.from)
    }
}

impl Flow {
    /// The number of occurrences with this damage.
    pub fn count(&self, damage: Damage) -> u64 {
        self.harms.iter().filter(|harm| harm.damage == damage).map(|harm| harm.count).sum()
    }
}

impl HarmList {
    /// Lists the harms of a run.
    pub fn of(facts: &EvaluationContext<'_>) -> Self {
        let mut list = Self { end: facts.recording.end, ..Self::default() };
        if facts.recording.sampled > 0 {
            return list;
        }
        list.add_work(facts);
        for result in Declaration::all() {
            let Some(damage) = result.damage.filter(|damage| *damage != Damage::Slow) else {
                continue;
            };
            if !damage.needs_slo() || has_slo(facts.plan, result) {
                list.add_metric(facts, result, damage);
            }
        }
        list.add_async_calls(facts);
        list.add_blind_writes(facts);
        list
    }

    /// The number of occurrences with this damage, over all victims.
    pub fn count(&self, damage: Damage) -> u64 {
        self.flows.values().map(|flow| flow.count(damage)).sum()
    }

    fn add_work(&mut self, facts: &EvaluationContext<'_>) {
        let mut by_type = vec![Vec::new(); facts.plan.request_types.len() + 1];
        for (id, request) in facts.recording.operations.iter().enumerate() {
            let (from, to) = (request.arrived, request.completed);
            by_type[type_number(facts, id)].push(Work {
                from,
                to,
                has_failed: has_failed(facts, request),
            });
        }
        for (number, work) in by_type.into_iter().enumerate().filter(|(_, work)| !work.is_empty()) {
            self.flows.entry(requests_of_type(facts.plan, number)).or_default().work = work;
        }
        for topic in &facts.plan.shape.topics {
            let times = topics::delivery_times(facts, Some(topic)).into_iter();
            let work = times.map(|(from, to)| Work {
                from,
                to: to.unwrap_or(from),
                has_failed: to.is_none(),
            });
            let work: Vec<_> = work.collect();
            if !work.is_empty() {
                self.flows.entry(Victim::Topic(topic.clone())).or_default().work = work;
            }
        }
    }

    fn add_metric(&mut self, facts: &EvaluationContext<'_>, result: &Declaration, damage: Damage) {
        let definition = super::metrics().find(|definition| definition.id == result.id);
        let Some(definition) = definition.filter(|definition| (definition.applies)(facts.plan))
        else {
            return;
        };
        let mut by_victim: SortedMap<Victim, Vec<Occurrence>> = SortedMap::new();
        match result.harm {
            Some(harm) if result.is_per_topic => {
                for topic in &facts.plan.shape.topics {
                    let parts = harm.parts_of_topic(facts, topic);
                    let occurrences = parts.iter().map(|part| occurrence(facts, part));
                    by_victim.insert(Victim::Topic(topic.clone()), occurrences.collect());
                }
            }
            Some(harm) => {
                for part in harm.occurrences(facts) {
                    let victim = part.witness.request.map_or(Victim::Other, |id| {
                        requests_of_type(facts.plan, type_number(facts, id as usize))
                    });
                    by_victim.entry(victim).or_default().push(occurrence(facts, &part));
                }
            }
            None => {
                let count = (definition.measure)(facts).unwrap_or(0.0) as u64;
                let metric = Some(result.id);
                self.add(
                    Victim::Other,
                    VictimHarm { metric, damage, count, occurrences: Vec::new() },
                );
            }
        }
        for (victim, occurrences) in by_victim {
            let count = occurrences.len() as u64;
            self.add(victim, VictimHarm { metric: Some(result.id), damage, count, occurrences });
        }
    }

    /// Adds the calls that failed for good although no request waited for them. A callee may finish a call that has timed out.
    fn add_async_calls(&mut self, facts: &EvaluationContext<'_>) {
        let shape = &facts.plan.shape;
        for route in async_routes(facts.plan) {
            let series = &facts.recording.routes[usize::from(route)];
            let failures = Outcome::ALL.into_iter().filter(|outcome| outcome.is_failure());
            let failures: u64 = failures.map(|outcome| series.outcomes[outcome as usize]).sum();
            let attempts: u64 = series.attempts.iter().copied().map(u64::from).sum();
            let retries = attempts.saturating_sub(series.originals);
            let count = failures.saturating_sub(retries + series.finished_late);
            let ends = &shape.routes[usize::from(route)];
            let [from, to] = [ends.from, ends.to]
                .map(|node| shape.topology.nodes[usize::from(node)].name.clone());
            let harm =
                VictimHarm { metric: None, damage: Damage::Lost, count, occurrences: Vec::new() };
            self.add(Victim::AsyncCalls(from, to), harm);
        }
    }

    fn add_blind_writes(&mut self, facts: &EvaluationContext<'_>) {
        let mut by_type: SortedMap<usize, Vec<Occurrence>> = SortedMap::new();
        for &(node, id) in &facts.get::<Races>().blind_writes {
            let request = &facts.recording.operations[id as usize];
            let occurrence = Occurrence { from: request.arrived, to: request.completed, node };
            by_type.entry(type_number(facts, id as usize)).or_default().push(occurrence);
        }
        for (number, occurrences) in by_type {
            let (damage, count) = (Damage::Overwrites, occurrences.len() as u64);
            let harm = VictimHarm { metric: None, damage, count, occurrences };
            self.add(requests_of_type(facts.plan, number), harm);
        }
    }

    fn add(&mut self, victim: Victim, harm: VictimHarm) {
        if harm.count > 0 {
            self.flows.entry(victim).or_default().harms.push(harm);
        }
    }
}

/// The number of a request's type: 0 if it has none.
fn type_number(facts: &EvaluationContext<'_>, request: usize) -> usize {
    facts.recording.kinds.get(request).map_or(0, |kind| usize::from(kind.0))
}

fn requests_of_type(plan: &Plan, number: usize) -> Victim {
    Victim::Requests(number.checked_sub(1).map(|index| plan.request_types[index].clone()))
}

fn occurrence(facts: &EvaluationContext<'_>, part: &Part) -> Occurrence {
    let at = part.witness.at;
    let request = part.witness.request.and_then(|id| facts.recording.operations.get(id as usize));
    Occurrence {
        from: request.map_or(at, |request| request.arrived),
        to: request.map_or(at, |request| request.completed.max(at)),
        node: part.cause.place.node(&facts.plan.shape),
    }
}

/// True if an SLO limits a metric, or a result that the metric's harm explains.
fn has_slo(plan: &Plan, result: &Declaration) -> bool {
    plan.goals.iter().any(|(_, Slo::Metric { id, .. } | Slo::Verdict(id))| {
        let (id, _) = split_metric_id(id);
        let explains =
            |harm| Harm::behind(id).contains(&harm) || Harm::violating(id).contains(&harm);
        id == result.id
            || counted_verdict(result.id) == Some(id)
            || result.harm.is_some_and(explains)
    })
}
