//! Tests that run small manifests through the importer.

use serde_json::{Value, json};

use crate::system_import::{Importer, Model};

const SHOP_MANIFESTS: &str = r#"
apiVersion: apps/v1
kind: Deployment
metadata: {name: web-v1, namespace: shop}
spec:
  replicas: 5
  strategy: {rollingUpdate: {maxSurge: 30%, maxUnavailable: 30%}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 20
      containers:
      - {name: istio-proxy, image: proxyv2, resources: {requests: {cpu: 10m}}}
      - name: main
        image: example/web:1
        resources: {requests: {cpu: 100m}, limits: {cpu: 0.2}}
        startupProbe: {httpGet: {port: 80}, failureThreshold: 30, timeoutSeconds: 2}
        readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}
        livenessProbe: {httpGet: {port: 80}, initialDelaySeconds: 9}
        lifecycle: {preStop: {exec: {command: [sh, -c, "sleep 5"]}}}
        envFrom: [{configMapRef: {name: settings}}]
        env: [{name: TOKEN, value: "hunter2:1234"}]
        args: ["--mail-url=http://mail:25/hunter2"]
---
apiVersion: v1
kind: List
items:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {DSN: "postgres://hunter2:hunter2@orders.shop.svc/x"}}
- {apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}}}
- {apiVersion: v1, kind: Service, metadata: {name: orders}, spec: {selector: {app: pg}}}
- {apiVersion: v1, kind: Service, metadata: {name: old}, spec: {selector: {app: old}}}
- apiVersion: apps/v1
  kind: StatefulSet
  metadata: {name: pg}
  spec: {template: {metadata: {labels: {app: pg}}, spec: {containers: [{name: pg, image: "postgres:16"}]}}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec:
  scaleTargetRef: {kind: Deployment, name: web-v1}
  minReplicas: 2
  maxReplicas: 8
  metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 60}}}]
  behavior: {scaleDown: {stabilizationWindowSeconds: 60, policies: [{type: Pods, value: 1, periodSeconds: 30}]}}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web}
spec: {hosts: [web], http: [{timeout: 3s, retries: {attempts: 0}, route: [{destination: {host: web}}]}]}
"#;

const COMPOSE: &str = r#"
services:
  web:
    build: .
    command: [
      "serve"
    ]
    environment: ["CACHE=${CACHE:-${FALLBACK:-sessions}}", "API_URL=http://api:${PORT}", "BROKERS=a.example.com:1,events:9092"]
    deploy:
      replicas: ${COUNT:-3}
      resources: {limits: {cpus: "0.5"}}
      update_config: {parallelism: 2, order: start-first}
    healthcheck: {test: [CMD, "true"], interval: 1m30s, timeout: 500ms}
  api: {image: example/api, environment: {WEB_HOST: web, DB_USER: sessions}}
  sessions: {image: "redis:7"}
  events: {image: apache/kafka}
  tracing: {image: jaegertracing/all-in-one}
"#;

pub(super) fn import(files: &[&str]) -> Result<Model, String> {
    let mut importer = Importer::default();
    for file in files {
        importer.add("file", file.as_bytes()).map_err(|issues| issues.to_string())?;
    }
    importer.finish().map_err(|issues| issues.to_string())
}

pub(super) fn node<'a>(model: &'a Model, name: &str) -> &'a Value {
    &model.document.value()["nodes"][name]
}

pub(super) fn assert_note(model: &Model, substring: &str) {
    let notes = &model.report.notes;
    assert!(notes.iter().any(|note| note.contains(substring)), "{substring}: {notes:#?}");
}

#[test]
fn a_deployment_gives_the_settings_of_a_service() {
    let model = import(&[SHOP_MANIFESTS]).unwrap();
    let behavior = json!({ "up": {}, "down": { "window": "60s", "pods": 1, "period": "30s" } });
    for (field, expected) in [
        ("replicas", json!(5)),
        ("cpu", json!({ "request": 0.1, "limit": 0.2 })),
        ("startup", json!({ "failures": 30 })),
        ("readiness", json!({ "check": "tcp", "period": "2s" })),
        ("liveness", json!({ "delay": "9s" })),
        ("shutdown", json!({ "delay": "5s", "grace": "20s" })),
        ("rollout", json!({ "strategy": "rolling", "max_surge": "30%", "max_unavailable": "30%" })),
        // The target is 60 % of both containers' requests (110m), which is 66 % of the main container's 100m.
        ("autoscale", json!({ "min": 2, "max": 8, "target": "66%", "behavior": behavior })),
    ] {
        assert_eq!(node(&model, "web-v1")[field], expected);
        assert_eq!(
            model.document.value()["provenance"][format!("nodes.web-v1.{field}")],
            "declared"
        );
    }
    assert_eq!(node(&model, "pg")["kind"], "database");
    assert!(model.document.value()["calls"]["users->web-v1"].to_string().contains("3s"));
}

