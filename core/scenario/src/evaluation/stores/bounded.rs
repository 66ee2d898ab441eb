//! Checks bounded staleness: no read lags by more than the store's limit, in time or in versions.
//!
//! ```text
//! write 1   |------|
//! write 2              |------|
//! read                             |--- 1 ---|
//!                             <---> out of date for so long
//! ```
//!
//! Source: Terry 2013, "Replicated data consistency explained through baseball", section 2.

use netsplit_base::summary::Evidence;
use netsplit_base::time::Span;
use netsplit_base::unit::Unit;
use netsplit_engine::driver::ConsistencyLevel;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::StoreCall;

use super::staleness::{Read, is_successful_read, reads};
use super::{history, read_guarantees, scope};
use crate::violations;

/// The verdict for stores with a staleness bound.
pub(super) const BOUNDED_STALENESS: VerdictDefinition = VerdictDefinition {
    id: "bounded-staleness",
    name: "Bounded staleness",
    applies: |plan| staleness_bounds(plan).next().is_some() || plan.wants("bounded-staleness"),
    check,
};

/// The stores that guarantee bounded staleness, each with its time limit and version limit.
fn staleness_bounds(plan: &Plan) -> impl Iterator<Item = (usize, Span, Option<u32>)> {
    read_guarantees(plan).filter_map(|(store, promise)| match promise {
        ConsistencyLevel::Within(bound, versions) => Some((store, bound, versions)),
        ConsistencyLevel::Unsaid
        | ConsistencyLevel::OwnWrites
        | ConsistencyLevel::Session
        | ConsistencyLevel::Dependencies
        | ConsistencyLevel::Causal => None,
    })
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    let mut bounds = staleness_bounds(facts.plan).peekable();
    if bounds.peek().is_none() {
        return CheckResult::inconclusive(
            "No store in this scenario guarantees bounded staleness; use mode `leader-follower` with `reads` set to `bounded`."
                .to_owned(),
        );
    }
    let violations: Vec<_> = bounds
        .filter_map(|(store, bound, versions)| first_violation(facts, store, bound, versions))
        .collect();
    let violation = violations.into_iter().min_by(|left, right| left.at.total_cmp(&right.at));
    let message = "No read exceeded its store's staleness bound.";
    let says = violation.as_ref().map_or(message, |evidence| &evidence.says);
    let calls = self::staleness_bounds(facts.plan).flat_map(|(store, ..)| facts.calls_of(store));
    let reads = calls.filter(|call| is_successful_read(call)).count();
    let judgement =
        CheckResult::checked(reads, "successful reads of a store", says.to_owned(), violation);
    let stores = staleness_bounds(facts.plan).map(|(store, ..)| store as u16);
    let longest = staleness_bounds(facts.plan).map(|(_, bound, _)| bound).max();
    let of_stores = scope::covering(judgement, facts, stores);
    scope::with_stale_responses(facts, (BOUNDED_STALENESS.id, longest), of_stores)
}

/// Evidence of reads beyond the staleness bound: the first one, and their number.
fn first_violation(
    facts: &EvaluationContext<'_>,
    store: usize,
    bound: Span,
    versions: Option<u32>,
) -> Option<Evidence> {
    let calls = history::store_operations(facts, store);
    let measured_reads = reads(&calls);
    let read_calls = calls.iter().filter(|call| is_successful_read(call));
    let exceeds_bound = |(_, read): &(&StoreCall, &Read)| {
        read.outdated > bound || versions.is_some_and(|max_lag| read.behind > max_lag)
    };
    let violations: Vec<_> = read_calls.zip(&measured_reads).filter(exceeds_bound).collect();
    violations::report(facts, violations.len());
    let (call, read) = violations.first()?;
    let version_clause = versions.map(|max_lag| format!(" or a version lag of {max_lag}"));
    let version_clause = version_clause.unwrap_or_default();
    let message = format!(
        "{} exceeded the staleness bound of {bound}{version_clause}. At {:.3} s, a read of key {} returned a value that was {:.3} s out of date and missed {}.",
        Unit::counted(violations.len() as u32, "read"),
        call.invoked.as_secs(),
        call.key,
        read.outdated.as_secs(),
        Unit::counted(read.behind, "write")
    );
    Some(Evidence {
        at: call.invoked.as_secs(),
        requests: vec![call.request],
        processes: facts.plan.shape.topology.nodes[store].processes().collect(),
        says: message,
    })
}
