use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::figures::Body;
use netsplit_replay::figures::queue::{GateState, Message, Queue};
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_scenario::scenario::Document;
use serde_json::{Value, json};

fn replay(document: &Document) -> Replay {
    let run = runner::run(document, 1).unwrap();
    Replay::new(run.plan, run.recording)
}

fn lab_replay(id: &str) -> Replay {
    replay(&presets::find(id).unwrap().document())
}

/// Sends ten evenly spaced requests per second to a single thread that needs about 1 s per request.
fn overload_replay(order: &str, call: &Value) -> Replay {
    let scenario_json = json!({
        "v": 1,
        "duration": "5s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "concurrency": 1, "queueing": { "order": order }, "handlers": { "any": [{ "work": "1.01s" }] } }
        },
        "calls": { "users->app": call },
        "network": { "latency": "0s" },
        "workload": { "users": { "loop": "open", "to": "app", "rate": "10/s", "arrivals": "constant" } }
    });
    replay(&Document::from_value(scenario_json).unwrap())
}

fn queue_at(replay: &Replay, id: &str, seconds: f64) -> Queue {
    match replay.figure_body(id, Instant::from_secs(seconds)).unwrap() {
        Body::Queue(queue) => queue,
        other => panic!("{other:?}"),
    }
}

fn gate_state_at(replay: &Replay, id: &str, seconds: f64) -> GateState {
    queue_at(replay, id, seconds).gate.unwrap().state
}

#[test]
fn ages_follow_the_queue_discipline() {
    let call_policy = json!({ "timeout": "1s" });
    let replica_state = |order| {
        queue_at(&overload_replay(order, &call_policy), "queue:app", 2.58).node.replicas.remove(0)
    };
    let fifo = replica_state("fifo");
    let lifo = replica_state("lifo");
    assert_eq!((fifo.queued, fifo.ages.len()), (lifo.queued, lifo.queued as usize));
    // Three requests have started. FIFO took the first three; LIFO left the second one waiting.
    assert!((lifo.ages[0].0 - fifo.ages[0].0 - 0.2).abs() < 1e-6);
    // Only the ten requests from the last second have not timed out.
    assert_eq!((fifo.queued - fifo.expired, fifo.wasted), (10, 1));
    assert_eq!(lifo.wasted, 0);
}

#[test]
fn bulkheads_limiters_and_pools_show_their_usage() {
    let bulkhead = overload_replay("fifo", &json!({ "bulkhead": { "permits": 3 } }));
    assert_eq!(gate_state_at(&bulkhead, "queue:users->app", 0.9), GateState::Permits(3, 0, 3));
    let limit = json!({ "limit": { "by": "token-bucket", "rate": "1/s", "burst": 20 } });
    let limiter_replay = overload_replay("fifo", &limit);
    let tokens_used = queue_at(&limiter_replay, "queue", 0.58)
        .node
        .total(|replica| replica.busy + replica.queued);
    assert_eq!(
        gate_state_at(&limiter_replay, "queue", 0.58),
        GateState::Tokens(20 - tokens_used, 20)
    );
    assert_eq!(gate_state_at(&limiter_replay, "queue", 4.0), GateState::Tokens(0, 20));
    let stampede = lab_replay("connection-stampede");
    let GateState::Permits(used, idle, capacity) = gate_state_at(&stampede, "queue:db", 60.0)
    else {
        panic!("expected a pool");
    };
    assert_eq!((used + idle, capacity), (500, 500));
}

#[test]
fn a_breaker_goes_through_its_states() {
    let replay = lab_replay("circuit-breaker");
    let status = |seconds| queue_at(&replay, "queue:a->b", seconds).gate.unwrap().status;
    assert_eq!(status(5.0), "closed, 0 of 5 failures in a row");
    assert!(status(20.0).starts_with("open, next probe in 25."));
    assert_eq!(status(48.0), "half-open, probing");
    assert_eq!(queue_at(&replay, "queue:a", 14.0).node.replicas[0].blocked[0], 20);
}

#[test]
fn an_expired_entry_sends_its_readers_to_the_database() {
    let replay = lab_replay("cache-stampede");
    let cache_state_at = |seconds| {
        let queue = queue_at(&replay, "queue:cache", seconds);
        let GateState::Entries(entries) = queue.gate.unwrap().state else {
            panic!("expected a cache");
        };
        (entries[0].2.clone(), queue.node.replicas[0].busy)
    };
    let fresh = cache_state_at(3.0);
    let expired = cache_state_at(6.4);
    assert!(fresh.0.starts_with("TTL") && fresh.1 == 0, "{fresh:?}");
    assert!(expired.0 == "expired" && expired.1 > 20, "{expired:?}");
}

#[test]
fn a_crashed_replica_fails_its_requests() {
    let queue = queue_at(&lab_replay("start"), "queue:app", 15.0);
    let has_message = |replica: usize, kind| {
        queue.node.replicas[replica].messages.iter().any(|&(message, _)| message == kind)
    };
    assert_eq!(queue.node.replicas[1].fault, "crashed");
    assert!(has_message(1, Message::Failure) && !has_message(1, Message::Success));
    assert!(has_message(0, Message::Success) && !has_message(0, Message::Failure));
}

#[test]
fn calls_come_before_nodes_in_flow_order() {
    let mut names = lab_replay("circuit-breaker").figures();
    names.retain(|name| name.matches("queue"));
    let ids: Vec<_> = names.iter().map(|name| name.id.as_str()).collect();
    assert_eq!(ids, ["queue:a->b", "queue:a", "queue:b"]);
}
