//! A page of an introduction is shown only with the run and the time that it describes.

use super::*;
use crate::store::target::Target;
use crate::store::{Environment, Preferences};

fn simple(query: &str) -> Rc<State> {
    let environment = Environment {
        preferences: Preferences {
            simple: true,
            ..Preferences::default()
        },
        ..Environment::default()
    };
    Rc::new(State::start(
        &Opened::of(&Link::open(query, "")).unwrap(),
        environment,
    ))
    .process_requests()
}

#[test]
fn only_a_plain_link_opens_the_introduction() {
    assert_eq!(simple("lab=quorum").playback.page(), Some(0));
    for other in [
        "r=3",
        "seed=2",
        "step=1",
        "t=9s",
        "embed=1",
        "figure=diagram",
        "tab=log",
    ] {
        assert_eq!(
            simple(&format!("lab=quorum&{other}")).playback.page(),
            None,
            "{other}"
        );
    }
}

#[test]
fn the_page_follows_the_cursor_and_survives_a_link() {
    let state = simple("lab=quorum");
    let still = state.introduction()[2].1.still;
    let state = state.after(Action::Play(false)).after(Action::Seek(still));
    assert_eq!(state.playback.page(), Some(2));
    assert_eq!(simple(&address(&state)).playback.page(), Some(2));
}

#[test]
fn another_run_or_time_ends_the_introduction() {
    let crash = json!({ "fault": "crash", "target": "db/1" }).to_string();
    let skip = Action::Introduce(simple("lab=quorum").introduction().len());
    for action in [
        skip,
        set("r", "3", true),
        Action::Seed(2),
        Action::Seek(9.0),
        Action::InjectFault(crash),
        Action::Explore(true),
    ] {
        let state = simple("lab=quorum").after(action);
        assert_eq!(
            (state.playback.page(), state.settings.try_index()),
            (None, None)
        );
    }
}

#[test]
fn a_click_step_waits_on_the_page_and_in_an_embed() {
    for lab in [
        "raft-election",
        "quorum",
        "saga-orchestration",
        "two-phase-commit",
    ] {
        for view in ["", "&embed=1"] {
            let state = simple(&format!("lab={lab}{view}"));
            let (last, faults) = (
                Step::Try(state.outline().tries.len() as u32 - 1),
                state.design().faults,
            );
            let state = state.after(Action::Approach(last));
            assert!(
                matches!(state.target(), Some(Target::Part(_))),
                "{lab}{view}"
            );
            let done = state.after(Action::Step(last));
            assert_eq!((done.target(), done.design().faults), (None, faults + 1));
            assert!(
                simple(&address(&done)).settings.has_step_settings(),
                "{lab}"
            );
        }
    }
}
