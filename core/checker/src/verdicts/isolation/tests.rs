//! Histories whose anomalies have names, histories that have none, and a search through all orders to compare with.

use super::*;

const A: u32 = 0;
const B: u32 = 1;

/// Transactions by what they read, as `(item, writer)`, and the writers of A and of B in the order of their versions.
fn history(reads: &[&[(u32, Option<u32>)]], a: &[u32], b: &[u32]) -> History {
    let read = |(item, writer): &(u32, Option<u32>)| Read {
        item: *item,
        writer: *writer,
        intermediate: false,
    };
    let transaction = |reads: &&[(u32, Option<u32>)]| Transaction {
        aborted: false,
        reads: reads.iter().map(read).collect(),
    };
    History {
        transactions: reads.iter().map(transaction).collect(),
        versions: [(A, a.to_vec()), (B, b.to_vec())].into(),
        ..History::default()
    }
}

fn anomaly(history: &History) -> Option<Anomaly> {
    check(history).finding.map(|finding| finding.anomaly)
}

#[test]
fn each_anomaly_has_its_name() {
    let start = |item| (item, None);
    for (history, expected) in [
        (history(&[&[], &[]], &[0, 1], &[1, 0]), Anomaly::DirtyWrite),
        (
            history(&[&[(B, Some(1))], &[(A, Some(0))]], &[0], &[1]),
            Anomaly::CircularInformation,
        ),
        (
            history(&[&[start(A)], &[start(A)]], &[0, 1], &[]),
            Anomaly::LostUpdate,
        ),
        (
            history(&[&[start(A), (B, Some(1))], &[]], &[1], &[1]),
            Anomaly::ReadSkew,
        ),
        (
            history(&[&[start(A), start(B)], &[start(A), start(B)]], &[0], &[1]),
            Anomaly::WriteSkew,
        ),
        // Two readers see two writers in different orders (long fork).
        (
            history(
                &[
                    &[],
                    &[],
                    &[(A, Some(0)), start(B)],
                    &[start(A), (B, Some(1))],
                ],
                &[0],
                &[1],
            ),
            Anomaly::AntiDependencyCycle,
        ),
    ] {
        assert_eq!(anomaly(&history), Some(expected), "{history:?}");
    }
}

#[test]
fn what_could_have_run_one_after_the_other_is_in_order() {
    let start = |item| (item, None);
    for history in [
        History::default(),
        history(&[&[start(A)], &[(A, Some(0))]], &[0, 1], &[]),
        // A read of an old version, by somebody who writes nothing that matters.
        history(&[&[start(A)], &[start(A)]], &[0], &[1]),
        history(
            &[&[], &[(A, Some(0)), start(B)], &[(A, Some(0))]],
            &[0],
            &[2],
        ),
    ] {
        assert_eq!(check(&history), Report::default(), "{history:?}");
    }
}

#[test]
fn reads_of_what_never_was_are_found_first() {
    let mut aborted = history(&[&[], &[(A, Some(0))]], &[], &[]);
    aborted.transactions[0].aborted = true;
    assert_eq!(anomaly(&aborted), Some(Anomaly::AbortedRead));
    aborted.transactions[1].aborted = true;
    assert_eq!(anomaly(&aborted), None, "nobody relies on it");
    let mut middle = history(&[&[], &[(A, Some(0))]], &[0], &[]);
    middle.transactions[1].reads[0].intermediate = true;
    assert_eq!(anomaly(&middle), Some(Anomaly::IntermediateRead));
}

#[test]
fn evidence_is_a_small_circle_and_all_who_are_on_one_are_counted() {
    let start = |item| (item, None);
    // A skew of three, and a lost update far from it.
    let mut own = history(&[&[start(A)], &[start(B)], &[start(2)]], &[2], &[0]);
    own.versions.insert(2, vec![1]);
    let report = check(&own);
    let finding = report.finding.unwrap();
    assert_eq!(finding.anomaly, Anomaly::AntiDependencyCycle);
    let ways = finding.edges.iter().map(|edge| (edge.from, edge.to));
    assert_eq!(ways.collect::<Vec<_>>(), [(0, 2), (2, 1), (1, 0)]);
    assert_eq!(report.entangled, [0, 1, 2]);
    let updater = Transaction {
        aborted: false,
        reads: vec![Read {
            item: 3,
            writer: None,
            intermediate: false,
        }],
    };
    own.transactions
        .extend([Transaction::default(), updater.clone(), updater]);
    own.versions.insert(3, vec![4, 5]);
    let report = check(&own);
    assert_eq!(report.finding.unwrap().anomaly, Anomaly::LostUpdate);
    assert_eq!(report.entangled, [0, 1, 2, 4, 5]);
}

/// Small numbers in no order.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, below: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1);
        (self.0 >> 33) as usize % below
    }
}

/// True if some order of the transactions explains all reads and versions.
fn has_order(history: &History, done: &mut Vec<u32>) -> bool {
    let count = history.transactions.len();
    if done.len() == count {
        return true;
    }
    (0..count as u32).any(|next| {
        let last = |item: &u32| {
            let writers = &history.versions[item];
            let mut done = done.iter().rev();
            done.find(|own| writers.contains(own)).copied()
        };
        let mut reads = history.transactions[next as usize].reads.iter();
        let mut versions = history.versions.iter();
        let is_next = !done.contains(&next)
            && reads.all(|read| last(&read.item) == read.writer)
            && versions.all(|(_, writers)| {
                let place = writers.iter().position(|writer| *writer == next);
                place.is_none_or(|place| writers[..place].iter().all(|own| done.contains(own)))
            });
        if !is_next {
            return false;
        }
        done.push(next);
        let found = has_order(history, done);
        done.pop();
        found
    })
}

#[test]
fn a_search_through_all_orders_agrees() {
    let mut dice = Dice(1);
    let mut serializable = 0;
    for _ in 0..5_000 {
        let count = 2 + dice.roll(4);
        let mut versions = BTreeMap::new();
        for item in [A, B] {
            let mut writers: Vec<_> = (0..count as u32).filter(|_| dice.roll(2) == 0).collect();
            for place in 1..writers.len() {
                writers.swap(place, dice.roll(place + 1));
            }
            versions.insert(item, writers);
        }
        let mut transactions = vec![Transaction::default(); count];
        for (own, transaction) in transactions.iter_mut().enumerate() {
            for (item, writers) in &versions {
                let writer = writers.get(dice.roll(writers.len() + 1)).copied();
                if dice.roll(3) > 0 && writer != Some(own as u32) {
                    transaction.reads.push(Read {
                        item: *item,
                        writer,
                        intermediate: false,
                    });
                }
            }
        }
        let history = History {
            transactions,
            versions,
            ..History::default()
        };
        let expected = has_order(&history, &mut Vec::new());
        assert_eq!(anomaly(&history).is_none(), expected, "{history:?}");
        serializable += usize::from(expected);
    }
    assert!(
        (500..4_500).contains(&serializable),
        "{serializable} of 5,000"
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_long_history_takes_steps_in_proportion() {
    // Everybody reads what the one before wrote, but the last reads the start.
    let count = 100_000;
    let mut reads: Vec<_> = (0..count)
        .map(|own: u32| vec![(A, own.checked_sub(1))])
        .collect();
    reads[count as usize - 1][0].1 = None;
    let reads: Vec<_> = reads.iter().map(Vec::as_slice).collect();
    let order: Vec<_> = (0..count).collect();
    let report = check(&history(&reads, &order, &[]));
    assert_eq!(report.entangled.len(), count as usize);
    assert_eq!(report.finding.unwrap().anomaly, Anomaly::LostUpdate);
}
