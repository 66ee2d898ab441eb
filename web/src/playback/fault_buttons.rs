//! The buttons that inject a fault into a node, process or connection at the cursor.

use netsplit_session::session::Design;
use yew::prelude::*;

use crate::store::Action;
use crate::workers::reader::queries::{FaultOption, FaultOptions};

/// The label and scenario value of each fault duration.
const DURATIONS: [(&str, Option<&str>); 4] =
    [("1 s", Some("1s")), ("5 s", Some("5s")), ("20 s", Some("20s")), ("until end", None)];

pub(crate) const DEFAULT_DURATION_INDEX: usize = 1;

/// The scenario value of the duration with this index; `None` is the rest of the run.
pub(super) fn duration_value(index: usize) -> Option<&'static str> {
    DURATIONS[index].1
}

/// The query for the faults that can be injected into a node, process or connection.
pub(crate) fn options_query(part: &str, design: &Design) -> FaultOptions {
    FaultOptions {
        part: part.to_owned(),
        durations: DURATIONS.map(|(_, value)| value.map(str::to_owned)).into(),
        scenario: design.text().to_owned(),
    }
}

/// A button for each fault, and the choice of its duration.
pub(crate) fn draw(
    options: &[&FaultOption],
    is_enabled: bool,
    duration: &UseStateHandle<usize>,
    on_action: &Callback<Action>,
) -> Html {
    let fault_button = |option: &&FaultOption| {
        let fault = option.faults[**duration].clone();
        let onclick = on_action.reform(move |_| Action::InjectFault(fault.clone()));
        html! { <button key={option.name.clone()} type="button" disabled={!is_enabled} {onclick}>{ &option.name }</button> }
    };
    let duration_button = |index: usize| {
        let is_chosen = **duration == index;
        let setter = duration.setter();
        html! { <button key={index} type="button" aria-pressed={is_chosen.to_string()} onclick={move |_| setter.set(index)}>{ DURATIONS[index].0 }</button> }
    };
    html! {
        <>
            <div class="buttons" role="group" aria-label="Inject a fault at the current time">{ for options.iter().map(fault_button) }</div>
            <div class="seg small" role="group" aria-label="Fault duration">{ for (0..DURATIONS.len()).map(duration_button) }</div>
        </>
    }
}
