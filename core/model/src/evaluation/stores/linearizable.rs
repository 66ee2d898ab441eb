//! Checks each store's history for linearizability. Each call is one operation, from its first attempt to its end.

use netsplit_base::summary::Holds;
use netsplit_checker::history::Completion;
use netsplit_checker::verdicts::linearizability::{self, Finding, Options};
use netsplit_engine::observer::{Derived, Facts, Judgement};
use netsplit_engine::recording::StoreCall;
use netsplit_engine::vocabulary::Verb;

use super::history::{self, completion};

/// The verdict on all stores, and the index of the store that decides it.
pub(super) struct Judged(pub(super) Judgement, Option<usize>);

impl Derived for Judged {
    /// Takes the first of the worst results. Stores that were never read are skipped.
    fn of(facts: &Facts<'_>) -> Self {
        let traits = facts.plan.shape.traits.iter().enumerate();
        let stores = traits.filter(|(_, traits)| traits.is_store);
        let found = stores.filter_map(|(store, _)| {
            let calls = history::of_store(facts, store);
            let is_read = calls.iter().any(observes_value);
            is_read.then(|| Self(check_store(facts, store, &calls), Some(store)))
        });
        let worst = found.min_by_key(|found| match found.0.holds {
            Holds::No => 0,
            Holds::Undecided => 1,
            Holds::Yes => 2,
        });
        worst.unwrap_or_else(|| Self(Judgement::empty("successful reads of a store"), None))
    }
}

/// The history of the store that determined the result of the `linearizable` check. If no store was read, the history of the
/// first store that was called.
#[doc(hidden)]
pub fn deciding_history(facts: &Facts<'_>) -> Option<Vec<StoreCall>> {
    let first_called = facts.recording.store_calls.first()?.store;
    let store = facts.get::<Judged>().1.unwrap_or(first_called.into());
    Some(history::of_store(facts, store))
}

/// True if the outcome of a call depends on the stored value.
fn observes_value(call: &StoreCall) -> bool {
    match completion(call) {
        Completion::Returned(_) | Completion::Mismatch => true,
        Completion::Done => call.kind == Verb::CompareAndSet,
        Completion::Failed | Completion::Unknown => false,
    }
}

fn check_store(facts: &Facts<'_>, store: usize, calls: &[StoreCall]) -> Judgement {
    let history = history::for_checker(calls, 0..);
    let finding =
        linearizability::check(&history, &Options::default()).unwrap_or_else(|issue| Finding {
            holds: Holds::Undecided,
            says: issue.to_string(),
            violation: None,
        });
    let mut verdict = linearizability::verdict(&history, &finding);
    let node = &facts.plan.shape.topology.nodes[store];
    if let Some(evidence) = &mut verdict.evidence {
        evidence.processes = node.processes().collect();
    }
    Judgement {
        holds: verdict.holds,
        says: format!("{}: {}", node.label, verdict.says),
        evidence: verdict.evidence,
    }
}

#[cfg(test)]
mod tests {
    use netsplit_base::time::Instant;
    use netsplit_checker::history::{Call, Moment, Value};
    use netsplit_engine::plan::Plan;
    use netsplit_engine::recording::Recording;
    use netsplit_engine::vocabulary::Outcome;

    use super::history::value;
    use super::*;
    use crate::scenario::Document;
    use Verb::{CompareAndSet, Read, Write};

    fn call(kind: Verb, outcome: Option<Outcome>, attempts: u16) -> StoreCall {
        StoreCall {
            store: 0,
            attempts,
            request: 7,
            kind,
            key: 3,
            value: 5,
            expected: 0,
            invoked: Instant(1),
            completed: outcome.map_or(Instant::NEVER, |_| Instant(2)),
            outcome,
        }
    }

