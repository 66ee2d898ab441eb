//! Tests of the workload checkers on valid and invalid Jepsen histories.

use super::*;
use crate::history::{Value, workload};
use crate::verdicts::linearizability::Nil;

/// A history of consecutive operations, each `(function, argument, type, result)` in EDN.
fn sequential_history(operations: &[(&str, &str, &str, &str)]) -> Vec<WorkloadOperation> {
    let events = operations.iter().map(|(function, argument, outcome, result)| {
        format!(
            "{{:process 0, :type :invoke, :f :{function}, :value {argument}}}\n\
             {{:process 0, :type :{outcome}, :f :{function}, :value {result}}}\n"
        )
    });
    let text: String = events.collect();
    workload::read(text.as_bytes()).unwrap()
}

fn run_checker(workload: Workload, operations: &[(&str, &str, &str, &str)]) -> WorkloadVerdict {
    check(workload, &sequential_history(operations), Level::Serializable, &Options::default())
        .unwrap()
}

/// A history of committed transactions with these results.
fn committed_history(results: &[&str]) -> Vec<WorkloadOperation> {
    let operations: Vec<_> = results.iter().map(|result| ("txn", *result, "ok", *result)).collect();
    sequential_history(&operations)
}

fn strongest_level(workload: Workload, results: &[&str]) -> Option<Level> {
    let steps = committed_history(results);
    let holds = |level| {
        check(workload, &steps, level, &Options::default()).unwrap().holds == CheckOutcome::Yes
    };
    [Level::Serializable, Level::Snapshot, Level::ReadCommitted]
        .into_iter()
        .find(|level| holds(*level))
}

#[test]
fn list_append_anomalies_fail_the_expected_levels() {
    let list_level = |results| strongest_level(Workload::ListAppend, results);
    assert_eq!(
        list_level(&["[[:append x 1]]", "[[:r x [1]] [:append x 2]]", "[[:r x [1 2]]]"]),
        Some(Level::Serializable)
    );
    // Write skew: each transaction reads the key that the other writes.
    let write_skew =
        ["[[:r x []] [:append y 1]]", "[[:r y []] [:append x 2]]", "[[:r x [2]] [:r y [1]]]"];
    assert_eq!(list_level(&write_skew), Some(Level::Snapshot));
    // Lost update: both transactions read the empty list and then append to it.
    let lost_update = ["[[:r x []] [:append x 1]]", "[[:r x []] [:append x 2]]", "[[:r x [1 2]]]"];
    assert_eq!(list_level(&lost_update), Some(Level::ReadCommitted));
    // Dirty write: the orders of two keys contradict each other.
    let dirty_write = [
        "[[:append x 1] [:append y 1]]",
        "[[:append x 2] [:append y 2]]",
        "[[:r x [1 2]] [:r y [2 1]]]",
    ];
    assert_eq!(list_level(&dirty_write), None);
    assert_eq!(
        list_level(&["[[:append x 1] [:append x 2]]", "[[:r x [1]]]"]),
        None,
        "in the middle of a transaction"
    );
    assert_eq!(
        list_level(&["[[:append x 1]]", "[[:append x 2]]", "[[:r x [1 2]]]", "[[:r x [2]]]"]),
        None,
        "two orders"
    );
    assert_eq!(list_level(&["[[:append x 1] [:r x []]]"]), None, "its own append");
    assert_eq!(list_level(&["[[:r x [7]]]"]), None, "7 was never appended");
}

#[test]
fn an_aborted_append_must_not_be_read() {
    let failed_append = ("txn", "[[:append x 1]]", "fail", "[[:append x 1]]");
    let read = ("txn", "[[:r x nil]]", "ok", "[[:r x [1]]]");
    let judgement = run_checker(Workload::ListAppend, &[failed_append, read]);
    assert!(
        judgement.evidence[0]
            .says
            .contains("(G1a): The transaction on line 3 read the value of key x written by the transaction on line 1"),
        "{judgement:?}"
    );
    let indeterminate_append = ("txn", "[[:append x 1]]", "info", "[[:append x 1]]");
    assert_eq!(
        run_checker(Workload::ListAppend, &[indeterminate_append, read]).holds,
        CheckOutcome::Yes
    );
}

