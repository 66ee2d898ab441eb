//! Compares our history checkers with Stateright's, on random histories of three clients and two registers.

use std::fmt::Write as _;

use netsplit_base::summary::CheckOutcome;
use netsplit_checker::verdicts::checker::{CheckOptions, parse_and_check};
use netsplit_tests::dice::Dice;
use stateright::semantics::{
    ConsistencyTester, LinearizabilityTester, SequentialConsistencyTester, SequentialSpec,
};

use crate::sample::{Sample, property_test};

const HISTORY_COUNT: u64 = 2_000;

/// A key and the value to write to it, or `None` for a read.
type Access = (usize, Option<u32>);

/// Two registers, in which 0 is nil. An operation is a list of accesses, and returns the value after each.
#[derive(Clone, Default)]
struct Registers([u32; 2]);

impl SequentialSpec for Registers {
    type Op = Vec<Access>;
    type Ret = Vec<u32>;

    fn invoke(&mut self, accesses: &Self::Op) -> Self::Ret {
        let apply_access = |(key, value): &Access| {
            self.0[*key] = value.unwrap_or(self.0[*key]);
            self.0[*key]
        };
        accesses.iter().map(apply_access).collect()
    }
}

/// The maximum number of accesses per operation, and a function that prints an operation as EDN.
type Notation = (u32, fn(&[(&str, usize, String)]) -> String);

const SINGLE_KEY_NOTATION: Notation = (1, |accesses| {
    let (function, key, value) = &accesses[0];
    format!(":f :{function}, :key {key}, :value {value}")
});

const TRANSACTION_NOTATION: Notation = (3, |accesses| {
    let parts =
        accesses.iter().map(|(function, key, value)| format!("[:{function} {key} {value}]"));
    format!(":f :txn, :value [{}]", parts.collect::<Vec<_>>().join(" "))
});

fn format_operation((_, print): Notation, accesses: &[Access], results: &[u32]) -> String {
    let format_access = |(index, (key, written)): (usize, &Access)| {
        let value = written.or(results.get(index).copied()).filter(|value| *value > 0);
        let value = value.map_or("nil".to_owned(), |value| value.to_string());
        (written.map_or("read", |_| "write"), *key, value)
    };
    print(&accesses.iter().enumerate().map(format_access).collect::<Vec<_>>())
}

/// Generates a history as text, and feeds it to a Stateright tester. Some operations return stale values, and some never complete.
fn generate_history(
    seed: u64,
    notation: Notation,
    tester: &mut impl ConsistencyTester<usize, Registers>,
) -> String {
    let rng = &mut Dice::new(seed);
    let mut text = String::new();
    let mut states = vec![Registers::default()];
    let mut in_flight: [Option<Vec<Access>>; 3] = Default::default();
    for _ in 0..18 {
        let client = rng.between(0, 2) as usize;
        let (kind, event) = if let Some(accesses) = in_flight[client].take() {
            let stale_results = rng.pick(&states).invoke(&accesses);
            let mut latest_state = states[states.len() - 1].clone();
            let fresh_results = latest_state.invoke(&accesses);
            states.push(latest_state);
            let results = if rng.chance(0.5) { stale_results } else { fresh_results };
            let event = format_operation(notation, &accesses, &results);
            tester.on_return(client, results).expect("it was invoked");
            ("ok", event)
        } else {
            let count = rng.between(1, notation.0);
            let random_access = |_| (rng.pick(&[0, 1]), rng.pick(&[None, None, Some(1), Some(2)]));
            let accesses = in_flight[client].insert((0..count).map(random_access).collect());
            tester.on_invoke(client, accesses.clone()).expect("the client is free");
            ("invoke", format_operation(notation, accesses, &[]))
        };
        let _ = writeln!(text, "{{:process {client}, :type :{kind}, {event}}}");
    }
    text
}

fn assert_agreement<T: ConsistencyTester<usize, Registers>>(
    sample: Sample,
    consistency: &str,
    notation: Notation,
    tester: fn(Registers) -> T,
) {
    let question =
        CheckOptions { consistency: consistency.parse().ok(), ..CheckOptions::default() };
    let mut verdict_counts = [0, 0];
    for seed in sample.campaign(0..HISTORY_COUNT) {
        let mut tester = tester(Registers::default());
        let text = generate_history(seed, notation, &mut tester);
        let stateright_accepts = tester.is_consistent();
        let our_result =
            parse_and_check(text.as_bytes(), &question, |_| {}).expect("a sound history");
        let has_read = (text.lines()).any(|line| line.contains(":ok") && line.contains(":read"));
        let expected = match (stateright_accepts, has_read) {
            (true, true) => CheckOutcome::Yes,
            (true, false) => CheckOutcome::Undecided,
            (false, _) => CheckOutcome::No,
        };
        assert_eq!(our_result.holds(), expected, "seed {seed}:\n{text}");
        verdict_counts[usize::from(stateright_accepts)] += 1;
    }
    if !sample.is_whole_campaign() {
        return;
    }
    assert!(verdict_counts.iter().all(|count| *count > 100), "{verdict_counts:?}");
}

fn linearizability_agrees_with_stateright(sample: Sample) {
    assert_agreement(sample, "linearizable", SINGLE_KEY_NOTATION, LinearizabilityTester::new);
}
property_test!(linearizability_agrees_with_stateright);

fn sequential_consistency_agrees_with_stateright(sample: Sample) {
    assert_agreement(sample, "sequential", SINGLE_KEY_NOTATION, SequentialConsistencyTester::new);
}
property_test!(sequential_consistency_agrees_with_stateright);

fn transaction_linearizability_agrees_with_stateright(sample: Sample) {
    assert_agreement(sample, "linearizable", TRANSACTION_NOTATION, LinearizabilityTester::new);
}
property_test!(transaction_linearizability_agrees_with_stateright);
