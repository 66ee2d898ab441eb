//! The picture of a custom design shows its diagnosis.

use serde_json::{Value, json};

use crate::cause_size::{crash, design};
use crate::harness::run_with_stdin;

fn render(design: &Value, flags: &[&str]) -> String {
    let output = run_with_stdin(&[&["render", "-"], flags].concat(), design.to_string().as_bytes());
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    output.stdout
}

/// The texts of a picture that are red.
fn red_texts(svg: &str) -> Vec<&str> {
    let texts =
        svg.split("<text ").skip(1).filter_map(|text| text.split('<').next()?.split_once('>'));
    texts
        .filter(|(attributes, _)| attributes.contains("f-text-bad"))
        .map(|(_, text)| text)
        .collect()
}

#[test]
fn the_picture_shows_the_root_during_its_trigger_and_mutes_a_bystander() {
    let pause = json!({ "fault": "pause", "target": "bank", "at": "4s", "duration": "2s" });
    let mut design = design(&json!([crash("mail", 1, 7000), pause]));
    design["nodes"]["app"]["threads"] = json!(1);
    design["nodes"]["app"]["handlers"]["any"] = json!([{ "call": "bank" }, { "async": ["mail"] }]);
    design["nodes"]["bank"] = json!({ "kind": "store" });
    design["nodes"]["mail"] = json!({ "kind": "store" });
    let [system, diagram] = [&[][..], &["--figure", "diagram"]].map(|flags| render(&design, flags));
    assert!(red_texts(&system).contains(&"bank is paused, so requests time out"), "{system}");
    for svg in [system, diagram] {
        assert!(svg.contains(">paused<") && svg.contains("f-call is-on-path"), "{svg}");
        assert!(svg.contains("f-card is-harmless") && !red_texts(&svg).contains(&"mail"), "{svg}");
    }
}

#[test]
fn a_torn_saga_shows_the_write_that_stayed_or_ran_twice() {
    for (attempts, compensates, label) in [(2, true, "applied twice"), (1, false, "write stays")] {
        let mut design = design(
            &json!([{ "fault": "slow", "target": "shop", "factor": 7, "at": "2s", "duration": "1s" }]),
        );
        let step = json!({ "call": "shop", "compensate": "shop", "compensate_endpoint": "undo", "idempotent": false });
        design["nodes"]["app"] =
            json!({ "kind": "orchestrator", "compensate_unknown": compensates, "steps": [step] });
        design["nodes"]["shop"] = json!({ "kind": "service", "handlers": { "any": [{ "work": "20ms" }], "undo": [{ "work": "1ms" }] } });
        design["calls"] =
            json!({ "app->shop": { "timeout": "100ms", "retry": { "attempts": attempts } } });
        design["workload"]["users"] =
            json!({ "loop": "open", "to": "app", "rate": "10/s", "mix": { "reads": "0%" } });
        design["slos"] = json!(["all-or-compensated"]);
        let svg = render(&design, &["--figure", "transaction"]);
        assert_eq!(svg.contains(">compensate<"), compensates, "{svg}");
        assert!(svg.contains(">Saga torn: ") && svg.contains(&format!(">{label}<")), "{svg}");
    }
}

#[test]
fn a_partition_marks_only_the_side_that_is_cut_off() {
    let mut design = design(
        &json!([{ "fault": "cut", "from": ["region:south"], "to": ["region:north"], "at": "1s" }]),
    );
    design["nodes"]["users"]["zone"] = json!("north/a");
    design["nodes"]["app"] = json!({ "kind": "store", "zones": ["north/a", "north/b", "south/a"], "replication": { "mode": "quorum" } });
    for figure in ["system", "diagram"] {
        let svg = render(&design, &["--figure", figure, "--at", "4s"]);
        let red = red_texts(&svg);
        assert!(red.contains(&"app/3") && red.contains(&"cut off"), "{red:?}");
        assert!(["app", "app/1", "app/2"].iter().all(|name| !red.contains(name)), "{red:?}");
    }
}

#[test]
fn a_majority_that_no_client_reaches_is_the_side_that_is_cut_off() {
    let mut design = design(&json!([{ "fault": "cut", "from": ["app/1", "app/2"], "at": "1s" }]));
    design["nodes"]["app"] = json!({ "kind": "store", "replication": { "mode": "quorum" } });
    let svg = render(&design, &["--figure", "system", "--at", "4s"]);
    let red = red_texts(&svg);
    assert_eq!(["app/1", "app/2", "app/3"].map(|name| red.contains(&name)), [true, true, false]);
}

#[test]
fn a_failed_zone_is_named_among_compact_cards() {
    let mut design = design(&json!([crash("zone:eu/b", 2, 3000)]));
    design["nodes"]["users"]["zone"] = json!("eu/a");
    design["nodes"]["app"]["zones"] = json!(["eu/a", "eu/b", "eu/c"]);
    let names: Vec<_> = (0..9).map(|index| format!("part{index}")).collect();
    for name in &names {
        design["nodes"][name] = design["nodes"]["app"].clone();
    }
    design["nodes"]["app"]["handlers"]["any"] =
        names.iter().map(|name| json!({ "call": name })).collect();
    design["workload"]["users"]["rate"] = json!("10/s");
    for figure in ["system", "diagram"] {
        let svg = render(&design, &["--figure", figure]);
        assert!(red_texts(&svg).contains(&"Zone eu/b is down"), "{svg}");
    }
}

#[test]
fn the_diagram_marks_an_instance_of_a_service_that_is_cut_off() {
    let design =
        design(&json!([{ "fault": "cut", "from": ["app/2"], "at": "4s", "duration": "2s" }]));
    let svg = render(&design, &["--figure", "diagram"]);
    assert!(red_texts(&svg).windows(2).any(|row| row == ["cut off", "app/2"]), "{svg}");
}
