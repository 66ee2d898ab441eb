//! Links along the learning paths.

use js_sys::futures::spawn_local;
use netsplit_labs::link::DEFAULT_LAB;
use netsplit_labs::presets::{LearningPath, learning_paths};
use netsplit_session::session::simple_view::SUBJECTS;
use yew::prelude::*;

use super::{loading, progress};
use crate::browser::address;
use crate::store::{Action, Dialog, Dispatch, HistoryMode};

/// The path that contains a lab, and the lab's index on it.
fn locate_lab(lab: &str) -> Option<(&'static LearningPath, usize)> {
    learning_paths().iter().find_map(|path| {
        let index = path.labs.iter().position(|id| *id == lab)?;
        Some((path, index))
    })
}

/// A click handler that opens a lab where the reader has left it, without reloading the page. Clicks with a modifier key are left to the browser.
pub(crate) fn open_lab_on_click(id: &str, dispatch: &Dispatch) -> Callback<MouseEvent> {
    let (id, dispatch) = (id.to_owned(), dispatch.clone());
    Callback::from(move |event: MouseEvent| {
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            spawn_local(open_lab(id.clone(), dispatch.clone()));
        }
    })
}

async fn open_lab(id: String, dispatch: Dispatch) {
    let step = progress::last_step(&id);
    let query = format!("lab={id}{}", if step.is_some() { "&intro=0" } else { "" });
    loading::open_link(query, String::new(), HistoryMode::Push, &dispatch).await;
    if let Some(step) = step.filter(|_| dispatch.latest().edits.is_opening()) {
        dispatch.dispatch(Action::ContinueAt(step));
    }
}

pub(super) fn lab_url(id: &str) -> String {
    format!("{}?lab={id}", address::base())
}

/// The home page's links to the main subjects.
pub(crate) fn subject_links(dispatch: &Dispatch) -> Html {
    let link = |(name, id): (&str, &str)| html! { <a href={lab_url(id)} onclick={open_lab_on_click(id, dispatch)}>{ name }</a> };
    html! { <nav class="subjects" aria-label="Subjects">{ for SUBJECTS.map(link) }</nav> }
}

/// The position of a lab on its path, with a link to each lab of the path.
pub(crate) fn navigation(lab: &str, dispatch: &Dispatch) -> Option<Html> {
    let (path, current_index) = locate_lab(lab)?;
    let link = |(index, id): (usize, &&str)| {
        let name = format!("Lab {} of {}", index + 1, path.labs.len());
        numbered_link((index, id), current_index, &name, "completed", dispatch)
    };
    Some(html! {
        <nav class="path" aria-label="Learning path">
            <b>{ path.title }</b>
            { for path.labs.iter().enumerate().map(link) }
        </nav>
    })
}

/// The link after a lab's last step: the path's next lab or first challenge, or else the gallery. The first lab leads to the first path.
pub(crate) fn continue_link(lab: &str, dispatch: &Dispatch) -> Html {
    let next_lab = match locate_lab(lab) {
        Some((path, index)) => path.labs.get(index + 1),
        None => learning_paths()[0].labs.first().filter(|_| lab == DEFAULT_LAB),
    };
    let challenge = || Some((locate_lab(lab)?.0.challenges.first()?.0, "Challenge"));
    if let Some((id, label)) = next_lab.map(|id| (*id, "Next lab")).or_else(challenge) {
        return html! { <a class="onward" href={lab_url(id)} onclick={open_lab_on_click(id, dispatch)}>{ label }</a> };
    }
    let onclick = dispatch.callback(|_| Action::ShowDialog(Some(Dialog::Labs)));
    html! { <button type="button" class="onward" aria-haspopup="dialog" {onclick}>{ "More labs" }</button> }
}

/// The link to one lab of a numbered list. `done_word` follows its name once the reader has completed it.
pub(super) fn numbered_link(
    (index, id): (usize, &str),
    current_index: usize,
    name: &str,
    done_word: &str,
    dispatch: &Dispatch,
) -> Html {
    let is_complete = progress::is_complete(id);
    let label = if is_complete { format!("{name}, {done_word}") } else { name.to_owned() };
    html! {
        <a href={lab_url(id)} class={is_complete.then_some("done")} title={label.clone()} aria-label={label}
            aria-current={(index == current_index).then_some("page")} onclick={open_lab_on_click(id, dispatch)}>{ index + 1 }</a>
    }
}
