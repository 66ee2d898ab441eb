//! Generators and oracles for the counter, set, queue, bank and long-fork workloads.

use netsplit_tests::dice::Dice;

use super::schedule::{
    self, EdnOperation, Outcome, Timing, any_permutation, join_with_spaces, subsets,
};
use super::tally::{self, OracleVerdict, Tally, history_count};

/// A history, its verdict, and whether it has enough reads to fail.
type GeneratedHistory = (Vec<EdnOperation>, OracleVerdict, bool);

fn compare_with_oracle(model: &str, generate: fn(&mut Dice) -> GeneratedHistory) {
    let mut tally = Tally::new(model, None, None);
    for seed in 0..history_count() {
        let (entries, expected, has_evidence) = generate(&mut Dice::new(seed));
        tally.check_and_record(seed, &schedule::to_edn(entries), expected, has_evidence);
    }
    tally::assert_agreement(&[tally]);
}

/// Generates timings for 2 to 6 operations, sorted by linearization point.
fn linearized_timings(rng: &mut Dice) -> Vec<Timing> {
    let count = rng.between(2, 6);
    let mut timings = schedule::random_timings(rng, count);
    timings.sort_by_cached_key(|timing| timing.pick_linearization_point(rng));
    timings
}

/// The timing of a successful operation that runs after all others.
const FINAL_TIMING: Timing =
    Timing { process: 100, invoked_at: 10_000, completed_at: 10_001, outcome: Outcome::Ok };

fn update_entry(timing: Timing, function: &'static str, value: String) -> EdnOperation {
    EdnOperation { timing, function, argument: value.clone(), result: value }
}

fn query_entry(timing: Timing, function: &'static str, result: String) -> EdnOperation {
    EdnOperation { timing, function, argument: "nil".to_owned(), result }
}

/// Sometimes loses an element, or adds one that may be invented, aborted or from the future.
fn maybe_corrupt(rng: &mut Dice, mut elements: Vec<u32>) -> Vec<u32> {
    match rng.between(0, 9) {
        0 if !elements.is_empty() => {
            let lost_element = rng.pick(&elements);
            elements.retain(|element| *element != lost_element);
        }
        1 => elements.push(rng.between(0, 5)),
        _ => {}
    }
    elements
}

/// Whether every element returned by a read was inserted by an operation that the read could have observed.
fn reads_match_inserts(inserts: &[(Timing, u32)], reads: &[(Timing, Vec<u32>)]) -> bool {
    reads.iter().all(|(read, elements)| {
        elements.iter().all(|element| {
            let mut inserts = inserts.iter();
            inserts.any(|(insert, value)| value == element && insert.may_affect(*read))
        })
    })
}

/// Generates a counter history. It is valid if each read lies between the smallest and largest sum of the additions it could have observed.
fn counter_case(rng: &mut Dice) -> GeneratedHistory {
    let mut entries = Vec::new();
    let mut adds = Vec::new();
    let mut reads = Vec::new();
    let mut sum = 0;
    for timing in linearized_timings(rng) {
        if rng.chance(0.55) {
            let delta: i64 = rng.pick(&[1, 1, 2, 5, -1, -3]);
            sum += delta * i64::from(timing.takes_effect(rng));
            adds.push((timing, delta));
            entries.push(update_entry(timing, "add", delta.to_string()));
        } else {
            let value = sum + rng.pick(&[0, 0, 0, 0, 0, 0, 1, -1, 2]);
            reads.extend(timing.is_ok().then_some((timing, value)));
            entries.push(query_entry(timing, "read", value.to_string()));
        }
    }
    let is_bounded = |(read, value): &(Timing, i64)| {
        let (certain, possible): (Vec<_>, Vec<_>) = (adds.iter().copied())
            .filter(|(add, _)| add.may_affect(*read))
            .partition(|(add, _)| add.precedes(*read));
        let possible_sums: Vec<i64> = subsets(&possible)
            .map(|seen| seen.iter().chain(&certain).map(|(_, delta)| delta).sum())
            .collect();
        possible_sums.iter().any(|sum| sum <= value) && possible_sums.iter().any(|sum| sum >= value)
    };
    let expected = if reads.is_empty() {
        OracleVerdict::NothingToCheck
    } else {
        OracleVerdict::valid_if(reads.iter().all(is_bounded))
    };
    (entries, expected, adds.iter().any(|(add, _)| add.is_ok()))
}

