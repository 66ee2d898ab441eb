//! Tests of the text editor's drafts, and of when a design is saved.

use super::*;
use crate::store::Ownership;

fn edit_source(text: &str) -> Action {
    Action::Write(text.to_owned(), Ok(text.to_owned()))
}

#[test]
fn an_error_keeps_the_last_valid_text() {
    let valid_text = format!("// Mine\n{}", start_lab().design().text());
    let state = start_lab()
        .after(edit_source(&valid_text))
        .after(edit_source("{"))
        .after(edit_source("{{"));
    assert_eq!(SavedContent::of(&state).json()["text"], valid_text);
    assert_eq!(
        SavedContent::of(&state.after(Action::Undo)).text(),
        Some((valid_text.as_str(), false))
    );
}

#[test]
fn an_invalid_draft_survives_leaving_the_editor_sliders_and_undo() {
    let state = start_lab()
        .post(edit_source("{"))
        .after(Action::EndGesture)
        .after(set_control("rate", "20/s", false));
    assert_eq!(SavedContent::of(&state).text(), Some(("{", true)));
    assert!(state.is_stale() && !state.settings.is_changed() && state.errors.problems().len() == 1);
    let after_undo = state.after(Action::Undo);
    assert!(SavedContent::of(&after_undo).text().is_none() && !after_undo.is_stale());
    let state = after_undo.after(Action::Redo);
    assert_eq!(SavedContent::of(&state).text(), Some(("{", true)));
    let fixed_text = format!("// Mine\n{}", state.design().text().replace("150/s", "20/s"));
    let state = state.after(edit_source(&fixed_text)).after(Action::EndGesture);
    assert_eq!(SavedContent::of(&state).text(), Some((fixed_text.as_str(), false)));
    assert!(control_text(&state, "rate") == "20/s" && state.errors.problems().is_empty());
}

#[test]
fn the_latest_text_is_saved_before_the_worker_has_checked_it() {
    let syntax_error = Action::Write("v: [".to_owned(), Err("line 1".to_owned()));
    let state = start_lab().post(edit_source("{")).post(edit_source("{}")).post(syntax_error);
    assert!(
        SavedContent::of(&state).is_stored() && SavedContent::of(&state).json()["draft"] == "v: ["
    );
    assert_eq!(state.process_requests().issues().to_string(), "line 1");
}

#[test]
fn a_lab_is_saved_only_after_an_edit_in_the_workspace() {
    let state = start_lab().after(set_control("rate", "20/s", false)).after(Action::Editor(true));
    assert!(!SavedContent::of(&state).is_stored());
    assert!(SavedContent::of(&state.after(set_control("rate", "30/s", false))).is_stored());
}

#[test]
fn a_refused_file_does_not_become_the_text_of_the_open_design() {
    let name = String::new();
    let text = "{}".to_owned();
    let ownership = Ownership { text: Some(text.clone()), ..Ownership::default() };
    let open = Action::Open(Source::File { name, text }, HistoryMode::Push);
    assert!(
        !SavedContent::of(&start_lab().post(open).after(Action::SetOwnership(ownership)))
            .is_stored()
    );
}
