//! gRPC imports.

use serde_json::json;

use super::{ImportOptions, assert_note, detect_and_import, import_with, policy_names};

const CONFIG: &str = r#"{ "loadBalancingPolicy": "ROUND_ROBIN", "methodConfig": [
    { "name": [{}], "timeout": "30s" },
    { "name": [{ "service": "a.Shop" }], "hedgingPolicy": { "maxAttempts": 2, "hedgingDelay": "0.04s" } },
    { "name": [{ "service": "a.Shop", "method": "List" }], "timeout": "2s", "retryPolicy": {
        "maxAttempts": 7, "initialBackoff": "0.1s", "maxBackoff": "1s", "backoffMultiplier": 1.5,
        "retryableStatusCodes": [10, "internal"] } }
] }"#;

#[test]
fn each_method_has_its_own_policy() {
    let imported = detect_and_import(CONFIG);
    assert_eq!(policy_names(&imported), ["/*", "/a.Shop/*", "/a.Shop/List"]);
    let reconnect = json!({ "base": "1s", "cap": "120s", "factor": 1.6, "jitter": "20%" });
    let hedged_policy = json!({ "balance": "round-robin", "reconnect": reconnect, "hedge": { "after": "40ms", "budget": "100%" } });
    assert_eq!(imported.policies["/a.Shop/*"], hedged_policy);
    let list_policy = &imported.policies["/a.Shop/List"];
    assert_eq!(list_policy["deadline"], "2s");
    assert_eq!(list_policy["retry"]["attempts"], 5);
    assert_eq!(list_policy["retry"]["on"], json!(["error", "conflict"]));
    assert_note(&imported, "maxAttempts: found 7");
    let choice = imported.settings_for("web->shop").unwrap_err().choice.unwrap();
    assert_eq!((choice.option, choice.values.len()), ("method", 3));
}

#[test]
fn a_method_falls_back_to_its_service_and_then_to_the_default() {
    for (requested_method, expected_name) in [
        ("List", "/a.Shop/List"),
        ("a.Shop.List", "/a.Shop/List"),
        ("/a.Shop/List", "/a.Shop/List"),
        ("a.Shop/Buy", "/a.Shop/*"),
        ("a.Shop", "/a.Shop/*"),
        ("/a.Shop/*", "/a.Shop/*"),
        ("a.Mail/List", "/*"),
        ("/*", "/*"),
    ] {
        let options =
            ImportOptions { method: Some(requested_method.to_owned()), ..ImportOptions::default() };
        assert_eq!(
            policy_names(&import_with(CONFIG, &options).unwrap()),
            [expected_name],
            "{requested_method}"
        );
    }
}
