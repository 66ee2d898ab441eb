//! Histories of blind writes that need backtracking: random polygraphs, written as transactions.

use netsplit_tests::dice::Dice;

use super::schedule::{self, Entry, Outcome, Timing};
use super::tally::{self, Expected, Tally, histories};
use crate::sample::{Sample, property_test};

const TRANSACTIONS: u32 = 12;

/// A key with two writers. The reader sees the value of `source`, so `rival` does not run between them.
struct Key {
    source: u32,
    reader: u32,
    rival: u32,
}

/// Sources and readers are disjoint, so the known dependencies have no cycle.
fn random_keys(dice: &mut Dice) -> Vec<Key> {
    let half = TRANSACTIONS / 2;
    let keys = (0..dice.between(40, 110)).map(|_| {
        let source = dice.between(0, half - 1);
        Key {
            source,
            reader: half + (source + u32::from(dice.chance(0.05))) % half,
            rival: dice.between(0, TRANSACTIONS - 1),
        }
    });
    keys.filter(|key| key.rival != key.source && key.rival != key.reader)
        .collect()
}

/// Finds every set of transactions that can begin a serial order.
fn is_serializable(keys: &[Key]) -> bool {
    let mut is_prefix = vec![false; 1 << TRANSACTIONS];
    is_prefix[0] = true;
    for set in 0..is_prefix.len() {
        let contains = |transaction: u32| set >> transaction & 1 == 1;
        for next in 0..TRANSACTIONS {
            let allows = |key: &Key| {
                (key.reader != next || contains(key.source))
                    && (key.rival != next || contains(key.source) == contains(key.reader))
            };
            if is_prefix[set] && keys.iter().all(allows) {
                is_prefix[set | 1 << next] = true;
            }
        }
    }
    is_prefix[is_prefix.len() - 1]
}

/// All transactions overlap, and complete in a random order.
fn to_edn(keys: &[Key], dice: &mut Dice) -> String {
    schedule::to_edn((0..TRANSACTIONS).map(|process| {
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
                completed: dice.between(1, 100) * TRANSACTIONS + process,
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
        let mut dice = Dice::new(seed);
        let keys = random_keys(&mut dice);
        let expected = Expected::valid_if(is_serializable(&keys));
        tally.check(seed, &to_edn(&keys, &mut dice), expected, true);
    }
    tally::assert_agreement(&[tally]);
}
property_test!(random_polygraphs_agree);
