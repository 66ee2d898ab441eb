//! Tests of what the reader takes from a text, and of what it says about the rest.

use super::*;

const YAML: &str =
    "v: 1\nnodes:\n  a: { kind: client } # assumed\n\nworkload: {}\nslos:\n- recovers\n";

const RUNNABLE: &str = "v: 1\nnodes:\n  a: { kind: client, label: Bob’s “app” }\n  b: { kind: store }\nworkload:\n  a: { loop: open, to: b, rate: 5/s }\n";

fn read(text: &str) -> (String, String) {
    match read_input(text.as_bytes()) {
        Ok(Reading { content: Content::Scenario(code), left_out }) => {
            (code.text, left_out.join(" "))
        }
        other => panic!("{text}: {other:?}"),
    }
}

fn problem(text: &str) -> String {
    read_input(text.as_bytes()).expect_err(text).problem
}

#[test]
fn an_answer_gives_its_scenario() {
    let prefixed = |prefix| YAML.lines().flat_map(|line| [prefix, line, "\n"]).collect::<String>();
    for answer in [
        format!(
            "Here it is:\n\n```yaml\n{YAML}```\n\nRaise the rate.\n- faults: I assumed one crash"
        ),
        format!("\u{feff}~~~\n{YAML}~~~").replace('\n', "\r\n"),
        format!("# Design\n```mermaid\ngraph LR\n```\n```yml\n{YAML}```\n```sh\nnetsplit run\n```"),
        format!("```yaml\nservices:\n  a: {{ image: b }}\n```\n```yaml:shop.yaml\n{YAML}```"),
        format!("1. Save this:\n\n   ```yaml\n{}   ```\n2. Run it.", prefixed("   ")),
        format!("1. Save this:\n   ```yaml\n{YAML}```\n"),
        format!("> ```\n{}> ```", prefixed("> ")),
        format!(
            "Here is the scenario:\nyaml\nCopy code\n{YAML}Assumptions\n\nThe rate is a guess."
        )
        .replace("  a", "\u{a0} a"),
        format!("{YAML}```\nDone."),
        format!("Sure!\n{YAML}Good luck!"),
        format!("---\ntitle: Notes\n---\n{YAML}"),
        format!("---\ntitle: Notes\n---\nSee:\n```\n{YAML}```"),
        format!("Try this: ```{}``` and tell me", YAML.trim_end()),
        format!(
            "{PROMPT_OPENING}\n```yaml\n{RUNNABLE}```\n# My system\nA shop.\n```yaml\n{YAML}```"
        ),
    ] {
        assert_eq!(read(&answer), (YAML.to_owned(), String::new()), "{answer}");
    }
}

#[test]
fn a_scenario_loses_no_line() {
    for rest in [
        "Faults:\n  - fault: crash\nThat is all of it.",
        "faults [a]\n",
        "This comment lacks its sign\nfaults: []\n",
        "Duration: 5s\n",
        "question: |\n  ```\n  nodes: 1\n  ```\n",
    ] {
        let text = format!("# Mine\n{YAML}{rest}");
        assert_eq!(read(&text), (text, String::new()));
    }
    let reordered = format!("faults:\n  - fault: crash\n{YAML}");
    assert_eq!(read(&format!("Here it is:\n{reordered}")).0, reordered);
}

#[test]
fn every_part_that_is_left_out_is_named() {
    let earlier = YAML.replace("client", "user");
    for (text, expected) in [
        (
            format!("```\n{earlier}```\nCorrected:\n```\n{YAML}```"),
            "at lines 12 to 18, and left out lines 2 to 8",
        ),
        (
            format!("{earlier}Here is the corrected one:\n{YAML}"),
            "at lines 9 to 15, and left out lines 1 to 7",
        ),
        (
            format!("```\n{YAML}```\n```yaml\nnodes: {{ a: {{ kind: store }} }}\n```"),
            "left out the block at line 11 (\"nodes: { a: { kind: store } }\")",
        ),
        (format!("```\n{YAML}```\n```\n  a->b: {{ timeout: 1s }}\n```"), "line 11"),
        (format!("```\n{YAML}```\n```yaml\nserver: {{ port: 80 }}\n```"), "line 11"),
        (format!("```\n{YAML}```\nAdd:\n\n    calls:\n      a->b: {{}}"), "line 12"),
        (format!("```\n{earlier}```\n```\nfaults: []\n```\n```\n{YAML}```"), "line 11"),
    ] {
        let (scenario, left_out) = read(&text);
        assert!(scenario == YAML && left_out.contains(expected), "{text}: {scenario} {left_out}");
    }
}

