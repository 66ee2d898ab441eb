//! Tests of `node_kinds::service::authentication`.

use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

#[test]
fn a_consumer_gets_a_notice_unless_the_publisher_authenticates() {
    for (authenticate, expected) in [(json!(null), 1), (json!({}), 0)] {
        let document = Document::from_value(json!({
            "v": 1, "duration": "5s",
            "requests": { "theft": { "does": "write", "forged": true } },
            "nodes": {
                "users": { "kind": "client" },
                "edge": { "kind": "service", "authenticate": authenticate, "handlers": { "any": [{ "publish": "paid", "to": "broker" }] } },
                "broker": { "kind": "broker", "topics": { "paid": { "to": ["bank"] } } },
                "bank": { "kind": "service", "authenticate": {} }
            },
            "workload": { "users": { "loop": "open", "to": "edge", "rate": "5/s", "mix": { "requests": ["theft"] } } }
        }));
        let plan = runner::plan(&document.unwrap()).unwrap();
        let notices = plan.notices.iter();
        let matching = notices.filter(|notice| notice.path == "nodes.bank.authenticate");
        assert_eq!(matching.count(), expected);
    }
}
