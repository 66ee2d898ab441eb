//! Tests of moves (an edit plus its run), curve points and findings.

use netsplit_analysis::experiment;
use netsplit_model::presets;
use netsplit_scenario::internal::marked_text;
use netsplit_scenario::scenario::Document;

use super::*;
use crate::internal::{
    CurveQuery, Finder, Finding, FindingKey, FindingOptions, FindingRequest, Move, PageSession,
    Point, Update,
};
use crate::session::curves::evaluate_document;

fn set_rate(rate: &str) -> EditCommand {
    EditCommand::Set("rate".to_owned(), rate.to_owned())
}

fn lab_with_rate(rate: &str) -> Document {
    set_rate(rate).apply_to(&presets::first().document()).unwrap()
}

fn move_slider(session: &mut Session, from: &str, to: &str) {
    session.make_move(&Move {
        edit: ScenarioRequest::Amend {
            intention: set_rate(to),
            scenario: marked_text(&lab_with_rate(from)),
            original: marked_text(&lab_with_rate(from)),
            seed: 1,
        },
        current: marked_text(&lab_with_rate(from)),
        run: 2,
        at: 10.0,
        takes_any_picture: false,
    });
}

fn drain_updates(session: &mut Session) -> Vec<Update> {
    run_until_idle(session);
    std::iter::from_fn(|| session.next_update()).collect()
}

#[test]
fn a_move_answers_with_its_design_and_its_result_together() {
    let mut session = Session::new();
    move_slider(&mut session, "20/s", "30/s");
    assert!(session.ready_replies.is_empty());
    assert!(matches!(next_response(&mut session), Response::Amended(_)));
    let Some(Response::Ran { run: 2, summary, .. }) = session.work(0).map(|reply| reply.answer)
    else {
        panic!("the result needs no more work");
    };
    let fresh_summary = experiment::run(&lab_with_rate("30/s"), 1).unwrap().summary;
    assert_eq!(summary.metrics, fresh_summary.metrics);
}

#[test]
fn a_resumed_session_has_the_frames_of_the_last_move() {
    let mut session = Session::new();
    let mut resumed = Session::new();
    request_run(&mut session, 1, "10/s");
    move_slider(&mut session, "20/s", "30/s");
    assert_eq!(session.checkpoint(), None);
    while !matches!(next_response(&mut session), Response::Ran { .. }) {}
    resumed.resume(session.checkpoint().unwrap());
    let [expected, actual] = [session, resumed].map(|mut session| {
        session.ask(Request::Frames { run: 2, at: vec![1.0, 12.5] });
        next_response(&mut session)
    });
    assert!(matches!(actual, Response::Frames { run: 2, .. }));
    assert_eq!(actual, expected);
}

#[test]
fn a_move_to_the_same_value_starts_no_run() {
    let mut session = Session::new();
    move_slider(&mut session, "20/s", "20/s");
    assert!(matches!(next_response(&mut session), Response::Amended(_)));
    assert!(!session.is_awaited());
}

#[test]
fn each_point_of_a_curve_is_the_result_of_a_run() {
    let rates = ["10/s", "30/s"];
    let mut session = Session::new();
    // The second round comes from the cache.
    for run in [1, 2] {
        let hint = Hint {
            scenario: marked_text(&lab_with_rate("20/s")),
            seed: 7,
            changes: [set_rate(rates[0])].into(),
            ..Hint::default()
        };
        session.hint_curves(hint, CurveQuery { run, changes: vec![set_rate(rates[1])] });
        let expected = rates.map(|rate| Update::Point {
            run,
            control: "rate".to_owned(),
            text: rate.to_owned(),
            point: {
                let (summary, caveats) = evaluate_document(&lab_with_rate(rate), 7).unwrap();
                Point::of(&summary, &caveats)
            },
        });
        assert_eq!(drain_updates(&mut session), expected);
    }
    let is_recorded = |rate| {
        session.store.peek(&RunKey::of(&lab_with_rate(rate), 7), Detail::Recording).is_some()
    };
    assert_eq!(rates.map(is_recorded), [true, false], "a mere point has no trace");
}

/// Does what the simple view does after it has set the rate: shows the run, explains it, and prefetches while the reader reads. Returns the
/// finding, and the numbers of simulations up to the finding and in all.
fn show_rate(
    session: &mut Session,
    run: u32,
    before: Option<u32>,
    rate: u32,
) -> (Finding, [u32; 2]) {
    let first_count = session.simulation_count();
    let text = |rate: u32| lab_with_rate(&format!("{rate}/s")).text();
    session.ask(Request::Run { run, scenario: text(rate), seed: 1, at: 0.0 });
    next_response(session);
    session.find(FindingRequest {
        key: FindingKey {
            run,
            before: before.map(|_| run - 1),
            variant: None,
            brief: FindingOptions::default(),
        },
        run: (text(rate), 1),
        before: before.map(|rate| (text(rate), 1)),
    });
    let Some(Update::Found(found)) = drain_updates(session).pop() else {
        panic!("expected a finding");
    };
    let until_finding = session.simulation_count() - first_count;
    let neighbours = [rate + 1, rate + 2, rate + 3].map(|rate| set_rate(&format!("{rate}/s")));
    let hint =
        Hint { scenario: text(rate), seed: 1, changes: neighbours.into(), ..Hint::default() };
    session.hint_curves(hint, CurveQuery { run, changes: Vec::new() });
    drain_updates(session);
    (found.1, [until_finding, session.simulation_count() - first_count])
}

#[test]
fn a_move_takes_at_most_twelve_simulations_and_keeps_its_sentence() {
    let mut session = Session::new();
    show_rate(&mut session, 1, None, 10);
    for (run, before, rate) in [(2, 10, 30), (3, 30, 5)] {
        let (finding, [until_finding, total]) = show_rate(&mut session, run, Some(before), rate);
        // The run, its traced rerun and seven more seeds; then three neighbouring positions.
        assert!(until_finding <= 9, "{until_finding}");
        assert_eq!(total, 12);
        let [before, after] = [before, rate].map(|rate| lab_with_rate(&format!("{rate}/s")));
        let fresh_run = experiment::run(&after, 1).unwrap();
        let brief =
            FindingOptions { metrics: finding.metrics.clone(), ..FindingOptions::default() };
        let fresh = Finder::default().find(&after, &fresh_run, Some(&before), &brief).unwrap();
        assert_eq!(finding.says, fresh.says);
    }
    assert_eq!(show_rate(&mut session, 4, Some(5), 30).1[0], 0, "an earlier position is known");
}

#[test]
fn equal_runs_are_explained_as_unchanged() {
    let mut session = Session::new();
    let run = (marked_text(&lab_with_rate("20/s")), 1);
    session.ask(crate::session::Request::Run { run: 2, scenario: run.0.clone(), seed: 1, at: 0.0 });
    let key =
        FindingKey { run: 2, before: Some(1), variant: None, brief: FindingOptions::default() };
    while session.work(u32::MAX).is_none() {}
    session.find(FindingRequest { key: key.clone(), before: Some(run.clone()), run });
    let [Update::Found(finding)] = &drain_updates(&mut session)[..] else {
        panic!("expected one finding");
    };
    assert_eq!(finding.0, key);
    assert!(finding.1.says.starts_with("Nothing changes:"), "{finding:?}");
}