#[test]
fn addresses_are_listed_without_their_secrets() {
    let model = import(&[SHOP_MANIFESTS]).unwrap();
    assert_eq!(model.report.addresses, ["web-v1 -> orders"]);
    assert_eq!(model.report.unknown_addresses, ["web-v1 -> mail"]);
    assert!(!format!("{}{:?}", model.document.text(), model.report).contains("hunter2"));
}

#[test]
fn mistakes_are_reported_and_the_rest_is_imported() {
    let (start, end) = (
        SHOP_MANIFESTS.find("apiVersion: autoscaling").unwrap(),
        SHOP_MANIFESTS.rfind("---").unwrap(),
    );
    let second_autoscaler = SHOP_MANIFESTS[start..end].replace("{name: web}", "{name: other}");
    for (text, expected_note) in [
        (SHOP_MANIFESTS.to_owned(), "Service old selects no workload"),
        (
            SHOP_MANIFESTS.replace("Deployment, name: web-v1", "Deployment, name: web"),
            "which does not exist",
        ),
        (SHOP_MANIFESTS.replace("{requests: {cpu: 10m}}", "{}"), "has no CPU request"),
        (SHOP_MANIFESTS.replace("kind: VirtualService", ""), "resource web lacks `kind`"),
        (SHOP_MANIFESTS.replace("cpu: 0.2", "cpu: 0.05"), "nodes.web-v1.cpu is left out"),
        (format!("{SHOP_MANIFESTS}---\n{second_autoscaler}"), "share the target web-v1"),
        (format!("{SHOP_MANIFESTS}---{SHOP_MANIFESTS}"), "VirtualService web is defined twice"),
    ] {
        assert_note(&import(&[&text]).unwrap(), expected_note);
    }
}

