//! Checks each store's history for linearizability. Each call is one operation, from its first attempt to its end.

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history::Completion;
use netsplit_checker::verdicts::linearizability::{self, Finding, Options};
use netsplit_engine::observer::{CheckResult, Derived, EvaluationContext};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Verb;

use super::history::{self, completion};
use super::scope;

/// The verdict on all stores, and the index of the store that decides it.
pub struct StoresVerdict(pub CheckResult, Option<usize>);

impl Derived for StoresVerdict {
    /// Picks the first store with the worst verdict. Stores that were never read are skipped.
    fn of(facts: &EvaluationContext<'_>) -> Self {
        let traits = facts.plan.shape.traits.iter().enumerate();
        let stores = traits.filter(|(_, traits)| traits.is_store);
        let results = stores.filter_map(|(store, _)| {
            let calls = history::store_operations(facts, store);
            let is_read = calls.iter().any(observes_value);
            is_read.then(|| Self(check_store(facts, store, &calls), Some(store)))
        });
        let results: Vec<_> = results.collect();
        let checked: Vec<_> = results.iter().filter_map(|result| Some(result.1? as u16)).collect();
        let worst = results.into_iter().min_by_key(|result| match result.0.holds {
            CheckOutcome::No => 0,
            CheckOutcome::Undecided => 1,
            CheckOutcome::Yes => 2,
        });
        match worst {
            Some(Self(mut judgement, store))
                if judgement.holds == CheckOutcome::Yes && checked.len() > 1 =>
            {
                "The history of each store is linearizable.".clone_into(&mut judgement.says);
                Self(scope::covering(judgement, facts, checked), store)
            }
            Some(worst) => worst,
            None => Self(CheckResult::empty("successful reads of a store"), None),
        }
    }
}

/// The history of the store that determined the result of the `linearizable` check. If no store was read, the history of the
/// first store that was called. If only clients saw a violation, their history.
pub fn deciding_history(facts: &EvaluationContext<'_>) -> Option<Vec<StoreCall>> {
    let first_called = facts.recording.store_calls.first()?.store;
    let of_stores = facts.get::<StoresVerdict>().0.holds;
    if of_stores != CheckOutcome::No
        && scope::takes_client_view(facts, &["linearizable"])
        && !facts.get::<super::answers::ClientReads>().0.is_empty()
    {
        return Some(super::sessions::client_history(facts));
    }
    let store = facts.get::<StoresVerdict>().1.unwrap_or(first_called.into());
    Some(history::store_operations(facts, store))
}

/// True if the outcome of a call depends on the stored value.
fn observes_value(call: &StoreCall) -> bool {
    match completion(call) {
        Completion::Returned(_) | Completion::Mismatch => true,
        Completion::Done => call.kind == Verb::CompareAndSet,
        Completion::Failed | Completion::Unknown => false,
    }
}

fn check_store(facts: &EvaluationContext<'_>, store: usize, calls: &[StoreCall]) -> CheckResult {
    let history = history::for_checker(calls, 0..);
    let finding = linearizability::check(&history, &Options::default()).unwrap_or_else(|issue| {
        Finding { holds: CheckOutcome::Undecided, says: issue.to_string(), violation: None }
    });
    let mut verdict = linearizability::verdict(&history, &finding);
    let node = &facts.plan.shape.topology.nodes[store];
    if let Some(evidence) = &mut verdict.evidence {
        evidence.processes = node.processes().collect();
    }
    CheckResult {
        holds: verdict.holds,
        says: format!("{}: {}", node.label, verdict.says),
        evidence: verdict.evidence,
    }
}
