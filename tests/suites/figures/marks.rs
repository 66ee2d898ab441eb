//! The subject of a lesson has a mark in its figure, and the mark is true of the run.

use netsplit_core::internal::replay::drawing::{Bar, Drawing, Style};
use netsplit_core::internal::scenario::cause::{Place, words};

use super::drawings::{drawing_at, run_lab};

fn bars(drawing: &Drawing) -> impl Iterator<Item = &Bar> {
    drawing.lanes.iter().flat_map(|lane| &lane.bars)
}

#[test]
fn a_condition_is_tagged_on_its_part_only_while_it_holds() {
    for (lab, setting, figure, at, expected) in [
        ("quorum", ("clock", "70ms"), "replicas", 5.0, &["Database 2: clock 70 ms behind"][..]),
        ("quorum", ("clock", "70ms"), "replicas", 14.0, &[]),
        ("quorum", ("clock", "0s"), "replicas", 5.0, &[]),
        ("raft-partition", ("drift", "0.5"), "consensus", 5.0, &["Server 5: clock rate 0.5×"]),
        (
            "raft-replication",
            ("slow", "30ms"),
            "consensus",
            10.0,
            &["Server 2: 4 entries per batch", "Server 3: +30 ms"],
        ),
    ] {
        let drawing = drawing_at(&run_lab(lab, &[setting]).1, figure, at);
        let tags = drawing.tags.iter().map(|tag| format!("{}: {}", tag.part, tag.text));
        assert_eq!(tags.collect::<Vec<_>>(), expected, "{lab} at {at} s");
    }
}

#[test]
fn a_candidate_waits_for_its_disk_as_long_as_an_fsync_takes() {
    for (fsync, millis) in [("0s", 0), ("8ms", 8)] {
        let (_, replay) = run_lab("raft-election", &[("fsync", fsync), ("spread", "300ms")]);
        let drawings = (150..400).map(|ms| drawing_at(&replay, "consensus", f64::from(ms) / 1e3));
        let waits = drawings.filter(|drawing| drawing.cards[4].notes[1].text == "waits for disk");
        assert_eq!(waits.count(), millis);
    }
}

#[test]
fn the_lost_write_has_the_lower_timestamp() {
    for setting in [("clock", "700ms"), ("hybrid", "true"), ("faults.clock.rate", "0.8")] {
        let (_, replay) = run_lab("multi-leader", &[setting]);
        let mut losses = 0;
        for step in 1..60 {
            let drawing = drawing_at(&replay, "replicas", f64::from(step) / 4.0);
            let stamps = bars(&drawing).filter(|bar| bar.label.text.contains("timestamp"));
            let stamps: Vec<f64> =
                stamps.filter_map(|bar| bar.label.text.rsplit(' ').nth(1)?.parse().ok()).collect();
            let mut lanes = drawing.lanes.iter();
            if let Some(loser) =
                lanes.position(|lane| lane.bars.iter().any(|bar| bar.label.style == Style::Bad))
            {
                assert!(stamps[loser] <= stamps[1 - loser], "{setting:?}, {step}: {stamps:?}");
                losses += 1;
            }
        }
        assert!(losses > 10, "{setting:?}: {losses}");
    }
}

#[test]
fn a_proposer_starts_no_message_during_its_backoff() {
    let (_, replay) = run_lab("paxos", &[("backoff", "8ms")]);
    let mut backoffs = 0;
    for step in 20..200 {
        let drawing = drawing_at(&replay, "consensus", f64::from(step) / 20.0);
        for (lane, index) in drawing.lanes.iter().zip(0..) {
            for wait in lane.bars.iter().filter(|bar| bar.short == "backoff") {
                let mut sent = drawing.arrows.iter().filter(|arrow| arrow.lanes[0] == index);
                assert!(
                    sent.all(|arrow| !(wait.from..wait.to).contains(&arrow.bar.from)),
                    "{step}"
                );
                backoffs += 1;
            }
        }
    }
    assert!(backoffs > 20, "{backoffs}");
}

#[test]
fn a_fallback_is_not_drawn_as_a_success() {
    let (_, replay) =
        run_lab("timeouts-and-deadlines", &[("timeouts", "shorter, with a fallback")]);
    for (at, style) in [(5.0, Style::Good), (19.0, Style::Degraded)] {
        let drawing = drawing_at(&replay, "system", at);
        let styles: Vec<_> = drawing.cards[0].rows[0].chips.iter().map(|chip| chip.style).collect();
        assert_eq!(styles, [style; 8]);
    }
}

#[test]
fn a_label_fits_the_grammar_of_its_sentence() {
    for (label, phrase, expected) in [
        ("Carts", "@ has no quorum", "Carts store has no quorum"),
        ("Carts", "the leader of @ is deposed", "the leader of Carts is deposed"),
        ("Carts", "it ends before @ catches up", "it ends before Carts store catches up"),
        ("Redis", "@ has no quorum", "Redis has no quorum"),
        ("Server", "waiting for a leader of @", "waiting for a leader of the Server cluster"),
        ("é@^", "between ^", "between the replicas of é@^"),
    ] {
        let (run, _) = run_lab("raft-election", &[("nodes.db.label", label)]);
        assert_eq!(words::locate(phrase, Place::Process(0), false, &run.plan.shape), expected);
    }
}

#[test]
fn a_leader_shows_how_it_reads_and_replicates() {
    let leader_tags = |lab, setting, at| {
        let drawing = drawing_at(&run_lab(lab, &[setting]).1, "consensus", at);
        let tags = drawing.tags.iter().map(|tag| tag.text.clone());
        tags.collect::<Vec<_>>().join(", ")
    };
    assert_eq!(leader_tags("raft-replication", ("batch", "4"), 9.3), "4 entries per batch");
    assert_eq!(leader_tags("raft-replication", ("batch", "4"), 0.6), "", "no follower is behind");
    assert_eq!(leader_tags("raft-replication", ("batch", "64"), 9.3), "");
    assert_eq!(leader_tags("raft-partition", ("reads", "leader-local"), 2.0), "local reads");
    // The lease is the election timeout of 150 ms, divided by the drift bound of 1.1.
    assert_eq!(leader_tags("raft-partition", ("reads", "lease"), 2.0), "136 ms lease");
    // The partition starts at 4 s, and the majority has a new leader by 6 s.
    let during_partition = leader_tags("raft-partition", ("reads", "lease"), 6.0);
    assert!(during_partition.contains("no lease") && during_partition.contains("136 ms lease"));
}

#[test]
fn a_write_that_anti_entropy_delivers_is_named_after_it() {
    let (_, replay) = run_lab("vector-clocks", &[("exchange", "100ms")]);
    let repairs = |times: std::ops::Range<u32>| {
        let drawings =
            times.map(|tenths| drawing_at(&replay, "replicas", f64::from(tenths) / 10.0));
        let arrows = drawings.flat_map(|drawing| drawing.arrows);
        arrows.filter(|arrow| arrow.bar.label.text == "anti-entropy").count()
    };
    // The partition lasts from 6 s to 9 s.
    assert!(repairs(60..110) > 0);
}

#[test]
fn a_fault_label_has_a_singular_subject() {
    for (label, expected) in [("Carts", "Carts store crashes"), ("Redis", "Redis crashes")] {
        let fault = r#"[{ "fault": "crash", "target": "db", "at": "1s" }]"#;
        let (run, _) = run_lab("start", &[("nodes.db.label", label), ("faults", fault)]);
        assert_eq!(run.summary.faults[0].label, expected);
    }
}