#[test]
fn unobserved_appends_follow_all_reads() {
    let write_skew =
        ["[[:r x []] [:append y 1]]", "[[:r y []] [:append x 1]]", "[[:append x 2] [:append y 2]]"];
    assert_eq!(strongest_level(Workload::ListAppend, &write_skew), Some(Level::Snapshot));
    assert_eq!(strongest_level(Workload::ListAppend, &write_skew[1..]), Some(Level::Serializable));
}

#[test]
fn a_long_fork_violates_snapshot_isolation() {
    let level_with = |last_transaction| {
        strongest_level(
            Workload::RwRegister,
            &["[[:w x 1]]", "[[:w y 1]]", "[[:r x 1] [:r y nil]]", last_transaction],
        )
    };
    assert_eq!(level_with("[[:r x nil] [:r y 1]]"), Some(Level::ReadCommitted));
    assert_eq!(level_with("[[:r x 1] [:r y 1]]"), Some(Level::Serializable));
    assert_eq!(level_with("[[:r x nil] [:w x 2]]"), Some(Level::Serializable));
}

#[test]
fn rw_register_anomalies_fail_the_expected_levels() {
    let register_level = |results| strongest_level(Workload::RwRegister, results);
    assert_eq!(
        register_level(&["[[:w x 1]]", "[[:r x 1] [:w x 2]]", "[[:r x 2]]"]),
        Some(Level::Serializable)
    );
    assert_eq!(
        register_level(&["[[:w x 1]]", "[[:r x 1] [:w x 2]]", "[[:r x 1] [:w x 3]]"]),
        Some(Level::ReadCommitted)
    );
    assert_eq!(
        register_level(&["[[:w x 1] [:w x 2]]", "[[:r x 1]]"]),
        None,
        "in the middle of a transaction"
    );
    assert_eq!(
        register_level(&["[[:w x 1] [:r y 2]]", "[[:w y 2] [:r x 1]]"]),
        None,
        "a circle of reads"
    );
}

#[test]
fn bank_reads_must_preserve_the_total() {
    let transfer = ("transfer", "{:from 0, :to 1, :amount 5}", "ok", "{:from 0, :to 1, :amount 5}");
    let read = |result| ("read", "nil", "ok", result);
    let judgement =
        run_checker(Workload::Bank, &[read("{0 10, 1 10}"), transfer, read("{0 5, 1 15}")]);
    assert_eq!(
        (judgement.holds, judgement.says.as_str()),
        (
            CheckOutcome::Yes,
            "Every read returns a total balance of 20 and no negative balance (2 reads checked)."
        )
    );
    assert_eq!(
        run_checker(Workload::Bank, &[read("{0 10, 1 10}"), read("{0 5, 1 10}")]).holds,
        CheckOutcome::No
    );
    assert_eq!(run_checker(Workload::Bank, &[read("{0 -1, 1 21}")]).holds, CheckOutcome::No);
    assert_eq!(run_checker(Workload::Bank, &[transfer]).holds, CheckOutcome::Undecided);
}

#[test]
fn counter_reads_must_be_within_bounds() {
    let add = |outcome| ("add", "2", outcome, "2");
    let read = |result| ("read", "nil", "ok", result);
    let holds = |operations: &[_]| run_checker(Workload::Counter, operations).holds;
    assert_eq!(holds(&[add("ok"), read("2")]), CheckOutcome::Yes);
    assert_eq!(holds(&[add("ok"), read("0")]), CheckOutcome::No);
    assert_eq!(holds(&[add("info"), read("0"), read("2")]), CheckOutcome::Yes);
    assert_eq!(holds(&[add("fail"), read("2")]), CheckOutcome::No);
}

#[test]
fn lost_set_and_queue_elements_are_detected() {
    let add = |function, outcome| (function, "1", outcome, "1");
    let holds = |workload, operations: &[_]| run_checker(workload, operations).holds;
    assert_eq!(
        holds(Workload::Set, &[add("add", "ok"), ("read", "nil", "ok", "#{1}")]),
        CheckOutcome::Yes
    );
    assert_eq!(
        holds(Workload::Set, &[add("add", "ok"), ("read", "nil", "ok", "#{}")]),
        CheckOutcome::No
    );
    assert_eq!(
        holds(Workload::Set, &[add("add", "fail"), ("read", "nil", "ok", "[1]")]),
        CheckOutcome::No
    );
    let dequeue = ("dequeue", "nil", "ok", "1");
    assert_eq!(holds(Workload::Queue, &[add("enqueue", "ok"), dequeue]), CheckOutcome::Yes);
    assert_eq!(
        holds(Workload::Queue, &[add("enqueue", "ok"), dequeue, dequeue]),
        CheckOutcome::Yes,
        "at least once"
    );
    let empty_drain = ("drain", "nil", "ok", "[]");
    assert_eq!(holds(Workload::Queue, &[add("enqueue", "ok"), empty_drain]), CheckOutcome::No);
    assert_eq!(holds(Workload::Queue, &[dequeue]), CheckOutcome::No);
    assert_eq!(
        holds(Workload::Queue, &[add("enqueue", "ok"), ("drain", "nil", "ok", "[1]")]),
        CheckOutcome::Yes
    );
}

