//! `claims` on labs and scenario files.

use serde_json::json;

use crate::harness::{
    netsplit, run_with_stdin, scenario_with_value, small_scenario, write_temp_file,
};

#[test]
fn passing_claims_exit_with_0() {
    let output = run_with_stdin(&["claims", "-"], small_scenario().to_string().as_bytes());
    assert_eq!(output.exit_code, 0, "{}{}", output.stdout, output.stderr);
    assert_eq!(output.stdout, "-\n  passed  100 % of 3 seeds  It is available.\n");
}

#[test]
fn a_claim_that_fails_exits_with_1() {
    let claims = json!([
        { "says": "True.", "holds": "availability >= 99%" },
        { "says": "False.", "set": { "replicas": 1 }, "holds": "p50 <= 1us" }
    ]);
    let scenario = scenario_with_value("/claims", claims);
    let output = run_with_stdin(&["claims", "-", "--seeds", "2", "--json"], scenario.as_bytes());
    assert_eq!(output.exit_code, 1, "{}", output.stderr);
    assert_eq!(
        output.json()[1],
        json!({
            "lab": "-", "says": "False.", "holds": false, "outcome": "no", "share": 0.0, "needed": 1.0,
            "seeds": 2, "undecided": 0, "default_seed_agrees": false, "caveats": []
        })
    );
    let text = run_with_stdin(&["claims", "-", "--seeds", "2"], scenario.as_bytes()).stdout;
    assert!(
        text.contains("failed  0.0 % of 2 seeds (needs 100 %, not on seed 1)  False."),
        "{text}"
    );
}

#[test]
fn lab_claims_are_tested() {
    let listing = netsplit(&["claims", "start", "--seeds", "1", "--json"]).json();
    let results = listing.as_array().unwrap();
    assert!(!results.is_empty() && results.iter().all(|claim| claim["lab"] == "start"));
    // Testing the claims of all labs is slow.
    if std::env::var_os("NETSPLIT_FULL").is_some() {
        let all_labs = netsplit(&["claims", "--seeds", "1", "--json"]).json();
        assert!(all_labs.as_array().unwrap().len() > results.len());
    }
}

#[test]
fn an_invalid_claim_is_reported_with_its_path() {
    let claims = json!([{ "says": "?", "set": { "colour": "red" }, "holds": "p99 <= 1s" }]);
    let output =
        run_with_stdin(&["claims", "-"], scenario_with_value("/claims", claims).as_bytes());
    assert_eq!(output.exit_code, 2);
    assert!(output.stderr.starts_with("claims.0.colour: "), "{}", output.stderr);
}

#[test]
fn a_scenario_without_claims_passes() {
    let output =
        run_with_stdin(&["claims", "-"], scenario_with_value("/claims", json!([])).as_bytes());
    assert_eq!((output.exit_code, output.stdout.as_str()), (0, "- has no claims\n"));
}

#[test]
fn the_content_decides_between_a_document_and_a_scenario() {
    let block = "lab: start\nexpect: p99 <= 1us\n";
    let false_claim = json!([{ "says": "False.", "holds": "p50 <= 1us" }]);
    for (text, exit_code) in [
        (format!("# Post\n\n```netsplit\n{block}```\n"), 1),
        (block.to_owned(), 1),
        (scenario_with_value("/claims", false_claim), 1),
        (format!("# Post\n\n```yaml\n{block}```\n"), 2),
    ] {
        let files = ["by-content.txt", "by-content.yaml", "by-content.md"]
            .map(|name| write_temp_file(name, text.as_bytes()));
        let outputs = files.iter().map(|file| netsplit(&["claims", file, "--seeds", "1"]));
        let piped = run_with_stdin(&["claims", "-", "--seeds", "1"], text.as_bytes());
        for output in outputs.chain([piped]) {
            assert_eq!(output.exit_code, exit_code, "{text}: {}{}", output.stdout, output.stderr);
        }
    }
}
