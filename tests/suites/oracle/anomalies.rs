//! Tests of the isolation oracle itself: textbook anomalies, and databases whose level is known.

use netsplit_tests::dice::Dice;

use super::generator::{self, CommitOrder, ReadVisibility, ValueUniqueness};
use super::isolation::{LEVELS, expected_verdict, level_by_name};
use super::schedule::{Outcome, Timing};
use super::tally::OracleVerdict;
use super::transactions::{History, Model, Op, Transaction};

const LIST: Model = Model::ListAppend;
const REGISTER: Model = Model::RwRegister { initial: None };

/// Parses transactions that run one after another, such as `0 ok wx1 ry12; 1 fail wy3`: process, outcome, operations.
/// Each digit after a key is one value.
fn parse_serial_history(model: Model, text: &str) -> History {
    let parse_op = |word: &str| {
        let key = usize::from(word.as_bytes()[1] - b'x');
        let values: Vec<u32> = word.chars().filter_map(|digit| digit.to_digit(10)).collect();
        if word.starts_with('w') { Op::Write(key, values[0]) } else { Op::Read(key, values) }
    };
    let parse_transaction = |(text, index): (&str, u32)| {
        let words: Vec<&str> = text.split_whitespace().collect();
        let timing = Timing {
            process: words[0].parse().expect("a process"),
            invoked_at: 2 * index,
            completed_at: 2 * index + 1,
            outcome: match words[1] {
                "fail" => Outcome::Fail,
                "info" => Outcome::Info,
                _ => Outcome::Ok,
            },
        };
        let ops = words[2..].iter().copied().map(parse_op).collect();
        Transaction { timing, ops }
    };
    let transactions = text.split(';').zip(0..).map(parse_transaction).collect();
    History { model, transactions }
}

/// Verdicts come in groups for read uncommitted, read committed, snapshot isolation and serializable; each group has the
/// plain, the strong session and the strong level. `+` is valid, `-` invalid and `?` disputed.
#[rustfmt::skip]
const ANOMALIES: [(&str, &[Model], &str, &str); 24] = [
    ("serial",             &[LIST, REGISTER], "+++ +++ +++ +++", "0 ok wx1; 1 ok rx1 wy1; 0 ok ry1"),
    ("G0",                 &[LIST],           "--- --- --- ---", "0 ok wx1 wy1; 1 ok wx2 wy2; 2 ok rx12 ry21"),
    ("G0-process",         &[LIST],           "+-- +-- +-- +--", "0 ok wx1; 0 ok wx2; 1 ok rx21"),
    ("G0-realtime",        &[LIST],           "++- ++- ++- ++-", "0 ok wx1; 1 ok wx2; 2 ok rx21"),
    ("G1a",                &[LIST, REGISTER], "+++ --- --- ---", "0 fail wx1; 1 ok rx1"),
    ("G1b",                &[LIST, REGISTER], "+++ --- --- ---", "0 ok wx1 wx2; 1 ok rx1"),
    ("G1c",                &[LIST, REGISTER], "+++ --- --- ---", "0 ok wx1 ry1; 1 ok wy1 rx1"),
    ("G1c-realtime",       &[LIST, REGISTER], "+++ ++- ++- ++-", "0 ok rx1; 1 ok wx1"),
    ("lost update",        &[LIST, REGISTER], "+++ +++ --- ---", "0 ok rx wx1; 1 ok rx wx2"),
    ("read skew",          &[LIST, REGISTER], "+++ +++ --- ---", "0 ok wx1 wy1; 1 ok rx ry1"),
    ("fuzzy read",         &[LIST, REGISTER], "+++ +++ --- ---", "0 ok wx1; 1 ok rx rx1"),
    ("long fork",          &[LIST, REGISTER], "+++ +++ --- ---", "0 ok wx1; 1 ok wy1; 2 ok rx1 ry; 3 ok rx ry1"),
    ("write skew",         &[LIST, REGISTER], "+++ +++ ++- ---", "0 ok ry wx1; 1 ok rx wy1"),
    ("stale read",         &[LIST, REGISTER], "+++ +++ ++- ++-", "0 ok wx1; 1 ok rx"),
    ("stale session",      &[LIST, REGISTER], "+++ +++ +-- +--", "0 ok wx1; 0 ok rx"),
    ("late info",          &[LIST, REGISTER], "+++ +++ +++ +++", "0 info wx1; 1 ok rx; 1 ok rx1"),
    ("half of an info",    &[LIST, REGISTER], "+++ +++ --- ---", "0 info wx1 wy1; 1 ok rx1 ry"),
    ("missed own write",   &[LIST, REGISTER], "??? ??? --- ---", "0 ok wx1 rx"),
    ("future read",        &[LIST, REGISTER], "??? --- --- ---", "0 ok rx1 wx1"),
    ("garbage read",       &[LIST, REGISTER], "--- --- --- ---", "0 ok wx1; 1 ok rx9"),
    ("duplicate element",  &[LIST],           "--- --- --- ---", "0 ok wx1; 1 ok rx11"),
    ("torn appends",       &[LIST],           "--- --- --- ---", "0 ok wx1 wx2; 1 ok rx2"),
    ("incompatible order", &[LIST],           "??? --- --- ---", "0 ok wx1; 1 ok wx2; 2 ok rx1; 2 ok rx2"),
    ("fractured read",     &[REGISTER],       "+++ +++ --- ---", "0 ok wx1 wy1; 1 ok wx2 wy2; 2 ok rx1 ry2"),
];

