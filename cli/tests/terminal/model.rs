//! `model`, on recordings and manifests of real systems.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::harness::{netsplit, run_with_stdin};

/// Runs `netsplit model` on files from the shared test data, and returns the scenario and the fit report.
fn run_model(files: &[&str]) -> (String, Value) {
    let path = |file: &&str| crate::shared_data::path(&format!("systems/{file}"));
    let paths: Vec<_> = files.iter().map(path).collect();
    let mut arguments = vec!["model", "--json"];
    arguments.extend(paths.iter().map(|path| path.to_str().expect("a UTF-8 path")));
    let output = netsplit(&arguments);
    assert_eq!(output.exit_code, 0, "{files:?}: {}", output.stderr);
    let report = serde_json::from_str(&output.stderr).expect("the report is JSON");
    (output.stdout, report)
}

fn sorted_strings(list: &Value) -> Vec<&str> {
    let items = list.as_array().into_iter().flatten();
    let mut items: Vec<_> = items.filter_map(Value::as_str).collect();
    items.sort_unstable();
    items
}

fn object_entries(map: &Value) -> BTreeMap<&str, &Value> {
    let entries = map.as_object().into_iter().flatten();
    entries.map(|(key, value)| (key.as_str(), value)).collect()
}

fn assert_manifest(file: &str, report: &Value, expected: &Value) {
    assert_eq!(sorted_strings(&report["addresses"]), sorted_strings(&expected["edges"]), "{file}");
    assert_eq!(
        sorted_strings(&report["unknown_addresses"]),
        sorted_strings(&expected["edges_to_unknown"]),
        "{file}"
    );
    assert!(
        object_entries(&report["edges"]).into_keys().eq(sorted_strings(&expected["edges"])),
        "{file}"
    );
    if let Some(services) = expected.get("services") {
        assert_eq!(&report["selectors"], services, "{file}");
    }
    let actual = object_entries(&report["workloads"]);
    let expected_workloads = object_entries(&expected["workloads"]);
    assert!(actual.keys().eq(expected_workloads.keys()), "{file}");
    for (name, workload) in expected_workloads {
        assert_eq!(actual[name]["replicas"], workload["replicas"], "{name}");
        let Some(containers) = workload.get("containers") else {
            continue;
        };
        assert_eq!(actual[name]["kind"], workload["kind"], "{name}");
        let millicores = |key: &str| {
            json!(actual[name][key].as_f64().map(|cores| (cores * 1000.0).round() as u64))
        };
        let matches_cpu = |container: &Value| {
            container["cpu_request_m"] == millicores("cpu_request")
                && container["cpu_limit_m"] == millicores("cpu_limit")
        };
        assert!(object_entries(containers).into_values().any(matches_cpu), "{name}");
    }
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_systems_have_the_expected_services_workloads_and_edges() {
    let expected = std::fs::read(crate::shared_data::path("systems/expected.json")).unwrap();
    let expected: Value = serde_json::from_slice(&expected).unwrap();
    assert!(object_entries(&expected).len() > 20);
    for (file, expected) in object_entries(&expected) {
        let (scenario, report) = run_model(&[file]);
        if expected.get("spans").is_some() {
            for key in ["services", "edges", "leaf_calls", "traces", "spans"] {
                assert_eq!(report[key], expected[key], "{key} of {file}");
            }
        } else {
            assert_manifest(file, &report, expected);
            let run = run_with_stdin(&["run", "-"], scenario.as_bytes());
            // Manifests without addresses leave their services unconnected.
            let exit_code = i32::from(run.stdout.contains("No call leads from a client"));
            assert_eq!(run.exit_code, exit_code, "{file}: {}{}", run.stdout, run.stderr);
        }
    }
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_manifests_keep_the_fit_to_the_traces() {
    for files in [
        &["bookinfo/traces.jaeger.json.gz", "bookinfo/app.k8s.yaml", "bookinfo/istio.k8s.yaml"][..],
        &["train-ticket/healthy.otlp.jsonl.gz", "train-ticket/app.k8s.yaml"],
    ] {
        let (_, traces_only) = run_model(&files[..1]);
        let (scenario, with_manifests) = run_model(files);
        assert!(scenario.contains("declared"), "{files:?}");
        for quantile in 0..2 {
            let latency = |report: &Value| {
                report["entries"][0]["quantiles"][quantile]["simulated"].as_f64().unwrap()
            };
            let ratio = latency(&with_manifests) / latency(&traces_only);
            assert!((0.9..1.1).contains(&ratio), "{files:?}: {ratio}");
        }
    }
}
