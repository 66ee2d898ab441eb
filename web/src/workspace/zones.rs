//! Assigns a node to existing or new zones, and fails a zone or region.

use netsplit_session::editor::Edit;
use netsplit_session::session::Design;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::controls::break_it::{FaultDuration, outage};
use crate::store::{Action, Dispatch};
use crate::ui::shared::Shared;
use crate::workers::reader::hook::use_query;
use crate::workers::reader::queries;

#[derive(Clone, Properties, PartialEq)]
pub(crate) struct ZonePickerProps {
    pub design: Shared<Design>,
    pub node: String,
    pub dispatch: Dispatch,
}

impl ZonePickerProps {
    fn toggle_zone(&self, zone: String) {
        let node = self.node.clone();
        let edit = Edit::Zone { node, zone };
        self.dispatch.dispatch(Action::Edit(edit));
    }
}

/// The zone picker of a node. Choosing a zone moves a single-instance node there, or extends a replicated node to that zone.
#[component]
pub(crate) fn ZonePicker(props: &ZonePickerProps) -> Html {
    let query = use_query(Some(queries::NodeZones {
        node: props.node.clone(),
        scenario: props.design.json(),
    }));
    let (zones, locked_zones) = &*query.value;
    let field = use_node_ref();
    let add_zone = {
        let props = props.clone();
        let field = field.clone();
        move |event: SubmitEvent| {
            event.prevent_default();
            let field = field.cast::<HtmlInputElement>();
            props.toggle_zone(field.map_or_default(|field| field.value()));
        }
    };
    html! {
        <form class="zones" onsubmit={add_zone}>
            <span>{ "Zones" }</span>
            <span class="toggles" role="group" aria-label="Zones">{ for zones.all.iter().map(|zone| zone_button(props, zone, locked_zones)) }</span>
            if !locked_zones.contains(&zones.next) {
                <input ref={field} key={zones.next.clone()} type="text" size="10" readonly={!query.is_current} value={zones.next.clone()} aria-label="Name of the new zone, written as region/zone" />
                <button type="submit" disabled={zones.all.is_empty()}>{ "Add zone" }</button>
            }
        </form>
    }
}

fn zone_button(
    props: &ZonePickerProps,
    (zone, is_assigned): &(String, bool),
    locked_zones: &[String],
) -> Html {
    let props = props.clone();
    let name = zone.clone();
    let toggle = move |_: MouseEvent| props.toggle_zone(name.clone());
    let disabled = locked_zones.contains(zone);
    let title = disabled.then_some("The challenge needs a replica in each zone that fails. To use another zone, add a replica.");
    html! { <button key={zone.clone()} type="button" aria-pressed={is_assigned.to_string()} {disabled} {title} onclick={toggle}>{ zone }</button> }
}

#[derive(Properties, PartialEq)]
pub(crate) struct OutagesProps {
    pub design: Shared<Design>,
    pub dispatch: Dispatch,
}

/// Returns the action that crashes the hosts of a zone or region at the current playback time.
pub(super) fn outage_action(target: &str, design: &Design) -> Action {
    let fault = FaultDuration::default().applied_to(&outage(String::new(), target), design);
    Action::InjectFault(fault.to_string())
}

/// Renders a button for each region and zone that crashes its hosts at the current playback time. Clients keep sending, even from a failed zone.
#[component]
pub(crate) fn Outages(props: &OutagesProps) -> Html {
    let query = use_query(Some(queries::FaultDomains { scenario: props.design.json() }));
    let button = |target: &String| {
        let (domain, design) = (target.clone(), props.design.clone());
        let onclick = props.dispatch.callback(move |_| outage_action(&domain, &design));
        html! { <button key={target.clone()} type="button" title="Its hosts fail for a third of the run, from the current time" {onclick}>{ "Fail " }{ target.replacen(':', " ", 1) }</button> }
    };
    html! { <div class="buttons">{ for query.value.iter().map(button) }</div> }
}
