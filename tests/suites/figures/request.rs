//! The request figure shows each mechanism and its fix, with numbers that agree with the scenario and the recording.

use netsplit_core::figures::request::{Lane, RequestTrace, Spent};
use netsplit_core::figures::{Body, Figure};
use netsplit_core::internal::{Brief, Finder};
use netsplit_core::replay::Replay;
use netsplit_core::time::Instant;
use netsplit_core::{presets, scenario};
use netsplit_picture::figure;
use netsplit_tests::labs;

use super::{drawing_problems, texts};

fn design(lab: &str, settings: &[(&str, &str)]) -> scenario::Document {
    let mut document = presets::find(lab).expect("a lab").document();
    for (name, value) in settings {
        scenario::apply(&mut document, name, value).expect("a control");
    }
    document
}

fn replay(lab: &str, seed: u32) -> Replay {
    let run = labs::run(&design(lab, &[]), seed);
    Replay::new(run.plan, run.recording)
}

struct RequestFigure(Figure, RequestTrace);

impl RequestFigure {
    fn at(replay: &Replay, id: &str, seconds: f64) -> Self {
        let figure = replay
            .figure(id, Instant::from_secs(seconds))
            .expect("offered");
        assert_eq!(drawing_problems(&figure), [""; 0]);
        let Body::Request(trace) = figure.body.clone() else {
            panic!("{id} is not a request figure");
        };
        Self(figure, trace)
    }

    /// The opening figure of a lab, whose headline must start with these words.
    fn opening(lab: &str, settings: &[(&str, &str)], headline: &str) -> Self {
        Self::found(&design(lab, settings), None, headline)
    }

    /// The figure after the reader has made these settings.
    fn changed(lab: &str, settings: &[(&str, &str)], headline: &str) -> Self {
        Self::found(&design(lab, settings), Some(&design(lab, &[])), headline)
    }

    fn found(
        document: &scenario::Document,
        before: Option<&scenario::Document>,
        headline: &str,
    ) -> Self {
        let run = labs::run(document, 1);
        let finding = Finder::default()
            .find(document, &run, before, &Brief::default())
            .expect("a lab is valid");
        let (clip, replay) = (finding.clip, Replay::new(run.plan, run.recording));
        let shown = Self::at(
            &replay,
            &clip.query(&finding.figure, clip.still, false),
            clip.still,
        );
        assert!(
            shown.1.caption.headline.starts_with(headline),
            "{:#?}",
            shown.1
        );
        shown
    }

    /// The rows that contain a text.
    fn rows(&self, text: &str) -> Vec<&Lane> {
        let lanes = self.1.lanes.iter();
        lanes.filter(|lane| lane.text.contains(text)).collect()
    }

    fn row(&self, text: &str) -> &Lane {
        let rows = self.rows(text);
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
        (
            "idempotency-keys",
            &["timed out", "write committed", "same write committed again"],
        ),
        (
            "serializable-transfer",
            &["read savings = 100", "overwrites the other"],
        ),
        ("hedged-requests", &["cancelled", "hedge"]),
        ("cpu-throttling", &["CPU throttled"]),
        (
            "shard-coordinator",
            &["paused", "lease expired", "stale, write accepted"],
        ),
        ("outbox", &["write committed", "never published"]),
    ];
    for (lab, words) in labs {
        let shown = RequestFigure::opening(lab, &[], "");
        for (width, height) in [(340.0, 260.0), (700.0, 300.0)] {
            let scene = figure::draw(&shown.0, width, height);
            let lines = texts(&scene.elements)
                .into_iter()
                .map(|(text, _)| text.trim());
            let drawn = lines.collect::<Vec<_>>().join(" ");
            for word in words {
                assert!(drawn.contains(word), "{lab}, {width}: {word} in {drawn}");
            }
        }
    }
}

#[test]
fn a_retry_commits_twice_unless_its_key_is_known() {
    let shown = RequestFigure::opening("idempotency-keys", &[], "Duplicate write");
    let first = shown.row("timeout");
    assert_near(first.to - first.from, 0.5);
    assert_near(shown.row("waits").to, shown.row("retry 1").from);
    assert_eq!(shown.rows("write committed").len(), 2);
    shown.row("committed again");
    let fixed = RequestFigure::changed("idempotency-keys", &[("keys", "on")], "Retry deduplicated");
    assert!(fixed.row("write committed").to <= fixed.row("key known").to);
}

#[test]
fn a_lost_update_reads_the_same_value_twice() {
    let lab = "serializable-transfer";
    let shown = RequestFigure::opening(lab, &[], "Lost update");
    let (reads, commits) = (shown.rows("read "), shown.rows("commit "));
    assert_eq!(
        (reads.len(), commits.len(), shown.1.requests.len()),
        (2, 2, 2)
    );
    assert_eq!(reads[0].text, reads[1].text);
    assert!(
        ["checking", "savings"]
            .iter()
            .any(|account| reads[0].text.contains(account))
    );
    assert!(reads[1].from < commits[0].to);
    RequestFigure::opening(lab, &[("isolation", "snapshot")], "Write skew");
    RequestFigure::opening(lab, &[("isolation", "serializable")], "Deadlock").row("aborted");
}

