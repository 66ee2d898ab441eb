//! The links that blocks resolve to. The CLI's tests cover errors and expectations.

use netsplit_model::presets;

use super::*;

fn resolve(text: &str) -> Resolved {
    Block::parse(text)
        .unwrap()
        .resolve(presets::first().text)
        .unwrap()
}

#[test]
fn a_lab_without_steps_has_a_readable_link() {
    let block = resolve(
        "\u{feff}\r\n\tlab: start\r\n\tset: { attempts: 2 }\r\n\tcontrols: attempts, rate\r\n\tautoplay: 1\r\n",
    );
    let engine = netsplit_engine::ENGINE;
    assert_eq!(
        block.link.address(),
        format!("?lab=start&attempts=2&e={engine}&controls=attempts,rate&autoplay=1")
    );
    assert_eq!(block.steps, 0);
}

#[test]
fn the_scenario_that_steps_start_from_has_the_settings_of_the_block() {
    for keys in ["steps: [{ says: Look., t: 3s }]", "steps: true", "step: 2"] {
        let block = resolve(&format!("lab: start\nset: {{ replicas: 5 }}\n{keys}"));
        let original = Link::follow(&block.link.address()).unwrap().original;
        assert_eq!(
            original.get("nodes.app.replicas"),
            Some(&5.into()),
            "{keys}"
        );
        assert_eq!(original.get("story.cues"), None);
        let first = &original.scenario().unwrap().story.tries.0[0];
        assert_eq!(first.says == "Look.", keys.contains("Look."));
    }
}
