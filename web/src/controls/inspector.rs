//! The inspector, which shows the selected node, process or call: its state at the playback cursor, fault actions and parameters.

use gloo_timers::callback::Timeout;
use js_sys::futures::spawn_local;
use netsplit_base::frame::Frame;
use netsplit_base::panel::StateTable;
use netsplit_base::summary::Summary;
use netsplit_base::unit::Unit;
use netsplit_engine::vocabulary::Outcome;
use netsplit_session::session::Design;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::break_it::{BreakIt, FaultDuration, FaultStart};
use super::parameters::Parameters;
use super::part::{self, PartSliders};
use super::product_defaults::{self, ProductDefault};
use super::state_tables;
use crate::browser::{self, scripts};
use crate::store::{Action, Dispatch, ErrorsMessage, FieldInput, Selection};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::lock;
use crate::ui::shared::Shared;
use crate::workers::reader::hook::{QueryResult, use_query};
use crate::workers::reader::queries::{self, FaultOption};

#[derive(Properties, PartialEq)]
pub(crate) struct InspectorProps {
    pub selection: Selection,
    pub summary: Shared<Summary>,
    /// State of the system at the cursor.
    pub frame: Shared<Frame>,
    /// State tables of the node at the cursor.
    pub state_tables: Shared<Vec<StateTable>>,
    pub design: Shared<Design>,
    /// The scenario that changes are compared with.
    pub original: Shared<Design>,
    /// True while the workspace is open.
    pub editing: bool,
    /// Further controls, below the primary parameters.
    pub children: Html,
    /// Field values that are pending or were rejected.
    pub entries: Shared<Vec<FieldInput>>,
    pub dispatch: Dispatch,
}

/// A label and its value.
type Row = (String, String);

#[component]
pub(crate) fn Inspector(props: &InspectorProps) -> Html {
    let duration = use_state(FaultDuration::default);
    let node_ref = use_node_ref();
    let fault_options = use_fault_options(props);
    let scroll_dependencies = (node_ref.clone(), props.selection.clone());
    use_effect_with(scroll_dependencies, |(node_ref, ..)| {
        scroll_to_top(node_ref);
        // A link can select a part before the diagram has its size.
        Timeout::new(0, scroll_to_selection).forget();
    });
    let (presets, load_defaults) = use_product_defaults(props);
    let is_challenge = props.original.locks().is_some();
    let sliders = (!is_challenge).then(|| fault_sliders(props, &fault_options));
    let name = props.selection.name();
    let close = props.dispatch.callback(|_| Action::Select(None));
    let (label, rows) = match &props.selection {
        Selection::Node(_) => node_rows(props),
        Selection::Process(_) => process_rows(props),
        Selection::Call(_) | Selection::Link { .. } => call_rows(props),
    };
    html! {
        <section class="inspector" aria-labelledby="selected" ref={node_ref}>
            <div class="row">
                <h2 id="selected">{ label.as_deref().unwrap_or(name) }</h2>
                if label.as_deref().is_some_and(|label| label != name) {
                    <code title="The node's identifier in scenario files and URLs">{ name }</code>
                }
                <span class="gap" />
                { icon_button(Icon::Close, "Close the inspector", false, close) }
            </div>
            // Outside the workspace, users mostly inject failures, so the failure sliders come first.
            if !props.editing { { for sliders.clone() } }
            <Parameters key={name.to_owned()} paths={props.selection.paths()} design={props.design.clone()} original={props.original.clone()}
                entries={props.entries.clone()} editing={props.editing && !is_challenge} {presets} calls={selected_node_calls(props)} dispatch={props.dispatch.clone()}>
                { props.children.clone() }
                { fault_injection_buttons(props, &fault_options, &duration) }
                if props.editing { { for sliders } }
                if rows.is_empty() {
                    <p class="nothing">{ "The selected node or call does not exist in the current scenario." }</p>
                }
                <dl class="rows">
                    { for rows.into_iter().enumerate().map(|(index, (label, value))| html! {
                        <div key={index}><dt>{ label }</dt><dd>{ value }</dd></div>
                    }) }
                </dl>
                { state_tables::draw(&props.state_tables) }
                { load_defaults }
            </Parameters>
            if let Selection::Call(name) = &props.selection {
                <Configuration key={format!("as {name}")} call={name.clone()} design={props.design.clone()} dispatch={props.dispatch.clone()} />
            }
        </section>
    }
}