#[test]
fn a_hedge_leaves_after_its_delay_for_another_replica() {
    for (after, seconds) in [("500ms", 0.5), ("20ms", 0.02)] {
        let shown = RequestFigure::opening("hedged-requests", &[("after", after)], "Hedged");
        let hedge = shown.row("hedge:");
        assert_near(hedge.from - shown.row("100 calls").from, seconds);
        assert_ne!(hedge.label, shown.row("cancelled").label);
    }
}

#[test]
fn throttling_ends_once_per_period() {
    let shown = RequestFigure::opening("cpu-throttling", &[], "Throttled");
    assert!(shown.1.caption.reason.contains("25ms per 100ms"));
    let stops = &shown.row("throttled").segments;
    assert!(stops.len() > 1);
    for pair in stops.windows(2) {
        assert_near(pair[1].1 - pair[0].1, 0.1);
    }
    let fixed = RequestFigure::opening("cpu-throttling", &[("limit", "2")], "Response");
    assert!(fixed.rows("throttled").is_empty());
}

#[test]
fn a_stale_token_is_lower_and_is_rejected_only_with_fencing() {
    let token = |lane: &Lane| -> u32 {
        let digits: String = lane.text.chars().filter(char::is_ascii_digit).collect();
        digits.parse().unwrap()
    };
    for (fencing, result) in [("false", "accepted"), ("true", "rejected")] {
        let shown =
            RequestFigure::changed("shard-coordinator", &[("fencing", fencing)], "Stale write");
        let (old, new) = (shown.row("lease expired"), shown.row("released"));
        assert_eq!(token(old), token(shown.row(result)));
        assert!(token(old) < token(new) && old.to < new.to);
        shown.row("paused 3");
    }
}

#[test]
fn a_dual_write_loses_the_event_that_an_outbox_keeps() {
    let shown = RequestFigure::opening("outbox", &[], "Missing event");
    assert!(shown.row("write committed").to < shown.row("refused").from);
    shown.row("never published");
    let fixed = RequestFigure::changed(
        "outbox",
        &[("way", "a row with an outbox")],
        "Event relayed",
    );
    assert!(fixed.row("write committed").to < 9.0 && 9.0 < fixed.row("event published").to);
    fixed.row("event handled");
}

#[test]
fn all_calls_of_a_chatty_page_are_drawn() {
    for (calls, count, rows) in [
        ("47, six at a time", 47, 8),
        ("47, one by one", 47, 1),
        ("12, all at once", 12, 1),
    ] {
        let shown = RequestFigure::opening(
            "chatty-services",
            &[("calls", calls)],
            &format!("{count} calls"),
        );
        let groups = shown.rows("calls");
        assert_eq!(groups.len(), rows);
        let call = &groups[0].calls[0];
        let network = call.iter().filter(|&&(_, _, spent)| spent == Spent::Travel);
        assert!(
            network.map(|&(start, end, _)| end - start).sum::<f64>()
                > 0.5 * (call[0].1 - call[0].0)
        );
        assert_eq!(
            groups.iter().map(|lane| lane.calls.len()).sum::<usize>(),
            count
        );
    }
}

#[test]
fn a_lost_packet_is_followed_by_its_retransmission() {
    let RequestFigure(_, trace) = RequestFigure::opening("fallacies", &[], "");
    let at = |text| {
        trace
            .lanes
            .iter()
            .find(|lane| lane.text.contains(text))
            .unwrap()
            .from
    };
    assert!(at("retransmitted") - at("lost") >= 0.2);
    let slow = [("reliable", "yes"), ("network.latency", "210ms")];
    assert!(
        RequestFigure::opening("fallacies", &slow, "")
            .rows("lost")
            .is_empty()
    );
}

/// A rerun with another seed would give other times.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_example_is_reachable_and_agrees_with_the_recording() {
    for (lab, seed) in [("idempotency-keys", 7), ("outbox", 2), ("double-spend", 3)] {
        let replay = replay(lab, seed);
        for id in [
            "request",
            "request:slow",
            "request:failed",
            "request:typical",
        ] {
            let examples = RequestFigure::at(&replay, id, 0.0).1.examples;
            let operations = &replay.recording().operations;
            let has_failure = operations
                .iter()
                .any(|request| request.outcome.is_some() && !request.is_success());
            assert_eq!(examples.is_empty(), id == "request:failed" && !has_failure);
            for ((at, _), position) in examples.iter().zip(0..) {
                let RequestFigure(_, trace) = RequestFigure::at(&replay, id, *at);
                assert_eq!(trace.position, position);
                let request = operations[trace.requests[0] as usize];
                let first = trace.lanes.iter().find(|lane| lane.target.is_some());
                assert_near(first.unwrap().from, request.arrived.as_secs());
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
        RequestFigure::opening("double-spend", &[], "Stale write accepted");
    let row = |text| {
        trace
            .lanes
            .iter()
            .find(|lane| lane.text.contains(text))
            .unwrap()
    };
    let (token, _) = row("balance = -100").text.split_once(':').unwrap();
    assert!(row("lease expired").text.contains(token));
    RequestFigure::opening("double-spend", &[("how", "no lock")], "Invariant violated");
}
