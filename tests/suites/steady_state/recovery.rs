//! Results return to normal after any short fault.

use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

use super::designs::{self, Design};
use super::{ScenarioPair, assert_same_steady_state};
use crate::sample::{Sample, property_test};

const FAULT_KIND_COUNT: usize = 18;

fn faults_of_each_kind(target: &str, duration: &str) -> [(&'static str, Value); FAULT_KIND_COUNT] {
    let mut faults = [
        ("crash", json!({ "fault": "crash", "target": target })),
        ("host loss", json!({ "fault": "crash", "target": target, "scope": "host" })),
        ("pause", json!({ "fault": "pause", "target": target })),
        ("slowdown", json!({ "fault": "slow", "target": target, "factor": 100 })),
        ("errors", json!({ "fault": "errors", "target": target, "share": "90%" })),
        (
            "outages",
            json!({ "fault": "outages", "target": target, "mttf": "300ms", "mttr": "200ms" }),
        ),
        ("partition", json!({ "fault": "cut", "from": [target] })),
        ("one-way partition", json!({ "fault": "cut", "from": [target], "one_way": true })),
        ("latency", json!({ "fault": "latency", "from": [target], "add": "700ms" })),
        ("packet loss", json!({ "fault": "loss", "from": [target], "share": "60%" })),
        ("clock ahead", json!({ "fault": "clock", "target": target, "offset": "1h" })),
        (
            "clock behind",
            json!({ "fault": "clock", "target": target, "offset": "1h", "behind": true }),
        ),
        ("clock fast", json!({ "fault": "clock", "target": target, "rate": 5 })),
        ("clock slow", json!({ "fault": "clock", "target": target, "rate": 0.2 })),
        ("restart", json!({ "fault": "restart", "target": target, "boot": duration })),
        ("rollout", json!({ "fault": "rollout", "target": target, "boot": "500ms" })),
        ("empty disk", json!({ "fault": "crash", "target": target, "wipe_disk": true })),
        ("slow disk", json!({ "fault": "slow", "target": target, "factor": 100, "disk": true })),
    ];
    for (_, fault) in faults.iter_mut().filter(|(_, fault)| fault["boot"].is_null()) {
        fault["lasts"] = json!(duration);
    }
    faults
}

/// Builds a case with a fault on a random node, instance or leader. Half the designs that test a node also get a random policy on a random call.
fn recovery_case(
    design: &Design,
    policies: &[(String, Value)],
    kind: usize,
    seed: u32,
) -> Option<ScenarioPair> {
    let mut rng = Dice::new(u64::from(seed));
    let with_random_policy = (design.path_under_test.starts_with("nodes") && rng.chance(0.5))
        .then(|| design.with_policy(&rng.pick(&design.route_names()), &rng.pick(policies)));
    let design = with_random_policy.flatten().unwrap_or_else(|| design.clone());
    let plan = labs::plan(&design.document).expect("a valid scenario");
    // A leaked permit or lost replica shows up only during a later fault. That fault's effect depends on timer phases, so such cases use five seeds.
    let (reference, seed_count) =
        if rng.chance(0.4) { (design.under_faults(), 5) } else { (design.document.clone(), 1) };
    let nodes = &plan.shape.topology.nodes;
    let node_under_test =
        nodes.iter().find(|node| node.name == design.node_under_test()).expect("a node");
    // Try up to ten targets, because some faults are invalid for some targets.
    (0..10).find_map(|_| {
        let node = if rng.chance(0.4) { node_under_test.clone() } else { rng.pick(nodes) };
        let process = &plan.shape.topology.processes
            [rng.pick(&node.processes().collect::<Vec<_>>()) as usize];
        let target =
            rng.pick(&[node.name.clone(), process.name.clone(), format!("leader:{}", node.name)]);
        let (name, mut fault) =
            faults_of_each_kind(&target, &format!("{}ms", rng.between(200, 3000)))[kind].clone();
        fault["at"] = json!(format!("{}ms", rng.between(0, 4000)));
        let mut disturbed = reference.clone();
        disturbed.intervene(fault);
        labs::plan(&disturbed).is_ok().then(|| ScenarioPair {
            name: format!(
                "{}: {name} at {target}{}",
                design.name,
                if seed_count > 1 { " before further faults" } else { "" }
            ),
            disturbed,
            reference: reference.clone(),
            without_set_fault: None,
            seeds: seed..seed + seed_count,
        })
    })
}

fn results_return_to_normal_after_a_short_fault(sample: Sample) {
    let designs = designs::sampled_designs(sample);
    let policies = designs::call_policies();
    let pairs =
        designs.iter().flat_map(|design| (0..FAULT_KIND_COUNT).map(move |kind| (design, kind)));
    let seeded_pairs = pairs.flat_map(|pair| {
        super::case_seeds(&format!("{} {}", pair.1, pair.0.name)).map(move |seed| (pair, seed))
    });
    let cases = sample.campaign(seeded_pairs).into_par_iter();
    assert_same_steady_state(
        cases.filter_map(|((design, kind), seed)| recovery_case(design, &policies, kind, seed)),
    );
}
property_test!(results_return_to_normal_after_a_short_fault);
