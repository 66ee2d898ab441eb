//! `link` and `open`.

use serde_json::{Value, json};

use crate::harness::{changed, file, netsplit, scenario, with_input};

fn preset(id: &str) -> Value {
    netsplit(&["open", id]).json()
}

#[test]
fn a_lab_link_contains_only_changed_settings() {
    let output = netsplit(&["link", "start", "--set", "rate=300/s", "--seed", "7"]);
    assert_eq!(output.code, 0, "{}", output.err);
    assert!(
        output.out.starts_with("?lab=start&rate=300/s&seed=7&e="),
        "{}",
        output.out
    );
    let with_base = netsplit(&["link", "start", "--base", "https://example.org/n/"]);
    assert!(
        with_base
            .out
            .starts_with("https://example.org/n/?lab=start&e="),
        "{}",
        with_base.out
    );
}

#[test]
fn custom_scenarios_round_trip_through_a_link() {
    let path = file("journey.json", scenario().to_string().as_bytes());
    let link = netsplit(&["link", &path, "--base", "https://example.org/"]).out;
    assert!(link.contains("#s1="), "{link}");
    assert_eq!(netsplit(&["open", link.trim()]).json(), scenario());
    let (_, fragment) = link.trim().split_once('#').unwrap();
    assert_eq!(
        netsplit(&["open", &format!("#{fragment}")]).json(),
        scenario()
    );
}

#[test]
fn open_applies_the_settings_of_a_link() {
    let mut expected = preset("start");
    expected["workload"]["users"]["rate"] = json!("300/s");
    assert_eq!(
        netsplit(&["open", "?lab=start&rate=300/s"]).json(),
        expected
    );
}

#[test]
fn broken_links_are_refused_with_every_problem() {
    let output = netsplit(&[
        "run",
        "https://example.org/?lab=start&rate=fast&seed=-3&colour=red",
    ]);
    assert_eq!((output.code, output.out.as_str()), (2, ""));
    assert_eq!(output.err.lines().count(), 3, "{}", output.err);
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
            assert_eq!(
                (output.code, output.out.as_str()),
                (2, ""),
                "{command} {link}"
            );
            assert_eq!(
                output.err.lines().count(),
                1,
                "{command} {link}: {}",
                output.err
            );
        }
    }
}

#[test]
fn a_link_that_would_not_open_is_not_printed() {
    let large_scenario = changed("/title", json!("x".repeat(1_100_000)));
    let output = with_input(&["link", "-"], large_scenario.as_bytes());
    assert_eq!(
        (output.code, output.out.as_str()),
        (2, ""),
        "{}",
        output.err
    );
    let invalid_scenario = changed("/workload/users/to", json!("nobody"));
    assert_eq!(
        with_input(&["link", "-"], invalid_scenario.as_bytes()).code,
        2
    );
}

/// Commands that take a scenario, with arguments that make them finish quickly. `LINK` stands for the link.
const COMMANDS: [&str; 15] = [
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
    let path = file("older.json", scenario().to_string().as_bytes());
    let current_link = netsplit(&["link", &path]).out;
    let (_, fragment) = current_link.trim().split_once('#').unwrap();
    let older_link = format!("?e=1#{fragment}");
    let mut exit_codes = Vec::new();
    for command in COMMANDS {
        let run = |link: &str| {
            let line = command.replace("LINK", link);
            netsplit(&line.split(' ').collect::<Vec<_>>())
        };
        let (old, new) = (run(&older_link), run(current_link.trim()));
        let (notice, rest) = old.err.split_once('\n').unwrap_or_default();
        assert!(
            notice.contains("made with simulation engine version 1"),
            "{command}: {}",
            old.err
        );
        assert_eq!((old.code, rest), (new.code, new.err.as_str()), "{command}");
        assert_eq!(old.out.is_empty(), new.out.is_empty(), "{command}");
        exit_codes.push(old.code);
    }
    assert_eq!(
        exit_codes[..2],
        [0, 1],
        "the objectives decide the exit code"
    );
}

#[test]
fn an_older_link_to_a_lab_keeps_its_settings_when_shared_again() {
    let output = netsplit(&["link", "?lab=start&rate=300/s&e=1"]);
    assert_eq!(output.code, 0, "{}", output.err);
    let opened = netsplit(&["open", output.out.trim()]);
    assert_eq!(opened.json()["workload"]["users"]["rate"], "300/s");
}

#[test]
fn every_command_applies_a_links_step_before_its_settings() {
    for command in [&["open"][..], &["digest"], &["export", "--as", "envoy"]] {
        let output = |link| {
            let output = netsplit(&[command, &[link]].concat());
            assert_eq!(output.code, 0, "{}", output.err);
            output.out
        };
        assert_eq!(
            output("?lab=start&rate=20/s&step=1"),
            output("?lab=start&attempts=2&rate=20/s")
        );
    }
    let reverted_link = netsplit(&["link", "?lab=start&step=1", "--set", "attempts=1"]);
    assert_eq!(
        netsplit(&["digest", reverted_link.out.trim()]).out,
        netsplit(&["digest", "start"]).out
    );
}
