//! nginx and HAProxy configurations, imported and run. The expected values are derived from the products' behaviour.

use netsplit_interop::config_export::{Format, export};
use netsplit_interop::config_import::{Import, ImportOptions, detect, import_with};
use netsplit_scenario::editing::change;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};

fn import_config(text: &str) -> Import {
    import_with(text, &ImportOptions::default()).expect("a valid configuration")
}

fn haproxy_config(settings: &str, server: &str) -> String {
    format!(
        "listen app\nmode http\ntimeout connect 1s\ntimeout server 5s\n{settings}\nserver-template s 3 app:80 {server}\n"
    )
}

fn nginx_config(settings: &str, server: &str) -> String {
    let servers = format!("server app {server};").repeat(3);
    format!(
        "upstream app {{ {servers} }} server {{ location / {{ proxy_pass http://app; {settings} }} }}"
    )
}

fn merge_proxy_config(document: &mut Document, text: &str) {
    let call = document.scenario().expect("a valid scenario").calls["lb->app"].clone();
    let merge = import_config(text).merge(detect(text).expect("a product"), "lb->app", &call);
    change(document, &merge.expect("one policy").settings).expect("valid settings");
}

/// Builds a scenario around the proxy configuration `text`. It sends 500 evenly spaced reads in 10 s to three servers, which take 10 ms each.
fn proxy_scenario(text: &str, changes: &[(&str, Value)]) -> Document {
    let mut document = labs::document(json!({
        "v": 1, "duration": "18s", "warm_up": "0s", "cool_down": "8s",
        "nodes": {
            "users": { "kind": "client" },
            "lb": { "kind": "balancer" },
            "app": { "kind": "service", "replicas": 3, "concurrency": 100, "handlers": { "any": [{ "work": "10ms" }] } }
        },
        "calls": { "users->lb": { "timeout": "7s" }, "lb->app": {} },
        "workload": { "users": { "loop": "open", "to": "lb", "rate": "50/s", "arrivals": "constant", "mix": { "reads": "100%" } } }
    }));
    for (path, value) in changes {
        document.set(path, value.clone()).expect("a valid path");
    }
    merge_proxy_config(&mut document, text);
    document
}

/// A permanent fault of the first server.
fn first_server_fault(kind: &str) -> (&'static str, Value) {
    let mut fault = json!({ "fault": kind, "at": "0s", "target": "app/1" });
    if kind == "errors" {
        fault["share"] = json!("100%");
    }
    ("faults", json!([fault]))
}

fn work_time_setting(time: &str) -> (&'static str, Value) {
    ("nodes.app.handlers.any.0.work", json!(time))
}

fn measure_metric(document: &Document, id: &str) -> f64 {
    let metrics = labs::run(document, 1).summary.metrics;
    metrics.iter().find(|metric| metric.id == id).and_then(|metric| metric.value).expect("a value")
}

#[track_caller]
fn assert_availability(text: &str, changes: &[(&str, Value)], expected: f64) {
    let availability = measure_metric(&proxy_scenario(text, changes), "availability");
    assert!((availability - expected).abs() < 0.007, "{availability}: {text}");
}

/// Each of the frozen server's four connections times out twice, which fails 8 of 500 requests.
#[test]
fn a_frozen_server_holds_only_its_own_slots() {
    let location = "proxy_read_timeout 5s; proxy_next_upstream off;";
    for text in [haproxy_config("", "maxconn 4"), nginx_config(location, "max_conns=4 max_fails=0")]
    {
        assert_availability(&text, &[first_server_fault("pause")], 0.984);
        let pool = ("calls.lb->app.connections", json!({ "least": 4 }));
        assert_availability(&text, &[first_server_fault("pause"), pool], 0.984);
    }
}

/// A failing request holds its connection slot for three backoffs of 1 s, so each slot of the dead server fails four requests.
#[test]
fn a_retry_on_the_same_server_keeps_its_slot() {
    assert_availability(
        &haproxy_config("balance leastconn", ""),
        &[first_server_fault("crash")],
        0.992,
    );
    assert_availability(&haproxy_config("", "maxconn 4"), &[first_server_fault("crash")], 0.968);
}

/// Three connections serve 37 of the 50 requests per second, so the last request waits 3.5 s.
#[test]
fn the_queue_of_a_backend_ignores_maxqueue() {
    assert_availability(
        &haproxy_config("timeout queue 5s", "maxconn 1 maxqueue 1"),
        &[work_time_setting("80ms")],
        1.0,
    );
}

