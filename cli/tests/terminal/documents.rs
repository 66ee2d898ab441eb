//! `claims` on Markdown files.

use serde_json::{Value, json};

use crate::harness::{CliOutput, netsplit, small_scenario, write_temp_file};

/// Runs `claims` on a document, after replacing `SRC` with a `src` line that names a small scenario in the same folder.
fn run_claims(name: &str, markdown: &str, flags: &[&str]) -> CliOutput {
    write_temp_file(&format!("{name}.json"), small_scenario().to_string().as_bytes());
    let markdown = markdown.replace("SRC", &format!("src: {name}.json"));
    let path = write_temp_file(&format!("{name}.md"), markdown.as_bytes());
    netsplit(&[&["claims", &path], flags].concat())
}

fn json_column(output: &CliOutput, key: &str) -> Value {
    let results = output.json();
    let rows = results.as_array().expect("the output is a list");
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
    let output = run_claims("post-steps", post, &["--json"]);
    assert_eq!(json_column(&output, "line"), json!([4, 8, 8, 11, 12, 13]));
    assert_eq!(json_column(&output, "step"), json!([null, 1, 1, 2, 2, 3]));
    assert_eq!(json_column(&output, "passed"), json!([5, 5, 5, 5, 0, 1]));
    let output = run_claims("post-steps", post, &[]);
    assert_eq!(output.exit_code, 1);
    let failure = "post-steps.md:12: failed: step 2: p50 <= 50ms (true on 0 of 5 seeds). Seed 1:";
    assert!(output.stdout.contains(failure), "{}", output.stdout);
}

#[test]
fn an_expectation_that_holds_on_only_one_seed_fails() {
    let scenario_path =
        write_temp_file("post-seed-run.json", small_scenario().to_string().as_bytes());
    let run = netsplit(&["run", &scenario_path, "--seed", "7", "--json"]).json();
    let p99 = run["summary"]["p99"].as_f64().expect("requests succeeded");
    let (min, max) = (p99 - 1e-6, p99 + 1e-6);
    let post =
        format!("```netsplit\nSRC\nseed: 7\nexpect: [p99 >= {min:.7}s, p99 <= {max:.7}s]\n```");
    assert_eq!(run_claims("post-seed", &post, &["--seeds", "1"]).exit_code, 0);
    assert_eq!(run_claims("post-seed", &post, &[]).exit_code, 1);
}

