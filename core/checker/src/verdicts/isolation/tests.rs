//! Tests of anomaly detection, including a comparison with a brute-force oracle.

use super::*;

const ITEM_A: u32 = 0;
const ITEM_B: u32 = 1;

/// Builds a history from each transaction's `(item, writer)` reads, and the version orders of A and B.
fn history(reads: &[&[(u32, Option<u32>)]], a_writers: &[u32], b_writers: &[u32]) -> History {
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
        versions: [(ITEM_A, a_writers.to_vec()), (ITEM_B, b_writers.to_vec())].into(),
        ..History::default()
    }
}

fn find_anomaly(history: &History) -> Option<Anomaly> {
    check(history).finding.map(|finding| finding.anomaly)
}

#[test]
fn anomalies_are_classified() {
    let initial_read = |item| (item, None);
    for (history, expected) in [
        (history(&[&[], &[]], &[0, 1], &[1, 0]), Anomaly::DirtyWrite),
        (
            history(&[&[(ITEM_B, Some(1))], &[(ITEM_A, Some(0))]], &[0], &[1]),
            Anomaly::CircularInformation,
        ),
        (
            history(&[&[initial_read(ITEM_A)], &[initial_read(ITEM_A)]], &[0, 1], &[]),
            Anomaly::LostUpdate,
        ),
        (
            history(&[&[initial_read(ITEM_A), (ITEM_B, Some(1))], &[]], &[1], &[1]),
            Anomaly::ReadSkew,
        ),
        (
            history(
                &[
                    &[initial_read(ITEM_A), initial_read(ITEM_B)],
                    &[initial_read(ITEM_A), initial_read(ITEM_B)],
                ],
                &[0],
                &[1],
            ),
            Anomaly::WriteSkew,
        ),
        // Two readers see two writers in different orders (long fork).
        (
            history(
                &[
                    &[],
                    &[],
                    &[(ITEM_A, Some(0)), initial_read(ITEM_B)],
                    &[initial_read(ITEM_A), (ITEM_B, Some(1))],
                ],
                &[0],
                &[1],
            ),
            Anomaly::AntiDependencyCycle,
        ),
    ] {
        assert_eq!(find_anomaly(&history), Some(expected), "{history:?}");
    }
}

#[test]
fn serializable_histories_have_no_anomaly() {
    let initial_read = |item| (item, None);
    for history in [
        History::default(),
        history(&[&[initial_read(ITEM_A)], &[(ITEM_A, Some(0))]], &[0, 1], &[]),
        // A stale read is serializable if the reader's writes conflict with nothing.
        history(&[&[initial_read(ITEM_A)], &[initial_read(ITEM_A)]], &[0], &[1]),
        history(
            &[&[], &[(ITEM_A, Some(0)), initial_read(ITEM_B)], &[(ITEM_A, Some(0))]],
            &[0],
            &[2],
        ),
    ] {
        assert_eq!(check(&history), Report::default(), "{history:?}");
    }
}

#[test]
fn aborted_and_intermediate_reads_are_reported_first() {
    let mut aborted_read = history(&[&[], &[(ITEM_A, Some(0))]], &[], &[]);
    aborted_read.transactions[0].aborted = true;
    assert_eq!(find_anomaly(&aborted_read), Some(Anomaly::AbortedRead));
    aborted_read.transactions[1].aborted = true;
    assert_eq!(find_anomaly(&aborted_read), None, "no committed transaction depends on the read");
    let mut intermediate_read = history(&[&[], &[(ITEM_A, Some(0))]], &[0], &[]);
    intermediate_read.transactions[1].reads[0].intermediate = true;
    assert_eq!(find_anomaly(&intermediate_read), Some(Anomaly::IntermediateRead));
}

