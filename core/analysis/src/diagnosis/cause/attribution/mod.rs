//! Attributes harms (failures, stale reads, duplicates) to mechanisms by tracing affected requests.

mod duplicates;

use netsplit_base::collections::SortedMap;
use netsplit_base::time::{Instant, Span};
use netsplit_engine::recording::Observation;
use netsplit_engine::simulation::lineage::Trigger;
use netsplit_engine::vocabulary::{CommitmentChange, Observed, Outcome, SagaChange};
use netsplit_machines::transactions::saga::{Effect, Phase};
use netsplit_machines::transactions::two_phase::{BranchState, Decision};
use netsplit_scenario::cause::{Cause, Delay, Harm, Mechanism, Part, Place};
use netsplit_scenario::node_kinds::two_phase::settings::CoordinatorSettings;

use super::call_tree::{Attempt, Call, CallTree};
use super::conditions::{node_of, outage_delay};
use super::critical_path::TracedRun;

impl TracedRun<'_> {
    pub(super) fn is_projection(&self, process: u32) -> bool {
        self.observation_index.projections.contains(&process)
    }

    pub(super) fn is_transactional(&self, process: u32) -> bool {
        self.observation_index.databases.contains(&process)
    }

    /// Replaces the unknown mechanisms of a harm's parts, and keeps their sum. Each result comes with its original place.
    pub(super) fn attribute(&self, harm: Harm, parts: &[Part]) -> Vec<(Part, Place)> {
        let mut attributed = Vec::new();
        let mut limits = SortedMap::new();
        let latest = parts.iter().map(|part| part.witness.at).max().unwrap_or_default();
        for part in parts {
            let origin = part.cause.place;
            let at = part.witness.at;
            let request =
                part.witness.request.filter(|_| part.cause.mechanism == Mechanism::Unknown);
            let Some((request, journey)) =
                request.and_then(|request| Some((request, self.request_trace(request)?)))
            else {
                attributed.push((self.refine_by_network(part), origin));
                continue;
            };
            let cause = match (harm, origin) {
                (Harm::SagaDuration | Harm::InDoubt, Place::Process(process)) => {
                    attributed.extend(
                        self.split_duration(harm, part, journey, process)
                            .into_iter()
                            .map(|part| (part, origin)),
                    );
                    continue;
                }
                (Harm::Backlog, Place::Call(route)) => {
                    let bottleneck = *limits
                        .entry(route)
                        .or_insert_with(|| self.delivery_bottleneck(route, at, latest));
                    let broker = self.first_caller(route);
                    let outage = self.conditions.unreachable_callee(
                        route,
                        broker,
                        at + (latest - at).scaled(0.5),
                    );
                    outage
                        .or(bottleneck)
                        .map(|(delay, place)| Cause { mechanism: Mechanism::Spent(delay), place })
                }
                _ => self.request_cause(harm, part, request, journey),
            };
            attributed.push((Part { cause: cause.unwrap_or(part.cause), ..*part }, origin));
        }
        attributed
    }

    /// Refines a known mechanism by the state of the network.
    fn refine_by_network(&self, part: &Part) -> Part {
        let cause = match (part.cause.mechanism, part.cause.place) {
            (Mechanism::ConcurrentWrite, Place::Process(process))
                if self.conditions.unreachable_peer_counts(process, None, part.witness.at).0
                    > 0 =>
            {
                Mechanism::PartitionedWrite.at(process)
            }
            _ => part.cause,
        };
        Part { cause, ..*part }
    }

    /// The cause of a harm that one trace shows.
    fn request_cause(
        &self,
        harm: Harm,
        part: &Part,
        request: u32,
        journey: &CallTree,
    ) -> Option<Cause> {
        let (Place::Process(process), at) = (part.cause.place, part.witness.at) else {
            return None;
        };
        match harm {
            Harm::Failures => Some(self.root_cause(request).cause),
            Harm::Fallbacks | Harm::PartialRequests => self.first_failure(request, journey),
            Harm::Compensations | Harm::CommitAborts => {
                self.rollback_cause(request, journey, process)
            }
            Harm::StaleReads | Harm::StaleResponses | Harm::StaleCost => {
                self.stale_source(journey, process)
            }
            Harm::Duplicates => self.duplicate_cause(request, journey, process),
            Harm::UnpublishedRows | Harm::PhantomEvents => {
                self.dual_write_failure(harm, request, journey)
            }
            Harm::AbandonedSagas => self.failed_compensation(request, journey, process, at),
            Harm::ExpiredLeases => self.lock_holder_stall(journey, process, at),
            _ => None,
        }
    }

    /// The failure that prevented the second write of a dual write.
    fn dual_write_failure(&self, harm: Harm, request: u32, journey: &CallTree) -> Option<Cause> {
        let shape = &self.plan.shape;
        let is_delivery = |call: &Call| {
            shape.traits[usize::from(shape.routes[usize::from(call.route)].from)].calls_later
        };
        let mut calls =
            journey.calls.iter().filter(|call| harm == Harm::UnpublishedRows || !is_delivery(call));
        let failed = calls.find(|call| call.has_failed())?;
        Some(self.call_root_cause(request, journey, failed).cause)
    }

    /// The failure of the last compensation that a saga sent to a participant.
    fn failed_compensation(
        &self,
        request: u32,
        journey: &CallTree,
        participant: u32,
        at: Instant,
    ) -> Option<Cause> {
        if let Some(call) = journey
            .background()
            .filter(|call| call.from <= at)
            .last()
            .filter(|call| call.has_failed())
        {
            return Some(self.call_root_cause(request, journey, call).cause);
        }
        let orchestrator = self.observation_index.progress.get(&request)?.first()?.process;
        let shape = &self.plan.shape;
        let circumstances = &self.conditions;
        let [from, to] =
            [orchestrator, participant].map(|process| shape.processes[process as usize].node);
        let route = shape.routes_of[usize::from(from)]
            .iter()
            .find(|route| shape.routes[usize::from(**route)].to == to)?;
        let (delay, place) = circumstances.unreachable_callee(*route, orchestrator, at)?;
        Some(Cause { mechanism: Mechanism::TimedOut(delay), place })
    }

    /// The state of the task that holds a lock when its lease expires.
    fn lock_holder_stall(
        &self,
        journey: &CallTree,
        lock_service: u32,
        at: Instant,
    ) -> Option<Cause> {
        let shape = &self.plan.shape;
        let is_lock = |call: &usize| {
            shape.routes[usize::from(journey.calls[*call].route)].to
                == shape.processes[lock_service as usize].node
        };
        let holder = journey.tasks.iter().find(|task| {
            (task.entered..=task.left).contains(&at) && task.calls.iter().any(is_lock)
        })?;
        let mut outages = self.conditions.outages[holder.process as usize].iter();
        let stall = outages.find(|outage| {
            (holder.entered..=at).contains(&outage.from)
                && (at <= outage.to || outage_delay(outage) == Delay::Downtime)
        });
        Some(stall.map_or(Mechanism::SlowHolder.at(lock_service), |outage| {
            Mechanism::Spent(outage_delay(outage)).at(holder.process)
        }))
    }

    /// The cause of the first failed call of a request.
    fn first_failure(&self, request: u32, journey: &CallTree) -> Option<Cause> {
        let failed = awaited_calls(journey).find(|call| call.has_failed())?;
        Some(self.call_root_cause(request, journey, failed).cause)
    }

    /// Splits a duration at a coordinator along its critical path.
    fn split_duration(
        &self,
        harm: Harm,
        part: &Part,
        journey: &CallTree,
        coordinator: u32,
    ) -> Vec<Part> {
        let from = part.witness.at;
        let mut path = self.path_builder(journey);
        let to = from + Span::from_secs(part.amount);
        let progress =
            part.witness.request.and_then(|request| self.observation_index.progress.get(&request));
        let final_event = progress.into_iter().flatten().find(|seen| seen.at == to);
        let mut since = from;
        for outage in
            self.conditions.outages[coordinator as usize].iter().filter(|_| harm == Harm::InDoubt)
        {
            if outage.from < to && since < outage.to {
                path.add_wait(
                    coordinator,
                    (Delay::Unknown, part.cause.place),
                    since,
                    outage.to.min(to),
                );
                since = outage.to.min(to);
            }
        }
        path.add_internal_wait(
            final_event.map_or(coordinator, |seen| seen.process),
            (since, to),
            final_event.map_or(Instant::NEVER, |_| to),
        );
        // A participant in doubt waits for its coordinator, which may wait for the vote of an unreachable participant.
        let half = (to - from).scaled(0.5);
        for segment in &mut path.segments {
            if segment.delay == Delay::Unknown
                && segment.duration > half
                && let Some(cause) =
                    self.conditions.unreachable_dependency(coordinator, None, from + half)
            {
                (segment.delay, segment.place) = cause;
            }
        }
        let parts = path.segments.iter().map(|segment| Part {
            cause: Cause { mechanism: Mechanism::Spent(segment.delay), place: segment.place },
            amount: segment.duration.as_secs(),
            witness: part.witness,
        });
        parts.collect()
    }

    /// The progress of a request's saga or transaction at a coordinator, without that of an inner or outer one.
    fn progress_at(&self, request: u32, coordinator: u32) -> Option<Vec<&Observation>> {
        let node = u64::from(self.plan.shape.processes[coordinator as usize].node);
        let is_own = |seen: &&Observation| matches!(seen.what, Observed::Saga { saga: id, .. } | Observed::Commitment { transaction: id, .. } if id >> 32 == node);
        let mut progress = self.observation_index.progress.get(&request)?.clone();
        if progress.iter().any(is_own) {
            progress.retain(is_own);
        }
        Some(progress)
    }

    /// The failure of the step that made a coordinator compensate or abort.
    pub(super) fn rollback_cause(
        &self,
        request: u32,
        journey: &CallTree,
        coordinator: u32,
    ) -> Option<Cause> {
        let plan = self.plan;
        let progress = &self.progress_at(request, coordinator)?;
        let mut awaited = None;
        for event in progress {
            match event.what {
                Observed::Saga {
                    change: SagaChange::Step { effect: Effect::Refused, .. }, ..
                } => return Some(Mechanism::Vetoed.at(event.process)),
                Observed::Saga { change: SagaChange::Phase(Phase::Acting { step }), .. } => {
                    let sequential_saga =
                        plan.orchestrator(event.process).filter(|saga| !saga.at_once);
                    awaited =
                        sequential_saga.and_then(|saga| Some(saga.steps.get(step as usize)?.route));
                }
                Observed::Saga { change: SagaChange::Phase(_), .. }
                | Observed::Commitment {
                    change: CommitmentChange::Decided(Decision::Aborted),
                    ..
                } => {
                    return self.failed_step_cause(journey, coordinator, event.at).or_else(|| {
                        let awaited = awaited
                            .map(|route| vec![route])
                            .or_else(|| self.missing_votes(progress, event));
                        self.decision_cause(request, event, &awaited.unwrap_or_default())
                    });
                }
                _ => {}
            }
        }
        None
    }

    /// The cause of the last call of a coordinator that had failed by `at`, or else of the call that its saga was still waiting for.
    fn failed_step_cause(
        &self,
        journey: &CallTree,
        coordinator: u32,
        at: Instant,
    ) -> Option<Cause> {
        let shape = &self.plan.shape;
        let node = shape.processes[coordinator as usize].node;
        let steps = || {
            let calls = journey.background();
            calls
                .filter(|call| shape.routes[usize::from(call.route)].from == node && call.from < at)
        };
        if let Some(call) = steps().filter(|call| call.has_failed() && call.to <= at).last() {
            return Some(self.call_root_cause(journey.request, journey, call).cause);
        }
        self.plan.orchestrator(coordinator)?;
        let wait = self.wait_cause(journey, steps().find(|call| call.to > at)?, coordinator, at)?;
        Some(Cause { mechanism: Mechanism::TimedOut(wait.mechanism.delay()?), ..wait })
    }

    /// The routes to the participants that had not voted when their coordinator decided.
    fn missing_votes(&self, progress: &[&Observation], decided: &Observation) -> Option<Vec<u16>> {
        let node = usize::from(self.plan.shape.processes[decided.process as usize].node);
        let coordinator: &CoordinatorSettings = self.plan.settings[0].nodes[node].machine_as()?;
        let mut routes: Vec<_> = coordinator.parts.iter().map(|part| Some(part.route)).collect();
        for event in progress.iter().filter(|seen| seen.at < decided.at) {
            match event.what {
                Observed::Commitment {
                    change: CommitmentChange::Routed { part, route }, ..
                } => *routes.get_mut(usize::from(part))? = Some(route),
                Observed::Commitment { change: CommitmentChange::Part { part, .. }, .. } => {
                    *routes.get_mut(usize::from(part))? = None;
                }
                _ => {}
            }
        }
        Some(routes.into_iter().flatten().collect())
    }

    /// True if other requests for the same key were in doubt at the callee of a route for most of a time range.
    fn is_locked(&self, request: u32, route: u16, from: Instant, to: Instant) -> bool {
        let shape = &self.plan.shape;
        let key = |request: u32| {
            self.recording.operations.get(request as usize).map(|operation| operation.key)
        };
        let holders =
            self.observation_index.in_doubt_periods.iter().filter(|&(&(holder, process), _)| {
                holder != request
                    && key(holder) == key(request)
                    && shape.processes[process as usize].node == shape.routes[usize::from(route)].to
            });
        let locked_time: u64 =
            holders.map(|(_, &(since, until))| until.min(to).since(since.max(from)).0).sum();
        2 * locked_time > (to - from).0
    }

    /// The reason why a coordinator heard nothing on the awaited routes in a time range.
    fn no_response_cause(
        &self,
        request: u32,
        coordinator: u32,
        awaited: &[u16],
        [from, to]: [Instant; 2],
    ) -> (Delay, Place) {
        let circumstances = &self.conditions;
        let unreachable_at = |at| match awaited {
            [] => circumstances.unreachable_dependency(coordinator, None, at),
            routes => routes
                .iter()
                .find_map(|route| circumstances.unreachable_callee(*route, coordinator, at)),
        };
        unreachable_at(from).or_else(|| unreachable_at(to)).unwrap_or_else(|| {
            let locked_route =
                awaited.iter().find(|route| self.is_locked(request, **route, from, to));
            match (locked_route, awaited.first()) {
                (Some(route), _) => (Delay::InDoubtLock, Place::Call(*route)),
                (None, Some(route)) if circumstances.loses_message(*route, from, to) => {
                    (Delay::LostMessage, Place::Call(*route))
                }
                (None, Some(route)) => (Delay::Unknown, Place::Call(*route)),
                (None, None) => (Delay::Timer, Place::Process(coordinator)),
            }
        })
    }

    /// The message or timer that triggered a decision to roll back. `awaited` has the routes of the missing replies, if they are known.
    fn decision_cause(
        &self,
        request: u32,
        decided: &Observation,
        awaited: &[u16],
    ) -> Option<Cause> {
        let shape = &self.plan.shape;
        for activity in self.lineage.chain(decided.process, decided.at) {
            match activity.trigger {
                Trigger::Message(link)
                    if shape.is_between_peers(shape.topology.links[link as usize].route as u16) => {
                }
                // A saga records its rejections. With group commit, the message may also be another transaction's.
                Trigger::Message(link) if self.plan.orchestrator(decided.process).is_none() => {
                    let sender = shape.topology.links[link as usize].from;
                    let progress = self.observation_index.progress.get(&request)?.iter();
                    let has_prepared =
                        progress.take_while(|seen| seen.at < decided.at).any(|seen| {
                            seen.process == sender
                                && matches!(
                                    seen.what,
                                    Observed::Commitment {
                                        change: CommitmentChange::Part {
                                            turn: BranchState::Prepared,
                                            ..
                                        },
                                        ..
                                    }
                                )
                        });
                    return (!has_prepared).then(|| Mechanism::Vetoed.at(sender));
                }
                Trigger::Message(_) | Trigger::Timer => {
                    let (delay, place) = self.no_response_cause(
                        request,
                        decided.process,
                        awaited,
                        [activity.from, activity.to],
                    );
                    return Some(Cause { mechanism: Mechanism::TimedOut(delay), place });
                }
                Trigger::Sync | Trigger::Retransmission(_) => {}
                Trigger::Work | Trigger::Other => return None,
            }
        }
        None
    }

    /// The replica or cache that served a stale read. `reader` is the store, or the client if no store's read was stale.
    fn stale_source(&self, journey: &CallTree, reader: u32) -> Option<Cause> {
        let shape = &self.plan.shape;
        let node = |process: u32| usize::from(shape.processes[process as usize].node);
        let successful_attempts = journey
            .calls
            .iter()
            .filter_map(Call::decisive)
            .filter(|attempt| attempt.outcome == Some(Outcome::Success));
        let tasks = successful_attempts.filter_map(|attempt| Some(&journey.tasks[attempt.task?]));
        let mut sources = tasks.filter(|task| {
            task.calls.is_empty()
                && (!shape.traits[node(reader)].is_store
                    || shape.traits[node(reader)].is_router
                    || node(task.process) == node(reader))
        });
        sources.find_map(|task| {
            let process = task.process;
            let at = task.left;
            let key = self.conditions.ring_key(journey, process, at);
            let term = self.observation_index.leader_term(process, at);
            let mut peers = node_of(self.plan, process).processes();
            let mechanism = if self.is_projection(process) {
                Mechanism::LaggingProjection
            } else if shape.traits[node(process)].is_cache {
                Mechanism::CachedCopy
            } else if shape.peer_routes[node(process)].is_none() {
                return None;
            } else if term.is_some() {
                peers
                    .any(|peer| self.observation_index.leader_term(peer, at) > term)
                    .then_some(Mechanism::DeposedLeader)?
            } else if self.conditions.is_isolated(process, key, at) {
                Mechanism::IsolatedReplica
            } else {
                Mechanism::LaggingReplica
            };
            Some(mechanism.at(process))
        })
    }

    /// Visits each attempt below a call, with its route and the cause of the outermost retry that led to it.
    pub(super) fn visit_attempts(
        &self,
        (request, journey): (u32, &CallTree),
        call: &Call,
        outer: Option<Cause>,
        visit: &mut dyn FnMut(u16, Option<Cause>),
    ) {
        let mut previous = None;
        for attempt in &call.attempts {
            let cause = outer
                .or_else(|| Some(self.retry_cause(request, journey, call, [previous?, attempt])));
            previous = Some(attempt);
            if attempt.to.is_some() {
                visit(call.route, cause);
            }
            for inner in attempt.task.iter().flat_map(|task| &journey.tasks[*task].calls) {
                self.visit_attempts((request, journey), &journey.calls[*inner], cause, visit);
            }
        }
    }
}

/// True if an attempt, or a call below it, was admitted by one of these processes.
fn reaches_processes(
    journey: &CallTree,
    attempt: &Attempt,
    processes: &std::ops::Range<u32>,
) -> bool {
    attempt.task.map(|task| &journey.tasks[task]).is_some_and(|task| {
        let mut nested = task.calls.iter().flat_map(|call| &journey.calls[*call].attempts);
        processes.contains(&task.process)
            || nested.any(|attempt| reaches_processes(journey, attempt, processes))
    })
}

/// The client's call, and the calls that a handler waited for.
pub(super) fn awaited_calls(journey: &CallTree) -> impl Iterator<Item = &Call> {
    let nested = journey.calls.iter().filter(|call| call.is_awaited);
    journey.calls.first().into_iter().chain(nested)
}
