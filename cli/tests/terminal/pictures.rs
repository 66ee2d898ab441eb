//! A picture shows its screen and leads back to it, and a saved answer opens.

use netsplit_formats::picture_link::{MAX_PICTURE_BYTES, link_in_picture, png_with_link};
use netsplit_labs::presets;
use rayon::prelude::*;

use crate::harness::{
    netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

/// Drawing a PNG is slow, so these tests put the link in an existing one.
const PNG: &[u8] = include_bytes!("../../../docs/images/share.png");

fn output_of(arguments: &[&str], input: &[u8]) -> String {
    let output = run_with_stdin(arguments, input);
    assert_eq!(output.exit_code, 0, "{arguments:?}: {}", output.stderr);
    output.stdout
}

/// The text that an SVG draws.
fn words(svg: &str) -> String {
    let (_, shapes) = svg.split_once("</style>").expect("it has a style sheet");
    shapes.split('<').filter_map(|tag| Some(tag.split_once('>')?.1)).collect()
}

/// Without `NETSPLIT_FULL`, it takes every eighth lab.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_lab_reopens_from_its_svg_and_its_png() {
    let step = std::env::var_os("NETSPLIT_FULL").map_or(8, |_| 1);
    presets::all().par_iter().step_by(step).for_each(|lab| {
        let svg = output_of(&["render", lab.id, "--stage", "--embed-source"], b"").into_bytes();
        let png = png_with_link(PNG, &link_in_picture(&svg).expect(lab.id));
        let digest = output_of(&["digest", lab.id], b"");
        for picture in [svg, png] {
            assert_eq!(output_of(&["digest", "-"], &picture), digest);
        }
    });
}

#[test]
fn the_stage_states_its_run_and_redraws_from_its_own_file() {
    let design = scenario_with_value("/title", "<b>Shop</b>".into());
    let flags =
        ["render", "-", "--stage", "--embed-source", "--seed", "7", "--set", "errors@app=100%"];
    let svg = output_of(&flags, design.as_bytes());
    let text = words(&svg);
    for part in [
        "&lt;b&gt;Shop",
        "Availability\n0",
        "SLO \u{2265} 99 %",
        "Availability below 99 %",
        "error rate 100 %",
        "seed 7",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let file = write_temp_file("stage (1).SVG", svg.as_bytes());
    assert_eq!(words(&netsplit(&["render", &file, "--stage"]).stdout), text);
    assert_eq!(netsplit(&["run", &file]).exit_code, 1);
}

#[test]
fn released_pictures_open() {
    for picture in [
        &include_bytes!("../../../tests/e2e/released/8dc7978/picture.svg")[..],
        include_bytes!("../../../tests/e2e/released/8dc7978/picture.png"),
    ] {
        let output = run_with_stdin(&["open", "-"], picture);
        let design: serde_json::Value = serde_json::from_str(&output.stdout).expect(&output.stderr);
        assert_eq!([&design["title"], &design["faults"][0]["share"]], ["Flaky", "30%"]);
        assert!(output.stderr.contains("--seed 7"), "{}", output.stderr);
    }
}

#[test]
fn a_released_picture_opens_with_its_tiles_and_beats() {
    let picture = include_bytes!("../../../tests/e2e/released/71617aa/picture.svg");
    let design = run_with_stdin(&["open", "-"], picture).json();
    assert_eq!(design["story"]["tries"][0]["beats"][1]["parts"][0], "users->api");
    assert_eq!(design["nodes"]["psp"]["external"], true);
    let link = output_of(&["link", "-"], picture);
    for parameter in ["seed=7", "tiles=p50+of+browse,goodput", "tile=p99+of+buy", "changed-from="] {
        assert!(link.contains(parameter), "{parameter}: {link}");
    }
}

#[test]
fn a_picture_without_a_link_is_refused() {
    let design = small_scenario().to_string();
    let huge = [PNG, &vec![0; MAX_PICTURE_BYTES]].concat();
    for (file, message) in [
        (output_of(&["render", "-"], design.as_bytes()).as_bytes(), "holds no Netsplit link"),
        (
            output_of(&["render", "-", "--stage"], design.as_bytes()).as_bytes(),
            "holds no Netsplit link",
        ),
        (PNG, "holds no Netsplit link"),
        (&PNG[..200], "damaged picture"),
        (b"GIF89a", "found a GIF"),
        (&huge, "at most 32 MB"),
        (b"graph LR\n  a --> b", "found a Mermaid diagram"),
    ] {
        let output = run_with_stdin(&["run", "-"], file);
        assert!(output.exit_code == 2 && output.stderr.contains(message), "{}", output.stderr);
    }
}

#[test]
fn an_error_in_a_saved_answer_names_the_line_of_the_file() {
    let answer = "Here it is:\n\n```yaml\nv: 1\nnodes: { a: { kind: shop } }\nworkload: {}\n```\n";
    let errors = run_with_stdin(&["run", "-"], answer.as_bytes()).stderr;
    assert!(errors.contains("nodes.a.kind") && errors.contains("(line 5,"), "{errors}");
}
