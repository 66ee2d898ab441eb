//! `link` and `open`.

use serde_json::{Value, json};

use crate::harness::{
    netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

fn lab_json(id: &str) -> Value {
    netsplit(&["open", id]).json()
}

#[test]
fn a_lab_link_contains_only_changed_settings() {
    let output = netsplit(&["link", "start", "--set", "rate=300/s", "--seed", "7"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    assert!(output.stdout.starts_with("?lab=start&v=2&rate=300/s&seed=7&e="), "{}", output.stdout);
    let with_base = netsplit(&["link", "start", "--base", "https://example.org/n/"]);
    assert!(
        with_base.stdout.starts_with("https://example.org/n/?lab=start&e="),
        "{}",
        with_base.stdout
    );
}

#[test]
fn custom_scenarios_round_trip_through_a_link() {
    let path = write_temp_file("journey.json", small_scenario().to_string().as_bytes());
    let link = netsplit(&["link", &path, "--base", "https://example.org/"]).stdout;
    assert!(link.contains("#s1="), "{link}");
    assert_eq!(netsplit(&["open", link.trim()]).json(), small_scenario());
    let (_, fragment) = link.trim().split_once('#').unwrap();
    assert_eq!(netsplit(&["open", &format!("#{fragment}")]).json(), small_scenario());
}

#[test]
fn open_applies_the_settings_of_a_link() {
    let mut expected = lab_json("start");
    expected["workload"]["users"]["rate"] = json!("300/s");
    assert_eq!(netsplit(&["open", "?lab=start&rate=300/s"]).json(), expected);
}

#[test]
fn broken_links_are_refused_with_every_problem() {
    let output = netsplit(&["run", "https://example.org/?lab=start&rate=fast&seed=-3&colour=red"]);
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""));
    assert_eq!(output.stderr.lines().count(), 3, "{}", output.stderr);
    for link in [
        "https://example.org/",
        "?rate=300/s",
        "?lab=nowhere",
        "#s1=abc",
        "#s1=%%%",
        "?lab=start&x=AAAA",
        "?lab=start&e=999",
    ] {
        for command in ["open", "run", "link"] {
            let output = netsplit(&[command, link]);
            assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{command} {link}");
            assert_eq!(output.stderr.lines().count(), 1, "{command} {link}: {}", output.stderr);
        }
    }
}

#[test]
fn a_link_that_would_not_open_is_not_printed() {
    let large_scenario = scenario_with_value("/title", json!("x".repeat(1_100_000)));
    let output = run_with_stdin(&["link", "-"], large_scenario.as_bytes());
    assert_eq!((output.exit_code, output.stdout.as_str()), (2, ""), "{}", output.stderr);
    let invalid_scenario = scenario_with_value("/workload/users/to", json!("nobody"));
    assert_eq!(run_with_stdin(&["link", "-"], invalid_scenario.as_bytes()).exit_code, 2);
}

/// Commands that take a scenario, with arguments that make them finish quickly. `LINK` stands for the link.
const SCENARIO_COMMANDS: [&str; 15] = [
    "run LINK --json",
    "run LINK --set workload.users.rate=1000/s --set slots=1 --json",
    "why LINK --json",
    "record LINK --as csv",
    "compare LINK --with slots=1 --seeds 2 --json",
    "sweep LINK --over slots=1,2 --seeds 1 --output csv",
    "optimize LINK --over slots=1,2 --seeds 1 --confirm 1",
    "search LINK --runs 2 --faults 0 --json",
    "inevitable LINK --set workload.users.rate=1000/s --set slots=1 --moments 2 --lucks 1 --json",
    "claims LINK --seeds 1 --json",
    "link LINK",
    "open LINK",
    "lint LINK --json",
    "export LINK --as envoy",
    "digest LINK",
];

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_command_runs_a_link_from_an_older_engine_with_a_notice() {
    let path = write_temp_file("older.json", small_scenario().to_string().as_bytes());
    let current_link = netsplit(&["link", &path]).stdout;
    let (_, fragment) = current_link.trim().split_once('#').unwrap();
    let older_link = format!("?e=1#{fragment}");
    let mut exit_codes = Vec::new();
    for command in SCENARIO_COMMANDS {
        let run = |link: &str| {
            let line = command.replace("LINK", link);
            netsplit(&line.split(' ').collect::<Vec<_>>())
        };
        let (old, new) = (run(&older_link), run(current_link.trim()));
        let (notice, rest) = old.stderr.split_once('\n').unwrap_or_default();
        assert!(
            notice.contains("made with simulation engine version 1"),
            "{command}: {}",
            old.stderr
        );
        assert_eq!((old.exit_code, rest), (new.exit_code, new.stderr.as_str()), "{command}");
        assert_eq!(old.stdout.is_empty(), new.stdout.is_empty(), "{command}");
        exit_codes.push(old.exit_code);
    }
    assert_eq!(exit_codes[..2], [0, 1], "the objectives decide the exit code");
}

#[test]
fn an_older_link_to_a_lab_keeps_its_settings_when_shared_again() {
    let output = netsplit(&["link", "?lab=start&rate=300/s&e=1"]);
    assert_eq!(output.exit_code, 0, "{}", output.stderr);
    let open_output = netsplit(&["open", output.stdout.trim()]);
    assert_eq!(open_output.json()["workload"]["users"]["rate"], "300/s");
}

#[test]
fn every_command_applies_a_links_step_before_its_settings() {
    for command in [&["open"][..], &["digest"], &["export", "--as", "envoy"]] {
        let output = |link| {
            let output = netsplit(&[command, &[link]].concat());
            assert_eq!(output.exit_code, 0, "{}", output.stderr);
            output.stdout
        };
        assert_eq!(
            output("?lab=start&rate=20/s&step=1"),
            output("?lab=start&attempts=2&rate=20/s")
        );
    }
    let reverted_link = netsplit(&["link", "?lab=start&step=1", "--set", "attempts=1"]);
    assert_eq!(
        netsplit(&["digest", reverted_link.stdout.trim()]).stdout,
        netsplit(&["digest", "start"]).stdout
    );
}

#[test]
fn a_setting_takes_the_same_value_in_yaml_and_json() {
    let link =
        |name: &str, value: &str| netsplit(&["link", "start", "--set", &format!("{name}={value}")]);
    let faults = r#"[{"fault":"crash","target":"app/2","at":"3s"}]"#;
    for (name, yaml, plain) in [
        ("calls.app->db.retry", "{ attempts: 3 }", r#"{"attempts":3}"#),
        ("calls.app->db.retry", "attempts: 3", r#"{"attempts":3}"#),
        ("faults", "[{ fault: crash, target: app/2, at: 3s }]", faults),
        ("faults", "- fault: crash\n  target: app/2\n  at: 3s", faults),
        ("nodes.app.zones", "[eu/a, eu/b]", "eu/a,eu/b"),
        ("rate", "'300/s'", "300/s"),
        ("calls.lb->app.timeout", "null", "none"),
    ] {
        let output = link(name, yaml);
        assert_eq!(
            (output.exit_code, output.stdout),
            (0, link(name, plain).stdout),
            "{yaml}: {}",
            output.stderr
        );
    }
    for title in ["[draft]", "[draft] Shop", "Shop: checkout", "null"] {
        assert_eq!(netsplit(&["open", link("title", title).stdout.trim()]).json()["title"], title);
    }
    let output = link("calls.app->db.retry", "{ attempts: 3");
    assert!(output.exit_code == 2 && output.stderr.contains("YAML"), "{}", output.stderr);
}
