//! Tests that counterexamples are minimal and clearly explained.

use super::*;
use crate::verdicts::linearizability::shrink::shrink_within;

/// The history up to the completion of `last`, with every operation outside `kept_indices` made indeterminate.
fn indeterminate_except(
    operations: &[Operation],
    kept_indices: &[usize],
    last: usize,
) -> Vec<Operation> {
    let end = operations[last].known();
    let mask_outcome = |(index, operation): (usize, &Operation)| Operation {
        outcome: match operation.outcome {
            _ if kept_indices.contains(&index) => operation.outcome.clone(),
            // A failed operation still has no effect.
            Completion::Mismatch | Completion::Failed => Completion::Failed,
            _ => Completion::Unknown,
        },
        ..operation.clone()
    };
    let indexed = operations.iter().enumerate();
    let started_operations = indexed.filter(|(_, operation)| Some(operation.invoked) <= end);
    started_operations.map(mask_outcome).collect()
}

#[test]
fn evidence_is_a_violation_and_minimal() {
    let mut violations = 0;
    for seed in 0..6000 {
        let mut rng = Rng::new(seed);
        let options = random::options(&mut rng);
        let history = random::history(&mut rng, &options);
        let Some(violation) = check(&history, &options).unwrap().violation else {
            continue;
        };
        violations += 1;
        let is_linearizable = |kept_indices: &[usize]| {
            let operations =
                indeterminate_except(&history.operations, kept_indices, violation.last);
            brute::is_linearizable(&operations, &options)
        };
        assert!(violation.minimal);
        assert!(!is_linearizable(&violation.operations), "seed {seed}: it is a violation");
        for removed_index in &violation.operations {
            let rest: Vec<_> = violation
                .operations
                .iter()
                .copied()
                .filter(|index| index != removed_index)
                .collect();
            assert!(is_linearizable(&rest), "seed {seed}: {removed_index} is needed");
        }
        let end = history.operations[violation.last].known();
        let earlier_indices: Vec<_> = (0..history.operations.len())
            .filter(|index| history.operations[*index].known() < end)
            .collect();
        assert!(is_linearizable(&earlier_indices), "seed {seed}: it did not show earlier");
    }
    assert!(violations > 1000, "{violations}");
}

#[test]
fn a_small_step_budget_gives_a_non_minimal_counterexample() {
    let mut operations = alternating_reads();
    // The stale value is written twice, so the read does not identify its write.
    operations.insert(0, operations[6].clone());
    let references: Vec<&Operation> = operations.iter().collect();
    let timeline = Timeline::new(&references);
    let shrink_with_steps = |steps| shrink_within(steps, &Options::default(), &timeline, 17);
    let minimal_result = shrink_with_steps(20_000);
    let expected = vec![0, 7, 16, 17];
    assert_eq!((minimal_result.operations, minimal_result.is_minimal), (expected, true));
    let non_minimal = shrink_with_steps(10);
    assert!(non_minimal.operations.into_iter().eq(0..18));
    assert!(!non_minimal.is_minimal);
}

/// The verdict message for a history in JSON lines.
fn verdict_message(lines: &str) -> String {
    let history = crate::history::read(lines.as_bytes()).unwrap();
    let options = Options { model: Model::of(&history), ..Options::default() };
    check(&history, &options).unwrap().says
}

