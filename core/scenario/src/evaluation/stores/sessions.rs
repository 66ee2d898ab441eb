//! Sequential consistency, causal consistency and the session guarantees, checked on the requests of clients. A user is a session.
//!
//! [`netsplit_checker::verdicts::guarantees`] defines them.

use netsplit_base::collections::SortedSet;
use netsplit_base::summary::{CheckOutcome, Evidence};
use netsplit_checker::verdicts::guarantees::{self, Decision, Guarantee};
use netsplit_engine::driver::ConsistencyLevel;
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext, VerdictDefinition};
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::StoreCall;
use netsplit_engine::write_values::{ordinal_of, writer_of};

use super::client_view::ClientView;
use super::{history, read_guarantees, scope};

/// The maximum number of requests that evidence lists.
const MAX_EVIDENCE_REQUESTS: usize = 20;

/// In a history of several key spaces, the keys of each are raised by this much, which exceeds every key.
const KEY_SPACE_SIZE: u32 = 10_000_000;

/// The definition of a verdict that checks one guarantee.
struct GuaranteeCheck {
    guarantee: Guarantee,
    id: &'static str,
    name: &'static str,
    /// A description of the reads that the guarantee constrains.
    cases_description: &'static str,
    pass_message: &'static str,
    /// Completes "a read returned a value that".
    failure_clause: &'static str,
}

const LATER_READS: &str = "reads of written data by a user who sent an earlier request";

/// All checks, strongest guarantee first.
const CHECKS: [GuaranteeCheck; 6] = [
    GuaranteeCheck {
        guarantee: Guarantee::Sequential,
        id: "sequential",
        name: "Sequential consistency",
        cases_description: LATER_READS,
        pass_message: "The history is sequentially consistent: a single total order of all requests matches every read result and preserves each user's program order.",
        failure_clause: "fits no total order that preserves each user's program order",
    },
    GuaranteeCheck {
        guarantee: Guarantee::Causal,
        id: "causal-reads",
        name: "Causal consistency",
        cases_description: LATER_READS,
        pass_message: "No user saw a write without also seeing the writes that causally precede it.",
        failure_clause: "is older than a write in the user's causal past",
    },
    GuaranteeCheck {
        guarantee: Guarantee::ReadYourWrites,
        id: "read-your-writes",
        name: "Read-your-writes consistency",
        cases_description: "reads of a key by a user who wrote it",
        pass_message: "Read-your-writes: no user read a value older than their own write of that key.",
        failure_clause: "is older than a value that the same user had written",
    },
    GuaranteeCheck {
        guarantee: Guarantee::MonotonicReads,
        id: "monotonic-reads",
        name: "Monotonic reads",
        cases_description: "repeated reads of a written key by one user",
        pass_message: "Monotonic reads: no user read an older value of a key after reading a newer value.",
        failure_clause: "is older than a value that the same user had read",
    },
    GuaranteeCheck {
        guarantee: Guarantee::MonotonicWrites,
        id: "monotonic-writes",
        name: "Monotonic writes",
        cases_description: LATER_READS,
        pass_message: "Every user who saw a write also saw the values that the writer had written before making that write.",
        failure_clause: "shows the writes of one user out of order",
    },
    GuaranteeCheck {
        guarantee: Guarantee::WritesFollowReads,
        id: "writes-follow-reads",
        name: "Writes-follow-reads consistency",
        cases_description: LATER_READS,
        pass_message: "Every user who saw a write also saw the values that the writer had read before making that write.",
        failure_clause: "shows a write out of order with a value that its author had read",
    },
];

pub(super) const SEQUENTIAL: VerdictDefinition = verdict::<0>();
pub(super) const CAUSAL_READS: VerdictDefinition = verdict::<1>();
pub(super) const READ_YOUR_WRITES: VerdictDefinition = verdict::<2>();
pub(super) const MONOTONIC_READS: VerdictDefinition = verdict::<3>();
pub(super) const MONOTONIC_WRITES: VerdictDefinition = verdict::<4>();
pub(super) const WRITES_FOLLOW_READS: VerdictDefinition = verdict::<5>();

const fn verdict<const INDEX: usize>() -> VerdictDefinition {
    VerdictDefinition {
        id: CHECKS[INDEX].id,
        name: CHECKS[INDEX].name,
        applies: |plan| CHECKS[INDEX].applies(plan),
        check: |facts| {
            let judgements = facts.get::<CheckResults>();
            let cached = judgements.0.iter().find(|(id, _)| *id == CHECKS[INDEX].id);
            cached.map_or_else(
                || run_checks(facts, &[&CHECKS[INDEX]]).remove(0),
                |(_, judgement)| judgement.clone(),
            )
        },
    }
}

/// The history on which the session guarantees are checked; `None` if the run checks none.
pub fn session_history(facts: &EvaluationContext<'_>) -> Option<Vec<StoreCall>> {
    let is_checked = CHECKS.iter().any(|check| check.applies(facts.plan));
    is_checked.then(|| client_history(facts))
}

/// The operations of clients, with distinct keys for each key space. Entries that a cache has loaded from no store are left out.
pub(super) fn client_history(facts: &EvaluationContext<'_>) -> Vec<StoreCall> {
    let mut calls = facts.get::<ClientView>().operations.clone();
    calls.retain(|call| !is_untracked(facts, call));
    let mut spaces = SortedSet::new();
    for call in &calls {
        spaces.insert(call.store);
    }
    for (space, rank) in spaces.into_iter().zip(0_u32..).skip(1) {
        for call in calls.iter_mut().filter(|call| call.store == space) {
            call.key = call.key.wrapping_add(rank.wrapping_mul(KEY_SPACE_SIZE));
        }
    }
    calls
}

