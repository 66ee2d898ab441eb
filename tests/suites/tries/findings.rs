//! One finding drives each screen: it has the cause that the step teaches, and its witness is drawn within the loop.

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_base::time::Instant;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_labs::subject::Subject;
use netsplit_replay::figures::cursor::{Focus, Query};
use netsplit_replay::figures::drawing::{Drawing, Style};
use netsplit_replay::figures::{Figure, drawing};
use netsplit_replay::replay::Replay;
use netsplit_scenario::editing::changed;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_scenario::scenario::lesson::Lesson;
use netsplit_session::finding::subjects::{opening_metrics, worst_run};
use netsplit_session::finding::{Finder, Finding, FindingOptions, step_comparison};
use netsplit_session::session::{OpenedLink, SpeedProfile, step_rival};
use netsplit_tests::labs;
use rayon::prelude::*;
use serde_json::{Value, json};

/// The maximum number of characters of an explanation, with a lab's labels.
const MAX_SENTENCE_LENGTH: usize = 220;

/// The most words in one sentence of an explanation.
const MAX_WORDS: usize = 25;

pub(super) struct Screen {
    run: Run,
    pub finding: Finding,
    /// The length of the loop, in seconds of playback.
    loop_seconds: f64,
    /// Frames that are evenly spaced in playback.
    pub frames: Vec<Drawing>,
    pub still_frame: Drawing,
    /// The paused figure at each beat.
    pub beat_figures: Vec<Figure>,
    /// These count only on a screen with a written text.
    pub rest_problems: Vec<String>,
    /// True if the step's own time has taken the place of its witness.
    is_at_stated_time: bool,
    cut_callouts: Vec<String>,
}

impl Screen {
    fn new(
        finder: &mut Finder,
        document: &Document,
        before: Option<&Document>,
        step: Option<u32>,
    ) -> Self {
        Self::with_brief(
            finder,
            document,
            before,
            &FindingOptions { step, ..FindingOptions::default() },
        )
    }

    pub(super) fn with_brief(
        finder: &mut Finder,
        document: &Document,
        before: Option<&Document>,
        brief: &FindingOptions,
    ) -> Self {
        let run = labs::run(document, 1);
        let finding = finder.find(document, &run, before, brief).expect("valid");
        let clip = &finding.clip;
        let replay = Replay::new(run.plan.clone(), run.recording.clone());
        let design = OpenedLink::of(&Link::to(document.clone())).expect("valid").first.0;
        measure_causes(&replay, &run);
        let mut cut_callouts = Vec::new();
        let mut fitted_callouts = Vec::new();
        let figure_at = |at, is_playing| {
            let query = clip.query(&finding.figure, at, is_playing);
            replay.figure_for(&query, Instant::from_secs(at))
        };
        let mut draw = |at, is_playing| {
            let figure = figure_at(at, is_playing);
            let drawn = figure.as_ref().map(drawing::of).cloned().unwrap_or_default();
            if !fitted_callouts.contains(&drawn.callout) {
                fitted_callouts.push(drawn.callout.clone());
                cut_callouts.extend(figure.iter().flat_map(crate::figures::cut_callout_lines));
            }
            drawn
        };
        let speed = clip.speed(&design.outline);
        Self {
            loop_seconds: speed.distance(clip.range.0, clip.range.1)
                / SpeedProfile::default_speed(run.summary.duration),
            frames: speed.instants(clip.range, 24).into_iter().map(|at| draw(at, true)).collect(),
            still_frame: draw(clip.still, false),
            beat_figures: clip
                .beats()
                .iter()
                .filter_map(|beat| figure_at(beat.at, false))
                .collect(),
            rest_problems: super::rests::problems(clip, &design.outline, draw),
            is_at_stated_time: brief
                .step
                .map_or_else(
                    || Lesson::of_opening(document),
                    |index| Lesson::of(document, index as usize),
                )
                .moment
                .is_some()
                && clip.focus.is_none(),
            cut_callouts,
            run,
            finding,
        }
    }

    pub(super) fn of_step(finder: &mut Finder, base: &Document, index: u32) -> Self {
        Self::of_step_with(finder, base, index, false)
    }

