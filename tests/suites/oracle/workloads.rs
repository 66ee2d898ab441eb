//! Generators and oracles for the counter, set, queue, bank and long-fork workloads.

use netsplit_tests::dice::Dice;

use super::schedule::{self, Entry, Outcome, Timing, any_order, spaced, subsets};
use super::tally::{self, Expected, Tally, histories};

/// A history, its verdict, and whether it has enough reads to fail.
type Case = (Vec<Entry>, Expected, bool);

fn compare(model: &str, generate: fn(&mut Dice) -> Case) {
    let mut tally = Tally::new(model, None, None);
    for seed in 0..histories() {
        let (entries, expected, has_evidence) = generate(&mut Dice::new(seed));
        tally.check(seed, &schedule::to_edn(entries), expected, has_evidence);
    }
    tally::assert_agreement(&[tally]);
}

/// 2 to 6 operations in the order of their linearization points.
fn linearized(dice: &mut Dice) -> Vec<Timing> {
    let count = dice.between(2, 6);
    let mut timings = schedule::random(dice, count);
    timings.sort_by_cached_key(|timing| timing.point(dice));
    timings
}

/// A successful operation after all others.
const FINAL: Timing = Timing {
    process: 100,
    invoked: 10_000,
    completed: 10_001,
    outcome: Outcome::Ok,
};

fn update(timing: Timing, function: &'static str, value: String) -> Entry {
    Entry {
        timing,
        function,
        argument: value.clone(),
        result: value,
    }
}

fn query(timing: Timing, function: &'static str, result: String) -> Entry {
    Entry {
        timing,
        function,
        argument: "nil".to_owned(),
        result,
    }
}

/// Sometimes loses an element, or adds one that may be invented, aborted or from the future.
fn damaged(dice: &mut Dice, mut elements: Vec<u32>) -> Vec<u32> {
    match dice.between(0, 9) {
        0 if !elements.is_empty() => {
            let lost = dice.pick(&elements);
            elements.retain(|element| *element != lost);
        }
        1 => elements.push(dice.between(0, 5)),
        _ => {}
    }
    elements
}

/// True if every element that a read returned has an insertion that can have reached it.
fn are_inserted(inserts: &[(Timing, u32)], reads: &[(Timing, Vec<u32>)]) -> bool {
    reads.iter().all(|(read, elements)| {
        elements.iter().all(|element| {
            let mut inserts = inserts.iter();
            inserts.any(|(insert, value)| value == element && insert.may_affect(*read))
        })
    })
}

/// A read lies between the smallest and the largest sum of the additions that it can have seen.
fn counter(dice: &mut Dice) -> Case {
    let (mut entries, mut adds, mut reads, mut sum) = (Vec::new(), Vec::new(), Vec::new(), 0);
    for timing in linearized(dice) {
        if dice.chance(0.55) {
            let delta: i64 = dice.pick(&[1, 1, 2, 5, -1, -3]);
            sum += delta * i64::from(timing.takes_effect(dice));
            adds.push((timing, delta));
            entries.push(update(timing, "add", delta.to_string()));
        } else {
            let value = sum + dice.pick(&[0, 0, 0, 0, 0, 0, 1, -1, 2]);
            reads.extend(timing.is_ok().then_some((timing, value)));
            entries.push(query(timing, "read", value.to_string()));
        }
    }
    let is_bounded = |(read, value): &(Timing, i64)| {
        let (certain, possible): (Vec<_>, Vec<_>) = (adds.iter().copied())
            .filter(|(add, _)| add.may_affect(*read))
            .partition(|(add, _)| add.precedes(*read));
        let sums: Vec<i64> = subsets(&possible)
            .map(|seen| seen.iter().chain(&certain).map(|(_, delta)| delta).sum())
            .collect();
        sums.iter().any(|sum| sum <= value) && sums.iter().any(|sum| sum >= value)
    };
    let expected = if reads.is_empty() {
        Expected::NothingToCheck
    } else {
        Expected::valid_if(reads.iter().all(is_bounded))
    };
    (entries, expected, adds.iter().any(|(add, _)| add.is_ok()))
}

/// The final read has every acknowledged or observed element. Earlier reads may be stale.
fn set(dice: &mut Dice) -> Case {
    let (mut entries, mut adds, mut reads) = (Vec::new(), Vec::new(), Vec::new());
    let mut state = Vec::new();
    for (timing, element) in linearized(dice).into_iter().chain([FINAL]).zip(0..) {
        if timing.process != FINAL.process && dice.chance(0.65) {
            state.extend(timing.takes_effect(dice).then_some(element));
            adds.push((timing, element));
            entries.push(update(timing, "add", element.to_string()));
        } else {
            let mut seen = damaged(dice, state.clone());
            seen.sort_unstable();
            seen.dedup();
            entries.push(query(timing, "read", format!("#{{{}}}", spaced(&seen))));
            reads.extend(timing.is_ok().then_some((timing, seen)));
        }
    }
    let (_, last) = reads.last().expect("the final read");
    let acknowledged = adds
        .iter()
        .filter(|(add, _)| add.is_ok())
        .map(|(_, element)| element);
    let mut durable = acknowledged.chain(reads.iter().flat_map(|(_, seen)| seen));
    let is_valid = are_inserted(&adds, &reads) && durable.all(|element| last.contains(element));
    (
        entries,
        Expected::valid_if(is_valid),
        adds.iter().any(|(add, _)| add.is_ok()),
    )
}

