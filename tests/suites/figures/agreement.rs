//! A figure agrees with the timeline and the numbers beside it.

use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_picture::scene::Shape;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing::{Drawing, Style};
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::json;

use super::drawings::{drawing_at, playback_query, run_lab};

fn timeline_value(summary: &Summary, metric: &str, seconds: f64) -> f64 {
    let (chart, line) =
        summary.line_of(summary.metric(metric).expect("measured")).expect("plotted");
    line.values[chart.place(seconds).expect("in the run")]
}

fn failure_percent(drawing: &Drawing) -> f64 {
    let note = drawing.cards[0].notes.first().and_then(|note| note.text.split_once(" % "));
    match note {
        Some((percent, "fail" | "time out")) => percent.parse().expect("a number"),
        _ => 0.0,
    }
}

/// The percentage of failures among the responses in the timeline's window that ends at a time. The timeline itself counts them when they were sent.
fn failed_responses(run: &netsplit_scenario::runner::Run, seconds: f64) -> f64 {
    let metric = run.summary.metric("availability").expect("measured");
    let (chart, _) = run.summary.line_of(metric).expect("plotted");
    let window = netsplit_engine::observer::TimeAxis::of(&run.recording).window().as_secs();
    let responses = run.recording.operations.iter().filter(|request| {
        let ended = request.arrived + request.latency_until(run.recording.end);
        let place = chart.place(ended.as_secs());
        request.outcome.is_some()
            && chart.place(seconds - window) <= place
            && place < chart.place(seconds)
    });
    let failures = responses.clone().filter(|request| !request.is_success());
    100.0 * failures.count() as f64 / responses.count() as f64
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_client_fails_as_often_as_its_responses_do() {
    for (lab, settings, times) in [
        ("retry-jitter", &[("breaker", "true")][..], [2.241, 2.281, 2.401]),
        ("circuit-breaker", &[("breaker", "false"), ("timeout", "500ms")], [40.0, 70.5, 71.6]),
    ] {
        let (run, replay) = run_lab(lab, settings);
        for seconds in times {
            let expected = failed_responses(&run, seconds);
            for query in ["system".into(), playback_query("system")] {
                let shown = failure_percent(&drawing_at(&replay, query.clone(), seconds));
                assert!(
                    (shown - expected).abs() < 3.0,
                    "{lab}, {query:?} at {seconds}: {shown}, not {expected}"
                );
            }
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_failed_witness_leaves_with_its_cause() {
    for (lab, setting, failed_by, recovered) in
        [("cap", ("third", "east"), 12.9, 15.0), ("circuit-breaker", ("open", "5s"), 59.5, 62.0)]
    {
        let (run, replay) = run_lab(lab, &[setting]);
        let mut requests = run.recording.operations.iter();
        let id = requests
            .rposition(|request| !request.is_success() && request.completed.as_secs() < failed_by)
            .unwrap();
        let query = Query {
            id: "system".to_owned(),
            is_playing: true,
            focus: Focus::request(&run.recording, id as u32),
            example: None,
        };
        for step in 0..10 {
            let drawing = drawing_at(&replay, query.clone(), recovered + 0.3 * f64::from(step));
            assert!(
                drawing.focus.is_none() && drawing.callout.style != Style::Bad,
                "{lab}, {step}: {:?}",
                drawing.callout
            );
        }
    }
}

#[test]
fn consumer_lag_holds_no_thread_of_the_broker() {
    let document = Document::from_value(json!({
        "v": 1, "duration": "10s",
        "nodes": {
            "users": { "kind": "client" },
            "shop": { "kind": "service", "handlers": { "any": [{ "publish": "orders", "to": "bus" }] } },
            "bus": { "kind": "broker", "concurrency": 4, "topics": { "orders": { "to": ["mail"] } } },
            "mail": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } },
        },
        "faults": [{ "fault": "pause", "at": "2.05s", "duration": "6s", "target": "mail" }],
        "workload": { "users": { "loop": "open", "to": "shop", "rate": "10/s", "arrivals": "constant" } },
    }));
    let run = labs::run(&document.unwrap(), 1);
    let broker = &drawing_at(&Replay::new(run.plan, run.recording), "system", 5.05).cards[2];
    assert_eq!(broker.notes[0].text, "30 events waiting");
    assert!(broker.rows[0].slots.iter().all(|(count, _)| *count == 0));
}

#[test]
fn only_a_deposed_leader_is_marked_for_stale_reads() {
    for (reads, seconds, is_stale) in [
        ("leader-local", 6.0, true),
        ("leader-local", 3.0, false),
        ("leader-local", 9.0, false),
        ("read-index", 6.0, false),
    ] {
        let (run, replay) = run_lab("raft-partition", &[("reads", reads)]);
        let drawing = drawing_at(&replay, "consensus", seconds);
        let marked = drawing
            .cards
            .iter()
            .filter(|card| card.notes.iter().any(|note| note.text == "stale reads"));
        let terms: Vec<_> = marked.map(|card| card.notes[0].text.as_str()).collect();
        assert_eq!(terms, vec!["term 1"; usize::from(is_stale)]);
        assert_eq!(drawing.callout.text.ends_with("serves stale reads"), is_stale);
        assert_eq!(timeline_value(&run.summary, "stale_reads", seconds) > 0.0, is_stale);
    }
}

#[test]
fn the_line_of_a_request_type_covers_only_that_type() {
    let (run, _) = run_lab("two-phase-commit", &[]);
    // Every transfer fails while its coordinator is down.
    let value = |metric| timeline_value(&run.summary, metric, 14.0);
    assert_eq!(value("availability of transfer"), 0.0);
    assert!(value("availability of payment") > value("availability"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_selected_example_is_the_request_that_is_drawn() {
    let (run, replay) = run_lab("outbox", &[]);
    for seconds in [3.3, 8.95, 18.5] {
        let Body::Request(trace) =
            replay.figure_body("request", Instant::from_secs(seconds)).unwrap()
        else {
            panic!("no request")
        };
        let (_, entry) = &trace.examples[trace.position as usize];
        let request = &run.recording.operations[trace.requests[0] as usize];
        assert!(entry.starts_with(&format!("{:.2} s: ", request.arrived.as_secs())), "{entry}");
        let millis = request.latency_until(run.recording.end).as_secs() * 1e3;
        let listed = entry.strip_suffix(" ms").and_then(|text| text.rsplit(' ').next());
        let listed: f64 = listed.unwrap().parse().unwrap();
        assert!((listed / millis - 1.0).abs() < 0.01, "{entry}: {millis} ms");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_event_waits_in_the_outbox_while_the_broker_is_down() {
    let (run, replay) = run_lab("outbox", &[("way", "a row with an outbox"), ("broker", "8s")]);
    let request =
        run.recording.operations.partition_point(|request| request.arrived.as_secs() < 8.68);
    let query = Query {
        id: "request".to_owned(),
        is_playing: true,
        focus: Focus::request(&run.recording, request as u32),
        example: None,
    };
    let figure = replay.figure_for(&query, Instant::from_secs(10.0)).unwrap();
    let scene = netsplit_picture::figure::draw(&figure, 840.0, 380.0);
    let texts = super::text_boxes(&scene.elements);
    let (_, label) = texts.iter().find(|(text, _)| *text == "queued").unwrap();
    let tokens = scene.elements.iter().find(|layer| layer.class == "f-tokens").unwrap();
    assert!(tokens.children().iter().any(|token| matches!(token.shape, Shape::Circle { center, .. } if (label.y..label.bottom()).contains(&center.y))));
}

#[test]
fn a_callout_names_the_whole_node_that_requests_meet_first() {
    let crash = |target| json!({ "fault": "crash", "at": "2s", "target": target, "scope": "host" });
    let document = Document::from_value(json!({
        "v": 1, "duration": "4s", "faults": [crash("app"), crash("stock/2")],
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "call": "stock" }] } },
            "stock": { "kind": "service", "replicas": 2 },
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "20/s" } },
    }));
    let run = labs::run(&document.unwrap(), 1);
    let drawing = drawing_at(&Replay::new(run.plan, run.recording), "system", 2.5);
    assert_eq!(drawing.callout.text, "app is down");
}

#[test]
fn retries_are_not_linked_to_an_unrelated_queue() {
    let document = Document::from_value(json!({
        "v": 1, "duration": "20s",
        "nodes": {
            "users": { "kind": "client" },
            "api": { "kind": "service", "replicas": 3, "handlers": { "any": [{ "async": ["audit"] }] } },
            "audit": { "kind": "service", "threads": 2, "handlers": { "any": [{ "work": "100ms" }] } },
        },
        "calls": { "users->api": { "timeout": "80ms", "retry": { "attempts": 9 } } },
        "faults": [{ "fault": "pause", "at": "6s", "duration": "6s", "target": "api/2" }],
        "workload": { "users": { "loop": "open", "to": "api", "rate": "40/s" } },
    }));
    let run = labs::run(&document.unwrap(), 1);
    let replay = Replay::new(run.plan, run.recording);
    for seconds in [7.0, 8.0, 9.0] {
        let callout = drawing_at(&replay, "system", seconds).callout;
        assert_eq!(callout.text, "Requests queue up at audit");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn no_replica_is_singled_out_if_the_outage_of_any_one_fails_requests() {
    for (replicas, text) in [
        ("2", "A single outage is enough to fail requests"),
        ("5", "Requests fail when outages overlap"),
    ] {
        let (run, replay) = run_lab("two-is-not-enough", &[("replicas", replicas)]);
        let failed =
            (0..).zip(&run.recording.operations).filter(|(_, request)| !request.is_success());
        let callouts: Vec<_> = failed
            .take(3)
            .map(|(id, request)| {
                let focus = Focus::request(&run.recording, id);
                let query = Query::following("timeline:replicas", focus);
                drawing_at(&replay, query, request.arrived.as_secs()).callout.text
            })
            .collect();
        assert_eq!(callouts, [text; 3]);
    }
}

#[test]
fn each_cache_instance_shows_its_own_keys() {
    let (_, replay) = run_lab("load-balancing", &[("cache", "on"), ("balance", "consistent-hash")]);
    let drawing = drawing_at(&replay, "system", 18.0);
    let chips = drawing.cards.iter().flat_map(|card| &card.rows).flat_map(|row| &row.chips);
    let mut keys: Vec<_> = chips.map(|chip| &chip.text).filter(|key| !key.is_empty()).collect();
    keys.sort();
    keys.dedup();
    assert_eq!(keys.len(), 5 * 4, "{keys:?}");
}

#[test]
fn a_replica_that_serves_stale_data_shows_the_stale_version() {
    let (_, replay) = run_lab("flash-sale", &[("lag", "10ms")]);
    let drawing = drawing_at(&replay, "system", 2.1);
    let stale = drawing.cards.iter().find(|card| card.name.style == Style::Bad).unwrap();
    assert_eq!(stale.rows[0].chips[0].text, "served v0");
}
