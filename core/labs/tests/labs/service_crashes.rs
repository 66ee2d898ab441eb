//! Tests of `node_kinds::service::crashes`.

use netsplit_base::summary::CheckOutcome;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::json;

use crate::measured::verdict;

#[test]
fn repeated_kills_are_a_crash_loop_without_a_startup_probe() {
    let probe = json!({ "period": "1s", "timeout": "100ms", "failures": 1 });
    let services = [
        json!({ "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "50ms" }] }, "liveness": probe }),
        json!({ "kind": "service", "concurrency": 1, "handlers": { "any": [{ "work": "50ms" }] }, "out_of_memory": { "requests": 20 } }),
        json!({ "kind": "service", "handlers": { "any": [{ "poison": "50%" }] } }),
    ];
    for app in services {
        let document = Document::from_value(json!({
            "v": 1, "duration": "10s",
            "nodes": { "users": { "kind": "client" }, "app": app },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "100/s" } }
        }));
        let run = runner::run(&document.unwrap(), 1).unwrap();
        assert_eq!(verdict(&run, "no-crash-loop").holds, CheckOutcome::No, "{app}");
    }
}