#[test]
fn report_has_a_short_cycle_and_all_transactions_on_cycles() {
    let initial_read = |item| (item, None);
    // A three-transaction write skew, and an unrelated lost update.
    let mut two_cycles = history(
        &[&[initial_read(ITEM_A)], &[initial_read(ITEM_B)], &[initial_read(2)]],
        &[2],
        &[0],
    );
    two_cycles.versions.insert(2, vec![1]);
    let report = check(&two_cycles);
    let finding = report.finding.unwrap();
    assert_eq!(finding.anomaly, Anomaly::AntiDependencyCycle);
    let endpoints = finding.edges.iter().map(|edge| (edge.from, edge.to));
    assert_eq!(endpoints.collect::<Vec<_>>(), [(0, 2), (2, 1), (1, 0)]);
    assert_eq!(report.entangled, [0, 1, 2]);
    let updater = Transaction {
        aborted: false,
        reads: vec![Read { item: 3, writer: None, intermediate: false }],
    };
    two_cycles.transactions.extend([Transaction::default(), updater.clone(), updater]);
    two_cycles.versions.insert(3, vec![4, 5]);
    let report = check(&two_cycles);
    assert_eq!(report.finding.unwrap().anomaly, Anomaly::LostUpdate);
    assert_eq!(report.entangled, [0, 1, 2, 4, 5]);
}

/// A deterministic random number generator.
struct Rng(u64);

impl Rng {
    fn next_below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }
}

/// True if some order of the transactions explains all reads and versions.
fn has_serial_order(history: &History, prefix: &mut Vec<u32>) -> bool {
    let count = history.transactions.len();
    if prefix.len() == count {
        return true;
    }
    (0..count as u32).any(|next| {
        let last_writer = |item: &u32| {
            let writers = &history.versions[item];
            let mut newest_first = prefix.iter().rev();
            newest_first.find(|writer| writers.contains(writer)).copied()
        };
        let mut reads = history.transactions[next as usize].reads.iter();
        let mut versions = history.versions.iter();
        let can_come_next = !prefix.contains(&next)
            && reads.all(|read| last_writer(&read.item) == read.writer)
            && versions.all(|(_, writers)| {
                let position = writers.iter().position(|writer| *writer == next);
                position.is_none_or(|position| {
                    writers[..position].iter().all(|writer| prefix.contains(writer))
                })
            });
        if !can_come_next {
            return false;
        }
        prefix.push(next);
        let is_serializable = has_serial_order(history, prefix);
        prefix.pop();
        is_serializable
    })
}

#[test]
fn serializability_matches_brute_force() {
    let mut rng = Rng(1);
    let mut serializable_count = 0;
    for _ in 0..5_000 {
        let count = 2 + rng.next_below(4);
        let mut versions = BTreeMap::new();
        for item in [ITEM_A, ITEM_B] {
            let mut writers: Vec<_> =
                (0..count as u32).filter(|_| rng.next_below(2) == 0).collect();
            for position in 1..writers.len() {
                writers.swap(position, rng.next_below(position + 1));
            }
            versions.insert(item, writers);
        }
        let mut transactions = vec![Transaction::default(); count];
        for (reader, transaction) in transactions.iter_mut().enumerate() {
            for (item, writers) in &versions {
                let writer = writers.get(rng.next_below(writers.len() + 1)).copied();
                if rng.next_below(3) > 0 && writer != Some(reader as u32) {
                    transaction.reads.push(Read { item: *item, writer, intermediate: false });
                }
            }
        }
        let history = History { transactions, versions, ..History::default() };
        let expected = has_serial_order(&history, &mut Vec::new());
        assert_eq!(find_anomaly(&history).is_none(), expected, "{history:?}");
        serializable_count += usize::from(expected);
    }
    assert!((500..4_500).contains(&serializable_count), "{serializable_count} of 5,000");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn long_histories_are_checked_in_linear_time() {
    // Each transaction reads its predecessor's write, but the last reads an initial version.
    let count = 100_000;
    let mut reads: Vec<_> =
        (0..count).map(|transaction: u32| vec![(ITEM_A, transaction.checked_sub(1))]).collect();
    reads[count as usize - 1][0].1 = None;
    let reads: Vec<_> = reads.iter().map(Vec::as_slice).collect();
    let order: Vec<_> = (0..count).collect();
    let report = check(&history(&reads, &order, &[]));
    assert_eq!(report.entangled.len(), count as usize);
    assert_eq!(report.finding.unwrap().anomaly, Anomaly::LostUpdate);
}
