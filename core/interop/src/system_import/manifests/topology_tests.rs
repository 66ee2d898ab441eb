//! Tests of the entry point, calls and consumers that manifests alone give.

use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::runner;
use serde_json::{Value, json};

use super::tests::{import, node};
use crate::system_import::Model;

fn compose(services: &str) -> Model {
    import(&[&format!("services:\n  {services}")]).unwrap()
}

fn entry(model: &Model) -> &Value {
    &model.document.value()["workload"]["users"]["to"]
}

fn consumers<'a>(model: &'a Model, broker: &str) -> &'a Value {
    &node(model, broker)["topics"][broker]["to"]
}

/// The steps of a service after its own work.
fn calls(model: &Model, service: &str) -> Value {
    node(model, service)["handlers"]["any"].as_array().unwrap()[2..].into()
}

fn possible_roles(model: &Model) -> &Value {
    &model.document.value()["recorded"]["possible_roles"]
}

/// The outcome of the assumed SLO while a node is down.
fn outcome_without(model: &Model, target: &str) -> CheckOutcome {
    let mut document = model.document.clone();
    document.set("faults", json!([{ "fault": "crash", "at": "10s", "target": target }])).unwrap();
    runner::run(&document, 1).unwrap().summary.objectives[0].holds
}

#[test]
fn users_reach_a_worker_through_the_proxy_the_server_and_the_queue() {
    let model = compose(
        "nginx: {image: nginx, ports: ['80:80'], depends_on: [web, db]}
  web: {build: ., ports: ['8000:8000'], command: 'sh -c \"./manage.py migrate && gunicorn --workers 2 a\"', depends_on: [db, jobs]}
  jobs: {build: ., command: celery -A a worker, environment: &env {CELERY_BROKER_URL: 'redis://kv/0', SITE_URL: 'http://web'}, depends_on: [db]}
  clock: {build: ., command: celery -A worker.app beat, environment: *env}
  monitor: {build: ., command: celery flower, ports: ['5555:5555'], environment: *env}
  kv: {image: redis}
  db: {image: postgres}",
    );
    assert_eq!(entry(&model), "nginx");
    assert_eq!(
        *node(&model, "nginx"),
        json!({ "kind": "balancer", "product": "nginx", "label": "nginx", "to": { "web": 1 } })
    );
    assert_eq!(
        ["kv", "db", "web"].map(|name| node(&model, name)["product"].as_str()),
        [Some("celery"), Some("postgresql"), None]
    );
    assert_eq!(calls(&model, "web"), json!([{ "call": "db" }, { "publish": "kv", "to": "kv" }]));
    assert_eq!(*consumers(&model, "kv"), json!(["jobs"]));
    assert_eq!(calls(&model, "jobs"), json!([{ "call": "db" }]));
    assert!(possible_roles(&model).is_null());
    assert_eq!(outcome_without(&model, "kv"), CheckOutcome::No);
}

#[test]
fn a_proxy_finds_its_backends() {
    for (web, proxy) in [
        ("labels: ['traefik.http.routers.a.rule=Host(`a`)']", "image: traefik"),
        ("environment: {VIRTUAL_HOST: a.example}", "image: nginxproxy/nginx-proxy"),
        ("expose: [80]", "image: caddy, command: 'caddy reverse-proxy --to web:80'"),
        ("ports: ['81:80']", "image: haproxy"),
    ] {
        let model = compose(&format!(
            "web: {{build: ., {web}}}\n  in: {{ports: ['80:80'], {proxy}}}\n  other: {{image: a}}"
        ));
        assert_eq!(
            (entry(&model), &node(&model, "in")["to"]),
            (&json!("in"), &json!({ "web": 1 }))
        );
    }
    let model = compose(
        "a: {image: a}\n  b: {image: b}\n  in: {image: nginx, scale: 2, ports: [80], links: [a, b]}",
    );
    let routes = json!([{ "do": [{ "call": "a" }] }, { "do": [{ "call": "b" }] }]);
    assert_eq!(node(&model, "in")["handlers"]["any"][1]["branch"], routes);
}

#[test]
fn a_redis_is_a_queue_a_cache_or_in_doubt() {
    for (service, kind, doubt) in [
        ("mail: {image: m, environment: {CELERY_BROKER_URL: 'redis://kv/0'}}", "broker", None),
        ("mail: {image: m, command: bundle exec sidekiq}", "broker", None),
        (
            "mail: {image: m, command: [php, artisan, 'queue:work'], environment: {REDIS_HOST: kv}}",
            "broker",
            None,
        ),
        ("worker: {image: m, depends_on: [kv]}", "broker", None),
        ("worker: {image: m}", "cache", Some("job-queue")),
        ("mail: {image: m, environment: {REDIS_HOST: kv}}", "cache", Some("job-queue")),
        ("mail: {image: m, command: bundle exec good_job start, depends_on: [kv]}", "cache", None),
        ("worker: {image: m, depends_on: [kv, mq]}\n  mq: {image: rabbitmq}", "cache", None),
    ] {
        let model = compose(&format!(
            "kv: {{image: redis}}\n  web: {{image: w, ports: [80], environment: {{REDIS_URL: 'redis://kv'}}}}\n  {service}"
        ));
        assert_eq!(node(&model, "kv")["kind"], kind, "{service}");
        assert_eq!(possible_roles(&model)["kv"].as_str(), doubt, "{service}");
    }
}