const FAULTS: &str = "faults:\n  - { fault: crash, target: b, at: 1s }\n";

fn fenced(blocks: &[&str]) -> String {
    blocks.iter().flat_map(|block| ["Also:\n```yaml\n", block, "```\n"]).collect()
}

#[test]
fn a_block_that_only_adds_keys_is_merged() {
    let value = |text: &str| crate::input::parse_raw(text).unwrap();
    let with_faults = format!("{RUNNABLE}{FAULTS}");
    let expected = value(&with_faults);
    let json = format!("{}\n", value(RUNNABLE));
    let one_node = RUNNABLE.replace("  b: { kind: store }\n", "");
    for answer in [
        fenced(&[RUNNABLE, FAULTS]),
        fenced(&[FAULTS, RUNNABLE]),
        fenced(&[&json, FAULTS]),
        fenced(&[&one_node, "nodes:\n  b: { kind: store }\n", FAULTS]),
        fenced(&[&with_faults, "- { fault: crash, target: b, at: 1s }\n"]),
        format!("{RUNNABLE}Then add this to it:\n{FAULTS}"),
    ] {
        let (scenario, left_out) = read(&answer);
        assert_eq!((&value(&scenario), &*left_out), (&expected, ""), "{answer}");
    }
    let mistake = fenced(&[RUNNABLE, &FAULTS.replace("1s", "soon")]);
    let issues = crate::input::scenario(&mistake).unwrap_err().to_string();
    assert!(issues.contains("(line 13,"), "{issues}");
}

#[test]
fn a_fault_or_slo_that_cannot_be_merged_is_refused() {
    let other_faults = format!("{RUNNABLE}{}", FAULTS.replace("1s", "2s"));
    let more_load = format!("workload: {{ a: {{ rate: 9/s }} }}\n{FAULTS}");
    for (answer, cause) in [
        (fenced(&[&other_faults, FAULTS]), "changes `faults`"),
        (fenced(&[RUNNABLE, &more_load]), "changes `workload.a.rate`"),
        (fenced(&[RUNNABLE, "- { fault: crash }\n"]), "no map of top-level keys"),
        (fenced(&[RUNNABLE, "- p99 <= 1s\n"]), "no map of top-level keys"),
        (fenced(&[RUNNABLE]) + "\n    faults:\n      - fault: crash", "has no code fence"),
        (fenced(&["lab: start\n", FAULTS]), "into a lab"),
        (format!("See ?lab=start\n{}", fenced(&[FAULTS])), "into a link"),
    ] {
        assert!(problem(&answer).contains(cause), "{answer}: {}", problem(&answer));
    }
}

#[test]
fn an_answer_that_is_cut_off_anywhere_in_a_block_is_refused() {
    let start = format!("Here:\n```yaml\n{YAML}```\nOr:\n```");
    let answer = format!("{start}yaml\n{YAML}``");
    for end in ("Here:\n```".len()..YAML.len()).chain(start.len()..=answer.len()) {
        assert!(problem(&answer[..end]).contains("cut off"), "{end}");
    }
}

#[test]
fn typography_is_undone_only_where_it_breaks_the_scenario() {
    assert_eq!(read(RUNNABLE).0, RUNNABLE);
    let fault = |target: &str| {
        format!("{RUNNABLE}faults: [{{ fault: crash, at: 1s, target: {target} }}]\n")
    };
    assert_eq!(read(&fault("“b”")).0, fault("\"b\""));
    assert_eq!(read(&fault("‘b’")).0, fault("'b'"));
    assert_eq!(read(&RUNNABLE.replace(": ", ":\u{a0}")).0, RUNNABLE);
    assert_eq!(read(&format!("\u{200b}{RUNNABLE}")).0, RUNNABLE);
}

