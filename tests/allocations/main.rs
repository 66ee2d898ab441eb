//! Allocations of a run, counted by a counting allocator.
#![cfg(not(target_arch = "wasm32"))]

use std::sync::Arc;

use netsplit_base::random::Seed;
use netsplit_engine::simulation::{Progress, Simulation};
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;

/// 1000 requests a second to two servers with queues.
const BUSY_SCENARIO: &str = include_str!("../../core/benches/busy.json");

fn busy_simulation() -> Simulation {
    let document = Document::parse(BUSY_SCENARIO).expect("a scenario");
    let plan = runner::plan(&document).expect("it is fine");
    Simulation::new(Arc::new(plan), Seed(1))
}

/// Once queues and tables have grown to their size, an event allocates nothing, and room for the recording is made before
/// the run. The exception is a queue that is longer than ever before.
#[test]
fn events_allocate_nothing() {
    const EVENTS: u32 = 400_000;
    let mut simulation = busy_simulation();
    assert_eq!(simulation.advance(EVENTS), Progress::Running);
    let allocations = allocation_counter::measure(|| {
        assert_eq!(simulation.advance(EVENTS), Progress::Running);
    });
    assert!(
        allocations.count_total < 4,
        "{} allocations in {EVENTS} events",
        allocations.count_total
    );
}
