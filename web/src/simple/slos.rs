//! The forms with which the workspace adds and edits SLOs.

use netsplit_base::summary::Summary;
use netsplit_session::screen::scorecard::{bound_parts, split_bound};
use netsplit_session::session::Design;
use web_sys::{Element, HtmlInputElement};
use yew::prelude::*;

use super::slo_choices::ChoiceTables;
use crate::store::{Action, Dispatch, FieldInput, StateHandle};
use crate::ui::icon::Icon;
use crate::ui::layer::use_layer;
use crate::ui::pointer::closest_element;
use crate::ui::popover::{self, Popover};
use crate::ui::shared::Shared;

/// The button that adds an SLO.
pub(super) fn add_button(state: &StateHandle) -> Html {
    let content = html! { <>{ Icon::ZoomIn.draw() }{ "SLO" }</> };
    html! { <div key="+" class="c-slos">{ editor(state, None, "Add an SLO".to_owned(), content) }</div> }
}

/// A button that opens the form of the SLO with this index, or of a new one.
pub(super) fn editor(
    state: &StateHandle,
    index: Option<usize>,
    label: String,
    content: Html,
) -> Html {
    let Some(summary) = state.runs.summary().cloned() else { return Html::default() };
    let path = slo_path(index);
    let entry = FieldInput::find(state.edits.field_inputs(), &path);
    let slo = index.and_then(|index| summary.objectives.get(index));
    let slo = slo.map_or_else(String::new, |slo| slo.want.clone());
    html! { <SloEditor {path} {label} {slo} {entry} {summary} run={(state.design().clone(), state.seed())} dispatch={state.dispatcher()}>{ content }</SloEditor> }
}

pub(super) fn slo_path(index: Option<usize>) -> String {
    format!("objectives.{}.want", index.map_or_else(|| "new".to_owned(), |index| index.to_string()))
}

/// The SLO after the user has typed over it. A threshold alone keeps the metric, and a number also keeps the unit.
fn completed(slo: &str, typed: &str) -> String {
    let (metric, bound) = split_bound(slo);
    let [sign, _, unit] = bound_parts(bound);
    match bound_parts(typed.trim()) {
        ["", number, new_unit] if !number.is_empty() && !bound.is_empty() => {
            format!("{metric}{sign} {number}{}", if new_unit.is_empty() { unit } else { new_unit })
        }
        _ => typed.to_owned(),
    }
}

#[derive(Properties, PartialEq)]
struct SloEditorProps {
    path: String,
    label: String,
    /// The SLO as it is written; empty for a new one.
    slo: String,
    entry: Option<FieldInput>,
    summary: Shared<Summary>,
    /// The design and the seed of the run.
    run: (Shared<Design>, u32),
    children: Html,
    dispatch: Dispatch,
}

/// A button with a form for one SLO. The form closes when the SLO is accepted.
#[component]
fn SloEditor(props: &SloEditorProps) -> Html {
    let source = use_state_eq(|| None);
    let (node_ref, field) = (use_node_ref(), use_node_ref());
    let close = use_callback((node_ref.clone(), source.setter()), |(), (node_ref, setter)| {
        popover::close(node_ref);
        setter.set(None);
    });
    use_effect_with(
        (close.clone(), props.slo.clone(), props.summary.objectives.len()),
        |(close, ..)| {
            close.emit(());
        },
    );
    let setter = source.setter();
    let open = move |event: MouseEvent| setter.set(closest_element(&event, "button"));
    let (name, slo, dispatch, keep) =
        (props.path.clone(), props.slo.clone(), props.dispatch.clone(), close.clone());
    let set = Callback::from(move |typed: String| match completed(&slo, &typed) {
        text if text == slo => keep.emit(()),
        text => dispatch.dispatch(Action::Set { name: name.clone(), text, dragging: false }),
    });
    let input = field.clone();
    let onsubmit = set.reform(move |event: SubmitEvent| {
        event.prevent_default();
        input.cast::<HtmlInputElement>().map_or_default(|input| input.value())
    });
    let slo = props.slo.clone();
    use_effect_with((field.clone(), source.is_some()), move |(field, _)| {
        if let Some(input) = field.cast::<HtmlInputElement>() {
            input.set_value(&slo);
            input.select();
        }
    });
    let (title, verb) = if props.slo.is_empty() { ("New SLO", "Add") } else { ("SLO", "Set") };
    let form = (*source).clone().map(|source: Element| html! {
        <Popover class="fault-menu slo-menu" label={title} source={source.clone()} place={popover::beside(source, ".c-results, .top, .heading")} is_ready=true {node_ref}
            on_dismiss={close.reform(drop)}>
            if props.slo.is_empty() { <ChoiceTables summary={props.summary.clone()} run={props.run.clone()} on_pick={set.clone()} /> }
            <form class="row" {onsubmit}>
                <input ref={field} type="text" data-focus="" required=true autocomplete="off" spellcheck="false" placeholder="p95 < 100ms" aria-label={title} />
                <button type="submit">{ verb }</button>
            </form>
            if let Some(problem) = props.entry.as_ref().and_then(|entry| entry.problem.as_ref()) { <p class="refusal" role="status">{ problem }</p> }
        </Popover>
    });
    use_layer(form);
    html! {
        <button type="button" aria-label={props.label.clone()} aria-haspopup="dialog" onclick={open}>{ props.children.clone() }</button>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typed_threshold_keeps_the_rest_of_the_slo() {
        for (typed, slo) in
            [("250", "p99 <= 250ms"), (" 1.5s", "p99 <= 1.5s"), ("p50 < 9ms", "p50 < 9ms")]
        {
            assert_eq!(completed("p99 <= 200ms", typed), slo);
        }
        assert_eq!(completed("", "250"), "250");
    }
}
