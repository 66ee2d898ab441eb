//! Small histories with a known anomaly, with nothing to check, or with an option that decides the verdict.

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::history::Keys;
use netsplit_checker::verdicts::checker::{CheckOptions, check, parse_and_check};
use netsplit_checker::verdicts::isolation::IsolationLevel;
use netsplit_checker::verdicts::linearizability::{FailedCas, Nil};
use netsplit_checker::verdicts::workloads::WORKLOADS;

/// Builds a single-process EDN history from operations separated by `;`. Each operation is a completion type, a function and a value.
fn edn_history(operations: &str) -> String {
    let events = operations.split(';').flat_map(|operation| {
        let (completion, rest) = operation.trim().split_once(' ').expect("a type");
        let (function, value) = rest.split_once(' ').expect("a function and a value");
        let argument = if function == "read" { "nil" } else { value };
        [("invoke", argument), (completion, value)].map(|(kind, value)| {
            format!("{{:process 0, :type :{kind}, :f :{function}, :value {value}}}\n")
        })
    });
    events.collect()
}

/// Checks transactions separated by `;` and returns Elle's names for the anomalies found. A transaction succeeds unless it begins with `fail` or
/// `info`.
fn find_anomalies(transactions: &str, level: &str) -> String {
    let operations = transactions.split(';').map(|transaction| {
        let (completion, operations) =
            transaction.split_at(transaction.find('[').expect("an operation"));
        let completion = if completion.trim().is_empty() { "ok" } else { completion.trim() };
        format!("{completion} txn [{operations}]")
    });
    let text = edn_history(&operations.collect::<Vec<_>>().join(";"));
    let level = level.parse().expect("a known level");
    let report = check(text.as_bytes(), &CheckOptions::default(), Some(level), |_| {});
    let report = report.expect("a well-formed history");
    let expected = if report.anomalies.is_empty() { CheckOutcome::Yes } else { CheckOutcome::No };
    assert_eq!(report.judged.holds(), expected, "{transactions}");
    report.anomalies.join(" ")
}

#[test]
fn every_element_of_a_list_is_validated() {
    for (expected, transactions) in [
        ("G1a", "fail [:append x 1]; [:append x 2]; [:r x [1 2]]"),
        ("G1b", "[:append x 1] [:append x 2]; [:r x [1]]"),
        ("duplicate-elements", "[:append x 1]; [:r x [1 1]]"),
        ("garbage-read", "[:append x 1]; [:r x [7 1]]"),
        ("future-read", "[:r x [1]] [:append x 1]"),
        ("internal", "[:append x 1] [:r x [1 2]]; [:append x 2]"),
        ("incompatible-order", "[:append x 1] [:append x 2]; [:r x [2]]"),
        ("incompatible-order", "[:append x 1] [:append x 2]; [:r x [2 1]]"),
        ("incompatible-order", "[:append x 1]; [:append x 2]; [:r x [1]]; [:r x [2]]"),
        ("G0", "[:append x 1] [:append x 2]; [:append x 3]; [:r x [1 3 2]]"),
    ] {
        assert_eq!(find_anomalies(transactions, "read-committed"), expected);
    }
}

/// An anomaly, the weakest level that forbids it, a level that allows it, and transactions that show it.
const CYCLE_ANOMALIES: [(&str, &str, &str, &str); 10] = [
    ("G1c", "read-committed", "read-uncommitted", "[:w x 1] [:r y 2]; [:w y 2] [:r x 1]"),
    (
        "lost-update",
        "snapshot-isolation",
        "read-committed",
        "[:r x nil] [:w x 1]; [:r x nil] [:w x 2]",
    ),
    (
        "G-single",
        "snapshot-isolation",
        "read-committed",
        "info [:append x 1] [:append y 1]; [:r x [1]] [:r y nil]",
    ),
    (
        "G-single",
        "snapshot-isolation",
        "read-committed",
        "[:w x 1] [:w y 1]; [:w x 2] [:w y 2]; [:r x 2] [:r y 1]",
    ),
    (
        "G-single",
        "snapshot-isolation",
        "read-committed",
        "[:w x 1] [:w y 1]; [:r y 1] [:w x 2] [:w z 2]; [:r z 2] [:r x 1] [:w x 3]",
    ),
    (
        "G-nonadjacent",
        "snapshot-isolation",
        "read-committed",
        "[:w x 1]; [:w y 1]; [:r x 1] [:r y nil]; [:r x nil] [:r y 1]",
    ),
    (
        "G2-item",
        "repeatable-read",
        "snapshot-isolation",
        "[:w x 1] [:w y 1]; [:r x 1] [:w y 2]; [:r y 1] [:w x 2]",
    ),
    (
        "G0-process",
        "strong-session-read-uncommitted",
        "serializable",
        "[:append x 1]; [:append x 2]; [:r x [2 1]]",
    ),
    ("G1c-realtime", "strong-read-committed", "serializable", "[:r x 1]; [:w x 1]"),
    (
        "G-single-process",
        "strong-session-snapshot-isolation",
        "serializable",
        "[:w x 1]; [:w x 2]; [:r x 1]",
    ),
];

