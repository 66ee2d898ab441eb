//! The texts of figures and of the narration agree with their run. `--full` takes every try; the default is each lab's first.

use netsplit_base::panel::Tone;
use netsplit_base::summary::Summary;
use netsplit_base::time::Instant;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_picture::figure;
use netsplit_replay::figures::queue::Message;
use netsplit_replay::figures::{Body, Figure};
use netsplit_replay::replay::{Replay, narration};
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_tests::{is_full, labs};
use rayon::prelude::*;

fn run_with_narration(document: &Document, seed: u32) -> (Run, Replay) {
    let mut run = labs::run(document, seed);
    narration::add(&mut run.summary, &run.plan, &run.recording);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    (run, replay)
}

fn run_link(query: &str) -> (Run, Replay) {
    let link = Link::open(query, "");
    assert!(link.problems.is_empty(), "{query}");
    run_with_narration(&link.document, link.seed)
}

/// True for a text such as "4 of 3 votes".
fn has_impossible_count(text: &str) -> bool {
    let parse_count = |word: &str| word.replace(',', "").parse::<u64>().ok();
    let words: Vec<_> = text.split(' ').collect();
    words.windows(3).any(|words| {
        let counts = parse_count(words[0]).zip(parse_count(words[2]));
        words[1] == "of" && counts.is_some_and(|(part, whole)| part > whole)
    })
}

fn check_figure(shown: &Figure, body: &Body, summary: &Summary, place: &str) {
    let scene = figure::draw(shown, 840.0, 380.0);
    let drawn_texts = super::text_boxes(&scene.elements).into_iter().map(|text| text.0);
    for text in drawn_texts.chain([shown.description.as_str()]) {
        assert!(!has_impossible_count(text), "{place}: {text}");
    }
    let is_empty = shown.description.contains(", 0 queued.");
    assert!(!(is_empty && shown.description.contains("queued request")), "{place}");
    let names = match body {
        Body::Consensus(state) => state.members.iter().map(|member| &member.name).collect(),
        Body::Replicas(state) => state.replicas.iter().map(|replica| &replica.name).collect(),
        Body::Queue(state) => state.node.replicas.iter().map(|replica| &replica.label).collect(),
        _ => Vec::new(),
    };
    for name in names {
        let mut processes = summary.topology.processes.iter();
        assert!(processes.any(|process| process.label == *name), "{place}: {name}");
    }
}

fn check_run(document: &Document, place: &str) {
    let (run, replay) = run_with_narration(document, 2);
    let summary = &run.summary;
    let events = narration::events(summary);
    let cues = narration::cues(summary);
    assert!(events.is_sorted_by(|event, next| event.from < next.from), "{place}");
    assert!(cues.iter().all(|cue| events.contains(cue)), "{place}");
    assert!(!events.iter().any(|event| has_impossible_count(&event.says)), "{place}");
    let mut requests = run.recording.operations.iter();
    let has_failures = requests.any(|request| request.outcome.is_some() && !request.is_success());
    let narration_mentions = |words| events.iter().any(|event| event.says.contains(words));
    assert_eq!(
        narration_mentions(" requests fail ") || narration_mentions("One request fails"),
        has_failures,
        "{place}"
    );
    let story = &document.scenario().expect("a lab is valid").story;
    for at in cues.iter().map(|cue| cue.to + 0.01).chain([summary.duration / 2.0]) {
        if let Some(shown) = replay.figure(&story.figure, Instant::from_secs(at)) {
            let body =
                replay.figure_body(&story.figure, Instant::from_secs(at)).expect("it is drawn");
            check_figure(&shown, &body, summary, &format!("{place} at {at} s"));
        }
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn texts_agree_with_the_runs_of_story_steps() {
    presets::all().par_iter().for_each(|preset| {
        let lab = preset.document();
        let scenario = lab.scenario().expect("a lab is valid");
        let tries = scenario.story.tries.0.iter().enumerate();
        for (index, step) in tries.take(if is_full() { usize::MAX } else { 1 }) {
            let step_document = changed(&lab, &step.set).expect("a try is valid");
            check_run(&step_document, &format!("{}, try {index}", preset.id));
        }
    });
}

#[test]
fn retried_attempts_are_not_failed_requests() {
    for (attempts, tone) in [(1, Tone::Bad), (2, Tone::Busy)] {
        let (_, replay) = run_link(&format!("lab=start&attempts={attempts}"));
        let at = Instant::from_secs(15.0);
        let retries = attempts > 1;
        let Body::Queue(queue) = replay.figure_body("queue:app", at).unwrap() else {
            panic!("expected a queue figure");
        };
        assert_eq!(queue.failures.unwrap().1, tone);
        assert_eq!(queue.traffic.contains("retries/s"), retries);
        assert_eq!(queue.retried.iter().any(|count| *count > 0), retries);
        let mut messages = queue.node.replicas.iter().flat_map(|replica| &replica.messages);
        assert_eq!(messages.any(|&(message, _)| message == Message::Retry), retries);
        assert_eq!(replay.frame(at).routes.iter().any(|route| route.mark.is_some()), retries);
    }
}

#[test]
fn the_narration_and_the_figure_name_the_same_leader() {
    for seed in 1..=3 {
        let (run, replay) = run_link(&format!("lab=raft-election&seed={seed}"));
        let mut elections = 0;
        for event in narration::events(&run.summary) {
            if let Some((leader, term)) = event.says.split_once(" becomes leader ") {
                let consensus_figure =
                    replay.figure("consensus", Instant::from_secs(event.from + 1e-6));
                let text = consensus_figure.unwrap().description;
                assert!(text.starts_with(&format!("{leader} is the leader {term}")), "{text}");
                elections += 1;
            }
        }
        assert!(elections > 1);
    }
}

#[test]
fn labels_and_checks_fit_the_scenario() {
    let faults = run_link("lab=connection-stampede").0.summary.faults;
    assert_eq!(faults[0].label, "Pod 51 not started (spare)");
    assert_eq!(faults[1].label, "recreate deployment of Pod");
    let ring = run_link("lab=partitioning&by=on%20a%20ring").0.summary;
    assert_eq!(ring.violated().count(), 0);
    assert!(ring.topology.nodes.iter().any(|node| node.detail.to_string().contains("4 shards")));
}