/// Returns the name and label of the selected node's inbound calls, followed by its outbound calls.
fn selected_node_calls(props: &InspectorProps) -> Vec<(String, String)> {
    let topology = &props.summary.topology;
    let name = props.selection.node_or_call();
    let is_selected = |node: u32| topology.nodes[node as usize].name == name;
    let calls = || topology.routes.iter().filter(|route| !route.is_between_peers());
    let inbound = calls().filter(|route| is_selected(route.to));
    let connected = inbound.chain(calls().filter(|route| is_selected(route.from)));
    connected.map(|route| (route.name.clone(), route.label.clone())).collect()
}

/// Queries the faults that apply to the selection. The result depends only on the nodes, so parameter changes need no new query.
#[hook]
fn use_fault_options(props: &InspectorProps) -> QueryResult<Vec<FaultOption>> {
    let part = (props.selection.clone(), props.original.clone());
    let query = use_memo(part, |(part, _)| part::options_query(part.name(), &props.design));
    use_query(Some((*query).clone()))
}

/// The latency slider of the selected part, and its error rate or packet loss slider.
fn fault_sliders(props: &InspectorProps, options: &QueryResult<Vec<FaultOption>>) -> Html {
    let controls = part::sliders_of(
        props.selection.name(),
        &options.value,
        &props.design,
        &props.summary.topology,
    );
    html! { <PartSliders {controls} design={props.design.clone()} entries={props.entries.clone()} dispatch={props.dispatch.clone()} /> }
}

/// Scrolls the side panel to its top, where the inspector is.
fn scroll_to_top(node_ref: &NodeRef) {
    if let Some(column) =
        node_ref.cast::<HtmlElement>().and_then(|section| section.parent_element())
    {
        column.set_scroll_top(0);
    }
}

/// Scrolls the diagram to the selected part, which the sheet could otherwise cover on a phone.
fn scroll_to_selection() {
    browser::find(".c-diagram [aria-pressed=true]").inspect(browser::scroll_into_view);
}

fn row(label: &str, value: impl Into<String>) -> Row {
    (label.to_owned(), value.into())
}

fn node_rows(props: &InspectorProps) -> (Option<String>, Vec<Row>) {
    let InspectorProps { summary, frame, .. } = props;
    let topology = &summary.topology;
    let Some(node) = topology.nodes.iter().find(|node| node.name == props.selection.name()) else {
        return (None, Vec::new());
    };
    let mut rows = vec![row(&node.kind, node.detail.to_string())];
    let first_process = node.first as usize;
    let process_snapshots = topology.processes.iter().zip(&frame.processes);
    for (shape, process) in process_snapshots.skip(first_process).take(node.replicas as usize) {
        let status =
            format!("{}, {} busy, {} queued", process.status.word(), process.busy, process.queued);
        rows.push((shape.label.clone(), status));
    }
    if let Some(summary) = summary.nodes.iter().find(|summary| summary.node == node.name) {
        let utilisation_row =
            summary.utilisation.map(|share| row("mean utilisation", Unit::Share.print(share)));
        rows.extend(utilisation_row);
        rows.push(row("throughput", Unit::PerSecond.print(summary.throughput)));
        rows.push(row(
            "queue length (mean, max)",
            format!("{:.1}, {}", summary.queue_mean, summary.queue_max),
        ));
        let time_row =
            summary.time_in_node.map(|time| row("mean time in node", Unit::Seconds.print(time)));
        rows.extend(time_row);
    }
    (Some(node.label.clone()), rows)
}

fn process_rows(props: &InspectorProps) -> (Option<String>, Vec<Row>) {
    let InspectorProps { summary, frame, .. } = props;
    let name = props.selection.name();
    let process_snapshots = summary.topology.processes.iter().zip(&frame.processes);
    let Some((shape, process)) =
        process_snapshots.into_iter().find(|(shape, _)| shape.name == name)
    else {
        return (None, Vec::new());
    };
    let mut rows = vec![
        row("status", process.status.word().to_owned()),
        row("zone", shape.zone.clone()),
        row("requests in progress", process.busy.to_string()),
        row("requests queued", process.queued.to_string()),
    ];
    let reported_rows = process.rows.iter();
    rows.extend(reported_rows.map(|row| (row.label.clone(), row.value.clone())));
    (Some(shape.label.clone()), rows)
}

