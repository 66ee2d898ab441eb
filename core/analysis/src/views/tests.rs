//! Checks views against their recording, and causality against its definition.

use std::collections::BTreeSet;

use netsplit_base::summary::CheckOutcome;
use netsplit_engine::recording::TraceEvent;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;

use super::causal_trace::{CausalTrace, DeliveryOutcome, EventKind};
use super::*;
use netsplit_scenario::runner;

/// Runs closed-loop and open-loop clients against a service and a replicated store, with packet loss, repeated attempts and faults.
fn run(seed: u32) -> Run {
    let value = serde_json::json!({
        "v": 1, "duration": "600ms", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "strangers": { "kind": "client" },
            "app": { "kind": "service", "replicas": 2, "handlers": { "any": [{ "call": "db" }] } },
            "db": { "kind": "store", "replication": { "mode": "raft", "replicas": 3, "election_timeout": "30ms",
                "election_spread": "30ms", "heartbeat": "10ms", "reads": "leader-local" } }
        },
        "calls": { "app->db": { "timeout": "40ms", "retry": { "attempts": 2 } } },
        "network": { "latency": "exp(3ms)", "loss": "3%" },
        "workload": {
            "users": { "loop": "closed", "to": "app", "users": 3, "think": "20ms", "mix": { "reads": "50%", "keys": 2 } },
            "strangers": { "loop": "open", "to": "db", "rate": "60/s", "mix": { "reads": "50%", "keys": 2 } }
        },
        "faults": [
            { "fault": "crash", "at": "200ms", "lasts": "60ms", "target": "app/1" },
            { "fault": "cut", "at": "260ms", "lasts": "200ms", "from": ["db/1"], "to": ["db/2", "db/3"] }
        ]
    });
    runner::run(&Document::from_value(value).unwrap(), seed).unwrap()
}

fn viewer(run: &Run) -> Viewer {
    Viewer::new(Arc::clone(&run.plan), Arc::clone(&run.recording))
}

fn whole_run() -> TimeRange {
    TimeRange::Between { from: 0.0, to: 1e9 }
}

fn all_operations(stretch: TimeRange, store: Option<u32>) -> OperationsQuery {
    OperationsQuery {
        stretch,
        store,
        key: None,
        key_of: None,
        marked: Vec::new(),
        bars: u32::MAX,
        rows: u32::MAX,
    }
}

fn all_messages(stretch: TimeRange, chosen: Option<u32>) -> SpaceTimeQuery {
    SpaceTimeQuery { stretch, chosen, messages: u32::MAX, events: u32::MAX }
}