    /// In a race, this is the side that drives playback.
    pub(super) fn of_step_with(
        finder: &mut Finder,
        base: &Document,
        index: u32,
        is_answered: bool,
    ) -> Self {
        let scenario = base.scenario().expect("valid");
        let design = changed(base, &scenario.story.tries.0[index as usize].set).expect("valid");
        let subject = if is_answered { Subject::Written(None) } else { Subject::Diagnosis };
        let brief = FindingOptions { step: Some(index), ..FindingOptions::about(subject) };
        let Some(rival) = step_rival(&design, index) else {
            return Self::with_brief(
                finder,
                &design,
                step_comparison(base, index).as_ref(),
                &brief,
            );
        };
        let sides = [rival, design];
        let summaries = sides.each_ref().map(|side| labs::run(side, 1).summary);
        let lab = OpenedLink::of(&Link::to(base.clone())).expect("valid").original;
        let ids = opening_metrics(&lab.outline, brief.step, &summaries[1]);
        let headline = ids.iter().find(|id| summaries.iter().any(|side| side.metric(id).is_some()));
        Self::with_brief(finder, &sides[worst_run(summaries.iter(), headline)], None, &brief)
    }

    pub(super) fn of_lab(id: &str, number: u32) -> Self {
        Self::of_step(
            &mut Finder::default(),
            &presets::find(id).expect("a lab").document(),
            number - 1,
        )
    }

    /// The screen of a step with its written answer.
    pub(super) fn of_answer(id: &str, number: u32) -> Self {
        let lab = presets::find(id).expect("a lab").document();
        Self::of_step_with(&mut Finder::default(), &lab, number - 1, true)
    }

    /// A figure of replicas over time, or of a consensus cluster, draws no single request. There the witness must be in flight.
    fn draws_witness(&self) -> bool {
        let Finding { clip, figure, .. } = &self.finding;
        clip.focus.is_some_and(|focus| {
            let request = focus.request.map(|id| &self.run.recording.operations[id as usize]);
            if request.is_some()
                && !["consensus", "timeline:replicas", "diagram"]
                    .iter()
                    .any(|id| figure.starts_with(id))
            {
                return self.frames.iter().any(|frame| frame.focus == Some(focus));
            }
            focus.at.as_secs() <= clip.range.1
                && request.map_or(focus.at, |request| request.completed).as_secs() >= clip.range.0
        })
    }

    fn sentence_problem(&self) -> Option<String> {
        let says = &self.finding.says.to_string();
        let is_long = says.chars().count() > MAX_SENTENCE_LENGTH
            || says.split(". ").any(|sentence| sentence.split(' ').count() > MAX_WORDS);
        is_long.then(|| format!("the explanation is too long: {says}"))
    }

    fn cause_problem(&self, lesson: &Lesson) -> Option<String> {
        let Finding { cause, says, .. } = &self.finding;
        (*cause != lesson.cause)
            .then(|| format!("it teaches {:?}, but shows {cause:?}: {says}", lesson.cause))
    }

    fn problems(&self) -> Vec<String> {
        let finding = &self.finding;
        let mut problems = self.cut_callouts.clone();
        problems.dedup();
        if finding.cause.is_some() && !self.is_at_stated_time && !self.draws_witness() {
            problems.push("the loop does not draw the witness".to_owned());
        }
        if !(2.0..=25.0).contains(&self.loop_seconds) {
            problems.push(format!("the loop plays for {:.1} s", self.loop_seconds));
        }
        if self.frames.windows(2).any(|pair| pair[1].now < pair[0].now) {
            problems.push("the figure's time runs backwards".to_owned());
        }
        problems
    }
}

/// Without its written answer, a step gets a sentence that other seeds confirm. It must still show the same cause.
fn unanswered_problems(finder: &mut Finder, lab: &Document, index: u32) -> Vec<String> {
    let screen = Screen::of_step(finder, lab, index);
    let mut problems = screen.problems();
    problems.extend(screen.sentence_problem());
    problems.extend(screen.cause_problem(&Lesson::of(lab, index as usize)));
    problems
}

