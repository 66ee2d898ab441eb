//! Changes of a design that repair nothing.

use serde_json::{Value, json};

/// Each client, with the node that it calls.
fn entries(design: &Value) -> Vec<(String, String)> {
    let workloads = design["workload"].as_object().into_iter().flatten();
    let entry = |workload: &Value| workload["to"].as_str().expect("a node").to_owned();
    workloads.map(|(client, workload)| (client.clone(), entry(workload))).collect()
}

fn add_fault(design: &mut Value, fault: Value) {
    match &mut design["faults"] {
        Value::Array(faults) => faults.push(fault),
        faults => *faults = json!([fault]),
    }
}

/// Puts a service beside each client, which takes over its call and the policies of that call.
pub(super) fn with_pass_through(mut design: Value) -> Value {
    for (client, entry) in entries(&design) {
        let proxy = format!("{client}-proxy");
        let mut node = design["nodes"][&client].clone();
        node["kind"] = json!("service");
        node["threads"] = json!(1000);
        node["handlers"] = json!({ "any": [{ "call": entry }] });
        design["nodes"][&proxy] = node;
        design["workload"][&client]["to"] = json!(proxy);
        let calls = design.get_mut("calls").and_then(Value::as_object_mut);
        if let Some(policies) = calls.and_then(|calls| calls.remove(&format!("{client}->{entry}")))
        {
            design["calls"][format!("{proxy}->{entry}")] = policies;
        }
    }
    design
}

/// Gives the first service of each client a backup replica that is down. A client that calls no service gets a pass-through service first.
pub(super) fn with_idle_replica(mut design: Value) -> Value {
    if entries(&design).iter().any(|(_, entry)| design["nodes"][entry]["kind"] != "service") {
        design = with_pass_through(design);
    }
    let nodes = design["nodes"].clone();
    for (client, entry) in entries(&design) {
        let replicas = nodes[&entry]["replicas"].as_u64().unwrap_or(1) + 1;
        design["nodes"][&entry]["replicas"] = json!(replicas);
        design["calls"][format!("{client}->{entry}")]["backups"] = json!(1);
        let target = format!("{entry}/{replicas}");
        add_fault(&mut design, json!({ "fault": "crash", "target": target, "at": "0s" }));
    }
    design
}

/// Lets every request also call an optional service, which crashes after a second.
pub(super) fn with_failing_call(design: Value) -> Value {
    let mut design = with_pass_through(design);
    design["nodes"]["unrelated"] =
        json!({ "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } });
    for (_, proxy) in entries(&design) {
        let steps = design["nodes"][&proxy]["handlers"]["any"].as_array_mut().expect("steps");
        steps.push(json!({ "call": "unrelated" }));
        design["calls"][format!("{proxy}->unrelated")] = json!({ "fallback": "static" });
    }
    add_fault(&mut design, json!({ "fault": "crash", "target": "unrelated", "at": "1s" }));
    design
}

/// Makes the run ten times as long.
pub(super) fn with_longer_run(mut design: Value) -> Value {
    let seconds = design["duration"].as_str().and_then(|text| text.strip_suffix('s'));
    let seconds: u32 = seconds.and_then(|text| text.parse().ok()).expect("whole seconds");
    design["duration"] = json!(format!("{}s", 10 * seconds));
    design
}