#[test]
fn cycles_have_the_names_that_elle_gives_them() {
    for (expected, forbidding_level, allowing_level, transactions) in CYCLE_ANOMALIES {
        assert_eq!(find_anomalies(transactions, forbidding_level), expected, "{transactions}");
        assert_eq!(find_anomalies(transactions, allowing_level), "", "{transactions}");
    }
}

#[test]
fn unread_appends_do_not_hide_a_later_writer() {
    let unread_appends = (0..50).map(|element| format!("[:append x {element}];"));
    let write_skew = "[:r y nil] [:append x 50]; [:r x nil] [:append y 1]";
    let transactions = unread_appends.collect::<String>() + write_skew;
    assert_eq!(find_anomalies(&transactions, "serializable"), "G2-item");
}

#[test]
fn every_level_is_parsed_from_its_name() {
    for level in IsolationLevel::ALL {
        assert_eq!(level.name().parse(), Ok(*level));
    }
}

fn check_operations(
    model: &str,
    operations: &str,
    configure: impl Fn(&mut CheckOptions),
) -> Result<CheckOutcome, String> {
    let mut question = CheckOptions { judge: Some(model.parse()?), ..CheckOptions::default() };
    configure(&mut question);
    let check_result = parse_and_check(edn_history(operations).as_bytes(), &question, |_| {});
    check_result.map(|judged| judged.holds()).map_err(|issue| issue.problem)
}

/// Each model with an example write and a read that observes the write.
const MODEL_EXAMPLES: [(&str, &str, &str); 11] = [
    ("register", "write 1", "read 1"),
    ("cas-register", "write 1", "cas [1 2]"),
    ("kv", "append \"a\"", "read \"a\""),
    ("list-append", "txn [[:append x 1]]", "txn [[:r x [1]]]"),
    ("rw-register", "txn [[:w x 1]]", "txn [[:r x 1]]"),
    ("multi-register", "txn [[:w x 1]]", "txn [[:r x 1]]"),
    ("long-fork", "txn [[:w x 1]]", "txn [[:r x 1] [:r y nil]]"),
    ("bank", "transfer {}", "read {0 5}"),
    ("counter", "add 1", "read 1"),
    ("set", "add 1", "read #{1}"),
    ("queue", "enqueue 1", "dequeue 1"),
];

#[test]
fn no_model_passes_without_a_successful_read() {
    for (model, write, read) in MODEL_EXAMPLES {
        let verdict = |operations: String| check_operations(model, &operations, |_| {});
        let second_read = if model == "cas-register" { "read 2" } else { read };
        assert_eq!(
            verdict(format!("ok {write}; ok {read}; ok {second_read}")),
            Ok(CheckOutcome::Yes),
            "{model}"
        );
        for operations in [
            format!("ok {write}"),
            format!("ok {write}; info {read}"),
            format!("info {write}; info {read}"),
            format!("fail {write}; info {read}"),
        ] {
            assert_eq!(
                verdict(operations.clone()),
                Ok(CheckOutcome::Undecided),
                "{model}: {operations}"
            );
        }
    }
    assert_eq!(check_operations("mutex", "fail acquire nil", |_| {}), Ok(CheckOutcome::Undecided));
}

#[test]
fn no_workload_passes_an_empty_history() {
    for (_, model) in WORKLOADS {
        assert!(MODEL_EXAMPLES.iter().any(|(name, ..)| *name == model), "{model}");
        let question = CheckOptions { judge: model.parse().ok(), ..CheckOptions::default() };
        let check_result =
            parse_and_check(b"{:process :nemesis, :type :info, :f :start}", &question, |_| {});
        assert_eq!(check_result.expect("well-formed").holds(), CheckOutcome::Undecided, "{model}");
    }
}

