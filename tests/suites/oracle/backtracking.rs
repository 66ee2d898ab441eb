//! Histories of blind writes that need backtracking: random polygraphs, written as transactions.

use netsplit_tests::dice::Dice;

use super::schedule::{self, Entry, Outcome, Timing};
use super::tally::{self, Expected, Tally, histories};
use crate::sample::{Sample, property_test};

const TRANSACTION_COUNT: u32 = 12;

/// A key with two writers. The reader sees the value of `source`, so `rival` does not run between them.
struct Key {
    source: u32,
    reader: u32,
    rival: u32,
}

/// Generates random keys. No transaction is both a source and a reader, so the known dependencies are acyclic.
fn random_keys(rng: &mut Dice) -> Vec<Key> {
    let half = TRANSACTION_COUNT / 2;
    let keys = (0..rng.between(40, 110)).map(|_| {
        let source = rng.between(0, half - 1);
        Key {
            source,
            reader: half + (source + u32::from(rng.chance(0.05))) % half,
            rival: rng.between(0, TRANSACTION_COUNT - 1),
        }
    });
    keys.filter(|key| key.rival != key.source && key.rival != key.reader)
        .collect()
}

/// Decides serializability by finding every set of transactions that can form a prefix of a serial order.
fn is_serializable(keys: &[Key]) -> bool {
    let mut is_prefix = vec![false; 1 << TRANSACTION_COUNT];
    is_prefix[0] = true;
    for subset in 0..is_prefix.len() {
        let contains = |transaction: u32| subset >> transaction & 1 == 1;
        for next in 0..TRANSACTION_COUNT {
            let allows_next = |key: &Key| {
                (key.reader != next || contains(key.source))
                    && (key.rival != next || contains(key.source) == contains(key.reader))
            };
            if is_prefix[subset] && keys.iter().all(allows_next) {
                is_prefix[subset | 1 << next] = true;
            }
        }
    }
    is_prefix[is_prefix.len() - 1]
}

/// Formats the history as EDN. All transactions overlap and complete in random order.
fn to_edn(keys: &[Key], rng: &mut Dice) -> String {
    schedule::to_edn((0..TRANSACTION_COUNT).map(|process| {
        let operation = |(name, key): (usize, &Key)| match process {
            id if id == key.source => format!("[:w {name} 1]"),
            id if id == key.rival => format!("[:w {name} 2]"),
            id if id == key.reader => format!("[:r {name} 1]"),
            _ => String::new(),
        };
        let operations: String = keys.iter().enumerate().map(operation).collect();
        Entry {
            timing: Timing {
                process,
                invoked: process,
                completed: rng.between(1, 100) * TRANSACTION_COUNT + process,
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
    for seed in sample.of(0..histories()) {
        let mut rng = Dice::new(seed);
        let keys = random_keys(&mut rng);
        let expected = Expected::valid_if(is_serializable(&keys));
        tally.check(seed, &to_edn(&keys, &mut rng), expected, true);
    }
    tally::assert_agreement(&[tally]);
}
property_test!(random_polygraphs_agree);
