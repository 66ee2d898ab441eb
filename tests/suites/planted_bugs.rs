//! Every safety verdict fails when its guarantee is broken.
//!
//! Most verdicts are broken by a design mistake in the `failing_designs` suite. No setting can break the rest, such as Raft's
//! election safety, so this suite plants a bug in the recording of a passing run.

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::observer::EvaluationContext;
use netsplit_engine::recording::Recording;
use netsplit_engine::vocabulary::{Observed, Verb};
use netsplit_labs::presets;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::{editing, evaluation};
use netsplit_tests::labs;
use serde_json::json;

/// A verdict ID, a lab, an optional value for the lab's `model` control, and a function that corrupts the recording.
type PlantedBug = (&'static str, &'static str, Option<&'static str>, fn(&mut Recording));

pub(crate) const BUGS: [PlantedBug; 9] = [
    ("election-safety", "raft-election", None, reuse_terms),
    ("log-matching", "raft-election", None, corrupt_entries),
    ("one-value", "paxos", None, reuse_slots),
    ("one-shard-a-key", "partitioning", None, collapse_keys),
    ("bounded-staleness", "consistency-spectrum", Some("bounded staleness"), reset_late_reads),
    ("causal-reads", "consistency-spectrum", Some("causal"), reset_late_reads),
    ("breaker-legal", "circuit-breaker", None, drop_breaker_opening),
    ("conservation", "start", None, |run| {
        run.operations[0].endings = 2;
    }),
    ("littles-law", "start", None, |run| run.nodes[0].area += 1),
];

fn reuse_terms(run: &mut Recording) {
    for observation in &mut run.observations {
        if let Observed::Became { term, .. } = &mut observation.what {
            *term = 1;
        }
    }
}

fn corrupt_entries(run: &mut Recording) {
    for observation in &mut run.observations {
        if let Observed::Appended { key, .. } = &mut observation.what {
            *key += observation.process;
        }
    }
}

fn reuse_slots(run: &mut Recording) {
    for observation in &mut run.observations {
        if let Observed::Decree { decree, .. } = &mut observation.what {
            *decree = (*decree).min(1);
        }
    }
}

/// Rewrites all store calls to key 0, so that every shard appears to own the same key.
fn collapse_keys(run: &mut Recording) {
    for call in &mut run.store_calls {
        call.key = 0;
    }
}

/// In the second half of the run, reads return the initial value.
fn reset_late_reads(run: &mut Recording) {
    let middle = run.end.0 / 2;
    for call in &mut run.store_calls {
        if call.kind == Verb::Read && call.invoked.0 > middle {
            call.value = 0;
        }
    }
    for request in &mut run.operations {
        if request.kind == Verb::Read && request.arrived.0 > middle {
            request.value = 0;
        }
    }
}

fn drop_breaker_opening(run: &mut Recording) {
    let mut observations = run.observations.iter();
    let first_transition =
        observations.position(|observation| matches!(observation.what, Observed::Breaker { .. }));
    run.observations.remove(first_transition.expect("the breaker opens"));
}

fn lab_with_slo(lab: &str, verdict: &str) -> Document {
    let mut document = presets::named(lab).expect("a lab").document();
    let slos = json!([{ "want": verdict }]);
    document.set("objectives", slos).expect("a path");
    document
}

fn check_verdict(document: &Document, recording: &Recording, verdict: &str) -> CheckOutcome {
    let plan = labs::plan(document).expect("a lab");
    evaluation::check(&EvaluationContext::new(&plan, recording), &|id| id == verdict)[0].holds
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_planted_bug_fails_its_verdict() {
    let mut undetected_bugs = Vec::new();
    for (verdict, lab, model, plant) in BUGS {
        let mut document = lab_with_slo(lab, verdict);
        if let Some(model) = model {
            editing::apply(&mut document, "model", model).expect("a control");
        }
        let mut recording = labs::record(&document, 1);
        let before = check_verdict(&document, &recording, verdict);
        plant(&mut recording);
        let outcomes = [before, check_verdict(&document, &recording, verdict)];
        undetected_bugs.extend(
            (outcomes != [CheckOutcome::Yes, CheckOutcome::No]).then_some((verdict, outcomes)),
        );
    }
    assert!(undetected_bugs.is_empty(), "{undetected_bugs:?}");
}
