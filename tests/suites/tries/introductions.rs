//! Each page of a lab's introduction describes what its loop shows, in a run with the page's settings.

use netsplit_analysis::diagnosis::{fits_statement, measure_causes};
use netsplit_analysis::experiment::validate_tries;
use netsplit_base::time::Instant;
use netsplit_labs::link::Link;
use netsplit_labs::presets::{self, Preset};
use netsplit_labs::subject::Subject;
use netsplit_replay::figures::drawing;
use netsplit_replay::figures::message::Delivery;
use netsplit_replay::replay::Replay;
use netsplit_scenario::scenario::DIAGRAM;
use netsplit_scenario::scenario::built_in::is_lab;
use netsplit_scenario::scenario::introduction::ResolvedPage;
use netsplit_session::finding::{Finder, Finding, FindingOptions};
use netsplit_session::session::introduction::page_document;
use netsplit_tests::labs;
use serde_json::json;

use super::answers::{settings_text, stray_figures};
use super::openings::{assert_no_problems, numbers_text};

/// The first lab of each protocol and pattern.
const LABS_WITH_INTRODUCTION: [&str; 13] = [
    "raft-election",
    "raft-replication",
    "paxos",
    "multi-paxos",
    "quorum",
    "leader-follower",
    "saga-orchestration",
    "saga-choreography",
    "two-phase-commit",
    "timeouts-and-deadlines",
    "retry-jitter",
    "circuit-breaker",
    "bulkhead",
];

const MAX_PAGES: usize = 7;

const FRAME_COUNT: u32 = 16;

/// The names with a digit, such as `v7`, `#27` or `Database 2`.
fn numbered_names(text: &str) -> Vec<String> {
    let words: Vec<_> = text
        .split(|letter: char| !letter.is_alphanumeric() && letter != '#')
        .filter(|word| !word.is_empty())
        .collect();
    let pairs =
        words.windows(2).filter(|pair| pair[1].ends_with(|letter: char| letter.is_ascii_digit()));
    pairs
        .filter_map(|pair| match pair[0] {
            "Database" | "Proposer" | "Acceptor" | "Coordinator" => Some(pair.join(" ")),
            _ => pair[1].starts_with(['v', '#']).then(|| pair[1].to_owned()),
        })
        .collect()
}

/// What a figure shows during a loop.
#[derive(Default)]
struct Watched {
    text: String,
    is_moving: bool,
    /// True if a message or an operation is in progress.
    has_activity: bool,
}

fn watch(replay: &Replay, finding: &Finding) -> Watched {
    let clip = &finding.clip;
    let (from, to) = clip.range;
    let times = (0..FRAME_COUNT)
        .map(|frame| from + (to - from) * f64::from(frame) / f64::from(FRAME_COUNT));
    let mut watched = Watched::default();
    let mut first = None;
    let mut texts = Vec::new();
    for at in times.chain([clip.still]) {
        let query = clip.query(&finding.figure, at, true);
        let figure = replay.figure_for(&query, Instant::from_secs(at)).expect("the page's figure");
        let drawn = drawing::of(&figure);
        watched.is_moving |= first.get_or_insert_with(|| drawn.clone()) != drawn;
        watched.has_activity |= !drawn.tokens.is_empty() || 0.0 < drawn.now && drawn.now < 1.0;
        texts.extend([figure.description.clone(), drawn.callout.text.clone()]);
        texts.extend(
            drawn.lanes.iter().flat_map(|lane| &lane.bars).map(|bar| bar.label.text.clone()),
        );
        let rows = drawn.cards.iter().flat_map(|card| &card.rows);
        texts.extend(rows.flat_map(|row| &row.chips).map(|chip| chip.text.clone()));
        for message in drawn.all_messages() {
            if (from..to).contains(&message.stop().as_secs()) && message.delivery != Delivery::Lost
            {
                texts.push(message.sentence());
            }
        }
    }
    Watched { text: texts.join(" ; "), ..watched }
}

