//! A drag moves the example of a screen, and never swaps it.

mod layout;
mod operations;
mod screens;

use std::rc::Rc;
use std::sync::Arc;

use netsplit_analysis::diagnosis::measure_causes;
use netsplit_base::time::Instant;
use netsplit_labs::link::Link;
use netsplit_labs::presets;
use netsplit_labs::subject::Subject;
use netsplit_picture::stage::Stage;
use netsplit_picture::stage::panel::run_link;
use netsplit_replay::figures::continuity::{Continuity, Gesture};
use netsplit_replay::figures::drawing::{Drawing, Style};
use netsplit_replay::figures::episode::FinalState;
use netsplit_replay::figures::example::Occurrence;
use netsplit_replay::figures::scale::{Scale, on_shared_scale};
use netsplit_replay::figures::{Figure, drawing};
use netsplit_replay::replay::Replay;
use netsplit_scenario::editing::apply;
use netsplit_scenario::runner::Run;
use netsplit_scenario::scenario::Document;
use netsplit_session::finding::{Finder, Finding, FindingOptions};
use netsplit_session::screen::lesson::Venue;
use netsplit_session::session::curves::coarse_scale;
use netsplit_session::session::simple_view::all_controls;
use netsplit_session::session::{Design, OpenedLink};
use netsplit_tests::labs;
use rayon::prelude::*;

/// A design with the finding that it opens with.
struct Opening {
    document: Document,
    design: Arc<Design>,
    finding: Finding,
    still: Still,
}

/// The opening example in one run.
struct Still {
    run: Run,
    figure: Rc<Figure>,
    found: Occurrence,
}

impl Still {
    /// Draws what the page asks for during a drag.
    fn of(run: Run, Finding { clip, figure: id, .. }: &Finding) -> Self {
        let replay = Replay::new(run.plan.clone(), run.recording.clone());
        measure_causes(&replay, &run);
        let figure =
            replay.figure_for(&clip.query(id, clip.still, false), Instant::from_secs(clip.still));
        let found = replay.occurrence(id, clip.example().expect("an example")).expect("a figure");
        Self { run, figure: Rc::new(figure.expect("a figure")), found }
    }

    fn drawing(&self) -> &Drawing {
        drawing::of(&self.figure)
    }

    fn duration(&self) -> f64 {
        self.drawing().time_map.as_ref().expect("an operation").duration
    }

    fn is_harmed(&self) -> bool {
        self.drawing().callout.style == Style::Bad
    }
}

impl Opening {
    fn of(lab: &str) -> Self {
        Self::of_design(presets::find(lab).expect("a lab").document(), &FindingOptions::default())
    }

    fn of_design(document: Document, options: &FindingOptions) -> Self {
        let design = OpenedLink::of(&Link::to(document.clone())).expect("valid").first.0;
        let run = labs::run(&document, 1);
        let finding = Finding::of(&document, &run, options).expect("valid");
        Self { still: Still::of(run, &finding), document, design, finding }
    }

    fn with(&self, control: &str, value: &str) -> Document {
        let mut document = self.document.clone();
        apply(&mut document, control, value).expect("a control");
        document
    }

    fn drag(&self, control: &str, value: &str) -> Still {
        Still::of(labs::run(&self.with(control, value), 1), &self.finding)
    }

    fn keeping(&self) -> FindingOptions {
        FindingOptions::about(
            self.finding.clip.example().map_or(Subject::Diagnosis, Subject::Example),
        )
    }

