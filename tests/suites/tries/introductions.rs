//! Each page of a lab's introduction describes the messages that its loop shows.

use netsplit_core::internal::replay::drawing::{self, Delivery};
use netsplit_core::internal::session::Clip;
use netsplit_core::presets;
use netsplit_core::replay::Replay;
use netsplit_core::time::Instant;
use netsplit_tests::labs;
use serde_json::json;

/// The first lab of each protocol.
const LABS_WITH_INTRODUCTION: [&str; 7] = [
    "raft-election",
    "paxos",
    "multi-paxos",
    "quorum",
    "leader-follower",
    "saga-orchestration",
    "two-phase-commit",
];

const FRAME_COUNT: u32 = 16;

/// The terms with a digit, such as `v7` or `$100`. A bare number is joined to a preceding name, as in `Database 2`.
fn numbered_terms(text: &str) -> Vec<String> {
    let words: Vec<_> = text
        .split_whitespace()
        .map(|word| word.trim_matches([',', '.', ':', ';', '(', ')', '\u{201c}', '\u{201d}']))
        .collect();
    let pairs =
        words.windows(2).filter(|pair| pair[1].contains(|letter: char| letter.is_ascii_digit()));
    pairs
        .map(|pair| match pair[0] {
            "Database" | "Proposer" | "Acceptor" | "Coordinator" | "entry" => pair.join(" "),
            _ => pair[1].to_owned(),
        })
        .collect()
}

/// The names of the messages that travel during a loop, and all that the figure says meanwhile.
fn clip_messages_and_text(replay: &Replay, figure: &str, clip: &Clip) -> (Vec<String>, String) {
    let (from, to) = clip.range;
    let mut names = Vec::new();
    let mut sentences = Vec::new();
    for frame in 0..FRAME_COUNT {
        let at = from + (to - from) * f64::from(frame) / f64::from(FRAME_COUNT);
        let figure = replay
            .figure(&clip.query(figure, at, true), Instant::from_secs(at))
            .expect("the lab's figure");
        let drawn = drawing::of(&figure);
        let mut frame_texts = vec![drawn.callout.text.clone()];
        let bars = drawn.lanes.iter().flat_map(|lane| &lane.bars);
        frame_texts.extend(bars.map(|bar| bar.label.text.clone()));
        for message in drawn.all_messages() {
            if (from..to).contains(&message.stop().as_secs()) && message.delivery != Delivery::Lost
            {
                names.push(message.name.to_lowercase());
                frame_texts.push(message.sentence());
            }
        }
        for sentence in frame_texts {
            if !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
    }
    (names, sentences.join(" "))
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_page_names_its_message_and_only_values_of_the_run() {
    let mut problems = Vec::new();
    for id in LABS_WITH_INTRODUCTION {
        let document = presets::find(id).expect("a lab").document();
        let run = labs::run(&document, 1);
        let pages = Clip::introduction(&document);
        assert!((3..=6).contains(&pages.len()), "{id}");
        let request = pages[0]
            .1
            .focus
            .and_then(|focus| focus.within(&run.recording).request)
            .expect("a request");
        assert!(run.recording.operations[request as usize].is_success(), "{id}");
        let replay = Replay::new(run.plan, run.recording);
        let scenario = document.scenario().expect("a lab");
        let mut introduced_labs = Vec::new();
        for (text, clip) in pages {
            let (names, said) = clip_messages_and_text(&replay, &scenario.story.figure, &clip);
            introduced_labs.extend(numbered_terms(&format!("- {said}")));
            let lowercase = text.to_lowercase();
            let names_message = names
                .iter()
                .filter_map(|name| name.split(' ').next())
                .any(|name| lowercase.contains(name));
            if !names_message
                || numbered_terms(&text).iter().any(|term| !introduced_labs.contains(term))
            {
                problems.push(format!("{id}: {text}\n  the run: {said}"));
            }
        }
    }
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn pages_out_of_order_are_refused() {
    let mut document = presets::first().document();
    let pages = json!([{ "until": "3s", "text": "First." }, { "until": "2s", "text": "Second." }]);
    document
        .set("introduction", json!({ "follow": "1s", "from": "1s", "pages": pages }))
        .expect("a top-level key");
    let issues = document.scenario().expect_err("the second page is empty");
    assert_eq!(
        issues.0[0].to_string(),
        "introduction.pages.1.until: expected a time after 3s, found 2s"
    );
}