fn call_rows(props: &InspectorProps) -> (Option<String>, Vec<Row>) {
    let InspectorProps { summary, frame, .. } = props;
    let name = props.selection.name();
    let mut rows = Vec::new();
    let mut label = None;
    let route_snapshots = summary.topology.routes.iter().zip(&frame.routes);
    let route_summary = summary.routes.iter().find(|summary| summary.route == name);
    let messages = route_summary.and_then(|counts| counts.messages);
    let count_label = messages.map_or("attempts", |_| "messages");
    if let Some((shape, route)) = route_snapshots.into_iter().find(|(shape, _)| shape.name == name)
    {
        label = Some(shape.label.replace("->", " \u{2192} "));
        rows.push(row(count_label, Unit::PerSecond.print(route.rate)));
        rows.push(row("failed", Unit::Share.print(route.failed)));
        rows.push(row("partitioned links", Unit::Share.print(route.cut)));
    }
    if let Some(summary) = route_summary {
        rows.push(row(
            &format!("total {count_label}"),
            Unit::Count.print(messages.unwrap_or(summary.attempts) as f64),
        ));
        let outcome_labels = Outcome::ALL.map(Outcome::word);
        let outcome_counts = outcome_labels
            .iter()
            .zip(summary.outcomes.iter().copied())
            .filter(|(_, count)| *count > 0);
        rows.extend(
            outcome_counts.map(|(outcome, count)| row(outcome, Unit::Count.print(count as f64))),
        );
    }
    (label, rows)
}

/// The buttons that inject a fault into the selected part at the cursor.
fn fault_injection_buttons(
    props: &InspectorProps,
    fault_options: &QueryResult<Vec<FaultOption>>,
    duration: &UseStateHandle<FaultDuration>,
) -> Html {
    let on_action = props.dispatch.callback(|action| action);
    let options: Vec<_> = fault_options.value.iter().collect();
    let start = FaultStart::Cursor(props.frame.at);
    let is_enabled = fault_options.is_current;
    let faults =
        BreakIt { design: &props.design, start, duration, is_enabled, on_action: &on_action };
    let buttons = html! { <div class="buttons" role="group" aria-labelledby="break">{ faults.buttons(&options) }{ faults.timing("") }</div> };
    html! {
        <details class="break" open={!props.editing}>
            <summary id="break">{ "Inject a fault at the current time" }</summary>
            { lock::disable_if_locked(&props.original, "faults", buttons) }
        </details>
    }
}

/// Returns the defaults of real products for the selection, and a button that loads them for a node.
///
/// The defaults need the tools binary. Selecting a call loads it immediately, because loading also defines `<netsplit-configuration>`.
#[hook]
fn use_product_defaults(props: &InspectorProps) -> (Shared<Vec<ProductDefault>>, Html) {
    let defaults = use_state(|| None::<Shared<Vec<ProductDefault>>>);
    let empty = use_memo((), |()| Shared::<Vec<ProductDefault>>::default());
    let request_count = use_state(|| 0_u32);
    let is_call = matches!(props.selection, Selection::Call(_));
    let setter = defaults.setter();
    let dispatch = props.dispatch.clone();
    let design = props.design.clone();
    use_effect_with(
        (props.selection.clone(), *request_count),
        move |(selection, request_count)| {
            let name = selection.node_or_call().to_owned();
            let is_requested = *request_count > 0;
            spawn_local(async move {
                let loaded = if is_call {
                    product_defaults::load_defaults(&name).await
                } else if is_requested {
                    product_defaults::load_node_defaults(&name, &design.json()).await
                } else {
                    return;
                };
                if let Some(loaded) = loaded {
                    setter.set(Some(Shared::new(loaded)));
                } else {
                    let message =
                        crate::browser::download::explain_tools_failure("Product defaults").await
                            + ".";
                    dispatch.dispatch(Action::Errors(ErrorsMessage::Report(message)));
                }
            });
        },
    );
    let is_loaded = *request_count > 0 && defaults.is_some();
    let presets = defaults.as_ref().unwrap_or(&empty).clone();
    let onclick = move |_: MouseEvent| request_count.set(*request_count + 1);
    let load_prompt = html! {
        if !is_call && !is_loaded {
            <button type="button" class="tiny" {onclick}>{ "Show product defaults" }</button>
        } else if !is_call && presets.is_empty() {
            <p class="hint" role="status">{ "No presets based on real products are available for this kind of node." }</p>
        }
    };
    (presets, html! { <div>{ load_prompt }</div> })
}

#[derive(Properties, PartialEq)]
struct ConfigurationProps {
    call: String,
    design: Shared<Design>,
    dispatch: Dispatch,
}

/// Shows a call's policies as configuration for real products, using a custom element from `static/products.js`.
#[component]
fn Configuration(props: &ConfigurationProps) -> Html {
    let policies = use_query(Some(queries::Policies {
        call: props.call.clone(),
        scenario: props.design.json(),
    }));
    if policies.value.is_empty() {
        return Html::default();
    }
    let apply_settings =
        props.dispatch.callback(|event| Action::Change(scripts::settings_of(&event)));
    html! { <netsplit-configuration call={props.call.clone()} policies={(*policies.value).clone()} scenario={props.design.json()} onchange={apply_settings} /> }
}
