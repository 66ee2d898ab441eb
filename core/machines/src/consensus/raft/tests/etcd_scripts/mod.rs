//! Replays the interaction scripts of etcd-io/raft, and compares roles, terms, logs, commit indices and membership once messages have settled.
//!
//! A script is a list of commands, each followed by `----` and etcd's output. Node `n` of a script is replica `n - 1`.

mod expected;
mod interpreter;

use expected::Expected;
use interpreter::Interpreter;

const EXPLICIT_JOINT: &str = "stays in a joint configuration until told to leave it";
const FORGET_LEADER: &str = "needs ForgetLeader";

/// The scripts that do not agree, with the reason.
const EXCEPTIONS: &[(&str, &str)] = &[
    ("confchange_disable_validation", "overlaps two membership changes"),
    ("confchange_v1_remove_leader", "a removed leader keeps leading"),
    ("confchange_v1_remove_leader_stepdown", "a configuration takes effect when it is applied"),
    ("confchange_v2_add_single_explicit", EXPLICIT_JOINT),
    ("confchange_v2_replace_leader", EXPLICIT_JOINT),
    ("confchange_v2_replace_leader_stepdown", EXPLICIT_JOINT),
    ("forget_leader", FORGET_LEADER),
    ("forget_leader_prevote_checkquorum", FORGET_LEADER),
    ("forget_leader_read_only_lease_based", FORGET_LEADER),
    ("snapshot_succeed_via_app_resp_behind", "the application sends a snapshot"),
];

/// The numbers in a text, in order.
fn numbers(text: &str) -> Vec<u64> {
    text.split(|letter: char| !letter.is_ascii_digit())
        .filter_map(|word| word.parse().ok())
        .collect()
}

/// The command that stands for a proposal's text.
fn command_of(text: &str) -> u32 {
    text.trim_matches('"')
        .bytes()
        .fold(0, |hash: u32, byte| hash.wrapping_mul(31).wrapping_add(byte.into()))
}

/// Runs a script. Returns the number of values compared, or the first difference.
fn replay(script: &str) -> Result<usize, String> {
    let mut group = Interpreter::default();
    let mut expected = Expected::default();
    let mut compared = 0;
    for (input, output) in script.split("\n\n").filter_map(|block| block.split_once("\n----\n")) {
        let input: Vec<_> = input.lines().filter(|line| !line.starts_with('#')).collect();
        let words: Vec<_> = input.iter().flat_map(|line| line.split_whitespace()).collect();
        group.execute(&words)?;
        expected.read(&words, output);
        let is_query = matches!(words[0], "raft-state" | "raft-log" | "status");
        if words == ["stabilize"] || is_query && group.is_settled() {
            let result = expected.compare(&group);
            compared += result.map_err(|difference| format!("after {words:?}: {difference}"))?;
        }
    }
    Ok(compared + expected.compare(&group)?)
}

#[test]
#[ignore = "needs the shared data"]
fn shared_data_interaction_scripts_match_etcd() {
    let folder = crate::shared_data::path("etcd-raft/interaction");
    let mut surprises = Vec::new();
    let mut agreeing_count = 0;
    for file in std::fs::read_dir(folder).unwrap() {
        let path = file.unwrap().path();
        let name = path.file_stem().unwrap().to_str().unwrap();
        let result = replay(&std::fs::read_to_string(&path).unwrap());
        println!("{name}: {result:?}");
        let agrees = matches!(result, Ok(1..));
        agreeing_count += usize::from(agrees);
        if agrees == EXCEPTIONS.iter().any(|(exception, _)| *exception == name) {
            surprises.push(format!("{name}: {result:?}"));
        }
    }
    assert!(surprises.is_empty(), "{surprises:#?}");
    assert_eq!(agreeing_count, 18, "docs/consensus.md gives this number");
}

#[test]
fn a_wrong_role_term_entry_commit_index_or_membership_is_noticed() {
    let script = "add-nodes 1 voters=(1) index=2\n----\nINFO 1 switched to configuration voters=(1)\n\n\
        campaign 1\n----\nok\n\n\
        stabilize\n----\nINFO 1 became leader at term 1\n> 1 handling Ready\nHardState Term:1 Commit:3\nEntries:\n1/3 EntryNormal \"\"\n";
    assert!(replay(script).is_ok());
    for (right, wrong) in [
        ("leader", "follower"),
        ("term 1", "term 2"),
        ("1/3", "2/3"),
        ("\"\"", "\"a\""),
        ("Commit:3", "Commit:2"),
        ("configuration voters=(1)", "configuration voters=(1 2)"),
    ] {
        assert!(replay(&script.replace(right, wrong)).is_err(), "{wrong}");
    }
}
