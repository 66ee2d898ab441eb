//! A copy of a simulation continues as the original does, and a fork equals the run that starts from time zero.

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::Simulation;
use netsplit_labs::presets;
use netsplit_scenario::evaluation::recordings::Recordings;
use netsplit_scenario::runner;
use netsplit_tests::architecture::architecture;
use netsplit_tests::dice::Dice;
use netsplit_tests::{intervention, labs};
use rayon::prelude::*;
use serde_json::json;

use crate::sample::{Sample, property_test};

/// Compares every field, including those that the digest omits.
fn assert_same(found: &Recording, expected: &Recording, context: &str) {
    assert!(format!("{found:?}") == format!("{expected:?}"), "{context}");
}

fn a_clone_shares_nothing_with_its_original(sample: Sample) {
    let labs = presets::all().iter().map(|lab| (lab.id.to_owned(), lab.document()));
    let random = (1..=100).map(|seed| (format!("design {seed}"), architecture(seed)));
    sample.campaign(labs.chain(random)).into_par_iter().for_each(|(name, document)| {
        let Ok(plan) = labs::plan(&document) else { return };
        let start = || Simulation::at_level(Arc::clone(&plan), Seed(1), Level::Totals);
        let (expected, mut original) = (start().run(), start());
        original.advance((expected.events / 2) as u32);
        assert_eq!(original.clone().run().digest(), expected.digest(), "the clone of {name}");
        assert_eq!(original.run().digest(), expected.digest(), "the original of {name}");
    });
}

property_test!(a_clone_shares_nothing_with_its_original);

/// The design with faults that all start after one second, and without any. Its own faults stay in every other case.
fn variants(seed: u64) -> Vec<Arc<Plan>> {
    let mut design = architecture(seed);
    if seed.is_multiple_of(2) {
        design.set("faults", json!([])).unwrap();
    }
    let mut dice = Dice::new(seed);
    let nodes: Vec<_> = design.value()["nodes"].as_object().unwrap().keys().cloned().collect();
    let with_fault = |_| {
        let mut changed = design.clone();
        let faults = intervention::faults(&dice.pick(&nodes), 1.0);
        changed.intervene(dice.pick(&faults).fault);
        changed
    };
    let designs: Vec<_> = (0..4).map(with_fault).chain([design.clone()]).collect();
    designs.iter().filter_map(|design| labs::plan(design).ok()).collect()
}

fn a_fork_equals_the_whole_run(sample: Sample) {
    let count_saved_events = |seed: u64| {
        let (recordings, mut events) = (Recordings::default(), 0);
        for (index, plan) in variants(seed).iter().enumerate() {
            let expected = runner::record(plan, 3, Level::Totals);
            assert_same(&recordings.record(plan, 3), &expected, &format!("{seed}, run {index}"));
            events += expected.events;
        }
        events - recordings.effort().events
    };
    let saved: u64 = sample.campaign(1..=240).into_par_iter().map(count_saved_events).sum();
    assert!(saved > 1000, "forks have saved only {saved} events");
}

property_test!(a_fork_equals_the_whole_run);
