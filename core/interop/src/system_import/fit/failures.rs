//! Infers how callers handle failed calls: timeouts, retries and optional dependencies.
//!
//! A failure that none of these mechanisms can reproduce is *absorbed*: the call is treated as a success with the same duration. If its caller also
//! failed, that failure is attributed to the caller. The model thus keeps the recorded latency and error rate, and the dependency stays required.

use std::collections::{BTreeMap, BTreeSet};

use super::graph::{EndpointId, Graph, NodeId, group_visits};
use super::retries::{self, RetriedAttempts, Retry};
use super::statistics::{SortedSamples, rounded_span};
use super::variants::inherits_error;
use crate::system_import::traces::{Role, Visit, VisitId, Visits};

/// The minimum number of unanswered calls of similar duration needed to infer a timeout, unless a server span outlasts its client span.
const MIN_TIMEOUTS: usize = 3;

/// The shortest timeout that is inferred, in nanoseconds.
const MIN_TIMEOUT: u64 = 1_000_000;

/// The policy of the calls from one node to another.
#[derive(Debug)]
pub(crate) struct Policy {
    /// The timeout in nanoseconds.
    pub(crate) timeout: Option<u64>,
    pub(crate) retry: Option<Retry>,
}

#[derive(Default, Debug)]
pub(crate) struct FailureHandling {
    /// The call policies by caller and callee.
    pub(crate) policies: BTreeMap<(NodeId, NodeId), Policy>,
    /// Optional dependencies, as pairs of an endpoint and a node whose failure the endpoint tolerates.
    pub(crate) optional_dependencies: BTreeSet<(EndpointId, NodeId)>,
    /// The callers and callees of absorbed failures.
    pub(crate) absorbed_failure_links: BTreeSet<(NodeId, NodeId)>,
    /// The failed attempts whose retries are reproduced by a fitted retry policy.
    pub(super) retried_attempts: RetriedAttempts,
    /// The visits within calls that timed out.
    pub(super) timed_out_visits: BTreeSet<VisitId>,
}

impl FailureHandling {
    /// Infers the failure handling, and rewrites the failed visits into the form that the model reproduces.
    pub(super) fn fit(visits: &mut Visits, graph: &Graph) -> Self {
        let awaited_calls = visits.iter().filter_map(|(id, visit)| {
            let caller = visit.caller?;
            let is_awaited = !visit.is_async && visits[caller].role != Role::Broker;
            is_awaited.then(|| (id, (graph.node_of(caller), graph.node_of(id))))
        });
        let mut calls_by_link = group_visits(awaited_calls);
        calls_by_link.retain(|_, calls| calls.iter().any(|id| visits[*id].is_error));
        let mut failures = Self::default();
        let mut rewrites = BTreeMap::new();
        for (link, calls) in calls_by_link {
            failures.fit_link(link, &calls, visits, graph, &mut rewrites);
        }
        // Rewrite callees before callers, so that absorbing a call also absorbs the failures that caused it.
        for (id, rewrite) in rewrites.into_iter().rev() {
            failures.apply_rewrite(id, rewrite, visits, graph);
        }
        failures
    }

    fn fit_link(
        &mut self,
        link: (NodeId, NodeId),
        calls: &[VisitId],
        visits: &Visits,
        graph: &Graph,
        rewrites: &mut BTreeMap<VisitId, Rewrite>,
    ) {
        let caller_of = |id: VisitId| visits[id].caller.unwrap_or(id);
        let caller_endpoint = |id: VisitId| graph.endpoint_of[caller_of(id)];
        let mut repeats = RetriedAttempts::new();
        let timeout = infer_timeout(calls, visits);
        for (endpoint, endpoint_calls) in
            group_visits(calls.iter().map(|id| (*id, caller_endpoint(*id))))
        {
            let requests: Vec<_> =
                endpoint_calls.chunk_by(|a, b| caller_of(*a) == caller_of(*b)).collect();
            repeats.extend(retries::find_retries(&requests, visits));
            if is_optional(&requests, timeout, visits) {
                self.optional_dependencies.insert((endpoint, link.1));
            }
        }
        let retry = Retry::fit(&repeats, calls, visits);
        let is_reproduced = retry.is_none_or(|retry| retry.is_independent);
        for id in calls.iter().copied().filter(|id| visits[*id].is_error) {
            let is_explained = visits[caller_of(id)].is_error
                || retry.is_some() && repeats.contains_key(&id)
                || self.optional_dependencies.contains(&(caller_endpoint(id), link.1))
                    && visits[id].role != Role::Cache;
            let rewrite = match timeout {
                _ if !is_explained || !is_reproduced => {
                    self.absorbed_failure_links.insert(link);
                    Rewrite::Absorb
                }
                Some(timeout) if hit_timeout(id, timeout, visits) => Rewrite::TimeOut(timeout),
                _ => Rewrite::Fail,
            };
            rewrites.insert(id, rewrite);
        }
        let exceeds_timeout =
            |id: &&VisitId| timeout.is_some_and(|max| visits[**id].caller_duration > max);
        for id in calls.iter().filter(exceeds_timeout) {
            rewrites.entry(*id).or_insert(Rewrite::Absorb);
        }
        if is_reproduced {
            self.retried_attempts.append(&mut repeats);
        }
        if timeout.is_some() || retry.is_some() {
            self.policies.insert(link, Policy { timeout, retry });
        }
    }

