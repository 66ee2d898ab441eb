//! The figures of Raft, Paxos, quorums, failover and two-phase commit show what their protocols did.

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_engine::vocabulary::Observed;
use netsplit_formats::block::Block;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing::{Drawing, Lane, Style};
use netsplit_replay::figures::message::Delivery;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::labs;
use serde_json::{Value, json};

use super::drawings::{drawing_at, run_lab};

/// Three seconds of requests to a store whose replicas are `latency` apart.
fn run_store(replication: &Value, latency: &str, reads: &str, faults: &Value) -> (Run, Replay) {
    let scenario = json!({
        "v": 1, "duration": "3s", "warm_up": "0s", "cool_down": "0s", "faults": faults,
        "nodes": { "users": { "kind": "client" }, "db": { "kind": "store", "replication": replication } },
        "network": { "latency": "1ms", "links": { "db->db": { "latency": latency, "transport": "datagram" } } },
        "workload": { "users": { "loop": "open", "to": "db", "rate": "30/s", "mix": { "reads": reads, "keys": 1 } } },
    });
    let run = labs::run(&Document::from_value(scenario).expect("valid"), 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    measure_causes(&replay, &run);
    (run, replay)
}

/// The still frame of each request that a figure can follow. All its messages are in the trace.
fn still_frames((run, replay): &(Run, Replay), id: &str) -> Vec<Drawing> {
    let still = |request| {
        let focus = Focus::request(&run.recording, request);
        let at = replay.episode(id, focus?)?.still.as_secs();
        let drawing = drawing_at(replay, Query::following(id, focus), at);
        for message in drawing.all_messages() {
            assert_ne!(message.delivery, Delivery::Untraced, "{message:?}");
        }
        Some(drawing)
    };
    (0..run.recording.operations.len() as u32).filter_map(still).collect()
}

fn has_bar_label(lane: &Lane, start: &str) -> bool {
    lane.bars.iter().any(|bar| bar.label.text.starts_with(start))
}

#[test]
fn a_write_commits_with_the_second_of_four_acknowledgements() {
    for (mode, append, ack) in
        [("raft", "AppendEntries", "ack"), ("multi-paxos", "accept", "accepted")]
    {
        let run = run_store(
            &json!({ "mode": mode, "replicas": 5 }),
            "uniform(1ms, 2ms)",
            "0%",
            &json!([]),
        );
        let is_textbook = |drawing: &&Drawing| {
            let messages_named =
                |name| drawing.messages.iter().filter(move |message| message.name == name);
            let mut acks: Vec<_> = messages_named(ack).collect();
            acks.sort_by_key(|ack| ack.arrives);
            let quorum_ack_index =
                acks.iter().position(|ack| ack.sentence().contains("completes the quorum"));
            (
                messages_named(append).count(),
                acks.len(),
                quorum_ack_index,
                messages_named("success").count(),
            ) == (4, 4, Some(1), 1)
        };
        let stills = still_frames(&run, "consensus");
        // Writes that overlap share messages.
        let count = stills[30..60].iter().filter(is_textbook).count();
        assert!(count >= 24, "{mode}: {count}");
        assert_eq!(stills[30].cards[5].id, "users");
    }
}

#[test]
fn logs_are_drawn_only_if_clients_write() {
    for (reads, is_hidden) in [("100%", true), ("90%", false)] {
        let (_, replay) =
            run_store(&json!({ "mode": "raft", "replicas": 3 }), "2ms", reads, &json!([]));
        assert_eq!(drawing_at(&replay, "consensus", 0.0).logs.is_hidden, is_hidden);
    }
}

#[test]
fn followers_show_their_timers_unless_these_would_flicker() {
    for (timeout, expected) in [("400ms", 2), ("80ms", 0)] {
        let raft = json!({ "mode": "raft", "replicas": 3, "election_timeout": timeout, "election_spread": timeout, "heartbeat": "20ms" });
        let (_, replay) = run_store(&raft, "2ms", "0%", &json!([]));
        let cards = drawing_at(&replay, "consensus", 2.0).cards;
        assert_eq!(cards.iter().filter(|card| card.timer.is_some()).count(), expected);
    }
}

#[test]
fn last_write_wins_draws_no_version_vectors() {
    for (conflicts, has_vectors) in [("last-write-wins", false), ("siblings", true)] {
        let store =
            json!({ "mode": "multi-leader", "lag": "0s", "replicas": 2, "conflicts": conflicts });
        let (_, replay) = run_store(&store, "50ms", "0%", &json!([]));
        let bars = &drawing_at(&replay, "replicas", 2.0).lanes[0].bars;
        assert_eq!(bars[0].label.text.contains('['), has_vectors, "{bars:?}");
    }
}

#[test]
fn the_value_that_wins_a_conflict_is_one_valid_bar() {
    let store = json!({ "mode": "multi-leader", "lag": "0s", "replicas": 2, "conflicts": "last-write-wins" });
    let drawings = still_frames(&run_store(&store, "50ms", "0%", &json!([])), "replicas");
    assert!(drawings.iter().any(|drawing| drawing.callout.style == Style::Bad));
    for lane in drawings.iter().flat_map(|drawing| &drawing.lanes) {
        let values: Vec<_> = lane.bars.iter().filter(|bar| bar.from < bar.to).collect();
        assert!(values.iter().all(|bar| bar.label.style != Style::Bad), "{values:?}");
        assert!(values.windows(2).all(|pair| pair[0].label != pair[1].label), "{values:?}");
    }
}

#[test]
fn servers_show_a_term_from_the_first_election_on() {
    let (_, replay) = run_store(&json!({ "mode": "raft", "replicas": 3 }), "2ms", "0%", &json!([]));
    for (at, expected) in [(0.01, ""), (2.0, "term 1")] {
        assert_eq!(drawing_at(&replay, "consensus", at).cards[0].notes[0].text, expected);
    }
}

#[test]
fn an_overlap_by_chance_is_not_presented_as_a_rule() {
    for (read, is_chance) in [(1, true), (2, false)] {
        let store = json!({ "mode": "quorum", "replicas": 3, "write": 2, "read": read });
        let stills = still_frames(&run_store(&store, "2ms", "50%", &json!([])), "replicas");
        let says = |end: &str| stills.iter().any(|still| still.callout.text.ends_with(end));
        assert_eq!((says("overlap this time"), says("the sets overlap")), (is_chance, !is_chance));
    }
}

#[test]
fn servers_keep_their_places_in_a_partition() {
    let partition = json!([{ "fault": "cut", "at": "1s", "from": ["db/2", "db/4"] }]);
    let (_, replay) = run_store(&json!({ "mode": "raft", "replicas": 5 }), "2ms", "0%", &partition);
    let cards = drawing_at(&replay, "consensus", 2.0).cards;
    let cut_off: Vec<_> = cards.iter().map(|card| (&*card.id, card.side > 1)).collect();
    assert_eq!(
        cut_off,
        [
            ("db/1", false),
            ("db/2", true),
            ("db/3", false),
            ("db/4", true),
            ("db/5", false),
            ("users", false)
        ]
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_entry_is_counted_only_on_voters() {
    let replay = run_lab("raft-membership", &[]).1;
    let mut with_non_voters = 0;
    for millis in (0..8000).step_by(7) {
        let drawing = drawing_at(&replay, "consensus", f64::from(millis) / 1e3);
        let servers = drawing.cards.iter().filter(|card| !card.rows.is_empty());
        let non_voters = servers.clone().filter(|card| card.tag.text == "non-voter").count();
        if let Some((_, count)) = &drawing.logs.marked {
            with_non_voters += usize::from(
                non_voters > 0
                    && count.text.ends_with(&format!(" of {}", servers.count() - non_voters)),
            );
        }
    }
    assert!(with_non_voters > 0);
}

#[test]
fn a_leader_without_followers_names_the_measured_cause() {
    let crashes = json!([{ "fault": "crash", "at": "1s", "target": "db/1" }, { "fault": "crash", "at": "1s", "target": "db/2" }]);
    let partitions = json!([{ "fault": "cut", "at": "1s", "from": ["db/1"] }, { "fault": "cut", "at": "1s", "from": ["db/2"] }]);
    for (faults, text) in [
        (crashes, "Too few replicas are up for a quorum"),
        (partitions, "No side of the partition has a quorum"),
    ] {
        let (_, replay) =
            run_store(&json!({ "mode": "raft", "replicas": 3 }), "2ms", "0%", &faults);
        let callout = drawing_at(&replay, "consensus", 2.0).callout;
        assert_eq!((callout.style, &*callout.text), (Style::Bad, text));
    }
}

#[test]
fn a_proposer_adopts_only_a_value_that_a_promise_reported() {
    let replication = json!({ "mode": "paxos", "replicas": 3, "proposers": 3, "backoff": "20ms" });
    let mut adoptions = 0;
    for drawing in still_frames(&run_store(&replication, "exp(8ms)", "0%", &json!([])), "consensus")
    {
        if let Some((_, rest)) = drawing.callout.text.split_once(" has adopted ") {
            let adopted_value = &rest[..1];
            let promise_text = format!("has accepted {adopted_value}.");
            assert!(
                drawing.messages.iter().any(|message| message.sentence().ends_with(&promise_text)),
                "{drawing:?}"
            );
            assert!(
                drawing
                    .lanes
                    .iter()
                    .any(|lane| has_bar_label(lane, &format!("adopts {adopted_value}")))
            );
            adoptions += 1;
        }
    }
    assert!(adoptions > 0);
}

#[test]
fn a_read_is_stale_only_if_its_set_misses_the_write_set() {
    for (nodes, write, read) in [(3, 1, 1), (3, 2, 2), (6, 1, 1), (6, 2, 2)] {
        let replication = json!({ "mode": "quorum", "nodes": nodes, "replicas": 3, "write": write, "read": read });
        let mut reads = 0;
        let mut stale = 0;
        for drawing in
            still_frames(&run_store(&replication, "exp(40ms)", "60%", &json!([])), "replicas")
        {
            if let [writers, readers] = &drawing.quorums[..]
                && readers.is_complete
            {
                assert_eq!((writers.lanes.len(), readers.lanes.len()), (write, read));
                let overlaps = writers.lanes.iter().any(|lane| readers.lanes.contains(lane));
                let is_stale =
                    drawing.callout.text == "Stale read: the read set misses the write set";
                assert!(if overlaps { !is_stale } else { write + read <= 3 }, "{drawing:?}");
                (reads, stale) = (reads + 1, stale + u32::from(is_stale));
            }
        }
        assert!(reads > 20 && (stale > 0) == (write == 1), "{replication}: {stale} of {reads}");
    }
}

#[test]
fn a_read_that_waits_for_its_write_back_shows_it() {
    for write_back in [false, true] {
        let replication = json!({ "mode": "quorum", "replicas": 5, "write": 3, "read": 3, "write_back": write_back });
        let stills =
            still_frames(&run_store(&replication, "exp(40ms)", "60%", &json!([])), "replicas");
        let mut write_backs = 0;
        for drawing in stills {
            let is_drawn = has_bar_label(drawing.lanes.last().unwrap(), "write-back");
            assert_eq!(drawing.callout.text.ends_with("after a write-back"), is_drawn);
            assert_eq!(
                drawing.messages.iter().any(|message| message.name == "write-back"),
                is_drawn
            );
            write_backs += u32::from(is_drawn);
        }
        assert_eq!(write_backs > 3, write_back, "{write_backs}");
    }
}

/// Transfers between two banks. For three seconds, some packets to `b` arrive late or never.
fn run_transfers(protocol: &str, keys: u32, transport: &str, attempts: u32) -> (Run, Replay) {
    let bank = json!({ "kind": "participant", "accounts": keys, "balance": 1_000_000 });
    let scenario = json!({
        "v": 1, "duration": "6s", "warm_up": "0s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" }, "a": bank, "b": bank,
            "transfer": { "kind": "orchestrator", "protocol": protocol, "steps": [{ "debit": "a" }, { "credit": "b" }], "timeout": "80ms", "attempts": attempts },
        },
        "network": { "latency": "5ms", "links": { "transfer->b": { "transport": transport } } },
        "faults": [{ "fault": "loss", "at": "0s", "duration": "3s", "from": ["transfer"], "to": ["b"], "ratio": "25%" }],
        "workload": { "users": { "loop": "open", "to": "transfer", "rate": "15/s", "mix": { "reads": "0%", "keys": keys } } },
    });
    let run = labs::run(&Document::from_value(scenario).expect("valid"), 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    (run, replay)
}

#[test]
fn the_last_tick_marks_the_end_of_a_saga_although_messages_follow() {
    let mut late_messages = 0;
    for drawing in still_frames(&run_transfers("saga", 1000, "stream", 5), "transaction") {
        let last_state = drawing.lanes[0].bars.last().unwrap();
        if ["completed", "compensated"].contains(&last_state.label.text.as_str()) {
            assert!((drawing.ticks[1].0 - last_state.from).abs() < 1e-9, "{drawing:?}");
            late_messages +=
                drawing.arrows.iter().filter(|arrow| arrow.bar.to > last_state.from).count();
        }
    }
    assert!(late_messages > 0);
}

#[test]
fn an_abort_shows_the_participant_that_did_not_vote_and_its_wait_for_a_lock() {
    for (keys, has_contention) in [(1, true), (100_000, false)] {
        let stills = still_frames(&run_transfers("two-phase", keys, "datagram", 1), "transaction");
        let mut callouts = Vec::new();
        for drawing in &stills {
            for lane in drawing.lanes.iter().filter(|lane| has_bar_label(lane, "no vote")) {
                let name = &lane.name.text;
                let callout = &drawing.callout.text;
                let is_waiting = *callout == format!("Aborted: {name} waits for a lock");
                assert!(!is_waiting || has_bar_label(lane, "waits for a lock"), "{drawing:?}");
                callouts.push(callout);
            }
        }
        let has_callout = |end| callouts.iter().any(|callout| callout.ends_with(end));
        assert_eq!(has_callout("waits for a lock"), has_contention, "{callouts:?}");
        assert!(has_contention || has_callout("b did not vote in time"), "{callouts:?}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn events_out_of_order_are_red_only_if_they_leave_the_order_inconsistent() {
    for (settings, is_cured) in [
        (&[("rule", "skips events it knows")][..], false),
        (&[("rule", "waits for the one before")], true),
        (&[("rule", "looks at the order's state"), ("takes", "when it is paid")], true),
    ] {
        let mut stills = still_frames(&run_lab("out-of-order-events", settings), "transaction");
        stills.retain(|drawing| {
            drawing.lanes.iter().any(|lane| has_bar_label(lane, "arrives first"))
        });
        let red = stills.iter().filter(|drawing| drawing.callout.style == Style::Bad).count();
        assert!(
            stills.len() > 20 && (red == 0) == is_cured,
            "{settings:?}: {red} of {}",
            stills.len()
        );
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_saga_that_keeps_a_duplicate_reservation_is_not_undone() {
    let run = run_lab("out-of-order-events", &[]);
    let stills = still_frames(&run, "transaction");
    let has_label =
        |drawing: &Drawing, text| drawing.lanes.iter().any(|lane| has_bar_label(lane, text));
    let doubled: Vec<_> =
        stills.iter().filter(|drawing| has_label(drawing, "reserved twice")).collect();
    assert!(
        doubled.iter().any(|drawing| drawing.callout.text == "Stock reserved twice for one order")
    );
    for drawing in doubled.iter().filter(|drawing| !has_label(drawing, "released")) {
        assert_eq!(drawing.callout.style, Style::Bad, "{:?}", drawing.callout);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn events_that_a_service_publishes_together_keep_their_names() {
    let settings = [("delivery", "until acknowledged"), ("declined", "50%")];
    let (run, replay) = run_lab("saga-choreography", &settings);
    // Inventory reserves and releases this order's item before it publishes either event.
    let focus = Focus::request(&run.recording, 121);
    let query = Query::following("transaction", focus);
    let drawing = drawing_at(&replay, query, 3.0603);
    let reports = drawing.arrows.iter().filter(|arrow| arrow.lanes == [1, 0]);
    let names: Vec<_> = reports.map(|arrow| arrow.bar.label.text.as_str()).collect();
    assert_eq!(names, ["inventory-reserved", "inventory-released"]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_restarted_coordinator_is_not_in_its_prepare_phase() {
    let (run, replay) = run_lab("two-phase-commit", &[]);
    let mut requests = run.recording.operations.iter();
    let blocked = requests.position(|request| request.arrived.as_secs() >= 7.901).unwrap();
    let focus = Focus::request(&run.recording, blocked as u32);
    let query = Query::following("transaction:transfer", focus);
    assert_eq!(drawing_at(&replay, query, 16.01).callout.text, "Recovery");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_snapshot_overwrites_no_entry() {
    let document = netsplit_labs::presets::find("raft-replication").unwrap().document();
    let mut snapshots = 0;
    for step in &document.scenario().unwrap().story.tries.0 {
        let run = labs::run(&netsplit_scenario::editing::changed(&document, &step.set).unwrap(), 1);
        let replay = Replay::new(run.plan, run.recording.clone());
        let observations = run.recording.observations.iter();
        for seen in observations.filter(|seen| matches!(seen.what, Observed::Installed { .. })) {
            let callout = drawing_at(&replay, "consensus", seen.at.as_secs() + 0.001).callout.text;
            assert!(!callout.contains("overwritten"), "{callout}");
            snapshots += 1;
        }
    }
    assert!(snapshots > 0);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_retried_write_is_lost_only_once() {
    let settings = [("acknowledge", "semi-sync"), ("fault", "the leader is cut off")];
    let (run, replay) = run_lab("leader-follower", &settings);
    measure_causes(&replay, &run);
    let lost_writes = run.summary.metric("writes_lost").unwrap().value.unwrap();
    let callout = drawing_at(&replay, "replicas", 15.9).callout.text;
    assert!(callout.starts_with(&format!("{lost_writes} writes lost")), "{callout}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn lost_writes_differ_from_the_new_writes_at_their_positions() {
    let (run, replay) = run_lab("leader-follower", &[]);
    let untraced = drawing_at(&replay, "replicas", 12.0).callout.text;
    assert!(untraced.starts_with("The new leader lacks"), "{untraced}");
    measure_causes(&replay, &run);
    let drawing = drawing_at(&replay, "replicas", 12.0);
    let log_row = |tag| &drawing.cards.iter().find(|card| card.tag.text == tag).unwrap().rows[0];
    let (old, new) = (log_row("was leader"), log_row("leader"));
    for (index, chip) in old.chips.iter().enumerate() {
        let is_shared = index < 2;
        assert_eq!(chip.text == new.chips[index].text, is_shared);
        assert_eq!(old.terms[index] == new.terms[index], is_shared);
    }
    assert_eq!(old.chips[2].style, Style::Bad);
    let lost_writes = run.summary.metric("writes_lost").unwrap().value.unwrap();
    assert_eq!(
        drawing.callout.text,
        format!("{lost_writes} writes lost: the new leader of Database lacks the latest writes")
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_healthy_coordinator_waits_for_the_locks_of_the_crashed_one() {
    let (_, replay) = run_lab("two-phase-commit", &[]);
    let drawing = drawing_at(&replay, "transaction:transfer", 9.3);
    let lane_names: Vec<_> = drawing.lanes.iter().map(|lane| &lane.name.text).collect();
    assert_eq!(lane_names, ["Coordinator 1", "Service A", "Service B", "Coordinator 2"]);
    assert!(
        has_bar_label(&drawing.lanes[0], "down")
            && has_bar_label(&drawing.lanes[3], "waits for the lock")
    );
    assert!(drawing.callout.text.ends_with("Coordinator 2 waits for a lock"));
    let after_abort = drawing_at(&replay, "transaction:transfer", 15.0);
    assert_eq!(after_abort.callout.text, "Blocked: in doubt, holding locks");

    let (run, _) = run_lab("two-phase-commit", &[("protocol", "the same, three coordinators")]);
    assert!(run.summary.topology.processes.iter().any(|process| process.label == "Coordinator 1b"));
}

#[test]
fn the_manuals_figure_8_overwrites_an_entry_that_a_majority_held() {
    let mut blocks = include_str!("../../../docs/consensus.md")
        .split("```")
        .filter_map(|block| block.strip_prefix("netsplit"));
    let text = blocks.find(|block| block.contains("majority is overwritten")).unwrap();
    let run = labs::run(&Block::parse(text).unwrap().resolve("", &[]).unwrap().link.document, 1);
    let replay = Replay::new(run.plan, run.recording);
    for (seconds, terms, callout) in [
        (4.162, ["1", "2", "1"], "Entry 1 is on a majority"),
        (6.3, ["1", "2", "2"], "Entry 1 of term 1 is overwritten"),
    ] {
        let drawing = drawing_at(&replay, "consensus", seconds);
        assert_eq!(
            [0, 1, 2].map(|server| drawing.cards[server].rows[0].chips[0].text.as_str()),
            terms
        );
        assert!(drawing.callout.text.starts_with(callout), "{:?}", drawing.callout);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_acceptor_rejects_only_while_it_shows_a_higher_promise() {
    let replay = run_lab("paxos", &[]).1;
    let mut rejections = 0;
    for seconds in [6.0, 7.3, 9.1, 12.7] {
        let drawing = drawing_at(&replay, "consensus", seconds);
        for arrow in drawing.arrows.iter().filter(|arrow| arrow.bar.label.style == Style::Bad) {
            let mut states = drawing.lanes[arrow.lanes[0] as usize].bars.iter();
            let state = states.rfind(|bar| bar.from <= arrow.bar.from).unwrap();
            assert_eq!(state.label.style, Style::Waiting, "{seconds}: {state:?}");
            rejections += 1;
        }
        assert!(drawing.callout.text.starts_with("Livelock"), "{seconds}");
    }
    assert!(rejections >= 8, "{rejections}");
}
