//! Property tests of the history checker against brute-force oracles that share no code with it.
//!
//! `NETSPLIT_HISTORIES=100000` sets the number of histories of each model, and `--nocapture` shows the counts.
//!
//! Registers and locks have oracles elsewhere: in `second_opinion.rs` and in the unit tests of `verdicts`.

mod anomalies;
mod backtracking;
mod generator;
mod isolation;
mod known_answers;
mod large;
mod schedule;
mod tally;
mod transactions;
mod workloads;

use netsplit_tests::dice::Dice;

use generator::Values;
use isolation::{LEVELS, Level};
use tally::{Tally, histories};
use transactions::Model;

/// Checks the same random histories at each level.
fn compare(model: Model, values: Values, levels: &[(&str, Level)]) -> Vec<Tally> {
    let tally = |(name, _): &(&str, Level)| Tally::new(model.name(), Some(name), model.initial());
    let mut tallies: Vec<Tally> = levels.iter().map(tally).collect();
    for seed in 0..histories() {
        let history = generator::any(&mut Dice::new(seed), model, values);
        let text = history.to_edn();
        for ((_, level), tally) in levels.iter().zip(&mut tallies) {
            let expected = isolation::expected(&history, *level);
            tally.check(seed, &text, expected, history.has_reads());
        }
    }
    tallies
}

#[test]
fn list_append_agrees_at_every_level() {
    tally::assert_agreement(&compare(Model::ListAppend, Values::Unique, &LEVELS));
}

#[test]
fn rw_register_agrees_at_every_level() {
    let model = Model::RwRegister { initial: None };
    tally::assert_agreement(&compare(model, Values::Unique, &LEVELS));
}

#[test]
fn rw_register_with_an_initial_value_agrees_at_every_level() {
    let model = Model::RwRegister { initial: Some(0) };
    tally::assert_agreement(&compare(model, Values::Unique, &LEVELS));
}

/// The workload requires unique writes, so the checker may refuse or give up. It may not be wrong.
#[test]
fn rw_register_with_repeated_values_gets_no_wrong_verdict() {
    let model = Model::RwRegister { initial: Some(1) };
    tally::assert_soundness(&compare(model, Values::Repeated, &LEVELS));
}

#[test]
fn multi_register_agrees_with_strict_serializability() {
    let levels = [("linearizable", isolation::level("strict-serializable"))];
    tally::assert_agreement(&compare(Model::MultiRegister, Values::Repeated, &levels));
}