/// A server limited to one connection serves every fifth request.
#[test]
fn only_nginx_uses_a_backup_while_the_primary_is_saturated() {
    let changes = [work_time_setting("90ms"), ("nodes.app.replicas", json!(2))];
    assert_availability("upstream app { server a max_conns=1; server b backup; }", &changes, 1.0);
    assert_availability(
        "backend app\ntimeout queue 1\nserver a a:1 maxconn 1\nserver b b:1 backup",
        &changes,
        0.2,
    );
}

#[test]
fn consistent_hashing_redispatches_the_last_retry() {
    let settings = "balance uri\noption redispatch\nhash-type consistent";
    let mut document =
        proxy_scenario(&haproxy_config(settings, ""), &[first_server_fault("crash")]);
    assert!(measure_metric(&document, "availability") > 0.999);
    assert!((measure_metric(&document, "p99") - 2.0).abs() < 0.05, "two backoffs");
    assert!(
        export(&document, Format::Envoy).unwrap().text.contains("retry.redispatch: not exported")
    );
    merge_proxy_config(&mut document, &haproxy_config("balance uri", ""));
    assert!(measure_metric(&document, "availability") < 0.75);
}

#[test]
fn haproxy_retries_a_status_at_once_and_only_in_http_mode() {
    let text = haproxy_config("retry-on all-retryable-errors", "");
    assert!(measure_metric(&proxy_scenario(&text, &[first_server_fault("errors")]), "p99") < 0.05);
    let text = haproxy_config("option redispatch\nretry-on 500", "");
    assert_availability(&text, &[first_server_fault("errors")], 1.0);
    assert_availability(&text.replace("mode http", ""), &[first_server_fault("errors")], 0.667);
}

#[test]
fn nginx_counts_a_status_only_if_it_retries() {
    let text = nginx_config("proxy_next_upstream http_500; proxy_next_upstream_tries 2;", "");
    let writes_only = ("workload.users.mix.reads", json!("0%"));
    assert_availability(&text, &[first_server_fault("errors")], 1.0);
    assert_availability(&text, &[first_server_fault("errors"), writes_only], 0.667);
    assert_availability(
        &text.replace("tries 2", "tries 1"),
        &[first_server_fault("errors")],
        0.667,
    );
}

/// Each of two users gets 5 requests per second and a burst of 5.
#[test]
fn a_limit_by_address_applies_to_each_user() {
    let text = nginx_config("limit_req zone=z burst=5 nodelay;", "")
        + "limit_req_zone $binary_remote_addr zone=z:1m rate=5r/s;";
    assert_availability(&text, &[("workload.users.users", json!(2))], 0.22);
    assert_availability(&text, &[], 1.0);
    let notices = labs::run(&proxy_scenario(&text, &[]), 1).summary.notices;
    assert!(notices.concat().contains("rejects nothing"));
}

/// Reproduces <https://github.com/haproxy/haproxy/issues/2893>: requests for one key fail at `maxconn` while other servers are idle. Two connections
/// serve two of every five requests.
#[test]
fn report_hashing_does_not_skip_a_saturated_server() {
    let changes = [work_time_setting("90ms"), ("workload.users.mix.keys", json!(1))];
    let text = haproxy_config(
        "balance hdr(x-key)\nhash-type consistent\noption redispatch\ntimeout queue 1",
        "maxconn 2",
    );
    assert_availability(&text, &changes, 0.4);
    assert_availability(&text.replace("hdr(x-key)", "roundrobin"), &changes, 1.0);
}

/// <https://github.com/nginx-proxy/nginx-proxy/issues/1495>: a `down` entry enables `max_fails` for the only live server, so an
/// outage of 0.1 s causes 10 s of "no live upstreams".
#[test]
fn report_a_down_entry_lets_nginx_eject_its_only_server() {
    let crash = json!([{ "fault": "crash", "at": "2s", "lasts": "100ms", "target": "app" }]);
    let changes = [("faults", crash), ("nodes.app.replicas", json!(1))];
    assert_availability("upstream app { server a; server b down; }", &changes, 0.2);
    assert_availability("upstream app { server a; }", &changes, 0.99);
}

/// <https://github.com/kubernetes/ingress-nginx/issues/4567>: a timeout is not retried if it uses up `proxy_next_upstream_timeout`.
#[test]
fn report_the_read_timeout_leaves_no_time_for_a_retry() {
    let text = nginx_config("proxy_read_timeout 5s; proxy_next_upstream_timeout 5;", "max_fails=0");
    assert_availability(&text, &[first_server_fault("pause")], 0.667);
    assert_availability(
        &text.replace("timeout 5;", "timeout 16;"),
        &[first_server_fault("pause")],
        1.0,
    );
}