    #[test]
    fn an_outcome_is_known_only_where_it_is_certain() {
        for (kind, outcome, attempts, expected) in [
            (Write, Some(Outcome::Success), 1, Completion::Done),
            (CompareAndSet, Some(Outcome::Success), 3, Completion::Done),
            (
                Read,
                Some(Outcome::Success),
                2,
                Completion::Returned(value(5)),
            ),
            (
                CompareAndSet,
                Some(Outcome::Conflict),
                1,
                Completion::Mismatch,
            ),
            (
                CompareAndSet,
                Some(Outcome::Conflict),
                2,
                Completion::Unknown,
            ),
            (Read, Some(Outcome::Unavailable), 2, Completion::Failed),
            (Write, Some(Outcome::Unavailable), 1, Completion::Unknown),
            (Write, Some(Outcome::Rejected), 1, Completion::Failed),
            (Write, Some(Outcome::Rejected), 2, Completion::Unknown),
            (Write, Some(Outcome::Timeout), 1, Completion::Unknown),
            (Write, None, 1, Completion::Unknown),
        ] {
            let found = completion(&call(kind, outcome, attempts));
            assert_eq!(found, expected, "{kind:?} {outcome:?} after {attempts}");
        }
    }

    #[test]
    fn a_history_has_the_keys_in_order_and_each_call_with_its_time() {
        let other = StoreCall {
            key: 1,
            expected: 4,
            ..call(CompareAndSet, None, 1)
        };
        let calls = [call(Read, Some(Outcome::Success), 1), other];
        let history = history::for_checker(&calls, 0..);
        assert_eq!(history.keys, [Value::Int(1), Value::Int(3)]);
        let requests = history.operations.iter().map(|operation| operation.source);
        assert_eq!(requests.collect::<Vec<_>>(), [7, 7]);
        let [read, swap] = &history.operations[..] else {
            panic!("two calls are two operations");
        };
        assert_eq!((read.process, read.key, &read.call), (0, 1, &Call::Read));
        assert_eq!(read.invoked, Moment::nanos(1));
        assert_eq!(read.completed, Some(Moment::nanos(2)));
        let (expected, new) = (Value::Int(4), Value::Int(5));
        assert_eq!((swap.process, swap.key), (1, 0));
        assert_eq!(swap.call, Call::CompareAndSet { expected, new });
        assert_eq!(swap.completed, None);
    }

    /// A service that calls two stores of three processes each.
    fn plan() -> Plan {
        let store = serde_json::json!({
            "kind": "store", "replication": { "mode": "raft", "replicas": 3 }
        });
        let value = serde_json::json!({
            "v": 1,
            "nodes": {
                "left": store, "right": store,
                "users": { "kind": "client" },
                "web": { "kind": "service", "handlers": { "any": [{ "call": "left" }, { "call": "right" }] } }
            },
            "workload": { "users": { "loop": "open", "to": "web", "rate": "1/s" } }
        });
        crate::runner::plan(&Document::from_value(value).unwrap()).unwrap()
    }

    #[test]
    fn of_several_stores_the_one_that_lies_is_shown() {
        let plan = plan();
        let read = |store, value| StoreCall {
            store,
            value,
            ..call(Read, Some(Outcome::Success), 1)
        };
        for (lies, processes) in [(0, [0, 1, 2]), (1, [3, 4, 5])] {
            let recording = Recording {
                store_calls: vec![read(lies, 5), read(1 - lies, 0)],
                ..Recording::default()
            };
            let verdict = Judged::of(&Facts::new(&plan, &recording)).0;
            assert_eq!(verdict.holds, Holds::No);
            let label = ["left: ", "right: "][usize::from(lies)];
            assert!(verdict.says.starts_with(label), "{}", verdict.says);
            let evidence = verdict.evidence.expect("what is wrong is shown");
            assert_eq!(
                (evidence.requests, evidence.processes),
                (vec![7], processes.to_vec())
            );
        }
    }

    #[test]
    fn zero_is_no_value() {
        assert_eq!(value(0), Value::Nil);
    }
}
