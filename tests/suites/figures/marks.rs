//! The subject of a lesson has a mark in its figure, and the mark is true of the run.

use netsplit_replay::figures::drawing::{Bar, Drawing, Style};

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
        let tags = drawing.tags.iter().map(|tag| format!("{}: {}", tag.part, tag.text()));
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
