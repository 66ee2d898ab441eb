//! Histories of blind writes that need backtracking: random polygraphs, written as transactions.

use netsplit_tests::dice::Dice;

use super::schedule::{self, EdnOperation, Outcome, Timing};
use super::tally::{self, OracleVerdict, Tally, history_count};
use crate::sample::{Sample, property_test};

const TRANSACTION_COUNT: u32 = 12;

/// A key with two writers. The reader sees the value of `observed_writer`, so `other_writer` does not run between them.
struct TwoWriterKey {
    observed_writer: u32,
    reader: u32,
    other_writer: u32,
}

/// Generates random keys. No transaction is both a source and a reader, so the known dependencies are acyclic.
fn random_keys(rng: &mut Dice) -> Vec<TwoWriterKey> {
    let half = TRANSACTION_COUNT / 2;
    let keys = (0..rng.between(40, 110)).map(|_| {
        let source = rng.between(0, half - 1);
        TwoWriterKey {
            observed_writer: source,
            reader: half + (source + u32::from(rng.chance(0.05))) % half,
            other_writer: rng.between(0, TRANSACTION_COUNT - 1),
        }
    });
    keys.filter(|key| key.other_writer != key.observed_writer && key.other_writer != key.reader)
        .collect()
}

/// Decides serializability by finding every set of transactions that can form a prefix of a serial order.
fn is_serializable(keys: &[TwoWriterKey]) -> bool {
    let mut is_prefix = vec![false; 1 << TRANSACTION_COUNT];
    is_prefix[0] = true;
    for subset in 0..is_prefix.len() {
        let contains = |transaction: u32| subset >> transaction & 1 == 1;
        for next in 0..TRANSACTION_COUNT {
            let allows_next = |key: &TwoWriterKey| {
                (key.reader != next || contains(key.observed_writer))
                    && (key.other_writer != next
                        || contains(key.observed_writer) == contains(key.reader))
            };
            if is_prefix[subset] && keys.iter().all(allows_next) {
                is_prefix[subset | 1 << next] = true;
            }
        }
    }
    is_prefix[is_prefix.len() - 1]
}

/// Formats the history as EDN. All transactions overlap and complete in random order.
fn to_edn(keys: &[TwoWriterKey], rng: &mut Dice) -> String {
    schedule::to_edn((0..TRANSACTION_COUNT).map(|process| {
        let format_operation = |(name, key): (usize, &TwoWriterKey)| match process {
            id if id == key.observed_writer => format!("[:w {name} 1]"),
            id if id == key.other_writer => format!("[:w {name} 2]"),
            id if id == key.reader => format!("[:r {name} 1]"),
            _ => String::new(),
        };
        let operations: String = keys.iter().enumerate().map(format_operation).collect();
        EdnOperation {
            timing: Timing {
                process,
                invoked_at: process,
                completed_at: rng.between(1, 100) * TRANSACTION_COUNT + process,
                outcome: Outcome::Ok,
            },
            function: "txn",
            argument: format!("[{operations}]"),
            result: format!("[{operations}]"),
        }
    }))
}

fn random_polygraphs_agree(sample: Sample) {
    let mut tally = Tally::new("rw-register", Some("serializable"), None);
    for seed in sample.campaign(0..history_count()) {
        let mut rng = Dice::new(seed);
        let keys = random_keys(&mut rng);
        let expected = OracleVerdict::valid_if(is_serializable(&keys));
        tally.check_and_record(seed, &to_edn(&keys, &mut rng), expected, true);
    }
    tally::assert_agreement(&[tally]);
}
property_test!(random_polygraphs_agree);