/// Generates a set history. The final read must contain every acknowledged or observed element; earlier reads may be stale.
fn set_case(rng: &mut Dice) -> GeneratedHistory {
    let mut entries = Vec::new();
    let mut adds = Vec::new();
    let mut reads = Vec::new();
    let mut state = Vec::new();
    for (timing, element) in linearized_timings(rng).into_iter().chain([FINAL_TIMING]).zip(0..) {
        if timing.process != FINAL_TIMING.process && rng.chance(0.65) {
            state.extend(timing.takes_effect(rng).then_some(element));
            adds.push((timing, element));
            entries.push(update_entry(timing, "add", element.to_string()));
        } else {
            let mut read_result = maybe_corrupt(rng, state.clone());
            read_result.sort_unstable();
            read_result.dedup();
            entries.push(query_entry(
                timing,
                "read",
                format!("#{{{}}}", join_with_spaces(&read_result)),
            ));
            reads.extend(timing.is_ok().then_some((timing, read_result)));
        }
    }
    let (_, final_read) = reads.last().expect("the final read");
    let acknowledged_elements =
        adds.iter().filter(|(add, _)| add.is_ok()).map(|(_, element)| element);
    let mut required_elements =
        acknowledged_elements.chain(reads.iter().flat_map(|(_, seen)| seen));
    let is_valid = reads_match_inserts(&adds, &reads)
        && required_elements.all(|element| final_read.contains(element));
    (entries, OracleVerdict::valid_if(is_valid), adds.iter().any(|(add, _)| add.is_ok()))
}

/// Generates a queue history. Every acknowledged element must be delivered at least once, in any order, by the end of the final drain.
fn queue_case(rng: &mut Dice) -> GeneratedHistory {
    let mut entries = Vec::new();
    let mut enqueues = Vec::new();
    let mut deliveries = Vec::new();
    let mut state = Vec::new();
    let mut unknown_dequeues = 0;
    for (timing, element) in linearized_timings(rng).into_iter().zip(0..) {
        if state.is_empty() || rng.chance(0.5) {
            state.extend(timing.takes_effect(rng).then_some(element));
            enqueues.push((timing, element));
            entries.push(update_entry(timing, "enqueue", element.to_string()));
        } else {
            let dequeued_element = if rng.chance(0.15) { rng.between(0, 5) } else { state[0] };
            if timing.takes_effect(rng) {
                state.retain(|element| *element != dequeued_element);
            }
            unknown_dequeues += usize::from(timing.outcome == Outcome::Info);
            deliveries.extend(timing.is_ok().then_some((timing, vec![dequeued_element])));
            entries.push(query_entry(timing, "dequeue", dequeued_element.to_string()));
        }
    }
    let drained_elements = maybe_corrupt(rng, state);
    entries.push(query_entry(
        FINAL_TIMING,
        "drain",
        format!("[{}]", join_with_spaces(&drained_elements)),
    ));
    deliveries.push((FINAL_TIMING, drained_elements));
    let is_delivered = |element| deliveries.iter().any(|(_, taken)| taken.contains(element));
    let acknowledged_enqueues = || enqueues.iter().filter(|(enqueue, _)| enqueue.is_ok());
    let lost_count = acknowledged_enqueues().filter(|(_, element)| !is_delivered(element)).count();
    let expected = if !reads_match_inserts(&enqueues, &deliveries) || lost_count > unknown_dequeues
    {
        OracleVerdict::Invalid
    } else if lost_count > 0 {
        // An `info` dequeue may have taken the element; Jepsen's `total-queue` counts it as lost.
        OracleVerdict::Disputed
    } else {
        OracleVerdict::Valid
    };
    let has_evidence = expected == OracleVerdict::Valid && acknowledged_enqueues().next().is_some();
    (entries, expected, has_evidence)
}

