//! Tests of `replay::log`.

use netsplit_base::panel::{EventKind, LogFilter};
use netsplit_base::time::Instant;
use netsplit_labs::presets;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;

#[test]
#[ignore = "slow: cargo xtask test"]
fn lines_can_be_filtered_by_text_kind_and_node() {
    let run = runner::run(&presets::first().document(), 1).unwrap();
    let replay = Replay::new(run.plan.clone(), run.recording);
    let log = |text: &str, kind, node| {
        let text = text.to_owned();
        let filter = LogFilter { text, node, kind };
        replay.log_of(Instant::from_secs(12.0), usize::MAX, &filter)
    };
    let all_lines = log("", EventKind::All, None);
    let notable_lines = log("", EventKind::Notable, None);
    assert!(!notable_lines.is_empty() && notable_lines.len() * 10 < all_lines.len());
    assert!(notable_lines.iter().all(|line| all_lines.contains(line)));
    let kinds = [EventKind::Message, EventKind::Request, EventKind::Fault, EventKind::Step];
    let counts_by_kind = kinds.map(|kind| log("", kind, None).len());
    assert_eq!(counts_by_kind.iter().sum::<usize>(), all_lines.len(), "each line is of one kind");
    let nodes = 0..run.plan.shape.topology.nodes.len() as u32;
    for node in nodes {
        let node_lines = log("", EventKind::All, Some(node));
        assert!(!node_lines.is_empty() && node_lines.len() < all_lines.len());
    }
    let location = &all_lines.iter().find(|line| line.place.contains(' ')).unwrap().place;
    let matching_lines = log(&location.to_uppercase(), EventKind::All, None);
    assert!(matching_lines.iter().all(|line| {
        let text = format!("{} {}", line.place, line.says);
        location.split(' ').all(|word| text.contains(word))
    }));
    assert_ne!(matching_lines, [] as [netsplit_base::panel::LogLine; 0]);
    assert_eq!(
        log("nothing says this", EventKind::All, None),
        [] as [netsplit_base::panel::LogLine; 0]
    );
}
