//! A paused figure is the exact state at the cursor. The recording and the frame are the oracles.

use netsplit_base::time::{Instant, Span};
use netsplit_labs::presets;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing::Style;
use netsplit_replay::figures::{Body, drawing};
use netsplit_replay::replay::Replay;
use netsplit_tests::labs;
use serde_json::json;

use super::drawings::{drawing_at, playback_query, run_lab};

/// Instants that are no round numbers.
fn sample_times(from: f64, to: f64) -> impl Iterator<Item = f64> {
    (0..97).map(move |step| from + (to - from) * f64::from(step) / 97.0)
}

#[test]
fn a_paused_system_has_the_requests_and_queues_of_that_instant() {
    let (run, replay) = run_lab("start", &[("rate", "500/s")]);
    let mut tokens = 0;
    let mut queued = 0;
    for seconds in sample_times(1.0, 25.0) {
        let drawing = drawing_at(&replay, "system", seconds);
        let at = Instant::from_secs(seconds);
        for token in drawing.tokens.iter().filter(|token| token.label.style == Style::Active) {
            let request = &run.recording.operations[token.serial as usize];
            assert!((request.arrived..=request.completed).contains(&at), "{seconds}: {token:?}");
            tokens += 1;
        }
        for (process, state) in
            run.summary.topology.processes.iter().zip(replay.frame(at).processes)
        {
            for card in drawing.cards.iter().filter(|card| card.id == process.name) {
                assert_eq!(
                    card.rows[0].queue.iter().map(|run| run.0).sum::<u32>(),
                    state.queued,
                    "{seconds}"
                );
                queued += state.queued;
            }
        }
    }
    assert!(tokens > 100 && queued > 100, "{tokens}, {queued}");
}

#[test]
fn no_failure_is_drawn_before_a_crash_or_after_the_restart() {
    let (run, replay) = run_lab("start", &[]);
    let crash = &run.summary.faults[0];
    for seconds in sample_times(crash.from - 2.0, crash.from)
        .chain(sample_times(crash.to + 0.05, crash.to + 2.0))
    {
        let drawing = drawing_at(&replay, playback_query("system"), seconds);
        let mut tokens_in_replica = drawing
            .tokens
            .iter()
            .filter(|token| !token.is_on_wire && drawing.cards[token.place as usize].id == "app/2");
        assert!(tokens_in_replica.all(|token| token.label.style != Style::Bad), "{seconds}");
        assert_ne!(drawing.callout.style, Style::Bad, "{seconds}");
    }
}

#[test]
fn the_raft_figure_matches_the_recorded_messages_and_logs() {
    let replay = run_lab("raft-replication", &[]).1;
    let mut total = 0;
    for at in sample_times(1.0, 2.0).map(Instant::from_secs) {
        let figure = replay.figure("consensus", at).unwrap();
        let drawing = drawing::of(&figure);
        let Some(Body::Consensus(state)) = &replay.figure_body("consensus", at) else {
            panic!("no cluster")
        };
        let recorded_messages = replay.frame(at).messages.into_iter();
        let progress: Vec<_> = drawing.tokens.iter().map(|token| token.progress).collect();
        assert_eq!(progress, recorded_messages.map(|flight| flight.progress).collect::<Vec<_>>());
        total += progress.len();
        for (card, member) in drawing.cards.iter().zip(&state.members) {
            let terms: Vec<u32> =
                card.rows[0].chips.iter().filter_map(|chip| chip.text.parse().ok()).collect();
            let hidden_entry_count = (drawing.logs.first - state.first_index) as usize;
            let recorded_terms: Vec<_> =
                member.log.iter().skip(hidden_entry_count).take(10).map(|entry| entry.0).collect();
            assert_eq!((&card.id, &terms), (&member.id, &recorded_terms), "{at:?}");
            assert!(
                drawing.logs.first + terms.len() as u32
                    > member.last_index.min(state.focus_index + 4),
                "{at:?}"
            );
        }
    }
    assert!(total > 20, "{total}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_cursor_is_on_the_axis_while_a_request_is_in_flight() {
    for (id, figure) in [
        ("saga-orchestration", "transaction"),
        ("quorum", "replicas"),
        ("idempotency-keys", "request"),
        ("nines", "timeline"),
    ] {
        let (run, replay) = run_lab(id, &[]);
        let is_drawn = |id: &u32| {
            replay.episode(figure, Focus::request(&run.recording, *id).unwrap()).is_some()
        };
        let mut missed = Vec::new();
        for number in (20..).step_by(7).filter(is_drawn).take(10) {
            let request = &run.recording.operations[number as usize];
            let seconds = f64::midpoint(request.arrived.as_secs(), request.completed.as_secs());
            let drawing = drawing_at(&replay, figure, seconds);
            if drawing.now <= 0.0 || drawing.now > 1.0 {
                missed.push((seconds, drawing.now));
            }
        }
        // A few requests are still on the network between the client and the first lane.
        assert!(missed.len() <= 2, "{id}: {missed:?}");
    }
}

#[test]
fn a_crash_at_the_cursor_hits_the_saga_that_is_drawn() {
    let (_, replay) = run_lab("saga-orchestration", &[]);
    let awaits_refund = |seconds: &f64| {
        let drawing = drawing_at(&replay, "transaction", *seconds);
        let mut arrows = drawing.arrows.iter().map(|arrow| &arrow.bar);
        arrows
            .any(|bar| bar.label.text == "compensate" && (bar.from..bar.to).contains(&drawing.now))
    };
    let seconds = (1000..7000).map(|millis| f64::from(millis) / 1e3).find(awaits_refund).unwrap();
    let focus = drawing_at(&replay, "transaction", seconds).focus;

    let mut document = presets::find("saga-orchestration").unwrap().document();
    document.intervene(json!({ "fault": "crash", "target": "a", "at": Span::from_secs(seconds).to_string(), "lasts": "1s" }));
    let run = labs::run(&document, 1);
    let replay = Replay::new(run.plan, run.recording);
    let query = Query::following("transaction", focus);
    let stuck_drawing = drawing_at(&replay, query, seconds + 0.5);
    assert_eq!(stuck_drawing.focus, focus);
    let callout = &stuck_drawing.callout.text;
    assert!(
        callout.starts_with("The refund is stuck:") && callout.contains("Service A"),
        "{callout}"
    );
    assert!(replay.episode("transaction", focus.unwrap()).unwrap().still.as_secs() > seconds + 1.0);
}

#[test]
fn a_refund_restores_the_balance_that_its_saga_found() {
    // With two accounts, other sagas often change an account between a debit and its refund.
    let mut document = presets::find("saga-orchestration").unwrap().document();
    document.set("workload.users.mix.keys", json!(2)).unwrap();
    let run = labs::run(&document, 1);
    let replay = Replay::new(run.plan, run.recording);
    let mut refund_count = 0;
    for tenths in 10..280 {
        for lane in &drawing_at(&replay, "transaction", f64::from(tenths) / 10.0).lanes {
            let labels: Vec<_> = lane.bars.iter().map(|bar| bar.label.text.as_str()).collect();
            if labels.contains(&"refund $100") {
                let balances: Vec<_> = labels.iter().filter(|text| text.starts_with('$')).collect();
                assert_eq!(balances.first(), balances.last(), "{labels:?}");
                refund_count += 1;
            }
        }
    }
    assert!(refund_count > 20, "{refund_count} refunds");
}
