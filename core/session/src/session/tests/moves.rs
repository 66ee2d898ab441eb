//! Tests of moves (an edit plus its run), curve points and findings.

use netsplit_labs::presets;
use netsplit_scenario::runner;

use netsplit_scenario::scenario::Document;

use super::*;
use crate::finding::{Finder, Finding, FindingOptions};
use crate::session::curves::Point;
use crate::session::curves::evaluate_document;
use crate::session::explainer::{FindingKey, FindingRequest};
use crate::session::moves::Move;
use crate::session::prefetch::CurveQuery;

fn set_rate(rate: &str) -> EditCommand {
    EditCommand::Set("rate".to_owned(), rate.to_owned())
}

fn lab_with_rate(rate: &str) -> Document {
    set_rate(rate).apply_to(&presets::first().document()).unwrap()
}

fn move_slider(session: &mut Session, from: &str, to: &str) {
    let scenario = ScenarioText::from(&lab_with_rate(from));
    session.receive(Message::Move(Move {
        edit: EditRequest {
            command: set_rate(to),
            scenario: scenario.clone(),
            original: scenario.clone(),
            seed: 1,
        },
        current: scenario,
        run: 2,
        view: View { at: Instant::from_secs(10.0), ..View::default() },
    }));
}

fn checkpoint(session: &mut Session) -> Option<RunRequest> {
    session.receive(Message::Checkpoint);
    let Response::Checkpoint(request) = session.next_response()? else {
        panic!("expected a checkpoint")
    };
    Some(request)
}

fn drain_responses(session: &mut Session) -> Vec<Response> {
    let mut responses = Vec::new();
    while !session.is_idle() {
        responses.extend(session.work(1000));
    }
    responses
}

#[test]
fn a_move_answers_with_its_design_and_its_result_together() {
    let mut session = Session::new();
    move_slider(&mut session, "20/s", "30/s");
    assert!(session.responses.is_empty());
    assert!(matches!(next_response(&mut session), Response::Amended(_)));
    let Some(Response::Ran { run: 2, summary, .. }) = session.work(0) else {
        panic!("the result needs no more work");
    };
    let fresh_summary = runner::run(&lab_with_rate("30/s"), 1).unwrap().summary;
    assert_eq!(summary.metrics, fresh_summary.metrics);
}