/// Generates a bank history. It is valid if all reads have the same total and no negative balance.
fn bank_case(rng: &mut Dice) -> GeneratedHistory {
    let mut entries = Vec::new();
    let mut reads = Vec::new();
    let mut balances = [2_i64; 3];
    let mut has_transfer = false;
    for timing in linearized_timings(rng) {
        let from = rng.between(0, 2) as usize;
        if rng.chance(0.4) {
            let to = (from + 1) % 3;
            let amount = rng.pick(&[1, 1, 2, 3]);
            if timing.takes_effect(rng) {
                balances[from] -= amount;
                balances[to] += amount;
            }
            has_transfer |= timing.is_ok();
            let value = format!("{{:from {from}, :to {to}, :amount {amount}}}");
            entries.push(update_entry(timing, "transfer", value));
        } else {
            let mut read_balances = balances;
            read_balances[from] += rng.pick(&[0, 0, 0, 0, 0, 0, 1, -1]);
            let accounts = (0..3).map(|account| format!("{account} {}", read_balances[account]));
            entries.push(query_entry(
                timing,
                "read",
                format!("{{{}}}", join_with_spaces(accounts)),
            ));
            reads.extend(timing.is_ok().then_some(read_balances));
        }
    }
    let total = |read: &[i64; 3]| read.iter().sum::<i64>();
    let is_valid_read = |read: &[i64; 3]| {
        read.iter().all(|balance| *balance >= 0) && total(read) == total(&reads[0])
    };
    let expected = if reads.is_empty() {
        OracleVerdict::NothingToCheck
    } else {
        OracleVerdict::valid_if(reads.iter().all(is_valid_read))
    };
    (entries, expected, reads.len() > 1 && has_transfer)
}

/// Generates a long-fork history with one write per key. It is valid if the writes can be ordered so that every read observes a prefix.
fn long_fork_case(rng: &mut Dice) -> GeneratedHistory {
    let mut keys: Vec<u32> = (0..rng.between(2, 3)).collect();
    let mut entries = Vec::new();
    let mut reads = Vec::new();
    for key in &keys {
        // The writes overlap all reads, so a read may see any of them.
        let timing = Timing {
            process: FINAL_TIMING.process + key,
            invoked_at: 0,
            completed_at: FINAL_TIMING.completed_at + key,
            outcome: Outcome::Ok,
        };
        entries.push(update_entry(timing, "write", format!("[[:w {key} 1]]")));
    }
    for timing in linearized_timings(rng) {
        keys.sort_by_cached_key(|_| rng.between(0, 100));
        let visible_keys: Vec<u32> = keys.iter().copied().filter(|_| rng.chance(0.5)).collect();
        let format_read = |seen: &[u32]| {
            let value = |key| if seen.contains(key) { "1" } else { "nil" };
            let ops = keys.iter().map(|key| format!("[:r {key} {}]", value(key)));
            format!("[{}]", join_with_spaces(ops))
        };
        entries.push(EdnOperation {
            timing,
            function: "read",
            argument: format_read(&[]),
            result: format_read(&visible_keys),
        });
        reads.extend(timing.is_ok().then_some(visible_keys));
    }
    let has_order = any_permutation(&keys, &|prefix, _| {
        let mut same_length_reads = reads.iter().filter(|seen| seen.len() == prefix.len());
        same_length_reads.all(|seen| seen.iter().all(|key| prefix.contains(key)))
    });
    let expected = if reads.is_empty() {
        OracleVerdict::NothingToCheck
    } else {
        OracleVerdict::valid_if(has_order)
    };
    (entries, expected, reads.len() > 1)
}

#[test]
fn counter_checker_agrees_with_the_oracle() {
    compare_with_oracle("counter", counter_case);
}

#[test]
fn set_checker_agrees_with_the_oracle() {
    compare_with_oracle("set", set_case);
}

#[test]
fn queue_checker_agrees_with_the_oracle() {
    compare_with_oracle("queue", queue_case);
}

#[test]
fn bank_checker_agrees_with_the_oracle() {
    compare_with_oracle("bank", bank_case);
}

#[test]
fn long_fork_checker_agrees_with_the_oracle() {
    compare_with_oracle("long-fork", long_fork_case);
}
