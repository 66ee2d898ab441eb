//! Stepping visits the run's real messages, and losing one does what its menu says. The trace is the oracle.

use netsplit_base::time::Span;
use netsplit_engine::recording::TraceEvent;
use netsplit_replay::figures::message::{Delivery, Message};
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::json;

use super::drawings::drawing_at;

fn cluster_design(transport: &str) -> Document {
    let scenario = json!({
        "v": 1, "duration": "3s", "warm_up": "0s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 5 } }
        },
        "network": { "latency": "2ms", "links": { "db->db": { "transport": transport } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "10/s" } }
    });
    Document::parse(&scenario.to_string()).expect("a scenario")
}

fn step_through_messages(
    replay: &Replay,
    figure: &str,
    mut cursor: f64,
    forward: bool,
) -> Vec<Message> {
    let next = || {
        let message = drawing_at(replay, figure, cursor).adjacent_message(cursor, forward)?.clone();
        cursor = message.stop().as_secs();
        Some(message)
    };
    std::iter::from_fn(next).take(100).collect()
}

#[test]
fn stepping_draws_each_message_and_is_reversible() {
    let run = labs::run(&cluster_design("datagram"), 1);
    let replay = Replay::new(run.plan, run.recording);
    let forward_messages = step_through_messages(&replay, "consensus", 1.0, true);
    for message in &forward_messages {
        let drawing = drawing_at(&replay, "consensus", message.stop().as_secs());
        let mut tokens = drawing.tokens.iter().filter_map(|token| token.message.as_ref());
        assert!(tokens.any(|token| token.key() == message.key()), "{message:?}");
    }
    let backward_messages =
        step_through_messages(&replay, "consensus", forward_messages[99].stop().as_secs(), false);
    assert!(
        forward_messages[..99]
            .iter()
            .rev()
            .map(Message::stop)
            .eq(backward_messages[..99].iter().map(Message::stop))
    );
}

#[test]
fn losing_a_message_drops_only_that_one_and_only_a_stream_resends_it() {
    for (transport, figure, delivery) in [
        ("datagram", "consensus", Delivery::Datagram),
        ("stream", "consensus", Delivery::Replication),
        ("stream", "system", Delivery::Stream),
    ] {
        let mut document = cluster_design(transport);
        let run = labs::run(&document, 1);
        let messages =
            step_through_messages(&Replay::new(run.plan, run.recording), figure, 1.0, true);
        let message = messages.iter().find(|message| message.delivery == delivery).unwrap();
        let [from, to] = message.ends.map(|end| &run.summary.topology.processes[end as usize].name);
        let (at, lasts) = message.loss();
        document.intervene(json!({
            "fault": "cut", "at": Span(at.0).to_string(), "lasts": lasts.to_string(), "from": [from], "to": [to], "one_way": true
        }));
        let lossy_run = labs::run(&document, 1);
        let losses = lossy_run
            .recording
            .entries
            .iter()
            .filter(|entry| matches!(entry.what, TraceEvent::Lost { .. }));
        assert_eq!(
            losses.map(|entry| entry.at).collect::<Vec<_>>(),
            [message.arrives],
            "{delivery:?}"
        );
        assert!(lossy_run.summary.faults[0].label.ends_with(" lost"));
        if delivery == Delivery::Stream {
            let request =
                &lossy_run.recording.operations[message.request.unwrap().request.unwrap() as usize];
            assert!(request.is_success() && request.latency() >= Some(Span::from_millis(200)));
        }
    }
}
