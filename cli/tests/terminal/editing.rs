//! Commands that edit a scenario preserve the rest of its text.

use serde_json::{Value, json};

use crate::harness::{netsplit, run_with_stdin, write_temp_file};

const YAML_SCENARIO: &str = "\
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
    run_with_stdin(&["open", "-"], text.as_bytes()).json()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn fixes_and_imports_only_add_to_the_text() {
    let nginx_config_path = write_temp_file(
        "editing.conf",
        b"server { location / { proxy_read_timeout 2s; proxy_pass http://desk; } }",
    );
    let json = format!("{:#}\n", parse_scenario(YAML_SCENARIO));
    let fix_command = ["lint", "-", "--fix", "--seeds", "2"];
    for command in
        [&fix_command[..], &["import", &nginx_config_path, "--into", "-", "--call", "users->desk"]]
    {
        let expected = run_with_stdin(command, json.as_bytes()).json();
        assert_ne!(expected, parse_scenario(YAML_SCENARIO));
        for text in [
            YAML_SCENARIO,
            &YAML_SCENARIO.replace('\n', "\r\n"),
            &format!("\u{feff}{YAML_SCENARIO}"),
            &format!("// Agreed\n{json}"),
        ] {
            let edited_text = run_with_stdin(command, text.as_bytes()).stdout;
            assert_eq!(parse_scenario(&edited_text), expected);
            let mut rest = edited_text.chars();
            assert!(text.chars().all(|kept| rest.any(|c| c == kept)), "{edited_text}");
        }
    }
    let as_json =
        run_with_stdin(&[&fix_command[..], &["--json"]].concat(), YAML_SCENARIO.as_bytes());
    assert_eq!(as_json.json()["duration"], "6s");
}

#[test]
fn csv_times_have_no_floating_point_noise() {
    let csv = run_with_stdin(&["record", "-", "--as", "csv"], YAML_SCENARIO.as_bytes()).stdout;
    let times = csv.lines().skip(1).filter_map(|row| row.split(',').next());
    let longest = times.max_by_key(|time| time.len()).expect("there are rows");
    assert!(longest.len() <= "0.125".len(), "{longest}");
}

fn with_setting(text: &str, setting: &str) -> Value {
    let link = run_with_stdin(&["link", "-", "--set", setting], text.as_bytes());
    assert_eq!(link.exit_code, 0, "{}", link.stderr);
    netsplit(&["open", link.stdout.trim()]).json()
}

#[test]
fn a_json_value_sets_a_whole_section() {
    let with_call = format!("{YAML_SCENARIO}calls: {{ users->desk: {{ deadline: 1s }} }}");
    for (path, value) in [
        ("calls.users->desk", json!({ "timeout": "10ms" })),
        ("calls", json!({ "users->desk": { "timeout": "10ms" } })),
        ("nodes.desk", json!({ "kind": "service" })),
        ("nodes.desk.handlers.any", json!([{ "work": "3ms" }])),
        ("workload.users", json!({ "loop": "open", "to": "desk", "rate": "5/s" })),
        ("faults", json!([{ "fault": "crash", "at": "1s", "target": "desk" }])),
    ] {
        for text in [YAML_SCENARIO, &with_call] {
            let scenario = with_setting(text, &format!("{path}={value}"));
            assert_eq!(scenario.pointer(&format!("/{}", path.replace('.', "/"))), Some(&value));
        }
    }
    assert_eq!(with_setting(&with_call, "calls.users->desk=none")["calls"], json!({}));
    let invalid_run = run_with_stdin(
        &["run", "-", "--set", r#"calls.users->desk={"timeut":"1s"}"#],
        YAML_SCENARIO.as_bytes(),
    );
    assert!(
        invalid_run.exit_code == 2 && invalid_run.stderr.contains("timeut"),
        "{}",
        invalid_run.stderr
    );
}

#[test]
fn a_product_default_keeps_the_fields_that_it_does_not_list() {
    let table = netsplit(&["products"]).stdout;
    for (node, part, kept_field, (key, value)) in [
        ("service, autoscale: { max: 5, period: 1s }", "autoscale", "max", ("period", "15s")),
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
        let table_entry = table.lines().find_map(|line| line.split_once(&format!(".{part} ")));
        let setting = format!("nodes.desk.{part}={}", table_entry.expect("it is listed").1.trim());
        let scenario = with_setting(&YAML_SCENARIO.replace("service, replicas: 3", node), &setting);
        let group = &scenario["nodes"]["desk"][part];
        assert_eq!((&group[kept_field], &group[key]), (&json!(5), &json!(value)));
    }
}