/// Every acknowledged element is delivered at least once, in any order, by the end of the final drain.
fn queue(dice: &mut Dice) -> Case {
    let (mut entries, mut enqueues, mut deliveries) = (Vec::new(), Vec::new(), Vec::new());
    let (mut state, mut unknown_dequeues) = (Vec::new(), 0);
    for (timing, element) in linearized(dice).into_iter().zip(0..) {
        if state.is_empty() || dice.chance(0.5) {
            state.extend(timing.takes_effect(dice).then_some(element));
            enqueues.push((timing, element));
            entries.push(update(timing, "enqueue", element.to_string()));
        } else {
            let taken = if dice.chance(0.15) {
                dice.between(0, 5)
            } else {
                state[0]
            };
            if timing.takes_effect(dice) {
                state.retain(|element| *element != taken);
            }
            unknown_dequeues += usize::from(timing.outcome == Outcome::Info);
            deliveries.extend(timing.is_ok().then_some((timing, vec![taken])));
            entries.push(query(timing, "dequeue", taken.to_string()));
        }
    }
    let rest = damaged(dice, state);
    entries.push(query(FINAL, "drain", format!("[{}]", spaced(&rest))));
    deliveries.push((FINAL, rest));
    let is_delivered = |element| deliveries.iter().any(|(_, taken)| taken.contains(element));
    let acknowledged = || enqueues.iter().filter(|(enqueue, _)| enqueue.is_ok());
    let lost = acknowledged()
        .filter(|(_, element)| !is_delivered(element))
        .count();
    let expected = if !are_inserted(&enqueues, &deliveries) || lost > unknown_dequeues {
        Expected::Invalid
    } else if lost > 0 {
        // An `info` dequeue may have taken the element; Jepsen's `total-queue` counts it as lost.
        Expected::Disputed
    } else {
        Expected::Valid
    };
    let has_evidence = expected == Expected::Valid && acknowledged().next().is_some();
    (entries, expected, has_evidence)
}

/// All reads have the same total and no negative balance.
fn bank(dice: &mut Dice) -> Case {
    let (mut entries, mut reads, mut balances) = (Vec::new(), Vec::new(), [2_i64; 3]);
    let mut has_transfer = false;
    for timing in linearized(dice) {
        let from = dice.between(0, 2) as usize;
        if dice.chance(0.4) {
            let (to, amount) = ((from + 1) % 3, dice.pick(&[1, 1, 2, 3]));
            if timing.takes_effect(dice) {
                balances[from] -= amount;
                balances[to] += amount;
            }
            has_transfer |= timing.is_ok();
            let value = format!("{{:from {from}, :to {to}, :amount {amount}}}");
            entries.push(update(timing, "transfer", value));
        } else {
            let mut seen = balances;
            seen[from] += dice.pick(&[0, 0, 0, 0, 0, 0, 1, -1]);
            let accounts = (0..3).map(|account| format!("{account} {}", seen[account]));
            entries.push(query(timing, "read", format!("{{{}}}", spaced(accounts))));
            reads.extend(timing.is_ok().then_some(seen));
        }
    }
    let total = |read: &[i64; 3]| read.iter().sum::<i64>();
    let is_sound = |read: &[i64; 3]| {
        read.iter().all(|balance| *balance >= 0) && total(read) == total(&reads[0])
    };
    let expected = if reads.is_empty() {
        Expected::NothingToCheck
    } else {
        Expected::valid_if(reads.iter().all(is_sound))
    };
    (entries, expected, reads.len() > 1 && has_transfer)
}

/// Some order of the writes, one for each key, has a prefix for every read.
fn long_fork(dice: &mut Dice) -> Case {
    let mut keys: Vec<u32> = (0..dice.between(2, 3)).collect();
    let (mut entries, mut reads) = (Vec::new(), Vec::new());
    for key in &keys {
        // The writes overlap all reads, so a read may see any of them.
        let timing = Timing {
            process: FINAL.process + key,
            invoked: 0,
            completed: FINAL.completed + key,
            outcome: Outcome::Ok,
        };
        entries.push(update(timing, "write", format!("[[:w {key} 1]]")));
    }
    for timing in linearized(dice) {
        keys.sort_by_cached_key(|_| dice.between(0, 100));
        let seen: Vec<u32> = keys.iter().copied().filter(|_| dice.chance(0.5)).collect();
        let print = |seen: &[u32]| {
            let value = |key| if seen.contains(key) { "1" } else { "nil" };
            let ops = keys.iter().map(|key| format!("[:r {key} {}]", value(key)));
            format!("[{}]", spaced(ops))
        };
        entries.push(Entry {
            timing,
            function: "read",
            argument: print(&[]),
            result: print(&seen),
        });
        reads.extend(timing.is_ok().then_some(seen));
    }
    let has_order = any_order(&keys, &|prefix, _| {
        let mut as_long = reads.iter().filter(|seen| seen.len() == prefix.len());
        as_long.all(|seen| seen.iter().all(|key| prefix.contains(key)))
    });
    let expected = if reads.is_empty() {
        Expected::NothingToCheck
    } else {
        Expected::valid_if(has_order)
    };
    (entries, expected, reads.len() > 1)
}

#[test]
fn counter_checker_agrees_with_the_oracle() {
    compare("counter", counter);
}

#[test]
fn set_checker_agrees_with_the_oracle() {
    compare("set", set);
}

#[test]
fn queue_checker_agrees_with_the_oracle() {
    compare("queue", queue);
}

#[test]
fn bank_checker_agrees_with_the_oracle() {
    compare("bank", bank);
}

#[test]
fn long_fork_checker_agrees_with_the_oracle() {
    compare("long-fork", long_fork);
}
