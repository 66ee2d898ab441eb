//! The request figure shows each mechanism and its fix, with numbers that agree with the scenario and the recording.

use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_picture::figure;
use netsplit_replay::figures::cursor::Query;
use netsplit_replay::figures::request::latency_category::LatencyCategory;
use netsplit_replay::figures::request::{Lane, RequestTrace};
use netsplit_replay::figures::{Detail, Figure};
use netsplit_replay::replay::Replay;
use netsplit_scenario::{editing, scenario};
use netsplit_session::finding::{Finder, FindingOptions};
use netsplit_tests::labs;

use super::{drawing_problems, text_boxes};

fn lab_with_settings(lab: &str, settings: &[(&str, &str)]) -> scenario::Document {
    let mut document = presets::find(lab).expect("a lab").document();
    for (name, value) in settings {
        editing::apply(&mut document, name, value).expect("a control");
    }
    document
}

fn replay_lab(lab: &str, seed: u32) -> Replay {
    let run = labs::run(&lab_with_settings(lab, &[]), seed);
    Replay::new(run.plan, run.recording)
}

struct RequestFigure(Figure, RequestTrace);

impl RequestFigure {
    fn at(replay: &Replay, query: impl Into<Query>, seconds: f64) -> Self {
        let figure =
            replay.figure_for(&query.into(), Instant::from_secs(seconds)).expect("offered");
        assert_eq!(drawing_problems(&figure), [""; 0]);
        let Detail::Request(trace) = figure.detail.clone() else {
            panic!("{} is not a request figure", figure.name.id);
        };
        Self(figure, *trace)
    }

    /// The opening figure of a lab, whose headline must start with these words.
    fn on_open(lab: &str, settings: &[(&str, &str)], headline: &str) -> Self {
        Self::for_finding(&lab_with_settings(lab, settings), None, headline)
    }

    /// The figure after the reader has made these settings.
    fn after_change(lab: &str, settings: &[(&str, &str)], headline: &str) -> Self {
        Self::for_finding(
            &lab_with_settings(lab, settings),
            Some(&lab_with_settings(lab, &[])),
            headline,
        )
    }

    fn for_finding(
        document: &scenario::Document,
        before: Option<&scenario::Document>,
        headline: &str,
    ) -> Self {
        let run = labs::run(document, 1);
        let finding = Finder::default()
            .find(document, &run, before, &FindingOptions::default())
            .expect("a lab is valid");
        let clip = finding.clip;
        let replay = Replay::new(run.plan, run.recording);
        let request_figure =
            Self::at(&replay, clip.query(&finding.figure, clip.still, false), clip.still);
        assert!(request_figure.1.caption.headline.starts_with(headline), "{:#?}", request_figure.1);
        request_figure
    }

    /// The rows that contain a text.
    fn rows_containing(&self, text: &str) -> Vec<&Lane> {
        let lanes = self.1.lanes.iter();
        lanes.filter(|lane| lane.text.contains(text)).collect()
    }

    fn row_containing(&self, text: &str) -> &Lane {
        let rows = self.rows_containing(text);
        assert_eq!(rows.len(), 1, "{text}: {}", self.0.description);
        rows[0]
    }
}

