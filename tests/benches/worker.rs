//! Speed of the engine in a browser's worker: what `core/benches/engine.rs` measures natively.
#![cfg(target_arch = "wasm32")]

#[path = "../../core/benches/kernel/mod.rs"]
mod kernel;

use std::hint::black_box;
use std::sync::Arc;

use kernel::Kernel;
use netsplit_base::random::Seed;
use netsplit_engine::plan::Plan;
use netsplit_engine::recording::{Level, Recording};
use netsplit_engine::simulation::Simulation;
use netsplit_labs::presets;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use wasm_bindgen_test::{Criterion, wasm_bindgen_bench, wasm_bindgen_test_configure};

wasm_bindgen_test_configure!(run_in_dedicated_worker);

const LABS: [&str; 3] = ["start", "layered-architecture", "load-balancing"];

#[wasm_bindgen_bench]
fn kernel_mm8(criterion: &mut Criterion) {
    const EVENTS: u32 = 1_000_000;
    criterion.bench_function("kernel alone, 1,000,000 events", |bencher| {
        bencher.iter(|| Kernel::new().run(black_box(EVENTS)));
    });
}

#[wasm_bindgen_bench]
fn engine_busy(criterion: &mut Criterion) {
    let busy = include_str!("../../core/benches/busy.json");
    engine(criterion, "busy", &Document::parse(busy).expect("a scenario"));
}

#[wasm_bindgen_bench]
fn engine_labs(criterion: &mut Criterion) {
    for lab in LABS {
        let preset = presets::find(lab).expect("a lab");
        engine(criterion, lab, &preset.document());
    }
}

#[wasm_bindgen_bench]
fn engine_broker(criterion: &mut Criterion) {
    const EVENTS: u64 = 500_000;
    let document = Document::parse(include_str!("../../core/benches/events.json"));
    let plan = runner::plan(&document.expect("a scenario"));
    let plan = Arc::new(plan.expect("it is fine"));
    criterion.bench_function("broker, 500,000 events", |bencher| {
        bencher.iter(|| {
            let simulation = Simulation::at_level(Arc::clone(&plan), Seed(1), Level::Sample(1_000));
            assert_eq!(simulation.with_budget(EVENTS).run().events, EVENTS);
        });
    });
}

fn engine(criterion: &mut Criterion, name: &str, document: &Document) {
    let plan = Arc::new(runner::plan(document).expect("it is fine"));
    let events = record(&plan).events;
    criterion.bench_function(&format!("{name}, {events} events"), |bencher| {
        bencher.iter(|| record(black_box(&plan)));
    });
}

fn record(plan: &Arc<Plan>) -> Recording {
    Simulation::new(Arc::clone(plan), Seed(1)).run()
}
