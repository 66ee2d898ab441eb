//! `claims` on Markdown files.

use serde_json::{Value, json};

use crate::said::{Said, file, netsplit, scenario};

/// Checks a document in which `SRC` stands for the `src` line of a small scenario beside it.
fn claims(name: &str, markdown: &str, flags: &[&str]) -> Said {
    file(&format!("{name}.json"), scenario().to_string().as_bytes());
    let markdown = markdown.replace("SRC", &format!("src: {name}.json"));
    let path = file(&format!("{name}.md"), markdown.as_bytes());
    netsplit(&[&["claims", &path], flags].concat())
}

fn column(said: &Said, key: &str) -> Value {
    let all = said.json();
    let rows = all.as_array().expect("the output is a list");
    rows.iter().map(|row| row[key].clone()).collect()
}

#[test]
fn each_step_starts_from_the_settings_of_its_block() {
    let post = "```netsplit
SRC
set: { global.latency: 50ms }
expect: availability >= 99%
steps:
  - text: Errors.
    set: { global.errors: 50% }
    expect: [not availability >= 90%, p50 >= 100ms]
  - text: No errors again.
    expect:
      - availability >= 99%
      - p50 <= 50ms
  - Only text.
```";
    let said = claims("post-steps", post, &["--json"]);
    assert_eq!(column(&said, "line"), json!([4, 8, 8, 11, 12, 13]));
    assert_eq!(column(&said, "step"), json!([null, 1, 1, 2, 2, 3]));
    assert_eq!(column(&said, "passed"), json!([5, 5, 5, 5, 0, 1]));
    let said = claims("post-steps", post, &[]);
    assert_eq!(said.code, 1);
    let failure = "post-steps.md:12: failed: step 2: p50 <= 50ms (true on 0 of 5 seeds). Seed 1:";
    assert!(said.out.contains(failure), "{}", said.out);
}

#[test]
fn a_number_that_is_true_only_on_the_seed_of_the_block_fails() {
    let design = file("post-seed-run.json", scenario().to_string().as_bytes());
    let run = netsplit(&["run", &design, "--seed", "7", "--json"]).json();
    let p99 = run["summary"]["p99"].as_f64().expect("requests succeeded");
    let (min, max) = (p99 - 1e-6, p99 + 1e-6);
    let post =
        format!("```netsplit\nSRC\nseed: 7\nexpect: [p99 >= {min:.7}s, p99 <= {max:.7}s]\n```");
    assert_eq!(claims("post-seed", &post, &["--seeds", "1"]).code, 0);
    assert_eq!(claims("post-seed", &post, &[]).code, 1);
}

#[test]
fn an_inconclusive_result_never_passes() {
    for (keys, flags) in [
        ("expect: linearizable", &["--json"][..]),
        ("expect: not linearizable", &["--json"]),
        ("", &["--json", "--max-events", "100"]),
    ] {
        let said = claims(
            "post-unknown",
            &format!("```netsplit\nSRC\n{keys}\n```"),
            flags,
        );
        assert_eq!(
            (said.code, column(&said, "outcome")),
            (1, json!(["undecided"])),
            "{keys}"
        );
    }
}

#[test]
fn blocks_are_found_in_every_container() {
    for (post, line) in [
        ("\u{feff}```netsplit\r\n\r\nSRC\r\n```\r\n", 3),
        ("   ~~~ netsplit title=\"A\"\n   SRC\n   ~~~", 2),
        ("1. a\n   - b\n\n     ```netsplit\n     SRC\n     ```", 5),
        ("> ```netsplit\n> SRC\n> ```", 2),
        (
            "!!! note\n\n    === \"A\"\n\n        ```netsplit\n        SRC\n        ```",
            6,
        ),
        ("```{netsplit}\nSRC\n```", 2),
        ("```{ .netsplit }\nSRC\n```", 2),
        ("```{code-block} netsplit\n:caption: A\n\nSRC\n```", 4),
        (":::{code-block} netsplit\nSRC\n:::\nText", 2),
        ("Text\n\n````{note}\n```netsplit\nSRC\n```\n````", 5),
        (":::tip\n```netsplit\nSRC\n```\n:::", 3),
    ] {
        let said = claims("post-fences", post, &["--json"]);
        assert_eq!(
            (said.code, column(&said, "line")),
            (0, json!([line])),
            "{post}"
        );
    }
}

#[test]
fn quoted_blocks_do_not_run_and_doubtful_ones_are_reported() {
    for (post, is_reported) in [
        ("````markdown\n```netsplit\nSRC\n```\n````", false),
        ("<!--\n```netsplit\nSRC\n```\n-->", false),
        ("```netsplit-output\nSRC\n```", false),
        ("\n    ```netsplit\n    SRC\n    ```", true),
        ("<details>\n```netsplit\nSRC\n```", true),
    ] {
        let said = claims("post-quoted", post, &[]);
        assert!(said.code == 2 && said.err.contains("found none"), "{post}");
        assert_eq!(
            said.err.contains(".md:2: this block is not checked"),
            is_reported,
            "{post}"
        );
    }
}

#[test]
fn errors_have_the_line_in_the_file() {
    for (block, line, message) in [
        ("lab: strat", 4, "did you mean `start`?"),
        ("lab: start\nexpcet: []", 5, "did you mean `expect`?"),
        (
            "lab: start\nset:\n  atempts: 2",
            6,
            "did you mean `attempts`?",
        ),
        ("SRC\nset:\n  replicas: 3\n  global.loss: lots", 7, "lots"),
        ("SRC\ncontrols: [replcas]", 5, "did you mean `replicas`?"),
        ("SRC\ntiles: goodpt", 5, "did you mean `goodput`?"),
        ("SRC\nexpect:\n- conservation\n- p99 < 1s", 7, "<= or >="),
        ("SRC\nsteps:\n- text: A\n  at: 9s", 7, "(3s), found 9s"),
        ("SRC\nsteps:\n- text: A\n  figure: diagam", 7, "`diagram`?"),
        ("SRC\nsteps: true", 5, "found none"),
        ("SRC\nstep: 2", 5, "found \"2\""),
        ("SRC\ntheme: pink", 5, "auto, light, dark"),
        ("lab: start\nSRC", 5, "found both"),
        ("src: missing.yaml", 4, "file not found"),
        ("seed: 2", 4, "or a whole scenario"),
        ("SRC\nset: a: b", 5, "line 5"),
        ("{\"lab\": \"start\",\n\"seed\": }", 5, "line 5"),
        (
            "v: 1\nworkload: {}\nnodes:\n  db: { kind: stor }",
            7,
            "`store`?",
        ),
        ("v: 1\nworkload: {}\nnodes: {}\nexpcet: []", 7, "`expect`?"),
    ] {
        let said = claims(
            "post-errors",
            &format!("# Post\n\n```netsplit\n{block}\n```\n"),
            &[],
        );
        let is_located = said.err.contains(&format!("post-errors.md:{line}: "));
        assert!(
            said.code == 2 && is_located && said.err.contains(message),
            "{block}\n{}",
            said.err
        );
    }
}

#[test]
fn several_documents_are_checked_together() {
    let mut inline = scenario();
    inline["expect"] = json!(["availability >= 99%"]);
    let post = format!("```netsplit\n{inline:#}\n```");
    let prose = file("post-prose.md", b"No blocks.");
    let said = claims("post-several", &post, &[&prose]);
    assert!(
        said.out.ends_with("1 of 1 check passed in 1 block.\n"),
        "{}",
        said.err
    );
    assert_eq!(claims("post-several", &post, &["start"]).code, 2);
}