#[test]
fn an_inconclusive_result_never_passes() {
    for (keys, flags) in [
        ("expect: linearizable", &["--json"][..]),
        ("expect: not linearizable", &["--json"]),
        ("", &["--json", "--max-events", "100"]),
    ] {
        let output = run_claims("post-unknown", &format!("```netsplit\nSRC\n{keys}\n```"), flags);
        assert_eq!(
            (output.exit_code, json_column(&output, "outcome")),
            (1, json!(["undecided"])),
            "{keys}"
        );
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn blocks_are_found_in_every_container() {
    for (post, line) in [
        ("\u{feff}```netsplit\r\n\r\nSRC\r\n```\r\n", 3),
        ("   ~~~ netsplit title=\"A\"\n   SRC\n   ~~~", 2),
        ("1. a\n   - b\n\n     ```netsplit\n     SRC\n     ```", 5),
        ("> ```netsplit\n> SRC\n> ```", 2),
        ("!!! note\n\n    === \"A\"\n\n        ```netsplit\n        SRC\n        ```", 6),
        ("```{netsplit}\nSRC\n```", 2),
        ("```{ .netsplit }\nSRC\n```", 2),
        ("```{code-block} netsplit\n:caption: A\n\nSRC\n```", 4),
        (":::{code-block} netsplit\nSRC\n:::\nText", 2),
        ("Text\n\n````{note}\n```netsplit\nSRC\n```\n````", 5),
        (":::tip\n```netsplit\nSRC\n```\n:::", 3),
        ("```{ #id .netsplit }\nSRC\n```", 2),
        ("```{code-block} netsplit\n---\ncaption: A\n---\nSRC\n```", 5),
        ("- :::{code-block} netsplit\n  SRC\n  :::", 2),
        ("> :::{code-block} netsplit\n> SRC\n> :::", 2),
        ("Term\n:   ```netsplit\n    SRC\n    ```", 3),
        ("<details>\n```netsplit\nSRC\n```", 3),
        ("{{< highlight netsplit \"linenos=table\" >}}\nSRC\n{{< /highlight >}}", 2),
        ("{% highlight netsplit %}\nSRC\n{% endhighlight %}", 2),
        (
            "<netsplit-lab id=a>\n  <script type=\"text/yaml\">\n    SRC\n\n  </script>\n</netsplit-lab>",
            3,
        ),
        ("Text <netsplit-lab>\nSRC\n</netsplit-lab>", 2),
        ("<netsplit-lab source=\"\nSRC\"></netsplit-lab>", 2),
        ("```{raw} html\n<netsplit-lab><pre>\nSRC</pre></netsplit-lab>\n```", 3),
    ] {
        let output = run_claims("post-fences", post, &["--json"]);
        assert_eq!((output.exit_code, json_column(&output, "line")), (0, json!([line])), "{post}");
    }
}

#[test]
fn quoted_blocks_do_not_run_and_ambiguous_blocks_are_reported() {
    for (post, is_reported) in [
        ("````markdown\n```netsplit\nSRC\n```\n````", false),
        ("<!--\n```netsplit\nSRC\n```\n-->", false),
        ("```netsplit-output\nSRC\n```", false),
        ("\n    ```netsplit\n    SRC\n    ```", true),
        ("Use `<netsplit-lab>`. We expect: nothing.", false),
        ("```yaml\nSRC\nexpect: [a]\n```", false),
    ] {
        let output = run_claims("post-quoted", post, &[]);
        assert!(output.exit_code == 2 && output.stderr.contains("found none"), "{post}");
        assert_eq!(
            output.stderr.contains(".md:2: this block is not checked"),
            is_reported,
            "{post}"
        );
    }
}

#[test]
fn block_errors_report_the_document_line_number() {
    for (block, line, message) in [
        ("lab: strat", 4, "did you mean `start`?"),
        ("lab: start\nexpcet: []", 5, "did you mean `expect`?"),
        ("lab: start\nset:\n  atempts: 2", 6, "did you mean `attempts`?"),
        ("SRC\nset:\n  replicas: 3\n  global.loss: lots", 7, "lots"),
        ("SRC\ncontrols: [replcas]", 5, "did you mean `replicas`?"),
        ("SRC\ntiles: goodpt", 5, "did you mean `goodput`?"),
        ("SRC\nexpect:\n- conservation\n- p99 = 1s", 7, "> or >="),
        ("SRC\nsteps:\n- text: A\n  at: 9s", 7, "(3s), found 9s"),
        ("SRC\nsteps:\n- text: A\n  figure: diagam", 7, "`diagram`?"),
        ("SRC\ncompare: { A: {} }", 5, "2 to 4 designs, found 1"),
        ("SRC\ncompare:\n  A: {}\n  B:\n    global.loss: lots", 8, "lots"),
        ("SRC\ncompare: { A: {}, B: {} }\nexpect:\n  C: recovers", 7, "design"),
        (
            "SRC\ncompare: { A: {}, B: { replicas: 3 } }\ncontrols: [replicas]",
            6,
            "which \"B\" sets",
        ),
        ("SRC\nhide: [titel]", 5, "did you mean `title`?"),
        ("SRC\nheight: 500\nmax_height: 400", 6, "at least `height`"),
        ("SRC\nsteps: true", 5, "found none"),
        ("SRC\nstep: 2", 5, "found \"2\""),
        ("SRC\ntheme: pink", 5, "auto, light, dark"),
        ("lab: start\nSRC", 5, "found both"),
        ("src: missing.yaml", 4, "file not found"),
        ("seed: 2", 4, "or a whole scenario"),
        ("SRC\nset: a: b", 5, "line 5"),
        ("{\"lab\": \"start\",\n\"seed\": }", 5, "line 5"),
        ("v: 1\nworkload: {}\nnodes:\n  db: { kind: stor }", 7, "`store`?"),
        ("v: 1\nworkload: {}\nnodes: {}\nexpcet: []", 7, "`expect`?"),
    ] {
        let output =
            run_claims("post-errors", &format!("# Post\n\n```netsplit\n{block}\n```\n"), &[]);
        let has_location = output.stderr.contains(&format!("post-errors.md:{line}: "));
        assert!(
            output.exit_code == 2 && has_location && output.stderr.contains(message),
            "{block}\n{}",
            output.stderr
        );
    }
}

#[test]
fn several_documents_are_checked_together() {
    let mut inline_scenario = small_scenario();
    inline_scenario["expect"] = json!(["availability >= 99%"]);
    let post = format!("```netsplit\n{inline_scenario:#}\n```");
    let prose_path = write_temp_file("post-prose.md", b"No blocks.");
    let output = run_claims("post-several", &post, &[&prose_path]);
    assert!(output.stdout.ends_with("1 of 1 check passed in 1 block.\n"), "{}", output.stderr);
    assert_eq!(run_claims("post-several", &post, &["start"]).exit_code, 2);
}

#[test]
fn an_unsupported_block_is_inconclusive_unless_marked_as_an_example() {
    for form in [
        "    ```netsplit\n    SRC\n    expect: [p50 <= 1ms]\n    ```",
        "<pre><code class=\"language-netsplit\">SRC\nexpect: [p50 &lt;= 1ms]</code></pre>",
        "<netsplit-lab seed=\"2\">\nSRC\nexpect: [p50 <= 1ms]\n</netsplit-lab>",
        "<netsplit-lab source={`SRC\nexpect: [p50 <= 1ms]`} />",
        "<netsplit-lab src=\"/blocks/a.yaml\"></netsplit-lab>",
        "<Code lang=\"netsplit\" code='{\"lab\": \"start\", \"expect\": []}' />",
        "    lab: start\n    expect: [p50 <= 1ms]",
        ".. code-block:: netsplit\n\n   SRC\n   expect: [p50 <= 1ms]",
    ] {
        let post_with_marker = |mark| format!("```netsplit\nSRC\n```\n\n{mark}\n\n{form}\n");
        let output = run_claims("post-net", &post_with_marker("Text"), &["--json"]);
        let actual =
            (output.exit_code, json_column(&output, "line"), json_column(&output, "outcome"));
        assert_eq!(actual, (1, json!([2, 7]), json!(["yes", "undecided"])), "{form}");
        let output = run_claims("post-net", &post_with_marker("<!-- netsplit: example -->"), &[]);
        assert_eq!(output.exit_code, 0, "{form}");
    }
}

#[test]
fn mdx_has_no_indented_code_and_its_own_comments() {
    let block = "```netsplit\n    lab: start\n    expect: p50 <= 1ms\n    ```";
    let post = format!(":::tip\n    {block}\n:::\n\n{{/*\n{}\n*/}}\n", block.replace("    ", ""));
    let output = netsplit(&[
        "claims",
        &write_temp_file("post.mdx", post.as_bytes()),
        "--seeds",
        "1",
        "--json",
    ]);
    assert_eq!(
        (json_column(&output, "line"), json_column(&output, "outcome")),
        (json!([4]), json!(["no"]))
    );
}

const COMPARISON_BLOCK: &str = "```netsplit
SRC
compare:
  Near: {}
  Far: { global.latency: 200ms }
expect:
  Near: p50 <= 100ms
  Far: [p50 >= 400ms, p50 <= 100ms]
steps:
  - { text: Less load., set: { global.load: 0.5 }, expect: p50 <= 100ms }
```";

#[test]
fn an_expectation_addresses_one_design_or_all() {
    let output = run_claims("post-race", COMPARISON_BLOCK, &["--json", "--seeds", "1"]);
    assert_eq!(json_column(&output, "design"), json!(["Near", "Far", "Far", "Near", "Far"]));
    assert_eq!(json_column(&output, "line"), json!([7, 8, 8, 10, 10]));
    assert_eq!(json_column(&output, "holds"), json!([true, true, false, true, false]));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn render_writes_a_poster_whose_name_changes_with_the_run() {
    let scenario_path =
        write_temp_file("post-poster.json", small_scenario().to_string().as_bytes());
    let folder = std::path::Path::new(&scenario_path).with_file_name("post-poster");
    let _ = std::fs::remove_dir_all(&folder);
    let text = COMPARISON_BLOCK
        .replace("SRC", "src: post-poster.json\nsteps: false\ntiles: p50")
        .replace("steps:\n  - ", "# ");
    let post_path = write_temp_file("post-poster.md", text.as_bytes());
    let render = |flags: &[&str]| {
        netsplit(&[&["render", &post_path, "-o", folder.to_str().unwrap()], flags].concat())
    };
    let read_poster =
        |name: &str| std::fs::read_to_string(folder.join("posters").join(name)).unwrap();
    let poster_names = || serde_json::from_str::<Vec<String>>(&read_poster("index.json")).unwrap();
    assert_eq!(render(&[]).exit_code, 0);
    let poster = read_poster(&format!("{}.narrow.svg", poster_names()[0]));
    let far_run =
        netsplit(&["run", &scenario_path, "--set", "global.latency=200ms", "--json"]).json();
    let p50 = netsplit_base::unit::Unit::Seconds.print(far_run["summary"]["p50"].as_f64().unwrap());
    for part in [">Near<", ">Far<", &p50, "@keyframes"] {
        assert!(poster.contains(part), "{part}");
    }
    write_temp_file("post-poster.json", format!("{:#}", small_scenario()).as_bytes());
    assert_eq!((render(&[]).exit_code, poster_names().len()), (0, 2));
    assert_eq!(render(&["--seed", "2"]).exit_code, 2);
    assert_eq!(render(&["--max-events", "100"]).exit_code, 3);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_failure_on_a_retuned_lab_says_how_to_pin_the_earlier_revision() {
    let passes = "and this block passes on an earlier revision. To pin that revision, add `e: 4` to the block.";
    let fails = "but this block does not pass on the earlier revision that `e: 4` pins, either.";
    for (keys, exit_code, outcome) in [
        ("expect: availability of b >= 99%", 1, Some(passes)),
        ("expect: p50 <= 1us", 1, Some(fails)),
        ("expect: availability of b >= 99%\ne: 4", 0, None),
        ("expect: availability of b >= 99%\ne: 5", 1, None),
        ("expect: availability of b >= 1%", 0, None),
    ] {
        let post = format!("```netsplit\nlab: bulkhead\nstep: 3\n{keys}\n```");
        let output = run_claims("post-retuned", &post, &["--seeds", "1"]);
        let note =
            output.stderr.split_once("post-retuned.md:2: ").map(|(_, note)| note.trim().to_owned());
        let expected = outcome.map(|outcome| format!("the lab bulkhead has changed, {outcome}"));
        assert_eq!((output.exit_code, note), (exit_code, expected), "{keys}");
    }
}