#[test]
fn textbook_anomalies_get_their_published_verdicts() {
    for (anomaly, models, verdicts, text) in ANOMALIES {
        let groups: Vec<&str> = verdicts.split(' ').collect();
        for model in models {
            for (name, level) in LEVELS {
                let verdict = match groups[level.0 as usize].as_bytes()[level.1 as usize] {
                    b'?' => OracleVerdict::Disputed,
                    sign => OracleVerdict::valid_if(sign == b'+'),
                };
                let actual = expected_verdict(&parse_serial_history(*model, text), level);
                assert_eq!(actual, verdict, "{anomaly}, {model:?}, {name}");
            }
        }
    }
}

#[test]
fn correct_databases_satisfy_their_level() {
    let databases = [
        (CommitOrder::RealTime, ReadVisibility::Latest, "strict-serializable"),
        (CommitOrder::Skewed, ReadVisibility::Latest, "strong-session-serializable"),
        (CommitOrder::Arbitrary, ReadVisibility::Latest, "serializable"),
        (CommitOrder::Arbitrary, ReadVisibility::Snapshot, "snapshot-isolation"),
        (CommitOrder::RealTime, ReadVisibility::Snapshot, "strong-read-committed"),
    ];
    for seed in 0..500 {
        for (clock, reads, name) in databases {
            let rng = &mut Dice::new(seed);
            let model = rng.pick(&[LIST, REGISTER]);
            let mut history = generator::random_workload(rng, model, ValueUniqueness::Unique);
            generator::execute_serially(rng, &mut history, clock, reads);
            let actual = expected_verdict(&history, level_by_name(name));
            let is_accepted =
                matches!(actual, OracleVerdict::Valid | OracleVerdict::NothingToCheck);
            assert!(is_accepted, "{name}: {actual:?}\n{}", history.to_edn());
        }
    }
}

#[test]
fn each_level_implies_the_weaker_ones() {
    for seed in 0..1_000 {
        let rng = &mut Dice::new(seed);
        let model = rng.pick(&[LIST, REGISTER]);
        let history = generator::random_history(rng, model, ValueUniqueness::Unique);
        let verdicts = LEVELS.map(|(name, level)| (name, level, expected_verdict(&history, level)));
        for (name, strong_level, _) in
            verdicts.iter().filter(|(.., verdict)| *verdict == OracleVerdict::Valid)
        {
            for (weak_name, weak_level, actual) in verdicts {
                let is_implied = weak_level.0 <= strong_level.0 && weak_level.1 <= strong_level.1;
                assert!(
                    !is_implied || actual == OracleVerdict::Valid,
                    "{name} but not {weak_name}\n{}",
                    history.to_edn()
                );
            }
        }
    }
}
