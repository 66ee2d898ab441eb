//! A built-in lab stays a lab under the changes that it offers. Anything else is the user's design.

use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_scenario::editing::{apply, changed};
use netsplit_scenario::scenario::built_in::{inherit_lab, is_lab};
use netsplit_scenario::scenario::{Document, Widget, controls};
use serde_json::json;

fn stays_a_lab(lab: &Document, mut document: Document) -> bool {
    inherit_lab(lab, &mut document);
    is_lab(&document)
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_step_and_control_keeps_a_lab() {
    for preset in presets::all() {
        let lab = preset.document();
        for step in &lab.scenario().unwrap().story.tries.0 {
            let mut document = changed(&lab, &step.set).unwrap();
            assert!(stays_a_lab(&lab, document.clone()), "{}: {:?}", preset.id, step.set);
            for control in controls(&document, &lab) {
                let values = match control.editor {
                    Widget::Choice { options } => options,
                    Widget::Flag => vec!["false".to_owned(), "true".to_owned()],
                    _ => vec![control.text],
                };
                for value in values {
                    let mut next = document.clone();
                    if apply(&mut next, &control.name, &value).is_ok() && next.scenario().is_ok() {
                        assert!(
                            stays_a_lab(&lab, next.clone()),
                            "{}: {}={value}",
                            preset.id,
                            control.name
                        );
                        document = next;
                    }
                }
            }
            document.set("nodes.extra", json!({ "kind": "service" })).unwrap();
            assert!(!stays_a_lab(&lab, document), "{}", preset.id);
        }
    }
}

#[test]
fn a_link_decides_and_keeps_the_decision() {
    for (address, expected) in [
        ("?lab=start&rate=50/s&global.latency=5ms", true),
        ("?lab=quorum&e=4", true),
        ("?lab=start&nodes.app.price=$7", false),
    ] {
        let link = Link::follow(address).unwrap();
        assert_eq!(is_lab(&link.document), expected, "{address}");
        assert!(!is_lab(&Document::parse(&link.document.text()).unwrap()));
        let packed = Link::follow(&Link::to(link.document).address()).unwrap();
        assert_eq!(is_lab(&packed.document), expected, "{address}");
    }
}