/// The problems of a lab's opening screen, which is step 0, and of its steps.
fn lab_problems(id: &str, lab: &Document) -> Vec<String> {
    let mut finder = Finder::default();
    let brief = FindingOptions::about(Subject::Written(None));
    let opening_screen = Screen::with_brief(&mut finder, lab, None, &brief);
    let mut by_step = vec![opening_screen.problems()];
    by_step[0].extend(opening_screen.sentence_problem());
    by_step[0].extend(opening_screen.rest_problems);
    let is_on_path = presets::learning_paths().iter().any(|path| path.labs.contains(&id));
    for (step, index) in lab.scenario().expect("a lab").story.tries.0.iter().zip(0..) {
        let screen = Screen::of_step_with(&mut finder, lab, index, true);
        let lesson = Lesson::of(lab, index as usize);
        let finding = &screen.finding;
        let mut problems = [screen.problems(), screen.rest_problems.clone()].concat();
        problems.extend(screen.cause_problem(&lesson));
        if netsplit_tests::is_full() || is_on_path && index == 0 {
            problems.extend(unanswered_problems(&mut finder, lab, index));
        }
        if lesson.moment.is_some_and(|at| (at.as_secs() - finding.clip.still).abs() > 1e-9) {
            problems.push(format!("it rests at {} s, not at its moment", finding.clip.still));
        }
        if step.at.is_some_and(|at| (at.as_secs() - finding.clip.range.0).abs() > 1e-9) {
            problems.push(format!(
                "the loop {:?} does not start at the step's time",
                finding.clip.range
            ));
        }
        by_step.push(problems);
    }
    let failed = by_step.iter().enumerate().filter(|(_, problems)| !problems.is_empty());
    failed
        .map(|(number, problems)| format!("{id}, step {number}: {}", problems.join("; ")))
        .collect()
}

