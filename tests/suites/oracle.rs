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

use generator::ValueUniqueness;
use isolation::{LEVELS, Level};
use tally::{Tally, history_count};
use transactions::Model;

use crate::sample::{Sample, property_test};

/// Compares the checker with the oracle on the same random histories at each isolation level.
fn compare_with_oracle(
    sample: Sample,
    model: Model,
    values: ValueUniqueness,
    levels: &[(&str, Level)],
) -> Vec<Tally> {
    let new_tally =
        |(name, _): &(&str, Level)| Tally::new(model.name(), Some(name), model.initial_value());
    let mut tallies: Vec<Tally> = levels.iter().map(new_tally).collect();
    for seed in sample.campaign(0..history_count()) {
        let history = generator::random_history(&mut Dice::new(seed), model, values);
        let text = history.to_edn();
        for ((_, level), tally) in levels.iter().zip(&mut tallies) {
            let expected = isolation::expected_verdict(&history, *level);
            tally.check_and_record(seed, &text, expected, history.has_reads());
        }
    }
    tallies
}

fn list_append_agrees_at_every_level(sample: Sample) {
    tally::assert_agreement(&compare_with_oracle(
        sample,
        Model::ListAppend,
        ValueUniqueness::Unique,
        &LEVELS,
    ));
}
property_test!(list_append_agrees_at_every_level);

fn rw_register_agrees_at_every_level(sample: Sample) {
    let model = Model::RwRegister { initial: None };
    tally::assert_agreement(&compare_with_oracle(sample, model, ValueUniqueness::Unique, &LEVELS));
}
property_test!(rw_register_agrees_at_every_level);

fn rw_register_with_an_initial_value_agrees_at_every_level(sample: Sample) {
    let model = Model::RwRegister { initial: Some(0) };
    tally::assert_agreement(&compare_with_oracle(sample, model, ValueUniqueness::Unique, &LEVELS));
}
property_test!(rw_register_with_an_initial_value_agrees_at_every_level);

/// The workload requires unique writes, so the checker may reject the history or be inconclusive. It must never give a wrong verdict.
fn rw_register_with_repeated_values_gets_no_wrong_verdict(sample: Sample) {
    let model = Model::RwRegister { initial: Some(1) };
    tally::assert_soundness(&compare_with_oracle(
        sample,
        model,
        ValueUniqueness::Repeated,
        &LEVELS,
    ));
}
property_test!(rw_register_with_repeated_values_gets_no_wrong_verdict);

fn multi_register_agrees_with_strict_serializability(sample: Sample) {
    let levels = [("linearizable", isolation::level_by_name("strict-serializable"))];
    tally::assert_agreement(&compare_with_oracle(
        sample,
        Model::MultiRegister,
        ValueUniqueness::Repeated,
        &levels,
    ));
}
property_test!(multi_register_agrees_with_strict_serializability);