#[test]
fn a_pass_that_rests_on_an_open_role_is_inconclusive() {
    let mut model = compose(
        "kv: {image: redis}\n  web: {image: w, ports: [80], depends_on: [kv]}\n  worker: {image: m}",
    );
    // No client reaches the worker, which would keep every SLO from passing.
    model.document.set("nodes.worker", Value::Null).unwrap();
    assert_eq!(
        runner::run(&model.document, 1).unwrap().summary.objectives[0].holds,
        CheckOutcome::Yes
    );
    assert_eq!(outcome_without(&model, "kv"), CheckOutcome::Undecided);
    model.document.set("recorded.possible_roles.kv", Value::Null).unwrap();
    assert_eq!(outcome_without(&model, "kv"), CheckOutcome::Yes);
}

#[test]
fn an_application_that_no_request_reaches_consumes_its_broker() {
    let model = compose(
        "shop: {image: a, ports: [80], environment: &env {KAFKA_ADDR: 'kafka:9092'}}\n  billing: {image: b, environment: *env}\n  kafka: {image: apache/kafka}",
    );
    assert_eq!(*consumers(&model, "kafka"), json!(["billing"]));
    assert_eq!(*possible_roles(&model), json!({ "billing": "publisher" }));
}

#[test]
fn copies_of_a_server_share_its_stores_and_do_not_call_it() {
    let model = compose(
        "app: {image: a, depends_on: [db, kv]}\n  aid: {image: a, depends_on: [app]}\n  mail: {image: a, command: worker, depends_on: [app]}
  kv: {image: redis}\n  db: {image: postgres}",
    );
    assert_eq!((entry(&model), consumers(&model, "kv")), (&json!("app"), &json!(["mail"])));
    assert_eq!(calls(&model, "mail"), json!([{ "call": "db" }]));
}

#[test]
fn a_worker_that_calls_only_applications_may_poll_them() {
    let model = compose(
        "web: {image: a, ports: [80], depends_on: [mq]}\n  worker: {image: b, environment: {API: 'http://web'}}\n  mq: {image: rabbitmq}",
    );
    assert_eq!(*possible_roles(&model), json!({ "worker": "consumer" }));
}

#[test]
fn a_link_alias_is_a_host_name_of_the_linking_service_only() {
    let model = compose(
        "web: {image: w, ports: [80], links: ['db:Main'], environment: &env {DB_URL: 'postgres://main/a'}}\n  other: {image: o, environment: *env}\n  db: {image: postgres}",
    );
    assert_eq!(model.report.addresses, ["web -> db"]);
    assert_eq!(model.report.unknown_addresses, ["other -> main"]);
}

/// A workload with one container, and its Service.
fn workload(name: &str, kind: &str, container: &Value) -> Value {
    let metadata = json!({ "name": name, "namespace": "shop" });
    let pod =
        json!({ "metadata": { "labels": { "app": name } }, "spec": { "containers": [container] } });
    json!([
        { "apiVersion": "apps/v1", "kind": kind, "metadata": metadata, "spec": { "template": pod } },
        { "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": { "selector": { "app": name } } },
    ])
}

#[test]
fn a_reference_is_expanded_from_the_variables_before_it() {
    let stock = workload("stock-live", "Deployment", &json!({ "image": "stock" })).to_string();
    let stage = json!({ "name": "STAGE", "value": "live" });
    let namespace =
        json!({ "name": "NS", "valueFrom": { "fieldRef": { "fieldPath": "metadata.namespace" } } });
    let url = |value: &str| json!({ "name": "URL", "value": value });
    for (env, args, is_called) in [
        (json!([stage, url("http://stock-$(STAGE)")]), json!([]), true),
        (json!([namespace, url("stock-live.$(NS).svc")]), json!([]), true),
        (json!([url("http://$(STOCK_LIVE_SERVICE_HOST)")]), json!([]), true),
        (json!([stage]), json!(["--next=stock-$(STAGE):80"]), true),
        (json!([url("http://stock-$(STAGE)"), stage]), json!([]), false),
        (json!([stage, url("http://stock-$$(STAGE)")]), json!([]), false),
    ] {
        let web =
            workload("web", "Deployment", &json!({ "image": "web", "env": env, "args": args }));
        let model = import(&[&web.to_string(), &stock]).unwrap();
        assert_eq!(model.report.addresses == ["web -> stock-live"], is_called, "{env}");
    }
}

#[test]
fn a_proxy_has_its_routes_in_a_config_map() {
    let mut proxy = workload("in", "Deployment", &json!({ "image": "nginx" }));
    proxy[0]["spec"]["template"]["spec"]["volumes"] =
        json!([{ "configMap": { "name": "routes" } }]);
    let file = "upstream pool { server app:80; }\nlocation / { proxy_pass http://pool; }";
    let routes = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "routes" }, "data": { "a.conf": file } });
    let app = workload("app", "Deployment", &json!({ "image": "app" }));
    let model = import(&[&json!([proxy, routes, app]).to_string()]).unwrap();
    assert_eq!((entry(&model), &node(&model, "in")["to"]), (&json!("in"), &json!({ "app": 1 })));
    assert_eq!(model.report.unknown_addresses, [] as [String; 0]);
}

#[test]
fn only_a_daemon_set_rounds_its_unavailable_pods_up() {
    for (kind, unavailable) in [("DaemonSet", 2), ("StatefulSet", 1)] {
        let mut file = workload("agent", kind, &json!({ "image": "agent" }));
        file[0]["status"] = json!({ "desiredNumberScheduled": 5 });
        file[0]["spec"]["replicas"] = json!(5);
        file[0]["spec"]["updateStrategy"] = json!({ "rollingUpdate": { "maxUnavailable": "30%" } });
        let model = import(&[&file.to_string()]).unwrap();
        assert_eq!(node(&model, "agent")["rollout"]["max_unavailable"], unavailable);
    }
}