/// Checks every step with its written answer. Generated statements are checked for a sample, or for all steps under `--full`.
#[test]
#[ignore = "slow: cargo xtask test"]
fn every_step_shows_a_witness_of_its_cause_and_rests_at_its_moment() {
    let problems: Vec<_> = crate::claims::selected_labs()
        .par_iter()
        .flat_map(|lab| lab_problems(lab.id, &lab.document()))
        .collect();
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_fix_shows_the_same_request_succeeding() {
    let failing_screen = Screen::new(
        &mut Finder::default(),
        &presets::find("quorum").unwrap().document(),
        None,
        None,
    );
    let fixed_screen = Screen::of_lab("quorum", 1);
    assert!(
        failing_screen.still_frame.callout.text.starts_with("Stale read")
            && fixed_screen.finding.is_cure
    );
    assert_eq!(
        (fixed_screen.still_frame.focus, fixed_screen.still_frame.callout.style),
        (failing_screen.still_frame.focus, Style::Good)
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_write_fails_beside_the_replica_that_is_down() {
    let Screen { still_frame: still, run, .. } = Screen::of_lab("quorum", 5);
    assert_eq!(still.callout.text, "The write fails: it needs 5 replicas");
    assert!(still.lanes[5].bars.iter().any(|bar| bar.label.text == "down"));
    assert!(!run.recording.operations[still.focus.unwrap().request.unwrap() as usize].is_success());
}

pub(super) fn custom_design(nodes: Value, rate: &str, slos: &[&str]) -> Document {
    let mut scenario = json!({
        "v": 1, "duration": "10s", "slos": slos, "network": { "latency": "20ms" },
        "workload": { "users": { "loop": "open", "to": "front", "rate": rate, "mix": { "reads": "50%", "keys": 2 } } },
    });
    scenario["nodes"] = nodes;
    scenario["nodes"]["users"] = json!({ "kind": "client" });
    Document::from_value(scenario).expect("valid")
}

#[test]
fn a_custom_design_opens_on_its_failing_slo() {
    let mut stale_read_design = custom_design(
        json!({ "front": { "kind": "store", "replication": { "mode": "quorum", "replicas": 3, "read": 1, "write": 1 } } }),
        "40/s",
        &["availability >= 90%", "stale_reads <= 0%"],
    );
    stale_read_design
        .set("network.links", json!({ "front->front": { "latency": "90ms" } }))
        .unwrap();
    let worker = |handler: &str| json!({ "kind": "service", "threads": 2, "handlers": { handler: [{ "work": "200ms" }] } });
    let pipeline = json!({
        "front": { "kind": "service", "handlers": { "any": [{ "publish": "jobs", "to": "bus" }] } },
        "bus": { "kind": "broker", "topics": { "jobs": { "to": ["worker"], "delivery": "queue", "parallel": 8 } } },
        "worker": worker("jobs"),
    });
    for (document, metric, figure, setting) in [
        (stale_read_design, "stale_reads", "replicas:front", "nodes.front.replication.read"),
        (
            custom_design(pipeline.clone(), "20/s", &["event_p99 < 1s"]),
            "event_p99",
            "system",
            "nodes.worker.concurrency",
        ),
        (
            custom_design(pipeline, "20/s", &["p99 < 1s", "backlog < 20"]),
            "backlog",
            "system",
            "nodes.worker.concurrency",
        ),
        (
            custom_design(json!({ "front": worker("any") }), "9/s", &["p99 < 300ms"]),
            "p99",
            "system",
            "nodes.front.concurrency",
        ),
    ] {
        let screen = Screen::new(&mut Finder::default(), &document, None, None);
        let finding = &screen.finding;
        assert_eq!(
            (&*finding.metrics[0], &*finding.figure, finding.setting.as_deref()),
            (metric, figure, Some(setting))
        );
        assert!(finding.cause.is_some() && !finding.says.is_empty(), "{finding:?}");
        assert_eq!(screen.problems(), [""; 0], "{metric}");
        assert_eq!(screen.sentence_problem(), None);
    }
}

#[test]
fn a_loop_stops_short_of_the_next_steps_event() {
    let mut document = custom_design(json!({ "front": { "kind": "service" } }), "20/s", &[]);
    document.intervene(json!({ "fault": "crash", "target": "front", "at": "4s" }));
    document.set("story.tries", json!([{ "says": "All is well.", "at": "3s" }, { "says": "It is down.", "at": "4.2s" }])).unwrap();
    let [healthy, down] =
        [0, 1].map(|index| Screen::of_step(&mut Finder::default(), &document, index));
    assert!(healthy.finding.says.is_empty() && healthy.finding.clip.range.1 < 4.0);
    assert!(healthy.frames.iter().all(|frame| frame.callout.style == Style::Good));
    assert!(
        down.draws_witness() && down.frames.iter().all(|frame| frame.callout.style == Style::Bad)
    );
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_failed_check_shows_its_counterexample() {
    let document = presets::find("quorum").unwrap().document();
    let run = labs::run(&document, 1);
    let brief = FindingOptions::about(Subject::Check("linearizable".to_owned()));
    let focus = Finding::of(&document, &run, &brief).unwrap().clip.focus.unwrap();
    let evidence = run.summary.verdict("linearizable").unwrap().evidence.as_ref().unwrap();
    assert!(evidence.requests.contains(&focus.request.unwrap()), "{focus:?}: {evidence:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_read_inversion_draws_both_reads_under_a_red_headline() {
    let document = netsplit_labs::link::Link::open("lab=quorum&r=3", "").document;
    let run = labs::run(&document, 1);
    let brief = FindingOptions::about(Subject::Check("linearizable".to_owned()));
    let Finding { clip, figure, .. } = Finding::of(&document, &run, &brief).unwrap();
    let query = clip.query(&figure, clip.still, false);
    let still =
        Replay::new(run.plan, run.recording).figure_for(&query, Instant::from_secs(clip.still));
    let still = still.unwrap();
    let drawn = drawing::of(&still);
    assert_eq!(drawn.callout.style, Style::Bad, "{}", drawn.callout.text);
    let bars = drawn.lanes.iter().flat_map(|lane| &lane.bars);
    assert_eq!(bars.filter(|bar| bar.label.text == "read").count(), 2);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_order_that_never_ends_is_not_in_progress() {
    let screen = Screen::of_lab("out-of-order-events", 3);
    assert_eq!(screen.frames[0].callout.style, Style::Active);
    assert_eq!(screen.still_frame.callout.style, Style::Bad);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_transactional_consumer_makes_no_duplicate_write() {
    let Screen { run, still_frame, .. } = Screen::of_lab("exactly-once", 3);
    // Only Shipping repeats its writes, and the verdict counts those from the deliveries.
    let duplicates = run.summary.metric("duplicates").unwrap().value.unwrap();
    let verdict = &run.summary.verdict("exactly-once").unwrap().says;
    assert!(verdict.contains(&format!("more than once: {duplicates};")), "{duplicates}: {verdict}");
    assert_ne!(still_frame.callout.text, "Duplicate write");
}

/// The callout of a finding's still, as `render` draws it.
fn still_callout(run: &Run, Finding { clip, figure, .. }: &Finding) -> String {
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    measure_causes(&replay, run);
    let still =
        replay.figure_for(&clip.query(figure, clip.still, false), Instant::from_secs(clip.still));
    drawing::of(&still.expect("a figure")).callout.text.clone()
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_still_shows_the_harm_to_a_successful_request() {
    for (number, callout) in [
        (1, "Stale read: Cache holds an outdated entry"),
        (2, "Acknowledged write lost: Cache had not made the write durable"),
    ] {
        let screen = Screen::of_lab("caching", number);
        assert_eq!(still_callout(&screen.run, &screen.finding), callout);
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_still_shows_an_inconsistent_order_on_any_seed() {
    let document = presets::find("saga-choreography").unwrap().document();
    for seed in 1..=4 {
        let run = labs::run(&document, seed);
        let finding = Finding::of(&document, &run, &FindingOptions::default()).unwrap();
        let callout = still_callout(&run, &finding);
        assert!(callout.ends_with("no further step follows"), "{seed}: {callout}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_stale_or_timed_out_request_has_no_green_mark() {
    let mut paxos = presets::find("paxos").unwrap().document();
    paxos.set("nodes.db.replication.backoff", json!("500ms")).unwrap();
    let brief = FindingOptions {
        step: Some(2),
        figure: Some("request".to_owned()),
        ..FindingOptions::default()
    };
    let timed_out = Screen::with_brief(&mut Finder::default(), &paxos, None, &brief);
    for (screen, outcome) in [(Screen::of_lab("caching", 1), "stale"), (timed_out, "timed out")] {
        let still = screen.still_frame;
        let labels: Vec<_> = still.lanes[0].bars.iter().map(|bar| &bar.label).collect();
        assert!(labels.iter().any(|label| label.text == outcome), "{labels:?}");
        assert!(labels.iter().all(|label| label.style != Style::Good), "{labels:?}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_sentence_explains_the_request_type_of_the_first_number() {
    let Finding { metrics, says, .. } = Screen::of_lab("bulkhead", 1).finding;
    assert!(
        metrics[0].ends_with('b') && says.to_string().contains("equests of type B"),
        "{metrics:?}: {says}"
    );
}

#[test]
fn three_phase_commit_blames_the_isolated_participant() {
    for isolated in ["east", "west"] {
        let mut document = custom_design(
            json!({
                "front": { "kind": "orchestrator", "protocol": "three-phase", "timeout": "200ms", "attempts": 1, "steps": [{ "debit": "east" }, { "credit": "west" }] },
                "east": { "kind": "participant" }, "west": { "kind": "participant" },
            }),
            "100/s",
            &["atomic"],
        );
        document.set("workload.users.mix", json!({ "reads": "0%", "keys": 10000 })).unwrap();
        document
            .intervene(json!({ "fault": "cut", "from": [isolated], "at": "2s", "duration": "6s" }));
        let finding =
            Finding::of(&document, &labs::run(&document, 2), &FindingOptions::default()).unwrap();
        assert!(
            finding
                .says
                .to_string()
                .contains(&format!("{isolated} decides without the coordinator")),
            "{finding:?}"
        );
    }
}

#[test]
fn no_figure_reports_the_success_of_a_request_that_violates_a_check() {
    let document = Document::from_value(json!({
        "v": 1, "duration": "6s",
        "nodes": {
            "writer": { "kind": "client" },
            "readers": { "kind": "client" },
            "db": { "kind": "store", "replication": { "mode": "quorum", "replicas": 3, "read": 2, "write": 2 } },
        },
        "network": { "latency": "uniform(1ms, 10ms)", "links": { "db->db": { "transport": "datagram", "kinds": { "write": "uniform(200ms, 400ms)" } } } },
        "workload": {
            "writer": { "loop": "closed", "to": "db", "users": 1, "think_time": "1s", "mix": { "reads": "0%", "keys": 1 } },
            "readers": { "loop": "closed", "to": "db", "users": 1, "think_time": "20ms", "mix": { "reads": "100%", "keys": 1 } },
        },
        "slos": ["linearizable"],
    })).unwrap();
    let run = labs::run(&document, 1);
    let opening = Finding::of(&document, &run, &FindingOptions::default()).unwrap();
    assert_eq!(opening.figure, "system");
    let example = FindingOptions::about(Subject::Check("linearizable".to_owned()));
    assert_eq!(Finding::of(&document, &run, &example).unwrap().figure, "replicas:db");
    let evidence = run.summary.verdict("linearizable").unwrap().evidence.as_ref().unwrap();
    let request = *evidence.requests.last().unwrap();
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    measure_causes(&replay, &run);
    for id in ["replicas", "request", "system"] {
        let query = Query::following(id, Focus::request(&run.recording, request));
        let end = run.recording.operations[request as usize].completed;
        let figure = replay.figure_for(&query, end).unwrap();
        let callout = &drawing::of(&figure).callout;
        assert_eq!(callout.style, Style::Bad, "{id}: {}", callout.text);
    }
}
