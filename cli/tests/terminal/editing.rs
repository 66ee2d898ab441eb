//! Commands that edit a scenario preserve the rest of its text.

use serde_json::{Value, json};

use crate::harness::{file, netsplit, with_input};

const YAML: &str = "\
# Sizing agreed in the spring review
v: 1
duration: 6s
nodes:
  users: { kind: client }
  desk: { kind: service, replicas: 3 } #\tone per zone
workload:
  users: { loop: open, to: desk, rate: 20/s }
objectives: [{ want: availability >= 99% }]
";

fn parse_scenario(text: &str) -> Value {
    with_input(&["open", "-"], text.as_bytes()).json()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn fixes_and_imports_only_add_to_the_text() {
    let nginx = file(
        "editing.conf",
        b"server { location / { proxy_read_timeout 2s; proxy_pass http://desk; } }",
    );
    let json = format!("{:#}\n", parse_scenario(YAML));
    let fix_command = ["lint", "-", "--fix", "--seeds", "2"];
    for command in [
        &fix_command[..],
        &["import", &nginx, "--into", "-", "--call", "users->desk"],
    ] {
        let expected = with_input(command, json.as_bytes()).json();
        assert_ne!(expected, parse_scenario(YAML));
        for text in [
            YAML,
            &YAML.replace('\n', "\r\n"),
            &format!("\u{feff}{YAML}"),
            &format!("// Agreed\n{json}"),
        ] {
            let edited_text = with_input(command, text.as_bytes()).out;
            assert_eq!(parse_scenario(&edited_text), expected);
            let mut rest = edited_text.chars();
            assert!(
                text.chars().all(|kept| rest.any(|c| c == kept)),
                "{edited_text}"
            );
        }
    }
    let as_json = with_input(&[&fix_command[..], &["--json"]].concat(), YAML.as_bytes());
    assert_eq!(as_json.json()["duration"], "6s");
}

#[test]
fn csv_times_have_no_floating_point_noise() {
    let csv = with_input(&["record", "-", "--as", "csv"], YAML.as_bytes()).out;
    let times = csv.lines().skip(1).filter_map(|row| row.split(',').next());
    let longest = times.max_by_key(|time| time.len()).expect("there are rows");
    assert!(longest.len() <= "0.125".len(), "{longest}");
}

fn with_setting(text: &str, setting: &str) -> Value {
    let link = with_input(&["link", "-", "--set", setting], text.as_bytes());
    assert_eq!(link.code, 0, "{}", link.err);
    netsplit(&["open", link.out.trim()]).json()
}

#[test]
fn a_json_value_sets_a_whole_section() {
    let with_call = format!("{YAML}calls: {{ users->desk: {{ deadline: 1s }} }}");
    for (path, value) in [
        ("calls.users->desk", json!({ "timeout": "10ms" })),
        ("calls", json!({ "users->desk": { "timeout": "10ms" } })),
        ("nodes.desk", json!({ "kind": "service" })),
        ("nodes.desk.handlers.any", json!([{ "work": "3ms" }])),
        (
            "workload.users",
            json!({ "loop": "open", "to": "desk", "rate": "5/s" }),
        ),
        (
            "faults",
            json!([{ "fault": "crash", "at": "1s", "target": "desk" }]),
        ),
    ] {
        for text in [YAML, &with_call] {
            let scenario = with_setting(text, &format!("{path}={value}"));
            assert_eq!(
                scenario.pointer(&format!("/{}", path.replace('.', "/"))),
                Some(&value)
            );
        }
    }
    assert_eq!(
        with_setting(&with_call, "calls.users->desk=none")["calls"],
        json!({})
    );
    let invalid_run = with_input(
        &["run", "-", "--set", r#"calls.users->desk={"timeut":"1s"}"#],
        YAML.as_bytes(),
    );
    assert!(
        invalid_run.code == 2 && invalid_run.err.contains("timeut"),
        "{}",
        invalid_run.err
    );
}

#[test]
fn a_product_default_keeps_the_fields_that_it_does_not_list() {
    let table = netsplit(&["products"]).out;
    for (node, part, kept_field, (key, value)) in [
        (
            "service, autoscale: { max: 5, period: 1s }",
            "autoscale",
            "max",
            ("period", "15s"),
        ),
        (
            "store, replication: { mode: raft, replicas: 5 }",
            "replication",
            "replicas",
            ("heartbeat", "100ms"),
        ),
        (
            "store, replication: { mode: quorum, replicas: 5, handoff: 1s }",
            "replication",
            "replicas",
            ("mode", "raft"),
        ),
    ] {
        let table_entry = table
            .lines()
            .find_map(|line| line.split_once(&format!(".{part} ")));
        let setting = format!(
            "nodes.desk.{part}={}",
            table_entry.expect("it is listed").1.trim()
        );
        let scenario = with_setting(&YAML.replace("service, replicas: 3", node), &setting);
        let group = &scenario["nodes"]["desk"][part];
        assert_eq!(
            (&group[kept_field], &group[key]),
            (&json!(5), &json!(value))
        );
    }
}