#[test]
fn operations_of_another_workload_are_refused() {
    for workload in WORKLOADS.map(|(workload, _)| workload) {
        let result = check(
            workload,
            &sequential_history(&[("fly", "1", "ok", "1")]),
            Level::Serializable,
            &Options::default(),
        );
        let problem = result.unwrap_err().to_string();
        assert!(problem.starts_with("line 1: expected "), "{problem}");
    }
}

#[test]
fn multi_register_writes_must_be_atomic() {
    let write = "[[:write x 1] [:write y 1]]";
    let check_read = |outcome, read| {
        run_checker(
            Workload::MultiRegister,
            &[("txn", write, outcome, write), ("txn", read, "ok", read)],
        )
    };
    let [sees_both, sees_one, sees_neither] = [
        "[[:read x 1] [:read y 1]]",
        "[[:read x 1] [:read y nil]]",
        "[[:read x nil] [:read y nil]]",
    ];
    for (outcome, expected) in [
        ("ok", [true, false, false]),
        ("info", [true, false, true]),
        ("fail", [false, false, true]),
    ] {
        assert_eq!(
            [sees_both, sees_one, sees_neither]
                .map(|read| check_read(outcome, read).holds == CheckOutcome::Yes),
            expected,
            "{outcome}"
        );
    }
    assert_eq!(
        check_read("ok", sees_one).evidence[0].says,
        "The transaction on line 3, [[read x 1] [read y nil]], read values that are impossible in any valid order of the transactions. The most recent writes to the keys read by this transaction are on line 1."
    );
}

#[test]
fn multi_register_honours_initial_value_and_step_limit() {
    let steps = committed_history(&["[[:read x 0] [:read y nil]]"]);
    let holds = |options: &Options| {
        check(Workload::MultiRegister, &steps, Level::default(), options).unwrap().holds
    };
    let mut options = Options { initial: Value::Int(0), ..Options::default() };
    assert_eq!(holds(&options), CheckOutcome::No);
    options.nil = Nil::Unknown;
    assert_eq!(holds(&options), CheckOutcome::Yes);
    options.steps = 0;
    assert_eq!(holds(&options), CheckOutcome::Undecided);
}

#[test]
fn keyed_sets_are_checked_independently() {
    let holds = |outcome, result| {
        let operations = [
            ("add", "[0 5]", "ok", "[0 5]"),
            ("add", "[1 6]", "ok", "[1 6]"),
            ("read", "[0 nil]", "ok", "[0 #{5}]"),
            ("read", "[1 nil]", outcome, result),
        ];
        run_checker(Workload::Set, &operations).holds
    };
    assert_eq!(holds("ok", "[1 #{6}]"), CheckOutcome::Yes);
    assert_eq!(holds("ok", "[6]"), CheckOutcome::Yes);
    assert_eq!(holds("ok", "[1 #{}]"), CheckOutcome::No);
    assert_eq!(holds("ok", "[1 #{5 6}]"), CheckOutcome::No);
    assert_eq!(holds("fail", "[1 nil]"), CheckOutcome::Undecided);
}

#[test]
fn final_set_read_must_contain_all_known_elements() {
    let holds = |operations: &[_]| run_checker(Workload::Set, operations).holds;
    let [acked_add, indeterminate_add] = ["ok", "info"].map(|outcome| ("add", "1", outcome, "1"));
    let [full_read, empty_read] = ["#{1}", "#{}"].map(|result| ("read", "nil", "ok", result));
    assert_eq!(holds(&[indeterminate_add, empty_read]), CheckOutcome::Undecided);
    assert_eq!(holds(&[indeterminate_add, full_read, empty_read]), CheckOutcome::No);
    assert_eq!(holds(&[acked_add, empty_read, full_read]), CheckOutcome::Yes);
    assert_eq!(holds(&[empty_read, acked_add]), CheckOutcome::Undecided);
    assert_eq!(holds(&[acked_add, full_read, ("add", "2", "ok", "2")]), CheckOutcome::Yes);
    assert_eq!(holds(&[full_read, empty_read]), CheckOutcome::No);
}

