//! The user's text, and which designs are saved.

use super::*;
use crate::store::Ownership;

fn write(text: &str) -> Action {
    Action::Write(text.to_owned(), Ok(text.to_owned()))
}

#[test]
fn an_error_keeps_the_last_valid_text() {
    let valid = format!("// Mine\n{}", opened().design().text());
    let state = opened()
        .after(write(&valid))
        .after(write("{"))
        .after(write("{{"));
    assert_eq!(state.content()["text"], valid);
    assert_eq!(
        state.after(Action::Undo).source(),
        Some((valid.as_str(), false))
    );
}

#[test]
fn an_invalid_draft_survives_leaving_the_editor_sliders_and_undo() {
    let state = opened()
        .reduce(write("{"))
        .after(Action::EndGesture)
        .after(set("rate", "20/s", false));
    assert_eq!(state.source(), Some(("{", true)));
    assert!(state.is_stale() && !state.settings.is_changed() && state.errors.problems().len() == 1);
    let undone = state.after(Action::Undo);
    assert!(undone.source().is_none() && !undone.is_stale());
    let state = undone.after(Action::Redo);
    assert_eq!(state.source(), Some(("{", true)));
    let fixed = format!(
        "// Mine\n{}",
        state.design().text().replace("150/s", "20/s")
    );
    let state = state.after(write(&fixed)).after(Action::EndGesture);
    assert_eq!(state.source(), Some((fixed.as_str(), false)));
    assert!(value(&state, "rate") == "20/s" && state.errors.problems().is_empty());
}

#[test]
fn the_latest_text_is_saved_before_the_worker_has_checked_it() {
    let syntax_error = Action::Write("v: [".to_owned(), Err("line 1".to_owned()));
    let state = opened()
        .reduce(write("{"))
        .reduce(write("{}"))
        .reduce(syntax_error);
    assert!(state.is_user_design() && state.content()["draft"] == "v: [");
    assert_eq!(state.process_requests().issues().to_string(), "line 1");
}

#[test]
fn a_lab_is_saved_only_after_an_edit_in_the_workspace() {
    let state = opened()
        .after(set("rate", "20/s", false))
        .after(Action::Editor(true));
    assert!(!state.is_user_design());
    assert!(state.after(set("rate", "30/s", false)).is_user_design());
}

#[test]
fn a_refused_file_does_not_become_the_text_of_the_open_design() {
    let (name, text) = (String::new(), "{}".to_owned());
    let ownership = Ownership {
        text: Some(text.clone()),
        ..Ownership::default()
    };
    let open = Action::Open(Source::File { name, text }, HistoryMode::Push);
    assert!(
        !opened()
            .reduce(open)
            .after(Action::SetOwnership(ownership))
            .is_user_design()
    );
}