fn page_problems(preset: &Preset) -> Vec<String> {
    let lab = preset.document();
    let mut problems = Vec::new();
    let mut seen = String::new();
    let mut finder = Finder::default();
    for (index, page) in (0..).zip(ResolvedPage::all(&lab)) {
        let document = page_document(&lab, &page).expect("the settings are allowed");
        let run = labs::run(&document, 1);
        let brief =
            FindingOptions { page: Some(index), ..FindingOptions::about(Subject::Written(None)) };
        let finding = finder.find(&document, &run, None, &brief).expect("a lab");
        assert_eq!(
            finding.clip.range,
            (page.from.as_secs(), page.until.as_secs()),
            "{}",
            preset.id
        );
        let mut require = |holds: bool, problem: &str| {
            problems
                .extend((!holds).then(|| format!("page {}: {problem}: {}", index + 1, page.text)));
        };
        require(!finding.clip.rests().is_empty(), "playback does not rest");
        if finding.figure != DIAGRAM {
            let replay = Replay::new(run.plan.clone(), run.recording.clone());
            if page.callout {
                measure_causes(&replay, &run);
            }
            let watched = watch(&replay, &finding);
            require(watched.is_moving, "nothing moves");
            require(page.follow.is_none() || watched.has_activity, "its request is not drawn");
            seen = format!("{seen} ; {}", watched.text);
        }
        require(
            page.tiles.iter().all(|id| run.summary.metric(id).is_some()),
            "a metric is missing",
        );
        let shown = format!("{} {seen}", numbers_text(&run.summary, &page.tiles));
        // The last page may name the value to try.
        let sliders = lab.value()["controls"].as_array().into_iter().flatten();
        let ends: Vec<_> =
            sliders.map(|slider| format!("{} {}", slider["from"], slider["to"])).collect();
        let settings = format!("{} {}", settings_text(&document), ends.join(" "));
        let strays = stray_figures(&page.text, [&shown, &shown], &settings);
        require(strays.is_empty(), &format!("{strays:?} not shown"));
        let drawn_names = numbered_names(&format!("the {seen}"));
        for name in numbered_names(&page.text) {
            require(drawn_names.contains(&name), &format!("{name} is not drawn"));
        }
    }
    problems
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_page_moves_and_names_only_values_of_its_run() {
    assert_no_problems(page_problems);
}

#[test]
fn an_introduction_is_short_and_a_link_applies_the_settings_of_each_page() {
    assert_no_problems(|preset| {
        let lab = preset.document();
        let pages = ResolvedPage::all(&lab);
        let min = if LABS_WITH_INTRODUCTION.contains(&preset.id) { 3 } else { 0 };
        let mut problems = Vec::new();
        if !(min..=MAX_PAGES).contains(&pages.len()) {
            problems.push(format!("{} pages", pages.len()));
        }
        for (number, page) in (1..).zip(&pages) {
            problems
                .extend((!fits_statement(&page.text)).then(|| format!("too long: {}", page.text)));
            let link = Link::follow(&format!("?lab={}&intro={number}", preset.id)).expect("a page");
            let expected = page_document(&lab, page).expect("the settings are allowed");
            if link.document.scenario() != expected.scenario() || !is_lab(&link.document) {
                problems.push(format!("{} is another design", link.address()));
            }
        }
        problems
    });
}

#[test]
fn an_invalid_page_is_refused() {
    for (key, value, expected) in [
        ("until", json!("2s"), "expected a time after 3s, found 2s"),
        ("until", json!("31s"), "expected a time within the run"),
        ("still", json!("1s"), "expected a time from 3s to 4s, found 1s"),
        ("follow", json!("soon"), "soon"),
        ("plays", json!("1ms"), "1ms"),
        ("set", json!({ "rate": "fast" }), "expected a rate"),
        ("figure", json!("consensus"), "expected a figure of this scenario"),
        ("controls", json!(["colour"]), "colour"),
        ("tiles", json!(["joy"]), "joy"),
        ("tiles", json!(["p50", "p99", "goodput"]), "expected at most 2 metrics, found 3"),
    ] {
        let mut pages =
            json!([{ "until": "3s", "text": "First." }, { "until": "4s", "text": "Second." }]);
        pages[1][key] = value;
        let mut lab = presets::first().document();
        lab.set("introduction", json!({ "follow": "none", "from": "1s", "pages": pages }))
            .expect("a top-level key");
        let issue = validate_tries(&lab).expect_err(key).0.remove(0);
        assert_eq!(issue.path, format!("introduction.pages.1.{key}"));
        assert!(issue.problem.contains(expected), "{issue}");
    }
}
