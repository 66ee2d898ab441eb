//! Checks the atomicity of two-key transactions: no read sees their values before the commit, or older values after it.

use netsplit_base::collections::{SortedMap, SortedSet};
use netsplit_base::summary::Evidence;
use netsplit_base::time::Instant;
use netsplit_base::topology::NodeShape;
use netsplit_base::unit::Unit;
use netsplit_engine::observer::{CheckResult, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Observation, StoreCall};
use netsplit_engine::vocabulary::{Observed, Outcome, Verb, written_by};

use super::{routers, shards};
use crate::stores::losses::LostWrites;
use crate::violations;

pub(super) const BOTH_OR_NEITHER: VerdictDefinition = VerdictDefinition {
    id: "both-or-neither",
    name: "Cross-shard atomicity",
    applies: has_two_key_transactions,
    check,
};

fn has_two_key_transactions(plan: &Plan) -> bool {
    plan.shape.traits.iter().any(|traits| traits.pairs_keys)
}

/// A read of a key, by a transaction or alone.
#[derive(Clone, Copy)]
pub struct Read {
    /// The id of the client request.
    pub request: u32,
    /// The key that was read.
    pub key: u32,
    /// The value that was returned.
    pub value: u32,
    /// The start time.
    pub began: Instant,
    /// The end time.
    pub ended: Instant,
}

/// The history of the keys of one router.
#[derive(Default)]
pub struct History {
    /// The successful reads.
    pub reads: Vec<Read>,
    /// The commits of each key in order, each with its time and request.
    pub commits: SortedMap<u32, Vec<(Instant, u32)>>,
    /// The request and commit time of the transaction that writes each (key, value) pair. The time is `Instant::NEVER` if it never commits.
    pub transactions: SortedMap<(u32, u32), (u32, Instant)>,
    /// The earliest time by which each (key, value) pair is known to have been written.
    pub known: SortedMap<(u32, u32), Instant>,
}

impl History {
    /// Collects the history of a router from a run.
    pub fn of(facts: &EvaluationContext<'_>, node: &NodeShape) -> Self {
        let mut history = Self::default();
        for observation in facts.observations_of(node) {
            history.observe(observation);
        }
        let store = facts.plan.shape.processes[node.first as usize].node;
        for call in facts.calls_of(store.into()) {
            history.call(call);
        }
        history
    }

    /// Adds one of the router's observations.
    pub fn observe(&mut self, &Observation { at, what, .. }: &Observation) {
        if let Observed::Found { request, key, value } = what {
            self.transactions
                .entry((key, written_by(request)))
                .or_insert((request, Instant::NEVER));
            self.reads.push(Read { request, key, value, began: at, ended: at });
            self.know(key, value, at);
        } else if let Observed::Paired { request, keys, .. } = what {
            for key in keys {
                self.commits.entry(key).or_default().push((at, request));
                self.transactions.insert((key, written_by(request)), (request, at));
                self.know(key, written_by(request), at);
            }
        }
    }

    /// Adds a client's call.
    pub fn call(&mut self, call: &StoreCall) {
        let StoreCall { request, key, value, invoked: began, completed: ended, .. } = *call;
        if call.outcome == Some(Outcome::Success) {
            self.know(key, value, ended);
            let read = Read { request, key, value, began, ended };
            self.reads.extend((call.kind == Verb::Read).then_some(read));
        }
    }

    pub(crate) fn know(&mut self, key: u32, value: u32, at: Instant) {
        let earliest_time = self.known.entry((key, value)).or_insert(at);
        *earliest_time = at.min(*earliest_time);
    }

    /// The committed transaction that a read fails to see. `retried_values` are the values of retried single-key writes, which may legitimately
    /// reappear after the transaction.
    pub fn missed(&self, read: &Read, retried_values: &SortedSet<u32>) -> Option<u32> {
        let commits = self.commits.get(&read.key)?;
        let version = (read.key, read.value);
        let (at, request) =
            *commits[..commits.partition_point(|(at, _)| *at < read.began)].last()?;
        let may_reappear =
            retried_values.contains(&read.value) && !self.transactions.contains_key(&version);
        let is_older = read.value == 0 || self.known[&version] <= at && !may_reappear;
        (is_older && read.value != written_by(request)).then_some(request)
    }

