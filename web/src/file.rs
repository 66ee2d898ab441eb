//! Scenario files: opened from the disk or dropped on the page.

use js_sys::futures::spawn_local;
use netsplit_core::formats::Format;
use netsplit_core::scenario::LONGEST;
use netsplit_core::session::Source;
use web_sys::{Blob, File};
use yew::UseReducerDispatcher;

use crate::browser;
use crate::state::{Action, Manner, State};

/// Opens a file; what is wrong with it is said, and what was open stays.
pub fn open(file: &File, dispatch: UseReducerDispatcher<State>) {
    let (name, blob): (String, &Blob) = (file.name(), file);
    // One that is too large is not read at all: it might not fit into the memory.
    let bytes = blob.size();
    if bytes > LONGEST as f64 {
        let problem =
            format!("{name}: expected a file of at most {LONGEST} bytes, found {bytes} bytes");
        dispatch.dispatch(Action::Show(None));
        return dispatch.dispatch(Action::Problem(problem));
    }
    let reading = blob.text();
    spawn_local(async move {
        let text = reading.await.ok().and_then(|text| text.as_string());
        show(&name, &text.unwrap_or_default(), &dispatch);
    });
}

/// Opens the text of a scenario in the same way.
pub fn show(name: &str, text: &str, dispatch: &UseReducerDispatcher<State>) {
    let (name, text) = (name.to_owned(), text.to_owned());
    dispatch.dispatch(Action::Open(Source::File { name, text }, Manner::Own));
}

/// Saves a run that was written in a format, or says why there is nothing to save.
pub fn written(
    format: Format,
    text: Result<String, String>,
    dispatch: &UseReducerDispatcher<State>,
) {
    match text {
        Ok(text) => browser::save(&format!("run.{}", format.extension()), "text/plain", &text),
        Err(problem) => dispatch.dispatch(Action::Problem(problem)),
    }
}
