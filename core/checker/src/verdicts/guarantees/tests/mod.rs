//! Tests of the consistency guarantees: verdicts, messages, unsupported histories and agreement with a brute-force oracle.

mod brute;

use super::*;
use crate::history::{Call, Completion, Operation, Timestamp, Value};

/// An operation: the client, the function, the key, and the value written or read.
type TestOperation = (u32, &'static str, &'static str, &'static str);

/// A history of operations that follow one another in time.
fn sequential_history(operations: &[TestOperation]) -> History {
    let event = |(process, function, key, value): &TestOperation, kind: &str| {
        let value = if kind == "invoke" && *function == "read" { "nil" } else { value };
        format!(
            "{{:process {process}, :type :{kind}, :f :{function}, :key {key}, :value {value}}}\n"
        )
    };
    let event_pairs =
        operations.iter().map(|operation| event(operation, "invoke") + &event(operation, "ok"));
    crate::history::read(event_pairs.collect::<String>().as_bytes()).unwrap()
}

/// The names of the guarantees that a history violates.
fn violated_guarantees(operations: &[TestOperation]) -> Vec<&'static str> {
    let history = sequential_history(operations);
    let is_violated = |guarantee: &Guarantee| {
        let finding = check(&history, &Options::default(), *guarantee).unwrap();
        finding.holds == CheckOutcome::No
    };
    let guarantees = GUARANTEES.iter().map(|(guarantee, _)| guarantee);
    guarantees
        .filter(|guarantee| is_violated(guarantee))
        .map(|guarantee| guarantee.name())
        .collect()
}

fn verdict_message(operations: &[TestOperation], guarantee: Guarantee) -> String {
    let finding = check(&sequential_history(operations), &Options::default(), guarantee);
    finding.unwrap().says
}

const MISSED_OWN_WRITE: [TestOperation; 2] = [(0, "write", ":x", "1"), (0, "read", ":x", "nil")];

const NON_MONOTONIC_READS: [TestOperation; 4] = [
    (0, "write", ":x", "1"),
    (0, "write", ":x", "2"),
    (1, "read", ":x", "2"),
    (1, "read", ":x", "1"),
];

const REPLY_WITHOUT_QUESTION: [TestOperation; 5] = [
    (0, "write", ":x", "1"),
    (1, "read", ":x", "1"),
    (1, "write", ":y", "1"),
    (2, "read", ":y", "1"),
    (2, "read", ":x", "nil"),
];

/// The store-buffering litmus test: each of two clients misses the other's write.
const STORE_BUFFERING: [TestOperation; 4] = [
    (0, "write", ":x", "1"),
    (1, "write", ":y", "1"),
    (0, "read", ":y", "nil"),
    (1, "read", ":x", "nil"),
];

