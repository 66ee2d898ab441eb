//! Checks views against their recording, and causality against its definition.

use std::collections::BTreeSet;

use netsplit_base::summary::Holds;
use netsplit_engine::recording::What;
use netsplit_model::scenario::Document;

use super::causal_trace::{CausalTrace, End, EventKind};
use super::*;
use crate::experiment::{self, Run};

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
    experiment::run(&Document::from_value(value).unwrap(), seed).unwrap()
}

fn viewer(run: &Run) -> Viewer {
    Viewer::new(Arc::clone(&run.plan), Arc::clone(&run.recording))
}

fn whole_run() -> Stretch {
    Stretch::Between { from: 0.0, to: 1e9 }
}

fn all_operations(stretch: Stretch, store: Option<u32>) -> WantedOperations {
    WantedOperations {
        stretch,
        store,
        key: None,
        key_of: None,
        marked: Vec::new(),
        bars: u32::MAX,
        rows: u32::MAX,
    }
}

fn all_messages(stretch: Stretch, chosen: Option<u32>) -> WantedSpaceTime {
    WantedSpaceTime {
        stretch,
        chosen,
        messages: u32::MAX,
        events: u32::MAX,
    }
}

/// The transitive closure of process order and messages, one pair after the other.
fn closure(causal_trace: &CausalTrace) -> Vec<Vec<bool>> {
    let count = causal_trace.events.len();
    let mut before = vec![vec![false; count]; count];
    for later in 0..count {
        let event = &causal_trace.events[later];
        let mut causes: Vec<usize> = (0..later)
            .filter(|earlier| causal_trace.events[*earlier].chain == event.chain)
            .collect();
        if let EventKind::Received(message) = event.what {
            causes.push(causal_trace.messages[message as usize].source as usize);
        }
        for cause in causes {
            let inherited = before[cause].clone();
            let flags = before[later].iter_mut().zip(inherited);
            flags.for_each(|(precedes, inherited)| *precedes |= inherited);
            before[later][cause] = true;
        }
    }
    before
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn effects_are_the_transitive_closure_and_causes_a_part_of_it() {
    for seed in 1..=5 {
        let run = run(seed);
        let causal_trace = CausalTrace::new(&run.plan, &run.recording);
        let before = closure(&causal_trace);
        let count = causal_trace.events.len();
        assert!(count > 300, "{count} events");
        for event in (0..count).step_by(7) {
            let cone = causal_trace.cone(event as u32);
            let effect = match causal_trace.events[event].what {
                EventKind::Sent(message) => match causal_trace.messages[message as usize].end {
                    End::Received(_, receipt) => receipt as usize,
                    End::Lost(_) | End::Flying(_) => event,
                },
                _ => event,
            };
            for (other, reaches) in before.iter().enumerate() {
                let cause = other == event || before[event][other];
                assert!(cause || !cone.past[other], "{seed}: {other} before {event}");
                let result = other == effect || reaches[effect];
                assert_eq!(cone.future[other], result, "{seed}: {other} after {event}");
            }
        }
    }
}

#[test]
fn events_of_a_chain_stay_at_one_process_and_in_the_order_of_time() {
    let run = run(3);
    let causal_trace = CausalTrace::new(&run.plan, &run.recording);
    assert!(causal_trace.events.is_sorted_by_key(|event| event.at));
    for chain in 0..causal_trace.chains {
        let chain_events = causal_trace
            .events
            .iter()
            .filter(|event| event.chain == chain);
        let places: BTreeSet<u32> = chain_events.map(|event| event.process).collect();
        assert!(places.len() <= 1, "chain {chain} is at {places:?}");
    }
    for event in &causal_trace.events {
        if let EventKind::Received(message) = event.what {
            let message = &causal_trace.messages[message as usize];
            let link = &run.plan.shape.topology.links[message.link as usize];
            assert_eq!(link.to, event.process);
            assert_eq!(
                link.from,
                causal_trace.events[message.source as usize].process
            );
        }
    }
}

#[test]
fn a_time_range_shows_all_its_messages() {
    for seed in 1..=5 {
        let run = run(seed);
        let count = |wanted: fn(&What) -> bool| {
            let entries = run.recording.entries.iter();
            entries.filter(|entry| wanted(&entry.what)).count()
        };
        let sent = count(|entry| matches!(entry, What::Sent { .. }));
        let received = count(|entry| matches!(entry, What::Received { .. }));
        let lost = count(|entry| matches!(entry, What::Lost { .. }));
        let arrows = viewer(&run)
            .space_time(&all_messages(whole_run(), None))
            .messages;
        let fates =
            |wanted: fn(&Arrow) -> bool| arrows.iter().filter(|arrow| wanted(arrow)).count();
        let never_left = fates(|arrow| arrow.fate == Fate::Lost { at: arrow.sent });
        assert!(received > 100 && lost > 5 && never_left > 0);
        assert_eq!(
            fates(|arrow| matches!(arrow.fate, Fate::Received { .. })),
            received
        );
        assert_eq!(fates(|arrow| matches!(arrow.fate, Fate::Lost { .. })), lost);
        assert_eq!(arrows.len(), sent + never_left);
        let window = Stretch::Between {
            from: 0.1,
            to: 0.15,
        };
        let part = viewer(&run).space_time(&all_messages(window, None));
        let until = |arrow: &Arrow| match arrow.fate {
            Fate::Received { at } | Fate::Lost { at } => at,
            Fate::Flying { until } => until,
        };
        let inside = arrows
            .iter()
            .filter(|arrow| arrow.sent <= 0.15 && until(arrow) >= 0.1);
        assert!(inside.eq(&part.messages), "seed {seed}");
    }
}

#[test]
fn causal_relations_do_not_depend_on_the_time_range() {
    let run = run(2);
    let mut viewer = viewer(&run);
    let complete = viewer.space_time(&all_messages(whole_run(), None));
    let middle = &complete.messages[complete.messages.len() / 2];
    let chosen = Some(middle.number);
    let complete = viewer.space_time(&all_messages(whole_run(), chosen));
    let around = Stretch::Between {
        from: middle.sent - 0.02,
        to: middle.sent + 0.02,
    };
    let part = viewer.space_time(&all_messages(around, chosen));
    assert_eq!(part.chosen, complete.chosen);
    let ties: BTreeSet<u8> = part.messages.iter().map(|arrow| arrow.tie as u8).collect();
    assert_eq!(
        ties.len(),
        4,
        "past, future, chosen and apart are all there"
    );
    for message in &part.messages {
        assert!(complete.messages.contains(message));
    }
}

#[test]
fn downsampling_is_noted_and_keeps_causally_related_messages() {
    let run = run(2);
    let mut viewer = viewer(&run);
    let chosen = viewer.space_time(&all_messages(whole_run(), None)).messages[40].number;
    let few = viewer.space_time(&WantedSpaceTime {
        messages: 30,
        events: 30,
        ..all_messages(whole_run(), Some(chosen))
    });
    assert_eq!(few.messages.len(), 30);
    assert_eq!(few.notes.len(), 2, "{:?}", few.notes);
    assert!(few.messages.iter().all(|arrow| arrow.tie != Tie::Apart));
}

#[test]
fn downsampling_preserves_message_density() {
    let run = run(2);
    let mut viewer = viewer(&run);
    let complete = viewer.space_time(&all_messages(whole_run(), None));
    assert!(complete.traffic.is_empty(), "all are drawn");
    let few = viewer.space_time(&WantedSpaceTime {
        messages: 60,
        ..all_messages(whole_run(), None)
    });
    assert_eq!(few.messages.len(), 60);
    // Each quarter of the run keeps the same fraction of its messages.
    let quarter = |messages: &[Arrow], quarter: f64| {
        let (from, to) = (few.to * quarter / 4.0, few.to * (quarter + 1.0) / 4.0);
        let in_quarter = messages
            .iter()
            .filter(|arrow| (from..to).contains(&arrow.sent));
        in_quarter.count() as f64
    };
    let share = few.messages.len() as f64 / complete.messages.len() as f64;
    for part in 0..4 {
        let part = f64::from(part);
        let expected = quarter(&complete.messages, part) * share;
        assert!((quarter(&few.messages, part) - expected).abs() <= 1.0);
    }
    let counted: u32 = few.traffic.iter().sum();
    assert_eq!(counted as usize, complete.messages.len());
    assert!(few.notes[0].contains("60 of "), "{:?}", few.notes);
}

#[test]
fn bars_of_a_lane_never_overlap_and_every_operation_has_one() {
    for seed in 1..=5 {
        let run = run(seed);
        let mut viewer = viewer(&run);
        let sources = viewer
            .operations(&all_operations(whole_run(), None))
            .sources;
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
        assert_eq!(
            viewer.operations(&all_operations(whole_run(), None)).total,
            expected
        );
    }
}

#[test]
fn an_operation_keeps_its_lane_across_time_ranges() {
    let run = run(1);
    let mut viewer = viewer(&run);
    let complete = viewer.operations(&all_operations(whole_run(), None));
    let lane_in = |view: &Operations, request: u32| {
        let mut lanes = view.lanes.iter();
        lanes.position(|lane| lane.bars.iter().any(|bar| bar.request == request))
    };
    for start in 0..10 {
        let from = 0.05 * f64::from(start);
        let stretch = Stretch::Between {
            from,
            to: from + 0.08,
        };
        let part = viewer.operations(&all_operations(stretch, None));
        let strangers = part.lanes.iter().filter(|lane| lane.user.is_none());
        for bar in strangers.flat_map(|lane| &lane.bars) {
            assert_eq!(lane_in(&part, bar.request), lane_in(&complete, bar.request));
        }
    }
}

#[test]
fn marked_operations_survive_the_display_limits() {
    let run = run(1);
    let mut viewer = viewer(&run);
    let last = run.recording.operations.len() as u32 - 1;
    let view = viewer.operations(&WantedOperations {
        marked: vec![last],
        bars: 5,
        rows: 2,
        ..all_operations(whole_run(), None)
    });
    let bars: Vec<u32> = view
        .lanes
        .iter()
        .flat_map(|lane| lane.bars.iter().map(|bar| bar.request))
        .collect();
    assert!(bars.contains(&last), "{bars:?}");
    assert!(bars.len() <= 5 && view.lanes.len() <= 2);
    let note = view.note.unwrap();
    assert!(note.contains(&format!("of {}", view.total)), "{note}");
}

#[test]
fn the_time_range_of_a_stale_read_contains_its_evidence() {
    let violated = (1..60).map(run).find_map(|run| {
        let verdicts = run.summary.verdicts.iter();
        let violation = verdicts
            .clone()
            .find(|verdict| verdict.id == "linearizable" && verdict.holds == Holds::No);
        violation.cloned().map(|verdict| (run, verdict))
    });
    let (run, verdict) = violated.expect("a leader that was cut off answers from its own state");
    let evidence = verdict.evidence.unwrap();
    let mut viewer = viewer(&run);
    let store = viewer
        .operations(&all_operations(whole_run(), None))
        .sources[1]
        .store;
    let view = viewer.operations(&WantedOperations {
        key_of: evidence.requests.first().copied(),
        marked: evidence.requests.clone(),
        ..all_operations(
            Stretch::Of {
                requests: evidence.requests.clone(),
            },
            store,
        )
    });
    assert!(view.from < evidence.at && evidence.at < view.to);
    let shown = |request: &u32| {
        let mut bars = view.lanes.iter().flat_map(|lane| &lane.bars);
        bars.any(|bar| bar.request == *request && Some(bar.key) == view.key)
    };
    assert!(evidence.requests.iter().all(shown));
}
