//! Detects connection set-up: calls that follow an idle time spend longer between the caller's span and the callee's.
//!
//! A handshake is a small part of a healthy call, but it doubles the effect of a network delay. One link rarely has enough calls to show
//! it, so all links are tested together and share one idle timeout.
//!
//! Caches also cool down while a service is idle, which slows calls gradually. Ranks cannot tell that from a step, so they only decide
//! whether idle time matters. The timeout is where a step explains the times best.
//!
//! A step has other causes too, and a wrong timeout makes predictions worse, so the result is reported but not simulated.

use super::graph::{NodeId, group};
use super::statistics::{Sorted, rounded};
use crate::system_import::traces::{Role, VisitId, Visits};

/// The shortest idle timeout that is tried, in nanoseconds.
const MIN_TIMEOUT: u64 = 1_000_000_000;

/// The number of timeouts that are tried. Each is a quarter longer, so the last is about five minutes.
const CANDIDATES: usize = 27;

/// The rank-sum statistic must exceed this many standard errors. That is more than usual, because many timeouts are tried.
const SIGNIFICANCE: f64 = 4.0;

/// A call between two instances.
struct Call {
    /// The time since the previous call between the same instances ended.
    idle: u64,
    /// The rank of this call's excess (client span minus server span) within its instance pair, from -0.5 to 0.5.
    score: f64,
    /// The logarithm of its excess, so that slow links do not outweigh fast ones.
    log_excess: f64,
}

/// The idle timeout in nanoseconds; `None` if idle times have no visible effect.
pub(super) fn idle_timeout(visits: &Visits, node_of: &[NodeId]) -> Option<u64> {
    let pairs = visits.iter().filter_map(|(id, visit)| {
        let caller = visit.caller?;
        let is_request = visit.role == Role::Service && !visit.is_async && visit.excess() > 0;
        let instances = (visits[caller].instance, visit.instance);
        is_request.then_some((id, ((node_of[caller], node_of[id]), instances)))
    });
    let pairs = group(pairs);
    let pairs: Vec<_> = pairs.into_values().map(|ids| calls(ids, visits)).collect();
    let timeouts = std::iter::successors(Some(MIN_TIMEOUT), |time| Some(time + time / 4));
    let is_significant = |time: &u64| significance(&pairs, *time) > SIGNIFICANCE;
    let timeouts = timeouts.take(CANDIDATES).filter(is_significant);
    let errors = timeouts.map(|time| (time, step_error(&pairs, time)));
    // Of timeouts that fit equally well, the longest is taken.
    let (timeout, _) = errors.max_by(|(_, left), (_, right)| right.total_cmp(left))?;
    Some(rounded(timeout).0)
}

/// The calls between two instances, except for the first, whose idle time is unknown. They are sorted by excess.
fn calls(mut ids: Vec<VisitId>, visits: &Visits) -> Vec<Call> {
    ids.sort_by_key(|id| visits[*id].start);
    let end = |id: VisitId| visits[id].start.saturating_add(visits[id].observed);
    let mut last_end = end(ids[0]);
    let excess = Sorted::of(ids[1..].iter().map(|id| visits[*id].excess()));
    let call = |id: &VisitId| {
        let idle = visits[*id].start.saturating_sub(last_end);
        last_end = last_end.max(end(*id));
        Call {
            idle,
            score: excess.rank(visits[*id].excess()) - 0.5,
            log_excess: libm::log(visits[*id].excess() as f64),
        }
    };
    let mut calls: Vec<_> = ids[1..].iter().map(call).collect();
    calls.sort_by(|left, right| left.log_excess.total_cmp(&right.log_excess));
    calls
}

/// The sum of the absolute deviations from the median, if each pair has one median below `timeout` and another above it.
fn step_error(pairs: &[Vec<Call>], timeout: u64) -> f64 {
    let deviations = |calls: &[Call], is_late: bool| -> f64 {
        let side = calls.iter().filter(|call| (call.idle > timeout) == is_late);
        let side = side.map(|call| call.log_excess);
        let median = side.clone().nth(side.clone().count() / 2);
        side.map(|excess| (excess - median.unwrap_or(excess)).abs())
            .sum()
    };
    let both = |calls: &Vec<Call>| deviations(calls, false) + deviations(calls, true);
    pairs.iter().map(both).sum()
}

/// By how many standard errors calls rank higher after an idle time above `timeout`: a Wilcoxon rank-sum test, stratified by pair.
fn significance(pairs: &[Vec<Call>], timeout: u64) -> f64 {
    let (mut sum, mut variance) = (0.0, 0.0);
    for calls in pairs.iter().filter(|calls| !calls.is_empty()) {
        let late = calls.iter().filter(|call| call.idle > timeout);
        let (count, total) = (late.clone().count() as f64, calls.len() as f64);
        sum += late.map(|call| call.score).sum::<f64>();
        variance += count * (total - count) * (total + 1.0) / (12.0 * total * total);
    }
    sum / f64::sqrt(variance).max(1e-9)
}