#[test]
fn each_guarantee_detects_its_anomaly() {
    let strong_models = ["linearizable", "sequential", "causal"];
    let strong_models_and = |others: &[&'static str]| [&strong_models[..], others].concat();
    assert_eq!(violated_guarantees(&MISSED_OWN_WRITE), strong_models_and(&["read-your-writes"]));
    let monotonic_guarantees = ["monotonic-reads", "monotonic-writes"];
    assert_eq!(violated_guarantees(&NON_MONOTONIC_READS), strong_models_and(&monotonic_guarantees));
    let two_keys = [
        (0, "write", ":x", "1"),
        (0, "write", ":y", "1"),
        (1, "read", ":y", "1"),
        (1, "read", ":x", "nil"),
    ];
    assert_eq!(violated_guarantees(&two_keys), strong_models_and(&["monotonic-writes"]));
    let violations = violated_guarantees(&REPLY_WITHOUT_QUESTION);
    assert_eq!(violations, strong_models_and(&["writes-follow-reads"]));
    let unwritten_read = [(0, "read", ":x", "7")];
    assert_eq!(violated_guarantees(&unwritten_read).len(), GUARANTEES.len());
}

#[test]
fn weaker_guarantees_accept_more_histories() {
    assert_eq!(violated_guarantees(&STORE_BUFFERING), ["linearizable", "sequential"]);
    let stale_read = [(0, "write", ":x", "1"), (1, "read", ":x", "nil")];
    assert_eq!(violated_guarantees(&stale_read), ["linearizable"]);
    // The writes are concurrent, so clients may see them in different orders, but no client may see both orders.
    let writes = [(0, "write", ":x", "1"), (1, "write", ":x", "2")];
    let read = |client, value| (client, "read", ":x", value);
    let opposite_orders = [read(2, "1"), read(2, "2"), read(3, "2"), read(3, "1")];
    let opposite_orders = [&writes[..], &opposite_orders].concat();
    assert_eq!(violated_guarantees(&opposite_orders), ["linearizable", "sequential"]);
    let flip_flop = [&writes[..], &[read(2, "1"), read(2, "2"), read(2, "1")]].concat();
    let expected = ["linearizable", "sequential", "causal", "monotonic-reads"];
    assert_eq!(violated_guarantees(&flip_flop), expected);
    let fresh_reads = [&writes[..], &[read(2, "2"), read(3, "2")]].concat();
    assert_eq!(violated_guarantees(&fresh_reads), [] as [&str; 0]);
}

/// Client 1's write to x wins the conflict. No total order explains this: that write would have to follow the write to z, which client 1 then misses.
#[test]
fn last_writer_wins_is_causally_consistent() {
    let operations = [
        (0, "write", ":z", "1"),
        (0, "write", ":x", "1"),
        (0, "write", ":y", "1"),
        (1, "write", ":x", "2"),
        (1, "read", ":z", "nil"),
        (1, "read", ":y", "1"),
        (1, "read", ":x", "2"),
    ];
    assert_eq!(violated_guarantees(&operations), ["linearizable", "sequential"]);
}

#[test]
fn in_real_time_order_a_write_replaces_every_acknowledged_write() {
    let mut history = sequential_history(&[
        (0, "write", ":x", "1"),
        (1, "write", ":x", "2"),
        (1, "read", ":x", "1"),
    ]);
    let holds = |history: &History, order| {
        check_with_write_order(history, &Options::default(), Guarantee::ReadYourWrites, order)
            .unwrap()
            .holds
    };
    assert_eq!(holds(&history, WriteOrder::Causal), CheckOutcome::Yes);
    assert_eq!(holds(&history, WriteOrder::RealTime), CheckOutcome::No);
    history.operations[0].outcome = Completion::Unknown;
    assert_eq!(holds(&history, WriteOrder::RealTime), CheckOutcome::Yes);
}

#[test]
fn a_session_continues_in_another_process() {
    for (session, expected) in [("", CheckOutcome::Yes), (":session 0", CheckOutcome::No)] {
        let text = format!(
            "{{:process 0, :type :invoke, :f :write, :value 1}} {{:process 0, :type :ok, :f :write, :value 1}}
            {{:process 1, :type :invoke, :f :read {session}}} {{:process 1, :type :ok, :f :read, :value nil}}"
        );
        let history = crate::history::read(text.as_bytes()).unwrap();
        let finding = check(&history, &Options::default(), Guarantee::ReadYourWrites);
        assert_eq!(finding.unwrap().holds, expected);
    }
}

#[test]
fn compare_and_set_counts_as_a_read_and_a_write() {
    let cas = |client, pair| (client, "cas", ":x", pair);
    let competing_cas = [(0, "write", ":x", "1"), cas(1, "[1 2]"), cas(2, "[1 3]")];
    assert_eq!(violated_guarantees(&competing_cas), ["linearizable", "sequential"]);
    let reversed_reads =
        [&competing_cas[..2], &[(2, "read", ":x", "2"), (2, "read", ":x", "1")]].concat();
    let violations = violated_guarantees(&reversed_reads);
    assert!(violations.contains(&"writes-follow-reads"), "{violations:?}");
}

#[test]
fn violation_messages_list_operations_by_client() {
    assert_eq!(
        verdict_message(&MISSED_OWN_WRITE, Guarantee::ReadYourWrites),
        "Read-your-writes violated: client 0 wrote value 1 to :x (line 1), then read value nil from :x (line 3)."
    );
    assert_eq!(
        verdict_message(&NON_MONOTONIC_READS, Guarantee::MonotonicReads),
        "Monotonic reads violated: client 0 wrote value 1 to :x (line 1), then wrote value 2 to :x (line 3); but client 1 read value 2 from :x (line 5), then read value 1 from :x (line 7)."
    );
    assert_eq!(
        verdict_message(&[(0, "read", ":x", "7")], Guarantee::Causal),
        "Not causally consistent: client 0 read value 7 from :x (line 1), but no operation wrote that value."
    );
    assert_eq!(
        verdict_message(&STORE_BUFFERING, Guarantee::Causal),
        "Causally consistent: in 4 operations, no client observed an effect without its causes."
    );
}

#[test]
fn counterexamples_are_minimal() {
    let noise = ["20", "21", "22", "23", "24"].map(|value| (3, "write", ":z", value));
    let pairs = noise.iter().zip(&REPLY_WITHOUT_QUESTION);
    let operations: Vec<TestOperation> = pairs.flat_map(|(noise, done)| [*noise, *done]).collect();
    for guarantee in [Guarantee::Sequential, Guarantee::Causal, Guarantee::WritesFollowReads] {
        let finding =
            check(&sequential_history(&operations), &Options::default(), guarantee).unwrap();
        let violation = finding.violation.expect("it is broken");
        // The read of the first value proves that it was written, so the write is redundant.
        assert_eq!(violation.operations, [3, 5, 7, 9], "{guarantee:?}");
        assert!(violation.minimal && violation.last == 9);
    }
}

#[test]
fn duplicate_writes_are_rejected_if_reads_need_a_unique_source() {
    let duplicate_writes =
        [(0, "write", ":x", "1"), (1, "write", ":x", "1"), (2, "read", ":x", "1")];
    let check_operations = |operations: &[TestOperation], guarantee| {
        check(&sequential_history(operations), &Options::default(), guarantee)
    };
    let error = check_operations(&duplicate_writes, Guarantee::Causal).unwrap_err();
    assert_eq!(
        error.to_string(),
        "line 3: expected a unique value for each write to a key for the causal check, found another write of 1, which repeats the write on line 1, and an operation observed that value; check sequential or linearizable consistency instead"
    );
    assert_eq!(
        check_operations(&duplicate_writes, Guarantee::Sequential).unwrap().holds,
        CheckOutcome::Yes
    );
    let without_read = check_operations(&duplicate_writes[..2], Guarantee::Causal).unwrap();
    assert_eq!(without_read.holds, CheckOutcome::Yes);
    let append_error =
        check_operations(&[(0, "append", ":x", "1")], Guarantee::Causal).unwrap_err();
    let append_error = append_error.to_string();
    assert!(append_error.contains("found append of 1"), "{append_error}");
}

#[test]
fn failed_cas_constrains_only_total_order_models() {
    let text = "{:process 0, :type :invoke, :f :cas, :value [nil 1]}
        {:process 0, :type :fail, :f :cas, :value [nil 1]}";
    let history = crate::history::read(text.as_bytes()).unwrap();
    let finding_for = |guarantee| check(&history, &Options::default(), guarantee).unwrap();
    assert_eq!(finding_for(Guarantee::Sequential).holds, CheckOutcome::No);
    let causal = finding_for(Guarantee::Causal);
    assert_eq!(causal.holds, CheckOutcome::Yes);
    assert!(causal.says.ends_with("Failed compare-and-set operations were not checked."));
}

#[test]
fn an_exhausted_search_is_inconclusive() {
    let options = Options { steps: 0, ..Options::default() };
    let write_then_read = [(0, "write", ":x", "1"), (0, "read", ":x", "1")];
    let finding =
        check(&sequential_history(&write_then_read), &options, Guarantee::Sequential).unwrap();
    assert_eq!(finding.holds, CheckOutcome::Undecided);
    assert!(finding.violation.is_none());
}

/// The checker's running time must not grow with the number of interleavings.
#[test]
fn long_histories_of_many_clients_are_decided() {
    let operation = |(process, index, call, outcome): (u32, u64, Call, Completion)| Operation {
        process,
        key: 0,
        call,
        invoked: Timestamp::nanos(2 * index),
        completed: Some(Timestamp::nanos(2 * index + 1)),
        outcome,
        source: index as u32,
    };
    // Every client reads stale values, so the history is sequentially consistent but not linearizable.
    let mut operations = Vec::new();
    for index in 0..600_u64 {
        let value = |number: u64| Value::Int(number.cast_signed());
        let (call, outcome) = if index % 2 == 0 {
            (Call::Write(value(index)), Completion::Done)
        } else {
            let stale_value = (index / 24 * 12).saturating_sub(12) / 2 * 2;
            (Call::Read, Completion::Returned(value(stale_value)))
        };
        let process = if index % 2 == 0 { 0 } else { 1 + (index / 2 % 6) as u32 };
        operations.push(operation((process, index, call, outcome)));
    }
    let history = History {
        processes: (0..7).map(|process| process.to_string()).collect(),
        keys: vec![Value::Nil],
        operations,
        ..History::default()
    };
    let holds = |guarantee| {
        let options = Options { steps: 200_000, ..Options::default() };
        check(&history, &options, guarantee).unwrap().holds
    };
    assert_eq!(holds(Guarantee::Linearizable), CheckOutcome::No);
    assert_eq!(holds(Guarantee::Sequential), CheckOutcome::Yes);
    assert_eq!(holds(Guarantee::Causal), CheckOutcome::Yes);
}
