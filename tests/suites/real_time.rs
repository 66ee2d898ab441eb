//! Serializable histories that do or do not satisfy strict serializability.

use netsplit_checker::history::workload::{self, End, WorkloadOperation};
use netsplit_checker::verdicts::isolation::Level;
use netsplit_checker::verdicts::linearizability::Options;
use netsplit_checker::verdicts::workloads::Workload::{ListAppend, RwRegister};
use netsplit_checker::verdicts::workloads::{Workload, check};

/// Builds successful transactions from `(start, end, operations)` tuples, and gives them line numbers from 1.
fn transaction_steps(transactions: &[(u32, u32, &str)]) -> Vec<WorkloadOperation> {
    let step = |(line, &(start_time, end_time, operations))| {
        let text = format!("{{:process 0, :type :invoke, :f :txn, :value [{operations}]}}");
        let step = workload::read(text.as_bytes()).expect("written for a test").remove(0);
        WorkloadOperation { line, turns: (start_time, end_time), end: End::Done, ..step }
    };
    (1..).zip(transactions).map(step).collect()
}

/// Asserts that the history is serializable, and returns its strict serializability anomaly, or an empty string.
fn real_time_anomaly(workload: Workload, steps: &[WorkloadOperation]) -> String {
    let [serial_evidence, strict_evidence] =
        [Level::Serializable, Level::StrictSerializable].map(|level| {
            let finding =
                check(workload, steps, level, &Options::default()).expect("they are transactions");
            finding.evidence.into_iter().map(|fault| fault.says).collect::<String>()
        });
    assert_eq!(serial_evidence, "");
    strict_evidence
}

#[test]
fn a_read_may_miss_only_a_write_that_was_not_confirmed() {
    for (workload, write) in [(ListAppend, "[:append 7 1]"), (RwRegister, "[:w 7 1]")] {
        let anomaly_of = |end_time, end| {
            let mut steps = transaction_steps(&[(0, end_time, write), (2, 4, "[:r 7 nil]")]);
            steps[0].end = end;
            real_time_anomaly(workload, &steps)
        };
        let stale_read_message = "A stale read (G-single-realtime): The transaction on line 2 read key 7 before the transaction on line 1 wrote it. The transaction on line 1 completed before the transaction on line 2 started.";
        assert_eq!(anomaly_of(1, End::Done), stale_read_message);
        assert_eq!(anomaly_of(3, End::Done), "");
        assert_eq!(anomaly_of(1, End::Failed), "");
        assert_eq!(anomaly_of(1, End::Unknown), "");
    }
}

#[test]
fn anomalies_have_the_names_that_elle_gives_them() {
    let has_anomaly = |code, transactions: &[_]| {
        real_time_anomaly(ListAppend, &transaction_steps(transactions)).contains(code)
    };
    let append_1 = "[:append x 1]";
    let append_2 = "[:append x 2]";
    assert!(has_anomaly(
        "(G0-realtime)",
        &[(0, 1, append_1), (2, 3, append_2), (4, 5, "[:r x [2 1]]")]
    ));
    assert!(has_anomaly("(G1c-realtime)", &[(0, 1, "[:r x [1]]"), (2, 3, append_1)]));
    let long_transaction = (0, 9, "[:r x []] [:append y 1]");
    assert!(has_anomaly(
        "(G2-item-realtime)",
        &[long_transaction, (1, 2, append_1), (3, 4, "[:r y []]")]
    ));
}

#[test]
fn real_time_orders_the_versions_of_a_register() {
    let anomaly_of = |end_time, read| {
        let transactions =
            [(0, end_time, "[:w x 1]"), (2, 20, "[:w x 3]"), (3, 5, "[:w x 2]"), (6, 7, read)];
        real_time_anomaly(RwRegister, &transaction_steps(&transactions))
    };
    assert!(
        anomaly_of(1, "[:r x 1]").contains(
            "The transaction on line 3 completed before the transaction on line 4 started."
        )
    );
    assert_eq!(anomaly_of(1, "[:r x 2]"), "");
    assert_eq!(anomaly_of(1, "[:r x 3]"), "");
    assert_eq!(anomaly_of(4, "[:r x 1]"), "");
}

/// Two consecutive batches of concurrent transactions have 25 million real-time edges.
#[test]
#[ignore = "slow: cargo xtask test"]
fn a_cycle_omits_unrelated_transactions() {
    let mut transactions = vec![(0, 30_000, "[:append 7 1]"), (1, 2, "[:r 7 [1]]")];
    let start_times = (10..5010).chain(10_010..15_010);
    transactions.extend(start_times.map(|start| (start, start + 5000, "[:r 8 []]")));
    transactions.push((25_000, 25_001, "[:r 7 []]"));
    assert_eq!(
        real_time_anomaly(ListAppend, &transaction_steps(&transactions)),
        "A stale read (G-single-realtime): The transaction on line 10003 read key 7 before the transaction on line 1 wrote it. The transaction on line 2 read the value of key 7 written by the transaction on line 1. \
         The transaction on line 2 completed before the transaction on line 10003 started."
    );
}
