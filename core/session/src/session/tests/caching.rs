//! Tests of the result cache, prefetching and early frames.

use netsplit_base::panel::LogFilter;
use netsplit_formats::run_export::Format;
use netsplit_model::presets;

use super::*;

const CURSOR_SECS: f64 = 10.0;

fn lab_text() -> String {
    presets::first().document().text()
}

fn set_rate(rate: &str) -> EditCommand {
    EditCommand::Set("rate".to_owned(), rate.to_owned())
}

fn hint(rates: &[&str]) -> Hint {
    Hint {
        at: CURSOR_SECS,
        scenario: lab_text(),
        seed: 1,
        changes: rates.iter().copied().map(set_rate).collect(),
        ..Hint::default()
    }
}

/// Runs the session until no request is pending, and returns its replies.
fn drain_replies(session: &mut Session) -> Vec<Reply> {
    let mut received = Vec::new();
    while session.is_awaited() {
        received.extend(session.work(1000));
    }
    received
}

/// Moves the slider and requests the run, as the page does.
fn move_slider(session: &mut Session, run: u32, rate: &str) {
    session.ask(Request::Read(ScenarioRequest::Amend {
        intention: set_rate(rate),
        scenario: lab_text(),
        original: lab_text(),
        seed: 1,
    }));
    let Response::Amended(EditResult::Changed(design)) = next_response(session) else {
        panic!("the rate is valid");
    };
    session.ask(Request::Run { run, scenario: design.text().to_owned(), seed: 1, at: CURSOR_SECS });
}

/// Moves a slider, queries the run and returns all replies. They are formatted as text for comparison, because charts contain NaN.
fn transcript(session: &mut Session) -> String {
    move_slider(session, 1, "20/s");
    let mut received = drain_replies(session);
    let run = 1;
    let at = 12.0;
    let forward = true;
    for request in [
        Request::Frames { run, at: vec![at] },
        Request::Step { run, at, forward },
        Request::Inspect { run, at, node: 2 },
        Request::Log { run, at, lines: 20, sought: LogFilter::default() },
        Request::Figure { run, at, id: "queue:app".to_owned() },
        Request::Write { run, format: Format::Edn },
        breakdown_request(run),
    ] {
        session.ask(request);
    }
    received.extend(drain_replies(session));
    assert_eq!(received.len(), 8);
    format!("{received:?}")
}

#[test]
fn a_prefetched_run_answers_like_a_fresh_one() {
    let fresh_transcript = transcript(&mut Session::new());
    let mut session = Session::new();
    session.hint(hint(&["invalid", "20/s", "25/s", "20/s"]));
    run_until_idle(&mut session);
    assert_eq!(transcript(&mut session), fresh_transcript);
    let expected = Counters { hits: 1, misses: 0, prefetched: 2 };
    assert_eq!(session.counters(), expected);
    assert_eq!(session.store.simulation_count(), 2, "the hit has its recording");
}

#[test]
fn a_request_takes_over_or_interrupts_prefetching() {
    let fresh_transcript = transcript(&mut Session::new());
    for rate in ["20/s", "25/s"] {
        let mut session = Session::new();
        session.hint(hint(&[rate]));
        for _ in 0..3 {
            session.work(100);
        }
        assert_eq!(transcript(&mut session), fresh_transcript);
        assert_eq!(session.counters().prefetched, 0);
        assert_eq!(session.is_idle(), rate == "20/s");
    }
}

#[test]
fn a_moving_slider_gets_recordings_only_on_request() {
    let dragging_session = || {
        let mut session = Session::new();
        // Only the likeliest positions keep their recordings.
        session.hint(Hint { expects_move: true, ..hint(&["1/s", "2/s", "3/s", "4/s", "20/s"]) });
        run_until_idle(&mut session);
        session
    };
    assert_eq!(transcript(&mut dragging_session()), transcript(&mut Session::new()));
    let mut session = dragging_session();
    move_slider(&mut session, 1, "20/s");
    drain_replies(&mut session);
    assert!(session.is_idle());
    session.hint(hint(&[]));
    assert!(!session.is_idle());
}

#[test]
fn an_empty_hint_stops_prefetching() {
    let mut session = Session::new();
    session.hint(hint(&["20/s", "25/s"]));
    session.work(100);
    assert!(!session.is_idle() && !session.is_awaited());
    session.hint(Hint::default());
    assert!(session.is_idle());
}

#[test]
fn a_run_that_the_clock_truncated_is_not_reused() {
    let mut session = Session::new();
    move_slider(&mut session, 1, "20/s");
    session.work(100);
    session.cut_short();
    drain_replies(&mut session);
    assert_eq!(transcript(&mut session), transcript(&mut Session::new()));
}

#[test]
fn an_early_frame_equals_the_final_frame_and_changes_no_result() {
    let [with_early_frame, normal_replies] = [true, false].map(|wants_early_frame| {
        let mut session = Session::new();
        session.hint(Hint { wants_early_frame, ..Hint::default() });
        move_slider(&mut session, 1, "500/s");
        drain_replies(&mut session)
    });
    assert_eq!(format!("{:?}", &with_early_frame[1..]), format!("{normal_replies:?}"));
    let (Response::EarlyFrame(early_frame), Response::Ran { summary, frame, .. }) =
        (&with_early_frame[0].answer, &with_early_frame[1].answer)
    else {
        panic!("expected an early frame and a result");
    };
    assert_eq!((&early_frame.topology, &early_frame.frame), (&summary.topology, frame));
}
