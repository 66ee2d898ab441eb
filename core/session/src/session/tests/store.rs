//! Tests of the store of runs: its keys and its memory limits.

use netsplit_scenario::scenario::Document;

use super::*;
use netsplit_scenario::runner;

fn plan(store: &RunStore, rate: &str) -> PlannedRun {
    store.plan(&Document::parse(&scenario_with_rate(rate)).unwrap(), 0).unwrap()
}

fn seeds_with(store: &RunStore, run: &PlannedRun, detail: Detail) -> Vec<u32> {
    (0..1000).filter(|seed| store.peek(&run.with_seed(*seed).key, detail).is_some()).collect()
}

#[test]
fn large_recordings_are_evicted_first_but_never_the_pinned_one() {
    let mut store = RunStore::default();
    let run = plan(&store, "100000/s");
    store.pin(&run.key);
    let recorded = store.complete(&run, Detail::Recording).recorded.as_ref().unwrap();
    let recording = Arc::clone(&recorded.recording);
    let capacity = RunStore::MAX_RECORDING_BYTES / recording.memory();
    assert!((2..RunStore::MAX_RECORDINGS).contains(&capacity), "{capacity}");
    for seed in 1..=capacity as u32 {
        store.insert(&run.with_seed(seed), Arc::clone(&recording));
        store.complete(&run.with_seed(seed), Detail::Recording);
    }
    let expected: Vec<_> = (0..=capacity as u32).filter(|seed| *seed != 1).collect();
    assert_eq!(seeds_with(&store, &run, Detail::Recording), expected);
    assert!(store.peek(&run.with_seed(1).key, Detail::Summary).is_some());
}

#[test]
fn the_least_recently_used_results_are_evicted() {
    let mut store = RunStore::default();
    let run = plan(&store, "1/s");
    for seed in 1..=600 {
        store.complete(&run.with_seed(seed), Detail::Answers);
        store.complete(&run, Detail::Answers);
    }
    let kept = seeds_with(&store, &run, Detail::Answers);
    assert!(kept.len() < 500 && kept[0] == 0 && kept[1] > 100 && kept.contains(&600), "{kept:?}");
    assert_eq!(store.effort().simulations, 601);
}

#[test]
fn a_run_has_the_same_summary_without_its_trace() {
    for lab in ["quorum", "raft-election", "saga-orchestration"] {
        let document = netsplit_labs::presets::named(lab).unwrap().document();
        let [untraced, traced] = [Detail::Summary, Detail::Recording].map(|detail| {
            let mut store = RunStore::default();
            let run = store.plan(&document, 1).unwrap();
            format!("{:?}", store.complete(&run, detail).summary)
        });
        assert_eq!(untraced, traced, "{lab}");
    }
}

#[test]
fn a_recording_is_shared_if_stored_and_otherwise_leaves_the_store_alone() {
    let [stored, other] =
        ["5/s", "6/s"].map(|rate| Document::parse(&scenario_with_rate(rate)).unwrap());
    let mut store = RunStore::default();
    let run = plan(&store, "5/s");
    let recorded = store.complete(&run, Detail::Recording).recorded.as_ref().unwrap();
    let recording = Arc::clone(&recorded.recording);
    let unfinished = run.with_seed(1);
    store.advance(&unfinished, Detail::Recording, 1);

    assert!(Arc::ptr_eq(&store.recording(&stored, 0).unwrap().1, &recording));
    let expected = runner::run(&other, 0).unwrap().recording.digest();
    assert_eq!(store.recording(&other, 0).unwrap().1.digest(), expected);
    assert!(store.simulation(&unfinished.key).is_some());
}

#[test]
fn a_hit_needs_the_same_scenario_seed_cursor_and_figure() {
    let mut session = Session::new();
    let mut is_hit = |rate, seed, at, figure: &str| {
        let hits = session.counters().hits;
        let scenario = ScenarioText { json: scenario_with_rate(rate).into(), is_lab: false };
        session.receive(Message::Run(RunRequest {
            run: 1,
            scenario,
            seed,
            view: view(at, figure),
        }));
        while !matches!(next_response(&mut session), Response::Ran { .. }) {}
        session.counters().hits > hits
    };
    assert!(!is_hit("5/s", 1, 0.0, ""));
    assert!(!is_hit("6/s", 1, 0.0, ""));
    assert!(!is_hit("5/s", 2, 0.0, ""));
    assert!(is_hit("5/s", 1, 0.0, ""));
    assert!(!is_hit("5/s", 1, 1.0, ""));
    assert!(!is_hit("5/s", 1, 1.0, "queue"));
    assert_eq!(session.store.effort().simulations, 3, "another view needs no simulation");
}
