//! `render`: still and animated SVG, and PNG.

use serde_json::json;

use crate::harness::{netsplit, scenario_with_value, small_scenario, write_temp_file};

fn render(arguments: &[&str]) -> String {
    let output = netsplit(&[&["render"], arguments].concat());
    assert_eq!(output.exit_code, 0, "{arguments:?}: {}", output.stderr);
    output.stdout
}

#[test]
fn every_kind_of_picture_is_self_contained_and_keeps_text_as_text() {
    let app =
        json!({ "kind": "service", "label": "<a>&", "handlers": { "any": [{ "work": "5ms" }] } });
    let scenario_path =
        write_temp_file("render-kinds.json", scenario_with_value("/nodes/app", app).as_bytes());
    assert!(render(&[&scenario_path]).contains("&lt;a&gt;&amp;</text>"));
    for subject in ["--figure=diagram", "--figure=queue", "--chart=latency"] {
        for mode in ["--at=1s", "--animate"] {
            let svg = render(&[&scenario_path, subject, mode, "--width=500"]);
            let root = svg.lines().next().unwrap_or_default();
            assert!(root.starts_with("<svg ") && root.contains(" width=\"500\""), "{root}");
            assert_eq!(svg.contains("@keyframes"), mode == "--animate");
            assert_eq!(svg.matches("<g").count(), svg.matches("</g>").count());
            for forbidden_text in ["<a>", "<script", "href", "url("] {
                assert!(!svg.contains(forbidden_text), "{subject} {mode}: {forbidden_text}");
            }
        }
    }
}

#[test]
fn a_link_draws_the_same_picture_as_flags() {
    let svg_from_flags =
        render(&["start", "--set=attempts=2", "--figure=diagram", "--at=14s", "--theme=dark"]);
    assert_eq!(svg_from_flags, render(&["?lab=start&attempts=2&view=diagram&t=14s&theme=dark"]));
    assert_eq!(svg_from_flags, render(&["?lab=start&step=1&figure=diagram&t=14s&theme=dark"]));
    assert_ne!(svg_from_flags, render(&["?lab=start&figure=diagram&t=14s&theme=dark"]));
}

#[test]
fn an_animation_covers_its_range_and_has_one_still_frame() {
    let scenario_path =
        write_temp_file("render-range.json", small_scenario().to_string().as_bytes());
    let svg = render(&[&scenario_path, "--animate", "--from=1s", "--to=2s", "--at=1.5s"]);
    let is_hidden = |time: &str| {
        let (before, _) = svg.split_once(&format!(">{time} s<")).expect("it has this frame");
        let (_, frame_group) = before.rsplit_once("<g style").expect("the time changes");
        frame_group.contains(" opacity=\"0\"")
    };
    assert_eq!(["1.000", "1.500", "2.000"].map(is_hidden), [true, false, true]);
    assert_eq!(svg.matches(">users</text>").count(), 1);
}

#[test]
fn a_file_is_written_only_on_success() {
    let scenario_path =
        write_temp_file("render-refused.json", small_scenario().to_string().as_bytes());
    let output_path = write_temp_file("render-refused.svg", b"earlier");
    let file_contents = || std::fs::read_to_string(&output_path).expect("the file exists");
    for (flags, code, message) in [
        ("--figure ring", 2, "expected one of diagram, "),
        ("--chart latncy", 2, "latency"),
        ("--chart latency --figure queue", 2, "cannot be used with"),
        ("--at 4s", 2, "from 0s to 3s, found 4s"),
        ("--from 1s", 2, "--animate"),
        ("--animate --from 2s --to 1s", 2, "before 1s, found 2s"),
        ("--width 10", 2, "from 320 to 4000"),
        ("--max-events 100", 3, "resource limit"),
    ] {
        let mut arguments = vec!["render", &scenario_path, "-o", &output_path];
        arguments.extend(flags.split(' '));
        let output = netsplit(&arguments);
        assert!(
            output.exit_code == code && output.stderr.contains(message),
            "{flags}: {}",
            output.stderr
        );
        assert_eq!(file_contents(), "earlier");
    }
    assert_eq!(netsplit(&["render", &scenario_path, "-o", &scenario_path]).exit_code, 2);
    assert_eq!(render(&[&scenario_path, "-o", &output_path]), "");
    assert_eq!(file_contents(), render(&[&scenario_path]));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_step_draws_its_witness_unless_the_link_has_a_time() {
    assert!(render(&["?lab=caching&step=2"]).contains("Acknowledged write lost"));
    assert!(render(&["?lab=caching&step=2&t=11s"]).contains("All requests succeed"));
}

#[test]
fn the_extension_of_the_output_decides_its_format() {
    let scenario_path = write_temp_file("render-png.json", small_scenario().to_string().as_bytes());
    let png_path = write_temp_file("render-png.PNG", b"");
    render(&[&scenario_path, "--width=500", "--embed-source", "-o", &png_path]);
    let image = std::fs::read(&png_path).unwrap();
    assert!(image.starts_with(b"\x89PNG") && image[16..20] == 500_u32.to_be_bytes());
    assert_eq!(netsplit(&["run", &png_path]).exit_code, 0);
    for (arguments, message) in [
        (&["--animate", "-o", &png_path][..], "--animate: expected an .svg file"),
        (&["--theme=auto", "-o", &png_path], "--theme auto: expected an .svg file"),
        (&["-o", &png_path.replace(".PNG", ".pdf")], "expected an .svg or .png file"),
    ] {
        let output = netsplit(&[&["render", &scenario_path], arguments].concat());
        assert!(output.exit_code == 2 && output.stderr.contains(message), "{}", output.stderr);
    }
}
