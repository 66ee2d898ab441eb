//! Tests that the page stays with the reader's fault: in its headline, its loop, another seed, and undo.

use netsplit_replay::figures::drawing::{self, Drawing};
use netsplit_replay::figures::message;
use netsplit_replay::replay::Replay;
use netsplit_scenario::runner;
use netsplit_session::message_fault::MessageTiming;

use super::*;
use crate::store::Intervention;
use crate::ui::shared::Shared;

fn drawing_of(state: &State) -> Drawing {
    let run = runner::run(&document_of(state.design()), state.seed()).unwrap();
    let query = state.figure_query("transaction:transfer");
    let at = netsplit_base::time::Instant::from_secs(state.playback.cursor());
    let figure = Replay::new(run.plan, run.recording).figure_for(&query, at).unwrap();
    drawing::of(&figure).clone()
}

/// Loses the first message of the drawn transaction.
fn lose_first_message(state: Rc<State>) -> Rc<State> {
    let drawing = drawing_of(&state);
    let message = &drawing.messages[0];
    let processes = &state.runs.summary().unwrap().topology.processes;
    let [from, to] = message.ends.map(|end| processes[end as usize].name.clone());
    let lasts = message.loss().1.to_string();
    let loss =
        json!({ "fault": "cut", "lasts": lasts, "from": [from], "to": [to], "one_way": true });
    settle(state.after(Action::Intervene(Intervention {
        edit: MessageTiming::Loss.aim(loss, message, &drawing),
        cursor: message.stop().as_secs(),
        request_to_trace: None,
    })))
}

#[test]
fn a_paused_figure_stays_on_the_lost_message_and_the_headline_names_it() {
    let acted = lose_first_message(visit("lab=two-phase-commit&workload.others.rate=0.001/s&t=1s"));
    let dragged = settle(Rc::clone(&acted).after(set_control("global.latency", "7ms", false)));
    let reseeded = settle(Rc::clone(&dragged).after(Action::Seed(2)));
    let reopened = visit(&address_bar_link(&reseeded));
    assert_ne!(dragged.playback.cursor(), acted.playback.cursor());
    assert_ne!(reseeded.playback.cursor(), dragged.playback.cursor());
    for state in [acted, dragged, reseeded, reopened] {
        let message = drawing_of(&state).messages.swap_remove(0);
        assert_eq!(message.delivery, message::Delivery::Lost, "{}", address_bar_link(&state));
        assert_eq!(message.stop().as_secs(), state.playback.cursor());
        let [from, to] = &message.labels;
        assert_eq!(state.action_label(), Some(format!("Message from {from} to {to} lost")));
    }
}

#[test]
fn a_fault_stays_on_its_page_and_undo_restores_the_caption() {
    let before = visit("lab=two-phase-commit&intro=2");
    let screen = |state: &State| {
        let playback = &state.playback;
        let is_compared = state.comparison.reference_run().is_some();
        (written(state).map(str::to_owned), playback.cursor(), playback.clip().range, is_compared)
    };
    let acted = lose_first_message(Rc::clone(&before));
    assert_eq!((acted.settings.page_index(), written(&acted)), (Some(1), None));
    let undone = settle(acted.after(Action::Undo));
    assert_eq!(screen(&undone), screen(&before));
    assert!(settle(undone.after(Action::Redo)).action_label().is_some());
}

#[test]
fn undo_restores_the_earlier_comparison() {
    let opened = visit("lab=two-phase-commit&t=1s");
    let dragged = settle(Rc::clone(&opened).after(set_control("global.latency", "7ms", false)));
    let undone = settle(lose_first_message(dragged).after(Action::Undo));
    assert_eq!(*undone.comparison.reference_run().unwrap().design, **opened.design());
}

#[test]
fn playback_restarts_before_a_scripted_fault() {
    let crash = json!({ "fault": "crash", "target": "app/2", "lasts": "1s" }).to_string();
    let state =
        settle(visit("lab=start").after(Action::Seek(2.0)).after(Action::InjectFault(crash)));
    let play_to = |state: Rc<State>, at: f64| {
        let seeks = state.playback.seek_count();
        state.after(Action::Tick(Shared::new(Frame { at, ..Frame::default() }), seeks))
    };
    let recovered = play_to(state, 11.9);
    assert_eq!(recovered.playback.cursor(), 11.9);
    assert!(play_to(recovered, 12.1).playback.cursor() <= 2.0);
}

#[test]
fn the_example_outlasts_a_drag_and_a_link_but_not_the_seed() {
    let opened = settle(visit("lab=two-phase-commit").after(Action::Introduce(99)));
    let still = opened.playback.clip().still;
    let paused = opened.after(Action::Play(false)).after(Action::Seek(still));
    let slow = settle(Rc::clone(&paused).after(set_control("global.latency", "1ms", false)));
    let linked = visit(&address_bar_link(&slow));
    assert_ne!(drawing_of(&slow).ticks, drawing_of(&paused).ticks);
    assert_eq!(drawing_of(&slow).focus, drawing_of(&paused).focus);
    assert_eq!(drawing_of(&linked), drawing_of(&slow));
    let busier = settle(slow.after(set_control("global.load", "1.5", false)));
    assert_ne!(drawing_of(&busier).focus, drawing_of(&paused).focus);
    let back = settle(settle(busier.after(Action::Undo)).after(Action::Undo));
    assert_eq!(drawing_of(&back), drawing_of(&paused));
    assert_eq!(settle(back.after(Action::Seed(2))).linked_view().subject.example(), None);
}