    fn apply_rewrite(&mut self, id: VisitId, rewrite: Rewrite, visits: &mut Visits, graph: &Graph) {
        match rewrite {
            Rewrite::TimeOut(timeout) => {
                let is_error = inherits_error(id, visits);
                let is_duration_known = visits[id].was_abandoned();
                let visit = &mut visits.0[id];
                (visit.is_error, visit.timed_out) = (is_error, true);
                if !is_duration_known || visit.duration <= timeout {
                    // The trace only shows that the callee needed longer than the timeout.
                    visit.duration = 2 * timeout;
                }
                self.timed_out_visits.extend(visits.subtree(id));
            }
            Rewrite::Fail => scale_down_visit(id, visits[id].caller_duration, visits),
            Rewrite::Absorb => {
                let mut pending_visits = vec![id];
                while let Some(id) = pending_visits.pop() {
                    let link = [visits[id].caller.unwrap_or(id), id].map(|id| graph.node_of(id));
                    let timeout = self.policies.get(&link.into()).and_then(|policy| policy.timeout);
                    let max_duration = timeout.map_or(u64::MAX, |timeout| timeout - timeout / 10);
                    if visits[id].caller_duration > max_duration {
                        self.timed_out_visits.extend(visits.subtree(id));
                    }
                    scale_down_visit(id, visits[id].caller_duration.min(max_duration), visits);
                    (visits.0[id].is_error, visits.0[id].timed_out) = (false, false);
                    self.retried_attempts.remove(&id);
                    pending_visits
                        .extend(visits[id].callees.clone().filter(|id| visits[*id].failed()));
                }
            }
        }
    }
}

/// Scales a visit and its calls down so that the visit lasts at most `max_duration` nanoseconds.
fn scale_down_visit(id: VisitId, max_duration: u64, visits: &mut Visits) {
    if visits[id].duration <= max_duration {
        return;
    }
    let factor = max_duration as f64 / visits[id].duration as f64;
    let scale = |time: u64| (time as f64 * factor) as u64;
    for subtree_id in visits.subtree(id) {
        let visit = &mut visits.0[subtree_id];
        visit.duration = scale(visit.duration);
        if subtree_id != id {
            (visit.start, visit.caller_duration) =
                (scale(visit.start), scale(visit.caller_duration));
        }
    }
}

/// How the model reproduces a failed call.
#[derive(Clone, Copy)]
enum Rewrite {
    /// The callee takes longer than this timeout.
    TimeOut(u64),
    /// The callee fails, no later than its caller stopped waiting.
    Fail,
    /// The callee succeeds within the timeout.
    Absorb,
}

fn hit_timeout(id: VisitId, timeout: u64, visits: &Visits) -> bool {
    visits[id].is_unanswered && visits[id].caller_duration >= timeout / 3 * 2
}

/// Infers a timeout from slow calls that ended without a response. A busy caller ends its spans late, so the estimate is the lower quartile of their
/// durations, and a few successful calls may exceed it.
fn infer_timeout(calls: &[VisitId], visits: &Visits) -> Option<u64> {
    let attempts = || calls.iter().map(|id| &visits[*id]);
    let successes = || attempts().filter(|call| !call.is_error).map(|call| call.caller_duration);
    let success_times = SortedSamples::of(successes());
    let median = success_times.quantile(0.5);
    let p95 = success_times.quantile(0.95);
    let min_timeout = median.max(p95 / 3 * 2).max(MIN_TIMEOUT);
    let slow_unanswered =
        || attempts().filter(|call| call.is_unanswered && call.caller_duration > min_timeout);
    let times = SortedSamples::of(slow_unanswered().map(|call| call.caller_duration));
    let lower_quartile = times.quantile(0.25);
    let unanswered_count = slow_unanswered().count();
    let timeout = lower_quartile.max(p95);
    // Calls that hit a timeout fail after about the same time, and few successful calls take longer.
    let is_cluster = times.quantile(0.6) - times.quantile(0.1) <= lower_quartile / 4;
    let has_evidence = slow_unanswered().any(Visit::was_abandoned)
        || unanswered_count >= MIN_TIMEOUTS && median > 0 && lower_quartile / 2 > median;
    let is_rarely_exceeded = successes().filter(|time| *time > timeout).count() < unanswered_count;
    (is_cluster && has_evidence && is_rarely_exceeded).then(|| rounded_span(timeout).0)
}

/// Whether a dependency is optional: of the requests whose calls to it all failed, most still succeeded. `requests` lists each request's calls to that
/// dependency.
fn is_optional(requests: &[&[VisitId]], timeout: Option<u64>, visits: &Visits) -> bool {
    // A database that rejects a statement, or a cache that reports a miss as an error, is still available.
    let is_outage = |id: &VisitId| match visits[*id].role {
        Role::Database | Role::Cache => timeout.is_some_and(|time| hit_timeout(*id, time, visits)),
        _ => visits[*id].is_error,
    };
    let outages = requests.iter().filter(|calls| calls.iter().all(is_outage));
    let callers = outages.filter_map(|calls| visits[calls[0]].caller);
    let (failed_callers, successful_callers): (Vec<_>, Vec<_>) =
        callers.partition(|id| visits[*id].is_error || visits[*id].has_error_status);
    successful_callers.len() > failed_callers.len()
}