    /// The transaction whose value a read returned before that transaction committed.
    pub(crate) fn foreseen(&self, read: &Read) -> Option<u32> {
        let (request, committed_at) = *self.transactions.get(&(read.key, read.value))?;
        (read.ended < committed_at).then_some(request)
    }

    /// The evidence that a read is inconsistent, if it is.
    pub fn fault(&self, read: &Read, retried_values: &SortedSet<u32>) -> Option<Evidence> {
        let stale_read = self
            .missed(read, retried_values)
            .map(|writer| (writer, "a value older than the write", "had"));
        let (writer, result, auxiliary) =
            stale_read.or_else(|| Some((self.foreseen(read)?, "the write", "had not")))?;
        let Read { request, key, .. } = *read;
        Some(Evidence {
            at: read.ended.as_secs(),
            requests: vec![writer, request],
            processes: Vec::new(),
            says: format!(
                "Request {request} read key {key} and got {result} of request {writer}, whose transaction {auxiliary} committed."
            ),
        })
    }
}

fn first_violation(facts: &EvaluationContext<'_>) -> Option<Evidence> {
    let calls = facts.recording.store_calls.iter();
    let retried_writes = calls.filter(|call| call.kind == Verb::Write && call.attempts > 1);
    let retried_values = &retried_writes.map(|call| call.value).collect();
    let histories: Vec<_> = routers(facts.plan).map(|(node, _)| History::of(facts, node)).collect();
    let violations = histories.iter().flat_map(|history| {
        history.reads.iter().filter_map(|read| history.fault(read, retried_values))
    });
    let violations: Vec<_> = violations.collect();
    violations::report(facts, violations.len());
    violations.into_iter().min_by(|left, right| left.at.total_cmp(&right.at))
}

/// The numbers of all commits and of cross-shard commits.
fn commit_counts(facts: &EvaluationContext<'_>) -> [u32; 2] {
    let observations = facts.recording.observations.iter();
    observations.fold([0; 2], |[total, cross_shard], observation| match observation.what {
        Observed::Paired { apart, .. } => [total + 1, cross_shard + u32::from(apart)],
        _ => [total, cross_shard],
    })
}

/// A committed two-key transaction of which a shard has lost a write.
fn lost_transaction(facts: &EvaluationContext<'_>) -> Option<u32> {
    let shards = shards(facts.plan);
    let lost = facts.get::<LostWrites>();
    let at_shards = lost.0.iter().filter(|(node, _)| shards.contains(&usize::from(*node)));
    let requests: SortedSet<u32> = at_shards.map(|(_, request)| *request).collect();
    facts.recording.observations.iter().find_map(|observation| match observation.what {
        Observed::Paired { request, .. } if requests.contains(&request) => Some(request),
        _ => None,
    })
}

fn check(facts: &EvaluationContext<'_>) -> CheckResult {
    if let Some(violation) = first_violation(facts) {
        let summary = "A two-key transaction was not atomic.".to_owned();
        return CheckResult::failed(summary, violation);
    }
    if let Some(request) = lost_transaction(facts) {
        return CheckResult::inconclusive(format!(
            "No read saw a partially applied transaction, but a shard lost a write of the committed transaction of request {request}."
        ));
    }
    let counts = commit_counts(facts);
    let [total, cross_shard] = counts.map(|count| Unit::Count.print(f64::from(count)));
    CheckResult::checked(
        counts[0] as usize,
        "committed two-key transactions",
        format!(
            "No read saw a partially applied transaction (committed transactions: {total}; cross-shard: {cross_shard})."
        ),
        None,
    )
}
