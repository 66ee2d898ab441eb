//! Tests that keys and labels change only the names in a sentence.

use netsplit_analysis::diagnosis::answer::Diagnosis;
use netsplit_analysis::executor::{Serial, block_on};
use netsplit_scenario::sentence::Sentence;
use netsplit_tests::dice::Dice;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::document;

/// Keys that are also words of the sentences.
const KEYS: [&str; 8] =
    ["requests", "threads", "queue", "calls", "the", "topic", "timeout", "events"];

const LABELS: [&str; 7] = [
    "Orders",
    "\u{5d4}\u{5d6}\u{5de}\u{5e0}\u{5d5}\u{5ea}",
    "\u{627}\u{644}\u{637}\u{644}\u{628}\u{627}\u{62a}",
    "Calls to. So",
    "{} # @",
    "Workers",
    "a \u{2192} b",
];

/// A design whose request type and topic have the key of a node. `keys` are those of its service, store, broker and consumer.
fn design(keys: [&str; 4], fault: usize) -> Value {
    let [app, store, broker, worker] = keys;
    let faults = [
        json!({ "fault": "crash", "target": store }),
        json!({ "fault": "pause", "target": store }),
        json!({ "fault": "errors", "target": store, "ratio": "100%" }),
        json!({ "fault": "slow", "target": worker, "factor": 100 }),
        json!({ "fault": "errors", "target": worker, "ratio": "100%" }),
    ];
    let mut fault = faults[fault % faults.len()].clone();
    (fault["at"], fault["duration"]) = (json!("2s"), json!("3s"));
    json!({
        "v": 1, "duration": "12s", "cool_down": "2s",
        "requests": { store: { "operation": "write" } },
        "nodes": {
            "users": { "kind": "client" },
            app: { "kind": "service", "threads": 4, "handlers": { "any": [{ "call": store }, { "publish": app, "to": broker }] } },
            store: { "kind": "store" },
            broker: { "kind": "broker", "topics": { app: { "to": [worker], "partitions": 2, "max_deliveries": 3 } } },
            worker: { "kind": "service", "handlers": { "any": [{ "work": "5ms" }] } }
        },
        "calls": { format!("users->{app}"): { "timeout": "1s" } },
        "workload": { "users": { "loop": "open", "to": app, "rate": "20/s", "arrivals": "constant", "mix": { "requests": [store] } } },
        "faults": [fault],
        "slos": ["availability >= 99%", "event_p99 <= 500ms", "dead_letters <= 0"]
    })
}

/// Every sentence of a design's report.
fn sentences(scenario: &Value) -> Vec<Sentence> {
    let document = document(scenario);
    let run = labs::run(&document, 1);
    let mut diagnosis = Diagnosis::of(&run, 1);
    block_on(diagnosis.review_and_experiment(&document, (&run, 1), &Serial, &|| false));
    let parts = diagnosis
        .answers
        .iter()
        .flat_map(netsplit_analysis::diagnosis::answer::Answer::parts)
        .map(|(_, text)| text);
    parts.chain(diagnosis.review.impact.clone().map(|impact| impact.text)).collect()
}

/// The text with what each name stands for in its place. A possessive ending depends on the name.
fn without_names(sentence: &Sentence) -> String {
    let spans = sentence.spans().into_iter().map(|span| match span.mention {
        Some(mention) if mention.is_name() => format!("<{mention:?}>"),
        _ => span.text,
    });
    spans.collect::<String>().replace(">'s", ">'")
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn only_the_names_change_with_the_labels() {
    for seed in 0..10 {
        let mut dice = Dice::new(seed);
        let first = dice.between(0, 7) as usize;
        let keys = [0, 1, 2, 3].map(|offset| KEYS[(first + offset) % KEYS.len()]);
        let plain = design(keys, seed as usize);
        let mut labelled = plain.clone();
        for key in keys {
            labelled["nodes"][key]["label"] = json!(dice.pick(&LABELS));
        }
        let [plain, labelled] = [plain, labelled].map(|scenario| sentences(&scenario));
        assert!(plain.len() >= 3, "seed {seed}: {plain:?}");
        let [expected, found] =
            [&plain, &labelled].map(|all| all.iter().map(without_names).collect::<Vec<_>>());
        assert_eq!(expected, found, "seed {seed}");
        let shows_key = |text: &String| {
            keys.iter()
                .any(|key| text.contains(&format!("{key}->")) || text.contains(&format!(".{key}")))
        };
        assert!(
            !labelled.iter().map(Sentence::to_string).any(|text| shows_key(&text)),
            "seed {seed}"
        );
    }
}
