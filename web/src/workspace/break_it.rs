//! Break it: buttons that each add an incident over the middle third of the run, or remove it.

use netsplit_base::time::Span;
use netsplit_model::scenario::read_json;
use netsplit_scenario::internal::region_title;
use netsplit_session::session::Design;
use serde_json::Value;
use yew::prelude::*;

use super::zones::outage;
use crate::store::{Action, Dispatch, FaultList, Intervention};
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries::{FaultDomains, FaultOption};

/// The faults that are offered for a node or replica, and for a call. The inspector has the others.
const NODE_FAULTS: [&str; 5] = ["crash", "pause", "slow", "errors", "cut"];
const CALL_FAULTS: [&str; 3] = ["cut", "latency", "loss"];

/// The name and the fault of each incident that is offered for a part.
pub(super) fn incidents_of(options: &[FaultOption], is_call: bool) -> Vec<(String, Value)> {
    let kinds = if is_call { &CALL_FAULTS[..] } else { &NODE_FAULTS };
    let incident = |kind: &&str| {
        let option = options.iter().find(|option| option.kind == *kind)?;
        Some((option.name.clone(), read_json(option.faults.first()?.as_bytes()).ok()?))
    };
    kinds.iter().filter_map(incident).collect()
}

#[derive(Properties, PartialEq)]
pub(super) struct BreakItProps {
    pub incidents: Vec<(String, Value)>,
    /// True to offer the loss of each region too.
    pub has_regions: bool,
    pub design: Shared<Design>,
    pub dispatch: Dispatch,
}

#[component]
pub(super) fn BreakIt(props: &BreakItProps) -> Html {
    let domains =
        use_query(props.has_regions.then(|| FaultDomains { scenario: props.design.json() }));
    let regions = domains.value.iter().filter_map(|target| {
        Some((format!("Lose {}", region_title(target.strip_prefix("region:")?)), outage(target)))
    });
    let faults = FaultList::of(&props.design);
    let third = (props.design.outline.duration * 10.0 / 3.0).round().max(1.0) / 10.0;
    let button = |(name, mut fault): (String, Value)| {
        let index = faults.position_of(&fault);
        fault["lasts"] = Span::from_secs(third).to_string().into();
        let onclick = props.dispatch.callback(move |_| match index {
            Some(index) => Action::RemoveFault(index),
            None => Action::Intervene(Intervention::start_fault(fault.to_string(), third)),
        });
        html! { <button key={name.clone()} type="button" aria-pressed={index.is_some().to_string()} {onclick}>{ name.clone() }</button> }
    };
    let incidents = props.incidents.iter().cloned().chain(regions);
    html! { <div class="toggles break-it" role="group" aria-label="Break it"><span>{ "Break it" }</span>{ for incidents.map(button) }</div> }
}
