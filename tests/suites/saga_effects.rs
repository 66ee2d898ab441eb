//! The saga check on seeded sagas whose truth is known, because each is built with a planted bug or without one.
//!
//! A saga has lookups, notifications, transactions and charges at providers. With `effects` on every service, the verdict must be the truth.
//! Without them it may be inconclusive, but never wrong.

use netsplit_base::summary::CheckOutcome;
use netsplit_formats::input::yaml;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use crate::sample::{Sample, property_test};

#[derive(Clone, Copy, PartialEq, Debug)]
enum Bug {
    ForgottenRefund,
    SkippedRefund,
    SwallowedRefund,
    DoubledRefund,
    DoubledCharge,
    RejectionAfterCharge,
}

const BUGS: [Bug; 6] = [
    Bug::ForgottenRefund,
    Bug::SkippedRefund,
    Bug::SwallowedRefund,
    Bug::DoubledRefund,
    Bug::DoubledCharge,
    Bug::RejectionAfterCharge,
];

const PROVIDERS: [&str; 2] = ["cards", "wallets"];

fn service(handlers: &Value) -> Value {
    json!({ "kind": "service", "threads": 64, "handlers": handlers })
}

/// The calls of a step's action and compensation to its provider.
fn payment(provider: &str, bug: Option<Bug>) -> [Vec<Value>; 2] {
    let [charge, refund] =
        ["charge", "refund"].map(|name| json!({ "call": provider, "endpoint": name }));
    let sometimes =
        json!({ "branch": [{ "weight": 1, "do": [refund] }, { "weight": 1, "do": [] }] });
    let swallowed = json!({ "try": [{ "fail": { "500": "50%" } }, refund], "else": [] });
    match bug {
        None => [vec![charge], vec![refund]],
        Some(Bug::ForgottenRefund) => [vec![charge], vec![]],
        Some(Bug::SkippedRefund) => [vec![charge], vec![sometimes]],
        Some(Bug::SwallowedRefund) => [vec![charge], vec![swallowed]],
        Some(Bug::DoubledRefund) => [vec![charge], vec![refund.clone(), refund]],
        Some(Bug::DoubledCharge) => [vec![charge.clone(), charge], vec![refund]],
        Some(Bug::RejectionAfterCharge) => {
            [vec![charge, json!({ "fail": { "400": "40%" } })], vec![refund]]
        }
    }
}

/// The handlers of a step's service. Only `bug` makes them wrong.
fn step_handlers(dice: &mut Dice, bug: Option<Bug>) -> Value {
    let provider = dice.pick(&PROVIDERS);
    let (mut action, mut undo) = (Vec::new(), Vec::new());
    let lookups = [json!({ "call": "rates" }), json!({ "call": provider, "endpoint": "quote" })];
    let notification = json!({ "async": ["mail"] });
    for steps in [&mut action, &mut undo] {
        steps.extend(lookups.iter().filter(|_| dice.chance(0.3)).cloned());
        steps.extend(dice.chance(0.2).then(|| notification.clone()));
    }
    // Without a refund, the rule would take the compensation's quote for the undo of the charge.
    if bug == Some(Bug::ForgottenRefund) && !action.contains(&lookups[1]) {
        undo.retain(|step| *step != lookups[1]);
    }
    // A rejection before the first effect leaves nothing to undo.
    action.extend(dice.chance(0.3).then(|| json!({ "fail": { "400": "10%" } })));
    if bug.is_some() || dice.chance(0.7) {
        let [charges, refunds] = payment(provider, bug);
        action.extend(charges);
        undo.extend(refunds);
    }
    if dice.chance(0.5) {
        action.push(json!({ "transaction": "take", "at": "db" }));
        undo.push(json!({ "transaction": "give", "at": "db" }));
    }
    for steps in [&mut action, &mut undo] {
        steps.extend(dice.chance(0.2).then(|| notification.clone()));
        steps.push(json!({ "work": "1ms" }));
    }
    json!({ "run": action, "undo": undo })
}

fn generate(seed: u32, bug: Option<Bug>) -> Value {
    let mut dice = Dice::new(seed.into());
    let wait = json!({ "wait": "exp(10ms)" });
    let mut nodes = json!({
        "users": { "kind": "client" },
        "rates": service(&json!({ "any": [wait] })),
        "mail": service(&json!({ "any": [wait, { "fail": { "500": "20%" } }] })),
        "ship": service(&json!({ "any": [{ "fail": { "400": "50%" } }] })),
        "db": { "kind": "database", "values": { "n": 0 }, "transactions": {
            "take": [{ "write": { "n": "n - 1" } }], "give": [{ "write": { "n": "n + 1" } }],
        } },
    });
    for provider in PROVIDERS {
        let charge = json!([{ "fail": { "500": dice.pick(&["0%", "10%"]) } }, wait]);
        nodes[provider] = service(&json!({ "quote": [wait], "charge": charge, "refund": [wait] }));
    }
    let step_count = dice.between(1, 3);
    let faulty_step = dice.between(1, step_count);
    let mut steps = Vec::from_iter(dice.chance(0.2).then(|| json!({ "call": "rates" })));
    for step in 1..=step_count {
        let mut callee = format!("step{step}");
        nodes[&callee] = service(&step_handlers(&mut dice, bug.filter(|_| step == faulty_step)));
        if dice.chance(0.2) {
            nodes[format!("lb{step}")] = json!({ "kind": "balancer", "to": callee });
            callee = format!("lb{step}");
        }
        steps.push(json!({ "call": callee, "endpoint": "run", "compensate": callee, "compensate_endpoint": "undo" }));
    }
    steps.push(json!({ "call": "ship" }));
    nodes["order"] = json!({ "kind": "orchestrator", "steps": steps });
    json!({
        "v": 1, "duration": "10s", "warm_up": "0s", "cool_down": "4s", "nodes": nodes,
        "workload": { "users": { "loop": "open", "to": "order", "rate": "10/s", "mix": { "reads": "0%" } } },
    })
}