fn assert_near(actual: f64, expected: f64) {
    assert!((actual - expected).abs() < 1e-6, "{actual}, not {expected}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn key_labels_are_drawn_at_phone_width() {
    let labs: [(&str, &[&str]); 6] = [
        ("idempotency-keys", &["timed out", "write committed", "same write committed again"]),
        ("serializable-transfer", &["read savings = 100", "overwrites the other"]),
        ("hedged-requests", &["cancelled", "hedge"]),
        ("cpu-throttling", &["CPU throttled"]),
        ("shard-coordinator", &["paused", "lease expired", "stale, write accepted"]),
        ("outbox", &["write committed", "never published"]),
    ];
    for (lab, words) in labs {
        let request_figure = RequestFigure::on_open(lab, &[], "");
        for (width, height) in [(340.0, 260.0), (700.0, 300.0)] {
            let scene = figure::draw(&request_figure.0, width, height);
            let lines = text_boxes(&scene.elements).into_iter().map(|(text, _)| text.trim());
            let drawn_text = lines.collect::<Vec<_>>().join(" ");
            for word in words {
                assert!(drawn_text.contains(word), "{lab}, {width}: {word} in {drawn_text}");
            }
        }
    }
}

#[test]
fn a_retry_commits_twice_unless_its_key_is_known() {
    let without_keys = RequestFigure::on_open("idempotency-keys", &[], "Duplicate write");
    let first_attempt = without_keys.row_containing("timeout");
    assert_near(first_attempt.to - first_attempt.from, 0.5);
    assert_near(
        without_keys.row_containing("waits").to,
        without_keys.row_containing("retry 1").from,
    );
    assert_eq!(without_keys.rows_containing("write committed").len(), 2);
    without_keys.row_containing("committed again");
    let with_keys =
        RequestFigure::after_change("idempotency-keys", &[("keys", "on")], "Write deduplicated");
    assert!(
        with_keys.row_containing("write committed").to <= with_keys.row_containing("key known").to
    );
}

#[test]
fn a_lost_update_reads_the_same_value_twice() {
    let lab = "serializable-transfer";
    let request_figure = RequestFigure::on_open(lab, &[], "Lost update");
    let reads = request_figure.rows_containing("read ");
    let commits = request_figure.rows_containing("commit ");
    assert_eq!((reads.len(), commits.len(), request_figure.1.requests.len()), (2, 2, 2));
    assert_eq!(reads[0].text, reads[1].text);
    assert!(["checking", "savings"].iter().any(|account| reads[0].text.contains(account)));
    assert!(reads[1].from < commits[0].to);
    RequestFigure::on_open(lab, &[("isolation", "snapshot")], "Write skew");
    RequestFigure::on_open(lab, &[("isolation", "serializable")], "Deadlock")
        .row_containing("aborted");
}

#[test]
fn a_hedge_leaves_after_its_delay_for_another_replica() {
    for (after, seconds) in [("500ms", 0.5), ("20ms", 0.02)] {
        let request_figure =
            RequestFigure::on_open("hedged-requests", &[("after", after)], "Hedged");
        let hedge = request_figure.row_containing("hedge:");
        assert_near(hedge.from - request_figure.row_containing("100 calls").from, seconds);
        assert_ne!(hedge.label, request_figure.row_containing("cancelled").label);
    }
}

#[test]
fn throttling_ends_once_per_period() {
    let request_figure = RequestFigure::on_open("cpu-throttling", &[], "Throttled");
    assert!(request_figure.1.caption.reason.contains("25ms per 100ms"));
    let throttled_segments = &request_figure.row_containing("throttled").segments;
    assert!(throttled_segments.len() > 1);
    for pair in throttled_segments.windows(2) {
        assert_near(pair[1].1 - pair[0].1, 0.1);
    }
    let with_higher_limit = RequestFigure::on_open("cpu-throttling", &[("limit", "2")], "Response");
    assert_eq!(
        with_higher_limit.rows_containing("throttled"),
        [] as [&netsplit_replay::figures::request::Lane; 0]
    );
}

#[test]
fn a_stale_token_is_lower_and_is_rejected_only_with_fencing() {
    let parse_token = |lane: &Lane| -> u32 {
        let digits: String = lane.text.chars().filter(char::is_ascii_digit).collect();
        digits.parse().unwrap()
    };
    for (fencing, result) in [("false", "accepted"), ("true", "rejected")] {
        let request_figure = RequestFigure::after_change(
            "shard-coordinator",
            &[("fencing", fencing)],
            "Stale write",
        );
        let (old, new) = (
            request_figure.row_containing("lease expired"),
            request_figure.row_containing("released"),
        );
        assert_eq!(parse_token(old), parse_token(request_figure.row_containing(result)));
        assert!(parse_token(old) < parse_token(new) && old.to < new.to);
        request_figure.row_containing("paused 3");
    }
}

#[test]
fn a_dual_write_loses_the_event_that_an_outbox_keeps() {
    let dual_write = RequestFigure::on_open("outbox", &[], "Missing event");
    assert!(
        dual_write.row_containing("write committed").to < dual_write.row_containing("refused").from
    );
    dual_write.row_containing("never published");
    let with_outbox =
        RequestFigure::after_change("outbox", &[("way", "a row with an outbox")], "Event relayed");
    assert!(
        with_outbox.row_containing("write committed").to < 9.0
            && 9.0 < with_outbox.row_containing("event published").to
    );
    with_outbox.row_containing("event handled");
}

#[test]
fn all_calls_of_a_chatty_page_are_drawn() {
    for (calls, count, rows) in
        [("47, six at a time", 47, 8), ("47, one by one", 47, 1), ("12, all at once", 12, 1)]
    {
        let request_figure = RequestFigure::on_open(
            "chatty-services",
            &[("calls", calls)],
            &format!("{count} calls"),
        );
        let call_rows = request_figure.rows_containing("calls");
        assert_eq!(call_rows.len(), rows);
        let call = &call_rows[0].calls[0];
        let network_segments =
            call.iter().filter(|&&(_, _, spent)| spent == LatencyCategory::Travel);
        assert!(
            network_segments.map(|&(start, end, _)| end - start).sum::<f64>()
                > 0.5 * (call[0].1 - call[0].0)
        );
        assert_eq!(call_rows.iter().map(|lane| lane.calls.len()).sum::<usize>(), count);
    }
}

#[test]
fn a_lost_packet_is_followed_by_its_retransmission() {
    let RequestFigure(_, trace) = RequestFigure::on_open("fallacies", &[], "");
    let lane_start = |text| trace.lanes.iter().find(|lane| lane.text.contains(text)).unwrap().from;
    assert!(lane_start("retransmitted") - lane_start("lost") >= 0.2);
    let slow_network = [("reliable", "yes"), ("network.latency", "210ms")];
    assert_eq!(
        RequestFigure::on_open("fallacies", &slow_network, "").rows_containing("lost"),
        [] as [&netsplit_replay::figures::request::Lane; 0]
    );
}

/// A rerun with another seed would give other times.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_example_is_reachable_and_agrees_with_the_recording() {
    for (lab, seed) in [("idempotency-keys", 7), ("outbox", 2), ("double-spend", 3)] {
        let replay = replay_lab(lab, seed);
        for id in ["request", "request:slow", "request:failed", "request:typical"] {
            let examples = RequestFigure::at(&replay, id, 0.0).1.examples;
            let operations = &replay.recording().operations;
            let has_failure =
                operations.iter().any(|request| request.outcome.is_some() && !request.is_success());
            assert_eq!(examples.is_empty(), id == "request:failed" && !has_failure);
            for ((at, _), position) in examples.iter().zip(0..) {
                let RequestFigure(_, trace) = RequestFigure::at(&replay, id, *at);
                assert_eq!(trace.position, position);
                let request = operations[trace.requests[0] as usize];
                let first_call_lane = trace.lanes.iter().find(|lane| lane.target.is_some());
                assert_near(first_call_lane.unwrap().from, request.arrived.as_secs());
                if position == 3 {
                    assert_eq!(
                        trace,
                        RequestFigure::at(&replay.clone(), id, *at).1,
                        "a short rerun"
                    );
                }
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn two_leases_of_one_request_are_told_apart() {
    let RequestFigure(_, trace) =
        RequestFigure::on_open("double-spend", &[], "Stale write accepted");
    let row = |text| trace.lanes.iter().find(|lane| lane.text.contains(text)).unwrap();
    let (token, _) = row("balance = -100").text.split_once(':').unwrap();
    assert!(row("lease expired").text.contains(token));
    RequestFigure::on_open("double-spend", &[("how", "no lock")], "Invariant violated");
}