/// Computes the happened-before relation by brute force, as the transitive closure of process order and message delivery.
fn transitive_closure(causal_trace: &CausalTrace) -> Vec<Vec<bool>> {
    let count = causal_trace.events.len();
    let mut predecessors = vec![vec![false; count]; count];
    for later in 0..count {
        let event = &causal_trace.events[later];
        let mut causes: Vec<usize> = (0..later)
            .filter(|earlier| causal_trace.events[*earlier].chain == event.chain)
            .collect();
        if let EventKind::Received(message) = event.kind {
            causes.push(causal_trace.messages[message as usize].send_event as usize);
        }
        for cause in causes {
            let inherited = predecessors[cause].clone();
            let flags = predecessors[later].iter_mut().zip(inherited);
            flags.for_each(|(precedes, inherited)| *precedes |= inherited);
            predecessors[later][cause] = true;
        }
    }
    predecessors
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn effects_are_the_transitive_closure_and_causes_a_part_of_it() {
    for seed in 1..=5 {
        let run = run(seed);
        let causal_trace = CausalTrace::new(&run.plan, &run.recording);
        let predecessors = transitive_closure(&causal_trace);
        let count = causal_trace.events.len();
        assert!(count > 300, "{count} events");
        for event in (0..count).step_by(7) {
            let cone = causal_trace.causal_cone(event as u32);
            let effect = match causal_trace.events[event].kind {
                EventKind::Sent(message) => {
                    match causal_trace.messages[message as usize].delivery {
                        DeliveryOutcome::Received(_, receipt) => receipt as usize,
                        DeliveryOutcome::Lost(_) | DeliveryOutcome::Flying(_) => event,
                    }
                }
                _ => event,
            };
            for (other, other_predecessors) in predecessors.iter().enumerate() {
                let is_cause = other == event || predecessors[event][other];
                assert!(is_cause || !cone.is_cause[other], "{seed}: {other} before {event}");
                let is_effect = other == effect || other_predecessors[effect];
                assert_eq!(cone.is_effect[other], is_effect, "{seed}: {other} after {event}");
            }
        }
    }
}

#[test]
fn events_of_a_chain_stay_at_one_process_and_in_the_order_of_time() {
    let run = run(3);
    let causal_trace = CausalTrace::new(&run.plan, &run.recording);
    assert!(causal_trace.events.is_sorted_by_key(|event| event.at));
    for chain in 0..causal_trace.chain_count {
        let chain_events = causal_trace.events.iter().filter(|event| event.chain == chain);
        let processes: BTreeSet<u32> = chain_events.map(|event| event.process).collect();
        assert!(processes.len() <= 1, "chain {chain} is at {processes:?}");
    }
    for event in &causal_trace.events {
        if let EventKind::Received(message) = event.kind {
            let message = &causal_trace.messages[message as usize];
            let link = &run.plan.shape.topology.links[message.link as usize];
            assert_eq!(link.to, event.process);
            assert_eq!(link.from, causal_trace.events[message.send_event as usize].process);
        }
    }
}

#[test]
fn a_time_range_shows_all_its_messages() {
    for seed in 1..=5 {
        let run = run(seed);
        let count = |predicate: fn(&TraceEvent) -> bool| {
            let entries = run.recording.entries.iter();
            entries.filter(|entry| predicate(&entry.what)).count()
        };
        let sent = count(|entry| matches!(entry, TraceEvent::Sent { .. }));
        let received = count(|entry| matches!(entry, TraceEvent::Received { .. }));
        let lost = count(|entry| matches!(entry, TraceEvent::Lost { .. }));
        let arrows = viewer(&run).space_time(&all_messages(whole_run(), None)).messages;
        let count_arrows = |predicate: fn(&MessageArrow) -> bool| {
            arrows.iter().filter(|arrow| predicate(arrow)).count()
        };
        let lost_at_sender =
            count_arrows(|arrow| arrow.fate == DeliveryStatus::Lost { at: arrow.sent });
        assert!(received > 100 && lost > 5 && lost_at_sender > 0);
        assert_eq!(
            count_arrows(|arrow| matches!(arrow.fate, DeliveryStatus::Received { .. })),
            received
        );
        assert_eq!(count_arrows(|arrow| matches!(arrow.fate, DeliveryStatus::Lost { .. })), lost);
        assert_eq!(arrows.len(), sent + lost_at_sender);
        let window = TimeRange::Between { from: 0.1, to: 0.15 };
        let partial_view = viewer(&run).space_time(&all_messages(window, None));
        let end_time = |arrow: &MessageArrow| match arrow.fate {
            DeliveryStatus::Received { at } | DeliveryStatus::Lost { at } => at,
            DeliveryStatus::Flying { until } => until,
        };
        let arrows_in_window =
            arrows.iter().filter(|arrow| arrow.sent <= 0.15 && end_time(arrow) >= 0.1);
        assert!(arrows_in_window.eq(&partial_view.messages), "seed {seed}");
    }
}

#[test]
fn causal_relations_do_not_depend_on_the_time_range() {
    let run = run(2);
    let mut viewer = viewer(&run);
    let full_view = viewer.space_time(&all_messages(whole_run(), None));
    let middle = &full_view.messages[full_view.messages.len() / 2];
    let selected_event = Some(middle.number);
    let full_view = viewer.space_time(&all_messages(whole_run(), selected_event));
    let window = TimeRange::Between { from: middle.sent - 0.02, to: middle.sent + 0.02 };
    let partial_view = viewer.space_time(&all_messages(window, selected_event));
    assert_eq!(partial_view.chosen, full_view.chosen);
    let relations: BTreeSet<u8> =
        partial_view.messages.iter().map(|arrow| arrow.tie as u8).collect();
    assert_eq!(relations.len(), 4, "past, future, chosen and apart are all there");
    for message in &partial_view.messages {
        assert!(full_view.messages.contains(message));
    }
}

#[test]
fn downsampling_is_noted_and_keeps_causally_related_messages() {
    let run = run(2);
    let mut viewer = viewer(&run);
    let selected_event = viewer.space_time(&all_messages(whole_run(), None)).messages[40].number;
    let sampled_view = viewer.space_time(&SpaceTimeQuery {
        messages: 30,
        events: 30,
        ..all_messages(whole_run(), Some(selected_event))
    });
    assert_eq!(sampled_view.messages.len(), 30);
    assert_eq!(sampled_view.notes.len(), 2, "{:?}", sampled_view.notes);
    assert!(sampled_view.messages.iter().all(|arrow| arrow.tie != CausalRelation::Apart));
}

#[test]
fn downsampling_preserves_message_density() {
    let run = run(2);
    let mut viewer = viewer(&run);
    let full_view = viewer.space_time(&all_messages(whole_run(), None));
    assert!(full_view.traffic.is_empty(), "all are drawn");
    let sampled_view =
        viewer.space_time(&SpaceTimeQuery { messages: 60, ..all_messages(whole_run(), None) });
    assert_eq!(sampled_view.messages.len(), 60);
    // Each quarter of the run keeps the same fraction of its messages.
    let quarter = |messages: &[MessageArrow], quarter: f64| {
        let (from, to) = (sampled_view.to * quarter / 4.0, sampled_view.to * (quarter + 1.0) / 4.0);
        let in_quarter = messages.iter().filter(|arrow| (from..to).contains(&arrow.sent));
        in_quarter.count() as f64
    };
    let sampling_ratio = sampled_view.messages.len() as f64 / full_view.messages.len() as f64;
    for part in 0..4 {
        let part = f64::from(part);
        let expected = quarter(&full_view.messages, part) * sampling_ratio;
        assert!((quarter(&sampled_view.messages, part) - expected).abs() <= 1.0);
    }
    let histogram_total: u32 = sampled_view.traffic.iter().sum();
    assert_eq!(histogram_total as usize, full_view.messages.len());
    assert!(sampled_view.notes[0].contains("60 of "), "{:?}", sampled_view.notes);
}

#[test]
fn bars_of_a_lane_never_overlap_and_every_operation_has_one() {
    for seed in 1..=5 {
        let run = run(seed);
        let mut viewer = viewer(&run);
        let sources = viewer.operations(&all_operations(whole_run(), None)).sources;
        assert_eq!(sources.len(), 2);
        for source in sources {
            let view = viewer.operations(&all_operations(whole_run(), source.store));
            let bars: usize = view.lanes.iter().map(|lane| lane.bars.len()).sum();
            assert_eq!(bars as u64, view.total);
            assert_eq!(view.note, None);
            for lane in &view.lanes {
                for pair in lane.bars.windows(2) {
                    let end = pair[0].to.unwrap_or(f64::INFINITY);
                    assert!(end <= pair[1].from, "seed {seed}: {pair:?}");
                }
            }
        }
        let expected = run.recording.operations.len() as u64;
        assert_eq!(viewer.operations(&all_operations(whole_run(), None)).total, expected);
    }
}

#[test]
fn an_operation_keeps_its_lane_across_time_ranges() {
    let run = run(1);
    let mut viewer = viewer(&run);
    let full_view = viewer.operations(&all_operations(whole_run(), None));
    let lane_in = |view: &Operations, request: u32| {
        let mut lanes = view.lanes.iter();
        lanes.position(|lane| lane.bars.iter().any(|bar| bar.request == request))
    };
    for start in 0..10 {
        let from = 0.05 * f64::from(start);
        let time_range = TimeRange::Between { from, to: from + 0.08 };
        let partial_view = viewer.operations(&all_operations(time_range, None));
        let open_loop_lanes = partial_view.lanes.iter().filter(|lane| lane.user.is_none());
        for bar in open_loop_lanes.flat_map(|lane| &lane.bars) {
            assert_eq!(lane_in(&partial_view, bar.request), lane_in(&full_view, bar.request));
        }
    }
}

#[test]
fn marked_operations_survive_the_display_limits() {
    let run = run(1);
    let mut viewer = viewer(&run);
    let last_request = run.recording.operations.len() as u32 - 1;
    let view = viewer.operations(&OperationsQuery {
        marked: vec![last_request],
        bars: 5,
        rows: 2,
        ..all_operations(whole_run(), None)
    });
    let bars: Vec<u32> =
        view.lanes.iter().flat_map(|lane| lane.bars.iter().map(|bar| bar.request)).collect();
    assert!(bars.contains(&last_request), "{bars:?}");
    assert!(bars.len() <= 5 && view.lanes.len() <= 2);
    let note = view.note.unwrap();
    assert!(note.contains(&format!("of {}", view.total)), "{note}");
}

#[test]
fn the_time_range_of_a_stale_read_contains_its_evidence() {
    let failing_run = (1..60).map(run).find_map(|run| {
        let verdicts = run.summary.verdicts.iter();
        let violation = verdicts
            .clone()
            .find(|verdict| verdict.id == "linearizable" && verdict.holds == CheckOutcome::No);
        violation.cloned().map(|verdict| (run, verdict))
    });
    let (run, verdict) = failing_run.expect("a leader that was cut off answers from its own state");
    let evidence = verdict.evidence.unwrap();
    let mut viewer = viewer(&run);
    let store = viewer.operations(&all_operations(whole_run(), None)).sources[1].store;
    let view = viewer.operations(&OperationsQuery {
        key_of: evidence.requests.first().copied(),
        marked: evidence.requests.clone(),
        ..all_operations(TimeRange::Of { requests: evidence.requests.clone() }, store)
    });
    assert!(view.from < evidence.at && evidence.at < view.to);
    let is_shown = |request: &u32| {
        let mut bars = view.lanes.iter().flat_map(|lane| &lane.bars);
        bars.any(|bar| bar.request == *request && Some(bar.key) == view.key)
    };
    assert!(evidence.requests.iter().all(is_shown));
}
