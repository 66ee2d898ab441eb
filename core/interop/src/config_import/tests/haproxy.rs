//! HAProxy imports.

use serde_json::json;

use super::{
    ImportOptions, assert_note, detect_and_import, import_with, policy_names, route_options,
};

const HAPROXY_CONFIG: &str = r#"# A shop behind HAProxy.
global
    log stdout format raw local0
defaults base
    mode http
    timeout connect 300
    timeout server "${SERVER_TIMEOUT-4s}"
    retries 2
defaults quick from base
    option redispatch
    default-server check inter 500ms fall 2

frontend www
    bind :80
    use_backend mail if { path_beg /mail }
    default_backend cart

backend cart
    option httpchk GET "/health#1"
    retry-on conn-failure 503
    timeout queue 2s
    server spare spare:80 backup
    server a a:80 weight 3 maxconn 10
    server-template b 2 b:80 maxconn 5 slowstart 10s

backend mail from base
.if defined(LARGE)
    balance leastconn
.else
    balance source
.endif
    server a a:25
    server b b:25
"#;

#[test]
fn a_backend_inherits_from_the_latest_defaults() {
    let imported = detect_and_import(HAPROXY_CONFIG);
    assert_eq!(policy_names(&imported), ["cart", "mail"]);
    let call = &imported.policies["cart"];
    assert_eq!([&call["timeout"], &call["retry"]["host"]], ["4s", "other"]);
    assert_eq!([&call["retry"]["attempts"], &call["backups"]], [3, 1]);
    assert_eq!(call["weights"], json!([3, 1, 1, 1]));
    let check = json!({ "check": "http", "interval": "500ms", "check_timeout": "500ms", "rise": 2, "fall": 2 });
    assert_eq!(call["health_check"], check);
    let bulkhead = json!({ "instance_permits": [10, 5, 5, 0], "permits": 100_000, "queue": 1_000_000, "wait": "2s" });
    assert_eq!(call["bulkhead"], bulkhead);
    assert_note(&imported, "slowstart is not modelled (line 24, column 5)");
}

#[test]
fn without_redispatch_a_retry_waits_and_goes_to_the_same_server() {
    let imported = import_with(HAPROXY_CONFIG, &route_options("mail")).unwrap();
    let call = &imported.policies["mail"];
    let retry = &call["retry"];
    assert_eq!([&retry["host"], &retry["base"], &retry["cap"]], ["same", "300ms", "300ms"]);
    assert_eq!(retry["on"], json!(["refused"]));
    assert_eq!(call["balance"], "least-outstanding");
    assert!(!imported.notes.concat().contains("slowstart"));
}

#[test]
fn consistent_hashing_has_bounded_loads() {
    let config_with_hash_type = |hash_type: &str| {
        format!(
            "defaults\n hash-balance-factor 125\nbackend b\n balance uri\n hash-type {hash_type}\n server a a:1\n server c c:1\n"
        )
    };
    assert_eq!(
        detect_and_import(&config_with_hash_type("consistent")).policies["b"]["balance_factor"],
        1.25
    );
    let imported = detect_and_import(&config_with_hash_type("map-based"));
    assert!(imported.policies["b"].get("balance_factor").is_none());
    assert_note(&imported, "hash-balance-factor is imported only");
}

#[test]
fn an_unnamed_defaults_section_resets_earlier_defaults() {
    let imported = detect_and_import(
        "defaults\n retries 7\ndefaults\n timeout server 1m\nlisten l\n server a a:1\n",
    );
    assert_eq!(imported.policies["l"]["retry"]["attempts"], 4);
}

#[test]
fn errors_have_a_line_and_a_column() {
    for (text, problem) in [
        ("backend b\n  server a 'a:1", "line 2, column 12: expected a closing quote"),
        ("backend b\n .if x", "line 2, column 2: expected a matching .endif"),
    ] {
        let refusal = import_with(text, &ImportOptions::default()).unwrap_err();
        assert!(refusal.problem.starts_with(problem), "{refusal}");
    }
}
