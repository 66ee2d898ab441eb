//! Tests the Raft election setup of the validation table, and the order of the curves in figure 16 of the Raft paper.
//!
//! The paper gives numbers for only a few curves, but shows their order: elections are faster when timeouts are more random, and when they are shorter
//! (Ongaro and Ousterhout 2014, section 9.3).

use netsplit_analysis::validation::{TOPICS, Topic};
use netsplit_base::panel::Badge;
use netsplit_base::time::Instant;
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::json;

use super::metric;

const RUN_COUNT: u32 = 60;

/// Builds the validation table's election scenario for run number `run`, with election timeouts from `min_ms` to `max_ms`.
fn election_scenario(min_ms: u32, max_ms: u32, run: u32) -> Document {
    let source = TOPICS.iter().find(|source| source.id == "elections");
    let topic = Topic::parse(source.expect("there is such a topic").text);
    let topic = topic.expect("a test reads every topic");
    let mut document =
        topic.document(&topic.references[0], run).expect("a test runs every reference");
    let shift = f64::from(min_ms) / 2.0 * (f64::from(run) - 0.5) / f64::from(RUN_COUNT);
    for (path, value) in [
        ("duration", "12s".to_owned()),
        ("faults.0.lasts", format!("{:.3}ms", 10.0 + shift)),
        ("nodes.db.replication.election_timeout", format!("{min_ms}ms")),
        ("nodes.db.replication.election_spread", format!("{}ms", max_ms - min_ms)),
        ("nodes.db.replication.heartbeat", format!("{}ms", f64::from(min_ms) / 2.0)),
    ] {
        document.set(path, json!(value)).expect("it is there");
    }
    document
}

fn median_election_time(min_ms: u32, max_ms: u32) -> f64 {
    let election_time =
        |run| metric(&labs::run(&election_scenario(min_ms, max_ms, run), run), "first_leader");
    let mut times: Vec<_> = (1..=RUN_COUNT).map(election_time).collect();
    times.sort_by(f64::total_cmp);
    times[times.len() / 2]
}

/// Asserts that the median election time decreases from each timeout range to the next.
fn assert_median_falls(timeouts: &[(u32, u32)]) {
    let medians: Vec<_> =
        timeouts.iter().map(|(low, high)| median_election_time(*low, *high)).collect();
    println!("{timeouts:?}: {medians:?}");
    assert!(medians.is_sorted_by(|median, next| median > next), "{medians:?}");
}

/// Beyond these ranges only the tail improves, because a wider range also means a longer wait.
#[test]
#[ignore = "slow: cargo xtask test"]
fn more_timeout_randomness_speeds_up_elections() {
    assert_median_falls(&[(150, 150), (150, 151), (150, 155), (150, 200)]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn shorter_timeouts_speed_up_elections() {
    assert_median_falls(&[(100, 200), (50, 100), (25, 50), (12, 24)]);
}

#[test]
fn followers_have_distinct_log_lengths_when_the_leader_crashes() {
    for (low, high) in [(150, 155), (12, 24)] {
        for run in [1, RUN_COUNT / 2, RUN_COUNT] {
            let run = labs::run(&election_scenario(low, high, run), run);
            let replay = Replay::new(run.plan.clone(), run.recording.clone());
            let frame = replay.frame(Instant::from_secs(0.699));
            let log_length = |process: usize| -> u64 {
                let rows = frame.processes[process].rows.iter();
                let row = rows.clone().find(|row| row.label == "log");
                let text = &row.expect("a replica shows it").value;
                text.split(' ').next().and_then(|text| text.parse().ok()).expect(text)
            };
            let lengths = [0, 1, 2, 3, 4].map(log_length);
            let [leader, rest @ ..] = lengths;
            assert_eq!(leader, rest[0]);
            assert!(rest.is_sorted_by(|length, next| length > next), "{lengths:?}");
            let mark = frame.processes[0].mark.as_ref();
            assert!(mark.is_some_and(|mark| mark.badges == [Badge::Leader]));
        }
    }
}