#[test]
fn a_resumed_session_has_the_frames_of_the_last_move() {
    let mut session = Session::new();
    let mut resumed = Session::new();
    request_run(&mut session, 1, "10/s");
    move_slider(&mut session, "20/s", "30/s");
    assert_eq!(checkpoint(&mut session), None);
    while !matches!(next_response(&mut session), Response::Ran { .. }) {}
    resumed.receive(Message::Resume(checkpoint(&mut session).unwrap()));
    let [expected, actual] = [session, resumed].map(|mut session| {
        session.receive(Message::Query(2, RunQuery::Frames(vec![1.0, 12.5])));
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
        session.receive(Message::Prefetch(Prefetch {
            run: Some(((&lab_with_rate("20/s")).into(), 7)),
            changes: vec![set_rate(rates[0])],
            points: Some(CurveQuery { run, changes: vec![set_rate(rates[1])] }),
            ..Prefetch::default()
        }));
        let expected = rates.map(|rate| Response::Point {
            run,
            control: "rate".to_owned(),
            text: rate.to_owned(),
            point: {
                let summary = evaluate_document(&lab_with_rate(rate), 7).unwrap();
                Point::of(&summary)
            },
        });
        assert_eq!(drain_responses(&mut session), expected);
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
) -> (Finding, [u64; 2]) {
    let first_count = session.simulation_count();
    let text =
        |rate: u32| ScenarioText { is_lab: false, ..(&lab_with_rate(&format!("{rate}/s"))).into() };
    session.receive(Message::Run(RunRequest {
        run,
        scenario: text(rate),
        seed: 1,
        view: View::default(),
    }));
    next_response(session);
    session.receive(Message::Find(FindingRequest {
        key: FindingKey {
            run,
            before: before.map(|_| run - 1),
            variant: None,
            brief: FindingOptions::default(),
        },
        run: (text(rate), 1),
        before: before.map(|rate| (text(rate), 1)),
    }));
    let mut responses = drain_responses(session);
    responses.retain(|response| !matches!(response, Response::Reviewed(..)));
    let Some(Response::Found(found)) = responses.pop() else {
        panic!("expected a finding");
    };
    let until_finding = session.simulation_count() - first_count;
    let neighbours = [rate + 1, rate + 2, rate + 3].map(|rate| set_rate(&format!("{rate}/s")));
    session.receive(Message::Prefetch(Prefetch {
        run: Some((text(rate), 1)),
        changes: neighbours.into(),
        points: Some(CurveQuery { run, changes: Vec::new() }),
        ..Prefetch::default()
    }));
    drain_responses(session);
    (found.1, [until_finding, session.simulation_count() - first_count])
}

#[test]
fn a_move_takes_at_most_thirteen_simulations_and_keeps_its_sentence() {
    let mut session = Session::new();
    show_rate(&mut session, 1, None, 10);
    for (run, before, rate) in [(2, 10, 30), (3, 30, 5)] {
        let (finding, [until_finding, total]) = show_rate(&mut session, run, Some(before), rate);
        // The run, seven more seeds and two runs without the fault; then three neighbouring positions.
        assert!(until_finding <= 10, "{until_finding}");
        assert_eq!(total, 13);
        let [before, after] = [before, rate].map(|rate| lab_with_rate(&format!("{rate}/s")));
        let fresh_run = runner::run(&after, 1).unwrap();
        let brief =
            FindingOptions { metrics: finding.metrics.clone(), ..FindingOptions::default() };
        let fresh = Finder::default().find(&after, &fresh_run, Some(&before), &brief).unwrap();
        assert_eq!(finding.says, fresh.says);
    }
    assert_eq!(show_rate(&mut session, 4, Some(5), 30).1[0], 0, "an earlier position is known");
}

/// The finding of a move from 10/s to 30/s, and the session's number of simulations. The helpers answer after every `delay` slices of work, the last first.
fn find_with_helpers(count: u32, delay: u32) -> (Finding, u64) {
    let (mut session, mut delegated) = (Session::new(), Vec::new());
    let [before, after] =
        ["10/s", "30/s"].map(|rate| (ScenarioText::from(&lab_with_rate(rate)), 1));
    session.receive(Message::OfferHelpers(count));
    let key =
        FindingKey { run: 2, before: Some(1), variant: None, brief: FindingOptions::default() };
    let scenario = after.0.clone();
    session.receive(Message::Run(RunRequest { run: 2, scenario, seed: 1, view: View::default() }));
    next_response(&mut session);
    session.receive(Message::Find(FindingRequest { key, run: after, before: Some(before) }));
    let finding = (1..100_000).find_map(|slice| {
        match session.work(2_000) {
            Some(Response::Found(found)) => return Some(found.1),
            Some(Response::Delegate(run)) => delegated.push(run),
            _ => {}
        }
        assert!(delegated.len() <= count as usize, "a helper has one run at a time");
        while let Some(run) = delegated.pop_if(|_| slice % delay == 0) {
            let mut helper = Session::new();
            helper.receive(Message::Measure(run));
            if let Some(Response::Measured(ticket, results)) = drain_responses(&mut helper).pop() {
                session.receive(Message::Measured(ticket, results));
            }
        }
        None
    });
    (finding.expect("the finding is complete"), session.simulation_count())
}

#[test]
fn helpers_take_runs_and_never_change_or_block_the_finding() {
    let (alone, all_runs) = find_with_helpers(0, 1);
    for (count, delay) in [(1, 1), (1, 3), (1, 11), (4, 1), (4, 11), (4, u32::MAX)] {
        let (finding, own_runs) = find_with_helpers(count, delay);
        assert_eq!(finding, alone, "with {count} helpers and a delay of {delay}");
        assert!(delay > 1 || own_runs < all_runs, "{own_runs} of {all_runs} runs");
    }
}

#[test]
fn equal_runs_are_explained_as_unchanged() {
    let mut session = Session::new();
    let run = (ScenarioText::from(&lab_with_rate("20/s")), 1);
    session.receive(Message::Run(RunRequest {
        run: 2,
        scenario: run.0.clone(),
        seed: 1,
        view: View::default(),
    }));
    let key =
        FindingKey { run: 2, before: Some(1), variant: None, brief: FindingOptions::default() };
    while session.work(u32::MAX).is_none() {}
    session.receive(Message::Find(FindingRequest {
        key: key.clone(),
        before: Some(run.clone()),
        run,
    }));
    let [Response::Found(finding)] = &drain_responses(&mut session)[..] else {
        panic!("expected one finding");
    };
    assert_eq!(finding.0, key);
    assert!(finding.1.says.to_string().starts_with("Nothing changes:"), "{finding:?}");
}

#[test]
fn a_run_has_its_own_figure_whatever_was_requested_before() {
    let mut session = Session::new();
    session.receive(Message::Query(0, RunQuery::Figure(view(0.0, "system"))));
    let view = View { at: Instant::from_secs(1.0), figure: "queue".into() };
    session.receive(Message::Run(RunRequest {
        run: 1,
        scenario: (&lab_with_rate("5/s")).into(),
        seed: 1,
        view,
    }));
    let Response::Figure { figure: Some(figure), .. } = next_response(&mut session) else {
        panic!("expected a figure")
    };
    assert!(figure.name.matches("queue"));
}

#[test]
fn a_screen_simulates_its_run_and_the_run_without_the_incident_once_each() {
    let design = |factor: u32, slo: &str| {
        let document = Document::from_value(serde_json::json!({
            "v": 1, "duration": "8s",
            "nodes": {
                "users": { "kind": "client" },
                "app": { "kind": "service", "handlers": { "any": [{ "work": "5ms" }] } }
            },
            "workload": { "users": { "loop": "open", "to": "app", "rate": "40/s" } },
            "faults": [{ "fault": "slow", "target": "app", "factor": factor, "at": "2s", "duration": "3s" }],
            "slos": [slo]
        }));
        ScenarioText::from(&document.unwrap())
    };
    // The trigger of a failed SLO is confirmed on the next seed, with and without the incident.
    // The Impact takes the calm run from the verdict `recovers`.
    for (slo, own_runs, calm_runs) in
        [("p99 <= 20ms", 2, 2), ("p99 <= 10s", 1, 1), ("recovers", 1, 1)]
    {
        let mut session = Session::new();
        // A stronger incident has the same calm runs, and the third screen returns to the first design.
        let runs = own_runs + calm_runs;
        for (run, factor, total) in
            [(1, 10, runs), (2, 20, runs + own_runs), (3, 10, runs + own_runs)]
        {
            let scenario = design(factor, slo);
            let request =
                RunRequest { run, scenario: scenario.clone(), seed: 1, view: View::default() };
            session.receive(Message::Run(request));
            next_response(&mut session);
            let scorecard = Some(crate::finding::ScorecardFocus { failed_slo: None });
            let brief = FindingOptions { scorecard, ..FindingOptions::default() };
            let key = FindingKey { run, before: None, variant: None, brief };
            session.receive(Message::Find(FindingRequest {
                key,
                run: (scenario, 1),
                before: None,
            }));
            let responses = drain_responses(&mut session);
            assert!(responses.iter().any(|response| matches!(response, Response::Reviewed(..))));
            assert_eq!(session.simulation_count(), total, "screen {run} with {slo}");
        }
    }
}

/// A server with a latency of 20 ms, behind this much network latency.
fn own_design(latency: &str) -> Document {
    let mut document =
        ScenarioText { json: scenario_with_rate("100/s").into(), is_lab: false }.parse().unwrap();
    document.set("nodes.app.handlers.any.0.work", "exp(20ms)".into()).unwrap();
    document.set("global.latency", latency.into()).unwrap();
    document
}

/// The sentences that follow a move from no added latency, each with the number of simulations since the move.
fn sentences_after_move(latency: &str) -> Vec<(Response, u64)> {
    let mut session = Session::new();
    let [before, after] = ["0ms", latency].map(|it| (ScenarioText::from(&own_design(it)), 1));
    let mut show = |run: u32, shown: &(ScenarioText, u32), before: Option<&(ScenarioText, u32)>| {
        let (count, scenario) = (session.simulation_count(), shown.0.clone());
        session.receive(Message::Run(RunRequest { run, scenario, seed: 1, view: View::default() }));
        next_response(&mut session);
        let brief = FindingOptions::default();
        let key = FindingKey { run, before: before.map(|_| run - 1), variant: None, brief };
        let request = FindingRequest { key, run: shown.clone(), before: before.cloned() };
        session.receive(Message::Find(request));
        let mut responses = Vec::new();
        while !matches!(responses.last(), Some((Response::Found(_), _))) {
            responses.push((next_response(&mut session), session.simulation_count() - count));
        }
        responses
    };
    show(1, &before, None);
    show(2, &after, Some(&before))
}

#[test]
fn an_obvious_effect_has_its_sentence_after_one_simulation() {
    let [(Response::Drafted(draft), 1), (Response::Found(found), 3..)] =
        &sentences_after_move("100ms")[..]
    else {
        panic!("expected a draft from the first run, and a finding from further seeds");
    };
    assert_eq!(draft.1, found.1.says);
    let [before, after] = ["0ms", "100ms"].map(own_design);
    let run = runner::run(&after, 1).unwrap();
    let repeated = Finder::default().find(&after, &run, Some(&before), &FindingOptions::default());
    assert_eq!(repeated.unwrap(), found.1, "a traced rerun gives the same finding");
}

#[test]
fn a_small_effect_waits_for_further_seeds() {
    assert!(matches!(sentences_after_move("400us")[..], [(Response::Found(_), _)]));
}