fn is_untracked(facts: &EvaluationContext<'_>, call: &StoreCall) -> bool {
    facts.plan.shape.traits[usize::from(call.store)].is_aside
}

/// The results of the checks that apply, by id.
struct CheckResults(Vec<(&'static str, CheckResult)>);

impl Derived for CheckResults {
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let checks: Vec<_> = CHECKS.iter().filter(|check| check.applies(facts.plan)).collect();
        Self(checks.iter().map(|check| check.id).zip(run_checks(facts, &checks)).collect())
    }
}

fn run_checks(facts: &EvaluationContext<'_>, checks: &[&GuaranteeCheck]) -> Vec<CheckResult> {
    let inconclusive = |why: &str| {
        let message = format!("Session guarantees cannot be checked, because {why}.");
        vec![CheckResult::inconclusive(message); checks.len()]
    };
    let view = facts.get::<ClientView>();
    let calls = client_history(facts);
    let users = history::users_of(facts.recording, &calls);
    let user_count = users.iter().max().map_or(0, |last| *last as usize + 1);
    if user_count > 0
        && user_count == calls.chunk_by(|call, next| call.request == next.request).count()
    {
        return inconclusive(
            "no user sent a second request. In an open-loop workload, every request comes from a new user unless the workload sets `users`",
        );
    }
    let requested: Vec<_> = checks.iter().map(|check| check.guarantee).collect();
    match guarantees::decide(&history::for_checker(&calls, users), &requested) {
        Ok(decisions) => {
            let results = checks.iter().zip(&decisions);
            let is_complete = !view.has_ambiguous_reads
                && !view.has_omitted_reads
                && calls.len() == view.operations.len();
            let stores = scope::read_stores(facts, &calls);
            let judgements =
                results.map(|(check, decision)| check.judgement(facts, decision, &calls));
            let limit_scope = |judgement: CheckResult| {
                match judgement.holds {
                CheckOutcome::No => judgement,
                _ if !is_complete => CheckResult::inconclusive(
                    "Some reads cannot be followed to a write: they come from a cache of a service, from a counter or set, or from a substitute for several stores.".to_owned(),
                ),
                _ => scope::covering(judgement, facts, stores.iter().copied()),
            }
            };
            judgements.map(limit_scope).collect()
        }
        Err(issue) => inconclusive(&format!("the checker {}", issue.problem)),
    }
}

impl GuaranteeCheck {
    /// True if an SLO names this check or a store guarantees it. A store with sessions gets every session check, to show which it passes.
    fn applies(&self, plan: &Plan) -> bool {
        plan.wants(self.id)
            || read_guarantees(plan).any(|(_, promise)| match promise {
                ConsistencyLevel::Dependencies | ConsistencyLevel::Causal => true,
                ConsistencyLevel::Session => self.guarantee != Guarantee::Causal,
                ConsistencyLevel::OwnWrites => self.guarantee == Guarantee::ReadYourWrites,
                ConsistencyLevel::Unsaid | ConsistencyLevel::Within(..) => false,
            })
    }

    fn judgement(
        &self,
        facts: &EvaluationContext<'_>,
        decision: &Decision,
        calls: &[StoreCall],
    ) -> CheckResult {
        match decision {
            Decision::Satisfied { cases } => CheckResult::checked(
                *cases,
                self.cases_description,
                self.pass_message.to_owned(),
                None,
            ),
            Decision::Violated(operations) => {
                let shown = &operations[operations.len().saturating_sub(MAX_EVIDENCE_REQUESTS)..];
                let shown: Vec<_> = shown.iter().map(|index| calls[*index as usize]).collect();
                self.violation(facts, &shown)
            }
            _ => CheckResult::inconclusive(
                "The check is inconclusive, because it reached its step limit.".to_owned(),
            ),
        }
    }

    /// Builds a failed verdict with `calls` as evidence. The last call must be the read that violates the guarantee.
    fn violation(&self, facts: &EvaluationContext<'_>, calls: &[StoreCall]) -> CheckResult {
        let (others, read) = calls.split_at(calls.len() - 1);
        let StoreCall { store, key, request, value, invoked, .. } = read[0];
        let key = key % KEY_SPACE_SIZE;
        let store = scope::labels(facts, facts.get::<ClientView>().spaces.members(store));
        let value = writer_of(value).map_or_else(
            || "the initial value".to_owned(),
            |writer| match ordinal_of(value) {
                0 => format!("the value of request #{writer}"),
                _ => format!("a value that request #{writer} had already overwritten"),
            },
        );
        let others: Vec<_> = others.iter().map(|call| format!("#{}", call.request)).collect();
        let others =
            if others.is_empty() { String::new() } else { format!(" (see {})", others.join(", ")) };
        let at = invoked.as_secs();
        let failed = self.failure_clause;
        let message = format!(
            "At {at:.3} s, a read of key {key} of {store} (request #{request}) returned {value}, which {failed}{others}."
        );
        let evidence = Evidence {
            at,
            requests: calls.iter().map(|call| call.request).collect(),
            processes: Vec::new(),
            says: message.clone(),
        };
        CheckResult::failed(message, evidence)
    }
}
