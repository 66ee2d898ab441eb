mod caching;
mod diagnosis;
mod editing;
mod moves;
mod store;

use super::message::{Message, Reading};
use super::prefetch::Prefetch;
use super::*;

fn view(at: f64, figure: &str) -> View {
    View { at: Instant::from_secs(at), figure: figure.into() }
}

fn run_request(run: u32, json: &str, seed: u32, at: f64) -> Message {
    let scenario = ScenarioText { json: json.into(), is_lab: false };
    Message::Run(RunRequest { run, scenario, seed, view: view(at, "") })
}

/// A copy of the first lab.
fn first_scenario() -> ScenarioText {
    ScenarioText { json: netsplit_labs::presets::first().document().text().into(), is_lab: false }
}

fn edit_request(command: EditCommand) -> Message {
    let (scenario, original) = (first_scenario(), first_scenario());
    Message::Read(Reading::Edit(EditRequest { command, scenario, original, seed: 1 }))
}

fn next_response(session: &mut Session) -> Response {
    loop {
        if let Some(reply) = session.work(1000) {
            return reply;
        }
    }
}

#[test]
fn a_run_returns_the_frame_at_the_requested_time() {
    let mut session = Session::new();
    for at in [0.0, 12.5, 29.9, 1e9] {
        session.receive(run_request(1, &netsplit_labs::presets::first().document().text(), 1, at));
        let Response::Ran { frame: initial_frame, .. } = next_response(&mut session) else {
            panic!("the first lab runs");
        };
        session.receive(Message::Query(1, RunQuery::Frames(vec![at])));
        let Response::Frames { frames, .. } = next_response(&mut session) else {
            panic!("frames of the last run are given");
        };
        assert_eq!(frames, [initial_frame]);
    }
}

fn scenario_with_rate(rate: &str) -> String {
    let value = serde_json::json!({
        "v": 1, "duration": "2s", "cool_down": "0s",
        "nodes": {
            "users": { "kind": "client" },
            "app": { "kind": "service", "handlers": { "any": [{ "work": "1ms" }] } }
        },
        "workload": { "users": { "loop": "open", "to": "app", "rate": rate } }
    });
    value.to_string()
}

fn request_run(session: &mut Session, run: u32, rate: &str) {
    session.receive(run_request(run, &scenario_with_rate(rate), 1, 1.0));
    assert!(matches!(next_response(session), Response::Ran { .. }));
    run_until_idle(session);
}

/// Runs the session's background work until it is idle.
fn run_until_idle(session: &mut Session) {
    while !session.is_idle() {
        assert_eq!(session.work(1000), None, "no request is waiting");
    }
}

fn has_recording(session: &mut Session, run: u32) -> bool {
    session.receive(Message::Query(run, RunQuery::Frames(vec![1.0])));
    !session.is_idle()
        && matches!(next_response(session), Response::Frames { run: of, .. } if of == run)
}

#[test]
fn recent_runs_can_be_queried_by_id() {
    let mut session = Session::new();
    let last_run = RunStore::MAX_RECORDINGS as u32 + 2;
    for run in 1..=last_run {
        request_run(&mut session, run, &format!("{run}/s"));
    }
    let kept_runs: Vec<_> =
        (1..=last_run).filter(|run| has_recording(&mut session, *run)).collect();
    assert_eq!(kept_runs, (3..=last_run).collect::<Vec<_>>());
    request_run(&mut session, 5, "5/s");
    assert!(has_recording(&mut session, 3), "a run that is made again replaces itself");
}

fn breakdown_request(run: u32) -> Message {
    Message::Query(run, RunQuery::Explain(RequestQuery::Slowest))
}

#[test]
fn a_latency_breakdown_reruns_the_simulation() {
    let mut session = Session::new();
    request_run(&mut session, 1, "500/s");
    session.receive(breakdown_request(1));
    let Response::Explained { run: 1, explanation } = next_response(&mut session) else {
        panic!("the run is kept");
    };
    let why = explanation.latency;
    assert!(why.slow.requests > 0 && why.slow.mean >= why.usual.mean);
    session.receive(breakdown_request(1));
    request_run(&mut session, 2, "5/s");
    assert!(session.is_idle(), "a newer run takes its place");
    session.receive(breakdown_request(7));
    assert!(session.is_idle(), "there was no such run");
}

fn run(session: &mut Session, scenario: &str, seed: u32) -> Response {
    session.receive(run_request(7, scenario, seed, 3.0));
    next_response(session)
}

/// Changes the request rate of the first lab, and returns the idle session and the new scenario text.
fn edited_session() -> (Session, String) {
    let mut session = Session::new();
    session.receive(edit_request(EditCommand::Set("rate".to_owned(), "20/s".to_owned())));
    let Response::Amended(EditResult::Changed(design)) = next_response(&mut session) else {
        panic!("the rate is allowed");
    };
    run_until_idle(&mut session);
    (session, design.text().to_owned())
}

#[test]
fn a_changed_scenario_is_run_before_the_page_asks() {
    let (mut session, scenario) = edited_session();
    session.receive(run_request(7, &scenario, 1, 3.0));
    assert!(session.work(1).is_some(), "no event was left");
}

#[test]
fn a_speculative_run_changes_no_response() {
    let (_, edited_text) = edited_session();
    let other_text = edited_text.replace("20/s", "30/s");
    for (scenario, seed) in [(&edited_text, 1), (&edited_text, 2), (&other_text, 1)] {
        let [speculative_response, fresh_response] = [edited_session().0, Session::new()]
            .map(|mut session| format!("{:?}", run(&mut session, scenario, seed)));
        assert_eq!(speculative_response, fresh_response);
    }
}

#[test]
fn inspecting_a_node_returns_its_state_tables() {
    let scenario = netsplit_labs::presets::named("raft-partition").unwrap().document().text();
    let mut session = Session::new();
    session.receive(run_request(7, &scenario, 1, 0.0));
    while session.work(100_000).is_none() {}
    session.receive(Message::Query(7, RunQuery::Inspect { at: 7.5, node: 0 }));
    let Some(Response::Inspected { run, node, state_tables, .. }) = session.work(1) else {
        panic!("it was asked about the last run");
    };
    assert_eq!((run, node, state_tables.len()), (7, 0, 1));
    assert_eq!(state_tables[0].rows.len(), 6, "indices and five replicas");
}

#[test]
fn the_figure_of_a_run_comes_ahead_of_its_result() {
    let mut session = Session::new();
    let run_request = |run, figure| {
        Message::Run(RunRequest {
            run,
            scenario: first_scenario(),
            seed: 1,
            view: view(15.0, figure),
        })
    };
    session.receive(run_request(1, ""));
    assert!(matches!(next_response(&mut session), Response::Ran { .. }));
    session.receive(Message::Query(1, RunQuery::Figure(view(15.0, "queue:app"))));
    let Response::Figure { figure, .. } = next_response(&mut session) else {
        panic!("a figure was requested");
    };
    assert!(figure.is_some());
    session.receive(run_request(2, "queue:app"));
    let first_response = next_response(&mut session);
    assert!(
        matches!(first_response, Response::Figure { run: 2, figure: same, .. } if same == figure)
    );
    assert!(!session.is_idle());
    assert!(matches!(next_response(&mut session), Response::Ran { run: 2, .. }));
    assert!(session.is_idle());
}