#[test]
fn compose_files_have_variables_and_overrides() {
    let model = import(&[COMPOSE, r#"{"services": {"api": {"scale": 2}}}"#]).unwrap();
    let edges = ["api -> web", "web -> api", "web -> events", "web -> sessions"];
    assert_eq!(model.report.addresses, edges);
    let web = node(&model, "web");
    assert_eq!((&web["replicas"], &node(&model, "api")["replicas"]), (&json!(3), &json!(2)));
    assert_eq!(web["readiness"], json!({ "period": "90s", "timeout": "500ms", "failures": 3 }));
    assert_eq!(web["rollout"]["max_surge"], 2);
    assert_eq!(node(&model, "sessions")["kind"], "cache");
    assert_eq!(node(&model, "events")["kind"], "broker");
    assert_note(&model, "Telemetry workloads are not simulated: tracing");
    assert_note(&model, "too many calls per request: api -> web");
    assert_note(&model, "to fill them in: PORT");
}

#[test]
fn a_cpu_limit_does_not_delay_traced_time_again() {
    // As CPU work, 50 ms would take 210 ms under the limit of 0.2 cores.
    let span = |trace: u64| {
        json!({
            "traceId": format!("{trace:x}"), "id": "1", "name": "get", "kind": "SERVER", "timestamp": trace * 50_000,
            "duration": 50_000, "localEndpoint": { "serviceName": "web.prod" },
        })
    };
    let traces = json!((1..=200).map(span).collect::<Vec<_>>()).to_string();
    let model = import(&[&traces, SHOP_MANIFESTS]).unwrap();
    assert_eq!(node(&model, "web-prod")["cpu"]["limit"], 0.2);
    for quantile in model.report.entries[0].quantiles {
        assert!(quantile.error().unwrap().abs() < 0.01, "{quantile:?}");
    }
    assert_note(&model, "assumed CPU usage of these services: web.prod");
    assert_note(&model, "match no service in the traces, so they are not simulated: pg");
}

#[test]
fn other_files_are_refused() {
    for (text, expected_error) in [
        ("name: a\nsteps: [b]", "found none of these"),
        ("{\"name\": \"a\"}", "Kubernetes or Compose"),
        ("kind: {{ .Values.kind }}\n  a: b", "helm template"),
    ] {
        let problem = import(&[text]).unwrap_err();
        assert!(problem.contains(expected_error), "{problem}");
    }
}

#[test]
fn rollouts_and_daemon_sets_have_their_own_strategies() {
    let text = r"
apiVersion: argoproj.io/v1alpha1
kind: Rollout
metadata: {name: otel-demo-search}
spec:
  replicas: 10
  workloadRef: {kind: Deployment, name: base}
  strategy: {canary: {maxSurge: 1, steps: [{setWeight: 20}, {pause: {}}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: base}
spec:
  replicas: 0
  template:
    spec:
      containers:
      - {name: a, image: demo, env: [{name: OTEL_SERVICE_NAME, value: search}], resources: {limits: {cpu: 1}}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: geo}
spec: {template: {spec: {containers: [{name: a, image: demo, resources: {limits: {cpu: 1}}}]}}}
";
    let model = import(&[text]).unwrap();
    assert_eq!(model.report.workloads.len(), 2);
    let canary = json!({ "strategy": "canary", "canary": 2, "max_surge": 1 });
    assert_eq!(node(&model, "otel-demo-search")["rollout"], canary);
    let no_surge_rollout = json!({ "strategy": "rolling", "max_surge": 0, "max_unavailable": 1, "wait_for_exit": true });
    assert_eq!(node(&model, "geo")["rollout"], no_surge_rollout);
}

#[test]
fn rollout_percentages_become_counts_without_an_autoscaler() {
    let text = SHOP_MANIFESTS.replace("HorizontalPodAutoscaler", "Other");
    // 30 % of 5, rounded up and down.
    let rollout = json!({ "strategy": "rolling", "max_surge": 2, "max_unavailable": 1 });
    assert_eq!(node(&import(&[&text]).unwrap(), "web-v1")["rollout"], rollout);
}

#[test]
fn a_store_is_matched_by_its_host() {
    let span = |id: u32, kind: &str| {
        json!({
            "traceId": "a", "id": id.to_string(), "parentId": (id - 1).to_string(), "name": "get", "kind": kind,
            "timestamp": 1, "duration": 1000, "localEndpoint": { "serviceName": "web" },
            "tags": { "db.system": "postgresql", "server.address": "orders.shop.svc" },
        })
    };
    let traces = json!([span(1, "SERVER"), span(2, "CLIENT")]).to_string();
    let workloads = import(&[&traces, SHOP_MANIFESTS]).unwrap().report.workloads;
    assert_eq!(workloads["pg"].node.as_deref(), Some("postgresql"));
}

fn versioned_deployment(name: &str) -> String {
    let pod = json!({ "metadata": { "labels": { "app": "web", "version": name } }, "spec": { "containers": [{ "image": "web" }] } });
    json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": format!("web-{name}") }, "spec": { "template": pod } }).to_string()
}

const MESH_MANIFESTS: &str = "
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: web}
spec: {host: web, subsets: [{name: old, labels: {version: a}}, {name: new, labels: {version: b}}]}
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: web}
spec:
  hosts: [web]
  http: [{timeout: 3s, route: [{destination: {host: web, subset: old}, weight: 90}, {destination: {host: web, subset: new}, weight: 10}]}]
";

#[test]
fn subset_weights_become_a_balancer() {
    let model =
        import(&[&versioned_deployment("a"), &versioned_deployment("b"), MESH_MANIFESTS]).unwrap();
    let scenario = model.document.value();
    assert_eq!(node(&model, "web-split")["to"], json!({ "web-a": 90, "web-b": 10 }));
    assert_eq!(scenario["workload"]["users"]["to"], "web-split");
    assert!(scenario["calls"]["web-split->web-b"].to_string().contains("3s"));
    assert!(!model.report.notes.concat().contains("split by replica count"));
    assert_note(
        &import(&[&versioned_deployment("a"), MESH_MANIFESTS]).unwrap(),
        "(old 90 %, new 10 %) are not simulated",
    );
}

/// Imports 200 traced calls from `front` through `web` to `stock`, with the manifests of [`MESH_MANIFESTS`]. `web_instance` returns the service and pod name
/// that handle each call.
fn import_traced_split(web_instance: fn(u64) -> [&'static str; 2]) -> Model {
    let trace = |trace: u64| {
        let resources = [["front", ""], web_instance(trace), ["stock", ""]].into_iter();
        resources.zip(1_u64..).map(move |([service, pod], depth)| {
            let tags = [("service.name", service), ("k8s.pod.name", pod)];
            let tags = tags.map(|(key, value)| json!({ "key": key, "value": value }));
            let start = trace * 100_000_000;
            let span = json!({
                "traceId": format!("{trace:x}"), "spanId": depth, "parentSpanId": depth - 1, "name": "get", "kind": 2,
                "startTimeUnixNano": start, "endTimeUnixNano": start + (4 - depth) * 10_000_000,
            });
            json!({ "resource": { "attributes": tags }, "scopeSpans": [{ "spans": [span] }] })
        })
    };
    let traces = json!({ "resourceSpans": (1..=200).flat_map(trace).collect::<Vec<_>>() });
    import(&[
        &traces.to_string(),
        &versioned_deployment("a"),
        &versioned_deployment("b"),
        MESH_MANIFESTS,
    ])
    .unwrap()
}

#[test]
fn subset_weights_apply_to_a_traced_service() {
    let without_pod_names = import_traced_split(|_| ["web", ""]);
    assert_note(&without_pod_names, "the actual traffic split is unknown. The scenario applies");
    let matching_split =
        import_traced_split(|call| ["web", if call % 10 == 0 { "web-b-x" } else { "web-a-x" }]);
    assert_note(&matching_split, "web-b 10 % of 200 calls. The scenario applies");
    for model in [without_pod_names, matching_split] {
        assert_eq!(node(&model, "web")["to"], json!({ "web-a": 90, "web-b": 10 }));
        assert_eq!(node(&model, "web-b")["handlers"]["get-2"][1]["call"], "stock");
        assert!(model.document.value()["calls"]["web->web-b"].to_string().contains("3s"));
        assert_eq!(model.report.entries[0].quantiles[0].simulated, Some(0.03));
    }
}

#[test]
fn subset_weights_are_compared_with_the_traced_split() {
    let by_pod =
        import_traced_split(|call| ["web", if call % 2 == 0 { "web-b-x" } else { "web-a-x" }]);
    assert_note(&by_pod, "web-a 50 %, web-b 50 % of 200 calls. These differ");
    assert_eq!(node(&by_pod, "web")["kind"], "service");
    let by_service =
        import_traced_split(|call| [if call % 10 == 0 { "web-b" } else { "web-a" }, ""]);
    assert_note(&by_service, "web-b 10 % of 200 calls. The traced split matches");
}

#[test]
fn a_cpu_quota_is_a_limit_and_unread_compose_settings_are_listed() {
    let model = import(&["include: [more.yaml]
services:
  web: {image: web, cpu_quota: 25000, cpu_period: 50000, healthcheck: {start_period: 40s}}
  tool: {image: tool, cpu_quota: 25000, profiles: [debug]}"])
    .unwrap();
    assert_eq!(model.report.workloads["web"].cpu_limit, Some(0.5));
    assert_eq!(model.report.workloads["tool"].cpu_limit, Some(0.25));
    for setting in ["`include`", "`profiles`", "`healthcheck.start_period`"] {
        assert_note(&model, setting);
    }
}

#[test]
fn a_pre_stop_hook_may_sleep_for_a_fraction_of_a_second() {
    let model = import(&[&SHOP_MANIFESTS.replace("sleep 5", "sleep 2.5")]).unwrap();
    assert_eq!(node(&model, "web-v1")["shutdown"]["delay"], "2.5s");
}

#[test]
fn a_spread_over_zones_is_listed_as_not_modelled() {
    let text = SHOP_MANIFESTS
        .replace("terminationGracePeriodSeconds: 20", "topologySpreadConstraints: [{maxSkew: 1}]");
    assert_note(&import(&[&text]).unwrap(), "in one zone for: web-v1");
}

#[test]
fn compose_tags_replace_and_remove_earlier_values() {
    let base = "services:
  web: {image: web, deploy: {replicas: 3, resources: {limits: {cpus: 0.5}}}}
  api: {image: api, cpus: 0.5}
  job: {extends: api, cpus: !reset null}
  old: {image: old}";
    let override_file = "services:
  web: {deploy: !override {replicas: 2}}
  api: {scale: 2}";
    let model = import(&[base, override_file, "services: {old: !reset null}"]).unwrap();
    let workloads = &model.report.workloads;
    let limits = ["web", "api", "job"].map(|name| workloads[name].cpu_limit);
    assert_eq!(limits, [None, Some(0.5), None]);
    assert_eq!(node(&model, "web")["replicas"], 2);
    assert!(!workloads.contains_key("old"));
}

/// The node of a Deployment with these containers.
fn import_containers(containers: &Value) -> Value {
    let deployment = json!({
        "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": "web" },
        "spec": { "template": { "spec": { "containers": containers } } },
    });
    node(&import(&[&deployment.to_string()]).unwrap(), "web").clone()
}

#[test]
fn a_pre_stop_hook_delays_only_until_it_stops_the_application() {
    for (script, delay) in [
        ("sleep 10; nginx -s quit", json!("10s")),
        ("/bin/sleep 1m", json!("60s")),
        ("nginx -s quit; sleep 10", Value::Null),
        ("kill -TERM 1; while true; do sleep 1; done", Value::Null),
    ] {
        let hook = json!({ "preStop": { "exec": { "command": ["sh", "-c", script] } } });
        let web = import_containers(&json!([{ "name": "a", "image": "demo", "lifecycle": hook }]));
        assert_eq!(web["shutdown"]["delay"], delay, "{script}");
    }
}

#[test]
fn a_sidecar_is_known_by_its_image_and_a_pod_gains_no_probe() {
    let web = import_containers(&json!([
        { "name": "proxy", "image": "envoyproxy/envoy:v1.31" },
        { "name": "server", "image": "demo", "resources": { "limits": { "cpu": 2 } } },
    ]));
    assert_eq!(web["cpu"]["limit"], 2.0);
    assert_eq!(web["startup"]["probe"], false);
}
