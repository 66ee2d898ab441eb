//! Detects connection set-up: after an idle period, the gap between the caller's span and the callee's span is longer.
//!
//! A handshake is a small part of a healthy call, but it doubles the effect of a network delay. One link rarely has enough calls to show
//! it, so all links are tested together and share one idle timeout.
//!
//! Caches also go cold while a service is idle, which slows calls gradually. A rank test cannot distinguish that from a sudden step, so it only
//! decides whether idle time matters. The estimated timeout is the idle time at which a step function fits best.
//!
//! Such a step can have other causes, and a wrong timeout makes predictions worse, so the result is reported but not simulated.

use super::graph::{NodeId, group_visits};
use super::statistics::{SortedSamples, rounded_span};
use crate::system_import::traces::{Role, VisitId, Visits};

/// The shortest idle timeout that is tried, in nanoseconds.
const MIN_TIMEOUT: u64 = 1_000_000_000;

/// The number of candidate timeouts. Each is 25 % longer than the previous one, so the last is about five minutes.
const CANDIDATE_COUNT: usize = 27;

/// The rank-sum statistic must exceed this many standard errors. The threshold is high because many candidate timeouts are tested.
const MIN_Z_SCORE: f64 = 4.0;

/// A call between two instances.
struct Call {
    /// The time since the previous call between the same instances ended.
    idle_nanos: u64,
    /// The rank of this call's excess (client span minus server span) within its instance pair, from -0.5 to 0.5.
    overhead_rank: f64,
    /// The logarithm of the call's excess, so that slow links do not outweigh fast ones.
    log_excess: f64,
}

/// The idle timeout in nanoseconds; `None` if idle times have no visible effect.
pub(super) fn idle_timeout(visits: &Visits, node_of: &[NodeId]) -> Option<u64> {
    let pairs = visits.iter().filter_map(|(id, visit)| {
        let caller = visit.caller?;
        let is_request =
            visit.role == Role::Service && !visit.is_async && visit.caller_overhead() > 0;
        let instances = (visits[caller].instance, visit.instance);
        is_request.then_some((id, ((node_of[caller], node_of[id]), instances)))
    });
    let pairs = group_visits(pairs);
    let pairs: Vec<_> = pairs.into_values().map(|ids| calls_with_idle_times(ids, visits)).collect();
    let timeouts = std::iter::successors(Some(MIN_TIMEOUT), |time| Some(time + time / 4));
    let is_significant = |time: &u64| z_score(&pairs, *time) > MIN_Z_SCORE;
    let timeouts = timeouts.take(CANDIDATE_COUNT).filter(is_significant);
    let errors = timeouts.map(|time| (time, step_function_error(&pairs, time)));
    // If several timeouts fit equally well, choose the longest.
    let (timeout, _) = errors.max_by(|(_, left), (_, right)| right.total_cmp(left))?;
    Some(rounded_span(timeout).0)
}

/// The calls between two instances, except for the first, whose idle time is unknown. They are sorted by excess.
fn calls_with_idle_times(mut ids: Vec<VisitId>, visits: &Visits) -> Vec<Call> {
    ids.sort_by_key(|id| visits[*id].start);
    let end = |id: VisitId| visits[id].start.saturating_add(visits[id].caller_duration);
    let mut last_end = end(ids[0]);
    let excess = SortedSamples::of(ids[1..].iter().map(|id| visits[*id].caller_overhead()));
    let call = |id: &VisitId| {
        let idle = visits[*id].start.saturating_sub(last_end);
        last_end = last_end.max(end(*id));
        Call {
            idle_nanos: idle,
            overhead_rank: excess.percentile_rank(visits[*id].caller_overhead()) - 0.5,
            log_excess: libm::log(visits[*id].caller_overhead() as f64),
        }
    };
    let mut calls: Vec<_> = ids[1..].iter().map(call).collect();
    calls.sort_by(|left, right| left.log_excess.total_cmp(&right.log_excess));
    calls
}

/// The error of a step function at `timeout`. Splits each instance pair's calls by idle time, and sums their absolute deviations from the median of
/// their side.
fn step_function_error(pairs: &[Vec<Call>], timeout: u64) -> f64 {
    let deviations = |calls: &[Call], is_after_timeout: bool| -> f64 {
        let side_calls =
            calls.iter().filter(|call| (call.idle_nanos > timeout) == is_after_timeout);
        let excesses = side_calls.map(|call| call.log_excess);
        let median = excesses.clone().nth(excesses.clone().count() / 2);
        excesses.map(|excess| (excess - median.unwrap_or(excess)).abs()).sum()
    };
    let pair_error = |calls: &Vec<Call>| deviations(calls, false) + deviations(calls, true);
    pairs.iter().map(pair_error).sum()
}

/// The z-score of a Wilcoxon rank-sum test, stratified by instance pair, of whether calls are slower after idling for longer than `timeout`.
fn z_score(pairs: &[Vec<Call>], timeout: u64) -> f64 {
    let mut rank_sum = 0.0;
    let mut variance = 0.0;
    for calls in pairs.iter().filter(|calls| !calls.is_empty()) {
        let calls_after_idle = calls.iter().filter(|call| call.idle_nanos > timeout);
        let count = calls_after_idle.clone().count() as f64;
        let total = calls.len() as f64;
        rank_sum += calls_after_idle.map(|call| call.overhead_rank).sum::<f64>();
        variance += count * (total - count) * (total + 1.0) / (12.0 * total * total);
    }
    rank_sum / f64::sqrt(variance).max(1e-9)
}
