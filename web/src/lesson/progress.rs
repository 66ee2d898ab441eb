//! Remembers the reader's place in each lab, and the completed labs, in local storage.

use netsplit_base::collections::SortedMap;

use serde::{Deserialize, Serialize};
use yew::prelude::*;

use crate::browser;
use crate::store::State;

/// Its value lists ids, separated by spaces.
const COMPLETED_KEY: &str = "netsplit.completed";

/// Its value maps the id of each unfinished lab to its [`Place`], as JSON.
const PLACES_KEY: &str = "netsplit.places";

/// The reader's place in a lab.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
struct Place {
    /// The index of the step that was open last.
    step: u32,
    /// The indices of the steps whose change the reader has made.
    done: Vec<u32>,
}

/// A step on screen.
#[derive(Clone, Copy, PartialEq)]
struct Visit {
    step: u32,
    is_done: bool,
    step_count: u32,
}

impl Place {
    /// The place after a visit; `None` once every step is done.
    fn after(mut self, visit: Visit) -> Option<Self> {
        self.step = visit.step;
        if visit.is_done && !self.done.contains(&visit.step) {
            self.done.push(visit.step);
        }
        (0..visit.step_count).any(|step| !self.done.contains(&step)).then_some(self)
    }
}

fn read(key: &str) -> String {
    browser::storage().and_then(|storage| storage.get_item(key).ok()?).unwrap_or_default()
}

/// Does nothing if local storage is unavailable.
fn write(key: &str, value: &str) {
    browser::storage().inspect(|storage| drop(storage.set_item(key, value)));
}

fn places() -> SortedMap<String, Place> {
    serde_json::from_str(&read(PLACES_KEY)).unwrap_or_default()
}

pub(crate) fn is_complete(id: &str) -> bool {
    read(COMPLETED_KEY).split(' ').any(|completed| completed == id)
}

/// Records a lab or challenge as completed.
pub(crate) fn mark_complete(id: &str) {
    if !is_complete(id) {
        write(COMPLETED_KEY, format!("{} {id}", read(COMPLETED_KEY)).trim());
    }
}

/// The index of the step at which the reader has left an unfinished lab.
pub(crate) fn last_step(lab: &str) -> Option<u32> {
    places().get(lab).map(|place| place.step)
}

/// The indices of the steps whose change the reader has made, in a lab with this many steps.
pub(crate) fn done_steps(lab: &str, step_count: usize) -> Vec<u32> {
    if is_complete(lab) {
        (0..step_count as u32).collect()
    } else {
        places().remove(lab).unwrap_or_default().done
    }
}

/// Records the step on screen. This happens during rendering, so that the learning path shows a completion in the same render.
#[hook]
pub(crate) fn use_progress(state: &State) {
    let lab = state.settings.lab().filter(|_| !state.view.is_embed);
    let visit = state.settings.step_index().map(|step| Visit {
        step,
        is_done: !state.place().awaits_target_change(),
        step_count: state.settings.original().outline.tries.len() as u32,
    });
    use_memo(lab.map(str::to_owned).zip(visit), |entry| {
        let Some((lab, visit)) = entry.as_ref().filter(|(lab, _)| !is_complete(lab)) else {
            return;
        };
        let mut places = places();
        match places.remove(lab).unwrap_or_default().after(*visit) {
            Some(place) => drop(places.insert(lab.clone(), place)),
            None => mark_complete(lab),
        }
        write(PLACES_KEY, &serde_json::to_string(&places).unwrap_or_default());
    });
}

/// Renders a check mark if the lab or challenge is completed.
pub(crate) fn completion_mark(id: &str) -> Html {
    html! { if is_complete(id) { <i class="completed" role="img" aria-label="completed" /> } }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_is_complete_once_every_step_is_done() {
        let visit = |step, is_done| Visit { step, is_done, step_count: 3 };
        let visits = [visit(2, true), visit(0, true), visit(1, false)];
        let place = visits.into_iter().try_fold(Place::default(), Place::after).unwrap();
        assert_eq!(place, Place { step: 1, done: vec![2, 0] });
        assert_eq!(place.after(visit(1, true)), None);
    }
}
