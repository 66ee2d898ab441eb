//! Tests of the result cache, prefetching and early frames.

use netsplit_base::panel::LogFilter;
use netsplit_formats::run_export::Format;

use super::*;

const CURSOR_SECS: f64 = 10.0;

fn set_rate(rate: &str) -> EditCommand {
    EditCommand::Set("rate".to_owned(), rate.to_owned())
}

fn hint(rates: &[&str]) -> Prefetch {
    Prefetch {
        view: view(CURSOR_SECS, ""),
        run: Some((first_scenario(), 1)),
        changes: rates.iter().copied().map(set_rate).collect(),
        ..Prefetch::default()
    }
}

/// Runs the session until no request is pending, and returns its replies.
fn drain_replies(session: &mut Session) -> Vec<Response> {
    let mut received = Vec::new();
    while session.is_awaited() {
        received.extend(session.work(1000));
    }
    received
}

/// Moves the slider and requests the run, as the page does.
fn move_slider(session: &mut Session, run: u32, rate: &str) {
    session.receive(edit_request(set_rate(rate)));
    let Response::Amended(EditResult::Changed(design)) = next_response(session) else {
        panic!("the rate is valid");
    };
    session.receive(run_request(run, design.text(), 1, CURSOR_SECS));
}

/// Moves a slider, queries the run and returns all replies. They are formatted as text for comparison, because charts contain NaN.
fn transcript(session: &mut Session) -> String {
    move_slider(session, 1, "20/s");
    let mut received = drain_replies(session);
    let run = 1;
    let at = 12.0;
    let forward = true;
    for request in [
        Message::Query(run, RunQuery::Frames(vec![at])),
        Message::Query(run, RunQuery::Step { at, forward }),
        Message::Query(run, RunQuery::Inspect { at, node: 2 }),
        Message::Query(run, RunQuery::Log { at, lines: 20, filter: LogFilter::default() }),
        Message::Query(run, RunQuery::Figure(view(at, "queue:app"))),
        Message::Query(run, RunQuery::Write(Format::Edn)),
        breakdown_request(run),
    ] {
        session.receive(request);
    }
    received.extend(drain_replies(session));
    assert_eq!(received.len(), 8);
    format!("{received:?}")
}

#[test]
fn a_prefetched_run_answers_like_a_fresh_one() {
    let fresh_transcript = transcript(&mut Session::new());
    let mut session = Session::new();
    session.receive(Message::Prefetch(hint(&["invalid", "20/s", "25/s", "20/s"])));
    run_until_idle(&mut session);
    assert_eq!(transcript(&mut session), fresh_transcript);
    let expected = Counters { hits: 1, misses: 0, prefetched: 2 };
    assert_eq!(session.counters(), expected);
    assert_eq!(session.store.effort().simulations, 2, "the hit has its recording");
}

#[test]
fn a_request_takes_over_or_interrupts_prefetching() {
    let fresh_transcript = transcript(&mut Session::new());
    for rate in ["20/s", "25/s"] {
        let mut session = Session::new();
        session.receive(Message::Prefetch(hint(&[rate])));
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
        session.receive(Message::Prefetch(Prefetch {
            expects_move: true,
            ..hint(&["1/s", "2/s", "3/s", "4/s", "20/s"])
        }));
        run_until_idle(&mut session);
        session
    };
    assert_eq!(transcript(&mut dragging_session()), transcript(&mut Session::new()));
    let mut session = dragging_session();
    move_slider(&mut session, 1, "20/s");
    drain_replies(&mut session);
    assert!(session.is_idle());
    session.receive(Message::Prefetch(hint(&[])));
    assert!(!session.is_idle());
}

#[test]
fn an_empty_hint_stops_prefetching() {
    let mut session = Session::new();
    session.receive(Message::Prefetch(hint(&["20/s", "25/s"])));
    session.work(100);
    assert!(!session.is_idle() && !session.is_awaited());
    session.receive(Message::Prefetch(Prefetch::default()));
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
        session.receive(Message::Prefetch(Prefetch { wants_early_frame, ..Prefetch::default() }));
        move_slider(&mut session, 1, "500/s");
        drain_replies(&mut session)
    });
    assert_eq!(format!("{:?}", &with_early_frame[1..]), format!("{normal_replies:?}"));
    let (Response::EarlyFrame(early_frame), Response::Ran { summary, frame, .. }) =
        (&with_early_frame[0], &with_early_frame[1])
    else {
        panic!("expected an early frame and a result");
    };
    assert_eq!((&early_frame.topology, &early_frame.frame), (&summary.topology, frame));
}
