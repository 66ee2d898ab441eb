//! Tests of `replay::log`.

use netsplit_base::panel::{EventKind, Sought};
use netsplit_base::time::Instant;
use netsplit_model::presets;
use netsplit_model::replay::Replay;
use netsplit_model::runner;

#[test]
#[ignore = "slow: cargo xtask test"]
fn lines_are_found_by_words_by_kind_and_by_node() {
    let run = runner::run(&presets::first().document(), 1).unwrap();
    let replay = Replay::new(run.plan.clone(), run.recording);
    let log = |text: &str, kind, node| {
        let text = text.to_owned();
        let sought = Sought { text, node, kind };
        replay.log_of(Instant::from_secs(12.0), usize::MAX, &sought)
    };
    let unfiltered = log("", EventKind::All, None);
    let notable = log("", EventKind::Notable, None);
    assert!(!notable.is_empty() && notable.len() * 10 < unfiltered.len());
    assert!(notable.iter().all(|line| unfiltered.contains(line)));
    let kinds = [
        EventKind::Message,
        EventKind::Request,
        EventKind::Fault,
        EventKind::Step,
    ];
    let parts = kinds.map(|kind| log("", kind, None).len());
    assert_eq!(
        parts.iter().sum::<usize>(),
        unfiltered.len(),
        "each line is of one kind"
    );
    let nodes = 0..run.plan.shape.topology.nodes.len() as u32;
    for node in nodes {
        let here = log("", EventKind::All, Some(node));
        assert!(!here.is_empty() && here.len() < unfiltered.len());
    }
    let place = &unfiltered
        .iter()
        .find(|line| line.place.contains(' '))
        .unwrap()
        .place;
    let matching = log(&place.to_uppercase(), EventKind::All, None);
    assert!(matching.iter().all(|line| {
        let text = format!("{} {}", line.place, line.says);
        place.split(' ').all(|word| text.contains(word))
    }));
    assert!(!matching.is_empty());
    assert!(log("nothing says this", EventKind::All, None).is_empty());
}