    /// The picture during a drag, or after it.
    fn steady(&self, moved: &Still, is_active: bool) -> Figure {
        let mut continuity = Continuity::default();
        continuity.steady(&self.still.figure, Gesture::default());
        let gesture = Gesture { count: 1, is_active, is_playing: false };
        continuity.steady(&moved.figure, gesture).expect("a gesture")
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_read_of_quorum_turns_from_fresh_to_stale_exactly_once() {
    let opening = Opening::of("quorum");
    let mut controls = all_controls(&opening.design).into_iter();
    let slider = controls.find(|control| control.name == "latency").unwrap();
    let (kind, scale) = coarse_scale(&opening.design, slider).unwrap();
    let mut outcomes = Vec::new();
    for position in 0..=scale.last() {
        let value = kind.print(scale.value(position));
        let moved = opening.drag("latency", &value);
        assert_eq!(moved.drawing().example, opening.still.drawing().example, "{value}");
        outcomes.push(moved.is_harmed());
    }
    outcomes.dedup();
    assert_eq!(outcomes, [false, true]);
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn every_figure_of_an_operation_draws_the_same_request_on_the_same_axis() {
    let labs = [
        "quorum",
        "multi-leader",
        "saga-orchestration",
        "saga-choreography",
        "two-phase-commit",
        "paxos",
        "chatty-services",
    ];
    labs.par_iter().for_each(|lab| {
        let opening = Opening::of(lab);
        let before = &opening.still;
        let moved = opening.drag("global.latency", "1ms");
        assert_eq!(moved.drawing().focus, before.drawing().focus, "{lab}");
        assert!(moved.drawing().now >= 1.0 || before.drawing().now < 1.0, "{lab} is unfinished");
        let growth = moved.duration() - before.duration();
        // These two wait for a timer, so that a later start can shorten them.
        let may_shrink = ["saga-choreography", "two-phase-commit"].contains(lab);
        assert!(growth > 0.0 || may_shrink && growth < 0.0, "{lab}: {growth}");
        let map = before.drawing().time_map.as_ref().unwrap();
        let [held, released] = [true, false].map(|is_active| opening.steady(&moved, is_active));
        let held = drawing::of(&held);
        assert_eq!(held.earlier_end, Some(map.position(before.duration())), "{lab}");
        let ends = held.lanes[0].bars.iter().map(|bar| bar.to);
        let mut positions = ends.chain(held.ticks.iter().map(|tick| tick.0));
        assert!(positions.any(|x| (x - map.position(moved.duration())).abs() < 1e-6), "{lab}");
        // A slower operation gets a new axis, and a faster one keeps its scale.
        let expected = if growth > 0.0 { moved.drawing() } else { held };
        assert_eq!(drawing::of(&released).ticks, expected.ticks, "{lab}");
    });
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_drag_that_does_harm_moves_on_only_to_one_of_its_victims() {
    let opening = Opening::of("out-of-order-events");
    let moved = opening.with("refused", "50%");
    let run = labs::run(&moved, 1);
    let find = |options: &FindingOptions| {
        Finder::default().find(&moved, &run, Some(&opening.document), options).expect("valid")
    };
    let example = find(&opening.keeping()).changed_example.expect("more payments fail");
    let changed = find(&FindingOptions::about(Subject::Example(example)));
    assert_eq!(changed.harm_example, None);
    assert!(Still::of(labs::run(&moved, 1), &changed).is_harmed());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_shorter_outage_and_a_lower_peak_look_smaller_after_a_drag() {
    let outage_width = |drawing: &Drawing| {
        let outage = drawing.lanes[0].bars.iter().find(|bar| bar.label.text == "down").unwrap();
        outage.to - outage.from
    };
    let crash = Opening::of("two-phase-commit");
    let shorter = crash.steady(&crash.drag("down", "4s"), false);
    let ratio = outage_width(drawing::of(&shorter)) / outage_width(crash.still.drawing());
    assert!(ratio < 0.8, "{ratio}");

    let waves = Opening::of("retry-jitter");
    let spread = waves.steady(&waves.drag("global.load", "0.5"), false);
    let [_, height] = drawing::of(&spread).histogram_fill.unwrap();
    assert!((height - 0.5).abs() < 0.05, "half of the clients give a peak of {height}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_peaks_of_a_race_are_as_tall_as_their_labels_say() {
    let lab = Opening::of("retry-jitter");
    let sides =
        ["none", "additive", "full"].map(|jitter| lab.steady(&lab.drag("jitter", jitter), false));
    let scales: Vec<_> = sides.iter().filter_map(Scale::of).collect();
    let rates_per_height = sides.each_ref().map(|side| {
        let shared = on_shared_scale(side, &scales).unwrap();
        let drawing = drawing::of(&shared);
        let digits: String = drawing.histogram_labels[1].matches(char::is_numeric).collect();
        digits.parse::<f64>().unwrap() / drawing.histogram_fill.unwrap()[1]
    });
    let is_equal = |rate: &f64| (rate / rates_per_height[0] - 1.0).abs() < 0.01;
    assert!(rates_per_height.iter().all(is_equal), "{rates_per_height:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_operation_has_the_duration_and_outcome_of_the_new_run() {
    let saga = Opening::of("saga-orchestration");
    for (rejected, expected) in [("0%", FinalState::Completed), ("80%", FinalState::RolledBack)] {
        let moved = saga.drag("fails", rejected);
        let (state, duration) = moved.found.episode.transaction.unwrap().result.unwrap();
        assert_eq!(moved.drawing().focus, saga.still.drawing().focus);
        assert_eq!((state, duration.as_secs()), (expected, moved.duration()));
    }
    let waterfall = Opening::of("chatty-services");
    let id = waterfall.still.drawing().focus.unwrap().request.unwrap();
    for (control, value, fails) in
        [("global.latency", "1ms", false), ("global.errors", "50%", true)]
    {
        let moved = waterfall.drag(control, value);
        let request = &moved.run.recording.operations[id as usize];
        assert!((request.latency().unwrap().as_secs() - moved.duration()).abs() < 1e-6);
        assert_eq!([!request.is_success(), moved.is_harmed()], [fails; 2], "{control}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_missing_operation_gives_way_to_the_nearest_of_its_kind() {
    let opening = Opening::of("quorum");
    let moved = opening.drag("rate", "130/s");
    let [original, substitute] = [&opening.still, &moved].map(|still| {
        still.run.recording.operations[still.drawing().focus.unwrap().request.unwrap() as usize]
    });
    assert!(moved.found.is_substitute && substitute.kind == original.kind);
    assert!((substitute.arrived.as_secs() - original.arrived.as_secs()).abs() < 0.05);
    let finding = Finding::of(&opening.with("rate", "130/s"), &moved.run, &opening.keeping());
    assert_eq!(finding.unwrap().clip.example(), opening.finding.clip.example());
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn an_election_stays_with_the_crash_that_starts_it() {
    let moved = Opening::of("raft-election").drag("timeout", "700ms");
    assert!((5.6..5.8).contains(&moved.found.still.as_secs()), "{:?}", moved.found.still);
    assert_eq!(moved.drawing().moved_still, Some(moved.found.still.as_secs()));
    assert!(moved.drawing().cards.iter().any(|card| card.tag.text == "candidate"));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_harm_that_the_example_lacks_is_shown_on_request() {
    let opening = Opening::of("quorum");
    let document = opening.with("latency", "30ms");
    let before = opening.with("latency", "0.5ms");
    let run = labs::run(&document, 1);
    let replay = Replay::new(run.plan.clone(), run.recording.clone());
    measure_causes(&replay, &run);
    let mut finder = Finder::default();
    let mut find = |options: &FindingOptions| {
        let finding = finder.find(&document, &run, Some(&before), options).unwrap();
        let Finding { clip, figure, .. } = &finding;
        let still = replay
            .figure_for(&clip.query(figure, clip.still, false), Instant::from_secs(clip.still));
        (drawing::of(&still.unwrap()).callout.style == Style::Bad, finding)
    };
    let (is_stale, kept) = find(&opening.keeping());
    assert!(!is_stale, "{}", kept.says);
    let offered = kept.harm_example.expect("an example of the harm");
    let (is_stale, shown) = find(&FindingOptions::about(Subject::Example(offered)));
    assert_eq!((is_stale, shown.harm_example, shown.says), (true, None, kept.says));
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_relieved_thread_pool_stays_on_its_card() {
    let opening = Opening::of("circuit-breaker");
    let steady = opening.steady(&opening.drag("slow", "1"), false);
    let row = &drawing::of(&steady).cards[1].rows[0];
    assert_eq!(row.captions.each_ref().map(|caption| &*caption.text), ["queue", "20 threads"]);
    assert!(row.slots.iter().map(|(count, _)| count).sum::<u32>() < 4, "{row:?}");
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn the_timeline_of_retries_keeps_its_requests() {
    let opening = Opening::of("retry-jitter");
    let before = opening.still.drawing();
    for (control, value) in [("restart", "900ms"), ("jitter", "full"), ("attempts", "2")] {
        let moved = opening.drag(control, value);
        assert!(before.partner.is_some() && moved.drawing().partner == before.partner, "{control}");
        assert_eq!(moved.drawing().lanes.len(), before.lanes.len(), "{control}");
        assert_ne!(moved.drawing().lanes, before.lanes, "{control}");
    }
}

#[test]
#[ignore = "slow: cargo xtask test"]
fn a_step_about_sagas_charts_its_own_number() {
    for (step, title) in [(4, "Stuck sagas"), (5, "Stuck sagas"), (7, "p99 saga duration")] {
        let link = Link::open(&format!("lab=saga-orchestration&step={step}"), "");
        let stage = Stage::of(&link, Venue::Lesson, &run_link).unwrap();
        assert_eq!(stage.screen().plot.as_ref().unwrap().title, title);
    }
}