#[test]
fn reads_that_could_not_have_failed_are_inconclusive() {
    for (model, operations) in [
        ("bank", "ok transfer {}; ok read {0 5}"),
        ("bank", "ok read {}; ok read {}"),
        ("set", "fail add 1; ok read #{}"),
        ("queue", "fail enqueue 1; ok drain []"),
        ("queue", "ok enqueue 1; info dequeue nil; ok drain []"),
        ("long-fork", "ok txn [[:r x 1] [:r y nil]]"),
    ] {
        assert_eq!(
            check_operations(model, operations, |_| {}),
            Ok(CheckOutcome::Undecided),
            "{operations}"
        );
    }
}

#[test]
fn a_long_fork_read_of_a_failed_write_fails() {
    let operations = "fail txn [[:w x 1]]; ok txn [[:r x 1] [:r y nil]]";
    assert_eq!(check_operations("long-fork", operations, |_| {}), Ok(CheckOutcome::No));
}

#[test]
fn the_initial_value_is_honoured_or_refused() {
    let set_initial_five =
        |question: &mut CheckOptions| question.options.initial = "5".parse().expect("a number");
    for (model, valid, invalid) in [
        ("rw-register", "ok txn [[:r x 5]]", "ok txn [[:r x nil]]"),
        ("counter", "ok add 1; ok read 6", "ok add 1; ok read 1"),
        ("bank", "ok read {0 3, 1 7}", "ok read {0 3, 1 6}"),
    ] {
        assert_eq!(
            check_operations(model, valid, set_initial_five),
            Ok(CheckOutcome::Yes),
            "{model}"
        );
        assert_eq!(
            check_operations(model, invalid, set_initial_five),
            Ok(CheckOutcome::No),
            "{model}"
        );
    }
    for model in ["list-append", "long-fork", "set", "queue", "mutex"] {
        let error = check_operations(model, "ok read nil", set_initial_five).expect_err(model);
        assert!(
            error.starts_with("expected nil ")
                && error.ends_with(&format!("for model {model}, found --initial 5")),
            "{error}"
        );
    }
    let ambiguous_result =
        check_operations("rw-register", "ok txn [[:w x 5]]; ok txn [[:r x 5]]", set_initial_five);
    assert!(ambiguous_result.is_err_and(|problem| problem.contains("other than the initial 5")));
}

#[test]
fn other_options_are_honoured_or_refused() {
    let nil_as_unknown = |question: &mut CheckOptions| question.options.nil = Nil::Unknown;
    for (model, write, read) in &MODEL_EXAMPLES[3..] {
        let operations = format!("ok {write}; ok {read}");
        let is_refused = |configure: fn(&mut CheckOptions)| {
            check_operations(model, &operations, configure).is_err()
        };
        assert!(is_refused(|question| question.options.failed_cas = FailedCas::NoEffect));
        assert!(is_refused(|question| question.reading.keys = Keys::Tuples));
        assert!(is_refused(|question| question.reading.read_value = Some("result".into())));
        if !is_refused(nil_as_unknown) {
            let missed_own_write =
                format!("ok {}; ok {read}", write.replace("]]", "] [:r x nil]]"));
            assert_eq!(
                check_operations(model, &missed_own_write, |_| {}),
                Ok(CheckOutcome::No),
                "{model}"
            );
            assert_eq!(
                check_operations(model, &missed_own_write, nil_as_unknown),
                Ok(CheckOutcome::Yes),
                "{model}"
            );
        }
    }
}

#[test]
fn a_completion_that_drops_the_operations_is_refused() {
    let text = b"{:type :invoke, :value [[:w x 1]]} {:type :ok, :value nil}";
    let question = CheckOptions { judge: "rw-register".parse().ok(), ..CheckOptions::default() };
    let error = parse_and_check(text, &question, |_| {}).expect_err("the write is missing");
    assert!(error.problem.contains("the same micro-operations as its invocation"));
}

#[test]
fn operations_that_touch_in_time_are_concurrent() {
    let verdict_for_reader = |reader: u32| {
        let events = [
            (0, "invoke", "[:w x 1]", 1),
            (0, "ok", "[:w x 1]", 2),
            (reader, "invoke", "[:r x nil]", 2),
            (reader, "ok", "[:r x nil]", 3),
        ];
        let events = events.map(|(process, kind, operation, time)| {
            format!("{{:process {process}, :type :{kind}, :value [{operation}], :time {time}}}\n")
        });
        let level = "strict-serializable".parse().ok();
        let report = check(events.concat().as_bytes(), &CheckOptions::default(), level, |_| {});
        report.expect("well-formed").judged.holds()
    };
    assert_eq!(
        [verdict_for_reader(1), verdict_for_reader(0)],
        [CheckOutcome::Yes, CheckOutcome::No]
    );
}