#[test]
fn reads_alone_show_a_long_fork() {
    let holds = |last_transaction| {
        let steps =
            committed_history(&["[[:r 0 1] [:r 1 nil]]", "[[:r 0 1] [:r 1 1]]", last_transaction]);
        long_fork::check(&steps).ok().map(|judgement| judgement.holds)
    };
    assert_eq!(holds("[[:r 1 1] [:r 0 nil]]"), Some(CheckOutcome::No));
    assert_eq!(holds("[[:r 1 nil] [:r 0 nil]]"), Some(CheckOutcome::Yes));
    assert_eq!(holds("[[:r 2 1] [:r 3 nil]]"), Some(CheckOutcome::Yes));
    assert_eq!(holds("[[:r 0 nil] [:r 1 1] [:r 2 nil]]"), Some(CheckOutcome::Undecided));
    assert_eq!(holds("[[:w 0 2]]"), None);
}

#[test]
fn only_operations_that_overlap_need_a_process() {
    let invocation = "{:type :invoke, :f :read}\n";
    let completion = "{:type :ok, :f :read}\n";
    let read = |events: [&str; 4]| workload::read(events.concat().as_bytes());
    assert_eq!(read([invocation, completion, invocation, completion]).unwrap().len(), 2);
    let error = read([invocation, invocation, completion, completion]).unwrap_err().to_string();
    assert!(
        error.starts_with("line 2: this operation overlaps another, so it needs a process field"),
        "{error}"
    );
}

#[test]
fn internally_inconsistent_reads_are_detected() {
    let group = "[[:r 0 1] [:r 1 1]]";
    let holds =
        |result| long_fork::check(&committed_history(&[group, group, result])).unwrap().holds;
    assert_eq!(holds("[[:r 0 nil] [:r 0 1]]"), CheckOutcome::No);
    assert_eq!(holds("[[:r 0 1] [:r 1 1] [:r 0 nil]]"), CheckOutcome::No);
    assert_eq!(holds("[[:w 0 1] [:r 0 nil]]"), CheckOutcome::No);
    assert_eq!(holds("[[:r 0 1] [:r 0 1]]"), CheckOutcome::Yes);
    assert_eq!(holds("[[:r 0 nil] [:w 0 1] [:r 0 1]]"), CheckOutcome::Yes);
}

#[test]
fn non_repeatable_reads_pass_only_below_snapshot_isolation() {
    let level_with =
        |last| strongest_level(Workload::RwRegister, &["[[:w a 5]]", "[[:w a 6]]", last]);
    assert_eq!(level_with("[[:r a 5] [:r a 6]]"), Some(Level::ReadCommitted));
    assert_eq!(level_with("[[:r a 5] [:r a 5]]"), Some(Level::Serializable));
}

#[test]
fn unwritten_values_fail_every_level() {
    assert_eq!(strongest_level(Workload::RwRegister, &["[[:w a 5]]", "[[:r a 9]]"]), None);
}

#[test]
fn adds_without_reads_are_inconclusive() {
    for workload in [Workload::Counter, Workload::Set] {
        let judgement = run_checker(workload, &[("add", "5", "ok", "5")]);
        assert_eq!(judgement, WorkloadVerdict::inconclusive("No read succeeded."));
    }
}

#[test]
fn a_slow_counter_read_may_return_a_transient_value() {
    let holds = |first_delta, second_delta, value| {
        let add = |number| ("add", number, "ok", number);
        let mut steps = sequential_history(&[
            ("read", "nil", "ok", value),
            add(first_delta),
            add(second_delta),
        ]);
        steps[0].turns.1 = 9;
        counter::check(&steps, 0).unwrap().holds
    };
    assert_eq!(holds("3", "-3", "3"), CheckOutcome::Yes);
    assert_eq!(holds("-3", "3", "-3"), CheckOutcome::Yes);
    assert_eq!(holds("3", "-3", "4"), CheckOutcome::No);
    assert_eq!(holds("-3", "3", "-4"), CheckOutcome::No);
}
