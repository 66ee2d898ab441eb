//! Tests of the time range of the evidence tabs.

use super::*;

fn operations_received(from: f64, to: f64) -> Action {
    let operations = Operations { from, to, ..Operations::default() };
    Action::Received(Box::new(Response::Operations { run: 1, operations }))
}

/// A state with the Operations tab open from 9.5 s to 10.5 s.
fn with_operations() -> Rc<State> {
    let state = start_lab().after(run_result(1, 10.0)).after(Action::Seek(10.0));
    let state = state.after(Action::Tab(Tab::Operations));
    assert_eq!(state.panel.evidence().window, Window::Around(10.0));
    state.after(operations_received(9.5, 10.5))
}

#[test]
fn zoom_centres_on_the_cursor_and_stays_within_the_run() {
    let state = with_operations().after(Action::Evidence(EvidenceAction::Zoom(0.5, None)));
    assert_eq!(state.panel.time_range(), Some((9.75, 10.25)));
    let state = state.after(Action::Evidence(EvidenceAction::Zoom(1e9, None)));
    assert_eq!(state.panel.time_range(), Some((0.0, 30.0)));
    let state = state.after(Action::Evidence(EvidenceAction::Between(-1.0, 1.0)));
    assert_eq!(state.panel.time_range(), Some((0.0, 2.0)));
    let state = state.after(Action::Evidence(EvidenceAction::Pan(100.0)));
    assert_eq!(state.panel.time_range(), Some((28.0, 30.0)));
}

#[test]
fn the_time_range_follows_the_cursor() {
    let state = with_operations().after(Action::Seek(10.2));
    assert_eq!(state.panel.time_range(), Some((9.5, 10.5)));
    let state = state.after(Action::Seek(20.0));
    assert_eq!(state.panel.time_range(), Some((19.5, 20.5)));
}

#[test]
fn evidence_moves_the_cursor_and_opens_the_view_that_shows_it() {
    let evidence = |requests: &[u32], processes: &[u32]| OpenVerdict {
        key: "linearizable".to_owned(),
        evidence: Some(Evidence {
            at: 12.0,
            requests: requests.to_vec(),
            processes: processes.to_vec(),
            says: String::new(),
        }),
    };
    let open_verdict = |proof| {
        start_lab()
            .after(run_result(1, 10.0))
            .after(Action::Evidence(EvidenceAction::Verdict(Some(proof))))
    };
    let state = open_verdict(evidence(&[3, 4], &[]));
    assert_eq!((state.playback.cursor(), state.panel.tab()), (12.0, Tab::Operations));
    assert_eq!(state.panel.evidence().window, Window::Of(vec![3, 4]));
    assert_eq!(state.panel.evidence().wanted_operations().marked, [3, 4]);
    let state = state.after(Action::Evidence(EvidenceAction::Request(Some(3))));
    let state = state.after(Action::Deselect);
    assert!(state.panel.evidence().request.is_none() && state.panel.evidence().proof.is_some());
    let state = state.after(Action::Deselect);
    assert!(state.panel.evidence().proof.is_none());
    let state = open_verdict(evidence(&[], &[]));
    assert_eq!((state.playback.cursor(), state.panel.tab()), (12.0, Tab::Charts));
}