fn json_event(process: u32, kind: &str, f: &str, value: &str, time: u64) -> String {
    format!(r#"{{"process":{process},"type":"{kind}","f":"{f}","value":{value},"time":{time}}}"#)
        + "\n"
}

fn event_pair(
    process: u32,
    f: &str,
    value: &str,
    completion_type: &str,
    from: u64,
    to: u64,
) -> String {
    json_event(process, "invoke", f, value, from * 1_000_000)
        + &json_event(process, completion_type, f, value, to * 1_000_000)
}

#[test]
fn a_stale_read_names_the_write() {
    let text = event_pair(0, "write", "7", "ok", 1000, 2000)
        + &event_pair(1, "write", "9", "ok", 3000, 12390)
        + &event_pair(0, "write", "3", "ok", 100, 300)
        + &event_pair(2, "read", "7", "ok", 12400, 12431);
    assert_eq!(
        verdict_message(&text),
        "Not linearizable: the read by client 2 at 12.431 s returned value 7, but the write of value 9 by client 1 had completed at 12.390 s. The stale read began at 12.400 s."
    );
}

#[test]
fn each_kind_of_violation_has_its_message() {
    let cases = [
        // Either two writes, or a write and a read, prove the violation. The message prefers the writes.
        (
            event_pair(0, "write", "1", "ok", 0, 1)
                + &event_pair(1, "write", "2", "ok", 2, 3)
                + &event_pair(2, "read", "2", "ok", 4, 5)
                + &event_pair(3, "read", "1", "ok", 6, 7),
            "the read by client 3 at 0.007 s returned value 1, but the write of value 2 by client 1 had completed at 0.003 s.",
        ),
        (
            event_pair(1, "read", "5", "ok", 1, 2),
            "the read by client 1 at 0.002 s returned value 5, but no operation wrote value 5.",
        ),
        (
            event_pair(1, "read", "5", "ok", 1, 2) + &event_pair(0, "write", "5", "ok", 3, 4),
            "the read by client 1 at 0.002 s returned value 5, but the write of value 5 by client 0 was invoked only at 0.003 s.",
        ),
        (
            event_pair(0, "write", "5", "ok", 1, 2) + &event_pair(1, "read", "null", "ok", 3, 4),
            "the read by client 1 at 0.004 s returned nil, as if the key had never been written, but the write of value 5 by client 0 had completed at 0.002 s.",
        ),
        (
            event_pair(0, "write", "null", "ok", 1, 2)
                + &event_pair(0, "write", "5", "ok", 3, 4)
                + &event_pair(1, "read", "null", "ok", 5, 6),
            "the read by client 1 at 0.006 s returned nil, but the write of value 5 by client 0 had completed at 0.004 s.",
        ),
        (
            event_pair(0, "cas", "[null, 5]", "fail", 1, 2),
            "the compare-and-set from nil to value 5 by client 0 at 0.002 s failed as if the key did not hold nil, but the key had held nil since the start.",
        ),
        (
            event_pair(0, "write", "5", "ok", 1, 2) + &event_pair(1, "cas", "[5, 6]", "fail", 3, 4),
            "the compare-and-set from value 5 to value 6 by client 1 at 0.004 s failed as if the key did not hold value 5, but the write of value 5 by client 0 had completed at 0.002 s.",
        ),
        (
            event_pair(0, "write", "5", "ok", 1, 2) + &event_pair(1, "cas", "[4, 6]", "ok", 3, 4),
            "the compare-and-set from value 4 to value 6 by client 1 at 0.004 s succeeded, but no operation wrote value 4.",
        ),
        (
            event_pair(0, "append", "\"x\"", "ok", 1, 2)
                + &event_pair(1, "get", "\"\"", "ok", 3, 4),
            "the read by client 1 at 0.004 s returned value \"\", but the append of value \"x\" by client 0 had completed at 0.002 s.",
        ),
        (
            event_pair(0, "append", "\"x\"", "ok", 1, 2)
                + &event_pair(1, "get", "null", "ok", 3, 4),
            "the read by client 1 at 0.004 s returned nil, but the append of value \"x\" by client 0 had completed at 0.002 s.",
        ),
    ];
    for (text, expected) in cases {
        assert_eq!(verdict_message(&text), format!("Not linearizable: {expected}"));
    }
}

/// A compare-and-set that is concurrent with those of the other clients.
fn concurrent_cas(process: u32, values: &str) -> String {
    let from = u64::from(process) + 1;
    event_pair(process, "cas", values, "ok", from, from + 10)
}

fn concurrent_cas_history(swaps: &[&str]) -> String {
    let event_pairs = (0..).zip(swaps).map(|(process, values)| concurrent_cas(process, values));
    let lines: Vec<String> = event_pairs
        .flat_map(|text| text.lines().map(ToOwned::to_owned).collect::<Vec<_>>())
        .collect();
    let (invocations, completions): (Vec<_>, Vec<_>) =
        lines.iter().partition(|line| line.contains("invoke"));
    [invocations, completions]
        .concat()
        .into_iter()
        .fold(String::new(), |text, line| text + line + "\n")
}

#[test]
fn message_lists_concurrent_operations_if_no_earlier_operation_conflicts() {
    assert_eq!(
        verdict_message(&concurrent_cas_history(&["[null, 1]", "[null, 2]"])),
        "Not linearizable: the compare-and-set from nil to value 2 by client 1 at 0.012 s succeeded, which conflicts with the compare-and-set from nil to value 1 by client 0 at 0.011 s."
    );
    let to_nil = "[1, null]";
    let from_nil = "[null, 1]";
    let message = verdict_message(&concurrent_cas_history(&[
        to_nil, to_nil, from_nil, from_nil, from_nil, from_nil,
    ]));
    let expected_parts = [
        "from nil to value 1 by client 5 at 0.016 s succeeded, which conflicts with the",
        "from nil to value 1 by client 4 at 0.015 s; the proof involves 4 operations.",
    ];
    assert!(expected_parts.iter().all(|part| message.contains(part)), "{message}");
}

#[test]
fn message_can_name_a_read_as_the_conflicting_operation() {
    let text = event_pair(0, "write", "1", "ok", 0, 1)
        + &json_event(1, "invoke", "write", "2", 2_000_000)
        + &event_pair(2, "read", "2", "ok", 3, 4)
        + &event_pair(3, "read", "1", "ok", 5, 6);
    assert_eq!(
        verdict_message(&text),
        "Not linearizable: the read by client 3 at 0.006 s returned value 1, but a read by client 2 had already returned value 2 at 0.004 s."
    );
}

/// An operation that completes exactly when the violating operation is invoked counts as concurrent, so it cannot prove the violation alone.
#[test]
fn message_treats_touching_operations_as_concurrent() {
    let write = |value| Call::Write(Value::Int(value));
    let returned = |value| Completion::Returned(Value::Int(value));
    let operation_in_ms = |process, call, (from, to): (u64, u64), outcome| {
        operation(process, call, from * 1_000_000, to * 1_000_000, outcome)
    };
    let operations = vec![
        operation_in_ms(0, write(1), (0, 1), Completion::Done),
        operation_in_ms(1, write(2), (0, 1), Completion::Done),
        operation_in_ms(2, Call::Read, (2, 3), returned(2)),
        operation_in_ms(3, Call::Read, (3, 4), returned(1)),
    ];
    let says = check(&single_key_history(operations), &Options::default()).unwrap().says;
    assert_eq!(
        says,
        "Not linearizable: the read by client 3 at 0.004 s returned value 1, but the write of value 2 by client 1 had completed at 0.001 s; the proof involves 4 operations."
    );
}

#[test]
fn timestamps_get_enough_decimals_to_differ() {
    for (step_nanos, read_time, write_time) in [
        (1_000_000, "0.005", "0.003"),
        (1_000, "0.002003", "0.002001"),
        (10, "0.002000030", "0.002000010"),
        (400_000, "0.003", "0.002400"),
    ] {
        let at_step = |step: u64| 2_000_000 + step * step_nanos;
        let text = json_event(0, "invoke", "write", "5", 0)
            + &json_event(0, "ok", "write", "5", at_step(1))
            + &json_event(1, "invoke", "read", "null", at_step(2))
            + &json_event(1, "ok", "read", "null", at_step(3));
        let message = verdict_message(&text);
        let expected_fragments =
            [format!("at {read_time} s returned"), format!("at {write_time} s.")];
        assert!(expected_fragments.iter().all(|part| message.contains(part)), "{message}");
    }
}

#[test]
fn message_includes_lines_keys_and_client_names() {
    let line = |process: &str, kind: &str, f: &str, key: &str, value: &str| {
        format!(
            r#"{{"process":"{process}","type":"{kind}","f":"{f}","key":"{key}","value":{value}}}"#
        ) + "\n"
    };
    let text = line("Ann", "invoke", "write", "x", "5")
        + &line("Ann", "ok", "write", "x", "5")
        + &line("Bob", "invoke", "read", "y", "7")
        + &line("Cid", "invoke", "read", "x", "null")
        + &line("Cid", "ok", "read", "x", "null")
        + &line("Bob", "ok", "read", "y", "7");
    assert_eq!(
        verdict_message(&text),
        "Not linearizable: on key \"x\", the read by Cid on line 5 returned nil, as if the key had never been written, but the write of value 5 by Ann had completed on line 2."
    );
}

#[test]
fn the_key_with_the_earliest_violation_is_reported() {
    let read = |process: u32, kind: &str, key: &str| {
        format!(r#"{{"process":{process},"type":"{kind}","f":"read","key":"{key}","value":7}}"#)
            + "\n"
    };
    for (first_key, second_key) in [("x", "y"), ("y", "x")] {
        let text = read(0, "invoke", first_key)
            + &read(1, "invoke", second_key)
            + &read(1, "ok", second_key)
            + &read(0, "ok", first_key);
        let history = crate::history::read(text.as_bytes()).unwrap();
        let finding = check(&history, &Options::default()).unwrap();
        let evidence = verdict(&history, &finding).evidence.unwrap();
        assert_eq!(evidence.at, 3.0, "line 3, key {second_key}");
    }
}

#[test]
fn pass_message_counts_operations_and_keys() {
    let single_key =
        event_pair(0, "write", "5", "ok", 1, 2) + &event_pair(1, "read", "5", "ok", 3, 4);
    assert_eq!(
        verdict_message(&single_key),
        "Linearizable: 2 operations on one key fit a valid sequential order."
    );
    assert_eq!(
        verdict_message(&event_pair(0, "write", "5", "ok", 1, 2)),
        "Linearizable: 1 operation on one key fits a valid sequential order."
    );
    let history_on_key = |key: &str, first_client: u32| {
        let clients = [(0, first_client), (1, first_client + 1)];
        let rename_client = |text: String, (old_id, new_id): (u32, u32)| {
            text.replace(
                &format!(r#""process":{old_id},"#),
                &format!(r#""key":"{key}","process":{new_id},"#),
            )
        };
        clients.into_iter().fold(single_key.clone(), rename_client)
    };
    let two_keys = history_on_key("x", 2) + &history_on_key("y", 4);
    assert_eq!(
        verdict_message(&two_keys),
        "Linearizable: 4 operations on 2 keys fit a valid sequential order for each key."
    );
}

#[test]
fn verdict_evidence_has_request_ids_and_a_time() {
    let text = event_pair(1, "read", "5", "ok", 1, 2);
    let history = crate::history::read(text.as_bytes()).unwrap();
    let finding = check(&history, &Options::default()).unwrap();
    let evidence = verdict(&history, &finding).evidence.unwrap();
    assert_eq!((evidence.at, evidence.requests), (0.002, vec![1]));
}

#[test]
fn evidence_includes_a_concurrent_or_indeterminate_write_of_an_observed_value() {
    for completion in [String::new(), json_event(1, "ok", "write", "2", 9_000_000)] {
        let text = event_pair(0, "write", "1", "ok", 0, 1)
            + &json_event(1, "invoke", "write", "2", 2_000_000)
            + &event_pair(2, "read", "2", "ok", 3, 4)
            + &event_pair(3, "read", "1", "ok", 5, 6)
            + &completion;
        let history = crate::history::read(text.as_bytes()).unwrap();
        let finding = check(&history, &Options::default()).unwrap();
        let evidence = verdict(&history, &finding).evidence.unwrap();
        assert_eq!(evidence.requests, [1, 3, 4, 6]);
        assert_eq!(finding.violation.unwrap().operations, [0, 2, 3]);
    }
}

#[test]
fn a_simulated_proof_labels_requests_and_values_and_hides_the_sentinel() {
    let text = event_pair(0, "write", "3", "ok", 1, 2) + &event_pair(1, "read", "null", "ok", 3, 4);
    let mut history = crate::history::read(text.as_bytes()).unwrap();
    history.processes.clear();
    history.operations[0].source = u32::MAX;
    history.operations[1].source = 7;
    let finding = check(&history, &Options::default()).unwrap();
    let evidence = verdict(&history, &finding).evidence.unwrap();
    assert_eq!(evidence.requests, [7]);
    for part in ["read by request #7", "write of value 3 by a background task"] {
        assert!(evidence.says.contains(part), "{}", evidence.says);
    }
}
