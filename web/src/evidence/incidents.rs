//! Measures the cost of an incident in a worker of its own, which any change ends.

use gloo_timers::callback::Timeout;
use yew::prelude::*;

use crate::store::{Action, DEBOUNCE_MS, StateHandle};
use crate::workers::reader::{self, queries::IncidentCost};

#[hook]
pub(crate) fn use_incident_costs(state: &StateHandle) {
    let worker = use_mut_ref(|| None);
    use_memo(state.unmeasured_incident(), |run| {
        worker.take();
        let (summary, (design, seed)) = run.clone()?;
        let query = IncidentCost { scenario: design.json(), seed };
        let dispatch = state.dispatcher();
        let deliver = move |metrics| dispatch.dispatch(Action::Incident(summary.clone(), metrics));
        Some(Timeout::new(DEBOUNCE_MS, move || {
            worker.replace(Some(reader::ask_separately(query, deliver)));
        }))
    });
}
