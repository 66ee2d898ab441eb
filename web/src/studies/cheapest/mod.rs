//! "Find the cheapest": a form for the parameters to vary, and the search that it starts.

mod results;

use std::rc::Rc;

use yew::prelude::*;

use super::{StudyCardProps, use_scroll_into_view};
use crate::store::{Action, Dispatch, Topic};
use crate::ui::icon::{Icon, icon_button};
use crate::ui::{input_value, labelled_dropdown};
use crate::workers::optimization::{Over, Request};
use crate::workers::reader::hook::use_query;
use crate::workers::reader::variables::{Suggestions, Variables};

/// The options for the percentage of runs that must pass.
const PASS_PERCENTS: [u32; 4] = [100, 95, 90, 80];

/// The metrics to minimize, with their labels.
const METRICS: [(&str, &str); 4] = [
    ("cost", "monthly cost"),
    ("cost_per_million", "cost per million requests"),
    ("p95", "p95 latency"),
    ("p99", "p99 latency"),
];

/// The SLOs offered when the scenario has none.
const STARTER_SLOS: &str = r#"[{ "want": "availability >= 99.9%" }, { "want": "p99 <= 250ms" }]"#;

/// The request in the form, which may not have been submitted yet.
#[derive(Clone)]
struct Form {
    request: Request,
    request_setter: UseStateSetter<Option<Request>>,
}

impl Form {
    /// A callback that edits the request.
    fn edit_callback<E: 'static>(&self, change: impl Fn(&mut Request, E) + 'static) -> Callback<E> {
        let Self { request, request_setter: edited } = self.clone();
        Callback::from(move |event| {
            let mut request = request.clone();
            change(&mut request, event);
            edited.set(Some(request));
        })
    }
}

/// Renders the search form, followed by the results of the last search.
#[component]
pub(crate) fn Cheapest(props: &StudyCardProps) -> Html {
    let scenario = props.design.json();
    let suggestions = use_query(Some(Variables { scenario })).value;
    let node_ref = use_scroll_into_view(props.study.number, !suggestions.all.is_empty());
    let edited = use_state(|| None::<Request>);
    let request = (*edited).clone().unwrap_or_else(|| Request {
        over: suggestions.defaults.clone(),
        pass_percent: PASS_PERCENTS[0],
        minimize: METRICS[0].0.to_owned(),
    });
    let form = Form { request, request_setter: edited.setter() };
    let dispatch = props.dispatch.clone();
    // Submitting counts as an edit, so that applying a design does not change the default ranges.
    let onsubmit = form.edit_callback(move |request, event: SubmitEvent| {
        event.prevent_default();
        dispatch.dispatch(Action::Study(Some(Topic::Cheapest(Some(request.clone())))));
    });
    let add_parameter =
        form.edit_callback(|request, _: MouseEvent| request.over.push(Over::default()));
    let rows = (0..form.request.over.len()).map(|index| parameter_row(&form, index, &suggestions));
    html! {
        <>
            <p class="hint">
                { "The optimizer finds the cheapest combination of parameter values that meets the SLOs under the scenario's faults, and confirms it on fresh seeds. Enter each parameter's values as a range (1..8), a range with a step (100ms..900ms:200ms) or a list (1,2,4)." }
            </p>
            { prerequisite_warnings(&suggestions, &props.dispatch) }
            <form {onsubmit} ref={node_ref}>
                { for rows }
                <datalist id="variables">
                    { for suggestions.all.iter().map(|(over, label)| html! { <option value={over.name.clone()}>{ label }</option> }) }
                </datalist>
                <div class="tools">
                    <button type="button" onclick={add_parameter}>{ "Add a parameter" }</button>
                    { search_options(&form) }
                    <button type="submit" class="primary" disabled={form.request.over.is_empty()}>{ "Search" }</button>
                </div>
            </form>
            if let Topic::Cheapest(Some(request)) = &props.study.topic {
                <results::Results card={props.clone()} request={request.clone()} />
            }
        </>
    }
}

/// Renders a warning for each missing prerequisite of the search (SLOs and prices), with how to add it.
fn prerequisite_warnings(suggestions: &Suggestions, dispatch: &Dispatch) -> Html {
    let onclick = dispatch.callback(|_| {
        let slos = ("objectives".to_owned(), STARTER_SLOS.to_owned());
        Action::Change(vec![slos])
    });
    html! {
        <>
            if suggestions.lacks_slos {
                <p class="caution" role="status">
                    { "The optimizer needs at least one SLO, but this scenario has none. " }
                    <button type="button" class="do" {onclick}>{ "Add SLOs for 99.9 % availability and a p99 of 250 ms" }</button>
                    { ", then edit them under Metrics." }
                </p>
            }
            if suggestions.lacks_prices {
                <p class="caution" role="status">
                    { "No node has a price, so every design is free. Select a node in the architecture diagram and set its Price." }
                </p>
            }
        </>
    }
}

/// The fields of one parameter. Choosing a known parameter fills in its suggested values.
fn parameter_row(form: &Form, index: usize, suggestions: &Rc<Suggestions>) -> Html {
    let Over { name, values } = form.request.over[index].clone();
    let suggestion = suggestions.all.iter().find(|(over, _)| over.name == name);
    let caption = suggestion
        .map_or_else(|| "Parameter".to_owned(), |(_, label)| format!("Parameter: {label}"));
    let suggestions = Rc::clone(suggestions);
    let set_name = form.edit_callback(move |request, event: InputEvent| {
        let name = input_value(&event);
        match suggestions.all.iter().find(|(over, _)| over.name == name) {
            Some((over, _)) => request.over[index] = over.clone(),
            None => request.over[index].name = name,
        }
    });
    let set_values = form.edit_callback(move |request, event: InputEvent| {
        request.over[index].values = input_value(&event);
    });
    let remove = form.edit_callback(move |request, _: MouseEvent| drop(request.over.remove(index)));
    html! {
        <div class="over" role="group" aria-label={format!("Varied parameter {}", index + 1)}>
            <label>{ caption }
                <input type="text" list="variables" required=true spellcheck="false" autocapitalize="off" placeholder="Choose or type a parameter"
                    value={name} oninput={set_name} />
            </label>
            <label>{ "Values" }
                <input type="text" required=true spellcheck="false" autocapitalize="off" value={values} oninput={set_values} />
            </label>
            { icon_button(Icon::Close, "Remove this parameter", false, remove) }
        </div>
    }
}

fn search_options(form: &Form) -> Html {
    let metrics = METRICS.map(|(id, label)| (id.to_owned(), label.to_owned()));
    let percents = PASS_PERCENTS.map(|percent| (percent.to_string(), format!("{percent} %")));
    let set_metric = form.edit_callback(|request, id: String| request.minimize = id);
    let set_percent = form.edit_callback(|request, text: String| {
        request.pass_percent = text.parse().unwrap_or(request.pass_percent);
    });
    html! {
        <>
            { labelled_dropdown("Minimize", &form.request.minimize, metrics.into(), &set_metric) }
            { labelled_dropdown("Runs that must pass", &form.request.pass_percent.to_string(), percents.into(), &set_percent) }
        </>
    }
}