fn with_declarations(mut scenario: Value) -> Value {
    for name in ["rates", "mail"] {
        scenario["nodes"][name]["effects"] = json!({});
    }
    for name in PROVIDERS {
        scenario["nodes"][name]["effects"] = json!({ "charge": "refund" });
    }
    scenario
}

fn verdict(scenario: &Value, seed: u32) -> (CheckOutcome, String) {
    let summary = labs::run(&labs::document(scenario.clone()), seed).summary;
    let verdict = summary.verdicts.into_iter().find(|verdict| verdict.id == "all-or-compensated");
    verdict.map(|verdict| (verdict.holds, verdict.says)).expect("a saga has this verdict")
}

/// Adds each line that an inconclusive verdict advises, and checks that the scenario accepts it and that the doubt is gone.
fn check_advice(scenario: &Value, says: &str, seed: u32) {
    let code: Vec<_> = says.split('`').skip(1).step_by(2).collect();
    let [lookup, path, ref others @ ..] = code[..] else { panic!("seed {seed}: {says}") };
    let node = path.strip_prefix("nodes.").expect("a node");
    for line in others.iter().chain([&lookup]) {
        let mut advised = scenario.clone();
        advised["nodes"][node]["effects"] = yaml::read(line).expect("YAML")[0]["effects"].clone();
        let (_, then) = verdict(&advised, seed);
        assert!(!then.contains(&format!("`{path}`")), "seed {seed}, {line}: {then}");
    }
}

#[test]
fn the_advised_line_is_valid_whatever_the_handlers() {
    let work = json!([{ "work": "1ms" }]);
    for handlers in [
        json!({ "any": work }),
        json!({ "write": work, "read": work }),
        json!({ "buy": work }),
        json!({ "read": work }),
        json!({ "any": [{ "read": "limits" }] }),
    ] {
        let scenario = json!({
            "v": 1, "duration": "6s", "cool_down": "2s",
            "requests": { "buy": { "operation": "write" } },
            "nodes": {
                "users": { "kind": "client" },
                "order": { "kind": "orchestrator", "steps": [{ "call": "points" }, { "call": "ship" }] },
                "points": { "kind": "service", "external": true, "handlers": handlers },
                "limits": { "kind": "store" },
                "ship": service(&json!({ "any": [{ "fail": { "400": "50%" } }] })),
            },
            "workload": { "users": { "loop": "open", "to": "order", "rate": "10/s", "mix": { "requests": ["buy"] } } },
        });
        let (outcome, says) = verdict(&scenario, 1);
        assert_eq!(outcome, CheckOutcome::Undecided, "{handlers}: {says}");
        check_advice(&scenario, &says, 1);
    }
}

/// Checks one saga, and returns its truth and its verdict without declarations.
fn check(seed: u32) -> (CheckOutcome, CheckOutcome) {
    let bug = BUGS.get(seed as usize % (2 * BUGS.len())).copied();
    let truth = if bug.is_some() { CheckOutcome::No } else { CheckOutcome::Yes };
    let scenario = generate(seed, bug);
    let (inferred, says) = verdict(&scenario, seed);
    let asks = inferred == CheckOutcome::Undecided && says.contains("add `effects: {}` to `nodes.");
    assert!(inferred == truth || asks, "seed {seed}, {bug:?}: {says}\n{scenario}");
    if asks {
        check_advice(&scenario, &says, seed);
    }
    let scenario = with_declarations(scenario);
    let (declared, says) = verdict(&scenario, seed);
    assert_eq!(declared, truth, "seed {seed}, {bug:?}: {says}\n{scenario}");
    (truth, inferred)
}

fn the_saga_check_never_contradicts_the_truth(sample: Sample) {
    let seeds = sample.campaign(1..=netsplit_tests::seeds(10).max(10) * 24);
    let results: Vec<_> = seeds.into_par_iter().map(check).collect();
    if sample.is_whole_campaign() {
        for truth in [CheckOutcome::Yes, CheckOutcome::No] {
            let decided = results.iter().filter(|result| **result == (truth, truth)).count();
            println!("{truth:?}: {decided} of {} are decided without `effects`", results.len() / 2);
            assert!(decided * 10 >= results.len(), "too few sagas are decided without `effects`");
        }
    }
}
property_test!(the_saga_check_never_contradicts_the_truth);
