//! nginx imports.

use serde_json::json;

use super::{
    ImportOptions, assert_note, detect_and_import, import_with, policy_names, route_options,
};

const NGINX_CONFIG: &str = r#"# A shop behind nginx.
events { worker_connections 512; }
http {
    log_format short '$status "$request" # ;';
    limit_req_zone $server_name zone=all:1m rate=120r/m;
    limit_conn_zone $server_name zone=open:1m;
    proxy_read_timeout 1m30s;
    server {
        server_name shop.test;
        location / { proxy_pass http://cart; }
        limit_req zone=all burst=6 delay=2;
        location ~ "^/pay/[0-9]{4}" {
            proxy_pass http://cart/v2/${uri};
            proxy_read_timeout 400ms;
            proxy_next_upstream error http_503 http_404 non_idempotent;
            proxy_next_upstream_tries 2;
            proxy_next_upstream_timeout 1;
            limit_conn open 5;
            header_filter_by_lua_block { ngx.header["a"] = "}" }
        }
    }
    upstream cart {
        server spare:80 backup max_fails=3 fail_timeout=5s;
        server a:80 weight=4 max_fails=3 fail_timeout=5s max_conns=10;
        server b:80 max_fails=3 fail_timeout=5s max_conns=20;
        server old:80 down;
        keepalive 8;
    }
}
"#;

#[test]
fn a_location_inherits_settings_regardless_of_order() {
    let imported = detect_and_import(NGINX_CONFIG);
    assert_eq!(policy_names(&imported), ["cart:/", "cart:^/pay/[0-9]{4}"]);
    let call = &imported.policies["cart:/"];
    assert_eq!(call["timeout"], "90s");
    let limit = json!({ "by": "token-bucket", "rate": "2/s", "burst": 3, "wait": "2s" });
    assert_eq!(call["limit"], limit);
    assert_eq!(call["weights"], json!([4, 1, 1]));
    assert_eq!([&call["backups"], &call["retry"]["attempts"]], [1, 3]);
    assert_eq!(call["retry"]["host"], "untried");
    assert_eq!(
        call["bulkhead"],
        json!({ "instance_permits": [10, 20, 0], "permits": 100_000, "queue": 0 })
    );
    let eject = json!({
        "failures": 3, "lasts": "5s", "longest": "5s", "window": "5s", "most": "100%", "panic": "0%",
        "half_open": true, "on": ["refused", "timeout"]
    });
    assert_eq!(call["eject"], eject);
    assert_note(&imported, "upstream[cart].keepalive: not modelled");
    assert_note(&imported, "no effect on calls: events, log_format, server_name");
}

#[test]
fn retry_conditions_decide_which_failures_count() {
    let imported = import_with(NGINX_CONFIG, &route_options("^/pay/[0-9]{4}")).unwrap();
    let call = imported.policies.values().next().unwrap();
    let lists_failure = |policy: &str, failure: &str| {
        call[policy]["on"].as_array().unwrap().contains(&json!(failure))
    };
    assert!(lists_failure("retry", "not found") && !lists_failure("eject", "not found"));
    assert!(!lists_failure("retry", "timeout") && lists_failure("eject", "timeout"));
    assert!(lists_failure("eject", "service unavailable"));
    assert_eq!([&call["timeout"], &call["deadline"]], ["400ms", "1.2s"]);
    assert_eq!([&call["retry"]["attempts"], &call["bulkhead"]["permits"]], [2, 5]);
}

#[test]
fn a_single_server_is_neither_retried_nor_ejected() {
    let call = &detect_and_import("upstream one { server a max_fails=2; }").policies["one"];
    assert_eq!(call["retry"], json!({ "attempts": 1 }));
    assert_eq!(call.get("eject"), Some(&json!(null)));
}

#[test]
fn errors_have_a_line_and_a_column() {
    for (text, problem) in [
        ("upstream u {\n  server a\n}", "line 2, column 3: expected \";\" after server"),
        ("\n upstream u { server a;", "line 2, column 2: expected \"}\""),
        ("proxy_pass \"http://u;", "line 1, column 12: expected a closing quote"),
        ("proxy_pass http://u; }", "line 1, column 22: expected a directive"),
    ] {
        let refusal = import_with(text, &ImportOptions::default()).unwrap_err();
        assert!(refusal.problem.starts_with(problem), "{refusal}");
    }
    let imported = detect_and_import("proxy_pass http://u;\n  proxy_read_timeout soon; proxi 1;");
    assert_note(&imported, "found \"soon\" (line 2, column 3)");
    assert_note(&imported, "proxi: not understood (line 2, column 28)");
}

#[test]
fn a_limit_key_is_followed_through_map_and_geo() {
    let geo = "geo $trusted { default 0; 10.0.0.0/8 1; }";
    let per_user = Some(true);
    let shared = Some(false);
    for (maps, expected) in [
        ("map $trusted $key { 0 $binary_remote_addr; 1 ''; }", per_user),
        ("map $trusted $key { default $binary_remote_addr; 1 partners; }", per_user),
        ("map $request_method $key { POST ${remote_addr}; }", per_user),
        ("map $http_x_forwarded_for $key { '~^([0-9.]+)' $1; }", per_user),
        ("map $trusted $key { 0 $server_name; 1 $remote_addr; }", shared),
        ("geo $key { default remote_addr; }", shared),
        ("map $key $key { default $key$key; }", shared),
        ("map $http_user_agent $key { default ''; ~bot bots; }", None),
    ] {
        let imported = detect_and_import(&format!(
            "http {{ limit_req_zone $key zone=z:1m rate=5r/s; {maps} {geo} limit_req zone=z; proxy_pass http://a; }}"
        ));
        let limit = imported.policies["a"].get("limit");
        assert_eq!(limit.map(|limit| limit["per_user"] == true), expected, "{maps}");
        assert_note(&imported, "$key");
    }
}

#[test]
fn reuse_needs_a_protocol_that_keeps_the_connection_open() {
    for (server, location, closes_connections) in [
        ("", "proxy_http_version 1.1; proxy_set_header Connection \"\"; proxy", false),
        ("proxy_set_header Connection Close;", "proxy", true),
        ("proxy_set_header Connection close;", "proxy_set_header Host a; proxy", false),
        ("proxy_http_version 1.0;", "proxy", true),
        ("proxy_http_version 1.0;", "proxy_set_header Connection keep-alive; proxy", false),
        ("", "fastcgi", true),
        ("fastcgi_keep_conn on;", "fastcgi", false),
        ("", "uwsgi", true),
    ] {
        let text = format!(
            "upstream a {{ server b; keepalive 8; }} server {{ {server} location / {{ {location}_pass a; }} }}"
        );
        assert_eq!(
            detect_and_import(&text).policies["a"]["connections"]["reuse"] == false,
            closes_connections,
            "{text}"
        );
    }
}
