//! Tests that the Kubernetes importer accounts for the defaults, labels and metrics that a cluster adds to manifests.

use netsplit_interop::system_import::Importer;
use serde_json::{Value, json};

fn resource(kind: &str, name: &str, spec: &Value) -> Value {
    json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": name }, "spec": spec })
}

fn stateful_set(name: &str, pod: &Value) -> Value {
    resource("StatefulSet", name, &json!({ "replicas": 2, "template": { "spec": pod } }))
}

fn container(name: &str, request: Option<&str>) -> Value {
    json!({ "name": name, "image": name, "resources": { "requests": { "cpu": request } } })
}

fn simple_workload(name: &str) -> Value {
    stateful_set(name, &json!({ "containers": [container(name, None)] }))
}

fn autoscaler(metric: &Value) -> Value {
    let spec = json!({ "scaleTargetRef": { "kind": "StatefulSet", "name": "app" }, "maxReplicas": 9, "metrics": [metric] });
    resource("HorizontalPodAutoscaler", "app", &spec)
}

/// Imports `resources` and returns the scenario's nodes and the import notes.
fn import_resources(resources: &[&Value]) -> (Value, String) {
    let mut importer = Importer::default();
    importer.add("file", json!(resources).to_string().as_bytes()).expect("a manifest");
    let model = importer.finish().expect("a model");
    (model.document.value()["nodes"].clone(), model.report.notes.join("\n"))
}

/// The autoscaler targets 50 % CPU utilisation, and the main container requests 100 millicores.
#[test]
fn utilisation_counts_the_requests_of_all_running_containers() {
    for (sidecar, default, metric_container, expected) in [
        (Some("300m"), None, None, Some("200%")),
        (None, None, None, None),
        (None, Some("500m"), None, Some("300%")),
        (None, None, Some("app"), Some("50%")),
        (Some("300m"), None, Some("missing"), None),
    ] {
        let mut sidecar = container("proxy", sidecar);
        sidecar["restartPolicy"] = json!("Always");
        let pod = json!({ "containers": [container("app", Some("100m"))], "initContainers": [container("setup", None), sidecar] });
        let limit_range =
            json!({ "limits": [{ "type": "Container", "default": { "cpu": default } }] });
        let source = metric_container.map_or("resource", |_| "containerResource");
        let metric = json!({ source: { "name": "cpu", "container": metric_container, "target": { "averageUtilization": 50 } } });
        let (nodes, notes) = import_resources(&[
            &stateful_set("app", &pod),
            &autoscaler(&metric),
            &resource("LimitRange", "cpu", &limit_range),
        ]);
        assert_eq!(nodes["app"]["autoscale"]["target"].as_str(), expected);
        assert_eq!(nodes["app"]["cpu"]["limit"].is_number(), default.is_some());
        assert_eq!(notes.contains("cannot scale"), expected.is_none(), "{notes}");
    }
}

#[test]
fn a_service_may_select_an_existing_pod_by_name() {
    for (pod, exists) in [("app-1", true), ("app-2", false), ("web-0", false)] {
        let spec = json!({ "selector": { "statefulset.kubernetes.io/pod-name": pod } });
        let (_, notes) =
            import_resources(&[&simple_workload("app"), &resource("Service", "one", &spec)]);
        assert_eq!(notes.contains("selects no workload"), !exists, "{pod}");
    }
}

#[test]
fn a_helm_test_is_not_a_node() {
    let mut test_pod =
        resource("Pod", "check", &json!({ "containers": [container("wget", None)] }));
    test_pod["metadata"]["annotations"] = json!({ "helm.sh/hook": "test-success" });
    let (nodes, notes) = import_resources(&[&simple_workload("app"), &test_pod]);
    assert!(nodes["check"].is_null() && notes.contains("Helm tests"));
}

#[test]
fn an_exec_probe_takes_a_thread_only_if_it_sends_a_request() {
    for (command, check) in [("cat /tmp/up", Some("tcp")), ("curl localhost", None)] {
        let mut main_container = container("app", None);
        main_container["livenessProbe"] = json!({ "exec": { "command": ["sh", "-c", command] } });
        main_container["lifecycle"] = json!({ "preStop": { "sleep": { "seconds": 45 } } });
        let app =
            &import_resources(&[&stateful_set("app", &json!({ "containers": [main_container] }))])
                .0["app"];
        assert_eq!(app["liveness"]["check"].as_str(), check);
        assert_eq!(app["shutdown"], json!({ "grace": "30s", "delay": "45s" }));
        assert_eq!([&app["remove_exited"], &app["startup"]["probe"]], [true, false]);
    }
}

#[test]
fn a_lag_metric_subscribes_the_workload_to_the_broker() {
    let metric = json!({ "external": { "metric": { "name": "kafka_consumergroup_lag" }, "target": { "averageValue": "2k" } } });
    let keda = json!({
        "scaleTargetRef": { "kind": "StatefulSet", "name": "app" },
        "triggers": [{ "type": "kafka", "metadata": { "lagThreshold": "2000" } }]
    });
    for scaler in [autoscaler(&metric), resource("ScaledObject", "app", &keda)] {
        let (nodes, notes) =
            import_resources(&[&simple_workload("app"), &simple_workload("kafka"), &scaler]);
        assert_eq!(nodes["app"]["autoscale"]["lag"], 2000, "{notes}");
        assert_eq!(nodes["kafka"]["topics"]["kafka"]["to"], json!(["app"]));
        let (_, notes) = import_resources(&[&simple_workload("app"), &scaler]);
        assert!(
            notes.contains("consume no simulated topic") && !notes.contains("Mistake"),
            "{notes}"
        );
    }
}

#[test]
fn only_a_deployment_replaces_a_pod_that_is_still_terminating() {
    for (kind, waits_for_exit) in
        [("StatefulSet", true), ("DaemonSet", true), ("Deployment", false)]
    {
        let mut app = simple_workload("app");
        app["kind"] = json!(kind);
        let (nodes, _) = import_resources(&[&app]);
        assert_eq!(nodes["app"]["rollout"]["wait_for_exit"] == true, waits_for_exit, "{kind}");
    }
}