const NGINX_DUMP: &str = "nginx: configuration file /etc/nginx/nginx.conf test is successful
# configuration file /etc/nginx/nginx.conf:
http { proxy_read_timeout 4s; include sites/*; include /etc/nginx/empty/*.conf; }
# configuration file /etc/nginx/sites/shop:
server {
  location / { proxy_pass http://cart; }
  location /a { include sites/parts/slow; proxy_pass http://mail; }
  location /b { include sites/parts/slow; proxy_pass http://news; }
}
# configuration file /etc/nginx/sites/parts/slow:
proxy_read_timeout 9s; proxi 1;
";

#[test]
fn each_file_of_a_dump_takes_the_place_of_its_include() {
    let import = import_config(NGINX_DUMP);
    assert_eq!(
        ["cart", "mail", "news"].map(|name| &import.policies[name]["timeout"]),
        ["4s", "9s", "9s"]
    );
    let notes = import.notes.concat();
    assert!(notes.contains("(line 11, column 24)") && !notes.contains("not read"), "{notes}");
    let cyclic_import =
        import_with(&format!("{NGINX_DUMP}include sites/shop;"), &ImportOptions::default());
    assert!(cyclic_import.unwrap_err().problem.contains("includes itself"));
}

#[test]
fn indirect_settings_are_imported() {
    let proxy_directives = "proxy_read_timeout 2s; proxy_pass";
    let named_location = "limit_req_zone $host zone=z:1m rate=7r/s; server { location @a { proxy_pass http://a; } location / { limit_req zone=z; try_files $uri @a; } }";
    for (text, pointer, expected) in [
        (
            &*format!(
                "server {{ set $b a; location / {{ {proxy_directives} http://${{b}}/x; }} }}"
            ),
            "/a/timeout",
            "2s",
        ),
        (
            &format!(
                "location / {{ set $b a; if ($c) {{ set $b d; }} {proxy_directives} http://$b; }}"
            ),
            "/variable/timeout",
            "2s",
        ),
        (
            &format!(
                "location /a {{ {proxy_directives} http://h:1; }} location /b {{ {proxy_directives} http://h:2; }}"
            ),
            "/h:2/timeout",
            "2s",
        ),
        (named_location, "/a/limit/rate", "7/s"),
        ("server { listen 1; proxy_pass a:1; }", "/a/timeout", "600s"),
        ("upstream a { server a resolve; }", "/a/retry/host", "untried"),
        ("backend a\ntimeout server 1m30s\nserver a a:1", "/a/timeout", "60s"),
    ] {
        assert_eq!(
            json!(import_config(text).policies).pointer(pointer),
            Some(&json!(expected)),
            "{text}"
        );
    }
    let filter = "kind: EnvoyFilter\nspec: { configPatches: [] }\n";
    assert_eq!(detect(filter).unwrap(), Format::Envoy.into());
    assert_eq!(
        detect(&format!("{filter}---\nkind: VirtualService")).unwrap(),
        Format::Istio.into()
    );
}

/// The crashed server handled a third of 50 requests/s, each for 3 s, so the crash resets 50 of the 500 requests.
#[test]
fn haproxy_retries_a_reset_connection_only_on_empty_response() {
    let crash = json!([{ "fault": "crash", "at": "5s", "target": "app/1" }]);
    let changes = [work_time_setting("3s"), ("faults", crash)];
    for (retry_on, expected) in [("", 0.9), ("retry-on conn-failure empty-response", 1.0)] {
        let text = haproxy_config(&format!("option redispatch\n{retry_on}"), "");
        assert_availability(&text, &changes, expected);
    }
}

#[test]
fn nginx_retries_a_write_only_if_it_reached_no_server() {
    let writes_only = ("workload.users.mix.reads", json!("0%"));
    let text = nginx_config("", "max_fails=0");
    assert_availability(&text, &[writes_only.clone(), first_server_fault("crash")], 1.0);
    let crash = json!([{ "fault": "crash", "at": "5s", "target": "app/1" }]);
    assert_availability(&text, &[writes_only, work_time_setting("3s"), ("faults", crash)], 0.9);
}

/// The frozen server holds 5 connections in each of 10 workers, or 5 in total with a shared zone.
#[test]
fn max_conns_applies_to_each_worker_without_a_zone() {
    let upstream = nginx_config("proxy_next_upstream off;", "max_conns=5 max_fails=0");
    let text = format!("worker_processes 10; http {{ {upstream} }}");
    assert_availability(&text, &[first_server_fault("pause")], 0.9);
    let with_shared_zone = text.replace("upstream app {", "upstream app { zone app 64k;");
    assert_availability(&with_shared_zone, &[first_server_fault("pause")], 0.99);
}

#[test]
fn a_limit_follows_a_chain_of_named_locations() {
    let mut locations = [
        "location @c { proxy_pass http://app; }",
        "location @b { try_files $uri @c; }",
        "location @a { try_files $uri @b; }",
        "location / { limit_req zone=all; try_files $uri @a; }",
    ];
    for _ in 0..locations.len() {
        let server = locations.join(" ");
        let text =
            format!("limit_req_zone $server_name zone=all:1m rate=10r/s; server {{ {server} }}");
        // At most 10 of 50 requests/s pass.
        let availability = measure_metric(&proxy_scenario(&text, &[]), "availability");
        assert!((0.15..=0.21).contains(&availability), "{text}: {availability}");
        locations.rotate_left(1);
    }
}

fn istio_config(retry_on: &str) -> String {
    format!(
        "kind: VirtualService\nspec: {{ http: [{{ retries: {{ attempts: 2, retryOn: '{retry_on}' }} }}] }}"
    )
}

/// The crashed server handled a third of 50 requests/s, each for 3 s, so the crash resets 50 of the 500 requests.
#[test]
fn envoy_retries_a_reset_connection_only_on_reset() {
    let crash = json!([{ "fault": "crash", "at": "5s", "target": "app/1" }]);
    let changes = [work_time_setting("3s"), ("faults", crash)];
    let text = istio_config("connect-failure,refused-stream");
    assert_availability(&text, &changes, 0.9);
    let exported = export(&proxy_scenario(&text, &changes), Format::Envoy).unwrap().text;
    assert!(!exported.contains("not exported"), "{exported}");
    assert_availability(&istio_config("reset"), &changes, 1.0);
}

#[test]
fn a_grpc_condition_does_not_retry_an_http_status() {
    assert_availability(
        &istio_config("internal,unavailable"),
        &[first_server_fault("errors")],
        0.667,
    );
    assert_availability(&istio_config("500"), &[first_server_fault("errors")], 1.0);
}

/// Users wait 7 s. A connection to the lost host fails after the connect timeout, and only then is the request retried.
#[test]
fn the_connect_timeout_ends_the_wait_for_a_lost_host() {
    let host_loss = json!([{ "fault": "crash", "scope": "host", "at": "0s", "target": "app/1" }]);
    let changes = [("faults", host_loss)];
    let rule = "kind: DestinationRule\nspec: { host: app, trafficPolicy: { connectionPool: { tcp: { connectTimeout: 1s } } } }";
    let route =
        "kind: VirtualService\nspec: { http: [{ route: [{ destination: { host: app } }] }] }";
    for text in [
        nginx_config("proxy_connect_timeout 1s;", "max_fails=0"),
        haproxy_config("option redispatch", ""),
        format!("{rule}\n---\n{route}"),
    ] {
        assert_availability(&text, &changes, 1.0);
        let document = proxy_scenario(&text, &changes);
        assert!((measure_metric(&document, "p99") - 1.0).abs() < 0.1, "{text}");
        for (format, line) in
            [(Format::Envoy, "connect_timeout: 1s"), (Format::Istio, "connectTimeout: 1s")]
        {
            assert!(export(&document, format).unwrap().text.contains(line));
        }
    }
}

#[test]
fn a_default_connect_timeout_lets_a_retry_reach_another_host() {
    let host_loss = json!([{ "fault": "crash", "scope": "host", "at": "0s", "target": "app/1" }]);
    let text = "routes: [{ route: { cluster: app, retry_policy: { retry_on: connect-failure, num_retries: 2 } } }]\n---\n\
        clusters: [{ name: app, circuit_breakers: { thresholds: [{ max_retries: 1000 }] } }]";
    // A third of the first attempts wait for 5 s, and about a third of their retries meet the lost host again.
    let availability =
        measure_metric(&proxy_scenario(text, &[("faults", host_loss)]), "availability");
    assert!((0.8..=1.0).contains(&availability), "{availability}");
    let route =
        "kind: VirtualService\nspec: { http: [{ route: [{ destination: { host: app } }] }] }";
    assert_eq!(import_config(route).policies["app"]["connections"]["connect_timeout"], "10s");
}