#[test]
fn a_link_is_found_in_everything_that_share_writes() {
    let link = "?lab=start&nodes.db.read=exp(2ms)";
    let html = link.replace('&', "&amp;");
    let page = serde_json::json!({ "query": format!("{link}&embed=1"), "fragment": "" });
    for text in [
        format!("{link}\n"),
        link.replace('&', "\n&"),
        format!("See https://example.org/{link}."),
        format!("See this (https://example.org/{link})"),
        format!("[A title](https://example.org/{link})"),
        format!("[![A title](a.svg)](https://example.org/{link})"),
        format!("<iframe src=\"https://example.org/{html}&amp;embed=1\" title=\"A\"></iframe>"),
        format!(
            "<netsplit-lab link=\"{html}\"><a href=\"https://example.org/{html}\">A</a></netsplit-lab>"
        ),
        format!(
            "<!doctype html>\n<html data-link=\"embed\"><script id=\"netsplit-data\">{page}</script>{}",
            " ".repeat(LONGEST)
        ),
    ] {
        let expected = Reading { content: Content::Link(link.to_owned()), left_out: Vec::new() };
        assert_eq!(read_input(text.as_bytes()), Ok(expected), "{}", text.trim());
    }
    let two = read_input(b"?lab=start or ?lab=quorum").unwrap();
    assert_eq!((two.content, two.left_out.len()), (Content::Link("?lab=quorum".to_owned()), 1));
}

#[test]
fn other_formats_are_named_with_their_place() {
    for (text, expected) in [
        (
            "version: '3'\nservices:\n  a: { image: b }",
            "a Compose file; build a scenario from it with `netsplit model`",
        ),
        ("Ours:\n```yaml\napiVersion: v1\nkind: Service\n```", "a Kubernetes manifest"),
        ("[{\"traceId\":\"a\"}]", "traces"),
        ("apiVersion: networking.istio.io/v1\nkind: VirtualService", "Istio configuration"),
        (
            "upstream a { server b; }",
            "nginx configuration; apply it to a call with `netsplit import`",
        ),
        ("backend a\n  server b c:80", "HAProxy"),
        ("static_resources:\n  clusters: []", "Envoy"),
        ("http_req_duration..: avg=5ms p(95)=9ms", "(k6); read them with `netsplit latency`"),
        ("{:process 0, :type :invoke, :f :read}", "`netsplit check`"),
        ("digraph a {\n  b -> c\n}", "a Graphviz diagram"),
        ("graph TD;A-->B", "a Mermaid diagram"),
        ("---\ntitle: x\n---\n%% y\n flowchart LR\n A[nodes: 3]", "a Mermaid diagram"),
        ("https://example.org/", "a link without ?lab="),
        (&format!("{PROMPT_OPENING}\n```yaml\n{YAML}```\n# My system\n\ngraph LR"), "own prompt"),
        ("\ngraph theory\nis fun", "found \"graph theory\" at line 2"),
    ] {
        assert!(problem(text).contains(expected), "{text}: {}", problem(text));
    }
}

#[test]
fn only_traces_and_manifests_go_to_the_importer() {
    for head in
        [&b"\x1f\x8b\x08"[..], b"[{\"traceId\":\"a\"", b"apiVersion: v1", b"# x\nservices:\n"]
    {
        assert!(foreign::is_system_file(head), "{head:?}");
    }
    let answer = format!("```\nservices:\n```\n```\n{YAML}```");
    for head in
        ["", r#"{"v":1,"title":"A \"traceId\" lab"}"#, "v: 1\nnodes:\n  services:\n", &answer]
    {
        assert!(!foreign::is_system_file(head.as_bytes()), "{head}");
    }
}
